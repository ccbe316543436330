strategy: exits
universe: [main]
timeframes: {anchor: 5m, coarser: [15m], zone: America/New_York}
calendar: {open: "09:30", close: "16:00"}
rules:
  main:
    long: close > ema(close, 2)@15m and minutes_to_close > 30
    stop_loss_ratio: 0.05
    exits: {trail: 0.1}
rate_limit: {openings: 3, per: 4h}
