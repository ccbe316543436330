// Hands out the streams, indicators and slots of a program: what is asked for twice is there once.
#pragma once

#include <algorithm>
#include <bit>

#include "strategy/engine/mistake.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

class Layout {
 public:
  explicit Layout(Program& program) : program_(program) {
    for (std::uint32_t role = 0; role < program.definition.roles.size(); ++role)
      program_.streams.push_back({role, std::nullopt, program.definition.anchor});
  }

  // `timeframe` is the anchor's or one of the definition's.
  std::uint32_t stream(std::uint32_t role, const std::string& timeframe) {
    for (std::uint32_t i = 0; i < program_.streams.size(); ++i)
      if (const Stream& known = program_.streams[i]; known.role == role && !known.derived && known.timeframe == timeframe)
        return i;
    program_.streams.push_back({role, bars::Timeframe::of_strategy(timeframe, program_.definition.zone), timeframe});
    return last(program_.streams);
  }

  // The streams of derived series. Ask for one after all that it reads.
  std::uint32_t expression(Routine input, const std::vector<std::uint32_t>& roles, std::uint32_t role,
                           const std::string& timeframe);
  std::uint32_t rank(std::vector<Routine> inputs);  // that of the first role
  std::uint32_t clock(ClockField field);
  std::uint32_t session_vwap(std::uint32_t role);

  std::uint32_t computed(std::uint32_t stream, const indicators::Spec& spec, Field input) {
    const auto same = [&](const Computed& c) { return c.stream == stream && c.spec == spec && c.input == input; };
    const auto found = std::find_if(program_.computed.begin(), program_.computed.end(), same);
    if (found != program_.computed.end()) return static_cast<std::uint32_t>(found - program_.computed.begin());
    program_.computed.push_back({stream, spec, input, program_.streams[stream].derived});
    return last(program_.computed);
  }

  // Slots of a bar's field, or of an indicator's output, deep enough to look `back` bars back.
  std::uint32_t field(std::uint32_t stream, Field field, std::uint32_t back) {
    return slot([&](const Slot& s) { return s.stream == stream && !s.computed && s.field == field; },
                {stream, 0, 0, std::nullopt, 0, field}, back);
  }
  std::uint32_t output(std::uint32_t computed, std::uint32_t output, std::uint32_t back) {
    return slot([&](const Slot& s) { return s.computed == computed && s.output == output; },
                {program_.computed[computed].stream, 0, 0, computed, output, Field::close}, back);
  }

  std::uint32_t advice(const std::string& name, double standard) {
    for (std::uint32_t i = 0; i < program_.advices.size(); ++i)
      if (program_.advices[i].name == name && program_.advices[i].standard == standard) return i;
    program_.advices.push_back({name, standard});
    return last(program_.advices);
  }

  std::uint32_t crossing() { return program_.crossings++; }

  // Gives every slot its cells. After the last one was asked for. Throws Mistakes if they are too many.
  void finish();

 private:
  static constexpr std::uint64_t cells_max = 50'000'000;

  std::uint32_t derived_stream(std::uint32_t role, const std::string& timeframe);
  void find_rotations();
  void keep_history(Derived& derived);

  template <class Items>
  static std::uint32_t last(const Items& items) {
    return static_cast<std::uint32_t>(items.size() - 1);
  }

  template <class Same>
  std::uint32_t slot(const Same& same, const Slot& fresh, std::uint32_t back) {
    auto found = std::find_if(program_.slots.begin(), program_.slots.end(), same);
    if (found == program_.slots.end()) found = program_.slots.insert(found, fresh);
    found->mask = std::max(found->mask, std::bit_ceil(back + 1) - 1);
    return static_cast<std::uint32_t>(found - program_.slots.begin());
  }

  Program& program_;
};

}  // namespace tally::strategy
