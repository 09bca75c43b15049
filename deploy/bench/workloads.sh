#!/usr/bin/env bash
# Runs what Redis programs do all day (workloads.js) with Redis, Kvrocks, and one, three and five nodes of Torc in turn.
# Redis and Kvrocks sync each write before its reply, as Torc does for ordered commands. The script prints the median of
# the operations a second, their ratios, the CPU time of each operation, and the errors. The CPU time of several nodes
# is their sum. On a shared machine, compare only the ratios. Kvrocks is left out if it is not in the PATH.
#
# Environment:
#   ROUNDS        the number of rounds (3)
#   SECONDS_EACH  the seconds of a run (4)
#   WARM_UPS      rounds of Torc before those, which do not count (3)
#   SERVERS       the servers to compare ("redis kvrocks torc1 torc3 torc5")
#   WORKLOADS     any of bull list-queue sliding-window session transfer-of-16 multi-of-10 one-client (all)
#   KVROCKS       the program of Kvrocks (kvrocks)
#   PORT_BASE     the first client port (17201); the script uses 16 ports from there, and those 1000, 2000 and 10000 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=workloads
rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-4}
base=${PORT_BASE:-17201}
kvrocks=${KVROCKS:-kvrocks}
read -r -a servers <<<"${SERVERS:-redis kvrocks torc1 torc3 torc5}"
read -r -a workloads <<<"${WORKLOADS:-bull list-queue sliding-window session transfer-of-16 multi-of-10 one-client}"
read -r -a torc_arguments <<<"${TORC_UP_ARGS:-}"
redis_arguments=(--appendfsync always)
kvrocks_arguments=(--rocksdb.write_options.sync yes)
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
optional kvrocks "$kvrocks"
need_node_clients

# Prints the server, the workload, operations a second, errors, and the clock ticks of the server.
run() { # server workload
  local before figures
  before=$(ticks "${pids[$1]}")
  figures=$(node "$here/workloads.js" "$(ports "$1")" "$seconds" "$2")
  echo "$1 $figures $(($(ticks "${pids[$1]}") - before))"
}

start_servers
echo "$(nproc) cores, $(redis-server --version | sed 's/.*v=\([^ ]*\).*/Redis \1/') (AOF always), $("$torc" --version);" \
  "median of $rounds rounds of $seconds s"
for server in "${servers[@]}"; do
  [[ $server == torc* ]] || continue
  for ((round = 1; round <= ${WARM_UPS:-3}; round++)); do
    echo "warming up $server: $(node "$here/workloads.js" "$(ports "$server")" "$seconds" "${workloads[@]}" |
      awk '{ printf "%s%s ", $2, $3 ? " (" $3 " errors)" : "" }')" >&2
  done
done
for ((round = 1; round <= rounds; round++)); do
  echo "round $round of $rounds" >&2
  for workload in "${workloads[@]}"; do
    for server in "${servers[@]}"; do
      run "$server" "$workload" >>"$work/results"
    done
  done
done

awk -v order="${servers[*]}" -v names="${workloads[*]}" -v seconds="$seconds" -v hertz="$(getconf CLK_TCK)" "$median"'
  function title(text,   w) {
    printf "\n%-20s", text
    for (w = 1; w <= count; w++) printf " %14s", workload[w]
    printf "\n"
  }
  function table(text, all,   s, w) {
    title(text)
    for (s = 1; s <= servers; s++) {
      printf "%-20s", server[s]
      for (w = 1; w <= count; w++) printf " %14.0f", median(all[server[s], workload[w]])
      printf "\n"
    }
  }
  function ratios(one, other,   w, of) {
    if (!(one in ran && other in ran)) return
    printf "%-20s", one " / " other
    for (w = 1; w <= count; w++) {
      of = median(rate[other, workload[w]])
      printf " %14s", (of > 0 ? sprintf("%.2f", median(rate[one, workload[w]]) / of) : "-")
    }
    printf "\n"
  }
  {
    ran[$1] = 1
    rate[$1, $2] = rate[$1, $2] " " $3
    errors[$1, $2] += $4
    cpu[$1, $2] = cpu[$1, $2] " " ($3 > 0 ? $5 * 1e6 / hertz / $3 / seconds : 0)
  }
  END {
    servers = split(order, server, " ")
    count = split(names, workload, " ")
    table("operations a second", rate)
    title("ratios")
    for (i = 1; i <= servers; i++) if (server[i] != "redis") ratios(server[i], "redis")
    for (i = 1; i <= servers; i++) if (server[i] ~ /^torc/) ratios(server[i], "kvrocks")
    ratios("torc5", "torc3")
    table("CPU us/op", cpu)
    table("errors", errors)
  }' "$work/results"
