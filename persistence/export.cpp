#include "persistence/export.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cstdio>
#include <map>

#include "messages/catalog.hpp"
#include "messages/event_line.hpp"
#include "messages/hex.hpp"
#include "messages/json.hpp"
#include "messages/json_text.hpp"
#include "messages/stored.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/line_file.hpp"
#include "persistence/sha256.hpp"
#include "persistence/staged_directory.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::size_t import_piece = 256;

std::string suffix(Compression compression) { return compression == Compression::zstd ? ".jsonl.zst" : ".jsonl"; }

std::string utc_date(Time time) {
  using namespace std::chrono;
  const year_month_day date(floor<days>(sys_time<nanoseconds>(nanoseconds(time.ns))));
  char text[32];
  std::snprintf(text, sizeof text, "%04d-%02u-%02u", static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()));
  return text;
}

Bytes stored_bytes(const Entry& entry) {
  Bytes bytes;
  store_entry(entry, bytes);
  return bytes;
}

// True where the JSON of an entry says all that its stored bytes say.
bool json_is_whole(const json::value& value, const Bytes& stored) {
  try {
    return stored_bytes(entry_from_json(value)) == stored;
  } catch (const std::exception&) {
    return false;
  }
}

std::string entry_line(const Entry& entry, const json::value& whole) {
  const Bytes stored = stored_bytes(entry);
  json::object line{{"crc32c", crc32c(stored)}, {"entry", whole}};
  if (!json_is_whole(whole, stored)) line.emplace("stored", to_hex(stored));
  return json::serialize(line);
}

Bytes bytes_of_hex(std::string_view text) {
  auto bytes = from_hex(text);
  if (!bytes) throw JournalError("'stored' is not hexadecimal");
  return *std::move(bytes);
}

// One shard's files, those of one date open at a time: moments do not fall within a shard.
class ShardExport {
 public:
  ShardExport(fs::path directory, Compression compression, ExportReport& report)
      : directory_(std::move(directory)), suffix_(suffix(compression)), report_(report) {
    fs::create_directories(directory_);
    entries_ = std::make_unique<LineWriter>(directory_ / ("entries" + suffix_));
    ++report_.files;
  }

  void entry(const Entry& entry, Symbol shard) {
    const json::value whole = to_json(entry, shard);
    entries_->line(entry_line(entry, whole));
    turn_to(utc_date(entry.at));
    for (std::size_t i = 0; i < entry.events.size(); ++i) write_event(entry, i, whole);
    ++report_.entries;
    report_.events += entry.events.size();
  }

  void close() {
    entries_->close();
    close_topics();
  }

 private:
  // The entry's envelope with this one event in place of all.
  void write_event(const Entry& entry, std::size_t index, const json::value& whole) {
    const json::object line = event_line(whole, index);
    topic(std::string(row_of(entry.events[index].body).about.topic)).line(json::serialize(line));
  }

  LineWriter& topic(const std::string& name) {
    auto& writer = topics_[name.empty() ? "opaque" : name];
    if (writer) return *writer;
    const fs::path file = directory_ / (name.empty() ? "opaque" : name) / (date_ + suffix_);
    fs::create_directories(file.parent_path());
    if (!fs::exists(file)) ++report_.files;
    writer = std::make_unique<LineWriter>(file);
    return *writer;
  }

  void turn_to(const std::string& date) {
    if (date == date_) return;
    close_topics();
    date_ = date;
  }
  void close_topics() {
    for (auto& [name, writer] : topics_) writer->close();
    topics_.clear();
  }

  fs::path directory_;
  std::string suffix_;
  ExportReport& report_;
  std::unique_ptr<LineWriter> entries_;
  std::string date_;
  std::map<std::string, std::unique_ptr<LineWriter>> topics_;
};

struct Line {
  Symbol shard;
  EntryPtr entry;
};

Line parse_line(std::string_view text) {
  json::parse_options options;
  options.max_depth = 40;
  const json::value line = json::parse(text, {}, options);
  const auto sum = line.at("crc32c").to_number<std::uint32_t>();
  const json::object& object = line.as_object();
  Entry entry =
      object.contains("stored") ? read_entry(bytes_of_hex(line.at("stored").as_string())) : entry_from_json(line.at("entry"));
  if (crc32c(stored_bytes(entry)) != sum)
    throw JournalError("checksum mismatch: the entry was changed after the export. Export the journal again");
  return {Symbol(line.at("entry").at("shard").as_string()), std::make_shared<const Entry>(std::move(entry))};
}

// Appends in pieces, and waits for each: what is in memory stays bounded.
class ShardImport {
 public:
  ShardImport(Journal& into, ExportReport& report) : into_(into), report_(report) {}

  void take(Line line) {
    if (piece_.empty() && read_ == 0) begin(line.shard);
    if (line.shard != shard_) throw JournalError("the line belongs to another shard (the journal of another account or venue). "
        "Export the journal again");
    if (line.entry->offset != read_ + 1)
      throw JournalError("offset " + std::to_string(line.entry->offset) + " is out of sequence. Export the journal again");
    ++read_;
    report_.events += line.entry->events.size();
    piece_.push_back(std::move(line.entry));
    if (piece_.size() == import_piece) flush();
  }

