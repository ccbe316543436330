# An example for `tally notify run --config FILE`. See docs/reference/status.md.
# To let tallyd run it, name your copy under service.notifier in the profile.
destinations:
  - name: log
    command: [logger, --tag, tallystick]
  # - name: chat
  #   webhookFile: chat.url   # a private file (chmod 600) with the URL
  #   severity: warning
  # - name: phone
  #   command: [apprise, --config, /etc/tallystick/phone.txt]
  #   severity: critical
  # - name: ann
  #   investor: ann
  #   command: [apprise, --config, /etc/tallystick/ann.txt]

# deadMansSwitch:
#   urlFile: switch.key   # a private file with the URL that the leader requests each minute while exits would work

groupSeconds: 300         # repeats of an alert within this time are sent together
repeatSeconds: 1800       # interval between reminders of critical alerts that nobody has acknowledged
heartbeatSeconds: 86400   # 0 switches the heartbeat off
onlyOnLeader: false       # set it if you run one notifier beside every node of a cluster
