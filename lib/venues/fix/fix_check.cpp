// FixAdapter::check: logs on, asks, and logs out. What the broker has to tell of trades is not taken: it comes again at the
// start.
#include <chrono>
#include <cstdlib>

#include "venues/fix/fix_adapter.hpp"
#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

using Verdict = BrokerCheck::Verdict;
using Clock = std::chrono::steady_clock;

constexpr auto logon_max = std::chrono::seconds(15);
constexpr const char* probe = "TALLYCHECK";  // an order that nobody has

Time wall_clock() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count()};
}

struct Look {
  std::mutex mutex;
  std::condition_variable heard;
  std::optional<Clock::time_point> answered;
  std::int64_t clock_ahead_ns = 0;  // ours
  bool one = false;                 // H was answered
  bool all = false;                 // AF was
  std::string refused;              // types
  bool waiting = false;             // trades are
  const FixOrders* orders = nullptr;
  std::optional<FixPositionRequest> positions;

  void take(const FixMessage& message) {
    const std::lock_guard lock(mutex);
    if (message.type == "0" && message.text(112) == probe) {
      answered = Clock::now();
      clock_ahead_ns = wall_clock() - read_fix_time(message.text(52));
    } else if (message.type == "3" || message.type == "j") {
      if (positions && (message.text(372) == "AN" || message.text(372).empty()))
        positions->refuse("the broker rejected the request: " + message.text(58));
      else
        refused += " " + message.text(372);
    } else if (message.type == "AO" || message.type == "AP") {
      if (positions) positions->take(message, *orders, wall_clock());
    } else if (message.type == "8" && (message.text(150) == "I" || message.find(584))) {
      (message.text(11) == probe ? one : all) = true;
    } else if (message.type == "8" && message.text(11) == probe) {
      one = true;
    } else if (message.type != "0") {
      waiting = true;
      heard.notify_all();
      throw std::runtime_error("left unprocessed until the node starts");
    }
    heard.notify_all();
  }
  template <class Condition>
  bool wait(std::chrono::milliseconds longest, Condition condition) {
    std::unique_lock lock(mutex);
    return heard.wait_for(lock, longest, [&] { return waiting || condition(); });
  }
};

bool comes_up(FixLine& line) {
  for (const auto end = Clock::now() + logon_max; Clock::now() < end; std::this_thread::sleep_for(std::chrono::milliseconds(20)))
    if (line.logons() > 0) return true;
  return false;
}

BrokerCheck clock_check(std::int64_t ahead_ns) {
  const std::int64_t ms = ahead_ns / ns_per_ms;
  const std::string text =
      "this machine's clock is " + std::to_string(std::llabs(ms)) + " ms " + (ms >= 0 ? "ahead of" : "behind") + " the broker's";
  if (std::llabs(ms) < 2'000) return {"clock", Verdict::good, text};
  return {"clock", std::llabs(ms) < 60'000 ? Verdict::warning : Verdict::missing, text + ". Synchronize both clocks with NTP"};
}

BrokerCheck positions_check(FixLine& line, Look& look, const FixOrders& orders, const FixSettings& settings) {
  using State = FixPositionRequest::State;
  std::string reason = "positionReports is false";
  if (settings.position_reports) {
    std::unique_lock lock(look.mutex);
    look.orders = &orders;
    look.positions.emplace(probe, settings.answer_ms * ns_per_ms, wall_clock());
    lock.unlock();
    line.session().send(orders.positions(probe, wall_clock()));
    lock.lock();
    while (look.positions->state(wall_clock()) == State::waiting) look.heard.wait_for(lock, std::chrono::milliseconds(20));
    const State state = look.positions->state(wall_clock());
    if (state == State::reported) return {"positions", Verdict::good, "the broker reports its positions"};
    reason = state == State::refused ? look.positions->refusal() : "no response to RequestForPositions (AN)";
  }
  return {"positions", Verdict::warning, reason + ". Positions can only be verified with `tally reconcile --statement FILE`"};
}

}  // namespace

std::vector<BrokerCheck> FixAdapter::check() {
  std::vector<BrokerCheck> checks;
  for (const bool drop_copy : {false, true}) {
    if (drop_copy && !settings_.drop_copy) continue;
    const std::string name = drop_copy ? "drop copy" : "session";
    try {
      Look look;
      FixLine line(line_settings(drop_copy), directory_of(drop_copy), [&](const FixMessage& message) { look.take(message); });
      line.session().start();
      if (!comes_up(line)) {
        checks.push_back({name, Verdict::missing, "logon failed: " + line.why()});
        continue;
      }
      const FixNumbers numbers = line.session().numbers();
      checks.push_back(
          {name, Verdict::good,
           "logged on, next sequence numbers: " + std::to_string(numbers.in) + " in, " + std::to_string(numbers.out) + " out"});
      const auto asked = Clock::now();
      line.session().send({"1", {{112, probe}}});
      look.wait(std::chrono::milliseconds(settings_.answer_ms), [&] { return look.answered.has_value(); });
      if (look.answered) {
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(*look.answered - asked).count();
        checks.push_back({name + " heartbeat", Verdict::good, "response received in " + std::to_string(ms) + " ms"});
        if (!drop_copy) checks.push_back(clock_check(look.clock_ahead_ns));
      }
      if (!drop_copy && !look.waiting && !symbols_.empty()) {
        DeskOrder nobody;
        nobody.command.order = ClientOrderId(probe);
        nobody.command.batch.product = symbols_.front().product;
        line.session().send(words_.all_statuses(probe));
        line.session().send(words_.status(nobody, probe));
        look.wait(std::chrono::milliseconds(settings_.answer_ms), [&] { return look.one; });
        const std::lock_guard lock(look.mutex);
        if (look.one || look.all)
          checks.push_back({"order status", Verdict::good, "the broker responds to order status requests"});
        else if (!look.waiting)
          checks.push_back({"order status", Verdict::warning,
                            "no response. After a disconnect you will have to reconcile open orders with the broker manually"});
        if (!look.refused.empty())
          checks.push_back({"refused", Verdict::warning, "the broker rejected these message types:" + look.refused});
      }
      if (!drop_copy && !look.waiting) checks.push_back(positions_check(line, look, words_, settings_));
      if (look.waiting)
        checks.push_back({name, Verdict::good, "the broker has pending reports, which are processed when the node starts"});
    } catch (const std::exception& error) {
      checks.push_back({name, Verdict::missing, error.what()});
    }
  }
  return checks;
}

}  // namespace tally
