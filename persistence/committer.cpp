#include "persistence/committer.hpp"

#include "persistence/fatal.hpp"

namespace tally {
namespace {

constexpr std::size_t kept_batch_bytes_max = std::size_t{1} << 20;

}  // namespace

Committer::Committer(LogDatabase& log, DurableMarks& entries, DurableMarks& promises, HashChain& chain, Limits limits)
    : log_(log), entries_mark_(entries), promises_mark_(promises), chain_(chain), limits_(limits) {}

Committer::~Committer() {
  if (!thread_.joinable()) return;
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

void Committer::start() {
  thread_ = std::thread([this] { run(); });
}

void Committer::check_room(std::size_t bytes) const {
  if (waiting_bytes_.load() + bytes > limits_.waiting_bytes_max)
    throw JournalError("the journal's write queue is full: more than " + std::to_string(limits_.waiting_bytes_max >> 20) +
                       " MiB are waiting to be committed. Check that the disk is not full or stalled");
}

void Committer::push(ShardLog& shard, GroupWrite write, Commit when) {
  bool wake = false;
  waiting_bytes_.fetch_add(write.block->bytes.size());
  {
    std::lock_guard lock(mutex_);
    if (waiting_.empty()) oldest_ = Clock::now();
    waiting_.push_back({&shard, std::move(write)});
    urgent_ |= when == Commit::now;
    // The first of a cascade wakes the thread, too: it sleeps on, but not without end.
    wake = asleep_ && (urgent_ || waiting_.size() == 1);
    if (wake) asleep_ = false;
  }
  if (wake) wake_.notify_one();
}

void Committer::hurry() {
  bool wake = false;
  {
    std::lock_guard lock(mutex_);
    if (waiting_.empty() || urgent_) return;
    urgent_ = true;
    wake = asleep_;
    asleep_ = false;
  }
  if (wake) wake_.notify_one();
}

void Committer::run() {
  std::vector<RoundPart> parts;
  while (take(parts)) {
    write(parts);
    release_room(parts);
    report(parts, entries_mark_, promises_mark_);
    chain_.work();
    if (round_call_) round_call_();
    parts.clear();
  }
  // The last groups' links: nothing comes after them to carry their rows.
  chain_.finish();
  LogBatch rows(log_, batch_);
  put_links(rows);
  if (batch_.Count() > 0) sync();
}

bool Committer::take(std::vector<RoundPart>& parts) {
  std::unique_lock lock(mutex_);
  while (waiting_.empty() || !ready()) {
    if (waiting_.empty() && stopping_) return false;
    sleep(lock);
  }
  std::size_t bytes = 0;
  std::size_t count = 0;
  while (count < waiting_.size() && bytes < limits_.group_bytes_max) bytes += waiting_[count++].write.block->bytes.size();
  parts.assign(std::make_move_iterator(waiting_.begin()),
               std::make_move_iterator(waiting_.begin() + static_cast<std::ptrdiff_t>(count)));
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
  if (waiting_.empty()) urgent_ = false;
  return true;
}

void Committer::sleep(std::unique_lock<std::mutex>& lock) {
  asleep_ = true;
  const auto woken = [&] { return !asleep_ || stopping_; };
  if (waiting_.empty()) wake_.wait(lock, woken);
  else wake_.wait_until(lock, oldest_ + limits_.gather_max, woken);
  asleep_ = false;
}

void Committer::write(std::vector<RoundPart>& parts) {
  LogBatch rows(log_, batch_);  // its rows carry sums of their own
  put_links(rows);
  lower_marks(parts, entries_mark_);
  if (put_entries(parts, rows) && !std::exchange(packed_, true)) packing_call_();
  sync();
}

bool Committer::put_entries(const std::vector<RoundPart>& parts, RowBatch& rows) {
  try {
    return add_rows(parts, log_, rows);
  } catch (const RowsUnreadable& unreadable) {
    storage_failed(unreadable.what());
  }
}

void Committer::put_links(RowBatch& rows) {
  for (const HashChain::Row& row : chain_.take_rows()) rows.put(Family::side, log_format::view(row.key), row.value);
}

void Committer::sync() {
  log_.write(batch_);
  rounds_.fetch_add(1, std::memory_order_relaxed);
  if (batch_.GetDataSize() > kept_batch_bytes_max) batch_ = rocksdb::WriteBatch();
  else batch_.Clear();
}

void Committer::release_room(const std::vector<RoundPart>& parts) {
  std::size_t bytes = 0;
  for (const RoundPart& part : parts) bytes += part.write.block->bytes.size();
  waiting_bytes_.fetch_sub(bytes);
}

}  // namespace tally
