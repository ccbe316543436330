# One test program per folder. harness.cmake describes the arguments of tally_test().
find_package(Catch2 QUIET)
find_path(CATCH2_INCLUDE_DIR NAMES catch2/catch.hpp catch2/catch_all.hpp)
find_library(RAPIDCHECK_LIBRARY rapidcheck)
if(NOT CATCH2_INCLUDE_DIR OR NOT RAPIDCHECK_LIBRARY)
  message(STATUS "Tests are not built: they need Catch2 and RapidCheck, which ./test installs")
  return()
endif()
include(harness.cmake)

tally_fixture(account_history account/history.cpp account/laws.cpp COMPUTES HEADERS entities LIBRARIES tally_stage)
tally_fixture(routes subscription/routes.cpp HEADERS entities LIBRARIES tally_entities tally_persistence)
tally_fixture(certificates venues/certificates.cpp HEADERS none LIBRARIES OpenSSL::SSL)
tally_fixture(binance_venue binance_spot/server.cpp binance_spot/venue.cpp LIBRARIES tally_venues test_fixture_certificates)

# Messages, market and strategy libraries
tally_test(messages PURE LIBRARIES tally_actors SEPARATE evolution_test.cpp golden_test.cpp)
tally_test(bars PURE LIBRARIES tally_market)
tally_test(boundary PURE LIBRARIES tally_market)
tally_test(calendar PURE HEADERS none LIBRARIES tally_calendar)
tally_test(instrument_resolver PURE LIBRARIES tally_market)
tally_test(lots PURE LIBRARIES tally_market)
tally_test(market_data PURE HEADERS none LIBRARIES tally_market)
tally_test(indicators PURE HEADERS none LIBRARIES tally_strategy)
tally_test(models PURE LIBRARIES tally_strategy)
tally_test(statistics PURE LIBRARIES tally_strategy)
tally_test(strategy PURE LIBRARIES tally_actors)

