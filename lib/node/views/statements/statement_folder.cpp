// Writes statements as text, CSV and HTML files, with one folder for each investor.
#include "node/views/statements/statement_folder.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "files/staged_file.hpp"
#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/closing.hpp"

namespace tally {
namespace {

// Percent-encodes the id, because it may contain a slash or be "..".
std::string investor_folder_name(std::string_view id) {
  std::string name;
  for (const char c : id) {
    const bool reserved = std::string_view(R"(/\:%*?"<>|)").find(c) != std::string_view::npos || (c == '.' && name.empty());
    name += reserved ? '%' + to_hex(std::as_bytes(std::span(&c, 1))) : std::string(1, c);
  }
  return name;
}

void create_private_folder(const std::filesystem::path& folder) {
  if (std::filesystem::create_directories(folder)) std::filesystem::permissions(folder, std::filesystem::perms::owner_all);
}

void write_whole_file(const std::filesystem::path& path, std::string_view bytes) {
  StagedFile file(path);
  file.stream() << bytes;
  file.finish();
  file.commit();
}

// Returns the path of the files without their extension.
std::string write_investor_files(const std::filesystem::path& folder, const PeriodStatement& statement, const std::string& name) {
  const std::filesystem::path investor_folder = folder / investor_folder_name(statement.investor.text());
  create_private_folder(folder);
  create_private_folder(investor_folder);
  std::string stem = investor_folder / name;
  write_whole_file(stem + ".txt", statement_file(statement, StatementFormat::text));
  write_whole_file(stem + ".csv", statement_file(statement, StatementFormat::csv));
  write_whole_file(stem + ".html", statement_file(statement, StatementFormat::html));
  return stem;
}

}  // namespace

std::size_t write_statements(const ReportSource& source, std::string_view period, const std::filesystem::path& folder) {
  const bool closed = std::ranges::any_of(closed_periods(*source.journal, source.account),
                                          [&](const PeriodClosed& one) { return one.seal.period == period; });
  std::size_t count = 0;
  try {
    if (!closed) {
      for_each_statement(source, period, [&](const PeriodStatement& statement) {
        write_investor_files(folder, statement, statement.period);
        ++count;
      });
      return count;
    }
    for_each_sealed_statement(source, period, [&](const PeriodStatement& statement, const StatementProof& proof) {
      write_whole_file(write_investor_files(folder, statement, statement.period) + ".proof.json",
                       boost::json::serialize(state_json(proof)) + '\n');
      if (count++ == 0) write_whole_file(folder / "verify_statement.py", statement_verifier());
    });
  } catch (const std::system_error& error) {
    throw Failure("cannot write the statements to " + folder.string() + ": " + error.code().message() +
                  ". Choose another folder, and run `tally period export` again");
  }
  return count;
}

std::string write_final_statement(const ReportSource& source, InvestorId investor, std::string_view period,
                                  const std::filesystem::path& folder, std::uint64_t later_payout) {
  const PeriodStatement statement = period_statement(source, investor, period);
  try {
    return write_investor_files(folder, statement,
                                later_payout != 0 ? "supplement-" + std::to_string(later_payout)
                                                  : "final-" + Zone(statement.time_zone).date(statement.to.ns));
  } catch (const std::system_error& error) {
    throw Failure("cannot write the final statement to " + folder.string() + ": " + error.code().message() +
                  ". Print it with `tally statement " + std::string(investor.text()) + " --period " + statement.period + '`');
  }
}

}  // namespace tally
