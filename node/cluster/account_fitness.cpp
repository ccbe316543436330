// Who had better not lead, because its disk is nearly full or its clock left the others', hands its accounts to a node that may.
// Where none may, it goes on as a node alone does: on a full disk new commands are refused, reports, flats and halts get in.
#include <spdlog/spdlog.h>

#include "node/cluster/hosting.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;
using consensus::Refusal;
using replication::NodeId;

constexpr auto pause_between_rounds = 1s;

}  // namespace

void HostedAccount::hand_over_unfit() {
  const std::uint64_t term = leading();
  const auto now = std::chrono::steady_clock::now();
  if (term == 0 || now < successor_sought_at_ + pause_between_rounds) return;
  const std::string why = here_.unfit();
  if (why.empty()) return;
  successor_sought_at_ = now;
  const NodeId successor = here_.successor(account_);
  if (successor == consensus::nobody) {
    if (now < std::exchange(unfit_until_, now + 10 * pause_between_rounds)) return;  // logged once per episode
    return spdlog::warn("{}: {}, but no other node can be the leader. This node remains the leader", account_.text(), why);
  }
  spdlog::warn("{}: {}. Transferring leadership to {:016x}", account_.text(), why, successor);
  give_up(term);
  stop_hosting();
  if (here_.journal->transfer(account_, successor, true) != Refusal::none) take_back(term);
}

}  // namespace tally
