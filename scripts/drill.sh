#!/usr/bin/env bash
# Runs failover drills: starts a cluster and a load, injects faults, and checks whether the promises of the drill held.
#
# usage: scripts/drill.sh list
#        scripts/drill.sh run NAME|FILE [OPTIONS]
#        scripts/drill.sh all [OPTIONS]
#
#   list   shows the drills of config/drills and their promises
#   run    runs one drill, or a file of yours; the exit status is the verdict
#   all    runs all drills one after the other, and prints a table
#
#   --report DIR     where the reports go: NAME.txt, NAME.json, NAME.html, NAME.xml (target/drills)
#   --target kafka   runs the drill on Kafka 4.4.0 (fetched with Maven) with Kafka's defaults: a session of 9 s, G1
#   --target kafka-equal  the same, with the session (2.5 s) and the memory options of Tidemark's nodes
#   --secure         runs the drill on a cluster with TLS, logins and ACLs, as tidemark cluster secure creates it. Drills that
#                    change certificates or ACLs always do
#   --data DIR       where the cluster's directory is created, and removed afterwards (a temporary directory)
#   --keep           keeps the cluster's directory, with the nodes' logs
#   --runs N         runs each drill N times, to see whether all runs end alike; the reports of run K go to DIR/run-K
#   --minutes N      runs the drill everything for N minutes, from 5 to 1440 (5)
#   --seed N         chooses each broker's number of event loops from 1, 2, 3 and 8, and the faults of the drill
#                    everything. That drill has the seed 1 by default; the others draw one, and print it
#   --cluster-id ID [--inventory FILE] [--cluster-data DIR] [--force]
#                    uses a running cluster instead of starting one, on this machine or over ssh. The inventory is found
#                    as by tidemark cluster (TIDEMARK_INVENTORY); the id confirms that you mean this cluster. The drill is
#                    refused if safe-to-stop says no for one of its steps, unless you give --force. It undoes its
#                    faults, deletes its topics and groups, and changes no disk
#
# These make a drill judge your own application too; docs/operating/your-application.md describes them:
#   --app COMMAND    starts this program, with the cluster's address in TIDEMARK_BOOTSTRAP; may be repeated
#   --watch REGEX    the application's topics, such as 'pay.*' (in a new cluster: all)
#   --topic NAME:N   creates this topic with N partitions in a new cluster; may be repeated
#   --id ID          key or header:NAME, which identifies a record, to find those that are stored twice
#   --check COMMAND  runs at the end, with the faults as JSON on its input; its exit status is a part of the verdict
#   --max-wait TIME  the most that a client may add to a failover (5s)
#   --allow KINDS    findings that do not fail the drill, such as acks,idempotence
#
# A drill starts its own cluster in its own directory. It refuses steps that would destroy what it must keep: a majority
# of the controllers, a replica in the ISR or ELR of each partition, and their data. When a drill ends, also with
# Ctrl-C, it removes its processes, networks, mounts and files. Drills that cut or impair networks, slow disks, cut the
# power or change clocks need root and some packages; the error names what is missing. docs/operating/drills.md
# describes the files and the reports.
#
# Exit status: 0 all promises held, 1 one did not, 2 a bad file or wrong usage, 3 the drill could not be completed.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"

DRILLS=$ROOT/config/drills
report=$STATE/target/drills
parent=${TMPDIR:-/tmp}
target=tidemark
keep=no
runs=1
cluster_id=
inventory=
cluster_data=
force=
secure=
taken=()
soak=()
application=()
usage_error() { echo "$(typed_name): $* (--help explains)" >&2; exit 2; }
case ${1:-} in
  "") usage >&2; exit 2 ;;
  -h | --help) usage; exit 0 ;;
  list | run | all) command=$1; shift ;;
  *) usage_error "unknown command $1$(did_you_mean "$1" list run all)" ;;
