// Which brokers there are: one line each. From it follow the command `tally broker NAME` and what `broker:` may say.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "venues/broker.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

// An operator's word about the numbers of a session that the other side refuses.
struct SessionRepair {
  std::optional<int> next_in;   // the broker's next number, as it is expected here; none: it stays
  std::optional<int> next_out;  // ours
  bool drop_copy = false;       // of that session
  std::string by;
  std::string reason;
};

struct BrokerKind {
  std::string name;
  std::string what;  // for --help
  // Reads the adapter's own section. `directory` is the broker's own: what the adapter must keep may lie there. Throws
  // ProfileError.
  std::function<std::unique_ptr<BrokerAdapter>(const BrokerConfig&, const std::filesystem::path& directory)> make;
  // Of an adapter that was not started. Notes what it did; nothing: done, else why not. None where no session counts messages.
  std::function<std::optional<std::string>(BrokerAdapter&, const SessionRepair&, BrokerDesk&)> repair = nullptr;
};

const std::vector<BrokerKind>& broker_kinds();

// Throw ProfileError, also where there is no such broker.
const BrokerKind& broker_kind(const std::string& name);
std::unique_ptr<BrokerAdapter> make_adapter(const BrokerConfig& config, const std::filesystem::path& directory);

}  // namespace tally
