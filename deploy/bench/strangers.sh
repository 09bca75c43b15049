#!/usr/bin/env bash
# Measures what connections cost that never log in. One node has a password. redis-benchmark runs without such
# connections, with them, and without them again. The script prints p50 and p99 of GETs, the heap in use after a garbage
# collection, and the resident memory of the node. On a shared machine, compare only the ratios within one run.
#
# Environment:
#   STRANGERS         the number of connections that do not log in (10000)
#   REQUESTS          requests in a phase (200000)
#   PORT_BASE         the client port (17301); the script also uses this port + 1000, + 2000 and + 10000
#   TORC_SERVER_ARGS  further arguments of torc server
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../torc
port=${PORT_BASE:-17301}
strangers=${STRANGERS:-10000}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
jcmd=$(dirname "$(readlink -f "$(command -v "$java")")")/jcmd
read -r -a torc_arguments <<<"${TORC_SERVER_ARGS:-}"
export TORC_REQUIREPASS=$RANDOM$RANDOM$RANDOM
export REDISCLI_AUTH=$TORC_REQUIREPASS

for tool in redis-benchmark redis-cli "$jcmd"; do
  command -v "$tool" >/dev/null || {
    echo "strangers: no $tool (Debian: apt install redis-tools, and a JDK)" >&2
    exit 1
  }
done
ulimit -n "$(ulimit -Hn)"
if (($(ulimit -n) != -1 && $(ulimit -n) < strangers + 1000)); then
  echo "strangers: $(ulimit -n) open files are too few for $strangers connections (ulimit -n)" >&2
  exit 1
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-strangers.XXXXXX")
node=
clean() {
  exec 3>&- || true
  if [[ -n $node ]]; then
    kill "$node" 2>/dev/null || true
  fi
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

"$torc" server --port "$port" --data "$work/data" --set client.login-timeout=0 \
  --set client.command-timeout=0 --set client.max-clients=$((strangers + 500)) \
  ${torc_arguments[@]+"${torc_arguments[@]}"} >"$work/log" 2>&1 &
node=$!
until [[ $(redis-cli -p "$port" ping 2>/dev/null) == PONG ]]; do
  kill -0 "$node" || { cat "$work/log"; exit 1; }
  sleep 0.2
done

bench() { # requests -> p50 and p99 in ms
  redis-benchmark -p "$port" -a "$REDISCLI_AUTH" -t get -c 50 -r 100000 -n "$1" --csv 2>/dev/null | tr -d '"' |
    awk -F, '/^GET/ { print $5, $7 }'
}

phase() { # name
  local heap resident latency
  latency=$(bench "${REQUESTS:-200000}")
  "$jcmd" "$node" GC.run >/dev/null
  heap=$(redis-cli -p "$port" info memory | tr -d '\r' | awk -F: '/^used_memory_heap:/ { print $2 }')
  resident=$(awk '/^VmRSS/ { print $2 }' "/proc/$node/status")
  printf '%-28s %8.3f %8.3f %10d %10d\n' "$1" $latency $((heap / 1024)) "$resident"
}

echo "$(nproc) cores, $("$torc" --version)"
bench "${REQUESTS:-200000}" >/dev/null
printf '%-28s %8s %8s %10s %10s\n' '' 'p50 ms' 'p99 ms' 'heap KiB' 'RSS KiB'
phase 'no strangers'
mkfifo "$work/end"
"$java" -Xmx128m "$here/Strangers.java" "$port" "$strangers" <"$work/end" >"$work/open" &
exec 3>"$work/end"
until grep -q open "$work/open"; do
  kill -0 $! || exit 1
  sleep 0.2
done
phase "$strangers strangers"
exec 3>&-
wait $!
phase 'no strangers again'