esac
name=
if [[ $command == run && ${1:-} != --help && ${1:-} != -h ]]; then
  [[ $# -gt 0 && $1 != -* ]] || usage_error "run needs the name of a drill or a file"
  name=$1
  shift
fi
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --report) [[ $# -ge 2 ]] || usage_error "$1 needs a value"; report=$2; shift 2 ;;
    --target)
      [[ ${2:-} == kafka || ${2:-} == kafka-equal || ${2:-} == tidemark ]] \
        || usage_error "$1 needs kafka, kafka-equal or tidemark"
      target=$2
      shift 2
      ;;
    --data) [[ $# -ge 2 ]] || usage_error "$1 needs a value"; parent=$2; shift 2 ;;
    --keep) keep=yes; shift ;;
    --runs) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || usage_error "$1 needs a number"; runs=$2; shift 2 ;;
    --cluster-id) [[ -n ${2:-} ]] || usage_error "$1 needs a value"; cluster_id=$2; shift 2 ;;
    --inventory) [[ $# -ge 2 ]] || usage_error "$1 needs a value"; inventory=$2; shift 2 ;;
    --cluster-data) [[ $# -ge 2 ]] || usage_error "$1 needs a value"; cluster_data=$2; shift 2 ;;
    --minutes | --seed)
      [[ $command == run || $1 == --seed ]] || usage_error "$1 is for: run everything"
      [[ ${2:-} =~ ^[0-9]{1,9}$ ]] || usage_error "$1 needs a number"
      soak+=("$1" "$2")
      shift 2
      ;;
    --app | --watch | --topic | --id | --check | --max-wait | --allow)
      [[ $command == run && $# -ge 2 ]] || usage_error "$1 needs a value, and is for: run"
      application+=("$1=$2")
      shift 2
      ;;
    --secure) secure=$1; shift ;;
    --force) force=$1; shift ;;
    *) usage_error "unknown argument $1" ;;
  esac
done
if [[ -n $cluster_id$inventory$cluster_data$force ]]; then
  [[ -n $cluster_id ]] || usage_error "a drill on a running cluster needs --cluster-id; this prints the id:" \
    "$(command_for cluster.sh)${inventory:+ --inventory $inventory}${cluster_data:+ --data $cluster_data} cluster-id"
  inventory=${inventory:-${TIDEMARK_INVENTORY:-$ROOT/config/local-3x3.conf}}
  cluster_data=${cluster_data:-$(default_data_of "$inventory")}
  taken=(--cluster-id "$cluster_id" --inventory "$inventory" --data "$cluster_data" ${force:+"$force"})
  [[ $target == tidemark ]] || usage_error "--target kafka always starts its own cluster"
  [[ -z $secure ]] || usage_error "--secure is for a new cluster; a running cluster is used as it is, secured or not"
fi
[[ -z $secure || $target == tidemark ]] || usage_error "--secure is not for --target $target"
[[ $target == tidemark || -e $ROOT/scripts/kafka.sh ]] || usage_error "--target $target needs the source tree"

