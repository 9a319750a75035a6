# Functions for the steps in calls.txt, session.txt and commands.txt; to be sourced. ROOT is the root of the sources.
# shellcheck shell=bash

# The tools give a controller a few seconds, and on a busy machine they spend those on their own start. Such a report
# lacks the fields of the cluster, so this asks up to three times for one that has reached the running controller.
cluster() {
  local output status
  for _ in 1 2 3; do
    status=0
    output=$("$ROOT/scripts/cluster.sh" --inventory cluster.conf --data data "$@") || status=$?
    [[ -e data/run/node-101.pid && $output == *"does not answer: no answer within"* ]] || break
  done
  echo "$output"
  return "$status"
}

metadata-log() { "$ROOT/scripts/metadata-log.sh" --inventory cluster.conf --data data "$@"; }
log() { "$ROOT/scripts/log.sh" --inventory cluster.conf --data data "$@"; }
tidemark() { "$ROOT/scripts/tidemark" "$@" --inventory cluster.conf --data data; }

# Prints the id of the only deleted topic.
id-of-deleted() { tidemark topic deleted --json | grep -oE '"id": ?"[^"]*' | cut -d '"' -f 4; }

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

# Prints the names that the sources put into maps, which become JSON objects. Those of StateText label text.
fields-in-sources() {
  grep -rhzoE --include='*.java' --exclude=StateText.java '\.put\([[:space:]]*"[a-z][A-Za-z0-9_]*",' \
    "$ROOT"/*/src/main | tr -d '\n' | tr '\0' '\n' | cut -d '"' -f 2 | LC_ALL=C sort -u
}

# Writes the program $1, whose body is $2.
stand-in() { printf '#!/usr/bin/env bash\n%s\n' "$2" >"$1" && chmod +x "$1"; }

# Enters a new copy of the scripts, in ./scripts. Java and Maven only print their arguments there, so nothing is built,
# downloaded or started.
copy() {
  cd "$(mktemp -d "$PWD/copy.XXXX")" || exit
  mkdir -p bin config scripts/kafka-tools/target
  cp "$ROOT"/scripts/*.sh scripts
  cp "$ROOT"/scripts/kafka-tools/pom.xml scripts/kafka-tools
  touch scripts/kafka-tools/target/.fetched
  stand-in bin/java 'echo version \"25\" "$@"'
  stand-in bin/javac :
  stand-in bin/mvn 'echo mvn "$@"'
  export JAVA_HOME=$PWD PATH=$PWD/bin:$PATH
}

# Succeeds if kafka.sh starts one of Kafka's tools for each name in "$@".
kafka-tools() {
  local tool
  copy
  scripts/kafka.sh --fetch || return
  for tool in "$@"; do
    prints kafka-tools/target/lib scripts/kafka.sh "$tool" --help || return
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

# Reduces the cluster to one broker with a store for the cold tier, and writes the inventory of a twin.
one-broker-with-a-twin() {
  local settings=('set broker '{offsets.topic,transaction.state.log}.{replication.factor=1,num.partitions=1}
    'set broker transaction.state.log.min.isr=1')
  mkdir store
  { grep -E '^(102|2) ' idle.conf && printf '%s\n' "${settings[@]}"; } >twin.conf
  settings+=("set broker remote.log.storage.url=file://$PWD/store"
    'set broker '{log.retention.check,remote.log.manager.task}.interval.ms=200)
  { grep -E '^(101|1) ' idle.conf && printf '%s\n' "${settings[@]}"; } >cluster.conf
}

twin-cluster() { "$ROOT/scripts/cluster.sh" --inventory twin.conf --data twin "$@"; }
twin() { "$ROOT/scripts/tidemark" "$@" --inventory twin.conf --data twin; }
