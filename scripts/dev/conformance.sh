#!/usr/bin/env bash
# Runs Kafka's own integration tests, from its Maven test jars, against Tidemark: its @ClusterTest classes, and some
# that extend IntegrationTestHarness.
#
# usage: scripts/dev/conformance.sh [--target tidemark|kafka] [--only CLASS]... [--test PATTERN] [--ci | --store] [--keep DIR]
#
#   --target kafka    against Kafka itself, under the same runner: the yardstick
#   --only CLASS      only this class, by its full or its simple name; may be given more than once
#   --test PATTERN    only the methods whose names contain this regular expression; not with --ci or --store
#   --ci              only the classes of conformance/ci.txt; a failed class runs again only if .ci/unsteady.txt names it
#   --store           puts the outcome into conformance/kafka-4.3.1.txt (target kafka), or conformance/tidemark.txt and
#                     docs/internals/kafka-tests.md (target tidemark); lines of classes that were not run stay
#   --keep DIR        where results and logs go (default: target/conformance)
#
# The exit status is 1 if a test that conformance/tidemark.txt has as passing did not pass.
#
# Each class runs in its own process, and each test gets a new cluster with the test's server properties. The nodes run
# in another process with the usual class path, because the tests need Kafka's libraries in version 4.3.1: some parts of
# the tests were not published for a later version. conformance/classes.txt lists the classes;
# conformance/exclusions.txt lists what is not run, and why.
#
# Environment: JAVA_HOME; CONFORMANCE_TEST_LIMIT_S for one test (75), CONFORMANCE_CLASS_LIMIT_S for one class (900);
# TIDEMARK_CLASSPATH to test that instead of the built jars.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

HERE=$ROOT/scripts/dev/conformance
TEST_LIMIT_S=${CONFORMANCE_TEST_LIMIT_S:-75}
CLASS_LIMIT_S=${CONFORMANCE_CLASS_LIMIT_S:-900}
target=tidemark
mode=show
keep=$ROOT/target/conformance
only=()
methods=.