  void flush() {
    if (piece_.empty()) return;
    into_.append(shard_, piece_.front()->offset, piece_);
    into_.wait_committed(shard_, piece_.back()->offset);
    report_.entries += piece_.size();
    piece_.clear();
  }

 private:
  void begin(Symbol shard) {
    if (into_.end(shard) > 0)
      throw JournalError("the journal already has entries for shard " + std::string(shard.text()) +
                         ". Import into an empty data directory");
    shard_ = shard;
  }

  Journal& into_;
  ExportReport& report_;
  Symbol shard_;
  Offset read_ = 0;
  std::vector<EntryPtr> piece_;
};

void import_shard(const fs::path& file, Journal& into, ExportReport& report) {
  ShardImport shard(into, report);
  std::uint64_t number = 0;
  try {
    read_lines(file, [&](std::string_view text) {
      ++number;
      shard.take(parse_line(text));
    });
    shard.flush();
  } catch (const std::exception& error) {
    throw JournalError(file.string() + ", line " + std::to_string(number) + ": " + error.what());
  }
}

}  // namespace

std::string directory_name(Symbol shard) {
  std::string name;
  for (const char c : shard.text()) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-' ||
                       (c == '.' && !name.empty());
    char escaped[4];
    std::snprintf(escaped, sizeof escaped, "%%%02X", static_cast<unsigned>(static_cast<unsigned char>(c)));
    name += plain ? std::string(1, c) : escaped;
  }
  return name;
}

namespace {

// How many entries of each shard there are: a file may have been cut off where a line ends, or left behind.
constexpr const char* list_name = "shards.json";

void write_list(const Journal& journal, const fs::path& out) {
  boost::json::object list;
  for (const Symbol shard : journal.shards()) list[shard.text()] = journal.committed(shard);
  write_file_atomically(out / list_name, boost::json::serialize(list) + "\n");
}

// Exports of before have none.
void compare_with_list(const fs::path& from, const Journal& into) {
  if (!fs::exists(from / list_name)) return;
  std::map<Symbol, Offset> list;
  try {
    const boost::json::value said = parse_json_text(read_file(from / list_name));
    for (const auto& [shard, entries] : said.as_object()) list[Symbol(shard)] = entries.to_number<Offset>();
  } catch (const std::exception& error) {
    throw JournalError((from / list_name).string() + " is corrupt: " + error.what());
  }
  for (const auto& [shard, entries] : list)
    if (into.end(shard) != entries)
      throw JournalError("the export is incomplete: it has " + std::to_string(into.end(shard)) + " of the " +
                         std::to_string(entries) + " entries of shard " + std::string(shard.text()));
}

}  // namespace

ExportReport export_journal(const Journal& journal, const fs::path& out, Compression compression) {
  if (fs::exists(out)) throw JournalError(out.string() + " already exists. Choose another output path");
  StagedDirectory staged(out);
  ExportReport report;
  for (const Symbol shard : journal.shards()) {
    ShardExport files(staged.path() / directory_name(shard), compression, report);
    for_each_entry(journal, shard, 1, journal.committed(shard), [&](const Entry& entry) { files.entry(entry, shard); });
    files.close();
    ++report.shards;
  }
  write_list(journal, staged.path());
  ++report.files;
  staged.commit();
  return report;
}

EntryPtr entry_of_export_line(std::string_view line) { return parse_line(line).entry; }

ExportedEntries export_entries(const Journal& journal, Symbol shard, Offset from, Offset to) {
  constexpr std::size_t text_bytes_max = std::size_t{16} << 20;
  std::string text;
  Offset last = from - 1;
  while (last < to && text.size() < text_bytes_max) {
    const Offset first = last + 1;
    last = std::min<Offset>(to, last + import_piece);
    for_each_entry(journal, shard, first, last, [&](const Entry& entry) { text += entry_line(entry, to_json(entry, shard)) + '\n'; });
  }
  ExportedEntries exported{zstd_frame_of(text), last};
  Offset next = from;
  read_zstd_lines(exported.frame, [&](std::string_view line) { next += entry_of_export_line(line)->offset == next ? 1 : 0; });
  if (next != last + 1) throw JournalError("cannot export entry " + std::to_string(next) + ". Run `tally journal verify`");
  return exported;
}

ExportReport import_journal(const fs::path& from, Journal& into) {
  ExportReport report;
  if (!fs::is_directory(from)) throw JournalError(from.string() + " is not a directory");
  for (const auto& shard : fs::directory_iterator(from)) {
    for (const Compression compression : {Compression::none, Compression::zstd}) {
      const fs::path file = shard.path() / ("entries" + suffix(compression));
      if (!fs::exists(file)) continue;
      import_shard(file, into, report);
      ++report.shards;
      ++report.files;
    }
  }
  if (report.files == 0)
    throw JournalError(from.string() + " is not a journal export: it contains no */entries.jsonl or */entries.jsonl.zst. "
        "Specify a directory written by `tally journal export`");
  compare_with_list(from, into);
  return report;
}

}  // namespace tally
