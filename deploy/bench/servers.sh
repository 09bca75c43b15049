# shellcheck shell=bash disable=SC2154
# The parts that the comparisons with other servers share. Such a script sources this file after it has set `name`,
# `requests`, `connections`, `base`, `servers` and the arguments of the servers. Then it starts the servers, measures them
# in turn, and prints the report.

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../torc
declare -A port=([redis]=$base [torc1]=$((base + 1)) [torc3]=$((base + 2)) [kvrocks]=$((base + 6))
  [former1]=$((base + 7)) [former3]=$((base + 8)) [torc5]=$((base + 11)) [etcd]=$((base + 16)))
declare -A pids=()

for tool in redis-server redis-benchmark redis-cli; do
  command -v "$tool" >/dev/null || {
    echo "$name: no $tool (Debian: apt install redis-server redis-tools)" >&2
    exit 1
  }
done

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-bench.XXXXXX")
clean() {
  local server pid
  for server in torc1 torc3 torc5 former1 former3; do
    if [[ -d $work/$server ]]; then
      "$torc" down --data "$work/$server" >/dev/null || true
    fi
  done
  for pid in ${pids[redis]:-} ${pids[kvrocks]:-} ${pids[etcd]:-}; do
    kill "$pid" || true
    wait "$pid" || true
  done
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

start_redis() {
  mkdir "$work/redis"
  redis-server --port "${port[redis]}" --dir "$work/redis" --appendonly yes --appendfsync everysec --save '' \
    ${redis_arguments[@]+"${redis_arguments[@]}"} >"$work/redis/log" &
  pids[redis]=$!
  await redis
}

start_kvrocks() {
  mkdir "$work/kvrocks"
  "$kvrocks" --bind 127.0.0.1 --port "${port[kvrocks]}" --dir "$work/kvrocks" --log-dir stdout \
    ${kvrocks_arguments[@]+"${kvrocks_arguments[@]}"} >"$work/kvrocks/log" 2>&1 &
  pids[kvrocks]=$!
  await kvrocks
}

# Three members. Their client ports follow each other, and so do their peer ports.
start_etcd() {
  local i all="" client peer
  for i in 0 1 2; do
    all+=${all:+,}n$i=http://127.0.0.1:$((port[etcd] + 3 + i))
  done
  for i in 0 1 2; do
    client=http://127.0.0.1:$((port[etcd] + i)) peer=http://127.0.0.1:$((port[etcd] + 3 + i))
    "$etcd" --name "n$i" --data-dir "$work/etcd$i" --log-level error --initial-cluster "$all" \
      --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" >"$work/etcd$i.log" 2>&1 &
    pids[etcd]+=" $!"
  done
  for _ in {1..100}; do
    node "$here/etcd-puts.js" "${port[etcd]}" 1 1 1 >/dev/null 2>&1 && return
    sleep 0.2
  done
  echo "$name: etcd did not start: $(tail -n 1 "$work/etcd0.log")" >&2
  exit 1
}

# Takes a server out of the comparison if its program is missing.
optional() { # server program
  local server kept=()
  for server in "${servers[@]}"; do
    if [[ $server == "$1" ]] && ! command -v "$2" >/dev/null; then
      echo "$name: no $2 in the PATH, so $1 is left out (conda-forge has it)" >&2
    else
      kept+=("$server")
    fi
  done
  servers=("${kept[@]}")
}

# The clients for Node.js are those of the tests, unless NODE_PATH names others.
need_node_clients() {
  export NODE_PATH=${NODE_PATH:-$here/../../compat-tests/src/test/programs/node_modules}
  node -e "require('ioredis'), require('bull')" 2>/dev/null || {
    echo "$name: no ioredis or Bull (Debian: apt install nodejs npm; npm ci --prefix compat-tests/src/test/programs)" >&2
    exit 1
  }
}

# Prints the client ports of all nodes of a server, with commas.
ports() { # server
  local nodes=${1##*[a-z]}
  seq -s , "${port[$1]}" $((port[$1] + ${nodes:-1} - 1))
}

await() { # server
  for _ in {1..100}; do
    [[ $(redis-cli -p "${port[$1]}" ping 2>/dev/null) == PONG ]] && return
    sleep 0.1
  done
  echo "$name: $1 did not start: $(tail -n 1 "$work/$1/log")" >&2
  exit 1
}

start_torc() { # server nodes [script]
  local server=$1 nodes=$2
  "${3:-$torc}" up --detach --nodes "$nodes" --base-port "${port[$server]}" --data "$work/$server" \
    ${torc_arguments[@]+"${torc_arguments[@]}"} >"$work/$server.out" || { cat "$work/$server.out"; exit 1; }
  pids[$server]=$(cat "$work/$server"/n*/torc.pid | tr '\n' ' ')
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

start_servers() {
  local server
  for server in "${servers[@]}"; do
    case $server in
      redis) start_redis ;;
      kvrocks) start_kvrocks ;;
      etcd) start_etcd ;;
      torc[135]) start_torc "$server" "${server#torc}" ;;
      former[13]) start_torc "$server" "${server#former}" "${FORMER:?must name another checkout of Torc}/deploy/torc" ;;
      *)
        echo "$name: SERVERS = $server is not allowed; allowed: redis, kvrocks, etcd, torc1, torc3, torc5, former1, former3" >&2
        exit 1
        ;;
    esac
  done
}

