// Computes a file's SHA-256 while it is read. For a large file, a background thread loads and hashes a few windows ahead of the
// reader.
#include "app/backtest/prices/hashed_bytes.hpp"

#include "messages/hex.hpp"

namespace tally::backtest {

HashedBytes::HashedBytes(const std::filesystem::path& file)
    : FileBytes(file), capacity_(size().value() <= whole_bytes_max ? *size() + 1 : window_bytes), window_(load(0)) {
  if (has_more()) thread_ = std::jthread([this, first = window_](const std::stop_token& stop) { hash_from(first, stop); });
}

HashedBytes::Window HashedBytes::load(std::uint64_t offset) {
  auto window = std::make_shared<std::string>(capacity_, '\0');
  window->resize(FileBytes::read(offset, *window));
  return window;
}

// Runs on the background thread. Each window is queued for the reader before it is hashed.
void HashedBytes::hash_from(Window window, const std::stop_token& stop) try {
  Sha256 hash;
  for (std::uint64_t offset = capacity_;; offset += capacity_) {
    hash.update(std::as_bytes(std::span(*window)));
    if (window->size() < capacity_) break;
    window = load(offset);
    std::unique_lock lock(mutex_);
    if (!changed_.wait(lock, stop, [this] { return ahead_.size() < windows_ahead_max; })) return;
    ahead_.push_back(window);
    changed_.notify_all();
  }
  digest_ = hash.finish();
} catch (const std::exception&) {
  const std::lock_guard lock(mutex_);
  failure_ = std::current_exception();
  changed_.notify_all();
}

void HashedBytes::advance() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !ahead_.empty() || failure_; });
  if (ahead_.empty()) std::rethrow_exception(failure_);
  begin_ += window_->size();
  window_ = std::move(ahead_.front());
  ahead_.pop_front();
  changed_.notify_all();
}

std::size_t HashedBytes::read(std::uint64_t offset, std::span<char> out) {
  if (offset < begin_ || offset > begin_ + window_->size()) return FileBytes::read(offset, out);
  std::size_t done = window_->copy(out.data(), out.size(), offset - begin_);
  while (done < out.size() && has_more()) {
    advance();
    done += window_->copy(&out[done], out.size() - done);
  }
  return done;
}

std::string HashedBytes::finish() {
  if (!thread_.joinable()) return to_hex(sha256(std::as_bytes(std::span(*window_))));
  while (has_more()) advance();
  thread_.join();
  if (failure_) std::rethrow_exception(failure_);
  return to_hex(digest_);
}

}  // namespace tally::backtest
