#include "node/account/feeds/feed_follower.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <thread>

#include "actors/host/live/shifted_clock.hpp"
#include "messages/stored.hpp"
#include "node/account/account_node.hpp"
#include "node/core/failure.hpp"
#include "node/venue/bar_tape.hpp"
#include "persistence/tape/tape_reader.hpp"
#include "persistence/tape/tape_survey.hpp"

namespace tally {
namespace {

constexpr std::int64_t look_every_ms = 10;        // at the tape's live end
constexpr std::int64_t quiet_look_ms = 500;       // while writes are reported, and no step waits
constexpr int records_per_step = 4'096;
constexpr std::int64_t tape_poll_ms = 1'000;     // for a tape that cannot be read
constexpr std::int64_t offer_again_ms = 50;       // a bar that the node's inlet refused
constexpr std::int64_t final_within_ns = 5 * ns_per_s;
constexpr std::int64_t backlog_pause_ns = 500 * ns_per_ms;   // without another bar, after which a backlog is over

}  // namespace

FeedFollower::FeedFollower(AccountNode& node, FeedSetting setting)
    : node_(node),
      setting_(std::move(setting)),
      live_clock_(node.profile().clock == ClockChoice::live),
      outlet_(node, setting_.feed),
      bars_(setting_) {
  status_.setting = setting_;
  worker_.start({.name = "feed/" + setting_.feed,
                 .account = std::string(node.account().text()),
                 .step = [this] { run(); },
                 .silence_limit = std::chrono::minutes(2),
                 .consequence = "the feed's prices do not arrive",
                 .critical = true});
}

FeedFollower::~FeedFollower() {
  worker_.request_stop();
  tape_changed_.notify();
  worker_.stop();
}

FeedStatus FeedFollower::status() const {
  std::lock_guard lock(mutex_);
  return status_;
}

bool FeedFollower::pause(std::int64_t ms) {
  worker_.beat();
  std::this_thread::sleep_for(std::chrono::milliseconds(ms));
  return worker_.stopping();
}

void FeedFollower::set_state(FeedState state, std::string trouble) {
  std::lock_guard lock(mutex_);
  if (!trouble.empty() && trouble != status_.trouble) spdlog::warn("feed {}: {}", setting_.feed, trouble);
  if (state == FeedState::live && status_.state != state)
    spdlog::info("feed {}: caught up at offset {}", setting_.feed, status_.offset);
  status_.state = state;
  status_.trouble = std::move(trouble);
}

// A tape that cannot be read is a state of the feed, because its recorder may not have started yet.
void FeedFollower::run() {
  try {
    if (!reader_) start_over();
    follow();
    worker_.wake();
  } catch (const std::exception& error) {
    reader_.reset();
    set_backlog(false);
    set_state(FeedState::waiting, error.what());
    worker_.wake_after(std::chrono::milliseconds(tape_poll_ms));
  }
}

// What was read and not shown is read again; what the venue has it is asked for once.
void FeedFollower::start_over() {
  if (!asked_) {
    std::vector<ProductId> products;
    for (const FeedProduct& product : setting_.products) products.push_back(product.product);
    FeedOutlet::Known known = outlet_.known(products);
    shown_ = std::move(known.closes);
    shown_at_ = known.record;
    followed_to_ = known.followed_to;
    asked_ = true;
  }
  const FeedCounters counted = bars_.counters();
  bars_ = FeedBars(setting_);
  quotes_ = FeedQuotes(setting_);
  bars_.counters() = counted;
  for (const auto& [product, closed_at] : shown_) bars_.knows(product, closed_at);
  steps_.emplace(setting_, shown_);
  reader_ = std::make_unique<TapeReader>(setting_.tape);
  is_watched_ = tape_changed_.watch(setting_.tape);
  begin_at(*reader_);
  set_state(FeedState::reading);
}

// Reads a batch of records. At the tape's end, it waits a moment for the next one.
void FeedFollower::follow() {
  TapeReader& reader = *reader_;
  for (int records = 0; records < records_per_step && !worker_.stopping(); ++records) {
    bool there = false;
    try {
      there = reader.next();
    } catch (const TapeDamaged& damaged) {
      ++bars_.counters().damaged;
      spdlog::error("feed {}: {}. Skipping the damaged records", setting_.feed, damaged.what());
      reader.skip_damage();
      continue;
    }
    if (there) {
      take(reader);
      continue;
    }
    set_state(FeedState::live);
    idle();
    const bool is_quiet = is_watched_ && !clock_is_shifted() && !backlog_ && records == 0 &&
                          (setting_.products.size() == 1 || wall_clock() - active_at_ > bars::StepAssembler::grace_ns);
    // A built bar closes on the clock, so one of the waits must end exactly then.
    const std::int64_t phase_ms = (wall_clock().ns / ns_per_ms - setting_.lateness_ms) % quiet_look_ms;
    if (is_quiet) tape_changed_.wait(std::chrono::milliseconds(quiet_look_ms - phase_ms));
    else pause(look_every_ms);
    return;
  }
}

// At the tape's end, everything that was received by now has been read.
void FeedFollower::idle() {
  if (live_clock_) {
    FeedBars::Out out;
    const Time now = node_.time().now();
    bars_.pass(now, out);
    deliver(out, now);
    if (!out.bars.empty()) show_steps(now);
  }
  // The recorder may be in the middle of a step, however old its bars are.
  if (wall_clock() - active_at_ >= std::min(steps_->wait_ns(), bars::StepAssembler::grace_ns))
    show_steps(live_clock_ ? node_.time().now() : Time{INT64_MAX});
  if (wall_clock() - active_at_ >= backlog_pause_ns) set_backlog(false);
}

void FeedFollower::begin_at(TapeReader& reader) {
  if (shown_at_ > 0) {
    if (const auto built_from = bars_.built_from()) reader.seek(*built_from);
    else reader.seek(setting_.products.size() > 1 ? shown_at_ : shown_at_ + 1);   // the node may have a part of that step
    return;
  }
  // Another node showed it up to there, from a tape of its own. What was received since is looked for by time; a recorder's clock
  // may be behind by a minute.
  if (followed_to_) return reader.seek(std::min(bars_.built_from().value_or(*followed_to_), *followed_to_) + -read_before_ns);
  // The broker process serves earlier bars as history. The overlap leaves no gap, and lets the bar in progress be built.
  if (node_.profile().service.runs_broker()) {
    std::int64_t length = 0;
    for (const FeedProduct& product : setting_.products)
      if (product.from != FeedBarsFrom::venue) length = std::max(length, bars::bar_length_of(product.bars));
    return reader.seek(node_.time().now() + -(length + read_before_ns));
  }
  if (begin_ == 0 && setting_.begin == FeedBegin::now) begin_ = survey_tape(setting_.tape, false).synced + 1;
  if (begin_ > 0) reader.seek(begin_);
}

void FeedFollower::take(TapeReader& reader) {
  const tape_format::Record& record = reader.record();
  FeedCounters& counters = bars_.counters();
  if (const auto& missing = reader.missing()) {
    counters.missing_offsets += missing->to - missing->from + 1;
    ++counters.gaps;
  }
  FeedBars::Out out;
  const Time at = record.at;
  at_ = record.offset;
  try {
    const Message message = message_of(record);
    bars_.take(message, at, out);
    quotes_.take(message, at);
  } catch (const StoredError& error) {
    ++counters.damaged;
    spdlog::error("feed {}: record {}: {}", setting_.feed, record.offset, error.what());
  }
  {
    std::lock_guard lock(mutex_);
    status_.offset = record.offset;
    status_.at = at;
    status_.counters = counters;
  }
  received_at_ = at;
  deliver(out, at);
  show_steps(at);
}

void FeedFollower::deliver(const FeedBars::Out& out, Time received_at) {
  for (const boundary::Refusal& refusal : out.refused) node_.refuse(refusal);
  if (live_clock_) node_.see(out.marks, out.tops);   // on a clock of bars, prices between bars would be of the future
  for (const BarObserved& bar : out.bars) steps_->add(bar, at_, received_at);
  if (!out.bars.empty()) active_at_ = wall_clock();
}

void FeedFollower::show_steps(Time now) {
  while (auto step = steps_->next(now)) {
    step->quotes = quotes_.of(step->bars);
    const BarObserved& first = step->bars.front();
    const bool is_missed = live_clock_ && node_.time().now() - first.closed_at >= first.closed_at - first.opened_at;
    if (is_missed) set_backlog(true);
    const auto outcome = pause(0) ? std::nullopt : show(*step);
    if (!outcome) return;
    if (!is_missed) set_backlog(false);
    active_at_ = wall_clock();
    if (!outcome->accepted) {
      ++bars_.counters().without_price;
      spdlog::warn("feed {}: skipped a bar of {}: {}", setting_.feed, step->bars.size() == 1 ? first.product.text() : "a product",
                   outcome->refusal);
      if (step->bars.size() == 1) continue;
    }
    shown_at_ = step->record;
    const std::int64_t delay = (live_clock_ ? node_.time().now() : received_at_) - first.closed_at;
    std::lock_guard lock(mutex_);
    status_.counters = bars_.counters();
    for (const BarObserved& bar : step->bars) {
      shown_[bar.product] = bar.closed_at;
      BarDelay& of = status_.delays[bar.product];
      of.closed_at = bar.closed_at;
      of.last_ns = delay;
      of.longest_ns = std::max(of.longest_ns, delay);
      ++of.bars;
      of.within_5s += delay <= final_within_ns;
    }
  }
}

// Strategies send only the net result of a backlog.
void FeedFollower::set_backlog(bool backlog) {
  if (std::exchange(backlog_, backlog) == backlog) return;
  if (backlog) node_.tape().begin_backlog();
  else node_.tape().end_backlog();
}

// What cannot be is refused for good, everything else is offered again. Nothing where it was told to stop before.
std::optional<Outcome> FeedFollower::show(const FeedStep& step) {
  for (;;) {
    const Outcome outcome = outlet_.show(step, steps_->products());
    if (outcome.accepted || is_permanent_refusal(outcome.code)) return outcome;
    if (bars_.counters().refused++ == 0)
      spdlog::warn("feed {}: the node refused a bar, retrying: {}", setting_.feed, outcome.refusal);
    if (pause(offer_again_ms)) return std::nullopt;
  }
}

FeedFollowers follow_feeds(AccountNode& node) {
  FeedFollowers feeds;
  for (const FeedSetting& setting : node.profile().feeds) feeds.push_back(std::make_unique<FeedFollower>(node, setting));
  return feeds;
}

}  // namespace tally
