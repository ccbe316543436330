#!/bin/sh
# Runs the browser tests, or one script of this folder: run.sh BINARY_DIR [SCRIPT ARGUMENT...].
# TALLY_CASE is a regular expression that selects tests by title. Exits with 77 if Chromium, Node.js or a package is missing.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
skip() { echo "SKIPPED: $1"; exit 77; }
command -v node > /dev/null || skip "nodejs is not installed"
command -v npm > /dev/null || skip "npm is not installed"
# The headless shell needs less processor time, because it draws no window around each page.
TALLY_CHROMIUM=${TALLY_CHROMIUM:-$(command -v chromium-headless-shell || command -v chromium || true)}
[ -n "$TALLY_CHROMIUM" ] || skip "chromium is not installed"
built=$1/browser
mkdir -p "$built"
cp "$here"/package.json "$here"/package-lock.json "$here"/*.mjs "$built"
(cd "$built" && npm ci --ignore-scripts --no-audit --no-fund --silent) || skip "npm cannot get playwright-core and axe-core"
TALLY_BINARY_DIR=$1
TALLY_PROFILE=$here/../../../cfg/default.yaml
export TALLY_BINARY_DIR TALLY_CHROMIUM TALLY_PROFILE TALLY_IGNORE_SERVICE=1
shift
[ $# -eq 0 ] || { script=$built/$1; shift; exec node --test-name-pattern="${TALLY_CASE:-.}" "$script" "$@"; }
exec node --test --test-reporter="$built/reporter.mjs" --test-concurrency=1 --test-name-pattern="${TALLY_CASE:-.}" "$built"/*.test.mjs
