// The API described three ways from its two tables (reads and actions): OpenAPI 3.1 for programs, TypeScript for the page, a
// table for people.
#pragma once

#include <boost/json/object.hpp>
#include <string>

namespace tally {

boost::json::object openapi();
std::string typescript_of_api();
std::string markdown_of_api();

}  // namespace tally
