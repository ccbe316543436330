// How a fill's split is stored from format 4 on: its rows as columns of what does not follow from the rest (grammar:
// docs/internals/formats/stored-bytes.md, "A fill's rows").
//
// A row's cash and residual follow from its quantity and fee, and its fee nearly from the whole one. They are computed modulo
// 2^128 by an arithmetic that is this form's own: it has an answer for whatever a split says, and stays when the book's rules
// change. Rows stand in columns where the same rows come out again, else in full; whoever reads a rarer form asks whether it is
// the right one.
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
using Column = boost::container::small_vector<T, 16>;  // small fills, which are nearly all, take no memory from the heap

// In full, or a sum of the others that has in_columns.
enum Form : std::uint8_t { in_full = 0, in_columns = 1, in_units = 2, fees_as_numbers = 4 };

// ---- who: subscription, intent's number, investor ----
// The fills of a batch name the same rows, so a thread remembers the last column of some length beside what it says.
struct Who {
  Symbol subscription;
  Symbol investor;
  std::uint64_t number = 0;

  bool is(const SplitRow& row) const {
    return subscription == row.intent.subscription.symbol() && investor == row.investor.symbol() && number == row.intent.number;
  }
};
struct Remembered {
  std::vector<Who> who;
  std::vector<std::uint8_t> bytes;
};
thread_local Remembered remembered;
constexpr std::size_t remembered_rows_min = 16;
constexpr std::size_t remembered_bytes_max = std::size_t{1} << 20;

Who who_of(const SplitRow& row) { return {row.intent.subscription.symbol(), row.investor.symbol(), row.intent.number}; }

