#!/usr/bin/env bash
# Measures what clients notice while nodes join, leave or are replaced. A steady load of GETs and SETs goes through
# three nodes.
#
#   topology.sh            Two more nodes join, and then leave again. This happens twice. In the first round, Java
#                          compiles the code for moving slots. The second round shows the cost without that.
#   topology.sh replace    One node is killed for good, and a new one takes its place. The load goes through the others.
#
# The script prints:
#   - p50, p99 and the maximum of each phase, and its p99 beside that of the phase before. A change should at most
#     reach 1.5 times that
#   - the same for a second cluster of three nodes, which has the same load and never changes. Its p99 shows what
#     requests lose only because the nodes of the first cluster use the same cores and the same disk
#   - how many records moved, beside those that are new on a node. All records have the same size. So the ratio also
#     holds for bytes, and should be at most 1.2
#   - for a replacement, the rate beside topology.max-bytes-per-second
#   - how many requests failed. It should be none
# On a shared machine, compare only the ratios within one run.
#
# Environment:
#   KEYS           the number of keys (1000000; 2500000 for a replacement)
#   VALUE_BYTES    the size of a value (100; 4000 for a replacement, so that each node holds 10 GB)
#   RATE           requests a second (300)
#   PHASE_SECONDS  the length of a phase without changes (30)
#   PORT_BASE      the first client port (17301); the script uses eight ports from there, and those 1000, 2000 and 10000
#                  above
#   CONTROL_KEYS   the number of keys in the second cluster (100000); 0 for no such cluster
#   PACE           topology.max-bytes-per-second (20MiB)
#   NEW_CORES      the cores of the nodes that join (the last core); the other nodes and the load use the rest.
#                  "all" lets every process use all cores
#   ROUNDS         the names of the rounds ("first second")
#   SAMPLES        a file for the latency of each request (none)
#
# The new nodes have cores of their own because they have machines of their own in production. A new Java process takes
# all cores that it can get.
set -euo pipefail

case ${1-} in
  '') default_keys=1000000 default_bytes=100 ;;
  replace) default_keys=2500000 default_bytes=4000 ;;
  *)
    echo "$0: $1 is not allowed; allowed: nothing, or replace" >&2
    exit 2
    ;;
esac
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../torc
base=${PORT_BASE:-17301}
count=${KEYS:-$default_keys}
bytes=${VALUE_BYTES:-$default_bytes}
seconds=${PHASE_SECONDS:-30}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-topology.XXXXXX")
load= control=
clean() {
  kill -9 ${load:+"$load"} $(jobs -p) 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

cores=$(nproc)
new_cores=${NEW_CORES:-$((cores - 1))}
on_new=() on_rest=()
if [[ $new_cores != all ]] && ((cores > 1)) && command -v taskset >/dev/null; then
  on_new=(taskset -c "$new_cores")
  on_rest=(taskset -c "$(seq 0 $((cores - 1)) | grep -vx "$new_cores" | paste -s -d ,)")
fi

# The arguments are a number from 0, and the beginning of the command line. A node must not hold the pipe of the phases
# open, or the load never ends.
processes=()
start() {
  local number=$1 on=(${on_rest[@]+"${on_rest[@]}"})
  ((number < 3 || number > 4)) || on=(${on_new[@]+"${on_new[@]}"})
  shift
  ${on[@]+"${on[@]}"} "$torc" "$@" --name "n$((number + 1))" --port $((base + number)) --data "$work/n$((number + 1))" \
    --set "topology.max-bytes-per-second=${PACE:-20MiB}" >>"$work/n$((number + 1)).log" 2>&1 3>&- 4>&- &
  processes[number]=$!
}

topology() {
  redis-cli -p "$base" KV.TOPOLOGY "$@"
}

# Prints a metric of a node as a whole number; 0 if the node does not answer.
metric() {
  { curl -fs "http://127.0.0.1:$((base + 1000 + $1))/metrics" || true; } |
    awk -v name="$2" '$1 == name { value = $2 } END { printf "%.0f", value }'
}

# Reads from each of these nodes how many keys it has, and how many records others have sent to it.
keys=() received=()
look() {
  local number
  for number in "$@"; do
    keys[number]=$(metric "$number" torc_keys)
    received[number]=$(metric "$number" torc_catchup_records_total)
  done
}

# Waits until these nodes are the members and hold their slots, and each key is on three of them. The metrics come last,
# because a node needs some milliseconds for them.
settled() {
  local copies=0 number
  until ((copies == 3 * count)); do
    kill -0 "$load" || { cat "$work/load"; exit 1; }
    sleep 1
    topology | tr '\n' ' ' | grep -q ", $# members.*all slots are where they belong" || continue
    copies=0
    for number in "$@"; do
      copies=$((copies + $(metric "$number" torc_keys)))
    done
  done
}

# Adds up what has moved to these nodes since the last look.
must=0 came=0
moved() {
  local name=$1 number had=("${keys[@]}") before=("${received[@]}")
  shift
  look "$@"
  must=0 came=0
  for number in "$@"; do
    local new=$((keys[number] - ${had[number]:-0}))
    must=$((must + (new > 0 ? new : 0)))
    came=$((came + received[number] - ${before[number]:-0}))
  done
  awk -v name="$name" -v came="$came" -v must="$must" 'BEGIN {
    printf "%-16s %d records moved, %.2f times the %d that are new on a node\n", name, came, came / must, must
  }' >>"$work/moved"
}

