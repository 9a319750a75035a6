#!/usr/bin/env bash
# Shows what the controllers decided, when and why. Reads the metadata log.
#
# usage: scripts/metadata-log.sh COMMAND [ARGUMENTS] [--inventory FILE] [--data DIR] [--node N] [--dir DIR]... [--bundle FILE]
#
#   why [TOPIC[-PARTITION]]   what happened and why, one line for each event: in the whole cluster, to a topic or to a
#                      partition. --at POINT, or --from and --to
#   show [TOPIC[-PARTITION]]  the state of the cluster, a topic or a partition, or --broker N, now or --at POINT
#   diff A B           the differences between two points, or between two controllers' directories
#   dump               every entry: index, term, time, cause, records, void or not. Filters: --topic --broker --kind
#                      --from --to
#   watch              entries of a running cluster as they are committed
#   export FILE        the state as a snapshot file, or as JSON
#   verify             checksums, order, chain, invariants, snapshots, and whether the controllers agree
#
# A POINT is a time (10:42, 12:03:04.120, 2026-11-30T12:03:04, or -5m for five minutes ago) or an index. COMMAND --help
# shows all options; --json prints JSON. docs/reference/metadata-log.md explains everything.
#
# Where it reads:
#   by default         any running controller of the inventory that tidemark cluster takes (TIDEMARK_INVENTORY); if none runs,
#                      the directory of the first controller. verify reads all controllers
#   --inventory FILE   another cluster; --data DIR if its data is not in the default folder
#   --node N           controller N, or its directory if it does not run
#   --dir DIR          a controller's directory, or a copy of it. Its process may be running; the tool only reads
#   --bundle FILE      an archive of tidemark cluster bundle, or the folder into which it was unpacked
#   --controllers ID@HOST:PORT,... --cluster-id ID   a running cluster without an inventory
#
# Examples:
#   scripts/metadata-log.sh why --from 10:40 --to 10:45
#   scripts/metadata-log.sh why orders-3 --at 10:42
#   scripts/metadata-log.sh show --at -5m
#   scripts/metadata-log.sh verify --dir /var/lib/tidemark/controller-101
#
# Exit status: 0 done and no damage found, 1 damage found or the command failed, 2 wrong usage.
#
# Environment: JAVA_HOME; TIDEMARK_TOOL_HEAP_OPTS (-Xmx1g); TIDEMARK_CLASSPATH to run other classes
# than the built jars; TIDEMARK_OPERATOR for the certificate that a secured quorum asks for (docs/operating/own-certificates.md).
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"

COMMANDS=(why show diff dump watch export verify)

# Ends the script with status 2, because 1 means damage.
misused() {
  echo "$(typed_name): $*" >&2
  exit 2
}

# Options for cluster.sh, which knows the cluster.
cluster=()
directories=()
node=
command=
arguments=()
help=no
# How this script was called, with the options that name the log. Examples and hints repeat it.
called=$(command_for metadata-log.sh)
while [[ $# -gt 0 ]]; do
  case $1 in
    --inventory=* | --data=* | --node=* | --dir=* | --bundle=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
    --inventory | --data | --node | --dir | --bundle)
      [[ $# -ge 2 ]] || misused "$1 needs a value"
      called+=" $1 $(printf %q "$2")"
      case $1 in
        --node) node=$2 ;;
        --dir | --bundle) directories+=("$1" "$2") ;;
        *) cluster+=("$1" "$2") ;;
      esac
      shift 2
      ;;
    -h | --help) help=yes; shift ;;
    *)
      if [[ -n $command ]]; then
        arguments+=("$1")
      elif [[ $1 == help ]]; then
        help=yes
      elif [[ $1 == -* ]]; then
        misused "unknown option $1 ($(command_for metadata-log.sh) --help lists all)"
      else
        command=$1
      fi
      shift
      ;;
  esac
done
if [[ -z $command ]]; then
  [[ $help == no ]] || { usage; exit 0; }
  usage >&2
  exit 2
fi
if [[ " ${COMMANDS[*]} " != *" $command "* ]]; then
  misused "unknown command $command$(did_you_mean "$command" "${COMMANDS[@]}") ($(command_for metadata-log.sh) --help lists all)"
fi

of_cluster() { "$(dirname "$0")/cluster.sh" "${cluster[@]}" "$@"; }

listens() {
  local address=${1#*@}
  port_accepts "${address%:*}" "${address##*:}"
}

# Adds the directory of controller $1 to SOURCE.
read_directory() {
  local directory
  directory=$(of_cluster directory "$1")
  if [[ ! -d $directory ]]; then
    echo "controller $1 does not run, and its directory $directory is not on this machine: copy it here, and name the" \
      "copy with --dir" >&2
    return
  fi
  echo "controller $1 does not run: reading $directory" >&2
  SOURCE+=(--dir "$directory")
}

# Sets SOURCE to the tool's options that name the source of the log.
find_source() {
  local controllers entry live=()
  SOURCE=("${directories[@]}")
  # The two directories in the arguments of diff are the source, too.
  [[ $help == no && ${#SOURCE[@]} -eq 0 && " $*" != *" --controllers"* && ! ($command == diff && -d ${1:-}) ]] \
    || return 0
  controllers=$(of_cluster controllers)
  # The first call has named the cluster on standard error.
  export TIDEMARK_NAMED=yes
  use_operator_of "$(data_named_by "${cluster[@]}")"
  for entry in ${controllers//,/ }; do
    [[ -n $node && $node != "${entry%%@*}" ]] || ! listens "$entry" || live+=("$entry")
  done
  if [[ -n $node && ,$controllers != *",$node@"* ]]; then
    misused "node $node is no controller; only the controllers keep the metadata log: $controllers"
  elif [[ ${#live[@]} -gt 0 ]]; then
    SOURCE=(--controllers "$controllers" --cluster-id "$(of_cluster cluster-id)" --rpc "$(of_cluster rpc)")
    SOURCE+=(${node:+--controller "$node"})
  elif [[ $command == watch ]]; then
    die "no controller is running: nothing to watch"
  elif [[ -n $node || $command != verify ]]; then
    entry=${controllers%%,*}
    read_directory "${node:-${entry%%@*}}"
  else
    for entry in ${controllers//,/ }; do
      read_directory "${entry%%@*}"
    done
  fi
  [[ ${#SOURCE[@]} -gt 0 ]] || exit 1
}

find_source "${arguments[@]}"
require_java
require_class_path
read -r -a options <<<"${TIDEMARK_TOOL_HEAP_OPTS:--Xmx1g}"
options+=(-XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml")
archive_options controller
options+=("${ARCHIVE_OPTIONS[@]}")
[[ ! -t 1 ]] || options+=(-Dtidemark.terminal.out=true)
[[ ! -t 2 ]] || options+=(-Dtidemark.terminal.err=true)
options+=("-Dtidemark.tool.command=$called")
[[ $help == no ]] || arguments=(--help)
exec "$JAVA" "${options[@]}" -cp "$CLASS_PATH" io.tidemark.tool.cli.CliMain metadata \
  "$command" "${SOURCE[@]}" "${arguments[@]}"
