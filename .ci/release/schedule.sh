# Runs steps side by side until a deadline, and keeps their results, so that a later run continues.
#
# A plan has lines "SHARE STEP". The shares of the running steps add up to at most 6. Steps with the share 0 run one
# after another at the lowest priority. Samples get the time that the required steps leave.
#
# The caller sets:
#   home           the directory of all states
#   limit_seconds  the time of all runs on one state together
#   runner         the program that takes the words of a step
#   samples        a function that prints a plan with new seeds; its argument is "idle" or "busy"
# shellcheck shell=bash disable=SC2154

readonly capacity=6
# A step that is so old counts as hung. One of the lowest priority gets twice as long.
max_step_seconds=2400
idle=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../idle")

# The running steps, by their slot. Slot 0 has the lowest priority.
pids=() lines=() starts=()
waiting=() failed=()
declare -A unfinished=()

# The commit, and a checksum of the changes if there are any. An input that the fuzzer has written is no change.
tree_key() {
  local changes
  changes=$(git diff --binary HEAD && git ls-files -z --others --exclude-standard -x findings | xargs -0r sha1sum) &&
    echo "$(git rev-parse --short=12 HEAD)${changes:+-$(sha1sum <<<"$changes" | cut -c 1-12)}"
}

# Without an argument, it opens the state of the tree. An argument names a state that starts empty.
open_state() {
  key=$(tree_key) || exit 1
  mkdir -p "$home"
  exec 9>"$home/lock"
  flock -n 9 || { echo "$0: another run uses $home; wait for its end" >&2; exit 1; }
  state=$home/${1:-$key}
  (($# == 0)) || rm -rf "$state"
  mkdir -p "$state"
  touch "$state"/{passed,failed,seconds}
  SECONDS=$(<"$state/seconds")
  trap end_processes EXIT
  trap 'echo "$0: interrupted; the same command continues" >&2; exit 130' INT TERM HUP
  end_processes
}

# A detached node leaves the session of its step, and Redis overwrites its environment. So both identify a process.
own_processes() {
  grep -lszxF "LONG_CHECK_HOME=$home" /proc/[0-9]*/environ | cut -d / -f 3
  local session
  for session in "${pids[@]}"; do
    grep -lsE "\) [^Z] [0-9]+ [0-9]+ $session " /proc/[0-9]*/stat | cut -d / -f 3
  done
}

end_processes() {
  local left killed=() pid end=$((SECONDS + 5))
  disown -a
  while mapfile -t left < <(own_processes) && kill -KILL "${left[@]}" 2>/dev/null; do
    killed+=("${left[@]}")
    sleep 0.1
  done
  # The networks of a test count as left over only when its process is reaped.
  for pid in "${killed[@]}"; do
    while [[ -e /proc/$pid ]] && ((SECONDS < end)); do sleep 0.1; done
  done
  pids=() lines=() starts=()
}

# The number only grows, so the file is not truncated. An interruption then cannot leave it empty.
save_time() {
  echo "$SECONDS" 1<>"$state/seconds"
}

log_of() {
  echo "$state/${1//[^A-Za-z0-9.=-]/_}.log"
}

# The arguments are a slot and its result.
announce() {
  printf '%3d:%02d  %-7s %5d s  %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$2" $((SECONDS - starts[$1])) \
    "${lines[$1]#* }"
}

start_if_it_fits() {
  local share=${1%% *} slot=0 line words priority=()
  if ((share == 0)); then
    [[ ! -v pids[0] ]] || return 1
    priority=("$idle")
  else
    for line in "${lines[@]}"; do
      ((share += ${line%% *}))
    done
    ((share <= capacity)) || return 1
    for ((slot = 1; ${pids[slot]:-0}; slot++)); do :; done
  fi
  read -r -a words <<<"${1#* }"
  # Bash makes a background command ignore SIGINT, which some tests send.
  LONG_CHECK_HOME=$home LONG_CHECK_SLOT=$slot setsid env --default-signal "${priority[@]}" "$runner" "${words[@]}" \
    >"$(log_of "${1#* }")" 2>&1 9>&- &
  pids[slot]=$! lines[slot]=$1 starts[slot]=$SECONDS
}

start_waiting() {
  local index
  for index in "${!waiting[@]}"; do
    start_if_it_fits "${waiting[index]}" && unset 'waiting[index]'
  done
}

print_repetition() {
  printf "  repeat: .ci/long --step '%s'\n  output: %s\n" "$1" "$(log_of "$1")"
}

on_failure() {
  failed+=("${lines[$1]#* }")
  echo "${lines[$1]}" >>"$state/failed"
  cp "$(log_of "${failed[-1]}")" "$(log_of "${failed[-1]} failed")"
  announce "$1" FAILED
  print_repetition "${failed[-1]}"
}

# Its detached nodes would keep the ports of its slot.
end_hung_step() {
  local pid
  kill -KILL -- "-${pids[$1]}" 2>/dev/null && echo "The step hangs, and is killed." >>"$(log_of "${lines[$1]#* }")"
  for pid in $(own_processes); do
    grep -qszxF "LONG_CHECK_SLOT=$1" "/proc/$pid/environ" && kill -KILL "$pid" 2>/dev/null
  done
}

collect_ended() {
  local slot line
  for slot in "${!pids[@]}"; do
    if ((SECONDS - starts[slot] > (slot == 0 ? 2 : 1) * max_step_seconds)); then
      end_hung_step "$slot"
    fi
    [[ ! -e /proc/${pids[slot]} ]] || continue
    [[ $(tree_key) == "$key" ]] || { echo "$0: the tree has changed; restore it to continue" >&2; exit 1; }
    line=${lines[slot]}
    if wait "${pids[slot]}"; then
      echo "$line" >>"$state/passed"
      announce "$slot" passed
    else
      on_failure "$slot"
    fi
    unset 'unfinished[$line]' 'pids[slot]' 'lines[slot]' 'starts[slot]'
  done
}

# A round of samples follows the end of the one before. Busy samples also wait for the required steps of the lowest
# priority, which they would starve.
draw_samples() {
  local all drawn=()
  printf -v all '\n%s' "${waiting[@]}" "${lines[@]}"
  [[ $all == *$'\n'0* ]] || mapfile -t drawn < <(samples idle)
  [[ $all == *$'\n'[1-9]* || ${#unfinished[@]} != 0 ]] || mapfile -t -O "${#drawn[@]}" drawn < <(samples busy)
  waiting+=("${drawn[@]}")
}

on_deadline() {
  local slot
  for slot in "${!pids[@]}"; do
    announce "$slot" stopped
  done
  end_processes
}

# Prints the lines of a plan, and the failed samples, that have not passed.
remaining() {
  cat - "$state/failed" <<<"$1" | grep -vxFf "$state/passed" | awk 'NF && !seen[$0]++'
}

# Runs the plan in the first argument. If the second one is "true", samples follow. Fails unless the whole plan passed.
run_plan() {
  local line
  mapfile -t waiting < <(grep . <<<"$1")
  for line in "${waiting[@]}"; do
    unfinished[$line]=true
  done
  while ((SECONDS < limit_seconds)); do
    [[ ${2:-} != true ]] || draw_samples
    start_waiting
    ((${#pids[@]} > 0)) || break
    sleep 0.3 9>&-
    collect_ended
    save_time
  done
  save_time
  ((${#pids[@]} == 0)) || on_deadline
  ((${#failed[@]} + ${#unfinished[@]} == 0))
}

# Fails if a step has failed or did not fit.
report() {
  local step line
  for step in "${failed[@]}"; do
    echo "FAILED: $step"
    print_repetition "$step"
  done
  grep -xFf "$state/failed" "$state/passed" | while read -r _ step; do
    echo "PASSED ONLY WHEN REPEATED: $step; see $(log_of "$step failed")"
  done
  for line in "${!unfinished[@]}"; do
    echo "DID NOT FIT: ${line#* }"
  done
  ((${#unfinished[@]} == 0)) || echo "The time is spent. To continue, give a larger --minutes."
  echo "$key after $((SECONDS / 60)) min $((SECONDS % 60)) s: $(sort -u "$state/passed" | wc -l) steps passed," \
    "${#failed[@]} failed, ${#unfinished[@]} did not fit"
  ((${#failed[@]} + ${#unfinished[@]} == 0))
}
