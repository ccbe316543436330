if(BUILDS_actors)
  # -O3 is for the code that runs on every signal or fill.
  tally_library(actors
    "-O3 programs.cpp"  # instantiates the whole topology
    # Entities that share a unit must not both declare a private `State` or `Output`.
    "-O3 *.cpp signal/*.cpp investor/*.cpp tables/*.cpp"
    "-O3 subscription/*.cpp reconciliation/*.cpp"
    "-O3 broker_session/*.cpp risk_authority/*.cpp"
    "-O3 netting_book/*.cpp"
    "treasury/*.cpp accounting/*.cpp"
    "-O3 */*.cpp"
    "-O3 host/shard/*.cpp host/deterministic/*.cpp host/backtest/*.cpp"
    "-O3 host/backtest/fast_path/*.cpp")  # test_fast_path links its own build of this unit
  target_link_libraries(tally_actors PUBLIC tally_messages tally_calendar tally_market tally_strategy)
  precompiled_header(messages tally_actors)
endif()

if(BUILDS_node)
  tally_library(live host/live/*.cpp)
  target_link_libraries(tally_live PUBLIC tally_actors tally_persistence ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                          spdlog::spdlog OpenSSL::SSL Threads::Threads)
  precompiled_header(messages tally_live)

  # The pure protocol between two nodes, and the CAF shell around it.
  tally_library(session host/cluster/session/*.cpp)
  tally_library(cluster host/cluster/*.cpp)
  target_link_libraries(tally_cluster PUBLIC tally_session ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                             spdlog::spdlog OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
endif()
