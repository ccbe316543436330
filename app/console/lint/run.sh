#!/bin/sh
# Lints TypeScript and JavaScript with Biome, which it installs from npm: run.sh BUILD_DIR [FOLDER].
# The default folder is the console. The rules are in the folder's biome.jsonc.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
mkdir -p "$1/biome"
installed=$(CDPATH='' cd -- "$1/biome" && pwd)
if ! cmp -s "$here/package-lock.json" "$installed/installed"; then
  cp "$here/package.json" "$here/package-lock.json" "$installed"
  (cd "$installed" && npm ci --ignore-scripts --no-audit --no-fund --silent)
  cp "$here/package-lock.json" "$installed/installed"
fi
cd "${2:-$here/..}"
exec "$installed/node_modules/.bin/biome" lint --error-on-warnings --max-diagnostics=none
