// The file in which a notifier remembers the alerts whose ends it still has to send. Losing it only repeats the present
// problems and omits some ends, so a damaged file or a full disk is no error.
#pragma once

#include <boost/json.hpp>
#include <filesystem>

#include "node/core/health.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

class SentAlertsFile {
 public:
  explicit SentAlertsFile(std::filesystem::path file) : file_(std::move(file)), text_(read_if_there(file_).value_or("")) {}

  std::vector<DeliveryHealth> read() const try {
    return health_in(boost::json::parse(text_).as_object()).deliveries;
  } catch (const std::exception&) {
    return {};
  }

  // Touches the disk only if the rows have changed, or if the last attempt failed.
  void write(std::vector<DeliveryHealth> rows) try {
    std::string text = boost::json::serialize(health_json({.node = "", .deliveries = std::move(rows)}));
    if (text != text_) write_private_file_atomically(file_, text);
    text_ = std::move(text);
  } catch (const std::system_error&) {
    text_.clear();
  }

 private:
  std::filesystem::path file_;
  std::string text_;
};

}  // namespace tally
