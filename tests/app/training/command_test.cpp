// Command-line tests of `tally features` and `tally model`.
#include <boost/json.hpp>

#include "tests/lib/recorded_bars/program.hpp"
#include "tests/support/skip.hpp"
#include "app/training/xgboost.hpp"

using namespace tally;

namespace {

const std::string base = TALLY_SOURCE_DIR "/cfg/features/base.yaml";

const char* const small =
    "features: small\nuniverse: [main]\ntimeframes: {anchor: 1m}\nvalues:\n  z: zscore(close, 20)\n  strength: rsi(14)\n";

bool xgboost_is_missing() {
  try {
    training::XgBoost here;
    return false;
  } catch (const training::TrainerError& error) {
    skip_test(error.what());
    return true;
  }
}

}  // namespace

TEST_CASE("features check lists a file's features, and reports each error with its location") {
  Workplace here;
  const Ended right = here.tally("features check " + base + " --json");
  REQUIRE(right.code == 0);
  CHECK(right.parsed().at("names").as_array().size() == 12);
  CHECK(right.parsed().at("bars_until_known") == 1'440);
  const std::string wrong = here.file("wrong.yaml", std::string(small) + "  odd: close / emma(20) - 1\n  even: close > 1\n");
  const Ended refused = here.tally("features check " + wrong);
  CHECK(refused.code == 2);
  CHECK(refused.err == "tally: " + wrong + ":7:16: 'emma' is neither a function nor an indicator. Did you mean 'ema'?\n" + wrong +
                           ":8:9: expected a number, but 'close > 1' is a condition\n");
  const std::string key = here.file("key.yaml", std::string(small) + "rules: 1\n");
  CHECK(here.tally("features check " + key).err.find(":7:1: ") != std::string::npos);
}

TEST_CASE("An imported column with look-ahead is refused with exit code 6, and one without is accepted") {
  Workplace here;
  const std::string file = here.file("f.yaml", std::string(small) + "columns: [mean]\n");
  // Both scripts stamp a value as known at a bar's close. The first uses the previous close, and the second the next close.
  const std::string honest = "awk -F, 'BEGIN {print \"known_at,value\"} NR > 2 {print $1 \",\" last} {last = $5}'";
  const std::string ahead = "awk -F, 'BEGIN {print \"known_at,value\"} NR > 2 {print at \",\" $5} {at = $1}'";
  const std::string check_command = "features check " + file + " --bars main=generate:SPY:3000:1 ";
  CHECK(here.tally(check_command + "--column mean=").code == 2);
  const auto column = [&](const std::string& program) {
    const std::string script = here.file("column.sh", program + "\n");
    return here.tally(check_command + "--column 'mean=sh " + script + "'");
  };
  CHECK(column(honest).code == 0);
  const Ended refused = column(ahead);
  CHECK(refused.code == 6);
  CHECK(refused.err.starts_with("tally: SEES_AHEAD: look-ahead bias in 'mean'. "));
  CHECK(column("exit 3").code == 1);
  CHECK(column("echo at,value").err.find("the header must be known_at,value") != std::string::npos);
  CHECK(here.tally(check_command).err.find("--column mean=COMMAND is required") != std::string::npos);
}

TEST_CASE("train exits with code 6 if it finds no edge, stores the model, and counts each attempt once") {
  if (xgboost_is_missing()) return;
  Workplace here;
  const std::string file = here.file("small.yaml", small);
  const std::string models = here.path("models").string();
  const std::string train = "model train --features " + file + " --bars main=generate:SPY:6000:2 --models " + models;
  const Ended first = here.tally(train + " --json");
  REQUIRE(first.code == 6);
  const std::string hash(first.parsed().at("model").as_string());
  CHECK(first.parsed().at("attempts") == 1);
  CHECK(std::filesystem::exists(here.path("models") / (hash + ".model")));
  CHECK(here.tally(train + " --json").out == first.out);
  CHECK(here.tally(train + " --seed 2 --json").parsed().at("attempts") == 2);
  const Ended shown = here.tally("model show " + hash.substr(0, 8) + " --models " + models);
  CHECK(shown.code == 0);
  CHECK(shown.out.starts_with(std::string(first.parsed().at("why").as_string()) + "\n"));
  CHECK(here.tally("model show 0123 --models " + models).code == 5);
}

TEST_CASE("A processor without FMA trains the same file") {
  if (xgboost_is_missing()) return;
  const Workplace here;
  const auto train = [&](const std::string& models) {
    return TALLY_BINARY_DIR "/tally model train --json --features " + base + " --bars main=generate:SPY:9000:2 --models " +
           here.path(models).string();
  };
  const Ended with = run_command(train("with"), here.path(""));
  REQUIRE(with.parsed().at("rows").to_number<int>() > 1'000);
  // Only the C library detects CPU features. If it ignores this setting, the test merely repeats the same training.
  const Ended without = run_command("GLIBC_TUNABLES=glibc.cpu.hwcaps=-FMA,-FMA4,-AVX2 " + train("without"), here.path(""));
  CHECK(without.out == with.out);
}

TEST_CASE("Bars after --until are left for a backtest") {
  if (xgboost_is_missing()) return;
  Workplace here;
  const std::string file = here.file("small.yaml", small);
  const std::string train = "model train --json --features " + file + " --bars main=generate:SPY:6000:2 --models " +
                            here.path("models").string() + " --until ";
  const Ended some = here.tally(train + "2024-01-04T00:00:00Z");
  REQUIRE(some.code == 6);
  CHECK(some.parsed().at("until") == 1'704'326'400'000'000'000);
  CHECK(here.tally(train + "1999-01-01T00:00:00Z").err.ends_with("close after this time. Specify a later time\n"));
  CHECK(here.tally(train + "soon").err.starts_with("tally: --until: "));
}

TEST_CASE("train refuses invalid arguments") {
  if (xgboost_is_missing()) return;
  Workplace here;
  const std::string file = here.file("small.yaml", small);
  const std::string train = "model train --features " + file + " --models " + here.path("models").string();
  CHECK(here.tally(train).err == "tally: --bars is required, e.g. --bars main=bars.csv\n");
  const std::string with = train + " --bars main=generate:SPY:3000:1";
  CHECK(here.tally(with + " --label barrier").code == 2);
  CHECK(here.tally(with + " --label trade").err.find("requires --strategy FILE") != std::string::npos);
  CHECK(here.tally(train + " --bars other=generate:SPY:3000:1").err.find("the feature file uses the role main, not other") !=
        std::string::npos);
  CHECK(here.tally(with + " --label trade --strategy " TALLY_SOURCE_DIR "/cfg/strategies/crossing.yaml").code == 6);
}

TEST_CASE("An imported model is evaluated on bars after its training period, and is refused without them") {
  if (xgboost_is_missing()) return;
  Workplace here;
  const std::string file = here.file("small.yaml", small);
  training::Matrix rows{2, {}};
  std::vector<float> yes;
  for (int i = 0; i < 400; ++i) {
    rows.values.insert(rows.values.end(), {static_cast<float>(i % 7 - 3), static_cast<float>(i % 100)});
    yes.push_back(i % 7 > 3 ? 1.0f : 0.0f);
  }
  const std::string model = here.file("model.json", training::XgBoost().train(rows, yes, std::vector<float>(400, 1), {}));
  const std::string import =
      "model import --xgboost " + model + " --features " + file + " --models " + here.path("models").string() + " --json";
  const Ended alone = here.tally(import);
  CHECK(alone.code == 6);
  CHECK(alone.parsed().at("why") == "Not evaluated: no out-of-sample bars were provided.");
  const std::string hash(alone.parsed().at("model").as_string());
  CHECK(here.tally("model show " + hash + " --models " + here.path("models").string()).code == 0);
  CHECK(here.tally(import + " --bars main=generate:SPY:6000:1").err.find("--trained-until is required") != std::string::npos);
  const Ended evaluated = here.tally(import + " --bars main=generate:SPY:6000:1 --trained-until 2024-01-03T00:00:00Z");
  CHECK(evaluated.code == 6);
  CHECK(evaluated.parsed().at("folds").as_array().size() == 5);
  CHECK(evaluated.parsed().at("folds").at(0).at("from").as_int64() > 1'704'240'000'000'000'000);
  CHECK(here.tally("model import --xgboost " + file + " --features " + file).code == 2);
}