# Entities and their hosts
tally_test(account PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(accounting PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(fees PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(groups PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(transfers PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(broker_session PURE HEADERS entities LIBRARIES tally_entities)
tally_test(investor PURE HEADERS entities LIBRARIES test_fixture_routes)
tally_test(netting_book PURE COMPUTES LIBRARIES tally_entities)
tally_test(reconciliation PURE HEADERS entities LIBRARIES tally_entities)
tally_test(risk_authority PURE HEADERS entities LIBRARIES tally_entities tally_persistence)
tally_test(shard PURE LIBRARIES tally_entities tally_persistence)
tally_test(signal PURE HEADERS entities LIBRARIES tally_entities)
tally_test(simulated_exchange PURE HEADERS entities LIBRARIES tally_entities)
tally_test(subscription PURE HEADERS entities LIBRARIES test_fixture_routes)
tally_test(live_host LIBRARIES tally_live SEPARATE caf_annotations.cpp)
if(TALLY_SANITIZE STREQUAL "thread")  # so that the programs can run a rehearsal under TSan
  target_sources(tally_program INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/live_host/caf_annotations.cpp)
endif()
# Compiles the backtest fast path again, with its deliberate defects.
tally_test(fast_path OPTIMIZED HEADERS node LIBRARIES tally_app SOURCES ../actors/host/backtest/fast_path/*.cpp DEFINITIONS TALLY_FAST_PATH_MUTATIONS)

tally_test(structure HEADERS entities LIBRARIES tally_entities)

# Storage and replication
tally_test(persistence LIBRARIES tally_persistence)
tally_test(replication LIBRARIES tally_persistence)
tally_test(consensus PURE OPTIMIZED HEADERS none LIBRARIES tally_consensus)
tally_test(simulation PURE OPTIMIZED HEADERS none LIBRARIES tally_consensus)
tally_test(session PURE OPTIMIZED HEADERS none LIBRARIES tally_session)
tally_test(cluster_transport LIBRARIES tally_node)
set(cluster_world simulation/truth.cpp ../actors/host/live/clock_discipline.cpp)
tally_test(cluster_simulation PURE OPTIMIZED LIBRARIES tally_actors tally_persistence tally_session SOURCES ${cluster_world})

# Both simulations again, with deliberate defects compiled into the code under test.
glob_sources(consensus_core ../persistence/consensus/*.cpp ../persistence/sha256.cpp)
glob_sources(consensus_fixtures simulation/*.cpp consensus/*.cpp)
glob_sources(cluster_fixtures cluster_simulation/*.cpp)
list(FILTER consensus_fixtures EXCLUDE REGEX "_test\\.cpp$")
list(FILTER cluster_fixtures EXCLUDE REGEX "_test\\.cpp$")
tally_test(mutations PURE OPTIMIZED HEADERS none LIBRARIES OpenSSL::Crypto SOURCES ${consensus_fixtures} ${consensus_core} DEFINITIONS TALLY_MUTATIONS)
tally_test(cluster_mutations PURE OPTIMIZED LIBRARIES tally_actors tally_persistence DEFINITIONS TALLY_MUTATIONS
           SOURCES ${cluster_world} ${cluster_fixtures} ../actors/host/cluster/session/*.cpp ${persistence_sources_with_defects})

# Files and venues
tally_test(tables LIBRARIES tally_files)
add_subdirectory(fuzz)
tally_test(readers LIBRARIES test_fixture_readers)
tally_test(binance_spot LIBRARIES tally_node test_fixture_binance_venue)
glob_sources(counterparty fix/counterparty/*.cpp)
add_library(test_fix_counterparty STATIC ${counterparty})
set_target_properties(test_fix_counterparty PROPERTIES CXX_STANDARD 14)
target_compile_options(test_fix_counterparty PRIVATE -Wno-deprecated)
compile_quickly(test_fix_counterparty)
target_link_libraries(test_fix_counterparty PRIVATE tally_fix_engine ${QUICKFIX_LIBRARY})
tally_test(fix LIBRARIES test_fix_counterparty tally_app)

# The node, the gateway and the programs
foreach(folder advice app backup files first_hour option_chains users recorded_bars recorded_market runs scenarios
               strategy_files topics training statements broker_statements recipes notifier bundle)
  tally_test(${folder} PROGRAMS LIBRARIES tally_app)
endforeach()
foreach(folder backtest cluster feeds metrics paper profile replay strategy_runner venue_process)
  tally_test(${folder} PROGRAMS HEADERS node LIBRARIES tally_app)
endforeach()
tally_test(drill PROGRAMS HEADERS node SLOTS 3 LIBRARIES tally_app)
tally_test(account_simulation COMPUTES HEADERS node LIBRARIES tally_gateway)
tally_test(venues PROGRAMS LIBRARIES tally_app test_fixture_binance_venue)
tally_test(job PROGRAMS HEADERS none LIBRARIES tally_app)
tally_test(broker PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_binance_venue)
tally_test(gateway PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)
tally_test(starts PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)
tally_test(node PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)

# A test with the label `script` needs only tally and tallyd, so ./test runs it while the other tests are being built.
set(title "first_hour: the commands of the README and the quick start run as written, in a checkout and from the package")
add_test(NAME ${title} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/first_hour/check_manual ${PROJECT_BINARY_DIR})
set_tests_properties(${title} PROPERTIES SKIP_RETURN_CODE 77 LABELS script)

# Tests in Python: one ctest test for each file. Debian's interpreter is preferred, because it has Debian's pandas.
find_program(TEST_PYTHON python3 HINTS /usr/bin)
glob_sources(python_tests python/*_test.py)
foreach(source ${python_tests})
  cmake_path(GET source STEM name)
  add_test(NAME "python: ${name}" COMMAND ${TEST_PYTHON} -B ${source})
  set_tests_properties("python: ${name}" PROPERTIES ENVIRONMENT TALLY=${PROJECT_BINARY_DIR}/tally SKIP_RETURN_CODE 77)
  if(NOT name STREQUAL "tools_test")  # it lists the tests of every program
    set_tests_properties("python: ${name}" PROPERTIES LABELS script)
  endif()
endforeach()

add_subdirectory(drill/broken)
add_subdirectory(released)
add_subdirectory(schedule)

glob_sources(all_tests */*_test.cpp)
foreach(source ${all_tests})
  cmake_path(GET source PARENT_PATH folder)
  cmake_path(GET folder FILENAME folder)
  if(NOT TARGET test_${folder})
    message(FATAL_ERROR "tests/${folder} is not built. Add a tally_test(${folder} ...) line to tests/CMakeLists.txt.")
  endif()
endforeach()
