#!/usr/bin/env bash
# Measures strong operations, scripts, transactions and locks with a cluster of three nodes:
#   - INCR on 100,000 keys beside etcd's PUT. Then on few keys, whose ballots are cached, and with a pipeline of 16
#   - INCR, and a script that does the same: what does the script cost?
#   - the script of a rate limiter, with all clients on one key and with the clients on many keys
#   - transactions that set 10 keys in as many slots, and MULTI with 1,000 SETs, beside single strong writes
#   - a lock that is taken (SET NX PX) and released (the script of Redlock), beside redis-server and three nodes of etcd
# The script prints medians of throughput and latency, and the CPU time of all nodes for each operation. On a shared
# machine, compare only the ratios. Without etcd in the PATH, the script says so and goes on.
#
# Environment:
#   ROUNDS        the number of rounds (3)
#   REQUESTS      requests in a run (60000)
#   SECONDS_EACH  the seconds of a run with locks (8)
#   CLIENTS       the number of connections (100)
#   KEYS          the number of keys (10000)
#   ETCD          the program of etcd (etcd)
#   PORT_BASE     the first client port (17201); the script uses 21 ports from there, and those 1000 and 10000 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../torc
rounds=${ROUNDS:-3}
requests=${REQUESTS:-60000}
seconds=${SECONDS_EACH:-8}
clients=${CLIENTS:-100}
keys=${KEYS:-10000}
etcd=${ETCD:-etcd}
base=${PORT_BASE:-17201}
java=${TORC_JAVA:-${JAVA_HOME:+$JAVA_HOME/bin/}java}
read -r -a torc_arguments <<<"${TORC_UP_ARGS:-}"
redis_port=$((base + 3))
servers=(torc redis)
etcd_ports=$((base + 11)),$((base + 13)),$((base + 15))
declare -A pids=()

for tool in redis-server redis-benchmark redis-cli; do
  command -v "$tool" >/dev/null || {
    echo "strong: no $tool (Debian: apt install redis-server redis-tools)" >&2
    exit 1
  }
