#!/usr/bin/env bash
# Runs a small program with each of Spring Kafka, Kafka Streams, Kafka Connect, MirrorMaker 2 and Flink against a
# cluster, while brokers and the programs are killed, and checks every record from end to end.
#
# usage: scripts/dev/ecosystem.sh [--flink] [--only PROGRAM]... [--out FILE] [--inventory FILE] [--keep DIR]
#
#   --flink           runs Flink too, which is left out by default
#   --only PROGRAM    spring, spring-transactions, streams, streams-group, connect, mirror, flink or registry; may be
#                     repeated. The last one runs Apicurio Registry, and needs npm
#   --out FILE        runs all programs and writes the table of results to FILE (docs/internals/libraries.md is made so)
#   --inventory FILE  another cluster than config/local-3x3.conf; it is started in a temporary directory and removed
#   --keep DIR        where logs go (default: target/ecosystem)
#
# The exit status is 0 only if every promise held. The libraries are fetched with Maven on first use.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

HERE=$ROOT/scripts/dev/ecosystem
PROGRAMS=(spring spring-transactions streams streams-group connect mirror flink registry)
only=()
flink=
out=
inventory=$ROOT/config/local-3x3.conf
keep=$ROOT/target/ecosystem
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --flink) flink=yes; shift ;;
    --only)
      [[ $# -ge 2 && " ${PROGRAMS[*]} " == *" $2 "* ]] || die "$1 needs one of: ${PROGRAMS[*]}"
      only+=("$2")
      shift 2
      ;;
    --out) [[ $# -ge 2 ]] || die "$1 needs a value"; out=$2; shift 2 ;;
    --inventory) [[ $# -ge 2 ]] || die "$1 needs a value"; inventory=$2; shift 2 ;;
    --keep) [[ $# -ge 2 ]] || die "$1 needs a value"; keep=$2; shift 2 ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
[[ -z $out || ${#only[@]} -eq 0 ]] || die "--out runs all programs, and excludes --only"
[[ ${#only[@]} -gt 0 ]] || only=(spring spring-transactions streams streams-group connect mirror)
runs() { [[ " ${only[*]} " == *" $1 "* ]]; }
[[ -z $flink$out ]] || runs flink || only+=(flink)
[[ -z $out ]] || only+=(registry)

title_of() {
  case $1 in
    spring*) echo "Spring Kafka $(version_of spring-kafka)" ;;
    streams) echo "Kafka Streams $(version_of kafka)" ;;
    streams-group) echo "Kafka Streams $(version_of kafka streams), streams group" ;;
    connect) echo "Kafka Connect $(version_of kafka)" ;;
    mirror) echo "MirrorMaker 2, $(version_of kafka)" ;;
    registry) echo "Apicurio Registry $(version_of apicurio registry)" ;;
    flink) echo "Flink $(version_of flink flink), connector $(version_of connector flink)" ;;
  esac
}

# Prints the version of the library $1 in the pom of the folder $2, by default the main one.
version_of() { sed -n "s/.*<$1\.version>\(.*\)<\/$1\.version>.*/\1/p" "$HERE/${2:-.}/pom.xml"; }

require_maven
require_class_path
export TIDEMARK_BUILT=yes
# The brokers are restarted all the time: the optimizing compiler would only take processors from the programs.
export TIDEMARK_JVM_OPTS=${TIDEMARK_JVM_OPTS:--XX:TieredStopAtLevel=1}
fetch_libraries "$HERE" "the libraries"
if runs flink; then fetch_libraries "$HERE/flink" Flink; fi
if runs streams-group; then fetch_libraries "$HERE/streams" "Kafka Streams"; fi

mkdir -p "$keep"
work=$(mktemp -d "${TMPDIR:-/tmp}/tidemark-ecosystem.XXXXXX")
if runs registry; then
  fetch_libraries "$HERE/registry" "Apicurio Registry"
  export REGISTRY_HOME=$HERE/registry REGISTRY_URL=http://127.0.0.1:$((18000 + RANDOM % 900))/apis/ccompat/v7
  printf '\nset broker schema.registry.url=%s\n' "$REGISTRY_URL" | cat "$inventory" - >"$work/registry.conf"
  inventory=$work/registry.conf
fi
cluster=("$ROOT/scripts/cluster.sh" --inventory "$inventory" --data "$work/cluster")
other=

# shellcheck disable=SC2317 # called by the trap
finish() {
  local status=$?
  trap - EXIT INT TERM
  [[ -z $other ]] || kill "$other" 2>/dev/null || true
  "${cluster[@]}" down >"$keep/down.log" 2>&1 || status=1
  if [[ $status -ne 0 ]]; then
    rm -rf "$keep/nodes" "$keep/second"
    cp -r "$work/cluster/logs" "$keep/nodes" 2>/dev/null || true
    cp -r "$work/other/logs" "$keep/second" 2>/dev/null || true
  fi
  [[ -z $other ]] || wait "$other" 2>/dev/null || true
  rm -rf "$work"
  exit "$status"
}
trap finish EXIT
trap 'exit 130' INT TERM

# Compiles the programs of the folder $1, and the shared classes that they use, into the folder $2.
compile() {
  "$(dirname "$(readlink -f "$JAVA")")/javac" -Xlint:all,-classfile,-path -Werror -proc:none -d "$2" \
    -cp "$1/target/lib/*" -sourcepath "$HERE/src" "$1"/src/io/tidemark/ecosystem/*.java \
    || die "the programs do not compile"
}
compile "$HERE" "$work/classes"
cp -r "$HERE"/services/* "$work/classes"
if runs flink; then compile "$HERE/flink" "$work/flink-classes"; fi

"${cluster[@]}" format >"$keep/up.log"
"${cluster[@]}" up >>"$keep/up.log"
bootstrap=$("${cluster[@]}" bootstrap)

# MirrorMaker copies from a second cluster, of one node.
port=$((20000 + RANDOM % 9000))
if runs mirror; then
  "$ROOT/scripts/tidemark.sh" standalone --data "$work/other" --port "$port" >"$keep/other.log" 2>&1 &
  other=$!
  wait_for 120 grep -q "^TIDEMARK READY" "$keep/other.log" || die "the second cluster did not start; see $keep/other.log"
fi

rows=()
failed=()
started=$SECONDS
for program in "${only[@]}"; do
  before=$SECONDS
  echo "$(title_of "$program")"
  mkdir "$work/$program"
  main=(-cp "$work/classes:$HERE/target/lib/*" io.tidemark.ecosystem.Ecosystem)
  [[ $program != streams-group ]] || main[1]="$work/classes:$HERE/streams/target/lib/*"
  [[ $program != flink ]] || main=(-cp "$work/flink-classes:$HERE/flink/target/lib/*" io.tidemark.ecosystem.Flink)
  if ! "$JAVA" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dlog4j2.configurationFile=$HERE/log4j2.xml" \
    "${main[@]}" "$program" "$work/$program.tsv" \
    "$work/$program" "$bootstrap" "127.0.0.1:$port" "${cluster[@]}" 2>"$keep/$program.log"; then
    failed+=("$program")
    cp "$work/$program"/*.log "$keep/" 2>/dev/null || true
    # CI keeps only this output.
    grep -h -A 3 ' ERROR ' "$work/$program"/*.log 2>/dev/null | tail -n 20 | cut -c 1-300 >&2 || true
  fi
  echo "  $((SECONDS - before)) s"
  while IFS=$'\t' read -r promise measured; do
    rows+=("| $(title_of "$program") | $promise | $measured |")
  done <"$work/$program.tsv"
done

table() {
  cat <<END
# Libraries on top of Kafka's clients, against Tidemark

Made by \`scripts/dev/ecosystem.sh --out docs/internals/libraries.md\`. Each library runs unmodified in a small program
(\`scripts/dev/ecosystem\`) whose input grows by 1,000 records a second, against three brokers and topics with three
replicas. Every record carries a number, so that one that is lost, repeated or out of order is noticed. "Again" counts
repetitions where at-least-once allows them. Exactly-once output is read with \`read_committed\`; such a run also fails
if a transaction stays open, or if no record was aborted. CI runs all programs but Flink's, in turn.

| library | promise | measured |
| --- | --- | --- |
END
  printf '%s\n' "${rows[@]}"
  cat <<'END'

## Settings and faults

A killed broker is started again when another one has taken over.

| library | settings for exactly-once | faults of the brokers | faults of the program |
| --- | --- | --- | --- |
| Spring Kafka | none | a leader is killed, the group coordinator paused | the listener throws; a restart |
| Spring Kafka, transactions | a `KafkaTransactionManager` in the container | the transaction coordinator is killed | the listener throws after it has written |
| Kafka Streams | `processing.guarantee=exactly_once_v2` | a leader, a transaction coordinator and the group coordinator are killed | one instance shuts down, the other one is killed in a transaction |
| Kafka Connect | `exactly.once.source.support=enabled`; for sinks `consumer.isolation.level=read_committed` | a leader and the transaction coordinator are killed, the group coordinator is paused | the worker is killed in a transaction; a restart |
| MirrorMaker 2 | `target.exactly.once.source.support=enabled`, `dedicated.mode.enable.internal.rest=true`, `source.consumer.isolation.level=read_committed` | in the target, the transaction coordinator and a leader are killed; the source is a single node | MirrorMaker is killed in a transaction |
| Flink | `DeliveryGuarantee.EXACTLY_ONCE`, and a `transaction.timeout.ms` of at most `transaction.max.timeout.ms` (15 minutes) | the coordinator of a checkpoint's open transaction and a leader are killed | the job fails twice and recovers from a checkpoint |

When Flink recovers, it commits the transactions of its checkpoint again, with the old protocol. One that was already
committed has a higher epoch by then, so the answer is `PRODUCER_FENCED` (T2.12). Flink logs an error that warns of data
loss, and goes on; no record was lost in this run.
END
}

[[ ${#failed[@]} -eq 0 ]] || die "failed: ${failed[*]}; logs are in $keep"
echo "every promise held, in $((SECONDS - started)) s"
if [[ -n $out ]]; then
  table >"$out.tmp"
  mv "$out.tmp" "$out"
fi
