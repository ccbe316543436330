"""The changes of an account that a list of fills implies."""

from collections import defaultdict
from collections.abc import Iterable
from decimal import ROUND_HALF_UP, Decimal

from .link import Json
from .market import Market


class Books:
    """For a margined product, `cash` is valid only when the position is closed again."""

    def __init__(self, fills: Iterable[Json], market: Market, cash_rounding: Decimal) -> None:
        self.position = self.turnover = Decimal()
        self.fee_value = Decimal()  # without the fees in a third asset
        self.cash: dict[str, Decimal] = defaultdict(Decimal)
        self.fees: dict[str, Decimal] = defaultdict(Decimal)
        self.fee_rounding = Decimal()  # the value of the last digit of each fee, which the broker may have rounded up
        for fill in fills:
            quantity, price = Decimal(fill["quantity"]), Decimal(fill["price"])
            sign = 1 if fill["side"] == "buy" else -1
            notional = quantity * price * market.multiplier
            if cash_rounding:
                notional = (notional / cash_rounding).to_integral_value(ROUND_HALF_UP) * cash_rounding
            self.position += sign * quantity
            self.turnover += notional
            self.cash[market.currency] -= sign * notional
            for fee in fill.get("fees") or []:
                amount, asset = Decimal(fee["amount"]), fee["currency"]
                self.fees[asset] += amount
                if asset == market.base:
                    self.position -= amount
                else:
                    self.cash[asset] -= amount
                rate = {market.base: price, market.currency: Decimal(1)}.get(asset, Decimal())
                decimals = max(len(fee["amount"].partition(".")[2]), 8 if asset == market.base else 2)
                self.fee_value += amount * rate
                self.fee_rounding += rate.scaleb(-decimals)
