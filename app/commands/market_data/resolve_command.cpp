// tally resolve: from an underlying and a rule to one option or future, with the evidence. Needs no account.
#include <boost/json.hpp>
#include <iostream>

#include "app/noun_count.hpp"
#include "market/calendar/local_time.hpp"
#include "market/instrument_resolver/facts.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/table_options.hpp"
#include "app/commands/market_data/tape_options.hpp"
#include "files/chains/contract_options.hpp"
#include "files/chains/future_chain_file.hpp"
#include "files/chains/holiday_file.hpp"
#include "files/chains/option_chain_files.hpp"
#include "files/tables/written_time.hpp"
#include "files/text_lines.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace instruments;

struct ResolveAsked {
  std::string underlying, at, zone = "America/New_York", holidays, market = "Equity-usa-[*]";
  OptionChainFiles files;
  std::string futures;
  std::string tape;
  std::string last_trading_time = "16:00";
  ContractOptions words;
};

// What a text of the command line says, or the option that it is wrong in.
template <class Read>
auto read(const char* option, Read reading) {
  try {
    return reading();
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string(option) + ": " + error.what());
  } catch (const std::runtime_error& error) {
    throw CommandFailed(exit_usage, std::string(option) + ": " + error.what());
  }
}

Zone zone_of(const ResolveAsked& asked) {
  return read("--zone", [&] { return Zone(asked.zone); });
}

// A date alone is the beginning of its day.
Time moment_of(const ResolveAsked& asked, const Zone& zone) {
  return read("--at", [&] {
    return asked.at.find('T') == std::string::npos ? Time{zone.start_of(day_of(asked.at))} : time_of_iso(asked.at);
  });
}

Time last_trading_time_of(const ResolveAsked& asked, const Zone& zone, Time at) {
  const std::string& text = asked.last_trading_time;
  const auto time = text.find(':') == std::string::npos ? std::nullopt : written_time(text);
  if (!time || time->day || !time->of_day || time->east_ns || !time->zone.empty())
    throw CommandFailed(exit_usage, "--last-trading-time: '" + text + "' is not a time of day. Use a value such as 16:15");
  return {instants_of(zone, zone.day_number(at.ns) * ns_per_day + *time->of_day).earlier_ns};
}

Holidays holidays_of(const ResolveAsked& asked) {
  return asked.holidays.empty() ? Holidays() : read_holidays(asked.holidays, asked.market, asked.files.words);
}

[[noreturn]] void refuse(const std::string& why) { throw CommandFailed(exit_usage, why); }

// The rule, or the option that it is wrong in.
template <class Read>
auto ruled(Read rule) {
  try {
    return rule();
  } catch (const ContractWordError& error) {
    refuse("--" + error.word + ": " + error.what());
  }
}

// ---- evidence

template <class T, class Show>
json::value shown_if(const std::optional<T>& value, Show show) {
  return value ? json::value(show(*value)) : json::value();
}
template <class D>
json::value shown_if(const std::optional<D>& decimal) {
  return shown_if(decimal, [](const D& known) { return known.text(); });
}
template <class D>
std::string cell(const std::optional<D>& decimal) {
  return decimal ? decimal->text() : "-";
}

json::array ids_of(const std::vector<Rejected>& failed) {
  json::array ids;
  for (const Rejected one : failed) ids.emplace_back(id_of(one));
  return ids;
}
std::string list_of(const std::vector<Rejected>& failed) {
  std::string list;
  for (const Rejected one : failed) list += (list.empty() ? "" : " ") + std::string(id_of(one));
  return list;
}

json::object outcome(std::string_view underlying, const std::optional<Rejected>& rejected, const std::string& reason) {
  return {{"underlying", underlying},
          {"resolved", !rejected},
          {"rule_id", shown_if(rejected, [](Rejected why) { return id_of(why); })},
          {"reason", reason}};
}

// Says on standard error that nothing was chosen, once all the rest is printed.
void finish(const std::optional<Rejected>& rejected, const std::string& reason) {
  if (rejected) throw CommandFailed(exit_denied, "rejected " + std::string(id_of(*rejected)) + ": " + reason);
}

// The answer as a fact on a tape: instrument.resolved or instrument.rejected, behind the chain that it was decided from.
void record_answer(const ResolveAsked& asked, Time at, const std::optional<Message>& chain,
                   const std::function<Answer(const std::optional<TapePlace>&)>& answer) {
  if (asked.tape.empty()) return;
  with_tape([&] {
    TapeWriter tape(asked.tape);
    print_opening(tape.opening());
    const auto append = [&](const Message& message) {
      const auto offset = tape.append(message, at);
      if (!offset)
        throw CommandFailed(exit_refused,
                            "cannot write to the tape: free disk space is below the reserve. Free some space and try again");
      return *offset;
    };
    std::optional<TapePlace> place;
    if (chain) place = TapePlace{std::filesystem::path(asked.tape).filename().string(), append(*chain)};
    std::visit([&](const auto& fact) { append(fact); }, answer(place));
    tape.close();
    check_disk(tape);
  });
}

