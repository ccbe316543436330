// An HTTP error response in the format of RFC 9457 (Problem Details). It is the API's counterpart of the CLI's exit codes.
#pragma once

#include <boost/json/object.hpp>
#include <exception>
#include <string>

#include "app/gateway/http/http_server.hpp"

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

  boost::json::object json() const;
  HttpAnswer answer() const;
};

Problem problem_of(const std::exception& error);

}  // namespace tally
