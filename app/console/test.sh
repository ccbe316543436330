#!/bin/sh
# Runs the console's unit tests with Node's test runner. They need no browser and take under a second.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
command -v node > /dev/null || { echo "SKIPPED: nodejs is not installed"; exit 77; }
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
NODE_PATH=/usr/share/nodejs esbuild "$here"/tests/*.test.ts --bundle --platform=node --log-level=warning --outdir="$built" --out-extension:.js=.cjs
TALLY_SOURCE_DIR=$here/../.. node --test "$built"
