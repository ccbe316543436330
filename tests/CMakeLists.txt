# One test program per folder. support/harness.cmake describes the arguments of tally_test().
find_package(Catch2 QUIET)
find_path(CATCH2_INCLUDE_DIR NAMES catch2/catch.hpp catch2/catch_all.hpp)
find_library(RAPIDCHECK_LIBRARY rapidcheck)
if(NOT CATCH2_INCLUDE_DIR OR NOT RAPIDCHECK_LIBRARY)
  message(STATUS "Tests are not built: they need Catch2 and RapidCheck, which ./test installs")
  return()
endif()
include(support/harness.cmake)

tally_fixture(account_history actors/account/history.cpp actors/account/laws.cpp COMPUTES HEADERS entities LIBRARIES tally_stage)
tally_fixture(routes actors/subscription/routes.cpp HEADERS entities LIBRARIES tally_entities tally_persistence)
tally_fixture(certificates lib/venues/certificates.cpp HEADERS none LIBRARIES OpenSSL::SSL)
tally_fixture(binance_venue lib/binance_spot/server.cpp lib/binance_spot/venue.cpp LIBRARIES tally_venues test_fixture_certificates)

# Messages, market and strategy libraries
tally_test(messages PURE LIBRARIES tally_actors SEPARATE evolution_test.cpp golden_test.cpp)
tally_test(lib/bars PURE LIBRARIES tally_market)
tally_test(lib/boundary PURE LIBRARIES tally_market)
tally_test(lib/calendar PURE HEADERS none LIBRARIES tally_calendar)
tally_test(lib/instrument_resolver PURE LIBRARIES tally_market)
tally_test(lib/lots PURE LIBRARIES tally_market)
tally_test(lib/market_data PURE HEADERS none LIBRARIES tally_market)
tally_test(lib/indicators PURE HEADERS none LIBRARIES tally_strategy)
tally_test(lib/models PURE LIBRARIES tally_strategy)
tally_test(lib/statistics PURE LIBRARIES tally_strategy)
tally_test(lib/strategy PURE LIBRARIES tally_actors)

# Entities and their hosts
tally_test(actors/account PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/treasury/accounting PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/treasury/fees PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/groups PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/treasury/plans PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/transfers PURE HEADERS entities LIBRARIES test_fixture_account_history)
tally_test(actors/broker_session PURE HEADERS entities LIBRARIES tally_entities)
tally_test(actors/investor PURE HEADERS entities LIBRARIES test_fixture_routes)
tally_test(actors/netting_book PURE COMPUTES LIBRARIES tally_entities)
tally_test(actors/reconciliation PURE HEADERS entities LIBRARIES tally_entities)
tally_test(actors/risk_authority PURE HEADERS entities LIBRARIES tally_entities tally_persistence)
tally_test(actors/shard PURE LIBRARIES tally_entities tally_persistence)
tally_test(actors/signal PURE HEADERS entities LIBRARIES tally_entities)
tally_test(actors/simulated_exchange PURE HEADERS entities LIBRARIES tally_entities)
tally_test(actors/subscription PURE HEADERS entities LIBRARIES test_fixture_routes)
tally_test(actors/live_host LIBRARIES tally_live SEPARATE caf_annotations.cpp)
if(TALLY_SANITIZE STREQUAL "thread")  # so that the programs can run a rehearsal under TSan
  target_sources(tally_runtime INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/actors/live_host/caf_annotations.cpp)
