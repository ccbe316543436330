// Columnar storage encoding of FillSplit, the allocation of a fill to subscriptions, used since format 4. Only values that cannot
// be derived are stored. See "A fill's rows" in docs/internals/formats/stored-bytes.md.
//
// A row's cash and residual are derived from its quantity and fee. Its fee is stored as the difference from its pro-rata share.
// The encoding has its own arithmetic, modulo 2^128, which is defined for any input and does not change with the allocation
// rules. Columns are used only if they reproduce the rows exactly. Otherwise the rows are stored in full. For the less common
// forms, the reader checks that the encoding is canonical.
#include <boost/container/small_vector.hpp>
#include <cstring>

#include "messages/fixed_divisor.hpp"
#include "messages/front_coding.hpp"
#include "messages/pro_rata.hpp"
#include "messages/stored_codec.hpp"

namespace tally {
namespace {

using Wide = unsigned __int128;
using Rows = std::vector<SplitRow>;
template <class T>
using Column = boost::container::small_vector<T, 16>;  // avoids heap allocation for the usual fill with few rows

// The form byte selects the encoding. It is in_full (plain rows), or in_columns plus any of two flags. With in_units, quantities
// count units of 1e-9 instead of lots. With fees_as_numbers, each fee difference is a varint instead of one bit.
enum Form : std::uint8_t { in_full = 0, in_columns = 1, in_units = 2, fees_as_numbers = 4 };

// ---- the owner column: subscription, intent number and investor ----
struct AllocationOwner {
  Symbol subscription;
  Symbol investor;
  std::uint64_t number = 0;

  bool matches(const SplitRow& row) const {
    return subscription == row.intent.subscription.symbol() && investor == row.investor.symbol() && number == row.intent.number;
  }
};
// All fills of a batch have the same owners, so each thread caches the last large owner column, both decoded and encoded.
struct OwnerColumnCache {
  std::vector<AllocationOwner> owners;
  std::vector<std::uint8_t> bytes;
};
thread_local OwnerColumnCache owner_column_cache;
constexpr std::size_t owner_cache_rows_min = 16;
constexpr std::size_t owner_cache_bytes_max = std::size_t{1} << 20;

AllocationOwner allocation_owner_of(const SplitRow& row) {
  return {row.intent.subscription.symbol(), row.investor.symbol(), row.intent.number};
}

void cache_owner_column(const Rows& rows, const std::uint8_t* bytes, std::size_t size) {
  if (rows.size() < owner_cache_rows_min || size > owner_cache_bytes_max) return;
  owner_column_cache.bytes.assign(bytes, bytes + size);
  owner_column_cache.owners.clear();
  owner_column_cache.owners.reserve(rows.size());
  for (const SplitRow& row : rows) owner_column_cache.owners.push_back(allocation_owner_of(row));
}

std::uint8_t* put_number(std::uint8_t* to, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) *to++ = static_cast<std::uint8_t>(number) | 0x80;
  *to++ = static_cast<std::uint8_t>(number);
  return to;
}

void put_column(const std::uint8_t* bytes, std::size_t size, StoreWriter& out) {
  out.reserve(varint_size_max + size);
  out.put_varint(size);
  out.put_bytes(bytes, size);
}

void store_owner_column(const Rows& rows, StoreWriter& out) {
  constexpr std::size_t row_size_max = 2 * name_size_max + varint_size_max;
  boost::container::small_vector<std::uint8_t, 4 * row_size_max> bytes(rows.size() * row_size_max,
                                                                       boost::container::default_init);
  std::uint8_t* end = bytes.data();
  AllocationOwner last;
  for (const SplitRow& row : rows) {
    const AllocationOwner owner = allocation_owner_of(row);
    end = front_code(end, last.subscription, owner.subscription);
    end = put_number(end, zigzag(static_cast<std::int64_t>(owner.number - last.number)));
    end = front_code(end, last.investor, owner.investor);
    last = owner;
  }
  const auto size = static_cast<std::size_t>(end - bytes.data());
  cache_owner_column(rows, bytes.data(), size);
  put_column(bytes.data(), size, out);
}

constexpr std::size_t owner_size_min = 3;

void read_owner_column(StoreReader& in, Rows& rows) {
  const std::span<const std::byte> bytes = in.take_bytes(in.take_varint());
  const auto* first = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (rows.size() == owner_column_cache.owners.size() &&
      std::ranges::equal(owner_column_cache.bytes, std::span(first, bytes.size()))) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const AllocationOwner& owner = owner_column_cache.owners[i];
      rows[i].intent = {SubscriptionId(owner.subscription), owner.number};
      rows[i].investor = InvestorId(owner.investor);
    }
    return;
  }
  StoreReader column(bytes);
  std::uint64_t number = 0;
  for (SplitRow& row : rows) {
    row.intent.subscription = SubscriptionId(column.take_name(shape::name_slot<SubscriptionId>));
    row.intent.number = number += static_cast<std::uint64_t>(unzigzag(column.take_varint()));
    row.investor = InvestorId(column.take_name(shape::name_slot<InvestorId>));
  }
  column.finish();
  cache_owner_column(rows, first, bytes.size());
}

