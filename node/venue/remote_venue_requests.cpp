// The request path of a RemoteVenueLink: from the send queue to the venue's response or a local refusal. A Hop is a queued
// request.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>

#include "node/venue/remote_venue_connection.hpp"

namespace tally {

namespace protocol = venue_protocol;

namespace {

std::optional<PlacementDecided> first_placement_in(const Entry& entry, const Message& message) {
  const auto* order = get_if<OrderCommanded>(&message);
  if (!order) return std::nullopt;
  for (const Event& event : entry.events)
    if (const auto* decided = get_if<PlacementDecided>(&event.body); decided && decided->order == order->order) return *decided;
  return std::nullopt;
}

std::int64_t now_ns() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

}  // namespace

void RemoteVenueLink::respond(const protocol::Ready& ready) {
  std::lock_guard lock(mutex_);
  if (connection_) connection_->ready = ready;
  wake_.notify_all();
}

void RemoteVenueLink::perform(const Entry& entry, const Event& event, Port port) {
  if (port != Port::venue) return;
  {
    std::lock_guard lock(mutex_);
    if (stopping_) return;
    node_.port_work_begun();
    if (waiting_.size() < waiting_max) {
      waiting_.push_back({event.body, Clock::now(), first_placement_in(entry, event.body)});
      wake_.notify_all();
      return;
    }
  }
  refuse(event.body, "the send queue to the venue is full");
}

// Refuses the requests that have waited too long for a connection.
void RemoteVenueLink::expire(std::unique_lock<std::mutex>& lock) {
  while (!waiting_.empty() && Clock::now() - waiting_.front().since >= std::chrono::milliseconds(order_wait_ms)) {
    const Message message = std::move(waiting_.front().message);
    waiting_.pop_front();
    lock.unlock();
    refuse(message, "the venue at " + options_.address + " is not connected");
    lock.lock();
  }
}

// Returns false if the connection has ended. Sends pings while the queue is empty.
bool RemoteVenueLink::next_hop(Connection& connection, Hop& hop) {
  std::unique_lock lock(mutex_);
  for (;;) {
    doubt_unanswered(connection, lock);
    const auto ready = [&] {
      return stopping_ || connection.over || connection.ready ||
             (connection.welcome && !waiting_.empty() && connection.in_flight.size() < protocol::in_flight_max);
    };
    const bool woken = wake_.wait_for(lock, std::chrono::seconds(protocol::ping_seconds), ready);
    if (stopping_ || connection.over) return false;
    const auto response = std::exchange(connection.ready, std::nullopt);
    if (woken && !response) break;
    expire(lock);
    lock.unlock();
    connection.socket.write_line(protocol::text_of(response ? protocol::ToVenue(*response) : protocol::Ping{}));
    lock.lock();
  }
  hop = std::move(waiting_.front());
  waiting_.pop_front();
  return true;
}

// If a connected venue does not respond in time, an order is in doubt and any other request has failed.
void RemoteVenueLink::doubt_unanswered(Connection& connection, std::unique_lock<std::mutex>& lock) {
  std::vector<Message> unanswered;
  for (auto& [number, written] : connection.in_flight) {
    if (Clock::now() - written.since < std::chrono::milliseconds(answer_ms)) break;  // later requests are newer
    if (!std::exchange(written.doubted, true)) unanswered.push_back(written.message);
  }
  if (unanswered.empty()) return;
  lock.unlock();
  const std::string why = "the venue has not responded for " + std::to_string(answer_ms / 1'000) + " s";
  for (const Message& message : unanswered) {
    if (const auto* order = get_if<OrderCommanded>(&message))
      conclude(OrderSendReported{order->order, SendOutcome::ambiguous, why});
    else
      refuse(message, why);
  }
  lock.lock();
}

// The last check before the write. Returns the reason for a refusal, or an empty string.
std::string RemoteVenueLink::why_not(const Message& message) {
  if (const auto* order = get_if<OrderCommanded>(&message); order && options_.worth) {
    const auto order_value = options_.worth(*order);
    if (!order_value) return "the final pre-send check has no price for the product";
    if (!cap_.admit(now_ns(), *order_value)) return "the send rate limit is reached (ordersPerSecondMax or notionalPerSecondMax)";
  }
  return permitted() ? "" : "this node can no longer confirm that it is the cluster's leader. Check `tally cluster status`";
}

// Writes a message that places no order, and so needs no leadership check.
void RemoteVenueLink::write(Connection& connection, Message message) {
  const std::uint64_t number = connection.next_number++;
  const std::string line = protocol::text_of(protocol::ToVenue(protocol::Send{number, message}));
  node_.port_work_begun();
  {
    std::lock_guard lock(mutex_);
    connection.in_flight.emplace(number, Connection::Written{std::move(message), Clock::now()});
  }
  connection.socket.write_line(line);
}

// Returns why the journal could not be read, or an empty string.
std::string RemoteVenueLink::send_extract(Connection& connection, const Message& next) {
  std::future<JournalExtract> reading = std::async(std::launch::async, options_.extract);
  while (reading.wait_for(std::chrono::seconds(protocol::ping_seconds)) != std::future_status::ready)
    connection.socket.write_line(protocol::text_of(protocol::ToVenue(protocol::Ping{})));
  JournalExtract extract;
  try {
    extract = reading.get();
  } catch (const std::exception& error) {
    spdlog::error("cannot read the account's orders for the broker process: {}. Run `tally journal verify`", error.what());
    return std::string("cannot read the journal: ") + error.what();
  }
  std::unique_lock lock(mutex_);
  // A shard restart marks an order as in doubt even though it is still queued here.
  const auto omit_unsent = [&](const Message& message) {
    if (const auto* order = get_if<OrderCommanded>(&message))
      std::erase_if(extract.whole.orders, [&](const ExtractedOrder& listed) { return listed.order == order->order; });
  };
  omit_unsent(next);
  for (const Hop& hop : waiting_) omit_unsent(hop.message);
  if (std::exchange(connection.extracted, true)) extract.whole.positions.reset();
  connection.extract_is_complete = !extract.omits_orders;
  for (JournalExtracted& page : pages_of(std::move(extract.whole))) {
    const std::uint64_t number = connection.next_number;
    lock.unlock();
    write(connection, std::move(page));
    lock.lock();
    wake_.wait(lock, [&] { return stopping_ || connection.over || !connection.in_flight.contains(number); });
    if (stopping_ || connection.over) throw SocketError(connection.why);
  }
  connection.extracted_at = Clock::now();
  return "";
}

// Sends the journal extract and placement that a broker process needs before `hop`. Returns why `hop` must not be sent, or an
// empty string.
std::string RemoteVenueLink::prepare_broker(Connection& connection, const Hop& hop) {
  const bool is_placement = std::holds_alternative<PlacementDecided>(hop.message);
  const bool is_state_request = std::holds_alternative<VenueStateRequested>(hop.message);
  if (!connection.has_terms) return is_placement ? "the venue does not accept placements" : "";
  if (options_.extract && (!connection.extracted || (is_state_request && !connection.extract_is_complete)))
    if (std::string why = send_extract(connection, hop.message); !why.empty() && (is_state_request || is_placement)) return why;
  // Corporate actions that the extract triggered are booked by now. A split among them has cancelled orders with pre-split
  // quantities.
  if (const auto* order = get_if<OrderCommanded>(&hop.message); order && hop.since < connection.extracted_at) {
    const auto cancels_it = [&](const Hop& later) {
      const auto* cancel = get_if<OrderCancelCommanded>(&later.message);
      return cancel && cancel->order == order->order;
    };
    std::lock_guard lock(mutex_);
    if (std::ranges::any_of(waiting_, cancels_it)) return "the order was cancelled before it could be sent";
  }
  if (const auto* order = get_if<OrderCommanded>(&hop.message)) {
    std::lock_guard lock(mutex_);
    const auto split = connection.splits.find(order->batch.product);
    if (split != connection.splits.end() && hop.since <= split->second.booked_at)
      return "the order was sized before a split of its product was booked";
  }
  if (hop.placement) write(connection, *hop.placement);
  return "";
}

void RemoteVenueLink::send(Connection& connection, Hop hop) {
  try {
    if (const std::string why = prepare_broker(connection, hop); !why.empty()) return refuse(hop.message, why);
  } catch (const std::exception& error) {
    refuse(hop.message, error.what());
    throw;
  }
  const std::uint64_t number = connection.next_number++;
  const std::string line = protocol::text_of(protocol::ToVenue(protocol::Send{number, hop.message}));
  if (const std::string why = why_not(hop.message); !why.empty()) return refuse(hop.message, why);
  {
    std::lock_guard lock(mutex_);
    connection.in_flight.emplace(number, Connection::Written{std::move(hop.message), Clock::now()});
  }
  connection.socket.write_line(line);
}

void RemoteVenueLink::answered(Connection& connection, std::uint64_t number, bool accepted, const std::string& refusal) {
  Message message;
  {
    std::lock_guard lock(mutex_);
    const auto it = connection.in_flight.find(number);
    if (it == connection.in_flight.end())
      throw SocketError(
          "the venue responded to an unknown request. Check that it runs the "
          "same version of Tallystick");
    if (it->second.doubted) node_.port_work_begun();  // it was already reported as in doubt, which ended its work item
    message = std::move(it->second.message);
    connection.in_flight.erase(it);
  }
  wake_.notify_all();
  if (!accepted) return refuse(message, "the venue did not accept the request: " + refusal);
  if (const auto* order = get_if<OrderCommanded>(&message))
    return conclude(OrderSendReported{order->order, SendOutcome::sent, ""});
  if (const auto* question = get_if<VenueStateRequested>(&message)) connection.question = *question;
  node_.port_work_finished();
}

// The connection has ended, so the outcome of each request without a response is unknown.
void RemoteVenueLink::abandon(Connection& connection) {
  std::map<std::uint64_t, Connection::Written> unanswered_requests;
  bool stopping = false;
  {
    std::lock_guard lock(mutex_);
    connection_ = nullptr;
    unanswered_requests.swap(connection.in_flight);
    stopping = stopping_;
  }
  for (const auto& [number, written] : unanswered_requests) {
    if (written.doubted) continue;
    const Message& message = written.message;
    const auto* order = get_if<OrderCommanded>(&message);
    if (stopping)
      node_.port_work_finished();
    else if (order)
      conclude(OrderSendReported{order->order, SendOutcome::ambiguous, connection.why + " before the venue responded"});
    else
      refuse(message, connection.why);
  }
  if (stopping || !connection.has_terms || !connection.question || connection.reported >= connection.question->request) return;
  node_.port_work_begun();  // otherwise the next session's reconciliation would wait for this one to time out
  refuse(*connection.question, connection.why);
}

// Reports an order as not sent, or a query as incomplete. The broker session repeats a cancel by itself.
void RemoteVenueLink::refuse(const Message& message, const std::string& why) {
  if (const auto* order = get_if<OrderCommanded>(&message))
    return conclude(OrderSendReported{order->order, SendOutcome::refused_locally, why});
  if (const auto* question = get_if<VenueStateRequested>(&message)) return conclude(unanswered(*question, node_.time().now()));
  node_.port_work_finished();
}

// Reports the outcome of a request to the account.
void RemoteVenueLink::conclude(Message message) {
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  node_.submit(options_.account.symbol(), std::move(messages), producer_, [this](const Outcome&) { node_.port_work_finished(); });
}

}  // namespace tally
