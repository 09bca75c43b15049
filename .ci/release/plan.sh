# The steps of .ci/long, as lines "SHARE STEP" for schedule.sh. The file step describes the words of a step.
# shellcheck shell=bash

readonly mark='// .ci/long also runs: '

# The test sources that match a regular expression. In this order, the longest classes start first.
sources_with() {
  grep -rlE --include='*.java' "$1" -- */src/test/java */*/src/test/java/dev | LC_ALL=C sort -r
}

# Prints the line for the class in a file. The other arguments are further words of the step. The tags allow as many
# classes at a time as in compat-tests/pom.xml. The tests of cluster do not depend on real time.
step_of() {
  local share=2
  if [[ $1 == cluster/* ]]; then
    share=0
  elif grep -qE '@Tag\("(alone|last)"\)' "$1"; then
    share=6
  elif [[ $1 == engine/* || $1 == client/junit* ]] || grep -qE '@Tag\("quiet"\)|@OnSharedCluster' "$1"; then
    share=3
  fi
  echo "$share" "${1%%/src/*}/$(basename "$1" .java)" "${@:2}"
}

required_tests() {
  local file words
  for file in $(sources_with 'Tag\((value = )?"long"\)'); do
    step_of "$file" @long
  done
  for file in $(sources_with "$mark"); do
    sed -n "s|^ *$mark||p" "$file" | while read -r words; do
      step_of "$file" "$words"
    done
  done
  for file in $(sources_with '@Tag\("last"\)'); do
    step_of "$file"
  done
}

# Two fuzzers do not fit side by side, because the first one copies the libraries.
required_steps() {
  fuzz_targets | sed 's/.*/4 fuzz & 15/'
  required_tests | sort -s -n -k 1,1
}

one_of() {
  shuf -n 1 -e "$@"
}

# The simulations skip all seeds before the first one, so it is not larger. The parts seeds-* end at 10,000.
new_seed() {
  shuf -n 1 -i 10001-999999
}

# Keeps the files of test classes, except those that the expression names.
except() {
  grep 'Test\.java$' | grep -vE "/($1)\.java$"
}

# The first three simulations demand shares of successful requests, and rare events.
# These vary too much among fewer seeds.
idle_samples() {
  local file
  echo "0 cluster/SimulationTest sim.from=$(new_seed) sim.seeds=100"
  echo "0 cluster/OneServerSimulationTest sim.from=$(new_seed) sim.seeds=100"
  echo "0 cluster/RestoreSimulationTest sim.from=$(new_seed) sim.seeds=50"
  for file in $(sources_with '\bSeeds\.of\(|\bCollectionSimulationTest\.check\(' |
    except '(OneServer|Restore)?SimulationTest' | shuf); do
    step_of "$file" "sim.from=$(new_seed)"
  done
  # The full size of DetectionScaleTest is a part of its own.
  for file in $(sources_with 'TestSize\.' | grep '^cluster/' | except '(Simulation|DetectionScale)Test' | shuf -n 4); do
    step_of "$file" tests.full=true "sim.from=$(new_seed)"
  done
}

busy_samples() {
  local seed shape
  seed=$(new_seed) shape=$(one_of {slot,spread}-string {one,few}-{hash,list,stream,set,zset,names})
  cat <<END
6 compat-tests/ChaosTest chaos.seed=$seed chaos.minutes=3
6 compat-tests/OneServerTest oneserver.seed=$seed
6 compat-tests/LargeDataTest memory.seed=$seed memory.shape=$shape
6 compat-tests/LargeDataUpkeepTest memory.seed=$seed memory.shape=$(one_of slot-string one-{stream,zset} few-list)
6 compat-tests/ExtremeCommandsTest extreme.first=$seed
6 compat-tests/ActivityPairsTest pairs.seed=$seed
6 engine/DiskFaultTest disk.seed=$seed
2 engine/AgeTest age.seed=$seed
2 compat-tests/RedisSuiteTest #theSlowTestsOfRedisPass redis.seed=$seed
2 compat-tests/WaysInAndOutTest #eachWay.* ways.seed=$seed tests.full=true
2 compat-tests/TransferTest #randomWrites.* transfer.from=$seed
END
  fuzz_targets | sed "s/.*/4 fuzz & 30 $seed/"
}

# The time rarely allows a whole round, so the order is random.
samples() {
  "$1_samples" | shuf
}