// ---- quantity, fee, money ----
// Converts quantities to whole steps (lots, or units of 1e-9), and derives a row's fee, cash and residual from them.
class SplitRowArithmetic {
 public:
  // Whether the fill is a whole number of steps and the currency's minimum unit is positive.
  static bool is_applicable(const FillSplit& split, Quantity step) {
    if (step <= Quantity{} || wide(step.units()) >> 64 != 0 || split.minimum_unit <= Money{}) return false;
    std::uint64_t count = 0;
    return ExactDivisor(wide(step.units())).of(magnitude_of(split.quantity), count) && count > 0 && count >> 63 == 0;
  }
  SplitRowArithmetic(const FillSplit& split, Quantity step)
      : step_(step.units()),
        step_divisor_(wide(step.units())),
        total_steps_(static_cast<std::int64_t>(magnitude_of(split.quantity) / wide(step.units()))),
        step_notional_(wide(split.price.units()) * underlying(split, step)),
        fee_per_step_(wide(split.fee.units() / total_steps_) - (split.fee.units() % total_steps_ < 0 ? 1 : 0)),
        fee_remainder_(static_cast<std::int64_t>(split.fee.units() % total_steps_ +
                                                 (split.fee.units() % total_steps_ < 0 ? total_steps_ : 0)),
                       total_steps_),
        unit_(wide(split.minimum_unit.units())),
        exact_unit_(wide(split.minimum_unit.units())) {}

  // Converts `quantity` to `steps`. Returns false if it is not a whole number of steps or exceeds the fill.
  bool to_steps(Quantity quantity, std::int64_t& steps) const {
    std::uint64_t count = 0;
    const bool whole = step_divisor_.of(magnitude_of(quantity), count);
    steps = static_cast<std::int64_t>(quantity < Quantity{} ? -count : count);
    return whole && count <= static_cast<std::uint64_t>(total_steps_);
  }
  bool is_within_fill(std::int64_t steps) const { return steps <= total_steps_ && steps >= -total_steps_; }

  Quantity quantity(std::int64_t steps) const { return Quantity::from_units(step_ * steps); }
  // Pro rata, rounded down.
  Wide fee(std::int64_t steps) const {
    const std::int64_t size = steps < 0 ? -steps : steps;
    return fee_per_step_ * static_cast<std::uint64_t>(size) + static_cast<std::uint64_t>(fee_remainder_.of(size).floor);
  }
  struct Settled {
    Money cash;
    Money residual;
  };
  Settled settle(std::int64_t steps, Money fee) const {
    const Wide change = cash_change_of(steps, fee);
    const Int128 residual = floor_remainder(static_cast<Int128>(change), unit_);
    return {Money::from_units(static_cast<Int128>(change - wide(residual))), Money::from_units(residual)};
  }
  // Whether settle() reproduces the row's cash and residual. The usual positive case needs no division.
  bool reproduces_cash(std::int64_t steps, const SplitRow& row) const {
    const Int128 residual = row.residual.units();
    Int128 sum = 0;
    std::uint64_t units = 0;
    const bool adds_up = !__builtin_add_overflow(row.cash.units(), residual, &sum) && wide(sum) == cash_change_of(steps, row.fee);
    if (adds_up && residual >= 0 && wide(residual) < unit_.divisor() && exact_unit_.of(magnitude_of(row.cash), units))
      return true;
    const auto [cash, rest] = settle(steps, row.fee);
    return cash == row.cash && rest == row.residual;
  }

