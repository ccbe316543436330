// The history of an account's configuration versions (bundles), rebuilt from its journal. To fold a journal entry is to apply it
// to this history, and `folded` is the last offset applied. `kept_fold` caches the result.
#include "node/account/bundle/bundle_log.hpp"

#include <algorithm>
#include <set>

#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/starting_point.hpp"
#include "persistence/atomic_file.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

constexpr std::size_t bundle_piece_bytes = std::size_t{192} << 10;

std::set<std::string> listed_hashes(const BundleLog& log) {
  std::set<std::string> hashes;
  for (const BundleVersion& version : log.versions)
    for (const BundleFile& file : version.record.files) hashes.insert(file.hash);
  return hashes;
}

void fold_bundle_version(BundleLog& log, const BundleRecorded& record, Time at) {
  if (!log.versions.empty() && log.versions.back().record.version == record.version) log.versions.pop_back();
  log.versions.push_back({record, at});
  log.approval = TransferStatus::requested;
  if (log.versions.size() > BundleLog::versions_max)
    log.versions.erase(log.versions.begin() + (log.in_force() == &log.versions.front() ? 1 : 0));
  const std::set<std::string> listed = listed_hashes(log);
  std::erase_if(log.contents, [&](const auto& content) { return !listed.contains(content.first); });
}

// A version that awaits approval shares its idempotency key with the command that needs the approval.
void fold_bundle_approval(BundleLog& log, const Message& event) {
  BundleRecorded& record = log.versions.back().record;
  if (const auto* denied = get_if<CommandDenied>(&event); denied && denied->key == record.key && record.transfer == 0)
    log.approval = TransferStatus::failed;
  const auto* step = get_if<TransferUpdated>(&event);
  if (!step || step->transfer.key != record.key || !step->transfer.investor.empty()) return;
  record.transfer = step->transfer.number;
  record.approved_by = step->transfer.approved_by;
  log.approval = step->transfer.status;
}

// Carries held directions over to the new version. A role is renamed if its binding changes between one product and a list.
void fold_strategy_version(LoggedStrategy& logged, const StrategyVersionAdopted& next) {
  for (const StrategyBinding& old : logged.version.bindings) {
    const auto role = strategy::continued_role(next.definition.roles, next.bindings, old.role, old.product);
    if (!role) continue;
    if (const auto held = logged.held.extract(old.role)) logged.held[next.definition.roles[*role]] = held.mapped();
  }
  logged.version = next;
}

std::string stored_content(const Journal& journal, Symbol account, const BundleLog& log, const BundleFile& file) {
  std::string content;
  if (const auto offsets = log.contents.find(file.hash); offsets != log.contents.end())
    for (const Offset offset : offsets->second)
      for (const EntryPtr& entry : journal.read(account, offset, 1))
        for (const Event& event : entry->events)
          if (const auto* piece = get_if<BundleContentStored>(&event.body); piece && piece->hash == file.hash)
            content += from_base64(piece->base64);
  if (content_hash(content) != file.hash)
    throw Damaged("the journal's copy of " + file.name + " is incomplete. Run tally journal verify");
  return content;
}

}  // namespace

void BundleLog::follow(const Journal& journal, Symbol account) {
  std::string cache_key = "bundle/1/";
  kept_fold::add_layout<BundleLog>(cache_key);
  const Offset before = folded;
  if (const auto row = before == 0 ? kept_fold::find(journal, account, cache_key) : std::nullopt)
    *this = read_state<BundleLog>(row->state);
  const Offset cached = folded;
  for_each_entry(journal, account, folded + 1, journal.committed(account), [this](const Entry& entry) { fold(entry); });
  if (folded != cached && (before == 0 || folded / kept_fold::worth_keeping != before / kept_fold::worth_keeping))
    kept_fold::keep(journal, account, cache_key, {folded, store_state<BundleLog>(*this)});
}

