#!/bin/sh
# A broker on jspurefix: serve.sh BINARY_DIR PORT. Ends with 77 where Node.js or the package cannot be had.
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
