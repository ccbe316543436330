"""The most that a fee's terms allow, calculated from the payer's P&L in the ledger.

The exact fee depends on the moment of each assessment, which a fault can move. The ceiling holds for any such moments.
"""

from __future__ import annotations

from decimal import Decimal

from .clock import DAY
from .ledger import ZERO, Fee, Ledger, total


def rate_at(ledger: Ledger, fee: Fee, time: int) -> Decimal:
    """An investor's own terms override the default ones."""
    rates = {terms["investor"]: Decimal(terms["rate"]) * (terms["recipient"] == fee.recipient)
             for at, body in ledger.live.events("FeeTermsSet") if at <= time
             for terms in body["terms"] if (terms["kind"], terms["source"]) == (fee.kind, fee.source)}
    return rates.get(fee.payer, rates.get("", ZERO))


def fee_ceiling(ledger: Ledger, fee: Fee) -> Decimal:
    """Charges a management fee on each day's highest equity, and the other fees at each new peak.

    New terms and an outflow can lower the high-water mark, but not below that day's lowest equity.
    """
    names = {name for name in ledger.subscriptions_of(fee.payer)
             if not fee.source or ledger.stack.subscriptions[name].source == fee.source}
    payments = [(at, Decimal(body["amount"])) for at, body in ledger.live.events("InvestorLedgerUpdated")
                if body["investor"] == fee.payer]
    changes = [at for at, _ in ledger.live.events("FeeTermsSet")]
    releases = [at for at, body in ledger.live.events("CapitalReleased") if fee.source and body["subscription"] in names]
    restarts = {at // DAY for at in [*changes, *releases, *(at for at, amount in payments if amount < 0)]}
    income = total(peak for other, peak in ledger.fee_peaks.items() if other.recipient == fee.payer)
    ceiling = mark = ZERO
    for day, (_, _, low, high) in {row.time // DAY: row for row in ledger.valuations(names)}.items():
        rate = max(rate_at(ledger, fee, time) for time in [day * DAY - 1, *(at for at in changes if at // DAY == day)])
        high += income
        if fee.kind == "management_fee":
            paid = total(amount for at, amount in payments if at // DAY < day + (amount > 0))
            ceiling += rate * max(paid + high, ZERO) / 365
        else:
            ceiling += rate * max(high - (min(mark, low) if day in restarts else mark), ZERO)
            mark = low if day in restarts else max(mark, high)
    return ceiling
