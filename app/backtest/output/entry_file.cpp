#include "app/backtest/output/entry_file.hpp"

#include <algorithm>
#include <array>

#include "actors/host/backtest/engine.hpp"
#include "messages/stored.hpp"
#include "persistence/crc32c.hpp"

namespace tally::backtest {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view head = "tally entries v2 ", head_before = "tally entries v1 ";
constexpr std::byte form_mark{16}, rows_mark{17};
constexpr std::size_t rows_size = 1 << 15;  // of a frame, about
constexpr std::size_t frame_max = 1 << 28;
constexpr std::size_t import_piece = 256;
constexpr std::size_t direct_entries_max = 256;  // after a row; the next row would have to wait for the other thread
constexpr std::size_t events_per_batch = 4'096;

using Word = std::array<unsigned char, 4>;

Word word_of(std::uint32_t value) {
  return {static_cast<unsigned char>(value), static_cast<unsigned char>(value >> 8), static_cast<unsigned char>(value >> 16),
          static_cast<unsigned char>(value >> 24)};
}
std::uint32_t value_of(const unsigned char* word) {
  return word[0] | std::uint32_t{word[1]} << 8 | std::uint32_t{word[2]} << 16 | std::uint32_t{word[3]} << 24;
}

std::vector<fs::path> entry_files(const fs::path& directory) {
  std::vector<fs::path> files;
  for (const auto& found : fs::directory_iterator(directory))
    if (found.path().extension() == entry_file_ending) files.push_back(found.path());
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

EntryFileOut::EntryFileOut(const fs::path& directory, Symbol shard, bool has_many_investors)
    : file_(directory / (directory_name(shard) + entry_file_ending)),
      has_many_investors_(has_many_investors),
      rows_(rows_size + varint_size_max + EntryRows::size_max) {
  file_.line(std::string(head) + std::string(shard.text()));
}

void EntryFileOut::append(const Entry& entry) {
  if (!has_many_investors_ || ++entries_since_row_ <= direct_entries_max) return write(entry);
  EntryBatch& batch = entries_.filling();
  batch.envelopes.push_back(
      {entry.offset, entry.term, entry.causation, entry.correlation, entry.at, entry.recorded_at, entry.producer, {}});
  batch.event_counts.push_back(entry.events.size());
  batch.events.insert(batch.events.end(), entry.events.begin(), entry.events.end());
  if (batch.events.size() >= events_per_batch) entries_.submit();
}

void EntryFileOut::write(EntryBatch& batch) {
  std::vector<Event> events;
  auto next = std::make_move_iterator(batch.events.begin());
  for (std::size_t i = 0; i < batch.envelopes.size(); ++i) {
    const auto first = std::exchange(next, next + static_cast<std::ptrdiff_t>(batch.event_counts[i]));
    Entry& entry = batch.envelopes[i];
    events.clear();
    events.assign(first, next);
    entry.events.swap(events);
    write(entry);
    entry.events.swap(events);
  }
  batch.envelopes.clear();
  batch.event_counts.clear();
  batch.events.clear();
}

void EntryFileOut::write(const Entry& entry) {
  end_rows();
  bytes_.clear();
  store_entry(entry, bytes_);
  frame(bytes_);
}

void EntryFileOut::append(const fast_path::Form& form, const fast_path::Row& row) {
  if (std::exchange(entries_since_row_, 0) > direct_entries_max) entries_.drain();
  const std::size_t number = number_of(form);
  std::uint8_t* const begin = rows_.data();
  if (rows_size_ == 0) begin[rows_size_++] = static_cast<std::uint8_t>(rows_mark);
  rows_size_ = static_cast<std::size_t>(forms_[number].write(row, fast_path::put_varint(number, begin + rows_size_)) - begin);
  if (rows_size_ >= rows_size) end_rows();
}

void EntryFileOut::finish() {
  entries_.drain();
  end_rows();
  file_.finish();
}

std::size_t EntryFileOut::number_of(const fast_path::Form& form) {
  const auto [known, first] = numbers_.try_emplace(form.fingerprint(), forms_.size());
  if (!first) return known->second;
  end_rows();
  bytes_.assign(1, form_mark);
  form.store(bytes_);
  frame(bytes_);
  forms_.emplace_back();
  return forms_.size() - 1;
}

void EntryFileOut::end_rows() {
  if (rows_size_ == 0) return;
  frame(std::as_bytes(std::span(rows_).first(rows_size_)));
  rows_size_ = 0;
}

void EntryFileOut::frame(std::span<const std::byte> content) {
  const Word length = word_of(static_cast<std::uint32_t>(content.size())), sum = word_of(crc32c(content));
  file_.bytes(length.data(), length.size());
  file_.bytes(sum.data(), sum.size());
  file_.bytes(content.data(), content.size());
}

EntryFilesOut::EntryFilesOut(fs::path directory, bool has_many_investors)
    : directory_(std::move(directory)), has_many_investors_(has_many_investors) {
  fs::create_directories(directory_);
}

EntryFileOut& EntryFilesOut::of(Symbol shard) {
  for (const auto& [known, file] : files_)
    if (known == shard) return *file;
  return *files_.emplace_back(shard, std::make_unique<EntryFileOut>(directory_, shard, has_many_investors_)).second;
}

void EntryFilesOut::finish() {
  for (const auto& [shard, file] : files_) file->finish();
}

std::vector<const LineFile*> EntryFilesOut::files() const {
  std::vector<const LineFile*> all;
  for (const auto& [shard, out] : files_) all.push_back(&out->file());
  return all;
}

EntryFile::EntryFile(const fs::path& file) : name_(file.string()), in_(file, std::ios::binary) {
  std::string line;
  if (!in_ || !std::getline(in_, line) || !(line.starts_with(head) || line.starts_with(head_before)))
    throw JournalError(name_ + " is not a backtest journal file. Import the unchanged journal/ directory of a backtest.");
  shard_ = Symbol(line.substr(head.size()));
}

bool EntryFile::next(Entry& entry) {
  try {
    while (taken_ == ends_.size()) {
      if (rows_ && !rows_->at_end()) {
        next_row();
        continue;
      }
      rows_.reset();
      if (!next_frame()) return false;
      if (bytes_.empty()) fail("is empty");
      if (bytes_.front() == form_mark) forms_.push_back({fast_path::Form::read(std::span(bytes_).subspan(1)), {}});
      else if (bytes_.front() == rows_mark) rows_.emplace(std::span(bytes_).subspan(1));
      else {
        read_entry(bytes_, entry);
        if (entry.offset != last_ + 1) fail("is out of sequence");
        last_ = entry.offset;
        return true;
      }
    }
    const std::size_t begin = taken_ == 0 ? 0 : ends_[taken_ - 1];
    read_entry(filled_.subspan(begin, ends_[taken_++] - begin), entry);
  } catch (const StoredError& error) {
    fail(std::string("is damaged: ") + error.what());
  }
  if (entry.offset != last_ + 1) fail("is out of sequence");
  last_ = entry.offset;
  return true;
}

void EntryFile::next_row() {
  const std::uint64_t number = rows_->take_varint();
  if (number >= forms_.size()) rows_->refuse("a row refers to an unknown form");
  Known& known = forms_[number];
  known.rows.read(*rows_, known.form.kinds(), row_);
  filled_ = known.form.fill(row_);
  ends_ = known.form.ends();
  taken_ = 0;
}

// False at the end.
bool EntryFile::next_frame() {
  unsigned char frame[8];
  in_.read(reinterpret_cast<char*>(frame), sizeof frame);
  if (in_.gcount() == 0) return false;
  const std::uint32_t length = value_of(frame);
  if (in_.gcount() != sizeof frame || length > frame_max) fail("is truncated");
  bytes_.resize(length);
  in_.read(reinterpret_cast<char*>(bytes_.data()), length);
  if (in_.gcount() != static_cast<std::streamsize>(length)) fail("is truncated");
  if (crc32c(bytes_) != value_of(frame + 4)) fail("is damaged");
  return true;
}

void EntryFile::fail(const std::string& why) const {
  throw JournalError(name_ + ": journal entry " + std::to_string(last_ + 1) + ' ' + why + ". Run the backtest again.");
}

bool has_entry_files(const fs::path& directory) { return fs::is_directory(directory) && !entry_files(directory).empty(); }

ExportReport import_entries(const fs::path& directory, Journal& into) {
  ExportReport report;
  for (const fs::path& path : entry_files(directory)) {
    EntryFile file(path);
    const Symbol shard = file.shard();
    if (shard == strategies_shard()) continue;
    if (into.end(shard) > 0)
      throw JournalError("the journal already has entries for " + std::string(shard.text()) +
                         ". Import into an empty directory.");
    ++report.shards;
    ++report.files;
    std::vector<EntryPtr> piece;
    const auto flush = [&] {
      if (piece.empty()) return;
      into.append(shard, piece.front()->offset, piece);
      into.wait_committed(shard, piece.back()->offset);
      piece.clear();
    };
    for (Entry entry; file.next(entry);) {
      ++report.entries;
      report.events += entry.events.size();
      piece.push_back(std::make_shared<const Entry>(std::move(entry)));
      if (piece.size() == import_piece) flush();
    }
    flush();
  }
  return report;
}

}  // namespace tally::backtest