// ---- options

json::object shown(const OptionChain& chain, const Considered& item) {
  const OptionRow& row = item.row;
  return {{"instrument", name_of(chain, row)},
          {"expiry", date_text(row.expiry)},
          {"days", row.expiry - chain.today},
          {"right", row.right == Right::call ? "call" : "put"},
          {"strike", row.strike.text()},
          {"rank", item.rank},
          {"bid", shown_if(row.bid)},
          {"ask", shown_if(row.ask)},
          {"quoted_at", shown_if(row.quoted_at, exact_iso_time)},
          {"open_interest", shown_if(row.open_interest)},
          {"volume", shown_if(row.volume)},
          {"delta", shown_if(row.greeks.delta)},
          {"failed", ids_of(item.failed)}};
}

json::object shown(const OptionChain& chain, const OptionResolution& resolution) {
  const OptionEvidence& seen = resolution.evidence;
  json::array expiries, considered;
  for (const Day expiry : seen.expiries) expiries.emplace_back(date_text(expiry));
  for (const Considered& item : seen.considered) considered.push_back(shown(chain, item));
  json::object out = outcome(chain.underlying.text(), resolution.rejected, resolution.reason);
  out["instrument"] = shown_if(resolution.chosen, [&](const Considered& item) { return shown(chain, item); });
  out["evidence"] = {{"at", exact_iso_time(chain.at)},
                     {"today", date_text(chain.today)},
                     {"underlying_price", shown_if(chain.underlying_price)},
                     {"underlying_at", chain.underlying_price ? json::value(exact_iso_time(chain.underlying_at)) : json::value()},
                     {"contracts", seen.contracts},
                     {"quoted", seen.quoted},
                     {"expiries", std::move(expiries)},
                     {"expiry", shown_if(seen.expiry, date_text)},
                     {"at_the_money", shown_if(seen.at_the_money)},
                     {"considered", std::move(considered)}};
  return out;
}

void print_table(const OptionChain& chain, const OptionResolution& resolution) {
  const OptionEvidence& seen = resolution.evidence;
  std::cout << chain.underlying.text() << " at " << exact_iso_time(chain.at) << ": " << cell(chain.underlying_price);
  if (chain.underlying_price) std::cout << " as of " << exact_iso_time(chain.underlying_at);
  std::cout << ", " << noun_count(seen.contracts, "contract") << ", " << noun_count(seen.expiries.size(), "expiry", "expiries")
            << ", " << seen.quoted << " quoted\n";
  if (seen.expiry)
    std::cout << "expiry " << date_text(*seen.expiry) << ", at-the-money strike " << cell(seen.at_the_money) << '\n';
  if (!seen.considered.empty()) {
    Table table({{""}, {"RANK", true}, {"STRIKE", true}, {"BID", true}, {"ASK", true}, {"OPEN INTEREST", true},
                 {"VOLUME", true}, {"DELTA", true}, {"FAILED"}});
    for (const Considered& item : seen.considered) {
      const bool chosen = resolution.chosen && resolution.chosen->row.strike == item.row.strike;
      table.row({chosen ? "*" : "", std::to_string(item.rank), item.row.strike.text(), cell(item.row.bid), cell(item.row.ask),
                 cell(item.row.open_interest), cell(item.row.volume), cell(item.row.greeks.delta), list_of(item.failed)});
    }
    table.print(std::cout, on_terminal());
  }
  if (resolution.chosen) std::cout << resolution.reason << '\n';
}

void check_files(const ResolveAsked& asked, bool universe) {
  const ContractOptions& words = asked.words;
  if (words.right.empty()) refuse("--right is required: call or put");
  if (asked.files.underlying.empty()) refuse("--underlying-bars is required: selecting an option needs the underlying price");
  const bool quotes_matter = !words.spread_max.empty() || words.quote_age_s_max >= 0 || !words.quoted_min.empty();
  if (universe && quotes_matter)
    refuse("--max-spread, --max-quote-age and --min-quoted cannot be used with a universe file, which has no quotes");
  if (universe && !(asked.files.open_interest.empty() && asked.files.trades.empty()))
    refuse("--open-interest and --trades cannot be used with a universe file, which already has open interest and volume");
  if (!universe && !words.delta.empty())
    refuse("--delta requires a universe file as --chain, because minute quotes have no greeks");
  if (!universe && !words.open_interest_min.empty() && asked.files.open_interest.empty())
    refuse("--min-open-interest requires --open-interest FILE");
  if (!universe && !words.volume_min.empty() && asked.files.trades.empty()) refuse("--min-volume requires --trades FILE");
  const int given = !words.rank.empty() + !words.strike.empty() + !words.delta.empty();
  if (given != 1) refuse("specify exactly one of --rank, --strike and --delta");
  if (!words.distance_max.empty() && !words.rank.empty()) refuse("--max-distance requires --strike or --delta");
}

