#include "app/backtest/hashed_bytes.hpp"

#include "messages/hex.hpp"

namespace tally::backtest {

HashedBytes::HashedBytes(const std::filesystem::path& file)
    : FileBytes(file), capacity_(size().value() <= whole_bytes_max ? *size() + 1 : window_bytes) {
  load_next(0);
  advance();
}

void HashedBytes::load_next(std::uint64_t offset) {
  next_.resize(capacity_);
  next_.resize(FileBytes::read(offset, next_));
  if (offset > 0 || next_.size() == capacity_) hash_.update(std::as_bytes(std::span(next_)));
}

void HashedBytes::advance() {
  if (loading_.valid()) loading_.get();
  begin_ += window_.size();
  window_.swap(next_);
  if (has_more()) loading_ = std::async(&HashedBytes::load_next, this, begin_ + capacity_);
}

std::size_t HashedBytes::read(std::uint64_t offset, std::span<char> out) {
  if (offset < begin_ || offset > begin_ + window_.size()) return FileBytes::read(offset, out);
  std::size_t done = window_.copy(out.data(), out.size(), offset - begin_);
  while (done < out.size() && has_more()) {
    advance();
    done += window_.copy(&out[done], out.size() - done);
  }
  return done;
}

std::string HashedBytes::finish() {
  while (has_more()) advance();
  hash_.update(std::as_bytes(std::span(whole())));
  return to_hex(hash_.finish());
}

}  // namespace tally::backtest
