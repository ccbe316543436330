// The broker's side of a FIX 4.4 session in tests: a QuickFIX acceptor that passes every received message to a callback.
#include "tests/lib/fix/counterparty/counterparty.hpp"

#include <quickfix/FileStore.h>
#include <quickfix/Session.h>
#include <quickfix/SocketAcceptor.h>

#include <fstream>

#include "venues/fix/engine/dictionary.hpp"
#include "venues/fix/engine/fix_text.hpp"

namespace tally {

struct Counterparty::Engine : FIX::Application {
  Engine(Counterparty& counterparty, int port, const std::string& directory, const std::string& name, MessageHandler handler)
      : owner(counterparty), on_message(std::move(handler)), id("FIX.4.4", name, "CLIENT"), stores(directory) {
    std::ofstream(directory + "/dictionary.xml") << fix_data_dictionary();
    FIX::Dictionary options;
    options.setString(FIX::CONNECTION_TYPE, "acceptor");
    options.setInt(FIX::SOCKET_ACCEPT_PORT, port);
    options.setBool(FIX::SOCKET_REUSE_ADDRESS, true);
    options.setString(FIX::START_DAY, "sunday");
    options.setString(FIX::END_DAY, "saturday");
    options.setString(FIX::START_TIME, "00:00:00");
    options.setString(FIX::END_TIME, "23:59:59");
    options.setString(FIX::DATA_DICTIONARY, directory + "/dictionary.xml");
    options.setBool(FIX::ALLOW_UNKNOWN_MSG_FIELDS, true);
    FIX::SessionSettings settings;
    settings.set(id, options);
    acceptor.reset(new FIX::SocketAcceptor(*this, stores, settings));
    session = acceptor->getSession(id);
  }

  void onCreate(const FIX::SessionID&) override {}
  void onLogon(const FIX::SessionID&) override {}
  void onLogout(const FIX::SessionID&) override {}
  void toAdmin(FIX::Message&, const FIX::SessionID&) override {}
  void toApp(FIX::Message& message, const FIX::SessionID&) throw(FIX::DoNotSend) override {
    // PossDupFlag (43) marks a resend. Suppressing it makes QuickFIX send a gap fill instead.
    if (message.getHeader().isSetField(43) && !owner.resends) throw FIX::DoNotSend();
  }
  void fromAdmin(const FIX::Message& message, const FIX::SessionID&) throw(FIX::FieldNotFound, FIX::IncorrectDataFormat,
                                                                           FIX::IncorrectTagValue, FIX::RejectLogon) override {
    on_message(read_fix_text(message.toString()));
  }
  void fromApp(const FIX::Message& message, const FIX::SessionID&) throw(FIX::FieldNotFound, FIX::IncorrectDataFormat,
                                                                         FIX::IncorrectTagValue,
                                                                         FIX::UnsupportedMessageType) override {
    on_message(read_fix_text(message.toString()));
  }

  Counterparty& owner;
  MessageHandler on_message;
  FIX::SessionID id;
  FIX::FileStoreFactory stores;
  std::unique_ptr<FIX::SocketAcceptor> acceptor;
  FIX::Session* session = nullptr;
};

Counterparty::Counterparty(int port, const std::string& directory, const std::string& name, MessageHandler on_message)
    : engine_(new Engine(*this, port, directory, name, std::move(on_message))) {}
Counterparty::~Counterparty() { stop(); }

void Counterparty::start() { engine_->acceptor->start(); }
void Counterparty::stop() { engine_->acceptor->stop(true); }
bool Counterparty::logged_on() const { return engine_->session->isLoggedOn(); }

void Counterparty::send(const FixMessage& message, int count, const std::vector<FixField>& entry) {
  FIX::Message out;
  out.getHeader().setField(35, message.type);
  for (const FixField& field : message.fields) {
    if (FIX::Message::isHeaderField(field.tag))
      out.getHeader().setField(field.tag, field.value);
    else
      out.setField(FIX::FieldBase(field.tag, field.value), false);  // keep repeated tags
  }
  if (!entry.empty()) {
    FIX::Group group(count, entry.front().tag);
    for (const FixField& field : entry) group.setField(field.tag, field.value);
    out.addGroup(group);
  }
  FIX::Session::sendToTarget(out, engine_->id);
}

FixNumbers Counterparty::numbers() const {
  return {engine_->session->getExpectedTargetNum(), engine_->session->getExpectedSenderNum()};
}
void Counterparty::set_numbers(FixNumbers numbers) {
  engine_->session->setNextTargetMsgSeqNum(numbers.in);
  engine_->session->setNextSenderMsgSeqNum(numbers.out);
}

}  // namespace tally
