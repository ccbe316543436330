#include "app/backtest/inputs/inputs.hpp"

#include <fstream>
#include <vector>

#include "app/backtest/prices/book_feed.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "files/time_text.hpp"
#include "messages/hex.hpp"
#include "messages/stored.hpp"

namespace tally::backtest {
namespace {

std::string hash_of_file(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in) throw std::runtime_error(file.string() + ": cannot open the file. Check the path and its permissions.");
  Sha256 hash;
  std::vector<char> piece(1 << 16);
  while (in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0)
    hash.update(std::as_bytes(std::span(piece.data(), static_cast<std::size_t>(in.gcount()))));
  if (in.bad()) throw std::runtime_error(file.string() + ": cannot read the whole file. Check the disk and try again.");
  return to_hex(hash.finish());
}

std::string hash_of_text(const std::string& text) { return to_hex(sha256(std::as_bytes(std::span(text)))); }

// Of what was generated, so that another generator is another input.
std::string hash_of_messages(const std::function<std::optional<Message>()>& next) {
  HashOfMessages hash;
  while (const auto message = next()) hash.add(*message);
  return hash.finish();
}

}  // namespace

void HashOfMessages::add(const Message& message) {
  store_message(message, piece_);
  if (piece_.size() >= 1 << 16) flush();
}

void HashOfMessages::flush() {
  hash_.update(piece_);
  piece_.clear();
}

std::string HashOfMessages::finish() {
  flush();
  return to_hex(hash_.finish());
}

std::vector<Input> inputs_of(const Config& config, const std::map<std::size_t, std::string>& of_bars) {
  const auto file = [](const char* what, const std::filesystem::path& path) {
    return Input{what, path.filename().string(), hash_of_file(path)};
  };
  std::vector<Input> inputs{config.made_up.empty()
                                ? file("configuration", config.file)
                                : Input{"configuration", config.file.filename().string(), hash_of_text(config.made_up)},
                            file("profile", config.profile_file)};
  if (!config.plan_file.empty()) inputs.push_back(file("plan", config.plan_file));
  if (config.account) inputs.push_back({"account", std::string(config.profile.account.account.text()), config.account->sha256});
  for (const StrategyChoice& choice : config.strategies) {
    inputs.push_back(file("strategy", choice.file));
    const strategy::Program& program = *choice.program;
    if (program.extensions.program)
      inputs.push_back({"program", inputs.back().name, program.extensions.program->hash});
  }
  for (const StrategyChoice& choice : config.strategies)
    for (const ContractRoleChoice& role : choice.contracts)
      for (const std::filesystem::path& path : role.files) inputs.push_back(file("contracts", path));
  for (std::size_t place = 0; place < config.bars.size(); ++place) {
    const BarSource& bars = config.bars[place];
    if (bars.of != BarsOf::product) continue;  // of the files above
    if (bars.made) {
      HashOfMessages hash;
      for (const BarObserved& bar : *bars.made) hash.add(bar);
      for (const BarQuoted& quotes : *bars.made_quotes) hash.add(quotes);
      inputs.push_back({"bars", "tape:" + std::string(bars.product.text()), hash.finish()});
      continue;
    }
    if (!bars.file.empty()) {
      inputs.push_back({"bars", std::filesystem::path(bars.file).filename().string(),
                        bars.sha256.empty() ? hash_of_file(bars.file) : bars.sha256});
      continue;
    }
    const std::string how = std::string(bars.traits.trending ? "trending:" : "generate:") + std::string(bars.product.text()) + ':' +
                            std::to_string(bars.count) + ':' + std::to_string(bars.seed.value_or(config.seed));
    const auto known = of_bars.find(place);
    const auto generate = [next = generated_stream(config, bars), bar = BarObserved{}]() mutable {
      return next(bar) ? std::optional<Message>(bar) : std::nullopt;
    };
    inputs.push_back({"bars", how, known == of_bars.end() ? hash_of_messages(generate) : known->second});
  }
  for (const BookSource& book : config.books) {
    if (!book.depth.empty()) inputs.push_back(file("depth", book.depth));
    if (!book.quotes.empty()) inputs.push_back(file("quotes", book.quotes));
    if (!book.trades.empty()) inputs.push_back(file("trades", book.trades));
    if (!book.generated) continue;
    const std::string how =
        "generate:book:" + std::string(book.product.text()) + ':' + std::to_string(book.seed.value_or(config.seed));
    inputs.push_back({"book", how, hash_of_messages(generated_messages(config, book))});
  }
  for (const FactFileSource& facts : config.fact_files) inputs.push_back(file("facts", facts.file));
  for (const SignalFileSource& signals : config.signal_files) inputs.push_back(file("signals", signals.file));
  if (!config.latencies.empty()) inputs.push_back(file("latencies", config.latencies));
  for (const ModelOfRun& model : config.advised_by)
    inputs.push_back({"model", model.name, std::string(model.model->hash().text())});
  return inputs;
}

std::string run_id_of(const Config& config, const std::vector<Input>& inputs) {
  if (config.run_id) return *config.run_id;
  std::string all = "seed " + std::to_string(config.seed) + '\n';
  if (config.from) all += "from " + exact_iso_time(*config.from) + '\n';
  if (config.until) all += "until " + exact_iso_time(*config.until) + '\n';
  if (config.resume_after_ns) all += "resume " + std::to_string(*config.resume_after_ns) + '\n';
  if (config.broker_terms) all += broker_terms_text(*config.broker_terms);
  all += config.mode == Mode::full ? "full\n" : "matches-only\n";
  for (const BarSource& bars : config.bars)
    for (const std::string* word : {&bars.words.columns, &bars.words.time, &bars.words.file_zone, &bars.words.symbol,
                                    &bars.words.bad_bars})
      if (!word->empty()) all += "of the bars " + *word + '\n';
  for (const BarSource& bars : config.bars)
    if (bars.adjusted) all += std::string("adjusted ") + boost::describe::enum_to_string(*bars.adjusted, "") + '\n';
  for (const FactFileSource& facts : config.fact_files)
    if (!facts.options.product.empty()) all += "facts of " + facts.options.product + '\n';
  for (const StrategyChoice& choice : config.strategies)
    for (const auto& [name, value] : choice.parameters) all += name + ' ' + value.text() + '\n';
  for (const SweepAxis& axis : config.sweep) {
    all += "sweep " + axis.strategy + '.' + axis.parameter;
    for (const ParameterValue& value : axis.values) all += ' ' + value.text();
    all += '\n';
  }
  if (const auto& walk = config.walk_forward)
    all += "walk " + std::to_string(walk->train_ns) + ' ' + std::to_string(walk->test_ns) + ' ' + std::to_string(walk->step_ns) +
           ' ' + walk->statistic + '\n';
  for (const Input& input : inputs) all += input.what + ' ' + input.sha256 + '\n';
  return hash_of_text(all).substr(0, 16);
}

}  // namespace tally::backtest
