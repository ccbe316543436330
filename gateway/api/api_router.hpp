// The one door: who comes, what is asked, and who answers it. Knows the tables of actions and reads, and no socket.
#pragma once

#include <boost/asio/thread_pool.hpp>

#include "gateway/api/action.hpp"
#include "gateway/stream/watches.hpp"

namespace tally {

class ApiRouter {
 public:
  static constexpr std::size_t waiting_max = 64;  // requests; one more is told to come again
  static constexpr std::size_t workers = 2;

  struct Settings {
    std::vector<std::string> hosts;  // names by which it may be called, without a port, in lower case
    std::function<std::optional<HttpAnswer>(const std::string& path)> page;  // a file of the page
  };

  ApiRouter(const DataDirectory& data, Mirrors& mirrors, People& people, Watches& watches, Runs& runs, Settings settings);
  ~ApiRouter();  // waits for what is being answered

  void answer(HttpRequest request, HttpServer::Respond respond);
  std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer> upgrade(const HttpRequest& request, HttpServer::Wake wake);
  void stop();  // answers nothing more

 private:
  HttpAnswer answer_now(const HttpRequest& request);
  HttpAnswer act(const Action& action, const HttpRequest& request, const Named& named, const std::optional<Principal>& who);
  HttpAnswer read(const HttpRequest& request, const Principal& who);
  void refuse_strange_host(const HttpRequest& request) const;
  std::optional<Principal> who(const HttpRequest& request) const;

  const DataDirectory data_;
  Mirrors& mirrors_;
  People& people_;
  Watches& watches_;
  Runs& runs_;
  const Settings settings_;
  std::atomic<std::size_t> waiting_{0};
  boost::asio::thread_pool pool_{workers};
};

}  // namespace tally
