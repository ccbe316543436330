// The console's static files, which are embedded in the executable.
#pragma once

#include <optional>
#include <string>

#include "app/gateway/http/http_server.hpp"

namespace tally {

// Serves "/", "/index.html", "/page.js" and "/page.css". Returns nullopt for any other path.
std::optional<HttpAnswer> page_file(const std::string& path);

}  // namespace tally
