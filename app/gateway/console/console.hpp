// The web console's server. It is a separate process that reads the node's journal and submits commands like any other client, so
// a crash does not affect trading. If the node is unreachable, the console shows the last known state and marks it as stale.
#pragma once

#include <memory>

#include "app/gateway/http/http_server.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

struct ConsoleSettings {
  std::string listen = "127.0.0.1:9480";  // HOST:PORT
  std::vector<std::string> names;         // accepted host names, in addition to the machine's own
  // TLS files from the user. If empty, a certificate is generated unless `listen` is a loopback address.
  std::filesystem::path certificate, key;
  std::vector<std::filesystem::path> data_files;  // folders whose files a backtest may read
  std::string public_origin{};                    // the address behind a reverse proxy, from canonical_origin; empty: none
};

// Holds the address that the console last announced, for the links that commands print.
inline std::filesystem::path console_url_file(const DataDirectory& data) { return data.path / "console" / "url"; }

class Console {
 public:
  // Throws std::runtime_error if it cannot listen on the address.
  Console(const DataDirectory& data, const ConsoleSettings& settings);
  ~Console();
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  std::string url() const;
  // The single-use link that creates the first operator. It works only from this machine. Empty if an operator exists.
  std::string first_url() const;

 private:
  class Components;
  std::unique_ptr<Components> components_;
};

}  // namespace tally
