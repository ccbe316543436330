# The benchmark's SMA(10/30) as a backtest; tools/bench/backtest.cpp brings the bars. A stop distance of one point and a risk amount of
# 1.5 size the position to one lot at every price.
backtest: w1-sma
profile: backtest_profile.yaml
timeframe: 1m
mode: matches-only
strategies:
  - file: backtest_sma.yaml
    bind: {main: W1}
bars:
  - product: W1
    file: none.csv                # never read: the program generates them
investors:
  - {investor: one, deposit: 1000000}
subscriptions:
  - subscription: one-w1
    investor: one
    source: sma-10-30
    product: W1
    capital: 1000000
    riskFraction: 1
    leverageMax: 1
    lossMax: 1.5
    notionalMax: none
    stopRequired: true
    active: true
