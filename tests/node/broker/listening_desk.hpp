// Test fixture: a broker desk (the core of a broker process) with a mock adapter, and a listener to which accounts can log in.
#pragma once

#include "tests/node/broker/in_process_desk.hpp"

namespace tally {

struct ListeningDesk {
  explicit ListeningDesk(std::unique_ptr<InProcessDesk> served_desk = InProcessDesk::open())
      : desk(std::move(served_desk)),
        history(directory.path() / "history.jsonl"),
        server(desk->node, history, LineSocket::listen_tcp("127.0.0.1:0"), [] { return std::string("{}"); }, {}) {
    // Respond to each state query from the desk's own records.
    desk->adapter.on_state_request = [this](const VenueStateRequested& state_request) {
      VenueStateReported state;
      state.request = state_request.request;
      state.complete = desk->node.standing_now().connected;
      state.executions = desk->node.executions(state_request.executions_from);
      for (const DeskOrder& order : desk->node.open_orders())
        state.open_orders.push_back(execution_report_for(std::string(order.command.order.text()).c_str(), ExecutionType::status));
      state.positions = desk->node.positions();
      desk->node.say({state});
    };
  }
  TemporaryDirectory directory;
  std::unique_ptr<InProcessDesk> desk;
  VenueHistory history;
  VenueServer server;
};

}  // namespace tally
