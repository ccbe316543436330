# Functions that the CMakeLists.txt of each folder uses to declare its targets.
#
# Half of the compile time of a source goes to headers and to templates that other sources instantiate too. A unity build therefore
# compiles each declared unit (a group of sources) as one file. Names that are private to a source must be unique within its unit.
# We write the unit files ourselves: CMake's contain absolute paths, which keeps ccache from sharing results between checkouts.
set(TALLY_UNITY ${CMAKE_UNITY_BUILD})
set(CMAKE_UNITY_BUILD OFF)

# glob_sources(VARIABLE PATTERN...): the matching files. Patterns are relative to the current folder.
function(glob_sources variable)
  set(sources "")
  if(ARGN)
    file(GLOB matches CONFIGURE_DEPENDS ${ARGN})
    foreach(source ${matches})
      cmake_path(NORMAL_PATH source)
      list(APPEND sources ${source})
    endforeach()
  endif()
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# add_unit(TARGET NAME SOURCES OPTIONS): adds the sources to the target as one unit. The compiler options apply to release builds.
function(add_unit target name sources options)
  list(LENGTH sources count)
  if(TALLY_UNITY AND count GREATER 1)
    set(text "")
    foreach(source ${sources})
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
      string(APPEND text "#include \"${source}\"\n")
    endforeach()
    set(sources ${CMAKE_CURRENT_BINARY_DIR}/${target}_${name}.cpp)
    file(CONFIGURE OUTPUT ${sources} CONTENT "${text}")
  endif()
  target_sources(${target} PRIVATE ${sources})
  if(options)
    set_property(SOURCE ${sources} APPEND PROPERTY COMPILE_OPTIONS "$<$<CONFIG:Release>:${options}>")
  endif()
endfunction()

# add_units(TARGET UNIT... [EXCEPT PATTERN...]): each UNIT is one string of patterns, and optionally a compiler option such as -O1.
# -Og suits code that mostly waits or calls other libraries: it generates code in about half the time of -O1.
# A source belongs to the first unit that matches it.
function(add_units target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" EXCEPT)
  glob_sources(taken ${arg_EXCEPT})
  set(number 0)
  foreach(unit ${arg_UNPARSED_ARGUMENTS})
    separate_arguments(unit)
    set(options ${unit})
    list(FILTER options INCLUDE REGEX "^-")
    list(FILTER unit EXCLUDE REGEX "^-")
    glob_sources(sources ${unit})
    list(REMOVE_ITEM sources ${taken})
    list(APPEND taken ${sources})
    math(EXPR number "${number} + 1")
    add_unit(${target} ${number} "${sources}" "${options}")
  endforeach()
endfunction()

# tally_library(NAME UNIT... [EXCEPT PATTERN...]): the static library tally_NAME.
function(tally_library name)
  add_library(tally_${name} STATIC)
  add_units(tally_${name} ${ARGN})
  # Position-independent code otherwise cannot inline any function that has external linkage.
  target_compile_options(tally_${name} PRIVATE -fno-semantic-interposition)
endfunction()

# precompiled_header(NAME TARGET...): in a unity build, the units of these targets begin with tools/cmake/precompiled/NAME.hpp. The
# library tally_NAME compiles it.
function(precompiled_header name)
  if(NOT TALLY_UNITY)
    return()
  endif()
  foreach(target ${ARGN})
    if(target STREQUAL "tally_${name}")
      target_precompile_headers(${target} PRIVATE <tools/cmake/precompiled/${name}.hpp>)
    else()
      target_precompile_headers(${target} REUSE_FROM tally_${name})
      target_compile_options(${target} PRIVATE -fPIC)  # as the header was compiled; a program has -fPIE
    endif()
  endforeach()
endfunction()

# compile_quickly(TARGET): for test code that computes little. clang at -O0 takes about 60 % of the time of g++, whose -Og is as quick
# as its -O0.
function(compile_quickly target)
  target_compile_options(${target} PRIVATE -fPIC)  # so that programs and libraries can share a precompiled header
  find_program(TALLY_TEST_CLANG clang++-19)
  if(TALLY_TEST_CLANG AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release")
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/tests/support/compile_with_clang ${TALLY_TEST_CLANG})
    target_compile_options(${target} PRIVATE -O0 -Wno-unknown-warning-option ${clang_warning_options})
  else()
    target_compile_options(${target} PRIVATE "$<$<CONFIG:Release>:-Og>")
  endif()
endfunction()
