# An example for `tally notify run --config FILE`. See docs/reference/notifications.md.
# If your copy contains a secret URL, make it readable only by its owner.
destinations:
  - name: log
    command: [logger, --tag, tallystick]
  # - name: chat
  #   webhook: https://chat.example.com/hooks/SECRET
  #   severity: warning
  # - name: phone
  #   command: [apprise, --config, /etc/tallystick/phone.txt]
  #   severity: critical
  # - name: ann
  #   investor: ann
  #   command: [apprise, --config, /etc/tallystick/ann.txt]

groupSeconds: 300         # repeats of an alert within this time are sent together
repeatSeconds: 1800       # between reminders of critical alerts that nobody has acknowledged
heartbeatSeconds: 86400   # 0 switches the heartbeat off
onlyOnLeader: false       # set it if you run one notifier beside every node of a cluster
