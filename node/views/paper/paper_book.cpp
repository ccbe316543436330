#include "node/views/paper/paper_book.hpp"

namespace tally {
namespace {

tables::PaperTradeMatchHistory row_of(const PaperAccount& account, SignalSourceId strategy, const PaperAccount::Closed& closed) {
  const TradeMatch& match = closed.match;
  const bool of_long = match.quantity > Quantity{};
  return {closed.number,
          account.account(),
          strategy,
          closed.product,
          ExecutionId((of_long ? closed.opening_order : closed.closing_order).text()),
          ExecutionId((of_long ? closed.closing_order : closed.opening_order).text()),
          abs(match.quantity),
          of_long ? match.opened : match.closed,
          of_long ? match.closed : match.opened,
          match.realized,
          match.closed_at,
          std::string(paper_run_tag),
          of_long ? match.opening : match.closing,
          of_long ? match.closing : match.opening};
}

}  // namespace

PaperBook::Known PaperBook::known() const {
  Known known{scoreboard_.known(), market_, last_, {}, day_end_};
  for (const auto& [strategy, account] : accounts_) known.accounts.emplace(strategy, account->known());
  return known;
}

void PaperBook::know(Known known) {
  scoreboard_.know(known.records);
  market_ = std::move(known.market);
  last_ = std::move(known.last);
  day_end_ = known.day_end;
  for (auto& [strategy, account] : known.accounts)
    accounts_[strategy] = std::make_unique<PaperAccount>(strategy, settings_, std::move(account));
}

void PaperBook::tell_closed(std::vector<tables::Change>& out) {
  for (const auto& [strategy, account] : accounts_)
    for (const PaperAccount::Closed& closed : account->take_closed())
      out.push_back({tables::Change::What::appended, row_of(*account, strategy, closed)});
}

void PaperBook::pass(Time now, std::vector<tables::Change>& out) {
  if (accounts_.empty()) {   // days count from the first signal on
    day_end_ = zone_.day_end(now.ns);
    return;
  }
  for (; day_end_ <= now.ns; day_end_ = zone_.day_end(day_end_)) {
    std::map<SignalSourceId, PaperClose> closes;
    for (const auto& [strategy, account] : accounts_) {
      closes[strategy] = {account->account(), account->paid_in(), account->equity(), account->fees(), account->fills()};
      scoreboard_.restate(strategy, account->close_day(Time{day_end_}, closes[strategy].equity));
    }
    scoreboard_.close_day(Time{day_end_}, closes, out);
  }
}

void PaperBook::take_venue(const Entry& entry, std::vector<tables::Change>& out) {
  pass(entry.at, out);
  for (const Event& event : entry.events) {
    if (const auto* started = get_if<ShardStarted>(&event.body)) {
      market_.venue_started = *started;
      for (const auto& [strategy, account] : accounts_) account->define(*market_.venue_started, entry.at);
    }
    if (const auto* venue = get_if<VenueConfigured>(&event.body)) {
      market_.venue = *venue;
      for (const auto& [strategy, account] : accounts_) account->define(*venue, entry.at);
    }
    if (const auto* models = get_if<VenueModelsConfigured>(&event.body)) {
      market_.venue_models = *models;
      for (const auto& [strategy, account] : accounts_) account->define(*models, entry.at);
    }
    if (const auto* bar = get_if<BarObserved>(&event.body)) {
      if (const auto last = last_.find(bar->product); last != last_.end() && bar->closed_at < last->second.closed_at) continue;
      last_[bar->product] = *bar;
      for (const auto& [strategy, account] : accounts_) account->show(*bar);
    }
  }
  tell_closed(out);
}

void PaperBook::take_account(const Entry& entry, std::vector<tables::Change>& out) {
  pass(entry.at, out);
  for (const Event& event : entry.events) {
    if (const auto* configured = get_if<AccountConfigured>(&event.body)) market_.account = *configured;
    if (const auto* product = get_if<ProductDefined>(&event.body)) {
      market_.products[product->product] = *product;
      for (const auto& [strategy, account] : accounts_) account->define(*product, entry.at);
    }
    if (const auto* fact = get_if<FactRecorded>(&event.body))
      for (const auto& [strategy, account] : accounts_) account->follow(*fact, entry.at);
    const auto* signal = get_if<SignalReceived>(&event.body);
    if (!signal) continue;
    auto& account = accounts_[signal->source];
    if (!account) {
      account = std::make_unique<PaperAccount>(signal->source, settings_, market_, entry.at);
      for (const auto& [product, bar] : last_) account->show(bar);
    }
    account->signal(*signal, entry.at);
  }
  tell_closed(out);
}

}  // namespace tally
