#include "actors/netting_book/settlement.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/netting_book/column.hpp"
#include "actors/netting_book/commission.hpp"
#include "messages/assert.hpp"
#include "messages/fixed_divisor.hpp"

namespace tally {
namespace {

// Writes rows and what each source got together, and adds everything up.
class Rows {
 public:
  // `lots` of the whole fill or cross: no row has more, so what fits of them all fits of each.
  Rows(const Batch& batch, Price price, std::int64_t lots)
      : batch_(batch),
        price_(price),
        unit_(static_cast<FixedDivisor::Wide>(batch.minimum_unit.units())),
        by_source_(batch.sources.size()) {
    notional(price, quantity_of(lots, batch.lot), batch.multiplier);
    lot_value_ = notional(price, batch.lot, batch.multiplier).units();
  }

  void add(std::size_t member, std::int64_t lots, Money fee, std::vector<SplitRow>& rows) {
    put_whole(member, lots, fee, rows, sums_);
  }
  // Of every member its parts, `sign` times.
  void add(std::span<const std::int64_t> parts, std::int64_t sign, std::span<const Money> fees, std::vector<SplitRow>& rows) {
    Sums sums = sums_;  // nothing else can point at it
    for (std::size_t i = 0; i < parts.size(); ++i)
      if (parts[i] > 0) put_whole(i, sign * parts[i], fees[i], rows, sums);
    sums_ = sums;
  }
  // `kept`: what the venue has of these lots.
  void add(std::size_t member, std::int64_t lots, Money fee, Quantity kept, std::vector<SplitRow>& rows) {
    const Quantity quantity = quantity_of(lots, batch_.lot) - kept;
    kept_ += kept;
    by_source_[batch_.members[member].source].kept += kept;
    put(member, lots, quantity, notional(price_, quantity, batch_.multiplier), fee, rows, sums_);
  }

  // The law of conservation, at every step.
  void check(std::int64_t lots, Money fee, Quantity kept = {}) const {
    TALLY_ASSERT(sums_.lots == lots);
    TALLY_ASSERT(kept_ == kept);
    TALLY_ASSERT(sums_.fees == fee);
    TALLY_ASSERT(sums_.cash + sums_.residual + fee == -notional(price_, quantity_of(lots, batch_.lot) - kept, batch_.multiplier));
  }

  std::vector<SourceQuantity> sources() const {
    std::vector<SourceQuantity> result;
    result.reserve(by_source_.size());
    for (std::size_t i = 0; i < by_source_.size(); ++i)
      if (by_source_[i].has_row)
        result.push_back({*batch_.sources.nth(i), quantity_of(by_source_[i].lots, batch_.lot) - by_source_[i].kept});
    return result;
  }

 private:
  struct OfSource {
    std::int64_t lots = 0;
    Quantity kept;
    bool has_row = false;
  };

  struct Sums {
    std::int64_t lots = 0;
    Money fees;
    Money cash;
    Money residual;
  };

  [[gnu::always_inline]] void put_whole(std::size_t member, std::int64_t lots, Money fee, std::vector<SplitRow>& rows,
                                        Sums& sums) {
    put(member, lots, Quantity::from_units(batch_.lot.units() * lots), Money::from_units(lot_value_ * lots), fee, rows, sums);
  }
  [[gnu::always_inline]] void put(std::size_t member, std::int64_t lots, Quantity quantity, Money value, Money fee,
                                  std::vector<SplitRow>& rows, Sums& sums) {
    const Member& who = batch_.members[member];
    const WholeUnits change = whole_units(-value - fee, unit_);
    rows.emplace_back(who.wish.intent, who.wish.investor, quantity, change.whole, fee, change.residual);
    sums.lots += lots;
    sums.fees += fee;
    sums.cash += change.whole;
    sums.residual += change.residual;
    OfSource& source = by_source_.data()[who.source];
    source.lots += lots;
    source.has_row = true;
  }

