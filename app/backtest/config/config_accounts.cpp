// Reads and validates the `investors`, `subscriptions` and `groups` sections of a backtest configuration. A group trades several
// products from one pool of capital, which is divided into slots.
#include "app/backtest/config/config_accounts.hpp"

#include <algorithm>

#include "app/backtest/config/config_entry.hpp"
#include "app/backtest/config/config_plan.hpp"

namespace tally::backtest {
namespace {

class AccountsReader {
 public:
  explicit AccountsReader(Config& config) : config_(config), unit_(config.profile.account.minimum_unit) {}

  void read_investor(YamlSection& section) {
    InvestorChoice choice;
    section.fill(choice);
    section.finish();
    if (!free_cash_.emplace(choice.investor, choice.deposit).second) section.refuse("investor", "is listed twice");
    if (choice.deposit <= Money{}) section.refuse("deposit", "must be greater than zero");
    if (choice.deposit.units() % unit_.units() != 0) section.refuse("deposit", "must be a multiple of " + unit_.text());
    config_.investors.push_back(choice);
  }

  void read_subscription(YamlSection& section) {
    AddSubscription add;
    add.subscription = section.value<SubscriptionId>("subscription");
    add.product = section.value<ProductId>("product");
    read_common(section, add, has_book(add.product));
    if (std::ranges::count(config_.subscriptions, add.subscription, &AddSubscription::subscription) != 0)
      section.refuse("subscription", "is listed twice");
    check_investor(section, add.investor);
    check_product(section, "product", add.source, add.product);
    if (add.auto_convert) check_conversion(section, add.product);
    allot(section, add.investor, add.capital);
    add.key = IdempotencyKey("sub-" + std::to_string(config_.subscriptions.size() + 1));
    config_.subscriptions.push_back(add);
  }

  void read_group(YamlSection& section) {
    AddGroup add;
    add.group = section.value<GroupId>("group");
    add.slots = section.value<std::int64_t>("slots");
    add.same_open = section.has("sameOpen") && section.value<bool>("sameOpen");
    const bool listed = section.has("products");
    if (listed) add.products = section.value<std::vector<ProductId>>("products");
    read_common(section, add, false);
    if (std::ranges::count(config_.groups, add.group, &AddGroup::group) != 0) section.refuse("group", "is listed twice");
    if (add.slots < 1) section.refuse("slots", "must be at least 1");
    check_investor(section, add.investor);
    for (const BarSource& bars : config_.bars)
      if (!listed && config_.has_signals(add.source, bars.product) && config_.is_investable(bars))
        add.products.push_back(bars.product);
    if (add.products.empty())
      section.refuse("source", "no strategy or signal file is named '" + std::string(add.source.text()) + "'");
    for (const ProductId product : add.products) check_product(section, "products", add.source, product);
    if (add.auto_convert)
      for (const ProductId product : add.products) check_conversion(section, product);
    if (std::ranges::any_of(config_.strategies,
                            [&](const auto& one) { return one.source() == add.source && !one.contracts.empty(); }))
      section.refuse("source", "trades contracts, which a group cannot roll. Use a subscription for each underlying");
    allot(section, add.investor, add.capital);
    fit_to_bars(add);
    add.key = IdempotencyKey("group-" + std::to_string(config_.groups.size() + 1));
    config_.groups.push_back(std::move(add));
  }

  // Adopts the subscriptions copied from an account, and drops those without signals. The capital of a dropped subscription stays
  // with its investor, so limits that are fractions of equity keep their size.
  void adopt_copies(const YamlSection& top) {
    note_holdings_without_plan();
    std::set<SignalSourceId> sources_without_signals;
    const auto lacks_signals = [&](SignalSourceId source, ProductId product) {
      const bool left_out = !config_.has_signals(source, product);
      if (left_out && source != holding_source()) sources_without_signals.insert(source);
      return left_out;
    };
    std::erase_if(config_.subscriptions, [&](const AddSubscription& add) { return lacks_signals(add.source, add.product); });
    std::set<SubscriptionId> members;
    for (AddGroup& add : config_.groups) {
      std::erase_if(add.products, [&](ProductId product) { return lacks_signals(add.source, product); });
      for (const ProductId product : add.products) members.insert(member_of_group(add.group, product));
      fit_to_bars(add);
    }
    std::erase_if(config_.groups, [](const AddGroup& add) { return add.products.empty(); });
    std::erase_if(config_.member_changes, [&](const auto& change) { return !members.contains(change.subscription); });
    for (FollowedPlan& followed : config_.plans) {
      for (PlanPart& part : followed.plan.parts) {
        if (!part.is_held())
          std::erase_if(part.products, [&](ProductId product) { return lacks_signals(part.source, product); });
        else if (!config_.bars_of(part.products.front()))
          top.refuse("data",
                     "a plan of the account holds " + std::string(part.products.front().text()) + ". Add its prices with --bars");
      }
      std::erase_if(followed.plan.parts, [](const PlanPart& part) { return part.products.empty(); });
    }
    std::erase_if(config_.plans, [](const FollowedPlan& followed) { return followed.plan.parts.empty(); });
    fit_plans_to_bars();
    for (const SignalSourceId source : sources_without_signals)
      config_.notes.push_back("Subscriptions to '" + std::string(source.text()) + "' are left out, because no strategy gives " +
                              "their signals. To include them, pass --signals " + std::string(source.text()) + "=FILE.");
  }

  void fit_plans_to_bars() {
    for (FollowedPlan& followed : config_.plans)
      for (PlanPart& part : followed.plan.parts) {
        if (part.slots == 0) continue;
        fit_to_bars(part);
        part.same_open = part.same_open || !config_.account || config_.profile.clock == ClockChoice::live;
      }
  }

