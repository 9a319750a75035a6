#!/usr/bin/env bash
# Reads the logs of partitions from the data directories of brokers: what they contain, and whether they are damaged.
#
# usage: scripts/log.sh [--inventory FILE] [--data DIR] [--node N]... [--dir DIR]... COMMAND [TOPIC [PARTITION]] [OPTIONS]
#
#   inspect            the segments of each log: offsets, records, size, times, leader epochs. --batches shows every
#                      batch, --from and --to select offsets
#   verify             reads everything and checks it: checksums, that no offset is missing, leader epochs
#   compare            whether the replicas of a partition agree, by a digest of each
#   repair TOPIC PARTITION  has the running brokers search the partition for damage now, and repair it from each other
#   skip TOPIC PARTITION FROM TO --reason TEXT  gives up records that no replica can read
#
# Without TOPIC the first three read all partitions; with --json they print JSON. COMMAND --help shows the options.
#
# Source of the first three:
#   by default         all brokers of the inventory (as for tidemark cluster) that are on this machine, or broker N with
#                      --node N. They may be running; these commands only read
#   --dir DIR          a broker's data directory, or a copy of it, or the folder of one partition
#
# Examples:
#   scripts/log.sh verify
#   scripts/log.sh compare orders
#   scripts/log.sh --node 2 inspect orders 0 --batches --from 1200 --to 1300
#
# Exit status: 0 no damage and no difference found, 1 damage or a difference found or the command failed, 2 wrong usage.
# verify and compare also fail if they cannot read a disk of a broker on this machine, or find another in its place.
#
# Environment: JAVA_HOME; TIDEMARK_TOOL_HEAP_OPTS (-Xmx256m); TIDEMARK_CLASSPATH to run other classes than the built jars.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=secure.sh
source "$(dirname "$0")/secure.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.sh
source "$(dirname "$0")/hosts.sh"

# Ends the script with status 2, because 1 means damage.
misused() {
  echo "$(typed_name): $*" >&2
  exit 2
}

cluster=()
sources=()
nodes=()
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help | help) usage; exit 0 ;;
    --inventory | --data) [[ $# -ge 2 ]] || misused "$1 needs a value"; cluster+=("$1" "$2"); shift 2 ;;
    --node) [[ $# -ge 2 ]] || misused "$1 needs a value"; nodes+=("$2"); shift 2 ;;
    --dir) [[ $# -ge 2 ]] || misused "$1 needs a value"; sources+=(--dir "$2"); shift 2 ;;
    -*) misused "unknown option $1 (--help explains)" ;;
    *) break ;;
  esac
done
[[ $# -gt 0 ]] || { usage >&2; exit 2; }
command=$1
shift
case $command in
  inspect | verify | compare) ;;
  repair | skip)
    [[ $((${#nodes[@]} + ${#sources[@]})) -eq 0 ]] || misused "$command acts on all replicas, and takes neither --node nor --dir"
    ;;
  *) misused "unknown command $command$(did_you_mean "$command" inspect verify compare repair skip) (--help explains)" ;;
esac

of_cluster() { "$(dirname "$0")/cluster.sh" "${cluster[@]}" "$@"; }

# Adds the directories of the brokers of the inventory to the options.
find_directories() {
  local brokers entry directories directory owner before address away=() expected=()
  brokers=$(of_cluster brokers)
  # The first call has named the cluster on standard error.
  export TIDEMARK_NAMED=yes
  if [[ ${#nodes[@]} -eq 0 ]]; then
    for entry in ${brokers//,/ }; do
      nodes+=("${entry%%@*}")
    done
  fi
  for entry in "${nodes[@]}"; do
    directories=$(of_cluster directories "$entry")
    before=${#sources[@]}
    address=,$brokers
    address=${address##*,"$entry"@}
    address=${address%%,*}
    while IFS= read -r directory; do
      owner=$(sed -n 's/^node\.id *= *\([0-9]*\).*/\1/p' "$directory/meta.properties" 2>/dev/null) || true
      # Brokers on other machines often have the same paths.
      [[ -z $owner || $owner == "$entry" ]] || looks_local "${address%:*}" || continue
      ! looks_local "${address%:*}" || expected+=(--disk-of "$entry" "$directory")
      # A failed disk must not keep the tool from the others.
      if [[ $directory == "$directories" && -d $directory || -n $owner ]]; then
        sources+=(--dir "$directory")
      elif [[ $command != inspect ]] && looks_local "${address%:*}"; then
        # The tool reads what it can of this directory, says what is wrong, and fails.
        sources+=(--dir "$directory")
      elif [[ $directory != "$directories" ]]; then
        echo "not read, because it is missing, unreadable or not formatted: $directory of broker $entry" >&2
      fi
    done <<<"$directories"
    [[ ${#sources[@]} -gt $before ]] || away+=("$entry")
  done
  [[ ${#away[@]} -eq 0 ]] || echo "not read, because this machine does not have their directories: ${away[*]}" >&2
  [[ ${#sources[@]} -gt 0 ]] || die "this machine has the directory of none of the brokers; --dir names one"
  sources+=("${expected[@]}")
}

# Adds the addresses of the running brokers to the options.
find_brokers() {
  local brokers entry data health=
  brokers=$(of_cluster brokers)
  data=$(data_named_by "${cluster[@]}")
  use_operator_of "$data"
  [[ ! -e $(login_of "$data") ]] || login=("-Dtidemark.client.config=$(login_of "$data")")
  export TIDEMARK_NAMED=yes
  for entry in ${brokers//,/ }; do
    health+=,${entry%%@*}@$(of_cluster health-address "${entry%%@*}")
  done
  sources=(--bootstrap "$(brokers_of_login "$data" "$(of_cluster bootstrap)")" --brokers "${health#,}")
}

login=()
for argument in "$@"; do
  [[ $argument != -h && $argument != --help ]] || help=yes
done
if [[ ${#sources[@]} -eq 0 && -z ${help:-} ]]; then
  case $command in
    repair | skip) find_brokers ;;
    *) find_directories ;;
  esac
fi
require_java
require_class_path
read -r -a options <<<"${TIDEMARK_TOOL_HEAP_OPTS:--Xmx256m}"
options+=(-XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml")
archive_options broker
options+=("${ARCHIVE_OPTIONS[@]}" "${login[@]}")
exec "$JAVA" "${options[@]}" -cp "$CLASS_PATH" io.tidemark.tool.cli.CliMain log "$command" "${sources[@]}" "$@"
