#!/bin/sh
# Runs a mock FIX broker built on jspurefix. Usage: serve.sh BINARY_DIR PORT
# Exits with 77 (skipped) if Node.js or the package is not available.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
skip() { echo "SKIPPED: $1"; exit 77; }
command -v node > /dev/null || skip "nodejs is not installed"
command -v npm > /dev/null || skip "npm is not installed"
built=$1/jspurefix
mkdir -p "$built"
cp "$here/server.cjs" "$built"
if ! cmp -s "$here/package-lock.json" "$built/installed"; then
  cp "$here/package.json" "$here/package-lock.json" "$built"
  (cd "$built" && npm ci --ignore-scripts --no-audit --no-fund --silent) || skip "npm cannot get jspurefix"
  cp "$here/package-lock.json" "$built/installed"
fi
[ $# -gt 1 ] || exit 0
cd "$built"
exec node server.cjs "$2"
