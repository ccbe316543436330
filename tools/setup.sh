# Sourced by run and test: what the build needs, and the build. Expects to be in the project's folder.

# package|what it is for. Where distributions differ: package/another, of which the first that there is counts.
packages_to_build=(
  "libc6-dev|the C library"
  "ninja-build|runs the build"
  "ccache|the compiler cache"
  "libcaf-dev|actors of the live host"
  "libboost1.81-dev/libboost1.83-dev/libboost-dev|Describe, Container, wide integers"
  "libboost-json1.81-dev/libboost-json1.83-dev/libboost-json-dev|JSON"
  "libboost-url1.81-dev/libboost-url1.83-dev/libboost-url-dev|URLs"
  "libicu-dev|text encodings"
  "librocksdb-dev|the journal on disk"
  "libsqlite3-dev|indexes of the account's history"
  "libjemalloc-dev|the memory allocator"
  "libzstd-dev|compressed exports"
  "zlib1g-dev|compressed CSV files"
  "libssl-dev|the journal's hash chain"
  "ca-certificates|trusted TLS authorities for feeds and brokers"
  "libspdlog-dev|logging outside the entities"
  "libyaml-cpp-dev|configuration files"
  "libpugixml-dev|XML broker statements"
  "libsystemd-dev|notice before the machine sleeps"
  "libquickfix-dev|FIX sessions"
  "libcli11-dev|the command line"
  "libhowardhinnant-date-dev|time zones"
  "prometheus-cpp-dev|the metrics endpoint"
  "libxxhash-dev|hashes of snapshots and caches"
  "esbuild|bundles the console's page"
  "node-qrcode-generator|the QR code for an authenticator app"
  "node-react|the console's page"
  "node-react-dom|the console's page"
  "node-chart.js|the console's charts"
  "libjs-codemirror|the console's editor"
  "dpkg-dev|builds the Debian package"
  "file|builds the Debian package"
)
# The build works without these, but takes longer.
packages_to_build_quickly=(
  "clang-22|compiles unoptimized code faster"
  "mold|links it faster"
)
# For ./test.
packages_to_test=(
  "catch2|tests"
  "librapidcheck-dev|property tests"
  "${packages_to_build_quickly[@]}"
  "python3|reference results in tests, and Python strategies"
  "curl|webhook notifications"
)
# ./test --all adds these. A test that lacks one says so.
packages_to_test_all=(
  "python3-distributed|the test of sweeps on Dask"
  "libbenchmark-dev|benchmarks"
  "ledger|checks the exported accounting"
  "hledger|checks the exported accounting"
  "strace|tests of disk syncs"
  "iproute2|simulated networks"
  "stunnel4|TLS to a FIX broker"
  "dbus-daemon|tests of sleep notices"
  "python3-pandas|tests of the Python package"
  "python3-jsonschema|checks the adapter protocol against its schema"
  "python3-pip|installs the Python package in a test"
  "python3-setuptools|installs the Python package in a test"
  "libxgboost-dev|trains models"
)
# Only CI and the release check install these, because ./test must not bring a browser, or a service that would start.
# shellcheck disable=SC2034  # .ci/run takes them
packages_of_ci=(
  "chromium-headless-shell/chromium|opens the console's page"
  "lintian|checks the Debian package"
  "prometheus|promtool checks the alert rules"
  "caddy|serves the public address in a test of a failover"
  "apprise|forwards a test notification"
)
# For the presets clang-asan and clang-tsan.
packages_to_sanitize=(
  "libclang-rt-22-dev|the sanitizers' runtime"
  "llvm-22|function names in sanitizer reports"
)
# Look at new source files (tools/lint).
packages_to_lint=(
  "clang-format|C++ formatting"
  "clang-tidy-22|C++ lint"
  "shellcheck|shell lint"
  "flake8|Python lint"
  "mypy|Python types"
  "node-typescript|TypeScript types"
)

is_installed() { [[ "$(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null)" == installed ]]; }

is_offered() { [[ -n "$(apt-cache madison "$1" 2>/dev/null)" ]]; }

