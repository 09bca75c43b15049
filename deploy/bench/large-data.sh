#!/usr/bin/env bash
# Compares one node with many keys and one node with few. The script prints the CPU time of a GET of a random key, the
# memory of the process, its data on disk, and the time from a start to the first answer.
#
# Environment:
#   KEYS          the numbers of keys, the smaller one first ("1000000 50000000")
#   REQUESTS      requests in a run (300000)
#   PORT_BASE     the client port (17301); the script also uses those 1000, 2000 and 10000 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=large-data
requests=${REQUESTS:-300000}
connections=50
base=$((${PORT_BASE:-17301} - 1))
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a torc_arguments <<<"--set request.timeout=30000 ${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
one=${port[torc1]}

# Starts the node, and sets `took` to the seconds until it has answered a GET.
restart() {
  local begin=$EPOCHREALTIME
  start_torc torc1 1
  until (($(redis-cli -p "$one" GET key:000000000000 2>/dev/null | wc -c) == 101)); do
    sleep 0.05
  done
  took=$(awk -v begin="$begin" -v end="$EPOCHREALTIME" 'BEGIN { printf "%.1f", end - begin }')
}

echo "$(nproc) cores, $("$torc" --version); values of 100 bytes, $connections connections"
for keys in ${KEYS:-1000000 50000000}; do
  start_torc torc1 1
  "$java" -Xmx2g -XX:+UseSerialGC "$here/LatencyUnderLoad.java" fill "$one,$one,$one,$one" "$keys" 100 | head -n 1
  "$torc" down --data "$work/torc1" >/dev/null
  restart
  after_stop=$took
  bench $((2 * requests)) -p "$one" -t get -P 16 >/dev/null
  bench "$requests" -p "$one" -t get >/dev/null
  for pipeline in 1 16; do
    note "$keys get $pipeline" torc1 plain "$requests" -p "$one" -t get -P "$pipeline"
  done
  memory=$(awk '$1 == "VmHWM:" { printf "%.0f", $2 / 1024 }' "/proc/${pids[torc1]% }/status")
  kill -9 ${pids[torc1]}
  while kill -0 ${pids[torc1]} 2>/dev/null; do
    sleep 0.05
  done
  restart
  echo "$keys keys: $(du -s -m "$work/torc1" | cut -f 1) MiB on disk, at most $memory MiB of memory;" \
    "it answers $after_stop s after a start, and $took s after one that follows kill -9"
  "$torc" down --data "$work/torc1" >/dev/null
  rm -rf "$work/torc1"
done
awk '{
  if (!($3 in first)) first[$3] = $9
  printf "%9d keys, GET at pipeline %2d: %7.0f a second, p99 %6.2f ms, CPU %6.2f us, %.2f times the first\n",
    $1, $3, $6, $8, $9, $9 / first[$3]
}' "$work/results"
