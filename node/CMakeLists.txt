if(BUILDS_node)
  tally_library(node
    # The path of a command, and the folds that read every entry of the journal
    "-O1 core/command_intake.cpp core/market_view.cpp core/wakeup.cpp core/worker.cpp core/control/line_*.cpp storage/*.cpp
         account/account_node.cpp account/denials.cpp account/step_follower.cpp account/time_steps.cpp account/admission/admit.cpp
         venue/bar_tape.cpp views/clock_history.cpp views/orders.cpp views/paper/paper_*.cpp views/statements/returns.cpp
         views/statements/late_amounts.cpp views/statements/period_folds.cpp"
    "LATE broker/external/conformance*.cpp"  # a unit of its own, so that tallyd does not link it
    "LATE broker/*.cpp broker/external/*.cpp"
    "LATE cluster/*.cpp cluster/*/*.cpp"
    "COLD views/*.cpp views/*/*.cpp"
    "COLD operations/*.cpp client/*.cpp account/access/*.cpp account/feeds/*.cpp"
    "COLD account/*.cpp account/*/*.cpp"
    "COLD */*.cpp */*/*.cpp")
  target_link_libraries(tally_node PUBLIC tally_actors tally_files tally_live tally_venues tally_cluster ${SYSTEMD_LIBRARY} SQLite3::SQLite3)
  precompiled_header(node tally_node)
endif()
