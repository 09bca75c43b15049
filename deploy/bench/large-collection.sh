#!/usr/bin/env bash
# Measures what the size of a collection costs. The script fills a hash, and compares commands on it with those on a
# small hash and on a string, through one connection. Then it asks for the whole hash, renames it and deletes it. It also
# prints the greatest memory that a node has had. On a shared machine, compare only the ratios.
#
# Environment:
#   FIELDS        the number of fields of the large hash (1000000)
#   REQUESTS      requests of each kind (20000)
#   RENAMES       whether the hash is renamed (yes)
#   SERVERS       the servers to compare ("redis torc3")
#   PORT_BASE     the first client port (17201); the script uses seven ports from there, and those 1000, 2000 and 10000
#                 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=large-collection
fields=${FIELDS:-1000000}
requests=${REQUESTS:-20000}
connections=1
keys=1000000000
base=${PORT_BASE:-17201}
read -r -a servers <<<"${SERVERS:-redis torc3}"
read -r -a torc_arguments <<<"--set request.timeout=30000 ${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"

fill() { # server key fields
  awk -v key="$2" -v fields="$3" 'BEGIN {
    for (i = 0; i < fields; i++) {
      printf "%s field:%d value:%d", i % 500 == 0 ? (i > 0 ? "\r\n" : "") "HSET " key : "", i, i
    }
    printf "\r\n"
  }' | load "$1"
}

# Runs a command once, and prints its time, the CPU time of the server, and the begin of its reply.
once() { # server word…
  local server=$1 before begin reply
  shift
  before=$(ticks "${pids[$server]}") begin=$EPOCHREALTIME
  reply=$(redis-cli -p "${port[$server]}" "$@" | awk 'NR == 1 { print substr($0, 1, 60) }')
  awk -v command="$*" -v begin="$begin" -v end="$EPOCHREALTIME" -v ticks=$(($(ticks "${pids[$server]}") - before)) \
    -v hertz="$(getconf CLK_TCK)" -v reply="$reply" \
    'BEGIN { printf "  %-22s %9.1f ms, CPU %.2f s: %s\n", command, (end - begin) * 1000, ticks / hertz, reply }'
}

# Each command runs twice, and the second run counts.
often() { # server word…
  local server=$1
  shift
  bench "$requests" -p "${port[$server]}" "$@" >/dev/null
  note command "$server" plain "$requests" -p "${port[$server]}" "$@"
  tail -n 1 "$work/results" | awk -v command="$1 $2" '{ printf "  %-22s p50 %5.3f ms, CPU %.0f us\n", command, $5, $7 }'
}

start_servers
echo "$(nproc) cores, $("$torc" --version); a hash of $fields fields"
for server in "${servers[@]}"; do
  begin=$SECONDS
  fill "$server" large "$fields"
  echo "$server: filled in $((SECONDS - begin)) s"
  fill "$server" small 20
  redis-cli -p "${port[$server]}" SET string value >/dev/null
  once "$server" HLEN large
  often "$server" GET string
  often "$server" HLEN small
  often "$server" HLEN large
  often "$server" SET string value
  often "$server" HSET small new:__rand_int__ value
  often "$server" HSET large new:__rand_int__ value
  once "$server" HGETALL large
  last=large
  if [[ ${RENAMES:-yes} == yes ]]; then
    last=renamed
    once "$server" RENAME large renamed
    once "$server" HLEN renamed
  fi
  once "$server" DEL small
  once "$server" DEL "$last"
  for pid in ${pids[$server]}; do
    awk '$1 == "VmHWM:" { print $2 }' "/proc/$pid/status"
  done | sort -n | awk '{ most = $1 } END { printf "  the greatest memory of a process: %d MB\n", most / 1024 }'
done
