#!/usr/bin/env bash
# Measures the latency of GETs and SETs while many keys expire at the same moment. A steady load goes through all three
# nodes. The script prints p50, p99 and the maximum before that moment, and in three phases after it. On a shared
# machine, compare only the ratios within one run.
#
# Environment:
#   KEYS           the number of keys (1000000)
#   RATE           requests a second (300)
#   PHASE_SECONDS  the length of a phase (20)
#   LOAD_SECONDS   the time from the start until the keys expire; they must be loaded by then (120)
#   PORT_BASE      the first client port (17101); the script uses three ports from there, and those 1000 and 10000 above
#   TORC_UP_ARGS   further arguments of torc up
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../torc
base=${PORT_BASE:-17101}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a torc_arguments <<<"${TORC_UP_ARGS:-}"

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-expiry.XXXXXX")
clean() {
  "$torc" down --data "$work/torc" >/dev/null || true
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

"$torc" up --detach --nodes 3 --base-port "$base" --data "$work/torc" --set request.timeout=30000 \
  ${torc_arguments[@]+"${torc_arguments[@]}"} >"$work/out" || { cat "$work/out"; exit 1; }
echo "$(nproc) cores, $("$torc" --version)"
"$java" -Xmx256m "$here/LatencyUnderLoad.java" expiry "$base,$((base + 1)),$((base + 2))" \
  "${KEYS:-1000000}" "${RATE:-300}" "${PHASE_SECONDS:-20}" "${LOAD_SECONDS:-120}"
