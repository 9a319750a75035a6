#!/usr/bin/env bash
# Tests docs/examples/billing outside the sources, with the jar that "mvn install" puts into the local repository. Its
# tests must pass with an old and the newest client and JUnit. Each of its planted bugs must fail the test that is meant for it.
#
# usage: scripts/dev/junit-sample.sh [--runs N] [--installed]
#
#   --runs N      runs the tests N times with each client (1)
#   --installed   uses the jar that is in the local repository already
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

runs=1
installed=no
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --runs) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; runs=$2; shift 2 ;;
    --installed) installed=yes; shift ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done

require_maven
[[ $installed == yes ]] || (cd "$ROOT" && mvn -B -q -Dstyle.color=never -DskipTests install)
work=$(mktemp -d "${TMPDIR:-/tmp}/tidemark sample.XXXXXX")
trap 'rm -rf "$work"' EXIT
cp -R "$ROOT"/docs/examples/billing/{pom.xml,src} "$work"
cd "$work"

tests() {
  MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -Dstyle.color=never -DargLine=-XX:TieredStopAtLevel=1 \
    "-Dtidemark.junit.cache=$work/cache" -Dtidemark.junit.record=true "$@" test >output 2>&1
}

failed() {
  cat output
  die "$*"
}

for versions in 3.0.2/5.14.4 4.4.0/6.1.3; do
  client=${versions%/*} junit=${versions#*/}
  for ((run = 1; run <= runs; run++)); do
    { tests "-Dkafka.version=$client" "-Djunit.version=$junit" && grep -q 'Tests run: 5, Failures: 0' output; } \
      || failed "run $run with $client failed"
  done
  echo "kafka-clients $client and JUnit $junit: passed"
done
compgen -G 'cache/*/*.classes' >/dev/null || failed "no classes were recorded"

while read -r bug test; do
  ! tests "-Dbug=$bug" "-Dtest=BillingTest#$test" </dev/null || failed "$test passes with the bug $bug"
  grep -q "history until $test" output || failed "$test has not failed with the cluster's history"
  echo "$bug: found by $test"
done <<BUGS
no-idempotence billsOnceIfAnAnswerIsLost
no-retries survivesChangesOfTheLeader
ignores-errors reportsARefusedInvoice
books-twice booksOnceIfACommitFails
acks-one confirmsNothingWithTooFewReplicas
BUGS
