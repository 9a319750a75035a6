# Assertions for the tests of the packages; to be sourced.
# shellcheck shell=bash

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# Fails unless the command "${@:2}" succeeds, prints the pattern $1, and shows no warning of the JVM.
prints() {
  local output
  output=$("${@:2}" 2>&1) || fail "${*:2}: $output"
  [[ $output =~ $1 ]] || fail "${*:2} does not print '$1': $output"
  ! grep -qE '^WARNING:|VM warning|\[(warning|error) *\]|NoClassDefFound' <<<"$output" || fail "${*:2}: $output"
}

# Repeats the command "$@" until it succeeds.
await() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [[ $SECONDS -lt $deadline ]] || { "$@" || fail "no success of: $*"; }
    sleep 0.1
  done
}
