// Database rows that hold one journal entry or several consecutive ones, keyed by the last offset. A packed row consists of a
// format byte, the number of entries, their sizes, and then their bytes.
#include "persistence/entry_row.hpp"

#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr char packed_format = 2;  // first byte of a packed row. Lower values are formats of a single entry
constexpr std::size_t size_bytes = sizeof(std::uint32_t);

// Merges values that are adjacent in memory into one piece.
std::vector<std::string_view> joined(std::string_view head, std::span<const std::string_view> values) {
  std::vector<std::string_view> pieces{head};
  for (const std::string_view value : values) {
    std::string_view& previous = pieces.back();
    if (pieces.size() > 1 && previous.data() + previous.size() == value.data())
      previous = {previous.data(), previous.size() + value.size()};
    else
      pieces.push_back(value);
  }
  return pieces;
}

}  // namespace

RowValues::RowValues(Offset last, std::string_view row) : last_(last), next_(last), values_(row) {
  if (row.empty() || row.front() != packed_format) return;
  wire::Reader head(row.substr(1));
  const auto count = head.be<std::uint32_t>();
  sizes_ = head.take(count * size_bytes);
  values_ = head.rest();
  next_ = head.ok() && count > 0 && count <= last ? last - count + 1 : 0;
}

std::string_view RowValues::take() {
  ++next_;
  if (sizes_.empty()) return values_;
  const auto size = wire::read_be<std::uint32_t>(sizes_.data());
  sizes_.remove_prefix(size_bytes);
  if (size > values_.size() || (sizes_.empty() && size != values_.size())) return {};
  const std::string_view value = values_.substr(0, size);
  values_.remove_prefix(size);
  return value;
}

void put_row(RowBatch& batch, log_format::ShardNumber shard, Offset first, std::span<const std::string_view> values) {
  const log_format::Key key = log_format::entry_key(shard, first + values.size() - 1);
  if (values.size() == 1) return batch.put(Family::entries, log_format::view(key), values.front());
  std::string head(1, packed_format);
  head.reserve(1 + size_bytes * (1 + values.size()));
  wire::append_be(head, static_cast<std::uint32_t>(values.size()));
  for (const std::string_view value : values) wire::append_be(head, static_cast<std::uint32_t>(value.size()));
  batch.put_pieces(Family::entries, log_format::view(key), joined(head, values));
}

}  // namespace tally
