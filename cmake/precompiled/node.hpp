// The headers that nearly every unit of node/, gateway/ and app/ includes, compiled once in a unity build. Sources still include
// what they use.
#pragma once

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <future>
#include <sstream>

#include "messages/entry.hpp"
#include "node/config/profile.hpp"

// The shared library of fmt 9 exports its formatter, but the headers do not declare that, so each unit would compile it again.
#if FMT_VERSION / 10000 == 9 && defined(FMT_SHARED)
extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view, fmt::format_args,
                                                   fmt::detail::locale_ref);
#endif
