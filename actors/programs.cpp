#include "actors/programs.hpp"

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/host/shard/program_of.hpp"
#include "actors/investor/groups.hpp"
#include "actors/topology.hpp"

namespace tally {

const Program& account_program() {
  static const ProgramOf<AccountTopology> program;
  return program;
}

const Program& venue_program() {
  static const ProgramOf<VenueTopology> program;
  return program;
}

bool wants_opening(DeterministicHost& account) {
  const auto state_of = [&](Symbol key) -> const Investor::State& { return account.state<Investor>(key.text()); };
  return wants_opening(account.core().state().deadlines, state_of);
}

}  // namespace tally
