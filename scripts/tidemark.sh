#!/usr/bin/env bash
# Runs one node from one file, as Kafka's scripts do: a broker, a controller, or both in one process.
#
# usage: scripts/tidemark.sh standalone [--data DIR] [--port P] [--config FILE]
#        scripts/tidemark.sh random-uuid
#        scripts/tidemark.sh format -t CLUSTER_ID -c FILE [OPTIONS]
#        scripts/tidemark.sh start [-daemon] FILE [--override KEY=VALUE ...]
#        scripts/tidemark.sh start --from-env
#
# standalone formats a directory if it does not exist and starts a node with both roles in it. DIR is by default
#   ~/.local/state/tidemark/data/standalone.
#   Clients connect to 127.0.0.1:P (default 9092); the controller uses port P+1, health and metrics port P+1000
#   (docs/operating/monitoring.md). Topics have one replica. Its log is DIR/logs/node.log. FILE is used instead of
#   config/standalone.properties; its directory and its ports are replaced as above.
#
# random-uuid, format and start take the place of Kafka's kafka-storage.sh and kafka-server-start.sh, and take their
#   options and node files (docs/kafka/migration.md). "format --help" explains its options. The node's own log is in LOG_DIR.
#
# start --from-env takes the node's settings from the variables of Kafka's image, formats a blank directory, and logs to
#   the standard output (docs/operating/containers.md). Its heap is a quarter of the container's limit, if there is one.
#
# A node stays in the foreground, but for -daemon; Ctrl-C or SIGTERM stops it.
#
# Environment: JAVA_HOME, LOG_DIR (default logs, in the installation), TIDEMARK_HEAP_OPTS (default -Xmx512m),
# TIDEMARK_JVM_OPTS, TIDEMARK_CLASSPATH, TIDEMARK_TMP (default LOG_DIR/tmp), and the variables of Kafka's scripts, such as
# KAFKA_HEAP_OPTS, KAFKA_OPTS and JMX_PORT (docs/kafka/migration.md#variables).
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"
# shellcheck source-path=SCRIPTDIR source=kafka-variables.sh
source "$(dirname "$0")/kafka-variables.sh"

# Other users of the machine must not read what a node writes. Java cannot set this.
umask o=

LOG_OPTION=

format() {
  archive_options broker
  "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${ARCHIVE_OPTIONS[@]}" -cp "$CLASS_PATH${CLASSPATH:+:$CLASSPATH}" \
    io.tidemark.node.FormatMain "$@"
}

# Sets NODE to the command that runs a class of a node. Its role is $1, its log goes to $2, what it unpacks to $3. Further
# arguments are options of Java, which those of the variables override.
node_command() {
  read_kafka_variables "$1" "$2"
  jvm_options "$1" "$2" "$LOG_OPTION"
  node_java "$3"
  NODE=("${NODE_JAVA[@]}" "${@:4}" "${JVM_OPTIONS[@]}" -cp "$CLASS_PATH")
}

# Prints the role of the node with the file $1, only for the memory that its process gets.
role_in() {
  if LC_ALL=C grep -qsE '^[^[:alnum:]#!]*process\.roles[[:space:]=:]+controller[[:space:]]*$' "$1"; then
    echo controller
  else
    echo broker
  fi
}

start_from_env() {
  local logs=${LOG_DIR:-$STATE/logs} role
  role=${KAFKA_PROCESS_ROLES:-${KAFKA_CFG_PROCESS_ROLES:-$(role_in /mnt/shared/config/server.properties)}}
  [[ $role == controller ]] || role=broker
  require_java
  require_class_path
  # Only this node uses the folder, and a killed one has left its native libraries there.
  rm -rf "$logs/tmp/from-env"
  mkdir -p "$logs/tmp/from-env"
  LOG_OPTION=-Dlog4j2.configurationFile=$ROOT/config/log4j2-console.xml
  [[ ! -e /mnt/shared/config/log4j.properties ]] || LOG_OPTION=-Dlog4j.configuration=file:/mnt/shared/config/log4j.properties
  [[ ! -e /mnt/shared/config/log4j2.yaml ]] || LOG_OPTION=-Dlog4j2.configurationFile=/mnt/shared/config/log4j2.yaml
  CONTAINER_HEAP=$(container_heap /)
  node_command "$role" "$logs" "$logs/tmp/from-env"
  exec "${NODE[@]}" io.tidemark.server.ContainerMain "$ROOT/config/standalone.properties" \
    "$logs/node.properties"
}

