#include "node/venue/venue_server.hpp"

#include <spdlog/spdlog.h>

#include <condition_variable>
#include <deque>

#include "node/core/control/socket_peer.hpp"
#include "node/venue/bar_tape.hpp"
#include "node/venue/clock_poller.hpp"

namespace tally {

namespace protocol = venue_protocol;

// One account's line. Its reader is the connection's thread, its writer a second one.
struct VenueServer::Session {
  Session(std::uint64_t its_number, LineSocket& its_socket, protocol::Login its_login)
      : number(its_number), socket(its_socket), login(std::move(its_login)) {}

  struct Answer {
    std::string line;
    Offset after = 0;   // written when every report up to here is
  };

  const std::uint64_t number;
  LineSocket& socket;
  const protocol::Login login;

  std::mutex mutex;
  std::condition_variable wake;
  std::deque<Answer> answers;   // at most in_flight_max and one
  std::size_t in_flight = 0;
  bool fenced = false;          // another login of the account
  std::string fenced_by;
  bool ended = false;           // nothing more is read or written
  bool welcome_again = false;   // the account is to compare
  Offset end_at_login = 0;
  Offset cursor = 0;            // written up to here; the writer's own
  bool caught_up = false;
  bool woken = false;           // the journal or the progress may have changed
  BarProgress progress;         // as last written; the writer's own

