// Declarations of the fuzz targets in targets/. Each check_*() function parses one input and returns whether it was accepted, and
// each *_samples() function returns seed inputs. Each source file describes its input format. A target adds checksums,
// compression and base64 itself, so that a damaged input reaches the parser behind them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tally::fuzz {

bool check_adapter_lines(std::string_view input);

bool check_broker_statement(std::string_view input);
bool check_facts(std::string_view input);
bool check_signals(std::string_view input);
bool check_opening_balances(std::string_view input);
bool check_deposits(std::string_view input);

bool check_workbook_file(std::string_view input);
bool check_workbook_parts(std::string_view input);

bool check_plan_file(std::string_view input);
bool check_webhook(std::string_view input);

bool check_invitation(std::string_view input);
std::vector<std::string> invitation_samples();

bool check_bundle(std::string_view input);
std::vector<std::string> bundle_samples();

bool check_checkpoint(std::string_view input);
std::vector<std::string> checkpoint_samples();

bool check_bar_archive(std::string_view input);
std::vector<std::string> bar_archive_samples();

}  // namespace tally::fuzz
