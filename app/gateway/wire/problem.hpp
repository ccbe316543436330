// Why something that was asked over HTTP did not happen, as RFC 9457 has it: what a command line tells by its exit code.
#pragma once

#include <boost/json/object.hpp>
#include <exception>
#include <string>

#include "app/gateway/http/http_server.hpp"

namespace tally {

struct Problem {
  int status = 500;
  std::string title;
  std::string detail;  // cause and mend, in one sentence
  std::string rule{};  // that denied it
  std::string kind{};  // "unknown": nobody knows whether it was done, the same key makes asking again safe; "again": a moment
                       // later it may go
  int retry_after_s = 0;

  boost::json::object json() const;
  HttpAnswer answer() const;
};

Problem problem_of(const std::exception& error);

}  // namespace tally
