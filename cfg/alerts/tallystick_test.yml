rule_files: [tallystick.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'te_unrealized_pnl_total{account="acme",strategy="trend"}'
        values: '60000x5 5000x10'
      - series: 'te_unrealized_pnl_total{account="calm",strategy="trend"}'
        values: '60000x5 15000x10'
      - series: 'te_unrealized_pnl_total{account="cashed",strategy="trend"}'
        values: '60000x5 0x10'
      - series: 'te_realized_pnl_total{account="cashed",strategy="trend"}'
        values: '0x5 60000x10'
      - series: 'prices_bar_delay_seconds{symbol="BTC-USD"}'
        values: '10x5 121x10'
      - series: 'prices_bar_delay_seconds{symbol="SPY"}'
        values: '120x15'
      - series: 'te_rollup_staleness_seconds{symbol="BTC-USD"}'
        values: '10x5 121x10'
      - series: 'tp_signals_rejected_total{code="OPEN_LIMIT_EXCEEDED"}'
        values: '0+5x15'
      - series: 'tp_signals_rejected_total{code="STALE"}'
        values: '0+1x15'
      - series: 'tally_commit_lag_entries{shard="acme"}'
        values: '0x5 2000x10'
      - series: 'tally_accepts_commands'
        values: '1x5 0x10'
      - series: 'tally_log_damaged{shard="acme"}'
        values: '0x5 1x10'
      - series: 'tally_feed_live{feed="binance"}'
        values: '1x5 0x10'
      - series: 'tally_final_bars_total{feed="binance",symbol="BTC-USD"}'
        values: '0+1x15'
      - series: 'tally_final_bars_within_5s_total{feed="binance",symbol="BTC-USD"}'
        values: '0+1x5 5x10'
      - series: 'tally_final_bars_total{feed="binance",symbol="SPY"}'
        values: '0+1x15'
      - series: 'tally_final_bars_within_5s_total{feed="binance",symbol="SPY"}'
        values: '0+1x15'
      - series: 'tally_link_up{instance="a:9464",peer="b"}'
        values: '1x5 0x10'
      - series: 'tally_link_up{instance="a:9464",peer="c"}'
        values: '1x15'
      - series: 'tally_link_round_trip_seconds{instance="a:9464",peer="b"}'
        values: '0.002x5 _x10'
      - series: 'tally_link_round_trip_seconds{instance="a:9464",peer="c"}'
        values: '0.002x5 0.25x10'
      - series: 'tally_link_changes_total{instance="a:9464",peer="b"}'
        values: '1x5 2x10'
      - series: 'tally_link_changes_total{instance="a:9464",peer="c"}'
        values: '1+1x15'
      - series: 'tally_shard_has_leader{instance="a:9464",shard="acme"}'
        values: '1x5 0x10'
      - series: 'tally_shard_has_leader{instance="b:9464",shard="acme"}'
        values: '1x5 0x10'
      - series: 'tally_shard_has_leader{instance="a:9464",shard="calm"}'
        values: '1x5 0x10'
      - series: 'tally_shard_has_leader{instance="b:9464",shard="calm"}'
        values: '1x15'
      - series: 'tally_shard_role{instance="b:9464",shard="calm",role="leader"}'
        values: '1x15'
      - series: 'tally_shard_role{instance="b:9464",shard="accounts",role="leader"}'
        values: '1x15'
      - series: 'tally_shard_hosted{instance="b:9464",shard="accounts"}'
        values: '0x15'
      - series: 'tally_shard_hosted{instance="b:9464",shard="calm"}'
        values: '1x5 0x10'
      - series: 'tally_shard_hosted{instance="a:9464",shard="calm"}'
        values: '0x15'
      - series: 'tally_shard_follower_lag_entries{instance="b:9464",shard="calm",member="a"}'
        values: '0x5 4000x10'
      - series: 'tally_shard_follower_lag_entries{instance="b:9464",shard="calm",member="c"}'
        values: '900x15'
    alert_rule_test:
      - eval_time: 5m
        alertname: LinkLost
        exp_alerts: []
      - eval_time: 10m
        alertname: LinkLost
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9464", peer: b}
            exp_annotations:
              summary: "a:9464 cannot reach b"
      - eval_time: 5m
        alertname: LinkSlow
        exp_alerts: []
      - eval_time: 10m
        alertname: LinkSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9464", peer: c}
            exp_annotations:
              summary: "Slow link from a:9464 to c: 0.25 s round trip"
      - eval_time: 5m
        alertname: NoLeader
        exp_alerts: []
      - eval_time: 10m
        alertname: NoLeader
        exp_alerts:
          - exp_labels: {severity: critical, shard: acme}
            exp_annotations:
              summary: "acme has no leader. No commands are processed and no orders are sent."
      - eval_time: 5m
        alertname: NotHosted
        exp_alerts: []
      - eval_time: 10m
        alertname: NotHosted
        exp_alerts:
          - exp_labels: {severity: critical, shard: calm}
            exp_annotations:
              summary: "calm has a leader but is not running. Run `tally cluster status`."
      - eval_time: 5m
        alertname: FollowerBehind
        exp_alerts: []
      - eval_time: 10m
        alertname: FollowerBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9464", shard: calm, member: a}
            exp_annotations:
              summary: "a is 4000 entries behind on calm"
      - eval_time: 10m
        alertname: LinkFlaps
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9464", peer: c}
            exp_annotations:
              summary: "The link from a:9464 to c changed state 10 times in ten minutes"
      - eval_time: 5m
        alertname: FeedBehind
        exp_alerts: []
      - eval_time: 10m
        alertname: FeedBehind
        exp_alerts:
          - exp_labels: {severity: warning, feed: binance}
            exp_annotations: {summary: "Feed binance has not caught up with live data"}
      - eval_time: 5m
        alertname: FinalBarsLate
        exp_alerts: []
      - eval_time: 14m
        alertname: FinalBarsLate
        exp_alerts:
          - exp_labels: {severity: warning, feed: binance, symbol: BTC-USD}
            exp_annotations: {summary: "Final bars of BTC-USD are arriving late"}
      - eval_time: 4m
        alertname: StalePrices
        exp_alerts: []
      - eval_time: 10m
        alertname: StalePrices
        exp_alerts:
          - exp_labels: {severity: warning, symbol: BTC-USD}
            exp_annotations: {summary: "No bar for BTC-USD for 121 s. Entries on stale prices are denied."}
      - eval_time: 10m
        alertname: StalePositions
        exp_alerts:
          - exp_labels: {severity: warning, symbol: BTC-USD}
            exp_annotations: {summary: "The position in BTC-USD was last marked to market 121 s ago"}
      - eval_time: 10m
        alertname: UnrealizedDrawdown
        exp_alerts:
          - exp_labels: {severity: critical, account: acme}
            exp_annotations: {summary: "P&L of acme is 55000 below its 24-hour high"}
      - eval_time: 10m
        alertname: FrequentRejects
        exp_alerts:
          - exp_labels: {severity: warning, code: OPEN_LIMIT_EXCEEDED}
            exp_annotations: {summary: "25 entries were denied in five minutes by rule OPEN_LIMIT_EXCEEDED"}
      - eval_time: 10m
        alertname: CommitLag
        exp_alerts:
          - exp_labels: {severity: critical, shard: acme}
            exp_annotations: {summary: "2000 journal entries of acme are waiting to be written to disk"}
      - eval_time: 10m
        alertname: CommandsRefused
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Free disk space is below the reserve, so new commands are refused"}
      - eval_time: 5m
        alertname: LogDamaged
        exp_alerts: []
      - eval_time: 10m
        alertname: LogDamaged
        exp_alerts:
          - exp_labels: {severity: critical, shard: acme}
            exp_annotations:
              summary: "The journal of acme is damaged. Run `tally journal verify`."
  - interval: 1m
    input_series:
      - series: 'tally_certificate_expiry_timestamp_seconds{certificate="node",instance="c"}'
        values: '1000000x5'
      - series: 'tally_certificate_expiry_timestamp_seconds{certificate="authority",instance="c"}'
        values: '3000000x5'
    alert_rule_test:
      - eval_time: 2m
        alertname: CertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, certificate: node, instance: c}
            exp_annotations: {summary: "The node certificate of c expires in 11 days"}
  - interval: 1m
    input_series:
      - series: 'tally_cash_missing{account="acme"}'
        values: '0x5 300x10'
      - series: 'tally_insolvent_investors{account="acme"}'
        values: '0x5 2x10'
    alert_rule_test:
      - eval_time: 3m
        alertname: CashMissing
        exp_alerts: []
      - eval_time: 10m
        alertname: CashMissing
        exp_alerts:
          - exp_labels: {severity: critical, account: acme}
            exp_annotations: {summary: "The broker's balance of acme is 300 lower than the books. Run `tally status`."}
      - eval_time: 10m
        alertname: NegativeEquity
        exp_alerts:
          - exp_labels: {severity: critical, account: acme}
            exp_annotations: {summary: "2 investors of acme have negative equity. Run `tally statement`."}
  - interval: 1m
    input_series:
      - series: 'tally_status_problems{account="acme", code="STRATEGY_PAUSED", level="critical"}'
        values: '1x10'
      - series: 'tally_status_problems{account="acme", code="ENTRY_MISSED", level="warning"}'
        values: '1x10'
      - series: 'prices_bar_delay_seconds{symbol="SPY", instance="a"}'
        values: '50000x10'
      - series: 'tally_prices_current{account="acme", instance="a"}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: StalePrices
        exp_alerts: []
      - eval_time: 5m
        alertname: EntriesMissed
        exp_alerts:
          - exp_labels: {severity: warning, account: acme, code: ENTRY_MISSED, level: warning}
            exp_annotations: {summary: "A subscription of acme lacks its position. Run `tally status`."}
      - eval_time: 5m
        alertname: StopLossesAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, account: acme, code: STRATEGY_PAUSED, level: critical}
            exp_annotations: {summary: "A stop-loss of acme may not fire because of STRATEGY_PAUSED. Run `tally status`."}
