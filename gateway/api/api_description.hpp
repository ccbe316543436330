// Descriptions of the API, generated from the tables of reads and actions: OpenAPI 3.1, TypeScript types for the console, and the
// Markdown reference page.
#pragma once

#include <boost/json/object.hpp>
#include <string>

namespace tally {

boost::json::object openapi();
std::string typescript_of_api();
std::string markdown_of_api();

}  // namespace tally
