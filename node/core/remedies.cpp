#include "node/core/remedies.hpp"

#include <algorithm>

namespace tally {
namespace {

struct ProblemRemedy {
  std::string_view code;
  std::string_view text;  // {} stands for the subject
};

constexpr ProblemRemedy problem_remedies[] = {
    {"NODE_LOST", "Start tallyd there. If the machine is gone, run `tally cluster remove {}` and invite another one."},
    {"NO_LEADER", "Start the missing nodes. If a majority is gone for good, see `tally cluster recover --help`."},
    {"STATUS_UNKNOWN", "Read log/node.log in the leader's data directory."},
    {"BROKER_DISCONNECTED", "The node keeps retrying. Check the network and the keys with `tally broker check`."},
    {"ACCOUNT_CATCHING_UP", "Wait. If there is no progress, run `tally broker check`."},
    {"DRY_RUN", "To trade, run `tally broker approve --by NAME --reason TEXT`, or start a separate broker process with --live."},
    {"PRICES_STALE", "Run `tally broker check`, or `tally feed status` if the prices come from a feed."},
    {"NOT_RECONCILED", "Run `tally reconcile`, and resolve the breaks in `tally drift list`."},
    {"LIMIT_MISSING", "Add them to the profile, and run `tally config apply`."},
    {"ENTRIES_DENIED", "See `tally risk show`. Change a limit with `tally risk set`, or a budget with `tally risk budget`."},
    {"RATE_MISSING", "Make sure that your broker, feed or price files supply that product."},
    {"RATE_STALE", "Restore that product's prices, or raise `rateAgeMsMax` in the profile."},
    {"MARGIN_LOW", "Entries resume when the broker reports enough margin."},
    {"DRIFT_OPEN", "`tally drift list` shows how to assign the difference."},
    {"TRADING_HALTED", "When the cause is gone, run `tally risk resume --reason TEXT`. `tally risk show` lists the halts."},
    {"ACTOR_STOPPED", "Find them with `tally tree`, and run `tally entity resume ENTITY`."},
    {"ORDER_IN_DOUBT",
     "If this lasts, make sure at the broker that it cannot fill, and run `tally broker resolve {} --by NAME --reason TEXT`."},
    {"PRODUCT_STUCK", "See `tally order list` and `tally alert list`. If you must exit now, do so at the broker."},
    {"STRATEGY_WARMING_UP", "Wait, or give the strategy a price file with `history` in the profile."},
    {"STRATEGY_PAUSED", "Fix the cause, or close its positions with `tally flatten --source {}`."},
    {"STRATEGY_STALLED", "Restore its prices, or close its positions with `tally flatten --source {}`."},
    {"STRATEGY_MISSING", "Restore it under that name, or run `tally flatten --source {}`."},
    {"POSITION_UNPROTECTED", "To close it, run `tally flatten --subscription {}`."},
};

}  // namespace

std::string remedy_for(std::string_view code, std::string_view subject) {
  const auto found = std::ranges::find(problem_remedies, code, &ProblemRemedy::code);
  if (found == std::end(problem_remedies)) return {};
  std::string text(found->text);
  if (const std::size_t at = text.find("{}"); at != std::string::npos) text.replace(at, 2, subject);
  return text;
}

}  // namespace tally