files=()
case $command in
  list | all)
    for file in "$DRILLS"/*.yaml; do
      # A drill with a source starts both clusters as its file says.
      [[ $target == tidemark && -z $cluster_id$secure ]] || ! grep -q '^source:' "$file" || continue
      [[ $target == tidemark && -z $cluster_id ]] || ! grep -Eq '^(tier|soak):' "$file" || continue
      # The drills of certificates and ACLs need a cluster of Tidemark that they have secured themselves.
      [[ $file == "$DRILLS"/secure-* && ($target != tidemark || -n $cluster_id) ]] || files+=("$file")
    done
    ;;
  run)
    if [[ -f $name ]]; then
      files=("$name")
    elif [[ -f $DRILLS/$name.yaml ]]; then
      files=("$DRILLS/$name.yaml")
    else
      usage_error "unknown drill $name: $(command_for drill.sh) list shows all"
    fi
    ;;
esac

# Status 1 means that a promise did not hold. Only a drill's verdict can say that, so any other failure with status 1
# becomes 3.
verdict=no
status_of() { if [[ $1 -eq 1 && $verdict == no ]]; then echo 3; else echo "$1"; fi; }
trap 'exit "$(status_of $?)"' EXIT

require_java
require_class_path
archive_options broker
runner=("$JAVA" -Xmx512m -XX:+UseSerialGC "${ARCHIVE_OPTIONS[@]}")
# The drill's own nodes share this machine, and the runner's optimizing compiler would take a processor from them.
[[ -n $cluster_id ]] || runner+=(-XX:TieredStopAtLevel=1)
drill_main() {
  "${runner[@]}" "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml" \
    -cp "$CLASS_PATH" io.tidemark.drill.run.DrillMain "$@"
}
if [[ $command == list ]]; then
  drill_main --list "${files[@]}"
  exit
fi
if [[ -n $cluster_id ]]; then
  cluster_line "$inventory" "$cluster_data"
else
  echo "cluster: a new one for each drill, in $parent (--cluster-id selects a running cluster)"
fi
export TIDEMARK_NAMED=yes
[[ $target == tidemark ]] || "$ROOT/scripts/kafka.sh" --fetch
export KAFKA_BROKER_HEAP_OPTS=${KAFKA_BROKER_HEAP_OPTS:--Xmx512m}
export KAFKA_CONTROLLER_HEAP_OPTS=${KAFKA_CONTROLLER_HEAP_OPTS:--Xmx256m}
# A drill's logs are read before the optimizing compiler would pay off.
export TIDEMARK_TOOL_HEAP_OPTS=${TIDEMARK_TOOL_HEAP_OPTS:--Xmx1g -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=128m}
# The cluster's script must not build anything during a drill.
export TIDEMARK_BUILT=yes

mkdir -p "$parent" "$report"
report=$(cd "$report" && pwd)
# The path must have no link in it, or destroy would not find its mounts in /proc/mounts.
work=$(mktemp -d "$(cd "$parent" && pwd -P)/tidemark-drill.XXXX")
# Prefix of the names of networks and namespaces; the class Network of the drill runner uses the same rule.
networks=td${work##*.}

# shellcheck disable=SC2317 # called by wait_for
is_dead() { [[ ! -r /proc/$1/cmdline || -z $(tr -d '\0' 2>/dev/null <"/proc/$1/cmdline") ]]; }

# Prints the process ids of this run: nodes, and scripts that start them, have its directory on their command line. The
# pattern comes from a file, so that grep does not find itself.
processes() { grep -lFaf <(echo "$work/") /proc/[0-9]*/cmdline 2>/dev/null | cut -d / -f 3 || true; }