while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --target) [[ ${2:-} == tidemark || ${2:-} == kafka ]] || die "--target is tidemark or kafka"; target=$2; shift 2 ;;
    --only) [[ $# -ge 2 ]] || die "$1 needs a value"; only+=("$2"); shift 2 ;;
    --test) [[ $# -ge 2 ]] || die "$1 needs a value"; methods=$2; shift 2 ;;
    --keep) [[ $# -ge 2 ]] || die "$1 needs a value"; keep=$2; shift 2 ;;
    --ci) mode=ci; shift ;;
    --store) mode=store; shift ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
[[ $methods == . || $mode == show ]] || die "--test runs a part of a class, so it goes with neither --ci nor --store"

# Downloads the jars if they are missing or the pom has changed.
fetch() {
  local stamp=$HERE/target/.fetched
  [[ ! -e $stamp || $HERE/pom.xml -nt $stamp ]] || return 0
  echo "fetching Kafka's tests"
  rm -rf "$HERE/target/lib"
  mvn -B -q -Dstyle.color=never -f "$HERE/pom.xml" dependency:copy-dependencies \
    || die "Kafka's tests could not be fetched"
  touch "$stamp"
}

# compile DIRECTORY CLASS_PATH FOLDER...: compiles the sources in these folders.
compile() {
  local classes=$1 class_path=$2 sources=()
  shift 2
  while IFS= read -r source; do sources+=("$source"); done < <(find "${@/#/$HERE/src/}" -name '*.java')
  mkdir -p "$classes"
  "$(dirname "$(readlink -f "$JAVA")")"/javac -Xlint:all,-classfile -Werror -proc:none -d "$classes" -cp "$class_path" \
    "${sources[@]}" || die "the runner does not compile"
}

selected() {
  local list=$HERE/classes.txt class name
  [[ $mode == ci ]] && list=$HERE/ci.txt
  while read -r class; do
    [[ -n $class && $class != \#* ]] || continue
    [[ ${#only[@]} -gt 0 ]] || { echo "$class"; continue; }
    for name in "${only[@]}"; do
      [[ $class == "$name" || ${class##*.} == "$name" ]] && echo "$class"
    done
  done <"$list"
  return 0
}

JVM_OPTIONS=(-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dlog4j2.configurationFile=$HERE/log4j2.xml")

# run_lane CLASS LANE LANES: runs one share of the methods of a class.
run_lane() {
  local class=$1 status=0 nodes='' plug_ins='' socket=$work/socket$2
  local log=$keep/$target/${class##*.}
  [[ $3 -eq 1 ]] || log=$log-$2
  if [[ $target == tidemark ]]; then
    # The brokers of these classes load a class of the tests: a principal builder, an exporter, an assignor or a policy.
    [[ ! $class =~ \.(GroupAuthorizerIntegration|ConsumerIntegration|ClientTelemetry|ShareConsumerRackAware|.*WithPolic.*)Test$ ]] || plug_ins=:$TESTS
    "$JAVA" "${JVM_OPTIONS[@]}" "-Djava.io.tmpdir=$work/tmp" -cp "$work/nodes:$CLASS_PATH$plug_ins" \
      io.tidemark.conformance.NodesMain "$socket" >"$log-nodes.log" 2>&1 &
    nodes=$!
  fi
  timeout -k 10 "$CLASS_LIMIT_S" "$JAVA" "${JVM_OPTIONS[@]}" "-Dconformance.exclusions=$HERE/exclusions.txt" \
    "-Dconformance.nodes=$socket" "-Djava.io.tmpdir=$work/tmp" -cp "$work/tests:$TESTS" \
    io.tidemark.conformance.RunTests "$class" "$results.part" "$TEST_LIMIT_S" "$methods" "$2" "$3" \
    >"$log.log" 2>&1 || status=$?
  if [[ -n $nodes ]]; then
    kill -KILL "$nodes" 2>/dev/null || true
    wait "$nodes" 2>/dev/null || true
    rm -f "$socket"
  fi
  if [[ $status -ne 0 ]]; then
    printf 'fail\t%s.* -\t0\tthe run of the class ended with status %s\n' "$class" "$status" >>"$results.part"
  fi
}

run_class() {
  local class=$1 lanes=1 lane
  # These tests mostly wait, for heartbeats and for locks, and would take half an hour one after the other.
  [[ $class != *.ShareConsumerTest && $class != *.ShareFetchAcknowledgeRequestTest ]] || lanes=5
  : >"$results.part"
  for ((lane = 0; lane < lanes; lane++)); do
    run_lane "$class" "$lane" "$lanes" &
  done
  wait
  if [[ ! -s $results.part ]]; then
    printf 'fail\t%s.* -\t0\tno test of the class was found\n' "$class" >>"$results.part"
  fi
  cat "$results.part" >>"$results"
  awk -F '\t' -v class="${class##*.}" '
    { count[$1]++; seconds += $3 }
    END { printf "%-55s %3d pass %3d fail %3d not run  %4d s\n", class, count["pass"], count["fail"], count["skip"], seconds }' \
    "$results.part"
  rm -f "$results.part"
  rm -rf "${work:?}"/tmp/*
}

require_maven
fetch
mkdir -p "$keep/$target"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
results=$keep/$target.tsv
: >"$results"
mkdir -p "$work/tmp"
TESTS=$HERE/target/lib/'*'
if [[ $target == tidemark ]]; then
  require_class_path
  compile "$work/nodes" "$CLASS_PATH" shared nodes
  compile "$work/tests" "$TESTS" io shared tidemark
else
  compile "$work/tests" "$TESTS" io
fi
cp -r "$HERE"/services/* "$work/tests"

classes=$(selected)
[[ -n $classes ]] || die "no such class in the list"
for class in $classes; do
  run_class "$class"
done
if [[ $mode == ci ]]; then
  for class in $("$HERE"/report.py --target "$target" --mode lost --results "$results"); do
    awk -v class="$class" '$1 == class { found = 1 } END { exit !found }' "$ROOT/.ci/unsteady.txt" || continue
    echo "unsteady, runs again: $class"
    run_class "$class"
  done
fi
"$HERE"/report.py --target "$target" --mode "$mode" --results "$results"
