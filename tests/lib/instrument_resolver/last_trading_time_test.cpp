// An option expires at its last trading time, not at midnight.
#include "tests/lib/instrument_resolver/chains.hpp"

using namespace tally;
using namespace tally::instruments;
using namespace tally::instruments::test;

TEST_CASE("From the last trading time of its last day, an option is no longer selected") {
  OptionChain option_chain = chain();
  OptionRule option_rule = rule("atm");
  option_rule.last_trading_time = option_chain.at;
  CHECK(answer(option_chain, option_rule) == "ABC-2014-06-21-C-100");  // an earlier day
  option_chain.today = june - 1;                                       // the Friday before a Saturday expiry
  CHECK(resolve(option_chain, option_rule).evidence.expiry == july);
  option_rule.last_trading_time = option_chain.at + 1;
  CHECK(resolve(option_chain, option_rule).evidence.expiry == june);
}
