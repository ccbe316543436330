// The headers that most tests of a node include, compiled once. Tests still include what they use.
#pragma once

#include "tools/cmake/precompiled/node.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/precompiled/entities.hpp"
