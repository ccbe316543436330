// The signal sources that an account has seen, used to warn about a probable typo in a subscription's source.
#include "node/storage/heard_sources.hpp"

namespace tally {
namespace {

constexpr std::size_t listed_max = 8;

}  // namespace

std::optional<SignalSourceId> source_in(const Message& input) {
  if (const auto* signal = get_if<SendSignal>(&input)) return signal->source;
  if (const auto* adopted = get_if<StrategyVersionAdopted>(&input)) return adopted->strategy;
  return std::nullopt;
}

void HeardSources::add(const std::set<SignalSourceId>& sources) {
  std::lock_guard lock(mutex_);
  sources_.insert(sources.begin(), sources.end());
}

void HeardSources::apply(const Entry& committed) {
  if (!committed.is_input()) return;
  for (const Event& event : committed.events)
    if (const auto source = source_in(event.body)) {
      std::lock_guard lock(mutex_);
      sources_.insert(*source);
    }
}

std::set<SignalSourceId> HeardSources::all() const {
  std::lock_guard lock(mutex_);
  return sources_;
}

std::string HeardSources::typo_warning(SignalSourceId source) const {
  std::lock_guard lock(mutex_);
  if (sources_.contains(source) || source == holding_source()) return "";
  std::string source_list;
  std::size_t listed = 0;
  for (const SignalSourceId other : sources_) {
    if (listed == listed_max) {
      source_list += " ...";
      break;
    }
    source_list += (listed++ == 0 ? "" : ", ") + std::string(other.text());
  }
  return "no signal has been received from source '" + std::string(source.text()) + "' yet" +
         (source_list.empty() ? ", or from any other source" : ". Known sources: " + source_list);
}

}  // namespace tally
