// Descriptions of the API, generated from the tables of reads and actions: OpenAPI 3.1, TypeScript types for the console, and the
// Markdown reference page.
#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <string>

#include "app/gateway/wire/api_type.hpp"

namespace tally {

// Every struct and enumeration that a request or response contains, by name.
std::map<std::string, api::TypePtr> named_api_types();

boost::json::object openapi();
std::string typescript_of_api();
std::string markdown_of_api();

}  // namespace tally
