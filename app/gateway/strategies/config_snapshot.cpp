// The console's access to one version of an account's configuration. It reads the files from the node and submits edits to it.
#include "app/gateway/strategies/config_snapshot.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>

#include "app/gateway/reads/reader_text.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

// A temporary file in the node's data directory that carries an edit's files, because a request to the node is limited to 1 MiB.
class StagedEdit {
 public:
  StagedEdit(const DataDirectory& data, const ConfigEdit& edit) {
    static std::atomic<std::uint64_t> count{0};
    file_ = data.path / fmt::format(".config-edit-{}-{}", ::getpid(), ++count);
    boost::json::object files;
    for (const auto& [name, content] : edit.files) files[bundle_name(name)] = to_base64(content);
    const AsOwnerOf owner(data.path);
    write_private_file_atomically(file_, boost::json::serialize(files));
  }
  ~StagedEdit() { ::unlink(file_.c_str()); }
  StagedEdit(const StagedEdit&) = delete;
  StagedEdit& operator=(const StagedEdit&) = delete;

  std::string name() const { return file_.filename().string(); }

 private:
  std::filesystem::path file_;
};

}  // namespace

ConfigSnapshot::ConfigSnapshot(const RequestContext& context, const std::string& version)
    : context_(context), account_(account_from_path(context).text()) {
  RequestParameters named;
  named.set("version", version);
  const boost::json::object request{{"op", "config_read"}, {"version", named.number("version", 0, INT32_MAX)}};
  listing_ = config_view<ConfigListing>(context.mirrors.journal().ask(request, account_));
  profile_ = read_profile_text(listing_.profile, bundled_profile);
}

const ProductDefined& ConfigSnapshot::product(const std::string& name) const {
  for (const ProductDefined& defined : profile_.products)
    if (defined.product.text() == name) return defined;
  throw NotFound("the account has no product '" + name.substr(0, 64) + "'. Add the product first");
}

std::vector<ConfiguredStrategy> ConfigSnapshot::strategies() const {
  std::vector<ConfiguredStrategy> all;
  for (const StrategySetting& setting : profile_.strategies) {
    const BundleItem item = BundleItem::of(setting.file, BundleFileKind::strategy, content(setting.file));
    all.push_back({strategy_name_in(item), setting, *item.content});
  }
  return all;
}

ConfiguredStrategy ConfigSnapshot::strategy(const std::string& name) const {
  for (ConfiguredStrategy& one : strategies())
    if (one.name == name) return std::move(one);
  throw NotFound(fmt::format("configuration version {} has no strategy '{:.64}'. Check the name", version(), name));
}

const BundleFile* ConfigSnapshot::file(const std::string& name) const {
  const auto found = std::ranges::find(listing_.files, bundle_name(name), &BundleFile::name);
  return found == listing_.files.end() ? nullptr : &*found;
}

std::filesystem::path ConfigSnapshot::path_of(const std::string& name) const {
  return unpacked_file(ConfigDirectory(context_.data, Symbol(account_)).current(), name);
}

std::string ConfigSnapshot::unused_file_name(const std::string& folder, std::string stem, const std::string& extension) const {
  std::ranges::replace_if(
      stem, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, '-');
  std::string name = fmt::format("{}/{}{}", folder, stem, extension);
  for (int number = 2; file(name); ++number) name = fmt::format("{}/{}-{}{}", folder, stem, number, extension);
  return name;
}

std::string ConfigSnapshot::content(const std::string& name) const {
  const BundleFile* listed = file(name);
  if (auto local = read_if_there(path_of(name)); local && listed && content_hash(*local) == listed->hash)
    return *std::move(local);
  const boost::json::object request{{"op", "config_read"}, {"version", version()}, {"file", name}};
  return from_base64(config_view<ConfigFileContent>(context_.mirrors.journal().ask(request, account_)).base64);
}

ConfigResult ConfigSnapshot::apply(const ConfigEdit& edit) const {
  const StagedEdit staged(context_.data, edit);
  boost::json::object request{{"op", "config_apply"}, {"from_api", true},      {"by", context_.who.name},
                              {"base", version()},    {"reason", edit.reason}, {"staged_files", staged.name()}};
  if (!context_.request.idempotency_key.empty()) request["key"] = context_.request.idempotency_key;
  if (edit.sets_up_alerts) request["sets_up_alerts"] = true;
  if (edit.dry_run) request["dry_run"] = true;
  auto result = config_view<ConfigResult>(context_.mirrors.journal().ask(request, account_));
  for (std::string& note : result.notes) note = without_command_advice(note);
  return result;
}

}  // namespace tally
