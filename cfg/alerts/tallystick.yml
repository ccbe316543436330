# Prometheus alert rules for tallyd's /metrics. To test them, run: promtool test rules tallystick_test.yml
groups:
  - name: tallystick
    rules:
      - alert: UnrealizedDrawdown
        # P&L fell by more than 50,000 within 24 hours. The threshold is in the account's currency, so adjust it to your account.
        # Realized P&L is included, so closing a position neither triggers nor clears the alert.
        expr: >
          max_over_time(sum by (account) ({__name__=~"te_(unrealized|realized)_pnl_total"})[1d:1m])
          - sum by (account) ({__name__=~"te_(unrealized|realized)_pnl_total"}) > 50000
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "P&L of {{ $labels.account }} is {{ $value }} below its 24-hour high"
      - alert: StalePrices
        # A closed market and the wait for a long bar do not count, here or in the next rule.
        expr: prices_bar_delay_seconds > 120 unless on (instance) min by (instance) (tally_prices_current) == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "No bar for {{ $labels.symbol }} for {{ $value }} s. Entries on stale prices are denied."
      - alert: StalePositions
        expr: te_rollup_staleness_seconds > 120 unless on (instance) min by (instance) (tally_prices_current) == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "The position in {{ $labels.symbol }} was last marked to market {{ $value }} s ago"
      - alert: StopLossesAtRisk
        expr: tally_status_problems{level="critical", code!="TRADING_HALTED"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A stop-loss of {{ $labels.account }} may not fire because of {{ $labels.code }}. Run `tally status`."
      - alert: EntriesMissed
        expr: tally_status_problems{code=~"ENTRY_MISSED|ENTRY_DELAYED"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A subscription of {{ $labels.account }} lacks its position. Run `tally status`."
      - alert: FrequentRejects
        expr: sum by (code) (increase(tp_signals_rejected_total[5m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} entries were denied in five minutes by rule {{ $labels.code }}"
      - alert: CashMissing
        expr: tally_cash_missing > 0
        labels: {severity: critical}
        annotations:
          summary: "The broker's balance of {{ $labels.account }} is {{ $value }} lower than the books. Run `tally status`."
      - alert: NegativeEquity
        expr: tally_insolvent_investors > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} investors of {{ $labels.account }} have negative equity. Run `tally statement`."
      - alert: CommitLag
        # No order is sent until its journal entry is on disk.
        expr: tally_commit_lag_entries > 1000
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} journal entries of {{ $labels.shard }} are waiting to be written to disk"
      - alert: CommandsRefused
        expr: tally_accepts_commands == 0
        labels: {severity: critical}
        annotations:
          summary: "Free disk space is below the reserve, so new commands are refused"
      - alert: LogDamaged
        expr: tally_log_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "The journal of {{ $labels.shard }} is damaged. Run `tally journal verify`."
      - alert: LinkLost
        # This is the view of the scraped node. The fault may be at either end of the link.
        expr: tally_link_up == 0
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}"
      - alert: LinkSlow
        expr: tally_link_round_trip_seconds > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Slow link from {{ $labels.instance }} to {{ $labels.peer }}: {{ $value }} s round trip"
      - alert: LinkFlaps
        expr: increase(tally_link_changes_total[10m]) > 6
        labels: {severity: warning}
        annotations:
          summary: "The link from {{ $labels.instance }} to {{ $labels.peer }} changed state {{ $value }} times in ten minutes"
      - alert: NoLeader
        # An election takes less than a second. A longer gap means that there is no majority, or that no node is eligible.
        expr: max by (shard) (tally_shard_has_leader) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.shard }} has no leader. No commands are processed and no orders are sent."
      - alert: NotHosted
        # The shard has a leader, but the account is parked after repeated failures, or is still being recovered.
        expr: >
          max by (shard) (tally_shard_role{role="leader",shard!~"accounts|system"}) == 1
          unless max by (shard) (tally_shard_hosted) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.shard }} has a leader but is not running. Run `tally cluster status`."
      - alert: FollowerBehind
        # While a follower lags, committed entries have fewer copies.
        expr: tally_shard_follower_lag_entries > 1000
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} entries behind on {{ $labels.shard }}"
      - alert: FeedBehind
        # The node is waiting for the tape or has not caught up with it.
        expr: tally_feed_live == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Feed {{ $labels.feed }} has not caught up with live data"
      - alert: FinalBarsLate
        # In the last 30 minutes, more than 10 % of bars were evaluated more than 5 s after their close.
        expr: >
          (increase(tally_final_bars_total[30m]) - increase(tally_final_bars_within_5s_total[30m]))
          / increase(tally_final_bars_total[30m]) > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Final bars of {{ $labels.symbol }} are arriving late"
      - alert: CertificateExpiring
        expr: floor((tally_certificate_expiry_timestamp_seconds - time()) / 86400) < 30
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value }} days"
      - alert: NodeDown
        expr: up{job="tallystick"} == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
