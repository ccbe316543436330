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

# add_unit(TARGET NAME SOURCES OPTIONS): adds the sources to the target as one unit. The options apply to release builds.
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
  if(options MATCHES "-O[1g]")
    list(APPEND options ${options_below_o2})
  endif()
  if(options)
    set(applies "$<AND:$<CONFIG:Release>,$<STREQUAL:$<TARGET_PROPERTY:NAME>,${target}>>")  # a twin may have the same source
    set_property(SOURCE ${sources} APPEND PROPERTY COMPILE_OPTIONS "$<${applies}:${options}>")
  endif()
endfunction()

# tally_library(NAME UNIT... [EXCEPT PATTERN...]): the static library tally_NAME.
# Each UNIT is one string of patterns. A source belongs to the first unit of any library that matches it. The string may also
# contain a compiler option such as -O1, or the word COLD for code that runs rarely, mostly waits, or only calls other code. Other
# units are hot.
function(tally_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" EXCEPT)
  set(library tally_${name})
  add_library(${library} STATIC)
  # Position-independent code otherwise cannot inline any function that has external linkage.
  target_compile_options(${library} PRIVATE -fno-semantic-interposition)
  glob_sources(excepted ${arg_EXCEPT})
  set(number 0)
  foreach(unit ${arg_UNPARSED_ARGUMENTS})
    string(REGEX MATCHALL "[^ \n]+" unit "${unit}")
    set(options ${unit})
    list(FILTER options INCLUDE REGEX "^(-|COLD$)")
    list(FILTER unit EXCLUDE REGEX "^(-|COLD$)")
    glob_sources(sources ${unit})
    list(REMOVE_DUPLICATES sources)
    get_property(taken GLOBAL PROPERTY tally_sources)
    list(REMOVE_ITEM sources ${taken} ${excepted})
    set_property(GLOBAL APPEND PROPERTY tally_sources ${sources})
    math(EXPR number "${number} + 1")
    add_library_unit(${library} ${number} "${sources}" "${options}")
  endforeach()
  if(TARGET ${library}_cold)
    target_sources(${library} PRIVATE $<TARGET_OBJECTS:${library}_cold>)
    set_property(TARGET ${library} PROPERTY LINKER_LANGUAGE CXX)
  endif()
endfunction()

# add_library_unit(LIBRARY NAME SOURCES OPTIONS): as add_unit(), and gives the unit to the library's twins (twins.cmake).
function(add_library_unit library name sources options)
  if(NOT sources)
    return()
  elseif(options STREQUAL "COLD")
    add_twin(${library} cold)
    add_unit(${library}_cold ${name} "${sources}" "")
    return()
  endif()
  add_unit(${library} ${name} "${sources}" "${options}")
  if(clang)
    add_twin(${library} quick)
    add_unit(${library}_quick ${name} "${sources}" "")
    target_compile_options(${library}_quick PRIVATE -w)  # g++ checks these sources
  endif()
endfunction()

# precompiled_header(NAME TARGET...): in a unity build, the units of these targets' twins begin with precompiled/NAME.hpp, which
# tally_NAME_header compiles. Hot units always begin with messages.hpp, because too few of them would repay a larger header.
function(precompiled_header name)
  if(NOT TALLY_UNITY)
    return()
  endif()
  set(header <tools/cmake/precompiled/${name}.hpp>)
  foreach(target ${ARGN})
    if(target STREQUAL "tally_${name}")
      add_twin(${target} header)
      file(CONFIGURE OUTPUT empty.cpp CONTENT "")
      target_sources(${target}_header PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
      target_precompile_headers(${target}_header PRIVATE ${header})
    endif()
    if(target STREQUAL "tally_messages")
      target_precompile_headers(${target} PRIVATE ${header})
    else()
      target_precompile_headers(${target} REUSE_FROM tally_messages)
      target_compile_options(${target} PRIVATE -fPIC)  # as the header was compiled; a program has -fPIE
    endif()
    twins_of(twins ${target})
    foreach(twin ${twins})
      target_precompile_headers(${twin} REUSE_FROM tally_${name}_header)
    endforeach()
  endforeach()
endfunction()
