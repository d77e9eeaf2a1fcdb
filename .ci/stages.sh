# shellcheck shell=bash
# Sourced by ./test after prepare.sh: runs its stages, some of them side by side, and reports their times and the results of the tests.

# Times of the stages, and each suite's results as XML.
RESULTS="$SLIPWAY_ROOT/artifacts/results"
# Tells this run's processes from those that a killed run has left.
RUN="$$-$RANDOM"
declare -A running_stages=()
first_failure=0
. "$SLIPWAY_ROOT/.ci/skips.sh"

# lock_checkout: until this script ends. A process of its own holds the lock, because the compiler's server would inherit it and stay.
lock_checkout() {
  mkdir -p "${RESULTS%/*}"
  {
    flock --wait 2 9 || die "another ./test is running in this checkout" "wait for it, or use a second checkout"
    (trap '' INT TERM HUP; exec tail --pid=$$ --sleep-interval=0.5 --follow /dev/null) &>/dev/null &
  } 9>"$RESULTS.lock"
}

begin_stages() {
  require_programs awk find flock
  lock_checkout
  rm -rf "$RESULTS"
  mkdir -p "$RESULTS/unfinished" "$SURVEY"
  touch "$SKIPS"
  trap stop_stages EXIT
}

# stop_stages: interrupts what still runs. A suite gets 20 seconds to clean up; one that hangs ignores the interrupt, and is killed.
stop_stages() {
  local name job until=$((SECONDS + 20))
  trap '' INT TERM
  for job in "${running_stages[@]}"; do kill -INT -- "-$job" 2>/dev/null || true; done
  for name in "${!running_stages[@]}"; do
    job=${running_stages[$name]}
    while ((SECONDS < until)) && kill -0 -- "-$job" 2>/dev/null; do sleep 0.2; done
    ! kill -KILL -- "-$job" 2>/dev/null || say "[$(as_minutes "$SECONDS")] $name did not stop, and was killed"
    for job in $(list_processes "$name"); do kill -KILL "$job" 2>/dev/null || true; done
  done
}

as_minutes() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

# stage NAME COMMAND...: runs it in a subshell, and prints its times. A failure ends the run, unless keep_going stands before it.
stage() (measure_stage "$@")

# measure_stage NAME COMMAND...: sets the stage_* variables for the stage's subshell. They are global, because the exit trap reads them
# after this function has returned, and count_tests reads them from within COMMAND.
measure_stage() {
  stage_name=$1
  stage_began=$SECONDS
  stage_shell=$BASHPID
  say "[$(as_minutes "$stage_began")] $1 ..."
  touch "$RESULTS/unfinished/$1"
  trap 'end_stage $?' EXIT
  # Without these, bash would tell end_stage of a success after a signal.
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  (
    export SLIPWAY_STAGE="$RUN:$1"
    "${@:2}"
  )
}

end_stage() {
  # The stage has outlived its run, and the results may be those of the next run by now.
  kill -0 $$ 2>/dev/null || return 0
  local outcome wall=$((SECONDS - stage_began)) cpu=$(($(count_ticks) / 100))
  case "$1" in
    0) outcome=ended; rm "$RESULTS/unfinished/$stage_name" ;;
    130 | 143) outcome="was stopped" ;;
    *) outcome=failed ;;
  esac
  echo "$stage_name $stage_began $wall $cpu" >>"$RESULTS/stages"
  say "[$(as_minutes "$SECONDS")] $stage_name $outcome after $(as_minutes "$wall"), and took $(as_minutes "$cpu") of CPU time"
}

# list_processes STAGE: the running processes that it has started in this run, also those whose parent has ended.
list_processes() (
  unset SLIPWAY_STAGE
  grep -lszxF "SLIPWAY_STAGE=$RUN:$1" /proc/[0-9]*/environ | cut -d / -f 3 || true
)

# count_ticks: this stage's CPU time in hundredths of a second. A compiler's server outlives its build, so running processes count too.
count_ticks() {
  local process
  for process in "$stage_shell" $(list_processes "$stage_name"); do cat "/proc/$process/stat" 2>/dev/null || true; done |
    awk '{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 } END { print ticks + 0 }'
}

# end_leftovers: fails if a suite has left processes behind, and names and kills them. Those that are ending get 30 seconds.
end_leftovers() {
  local left process until=$((SECONDS + 30))
  while left="$(list_processes "$stage_name")" && [[ -n $left ]] && ((SECONDS < until)); do sleep 0.2; done
  for process in $left; do
    say "error: a test of '$stage_name' has left this process behind: $(tr '\0' ' ' <"/proc/$process/cmdline")"
    kill -KILL "$process" || true
  done
  [[ -z $left ]]
}

# start_stage NAME COMMAND...: runs it in the background, in a process group of its own, so that an interrupted run can end all of it.
start_stage() {
  set -m
  stage "$@" </dev/null > >(trap '' INT TERM HUP; cat) 2>&1 &
  running_stages[$1]=$!
  set +m
}

# yielding COMMAND...: for start_stage. The stage gets less CPU time than the others.
yielding() {
  (($(nice) >= 8)) || renice -n 8 -p "$BASHPID" >/dev/null
  "$@"
}

# idly COMMAND...: for start_stage. The stage runs only while a CPU has nothing else to do.
idly() {
  chrt --idle --pid 0 "$BASHPID"
  "$@"
}

