// The headers that most units of node/ and app/ include, compiled once in a unity build. Sources still include
// what they use.
#pragma once

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <future>
#include <iostream>
#include <numeric>
#include <sstream>
#include <thread>

#include "actors/broker_session/broker_session.hpp"
#include "actors/investor/investor.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/programs.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/rules/payments/recent_deposits.hpp"
#include "actors/rules/tables/lot_ledger.hpp"
#include "actors/rules/tables/rows.hpp"
#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/draft.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "messages/json_codec.hpp"
#include "node/account/account_node.hpp"
#include "node/config/profile.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/health.hpp"
#include "node/core/trade_origins.hpp"
#include "node/core/worker.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/storage/starting_point.hpp"
#include "node/strategies/strategy_file.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/venue_protocol.hpp"
#include "node/views/statement.hpp"
#include "strategy/engine/strategy.hpp"

// The shared library of fmt 9 exports its formatter, but the headers do not declare that, so each unit would compile it again.
#if FMT_VERSION / 10000 == 9 && defined(FMT_SHARED)
extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view, fmt::format_args,
                                                   fmt::detail::locale_ref);
#endif
