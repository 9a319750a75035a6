#!/usr/bin/env bash
# Runs a real Kafka cluster on this machine, three controllers and three brokers as processes, to compare with.
#
# usage: scripts/dev/kafka-cluster.sh [--data DIR] [--port PORT] [--address N=HOST]... [--set [N:]KEY=VALUE]...
#                                     [--brokers N] [--equal] COMMAND
#
#   format [N]        prepares the data directories of all nodes, once, before the first start; or only that of node N,
#                     which has lost its directory
#   up                starts all nodes that are not running and waits until they listen
#   down              stops all nodes (SIGTERM, a controlled shutdown) and waits until they are gone
#   start N           starts one node and waits until it listens
#   acting-controller prints the id of the active controller
#   bootstrap         prints the brokers' addresses, for --bootstrap-server
#
# The brokers 1, 2, 3 listen on PORT (26192), PORT+1, PORT+2; the controllers 101, 102, 103 on PORT+10 and on. DIR
# (default data/kafka) holds the nodes' properties, process ids, logs and data. --set goes to every node's properties
# at format, with N: only to those of node N. --address is where node N listens (127.0.0.1), and has to be given with
# every command, as has --brokers, which runs up to nine brokers in place of three.
#
# Without --equal the nodes have Kafka's defaults: a broker is fenced 9 s after its last heartbeat, and the JVM's
# options are those of Kafka's start scripts. With --equal they have Tidemark's settings: session and heartbeats of
# config/controller.properties; heap, garbage collector and compiler of Tidemark's nodes, with TIDEMARK_BROKER_HEAP_OPTS
# and TIDEMARK_CONTROLLER_HEAP_OPTS. --equal must be given with every command.
#
# Environment: KAFKA_BROKER_HEAP_OPTS (-Xmx1g -Xms1g), KAFKA_CONTROLLER_HEAP_OPTS (-Xmx512m -Xms512m); KAFKA_LAUNCHER, a
# program that receives a node's id and command line, and runs the command.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

BROKERS=(1 2 3)
data=$ROOT/data/kafka
port=26192
settings=()
equal=no
declare -A address=()
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --data) [[ $# -ge 2 ]] || die "$1 needs a value"; data=$2; shift 2 ;;
    --port) [[ $# -ge 2 && $2 =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; port=$2; shift 2 ;;
    --address)
      [[ $# -ge 2 && $2 =~ ^([0-9]+)=(.+)$ ]] || die "$1 needs N=HOST"
      address[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]}
      shift 2
      ;;
    --set) [[ $# -ge 2 && $2 == *=* ]] || die "$1 needs KEY=VALUE"; settings+=("$2"); shift 2 ;;
    --brokers) [[ ${2:-} =~ ^[1-9]$ ]] || die "$1 needs a number from 1 to 9"; mapfile -t BROKERS < <(seq "$2"); shift 2 ;;
    --equal) equal=yes; shift ;;
    -*) die "unknown option $1 (--help explains)" ;;
    *) break ;;
  esac
