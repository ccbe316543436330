"""The node's assumptions about a broker, in the order in which they are tested. Each name is a method in steps.py."""

from typing import NamedTuple


class Assumption(NamedTuple):
    name: str
    needs: str  # the assumption that must have held before this one can be tested
    statement: str
    consequence: str  # if it is false


ASSUMPTIONS = [Assumption(*row) for row in [
    ("unknown_id", "", "The broker confirms that an unused client id has no order.",
     "After a lost request, the order stays unknown and blocks its product until you resolve it."),
    ("limit_order", "", "A limit order of the smallest size rests, and is found by its order id.",
     "The node cannot place small orders, or cannot follow them. If the broker has a higher minimum, try --quantity."),
    ("client_id", "limit_order", "An open order is found by its client id within the grace time.",
     "After a lost response, the node may send the order twice. If it is only a lag, raise graceMs."),
    ("open_list", "limit_order", "The list of open orders shows a new order within the grace time.",
     "Reconciliation overlooks open orders. If it is only a lag, raise graceMs."),
    ("repeated_id", "limit_order", "Repeating an open order's client id creates no second order.",
     "After a lost response, the node doubles the order or forgets it."),
    ("cancel", "limit_order", "A cancel takes effect within 15 seconds.",
     "An exit that waits for a cancel is delayed."),
    ("second_cancel", "cancel", "A second cancel gets a definite response and changes nothing.",
     "The node keeps repeating cancels, which uses up the rate limit that exits need."),
    ("ended_order", "cancel", "A cancelled order leaves the open list, and is still found by its order id.",
     "The node takes an ended order for open, which delays the next order in its product."),
    ("reused_id", "cancel", "Repeating a cancelled order's client id creates no second order.",
     "After a failover, an order that was cancelled may be placed again."),
    ("deadline", "cancel", "An order is not placed after its deadline.",
     "A machine that wakes from sleep may place an order that another node has replaced."),
    ("purchase", "", "A market order of the smallest size fills completely.",
     "Entries are rejected or stay incomplete."),
    ("fill_list", "purchase", "The listed fills add up to the order within the grace time.",
     "The product waits with FILLS_MISSING until you enter the fills. If it is only a lag, raise graceMs."),
    ("fill_time", "fill_list", "A fill's time is within a minute of the broker's clock.",
     "The node's queries may miss fills."),
    ("position", "fill_list", "The position equals the fills, less any fee in the base asset.",
     "Each trade causes a reconciliation break, which blocks new entries."),
    ("stop", "position", "A protective stop rests, and is listed as open.",
     "A position has no stop while every node is down, or an orphaned stop is overlooked."),
    ("opposite_order", "stop", "A purchase beside a stop is accepted, unless the adapter declares otherwise.",
     "Entries in a protected product are rejected, or remove its stop."),
    ("second_sale", "stop", "A second sale of the protected quantity leaves the stop in place.",
     "An exit can leave the remaining position without its stop."),
    ("restart", "fill_list", "A restarted adapter finds the filled order by its client id, and lists the same fills.",
     "After a restart, orders are repeated or fills are booked twice."),
    ("stop_found", "stop", "A restarted adapter finds the stop by both ids.",
     "After a restart, the stop stays unknown, and its quantity is neither sold nor protected again."),
    ("stop_cancel", "stop", "The cancel of a stop is confirmed within 15 seconds.",
     "The exit of a protected position waits with STOP_CANCEL_PENDING."),
    ("sale", "position", "The position can be sold as soon as it has no stop.",
     "An exit fails while the position has no stop."),
    ("fees", "sale", "The fees do not exceed the declared rate.",
     "Entries are sized with too small a fee, and may be rejected for insufficient funds."),
    ("cash", "sale", "The balances change by exactly the fills, fees and reported charges.",
     "Trading causes cash breaks, which hold back withdrawals."),
    ("reduce_only", "sale", "A reduce-only sale cannot open a short position.",
     "A stop that outlives its position can open a short position."),
    ("filled_id", "sale", "Repeating a filled order's client id creates no second order.",
     "After a lost response or a failover, an order that has already filled is executed again."),
]]

# These follow if the product trades in fractional shares.
FRACTION_ASSUMPTIONS = [Assumption(*row) for row in [
    ("fraction_purchase", "sale", "A fraction of a share near the minimum value can be bought.",
     "Small deposits are not invested."),
    ("fraction_sale", "fraction_purchase", "That fraction can be sold, and leaves no position.",
     "After a stop has sold the whole shares, the fraction stays in the account."),
]]

# These follow if the adapter declares `needs_selftest`. They are methods in later_day.py.
LATER_DAY_ASSUMPTIONS = [Assumption(*row) for row in [
    ("earlier_orders", "cash", "An earlier day's orders are found, with their filled quantities.",
     "After a night without a node, an order stays unknown or is repeated."),
    ("earlier_fills", "cash", "An earlier day's fills are listed unchanged.",
     "After a night without a node, fills are missed or booked twice."),
]]