 private:
  // Only a plan buys a held product.
  void note_holdings_without_plan() {
    std::set<InvestorId> investors;
    for (const AddSubscription& add : config_.subscriptions)
      if (add.source == holding_source() && !config_.has_signals(add.source, add.product)) investors.insert(add.investor);
    for (const FollowedPlan& followed : config_.plans)
      for (const InvestorId investor : followed.investors) investors.erase(investor);
    for (const InvestorId investor : investors)
      config_.notes.push_back("The held products of " + std::string(investor.text()) +
                              " are tested as cash, because that investor follows no plan. To test them, pass --plan FILE.");
  }

  template <class Group>
  void fit_to_bars(Group& add) const {
    add.timing.window_ms = 0;  // all signals of a time step arrive at one instant
    add.timing.exit_wait_ms = std::max(add.timing.exit_wait_ms, 6 * (config_.timeframe_ns / ns_per_ms));
  }

  template <class Add>
  void read_common(YamlSection& section, Add& add, bool in_book) const {
    add.investor = section.value<InvestorId>("investor");
    add.source = section.value<SignalSourceId>("source");
    add.capital = section.value<Money>("capital");
    section.fill(add.terms);
    if (section.has("entry")) add.entry = read_entry_terms(section.section("entry"), in_book);
    if (section.has("autoConvert")) add.auto_convert = section.value<bool>("autoConvert");
    section.finish();
    add.minimum_unit = unit_;
  }

  bool has_book(ProductId product) const { return std::ranges::count(config_.books, product, &BookSource::product) > 0; }

  void check_investor(const YamlSection& section, InvestorId investor) const {
    if (!free_cash_.contains(investor))
      section.refuse("investor", "the 'investors' section does not list '" + std::string(investor.text()) + "'");
  }

  void check_product(const YamlSection& section, const char* key, SignalSourceId source, ProductId product) const {
    if (std::ranges::count(config_.profile.products, product, &ProductDefined::product) == 0)
      section.refuse(key, "the profile does not define product '" + std::string(product.text()) + "'");
    if (!config_.has_signals(source, product))
      section.refuse("source", std::string(config_.signal_files.empty() ? "no strategy" : "no strategy or signal file") +
                                   " named '" + std::string(source.text()) + "' trades " + std::string(product.text()));
  }

  void check_conversion(const YamlSection& section, ProductId id) const {
    const ProductDefined& product = *config_.product(id);
    if (!product.currency.empty() && !config_.bars_of(product.conversion_pair))
      section.refuse("autoConvert", "needs a product with baseCurrency: " + product.currency + ", and its bars");
  }

  void allot(const YamlSection& section, InvestorId investor, Money capital) {
    Money& free = free_cash_[investor];
    if (capital < Money{} || capital.units() % unit_.units() != 0)
      section.refuse("capital", "must be zero or a positive multiple of " + unit_.text());
    if (capital > free) section.refuse("capital", "exceeds the investor's free cash of " + free.text());
    free -= capital;
  }

  Config& config_;
  Money unit_;
  std::map<InvestorId, Money> free_cash_;
};

// Sets a netting window for products that a group shares with other subscribers. Each investor assigns its group's slots in a
// separate step, so without a window only the first investor's entry would fill at the next open.
void open_windows_for_groups(Config& config) {
  for (ProductDefined& product : config.profile.products) {
    const auto groups = std::ranges::count_if(
        config.groups, [&](const AddGroup& group) { return std::ranges::count(group.products, product.product) != 0; });
    const auto subscriptions = std::ranges::count(config.subscriptions, product.product, &AddSubscription::product);
    std::size_t planned = 0;  // the same holds for the strategies of a plan
    for (const FollowedPlan& followed : config.plans)
      for (const PlanPart& part : followed.plan.parts)
        if (!part.is_held() && config.subscriptions.empty() && std::ranges::count(part.products, product.product) != 0)
          planned += part.slots > 0 ? followed.investors.size() : 1;
    if ((groups > 0 && groups + subscriptions > 1) || planned > 1)
      product.netting_window_ms = std::max<std::int64_t>(product.netting_window_ms, 1);
  }
}

}  // namespace

void read_accounts(YamlSection& top, Config& config) {
  AccountsReader reader(config);
  if (config.account && !top.has("investors") && !top.has("subscriptions") && !top.has("groups") && !names_plan(top)) {
    reader.adopt_copies(top);
    if (config.subscriptions.empty() && config.groups.empty() && config.plans.empty())
      top.refuse("data",
                 "no subscription with capital follows a strategy of the account. Add one, or pass --signals SOURCE=FILE");
    return open_windows_for_groups(config);
  }
  config.investors.clear();  // the investors in the file replace those copied from an account
  config.subscriptions.clear();
  config.groups.clear();
  config.member_changes.clear();
  config.plans.clear();
  for (YamlSection& section : top.list("investors")) reader.read_investor(section);
  if (config.investors.empty()) top.refuse("investors", "must have at least one entry");
  if (top.has("subscriptions") || (!top.has("groups") && !names_plan(top)))
    for (YamlSection& section : top.list("subscriptions")) reader.read_subscription(section);
  if (top.has("groups"))
    for (YamlSection& section : top.list("groups")) reader.read_group(section);
  if (names_plan(top)) read_followed_plan(top, config);
  reader.fit_plans_to_bars();
  if (config.subscriptions.empty() && config.groups.empty() && config.plans.empty())
    top.refuse("subscriptions", "must have at least one entry");
  open_windows_for_groups(config);
}

}  // namespace tally::backtest