done
[[ $# -gt 0 ]] || { usage >&2; exit 1; }
IDS=(101 102 103 "${BROKERS[@]}")
command=$1
shift

is_controller() { [[ $1 -gt 100 ]]; }

port_of() {
  if is_controller "$1"; then
    echo $((port + 10 + $1 - 101))
  else
    echo $((port + $1 - 1))
  fi
}

endpoint_of() { echo "${address[$1]:-127.0.0.1}:$(port_of "$1")"; }

properties_of() { echo "$data/config/node-$1.properties"; }
log_directory_of() { echo "$data/logs/node-$1"; }
pid_file_of() { echo "$data/run/node-$1.pid"; }

bootstrap() { for id in "${BROKERS[@]}"; do endpoint_of "$id"; done | paste -sd,; }

write_properties() {
  local id=$1 setting
  mkdir -p "$data/config"
  {
    echo "node.id=$id"
    echo "controller.quorum.voters=101@$(endpoint_of 101),102@$(endpoint_of 102),103@$(endpoint_of 103)"
    echo "controller.listener.names=CONTROLLER"
    echo "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT"
    echo "log.dirs=$data/node-$id"
    if is_controller "$id"; then
      echo "process.roles=controller"
      echo "listeners=CONTROLLER://$(endpoint_of "$id")"
    else
      echo "process.roles=broker"
      echo "listeners=PLAINTEXT://$(endpoint_of "$id")"
    fi
    # Before the other settings, because the last one applies.
    [[ $equal == no ]] || grep -E '^broker\.(session\.timeout|heartbeat\.interval)\.ms=' "$ROOT/config/controller.properties"
    for setting in "${settings[@]}"; do
      setting=${setting#"$id":}
      [[ $setting =~ ^[0-9]+: ]] || echo "$setting"
    done
  } >"$(properties_of "$id")"
}

# Prints the process id of a running node. The file is stale unless the process has the node's properties file on its
# command line.
pid_of() {
  local pid
  [[ -r $(pid_file_of "$1") ]] || return 1
  pid=$(<"$(pid_file_of "$1")")
  tr '\0' '\n' 2>/dev/null <"/proc/$pid/cmdline" | grep -Fxq -- "$(properties_of "$1")" || return 1
  echo "$pid"
}

run_class() {
  "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dlog4j2.configurationFile=$ROOT/scripts/kafka-tools/log4j2.xml" \
    -cp "$CLASS_PATH" "$@"
}

format() {
  local id pids=() pid cluster_id ids=("${IDS[@]}")
  if [[ $# -gt 0 ]]; then
    [[ -r $data/cluster.id ]] || die "the cluster in $data is not formatted"
    cluster_id=$(<"$data/cluster.id")
    ids=("$1")
  else
    cluster_id=$(run_class kafka.tools.StorageTool random-uuid)
  fi
  for id in "${ids[@]}"; do
    # Keeps the properties of a single node, because --set is given only with the first format.
    [[ $# -gt 0 ]] || write_properties "$id"
    # Formats all nodes in parallel.
    run_class kafka.tools.StorageTool format -t "$cluster_id" -c "$(properties_of "$id")" >"$data/config/format-$id.log" 2>&1 &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do
    wait "$pid" || die "formatting failed; see $data/config"
  done
  echo "$cluster_id" >"$data/cluster.id"
}

# Sets OPTIONS to the JVM options of node $1.
node_options() {
  local role=broker heap=${KAFKA_BROKER_HEAP_OPTS:--Xmx1g -Xms1g}
  ! is_controller "$1" || role=controller heap=${KAFKA_CONTROLLER_HEAP_OPTS:--Xmx512m -Xms512m}
  if [[ $equal == yes ]]; then
    memory_options "$role"
    OPTIONS=("${MEMORY_OPTIONS[@]}")
  else
    read -r -a OPTIONS <<<"$heap"
    # As in Kafka's own start scripts.
    OPTIONS+=(-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35
      -XX:+ExplicitGCInvokesConcurrent -XX:MaxInlineLevel=15)
  fi
}

launch() {
  local id=$1
  node_options "$id"
  mkdir -p "$data/run" "$(log_directory_of "$id")"
  nohup setsid ${KAFKA_LAUNCHER:+"$KAFKA_LAUNCHER" "$id"} "$JAVA" "${OPTIONS[@]}" \
    -Djava.awt.headless=true "-Dlog4j2.configurationFile=$ROOT/scripts/kafka-tools/server-log4j2.xml" \
    "-Dkafka.logs.dir=$(log_directory_of "$id")" -cp "$CLASS_PATH" kafka.Kafka "$(properties_of "$id")" \
    </dev/null >"$(log_directory_of "$id")/stdout.log" 2>&1 9>&- &
  echo $! >"$(pid_file_of "$id")"
}

accepts() { port_accepts "${address[$1]:-127.0.0.1}" "$(port_of "$1")"; }

start_nodes() {
  local id started=()
  [[ -r $data/cluster.id ]] || die "the cluster in $data is not formatted"
  for id in "$@"; do
    if ! pid_of "$id" >/dev/null; then
      ! accepts "$id" || die "port $(port_of "$id") is in use by another process"
      launch "$id"
      started+=("$id")
    fi
  done
  for id in "${started[@]}"; do
    wait_for 60 listens_or_dead "$id" || die "node $id does not listen after 60 s; see $(log_directory_of "$id")"
    accepts "$id" || die "node $id did not start; see $(log_directory_of "$id")"
  done
}

listens_or_dead() {
  accepts "$1" || ! kill -0 "$(<"$(pid_file_of "$1")")" 2>/dev/null
}

all_gone() {
  local id
  for id in "${IDS[@]}"; do
    ! pid_of "$id" >/dev/null || return 1
  done
}

# Brokers first: a controlled shutdown needs controllers.
stop_nodes() {
  local id pid
  for id in "${BROKERS[@]}" 101 102 103; do
    if pid=$(pid_of "$id"); then
      kill -TERM "$pid" 2>/dev/null || true
      kill -CONT "$pid" 2>/dev/null || true
      ! [[ $id == "${#BROKERS[@]}" ]] || wait_for 20 brokers_gone || true
    fi
  done
  wait_for 20 all_gone && return
  for id in "${IDS[@]}"; do
    ! pid=$(pid_of "$id") || kill -KILL "$pid" 2>/dev/null || true
  done
  wait_for 10 all_gone || die "cannot kill all nodes"
}

brokers_gone() {
  local id
  for id in "${BROKERS[@]}"; do
    ! pid_of "$id" >/dev/null || return 1
  done
}

mkdir -p "$data"
data=$(cd "$data" && pwd)
require_java
"$ROOT/scripts/kafka.sh" --fetch
CLASS_PATH=$ROOT/scripts/kafka-tools/target/lib/'*'

case $command in
  format) format "$@" ;;
  up) start_nodes "${IDS[@]}" ;;
  down) stop_nodes ;;
  start) [[ $# -eq 1 ]] || die "start needs one node id: ${IDS[*]}"; start_nodes "$1" ;;
  acting-controller)
    "$ROOT/scripts/kafka.sh" metadata-quorum --bootstrap-server "$(bootstrap)" describe --status \
      | awk '$1 == "LeaderId:" { print $2 }'
    ;;
  bootstrap) bootstrap ;;
  *) die "unknown command $command (--help explains)" ;;
esac