phase() {
  echo "$1" >&3
  [[ -z $control ]] || echo "$1" >&4
}

# Founds a cluster of this node and the next two.
found() {
  local number seeds="127.0.0.1:$((base + $1)),127.0.0.1:$((base + $1 + 1)),127.0.0.1:$((base + $1 + 2))"
  for number in 0 1 2; do
    start $(($1 + number)) server --seeds "$seeds" --expect 3
  done
}

# Starts a load, which reads the names of the phases from a pipe.
generate() { # name ports keys [samples]
  mkfifo "$work/$1.phases"
  ${on_rest[@]+"${on_rest[@]}"} "$java" -Xmx512m "$here/LatencyUnderLoad.java" phases "$2" "$3" "$bytes" \
    "${RATE:-300}" "$seconds" "${@:4}" <"$work/$1.phases" >"$work/$1" 2>&1 3>&- &
}

await_warm() { # name process
  until grep -q warm "$work/$1"; do
    kill -0 "$2" || { cat "$work/$1"; exit 1; }
    sleep 0.5
  done
}

# Prints the greater p99 of GET and SET in each phase, for both clusters.
compare() {
  awk '/ requests +p50 / {
    if ($(NF - 14) == "GET") phase[FILENAME]++
    i = phase[FILENAME]
    name[i] = substr($0, 1, 16)
    if ($(NF - 7) > p99[FILENAME == ARGV[1], i]) p99[FILENAME == ARGV[1], i] = $(NF - 7)
  } END {
    for (i = 1; i in name; i++)
      printf "%s p99 %.1f ms, %.2f times the %.1f ms of the cluster that does not change\n", name[i], p99[1, i],
        p99[1, i] / p99[0, i], p99[0, i]
  }' "$work/load" "$work/control"
}

grow() {
  local round
  for round in ${ROUNDS:-first second}; do
    rm -rf "$work"/n[45]
    keys=("${keys[@]:0:3}") received=("${received[@]:0:3}")
    start 3 join "127.0.0.1:$base"
    start 4 join "127.0.0.1:$base"
    settled 0 1 2 3 4
    phase "$round join"
    sleep "$seconds"
    phase "five nodes"
    moved "$round join" 0 1 2 3 4
    topology LEAVE n4 >/dev/null
    topology LEAVE n5 >/dev/null
    settled 0 1 2
    phase "$round leave"
    sleep "$seconds"
    phase "three again"
    moved "$round leave" 0 1 2
    wait "${processes[3]}" "${processes[4]}" || true
  done
}

replace() {
  local disk begin took
  disk=$(metric 0 torc_disk_used_bytes)
  kill -9 "${processes[2]}"
  wait "${processes[2]}" 2>/dev/null || true
  rm -rf "$work/n3"
  until redis-cli -p "$base" INFO torc | grep -q 'name=n3,.*state=down'; do
    sleep 0.1
  done
  phase "one is killed"
  begin=$SECONDS
  start 3 replace n3 "127.0.0.1:$base"
  settled 0 1 3
  took=$((SECONDS - begin))
  phase "it is replaced"
  sleep "$seconds"
  phase "three again"
  moved "it is replaced" 0 1 3
  awk -v disk="$disk" -v took="$took" -v came="$came" -v bytes="$bytes" -v pace="${PACE:-20MiB}" 'BEGIN {
    printf "each node had %.1f GB on disk; values of %.1f GB came in %d s: %.1f MiB/s of %s/s\n", disk / 1e9,
      came * bytes / 1e9, took, came * bytes / took / 1048576, pace
  }' >>"$work/moved"
}

"$torc" server --help >/dev/null
export TORC_SKIP_BUILD=1 TORC_ENGINE_BLOCK_CACHE=${TORC_ENGINE_BLOCK_CACHE:-256MiB}
found 0
ports="$base,$((base + 1))"
[[ ${1-} == replace ]] || ports+=",$((base + 2))"
generate load "$ports" "$count" ${SAMPLES:+"$SAMPLES"}
load=$!
exec 3>"$work/load.phases"
if ((${CONTROL_KEYS:=100000} > 0)); then
  found 5
  generate control "$((base + 5)),$((base + 6)),$((base + 7))" "$CONTROL_KEYS"
  control=$!
  exec 4>"$work/control.phases"
  await_warm control "$control"
fi
await_warm load "$load"
look 0 1 2
sleep "$seconds"
phase ""
sleep "$seconds"
phase "three nodes"
"${1:-grow}"
exec 3>&- 4>&-
status=0
wait "$load" || status=$?
load=
cat "$work/load" "$work/moved"
if [[ -n $control ]]; then
  wait "$control" || status=$?
  compare
fi
exit "$status"