void resolve_option(const CommandLine& line, const ResolveAsked& asked) {
  const Zone zone = zone_of(asked);
  const Time at = moment_of(asked, zone);
  const bool universe = is_universe(asked.files);
  check_files(asked, universe);
  OptionRule rule = ruled([&] { return option_rule_of(asked.words, universe); });
  rule.last_trading_time = last_trading_time_of(asked, zone, at);
  const OptionChain chain = universe ? read_universe_chain(asked.files, asked.underlying, at, zone)
                                     : read_minute_chain(asked.files, asked.underlying, at, zone);
  const OptionResolution resolution = resolve(chain, rule, holidays_of(asked));
  record_answer(asked, at, chain,
                [&](const auto& place) { return answer_of(chain, resolution, option_text(asked.words), place); });
  if (line.json) print_json(shown(chain, resolution));
  else print_table(chain, resolution);
  finish(resolution.rejected, resolution.reason);
}

// ---- futures

json::object shown(const FutureChain& chain, const ConsideredFuture& item) {
  return {{"instrument", name_of(chain, item.row)},
          {"expiry", date_text(item.row.expiry)},
          {"days", item.row.expiry - chain.today},
          {"price", shown_if(item.row.price)},
          {"volume", shown_if(item.row.volume)},
          {"open_interest", shown_if(item.row.open_interest)},
          {"failed", ids_of(item.failed)}};
}

void resolve_future(const CommandLine& line, const ResolveAsked& asked) {
  const FutureRule rule = ruled([&] { return future_rule_of(asked.words); });
  const Zone zone = zone_of(asked);
  const FutureChain chain =
      read_future_chain(asked.futures, asked.underlying, zone.day_number(moment_of(asked, zone).ns), asked.files.words);
  const FutureResolution resolution = resolve(chain, rule, holidays_of(asked));
  const Time at = moment_of(asked, zone);
  record_answer(asked, at, {},
                [&](const auto& place) { return answer_of(chain, at, resolution, future_text(asked.words), place); });
  if (line.json) {
    json::array considered;
    for (const ConsideredFuture& item : resolution.considered) considered.push_back(shown(chain, item));
    json::object out = outcome(chain.underlying, resolution.rejected, resolution.reason);
    out["instrument"] = shown_if(resolution.chosen, [&](const ConsideredFuture& item) { return shown(chain, item); });
    out["evidence"] = {{"today", date_text(chain.today)}, {"considered", std::move(considered)}};
    print_json(out);
    return finish(resolution.rejected, resolution.reason);
  }
  Table table({{""}, {"EXPIRY"}, {"DAYS", true}, {"PRICE", true}, {"VOLUME", true}, {"OPEN INTEREST", true}, {"FAILED"}});
  for (const ConsideredFuture& item : resolution.considered) {
    const bool chosen = resolution.chosen && resolution.chosen->row.expiry == item.row.expiry;
    table.row({chosen ? "*" : "", date_text(item.row.expiry), std::to_string(item.row.expiry - chain.today), cell(item.row.price),
               cell(item.row.volume), cell(item.row.open_interest), list_of(item.failed)});
  }
  table.print(std::cout, on_terminal());
  if (resolution.chosen) std::cout << resolution.reason << '\n';
  finish(resolution.rejected, resolution.reason);
}

