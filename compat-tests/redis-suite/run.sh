#!/usr/bin/env bash
# Runs the tests of Redis for its data types against a cluster of three nodes.
#
#   run.sh SOURCE [UNIT…]
#
# SOURCE is the directory with the source of Redis 7.0 (Debian: apt-get source redis). The script copies its tests, and
# changes nothing there. A UNIT is a file of tests, such as unit/type/hash. differences.txt names the tests that are left
# out, with the reasons. The exit code is 0 if all others pass.
#
# Environment:
#   PORT_BASE  the first client port (27301); the script uses three ports from there, and those 1000, 2000 and 10000 above
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
torc=$here/../../deploy/torc
base=${PORT_BASE:-27301}
if [[ ! -f ${1-}/tests/test_helper.tcl ]]; then
  echo "$0: SOURCE = ${1:-(none)} is not allowed; allowed: a directory with tests/test_helper.tcl of Redis 7.0" >&2
  exit 2
fi
command -v tclsh >/dev/null || { echo "$0: no tclsh (Debian: apt install tcl)" >&2; exit 1; }
units=("${@:2}")
((${#units[@]} > 0)) || units=(unit/type/{hash,set,zset,list,list-2,list-3,incr} unit/{sort,scan})

work=$(mktemp -d "${TMPDIR:-/tmp}/torc-redis-suite.XXXXXX")
clean() {
  "$torc" down --data "$work/torc" >/dev/null || true
  rm -rf "$work"
}
trap clean EXIT
trap 'exit 130' INT TERM

cp -r "$1/tests" "$work"
sed -i "/^if {\$::client} {/i source {$here/adapter.tcl}" "$work/tests/test_helper.tcl"
grep -v '^#\|^$' "$here/differences.txt" >"$work/left-out" || true
"$torc" up --detach --base-port "$base" --data "$work/torc" >"$work/out" || { cat "$work/out"; exit 1; }

cd "$work"
status=0
for unit in "${units[@]}"; do
  # These tags mark tests of Redis's own insides: its DEBUG command, its replication stream and its eviction.
  tclsh tests/test_helper.tcl --host 127.0.0.1 --port "$base" --single "$unit" --durable --timeout 1200 \
    --ignore-encoding --ignore-digest --skipfile left-out \
    --tags "-needs:debug -needs:repl -needs:config-maxmemory" >log 2>&1 || status=1
  sed -i $'s/\033\\[[0-9;]*m//g' log
  printf '%-18s %4d passed, %3d failed, %3d left out, %3d test the insides of Redis\n' "$unit" "$(grep -c '^\[ok' log)" \
    "$(grep -c '^\[\(err\|exception\|TIMEOUT\)' log)" "$(grep -c '^\[skip' log)" "$(grep -c '^\[ignore' log)"
  grep -A 1 '^\[\(err\|exception\|TIMEOUT\)' log | cut -c 1-300 || true
done
exit "$status"
