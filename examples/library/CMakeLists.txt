# A standalone project that uses Tallystick as a library. By default, find_package locates an installed copy. With
# -DTALLYSTICK_FROM=URL, the sources are fetched from a git repository instead. See docs/library.md.
cmake_minimum_required(VERSION 4.4)
project(my_account LANGUAGES CXX)

if(TALLYSTICK_FROM)
  include(FetchContent)
  FetchContent_Declare(tallystick GIT_REPOSITORY ${TALLYSTICK_FROM} GIT_TAG main)
  FetchContent_MakeAvailable(tallystick)
else()
  find_package(tallystick 0.6 REQUIRED COMPONENTS calendar actors persistence)
endif()

add_executable(my_account ../one_account.cpp)
target_link_libraries(my_account PRIVATE tallystick::actors tallystick::persistence)

add_executable(day_length day_length.cpp)
target_link_libraries(day_length PRIVATE tallystick::calendar)
