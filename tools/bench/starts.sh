#!/usr/bin/env bash
# Benchmark of node startup and of read-only commands, on accounts with 100,000 and 1,000,000 journal entries. The ratio of the two
# shows whether an operation reads the whole journal. An account with a few hundred entries is the baseline.
#
#   tools/bench/starts.sh [DIRECTORY OF tally AND tallyd] [WORKING DIRECTORY]
#
# The accounts are imported backtests, and are kept for the next run. Each cell shows elapsed time and CPU time. A `first` row is a
# single run after the import, which verifies and replays the whole journal and fills the cache. A `later` row is the median of five.
set -euo pipefail

source=$(cd "$(dirname "$0")/../.." && pwd)
programs=$(cd "${1:-$source/build/release}" && pwd)
"$source/tools/bench/optimized.py" "$programs/tally"
place=${2:-${TALLY_BENCH_DIR:-/tmp}/tally-starts}
mkdir -p "$place"
cd "$place"

account() {   # NAME MINUTES
  [[ -d imported/$1 ]] && return
  cat > "$1.yaml" <<EOF
backtest: $1
profile: $source/cfg/backtests/account.yaml
timeframe: 1m
mode: full
seed: 7
strategies:
  - {file: $source/cfg/strategies/crossing.yaml, bind: {main: BTC-USD}, parameters: {fast: 10, slow: 30, stop: 0.02}}
bars: [{product: BTC-USD, generate: {count: $2}}]
investors: [{investor: ann, deposit: 100000000}]
subscriptions:
  - {subscription: ann-btc, investor: ann, source: crossing, product: BTC-USD, capital: 60000000, riskFraction: 0.0001,
     leverageMax: 1, lossMax: none, notionalMax: none, stopRequired: true, active: true}
EOF
  "$programs/tally" backtest --config "$1.yaml" --out "run-$1" --overwrite > /dev/null
  mkdir -p imported
  "$programs/tally" journal import --data "imported/$1" "run-$1/journal" > /dev/null
  rm -rf "run-$1"
}

# Prints the elapsed seconds and the CPU seconds of a command, and discards its output.
timed() {
  local TIMEFORMAT='%R %U %S'
  { time "$@" > /dev/null 2> said; } 2>&1 | awk '{printf "%.3f %.3f\n", $1, $2 + $3}'
}
median() { sort -n | awk '{all[NR] = $0} END {print all[int((NR + 1) / 2)]}'; }

# Times tallyd from its start until it logs that the account is running. Then stops it cleanly.
start() {
  "$programs/tallyd" --data "$1" --profile "$source/cfg/backtests/account.yaml" > /dev/null 2> said &
  local node=$! began=${EPOCHREALTIME/./} used
  until grep -q ' runs in ' said; do
    kill -0 "$node" 2> /dev/null || { cat said >&2; exit 1; }
    sleep 0.005
  done
  local ended=${EPOCHREALTIME/./}
  used=$(awk '{print $14 + $15}' "/proc/$node/stat")
  kill "$node"
  wait "$node" || true
  awk -v us=$((ended - began)) -v ticks="$used" -v hz="$(getconf CLK_TCK)" 'BEGIN {printf "%.3f %.3f\n", us / 1e6, ticks / hz}'
}

account few 1000
account some 150000
account many 1500000
printf '%-28s %9s %12s %12s %12s\n' 'seconds (processor)' '' few "100,000" "1,000,000"
row() {  # LABEL first|later COMMAND...
  local what=$1 which=$2 cells=()
  shift 2
  for size in few some many; do
    if [[ $which == first ]]; then
      rm -rf data
      cp -a "imported/$size" data
      read -r clock used < <("$@" data)
    else
      [[ -d kept-$size ]] || cp -a "imported/$size" "kept-$size"
      "$@" "kept-$size" > /dev/null
      read -r clock used < <(for _ in 1 2 3 4 5; do "$@" "kept-$size"; done | median)
    fi
    cells+=("$clock ($used)")
  done
  printf '%-28s %9s %12s %12s %12s\n' "$what" "$which" "${cells[@]}"
}
time_tally() { timed "$programs/tally" "${@:1:$#-1}" --data "${!#}"; }
rm -rf kept-*
row 'tally statement' first time_tally statement
row 'tally statement' later time_tally statement
row 'tally tree' later time_tally tree
row 'tally order list --open' later time_tally order list --open
row 'tally order list' first time_tally order list
row 'tally order list' later time_tally order list
row 'trade_match_history' first time_tally table trade_match_history
row 'trade_match_history' later time_tally table trade_match_history
row 'open_positions_rollup' later time_tally table open_positions_rollup
with_profile() { time_tally "${@:1:$#-1}" --profile "$source/cfg/backtests/account.yaml" "${!#}"; }
for which in first later; do
  row 'tally trace' $which time_tally trace 'ann-btc#3'
  row 'tally signal list --last 20' $which time_tally signal list --last 20
  row 'tally journal stats' $which time_tally journal stats
  row 'price_1m_history --last 60' $which time_tally table price_1m_history --last 60
  row 'tally scoreboard' $which with_profile scoreboard
done
row 'start of tallyd' first start
row 'start of tallyd' later start
rm -rf data kept-* said
