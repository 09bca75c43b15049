#!/usr/bin/env bash
# Runs the same commands on strings, hashes, sets, sorted sets and lists with Redis, Kvrocks and Torc in turn: 50
# connections, pipeline 1 and 16, with one and with three nodes of Torc. The script prints medians of throughput, p50,
# p99, and CPU time per operation with its ratio to Redis. Then it compares each command with SET or GET at the same
# server, and INCR with a PUT of three members of etcd. The CPU time of several nodes is their sum. On a shared machine,
# compare only the CPU time.
#
# Each key has 20 elements of 100 bytes at the start. SET and HSET overwrite. SADD, ZADD and LPUSH mostly add, so they
# are also compared with a SET of a new key (setnew). INCR and PUT use 100,000 keys. Four of five DELs find
# their key. Kvrocks and etcd are left out if they are not in the PATH (conda-forge has them).
#
# Environment:
#   ROUNDS             the number of rounds (3)
#   REQUESTS           requests in a run at pipeline 1 (50000); at pipeline 16 four times as many
#   KEYS               the number of keys of each type (5000)
#   CONNECTIONS        the number of connections (50)
#   PIPELINES          the lengths of pipelines ("1 16")
#   SERVERS            the servers to compare ("redis kvrocks etcd torc1 torc3")
#   TESTS              any of set setnew get incr del hset hget hgetall sadd zadd zrange lpush rpop (all)
#   KVROCKS            the program of Kvrocks (kvrocks)
#   ETCD               the program of etcd (etcd)
#   PORT_BASE          the first client port (17101); the script uses 22 ports from there, and those 1000, 2000 and
#                      10000 above
#   REDIS_SERVER_ARGS  further arguments of redis-server
#   TORC_UP_ARGS       further arguments of torc up
set -euo pipefail

name=types
rounds=${ROUNDS:-3}
requests=${REQUESTS:-50000}
keys=${KEYS:-5000}
connections=${CONNECTIONS:-50}
base=${PORT_BASE:-17101}
kvrocks=${KVROCKS:-kvrocks}
etcd=${ETCD:-etcd}
read -r -a pipelines <<<"${PIPELINES:-1 16}"
read -r -a servers <<<"${SERVERS:-redis kvrocks etcd torc1 torc3}"
read -r -a tests <<<"${TESTS:-set setnew get incr del hset hget hgetall sadd zadd zrange lpush rpop}"
read -r -a redis_arguments <<<"${REDIS_SERVER_ARGS:-}"
read -r -a torc_arguments <<<"--set request.timeout=30000 ${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
optional kvrocks "$kvrocks"
optional etcd "$etcd"

value=$(printf 'x%.0s' {1..100})
random=__rand_int__
counters=100000
declare -A commands=(
  [set]="SET key:$random $value"
  [setnew]="SET new:$random:$random $value"
  [get]="GET key:$random"
  [incr]="INCR counter:$random"
  [del]="DEL doomed:$random"
  [hset]="HSET hash:$random field:7 $value"
  [hget]="HGET hash:$random field:7"
  [hgetall]="HGETALL hash:$random"
  [sadd]="SADD set:$random member:$random"
  [zadd]="ZADD board:$random $random member:$random"
  [zrange]="ZRANGE top:$random 0 9"
  [lpush]="LPUSH queue:$random $value"
  [rpop]="RPOP queue:$random"
)
for test in "${tests[@]}"; do
  [[ -n ${commands[$test]:-} ]] || {
    echo "types: TESTS = $test is not allowed; allowed: ${!commands[*]}" >&2
    exit 1
  }
done

preload() { # server
  awk -v keys="$keys" -v value="$value" 'BEGIN {
    for (i = 0; i < keys; i++) {
      key = sprintf("%012d", i)
      fields = members = ""
      for (j = 0; j < 20; j++) {
        fields = fields " field:" j " " value
        members = members " " j " " substr(value, 3) j + 10
      }
      printf "SET key:%s %s\r\nHSET hash:%s%s\r\nZADD top:%s%s\r\n", key, value, key, fields, key, members
      for (j = 0; j < 20; j++) printf "%s %s%s", j == 0 ? "LPUSH queue:" key : "", value, j == 19 ? "\r\n" : ""
    }
  }' | load "$1"
}