  void answer(const protocol::FromVenue& said, Offset after) {
    std::lock_guard lock(mutex);
    if (ended) return;
    answers.push_back({protocol::text_of(said), after});
    wake.notify_one();
  }
  void end() {
    std::lock_guard lock(mutex);
    ended = true;
    wake.notify_one();
  }
};

namespace {

// Whose it is: an order, a question, a report.
AccountId account_of(const Message& message) {
  return visit_message(
      []<class M>(const M& body) -> AccountId {
        if constexpr (std::same_as<M, TradeReported>) return body.trade.account;
        else if constexpr (requires { body.account.symbol(); }) return AccountId(body.account.symbol());
        else return {};
      },
      message);
}

// The reports of `entry` that are the account's, as lines; bars are everybody's.
void lines_of(const Entry& entry, const protocol::Login& login, const ServedVenue& venue, std::vector<std::string>& out) {
  protocol::Bars bars{entry.offset, {}};
  for (const Event& event : entry.events) {
    if (const auto* bar = get_if<BarObserved>(&event.body)) bars.bars.push_back(*bar);
    else if (venue.is_report(event) && account_of(event.body) == login.account)
      out.push_back(protocol::text_of(protocol::Report{entry.offset, event.body}));
  }
  if (!bars.bars.empty()) out.push_back(protocol::text_of(bars));
}

VenueHistoryLine arrival_of(const Message& message) {
  VenueHistoryLine line;
  if (const auto* order = get_if<OrderCommanded>(&message)) {
    line.what = VenueSight::order;
    line.order = order->order.text();
    line.text = std::string(order->side == Side::buy ? "buy " : "sell ") + order->quantity.text() + ' ' +
                std::string(order->batch.product.text());
  } else if (const auto* cancel = get_if<OrderCancelCommanded>(&message)) {
    line.what = VenueSight::cancel;
    line.order = cancel->order.text();
  } else if (const auto* change = get_if<OrderChangeCommanded>(&message)) {
    line.what = VenueSight::change;
    line.order = change->order.text();
  } else {
    line.what = VenueSight::ask;
  }
  return line;
}

VenueHistoryLine of_session(VenueHistoryLine line, std::uint64_t number, const protocol::Login& login) {
  line.session = number;
  line.account = login.account.text();
  line.node = login.node;
  line.term = login.term;
  return line;
}

LineServer::Options venue_options(bool own_user_only) {
  LineServer::Options options;
  options.connections_max = VenueServer::connections_max;
  options.idle_seconds = protocol::silence_seconds;
  options.full = protocol::text_of(protocol::FromVenue(protocol::Failed{"too many concurrent connections"}));
  if (own_user_only)
    options.refusal = [](int fd) {
      const protocol::Failed refusal{"this broker process is run by another user. Run the command as that user"};
      return is_trusted_loopback_peer(fd) ? std::string() : protocol::text_of(protocol::FromVenue(refusal));
    };
  return options;
}

Offset last_of(const Outcome& outcome) { return outcome.cascade.empty() ? outcome.offset : outcome.cascade.back()->offset; }

std::string said(protocol::FromVenue line) { return protocol::text_of(line); }

}  // namespace

VenueServer::VenueServer(ServedVenue& node, VenueHistory& history, LineSocket listener, std::function<std::string()> audit,
                         Limits limits)
    : node_(node), history_(history), audit_(std::move(audit)), limits_(limits) {
  VenueHistoryLine line;
  line.text = node_.shard().text();
  history_.add(std::move(line));
  server_ = std::make_unique<LineServer>(std::move(listener), venue_options(limits.own_user_only), [this](LineSocket& socket) { serve(socket); });
  node_.ring({[this] { wake_all(); }, [this] { welcome_all_again(); }});
}

// Orders outlive a venue's end: nothing is cancelled by it. What was handed in still answers, to nobody.
VenueServer::~VenueServer() {
  stopping_ = true;
  node_.ring({});
  server_.reset();
  node_.settle();
}

void VenueServer::serve(LineSocket& socket) {
  try {
    const auto line = socket.read_line(protocol::request_bytes_max);
    if (!line) return;
    protocol::ToVenue first = protocol::read_to_venue(*line);
    if (const auto* login = std::get_if<protocol::Login>(&first)) serve_session(socket, *login);
    else serve_visitor(socket, std::move(first));
  } catch (const protocol::LoginRefused& refused) {
    bad_line(nullptr, refused.what());
    socket.write_line(said(protocol::Failed{refused.what(), true}));
  } catch (const std::exception& error) {  // a bad line, or one without an end; it went away; what it asked for cannot be read
    bad_line(nullptr, error.what());
    socket.write_line(said(protocol::Failed{error.what()}));
  }
}

// Whoever shows bars, reads them or asks for the audit: one thing at a time.
void VenueServer::serve_visitor(LineSocket& socket, protocol::ToVenue asked) {
  for (;;) {
    if (const auto* show = std::get_if<protocol::Show>(&asked)) socket.write_line(said(shown(*show)));
    else if (const auto* read = std::get_if<protocol::ReadTape>(&asked)) socket.write_line(said(tape_from(read->from)));
    else if (std::holds_alternative<protocol::AskAudit>(asked)) socket.write_line(said(protocol::Audited{audit_()}));
    else if (std::holds_alternative<protocol::AskStanding>(asked)) socket.write_line(said(protocol::Audited{node_.standing()}));
    else if (std::holds_alternative<protocol::Ping>(asked)) socket.write_line(said(protocol::Pong{node_.end()}));
    else if (const auto* query = std::get_if<BarQuery>(&asked)) socket.write_line(said(node_.history(*query)));
    else if (std::holds_alternative<protocol::ClockQuery>(asked)) socket.write_line(said(own_clock_reply()));
    else if (std::holds_alternative<protocol::HoursQuery>(asked)) socket.write_line(said(node_.hours()));
    else if (const auto* quote = std::get_if<protocol::QuoteQuery>(&asked)) socket.write_line(said(node_.quote(quote->product)));
    else throw protocol::BadLine("this request requires a login on a separate connection. Open a new connection and log in "
        "first");
    const auto line = socket.read_line(protocol::request_bytes_max);
    if (!line) return;
    asked = protocol::read_to_venue(*line);
  }
}

protocol::Taken VenueServer::shown(const protocol::Show& show) {
  const Outcome outcome = lock_step_.show(node_, show);
  if (show.closes_step && outcome.accepted) {
    std::lock_guard lock(mutex_);
    shown_.closed_through = show.bars.front().closed_at;
    shown_.offset = outcome.offset;
  }
  wake_all();
  return {show.number, outcome.accepted, outcome.refusal, outcome.code};
}

protocol::Taped VenueServer::tape_from(Offset from) const {
  if (from == 0) throw protocol::BadLine("the request's field 'from' must be at least 1");
  const Offset end = node_.end();
  BarTape::Piece piece = taped_piece(node_.journal(), node_.shard(), from, end);
  return {std::string(node_.shard().text()), std::move(piece.entries), piece.through, end};
}

void VenueServer::serve_session(LineSocket& socket, const protocol::Login& login) {
  const SessionPtr session = admit(socket, login);
  if (login.lock_step)
    lock_step_.join(session->number, [this, session](const protocol::Step& step) { session->answer(step, node_.end()); });
  std::thread writer;
  try {
    writer = std::thread([this, session] { write_all(session); });
  } catch (const std::system_error&) {   // the system has no thread to give
    leave(session);
    throw;
  }
  std::string wrong;
  try {
    while (const auto line = socket.read_line(protocol::request_bytes_max)) take_line(session, protocol::read_to_venue(*line));
  } catch (const std::exception& error) {  // BadLine, SocketError: a line without an end
    wrong = error.what();
  }
  session->end();
  if (wrong.empty()) socket.shut_down();
  writer.join();
  leave(session);
  if (wrong.empty()) return;
  bad_line(session, wrong);
  socket.write_line(said(protocol::Failed{wrong}));
}

VenueServer::SessionPtr VenueServer::admit(LineSocket& socket, const protocol::Login& login) {
  if (const std::string why = node_.log_in(login.account, login.created); !why.empty()) throw protocol::LoginRefused(why);
  std::lock_guard lock(mutex_);
  SessionPtr& place = sessions_[login.account];
  const auto session = std::make_shared<Session>(next_session_++, socket, login);
  if (place) {
    std::lock_guard former(place->mutex);
    place->fenced = true;
    place->fenced_by = login.node;
    place->wake.notify_one();
    record(VenueSight::kicked, *place, "by " + login.node);
  }
  session->end_at_login = node_.end();
  session->cursor = session->end_at_login;
  if (login.after) session->cursor = std::min(*login.after == 0 ? 0 : *login.after - 1, session->end_at_login);
  record(VenueSight::login, *session);
  place = session;
  return session;
}

void VenueServer::leave(const SessionPtr& session) {
  lock_step_.leave(session->number);
  {
    std::lock_guard lock(mutex_);
    record(VenueSight::logout, *session);
    const auto place = sessions_.find(session->login.account);
    if (place == sessions_.end() || place->second != session) return;  // another one speaks for the account
    sessions_.erase(place);
  }
  if (!session->login.cancel_on_disconnect || stopping_) return;
  for (const OrderCommanded& order : node_.working_orders(session->login.account)) {
    if (order.batch.kind == BatchKind::stop) continue;
    OrderCancelCommanded cancel;
    cancel.order = order.order;
    cancel.product = order.batch.product;
    cancel.account = order.account;
    cancel.commanded_at = node_.now();
    node_.take(cancel, "venue:cancel-on-disconnect", [this](const Outcome&) { wake_all(); });
  }
}

void VenueServer::take_line(const SessionPtr& session, protocol::ToVenue line) {
  if (auto* send = std::get_if<protocol::Send>(&line)) return take(session, std::move(*send));
  if (const auto* ready = std::get_if<protocol::Ready>(&line)) return lock_step_.take(session->number, *ready);
  if (std::holds_alternative<protocol::Ping>(line)) {
    const Offset end = node_.end();
    return session->answer(protocol::Pong{end}, end);
  }
  throw protocol::BadLine("a session accepts only send and ping. Use a separate connection for bars and audits");
}

// Written to the history and handed in under the session's lock: a login of another falls before or after both.
void VenueServer::take(const SessionPtr& session, protocol::Send send) {
  if (account_of(send.message) != session->login.account) throw protocol::BadLine("the session belongs to another account. Give "
      "each account its own connection to the venue");
  std::lock_guard lock(session->mutex);
  if (!session->fenced && session->in_flight >= protocol::in_flight_max)
    throw protocol::BadLine("too many requests are in flight. Wait for responses before you send more");
  VenueHistoryLine arrival = of_session(arrival_of(send.message), session->number, session->login);
  arrival.fenced = session->fenced;
  const bool is_request =
      !std::holds_alternative<PlacementDecided>(send.message) && !std::holds_alternative<JournalExtracted>(send.message);
  if (is_request) history_.add(std::move(arrival));
  else if (!node_.terms()) throw protocol::BadLine("only a broker process accepts placements and journal extracts");
  if (session->fenced) return;
  ++session->in_flight;
  const std::string producer = "account:" + std::string(session->login.account.text());
  node_.take(std::move(send.message), producer, [this, session, number = send.number](const Outcome& outcome) {
    {
      std::lock_guard taken(session->mutex);
      --session->in_flight;
    }
    session->answer(protocol::Taken{number, outcome.accepted, outcome.refusal, outcome.code}, last_of(outcome));
    wake_all();
  });
}

void VenueServer::wake_all() {
  std::lock_guard lock(mutex_);
  for (const auto& [account, session] : sessions_) {
    std::lock_guard its(session->mutex);
    session->woken = true;
    session->wake.notify_one();
  }
}

void VenueServer::welcome_all_again() {
  std::lock_guard lock(mutex_);
  for (const auto& [account, session] : sessions_) {
    std::lock_guard its(session->mutex);
    session->welcome_again = true;
    session->wake.notify_one();
  }
}

// The session's writer: the journal from its cursor on, and between its entries the answers that come after them.
void VenueServer::write_all(const SessionPtr& session) {
  try {
    session->socket.give_up_writing_after(limits_.write_seconds);
    for (const BarObserved& bar : node_.newest_bars())
      session->socket.write_line(said(protocol::Bars{session->end_at_login, {bar}}));
    for (Message& report : node_.standing_reports())
      session->socket.write_line(said(protocol::Report{0, std::move(report)}));
    const auto welcome = [&](Offset end) {
      const VenueTraits traits = node_.traits();
      session->socket.write_line(said(protocol::Welcome{session->number, std::string(node_.shard().text()), end, traits.simulated,
                                                        traits.allows_short, traits.allows_credit, node_.terms()}));
    };
    welcome(session->end_at_login);
    for (;;) {
      follow_journal(*session);
      write_progress(*session);
      std::unique_lock lock(session->mutex);
      if (session->fenced) {
        lock.unlock();
        return session->socket.write_line(said(protocol::Kicked{session->fenced_by}));
      }
      if (session->ended) return;
      if (std::exchange(session->welcome_again, false)) {
        lock.unlock();
        welcome(session->cursor);
        continue;
      }
      if (!session->answers.empty() && session->answers.front().after <= session->cursor) {
        const std::string line = std::move(session->answers.front().line);
        session->answers.pop_front();
        lock.unlock();
        write_progress(*session);  // the end of a time step precedes the next Step
        session->socket.write_line(line);
        continue;
      }
      session->wake.wait_for(lock, std::chrono::seconds(1), [&] {
        return session->fenced || session->ended || session->welcome_again || session->woken || node_.end() > session->cursor ||
               (!session->answers.empty() && session->answers.front().after <= session->cursor);
      });
      session->woken = false;
    }
  } catch (const SocketError& error) {
    record(VenueSight::cut_off, *session, error.what());
  } catch (const std::exception& error) {
    spdlog::error("session {} of {}: {}", session->number, session->login.account.text(), error.what());
    record(VenueSight::cut_off, *session, error.what());
  }
  session->socket.shut_down();
}

void VenueServer::follow_journal(Session& session) {
  std::vector<std::string> lines;
  for (Offset end = node_.end(); session.cursor < end; end = node_.end()) {
    if (session.caught_up && end - session.cursor > limits_.lag_max)
      throw SocketError("the client fell " + std::to_string(limits_.lag_max) + " journal entries behind");
    write_progress(session);  // a backlog is announced before its bars
    for (const EntryPtr& entry : node_.journal().read(node_.shard(), session.cursor + 1, 256)) {
      if (entry->offset > end) break;
      lines.clear();
      lines_of(*entry, session.login, node_, lines);
      for (std::string& line : lines) session.socket.write_line(std::move(line));
      session.cursor = entry->offset;
      std::lock_guard lock(session.mutex);
      if (session.fenced || session.ended) return;
    }
  }
  session.caught_up = true;
}

void VenueServer::write_progress(Session& session) {
  BarProgress progress = node_.bar_progress();
  if (progress.interval.empty()) {
    std::lock_guard lock(mutex_);
    progress = shown_;
  }
  if (progress == session.progress) return;
  if (progress.phase == BarPhase::live && session.progress.phase != BarPhase::live) {
    std::lock_guard lock(session.mutex);
    if (session.welcome_again) return;  // the reconciliation after a gap must begin before the backlog ends
  }
  session.progress = progress;
  session.socket.write_line(said(std::move(progress)));
}

void VenueServer::bad_line(const SessionPtr& session, const std::string& why) {
  spdlog::warn("closed the connection of {}: {}", session ? session->login.account.text() : "an unidentified client", why);
  VenueHistoryLine line;
  line.what = VenueSight::bad_line;
  line.text = why.substr(0, 200);
  if (session) line = of_session(std::move(line), session->number, session->login);
  history_.add(std::move(line));
}

void VenueServer::record(VenueSight what, const Session& session, std::string text) {
  VenueHistoryLine line;
  line.what = what;
  line.text = std::move(text);
  history_.add(of_session(std::move(line), session.number, session.login));
}

}  // namespace tally
