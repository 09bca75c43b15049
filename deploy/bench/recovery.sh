#!/usr/bin/env bash
# Measures how soon three nodes get over the failure of one:
#   - The third node is suspended, so it neither answers nor closes its connections. INCRs on many keys go through the
#     first node at once. It is the first replica of a third of them. The script prints the longest time and the errors.
#   - The third node loses its disk. The script prints when it is whole again, beside the time that its records take at
#     antientropy.max-bytes-per-second. A record counts as at least 1,000 bytes for that rate.
#
# Environment:
#   KEYS          the number of keys (100000)
#   VALUE_BYTES   the size of a value (1000)
#   RATE_MIB      antientropy.max-bytes-per-second, in MiB (8)
#   PORT_BASE     the first client port (17401); the script uses five ports from there, and those 1000, 2000 and 10000
#                 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=recovery
keys=${KEYS:-100000}
bytes=${VALUE_BYTES:-1000}
rate=${RATE_MIB:-8}
connections=50
base=${PORT_BASE:-17401}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a torc_arguments <<<"--set antientropy.max-bytes-per-second=${rate}MiB ${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
first=${port[torc3]}

cut_off() {
  local third i begin
  third=$(<"$work/torc3/n3/torc.pid")
  keys=100 bench 10000 -p "$first" INCR counter:__rand_int__ >/dev/null
  kill -STOP "$third"
  begin=$EPOCHREALTIME
  for i in {1..100}; do
    echo "INCR new:$i"
  done | redis-cli -p "$first" --pipe >"$work/answers" 2>&1 || true
  awk -v begin="$begin" -v end="$EPOCHREALTIME" -v last="$(tail -n 1 "$work/answers")" \
    'BEGIN { printf "100 INCRs while a node is suspended: all were answered after %.0f ms; %s\n", (end - begin) * 1e3, last }'
  kill -CONT "$third"
}

lose_disk() {
  local third begin
  third=$(<"$work/torc3/n3/torc.pid")
  kill -9 "$third"
  while kill -0 "$third" 2>/dev/null; do
    sleep 0.05
  done
  rm -rf "$work/torc3/n3"
  start_torc torc3 3
  begin=$EPOCHREALTIME
  until redis-cli -p $((first + 2)) INFO torc | grep -q catching_up:no; do
    sleep 0.2
  done
  awk -v begin="$begin" -v end="$EPOCHREALTIME" -v keys="$keys" -v bytes="$bytes" -v rate="$rate" 'BEGIN {
    counted = bytes + 80 < 1000 ? 1000 : bytes + 80
    printf "an empty node is whole after %.1f s; its %d records take %.1f s at %d MiB/s\n", end - begin, keys,
      keys * counted / rate / 1048576, rate
  }'
}

start_torc torc3 3
echo "$(nproc) cores, $("$torc" --version)"
"$java" -Xmx512m "$here/LatencyUnderLoad.java" fill "$first,$((first + 1)),$((first + 2))" "$keys" "$bytes" >/dev/null
cut_off
lose_disk
