foreach(folder console gateway training)
  add_subdirectory(${folder})
endforeach()

# The scenario harness ("stage") is pure, so entity tests can link it too.
tally_library(stage "-Og job/scenarios/stage.cpp job/scenarios/play.cpp")
target_link_libraries(tally_stage PUBLIC tally_entities tally_persistence)
precompiled_header(messages tally_stage)

# The argument parser and the exit codes of every program. command.cpp is the only source that includes CLI11.
tally_library(arguments "COLD commands/parser/*.cpp exit_code.cpp")
target_link_libraries(tally_arguments PUBLIC tally_node)

# The sources in this folder that `tally demo` needs.
tally_library(demo "COLD commands/command_line.cpp commands/drills/job_commands.cpp commands/stale_notice.cpp commands/table_options.cpp
                    job/closing_note.cpp job/p*.cpp job/s*.cpp job/job.cpp")
target_link_libraries(tally_demo PUBLIC tally_arguments)

# The sources in this folder that tallyd needs. They exclude CLI commands, failover drills and the backtest runner.
tally_library(service
  "COLD notify/*.cpp installation/*.cpp backup/backup_folder.cpp backtest/config/config_broker.cpp"
  "COLD service/*.cpp cluster/*.cpp broker/*.cpp commands/account_notice.cpp free_address.cpp standalone_node.cpp
        terminal_user.cpp")
target_link_libraries(tally_service PUBLIC tally_arguments tally_gateway tally_fix)

# Each main() is in a library. Otherwise a program's own objects would be linked before the optimized ones (see programs.cmake).
tally_library(tally_main "COLD tally.cpp")
target_link_libraries(tally_tally_main PUBLIC tally_app)
tally_library(tallyd_main "COLD tallyd.cpp")
target_link_libraries(tally_tallyd_main PUBLIC tally_service)
tally_library(demo_main "COLD demo.cpp")
target_link_libraries(tally_demo_main PUBLIC tally_demo)

tally_library(app
  "COLD commands/[a-l]*.cpp commands/*/[a-l]*.cpp"
  "COLD commands/*.cpp commands/*/*.cpp"
  "COLD backtest/config/*.cpp backtest/output/summary_*.cpp backtest/output/models_text.cpp backtest/advised.cpp
        backtest/prices/bars_argument*.cpp backtest/results/run_*.cpp backtest/sweeps/ranges.cpp backtest/sweeps/sweep_batches.cpp"
  "backtest/*.cpp backtest/*/*.cpp"
  "COLD drill/*.cpp job/*.cpp job/*/*.cpp"
  "COLD *.cpp */*.cpp"
  EXCEPT huge_pages.cpp optimized_strings.cpp)
target_link_libraries(tally_app PUBLIC tally_service tally_demo tally_stage tally_training)
precompiled_header(node tally_arguments tally_demo tally_service tally_app tally_tally_main tally_tallyd_main tally_demo_main)

include(programs.cmake)