void BundleLog::fold(const Entry& entry) {
  folded = entry.offset;
  const bool is_from_profile = entry.producer == profile_producer;
  if (is_from_profile) configured_at = entry.recorded_at;
  for (const Event& event : entry.events) {
    if (requested()) fold_bundle_approval(*this, event.body);
    if (const auto* record = get_if<BundleRecorded>(&event.body)) {
      fold_bundle_version(*this, *record, entry.recorded_at);
    } else if (const auto* piece = get_if<BundleContentStored>(&event.body)) {
      if (piece->position == 0) contents[piece->hash].clear();  // an earlier attempt may have been interrupted
      contents[piece->hash].push_back(entry.offset);
    } else if (const auto* adopted = get_if<StrategyVersionAdopted>(&event.body)) {
      fold_strategy_version(strategies.try_emplace(adopted->strategy, LoggedStrategy{{}, entry.recorded_at}).first->second,
                            *adopted);
    } else if (const auto* intent = get_if<StrategyIntent>(&event.body); intent && strategies.contains(intent->strategy)) {
      strategies[intent->strategy].held[intent->role] = intent->direction;
    } else if (const auto* model = get_if<ModelAdopted>(&event.body)) {
      std::vector<std::string>& files = models[model->model];
      std::erase(files, model_file_name(model->hash.text()));
      files.push_back(model_file_name(model->hash.text()));
      if (files.size() > models_max) files.erase(files.begin());
    } else if (const auto* product = get_if<ProductDefined>(&event.body); product && is_from_profile) {
      products_added_at.try_emplace(product->product, entry.recorded_at);
    }
  }
}

const BundleVersion* BundleLog::in_force() const {
  for (auto one = versions.rbegin(); one != versions.rend(); ++one)
    if (one->record.status == BundleStatus::applied) return &*one;
  return nullptr;
}

const BundleVersion* BundleLog::requested() const {
  return !versions.empty() && versions.back().record.status == BundleStatus::requested ? &versions.back() : nullptr;
}

const BundleVersion* BundleLog::last_change(const std::string& file) const {
  const auto matches = [&](const BundleChange& change) { return change.file == file; };
  for (auto one = versions.rbegin(); one != versions.rend(); ++one)
    if (one->record.status == BundleStatus::applied && std::ranges::any_of(one->record.changes, matches)) return &*one;
  return nullptr;
}

const BundleVersion& BundleLog::numbered(std::uint64_t number) const {
  if (!in_force()) throw NotFound("the account has no configuration version yet. Start tallyd first");
  if (number == 0) return *in_force();
  const auto found = std::ranges::find(versions, number, [](const BundleVersion& one) { return one.record.version; });
  if (found == versions.end())
    throw NotFound("configuration version " + std::to_string(number) + " was not found. See tally config history");
  return *found;
}

bool BundleLog::has_listed(const BundleFile& file) const {
  const auto is_same = [&](const BundleFile& listed) { return listed.name == file.name && listed.hash == file.hash; };
  return std::ranges::any_of(versions, [&](const BundleVersion& one) {
    return one.record.status == BundleStatus::applied && std::ranges::any_of(one.record.files, is_same);
  });
}

std::string model_file_name(std::string_view hash) { return "models/" + std::string(hash) + ".model"; }

Bundle load_bundle(const Journal& journal, Symbol account, const BundleLog& log, const std::vector<BundleFile>& files,
                   const std::filesystem::path& cache) {
  Bundle bundle;
  for (const BundleFile& file : files) {
    bundle.put({file});
    if (file.hash.empty()) continue;
    auto content = cache.empty() ? std::nullopt : read_if_there(unpacked_file(cache, file.name));
    if (!content || content_hash(*content) != file.hash) content = stored_content(journal, account, log, file);
    bundle.put({file, std::make_shared<const std::string>(*std::move(content))});
  }
  return bundle;
}

std::vector<BundleContentStored> missing_content(const BundleLog& log, const Bundle& bundle) {
  std::set<std::string> stored = listed_hashes(log);
  std::vector<BundleContentStored> pieces;
  for (const auto& [name, item] : bundle.items) {
    if (!item.content || !stored.insert(item.file.hash).second) continue;
    const std::string_view content = *item.content;
    for (std::size_t position = 0; position < content.size(); position += bundle_piece_bytes)
      pieces.push_back({item.file.hash, content.size(), position, to_base64(content.substr(position, bundle_piece_bytes))});
  }
  return pieces;
}

}  // namespace tally
