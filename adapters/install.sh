#!/bin/sh
# Installs a bundled adapter: install.sh NAME DIRECTORY. `tally broker install` runs this.
# The result is DIRECTORY/NAME/run. An earlier installation is replaced only after the new one has been built.
# install.sh NAME --check only verifies that Node.js and npm are suitable.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
[ $# -eq 2 ] || { echo "usage: $0 NAME DIRECTORY|--check" >&2; exit 2; }
name=$1
fail() { echo "cannot install the $name adapter: $1" >&2; exit 1; }

required=$(sed -n 's/.*"node": *">=\([0-9.]*\)".*/\1/p' "$here/$name/package.json")
remedy="Get Node.js and npm from nodejs.org, because the packages of Debian 12 and 13 are too old."
node=$(command -v node) || fail "Node.js is not installed. Version $required or newer is required. $remedy"
found=$("$node" --version | tr -d v)
[ "$(printf '%s\n' "$required" "$found" | sort -V | head -n 1)" = "$required" ] ||
  fail "Node.js $found is too old. Version $required or newer is required. $remedy"
command -v npm > /dev/null || fail "npm is not installed. $remedy"
[ "$2" != --check ] || exit 0

mkdir -p "$2"
staging=$(mktemp -d "$2/.$name.XXXXXX")
trap 'rm -rf "$staging"' EXIT
trap 'exit 1' INT TERM
mkdir "$staging/new"
tar -C "$here" --exclude=node_modules --exclude=dist -cf - kit "$name" | tar -C "$staging/new" --no-same-owner -xf -
(
  cd "$staging/new/$name"
  # The lock file fixes the version and the hash of every package, and no package may run code during the installation.
  npm ci --include=dev --ignore-scripts --no-audit --no-fund --no-update-notifier --loglevel=error >&2 ||
    fail "npm could not download its packages. Check the network connection and npm's configuration, then try again."
  npm run --silent --no-update-notifier build >&2 || fail "it does not compile. Report this with the messages above."
  rm -rf node_modules/typescript node_modules/@typescript
)
# A service may have a different PATH, so the launcher prefers the Node.js that was checked here.
quoted_node=$(printf '%s' "$node" | sed "s/'/'\\\\''/g")
cat > "$staging/new/run" <<END
#!/bin/sh
node='$quoted_node'
[ -x "\$node" ] || node=node
exec "\$node" "\$(dirname -- "\$0")/$name"
END
chmod 755 "$staging/new/run"
sync -f "$staging" # a power cut must not leave empty files under the final name
[ ! -e "$2/$name" ] || mv "$2/$name" "$staging/old"
mv "$staging/new" "$2/$name"
sync "$2"
