// A CSV file of bars that a download appends to. It is locked while it is open, and a row that a crash cut short is removed.
#pragma once

#include <filesystem>
#include <optional>
#include <span>

#include "messages/market.hpp"
#include "persistence/open_file.hpp"

namespace tally {

class DownloadedFile {
 public:
  // Creates the file if it is missing. Throws CommandFailed if another process has locked it, or if no download wrote it.
  explicit DownloadedFile(std::filesystem::path path);
  // Removes the file if it has no bars.
  ~DownloadedFile();
  DownloadedFile(const DownloadedFile&) = delete;
  DownloadedFile& operator=(const DownloadedFile&) = delete;

  const std::filesystem::path& path() const { return path_; }
  // The file's first and last bar. Rely only on their open times and their four prices.
  const std::optional<BarObserved>& first() const { return first_; }
  const std::optional<BarObserved>& last() const { return last_; }

  void append(std::span<const BarObserved> bars);
  // Atomically replaces `later` with this file's bars followed by its own. This file is removed.
  void move_in_front_of(DownloadedFile& later);

 private:
  void read_ends();
  BarObserved bar_in(std::string_view row) const;
  [[noreturn]] void refuse() const;

  std::filesystem::path path_;
  OpenFile file_;
  std::optional<BarObserved> first_, last_;
  bool moved_ = false;
};

}  // namespace tally
