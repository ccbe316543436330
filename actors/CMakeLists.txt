if(BUILDS_actors)
  # -O3 is for the code that runs on every signal or fill.
  tally_library(entities
    "-O3 programs.cpp"  # instantiates the whole topology
    # Corrections, imports and restores, which a person starts
    "COLD reconciliation/drift_reversal.cpp reconciliation/legacy_transfers.cpp reconciliation/remainders.cpp
          reconciliation/resolution.cpp reconciliation/restore.cpp reconciliation/selftest_fills.cpp reconciliation/shares.cpp
          investor/approvals.cpp investor/closing.cpp investor/lost_capital.cpp investor/lot_moves.cpp
          treasury/*/*amendments.cpp treasury/*/opening_*.cpp treasury/*/*reversal*.cpp treasury/*/*restatement.cpp
          treasury/bookings/deposit_table.cpp treasury/bookings/held_bookings.cpp treasury/facts/fact_completion.cpp
          treasury/facts/fact_questions.cpp treasury/facts/remainder_booking.cpp treasury/fees/fee_replay.cpp
          treasury/fees/fee_revisions.cpp treasury/interest/posting*.cpp treasury/payouts/leavers.cpp treasury/payouts/write_off.cpp
          treasury/periods/seal_check.cpp treasury/plans/lost_flows.cpp treasury/plans/restore_hold.cpp
          investor/fee_sale.cpp treasury/payouts/fractions.cpp treasury/plans/fee_collection.cpp"
    # Entities in the same unity file must not both declare a private `State` or `Output`.
    "-O3 rules/*.cpp rules/keys/*.cpp rules/payments/*.cpp rules/tables/*.cpp signal/*.cpp investor/*.cpp"
    "-O3 subscription/*.cpp reconciliation/*.cpp"
    "-O3 broker_session/*.cpp risk_authority/*.cpp"
    "-O3 netting_book/*.cpp"
    "treasury/*.cpp treasury/*/*.cpp rules/accounting/*.cpp"
    "-O3 */*.cpp host/shard/*.cpp host/deterministic/*.cpp")
  target_link_libraries(tally_entities PUBLIC tally_messages tally_calendar tally_market)
  if(TALLY_SANITIZE STREQUAL "address")  # UBSan needs the type information of Journal
    target_link_libraries(tally_entities INTERFACE $<LINK_ONLY:tally_persistence>)
  endif()

  # Adds the backtest host. It is separate so that a sanitizer build of the entities need not compile it and the strategies.
  tally_library(actors
    "-O3 host/backtest/*.cpp"
    "-O3 host/backtest/fast_path/*.cpp")  # test_fast_path links its own build of this unit
  target_link_libraries(tally_actors PUBLIC tally_entities tally_strategy)
  precompiled_header(messages tally_entities tally_actors)
endif()

if(BUILDS_node)
  tally_library(live host/live/*.cpp)
  target_link_libraries(tally_live PUBLIC tally_entities tally_persistence ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                          spdlog::spdlog OpenSSL::SSL Threads::Threads)
  precompiled_header(messages tally_live)

  # The pure protocol between two nodes, and the CAF shell around it.
  tally_library(session host/cluster/session/*.cpp)
  tally_library(cluster host/cluster/*.cpp)
  target_link_libraries(tally_cluster PUBLIC tally_session ${CAF_IO_LIBRARY} ${CAF_CORE_LIBRARY}
                                             spdlog::spdlog OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
endif()