void remember(const Rows& rows, const std::uint8_t* bytes, std::size_t size) {
  if (rows.size() < remembered_rows_min || size > remembered_bytes_max) return;
  remembered.bytes.assign(bytes, bytes + size);
  remembered.who.clear();
  remembered.who.reserve(rows.size());
  for (const SplitRow& row : rows) remembered.who.push_back(who_of(row));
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

void store_who(const Rows& rows, StoreWriter& out) {
  constexpr std::size_t row_size_max = 2 * name_size_max + varint_size_max;
  boost::container::small_vector<std::uint8_t, 4 * row_size_max> bytes(rows.size() * row_size_max,
                                                                       boost::container::default_init);
  std::uint8_t* end = bytes.data();
  Who last;
  for (const SplitRow& row : rows) {
    const Who who = who_of(row);
    end = front_code(end, last.subscription, who.subscription);
    end = put_number(end, zigzag(static_cast<std::int64_t>(who.number - last.number)));
    end = front_code(end, last.investor, who.investor);
    last = who;
  }
  const auto size = static_cast<std::size_t>(end - bytes.data());
  remember(rows, bytes.data(), size);
  put_column(bytes.data(), size, out);
}

constexpr std::size_t who_size_min = 3;

void read_who(StoreReader& in, Rows& rows) {
  const std::span<const std::byte> bytes = in.take_bytes(in.take_varint());
  const auto* first = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (rows.size() == remembered.who.size() && std::ranges::equal(remembered.bytes, std::span(first, bytes.size()))) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const Who& who = remembered.who[i];
      rows[i].intent = {SubscriptionId(who.subscription), who.number};
      rows[i].investor = InvestorId(who.investor);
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
  remember(rows, first, bytes.size());
}

// ---- quantity, fee, money ----
// Counts quantities in steps, and computes of a row what follows from them.
class Arithmetic {
 public:
  // Whether the fill is a whole number of steps, and whether there is money to divide them by.
  static bool can(const FillSplit& split, Quantity step) {
    if (step <= Quantity{} || wide(step.units()) >> 64 != 0 || split.minimum_unit <= Money{}) return false;
    std::uint64_t count = 0;
    return ExactDivisor(wide(step.units())).of(size_of(split.quantity), count) && count > 0 && count >> 63 == 0;
  }
  Arithmetic(const FillSplit& split, Quantity step)
      : step_(step.units()),
        steps_(wide(step.units())),
        total_(static_cast<std::int64_t>(size_of(split.quantity) / wide(step.units()))),
        value_(wide(split.price.units()) * underlying(split, step)),
        each_(wide(split.fee.units() / total_) - (split.fee.units() % total_ < 0 ? 1 : 0)),
        rest_(static_cast<std::int64_t>(split.fee.units() % total_ + (split.fee.units() % total_ < 0 ? total_ : 0)), total_),
        unit_(wide(split.minimum_unit.units())),
        whole_(wide(split.minimum_unit.units())) {}

  // Whether `quantity` is a whole number of steps, and of no more than the fill has.
  bool counts(Quantity quantity, std::int64_t& steps) const {
    std::uint64_t count = 0;
    const bool whole = steps_.of(size_of(quantity), count);
    steps = static_cast<std::int64_t>(quantity < Quantity{} ? -count : count);
    return whole && count <= static_cast<std::uint64_t>(total_);
  }
  bool is_possible(std::int64_t steps) const { return steps <= total_ && steps >= -total_; }

  Quantity quantity(std::int64_t steps) const { return Quantity::from_units(step_ * steps); }
  // Pro rata, rounded down.
  Wide fee(std::int64_t steps) const {
    const std::int64_t size = steps < 0 ? -steps : steps;
    return each_ * static_cast<std::uint64_t>(size) + static_cast<std::uint64_t>(rest_.of(size).floor);
  }
  struct Settled {
    Money cash;
    Money residual;
  };
  Settled settle(std::int64_t steps, Money fee) const {
    const Wide change = change_of(steps, fee);
    const Int128 residual = floor_remainder(static_cast<Int128>(change), unit_);
    return {Money::from_units(static_cast<Int128>(change - wide(residual))), Money::from_units(residual)};
  }
  // Whether settle() says the same of the row. Nearly always yes, and then without a division.
  bool settles(std::int64_t steps, const SplitRow& row) const {
    const Int128 residual = row.residual.units();
    Int128 sum = 0;
    std::uint64_t units = 0;
    const bool adds_up = !__builtin_add_overflow(row.cash.units(), residual, &sum) && wide(sum) == change_of(steps, row.fee);
    if (adds_up && residual >= 0 && wide(residual) < unit_.divisor() && whole_.of(size_of(row.cash), units)) return true;
    const auto [cash, rest] = settle(steps, row.fee);
    return cash == row.cash && rest == row.residual;
  }

 private:
  static constexpr Wide wide(Int128 value) { return static_cast<Wide>(value); }
  static constexpr Wide size_of(auto amount) { return amount.units() < 0 ? -wide(amount.units()) : wide(amount.units()); }
  static Wide underlying(const FillSplit& split, Quantity step) {
    if (split.contract_size == Ratio{}) return wide(split.multiplier) * wide(step.units());
    return wide(split.contract_size.units()) * wide(step.units()) / wide(Multiplier::ratio_one);
  }
  Wide change_of(std::int64_t steps, Money fee) const { return -(value_ * wide(steps)) - wide(fee.units()); }

  Int128 step_;
  ExactDivisor steps_;
  std::int64_t total_;
  Wide value_;  // of one step
  Wide each_;   // of the fee, for every step, towards minus infinity
  ProRata rest_;
  FixedDivisor unit_;
  ExactDivisor whole_;
};

// What stands in the columns of a split.
struct Columns {
  std::uint8_t form = in_full;
  bool names_remembered = false;
  Column<std::int64_t> steps;
  Column<Wide> fees;  // beyond the pro-rata share; empty where all are 0 or 1
  boost::container::small_vector<std::uint8_t, 8> fee_bits;
};

Quantity step_of(const FillSplit& split, std::uint8_t form) { return form & in_units ? Quantity::from_units(1) : split.lot; }

constexpr std::size_t block_size = 128;  // rows that are looked at again and again while they are near

// False where not the same rows would come out of them.
bool fit(const FillSplit& split, std::uint8_t form, Columns& columns) {
  if (!Arithmetic::can(split, step_of(split, form))) return false;
  const Arithmetic arithmetic(split, step_of(split, form));
  const SplitRow* const rows = split.rows.data();
  const std::size_t count = split.rows.size();
  columns.steps.resize(count, boost::container::default_init);
  columns.fee_bits.assign((count + 7) / 8, 0);
  std::int64_t* const steps = columns.steps.data();
  std::uint8_t* const fee_bits = columns.fee_bits.data();
  bool same_names = count == remembered.who.size();
  Wide beyond_all = 0;
  for (std::size_t begin = 0; begin < count; begin += block_size) {
    const std::size_t end = std::min(count, begin + block_size);
    bool follows = true;
    for (std::size_t i = begin; i < end; ++i) follows &= arithmetic.counts(rows[i].quantity, steps[i]);
    if (!follows) return false;
    for (std::size_t i = begin; i < end; ++i) follows &= arithmetic.settles(steps[i], rows[i]);
    if (!follows) return false;
    for (std::size_t i = begin; i < end; ++i) {
      const Wide beyond = static_cast<Wide>(rows[i].fee.units()) - arithmetic.fee(steps[i]);
      beyond_all |= beyond;
      fee_bits[i / 8] |= static_cast<std::uint8_t>((beyond & 1) << i % 8);
    }
    for (std::size_t i = begin; same_names && i < end; ++i) same_names = remembered.who[i].is(rows[i]);
  }
  columns.names_remembered = same_names;
  columns.form = static_cast<std::uint8_t>(form | (beyond_all <= 1 ? 0 : fees_as_numbers));
  if (beyond_all <= 1) return true;
  columns.fees.resize(count);
  for (std::size_t i = 0; i < count; ++i) columns.fees[i] = static_cast<Wide>(rows[i].fee.units()) - arithmetic.fee(steps[i]);
  return true;
}

Columns columns_of(const FillSplit& split) {
  Columns columns;
  if (split.rows.empty() || fit(split, in_columns, columns) || fit(split, in_columns | in_units, columns)) return columns;
  columns.form = in_full;
  return columns;
}

void store_columns(const Columns& columns, const Rows& rows, StoreWriter& out) {
  out.reserve(varint_size_max);
  out.put_varint(rows.size());
  if (columns.names_remembered)
    put_column(remembered.bytes.data(), remembered.bytes.size(), out);
  else
    store_who(rows, out);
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

void read_fee_bits(StoreReader& in, const Arithmetic& arithmetic, const Column<std::int64_t>& steps, Rows& rows) {
  const std::span<const std::byte> bits = in.take_bytes((rows.size() + 7) / 8);
  if (rows.size() % 8 != 0 && std::to_integer<int>(bits.back()) >> rows.size() % 8 != 0) in.refuse("bits beyond the last row");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Wide beyond = std::to_integer<unsigned>(bits[i / 8]) >> i % 8 & 1;
    rows[i].fee = Money::from_units(static_cast<Int128>(arithmetic.fee(steps[i]) + beyond));
  }
}

void read_columns(StoreReader& in, std::uint8_t form, FillSplit& split) {
  if (!Arithmetic::can(split, step_of(split, form))) in.refuse("columns for a fill that cannot be allocated");
  const Arithmetic arithmetic(split, step_of(split, form));
  Rows& rows = split.rows;
  rows.resize(in.take_count(who_size_min + 1));
  if (rows.empty()) in.refuse("columns without rows");
  read_who(in, rows);
  Column<std::int64_t> steps(rows.size(), boost::container::default_init);
  for (std::int64_t& count : steps) {
    count = unzigzag(in.take_varint());
    if (!arithmetic.is_possible(count)) in.refuse("a row that is larger than its fill");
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

// The second argument of `visit` is whether the field is among the first `fields`, which the stored version has.
template <class Visit>
void for_each_but_rows(std::size_t fields, Visit visit) {
  std::size_t at = 0;
  shape::for_each_member<FillSplit>([&](auto member) {
    if constexpr (!std::same_as<shape::member_type<FillSplit, decltype(member)>, Rows>) visit(member.pointer, at < fields);
    ++at;
  });
}

}  // namespace

void StoredForm<FillSplit>::store(const FillSplit& split, StoreWriter& out, std::size_t fields) {
  for_each_but_rows(fields, [&](auto field, bool present) {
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
  for_each_but_rows(fields, [&](auto field, bool present) {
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
  // What is counted in lots with fees of a bit cannot be said otherwise.
  if (form != in_columns && columns_of(split).form != form) in.refuse("non-canonical row encoding");
}

}  // namespace tally
