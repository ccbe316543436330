// The control operation that returns a page of the broker's historical bars. Pages are fetched in the background. If one takes
// more than a second, the caller gets try_again and collects it with a later request.
#include "node/operations/price_history_operation.hpp"

#include <boost/json.hpp>
#include <future>
#include <map>

#include "messages/json_codec.hpp"
#include "node/venue/venue_queries.hpp"

namespace tally {
namespace {

class PendingHistoryPages {
 public:
  explicit PendingHistoryPages(std::string address) : queries_(std::move(address)) {}
  ~PendingHistoryPages() { queries_.stop(); }

  HistoryReply page(const BarQuery& query) {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock) return not_yet();
    const Key key{query.product, query.interval, query.from};
    if (!pages_.contains(key)) {
      if (pages_.size() == pages_max) std::erase_if(pages_, [](const auto& one) { return is_ready_within(one.second, 0); });
      if (pages_.size() == pages_max) return not_yet();
      pages_[key] = std::async(std::launch::async, [this, query] { return queries_.history(query); });
    }
    return is_ready_within(pages_.at(key), 1) ? pages_.extract(key).mapped().get() : not_yet();
  }

 private:
  using Key = std::tuple<ProductId, std::string, Time>;
  static constexpr std::size_t pages_max = 8;

  static HistoryReply not_yet() { return {QueryStatus::try_again, "the broker has not responded yet"}; }
  static bool is_ready_within(const std::future<HistoryReply>& reply, int seconds) {
    return reply.wait_for(std::chrono::seconds(seconds)) == std::future_status::ready;
  }

  VenueQueries queries_;
  std::mutex mutex_;
  std::map<Key, std::future<HistoryReply>> pages_;
};

}  // namespace

ControlServer::Operation price_history_operation(const std::string& venue_address) {
  const auto pages = venue_address.empty() ? nullptr : std::make_shared<PendingHistoryPages>(venue_address);
  return [pages](const boost::json::object& request) {
    BarQuery query;
    json_codec::read(request.at("query"), JsonPath(), query);
    return boost::json::object{{"page", json_codec::write(pages ? pages->page(query) : HistoryReply{})}};
  };
}

}  // namespace tally
