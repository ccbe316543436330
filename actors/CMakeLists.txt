if(BUILDS_actors)
  tally_library(actors
    "programs.cpp"  # instantiates the whole topology
    # Entities that share a unit must not both declare a private `State` or `Output`.
    "*.cpp signal/*.cpp investor/*.cpp tables/*.cpp"
    "subscription/*.cpp reconciliation/*.cpp"
    "broker_session/*.cpp risk_authority/*.cpp"
    "netting_book/*.cpp"
    "treasury/*.cpp accounting/*.cpp"
    "*/*.cpp"
    "host/shard/*.cpp host/deterministic/*.cpp host/backtest/*.cpp"
    "host/backtest/fast_path/*.cpp")  # test_fast_path links its own build of this unit
  target_link_libraries(tally_actors PUBLIC tally_messages tally_calendar tally_market tally_strategy)
endif()

if(BUILDS_node)
  tally_library(live host/live/*.cpp)
  target_compile_definitions(tally_live PRIVATE TALLY_VERSION="${PROJECT_VERSION}")
  target_link_libraries(tally_live PUBLIC tally_actors tally_persistence ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                          spdlog::spdlog OpenSSL::SSL Threads::Threads)

  # The pure protocol between two nodes, and the CAF shell around it.
  tally_library(session host/cluster/session/*.cpp)
  tally_library(cluster host/cluster/*.cpp)
  target_link_libraries(tally_cluster PUBLIC tally_session ${CAF_OPENSSL_LIBRARY} ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                             spdlog::spdlog OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
endif()
