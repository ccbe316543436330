#!/bin/sh
# Lints the console's TypeScript and JavaScript with Biome, which it installs from npm: run.sh BUILD_DIR. The rules are in biome.jsonc.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
mkdir -p "$1/biome"
installed=$(CDPATH='' cd -- "$1/biome" && pwd)
if ! cmp -s "$here/package-lock.json" "$installed/installed"; then
  cp "$here/package.json" "$here/package-lock.json" "$installed"
  (cd "$installed" && npm ci --ignore-scripts --no-audit --no-fund --silent)
  cp "$here/package-lock.json" "$installed/installed"
fi
cd "$here/.."
exec "$installed/node_modules/.bin/biome" lint --error-on-warnings --max-diagnostics=none
