// Tables of product and weight, as spreadsheets and optimizers save them.
#include "files/plans/plan_table.hpp"

#include "tests/lib/files/report_files.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// The parts, or the line and cause of the error.
std::string plan_table_outcome(const std::string& table, const PlanTableOptions& options = {}) try {
  const TemporaryDirectory directory;
  write_text(directory.path() / "weights", table);
  std::string text;
  for (const PlanPart& part : read_plan_table(directory.path() / "weights", options).parts) {
    text.append(text.empty() ? "" : ", ").append(part.products.at(0).text()).append(" ").append(part.weight.text());
    if (!part.is_held()) text.append(" by ").append(part.source.text());
  }
  return text;
} catch (const InputError& error) {
  return std::to_string(error.line) + ": " + error.cause;
}

using PlanTableCases = std::vector<std::pair<const char*, const char*>>;

}  // namespace

TEST_CASE("A table of weights gives the same plan in every layout") {
  for (const char* table : {
           "product,weight\nSPY,0.6\nAGG,0.4\n",
           "SPY,0.6\nGLD,0.0\nTLT,-1.2e-17\nAGG,4e-01",
           ",0\nSPY,0.6\nAGG,0.4\n",
           "Ticker,0\nSPY,0.6\nAGG,0.4\n",
           ",weights\nSPY,0.6000000000000001\nAGG,0.39999999999999991118216\n",
           ",Name,Symbol,Weight,Target weight\n0,\"Stocks, US\",SPY,70%,60%\n1,Bonds,AGG,30%,40.00%\n",
           "\xEF\xBB\xBFsep=;\r\nDepot, 2026;\r\n;\r\nWertpapier;Gewicht\r\nSPY;60,0 %\r\nAGG;0,400\r\nSumme;100 %\r\n",
           "product,weight\nSPY,60\nAGG,40",
           "SPY,60\nAGG,40\nTotal,100",
           "Ticker,Value,Weight,Target\nSPY,8000,80%,60%\nAGG,2000,20%,40%",
           "Ticker,Current %,Target %,Drift %\nSPY,80,60,20\nAGG,20,40,-20",
           "Wertpapier;Ist-Anteil;Soll-Anteil\nSPY;80;60\nAGG;20;40",
           "Ticker,Weight,Weight %,Weighted return,Type\nSPY,0.6,60,0.05,Closed-end fund\nAGG,0.4,40,0.01,ETF",
           "Ticker,Weight,Target band,New money,Bond type,Type\nSPY,0.6,0.05,0.9,,Distribution\nAGG,0.4,0.05,0.1,Short,",
           "Wertpapier;Kürzel;Anteil\nAktien;SPY;60 %\nAnleihen;AGG;40 %\nKasse;Kasse;0 %",
           "Ticker,Current weight,Plan\nSPY,0.8,0.6\nAGG,0.2,0.4",
           "Ticker,Weight,New weight\nSPY,0.8,0.6\nAGG,0.2,0.4",
           "Ticker,Weight,Current weight,Target price\nSPY,0.6,0.8,70\nAGG,0.4,0.2,30",
           "Ticker,Type,Weight,Allocation,Action\nSPY,ETF,0.6,6000,Sell\nAGG,Bond,0.4,4000,Buy",
           "SPY;0,6\nAGG;0,4\n;1\n",
           "Weight (%)\tTicker\n60\tSPY\n40\tAGG\n",
           "SPY    60%\nAGG    40%\n",
           ",SPY,AGG\n0,0.6,0.4\n",
           "SPY: 60%\nAGG: 40%\n",
           R"({"SPY":0.6,"AGG":0.4})",
           "{'SPY': np.float64(0.6), 'AGG': np.float64(0.4)}",
           R"([{"ticker": "SPY", "weight": 0.6}, {"ticker": "AGG", "weight": 0.4}])",
       }) {
    CAPTURE(table);
    CHECK(plan_table_outcome(table) == "SPY 0.6, AGG 0.4");
  }
}

