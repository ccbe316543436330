#include "node/strategies/strategy_checkpoint.hpp"

#include <openssl/evp.h>
#include <spdlog/spdlog.h>
#include <zstd.h>

#include <boost/json.hpp>

#include "messages/hex.hpp"
#include "messages/json.hpp"
#include "messages/stored.hpp"
#include "persistence/checked_row.hpp"

namespace tally {
namespace {

namespace json = boost::json;

std::string row_key(Symbol account, Symbol tape, const std::string& worker) {
  return "app/strategies/" + std::string(account.text()) + '/' + std::string(tape.text()) + (worker.empty() ? "" : '/' + worker);
}

std::string hex_of(const std::string& bytes) { return to_hex(std::as_bytes(std::span(bytes))); }

std::vector<std::byte> bytes_at(const json::value& row, const char* key) {
  auto bytes = from_hex(std::string_view(row.at(key).as_string()));
  if (!bytes) throw std::invalid_argument("the saved strategy state is damaged (invalid hexadecimal text)");
  return *std::move(bytes);
}

std::string text_at(const json::value& row, const char* key) {
  const auto bytes = bytes_at(row, key);
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

json::object object_of(const StrategyCheckpoint::Member::Live& live) {
  json::object signalled;
  for (const auto& [product, direction] : live.signalled) signalled[product.text()] = direction.value;
  return {{"last_bar", live.last_bar.ns}, {"adjusted_at", live.adjusted_at.ns}, {"steps", live.steps},
          {"missed_trades", live.missed_trades}, {"signalled", std::move(signalled)}};
}

StrategyCheckpoint::Member::Live live_state_of(const json::value& row) {
  StrategyCheckpoint::Member::Live live;
  live.last_bar.ns = row.at("last_bar").to_number<std::int64_t>();
  live.adjusted_at.ns = row.at("adjusted_at").to_number<std::int64_t>();
  live.steps = row.at("steps").to_number<std::uint64_t>();
  live.missed_trades = row.at("missed_trades").to_number<std::uint64_t>();
  for (const auto& one : row.at("signalled").as_object())
    live.signalled[ProductId(std::string_view(one.key()))] = {one.value().to_number<std::int8_t>()};
  return live;
}

json::object object_of(const StrategyCheckpoint::Member& member) {
  return {{"version", to_json(Message(member.version))}, {"state", hex_of(member.state)}, {"began_after", member.began_after.ns},
          {"late_openings", member.late_openings}, {"other_bars", member.other_bars},
          {"switch_keys", json::array(member.switch_keys.begin(), member.switch_keys.end())},
          {"missed", member.missed}, {"unfinished", hex_of(member.unfinished)},
          {"live", member.live ? json::value(object_of(*member.live)) : json::value()}};
}

json::object object_of(const ModelRegistry::State& models) {
  json::array facts, advisers;
  for (const Message& fact : models.facts) facts.push_back(to_json(fact));
  for (const auto& adviser : models.advisers)
    advisers.push_back(
        json::object{{"model", adviser.model}, {"product", adviser.product.text()}, {"state", hex_of(adviser.bytes)}});
  return {{"facts", std::move(facts)},
          {"keys", json::array(models.keys.begin(), models.keys.end())},
          {"advisers", std::move(advisers)}};
}

StrategyCheckpoint::Member member_of(const json::value& row) {
  StrategyCheckpoint::Member member;
  member.version = std::get<StrategyVersionAdopted>(message_from_json(row.at("version")));
  member.state = text_at(row, "state");
  member.began_after.ns = row.at("began_after").to_number<std::int64_t>();
  member.late_openings = row.at("late_openings").to_number<std::uint64_t>();
  member.other_bars = row.at("other_bars").to_number<std::uint64_t>();
  for (const json::value& key : row.at("switch_keys").as_array())
    member.switch_keys.emplace_back(std::string_view(key.as_string()));
  if (const json::value* missed = row.as_object().if_contains("missed")) member.missed = *missed;
  if (row.as_object().contains("unfinished")) member.unfinished = text_at(row, "unfinished");
  if (const json::value* live = row.as_object().if_contains("live"); live && live->is_object()) member.live = live_state_of(*live);
  return member;
}

ModelRegistry::State models_of(const json::value& row) {
  ModelRegistry::State models;
  for (const json::value& fact : row.at("facts").as_array()) models.facts.push_back(message_from_json(fact));
  for (const json::value& key : row.at("keys").as_array()) models.keys.emplace_back(std::string_view(key.as_string()));
  for (const json::value& adviser : row.at("advisers").as_array())
    models.advisers.push_back({std::string(adviser.at("model").as_string()),
                               ProductId(std::string_view(adviser.at("product").as_string())), text_at(adviser, "state")});
  return models;
}

json::object object_of(const ActionLog& log) {
  json::array rows;
  for (const auto& [number, action] : log.actions)
    rows.push_back(json::array{number, action.product.text(), action.at.ns, action.new_shares, action.old_shares,
                               action.dividend.text(), action.spin_off});
  return {{"read", log.read}, {"actions", std::move(rows)}};
}

ActionLog action_log_of(const json::value& saved) {
  ActionLog log;
  log.read = saved.at("read").to_number<Offset>();
  for (const json::value& row : saved.at("actions").as_array()) {
    const auto number = [&](std::size_t index) { return row.at(index).to_number<std::int64_t>(); };
    log.actions[row.at(0).to_number<std::uint64_t>()] = {ProductId(std::string_view(row.at(1).as_string())), Time{number(2)},
                                                         number(3), number(4), Money::parse(row.at(5).as_string()),
                                                         row.as_array().size() > 6 && row.at(6).as_bool()};
  }
  return log;
}

StrategyCheckpoint parse_checkpoint(std::string_view text) {
  const json::value row = json::parse(text);
  StrategyCheckpoint checkpoint;
  checkpoint.facts = row.at("facts").to_number<Offset>();
  checkpoint.taken = row.at("taken").to_number<Offset>();
  if (const auto last = bytes_at(row, "last"); !last.empty()) checkpoint.last = std::make_shared<const Entry>(read_entry(last));
  for (const json::value& member : row.at("members").as_array()) checkpoint.members.push_back(member_of(member));
  if (const json::value* models = row.as_object().if_contains("models")) checkpoint.models = models_of(*models);
  checkpoint.actions.read = checkpoint.facts;  // an earlier release wrote it, and recorded no actions
  if (const json::value* actions = row.as_object().if_contains("actions")) checkpoint.actions = action_log_of(*actions);
  return checkpoint;
}

std::string checkpoint_text(const StrategyCheckpoint& checkpoint) {
  json::array members;
  for (const auto& member : checkpoint.members) members.push_back(object_of(member));
  std::vector<std::byte> last;
  if (checkpoint.last) store_entry(*checkpoint.last, last);
  return json::serialize(json::object{
      {"facts", checkpoint.facts}, {"taken", checkpoint.taken}, {"last", to_hex(last)}, {"members", std::move(members)},
      {"models", object_of(checkpoint.models)}, {"actions", object_of(checkpoint.actions)}});
}

constexpr std::size_t unpacked_checkpoint_max = std::size_t{64} << 20;

}  // namespace

std::string pack_checkpoint(const StrategyCheckpoint& checkpoint) {
  const std::string text = checkpoint_text(checkpoint);
  if (text.size() > unpacked_checkpoint_max) return {};
  std::vector<unsigned char> bytes(std::min(ZSTD_compressBound(text.size()), packed_checkpoint_max / 4 * 3));
  const std::size_t size = ZSTD_compress(bytes.data(), bytes.size(), text.data(), text.size(), ZSTD_CLEVEL_DEFAULT);
  if (ZSTD_isError(size)) return {};
  std::vector<unsigned char> packed(size / 3 * 4 + 5);
  return {packed.begin(), packed.begin() + EVP_EncodeBlock(packed.data(), bytes.data(), static_cast<int>(size))};
}

StrategyCheckpoint unpack_checkpoint(const std::string& packed) {
  std::vector<unsigned char> bytes(packed.size() + 3);
  EVP_DecodeBlock(bytes.data(), reinterpret_cast<const unsigned char*>(packed.data()), static_cast<int>(packed.size()));
  const std::size_t frame = ZSTD_findFrameCompressedSize(bytes.data(), bytes.size());
  const auto size = ZSTD_getFrameContentSize(bytes.data(), bytes.size());
  std::string text(size > unpacked_checkpoint_max ? 0 : size, '\0');
  if (text.empty() || ZSTD_isError(frame) || ZSTD_decompress(text.data(), text.size(), bytes.data(), frame) != size)
    throw std::invalid_argument("the saved strategy state is damaged (it cannot be decompressed)");
  return parse_checkpoint(text);
}

void keep_checkpoint(const Journal& journal, Symbol account, Symbol tape, const StrategyCheckpoint& checkpoint,
                     const std::string& worker) {
  const std::string key = row_key(account, tape, worker);
  const CacheRow row{key, checked_value(key, checkpoint_text(checkpoint))};
  journal.cache().write({&row, 1}, {});
}

std::optional<StrategyCheckpoint> kept_checkpoint(const Journal& journal, Symbol account, Symbol tape, const std::string& worker) {
  const std::string key = row_key(account, tape, worker);
  const auto value = journal.cache().read(key);
  const auto text = value ? checked_body(key, *value) : std::nullopt;
  if (!text) return std::nullopt;
  try {
    StrategyCheckpoint checkpoint = parse_checkpoint(*text);
    if (std::max(checkpoint.facts, checkpoint.actions.read) > journal.end(account)) return std::nullopt;
    return checkpoint;
  } catch (const std::exception& error) {
    spdlog::warn("strategies: cannot read the checkpoint for {}: {}", tape.text(), error.what());
    return std::nullopt;
  }
}

}  // namespace tally
