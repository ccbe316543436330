"""`tally broker selftest`. See docs/reference/broker-selftest.md. This package is not a supported interface."""