# hurry_stage NAME: gives an idle stage the usual priority again. Other work on this computer could starve it for ever.
hurry_stage() { pgrep -g "${running_stages[$1]}" | xargs -rn 1 chrt --all-tasks --other --pid 0 2>/dev/null || true; }

# finish_stage NAME: waits for it, and returns its exit code.
finish_stage() {
  local ended=0
  ! grep -q " stage:$1$" "$SKIPS" || return 0
  wait "${running_stages[$1]}" || ended=$?
  unset "running_stages[$1]"
  [[ $ended == 0 ]] || say "error: the stage '$1' ended with $ended"
  return "$ended"
}

# run_suite NAME COMMAND...: a stage that an interrupted run can end. Bash would wait for a command in the foreground, or leave it behind.
run_suite() {
  start_stage "$@"
  finish_stage "$1"
}

# keep_going COMMAND...: a failure ends nothing, and the first one gives the exit code. Bash ignores 'set -e' inside the command.
keep_going() { "$@" || first_failure=$((first_failure ? first_failure : $?)); }

# count_tests RUNNER ARGUMENT...: runs a suite in a stage, so that end_stages counts it.
count_tests() {
  local ended=0
  record_tests "$stage_name" "$@" || ended=$?
  end_tests "$ended"
}

# count_projects "PROJECT..." RUNNER ARGUMENT...: like count_tests, for a suite of several projects. The runner gets each project's name.
count_projects() {
  local project ended result=8
  for project in $1; do
    ended=0
    record_tests "$project" "$2" "$project" "${@:3}" || ended=$?
    # The first failure counts. Exit code 8 means that no test matches, which is a failure only if it holds for every project.
    if ((ended != 8 && (result == 0 || result == 8))); then result=$ended; fi
    # Exit code 3 means an interrupt, and 5 means invalid options, which the next runner would only report again.
    ((ended != 3 && ended != 5)) || break
  done
  end_tests "$result"
}

# record_tests NAME RUNNER ARGUMENT...: runs the tests, and leaves their results in NAME.xml.
record_tests() {
  local ended=0
  run_possible_tests "$@" || ended=$?
  # A suite that hung or crashed has written no results, and the last line must not read as a success.
  if [[ $ended != 0 && $ended != 8 && ! -s $RESULTS/$1.xml ]]; then
    echo "<test result=\"Fail\" time=\"0\" type=\"$1\" method=\"ended_without_results\">" >"$RESULTS/$1.xml"
  fi
  return "$ended"
}

# end_tests EXIT-CODE: explains the runner's exit code, and checks that no process is left.
end_tests() {
  local ended=$1
  case "$ended" in
    5) say "error: the test runner does not take these options; its reason stands above its help" ;;
    8)
      say "error: no test of '$stage_name' matches; --filter takes a part of a name, and --filter-class a pattern such as '*DrainTests'"
      say "  './test quick' leaves out the tests that need root or a program; './test --help' lists the suites that have them"
      ;;
  esac
  end_leftovers || ended=$((ended ? ended : 1))
  return "$ended"
}

# list_results: a line for each test, with its result, its seconds and its name.
list_results() {
  cat "$RESULTS"/*.xml 2>/dev/null | grep -o '<test [^>]*>' | awk '
    function value(name) { return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : "" }
    { class = value("type"); sub(/.*\./, "", class); print value("result"), value("time"), class "." value("method") }' || true
}

print_row() { printf '  %-12s %6s %6s %6s\n' "$@"; }

print_stages() {
  local name began wall cpu all=0
  printf '\nstages, in minutes; some run side by side:\n'
  print_row "" from wall CPU
  while read -r name began wall cpu; do
    print_row "$name" "$(as_minutes "$began")" "$(as_minutes "$wall")" "$(as_minutes "$cpu")"
    all=$((all + cpu))
  done < <(sort -s -k 2,2n "$RESULTS/stages")
  print_row all "" "$(as_minutes "$SECONDS")" "$(as_minutes "$all")"
}

refuse() (die "$@")

end_stages() {
  local results
  results="$(list_results)"
  print_stages
  printf '\nslowest tests:\n'
  LC_ALL=C sort -k 2,2gr <<<"$results" | awk 'NF && NR <= 20 { printf "  %4.0f s  %s\n", $2, $3 }'
  # Where no test has failed, a stage that did counts as one: the last line must not read as a success.
  grep -q '^Fail' <<<"$results" || results+="$(find "$RESULTS/unfinished" -type f -printf '\nFail 0 stage:%f')"
  record_own_skips <<<"$results"
  print_skips
  results="$(sed '/^Skip/d' <<<"$results"; list_skips)"
  grep -qE '^(Pass|Fail)' <<<"$results" || keep_going refuse "none of the chosen tests can run here"
  ! grep -q '^Fail 0 skipped:' <<<"$results" || keep_going refuse "in .ci/run a skipped test or stage is a failure"
  awk '
    $1 == "Fail" && $3 !~ /^skipped:/ { print (count["Fail"] ? "" : "\nfailed:\n") "  " $3 }
    { count[$1]++ }
    END { printf "\n%d passed, %d failed, %d skipped\n", count["Pass"], count["Fail"], count["Skip"] }' <<<"$results"
  exit "$first_failure"
}
