#!/bin/sh
# Builds the console into a folder: index.html, page.js, page.css. With --check, it only runs the type checker.
# Everything comes from Debian: esbuild, node-react, node-react-dom, node-chart.js, libjs-codemirror.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
[ $# -eq 1 ] || { echo "usage: $0 OUTPUT_DIR | --check" >&2; exit 2; }
if [ "$1" = --check ]; then
  command -v tsc > /dev/null && [ -d /usr/share/nodejs/@types/react ] && exec tsc --project "$here/tsconfig.json"
  echo "$0: cannot check types: install the packages node-typescript and node-react" >&2
  exit 1
fi
mkdir -p "$1"
NODE_PATH=/usr/share/nodejs esbuild "$here/src/main.tsx" --bundle --minify --target=es2021 --jsx=automatic \
  --define:process.env.NODE_ENV=\"production\" --legal-comments=none --log-level=warning --outfile="$1/page.js"
cp "$here/src/index.html" "$1/index.html"
