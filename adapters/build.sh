#!/bin/sh
# Type-checks and builds an adapter with its mock and tests: build.sh BUILD_DIR NAME. The result is in BUILD_DIR/adapters/NAME.
# Exits with 77 if Node.js 26 or npm is missing.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
skip() { echo "SKIPPED: $1"; exit 77; }
command -v node > /dev/null || skip "nodejs is not installed"
command -v npm > /dev/null || skip "npm is not installed"
printf 'v26.0.0\n%s\n' "$(node --version)" | sort -VC || skip "Node.js $(node --version) is older than 26"
mkdir -p "$1/adapters/$2"
cd "$1/adapters"
# Take a lock, because parallel tests share one copy of adapters/kit.
exec 9> lock
flock 9
sources=$(cd "$here" && find kit "$2" \( -name node_modules -o -name dist \) -prune -o -type f -exec sha256sum {} + | sort)
[ "$sources" != "$(cat "$2/built" 2> /dev/null)" ] || exit 0
rm -rf kit "$2/built" "$2/src" "$2/mock" "$2/test" "$2/dist"
tar -C "$here" --exclude=node_modules --exclude=dist -cf - kit "$2" | tar -xf -
cd "$2"
if ! cmp -s package-lock.json installed; then
  npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
  cp package-lock.json installed
fi
npm run --silent check
echo "$sources" > built
