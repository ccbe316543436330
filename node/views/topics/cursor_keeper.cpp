#include "node/views/topics/cursor_keeper.hpp"

#include <spdlog/spdlog.h>

#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto between_writes = 100ms;
constexpr auto after_a_refusal = 1s;
constexpr auto patience_for_others = 500ms;

NotFound no_cursor(const std::string& name, const std::string& shard) {
  return NotFound("no cursor '" + name + "' exists for shard " + shard + ". List cursors with tally topic cursors");
}

}  // namespace

CursorKeeper::CursorKeeper(std::filesystem::path file, PassOn pass_on) : file_(std::move(file)), pass_on_(std::move(pass_on)) {
  read();
  thread_ = std::thread([this] { keep(); });
}

// No account waits for what its consumers' places are worth: damaged ones are set aside.
void CursorKeeper::read() {
  if (!std::filesystem::exists(file_)) return;
  const std::string text = read_file(file_);
  try {
    for (const TopicCursor& row : cursors_of(text)) table_.merge(row);
  } catch (const std::exception& error) {
    table_ = {};
    const std::string aside = file_.string() + ".damaged";
    std::filesystem::rename(file_, aside);
    spdlog::error("{} is corrupt ({}) and was renamed to {}. Pass --from to tally topic follow to set the start position",
                  file_.string(), error.what(), aside);
  }
}

CursorKeeper::~CursorKeeper() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

std::vector<TopicCursor> CursorKeeper::cursors() const {
  std::lock_guard lock(mutex_);
  return table_.cursors();
}

std::optional<TopicCursor> CursorKeeper::find(const std::string& name, const std::string& shard) const {
  std::lock_guard lock(mutex_);
  const TopicCursor* row = table_.find(name, shard);
  return row ? std::optional(*row) : std::nullopt;
}

void CursorKeeper::changed(const TopicCursor& row) {
  ++changes_;
  if (pass_on_) untold_[{row.name, row.shard}] = row;
  wake_.notify_one();
}

TopicCursor CursorKeeper::make(TopicCursor wanted) {
  std::optional<TopicCursor> made;
  {
    std::lock_guard lock(mutex_);
    made = table_.make(std::move(wanted));
    if (!made)
      throw Refused("the limit of " + std::to_string(CursorTable::cursors_max) +
                    " cursors is reached. Remove one with tally topic delete");
    changed(*made);
  }
  await_disk();
  return *made;
}

void CursorKeeper::move(const std::string& name, const std::string& shard, Offset offset, std::uint64_t mark, Time at) {
  {
    std::lock_guard lock(mutex_);
    if (!table_.move(name, shard, offset, mark, at)) throw no_cursor(name, shard);
    changed(*table_.find(name, shard));
  }
  await_disk();
}

void CursorKeeper::drop(const std::string& name, const std::string& shard, Time at) {
  {
    std::lock_guard lock(mutex_);
    if (!table_.drop(name, shard, at)) throw no_cursor(name, shard);
    for (const TopicCursor& row : table_.rows())
      if (row.name == name && row.shard == shard) changed(row);
  }
  await_disk();
}

void CursorKeeper::acknowledge(const std::string& name, const std::string& shard, std::uint64_t epoch, Offset offset,
                               std::uint64_t mark, Time at) {
  std::lock_guard lock(mutex_);
  if (table_.acknowledge(name, shard, epoch, offset, mark, at)) changed(*table_.find(name, shard));
}

void CursorKeeper::take(const std::string& text) {
  const std::vector<TopicCursor> rows = cursors_of(text);
  std::lock_guard lock(mutex_);
  for (const TopicCursor& row : rows)
    if (table_.merge(row)) {
      ++changes_;   // not passed on: whoever changed it tells everybody it can reach
      wake_.notify_one();
    }
}

void CursorKeeper::pass_all_on() {
  std::lock_guard lock(mutex_);
  if (!pass_on_) return;
  for (const TopicCursor& row : table_.rows()) untold_[{row.name, row.shard}] = row;
  wake_.notify_one();
}

void CursorKeeper::await_disk() {
  std::unique_lock lock(mutex_);
  const std::uint64_t wanted = changes_;
  const std::uint64_t before = tries_;
  written_.wait(lock, [&] { return on_disk_ >= wanted || (tried_ >= wanted && tries_ > before); });
  if (pass_on_) written_.wait_for(lock, patience_for_others, [&] { return told_ >= wanted; });
  if (on_disk_ < wanted) throw Failure("the cursor is held in memory only, because writing it to disk failed: " + refusal_);
}

void CursorKeeper::keep() {
  std::unique_lock lock(mutex_);
  for (bool last = false; !last;) {
    wake_.wait(lock, [&] { return stopping_ || changes_ != on_disk_ || !untold_.empty(); });
    last = stopping_;
    const std::uint64_t changes = changes_;
    const bool writes = changes != on_disk_;
    const std::string all = writes ? cursors_text(table_.rows()) : "";
    std::vector<TopicCursor> told;
    for (auto& [place, row] : std::exchange(untold_, {})) told.push_back(std::move(row));
    lock.unlock();
    std::string refusal;
    try {
      if (writes) write_file_atomically(file_, all);
    } catch (const std::exception& error) {
      refusal = error.what();
    }
    lock.lock();
    if (refusal.empty()) on_disk_ = changes;
    else if (refusal_ != refusal) spdlog::error("cannot write topic cursors to disk: {}", refusal);
    refusal_ = refusal;
    tried_ = changes;
    ++tries_;
    written_.notify_all();
    if (last) return;
    lock.unlock();
    try {
      if (!told.empty()) pass_on_(cursors_text(told));
    } catch (const std::exception& error) {   // whoever comes is told all of them
      spdlog::debug("cannot send cursors to the other nodes: {}", error.what());
    }
    lock.lock();
    told_ = changes;
    written_.notify_all();
    wake_.wait_for(lock, refusal_.empty() ? between_writes : after_a_refusal, [&] { return stopping_; });
  }
}

}  // namespace tally
