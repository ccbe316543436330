// An HTTP error response in the format of RFC 9457 (Problem Details). It is the API's counterpart of the CLI's exit codes.
#pragma once

#include <boost/json/object.hpp>
#include <exception>
#include <string>

#include "app/gateway/http/http_server.hpp"
#include "app/gateway/wire/notice.hpp"
#include "files/tables/table_reading.hpp"
#include "node/core/failure.hpp"

namespace tally {

struct Problem {
  int status = 500;
  std::string title;
  std::string detail;  // the cause and the remedy
  std::string rule{};  // the code of the rule that denied the request
  // A retry hint. "unknown" means that the request may or may not have taken effect, and a retry with the same idempotency key is
  // safe. "again" means that the failure is temporary.
  std::string kind{};
  int retry_after_s = 0;
  std::optional<Notice> notice{};  // by default, `detail` as an investor may read it
  std::vector<TableQuestion> questions{};

  boost::json::object json() const;
  HttpAnswer answer() const;
};

// A bad request that the caller can repeat with one of several answers.
struct OpenQuestion : BadRequest {
  OpenQuestion(const std::string& question, std::vector<SuggestedAction> choices, std::vector<TableQuestion> about_table = {})
      : BadRequest(question), answers(std::move(choices)), questions(std::move(about_table)) {}
  std::vector<SuggestedAction> answers;
  std::vector<TableQuestion> questions;
};

Problem problem_of(const std::exception& error);
// Adds the notice, and removes any command from `detail` unless the reader has a terminal.
void word_for_reader(Problem& problem, const std::exception& error, const NoticeWriter& writer, const Principal& who);

}  // namespace tally
