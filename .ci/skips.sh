# shellcheck shell=bash
# Sourced by stages.sh: finds out which needs this machine lacks, and records the tests and stages that are skipped for them.
#
#   SLIPWAY_MAY_LACK="NEED..."   if it is set, also to nothing, every skip for another reason is a failure

# A file for each need that was surveyed, because stages run side by side. It is empty, or says why the need is lacking.
SURVEY="$RESULTS/needs"
# A line for each skipped test or stage: the lacking need, then the name.
SKIPS="$RESULTS/skips"

# survey NEED...: gets each if that is possible. Never call it in a condition, where bash would ignore the errors of a fetch.
survey() {
  local need ended
  for need in "$@"; do
    [[ ! -e $SURVEY/$need ]] || continue
    set +e
    (
      set -e
      lack_file="$SURVEY/$need" check_need "$need" survey_part
    )
    ended=$?
    set -e
    [[ $ended == 0 ]] || lacks "$need" || exit "$ended"
    touch "$SURVEY/$need"
  done
}

survey_part() {
  survey "$1"
  ! lacks "$1" || lack "$(<"$SURVEY/$1")"
}

lacks() { [[ -s $SURVEY/$1 ]]; }
list_lacking() { find "$SURVEY" -type f ! -empty -printf '%f\n' | sort; }

# needing NEED stage|start_stage NAME COMMAND...: runs the stage, or records it as skipped.
needing() { if lacks "$1"; then echo "$1 stage:$3" >>"$SKIPS"; else "${@:2}"; fi; }

# combining_filters COMMAND...: xunit cannot combine --filter with the options for traits, so this makes them a part of its expression.
combining_filters() {
  local word option="" expression="" traits="" others=()
  for word in "$@"; do
    case "$option,$word" in
      *,--filter | *,--filter-trait | *,--filter-not-trait) option=$word ;;
      *,--filter=*) option="" expression=${word#*=} ;;
      --filter,*) option="" expression=$word ;;
      --filter-trait,[^-]*) traits+="&$word" ;;
      --filter-not-trait,[^-]*) traits+="&${word/=/!=}" ;;
      *) option="" others+=("$word") ;;
    esac
  done
  if [[ -n $expression ]]; then "${others[@]}" --filter "($expression)$traits"; else "$@"; fi
}

# run_possible_tests NAME RUNNER ARGUMENT...: the runner lists the chosen tests with their traits, and runs those that lack nothing.
run_possible_tests() {
  local lacking listed="$RESULTS/$1.json" tests options=()
  mapfile -t lacking < <(list_lacking)
  if [[ ${#lacking[@]} != 0 ]]; then
    combining_filters "${@:2}" --list-tests json >"$listed" || { local ended=$?; cat "$listed"; return "$ended"; }
    tests="$(awk -F '"' -v lacking=" ${lacking[*]} " '
      $2 == "uid" { need[++count] = "-" }
      $2 == "typeName" { name[count] = $4 }
      $2 == "methodName" { name[count] = name[count] "." $4 }
      $2 == "key" { key = $4 }
      $2 == "value" && key == "Needs" && index(lacking, " " $4 " ") { need[count] = $4 }
      END { for (i = 1; i <= count; i++) print need[i], name[i] }' "$listed")"
    [[ -n $tests ]] || return 8
    grep --line-buffered -v '^- ' <<<"$tests" >>"$SKIPS" || true
    grep -q '^- ' <<<"$tests" || return 0
    options=(--filter-not-trait "${lacking[@]/#/Needs=}")
  fi
  options+=(--progress off --results-directory "$RESULTS" --report-xunit-xml --report-xunit-xml-filename "$1.xml")
  combining_filters "${@:2}" "${options[@]}"
}

# record_own_skips <RESULTS: for tests that skipped themselves while they ran.
record_own_skips() {
  awk '$1 == "Skip" { print "itself", $3 }' >>"$SKIPS"
  echo "the test skipped itself; its reason is in artifacts/results" >"$SURVEY/itself"
}

# list_skips: as list_results does. A stage is no test, so it counts only as a failure.
list_skips() {
  local need name
  while read -r need name; do
    if [[ " ${SLIPWAY_MAY_LACK-$need} " != *" $need "* ]]; then
      echo "Fail 0 skipped:$name"
    elif [[ $name != stage:* ]]; then
      echo "Skip 0 $name"
    fi
  done <"$SKIPS"
}

# print_skips: each reason once, with what was skipped for it.
print_skips() {
  [[ -s $SKIPS ]] || return 0
  printf '\nskipped, and named in artifacts/results/skips:\n'
  sort "$SKIPS" | folder="$SURVEY" awk '
    !($1 in why) { while ((getline line <(ENVIRON["folder"] "/" $1)) > 0) why[$1] = why[$1] (why[$1] ? "\n      " : "") line }
    { reason = why[$1]; if (!seen[reason]++) reasons[++count] = reason }
    { if (sub(/^stage:/, "", $2)) stages[reason] = stages[reason] ", the stage " $2; else tests[reason]++ }
    END {
      for (i = 1; i <= count; i++) {
        reason = reasons[i]
        what = (tests[reason] ? ", " tests[reason] (tests[reason] == 1 ? " test" : " tests") : "") stages[reason]
        print "  " substr(what, 3) ": " reason
      }
    }'
}
