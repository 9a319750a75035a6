#!/usr/bin/env bash
# Demonstrates a failover: a replicated topic, a killed leader, and no lost record.
#
# usage: scripts/quickstart.sh [--keep] [--json FILE] [--rate N] [--inventory FILE]
#
# Builds what is missing, starts three controllers and three brokers as processes on this machine, creates a topic
# (3 replicas, min.insync.replicas 2) with Kafka's own tool, writes with an unmodified Kafka producer (acks=all,
# idempotent), kills the partition's leader with kill -9 in the middle, reads everything back with an unmodified
# consumer, starts the killed broker again and waits until all replicas are in sync. The exit status is the verdict.
#
#   --keep            leave the cluster running, where tidemark cluster and tidemark metadata find it, and print how to use it
#   --json FILE       write the figures to FILE as well
#   --rate N          records a second (default 500)
#   --inventory FILE  use this inventory (default TIDEMARK_INVENTORY, and if that is not set config/local-3x3.conf)
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

keep=no
rate=500
inventory=${TIDEMARK_INVENTORY:-$ROOT/config/local-3x3.conf}
of_cluster=
report=()
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --keep) keep=yes; shift ;;
    --json) [[ $# -ge 2 ]] || die "$1 needs a value"; report=(--json "$2"); shift 2 ;;
    --rate) [[ $# -ge 2 && $2 =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; rate=$2; shift 2 ;;
    --inventory) [[ $# -ge 2 ]] || die "$1 needs a value"; inventory=$2; of_cluster=" --inventory $(printf %q "$2")"; shift 2 ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done

if [[ $keep == yes ]]; then
  data=$(default_data_of "$inventory")
  # Commands that look for a cluster leave logs even if there is none.
  [[ -z $(find "$data" -mindepth 1 -maxdepth 1 ! -name logs -print -quit 2>/dev/null) ]] \
    || die "$data already holds a cluster: $(command_for cluster.sh)$of_cluster up starts it; for a new one, stop it (down)" \
      "and remove that folder"
fi
require_java
require_class_path
"$BIN/kafka.sh" --fetch
[[ $keep == yes ]] || data=$(mktemp -d "${TMPDIR:-/tmp}/tidemark-quickstart.XXXXXX")
cluster=("$BIN/cluster.sh" --inventory "$inventory" --data "$data")
topic=quickstart
up=no

# shellcheck disable=SC2317 # called by the trap
# Runs after Ctrl-C, too. Stops all processes, and deletes the data unless it may show why something failed.
finish() {
  local status=$? interrupted=no
  [[ $status -ne 130 ]] || interrupted=yes
  trap - EXIT INT TERM
  if [[ $keep == yes && $status -eq 0 ]]; then
    exit 0
  fi
  if [[ $up == yes ]]; then
    "${cluster[@]}" down || status=1
  fi
  if [[ $status -eq 0 || $interrupted == yes ]]; then
    rm -rf "$data"
  else
    echo "the nodes' logs are in $data/logs" >&2
  fi
  exit "$status"
}
trap finish EXIT
trap 'exit 130' INT TERM

started=$SECONDS
cluster_line "$inventory" "$data"
# The commands of this script need not repeat the line.
export TIDEMARK_NAMED=yes
echo "== three controllers and three brokers"
"${cluster[@]}" format
up=yes
"${cluster[@]}" up
bootstrap=$("${cluster[@]}" bootstrap)

echo "== a topic with 3 replicas, min.insync.replicas 2"
"$BIN/kafka.sh" topics --bootstrap-server "$bootstrap" --create --topic "$topic" \
  --partitions 1 --replication-factor 3 --config min.insync.replicas=2

echo "== write, kill the leader, read back, restart"
status=0
jvm_options broker "$data/logs/quickstart"
"$JAVA" "${JVM_OPTIONS[@]}" -cp "$CLASS_PATH" io.tidemark.drill.QuickstartMain \
  --bootstrap-server "$bootstrap" --topic "$topic" --rate "$rate" "${report[@]}" -- "${cluster[@]}" || status=$?
echo "== done in $((SECONDS - started)) s"

if [[ $keep == yes && $status -eq 0 ]]; then
  cat <<END

The cluster is still running. Its console shows this failover under History:
  $("${cluster[@]}" console --no-tunnel 2>&1)
To use it:
  $(command_for kafka.sh) topics --bootstrap-server $bootstrap --describe
  $(command_for kafka.sh) console-consumer --bootstrap-server $bootstrap --topic $topic --partition 0 --offset earliest \\
      --max-messages 5 --formatter-property print.offset=true
  $(command_for kafka.sh) producer-perf-test --bootstrap-server $bootstrap --topic $topic --num-records 100000 \\
      --record-size 1000 --throughput -1 --command-property acks=all
  $(command_for tidemark.sh) metadata$of_cluster why $topic 0
  $(command_for cluster.sh)$of_cluster status
  $(command_for cluster.sh)$of_cluster kill 1
  $(command_for cluster.sh)$of_cluster start 1      # also pause 1, resume 1, logs 1
To end it:
  $(command_for cluster.sh)$of_cluster down && rm -r $(printf %q "$data")
END
fi
exit "$status"
