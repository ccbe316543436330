// A program with `tally demo` as its only command. ./run builds it first, because it needs much less code than tally.
#include <iostream>

#include "app/commands/command_line.hpp"
#include "app/exit_code.hpp"
#include "app/warnings_log.hpp"

int main(int argc, char** argv) {
  using namespace tally;
  log_warnings_alone("tally");
  try {
    ArgumentParser parser("Run the demo.", "tally");
    CommandLine line;
    add_job_commands(parser.root().require_subcommand(), line);
    parser.parse(argc, argv);
    return line.exit_code;
  } catch (const std::exception& error) {
    std::cerr << "tally: " << error.what() << '\n';
    return exit_code_of(error);
  }
}
