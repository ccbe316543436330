# An outside project that includes each header of the supported API from an installation.
cmake_minimum_required(VERSION 4.4)
project(supported_headers LANGUAGES CXX)
find_package(tallystick 0.5 REQUIRED)

file(READ ${CMAKE_CURRENT_SOURCE_DIR}/../../../../docs/library.md page)
string(REGEX MATCHALL "`[a-z_/]+\\.hpp`" headers "${page}")
if(NOT headers)
  message(FATAL_ERROR "docs/library.md lists no headers")
endif()
list(TRANSFORM headers REPLACE "`(.+)`" "#include \"\\1\"\n")
list(JOIN headers "" text)
file(CONFIGURE OUTPUT headers.cpp CONTENT "${text}")

add_library(supported_headers OBJECT ${CMAKE_CURRENT_BINARY_DIR}/headers.cpp)
target_link_libraries(supported_headers PRIVATE tallystick::node)

get_target_property(link_options tallystick::persistence INTERFACE_LINK_OPTIONS)
if(link_options)
  message(FATAL_ERROR "tallystick::persistence passes linker options on to its users: ${link_options}")
endif()
