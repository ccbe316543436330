// Endpoints for an account's products and their price files.
#include <spdlog/spdlog.h>

#include "actors/host/live/time_authority.hpp"
#include "app/gateway/api/config_actions.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "app/gateway/runs/prepared_run.hpp"
#include "app/gateway/strategies/price_files.hpp"
#include "app/gateway/strategies/profile_items.hpp"
#include "market/bars/timeframe.hpp"

namespace tally {
namespace {

struct ConfiguredProduct {
  ProductId product{};
  std::string symbol{};
  Quantity lot{};
  Price tick{};
  std::string currency{};
  std::optional<PriceFileSummary> prices{};
  std::string problem{};  // why its price file cannot be read
};
BOOST_DESCRIBE_STRUCT(ConfiguredProduct, (), (product, symbol, lot, tick, currency, prices, problem))

struct ProductSetup {
  std::uint64_t version = 0;      // the configuration version
  bool has_broker = false;        // there is a real broker, which may offer price history
  bool broker_completes = false;  // the broker may supply a new product's lot, tick and multiplier
  bool plays_files = false;       // the account's clock follows the bars that are played to it
  std::vector<ConfiguredProduct> products{};
};
BOOST_DESCRIBE_STRUCT(ProductSetup, (), (version, has_broker, broker_completes, plays_files, products))

struct NewProduct {
  std::string base{};  // the version of the configuration that is in force
  std::string product{};
  std::optional<std::string> symbol{}, lot{}, tick{}, multiplier{}, currency{};
  std::optional<std::string> base_currency{};  // makes it a currency pair
  std::optional<std::string> margin{};         // as a fraction of the notional
  std::optional<bool> dry_run{};
};
BOOST_DESCRIBE_STRUCT(NewProduct, (), (base, product, symbol, lot, tick, multiplier, currency, base_currency, margin, dry_run))

struct PriceUpload {
  std::string base{};
  std::string base64{};
  std::optional<std::uint32_t> position{};  // this chunk's byte offset in the file. All chunks share one idempotency key.
  std::optional<bool> more{};               // another chunk follows
  std::optional<std::string> columns{}, time{}, file_zone{}, symbol{}, bad_bars{};
};
BOOST_DESCRIBE_STRUCT(PriceUpload, (), (base, base64, position, more, columns, time, file_zone, symbol, bad_bars))

struct StoredPrices {
  std::optional<PriceFileSummary> prices{};  // set after the last chunk
  std::vector<std::string> notes{};
};
BOOST_DESCRIBE_STRUCT(StoredPrices, (), (prices, notes))

struct BrokerPricePage {
  std::string header{};
  std::string csv{};
  std::optional<Time> next_from{};
};
BOOST_DESCRIBE_STRUCT(BrokerPricePage, (), (header, csv, next_from))

struct PlaybackRequest {
  std::optional<std::string> until{};  // a UTC time
};
BOOST_DESCRIBE_STRUCT(PlaybackRequest, (), (until))

bool plays_price_files(const Profile& profile) {
  return profile.clock == ClockChoice::bars && profile.venue_reach.address.empty() && profile.feeds.empty();
}

HttpAnswer product_setup(RequestContext& context) {
  const ConfigSnapshot config(context);
  const Profile& profile = config.profile();
  ProductSetup setup{config.version(), !profile.venue_reach.address.empty() && !profile.service.simulated_broker,
                     !profile.service.broker_file.empty(), plays_price_files(profile)};
  for (const ProductDefined& defined : profile.products) {
    ConfiguredProduct row{defined.product, "", defined.lot, defined.tick,
                          defined.currency.empty() ? profile.account.currency : defined.currency};
    if (profile.symbols.contains(row.product)) row.symbol = profile.symbols.at(row.product);
    try {
      if (profile.price_files.contains(row.product)) row.prices = price_file_summary(config, row.product);
    } catch (const BadRequest& error) {
      row.problem = error.what();
    }
    setup.products.push_back(std::move(row));
  }
  return json_response(setup);
}

HttpAnswer add_account_product(RequestContext& context) {
  const auto body = parse_body<NewProduct>(context);
  const ConfigSnapshot config(context, body.base);
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (body.product.empty() || body.product.starts_with('.') || !std::ranges::all_of(body.product, is_plain))
    throw BadRequest(
        "a product's name consists of letters, digits, '-', '_' and '.'. Enter a name such as BTC/USDT as the symbol");
  if (!profile_item(config.profile_text(), "products", body.product).empty())
    throw BadRequest("the account already has a product named " + body.product + ". Choose another name");
  ProfileItem item;
  const auto set = [&](const YamlPath& path, const std::optional<std::string>& value) {
    if (value) item[path] = yaml_scalar(*value);
  };
  set({"product"}, body.product);
  set({"symbol"}, body.symbol);
  set({"lot"}, body.lot);
  set({"tick"}, body.tick);
  set({"multiplier"}, body.multiplier);
  set({"currency"}, body.currency);
  set({"baseCurrency"}, body.base_currency);
  set({"margin", "fraction"}, body.margin);
  const std::string profile = with_profile_item(config.profile_text(), "products", body.product, item);
  ConfigResult result = config.apply({{{bundled_profile, profile}}, "add " + body.product, body.dry_run.value_or(false)});
  if (!config.profile().feeds.empty())
    result.notes.emplace_back("No feed supplies the new product's prices. Add it to a feed in the configuration on a node.");
  return json_response(result);
}

HttpAnswer upload_product_prices(RequestContext& context) {
  const auto body = parse_body<PriceUpload>(context);
  const ConfigSnapshot config(context, body.base);
  const std::string name = context.named.text("product");
  const ProductId product = config.product(name).product;
  const TableOptions options{
      body.columns.value_or(""), body.time.value_or(""), body.file_zone.value_or(""), body.symbol.value_or(""), {},
      body.bad_bars.value_or("")};
  if (body.bad_bars && body.bad_bars != "skip" && body.bad_bars != "repair")
    throw BadRequest("$.bad_bars: must be skip or repair");
  const std::string upload =
      fmt::format("{}\n{}\n{}\n{}", context.who.name, config.account(), name, context.request.idempotency_key);
  static std::mutex one_upload;  // bounds the memory, and keeps a chunk from replacing a file whose size has been checked
  std::unique_lock lock(one_upload);
  const auto staged = store_upload_piece(context.data, upload, body.position.value_or(0), from_base64(body.base64));
  if (body.more.value_or(false)) return json_response(StoredPrices{});

  const ImportedPrices imported = import_prices(staged, product, options);
  lock.unlock();
  const auto& files = config.profile().price_files;
  const bool has_own_file = files.contains(product) && std::ranges::count_if(files, [&](const auto& other) {
                                                         return other.second == files.at(product);
                                                       }) == 1;
  const std::string file = has_own_file ? files.at(product) : config.unused_file_name("prices", name, ".csv");
  ProfileItem item = profile_item(config.profile_text(), "products", name);
  item[{"prices"}] = yaml_scalar(file);
  config.apply({{{bundled_profile, with_profile_item(config.profile_text(), "products", name, item)}, {file, imported.content}},
                "store prices of " + name});
  return json_response(StoredPrices{imported.summary, imported.notes});
}

HttpAnswer broker_price_page(RequestContext& context) {
  const ConfigSnapshot config(context);
  const BarQuery query{config.product(context.named.text("product")).product, context.named.text("timeframe"),
                       time_of_iso(context.named.text("from")), wall_clock(), true};
  bars::bar_length_of(query.interval);  // throws if it is invalid
  const HistoryReply reply = broker_history_page(context.mirrors.journal(), config.account(), query);
  if (reply.status == QueryStatus::try_again) throw TryAgain(reply.error + ". Try again");
  if (reply.status != QueryStatus::ok) throw BadRequest(reply.error + ". Choose another timeframe, or upload a file");
  BrokerPricePage page{exported_bar_header, "", reply.next};
  for (const BarObserved& bar : reply.bars)
    if (bar.closed_at <= query.to) page.csv.append(exported_bar_row(bar)).append("\n");
  return json_response(page);
}

HttpAnswer start_playback(RequestContext& context) {
  const auto body = parse_body<PlaybackRequest>(context);
  const ConfigSnapshot config(context);
  if (!plays_price_files(config.profile()))
    throw Denied(
        "only an account with `clock: bars`, its own simulated exchange and no feed can play files. Run a backtest instead");
  PreparedRun run{{}, config.account()};
  run.request.kind = "play";
  run.request.account = config.account();
  std::vector<std::string> arguments;
  for (const auto& [product, file] : config.profile().price_files) {
    const std::string copy = fmt::format("{}.csv", run.copies.size() + 1);
    run.copies[copy] = config.path_of(file);
    arguments.push_back(fmt::format("--bars={}={}", product.text(), (RunFolder{}.inputs() / copy).string()));
  }
  if (arguments.empty()) throw BadRequest("no product has a price file. Upload one first");
  if (body.until) arguments.push_back("--until=" + exact_iso_time(time_of_iso(*body.until)));
  run.put_json(PreparedRun::arguments_file, arguments);
  return json_response(context.runs.start_prepared(run, context.who.name, prepared_run_key(context, "play")));
}

}  // namespace

std::vector<Action> product_actions() {
  using api::type_of;
  const std::string account = "/v1/accounts/{account}";
  const std::vector<Parameter> page{{"timeframe", "Such as 1h or 1d"},
                                    {"from", "A UTC time, or the previous page's `next_from`"}};
  return {
      {"GET", account + "/products", "Get the products and the range of each price file", Access::operators_and_auditors, nullptr,
       type_of<ProductSetup>(), product_setup},
      {"POST", account + "/products", "Add a product", Access::operators, type_of<NewProduct>(), type_of<ConfigResult>(),
       add_account_product},
      {"POST", account + "/products/{product}/prices", "Upload a product's price file, or one piece of it", Access::operators,
       type_of<PriceUpload>(), type_of<StoredPrices>(), upload_product_prices},
      {"GET", account + "/products/{product}/history", "Get one page of the broker's price history as CSV", Access::operators,
       nullptr, type_of<BrokerPricePage>(), broker_price_page, page},
      {"POST", account + "/playback", "Play the price files to an account with `clock: bars`", Access::operators,
       type_of<PlaybackRequest>(), type_of<Run>(), start_playback},
  };
}

}  // namespace tally