# missing_of PACKAGE[/ANOTHER]...: the one to install; nothing where it is there.
missing_of() {
  local names package
  IFS=/ read -ra names <<<"$1"
  for package in "${names[@]}"; do
    is_installed "$package" && return
    if is_offered "$package"; then
      echo "$package"
      return
    fi
  done
  echo "${names[0]}"
}

container_advice="To run Tallystick in a container instead, install Docker and run this command (see docs/container.md):
  docker compose up demo"

# check_system [OS_RELEASE_FILE]: fails if this system cannot build the programs. It sets `untested_system` if it goes ahead on a
# system that is not supported. It must also work in the bash 3.2 of macOS.
check_system() {
  local file=${1:-/etc/os-release} id="" version="" name="" lacking=""
  local supported="Tallystick supports Debian 12 and 13"
  untested_system=""
  # shellcheck disable=SC1090,SC2153  # the file defines these variables
  [[ ! -r $file ]] || IFS='|' read -r id version name <<<"$(. "$file" && echo "${ID:-} ${ID_LIKE:-}|${VERSION_ID:-}|${PRETTY_NAME:-}")"
  name=${name:-$(uname -s)}
  [[ $id != "debian "* || $version != 1[23] ]] || ! command -v apt-get >/dev/null || return 0
  if [[ -z ${TALLY_ANY_SYSTEM:-} ]]; then
    if [[ $id != *debian* && $id != *ubuntu* ]] || ! command -v apt-get >/dev/null; then
      printf '%s, and this is %s.\n%s\n' "$supported" "$name" "$container_advice" >&2
      return 1
    fi
    lacking=$(unavailable_of "${packages_to_build[@]}")
    if [[ -n $lacking ]]; then  # the package lists may be old or missing
      echo "$supported. Checking whether $name has the packages." >&2
      as_root apt-get -qq update || true
      lacking=$(unavailable_of "${packages_to_build[@]}")
    fi
  fi
  if [[ -n $lacking ]]; then
    printf '%s. %s lacks these packages: %s.\n%s\n' "$supported" "$name" "${lacking//$'\n'/, }" "$container_advice" >&2
    return 1
  fi
  untested_system=$name
  printf '%s. Building on %s, which is untested.\n%s\n' "$supported" "$name" "$container_advice" >&2
}

# require_version NAME MINIMUM COMMAND...: fails unless the first number that the command prints is at least the minimum.
require_version() {
  local name=$1 minimum=$2 found=none
  [[ ! $("${@:3}" 2>/dev/null) =~ [0-9][0-9.]* ]] || found=${BASH_REMATCH[0]}
  [[ $found != none ]] && printf '%s\n' "$minimum" "$found" | sort -VC && return
  printf 'Tallystick needs %s %s or newer, and found %s. Install it yourself, or with tools/install_toolchain (see docs/install.md).\n' \
    "$name" "$minimum" "$found" >&2
  return 1
}

# Fails if the compiler or CMake is too old. Those of Debian 12 and 13 are.
check_toolchain() {
  local status=0 compiler
  read -ra compiler <<<"${CXX:-c++}"
  require_version GCC 16 "${compiler[@]}" -dumpversion || status=1
  require_version CMake 4.4 cmake --version || status=1
  return "$status"
}

# unavailable_of "package|reason"...: the packages that are neither installed nor offered.
unavailable_of() {
  local line package
  for line in "$@"; do
    package=$(missing_of "${line%%|*}")
    [[ -z $package ]] || is_offered "$package" || echo "$package"
  done
}

as_root() {
  if ((EUID == 0)); then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    echo "setup: cannot install packages. Run as root, or as a user with sudo." >&2
    return 1
  fi
}

