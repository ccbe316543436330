// Fuzz target for configuration bundles. The input is either the JSON array of a request, or a profile followed by its files.
// Each file is a part that has its name on the first line. The input is treated as a change to the first sample.
#include "node/account/bundle/bundle.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>

#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {
namespace {

Bundle bundle_of_parts(std::string_view input) {
  const std::vector<std::string> parts = input_parts(input);
  const auto lookup = [&](const BundleFile& file, const BundleFile&) -> std::optional<BundleItem> {
    for (const std::string& part : parts)
      if (part.starts_with(file.name + '\n')) return BundleItem::of(file.name, file.kind, part.substr(file.name.size() + 1));
    return std::nullopt;
  };
  return collect_bundle(parts.front(), bundled_profile, {}, lookup);
}

const Bundle& base_bundle() {
  static const Bundle base = bundle_of_parts(sample_files("bundle").front());
  return base;
}

void expect_unpacked_inside(const std::string& name) {
  accepts<ProfileError>([&] {
    expect(unpacked_file("/version", name).lexically_normal().string().starts_with("/version/"), "a file stays in its folder");
  });
}

}  // namespace

bool check_bundle(std::string_view input) {
  const Bundle& base = base_bundle();
  Bundle bundle;
  if (input.starts_with('[')) {  // the control server reports any exception to its client
    if (!accepts<std::exception>([&] { bundle = bundle_from_json(boost::json::parse(input).as_array(), base); })) return false;
  } else {
    if (!accepts<ProfileError>([&] { bundle = bundle_of_parts(input); })) return false;
    std::vector<YamlChange> changes;
    if (!accepts<ProfileError>([&] { changes = yaml_changes(base.profile(), bundle.profile()); })) return false;
    expect(yaml_values(with_yaml_changes(base.profile(), changes)) == yaml_values(bundle.profile()),
           "the changes of a profile lead from the old one to the new one");
  }
  for (const auto& [name, item] : bundle.items) {
    expect_unpacked_inside(name);
    expect(item.file.hash == (item.content ? content_hash(*item.content) : ""), "a file has the hash of its content");
    expect(item.file.size == (item.content ? item.content->size() : 0), "a file has the size of its content");
  }
  boost::json::array request;
  if (!accepts<BadRequest>([&] { request = bundle_json(bundle, base); })) return false;
  expect(bundle_from_json(request, base).files() == bundle.files(), "a request carries the whole bundle");
  expect(bundle_changes(base, bundle).empty() == (bundle.files() == base.files()), "every difference is listed as a change");
  return true;
}

std::vector<std::string> bundle_samples() {
  std::vector<std::string> samples = sample_files("bundle");
  samples.push_back(boost::json::serialize(bundle_json(bundle_of_parts(samples.back()), base_bundle())));
  return samples;
}

}  // namespace tally::fuzz
