# The fuzz targets. tests/system/readers runs them on damaged samples, and tools/fuzz runs them under libFuzzer.
# The parsers of app/ are compiled here, so that the instrumented build does not need the rest of that folder.
set(app_parsers backtest/config/config_entry.cpp backtest/config/plan_file.cpp backtest/sweeps/ranges.cpp
                gateway/api/webhook_alert.cpp)
list(TRANSFORM app_parsers PREPEND ${PROJECT_SOURCE_DIR}/app/)
tally_fixture(readers inputs.cpp readers.cpp targets/*.cpp ${app_parsers} HEADERS node LIBRARIES tally_node)

# Every test build links the fuzzer, so that a change cannot break it unnoticed. Only its main() differs.
add_executable(fuzz)
target_link_libraries(fuzz PRIVATE test_fixture_readers)
if(TALLY_FUZZ)
  target_sources(fuzz PRIVATE fuzzer.cpp)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
else()
  glob_sources(sources fuzzer.cpp replay.cpp)
  add_unit(fuzz main "${sources}" "")
  compile_unoptimized(fuzz)
  set(title "fuzz: the fuzzer writes a reader's samples into its corpus and runs them")
  file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/corpus)
  add_test(NAME ${title} COMMAND fuzz ${CMAKE_CURRENT_BINARY_DIR}/corpus)
  set_tests_properties(${title} PROPERTIES ENVIRONMENT TALLY_READER=statement)
endif()
