#!/usr/bin/env bash
# Runs the same redis-benchmark with Redis and Torc in turn: SET and GET, 100 B and 1 KB, 50 connections, pipeline 1 and
# 16, with one and with three nodes of Torc. The script prints medians of throughput, p50, p99, and CPU time per
# operation with its ratio to Redis. The CPU time of three nodes is their sum. On a shared machine, compare only the CPU
# time. With TLS=yes, each test also runs through the port for TLS of the same processes, and the script prints what TLS
# adds to an operation.
#
# Environment:
#   ROUNDS             the number of rounds (3)
#   REQUESTS           requests in a run at pipeline 1 (100000); at pipeline 16 four times as many
#   KEYS               the number of keys (100000)
#   CONNECTIONS        the number of connections (50)
#   SIZES              the sizes of values ("100 1024")
#   PIPELINES          the lengths of pipelines ("1 16")
#   SERVERS            the servers to compare ("redis torc1 torc3"); former1 and former3 are nodes of FORMER
#   FORMER             another checkout of Torc, such as that of the last release (none)
#   TESTS              set, get, ping and connect ("set get"). ping shows the cost of sockets and protocol without
#                      any data. connect makes a new connection for each PING; it makes a tenth of the requests, at
#                      pipeline 1 and the first size only
#   TLS                yes for a comparison with and without TLS (no)
#   PORT_BASE          the first client port (17001); the script uses eleven ports from there, and those 1000, 4000 and
#                      10000 above
#   REDIS_SERVER_ARGS  further arguments of redis-server
#   TORC_UP_ARGS       further arguments of torc up
set -euo pipefail

name=side-by-side
rounds=${ROUNDS:-3}
requests=${REQUESTS:-100000}
keys=${KEYS:-100000}
connections=${CONNECTIONS:-50}
base=${PORT_BASE:-17001}
read -r -a sizes <<<"${SIZES:-100 1024}"
read -r -a pipelines <<<"${PIPELINES:-1 16}"
read -r -a servers <<<"${SERVERS:-redis torc1 torc3}"
read -r -a tests <<<"${TESTS:-set get}"
read -r -a redis_arguments <<<"${REDIS_SERVER_ARGS:-}"
read -r -a torc_arguments <<<"${TORC_UP_ARGS:-}"
encryptions=(plain)
readonly above=4000
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"

if [[ ${TLS:-no} == yes ]]; then
  "$torc" certificates --out "$work/tls" localhost,127.0.0.1 >/dev/null
  encryptions+=(TLS)
  # The machine's settings for OpenSSL could name slower algorithms than its defaults.
  export OPENSSL_CONF=/dev/null
  redis_arguments+=(--tls-port $((base + above)) --tls-cert-file "$work/tls/localhost.pem"
    --tls-key-file "$work/tls/localhost-key.pem" --tls-ca-cert-file "$work/tls/ca.pem" --tls-auth-clients no)
  torc_arguments+=(--set tls.port=auto --set "tls.cert-file=$work/tls/localhost.pem"
    --set "tls.key-file=$work/tls/localhost-key.pem")
fi

# Writes every key that the benchmark can use, so that no GET misses.
preload() {
  awk -v keys="$keys" -v size="$2" 'BEGIN {
    value = sprintf("%*s", size, ""); gsub(/ /, "x", value)
    for (i = 0; i < keys; i++)
      printf "*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$%d\r\n%s\r\n", i, size, value
  }' | load "$1"
}

run() { # server encryption test size pipeline requests row
  local port=${port[$1]} test=$3 arguments=()
  if [[ $2 == TLS ]]; then
    port=$((port + above))
    arguments+=(--tls --cacert "$work/tls/ca.pem")
  fi
  if [[ $3 == connect ]]; then
    test=ping_mbulk
    arguments+=(-k 0)
  elif [[ $3 == ping ]]; then
    test=ping_mbulk
  fi
  arguments+=(-p "$port" -t "$test" -d "$4" -P "$5")
  if [[ -n ${7:-} ]]; then
    note "$7" "$1" "$2" "$6" "${arguments[@]}"
  else
    bench "$6" "${arguments[@]}" >/dev/null
  fi
}

requests_of() { # test pipeline
  case $1 in
    connect) echo $((requests / 10)) ;;
    *) echo $(($2 > 1 ? requests * 4 : requests)) ;;
  esac
}

start_servers
echo "$(nproc) cores, $(redis-server --version | sed 's/.*v=\([^ ]*\).*/Redis \1/') (AOF everysec), $("$torc" --version);" \
  "$connections connections, $keys keys, median of $rounds rounds"
for size in "${sizes[@]}"; do
  for server in "${servers[@]}"; do
    echo "$size B: loading and warming up $server" >&2
    preload "$server" "$size"
    for test in "${tests[@]}"; do
      for encryption in "${encryptions[@]}"; do
        if [[ $test != connect ]]; then
          run "$server" "$encryption" "$test" "$size" 16 $((requests * 2))
        fi
        run "$server" "$encryption" "$test" "$size" 1 $(($(requests_of "$test" 1) / 2))
      done
    done
  done
  for ((round = 1; round <= rounds; round++)); do
    echo "$size B: round $round of $rounds" >&2
    for pipeline in "${pipelines[@]}"; do
      for test in "${tests[@]}"; do
        [[ $test != connect || "$size $pipeline" == "${sizes[0]} 1" ]] || continue
        for server in "${servers[@]}"; do
          for encryption in "${encryptions[@]}"; do
            run "$server" "$encryption" "$test" "$size" "$pipeline" "$(requests_of "$test" "$pipeline")" \
              "$size $test $pipeline"
          done
        done
      done
    done
  done
done
report
