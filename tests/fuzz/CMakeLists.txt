# The fuzzer for every reader of external bytes. It needs a clang build of its own, so it compiles only the sources that the readers
# use. tests/readers runs the same readers on damaged samples in every build.
set(patterns messages/*.cpp market/*/*.cpp strategy/*/*.cpp files/*.cpp files/*/*.cpp persistence/*.cpp persistence/*/*.cpp
    actors/host/cluster/session/*.cpp actors/host/cluster/sockets.cpp actors/risk_authority/rules.cpp actors/risk_authority/limit_validation.cpp
    actors/risk_authority/exposure.cpp
    node/*/read_*.cpp node/config/contract_binding.cpp node/config/profile.cpp node/config/scalar_place.cpp node/control/line_socket.cpp
    node/core/failure.cpp node/core/checksummed_file.cpp node/core/request_fields.cpp node/core/risk_text.cpp node/models/feature_file.cpp
    node/strategies/strategy_file.cpp node/venue/venue_protocol.cpp)
list(TRANSFORM patterns PREPEND ${PROJECT_SOURCE_DIR}/)
glob_sources(sources ${patterns})
list(FILTER sources EXCLUDE REGEX "/read_binance_key\\.cpp$")  # reads a key, not a setting
add_executable(fuzz EXCLUDE_FROM_ALL fuzzer.cpp readers.cpp ${sources})
target_link_libraries(fuzz PRIVATE Boost::json RocksDB::rocksdb OpenSSL::Crypto spdlog::spdlog yaml-cpp ZLIB::ZLIB date::date-tz
                      ${ZSTD_LIBRARY} ${CAF_CORE_LIBRARY} Threads::Threads)
target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
