// The headers that nearly every test includes, compiled once. Tests still include what they use.
#pragma once

#include <rapidcheck.h>

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>
#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <future>
#include <iostream>
#include <random>

#include "messages/json_codec.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
