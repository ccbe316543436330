#!/bin/sh
# The page's own logic, without a browser: decimal text, folding of the stream, addresses. Node's test runner, under a second.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
command -v node > /dev/null || { echo "SKIPPED: nodejs is not installed"; exit 77; }
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
NODE_PATH=/usr/share/nodejs esbuild "$here"/tests/*.test.ts --bundle --platform=node --log-level=warning --outdir="$built" --out-extension:.js=.cjs
TALLY_SOURCE_DIR=$here/../.. node --test "$built"
