#!/usr/bin/env bash
# Measures what the size of a collection costs. One connection runs each command on three collections of its type: one
# of 100 elements, a large one, and a used one. That has 100 elements, after as many as the large one has came and went.
# The script prints the CPU time of the server for each, and their ratios. For an offset or a rank in the middle, it
# prints the time for each skipped element. At last it renames the large collection, and deletes or trims it.
#
# Environment:
#   ELEMENTS      the number of elements of the large collections (1000000)
#   SECONDS_EACH  the seconds of a run (1)
#   ROWS          a regular expression for type and command, such as '^list|SINTER' (all)
#   SERVERS       the servers to compare ("torc3")
#   PORT_BASE     the first client port (17201); the script uses 16 ports from there, and those 1000, 2000 and 10000 above
#   TORC_UP_ARGS  further arguments of torc up
set -euo pipefail

name=large-collection
base=${PORT_BASE:-17201}
read -r -a servers <<<"${SERVERS:-torc3}"
read -r -a torc_arguments <<<"--set request.timeout=30000 ${TORC_UP_ARGS:-}"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
need_node_clients

start_servers
for server in "${servers[@]}"; do
  echo "$server, $(nproc) cores, $("$torc" --version)"
  node "$here/large-collection.js" "${port[$server]}" "${pids[$server]}" "${ELEMENTS:-1000000}" "${SECONDS_EACH:-1}" \
    "${ROWS:-}"
  for pid in ${pids[$server]}; do
    awk '$1 == "VmHWM:" { print $2 }' "/proc/$pid/status"
  done | sort -n | awk '{ most = $1 } END { printf "\nthe greatest memory of a process: %d MB\n", most / 1024 }'
done
