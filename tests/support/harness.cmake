# The test framework, and tally_test(), which declares one test program.

add_compile_options(-Wno-deprecated-declarations)  # RapidCheck uses std::aligned_storage
add_library(test_main STATIC support/main.cpp)
compile_unoptimized(test_main)
if(Catch2_FOUND AND Catch2_VERSION VERSION_GREATER_EQUAL 3)  # version 2 is header-only
  target_link_libraries(test_main PUBLIC Catch2::Catch2)
endif()
target_link_libraries(test_main INTERFACE ${RAPIDCHECK_LIBRARY})

configure_file(support/places.hpp.in ${PROJECT_BINARY_DIR}/generated/tests/support/places.hpp @ONLY)
include_directories(${PROJECT_BINARY_DIR}/generated)

if(TALLY_HAS_MOLD)
  add_link_options(${mold_options})
  # The linker keeps the first copy of each inline function, which should be the product's optimized one. Unlike the default linker,
  # mold also searches libraries that precede the objects.
  string(REPLACE "<OBJECTS>" "" CMAKE_CXX_LINK_EXECUTABLE "${CMAKE_CXX_LINK_EXECUTABLE}")
  string(APPEND CMAKE_CXX_LINK_EXECUTABLE " <OBJECTS>")
endif()

# test_headers(NAME LIBRARY): precompiles precompiled/NAME.hpp with the flags of the tests that link LIBRARY.
file(CONFIGURE OUTPUT headers.cpp CONTENT "")
function(test_headers name library)
  add_library(test_headers_${name} STATIC ${CMAKE_CURRENT_BINARY_DIR}/headers.cpp)
  compile_unoptimized(test_headers_${name})
  target_link_libraries(test_headers_${name} PRIVATE ${library})
  target_precompile_headers(test_headers_${name} PRIVATE <tests/support/precompiled/${name}.hpp>)
endfunction()
test_headers(messages tally_messages)
test_headers(entities tally_messages)
test_headers(node tally_node)

# compile_test(TARGET): sets the optimization and the precompiled header, from the caller's arguments HEADERS, COMPUTES and OPTIMIZED.
function(compile_test target)
  if(NOT arg_HEADERS)
    set(arg_HEADERS messages)
  endif()
  if(TALLY_SANITIZE AND arg_OPTIMIZED)  # without a precompiled header, because those are unoptimized
    target_compile_options(${target} PRIVATE -O1)
    return()
  endif()
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Release" OR NOT (arg_COMPUTES OR arg_OPTIMIZED))
    compile_unoptimized(${target})
    if(NOT arg_HEADERS STREQUAL "none")
      target_precompile_headers(${target} REUSE_FROM test_headers_${arg_HEADERS})
    endif()
    return()
  endif()
  if(arg_COMPUTES)
    target_compile_options(${target} PRIVATE -Og ${options_below_o2})
  endif()
  if(arg_HEADERS STREQUAL "node")  # these are compiled like the product, so they use its headers
    precompiled_header(node ${target})
  elseif(NOT arg_HEADERS STREQUAL "none")
    precompiled_header(messages ${target})
  endif()
endfunction()

# Registers each test case of a program with ctest, after the program is linked.
function(discover_tests target prefix label slots)
  set(tests ${CMAKE_CURRENT_BINARY_DIR}/${target}_tests.cmake)
  add_custom_command(TARGET ${target} POST_BUILD BYPRODUCTS ${tests} VERBATIM
                     COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:${target}> -DPREFIX=${prefix} -DLABEL=${label} -DFILE=${tests}
                             -DSLOTS=${slots} -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/discover.cmake)
  file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/${target}_include.cmake
       "if(EXISTS ${tests})\n  include(${tests})\nelse()\n  add_test(${target}_NOT_BUILT ${target}_NOT_BUILT)\n"
       "  set_tests_properties(${target}_NOT_BUILT PROPERTIES LABELS ${label})\nendif()\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/${target}_include.cmake)
endfunction()

# tally_fixture(NAME PATTERN...): the library test_fixture_NAME, for sources that several folders use. It takes LIBRARIES,
# HEADERS and COMPUTES as tally_test() does.
function(tally_fixture name)
  cmake_parse_arguments(PARSE_ARGV 1 arg COMPUTES HEADERS LIBRARIES)
  glob_sources(sources ${arg_UNPARSED_ARGUMENTS})
  add_library(test_fixture_${name} STATIC)
  add_unit(test_fixture_${name} all "${sources}" "")
  compile_test(test_fixture_${name})
  target_link_libraries(test_fixture_${name} PUBLIC ${arg_LIBRARIES})
  set(shared_fixture_sources ${shared_fixture_sources} ${sources} PARENT_SCOPE)
endfunction()

# tally_test(FOLDER ...): the program test_NAME, from the sources in tests/FOLDER. NAME is the last part of FOLDER. A unity build
# compiles them as one unit, with each *_test.cpp in a namespace of its own (write_unit.cmake).
#   LIBRARIES    the libraries to link
#   SOURCES      more sources, as patterns relative to tests/
#   SEPARATE     sources in FOLDER that cannot join the unit, such as a test that specializes a template
#   DEFINITIONS  preprocessor definitions
#   PURE         the tests need neither CAF nor the programs (ctest label `pure`). They use no real time, so they run at a low priority
#   SLOTS        each test counts as this many in ctest's limit on parallel tests, because it runs a cluster under load
#   PROGRAMS     the tests run tally or tallyd
#   COMPUTES     the tests' own code is too slow at -O0, so it gets -Og
#   OPTIMIZED    the tests compute for long, so they get the product's optimization level, or -O1 under a sanitizer
#   HEADERS      the file of precompiled/ to begin with: messages (the default), entities, node, or none
function(tally_test folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg "PURE;PROGRAMS;COMPUTES;OPTIMIZED" "SLOTS;HEADERS" "LIBRARIES;SOURCES;SEPARATE;DEFINITIONS")
  cmake_path(GET folder FILENAME name)
  set(target test_${name})
  set(test_folders ${test_folders} ${folder} PARENT_SCOPE)
  list(TRANSFORM arg_SEPARATE PREPEND ${folder}/)
  glob_sources(separate ${arg_SEPARATE})
  glob_sources(sources ${folder}/*.cpp ${arg_SOURCES})
  list(REMOVE_ITEM sources ${separate} ${shared_fixture_sources})
  if(TALLY_UNITY)
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp)
    add_custom_command(OUTPUT ${unit} DEPENDS ${sources} support/write_unit.cmake COMMENT "" VERBATIM
                       COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} "-DSOURCES=${sources}" -DUNIT=${unit}
                               -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/write_unit.cmake)
    set(sources ${unit})
  endif()
  add_executable(${target} ${sources} ${separate})
  target_link_libraries(${target} PRIVATE test_main ${arg_LIBRARIES})
  target_compile_definitions(${target} PRIVATE ${arg_DEFINITIONS})
  compile_test(${target})
  if(arg_PROGRAMS)
    add_dependencies(${target} tally tallyd)
  endif()
  if(NOT arg_SLOTS)
    set(arg_SLOTS 1)
  endif()
  if(arg_PURE)
    discover_tests(${target} ${name} pure ${arg_SLOTS})
  else()
    discover_tests(${target} ${name} whole ${arg_SLOTS})
  endif()
endfunction()
