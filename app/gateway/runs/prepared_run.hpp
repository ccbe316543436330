// A run (a background job, such as a backtest) whose input files the console has assembled. They are stored in the run's folder,
// so a queued run survives a restart and is not affected by later changes of the account's configuration.
#pragma once

#include <boost/json.hpp>
#include <filesystem>
#include <map>

#include "app/gateway/runs/run.hpp"
#include "messages/json_codec.hpp"

namespace tally {

struct PreparedRun {
  // Optional files that the queue itself reads, as JSON.
  static constexpr const char* tested_file = "tested.json";        // a TestedStrategy
  static constexpr const char* export_file = "export.json";        // a BarExport, which is carried out first
  static constexpr const char* arguments_file = "arguments.json";  // more arguments for the command

  RunAsked request{};
  std::string title{};
  std::map<std::string, std::string> files{};             // contents, by name
  std::map<std::string, std::filesystem::path> copies{};  // files that are never changed in place, by their new name

  template <class Value>
  void put_json(const char* name, const Value& value) {
    files[name] = boost::json::serialize(json_codec::write(value));
  }
};

template <class Value>
Value parse_run_input(const std::string& text) {
  Value value;
  json_codec::read(boost::json::parse(text), JsonPath(), value);
  return value;
}

}  // namespace tally
