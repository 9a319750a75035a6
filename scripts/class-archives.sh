#!/usr/bin/env bash
# Records the classes that nodes and commands load in archives, which later starts map into memory.
#
# usage: scripts/class-archives.sh [--missing] [broker] [controller] [cli]
#
#   --missing   only the archives that do not exist yet
#
# A node spends most of its start on loading classes. An archive comes from a short run of a node on this machine, and
# fits only this Java and these jars in their present folder. Nodes also run without archives, but start more slowly and
# need more memory. The build, "tidemark cluster deploy", the .deb and the image run this script, and so does the first
# command on a terminal in a tarball that you unpacked by hand. If no archive can be made for a role, the script prints
# that and does not fail.
#
# Environment: JAVA_HOME, TMPDIR.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

missing=no
roles=()
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --missing) missing=yes; shift ;;
    broker | controller | cli) roles+=("$1"); shift ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
[[ ${#roles[@]} -gt 0 ]] || roles=(broker controller cli)
require_java
require_class_path
[[ -n ${CLASS_ARCHIVES:-} ]] || die "TIDEMARK_CLASSPATH is set, and nodes that start with it do not use archives"
mkdir -p "$CLASS_ARCHIVES" && [[ -w $CLASS_ARCHIVES ]] || die "cannot write to $CLASS_ARCHIVES; run this as the owner of $ROOT"
training=$(mktemp -d "${TMPDIR:-/tmp}/tidemark-archive.XXXXXX")
trap 'rm -rf "$training"' EXIT

# Records the classes of the role $1 while the class $2 runs with the roles $3, until the pattern $4 is in its output or
# its log. Repeats a run that ends early once, because another process may have taken its port.
record_classes() {
  local archive attempt
  archive=$(archive_of "$1")
  [[ $missing == no || ! -s $archive ]] || return 0
  echo "recording the classes that a ${1/cli/command} loads"
  rm -f "$CLASS_ARCHIVES/$1"-*.aot
  for attempt in 1 2; do
    # Uses a temporary name until the archive is complete, because a node may start meanwhile.
    run_node "$training/$1-$attempt" "$archive.$$" "$@"
    if [[ -s $archive.$$ ]]; then
      chmod a+r "$archive.$$"
      mv "$archive.$$" "$archive"
      return
    fi
    rm -f "$archive.$$"
  done
  echo "no class archive for a $1 was made, it starts without one: $(why_not "$training/$1-$attempt/logs")" >&2
}

# Runs a node in the directory $1, and records its classes in the file $2; the other arguments are those of
# record_classes.
run_node() {
  local home=$1 archive=$2 port=$((20000 + RANDOM % 9000)) node of_node=() of_client=()
  # Cached machine code could crash on another processor, where an image runs.
  local record=("-XX:AOTCacheOutput=$archive" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching)
  shift 2
  while port_accepts 127.0.0.1 "$port" || port_accepts 127.0.0.1 "$((port + 1))"; do
    port=$((port + 2))
  done
  mkdir -p "$home/logs"
  {
    echo "process.roles=$3"
    echo node.id=1
    echo "controller.quorum.voters=1@127.0.0.1:$((port + 1))"
    echo "log.dirs=$home/node"
    [[ $3 != *broker* ]] || echo "listeners=PLAINTEXT://127.0.0.1:$port"
    echo "health.port=0"
    [[ $3 != *broker* ]] || echo "console.port=0"
    [[ $1 == controller ]] || printf '%s\n' offsets.topic.replication.factor=1 offsets.topic.num.partitions=1
  } >"$home/node.properties"
  [[ $1 == cli ]] || of_node=("${record[@]}")
  [[ $1 != cli ]] || of_client=("${record[@]}")
  jvm_options "${1/cli/broker}" "$home/logs"
  local arguments=("$home/node.properties")
  if [[ $1 == controller ]]; then
    "$JAVA" "${JVM_OPTIONS[@]}" -cp "$CLASS_PATH" io.tidemark.node.FormatMain \
      format --config "$home/node.properties" --cluster-id AAAAAAAAAAAAAAAAAAAAAA >/dev/null
  else
    arguments+=("$port" "$home/node.properties")
  fi
  "$JAVA" "${JVM_OPTIONS[@]}" "${of_node[@]}" -cp "$CLASS_PATH" \
    "$2" "${arguments[@]}" >"$home/logs/out" 2>&1 &
  node=$!
  is_trained() { grep -qrs "$1" "$2" || ! kill -0 "$3" 2>/dev/null; }
  # Long enough for a busy machine, for example if several nodes are installed at once.
  if wait_for 180 is_trained "$4" "$home/logs" "$node"; then
    # A broker needs clients too, or its event loops would stand still to load the classes for its first records.
    if [[ $1 != controller ]]; then
      client_options
      TIDEMARK_OPERATOR='' "$JAVA" "${CLIENT_OPTIONS[@]}" "${of_client[@]}" -cp "$CLIENT_PATH" io.tidemark.tool.cli.RehearsalMain \
        "127.0.0.1:$port" ${of_client[0]:+"$home"} >>"$home/logs/out" 2>&1 || rm -f "$archive"
    fi
    ! kill -TERM "$node" 2>/dev/null || wait "$node" || true
  fi
  kill -KILL "$node" 2>/dev/null || true
}

# Prints the last output of the run that logged to the directory $1.
why_not() {
  local last
  last=$(tail -n 1 "$1/out" 2>/dev/null)
  echo "${last:-its run ended without a word}"
}

for role in "${roles[@]}"; do
  case $role in
    broker | cli) record_classes "$role" io.tidemark.server.DevelopmentMain broker,controller "TIDEMARK READY" ;;
    controller) record_classes controller io.tidemark.quorum.app.ControllerMain controller "the active controller is 1" ;;
  esac
done