 private:
  static constexpr Wide wide(Int128 value) { return static_cast<Wide>(value); }
  static constexpr Wide magnitude_of(auto amount) { return amount.units() < 0 ? -wide(amount.units()) : wide(amount.units()); }
  static Wide underlying(const FillSplit& split, Quantity step) {
    if (split.contract_size == Ratio{}) return wide(split.multiplier) * wide(step.units());
    return wide(split.contract_size.units()) * wide(step.units()) / wide(Multiplier::ratio_one);
  }
  Wide cash_change_of(std::int64_t steps, Money fee) const { return -(step_notional_ * wide(steps)) - wide(fee.units()); }

  Int128 step_;
  ExactDivisor step_divisor_;
  std::int64_t total_steps_;
  Wide step_notional_;  // notional of one step
  Wide fee_per_step_;   // fee per step, rounded toward minus infinity
  ProRata fee_remainder_;
  FixedDivisor unit_;
  ExactDivisor exact_unit_;
};

// The column values of one FillSplit.
struct Columns {
  std::uint8_t form = in_full;
  bool owners_cached = false;
  Column<std::int64_t> steps;
  Column<Wide> fees;  // differences from the pro-rata fee. Empty if all are 0 or 1, which fee_bits holds
  boost::container::small_vector<std::uint8_t, 8> fee_bits;
};

Quantity step_of(const FillSplit& split, std::uint8_t form) { return form & in_units ? Quantity::from_units(1) : split.lot; }

constexpr std::size_t block_size = 128;  // rows per block, so that repeated passes stay in the CPU cache

// Fills `columns`. Returns false if they would not reproduce the rows exactly.
bool try_build_columns(const FillSplit& split, std::uint8_t form, Columns& columns) {
  if (!SplitRowArithmetic::is_applicable(split, step_of(split, form))) return false;
  const SplitRowArithmetic arithmetic(split, step_of(split, form));
  const SplitRow* const rows = split.rows.data();
  const std::size_t count = split.rows.size();
  columns.steps.resize(count, boost::container::default_init);
  columns.fee_bits.assign((count + 7) / 8, 0);
  std::int64_t* const steps = columns.steps.data();
  std::uint8_t* const fee_bits = columns.fee_bits.data();
  bool same_owners = count == owner_column_cache.owners.size();
  Wide fee_excess_bits = 0;
  for (std::size_t begin = 0; begin < count; begin += block_size) {
    const std::size_t end = std::min(count, begin + block_size);
    bool reproducible = true;
    for (std::size_t i = begin; i < end; ++i) reproducible &= arithmetic.to_steps(rows[i].quantity, steps[i]);
    if (!reproducible) return false;
    for (std::size_t i = begin; i < end; ++i) reproducible &= arithmetic.reproduces_cash(steps[i], rows[i]);
    if (!reproducible) return false;
    for (std::size_t i = begin; i < end; ++i) {
      const Wide fee_excess = static_cast<Wide>(rows[i].fee.units()) - arithmetic.fee(steps[i]);
      fee_excess_bits |= fee_excess;
      fee_bits[i / 8] |= static_cast<std::uint8_t>((fee_excess & 1) << i % 8);
    }
    for (std::size_t i = begin; same_owners && i < end; ++i) same_owners = owner_column_cache.owners[i].matches(rows[i]);
  }
  columns.owners_cached = same_owners;
  columns.form = static_cast<std::uint8_t>(form | (fee_excess_bits <= 1 ? 0 : fees_as_numbers));
  if (fee_excess_bits <= 1) return true;
  columns.fees.resize(count);
  for (std::size_t i = 0; i < count; ++i) columns.fees[i] = static_cast<Wide>(rows[i].fee.units()) - arithmetic.fee(steps[i]);
  return true;
}

Columns columns_of(const FillSplit& split) {
  Columns columns;
  if (split.rows.empty() || try_build_columns(split, in_columns, columns) ||
      try_build_columns(split, in_columns | in_units, columns))
    return columns;
  columns.form = in_full;
  return columns;
}

