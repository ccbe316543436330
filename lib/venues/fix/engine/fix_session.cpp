// A FIX 4.4 initiator session on QuickFIX. It never resends an application message, and has the broker resend any message that we
// failed to process.
#include "venues/fix/engine/fix_session.hpp"

#include <quickfix/FileStore.h>
#include <quickfix/Session.h>
#include <quickfix/SocketInitiator.h>

#include <atomic>
#include <fstream>
#include <mutex>
#include <stdexcept>

#include "venues/fix/engine/dictionary.hpp"
#include "venues/fix/engine/fix_text.hpp"

namespace tally {
namespace {

// Whether QuickFIX accepted the message that this thread is sending. toApp() and toAdmin() set it during the send call.
thread_local bool accepted_for_sending = false;

// QuickFIX's file store, with two changes. It masks passwords. It also does not advance the incoming sequence number for a
// message that we failed to process, so that the broker resends it.
class Store : public FIX::FileStore {
 public:
  Store(const std::string& path, const FIX::SessionID& id, std::atomic<bool>& processing_failed)
      : FIX::FileStore(path, id), processing_failed_(processing_failed) {}

  bool set(int number, const std::string& text) throw(FIX::IOException) override {
    return FIX::FileStore::set(number, without_password(text));
  }
  void incrNextTargetMsgSeqNum() throw(FIX::IOException) override {
    if (!processing_failed_.exchange(false)) FIX::FileStore::incrNextTargetMsgSeqNum();
  }

 private:
  std::atomic<bool>& processing_failed_;
};

class Stores : public FIX::MessageStoreFactory {
 public:
  Stores(std::string path, std::atomic<bool>& processing_failed)
      : path_(std::move(path)), processing_failed_(processing_failed) {}
  FIX::MessageStore* create(const FIX::SessionID& id) override { return new Store(path_, id, processing_failed_); }
  void destroy(FIX::MessageStore* store) override { delete store; }

 private:
  std::string path_;
  std::atomic<bool>& processing_failed_;
};

// A QuickFIX log that forwards session events and keeps the latest incoming message.
class Listener : public FIX::Log, public FIX::LogFactory {
 public:
  explicit Listener(FixSessionEvents& events) : events_(events) {}
  FIX::Log* create() override { return this; }
  FIX::Log* create(const FIX::SessionID&) override { return this; }
  void destroy(FIX::Log*) override {}

  void clear() override {}
  void backup() override {}
  void onOutgoing(const std::string&) override {}
  void onIncoming(const std::string& text) override {
    const std::lock_guard<std::mutex> lock(mutex_);
    newest_ = text;
  }
  void onEvent(const std::string& text) override { events_.event(text); }

  std::string newest() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return newest_;
  }

 private:
  FixSessionEvents& events_;
  std::mutex mutex_;  // guards newest_ only
  std::string newest_;
};

FIX::Dictionary dictionary_of(const FixSessionTerms& terms, const std::string& data_dictionary) {
  FIX::Dictionary all;
  all.setString(FIX::CONNECTION_TYPE, "initiator");
  all.setString(FIX::SOCKET_CONNECT_HOST, terms.host);
  all.setInt(FIX::SOCKET_CONNECT_PORT, terms.port);
  all.setInt(FIX::HEARTBTINT, terms.heartbeat_s);
  all.setInt(FIX::RECONNECT_INTERVAL, terms.reconnect_s);
  all.setString(FIX::START_TIME, terms.start_time);
  all.setString(FIX::END_TIME, terms.end_time);
  if (!terms.start_day.empty()) all.setString(FIX::START_DAY, terms.start_day);
  if (!terms.end_day.empty()) all.setString(FIX::END_DAY, terms.end_day);
  all.setString(FIX::DATA_DICTIONARY, data_dictionary);
  // Validation is lenient, so that a fill is not rejected because of an unrelated field.
  all.setBool(FIX::USE_DATA_DICTIONARY, true);
  all.setBool(FIX::ALLOW_UNKNOWN_MSG_FIELDS, true);
  all.setBool(FIX::VALIDATE_USER_DEFINED_FIELDS, false);
  all.setBool(FIX::VALIDATE_FIELDS_OUT_OF_ORDER, false);
  all.setBool(FIX::VALIDATE_FIELDS_HAVE_VALUES, false);
  all.setBool(FIX::PERSIST_MESSAGES, true);
  all.setBool(FIX::RESET_ON_LOGON, false);
  all.setBool(FIX::RESET_ON_LOGOUT, false);
  all.setBool(FIX::RESET_ON_DISCONNECT, false);
  all.setBool(FIX::CHECK_LATENCY, true);
  all.setInt(FIX::MAX_LATENCY, 120);
  all.setBool(FIX::SOCKET_NODELAY, true);
  return all;
}

std::string write_dictionary(const std::string& directory) {
  std::string path = directory + "/fix44.xml";
  std::ofstream file(path, std::ios::trunc);
  file << fix_data_dictionary();
  file.close();
  if (!file) throw std::runtime_error("cannot write " + path);
  return path;
}

void put(FIX::Message& message, const FixField& field, bool header_only) {
  if (FIX::Message::isHeaderField(field.tag))
    message.getHeader().setField(field.tag, field.value);
  else if (!header_only)
    message.setField(field.tag, field.value);
}

}  // namespace