endif()
# Compiles the backtest fast path again, with its deliberate defects.
tally_test(actors/fast_path OPTIMIZED HEADERS node LIBRARIES tally_app SOURCES ../actors/host/backtest/fast_path/*.cpp DEFINITIONS TALLY_FAST_PATH_MUTATIONS)

tally_test(support/structure HEADERS entities LIBRARIES tally_entities)

# Storage and replication
tally_test(persistence LIBRARIES tally_persistence)
tally_test(persistence/replication LIBRARIES tally_persistence)
tally_test(persistence/consensus PURE OPTIMIZED HEADERS none LIBRARIES tally_consensus)
tally_test(persistence/simulation PURE OPTIMIZED HEADERS none LIBRARIES tally_consensus)
tally_test(actors/session PURE OPTIMIZED HEADERS none LIBRARIES tally_session)
tally_test(actors/cluster_transport LIBRARIES tally_node)
set(cluster_world persistence/simulation/truth.cpp ../actors/host/live/clock_discipline.cpp)
tally_test(system/cluster_simulation PURE OPTIMIZED LIBRARIES tally_actors tally_persistence tally_session SOURCES ${cluster_world})

# Both simulations again, with deliberate defects compiled into the code under test.
glob_sources(consensus_core ../persistence/consensus/*.cpp ../persistence/sha256.cpp)
glob_sources(consensus_fixtures persistence/simulation/*.cpp persistence/consensus/*.cpp)
glob_sources(cluster_fixtures system/cluster_simulation/*.cpp)
list(FILTER consensus_fixtures EXCLUDE REGEX "_test\\.cpp$")
list(FILTER cluster_fixtures EXCLUDE REGEX "_test\\.cpp$")
tally_test(persistence/mutations PURE OPTIMIZED HEADERS none LIBRARIES OpenSSL::Crypto SOURCES ${consensus_fixtures} ${consensus_core} DEFINITIONS TALLY_MUTATIONS)
tally_test(system/cluster_mutations PURE OPTIMIZED LIBRARIES tally_actors tally_persistence DEFINITIONS TALLY_MUTATIONS
           SOURCES ${cluster_world} ${cluster_fixtures} ../actors/host/cluster/session/*.cpp ${persistence_sources_with_defects})

# Files and venues
tally_test(lib/tables LIBRARIES tally_files)
add_subdirectory(system/fuzz)
tally_test(system/readers LIBRARIES test_fixture_readers)
tally_test(lib/binance_spot LIBRARIES tally_node test_fixture_binance_venue)
glob_sources(counterparty lib/fix/counterparty/*.cpp)
add_library(test_fix_counterparty STATIC ${counterparty})
set_target_properties(test_fix_counterparty PROPERTIES CXX_STANDARD 14)
target_compile_options(test_fix_counterparty PRIVATE -Wno-deprecated)
compile_unoptimized(test_fix_counterparty)
target_link_libraries(test_fix_counterparty PRIVATE tally_fix_engine ${QUICKFIX_LIBRARY})
tally_test(lib/fix LIBRARIES test_fix_counterparty tally_app)

# The node, the gateway and the programs
foreach(folder app app/backup app/notifier app/recipes app/runs app/scenarios app/training app/users lib/advice
               lib/broker_statements node/bundle lib/files lib/option_chains lib/recorded_bars lib/recorded_market node/statements
               node/strategy_files node/topics system/first_hour)
  tally_test(${folder} PROGRAMS LIBRARIES tally_app)
endforeach()
foreach(folder app/backtest app/metrics app/replay node/cluster node/feeds node/paper node/profile node/strategy_runner
               node/venue_process)
  tally_test(${folder} PROGRAMS HEADERS node LIBRARIES tally_app)
endforeach()
tally_test(system/drill PROGRAMS HEADERS node SLOTS 3 LIBRARIES tally_app)
tally_test(system/old_journals PROGRAMS HEADERS entities LIBRARIES tally_entities tally_persistence)
tally_test(system/account_simulation COMPUTES HEADERS node LIBRARIES tally_gateway test_fixture_account_history)
# The linker keeps the first copy of each inline function. With the optimized copies and jemalloc, the simulation takes a third less time.
target_link_options(test_account_simulation PRIVATE
                    "LINKER:--whole-archive,$<TARGET_FILE:tally_entities>,$<TARGET_FILE:tally_actors>,--no-whole-archive")
if(NOT TALLY_SANITIZE)
  target_link_libraries(test_account_simulation PRIVATE -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
endif()
tally_test(lib/venues PROGRAMS LIBRARIES tally_app test_fixture_binance_venue)
tally_test(app/job PROGRAMS HEADERS none LIBRARIES tally_app)
tally_test(node/broker PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_binance_venue)
tally_test(app/gateway PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)
tally_test(node/starts PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)
tally_test(node PROGRAMS HEADERS node LIBRARIES tally_app test_fixture_account_history)

# A test with the label `script` needs only tally and tallyd, so ./test runs it while the other tests are being built.
set(title "first_hour: the commands of the README and the quick start run as written")
set(check_manual ${CMAKE_CURRENT_SOURCE_DIR}/system/first_hour/check_manual ${PROJECT_BINARY_DIR})
add_test(NAME "${title}, in a checkout" COMMAND ${check_manual})
add_test(NAME "${title}, from the package" COMMAND ${check_manual} --package)
set_tests_properties("${title}, in a checkout" "${title}, from the package" PROPERTIES SKIP_RETURN_CODE 77 LABELS script
                     RESOURCE_LOCK console_port)

add_test(NAME "library: an outside project builds from an installation and through FetchContent"
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/system/library/check_library ${PROJECT_BINARY_DIR})

# Tests in Python: one ctest test for each file. Debian's interpreter is preferred, because it has Debian's pandas.
find_program(TEST_PYTHON python3 HINTS /usr/bin)
# The tests put this folder first on their PATH. /usr/bin itself would also bring Debian's older compiler and Node.js.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/test_python)
file(CREATE_LINK ${TEST_PYTHON} ${PROJECT_BINARY_DIR}/test_python/python3 SYMBOLIC)
glob_sources(python_tests system/python/*_test.py)
foreach(source ${python_tests})
  cmake_path(GET source STEM name)
  add_test(NAME "python: ${name}" COMMAND ${TEST_PYTHON} -B ${source})
  set_tests_properties("python: ${name}" PROPERTIES ENVIRONMENT TALLY=${PROJECT_BINARY_DIR}/tally SKIP_RETURN_CODE 77)
  if(NOT name MATCHES "^(tools|unoptimized)_test$")  # these list the tests of every program, or build in this folder
    set_tests_properties("python: ${name}" PROPERTIES LABELS script)
  endif()
endforeach()

add_subdirectory(system/drill/broken)
add_subdirectory(released)
add_subdirectory(support/schedule)

file(GLOB_RECURSE all_tests RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.cpp)
foreach(source ${all_tests})
  cmake_path(GET source PARENT_PATH folder)
  if(NOT folder IN_LIST test_folders)
    message(FATAL_ERROR "tests/${folder} is not built. Add a tally_test(${folder} ...) line to tests/CMakeLists.txt. "
                        "Its last part must differ from that of every other folder.")
  endif()
endforeach()
