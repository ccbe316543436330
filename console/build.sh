#!/bin/sh
# Builds the page into a folder: index.html, page.js, page.css. With --check it looks at the types only.
# Everything comes from Debian: esbuild, node-react, node-react-dom, node-chart.js, libjs-codemirror.
# Types are checked where tsc is (node-typescript).
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
[ $# -eq 1 ] || { echo "usage: $0 OUTPUT_DIR | --check" >&2; exit 2; }
known=$(mktemp -u)
[ "$1" = --check ] || { mkdir -p "$1"; known=$1/types.json; }  # so that the next time only what changed is looked at
if command -v tsc > /dev/null && [ -d /usr/share/nodejs/@types/react ]; then
  tsc --project "$here/tsconfig.json" --incremental --tsBuildInfoFile "$known"
elif [ "$1" = --check ]; then
  echo "$0: cannot check types: install the packages node-typescript and node-react" >&2
  exit 1
fi
[ "$1" != --check ] || { rm -f "$known"; exit 0; }
NODE_PATH=/usr/share/nodejs esbuild "$here/src/main.tsx" --bundle --minify --target=es2021 --jsx=automatic \
  --define:process.env.NODE_ENV=\"production\" --legal-comments=none --log-level=warning --outfile="$1/page.js"
cp "$here/src/index.html" "$1/index.html"
