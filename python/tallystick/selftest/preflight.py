"""The checks before the first order, and the state from which the self-test starts."""

from dataclasses import dataclass
from decimal import Decimal
from re import fullmatch

from .broker import Broker, Holdings
from .errors import REFUSED, USAGE, AdapterError, Stopped
from .market import Market, plain

PRICE_FACTOR_MAX = 2  # a stale quote is closer to the price than this, and a misplaced digit is not


@dataclass
class Start:
    market: Market
    quantity: Decimal
    holdings: Holdings
    fact_ids: set[str]


def positive(option: str, text: str) -> Decimal:
    if not fullmatch(r"\d{1,12}(\.\d{1,12})?", text) or not Decimal(text):
        raise Stopped(USAGE, f"{option} must be a positive number, such as 12.5")
    return Decimal(text)


def current_price(broker: Broker) -> Decimal:
    given = positive("--price", broker.setup["price"]) if broker.setup["price"] else None
    quote, cause = None, "the adapter has no quotes"
    if broker.capabilities.get("quotes"):
        try:
            quote = Decimal(broker.query("quote", symbol=broker.symbol)["price"])
        except AdapterError as error:
            cause = str(error)
    if given and quote and max(given / quote, quote / given) > PRICE_FACTOR_MAX:
        raise Stopped(USAGE, f"--price is {plain(given)}, but the broker quotes {plain(quote)}. Correct it, or omit --price")
    if price := given or quote:
        return price
    raise Stopped(USAGE, f"cannot get a price of {broker.symbol}: {cause}. Pass the current price with --price")


def preflight(broker: Broker) -> Start:
    setup, symbol = broker.setup, broker.symbol
    broker.guard.check_peers()
    broker.connect()
    instrument = next((row for row in broker.query("instruments")["instruments"] if row["symbol"] == symbol), None)
    if not instrument:
        raise Stopped(USAGE, f"the broker does not list {symbol}. Correct `symbol` in the configuration")
    market = Market(instrument, current_price(broker), setup["currency"])
    alternative = "choose another product with --product"
    if not instrument["tradable"] and not market.is_closed:
        raise Stopped(REFUSED, f"{symbol} is not tradable ({instrument.get('status')}). Try again later, or {alternative}")
    if orders := broker.open_orders(all_conditional=True):
        raise Stopped(REFUSED, f"{symbol} has open orders ({', '.join(orders)}). Cancel them, or {alternative}")
    holdings = broker.holdings()
    if not market.is_flat(holdings.position) and not (market.base and setup["keep_coins"]):
        raise Stopped(REFUSED, f"the account has a position of {plain(holdings.position)} {symbol}. Close it, or {alternative}"
                      + (". If the test network provided these coins, pass --keep-coins" if market.base else ""))
    smallest = market.smallest_purchase()
    default = smallest + market.smallest_fraction() if market.has_fractions else smallest
    quantity = positive("--quantity", setup["quantity"]) if setup["quantity"] else default
    if quantity < smallest or quantity % market.lot:
        raise Stopped(USAGE, f"--quantity must be a multiple of {plain(market.lot)}, and at least {plain(smallest)}")
    return Start(market, quantity, holdings, set(broker.facts()))
