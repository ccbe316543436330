// Whole moments judged side by side: what a rule reads of each of them stands in a column, conditions are a bit a moment, and a rule
// is one tight loop an instruction instead of a walk over its code a bar. For who knows the bars to come, as backtests do.
//
// Laws: rules hold, and memories are, as if the moments had been taken one by one: the same operations in the same order, or such
// that give the same numbers. Means are divided only where somebody reads them.
#pragma once

#include <array>

#include "strategy/engine/column_order.hpp"
#include "strategy/engine/memory.hpp"

namespace tally::strategy {

// The bars of a role. What nobody reads may be null.
struct RoleColumns {
  indicators::BarColumns numbers;
  std::array<const std::int64_t*, field_names.size()> units{};  // the same in 1e-9, where all are small: see Closes
  const std::int64_t* close_sums = nullptr;                     // then; as Closes has them
};

class Columns {
 public:
  static constexpr std::size_t width = moments_at_once;

  // Whether it can be: all rules read anchor bars, and none further back than `width`.
  static bool suit(const Program& program);

  explicit Columns(const Program& program);

  // Whether a rule, or an indicator of one, reads that series of a role at all; and whether units will not do.
  bool reads(std::uint32_t role, Field field) const { return of(role, field) != Use::none; }
  bool reads_numbers(std::uint32_t role, Field field) const { return of(role, field) == Use::numbers; }

  // The next moments, from `from` on and at most `width`: of each role the bars.
  void take(Memory& memory, std::span<const RoleColumns> roles, std::size_t from, std::size_t moments);
  // Judges a role in all of them.
  void judge(const Memory& memory, const RoleProgram& rules);
  // The first moment from `moment` on in which the rules of the role wish for another direction than this one; `width` or more where
  // they do in none.
  std::size_t next_wish(std::uint32_t role, std::size_t moment, int direction) const;
  // What holds of the role in that moment; 0 where a rule of it is not known.
  int holding(std::uint32_t role, std::size_t moment) const;
  // The moments in which the role's exit rule is true.
  const Bits& exits(std::uint32_t role) const { return holdings_[role].rules[2]; }

  // What Memory::evaluate and Memory::read_into say after that moment. The routine has no crossing to evaluate.
  Evaluated evaluate(const Memory& memory, const Routine& routine, std::size_t moment) const;
  void read_into(std::vector<StrategyReading>& readings, const Memory& memory, const Routine& routine, std::size_t moment) const;

  // Makes the memory what it is after that moment, which is the last one taken.
  void settle(Memory& memory, std::size_t moment) const;

 private:
  enum class Use : unsigned char { none, units, numbers };
  using Column = std::array<double, width>;

  // The numbers of a slot, those of before in front. Or they are quotients yet, and not known in the first `unready` moments.
  struct SlotColumn {
    std::array<double, 2 * width> values{};
    std::array<std::int64_t, width> sums{};
    Quotients quotients;      // of units of 1e-9; without numbers: there are values
    double divisor = 1e9;
    std::size_t unready = 0;
    bool finite = false;      // all numbers, for sure, and those of before
    bool in_rule = false;

    double* now() { return values.data() + width; }
    const double* now() const { return values.data() + width; }
    bool undivided() const { return quotients.numbers != nullptr; }
    double at(std::ptrdiff_t moment) const {
      if (moment < 0 || !undivided()) return now()[moment];
      const auto place = static_cast<std::size_t>(moment);
      return place < unready ? unknown : static_cast<double>(quotients[place]) / divisor;
    }
    void stand_for(const Quotients& of) {
      quotients = of;
      divisor = of.divisor * 1e9;
    }
    void divide();
  };
  // What an instruction gave: numbers, of a slot or made of others; or whether something holds.
  struct Operand {
    const double* column = nullptr;    // null: those of the slot, which are not divided yet
    SlotColumn* slot = nullptr;        // null: made of others
    std::uint32_t back = 0;
    bool finite = false;               // all of it, for sure
    Bits holds;

    double at(std::size_t moment) const {
      return slot ? slot->at(static_cast<std::ptrdiff_t>(moment) - static_cast<std::ptrdiff_t>(back)) : column[moment];
    }
  };
  struct Crossing {
    Operand a, b;
    double a_before = 0, b_before = 0;  // of the moment before the first
    bool seen = false;
  };
  struct Compared {
    const double *a, *b;  // where their numbers stand, or would
    ColumnOrder order;
  };
  struct Holdings {
    std::array<Bits, 4> rules;  // in the order of Holding
  };

  Use of(std::uint32_t role, Field field) const { return uses_[role][static_cast<std::size_t>(field)]; }
  // Of moments from `from` on; in front of the columns stand those of before.
  void take_mean(const Memory::IndicatorWork& work, const RoleColumns& role, std::size_t from, std::size_t moments);
  Bits evaluate(const Memory& memory, const Routine& routine, Column* results);
  Bits cross(const Memory& memory, const Instruction& at, const Operand& a, const Operand& b);
  ColumnOrder compare(const Operand& a, const Operand& b);
  const double* numbers_of(const Operand& operand);
  static Bits unknown_in(const Operand& operand);
  void doubt(const Operand& operand) {
    if (!operand.finite) doubt_ = doubt_ | unknown_in(operand);
  }
  double read(const Memory& memory, const Instruction& from, std::size_t moment) const;

  Comparer comparer_;
  std::vector<std::array<Use, field_names.size()>> uses_;  // by role
  std::vector<SlotColumn> slots_;
  std::vector<Crossing> crossings_;
  std::vector<std::vector<Column>> results_;  // by role: one an instruction of its rules
  std::vector<Operand> stack_;
  std::vector<Compared> compared_;            // of the role that is being judged
  Bits doubt_;                                // moments in which something that was compared is not known
  std::vector<Holdings> holdings_;            // by role
  std::vector<std::uint64_t> began_;          // Memory::positions_ before the first moment
};

}  // namespace tally::strategy