  const Batch& batch_;
  Price price_;
  FixedDivisor unit_;
  Int128 lot_value_ = 0;
  Sums sums_;
  Quantity kept_;
  boost::container::small_vector<OfSource, 16> by_source_;
};

// "cross:BTC-USD#12". Of a long product name the end is kept; a subscription knows one product only.
ExecutionId cross_execution(const BatchId& batch) {
  constexpr std::string_view prefix = "cross:";
  const std::string text = text_of(batch);
  const std::size_t room = ExecutionId::length_max - prefix.size();
  return ExecutionId(std::string(prefix) + text.substr(text.size() > room ? text.size() - room : 0));
}

}  // namespace

FillSplit split_fill(const Batch& batch, const OrderFilled& fill) {
  const std::int64_t lots = whole_lots(fill.last_quantity, batch.lot);
  TALLY_ASSERT(fill.side == batch.side);
  TALLY_ASSERT(lots > 0 && quantity_of(lots, batch.lot) == fill.last_quantity);
  TALLY_ASSERT(lots <= batch.leaves());

  const std::size_t count = batch.members.size();
  const std::int64_t sign = fill.side == Side::buy ? 1 : -1;
  const RowColumn<std::int64_t> parts(count);
  allot(batch.shares, batch.weight, batch.given() + lots, parts);
  for (std::size_t i = 0; i < count; ++i) parts[i] -= batch.shares[i].allotted;
  const RowColumn<Money> fees(count);
  const bool reallocated = netting::reallocate_commission(batch, fill, parts, fees);
  if (!reallocated) share_out(fill.fee - notional(fill.last_price, fill.kept, batch.multiplier), parts, lots, batch.shares, fees);
  const bool keeps = fill.kept != Quantity{};
  const RowColumn<Quantity> kept(keeps ? count : 0);
  if (keeps) share_out(fill.kept, parts, lots, batch.shares, kept);

  FillSplit split;
  split.batch = batch.id;
  split.order = fill.order;
  split.execution = fill.execution;
  split.price = fill.last_price;
  split.quantity = fill.change();
  split.fee = fill.fee;
  set_multiplier(split, batch.multiplier);
  split.fee_product = fill.fee_product;
  split.fee_quantity = fill.fee_quantity;
  split.at = fill.at;
  split.rows.reserve(std::min<std::size_t>(count, static_cast<std::size_t>(lots)));
  Rows rows(batch, fill.last_price, lots);
  if (!keeps && !reallocated) rows.add(parts, sign, fees, split.rows);
  for (std::size_t i = 0; reallocated && i < count; ++i)
    if (parts[i] > 0 || fees[i] != Money{}) rows.add(i, sign * parts[i], fees[i], split.rows);
  for (std::size_t i = 0; keeps && i < count; ++i)
    if (parts[i] > 0)
      rows.add(i, sign * parts[i], fees[i] + notional(fill.last_price, kept[i], batch.multiplier), kept[i], split.rows);
  rows.check(sign * lots, fill.fee, fill.kept);
  split.sources = rows.sources();
  // then whoever reads it knows them; one row alone gains nothing
  if (split.rows.size() > 1) {
    split.lot = batch.lot;
    split.minimum_unit = batch.minimum_unit;
  }
  return split;
}

InternalNettingSettled settle_cross(const Batch& batch, const MidPriceCaptured& mid) {
  const SideLots sides = lots_by_side(batch);
  const Side heavier = sides.heavier();
  const std::int64_t crossed = std::min(sides.buy, sides.sell);
  TALLY_ASSERT(batch.shares.empty() && crossed > 0);

  const std::vector<Share> shares = shares_of(batch, heavier);
  const RowColumn<std::int64_t> parts(shares.size());
  allot(shares, sides.on(heavier), crossed, parts);

  InternalNettingSettled settled;
  settled.batch = batch.id;
  settled.execution = cross_execution(batch.id);
  settled.mid = mid.mid;
  settled.mid_source = mid.source;
  settled.mid_at = mid.at;
  settled.book_hash = mid.book_hash;
  settled.crossed = quantity_of(crossed, batch.lot);
  set_multiplier(settled, batch.multiplier);
  Rows rows(batch, mid.mid, crossed);
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const std::int64_t lots = batch.members[i].lots;
    const std::int64_t traded = !on_side(batch.members[i], heavier) ? lots : lots > 0 ? parts[i] : -parts[i];
    if (traded != 0) rows.add(i, traded, Money{}, settled.rows);
  }
  rows.check(0, Money{});
  settled.sources = rows.sources();
  return settled;
}

}  // namespace tally
