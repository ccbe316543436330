// The reconciliation's record of the newest restore (messages/restores.hpp).
//
// The open fills only itemize the drifts: each is also a part of its product's position drift, and its fee of a cash drift. The
// record outlasts the hold, because undoing an assignment starts the hold again.
#pragma once

#include <map>

#include "messages/restores.hpp"

namespace tally {

// Further fills only add to their product's drift.
inline constexpr std::size_t lost_fills_max = 4'096;

// An open lost order has the same form, without a number or a price.
struct LostFill {
  std::uint64_t number = 0;  // far above the drifts' numbers, so that ResolveDrift can name either
  ClientOrderId order{};     // empty if the order's id is not of our form
  ProductId product{};
  Quantity quantity{};  // signed
  Price price{};
  Money fee{};  // in the product's currency; > 0 is a cost
  Time at{};
  bool open = true;
  std::uint64_t drift = 0;  // under which it was last assigned
  bool alone = false;       // that assignment was of this fill, and not of its product's whole drift
};
BOOST_DESCRIBE_STRUCT(LostFill, (), (number, order, product, quantity, price, fee, at, open, drift, alone))

//   due --RestoreBegan--> begun --> differs --> agrees --RestoreEnded--> ended
enum class RestorePhase : std::uint8_t { due, begun, differs, agrees, ended };
BOOST_DESCRIBE_ENUM(RestorePhase, due, begun, differs, agrees, ended)

struct RestoreState {
  RestorePhase phase = RestorePhase::due;
  Time since{};                    // as in RestoreBegan
  std::uint64_t known_drifts = 0;  // the backup had the drifts up to this number
  std::uint64_t events = 0;        // the last RestoreBegan::number
  std::vector<LostFill> fills{};   // oldest first
  std::vector<LostFill> orders{};  // as of the broker's last complete report
  std::map<ProductId, LostTrades> counted{};
  std::vector<InvestorId> unfunded{};  // as in LostEntriesChecked
  bool has_second_copy = false;        // from SecondCopyFound to SecondCopyStopped, during which the hold cannot end
};
BOOST_DESCRIBE_STRUCT(RestoreState, (), (phase, since, known_drifts, events, fills, orders, counted, unfunded, has_second_copy))

}  // namespace tally
