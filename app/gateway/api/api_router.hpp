// Request router of the HTTP API. It validates the Host and Origin headers, authenticates the caller, and dispatches to the
// tables of actions and reads on bounded worker pools. It does no socket I/O.
#pragma once

#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>

#include "app/gateway/api/action.hpp"
#include "app/gateway/proxy/proxy_endpoint.hpp"
#include "app/gateway/stream/watches.hpp"

namespace tally {

class ApiRouter {
 public:
  static constexpr std::size_t waiting_max = 64;  // queued requests per worker pool. Further requests get HTTP 503.

  struct Settings {
    std::vector<std::string> hosts;  // accepted Host names, in lower case and without a port
    std::function<std::optional<HttpAnswer>(const std::string& path)> page;  // serves the console's static files
    ProxyEndpoint& proxy;
  };

  ApiRouter(const DataDirectory& data, Mirrors& mirrors, Users& users, Watches& watches, Runs& runs, Settings settings);
  ~ApiRouter();  // waits for the handlers that are running

  void answer(HttpRequest request, HttpServer::Respond respond);
  std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer> upgrade(HttpRequest request, HttpServer::Wake wake);
  void stop();  // drops queued requests and waits for running ones

 private:
  // A worker pool and the number of its unfinished requests.
  struct WorkerPool {
    explicit WorkerPool(std::size_t workers) : pool(workers) {}
    boost::asio::thread_pool pool;
    std::atomic<std::size_t> waiting{0};
  };

  WorkerPool& workers_for(const HttpRequest& request);
  void add_status_headers(const HttpRequest& request, HttpAnswer& answer) const;
  void admit(HttpRequest& request) const;
  HttpAnswer error_response(const HttpRequest& request, const std::exception& error);
  HttpAnswer route_request(const HttpRequest& request);
  HttpAnswer dispatch_action(const Action& action, const HttpRequest& request, const RequestParameters& named,
                             const std::optional<Principal>& who);
  HttpAnswer read(const HttpRequest& request, const Principal& who);
  void refuse_unknown_host(const HttpRequest& request) const;
  void refuse_foreign_origin(const HttpRequest& request) const;
  std::optional<Principal> authenticate(const HttpRequest& request) const;

  const DataDirectory data_;
  Mirrors& mirrors_;
  Users& users_;
  Watches& watches_;
  Runs& runs_;
  const Settings settings_;
  WorkerPool urgent_{4};      // stop, flatten, the status and the probes, which must not queue behind anything else
  WorkerPool historical_{2};  // reads of past moments
  WorkerPool general_{4};
  // Webhook alerts run one at a time, so that an exit and the entry that follows it keep their order.
  boost::asio::strand<boost::asio::thread_pool::executor_type> webhooks_{general_.pool.get_executor()};
};

}  // namespace tally