# Sends the commands on standard input to a server.
load() { # server
  if ! redis-cli -p "${port[$1]}" --pipe >"$work/load" 2>&1 || ! grep -q 'errors: 0,' "$work/load"; then
    echo "$name: $1 refused commands: $(head -n 1 "$work/load") … $(tail -n 1 "$work/load")" >&2
    exit 1
  fi
}

# Runs redis-benchmark against a server, and adds a line to the results: row, server, encryption, throughput, p50, p99,
# CPU time of each operation.
note() { # row server encryption requests argument…
  local row=$1 server=$2 encryption=$3 count=$4 before after csv
  shift 4
  before=$(ticks "${pids[$server]}")
  csv=$(bench "$count" "$@")
  after=$(ticks "${pids[$server]}")
  awk -F, -v key="$row $server $encryption" -v ticks=$((after - before)) -v hertz="$(getconf CLK_TCK)" \
    -v count="$count" '{ printf "%s %s %s %s %.2f\n", key, $2, $5, $7, ticks * 1e6 / hertz / count }' <<<"$csv" \
    >>"$work/results"
}

# The last line of redis-benchmark: the name of the test, then its figures.
bench() { # requests argument…
  local csv
  csv=$(redis-benchmark -n "$1" -c "$connections" -r "$keys" --csv "${@:2}" 2>"$work/err" | tail -n 1 | tr -d '"')
  [[ $csv == *,*,*,*,*,*,*,* && $csv != test,* ]] || { cat "$work/err" >&2; exit 1; }
  echo "$csv"
}

# A function for awk: the median of the numbers in a text.
median='function median(list,   n, v, i, j, t) {
  n = split(list, v, " ")
  for (i = 2; i <= n; i++) for (j = i; j > 1 && v[j - 1] + 0 > v[j] + 0; j--) { t = v[j]; v[j] = v[j - 1]; v[j - 1] = t }
  return n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2
}'

report() {
  awk -v order="${servers[*]}" "$median"'
    function cpu(row, server, encryption) { return median(all[row, server, encryption, 9]) }
    function added(row, server) { return cpu(row, server, "TLS") - cpu(row, server, "plain") }
    function ratio(value, redis) { return redis > 0 ? sprintf("%.2f", value / redis) : "-" }
    function line(row, server, encryption,   part, i) {
      split(row, part, " ")
      printf "%-5s %-7s %3s  %-7s %-5s", part[1], toupper(part[2]), part[3], server, encryption
      printf " %9.0f %9.3f %9.3f %10.2f %9s", median(all[row, server, encryption, 6]),
        median(all[row, server, encryption, 7]), median(all[row, server, encryption, 8]), cpu(row, server, encryption),
        ratio(cpu(row, server, encryption), cpu(row, "redis", encryption))
      if (encryption == "TLS") printf " %9.2f %9s", added(row, server), ratio(added(row, server), added(row, "redis"))
      printf "\n"
    }
    {
      row = $1 " " $2 " " $3
      if (!(row in seen)) { seen[row] = 1; rows[++count] = row }
      for (i = 6; i <= 9; i++) all[row, $4, $5, i] = all[row, $4, $5, i] " " $i
      hasTls = hasTls || $5 == "TLS"
    }
    END {
      names = split(order, server, " ")
      printf "%-5s %-7s %3s  %-7s %-5s %9s %9s %9s %10s %9s%s\n", "size", "test", "P", "server", "", "ops/s", "p50 ms",
        "p99 ms", "CPU us/op", "of Redis", hasTls ? "  TLS adds  of Redis" : ""
      for (r = 1; r <= count; r++) for (s = 1; s <= names; s++) {
        line(rows[r], server[s], "plain")
        if (hasTls) line(rows[r], server[s], "TLS")
      }
    }' "$work/results"
}