struct FixSession::Engine : FIX::Application {
  Engine(const FixSessionTerms& session_terms, FixSessionEvents& handler)
      : terms(session_terms),
        events(handler),
        id("FIX.4.4", session_terms.sender, session_terms.target),
        stores(session_terms.directory, processing_failed),
        listener(handler) {
    try {
      FIX::SessionSettings settings;
      const FIX::Dictionary all = dictionary_of(terms, write_dictionary(terms.directory));
      settings.set(all);  // QuickFIX reads the reconnect interval only from the defaults
      settings.set(id, all);
      if (FIX::Session::doesSessionExist(id))
        throw std::runtime_error("this FIX session already exists in this process. Give each session its own pair of CompIDs");
      initiator.reset(new FIX::SocketInitiator(*this, stores, settings, listener));
    } catch (const FIX::Exception& error) {
      throw std::runtime_error(error.what());
    }
    session = initiator->getSession(id);
  }

  void onCreate(const FIX::SessionID&) override {}
  void onLogon(const FIX::SessionID&) override { events.logged_on(); }
  void onLogout(const FIX::SessionID&) override { events.logged_out(); }

  void toAdmin(FIX::Message& message, const FIX::SessionID&) override {
    accepted_for_sending = true;
    const std::string type = message.getHeader().getField(35);
    for (const FixField& field : terms.fields) put(message, field, type != "A");
    if (type == "A") processing_failed = false;
    if (type == "A" && terms.reset_on_logon && session->getExpectedTargetNum() == 1) message.setField(141, "Y");
    if (type == "A" && !terms.username.empty()) message.setField(553, terms.username);
    if (type == "A" && !terms.password.empty()) message.setField(554, terms.password);
    if (type == "3") keep_refused(message);
  }

  void toApp(FIX::Message& message, const FIX::SessionID&) throw(FIX::DoNotSend) override {
    if (message.getHeader().isSetField(43)) {
      events.withheld();
      throw FIX::DoNotSend();
    }
    if (!session->isLoggedOn()) throw FIX::DoNotSend();  // otherwise QuickFIX would send it at the next logon, however stale
    accepted_for_sending = true;
    for (const FixField& field : terms.fields) put(message, field, true);
    if (message.getHeader().getField(35) == "j") keep_refused(message);
  }

  void fromAdmin(const FIX::Message& message, const FIX::SessionID&) throw(FIX::FieldNotFound, FIX::IncorrectDataFormat,
                                                                           FIX::IncorrectTagValue, FIX::RejectLogon) override {
    deliver(message);
  }
  void fromApp(const FIX::Message& message, const FIX::SessionID&) throw(FIX::FieldNotFound, FIX::IncorrectDataFormat,
                                                                         FIX::IncorrectTagValue,
                                                                         FIX::UnsupportedMessageType) override {
    deliver(message);
  }

  // Catches everything, because an exception outside QuickFIX's exception specifications would terminate the process.
  void deliver(const FIX::Message& message) {
    try {
      events.received(read_fix_text(message.toString()));
    } catch (...) {
      processing_failed = true;
      session->disconnect();
    }
  }

  // QuickFIX is rejecting the latest incoming message. Saves that message for take_refused().
  void keep_refused(const FIX::Message& refusal) {
    if (!refusal.isSetField(45)) return;
    FixMessage message = read_fix_text(listener.newest());
    if (message.text(34) != refusal.getField(45))
      return events.event("message " + refusal.getField(45) + " was rejected as malformed and cannot be recovered locally");
    const std::lock_guard<std::mutex> lock(refused_mutex);
    if (refused.size() < 10000) refused.push_back(std::move(message));
  }

  FixSessionTerms terms;
  FixSessionEvents& events;
  FIX::SessionID id;
  std::atomic<bool> processing_failed{false};
  Stores stores;
  Listener listener;
  std::unique_ptr<FIX::SocketInitiator> initiator;
  FIX::Session* session = nullptr;
  std::mutex refused_mutex;  // guards `refused` only
  std::vector<FixMessage> refused;
  bool started = false;
};

FixSession::FixSession(const FixSessionTerms& terms, FixSessionEvents& events) : engine_(new Engine(terms, events)) {}

FixSession::~FixSession() { stop(); }

void FixSession::start() {
  try {
    engine_->initiator->start();
    engine_->started = true;
  } catch (const FIX::Exception& error) {
    throw std::runtime_error(error.what());
  }
}

void FixSession::stop() {
  if (!engine_->started) return;
  engine_->started = false;
  engine_->initiator->stop();
  engine_->session->disconnect();  // QuickFIX does not close a connection that has not logged on yet
}

bool FixSession::logged_on() const { return engine_->session->isLoggedOn(); }

bool FixSession::send(const FixMessage& message) {
  FIX::Message out;
  out.getHeader().setField(35, message.type);
  for (const FixField& field : message.fields) put(out, field, false);
  for (const FixGroup& group : message.groups)
    for (const std::vector<FixField>& fields : group.entries) {
      FIX::Group entry(group.count, fields.front().tag);
      for (const FixField& field : fields) entry.setField(field.tag, field.value);
      out.addGroup(entry);
    }
  accepted_for_sending = false;
  FIX::Session::sendToTarget(out, engine_->id);
  return accepted_for_sending;
}

std::vector<FixMessage> FixSession::take_refused() {
  std::vector<FixMessage> taken;
  const std::lock_guard<std::mutex> lock(engine_->refused_mutex);
  taken.swap(engine_->refused);
  return taken;
}

FixMessage FixSession::sent(int number) const {
  std::vector<std::string> texts;
  if (number > 0 && number < engine_->session->getExpectedSenderNum()) engine_->session->getStore()->get(number, number, texts);
  return texts.empty() ? FixMessage() : read_fix_text(texts.front());
}

FixNumbers FixSession::numbers() const {
  return {engine_->session->getExpectedTargetNum(), engine_->session->getExpectedSenderNum()};
}

void FixSession::set_numbers(FixNumbers numbers) {
  engine_->session->setNextTargetMsgSeqNum(numbers.in);
  engine_->session->setNextSenderMsgSeqNum(numbers.out);
}

}  // namespace tally
