// Tests of the order view that users see, which is built from the broker session's events.
#include "node/views/orders.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

class OrderViewFixture {
 public:
  OrderViewFixture() {
    OrderCommanded command;
    command.order = id_;
    command.quantity = Quantity::whole(10);
    apply_event(command);
  }

  OrderView apply_event(Message message) {
    Entry entry;
    entry.events.push_back({{}, 0, std::move(message)});
    fold_.fold(entry);
    OrderView now;
    fold_.for_each([&](const OrderView& order) { now = order; });
    return now;
  }
  OrderView fill(int cumulative) {
    OrderFilled fill;
    fill.order = id_;
    fill.last_quantity = Quantity::whole(1);
    fill.cumulative_quantity = Quantity::whole(cumulative);
    fill.leaves_quantity = Quantity::whole(10 - cumulative);
    return apply_event(fill);
  }
  OrderView end(bool expired) {
    OrderCanceled canceled;
    canceled.order = id_;
    canceled.expired = expired;
    return apply_event(canceled);
  }

 private:
  const ClientOrderId id_{"order"};
  OrderFold fold_;
};

}  // namespace

TEST_CASE("A fill that is reported after its order has ended counts, but does not change the final status") {
  for (const bool expired : {false, true}) {
    OrderViewFixture order_view;
    CHECK(is_open(order_view.fill(3)));
    CHECK_FALSE(is_open(order_view.end(expired)));
    const OrderView late = order_view.fill(5);
    CHECK_FALSE(is_open(late));
    CHECK(late.status == (expired ? "expired" : "canceled"));
    CHECK(late.cumulative == Quantity::whole(5));
    CHECK(order_view.fill(10).status == "filled");
  }
}
