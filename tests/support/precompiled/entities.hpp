// The headers that most tests of entities include, compiled once. Tests still include what they use.
#pragma once

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/programs.hpp"
#include "actors/topology.hpp"
#include "messages/stored_codec.hpp"
#include "tests/support/precompiled/messages.hpp"
