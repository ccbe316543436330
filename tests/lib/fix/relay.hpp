// A local TCP relay between a client and a broker. Tests can cut the connection, even in the middle of a message.
#pragma once

#include <atomic>
#include <mutex>
#include <thread>

namespace tally {

// The port of a free_address().
int free_port();

class Relay {
 public:
  explicit Relay(int to);
  ~Relay();

  int port() const { return port_; }
  void cut();                                                  // cuts the connection at once
  void cut_to_client_after(int bytes) { to_client_ = bytes; }  // counts the broker's bytes from now on
  void cut_to_broker_after(int bytes) { to_broker_ = bytes; }
  std::atomic<bool> open{true};  // if false, new connections are refused

 private:
  void serve_connections();
  bool forward_bytes(int from, int to, std::atomic<int>& allowance);

  int broker_port_;
  int listener_;
  int port_;
  // The bytes that may still pass in each direction before the cut, or -1 for no cut.
  std::atomic<int> to_client_{-1};
  std::atomic<int> to_broker_{-1};
  std::atomic<bool> cut_{false};
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

}  // namespace tally
