// The headers that nearly every unit below node/ includes, compiled once in a unity build. Sources still include what they use.
#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <functional>
#include <mutex>
#include <unordered_map>

#include "messages/json_codec.hpp"
#include "messages/stored_codec.hpp"
