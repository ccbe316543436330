// Writes statements as text, CSV and HTML files, with one folder for each investor.
#include "node/views/statements/statement_folder.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <deque>

#include "files/staged_file.hpp"
#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/closing.hpp"
#include "persistence/atomic_file.hpp"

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

// Commits its files in batches, because an account may have 100,000 investors.
class StatementFolder {
 public:
  explicit StatementFolder(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Returns the path of the files without their extension.
  std::string add_statement(const PeriodStatement& statement, const std::string& name) {
    namespace fs = std::filesystem;
    const fs::path investor_folder = folder_ / investor_folder_name(statement.investor.text());
    if (create_durable_directories(folder_)) fs::permissions(folder_, fs::perms::owner_all);
    if (fs::create_directory(investor_folder)) fs::permissions(investor_folder, fs::perms::owner_all);
    std::string stem = investor_folder / name;
    add_file(stem + ".txt", statement_file(statement, StatementFormat::text));
    add_file(stem + ".csv", statement_file(statement, StatementFormat::csv));
    add_file(stem + ".html", statement_file(statement, StatementFormat::html));
    return stem;
  }

  void add_file(const std::filesystem::path& path, std::string_view bytes) {
    if (staged_.size() == batch_size) commit();
    StagedFile& file = staged_.emplace_back(path);
    file.stream() << bytes;
    file.finish();
  }

  void commit() {
    if (staged_.empty()) return;
    std::vector<StagedFile*> files;
    files.reserve(staged_.size());
    for (StagedFile& file : staged_) files.push_back(&file);
    StagedFile::commit_all(files);
    sync_directory(folder_);  // for the investors' folders
    staged_.clear();
  }

 private:
  static constexpr std::size_t batch_size = 4'000;

  std::filesystem::path folder_;
  std::deque<StagedFile> staged_;
};

}  // namespace

std::size_t write_statements(const ReportSource& source, std::string_view period, const std::filesystem::path& folder) {
  const bool closed = std::ranges::any_of(closed_periods(*source.journal, source.account),
                                          [&](const PeriodClosed& one) { return one.seal.period == period; });
  std::size_t count = 0;
  try {
    StatementFolder files(folder);
    if (closed)
      for_each_sealed_statement(source, period, [&](const PeriodStatement& statement, const StatementProof& proof) {
        files.add_file(files.add_statement(statement, statement.period) + ".proof.json",
                       boost::json::serialize(state_json(proof)) + '\n');
        if (count++ == 0) files.add_file(folder / "verify_statement.py", statement_verifier());
      });
    else
      for_each_statement(source, period, [&](const PeriodStatement& statement) {
        files.add_statement(statement, statement.period);
        ++count;
      });
    files.commit();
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
    StatementFolder files(folder);
    std::string stem =
        files.add_statement(statement, later_payout != 0 ? "supplement-" + std::to_string(later_payout)
                                                         : "final-" + Zone(statement.time_zone).date(statement.to.ns));
    files.commit();
    return stem;
  } catch (const std::system_error& error) {
    throw Failure("cannot write the final statement to " + folder.string() + ": " + error.code().message() +
                  ". Print it with `tally statement " + std::string(investor.text()) + " --period " + statement.period + '`');
  }
}

}  // namespace tally
