# Functions for the steps in calls.txt and session.txt; to be sourced. ROOT is the root of the sources.
# shellcheck shell=bash

# The tools give a controller a few seconds, and on a busy machine they spend those on their own start. Such a report
# lacks the fields of the cluster, so this waits for one that has reached the running controller.
cluster() {
  local output status
  while true; do
    status=0
    output=$("$ROOT/scripts/cluster.sh" --inventory cluster.conf --data data "$@") || status=$?
    [[ -e data/run/node-101.pid && $output == *"does not answer: no answer within"* ]] || break
  done
  echo "$output"
  return "$status"
}

metadata-log() { "$ROOT/scripts/metadata-log.sh" --inventory cluster.conf --data data "$@"; }
log() { "$ROOT/scripts/log.sh" --inventory cluster.conf --data data "$@"; }

# Prints what cluster.sh would do in a cluster of three controllers and three brokers that never runs.
dry() { "$ROOT/scripts/cluster.sh" --inventory idle.conf --data idle --dry-run "$@"; }

# Runs cluster.sh with the inventory $1 of a release. The hosts there are examples, so ssh is replaced.
inventory() {
  local file=$RELEASED/$1
  shift
  # shellcheck disable=SC2317,SC2329
  ssh() { exit 99; }
  export -f ssh
  "$ROOT/scripts/cluster.sh" --inventory "$file" --data unused "$@"
}

# Starts the main class $1 without a script.
main() {
  # shellcheck disable=SC2086
  "$JAVA_HOME/bin/java" -XX:+UseSerialGC $TIDEMARK_JVM_OPTS "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml" \
    -cp "$TIDEMARK_CLASSPATH" "$@"
}

# Succeeds if the script $1 accepts the other arguments. It reads them in order and ends at --help, before any work.
accepts() { "$@" --help && ! "$@" --no-such-option --help; }

# Succeeds if the output of the command "${@:2}" contains the text $1.
prints() {
  local output
  output=$("${@:2}") || return
  echo "$output" >&2
  [[ $output == *"$1"* ]]
}

# Repeats the command "$@" until it succeeds. The test limits the time.
await() { until "$@" >/dev/null; do sleep 0.1; done; }

# Succeeds if the ISR of orders-0 consists of the brokers 1 and 2.
isr-lacks-3() { cluster why orders 0 --json | grep -E '"isr": ?\[[12], ?[12]\]'; }

# Prints the differences between the first and the last entry about the topic orders.
diff-of-orders() {
  local indexes
  mapfile -t indexes < <(metadata-log dump --topic orders --json | grep -oE '^\{"index": ?[0-9]+' | tr -dc '0-9\n')
  metadata-log diff "${indexes[0]}" "${indexes[-1]}" --json
}

# Succeeds if kafka.sh starts one of Kafka's tools for each name in "$@". A copy of the scripts and a stand-in for java
# spare the download of the tools.
kafka-tools() {
  local copy tool
  copy=$(mktemp -d "$PWD/tools.XXXX")
  mkdir -p "$copy/bin" "$copy/scripts/kafka-tools/target"
  cp "$ROOT"/scripts/*.sh "$copy/scripts"
  touch "$copy/scripts/kafka-tools/target/.fetched"
  printf '#!/bin/sh\necho version \\"17\\" "$@"\n' >"$copy/bin/java"
  chmod +x "$copy/bin/java"
  JAVA_HOME=$copy "$copy/scripts/kafka.sh" --fetch || return
  for tool in "$@"; do
    JAVA_HOME=$copy prints kafka-tools/target/lib "$copy/scripts/kafka.sh" "$tool" --help || return
  done
}

# Runs the command "${@:2}", prints the report $1 that it has written, and returns its status.
with-report() {
  local status=0
  "${@:2}" >&2 || status=$?
  cat "$1"
  return "$status"
}

report-of-drill() {
  with-report session.json "$ROOT/scripts/drill.sh" run "$RELEASED/session.yaml" --report . --data . \
    --cluster-id "$(cluster cluster-id)" --inventory "$PWD/cluster.conf" --cluster-data "$PWD/data"
}

# quickstart.sh would start a cluster of its own, and fetch Kafka's tools.
report-of-quickstart() {
  local program
  program=$(grep -oE 'io\.tidemark\.[a-z.]*QuickstartMain' "$ROOT/scripts/quickstart.sh")
  with-report quickstart.json main "$program" --bootstrap-server "$(cluster bootstrap)" --topic quickstart \
    --seconds 1 --json quickstart.json -- "$ROOT/scripts/cluster.sh" --inventory cluster.conf --data data
}
