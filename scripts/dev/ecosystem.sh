#!/usr/bin/env bash
# Runs a small program with each of Spring Kafka, Kafka Streams, Kafka Connect and MirrorMaker 2 against a cluster, while one
# broker is killed and another one paused, and checks every record from end to end.
#
# usage: scripts/dev/ecosystem.sh [--only PROGRAM]... [--out FILE] [--inventory FILE] [--keep DIR]
#
#   --only PROGRAM    spring, streams, connect or mirror; may be given more than once
#   --out FILE        writes the table of results to FILE (docs/ECOSYSTEM.md is made so)
#   --inventory FILE  another cluster than config/local-3x3.conf; it is started in a temporary directory and removed
#   --keep DIR        where logs go (default: target/ecosystem)
#
# The exit status is 0 only if every promise held. The libraries are fetched with Maven on first use.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

HERE=$ROOT/scripts/dev/ecosystem
PROGRAMS=(spring streams connect mirror)
only=()
out=
inventory=$ROOT/config/local-3x3.conf
keep=$ROOT/target/ecosystem
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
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
[[ ${#only[@]} -gt 0 ]] || only=("${PROGRAMS[@]}")
[[ -z $out || ${#only[@]} -eq ${#PROGRAMS[@]} ]] || die "--out needs all programs, and not --only"

title_of() {
  case $1 in
    spring) echo "Spring Kafka $(version_of spring-kafka)" ;;
    streams) echo "Kafka Streams $(version_of kafka)" ;;
    connect) echo "Kafka Connect $(version_of kafka)" ;;
    mirror) echo "MirrorMaker 2, $(version_of kafka)" ;;
  esac
}

version_of() { sed -n "s/.*<$1\.version>\(.*\)<\/$1\.version>.*/\1/p" "$HERE/pom.xml"; }

require_maven
require_class_path
export TIDEMARK_BUILT=yes
fetch_libraries "$HERE" "the libraries"

mkdir -p "$keep"
work=$(mktemp -d "${TMPDIR:-/tmp}/tidemark-ecosystem.XXXXXX")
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

mkdir "$work/classes"
cp -r "$HERE"/services/* "$work/classes"
"$(dirname "$(readlink -f "$JAVA")")/javac" -Xlint:all,-classfile -Werror -proc:none -d "$work/classes" -cp "$HERE/target/lib/*" \
  "$HERE"/src/io/tidemark/ecosystem/*.java || die "the programs do not compile"

"${cluster[@]}" format >"$keep/up.log"
"${cluster[@]}" up >>"$keep/up.log"
bootstrap=$("${cluster[@]}" bootstrap)

# MirrorMaker copies to a second cluster, of one node.
port=$((20000 + RANDOM % 9000))
if [[ " ${only[*]} " == *" mirror "* ]]; then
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
  if ! "$JAVA" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dlog4j2.configurationFile=$HERE/log4j2.xml" \
    -cp "$work/classes:$HERE/target/lib/*" io.tidemark.ecosystem.Ecosystem "$program" "$work/$program.tsv" \
    "$work/$program" "$bootstrap" "127.0.0.1:$port" "${cluster[@]}" 2>"$keep/$program.log"; then
    failed+=("$program")
    cp "$work/$program"/*.log "$keep/" 2>/dev/null || true
  fi
  echo "  $((SECONDS - before)) s"
  while IFS=$'\t' read -r promise measured; do
    rows+=("| $(title_of "$program") | $promise | $measured |")
  done <"$work/$program.tsv"
done

table() {
  cat <<END
# Libraries on top of Kafka's clients, against Tidemark

Made by \`scripts/dev/ecosystem.sh --out docs/ECOSYSTEM.md\`. Each library runs in a small program (\`scripts/dev/ecosystem/src\`) that
writes 1,000 records a second to a topic with three replicas. Meanwhile the broker that leads the topic's first partition is
killed and started again, and the one that coordinates the library's group is paused until another one does. Every record
carries a number, so that one that is lost or out of order is noticed. "Again" counts repetitions, which at-least-once allows.

Streams runs with \`exactly_once_v2\` and has more faults: a leader, a transaction coordinator and the group coordinator
are killed, one instance shuts down, and the other one is killed in a transaction. Its output is read with
\`read_committed\`. The other libraries run at least once.

| library | promise | measured |
| --- | --- | --- |
END
  printf '%s\n' "${rows[@]}"
}

[[ ${#failed[@]} -eq 0 ]] || die "failed: ${failed[*]}; logs are in $keep"
echo "every promise held, in $((SECONDS - started)) s"
if [[ -n $out ]]; then
  table >"$out.tmp"
  mv "$out.tmp" "$out"
fi
