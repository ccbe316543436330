// All statements of a period as files, with one folder for each investor.
#pragma once

#include <filesystem>

#include "node/views/statements/reports.hpp"

namespace tally {

// Writes FOLDER/INVESTOR/PERIOD.txt, .csv and .html. A closed period also gets PERIOD.proof.json there, and verify_statement.py
// in `folder`. Only the owner can read new folders. Returns the number of investors. Throws Failure if a file cannot be written.
std::size_t write_statements(const ReportSource& source, std::string_view period, const std::filesystem::path& folder);

// Writes FOLDER/INVESTOR/final-DATE.txt, .csv and .html, and returns that path without an extension. With the number of a later
// payout's transfer, the name is supplement-NUMBER.
std::string write_final_statement(const ReportSource& source, InvestorId investor, std::string_view period,
                                  const std::filesystem::path& folder, std::uint64_t later_payout = 0);

}  // namespace tally
