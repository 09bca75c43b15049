#!/usr/bin/env bash
# Measures the latency of GETs and SETs at steady rates, with Redis and with three nodes of Torc in turn. The latency of
# a request counts from when it was due. The script prints p50, p99, p99.9 and the maximum, and the highest rates that
# redis-benchmark reaches. Use a machine without other work.
#
# Environment:
#   RATES         requests a second ("5000 10000 20000")
#   SECONDS_EACH  the length of a measurement (20)
#   REQUESTS      requests of each kind in the warm-up, during which Java compiles the code (600000)
#   KEYS          the number of keys (100000)
#   SERVERS       the servers to compare ("redis torc3")
#   PORT_BASE     the first client port (17201); the script uses five ports from there, and those 1000, 2000 and 10000
#                 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=latency
requests=${REQUESTS:-600000}
keys=${KEYS:-100000}
connections=50
base=${PORT_BASE:-17201}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a servers <<<"${SERVERS:-redis torc3}"
read -r -a torc_arguments <<<"${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"

# The generator is compiled quickly and has short pauses, so that it adds little to the latency.
generate() {
  "$java" -Xmx256m -Xmn16m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$here/OpenLoop.java" "$@"
}

# Prints the ports of twelve connections, which use all nodes of a server.
ports() { # server
  local i nodes=1
  [[ $1 != *3 ]] || nodes=3
  for i in {0..11}; do
    echo $((${port[$1]} + i % nodes))
  done | paste -s -d ,
}

start_servers
echo "$(nproc) cores, $("$torc" --version); $keys keys of 100 bytes"
for server in "${servers[@]}"; do
  awk -v keys="$keys" 'BEGIN { for (i = 0; i < keys; i++) printf "SET key:%012d %0100d\r\n", i, i }' | load "$server"
  for one in $(ports "$server" | tr , '\n' | sort -u); do
    bench $((requests / 3)) -p "$one" -t set,get -d 100 >/dev/null
  done
  for test in set get; do
    echo "$server: at most $(bench $((requests / 6)) -p "${port[$server]}" -t "$test" -d 100 | cut -d , -f 2) ${test^^}s a second"
  done
  for rate in ${RATES:-5000 10000 20000}; do
    generate "$(ports "$server")" "$keys" 100 "$rate" $((${SECONDS_EACH:-20} / 2)) "${SECONDS_EACH:-20}" |
      sed "s/^/$server: /"
  done
done
