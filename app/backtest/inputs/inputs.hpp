// What a run was made of, each part with the hash of its content, and the name that follows from them.
#pragma once

#include <map>

#include "app/backtest/config/config.hpp"
#include "messages/entry.hpp"
#include "persistence/sha256.hpp"

namespace tally::backtest {

struct Input {
  std::string what;    // configuration, profile, strategy, contracts, bars, depth, quotes, trades, book, latencies,
                       // model, program, facts, signals
  std::string name;    // as the file is called; of what is generated how it is made
  std::string sha256;  // of its bytes; of what is generated of that text
};

// Of messages in their order, as the input's hash that they are.
class HashOfMessages {
 public:
  void add(const Message& message);
  std::string finish();

 private:
  void flush();

  Sha256 hash_;
  std::vector<std::byte> piece_;
};

// In a fixed order. `of_bars`: by place in the configuration the hashes of generated bars, as far as somebody has made them already.
// Throws std::runtime_error where a file cannot be read.
std::vector<Input> inputs_of(const Config& config, const std::map<std::size_t, std::string>& of_bars = {});

// The first 16 hex digits of SHA-256 over the inputs' hashes and what the command line chose; the configured id goes before it.
// Where a file lies is no part of it.
std::string run_id_of(const Config& config, const std::vector<Input>& inputs);

}  // namespace tally::backtest
