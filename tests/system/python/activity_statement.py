"""Synthetic activity statements of Interactive Brokers for January 2023."""

HEADERS = {
    "Trades": "DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,Proceeds,Comm/Fee,Basis,"
              "Realized P/L,Code",
    "Corporate Actions": "Asset Category,Currency,Date/Time,Description,Quantity,Proceeds,Value,Realized P/L",
    "Dividends": "Currency,Date,Description,Amount",
    "Open Positions": "DataDiscriminator,Currency,Symbol,Quantity,Cost Basis",
    "Mark-to-Market Performance Summary": "Asset Category,Symbol,Prior Quantity,Current Quantity",
    "Realized & Unrealized Performance Summary": "Asset Category,Symbol,Realized Total",
}


def trade(day, quantity, price, basis=None, symbol="A", fee=0, code=""):
    """With `basis`, the trade closes lots of that cost."""
    paid = quantity * price
    result = f"{paid + fee},0,O" if basis is None else f"{-basis},{-paid - fee - basis},C"
    return f'Trades,Data,Order,Stocks,USD,{symbol},"2023-01-{day:02}, 15:01:00",{quantity},{price},{-paid},{-fee},{result}{code}'


def action(day, terms, leg, quantity, proceeds=0, value=0, realized=0, of="A", time=", 20:25:00"):
    return (f'Corporate Actions,Data,Stocks,USD,"2023-01-{day:02}{time}","{of}(US01) {terms} ({leg}, NAME, US02)",'
            f"{quantity},{proceeds},{value},{realized}")


def dividend(day, rate, amount, kind="(Ordinary Dividend)"):
    return f"Dividends,Data,USD,2023-01-{day:02},A(US01) Cash Dividend USD {rate} per Share {kind},{amount}"


def position(quantity, cost, symbol="A"):
    return f"Open Positions,Data,Summary,USD,{symbol},{quantity},{cost}"


def activity(*rows):
    lines = ["Statement,Header,Field Name,Field Value", 'Statement,Data,Period,"January 1, 2023 - January 31, 2023"',
             "Statement,Data,Base Currency,USD"]
    for section, header in HEADERS.items():
        if own := [row for row in rows if row.startswith(section)]:
            lines += [f"{section},Header,{header}", *own]
    return "\n".join(lines) + "\n"