void store_columns(const Columns& columns, const Rows& rows, StoreWriter& out) {
  out.reserve(varint_size_max);
  out.put_varint(rows.size());
  if (columns.owners_cached)
    put_column(owner_column_cache.bytes.data(), owner_column_cache.bytes.size(), out);
  else
    store_owner_column(rows, out);
  out.reserve(columns.steps.size() * varint_size_max);
  for (const std::int64_t steps : columns.steps) out.put_varint(zigzag(steps));
  if (columns.form & fees_as_numbers) {
    out.reserve(columns.fees.size() * wide_varint_size_max);
    for (const Wide fee : columns.fees) out.put_wide_varint(zigzag(static_cast<Int128>(fee)));
  } else {
    out.reserve(columns.fee_bits.size());
    out.put_bytes(columns.fee_bits.data(), columns.fee_bits.size());
  }
}

void read_fee_bits(StoreReader& in, const SplitRowArithmetic& arithmetic, const Column<std::int64_t>& steps, Rows& rows) {
  const std::span<const std::byte> bits = in.take_bytes((rows.size() + 7) / 8);
  if (rows.size() % 8 != 0 && std::to_integer<int>(bits.back()) >> rows.size() % 8 != 0) in.refuse("bits beyond the last row");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Wide fee_excess = std::to_integer<unsigned>(bits[i / 8]) >> i % 8 & 1;
    rows[i].fee = Money::from_units(static_cast<Int128>(arithmetic.fee(steps[i]) + fee_excess));
  }
}

void read_columns(StoreReader& in, std::uint8_t form, FillSplit& split) {
  if (!SplitRowArithmetic::is_applicable(split, step_of(split, form))) in.refuse("columns for a fill that cannot be allocated");
  const SplitRowArithmetic arithmetic(split, step_of(split, form));
  Rows& rows = split.rows;
  rows.resize(in.take_count(owner_size_min + 1));
  if (rows.empty()) in.refuse("columns without rows");
  read_owner_column(in, rows);
  Column<std::int64_t> steps(rows.size(), boost::container::default_init);
  for (std::int64_t& count : steps) {
    count = unzigzag(in.take_varint());
    if (!arithmetic.is_within_fill(count)) in.refuse("a row that is larger than its fill");
  }
  if (form & fees_as_numbers)
    for (std::size_t i = 0; i < rows.size(); ++i)
      rows[i].fee =
          Money::from_units(static_cast<Int128>(arithmetic.fee(steps[i]) + static_cast<Wide>(unzigzag(in.take_wide_varint()))));
  else
    read_fee_bits(in, arithmetic, steps, rows);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    rows[i].quantity = arithmetic.quantity(steps[i]);
    const auto [cash, residual] = arithmetic.settle(steps[i], rows[i].fee);
    rows[i].cash = cash;
    rows[i].residual = residual;
  }
}

// Calls `visit(member, is_stored)` for each field of FillSplit except its rows. A stored version has only the first `fields`
// fields.
template <class Visit>
void for_each_field_except_rows(std::size_t fields, Visit visit) {
  std::size_t at = 0;
  shape::for_each_member<FillSplit>([&](auto member) {
    if constexpr (!std::same_as<shape::member_type<FillSplit, decltype(member)>, Rows>) visit(member.pointer, at < fields);
    ++at;
  });
}

}  // namespace

void StoredForm<FillSplit>::store(const FillSplit& split, StoreWriter& out, std::size_t fields) {
  for_each_field_except_rows(fields, [&](auto field, bool present) {
    if (present) stored::store(split.*field, out);
  });
  const Columns columns = columns_of(split);
  out.reserve(1);
  out.put_byte(columns.form);
  if (columns.form == in_full)
    stored::store(split.rows, out);
  else
    store_columns(columns, split.rows, out);
}

void StoredForm<FillSplit>::read(StoreReader& in, FillSplit& split, std::size_t fields) {
  for_each_field_except_rows(fields, [&](auto field, bool present) {
    if (present)
      stored::read(in, split.*field);
    else
      split.*field = {};
  });
  const std::uint8_t form = in.take_byte();
  if (form > (in_columns | in_units | fees_as_numbers) || (form != in_full && !(form & in_columns)))
    in.refuse("unknown row encoding");
  if (form == in_full)
    stored::read(in, split.rows);
  else
    read_columns(in, form, split);
  // Plain in_columns (whole lots, one fee bit per row) is always canonical, so it needs no check.
  if (form != in_columns && columns_of(split).form != form) in.refuse("non-canonical row encoding");
}

}  // namespace tally
