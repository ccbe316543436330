# `docker compose up demo` shows the year's demo. `docker compose up -d node` runs your own account. See docs/container.md.
services:
  demo: &common
    build: .
    image: tallystick
    pull_policy: never  # the image is built here
    hostname: tallystick
    command: [demo]
    environment: [TALLY_CONSOLE_RELAY=9481]
    ports: ["127.0.0.1:9480:9481"]  # the console is not encrypted, so publish it only on loopback
    volumes: ["demo:/account"]
    stop_grace_period: 60s

  node:
    <<: *common
    profiles: [account]  # it starts only if you name it
    command: [tallyd, --data, data, --existing]
    ports: ["127.0.0.1:9480:9481", "${TALLY_CLUSTER_INTERFACE:-127.0.0.1}:7471:7471"]
    volumes: ["account:/account", "${TALLY_BACKUPS:-./backups}:/backups"]
    restart: unless-stopped

volumes:  # with fixed names, so that a checkout in another folder finds the same account
  demo: {name: tallystick-demo}
  account: {name: tallystick-account}
