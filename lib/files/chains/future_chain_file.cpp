#include "files/chains/future_chain_file.hpp"

#include <algorithm>
#include <map>

#include "market/calendar/zone.hpp"
#include "market/instrument_resolver/expiry.hpp"
#include "files/chains/chain_cells.hpp"

namespace tally {

using namespace instruments;

Day last_day_of(std::string_view expiry) {
  const bool month = expiry.size() == 6 && std::all_of(expiry.begin(), expiry.end(), [](char c) { return c >= '0' && c <= '9'; });
  if (!month) return day_of(expiry);
  return third_friday(day_of(std::string(expiry.substr(0, 4)) + "-" + std::string(expiry.substr(4)) + "-01"));
}

namespace {

// Calls see(day, row) for every row whose day is wanted.
template <class Wanted, class See>
void read_rows(const std::filesystem::path& file, const TableOptions& words, Wanted wanted, See see) {
  TableFile rows(file, chain_table, words);
  const std::size_t date = rows.required_column("file_date"), expiry = rows.required_column("expiry");
  const std::size_t close = rows.required_column("close"), volume = rows.required_column("volume");
  const std::size_t open_interest = rows.required_column("open_interest");
  while (rows.next()) {
    const Day day = rows.day_of(date);
    if (!wanted(day)) continue;
    FutureRow row;
    try {
      row.expiry = last_day_of(rows.cell(expiry));
    } catch (const ZoneError& error) {
      rows.fail(InputProblem::no_time, std::string("expiry: ") + error.what());
    }
    row.price = rows.number_if<Price>(close);
    row.volume = rows.number_if<Quantity>(volume);
    row.open_interest = rows.number_if<Quantity>(open_interest);
    see(day, row);
  }
}

}  // namespace

FutureChain read_future_chain(const std::filesystem::path& file, const std::string& underlying, Day today,
                              const TableOptions& words) {
  FutureChain chain{underlying, today, {}};
  read_rows(file, words, [&](Day day) { return day == today; }, [&](Day, const FutureRow& row) { chain.rows.push_back(row); });
  return chain;
}

std::vector<FutureChain> read_future_chains(const std::filesystem::path& file, const std::string& underlying,
                                            const TableOptions& words) {
  std::map<Day, FutureChain> chains;
  read_rows(file, words, [](Day) { return true; }, [&](Day day, const FutureRow& row) {
    chains.try_emplace(day, FutureChain{underlying, day, {}}).first->second.rows.push_back(row);
  });
  std::vector<FutureChain> all;
  for (auto& [day, chain] : chains) all.push_back(std::move(chain));
  return all;
}

}  // namespace tally
