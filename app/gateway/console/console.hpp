// The console of a running node: a process of its own, which reads the node's journal and hands it commands as anybody could.
// Where it dies, nothing changes; where the node is away, it shows what was known last, and says so.
#pragma once

#include <memory>

#include "app/gateway/http/http_server.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

struct ConsoleSettings {
  std::string listen = "127.0.0.1:9480";   // HOST:PORT
  std::vector<std::string> names;          // by which browsers call this machine, beside its own
  std::filesystem::path certificate, key;  // the person's own; empty: made here, where the address is not of this machine alone
  std::vector<std::filesystem::path> data_files;  // folders whose files a backtest may name
  std::string public_origin{};                    // the address behind a reverse proxy, from canonical_origin; empty: none
};

// Holds the address that the console last announced, for the links that commands print.
inline std::filesystem::path console_url_file(const DataDirectory& data) { return data.path / "console" / "url"; }

class Console {
 public:
  // Throws std::runtime_error where the address cannot be had.
  Console(const DataDirectory& data, const ConsoleSettings& settings);
  ~Console();
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  std::string url() const;  // of the page
  // Where there is no operator yet: where the first one is made, once, from this machine.
  std::string first_url() const;

 private:
  class Components;
  std::unique_ptr<Components> components_;
};

}  // namespace tally
