// Test fixture: an in-process node with a scripted account (AccountStory), its web console, and an HTTP client for any role.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <thread>

#include "app/gateway/console/console.hpp"
#include "app/gateway/users/users.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/control/line_socket.hpp"
#include "node/operations/node_operations.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally {

struct HttpReply {
  int status = 0;
  std::string head;
  std::string body;
  boost::json::value json() const { return boost::json::parse(body); }
};

class RunningConsole {
 public:
  explicit RunningConsole(const std::string& public_origin = "")
      : data_{directory_.path()},
        control_(data_.socket(), node_operations(story.node(), [] {})),
        people(data_, cheap_password_hashing()),
        console_(data_, settings(public_origin)) {
    address_ = console_.url().substr(7);
    address_.pop_back();
  }

  AccountStory story;

  // Creates a user and returns an API token for it.
  std::string token(const std::string& name, Role role, const std::string& of = "") {
    people.add(name, role, of, "correct horse", "test");
    return people.make_token(name, {.what = "test"}, "test").secret;
  }

  // Sends `text` unchanged as an HTTP request, and returns the response.
  HttpReply raw(const std::string& text) const {
    auto socket = LineSocket::connect_tcp(address_, 20);
    REQUIRE(socket);
    socket->give_up_after(20);
    for (std::size_t sent = 0; sent < text.size();) {
      const ssize_t size = ::send(socket->fd(), text.data() + sent, text.size() - sent, MSG_NOSIGNAL);
      if (size <= 0) break;  // the server has responded early and stopped reading
      sent += static_cast<std::size_t>(size);
    }
    std::string all;
    std::array<char, 65'536> piece{};
    for (ssize_t size = 0; (size = ::read(socket->fd(), piece.data(), piece.size())) > 0;)
      all.append(piece.data(), static_cast<std::size_t>(size));
    HttpReply response;
    if (all.size() > 12) response.status = std::stoi(all.substr(9, 3));
    const std::size_t end = all.find("\r\n\r\n");
    if (end == std::string::npos) return response;
    response.head = all.substr(0, end);
    response.body = all.substr(end + 4);
    return response;
  }

  // Sends an HTTP request. `head` holds additional header lines.
  HttpReply send_request(const std::string& verb, const std::string& path, const std::string& token, const std::string& body = "",
                         const std::string& head = "") const {
    std::string text = verb + ' ' + path + " HTTP/1.1\r\nHost: " + address_ + "\r\nConnection: close\r\n" + head;
    if (!token.empty()) text += "Authorization: Bearer " + token + "\r\n";
    if (verb != "GET") text += "Content-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) + "\r\n";
    return raw(text + "\r\n" + body);
  }
  HttpReply get(const std::string& path, const std::string& token) const { return send_request("GET", path, token); }

  // Waits until the console has caught up with the node's journal.
  void catch_up(const std::string& token) const {
    const Offset end = story_end();  // a fixed target, because user events may extend the journal meanwhile
    for (int tries = 0; tries < 6'000; ++tries) {
      const HttpReply response = get("/v1/accounts/demo/span", token);
      if (response.status == 200 && std::stoull(std::string(response.json().at("offset").as_string())) >= end) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    FAIL("the console did not catch up");
  }
  const DataDirectory& data() const { return data_; }

  // Waits until the account has at least `count` alerts of this rule.
  boost::json::array alerts(const std::string& rule, std::size_t count, const std::string& token) const {
    for (int tries = 0; tries < 600; ++tries, std::this_thread::sleep_for(std::chrono::milliseconds(100)))
      if (const HttpReply reply = get("/v1/accounts/demo/alerts?rule=" + rule, token);
          reply.status == 200 && reply.json().at("rows").as_array().size() >= count)
        return reply.json().at("rows").as_array();
    FAIL("too few alerts " << rule);
    return {};
  }
  const std::string& address() const { return address_; }

 private:
  static ConsoleSettings settings(const std::string& public_origin) {
    ConsoleSettings settings;
    settings.listen = "127.0.0.1:0";
    settings.public_origin = public_origin;
    return settings;
  }
  static UsersSettings cheap_password_hashing() {
    UsersSettings settings;
    settings.cost.log2_n = 4;
    return settings;
  }
  Offset story_end() const { return story.journal().committed(Symbol("demo")); }

  TemporaryDirectory directory_;
  const DataDirectory data_;
  ControlServer control_;

 public:
  Users people;

 private:
  Console console_;
  std::string address_;
};

}  // namespace tally
