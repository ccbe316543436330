// The page, as it was bundled into this program.
#pragma once

#include <optional>
#include <string>

#include "app/gateway/http/http_server.hpp"

namespace tally {

// "/", "/page.js", "/page.css"; nothing where there is no such file.
std::optional<HttpAnswer> page_file(const std::string& path);

}  // namespace tally
