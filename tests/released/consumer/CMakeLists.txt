# An outside project that includes every released header by its released path, and uses the released names and signatures.
cmake_minimum_required(VERSION 3.25)
project(consumer LANGUAGES CXX)

if(TALLYSTICK_FROM)
  include(FetchContent)
  FetchContent_Declare(tallystick GIT_REPOSITORY ${TALLYSTICK_FROM} GIT_TAG main)
  FetchContent_MakeAvailable(tallystick)
else()
  find_package(tallystick 0.1 REQUIRED)
endif()

file(STRINGS ../headers.txt headers REGEX "^[^#]")
list(APPEND headers ${CMAKE_CURRENT_SOURCE_DIR}/names.hpp ${CMAKE_CURRENT_SOURCE_DIR}/signatures.hpp)
list(TRANSFORM headers REPLACE ".+" "#include \"\\0\"\n")
list(JOIN headers "" text)
file(CONFIGURE OUTPUT headers.cpp CONTENT "${text}")

# Only the include paths and flags of the libraries are needed, so they are not built.
add_library(released_headers OBJECT ${CMAKE_CURRENT_BINARY_DIR}/headers.cpp)
set_target_properties(released_headers PROPERTIES OPTIMIZE_DEPENDENCIES ON)
target_link_libraries(released_headers PRIVATE tallystick::node tallystick::fix)
if(PREPROCESS_ONLY)
  target_compile_options(released_headers PRIVATE -E)
endif()

get_target_property(link_options tallystick::persistence INTERFACE_LINK_OPTIONS)
if(link_options)
  message(FATAL_ERROR "tallystick::persistence passes linker options on to its users: ${link_options}")
endif()