void resolve_instrument(const CommandLine& line, const ResolveAsked& asked) {
  parsed<ProductId>(asked.underlying, "--underlying");
  if (asked.files.chain.empty() == asked.futures.empty()) refuse("specify exactly one of --chain (options) and --futures");
  try {
    if (asked.futures.empty()) resolve_option(line, asked);
    else resolve_future(line, asked);
  } catch (const TextFileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

void add_option_terms(Command command, ResolveAsked& asked) {
  Command of = command.add_option_group("Option contracts");
  of.add_option("--chain", asked.files.chain,
                "CSV file of one-minute option quotes, or of one option chain per day (plain or gzip)");
  of.add_option("--underlying-bars", asked.files.underlying,
                "Minute bars of the underlying. If --chain has daily chains, pass daily prices with the columns file_date and "
                "close instead");
  of.add_option("--open-interest", asked.files.open_interest, "CSV file of open interest, as published each morning");
  of.add_option("--trades", asked.files.trades, "CSV file of minute option trades, required by --min-volume");
  of.add_option("--right", asked.words.right, "Option type: call or put").one_of({"call", "put"});
  of.add_option("--rank", asked.words.rank,
                "Select by moneyness: atm (at the money), otm:N (N strikes out of the money) or itm:N (N strikes in the money). "
                "Append +, as in otm:1+, to move further out of the money until a contract passes the filters");
  of.add_option("--strike", asked.words.strike, "Select the listed strike closest to this price");
  of.add_option("--delta", asked.words.delta, "Select the contract with the closest absolute delta, e.g. 0.30 (also for puts)");
  of.add_option("--max-distance", asked.words.distance_max, "Maximum difference between the selected contract's strike or delta "
                "and the requested --strike or --delta");
  of.add_option("--expiry", asked.words.expiry,
                "Comma-separated rules that select the expiry: nearest, monthly, weekly, on:DATE, min-days:N (at least N days "
                "ahead) or roll:N (switch to the next expiry N days before the current one)");
  of.add_option("--last-trading-time", asked.last_trading_time,
                "Time of day in --zone at which an option stops trading on its last day (default: 16:00)");
  of.add_option("--max-spread", asked.words.spread_max, "Maximum spread as (ask - bid) / mid, e.g. 0.10");
  of.add_option("--max-quote-age", asked.words.quote_age_s_max, "Maximum age of a quote, in seconds").not_negative();
  of.add_option("--max-underlying-age", asked.words.underlying_age_s_max,
                "Maximum age of the underlying price, in seconds (default: 300, or one day for daily option chains)")
      .not_negative();
  of.add_flag("--one-sided", asked.words.one_sided, "Accept contracts that have no bid or no ask");
  of.add_option("--expect-expiries", asked.words.expiries, "Treat an option chain with fewer expiries than this as incomplete");
  of.add_option("--min-quoted", asked.words.quoted_min, "Treat an option chain as incomplete if a smaller fraction of its "
      "contracts has a quote today (default: 0.9)");
  of.add_option("--min-greeks", asked.words.greeks_min,
                "With --delta, treat an option chain as incomplete if a smaller fraction of its contracts has a delta (default: "
                    "0.9)");
}

void add_future_terms(Command command, ResolveAsked& asked) {
  Command of = command.add_option_group("Futures contracts");
  of.add_option("--futures", asked.futures, "CSV file that lists the available futures contracts for each day");
  of.add_option("--roll", asked.words.roll,
                "When to roll to the next futures contract: days:N (N days before expiry), or volume or open-interest (when the "
                "next contract has more of it). The default is days:0");
  of.add_option("--held", asked.words.held, "Expiry of the futures contract that you hold now, as YYYYMM or a date. A contract "
      "that expires before the "
                "held one is never selected");
  of.add_option("--behind", asked.words.behind, "Select the Nth futures contract after the front (nearest) contract (default: "
                "0)").not_negative();
}

}  // namespace

void add_resolve_command(Command app, CommandLine& line) {
  Command command = app.add_subcommand(
      "resolve", "Select an option or futures contract by rule and show why (docs/reference/instrument-resolver.md)");
  const auto asked = std::make_shared<ResolveAsked>();
  asked->words.roll = "days:0";
  command.add_option("--underlying", asked->underlying, "Symbol of the underlying, e.g. TWX").required();
  command.add_option("--at", asked->at, "Time or date of the selection, e.g. 2014-06-05T18:00:00Z").required();
  command.add_option("--zone", asked->zone, "Time zone of the exchange (default: America/New_York)");
  command.add_option("--min-open-interest", asked->words.open_interest_min, "Minimum open interest, in contracts");
  command.add_option("--min-volume", asked->words.volume_min, "Minimum volume, in contracts");
  command.add_option("--expect-contracts", asked->words.contracts, "Treat an option chain with fewer contracts than this as "
                     "incomplete");
  command
      .add_option("--ties", asked->words.ties,
                  "Tie-break between two equally close contracts (default: lower, or reject with --delta)")
      .one_of({"lower", "higher", "reject"});
  command.add_option("--holidays", asked->holidays, "CSV file of holidays with the columns market, date and kind");
  command.add_option("--market", asked->market, "Use the rows of the --holidays file that have this value in their market "
      "column (default: Equity-usa-[*])");
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  command.add_option("--tape", asked->tape, "Record the option chain and the selected contract to this tape (a market data "
                     "recording)");
  add_option_terms(command, *asked);
  add_future_terms(command, *asked);
  add_table_options(command, asked->files.words);
  command.example("tally resolve --underlying ES --futures universe.csv --at 2013-12-17 --roll volume");
  command.example(
      "tally resolve --underlying TWX --chain universe.csv --underlying-bars twx.csv --at 2014-06-05 --right call --delta 0.30");
  command.callback([asked, &line] { resolve_instrument(line, *asked); });
}

}  // namespace tally
