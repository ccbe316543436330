// Lists the signals that an account has received, oldest first. Rows are cached, so that later calls read only new entries.
#include "node/views/signal_history.hpp"

#include "node/storage/cached_rows.hpp"

namespace tally {
namespace {

constexpr std::size_t signals_per_chunk = 64;  // a signal lists its subscriptions, so it can be large

// Extracts the signals of a journal entry. It is stateless, so its restore and save hooks, know() and known(), do nothing.
struct SignalFold {
  static void know(bool /*state*/) {}
  static bool known() { return true; }
  static void fold(const Entry& entry, std::vector<RecordedSignal>& rows) {
    for (const Event& event : entry.events)
      if (const auto* signal = get_if<SignalReceived>(&event.body)) rows.push_back({entry.offset, *signal});
  }
};

}  // namespace

std::deque<RecordedSignal> signal_history(const Journal& journal, const std::filesystem::path& journal_directory, Symbol account,
                                          std::size_t last) {
  std::deque<RecordedSignal> signals;
  const auto append_signal = [&](RecordedSignal&& signal) {
    if (last > 0 && signals.size() == last) signals.pop_front();
    signals.push_back(std::move(signal));
  };
  SignalFold fold;
  tell_history<bool, RecordedSignal>(journal, journal_directory, account, "signals/1", fold, append_signal, {.count = last},
                                     signals_per_chunk);
  return signals;
}

}  // namespace tally
