// The console's listener for the reverse proxy at the public address. It follows the recorded settings, and serves only that
// proxy.
#pragma once

#include "app/gateway/http/http_server.hpp"
#include "app/gateway/proxy/proxy_settings.hpp"

namespace tally {

class ProxyEndpoint {
 public:
  // Five minutes without contact from the proxy. Counting update() calls instead of time excludes a laptop's sleep.
  static constexpr int silent_updates_max = 150;

  // `own_origin` is the origin of a reverse proxy that the user runs on this machine (console.publicOrigin), or empty.
  ProxyEndpoint(DataDirectory data, std::string own_origin) : data_(std::move(data)), own_origin_(std::move(own_origin)) {}

  // These three are thread-safe.
  std::string origin() const;  // for links; empty if there is none
  const std::string& own_origin() const { return own_origin_; }
  // Restores the request that the client sent to the proxy. Returns false if it must be refused. Throws BadRequest.
  bool admit(HttpRequest& request);

  // Call this every two seconds, from one thread. Returns why the proxy cannot reach this console, or an empty string.
  std::string update(const UserDirectory& users, HttpServer& server);

 private:
  std::string listen(const ProxySettings& settings, HttpServer& server);

  const DataDirectory data_;
  const std::string own_origin_;
  Published<ProxySettings> settings_;
  std::string applied_settings_id_;  // the id of the settings record that is in effect
  bool is_listening_ = false;
  std::atomic<int> updates_without_contact_{0};
};

}  // namespace tally