TEST_CASE("Rounded weights keep their total, and labels are not mistaken for products") {
  for (const auto& [table, parts] : PlanTableCases{
           {"A,0.3333333333333333\nB,0.3333333333333333\nC,0.3333333333333333", "A 0.333333333, B 0.333333334, C 0.333333333"},
           {"A,0.5005\nB,0.5005", "A 0.5, B 0.5"},
           {"A,0.5\nB,0.499999999", "A 0.5, B 0.499999999"},
           {"BRK B,90%\nCash,10%\nTotal,100%", "BRK-B 0.9"},
           {"FUND,0.2\nSUM,0.2\nCASH,0.2\n7203,0.2\nETF,0", "FUND 0.2, SUM 0.2, CASH 0.2, 7203 0.2"},
           {"product,weight,source\nA,0.5,trend\nA,0.5,", "A 0.5 by trend, A 0.5"},
       })
    CHECK(plan_table_outcome(table) == parts);
}

TEST_CASE("The user can choose the column of weights") {
  PlanTableOptions options;
  options.table.columns = "weight=2027";
  CHECK(plan_table_outcome("Ticker,2026,2027\nA,0.6,0.5", options) == "A 0.5");
  CHECK(plan_table_outcome("Ticker,Weight\nA,0.6", options).starts_with("1: column '2027' is missing"));
}

TEST_CASE("A column of providers is a note unless it names a signal source") {
  const PlanTableOptions options{{}, [](const std::string& name) { return name == "trend"; }};
  CHECK(plan_table_outcome("Ticker,Provider,Weight\nA,Vanguard,0.6\nB,State Street,0.4", options) == "A 0.6, B 0.4");
  CHECK(plan_table_outcome("Ticker,Provider,Weight\nA,trend,0.6\nB,,0.4", options) == "A 0.6 by trend, B 0.4");
}

TEST_CASE("A mistake in a table of weights is reported with its row and its cause") {
  for (const auto& [table, error] : PlanTableCases{
           {"A,0.5\n\nB,half", "3: B: the weight 'half' is not a number"},
           {"A,#N/A\nB,0.5", "1: expected a product and its weight"},
           {"product,weight\nA,0.5\nGold,\nSaved by Ann", "3: Gold: the weight is missing"},
           {"A,0.5\nGold fund,\nB,0.1", "2: Gold fund: the weight is missing"},
           {"A,\nB,0.5", "1: A: the weight is missing"},
           {"product,weight\nA,60\nB,30", "2: A: the weight '60' is above 100 %"},
           {"Ticker,Weight,Allocation\nA,0.6,0.5", "1: columns 'Weight' and 'Allocation' could each be the weight"},
           {"Ticker,Target 2026,Target 2027\nA,0.6,0.5", "1: columns 'Target 2026' and 'Target 2027' could each"},
           {"Ticker,Weight,Model\nA,0.6,1", "1: columns 'Weight' and 'Model' could each"},
           {"Ticker,Weight,Target\nA,0.8,6000", "1: columns 'Weight' and 'Target' could each"},
           {"Ticker,Weight,Target\nA,0.8,0.6\nB,0.2,", "3: B: the weight is missing"},
           {"Ticker,Name,Value\nA,Stocks,6000", "1: column 'weight' is missing"},
           {"Ticker,Weight,Side\nA,0.6,Long\nB,0.4,Short", "3: Side is 'Short'"},
           {"Ticker,Weight,Status\nA,0.6,Active\nB,0.4,Sold", "3: Status is 'Sold'"},
           {"A,0.5\nB,-0.1", "2: B: the weight '-0.1' is negative"},
           {"A,0.5\nA,0.1", "2: A: the product is also listed in line 1"},
           {"product,weight\nA,0,6", "2: the row has more cells"},
           {"product,weight,sorce\nA,0.6,trend", "1: column 'sorce' is not known"},
           {"product,weight,weight\nA,0.6,0.5", "1: column 'weight' appears twice"},
           {"A,0.6\nTotal Bond,0.4", "2: Total Bond: the row names no product"},
           {"A,0.5\nB,0.5011", "0: the weights add up to 1.0011"},
           {"A,1\nCash,0.1", "0: the weights add up to 1.1"},
           {"product,weight %\nA,0.6\nB,0.4", "0: the column is named as a percentage"},
           {"A,0", "0: no weight is above 0"},
           {"product,weight\n", "0: no product and weight"},
       })
    CHECK(plan_table_outcome(table).substr(0, std::string_view(error).size()) == error);
}