done

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-strong.XXXXXX")
clean() {
  "$torc" down --data "$work/torc" >/dev/null || true
  local pid
  for pid in ${pids[redis]:-} ${pids[etcd]:-}; do
    kill "$pid" || true
    wait "$pid" || true
  done
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

start_etcd() {
  local i all="" started=""
  for i in 1 2 3; do
    all+=${all:+,}n$i=http://127.0.0.1:$((base + 10 + 2 * i))
  done
  for i in 1 2 3; do
    "$etcd" --name "n$i" --data-dir "$work/etcd$i" --log-level error --initial-cluster "$all" \
      --listen-client-urls "http://127.0.0.1:$((base + 9 + 2 * i))" \
      --advertise-client-urls "http://127.0.0.1:$((base + 9 + 2 * i))" \
      --listen-peer-urls "http://127.0.0.1:$((base + 10 + 2 * i))" \
      --initial-advertise-peer-urls "http://127.0.0.1:$((base + 10 + 2 * i))" >"$work/etcd$i.log" 2>&1 &
    started+=" $!"
  done
  pids[etcd]=$started
  servers+=(etcd)
  for _ in {1..100}; do
    "$java" "$here/Locks.java" etcd "$etcd_ports" 3 10 1 >/dev/null 2>&1 && return
    sleep 0.2
  done
  echo "strong: etcd did not start: $(tail -n 1 "$work/etcd1.log")" >&2
  exit 1
}

# Prints the clock ticks that processes have spent in user and kernel mode. The name in the line may contain spaces, so
# the fields are counted from its ")".
ticks() {
  local pid stat sum=0 fields
  for pid in $1; do
    stat=$(<"/proc/$pid/stat")
    read -r -a fields <<<"${stat##*) }"
    sum=$((sum + fields[11] + fields[12]))
  done
  echo "$sum"
}

# Adds a line to the results: the name, operations a second, p50, p99, CPU time of each operation.
note() { # name ticks count throughput p50 p99
  awk -v name="$1" -v ticks="$2" -v hertz="$(getconf CLK_TCK)" -v count="$3" -v throughput="$4" -v p50="$5" -v p99="$6" \
    'BEGIN { printf "%s %s %s %s %.2f\n", name, throughput, p50, p99, ticks * 1e6 / hertz / count }' >>"$work/results"
}

bench() { # name command…
  local name=$1 before after csv
  shift
  before=$(ticks "${pids[torc]}")
  csv=$(redis-benchmark -p "$base" -n "$requests" -c "$clients" -r "$keys" --csv "$@" 2>"$work/err" | tail -n 1 |
    sed 's/^".*","\([0-9.]*","[0-9.]*","[0-9.]*","[0-9.]*","[0-9.]*","[0-9.]*","[0-9.]*\)"$/\1/; s/","/ /g') || true
  after=$(ticks "${pids[torc]}")
  read -r -a figures <<<"$csv"
  ((${#figures[@]} == 7)) || { echo "strong: $name failed: $(cat "$work/err")" >&2; exit 1; }
  note "$name" $((after - before)) "$requests" "${figures[0]}" "${figures[3]}" "${figures[5]}"
}

# The client of redis-cli waits for all replies, and counts the errors.
multi() { # name transactions SETs
  local before after begin took
  awk -v count="$2" -v sets="$3" 'BEGIN {
    for (i = 0; i < count; i++) {
      printf "MULTI\r\n"
      for (j = 0; j < sets; j++) printf "SET multi:%d value\r\n", (i * sets + j) % 10000
      printf "EXEC\r\n"
    }
  }' >"$work/sets"
  before=$(ticks "${pids[torc]}") begin=$EPOCHREALTIME
  redis-cli -p "$base" --pipe <"$work/sets" >"$work/out" 2>&1 || { cat "$work/out" >&2; exit 1; }
  after=$(ticks "${pids[torc]}")
  took=$(awk -v begin="$begin" -v end="$EPOCHREALTIME" 'BEGIN { print end - begin }')
  note "$1" $((after - before)) $(($2 * $3)) "$(awk -v n=$(($2 * $3)) -v took="$took" 'BEGIN { print n / took }')" \
    "$(awk -v n="$2" -v took="$took" 'BEGIN { print took * 1000 / n }')" 0
}

locks() { # server [name protocol]
  local before after ports=$base protocol=redis
  case $1 in
    redis) ports=$redis_port ;;
    etcd) ports=$etcd_ports protocol=etcd ;;
  esac
  before=$(ticks "${pids[$1]}")
  read -r -a figures <<<"$("$java" "$here/Locks.java" "${3:-$protocol}" "$ports" "$clients" "$keys" "$seconds")"
  after=$(ticks "${pids[$1]}")
  note "${2:-lock-$1}" $((after - before)) "${figures[0]}" "${figures[1]}" "${figures[2]}" "${figures[3]}"
}

round() {
  keys=100000 bench incr-cold INCR 'cold:__rand_int__'
  keys=100000 bench incr-cold-p16 -P 16 INCR 'cold:__rand_int__'
  [[ -z ${pids[etcd]:-} ]] || keys=100000 locks etcd put-etcd etcd-put
  bench incr INCR 'counter:__rand_int__'
  bench incr-script EVALSHA "$incr" 1 'counter:__rand_int__'
  bench limiter-many-keys EVALSHA "$limiter" 1 'limit:__rand_int__' 60000
  bench limiter-one-key EVALSHA "$limiter" 1 'limit' 60000
  bench set-strong KV.SET 'key:__rand_int__' value LEVEL STRONG
  requests=$((requests / 100)) bench set-10-keys EVALSHA "$set" "${ten[@]}"
  multi multi-1000-sets $((requests / 1000 + 1)) 1000
  local server
  for server in "${servers[@]}"; do
    locks "$server"
  done
}

"$torc" up --detach --nodes 3 --base-port "$base" --data "$work/torc" \
  --set request.timeout=30000 ${torc_arguments[@]+"${torc_arguments[@]}"} >"$work/out" || { cat "$work/out"; exit 1; }
pids[torc]=$(cat "$work"/torc/n*/torc.pid | tr '\n' ' ')
mkdir "$work/redis"
redis-server --port "$redis_port" --dir "$work/redis" --appendonly yes --appendfsync everysec --save '' >"$work/redis.log" &
pids[redis]=$!
if command -v "$etcd" >/dev/null; then
  start_etcd
else
  echo "strong: no etcd in the PATH, so the locks are compared with Redis only" >&2
fi
incr=$(redis-cli -p "$base" SCRIPT LOAD "return redis.call('INCR', KEYS[1])")
limiter=$(redis-cli -p "$base" SCRIPT LOAD "local n = redis.call('INCR', KEYS[1])
  if n == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
  return n")
set=$(redis-cli -p "$base" SCRIPT LOAD "for i = 1, #KEYS do redis.call('SET', KEYS[i], 'value') end return #KEYS")
ten=(10)
for i in {0..9}; do
  ten+=("key$i:__rand_int__")
done

echo "$(nproc) cores, $("$torc" --version); $clients connections, $keys keys, median of $rounds rounds"
echo "warming up" >&2
round
rm "$work/results"
for ((i = 1; i <= rounds; i++)); do
  echo "round $i of $rounds" >&2
  round
done
awk '
  function median(list,   n, v, i, j, t) {
    n = split(list, v, " ")
    for (i = 2; i <= n; i++) for (j = i; j > 1 && v[j - 1] + 0 > v[j] + 0; j--) { t = v[j]; v[j] = v[j - 1]; v[j - 1] = t }
    return n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2
  }
  !($1 in seen) { seen[$1] = 1; names[++count] = $1 }
  { for (i = 2; i <= 5; i++) all[$1, i] = all[$1, i] " " $i }
  END {
    printf "%-18s %9s %9s %9s %10s\n", "", "ops/s", "p50 ms", "p99 ms", "CPU us/op"
    for (i = 1; i <= count; i++) {
      name = names[i]
      printf "%-18s %9.0f %9.3f %9.3f %10.1f\n", name, median(all[name, 2]), median(all[name, 3]), median(all[name, 4]),
        median(all[name, 5])
    }
    if ("put-etcd" in seen)
      printf "INCR on 100,000 keys costs %.2f times the CPU time of PUT in etcd\n",
        median(all["incr-cold", 5]) / median(all["put-etcd", 5])
    printf "a script costs %.2f times the CPU time of INCR\n", median(all["incr-script", 5]) / median(all["incr", 5])
    printf "a key of a transaction of 10 costs %.2f times the CPU time of a strong SET\n",
      median(all["set-10-keys", 5]) / 10 / median(all["set-strong", 5])
    printf "a SET of 1,000 in one MULTI costs %.2f times the CPU time of a strong SET\n",
      median(all["multi-1000-sets", 5]) / median(all["set-strong", 5])
    printf "one key has %.0f %% of the throughput of many keys\n",
      100 * median(all["limiter-one-key", 2]) / median(all["limiter-many-keys", 2])
  }' "$work/results"