# Ends every process of the drill's own cluster at once, and removes its networks, mounts and files.
destroy() {
  local pid mount link
  # Repeats the search until it finds none, because a script may just be starting a node.
  for _ in 1 2 3 4 5; do
    local left=no
    for pid in $(processes); do
      left=yes
      kill -KILL "$pid" 2>/dev/null || true
      wait_for 10 is_dead "$pid" || echo "cannot kill process $pid" >&2
    done
    [[ $left == yes ]] || break
  done
  # Reads the whole list first, because each unmount shifts its lines.
  while read -r _ mount _; do
    # /proc/mounts writes blanks as octal numbers.
    printf -v mount %b "$mount"
    # A mount whose program has ended may still count as busy.
    [[ $mount != "$work"/* ]] || umount "$mount" 2>/dev/null || umount -l "$mount" || true
  done <<<"$(</proc/mounts)"
  if command -v ip >/dev/null; then
    for link in $(ip netns list 2>/dev/null | awk '{ print $1 }'); do
      [[ $link != "$networks"[0-9]* ]] || ip netns del "$link" || true
    done
    # Deleting one end of a cable also deletes the other one. The cables of the namespaces disappear with these,
    # possibly a moment later.
    for link in $(ip -o link 2>/dev/null | awk -F '[ :@]+' '{ print $2 }'); do
      [[ $link != "$networks"* ]] || ip link del "$link" 2>/dev/null || true
    done
  fi
  [[ $keep == yes ]] || rm -rf "${work:?}"/*
}

client=
# shellcheck disable=SC2317 # called by the trap
finish() {
  local status=$?
  status=$(status_of "$status")
  trap - EXIT
  trap '' INT TERM
  if [[ -n $client ]] && kill -TERM "$client" 2>/dev/null; then
    # The runner now undoes its faults in a running cluster and starts nodes. Only the runner knows what must be undone.
    [[ ${#taken[@]} -eq 0 ]] || echo "undoing the faults in the cluster; this may take some minutes" >&2
    wait_for 900 is_dead "$client" || kill -KILL "$client" 2>/dev/null || true
  fi
  destroy
  if [[ $keep == yes ]]; then
    echo "the cluster's directory is $work" >&2
  else
    rm -rf "$work"
  fi
  exit "$status"
}
trap finish EXIT
trap 'exit 130' INT TERM

# run_drill FILE: runs one drill in its own directory, and removes everything in it afterwards.
run_drill() {
  local status=0 name
  name=$(basename "$1" .yaml)
  # With --keep, the directory of an earlier run of this drill is still there.
  rm -rf "${work:?}/$name"
  mkdir -p "$work/$name" "$report"
  # If this run ends without a verdict, the report of an earlier one must not be taken for it.
  rm -f "$report/$name$suffix".{txt,json,html,xml}
  # The clients' log, which is full of errors about stopped nodes, goes to a file beside the nodes' logs.
  "${runner[@]}" "-Dlog4j2.configurationFile=$ROOT/config/log4j2.xml" \
    "-Dtidemark.log.dir=$work/$name/cluster/logs/runner" -cp "$CLASS_PATH" io.tidemark.drill.run.DrillMain \
    --scripts "$(cd "$(dirname "$0")" && pwd -P)" --work "$work/$name" --report "$report" ${secure:+"$secure"} \
    ${kafka[@]+"${kafka[@]}"} ${taken[@]+"${taken[@]}"} ${soak[@]+"${soak[@]}"} \
    ${application[@]+"${application[@]}"} "$1" &
  # Runs in the background, because a shell in "wait" handles signals at once.
  client=$!
  wait "$client" || status=$?
  client=
  # Status 0 and 1 are verdicts only if the runner has written one. If anything else ended the runner, such as a signal,
  # there is no verdict.
  if [[ $status -le 1 && -e $work/$name/verdict ]]; then
    verdict=yes
  elif [[ $status -le 1 || $status -gt 3 ]]; then
    echo "drill: not run: the runner ended with status $status"
    status=3
  fi
  # Keeps the logs, which may show what went wrong; everything else of the cluster is deleted.
  if [[ $status -ne 0 && $status -ne 2 && -d $work/$name/cluster/logs ]]; then
    # The user may have a folder of that name, so only the logs of an earlier run go.
    rm -rf "$report/$name-logs"/{runner,node-[0-9]*}
    cp -r "$work/$name/cluster/logs/." "$report/$name-logs"
    echo "the logs of nodes and clients: $report/$name-logs"
  fi
  destroy
  return "$status"
}

kafka=()
suffix=
[[ $target == tidemark ]] || kafka=(--kafka) suffix=-$target
[[ $target != kafka-equal ]] || kafka+=(--equal)
if [[ $command == run && $runs -eq 1 ]]; then
  run_drill "${files[0]}" || exit $?
  exit 0
fi
worst=0
summary=()
reports=$report
for ((run = 1; run <= runs; run++)); do
  [[ $runs -eq 1 ]] || report=$reports/run-$run
  for file in "${files[@]}"; do
    status=0
    run_drill "$file" || status=$?
    name=$(basename "$file" .yaml)
    if [[ $status -le 1 && -s $report/$name$suffix.txt ]]; then
      summary+=("$(tail -n 1 "$report/$name$suffix.txt")")
    else
      [[ $status -gt 1 ]] || status=3
      summary+=("---- $name: not run (see above)")
    fi
    [[ $status -le $worst ]] || worst=$status
  done
done
echo
printf '%s\n' "${summary[@]}" | tee "$reports/summary-$target.txt"
exit "$worst"
