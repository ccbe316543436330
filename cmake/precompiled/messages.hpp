// The headers that nearly every unit below node/ includes, compiled once in a unity build. Sources still include what they use.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "messages/entry.hpp"