# install_missing "package|reason"...: from Debian, only what is not there. Removes and upgrades nothing else.
install_missing() {
  if ! command -v dpkg-query >/dev/null; then
    echo "setup: this is not a Debian system. Install the packages listed in tools/setup.sh yourself."
    return
  fi
  local line package wanted=() missing=()
  for line in "$@"; do
    [[ -z "$(missing_of "${line%%|*}")" ]] || wanted+=("$line")
  done
  ((${#wanted[@]})) || return 0
  as_root apt-get -qq update || return
  for line in "${wanted[@]}"; do
    package=$(missing_of "${line%%|*}")  # again: now it is known what there is
    [[ -n $package ]] || continue
    echo "setup: $package is missing (${line#*|})"
    missing+=("$package")
  done
  ((${#missing[@]})) || return 0
  echo "setup: installing ${#missing[@]} package(s) from Debian"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends --no-remove install "${missing[@]}" >/dev/null
}

# time_left FINISHED TOTAL SECONDS: extrapolates from the finished steps. The first tenth is too few to tell.
time_left() {
  ((10 * $1 >= $2 && $1 < $2)) || return 0
  local minutes=$((($3 * ($2 - $1) / $1 + 30) / 60))
  case $minutes in
    0) echo ", less than a minute left" ;;
    1) echo ", about a minute left" ;;
    *) echo ", about $minutes minutes left" ;;
  esac
}

# Replaces Ninja's line per step by one progress line, or by a line per tenth if the output is not a terminal. Messages from the
# compiler pass through.
show_progress() {
  local line tenth=-1 erase=""
  [[ ! -t 1 ]] || erase=$'\r\e[K'
  while IFS= read -r line; do
    if [[ $line =~ ^\[([0-9]+)/([0-9]+)\ ([0-9]+)[.,0-9]*\]\  ]]; then
      local finished=${BASH_REMATCH[1]} total=${BASH_REMATCH[2]} seconds=${BASH_REMATCH[3]} text
      ((total > 2)) || continue  # Ninja's check for new source files
      text="Building: step $finished of $total$(time_left "$finished" "$total" "$seconds")"
      if [[ -n $erase ]]; then
        printf '%s%s' "$erase" "$text"
      elif ((total > 10 && 10 * finished / total != tenth)); then
        tenth=$((10 * finished / total))
        echo "$text"
      fi
    elif [[ $line != "ninja: no work to do." ]]; then
      printf '%s%s\n' "$erase" "$line"
    fi
  done
  printf '%s' "$erase"
}

# compile PRESET [TARGET...]: builds a configured preset with as many jobs as fit the machine. Fails if the build fails (with pipefail).
compile() {
  local preset=$1 targets=() jobs
  shift
  (($#)) && targets=(--target "$@")
  jobs=$(tools/jobs)
  NINJA_STATUS='[%f/%t %e] ' cmake --build --preset "$preset" -j "$jobs" "${targets[@]}" | show_progress
}

# configure PRESET [CMAKE ARGUMENT...]
configure() { cmake --preset "$@" --log-level=WARNING >/dev/null; }

# build PRESET [TARGET...]: configures and compiles.
build() {
  configure "$1"
  compile "$@"
}

# build_optimized TARGET...: builds the preset `release`. A PATH with build/quick then finds the optimized programs.
build_optimized() {
  build release "$@"
  [[ ! -L build/quick ]] || ln -sfn release build/quick
}

# unit_times PRESET: prints "SECONDS OBJECT" for the latest compilation of each unit, slowest first.
unit_times() {
  awk -F '\t' '$4 ~ /\.o$/ { seconds[$4] = int(($2 - $1) / 1000) } END { for (unit in seconds) print seconds[unit], unit }' \
    "build/$1/.ninja_log" | sort -rn
}

# Estimates the rest of the optimized build from the times of the unoptimized copies of its units.
optimized_build_time() {
  local slowdown=3 seconds unit total=0 longest=0
  while read -r seconds unit; do
    [[ $unit == *_quick.dir/* && ! -e build/release/${unit//_quick/} ]] || continue
    total=$((total + seconds)) longest=$((seconds > longest ? seconds : longest))
  done < <(unit_times release)
  total=$((total / $(tools/jobs)))
  local minutes=$(((slowdown * (total > longest ? total : longest) + 30) / 60))
  ((minutes > 1)) && echo "$minutes minutes" || echo "a minute"
}
