# Functions that the CMakeLists.txt of each folder uses to declare its targets.

# glob_sources(VARIABLE PATTERN...): the matching files, sorted. Patterns are relative to the current folder.
function(glob_sources variable)
  file(GLOB sources CONFIGURE_DEPENDS ${ARGN})
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# Release builds compile files of one folder together, in half the time. Warnings that would take one file's names for
# another's, or sources for headers, are left to the dev preset.
function(compile_by_folder target)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    string(MAKE_C_IDENTIFIER "${folder}" folder)
    math(EXPR count_${folder} "${count_${folder}} + 0")
    math(EXPR part "${count_${folder}} / 10")
    math(EXPR count_${folder} "${count_${folder}} + 1")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP "${folder}_${part}")
  endforeach()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()

# tally_library(NAME PATTERN... [EXCEPT PATTERN...] [SEPARATE PATTERN...]): the static library tally_NAME.
# SEPARATE sources are never merged into a unity group.
function(tally_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "EXCEPT;SEPARATE")
  glob_sources(sources ${arg_UNPARSED_ARGUMENTS})
  if(arg_EXCEPT)
    glob_sources(except ${arg_EXCEPT})
    list(REMOVE_ITEM sources ${except})
  endif()
  add_library(tally_${name} STATIC ${sources})
  compile_by_folder(tally_${name})
  if(arg_SEPARATE)
    glob_sources(separate ${arg_SEPARATE})
    set_source_files_properties(${separate} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()
