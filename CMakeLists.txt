cmake_minimum_required(VERSION 3.25)
if(POLICY CMP0167)  # Boost describes itself
  cmake_policy(SET CMP0167 NEW)
endif()
project(tallystick VERSION 0.1.0 LANGUAGES CXX)

option(TALLY_PROGRAMS "Build tally and tallyd, and not the libraries alone" ${PROJECT_IS_TOP_LEVEL})
option(TALLY_TESTS "Build tests, examples and benchmarks, where their packages are there" OFF)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS ON)  # __int128
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(THREADS_PREFER_PTHREAD_FLAG ON)

option(TALLY_WERROR "Warnings are errors, with compilers that are known: a newer one may warn of more" OFF)
set(TALLY_SANITIZE "" CACHE STRING "address, thread or empty")
set(TALLY_OPTIMIZED "" CACHE STRING "Libraries that are optimized a little whatever the build type")

# Assertions stay on in every build; results must not depend on fused multiply-add or on the build type.
string(REPLACE "-DNDEBUG" "" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
string(REPLACE "-O3" "-O2" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
add_compile_options(-Wall -Wextra -ffp-contract=off -fno-fast-math)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 reports these inside inlined standard and Boost code.
  add_compile_options(-Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-array-bounds -Wno-restrict -Wno-stringop-overread)
endif()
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
if(CMAKE_UNITY_BUILD)
  add_compile_options(-Wshadow=local -Wno-subobject-linkage)
else()
  add_compile_options(-Wshadow)
endif()
if(TALLY_WERROR AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  add_compile_options(-Werror)
endif()
if(TALLY_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)  # else each start moves ten million addresses
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # as two shared libraries, one of them writes to no file what it found
    add_link_options(-static-libasan -static-libubsan)
  endif()
elseif(TALLY_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()
# For tools/fuzz: everything as its fuzzer wants it. With clang only.
option(TALLY_FUZZ "Build for the program `fuzz`" OFF)
if(TALLY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all)
  add_link_options(-fsanitize=address,undefined)
endif()

include(cmake/packages.cmake)

include_directories(${PROJECT_SOURCE_DIR})
file(GLOB_RECURSE messages_sources CONFIGURE_DEPENDS messages/*.cpp)
file(GLOB entity_sources CONFIGURE_DEPENDS actors/*/*.cpp actors/*.cpp actors/host/shard/*.cpp actors/host/deterministic/*.cpp
     actors/host/backtest/*.cpp actors/host/backtest/straight/*.cpp)
list(FILTER entity_sources EXCLUDE REGEX "/actors/(venues|calendar)/")
file(GLOB calendar_sources CONFIGURE_DEPENDS actors/calendar/*.cpp)
file(GLOB persistence_sources CONFIGURE_DEPENDS persistence/*.cpp persistence/tape/*.cpp persistence/replication/*.cpp)
file(GLOB consensus_sources CONFIGURE_DEPENDS persistence/consensus/*.cpp)
file(GLOB session_sources CONFIGURE_DEPENDS actors/host/cluster/session/*.cpp)
file(GLOB cluster_sources CONFIGURE_DEPENDS actors/host/cluster/*.cpp)
file(GLOB live_sources CONFIGURE_DEPENDS actors/host/live/*.cpp actors/venues/*/*.cpp)
list(FILTER live_sources EXCLUDE REGEX "/actors/venues/fix/")
file(GLOB fix_sources CONFIGURE_DEPENDS actors/venues/fix/*.cpp)
file(GLOB fix_engine_sources CONFIGURE_DEPENDS actors/venues/fix/engine/*.cpp)

set_source_files_properties(actors/venues/binance_spot/connection.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Boost.Beast, alone

add_library(tally_messages STATIC ${messages_sources})
target_link_libraries(tally_messages PUBLIC Boost::json)
set_target_properties(tally_messages PROPERTIES UNITY_BUILD OFF)  # what is compiled once for all messages is large enough
# Loops over columns: the compiler takes several numbers an instruction.
set_source_files_properties(actors/strategy/columns.cpp actors/strategy/market_columns.cpp actors/strategy/mean.cpp
                            PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
set_source_files_properties(messages/catalog.cpp messages/json_schema.cpp messages/reference.cpp PROPERTIES COMPILE_OPTIONS -O1)  # nobody waits for them

# Pure: neither RocksDB nor CAF nor a thread. The simulation's mutated twin is built from the same files, in tests/.
list(FILTER persistence_sources EXCLUDE REGEX "/sha256\\.cpp$")
list(APPEND consensus_sources ${PROJECT_SOURCE_DIR}/persistence/sha256.cpp)
if(BUILDS_consensus)
  add_library(tally_consensus STATIC ${consensus_sources})
  compile_by_folder(tally_consensus)
  target_link_libraries(tally_consensus PUBLIC OpenSSL::Crypto)
endif()

# Objects of their own, since a test of defects puts others in their place.
set(replaced_sources persistence/log_format.cpp persistence/log_walk.cpp persistence/write_round.cpp
    persistence/replication/opened_shard.cpp persistence/replication/replica.cpp persistence/replication/replica_history.cpp
    persistence/replication/unchained.cpp persistence/replication/stored_group.cpp)
list(TRANSFORM replaced_sources PREPEND ${PROJECT_SOURCE_DIR}/)
set_source_files_properties(${replaced_sources} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(BUILDS_persistence)
  add_library(tally_persistence STATIC ${persistence_sources})
  compile_by_folder(tally_persistence)
  target_link_libraries(tally_persistence PUBLIC tally_messages tally_consensus RocksDB::rocksdb OpenSSL::Crypto spdlog::spdlog ${ZSTD_LIBRARY} Threads::Threads)
  target_link_options(tally_persistence INTERFACE -Wl,--wrap=_ZN7rocksdb6crc32c6ExtendEjPKcm)  # ours is faster: persistence/crc32c.cpp
endif()
# By itself: the date library's definitions are nobody else's business.
if(BUILDS_actors)
  add_library(tally_calendar STATIC ${calendar_sources})
  target_link_libraries(tally_calendar PRIVATE date::date-tz)
  add_library(tally_actors STATIC ${entity_sources})
  compile_by_folder(tally_actors)
  target_compile_options(tally_actors PRIVATE -fno-semantic-interposition)  # nobody replaces a rule, so it may be inlined
  target_link_libraries(tally_actors PUBLIC tally_messages tally_calendar)
endif()
# The FIX library refuses C++17 and later: what includes it is a part of its own, with plain types at its border.
if(BUILDS_fix)
  add_library(tally_fix_engine STATIC ${fix_engine_sources})
  set_target_properties(tally_fix_engine PROPERTIES CXX_STANDARD 14 UNITY_BUILD OFF)
  target_compile_options(tally_fix_engine PRIVATE -Wno-deprecated)  # its exception specifications
  target_link_libraries(tally_fix_engine PRIVATE ${QUICKFIX_LIBRARY} Threads::Threads)
  add_library(tally_fix STATIC ${fix_sources})
  set_target_properties(tally_fix PROPERTIES UNITY_BUILD OFF)  # tools that ask how a file is compiled took the engine's C++14
  target_link_libraries(tally_fix PUBLIC tally_messages tally_fix_engine Threads::Threads)
endif()
if(BUILDS_node)
  add_library(tally_live STATIC ${live_sources})
  target_compile_definitions(tally_live PRIVATE TALLY_VERSION="${PROJECT_VERSION}")
  compile_by_folder(tally_live)
  target_link_libraries(tally_live PUBLIC tally_actors tally_persistence ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY} spdlog::spdlog OpenSSL::SSL Threads::Threads)

  # Pure, as the consensus core: what goes on between two nodes. Around it the CAF shell.
  add_library(tally_session STATIC ${session_sources})
  add_library(tally_cluster STATIC ${cluster_sources})
  compile_by_folder(tally_cluster)
  target_link_libraries(tally_cluster PUBLIC tally_session ${CAF_OPENSSL_LIBRARY} ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY} spdlog::spdlog OpenSSL::SSL
                        OpenSSL::Crypto Threads::Threads)
endif()

# Reading and writing what people have.
file(GLOB files_sources CONFIGURE_DEPENDS files/*.cpp files/*/*.cpp)
if(BUILDS_files)
  add_library(tally_files STATIC ${files_sources})
  compile_by_folder(tally_files)
  target_link_libraries(tally_files PUBLIC tally_actors yaml-cpp ZLIB::ZLIB ${ZSTD_LIBRARY})
endif()

# A running node: the account, its venue, the cluster, what follows markets and what others follow.
file(GLOB node_sources CONFIGURE_DEPENDS node/*.cpp node/*/*.cpp)
if(BUILDS_node)
  add_library(tally_node STATIC ${node_sources})
  compile_by_folder(tally_node)
  target_link_libraries(tally_node PUBLIC tally_files tally_live tally_cluster ${SYSTEMD_LIBRARY})
endif()

include(cmake/libraries.cmake)
if(NOT TALLY_PROGRAMS)
  return()
endif()

# Trains and judges models: for `tally` alone. XGBoost is opened when it is needed, and no program is linked with it.
file(GLOB training_sources CONFIGURE_DEPENDS training/*.cpp)
add_library(tally_training STATIC ${training_sources})
compile_by_folder(tally_training)
target_link_libraries(tally_training PUBLIC tally_files tally_consensus ${CMAKE_DL_LIBS})

# Programs: app/tally.cpp and app/tallyd.cpp hold main; the rest of app/ is shared by both.
file(GLOB app_sources CONFIGURE_DEPENDS app/*.cpp app/*/*.cpp app/job/scenarios/*.cpp)
list(FILTER app_sources EXCLUDE REGEX "/app/(tally|tallyd|huge_pages|job/scenarios/(stage|play))\\.cpp$")
# Where scenarios play: pure, so that tests of the entities have it, too.
add_library(tally_stage STATIC app/job/scenarios/stage.cpp app/job/scenarios/play.cpp)
target_link_libraries(tally_stage PUBLIC tally_actors tally_persistence)
if(app_sources)
  add_library(tally_app STATIC ${app_sources})
  target_compile_definitions(tally_app PRIVATE TALLY_VERSION="${PROJECT_VERSION}")
  compile_by_folder(tally_app)
  target_compile_options(tally_app PRIVATE -fno-semantic-interposition)
  target_link_libraries(tally_app PUBLIC tally_gateway tally_node tally_stage tally_fix tally_training)
endif()
# What is allocated by one actor and freed by another costs the C library's allocator half the time of a fan-out. Programs only:
# sanitizers bring their own.
add_library(tally_allocator INTERFACE)
if(NOT TALLY_SANITIZE)
  target_link_libraries(tally_allocator INTERFACE -Wl,--no-as-needed ${JEMALLOC_LIBRARY} -Wl,--as-needed)
  target_sources(tally_allocator INTERFACE ${PROJECT_SOURCE_DIR}/app/huge_pages.cpp)
endif()
# What others reach over HTTP.
file(GLOB gateway_sources CONFIGURE_DEPENDS gateway/*/*.cpp)
add_library(tally_gateway STATIC ${gateway_sources})
compile_by_folder(tally_gateway)
target_link_libraries(tally_gateway PUBLIC tally_node PRIVATE prometheus-cpp::core)

# The console's page, bundled into the program.
file(GLOB_RECURSE page_sources CONFIGURE_DEPENDS console/src/*)
set(page_dir ${CMAKE_BINARY_DIR}/page)
file(MAKE_DIRECTORY ${page_dir})
# The stamp tells a compiler's cache that another page was taken in: it looks at headers, not at what an assembler reads.
add_custom_command(OUTPUT ${page_dir}/index.html ${page_dir}/page.js ${page_dir}/page.css ${page_dir}/stamp.hpp VERBATIM
                   COMMAND ${PROJECT_SOURCE_DIR}/console/build.sh ${page_dir}
                   COMMAND sh -c "cksum index.html page.js page.css | sed 's#^#// #' > stamp.hpp" WORKING_DIRECTORY ${page_dir}
                   DEPENDS ${page_sources} ${PROJECT_SOURCE_DIR}/console/build.sh)
set_source_files_properties(gateway/console/page_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS "TALLY_PAGE_DIR=\"${page_dir}\";TALLY_PAGE_STAMP=\"${page_dir}/stamp.hpp\""
                            OBJECT_DEPENDS "${page_dir}/index.html;${page_dir}/page.js;${page_dir}/page.css;${page_dir}/stamp.hpp")
foreach(program tally tallyd)
  if(EXISTS ${PROJECT_SOURCE_DIR}/app/${program}.cpp)
    add_executable(${program} app/${program}.cpp)
    target_link_libraries(${program} PRIVATE tally_allocator tally_app tally_gateway)
    set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  endif()
endforeach()
include(cmake/install.cmake)
foreach(library ${TALLY_OPTIMIZED})
  target_compile_options(tally_${library} PRIVATE -O1)
endforeach()

if(TALLY_TESTS)
  # Catch2 v2 (Debian 12) is headers only; v3 brings a library with its own main.
  find_package(Catch2 QUIET)
  find_path(CATCH2_INCLUDE_DIR NAMES catch2/catch.hpp catch2/catch_all.hpp)
  find_library(RAPIDCHECK_LIBRARY rapidcheck)
  find_package(benchmark QUIET)
endif()
if(NOT TALLY_TESTS OR NOT CATCH2_INCLUDE_DIR OR NOT RAPIDCHECK_LIBRARY)
  if(TALLY_TESTS)
    message(STATUS "There are no tests here: they need Catch2 and RapidCheck, which ./test installs")
  endif()
  return()
endif()

# Tests: one binary per folder under tests/, named test_<folder>; ctest runs each test case by itself. Folders of pure
# code are labelled and need neither CAF nor the programs: they run under the sanitizers, too.
enable_testing()
if(Catch2_FOUND AND Catch2_VERSION VERSION_GREATER_EQUAL 3)
  add_library(test_main INTERFACE)
  target_link_libraries(test_main INTERFACE Catch2::Catch2WithMain)
else()
  add_library(test_main STATIC tests/main.cpp)
endif()
target_link_libraries(test_main INTERFACE ${RAPIDCHECK_LIBRARY})

# A program, so that its headers are compiled as those of test programs are.
set(test_options "$<$<CONFIG:Release>:-O1>")  # a sixth less to compile
file(CONFIGURE OUTPUT generated/tests/headers.cpp CONTENT "int main() {}\n")
add_executable(test_headers ${CMAKE_BINARY_DIR}/generated/tests/headers.cpp)
target_compile_options(test_headers PRIVATE ${test_options})
target_link_libraries(test_headers PRIVATE Boost::json)
target_precompile_headers(test_headers PRIVATE tests/precompiled.hpp)

function(discover_tests target name label)
  set(tests ${CMAKE_BINARY_DIR}/${target}_tests.cmake)
  add_custom_command(TARGET ${target} POST_BUILD BYPRODUCTS ${tests} VERBATIM
                     COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:${target}> -DPREFIX=${name} -DLABEL=${label} -DFILE=${tests}
                             -P ${PROJECT_SOURCE_DIR}/tests/discover.cmake)
  file(WRITE ${CMAKE_BINARY_DIR}/${target}_include.cmake
       "if(EXISTS ${tests})\n  include(${tests})\nelse()\n  add_test(${target}_NOT_BUILT ${target}_NOT_BUILT)\n"
       "  set_tests_properties(${target}_NOT_BUILT PROPERTIES LABELS ${label})\nendif()\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_BINARY_DIR}/${target}_include.cmake)
endfunction()

# Those about money first: ./test takes them in this order.
set(pure_folders account netting_book investor subscription risk_authority broker_session reconciliation lots boundary shard signal messages
                 simulated_exchange statistics market_data bars calendar indicators instrument_resolver strategy models session consensus
                 simulation cluster_simulation mutations cluster_mutations)
string(REPLACE ";" "\n" pure_lines "${pure_folders}")
file(WRITE ${CMAKE_BINARY_DIR}/pure_folders "${pure_lines}\n")
add_custom_target(pure_tests)
add_custom_target(whole_tests)  # the others, and the examples
configure_file(tests/places.hpp.in generated/tests/places.hpp @ONLY)
file(GLOB test_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true tests/*)
list(FILTER test_folders EXCLUDE REGEX "/tests/(fuzz|released)$")  # no test programs: see below
foreach(folder ${test_folders})
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
  if(IS_DIRECTORY ${folder} AND sources)
    get_filename_component(name ${folder} NAME)
    set(libraries tally_app tally_gateway tally_live tally_stage tally_persistence tally_actors tally_messages)
    set(label whole)
    add_executable(test_${name} ${sources})
    set_target_properties(test_${name} PROPERTIES UNITY_BUILD OFF)  # each file has its own small words
    if(NOT name MATCHES "simulation|mutations|straight|consensus")  # those compute for long, or are compiled together
      target_compile_options(test_${name} PRIVATE ${test_options})
      if(NOT name MATCHES "^(session|indicators|calendar|job|market_data)$")  # those know no messages, or use their names
        target_precompile_headers(test_${name} REUSE_FROM test_headers)
      endif()
    endif()
    if(name IN_LIST pure_folders)
      set(libraries tally_stage tally_actors tally_persistence tally_messages)
      set(label pure)
      add_dependencies(pure_tests test_${name})
    else()
      add_dependencies(whole_tests test_${name})
    endif()
    if(name MATCHES "^(consensus|simulation)$")
      set(libraries tally_consensus)
    elseif(name MATCHES "^(persistence|replication)$")
      set(libraries tally_persistence)
    elseif(name MATCHES "^cluster_(simulation|mutations)$")  # what a node runs between its sockets and its disk
      set(libraries tally_actors tally_persistence tally_session tally_messages)
      target_sources(test_${name} PRIVATE tests/simulation/truth.cpp actors/host/live/clock_discipline.cpp)
      set_target_properties(test_${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)  # a dozen small files on one large header
      if(name STREQUAL "cluster_mutations")  # the same once more, with the defects compiled in
        file(GLOB simulated_sources CONFIGURE_DEPENDS tests/cluster_simulation/*.cpp)
        list(FILTER simulated_sources EXCLUDE REGEX "_test\\.cpp$")
        target_sources(test_${name} PRIVATE ${session_sources} ${replaced_sources} ${simulated_sources})
        target_compile_definitions(test_${name} PRIVATE TALLY_MUTATIONS)
      endif()
    elseif(name STREQUAL "session")
      set(libraries tally_session)
    elseif(name STREQUAL "cluster_transport")  # not the whole product: these are the parts it is about
      file(GLOB certificate_sources CONFIGURE_DEPENDS node/certificates/*.cpp)
      target_sources(test_${name} PRIVATE ${certificate_sources})
      set(libraries tally_cluster tally_persistence)
    elseif(name STREQUAL "fix")  # with a broker that it can misbehave as
      file(GLOB counterparty_sources CONFIGURE_DEPENDS ${folder}/counterparty/*.cpp)
      add_library(test_fix_counterparty STATIC ${counterparty_sources})
      set_target_properties(test_fix_counterparty PROPERTIES CXX_STANDARD 14 UNITY_BUILD OFF)
      target_compile_options(test_fix_counterparty PRIVATE -Wno-deprecated)
      target_link_libraries(test_fix_counterparty PRIVATE tally_fix_engine ${QUICKFIX_LIBRARY})
      target_sources(test_${name} PRIVATE node/broker/missed_trade.cpp node/broker/read_fix_settings.cpp)
      set(libraries test_fix_counterparty tally_fix tally_files)
    elseif(name STREQUAL "broker")  # an account trades at the venue of the Binance adapter's tests, too
      target_sources(test_${name} PRIVATE tests/binance_spot/server.cpp tests/binance_spot/venue.cpp
                     tests/venues/certificates.cpp)
    elseif(name STREQUAL "straight")  # the straight code once more, with its defects compiled in
      file(GLOB straight_sources CONFIGURE_DEPENDS actors/host/backtest/straight/*.cpp)
      target_sources(test_${name} PRIVATE ${straight_sources})
      target_compile_definitions(test_${name} PRIVATE TALLY_STRAIGHT_MUTATIONS)
      set_target_properties(test_${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    elseif(name STREQUAL "mutations")  # the same core and tests once more, with the defects compiled in
      set(libraries OpenSSL::Crypto)
      file(GLOB mutated_sources CONFIGURE_DEPENDS tests/simulation/*.cpp tests/consensus/*.cpp)
      list(FILTER mutated_sources EXCLUDE REGEX "_test\\.cpp$")
      target_sources(test_${name} PRIVATE ${mutated_sources} ${consensus_sources})
      target_compile_definitions(test_${name} PRIVATE TALLY_MUTATIONS)
    endif()
    if(name STREQUAL "tables")
      set(libraries tally_files)
    elseif(name STREQUAL "binance_spot")  # the venue's certificates are made as those of tests/venues
      target_sources(test_${name} PRIVATE tests/venues/certificates.cpp)
      set(libraries tally_node)
    elseif(name MATCHES "^(gateway|starts)$")  # what random lives of accounts leave is mirrored, and read again
      target_sources(test_${name} PRIVATE tests/account/history.cpp)
    elseif(name STREQUAL "investor")
      target_sources(test_${name} PRIVATE tests/subscription/routes.cpp)
    elseif(name STREQUAL "readers")
      target_sources(test_${name} PRIVATE tests/fuzz/readers.cpp)
      set(libraries tally_node)
    endif()
    target_link_libraries(test_${name} PRIVATE test_main)
    foreach(library ${libraries})
      if(TARGET ${library})
        target_link_libraries(test_${name} PRIVATE ${library})
      endif()
    endforeach()
    target_include_directories(test_${name} PRIVATE ${CMAKE_BINARY_DIR}/generated)
    discover_tests(test_${name} ${name} ${label})
    foreach(program tally tallyd)
      if(TARGET ${program} AND label STREQUAL "whole" AND
         NOT name MATCHES "^(binance_spot|cluster_transport|fix|persistence|replication|readers|tables)$")
        add_dependencies(test_${name} ${program})
      endif()
    endforeach()
  endif()
endforeach()

# What blinds a node to its disk, for the drills that must notice: loaded before the C library.
if(TARGET test_drill)
  foreach(blind ignored_syncs endless_disk)
    add_library(${blind} MODULE tests/drill/broken/${blind}.cpp)
    set_target_properties(${blind} PROPERTIES PREFIX "" UNITY_BUILD OFF)
    target_compile_options(${blind} PRIVATE -fno-sanitize=all)
    target_link_libraries(${blind} PRIVATE ${CMAKE_DL_LIBS})
    add_dependencies(test_drill ${blind})
  endforeach()
  # tallyd with another core in its place.
  add_executable(tallyd_commits_alone $<TARGET_OBJECTS:tallyd> ${consensus_sources} tests/drill/broken/commits_alone.cpp)
  target_compile_definitions(tallyd_commits_alone PRIVATE TALLY_MUTATIONS)
  target_link_libraries(tallyd_commits_alone PRIVATE tally_app tally_gateway)
  add_dependencies(test_drill tallyd_commits_alone)
endif()

# Every reader of bytes from elsewhere, for a fuzzer: with what they are made of, and no more, since all of it is compiled with clang
# for this alone. The tests of readers/ throw damaged samples at them anyway.
if(TALLY_FUZZ)
  set(fuzzed messages/*.cpp files/*.cpp files/*/*.cpp persistence/*.cpp persistence/*/*.cpp actors/host/cluster/session/*.cpp
      actors/host/cluster/sockets.cpp actors/risk_authority/rules.cpp actors/risk_authority/exposure.cpp
      node/failure.cpp node/kept_file.cpp node/line_socket.cpp node/profile.cpp node/request_fields.cpp node/risk_text.cpp node/*/read_*.cpp
      node/models/feature_file.cpp node/strategies/contract_binding.cpp node/strategies/scalar_place.cpp node/strategies/strategy_file.cpp
      node/venue/venue_protocol.cpp)
  foreach(library advice bars boundary calendar indicators instrument_resolver lots market_data statistics strategy)
    list(APPEND fuzzed actors/${library}/*.cpp)
  endforeach()
  file(GLOB fuzzed_sources CONFIGURE_DEPENDS ${fuzzed})
  list(FILTER fuzzed_sources EXCLUDE REGEX "/read_binance_key\\.cpp$")  # a key, not a setting
  add_executable(fuzz EXCLUDE_FROM_ALL tests/fuzz/fuzzer.cpp tests/fuzz/readers.cpp ${fuzzed_sources})
  target_link_libraries(fuzz PRIVATE Boost::json RocksDB::rocksdb OpenSSL::Crypto spdlog::spdlog yaml-cpp ZLIB::ZLIB date::date-tz
                        ${ZSTD_LIBRARY} ${CAF_CORE_LIBRARY} Threads::Threads)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
  target_include_directories(fuzz PRIVATE ${CMAKE_BINARY_DIR}/generated)
endif()

# Examples: each file a complete small program, run as a test.
file(GLOB example_sources CONFIGURE_DEPENDS examples/*.cpp)
foreach(source ${example_sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(example_${name} ${source})
  target_link_libraries(example_${name} PRIVATE tally_actors tally_persistence tally_messages)
  if(name MATCHES "broker")  # it runs a node
    target_link_libraries(example_${name} PRIVATE tally_node)
  endif()
  add_test(NAME "examples: ${name}" COMMAND example_${name})
  add_dependencies(whole_tests example_${name})
endforeach()

add_test(NAME "examples: a project of its own takes the library, installed and from git" COMMAND ${PROJECT_SOURCE_DIR}/examples/library/check
         ${CMAKE_BINARY_DIR})

# The console's page: its own logic, and as people see it. Both say what they lack.
add_test(NAME "console: the page's logic" COMMAND ${PROJECT_SOURCE_DIR}/console/test.sh)
add_test(NAME "console: the page in a browser" COMMAND ${PROJECT_SOURCE_DIR}/console/browser/run.sh ${CMAKE_BINARY_DIR})
set_tests_properties("console: the page's logic" "console: the page in a browser" PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 400)

# An example as it was at 6d38cc9: what it includes and calls is still there.
add_executable(example_released tests/released/one_account.cpp tests/released/headers.cpp)
set_target_properties(example_released PROPERTIES UNITY_BUILD OFF)
target_link_libraries(example_released PRIVATE tally_node tally_actors tally_persistence tally_messages)
add_test(NAME "examples: one_account as it was released" COMMAND example_released)
add_dependencies(whole_tests example_released)

# Benchmarks: one program per file.
if(NOT benchmark_FOUND)
  return()
endif()
file(GLOB bench_sources CONFIGURE_DEPENDS bench/*.cpp)
foreach(source ${bench_sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(bench_${name} EXCLUDE_FROM_ALL ${source})
  target_link_libraries(bench_${name} PRIVATE tally_allocator benchmark::benchmark)
  foreach(library tally_app tally_gateway tally_live tally_stage tally_persistence tally_actors tally_messages)
    if(TARGET ${library})
      target_link_libraries(bench_${name} PRIVATE ${library})
    endif()
  endforeach()
  list(APPEND bench_targets bench_${name})
endforeach()
add_custom_target(bench)
if(bench_targets)
  add_dependencies(bench ${bench_targets})
endif()
