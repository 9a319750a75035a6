#!/usr/bin/env bash
# Runs one node from one file, as Kafka's scripts do: a broker, a controller, or both in one process.
#
# usage: scripts/tidemark.sh standalone [--data DIR] [--port P] [--config FILE]
#        scripts/tidemark.sh random-uuid
#        scripts/tidemark.sh format -t CLUSTER_ID -c FILE [OPTIONS]
#        scripts/tidemark.sh start [-daemon] FILE [--override KEY=VALUE ...]
#
# standalone formats a directory if it does not exist and starts a node with both roles in it (default data/standalone).
#   Clients connect to 127.0.0.1:P (default 9092); the controller uses port P+1, health and metrics port P+1000
#   (docs/operating/monitoring.md). Topics have one replica. Its log is DIR/logs/node.log. FILE is used instead of
#   config/standalone.properties; its directory and its ports are replaced as above.
#
# random-uuid, format and start take the place of Kafka's kafka-storage.sh and kafka-server-start.sh, and take their
#   options and node files (docs/kafka/migration.md). "format --help" explains its options. The node's own log is in LOG_DIR.
#
# A node stays in the foreground, but for -daemon; Ctrl-C or SIGTERM stops it.
#
# Environment: JAVA_HOME, LOG_DIR (default logs, in the installation), TIDEMARK_HEAP_OPTS (default -Xmx512m),
# TIDEMARK_JVM_OPTS, TIDEMARK_CLASSPATH.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"

format() {
  "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$CLASS_PATH" io.tidemark.node.FormatMain "$@"
}

# Runs the class $1 with the file $2 in place of this script. Its role is $3, its log goes to $4, what it unpacks to $5.
run_node() {
  jvm_options "$3" "$4"
  node_java "$5"
  exec "${NODE_JAVA[@]}" "${JVM_OPTIONS[@]}" -cp "$CLASS_PATH" "$1" "$2"
}

standalone() {
  local data=$ROOT/data/standalone port=9092 config=$ROOT/config/standalone.properties taken properties node
  while [[ $# -gt 0 ]]; do
    case $1 in
      -h | --help) usage; exit 0 ;;
      --data) [[ $# -ge 2 ]] || die "$1 needs a value"; data=$2; shift 2 ;;
      --port) [[ $# -ge 2 ]] || die "$1 needs a value"; port=$2; shift 2 ;;
      --config) [[ $# -ge 2 ]] || die "$1 needs a value"; config=$2; shift 2 ;;
      *) die "unknown argument $1 (--help explains)" ;;
    esac
  done
  [[ $port =~ ^[0-9]+$ && $port -gt 0 && $port -le 64535 ]] || die "the port must be a number from 1 to 64535"
  [[ -r $config ]] || die "cannot read $config"
  require_java
  require_class_path
  for taken in "$port" "$((port + 1))"; do
    ! port_accepts 127.0.0.1 "$taken" \
      || die "port $taken is in use by another process: stop it" \
        "(ss -ltnp 'sport = :$taken' shows it), or choose another with --port"
  done
  make_room "$data/node" "$data/tmp"
  data=$(cd "$data" && pwd)
  properties=$data/node.properties
  node=$(sed -n 's/^node\.id=//p' "$config")
  {
    grep -v -E '^(log\.dirs?|metadata\.log\.dir|listeners|advertised\.listeners|controller\.quorum\.voters)=' "$config" \
      || true
    echo "log.dirs=$data/node"
    echo "listeners=PLAINTEXT://127.0.0.1:$port"
    echo "controller.quorum.voters=${node:-1}@127.0.0.1:$((port + 1))"
  } >"$properties.tmp"
  mv "$properties.tmp" "$properties"
  if [[ ! -e $data/node/meta.properties ]]; then
    # A directory that was there and is gone is lost data, not a new node.
    [[ ! -e $data/formatted ]] || die "$data/node has lost its meta.properties; to start with no data, remove $data"
    format format --config "$properties" --cluster-id "$(format random-uuid)"
  fi
  touch "$data/formatted"
  run_node io.tidemark.broker.app.StandaloneMain "$properties" broker "$data/logs" "$data/tmp"
}

start() {
  local daemon=no file='' overrides=() logs=${LOG_DIR:-$ROOT/logs} role=broker
  while [[ $# -gt 0 ]]; do
    case $1 in
      -h | --help) usage; exit 0 ;;
      -daemon) daemon=yes; shift ;;
      --override)
        [[ ${2:-} == *=* ]] || die "--override needs KEY=VALUE"
        overrides+=("$2")
        shift 2
        ;;
      -*) die "unknown argument $1 (--help explains)" ;;
      *) [[ -z $file ]] || die "a node has one file, and $file was given before $1"; file=$1; shift ;;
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
    (umask 077 && { cat "$file"; printf '\n'; printf '%s\n' "${overrides[@]}"; } >"$logs/tmp/node-$$.properties")
    file=$logs/tmp/node-$$.properties
  fi
  # Only for the memory that the process gets.
  ! grep -qE '^[[:space:]]*process\.roles[[:space:]]*[=:][[:space:]]*controller[[:space:]]*$' "$file" || role=controller
  mkdir -p "$logs/tmp"
  if [[ $daemon == yes ]]; then
    run_node io.tidemark.broker.app.NodeMain "$file" "$role" "$logs" "$logs/tmp" >"$logs/stdout.log" 2>&1 </dev/null &
    echo "started process $!; its output is in $logs/stdout.log"
    return
  fi
  run_node io.tidemark.broker.app.NodeMain "$file" "$role" "$logs" "$logs/tmp"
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
