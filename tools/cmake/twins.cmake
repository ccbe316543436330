# Unoptimized code, and the second compiler. clang at -O0 compiles about three times as fast as g++ at -O2.
#
# A library's twins are object libraries with its settings. LIBRARY_cold and LIBRARY_late hold its cold units. If TALLY_CLANG is on in
# a g++ release build, clang compiles those and the tests, and LIBRARY_quick holds a copy of the hot units for the unoptimized
# programs. ./run sets TALLY_CLANG_FAILED if that did not work.
set(clang "")
if(TALLY_CLANG AND NOT TALLY_CLANG_FAILED AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release")
  find_program(clang_found clang++-22 NO_CACHE)
  if(clang_found)
    set(clang ${clang_found})
  endif()
endif()

# compile_unoptimized(TARGET): for code that computes little. g++ gets -Og, which it compiles as fast as -O0.
function(compile_unoptimized target)
  target_compile_options(${target} PRIVATE -fPIC)  # so that programs and libraries can share a precompiled header
  if(clang)
    target_compile_definitions(${target} PRIVATE _GLIBCXX_NO_ASSERTIONS)  # as in the optimized units; -O0 would turn them on
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/compile_with_clang ${clang})
    target_compile_options(${target} PRIVATE -O0 -Wno-unknown-warning-option ${clang_warning_options} ${clang_library_option})
  else()
    target_compile_options(${target} PRIVATE "$<$<CONFIG:Release>:-Og>")
  endif()
endfunction()

# add_twin(LIBRARY SUFFIX): the object library LIBRARY_SUFFIX, unless it exists.
function(add_twin library suffix)
  set(twin ${library}_${suffix})
  if(TARGET ${twin})
    return()
  endif()
  add_library(${twin} OBJECT EXCLUDE_FROM_ALL)
  compile_unoptimized(${twin})
  foreach(setting INCLUDE_DIRECTORIES COMPILE_DEFINITIONS COMPILE_OPTIONS)
    set_property(TARGET ${twin} APPEND PROPERTY ${setting} $<TARGET_PROPERTY:${library},${setting}>)
  endforeach()
endfunction()

# twins_of(VARIABLE LIBRARY): the twins that hold the library's cold units and the unoptimized copies of its hot units.
function(twins_of variable library)
  set(twins "")
  foreach(twin ${library}_cold ${library}_late ${library}_quick)
    if(TARGET ${twin})
      list(APPEND twins ${twin})
    endif()
  endforeach()
  set(${variable} ${twins} PARENT_SCOPE)
endfunction()