run() { # server test pipeline requests row
  local keys=$keys
  read -r -a words <<<"${commands[$2]}"
  case $2 in
    incr) keys=$counters ;;
    del)
      keys=$(($4 * 2))
      awk -v keys="$keys" -v value="$value" \
        'BEGIN { for (i = 0; i < keys; i++) printf "SET doomed:%012d %s\r\n", i, value }' | load "$1"
      ;;
  esac
  if [[ -n ${5:-} ]]; then
    note "$5" "$1" plain "$4" -p "${port[$1]}" -P "$3" "${words[@]}"
  else
    bench "$4" -p "${port[$1]}" -P "$3" "${words[@]}" >/dev/null
  fi
}

# Prints the CPU time of etcd for one PUT, in microseconds.
put() {
  local before
  before=$(ticks "${pids[etcd]}")
  node "$here/etcd-puts.js" "${port[etcd]}" "$connections" "$counters" $((requests / 5))
  echo $((($(ticks "${pids[etcd]}") - before) * 1000000 / $(getconf CLK_TCK) / (requests / 5)))
}

beside_etcd() {
  awk -v puts="$puts" "$median"'
    $2 == "incr" && $3 == 1 && $4 ~ /^torc/ { cpu[$4] = cpu[$4] " " $9 }
    END {
      printf "\nA PUT of etcd takes %.0f us of CPU\n", median(puts)
      for (server in cpu) printf "INCR of %s takes %.2f times as much\n", server, median(cpu[server]) / median(puts)
    }' "$work/results"
}

# Prints how the CPU time of each command compares with that of SET or GET at the same server.
own() {
  awk -v order="${servers[*]}" "$median"'
    function line(test, pipeline, other,   s) {
      if (!((other, pipeline) in seen)) return
      printf "%-7s %3s  %-8s", toupper(test), pipeline, toupper(other)
      for (s = 1; s <= names; s++)
        printf " %8.2f", median(cpu[test, pipeline, server[s]]) / median(cpu[other, pipeline, server[s]])
      printf "\n"
    }
    { cpu[$2, $3, $4] = cpu[$2, $3, $4] " " $9; if (!(($2, $3) in seen)) { seen[$2, $3] = 1; rows[++count] = $2 " " $3 } }
    END {
      names = split(order, server, " ")
      printf "\n%-7s %3s  %-8s", "test", "P", "CPU of"
      for (s = 1; s <= names; s++) printf " %8s", server[s]
      printf "\n"
      for (r = 1; r <= count; r++) {
        split(rows[r], part, " ")
        if (part[1] !~ /^[sg]et/) line(part[1], part[2], part[1] ~ /^(incr|del|hset|sadd|zadd|lpush|rpop)$/ ? "set" : "get")
        if (part[1] ~ /^(sadd|zadd|lpush)$/) line(part[1], part[2], "setnew")
      }
    }' "$work/results"
}

start_servers
read -r -a servers <<<"${servers[*]/etcd/}"
puts=''
[[ -z ${pids[etcd]:-} ]] || put >/dev/null
echo "$(nproc) cores, $(redis-server --version | sed 's/.*v=\([^ ]*\).*/Redis \1/') (AOF everysec), $("$torc" --version);" \
  "$connections connections, $keys keys of each type, median of $rounds rounds"
for server in "${servers[@]}"; do
  echo "loading and warming up $server" >&2
  preload "$server"
  for test in "${tests[@]}"; do
    run "$server" "$test" 16 "$requests"
    run "$server" "$test" 1 $((requests / 2))
  done
done
for ((round = 1; round <= rounds; round++)); do
  echo "round $round of $rounds" >&2
  [[ -z ${pids[etcd]:-} ]] || puts+=" $(put)"
  for pipeline in "${pipelines[@]}"; do
    for test in "${tests[@]}"; do
      for server in "${servers[@]}"; do
        run "$server" "$test" "$pipeline" $((pipeline > 1 ? requests * 4 : requests)) "100 $test $pipeline"
      done
    done
  done
done
report
own
[[ -z $puts ]] || beside_etcd