standalone() {
  local data port=9092 config=$ROOT/config/standalone.properties taken
  data=$(default_data_of standalone)
  while [[ $# -gt 0 ]]; do
    case $1 in
      -h | --help) usage; exit 0 ;;
      --data) [[ $# -ge 2 ]] || die "$1 needs a value"; data=$(at_home "$2"); shift 2 ;;
      --port) [[ $# -ge 2 ]] || die "$1 needs a value"; port=$2; shift 2 ;;
      --config) [[ $# -ge 2 ]] || die "$1 needs a value"; config=$(at_home "$2"); shift 2 ;;
      *) die "unknown argument $1 (--help explains)" ;;
    esac
  done
  [[ $port =~ ^[0-9]+$ && $port -gt 0 && $port -le 64535 ]] || die "the port must be a number from 1 to 64535"
  [[ -r $config ]] || die "cannot read $config"
  require_java
  require_class_path
  for taken in "$port" "$((port + 1))"; do
    ! port_is_taken 127.0.0.1 "$taken" \
      || die "port $taken is in use by another process: stop it" \
        "(ss -ltnp 'sport = :$taken' shows it), or choose another with --port"
  done
  make_room "$data/node" "$data/tmp"
  data=$(cd "$data" && pwd)
  quick_start_options
  node_command broker "$data/logs" "$data/tmp" "${QUICK_START[@]}"
  exec "${NODE[@]}" io.tidemark.server.DevelopmentMain "$config" "$port" "$data/node.properties"
}

# Below this comment a node lets a line turn off what an earlier one asks for (io.tidemark.config.CancelledSafeguards).
OVERRIDES='# The lines below come from --override.'

start() {
  local daemon=no file='' overrides=() logs=${LOG_DIR:-$STATE/logs}
  [[ $* != --from-env ]] || start_from_env
  while [[ $# -gt 0 ]]; do
    case $1 in
      -h | --help) usage; exit 0 ;;
      --from-env) die "--from-env takes no other argument; set KAFKA_A_B for a key a.b" ;;
      -daemon) daemon=yes; shift ;;
      --override)
        [[ ${2:-} == *=* ]] || die "--override needs KEY=VALUE"
        overrides+=("$2")
        shift 2
        ;;
      -*) die "unknown argument $1 (--help explains)" ;;
      *) [[ -z $file ]] || die "a node has one file, and $file was given before $1"; file=$(at_home "$1"); shift ;;
    esac
  done
  [[ -n $file ]] || die "start needs the node's file (--help explains)"
  [[ -r $file ]] || die "cannot read $file"
  require_java
  require_class_path
  mkdir -p "$logs"
  logs=$(cd "$logs" && pwd)
  if [[ ${#overrides[@]} -gt 0 ]]; then
    # A file of its own for each process, which nobody else reads: it may have passwords.
    mkdir -p "$logs/tmp"
    (umask 077 && { cat "$file"; printf '%s\n' '' '' "$OVERRIDES" "${overrides[@]}"; } >"$logs/tmp/node-$$.properties")
    file=$logs/tmp/node-$$.properties
  fi
  mkdir -p "${TIDEMARK_TMP:-$logs/tmp}"
  node_command "$(role_in "$file")" "$logs" "${TIDEMARK_TMP:-$logs/tmp}"
  if [[ $daemon == yes ]]; then
    "${NODE[@]}" io.tidemark.server.NodeMain "$file" >"$logs/stdout.log" 2>&1 </dev/null &
    echo "started process $!; its output is in $logs/stdout.log"
    return
  fi
  exec "${NODE[@]}" io.tidemark.server.NodeMain "$file"
}

command=${1:-}
[[ $# -eq 0 ]] || shift
case $command in
  standalone | start) "$command" "$@" ;;
  format | random-uuid) require_java; require_class_path; format "$command" "$@" ;;
  -h | --help) usage ;;
  "") usage >&2; exit 1 ;;
  *) die "unknown command $command$(did_you_mean "$command" standalone start format random-uuid) (--help explains)" ;;
esac
