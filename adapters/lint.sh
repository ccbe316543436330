#!/bin/sh
# Type-checks the adapters and their mocks, and checks their style with the console's version of Biome: lint.sh BUILD_DIR.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
for lock in "$here"/*/package-lock.json; do
  "$here/build.sh" "$1" "$(basename "$(dirname "$lock")")"
done
exec "$here/../app/console/lint/run.sh" "$1" "$here"
