// Tests of comparing a broker's statement with an account's books. A "fact" is a corporate action or a payment that is not a
// trade.
#include "files/statements/comparison.hpp"

#include <fstream>

#include "files/time_text.hpp"
#include "tests/lib/broker_statements/statement_texts.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

BrokerStatement year_statement() {
  const TemporaryDirectory directory;
  std::ofstream(directory.path() / "statement.csv") << activity_year;
  return read_statement_or_fills(directory.path() / "statement.csv");
}

// The account with the statement's trades and final balances, and without facts.
ComparedBooks year_books(const char* name = "ACME") {
  const ProductId product(name);
  ComparedBooks books{"USD", Money::parse("0.01"), {}, {{product, Quantity::whole(150)}}, {{"USD", Money::parse("4134.5")}}, {},
                      {}};
  books.products[product].lot = Quantity::whole(1);
  books.trades[product].add(Quantity::whole(20), Money::whole(8000), Money::whole(1));
  books.trades[product].add(Quantity::whole(-50), Money::whole(-2100), Money::whole(1));
  return books;
}

std::string fact_statuses(const StatementComparison& comparison) {
  std::string text;
  for (const ComparedFact& row : comparison.facts) text += std::string(boost::describe::enum_to_string(row.status, "")) + ' ';
  return text;
}

}  // namespace

TEST_CASE("A statement's facts are missing until they are booked") {
  const BrokerStatement statement = year_statement();
  ComparedBooks books = year_books();
  const StatementComparison first = compare_statement(statement, books);
  REQUIRE(fact_statuses(first) == "missing missing missing ");
  CHECK(first.differences() == 3);
  const AccountFact &split = first.facts[0].fact, &dividend = first.facts[1].fact, &interest = first.facts[2].fact;
  CHECK(iso_date(split.effective_at) == "2023-03-16");
  CHECK(split.new_shares == 10);
  CHECK(split.broker_position == Quantity::whole(200));
  CHECK(iso_date(dividend.effective_at) == "2023-06-09");
  CHECK(dividend.per_unit == Money::parse("0.25"));
  CHECK(dividend.broker_tax == Money::parse("7.5"));
  CHECK(iso_date(interest.period_from.value()) == "2023-07-01");
  for (const ComparedFact& row : first.facts) books.facts.push_back({row.fact});
  CHECK(compare_statement(statement, books).differences() == 0);
}

TEST_CASE("A fact that the account already has is confirmed or reported, and never booked again") {
  const BrokerStatement statement = year_statement();
  ComparedBooks books = year_books();
  for (const ComparedFact& row : compare_statement(statement, books).facts) books.facts.push_back({row.fact});
  books.facts[0].fact.new_shares = 5;
  books.facts[1].fact.broker_amount.reset();
  books.facts[1].fact.effective_at = time_of_iso("2023-06-09T04:00:00Z");
  books.facts[2].reversed = true;
  books.facts.push_back({{FactKind::account_charge, time_of_iso("2023-09-01T00:00:00Z")}, false, Money::whole(-3)});
  const StatementComparison comparison = compare_statement(statement, books);
  REQUIRE(fact_statuses(comparison) == "differs unconfirmed reversed not_in_statement ");
  CHECK(comparison.facts[1].fact.effective_at == books.facts[1].fact.effective_at);
  CHECK(comparison.facts[1].fact.broker_amount == Money::whole(50));
}

TEST_CASE("Positions, cash and trades that differ are listed, and a symbol can be mapped") {
  const BrokerStatement statement = year_statement();
  ComparedBooks books = year_books("OTHER");
  CHECK(fact_statuses(compare_statement(statement, books)) == "unknown_product unknown_product missing ");
  const ProductId product("OTHER");
  books.positions[product] = Quantity::whole(140);
  books.cash["USD"] += Money::parse("0.01");
  books.trades[product].sold = Quantity::whole(60);
  std::string differences;
  for (const ComparedAmount& row : compare_statement(statement, books, {{"ACME", product}}).amounts)
    if (!row.agrees) differences += row.item + ' ' + row.difference + "; ";
  CHECK(differences == "sold -10; position 10; cash -0.01; ");
}
