#!/usr/bin/env bash
# Operates a cluster from one inventory file. Each node is a process on this machine or, over ssh, on another one.
#
# usage: scripts/cluster.sh [--inventory FILE] [--data DIR] [--dry-run] COMMAND [ARGUMENTS]
#        scripts/cluster.sh --node-file FILE status|health|why|racks|safe-to-stop|migrate|console|check|bundle [ARGUMENTS]
#        scripts/cluster.sh COMMAND --help
#
#   deploy [--tarball FILE] [--start]  installs this version of Tidemark, or FILE, on the machines of the inventory, and
#                     configures the nodes. Running nodes keep their version until they are restarted. --start formats
#                     the cluster if necessary, and starts all nodes. A new cluster that reaches beyond loopback is
#                     secured, unless the inventory says "security none"
#   check [--no-load] [--all] [--json]  examines the disks, the network, the processes, the store and the settings, before the first
#                     start or beside clients. Exit status 1 if something can lose data or stop a node, and 3 if no node
#                     could be examined. --no-load leaves out the speed of disks, links and the store. If all nodes are
#                     stopped, it listens on their ports meanwhile. --all also prints what is in order
#   format [--cluster-id ID] [--ignore-formatted] [--from-image FILE]
#                     prepares the data directories of all nodes, once, before the first start. Also for a controller
#                     that lost its directory: it joins again when it starts. This is refused while another controller
#                     is down, because committed metadata could be lost. --from-image is for a lost majority: all
#                     controllers start from an image that tidemark metadata export has saved (docs/operating/controllers.md)
#   up                starts all nodes that are not running and waits until they are ready
#   down              stops the brokers and then the controllers (SIGTERM, a controlled shutdown), and waits for them
#                     as long as they make progress; kills a node that makes none for TIDEMARK_STOP_TIMEOUT_S
#   status [--json]   the processes, controllers and brokers with their versions and disks, reassignments in progress,
#                     and partitions that lack replicas
#   health [--json]   shows what clients suffer, other problems, and warnings; exit status 0 only if all nodes are live
#                     and no partition lacks a replica. Works without an active controller, and without any controller
#   wait-healthy [--timeout S] [--json]  waits until the cluster is healthy, 60 s by default; otherwise like health
#   why TOPIC PARTITION [--json]  asks the brokers about a partition: which requests are refused, what holds back its high
#                     watermark and its last stable offset, why a replica is not in the ISR, which change is pending.
#                     Needs no controller.
#                     TOPIC-PARTITION works too
#   start N [--new]   starts a node and waits until it is ready. --new is for a node that was added to the inventory or
#                     has a new disk: formats its empty directory first, and makes a controller a member of the quorum.
#                     For one new disk of several, use disk format
#   stop N [--force]  stops a node like down, but only if it is safe to stop; --force stops it in any case
#   restart N [--force]  stops a node like stop, and starts it again
#   racks [--json]    shows for each rack or site what its loss would cost, with the remedies; exit status 0 only if no
#                     such loss can lose a record or stop the writes (docs/operating/sites.md)
#   safe-to-stop N... [--json]  exit status 0 only if, without these nodes, every partition still has a leader that
#                     accepts acks=all, and the controllers still have a majority; shows the affected partitions.
#                     For all brokers of a rack, writes may first pause until a waiver; the answer then says so.
#                     With --node-file it also takes --wait and --settle (docs/operating/monitoring.md)
#   roll [--only brokers|controllers] [--timeout S] [N...]  restarts all nodes, or the nodes N, one at a time: first the
#                     controllers, with the active one last, and then the brokers. Stops at a node that is not safe to stop, or if the cluster is not healthy
#                     again within S, such as 90 or 2m (60). Exit status 1 if a node was not restarted
#   migrate [--timeout S]  prepares a stopped cluster whose metadata level is below 6 for this version: starts its
#                     controllers, and writes level 6. No release before 0.5 can run the cluster afterwards. Retries for S (60)
#   diff [--json]     shows how the running nodes differ from the inventory, and which need a restart; exit status 0 if
#                     nothing differs, 1 if something does, and 2 if a node could not be compared
#   kill N            kills a node (SIGKILL)
#   pause N           suspends a node's process (SIGSTOP)
#   resume N          continues a paused node (SIGCONT)
#   quorum members [--json]  shows the members of the quorum, how much of the log each has, and how many may fail
#   quorum add N [--timeout S]  formats and starts a new controller of the inventory, which becomes a member when it has
#                     the log. Retries each step for S, such as 90 or 2m (60), and may be repeated
#   quorum remove MEMBER [--force] [--timeout S]  removes a controller and stops it; if it is active, another one takes
#                     over first. Retries for S (60) while too few live controllers would remain; --force does not wait
#                     for them
#   quorum replace MEMBER [N] [--timeout S]  adds controller N, then removes MEMBER. Without N, adds MEMBER again, whose
#                     directory is lost or empty. Retries each step for S (60), and may be repeated
#   quorum transfer [N] [--timeout S]  makes N, or the member with the longest log, the active controller. Retries for
#                     S (60)
#   disk list [BROKER] [--json]  shows the disks of the brokers: state, room, replicas and moves
#   disk online BROKER PATH [--json]  brings a disk back that has failed or was missing, without a restart
#   disk format BROKER PATH [--yes] [--json]  brings in a new, empty disk, and gives up the one that it replaces
#   disk forget BROKER PATH [--yes] [--json]  gives up an offline disk, also the last copies of partitions on it
#   disk drain BROKER PATH [--wait] [--json]  cordons a disk, and moves its replicas to the broker's other disks
#   disk uncordon BROKER PATH [--json]  lets a disk take new replicas again
#   secure            turns a new or stopped cluster into one whose ports are all encrypted and authenticated: creates
#                     certificates and the user admin, starts the nodes, and tries an allowed and a refused message.
#                     Keeps the data. Repeat it if it was interrupted
#   secure rotate [N...] [--due] [--valid TIME] [--issuers begin|finish]  renews the certificates of all nodes, or of the
#                     nodes N, without a restart. TIME is like 90d or 12h; without it they last 9 to 12 months, and end on
#                     different days. --due renews only those that end within 60 days. --issuers replaces the issuers too:
#                     after begin, both are trusted and all clients need their new files; finish locks out the old issuers
#   secure status [--json]  shows what expires when, what each port speaks, and who may do what; exit status 1 if
#                     something is open or expires within 30 days
#   secure check HOST:PORT [FILE] [--json]  shows what a port speaks, its certificate and its SASL mechanisms; with the
#                     properties FILE of a Java client, logs in or says why that fails
#   secure timer      prints a systemd service and timer that renew the certificates
#   operator add NAME FILE [--valid TIME]  writes an identity for a colleague or a CI job to FILE. Its holder operates
#                     the cluster under this name, but issues no certificate
#   operator remove NAME  withdraws an operator's identity
#   operator list [--json]  shows the operators, and when their identities expire
#   user add NAME [--produce T] [--consume T] [--group G] [--transactional-id X] [--quota Q] [--admin] [--cert] [--renew]
#                     creates a user with a SCRAM password, or with a certificate (--cert), and writes the files for
#                     its clients; adds rights to an existing user. Options can be repeated; 'shop*' is a prefix. Q is
#                     like producer_byte_rate=1000000. --admin allows everything. --renew replaces the password or the
#                     certificate
#   user files NAME... [--cert]  writes the files for these users' clients anew, from the passwords in their folders or
#                     with a certificate (--cert). It changes nothing in the cluster; 'tidemark apply' uses it
#   user remove NAME  removes a user's password, ACLs, quotas and files
#   user list [--json]  shows all users with their rights and quotas
#   console [N] [--port PORT] [--no-tunnel]  prints the address of the web console, of broker N or of the first one that
#                     runs. If only that broker's machine can reach it, keeps an ssh tunnel open until Ctrl-C, from the
#                     same port here or from PORT
#   logs N [-f]       the last lines of a node's log; -f follows it
#   bundle [FILE] [--since TIME] [--json]  collects the evidence of an incident in one zip archive, without any record or
#                     secret, also from stopped nodes. FILE is tidemark-bundle-TIME.zip by default. --since is the period of
#                     the metadata log, such as 2h; a day by default
#   copy-log N TOPIC PARTITION DIR  copies the files of a partition from broker N to DIR/TOPIC-PARTITION on this machine
#   run N             one node of this machine in the foreground, for a service manager
#   unit N            prints a systemd unit for a node of this machine (docs/operating/deploy.md)
#   stand-in N TASK   answers in place of a node that cannot; check and bundle run this
#   launch N          starts a node with the keys that its machine has; roll runs this
#   resolve           prints all that the other commands of tidemark need of the inventory
#   bootstrap         prints the brokers' addresses, for --bootstrap-server
#   controllers       prints the controllers, as in controller.quorum.voters
#   brokers           prints the brokers in the same way
#   nodes             prints a line for each node: id, role, host, state of its process, and rack if it has one
#   rpc               prints the transport of the quorum, grpc or netty
#   cluster-id        prints the cluster's id
#   directory N       prints where a node keeps its data; of several directories, the first
#   directories N     prints all data directories of a node, one a line
#   health-address N  prints the address of a node's port for health and metrics (docs/operating/monitoring.md)
#
# The inventory is TIDEMARK_INVENTORY, and if that is not set config/local-3x3.conf, which explains the format. DIR is
# ~/.local/state/tidemark/data/NAME for an inventory NAME.conf. It holds the generated properties, process ids, logs and
# data of a cluster on this machine. Deployed nodes have theirs on their machines; docs/operating/deploy.md explains what
# such a machine needs. --dry-run prints the commands and runs none of them.
# Each command first names the cluster that it is for: on standard error if its output is for
# programs.
#
# A secured cluster has one secret: the file of the inventory's line "secret", or of TIDEMARK_SECRET
# (docs/operating/operators.md). The tools use the operator's certificate from it, unless TIDEMARK_OPERATOR names other
# properties. The files for clients are in DIR/security.
#
# Environment: JAVA_HOME; TIDEMARK_CONTROLLER_HEAP_OPTS (-Xmx256m) and TIDEMARK_BROKER_HEAP_OPTS (-Xmx512m);
# TIDEMARK_HEAP_OPTS (instead of both), unless the inventory has a line "heap" for the node;
# TIDEMARK_JVM_OPTS for every node, before the inventory's lines "jvm"; TIDEMARK_CLASSPATH to run other classes
# than the built jars; TIDEMARK_TMP, where each node has a folder for temporary files (DIR/tmp; it must not be mounted
# noexec); TIDEMARK_START_TIMEOUT_S and TIDEMARK_STOP_TIMEOUT_S (60, 30); TIDEMARK_SSH_OPTS, more options for ssh;
# TIDEMARK_SSH_TIMEOUT_S (5), for a machine that does not answer; TIDEMARK_SSH_CONTROL_DIR, where connections are kept
# for a minute (/tmp/tidemark-ssh-UID); TIDEMARK_NAMED=yes, to omit the line that names the cluster; TIDEMARK_LAUNCHER,
# a program that starts the nodes. It receives a node's id and command line, and runs the command where the node belongs
# (tidemark drill uses it to give nodes networks of their own). All nodes then run on this machine.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"

# Other users of the machine must not read what a node writes. Java cannot set this.
umask o=

START_TIMEOUT_S=${TIDEMARK_START_TIMEOUT_S:-60}
STOP_TIMEOUT_S=${TIDEMARK_STOP_TIMEOUT_S:-30}
inventory=${TIDEMARK_INVENTORY:-$ROOT/config/local-3x3.conf}
data=
# The options that name the cluster, as they were given.
named=()
dry_run=no
# Set if another machine started this script over ssh: this machine's name in the inventory, which then comes on
# standard input.
on=

[[ " $*" != *" --node-file"* ]] || exec "$BIN/tidemark" cluster "$@"
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --inventory) [[ $# -ge 2 ]] || die "$1 needs a value"; inventory=$2; named+=("$1" "$2"); shift 2 ;;
    --data) [[ $# -ge 2 ]] || die "$1 needs a value"; data=$2; named+=("$1" "$2"); shift 2 ;;
    --dry-run) dry_run=yes; shift ;;
    --on) [[ $# -ge 2 ]] || die "$1 needs a value"; on=$2; shift 2 ;;
    -*) die "unknown option $1 (--help explains)" ;;
    *) break ;;
  esac
done
[[ $# -gt 0 ]] || { usage >&2; exit 1; }
command=$1
shift
cluster_name=$(basename "$inventory" .conf)
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"
# shellcheck source-path=SCRIPTDIR source=inventory.sh
source "$(dirname "$0")/inventory.sh"
# shellcheck source-path=SCRIPTDIR source=kafka-variables.sh
source "$(dirname "$0")/kafka-variables.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.sh
source "$(dirname "$0")/hosts.sh"
# shellcheck source-path=SCRIPTDIR source=disks.sh
source "$(dirname "$0")/disks.sh"
# shellcheck source-path=SCRIPTDIR source=deploy.sh
source "$(dirname "$0")/deploy.sh"
# shellcheck source-path=SCRIPTDIR source=roll.sh
source "$(dirname "$0")/roll.sh"
# shellcheck source-path=SCRIPTDIR source=secure.sh
source "$(dirname "$0")/secure.sh"
# shellcheck source-path=SCRIPTDIR source=console.sh
source "$(dirname "$0")/console.sh"

# How the operator called this script. Messages of this script, its Java tools and other machines begin the commands
# that they suggest with it, so that these can be pasted.
[[ -n $on ]] || TIDEMARK_COMMAND=$(quoted "${TIDEMARK_LAUNCHED:-$(dirname "$0")/tidemark}" cluster "${named[@]}")
export TIDEMARK_COMMAND=${TIDEMARK_COMMAND:-tidemark cluster}

# Prints the command "$*" of this script as the operator can paste it.
hint() { echo "$TIDEMARK_COMMAND $*"; }

# --- inventory

of_role() {
  local id
  for id in "${ids[@]}"; do
    [[ ${role[$id]} != "$1" ]] || echo "$id"
  done
}

# Prints the nodes with the role $1 as ID@HOST:PORT,...
nodes_with_role() {
  local id list=
  for id in $(of_role "$1"); do
    list+=,$id@${in_address[$id]}:${port[$id]}
  done
  echo "${list#,}"
}

controllers() { nodes_with_role controller; }

bootstrap() {
  local id list=
  for id in $(of_role broker); do
    list+=,${in_address[$id]}:${port[$id]}
  done
  echo "${list#,}"
}

# Prints the settings of node $1 in the inventory as lines KEY=VALUE. The last line of a key applies.
settings_of() {
  local setting
  for setting in "${settings[@]}"; do
    case $setting in
      "all "* | "${role[$1]} "*) echo "${setting#* }" ;;
    esac
  done
  for setting in ${own_settings[$1]}; do
    echo "$setting"
  done
}

# Prints the health port of node $1: the inventory's setting, or 1000 above the node's own port.
health_port() { property_of "$1" health.port "$((port[$1] + 1000))"; }

# Prints what io.tidemark.node.ResolvedCluster reads.
resolve() {
  local id health login
  login=$(login_of "$data")
  printf '%s\n' "id $(known_id)" "rpc $(rpc)" "inventory $inventory"
  printf 'script %s\n' "$BIN/cluster.sh" "${named[@]}"
  [[ ! -e $login ]] || echo "login $login"
  for id in "${ids[@]}"; do
    echo "${role[$id]} $id@${in_address[$id]}:${port[$id]}"
    health=$(health_port "$id")
    [[ $health -le 0 ]] || echo "health $id@${in_address[$id]}:$health"
    [[ -z ${own_host[${host[$id]}]:-} ]] || echo "local $id"
    ! is_here "$id" || echo "directory $id ${disks[$id]//$'\n'/$'\n'"directory $id "}"
  done
}

# --- files of a node

properties_of() { echo "$data/config/node-$1.properties"; }
log_directory_of() { echo "$data/logs/node-$1"; }
temporary_of() {
  local whose=${data#/}
  if [[ -n ${TIDEMARK_TMP:-} ]]; then echo "$TIDEMARK_TMP/${whose//\//-}-node-$1"; else echo "$data/tmp/node-$1"; fi
}
pid_file_of() { echo "$data/run/node-$1.pid"; }

write_properties() {
  local id=$1 file
  file=$(properties_of "$id")
  mkdir -p "$data/config"
  # The inventory can set passwords, and a node refuses them in a file that others can read.
  rm -f "$file.tmp"
  (umask 077 && : >"$file.tmp")
  print_properties "$id" >"$file.tmp"
  mv "$file.tmp" "$file"
  ! is_opened || rm -f "$data/cluster.secured"
}

print_properties() {
  local id=$1
  echo "# cluster.sh writes this file at every start. Change $inventory instead."
  echo "process.roles=${role[$id]}"
  echo "node.id=$id"
  echo "controller.quorum.voters=$(controllers)"
  if [[ ${role[$id]} == controller ]]; then
    echo "metadata.log.dir=${directory[$id]}"
  else
    echo "log.dirs=${disks[$id]//$'\n'/,}"
    is_secured || echo "listeners=PLAINTEXT://${in_address[$id]}:${port[$id]}"
  fi
  ! is_secured || secure_properties "$id"
  settings_of "$id"
  ! is_secured || [[ ${role[$id]} != broker ]] || super_users "$id"
}

# --- processes

# Prints the process id of a running node. The file may be stale, and its id may belong to another process, which must
# receive no signal. So the process counts only if the node's properties file is on its command line.
pid_of() {
  local pid file
  file=$(pid_file_of "$1")
  [[ -r $file ]] || return 1
  pid=$(<"$file")
  [[ $pid =~ ^[0-9]+$ ]] || return 1
  if [[ -d /proc/self ]]; then
    tr '\0' '\n' 2>/dev/null <"/proc/$pid/cmdline" | grep -Fxq -- "$(properties_of "$1")" || return 1
  else
    ps -ww -o command= -p "$pid" 2>/dev/null | grep -Fq -- "$(properties_of "$1")" || return 1
  fi
  echo "$pid"
}

# Finds the nodes of this machine that run without a process id in DIR, and writes that file again. Ends the script if a
# node runs from a folder that this command does not know, such as that of another package.
find_processes() {
  local id process folder missing=
  for id in "${ids[@]}"; do
    [[ -z ${own_host[${host[$id]}]:-} || -e $data/run/node-$id.pid ]] || missing+="|$id"
  done
  [[ -n $missing && -d /proc/self && $dry_run == no ]] || return 0
  while IFS= read -r process; do
    process=${process%/cmdline}
    [[ $(tr '\0' '\n' 2>/dev/null <"$process/cmdline") =~ (Broker|Controller)Main.(/.*)/config/node-([0-9]+)\.properties$ ]] || continue
    folder=${BASH_REMATCH[2]} id=${BASH_REMATCH[3]}
    if [[ $folder == "$data" ]]; then
      mkdir -p "$data/run" && echo "${process#/proc/}" >"$(pid_file_of "$id")"
    elif [[ " ${named[*]} " != *" --data "* || -n $on ]] && [[ $process/ns/net -ef /proc/self/ns/net && ! -e $folder/inventory.conf ]] \
      && [[ ! -e $(properties_of "$id") || -n $on ]] && grep -Fxqs "controller.quorum.voters=$(controllers)" "$folder/config/node-$id.properties"; then
      die "node $id runs from another folder of its machine; name that there with --data $(quoted "$folder")" \
        "(docs/operating/deploy.md#nodes-on-this-machine)"
    fi
  done < <(grep -lsE "/config/node-(${missing#|})\\.properties" /proc/[0-9]*/cmdline || true)
}

is_running() { pid_of "$1" >/dev/null; }
is_gone() { ! is_running "$1" && ! is_ending "$1"; }

# Succeeds if a killed process still exists. It has no command line any more, but may still hold its ports. Threads of
# the kernel have no command line either, so they are excluded by their parent. A zombie with one thread counts as gone:
# it only waits for its parent.
is_ending() {
  local pid tasks
  pid=$(cat "$(pid_file_of "$1")" 2>/dev/null) || return 1
  [[ $pid =~ ^[0-9]+$ && -r /proc/$pid/status && -z $(tr -d '\0' 2>/dev/null <"/proc/$pid/cmdline") ]] || return 1
  ! grep -q '^PPid:[[:space:]]*2$' "/proc/$pid/status" 2>/dev/null || return 1
  tasks=("/proc/$pid/task"/*)
  [[ ${#tasks[@]} -gt 1 ]] || ! grep -q '^State:[[:space:]]*[ZX]' "/proc/$pid/status" 2>/dev/null
}

# Prints the state of node $1: running, paused or stopped.
state_of() {
  local pid
  if ! pid=$(pid_of "$1"); then
    echo stopped
  elif grep -q '^State:[[:space:]]*[Tt]' "/proc/$pid/status" 2>/dev/null; then
    echo paused
  else
    echo running
  fi
}

require_free_port() {
  if port_is_taken "${host[$1]}" "${port[$1]}"; then
    die "port ${port[$1]} of node $1 (${role[$1]}) is in use by another process: stop it" \
      "(ss -ltnp 'sport = :${port[$1]}' shows it), or give node $1 another port in $inventory"
  fi
  if [[ $(health_port "$1") -gt 0 ]] && port_is_taken "${host[$1]}" "$(health_port "$1")"; then
    die "port $(health_port "$1") of node $1 (${role[$1]}, health and metrics) is in use by another process: stop it," \
      "or set ${role[$1]} health.port=PORT in $inventory"
  fi
}

# If neither the inventory nor DIR has the cluster's id, asks the machines for it.
require_formatted() {
  [[ -z $(known_id) && $dry_run == no ]] || return 0
  ask_nodes || true
  [[ -r $data/cluster.id ]] || die "the cluster in $data is not formatted; first run: $(hint format)"
  [[ -n $on ]] || use_identity
}

# Stores the cluster's id $1 atomically: an interruption leaves no partial file.
keep_cluster_id() {
  echo "$1" >"$data/cluster.id.$$"
  mv "$data/cluster.id.$$" "$data/cluster.id"
}

known_id() { if [[ -r $data/cluster.id ]]; then echo "$(<"$data/cluster.id")"; else echo "${of_cluster[cluster-id]:-}"; fi; }
cluster_id() { known_id | sed 's/^$/CLUSTER_ID/'; }

# Ends the script if the inventory or DIR has another id than $1. $2 says who has that id.
require_same_cluster() {
  [[ ${of_cluster[cluster-id]:-$1} == "$1" ]] || die "$2 the cluster $1, but $inventory has the line cluster-id ${of_cluster[cluster-id]}"
  [[ ! -r $data/cluster.id || $(<"$data/cluster.id") == "$1" ]] || die "$2 the cluster $1, but $data belongs to $(<"$data/cluster.id")"
}

# Sets JVM_OPTIONS for node $1, with the heap and the options of the inventory. $2 is as for jvm_options.
options_of_node() {
  local heap=${of_cluster[heap $1]:-${of_cluster[heap ${role[$1]}]:-${of_cluster[heap all]:-}}}
  [[ -z $heap ]] || local TIDEMARK_HEAP_OPTS=-Xmx$heap
  local TIDEMARK_JVM_OPTS="${TIDEMARK_JVM_OPTS:-} ${of_cluster[jvm all]:-} ${of_cluster[jvm ${role[$1]}]:-} ${of_cluster[jvm $1]:-}"
  jvm_options "${role[$1]}" "$(log_directory_of "$1")" "${@:2}"
}

# Sets LAUNCH to the command line of node $1.
launch_command() {
  local main=io.tidemark.server.BrokerMain
  [[ ${role[$1]} == broker ]] || main=io.tidemark.quorum.app.ControllerMain
  options_of_node "$1"
  node_java "$(temporary_of "$1")"
  LAUNCH=("${NODE_JAVA[@]}" "${JVM_OPTIONS[@]}" -cp "$CLASS_PATH" "$main" "$(properties_of "$1")")
}

# Prepares everything that the process of node $1 needs, and sets LAUNCH.
prepare_launch() {
  local id=$1 logs
  logs=$(log_directory_of "$id")
  make_room_for "$id"
  launch_command "$id"
  write_properties "$id"
  mkdir -p "$logs" "$data/run"
  # Done before the process starts, so that the output of its predecessor is not taken for its own.
  : >"$logs/stdout.log"
  : >"$logs/stderr.log"
}

launch() {
  local id=$1 logs detach=()
  logs=$(log_directory_of "$id")
  prepare_launch "$id"
  if is_a_service "$id"; then
    rm -f "$(pid_file_of "$id")"
    systemctl start --no-ask-password "$(unit_of "$id")" || die "systemd did not start node $id: systemctl status" \
      "$(unit_of "$id"). If the user $(id -un) may not start the unit, see docs/operating/deploy.md#systemd"
    wait_for 10 test -e "$(pid_file_of "$id")" || die "systemd did not start node $id: journalctl -u $(unit_of "$id")"
    return
  fi
  # Starts the node in its own session, so that an interrupted script or closed terminal does not stop it.
  ! command -v setsid >/dev/null || detach=(setsid)
  nohup "${detach[@]}" ${TIDEMARK_LAUNCHER:+"$TIDEMARK_LAUNCHER" "$id"} "${LAUNCH[@]}" </dev/null >>"$logs/stdout.log" 2>>"$logs/stderr.log" &
  echo $! >"$(pid_file_of "$id")"
  record_launch "$id" $!
}

# Prints the transport of the quorum. The last setting in the inventory applies, as in a node's properties.
rpc() {
  local setting found=grpc
  for setting in "${settings[@]}"; do
    [[ ! $setting =~ ^(all|controller)\ quorum\.rpc=(.*)$ ]] || found=${BASH_REMATCH[2],,}
  done
  echo "$found"
}

is_ready() { grep -q "^TIDEMARK READY node=$1\b" "$(log_directory_of "$1")/stdout.log" 2>/dev/null; }

# Succeeds if the process of node $1 ended before the node was ready. Checks the process first: a node that becomes
# ready between the two checks has not died. Uses the process id alone, because a new process is not recognized as the
# node before it shows its command line.
has_died() { ! kill -0 "$(<"$(pid_file_of "$1")")" 2>/dev/null && ! is_ready "$1"; }

# Succeeds if node $1 is ready, or if one of the nodes "$@" has died, which sets DEAD. A controller would wait forever
# for others that have died.
ready_or_any_dead() {
  local id
  ! is_ready "$1" || return 0
  for id in "$@"; do
    ! has_died "$id" || { DEAD=$id; return 0; }
  done
  return 1
}

# Succeeds if more than two processes for each core have wanted to run during the last minute.
is_overloaded() { [[ -r /proc/loadavg && $(cut -d . -f 1 /proc/loadavg) -gt $((2 * $(nproc))) ]]; }

# Waits until node $1 is ready. The nodes "$@" were started together. An overloaded machine gets five times the default.
await_ready() {
  local id=$1 logs status=0 DEAD='' round=1
  logs=$(log_directory_of "$id")
  until wait_for "$START_TIMEOUT_S" ready_or_any_dead "$@"; do
    if [[ -n ${TIDEMARK_START_TIMEOUT_S:-} || $round -eq 5 ]] || ! is_overloaded; then
      die "node $id is not ready after $((round * START_TIMEOUT_S)) s: $(last_word_of "$id"); see $logs"
    fi
    round=$((round + 1))
    echo "node $id is not ready yet, and this machine is overloaded: waiting on"
  done
  if [[ -n $DEAD ]]; then
    logs=$(log_directory_of "$DEAD")
    # Only the shell that has started a process learns its status. For any other, wait gives 127.
    wait "$(<"$(pid_file_of "$DEAD")")" 2>/dev/null || status=$?
    die "node $DEAD did not start: $(reason_of_end "$logs" "$status"); see $logs"
  fi
  echo "node $id (${role[$id]}) is ready on ${in_address[$id]}:${port[$id]}"
}

# Prints why the node with the logs in $1 has ended with the status $2. Java reports its own failures on the standard
# output.
reason_of_end() {
  local reason
  reason=$(awk '
    /^# A fatal error has been detected/ { next_is = "Java crashed: "; next }
    /^# There is insufficient memory/ { next_is = "Java has too little memory: "; next }
    /^Error occurred during initialization of/ { next_is = "Java cannot start: "; next }
    /^# An error report file/ { next_is = "; its report is "; next }
    /^Terminating due to / { printf "%s", $0 }
    next_is != "" && sub(/^[# ]*/, "") && $0 != "" { printf "%s%s", next_is, $0; next_is = "" }' "$1/stdout.log")
  if [[ -z $reason && $2 -gt 128 && $2 -le 192 ]]; then
    reason="it was ended by SIG$(kill -l "$2")"
    [[ $2 -ne 137 ]] || reason+=", which Linux also sends when memory runs out"
  fi
  [[ -n $reason ]] || reason=$(grep -vE '^$|^warning: |^(NOTE: )?Picked up |^Error: (Could not create the Java|A fatal exception)' \
    "$1/stderr.log" | sed -n '$p')
  [[ -n $reason ]] || reason=$(last_line "$1/stdout.log")
  echo "${reason:-it ended without a message}"
}

# Prints the last line of file $1 that is not empty, if there is one.
last_line() { [[ ! -e $1 ]] || sed -n '/./h; $ { x; p }' "$1"; }

# Prints the last line that node $1 has logged.
last_word_of() {
  local line
  line=$(last_line "$(log_directory_of "$1")/node.log")
  echo "${line:-its log is empty}"
}

# Starts the nodes "$@" that do not run, and waits until all of them are ready. A node that already runs may have been
# started a moment ago, or may hang.
start_nodes() {
  local id started=() paused=()
  require_formatted
  require_java
  require_class_path
  for id in "$@"; do
    if is_running "$id"; then
      echo "node $id (${role[$id]}) is already $(state_of "$id")"
      [[ $(state_of "$id") != paused ]] || paused+=("$id")
    else
      require_free_port "$id"
      started+=("$id")
    fi
  done
  for id in "${started[@]}"; do
    launch "$id"
    # From here on a controller without a log is one that has lost it.
    [[ ${role[$id]} != controller ]] || : >"$data/cluster.started"
  done
  for id in "$@"; do
    [[ " ${paused[*]} " != *" $id "* ]] || continue
    if [[ " ${started[*]} " == *" $id "* ]] || ! is_ready "$id"; then
      await_ready "$id" "${started[@]}"
    fi
  done
  for id in "${started[@]}"; do
    grep '^warning: the class archive' "$(log_directory_of "$id")/stderr.log" || true
  done | sort -u >&2
  [[ ${#paused[@]} -eq 0 ]] || die "paused nodes are not ready: ${paused[*]}; to continue one: $(hint resume "${paused[0]}")"
}

all_gone() {
  local id
  for id in "$@"; do
    is_gone "$id" || return 1
  done
}

# Prints, for each of the nodes "$@" that still run, how often it has reported progress of its shutdown.
stop_progress() {
  local id
  for id in "$@"; do
    is_gone "$id" || echo "$id $(grep -c "^TIDEMARK STOPPING node=$id " "$(log_directory_of "$id")/stdout.log" 2>/dev/null)"
  done
}

# Waits until the nodes "$@" have ended. Fails if none of them makes progress for $STOP_TIMEOUT_S.
await_stop() {
  local now before='' since=$SECONDS
  until all_gone "$@"; do
    now=$(stop_progress "$@")
    if [[ $now != "$before" ]]; then
      before=$now
      since=$SECONDS
    fi
    [[ $((SECONDS - since)) -lt $STOP_TIMEOUT_S ]] || return 1
    sleep 0.1
  done
}

stop_nodes() {
  local id pid forced=() running=() before=$SECONDS
  for id in "$@"; do
    if pid=$(pid_of "$id"); then
      running+=("$id")
      kill -TERM "$pid" 2>/dev/null || true
      # A paused process handles SIGTERM only after SIGCONT.
      kill -CONT "$pid" 2>/dev/null || true
    fi
  done
  if ! await_stop "$@"; then
    for id in "$@"; do
      if pid=$(pid_of "$id"); then
        kill -KILL "$pid" 2>/dev/null || true
        forced+=("$id")
      fi
    done
    wait_for 10 all_gone "$@" || die "cannot kill all of the nodes $*"
  fi
  for id in "$@"; do
    rm -f "$(pid_file_of "$id")"
  done
  if [[ ${#running[@]} -eq 0 ]]; then
    echo "not running: $*"
    return
  fi
  echo "stopped: ${running[*]} ($((SECONDS - before)) s)"
  [[ ${#forced[@]} -eq 0 ]] || die "killed, because they made no progress for $STOP_TIMEOUT_S s: ${forced[*]}"
}

# The brokers go first, because their controlled shutdown needs the controllers.
down() {
  local of chosen status=0
  for of in broker controller; do
    mapfile -t chosen < <(of_role "$of")
    [[ ${#chosen[@]} -eq 0 ]] || (on_nodes halt -- "${chosen[@]}") || status=1
  done
  return "$status"
}

here_start() { start_nodes "$@"; }
here_halt() { stop_nodes "$@"; }

here_stop() {
  local id
  for id in "$@"; do
    is_running "$id" || die "node $id is not running"
  done
  stop_nodes "$@"
}

here_kill() {
  signal_node KILL "$1"
  wait_for 10 is_gone "$1" || die "node $1 is still running"
  rm -f "$(pid_file_of "$1")"
  echo "killed node $1"
}

here_pause() { signal_node STOP "$1" && echo "paused node $1"; }
here_resume() { signal_node CONT "$1" && echo "resumed node $1"; }
here_directory() { echo "${directory[$1]}"; }

here_logs() {
  local log
  log=$(log_directory_of "$1")/node.log
  if [[ $dry_run == yes ]]; then
    quoted tail -n 100 "${@:2}" "$log"
    return
  fi
  [[ -r $log ]] || die "node $1 has no log yet ($log)"
  shift
  exec tail -n 100 "$@" "$log"
}

# Runs the task $1 in place of node $2, with the node's settings and its options of Java.
here_stand_in() {
  local id all=()
  # A node that awaits secure has no keys yet.
  [[ ${of_cluster[security]:-} != tls ]] || was_secured || of_cluster[security]=none
  for id in "${ids[@]}"; do
    all+=("$(described "$id")")
  done
  require_java
  require_class_path
  options_of_node "$2" "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml"
  print_properties "$2" | ${TIDEMARK_LAUNCHER:+"$TIDEMARK_LAUNCHER" "$2"} "$JAVA" "${JVM_OPTIONS[@]}" \
    -cp "$CLASS_PATH" io.tidemark.tool.cli.CliMain stand-in "$1" "${all[@]}"
}

signal_node() {
  local pid
  pid=$(pid_of "$2") || die "node $2 is not running"
  kill "-$1" "$pid" || die "node $2 (process $pid) did not accept the signal"
}

# --- what is known of nodes

# What is known of each node, by id: its state (running, paused, stopped or unreachable), its process id, the path of
# its directory, and the mark files there.
declare -A state process marks path
# Set once a machine has named the cluster's id.
id_is_on_a_machine=

here_facts() {
  local id mark found has_run=- secured=''
  [[ ! -e $data/cluster.started ]] || has_run=started
  ! was_secured || secured=secured
  for id in "$@"; do
    found=
    for mark in .lock meta.properties quorum.joining quorum.awaiting-image quorum.removed quorum.started; do
      has_several_disks "$id" || [[ ! -e ${directory[$id]}/$mark ]] || found+=$mark,
    done
    echo "node $id $(state_of "$id") $(pid_of "$id" || echo -) ,$found ${directory[$id]}"
    # The directories know it too, and outlive the files of DIR.
    [[ $found != *meta.properties,* ]] || sed -n 's/^cluster\.id=/cluster /p' "${directory[$id]}/meta.properties"
    [[ ! $found =~ (quorum\.started|\.lock), && ! -d $(log_directory_of "$id") ]] || has_run=started
  done
  echo "cluster $(cat "$data/cluster.id" 2>/dev/null || echo -) $has_run $secured"
}

# Asks all machines, or those of the nodes "$@", for the state of their nodes; fails if any does not answer. Stores the
# cluster's id, and whether the cluster was started and secured, if a machine knows it.
ask_nodes() {
  local answers complete=0 kind a b c d rest id of=("$@")
  [[ ${#of[@]} -gt 0 ]] || of=("${ids[@]}")
  for id in "${of[@]}"; do
    state[$id]=unreachable process[$id]=- marks[$id]=, path[$id]=${directory[$id]}
  done
  answers=$(on_nodes facts -- "${of[@]}") || complete=1
  if [[ $dry_run == yes ]]; then
    echo "$answers"
    return
  fi
  while read -r kind a b c d rest; do
    case $kind in
      node) state[$a]=$b process[$a]=$c marks[$a]=$d path[$a]=$rest ;;
      cluster)
        [[ $a == - ]] || { require_same_cluster "$a" "a machine of $inventory has nodes of"; id_is_on_a_machine=yes; }
        [[ $a == - && $b != started && -z $c ]] || mkdir -p "$data"
        [[ $a == - || -r $data/cluster.id ]] || keep_cluster_id "$a"
        [[ $b != started ]] || : >"$data/cluster.started"
        [[ $c != secured ]] || : >"$data/cluster.secured"
        ;;
    esac
  done <<<"$answers"
  return "$complete"
}

# Succeeds if the directory of node $1 contains the mark file $2.
has_mark() { [[ ${marks[$1]} == *,"$2",* ]]; }

# --- commands

up() { start_where_they_are "${ids[@]}"; }

start_where_they_are() {
  prepare_start "$@"
  on_nodes start -- "$@"
}

# Ends the script if this operator cannot start the nodes "$@".
prepare_start() {
  local id
  require_formatted
  require_no_secure_pending
  for id in "$@"; do
    # From here on a controller without a log is one that has lost it.
    [[ $dry_run == yes || ${role[$id]} != controller ]] || is_here "$id" || : >"$data/cluster.started"
  done
  provide_keys "$@"
}

# Starts node $1 with an empty directory. A broker registers with the controllers by itself.
start_new() {
  local mode=again
  ! has_several_disks "$1" || mode=new
  require_formatted
  if [[ $dry_run == no ]] && ! is_here "$1" \
    && [[ $(over_ssh "${host[$1]}" "test -e $(far "$(install_of "${host[$1]}")/current") || echo missing") == missing ]]; then
    deploy "$1"
  fi
  if [[ ${role[$1]} == controller ]]; then
    quorum_join "$1"
  else
    on_nodes format-nodes "$mode" "$(cluster_id)" -- "$1" || exit 1
    start_where_they_are "$1"
  fi
}

# Stops node $1 unless clients or the quorum would suffer. The command's option --force skips that check.
stop() {
  if [[ -z ${GIVEN[--force]:-} ]]; then
    ask_nodes "$1" || exit 1
    [[ ${state[$1]:-} == stopped ]] || safe_to_stop "$1" --without-pause \
      || die "node $1 was not stopped. To do it all the same: $(hint "$command" "$1" --force)"
  fi
  on_nodes "$2" -- "$1"
}

restart() {
  [[ -n ${GIVEN[--force]:-} ]] || may_restart "$1" || die "node $1 was not stopped. To do it all the same: $(hint restart "$1" --force)"
  prepare_start "$1"
  stop "$1" halt || exit 1
  on_nodes start -- "$1"
}

format() {
  local id mode=fresh fresh=() joining=() known='' cluster_id=${GIVEN[--cluster-id]:-} image=${GIVEN[--from-image]:-}
  [[ -z ${GIVEN[--ignore-formatted]:-} ]] || mode=again
  require_java
  require_class_path
  [[ $dry_run == yes ]] || mkdir -p "$data"
  ask_nodes || die "nothing was formatted: not all machines answered"
  [[ -n $cluster_id$image ]] || ! is_missing || exit 1
  [[ -n $image ]] || ! is_new || { choose_security; [[ -n $cluster_id ]] || require_no_secure_pending; }
  if [[ -s $data/cluster.formatting ]]; then
    # The first format was interrupted. The directories that it has formatted belong to the same cluster and are kept.
    mode=again
    known=$(<"$data/cluster.formatting")
  elif [[ -r $data/cluster.id ]]; then
    known=$(<"$data/cluster.id")
  fi
  [[ -z $known || -z $cluster_id || $cluster_id == "$known" ]] || die "$data already belongs to the cluster $known"
  cluster_id=${known:-${cluster_id:-${of_cluster[cluster-id]:-}}}
  [[ -z $cluster_id ]] || require_same_cluster "$cluster_id" "this would format"
  if [[ -n $image ]]; then
    format_from_image "$image" "$cluster_id"
    return
  fi
  if [[ -z $cluster_id && $dry_run == yes ]]; then
    cluster_id=CLUSTER_ID
  fi
  [[ -n $cluster_id ]] || cluster_id=$(model_main random-cluster-id)
  [[ $dry_run == yes || -r $data/cluster.id ]] || echo "$cluster_id" >"$data/cluster.formatting"
  for id in "${ids[@]}"; do
    if lost_its_log "$id"; then
      require_may_join "$id"
      joining+=("$id")
    else
      fresh+=("$id")
    fi
  done
  if [[ ${#joining[@]} -gt 0 ]]; then
    on_nodes format-nodes joining "$cluster_id" -- "${joining[@]}" || exit 1
    mode=again
  fi
  if [[ ${#fresh[@]} -gt 0 ]]; then
    on_nodes format-nodes "$mode" "$cluster_id" -- "${fresh[@]}" || exit 1
  fi
  if [[ $dry_run == no ]]; then
    keep_cluster_id "$cluster_id"
    rm -f "$data/cluster.formatting"
    complete_inventory
  fi
}

# Formats nodes of this machine. $1 is fresh, again (keeps directories that are already formatted), joining (controllers
# that join a working quorum) or awaiting-image (controllers that must not start before new-quorum has given them an
# image). $2 is the cluster's id; the node ids follow. new is like again, for a broker that has lost all its disks.
here_format_nodes() {
  local id mode=$1 any=no arguments=(--cluster-id "$2")
  case $1 in
    again | new) arguments+=(--ignore-formatted) ;;
    joining) arguments+=(--joining) ;;
    awaiting-image) arguments+=(--ignore-formatted --awaiting-image) ;;
  esac
  shift 2
  require_java
  require_class_path
  mkdir -p "$data"
  for id in "$@"; do
    write_properties "$id"
    if keeps_its_disks "$id" "$mode"; then
      echo "broker $id has run before, so none of its disks is formatted now. For a new disk, once the broker runs:" \
        "$(hint disk format "$id" PATH); if all are new: $(hint start "$id" --new)"
      continue
    fi
    any=yes
    arguments+=(--config "$(properties_of "$id")")
  done
  [[ $any == no ]] || model_main format "${arguments[@]}" || exit 1
  keep_cluster_id "${arguments[1]}"
}

# Makes all controllers start from an image; brokers keep their data. Can be repeated until the first controller has
# been started. The directories of controllers on other machines are created here, from a single read of the image, and
# then sent.
#
# Checks the image before it changes anything. Then it marks all controllers, so that none starts without the image,
# wherever this is interrupted: an empty quorum would make brokers delete partitions that it does not know.
format_from_image() {
  local image=$1 cluster_id=$2 id arguments=() controllers=() brokers=() kept=() sent=() staged=$data/new-quorum
  [[ -r $image ]] || die "cannot read the image $image"
  [[ -n $cluster_id ]] || die "format --from-image needs the --cluster-id of the old cluster, to which the brokers belong"
  for id in "${ids[@]}"; do
    if [[ ${role[$id]} == broker ]]; then
      brokers+=("$id")
      continue
    fi
    controllers+=("$id")
    if is_here "$id"; then kept+=("$id"); else sent+=("$id"); fi
    [[ $dry_run == no ]] || continue
    [[ ${state[$id]} == stopped ]] || die "controller $id is ${state[$id]}: stop all controllers first"
    ! has_mark "$id" quorum.started \
      || die "${path[$id]} still holds the log of controller $id: move it away first"
  done
  in_java quorum check-image "$image" || die "nothing was formatted: the controllers cannot start from $image"
  on_nodes await-image -- "${controllers[@]}" || exit 1
  [[ ${#kept[@]} -eq 0 ]] || on_nodes format-nodes awaiting-image "$cluster_id" -- "${kept[@]}" || exit 1
  [[ ${#brokers[@]} -eq 0 ]] || on_nodes format-nodes again "$cluster_id" -- "${brokers[@]}" || exit 1
  [[ $dry_run == yes ]] || rm -rf "$staged"
  for id in "${sent[@]}"; do
    directory[$id]=$staged/$id
  done
  [[ ${#sent[@]} -eq 0 ]] || on_this_machine format-nodes awaiting-image "$cluster_id" "${sent[@]}" || exit 1
  [[ $dry_run == yes ]] || keep_cluster_id "$cluster_id"
  for id in "${controllers[@]}"; do
    arguments+=(--directory "$id=${directory[$id]}")
  done
  in_java quorum new-quorum --image "$image" --controllers "$(controllers)" --cluster-id "$cluster_id" "${arguments[@]}" || exit 1
  for id in "${sent[@]}"; do
    send_directory "$id" "$staged/$id" || exit 1
  done
  # Stores the cluster's id on these machines; their nodes are formatted already.
  [[ ${#sent[@]} -eq 0 ]] || on_nodes format-nodes again "$cluster_id" -- "${sent[@]}" || exit 1
  [[ $dry_run == yes ]] || rm -rf "$staged"
}

# Marks controllers that are already formatted, so that they do not start without the image either.
here_await_image() {
  local id
  for id in "$@"; do
    [[ ! -e ${directory[$id]}/meta.properties || -e ${directory[$id]}/quorum.started ]] \
      || : >"${directory[$id]}/quorum.awaiting-image"
  done
}

# Sends the folder $2 to another machine as the directory of node $1. An existing directory is renamed, not deleted.
send_directory() {
  local place
  place=$(quoted "${path[$1]}")
  if [[ $dry_run == yes ]]; then
    quoted tar -czf "$2.tar.gz" -C "$2" .
  else
    tar -czf "$2.tar.gz" -C "$2" . || return
  fi
  told_of "${host[$1]}" over_ssh "${host[$1]}" "rm -rf $place.new && mkdir -p $place.new \
&& tar -xzf - -C $place.new && { test ! -e $place || { chmod go= $place && mv $place $place.before-\$(date +%Y%m%d%H%M%S)-\$\$; }; } \
&& mv $place.new $place" "$2.tar.gz"
}

# Succeeds if controller $1 has no formatted directory although the cluster has been started before.
lost_its_log() {
  [[ $dry_run == no && ${role[$1]} == controller && -e $data/cluster.started ]] && ! has_mark "$1" meta.properties
}

# Ends the script unless controller $1 may join again: the quorum must work, and no other member may be missing.
require_may_join() {
  local answer
  answer=$(quorum_main may-join "$1") || die "controller $1 is not formatted: it has no log, and this cluster has been" \
    "started before. See above; if a majority of the controllers is lost, see docs/operating/controllers.md (format --from-image)"
  [[ $answer == member ]] || die "controller $1 is not a member of the quorum; to add it: $(hint quorum add "$1")"
}

# Runs a Java tool that queries or changes the cluster; a dry run only prints the command, without the JVM's tuning.
java_tool() {
  local word words=()
  for word in "$@"; do
    [[ $dry_run == yes && $word =~ ^-(X|D.*netty|Djdk\.nio|Dtidemark\.class) ]] || words+=("$word")
  done
  if [[ $dry_run == yes ]]; then quoted "$JAVA" "${words[@]}"; else "$JAVA" "$@"; fi
}

# Runs the subcommand "$@" of Java for this cluster. Only the changes of the quorum write a log file.
in_java() {
  require_java
  require_class_path
  if [[ $1 == quorum && $2 != members ]]; then
    jvm_options controller "$data/logs/quorum"
    CLIENT_PATH=$CLASS_PATH
  else
    client_options
    record_missing_archives
    JVM_OPTIONS=("${CLIENT_OPTIONS[@]}" -XX:MaxRAMPercentage=60)
  fi
  [[ $dry_run == no ]] || printf '%s ' "TIDEMARK_RESOLVED=\$($(hint resolve))"
  TIDEMARK_RESOLVED=$(resolve) java_tool "${JVM_OPTIONS[@]}" -XX:TieredStopAtLevel=1 -cp "$CLIENT_PATH" io.tidemark.tool.cli.CliMain "$@"
}

# Like in_java, but Java takes the place of this script, and so gets its signals.
become_java() {
  [[ $dry_run == no ]] || { in_java "$@"; return; }
  TIDEMARK_RESOLVED=$(resolve) run_java -XX:MaxRAMPercentage=60 io.tidemark.tool.cli.CliMain "$@"
}

model_main() {
  archive_options controller
  "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${ARCHIVE_OPTIONS[@]}" -cp "$CLASS_PATH" io.tidemark.node.FormatMain "$@"
}

# Queries or changes the quorum: quorum_main COMMAND ARGUMENTS...
quorum_main() { require_formatted && in_java quorum "$@"; }

require_controller() {
  [[ ${role[${1:-}]:-} == controller ]] \
    || die "there is no controller ${1:-} in $inventory, only: $(of_role controller | xargs)"
}

# Makes controller $1 a member of the quorum, in place of the member $2 if it is given. QuorumTool decides which steps
# remain.
quorum_join() {
  local id=$1 old=${2:-} plan steps=() step
  ask_nodes "$id" || exit 1
  [[ $dry_run == no ]] || state[$id]=STATE process[$id]=PID marks[$id]=MARKS
  plan=$(quorum_main plan "$id" ${old:+--replaces "$old"} --state "${state[$id]}" --pid "${process[$id]}" \
    --marks "${marks[$id]}" --directory "${path[$id]}" ${GIVEN[--timeout]:+--timeout "${GIVEN[--timeout]}"}) || exit 1
  if [[ $dry_run == yes ]]; then
    echo "$plan"
    # The plan for a new node.
    plan=$(printf '%s\n' "format $id" "start $id" "await $id")
    [[ ${old:-$id} == "$id" ]] || plan+=$'\n'"remove $old"
  fi
  mapfile -t steps <<<"$plan"
  for step in "${steps[@]}"; do
    quorum_step "${step%% *}" "${step#* }" || exit 1
  done
}

# Carries out the step $1 of a plan for the controller $2.
quorum_step() {
  case $1 in
    say) echo "$2" ;;
    timeout) export TIDEMARK_START_TIMEOUT_S=$2 && START_TIMEOUT_S=$2 ;;
    format) on_nodes format-nodes joining "$(cluster_id)" -- "$2" ;;
    start) start_where_they_are "$2" ;;
    stop) on_nodes halt -- "$2" ;;
    await)
      quorum_main await "$2" --timeout "$START_TIMEOUT_S" \
        || die "controller $2 runs, but is not a member of the quorum after $START_TIMEOUT_S s; see" \
          "$(log_directory_of "$2") and: $(hint quorum members)"
      [[ $dry_run == yes ]] || echo "controller $2 is a member of the quorum; brokers that run have been told"
      ;;
    remove) quorum_remove "$2" ;;
    *) die "unknown step: $*" ;;
  esac
}

quorum_remove() {
  local id=$1
  quorum_main remove "$@" ${GIVEN[--timeout]:+--timeout "${GIVEN[--timeout]}"} || exit 1
  [[ ${role[$id]:-} == controller ]] || return 0
  on_nodes removed -- "$id" || exit 1
  [[ $dry_run == yes ]] || echo "now delete the line of controller $id from $inventory: nodes contact the" \
    "controllers of the inventory when they start"
}

here_removed() {
  [[ ! -d ${directory[$1]} ]] || : >"${directory[$1]}/quorum.removed"
  ! is_running "$1" || stop_nodes "$1"
}

quorum() {
  local command=$1
  shift
  require_formatted
  case $command in
    members) quorum_main members "$@" ;;
    transfer)
      [[ ${#WORDS[@]} -eq 0 ]] || require_controller "${WORDS[0]}"
      quorum_main transfer "$@"
      ;;
    add)
      require_controller "${WORDS[0]}"
      quorum_join "${WORDS[0]}"
      ;;
    remove) quorum_remove "${WORDS[0]}" ${GIVEN[--force]:+--force} ;;
    replace)
      set -- "${WORDS[@]}"
      require_controller "${2:-$1}"
      [[ $1 != "${2:-}" ]] || die "to replace $1 by itself, with an empty directory: $(hint quorum replace "$1")"
      quorum_join "${2:-$1}" "$1"
      ;;
  esac
}

# Asks the controllers and the health ports for the cluster's state; "$@" are arguments of the status tool.
ask() { require_formatted && in_java status "$@"; }

health() {
  local id lost='' controllers
  require_formatted
  if [[ (-e $data/cluster.started || -n ${of_cluster[cluster-id]:-}) && $dry_run == no ]]; then
    mapfile -t controllers < <(of_role controller)
    ask_nodes "${controllers[@]}" || true
    for id in "${controllers[@]}"; do
      [[ ${state[$id]} == unreachable || ! -e $data/cluster.started ]] || has_mark "$id" meta.properties || lost+=,$id
    done
  fi
  ask --health ${lost:+--lost "${lost#,}"} "$@"
}

status() {
  local id
  if [[ ${1:-} != --json ]]; then
    ask_nodes || true
  fi
  if [[ ${1:-} != --json && $dry_run == no ]]; then
    printf '%-6s %-11s %-22s %-8s %s\n' node role address process pid
    for id in "${ids[@]}"; do
      printf '%-6s %-11s %-22s %-8s %s\n' "$id" "${role[$id]}" "${in_address[$id]}:${port[$id]}" \
        "${state[$id]:--}" "${process[$id]#-}"
    done
    echo
  fi
  ask "$@"
}

nodes() {
  local id
  ask_nodes || true
  [[ $dry_run == no ]] || return 0
  for id in "${ids[@]}"; do
    echo "$id ${role[$id]} ${host[$id]} ${state[$id]} $(property_of "$id" broker.rack '')"
  done
}

# Copies the folder $2 of node $1 into the folder $3.
copy_log() {
  local pack lack
  [[ ! -e $3/$2 ]] || die "$3/$2 exists already: remove it, or name another folder"
  ask_nodes "$1" || exit 1
  if [[ $dry_run == no ]] && has_several_disks "$1"; then
    path[$1]=$(disk_with "$1" "$2") || exit 1
  fi
  # Status 1 of tar means that a file grew while it was read, as the log of a running broker does.
  pack="$(quoted tar -cf - -C "${path[$1]}" -- "$2") || test \$? -eq 1"
  if [[ $dry_run == yes ]]; then
    if is_here "$1"; then echo "$pack"; else over_ssh "${host[$1]}" "$pack"; fi
    return
  fi
  mkdir -p "$3"
  on_machine_of "$1" "$pack" | tar -xf - -C "$3" || die "cannot copy $2 from node $1"
  echo "copied $2 of node $1 to $3/$2"
  [[ ${state[$1]} == stopped ]] || return 0
  # An orderly stop deletes the journal.
  lack="broker $1 has crashed, so the newest records may be only in its journal: start it first, or copy all of ${path[$1]}"
  on_machine_of "$1" "test ! -e $(quoted "${path[$1]}/journal/state") || $(quoted echo "$lack")"
}

# Names the cluster of this command, unless the script that called this one has done so (TIDEMARK_NAMED).
name_cluster() {
  local line
  [[ -z ${TIDEMARK_NAMED:-} ]] || return 0
  line=$(cluster_line "$inventory" "$data")
  case $name in
    "secure timer" | run | unit | logs | bootstrap | controllers | brokers | nodes | rpc | cluster-id | directory | directories \
      | health-address | console | stand-in | resolve)
      echo "$line" >&2
      ;;
    *) if [[ -n ${GIVEN[--json]:-} || $dry_run == yes ]]; then echo "$line" >&2; else echo "$line"; fi ;;
  esac
}

if [[ -z $on ]]; then
  name=$command
  if [[ $command =~ ^(quorum|secure|operator|user|disk)$ && $# -gt 0 && $1 != -* ]]; then
    name="$command $1"
  fi
  for word in "$@"; do
    if [[ $word == -h || $word == --help ]]; then
      [[ $name == quorum ]] || synopsis_of "$name" >/dev/null || unknown_command "$name"
      help_of "$name"
      exit
    fi
  done
  [[ $command != help ]] || { usage; exit; }
  [[ ! $name =~ ^(quorum|operator|user|disk)$ ]] || die "$name needs one of: $(synopses | sed -n "s/^$name \([a-z]*\).*/\1/p" | xargs)"
  synopsis_of "$name" >/dev/null || unknown_command "$name"
fi
# Makes the path absolute: units and properties contain it, and are read from other directories.
[[ $inventory == /* ]] || inventory=$PWD/$inventory
data=${data:-$(default_data_of "$inventory")}
data=$(absolute "$(dirname "$data")")/$(basename "$data")
if [[ -z $on ]]; then
  require_text_file
  read_inventory <"$inventory"
  [[ ! -r $data/cluster.id ]] || require_same_cluster "$(<"$data/cluster.id")" "another inventory of this name needs another --data: $data belongs to"
else
  inventory=$data/inventory.conf
  received=$(cat)
  read_inventory < <(echo "$received")
  # systemd starts nodes from this copy, so a command that only looks must not replace it with a draft or an old inventory.
  if [[ $command =~ ^(start|configure|format-nodes)$ ]]; then
    [[ ! -r $data/cluster.id ]] || require_same_cluster "$(<"$data/cluster.id")" "$data belongs to"
    mkdir -p "$data"
    # On a full disk, deletes the nodes' reserves to make room; a node needs its reserve only at its start.
    echo "$received" >"$inventory.$$" || { rm -f "$data"/*/"$RESERVE" && echo "$received" >"$inventory.$$"; }
    mv "$inventory.$$" "$inventory"
  fi
fi
find_processes
[[ $dry_run == no ]] || TIDEMARK_BUILT=yes
if [[ -n $on ]]; then
  declare -F "here_${command//-/_}" >/dev/null || die "$command does not run on one machine alone"
  "here_${command//-/_}" "$@"
  exit
fi

# Takes orders-3 for orders 3, unless a number follows: the name of a topic may end like that too.
if [[ $command == why && ! ${2:-} =~ ^[0-9]+$ && ${1:-} =~ ^(.+)-([0-9]+)$ ]]; then
  set -- "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" "${@:2}"
fi
if [[ $name != "$command" ]]; then
  take_arguments "$name" "${@:2}"
else
  take_arguments "$name" "$@"
fi
name_cluster
use_identity
hold_cluster "$name" "$@"
[[ ! $name =~ ^(deploy|up|start|restart|roll|run|unit|secure)$ ]] || { warn_of_kafka_variables; warn_of_own_variables; }
case $command in
  deploy) deploy ;;
  format) format ;;
  up) up ;;
  down) down ;;
  status) status "$@" ;;
  health) with_launches "${ids[*]}" health "$@" ;;
  wait-healthy) health --wait "${GIVEN[--timeout]:-60}" ${GIVEN[--json]:+--json} ;;
  why) in_java why "$@" ;;
  racks) ask --racks "$@" ;;
  check | bundle) become_java cluster "$command" "$@" ;;
  stand-in) on_nodes stand-in "$2" -- "$1" ;;
  console) console "${WORDS[@]}" ;;
  safe-to-stop) safe_to_stop "$(IFS=, && echo "${WORDS[*]}")" ${GIVEN[--json]:+--json} ;;
  roll) roll "$@" ;;
  migrate) mapfile -t chosen < <(of_role controller) && start_where_they_are "${chosen[@]}" && quorum_main migrate "$@" ;;
  diff) differences "$@" ;;
  start) if [[ -n ${GIVEN[--new]:-} ]]; then start_new "${WORDS[0]}"; else start_where_they_are "${WORDS[0]}"; fi ;;
  stop) stop "${WORDS[0]}" stop ;;
  restart) restart "${WORDS[0]}" ;;
  kill | pause | resume | directory) on_nodes "$command" -- "$1" ;;
  logs)
    if is_here "${WORDS[0]}"; then
      here_logs "${WORDS[0]}" ${GIVEN[-f]:+-f}
    else
      cluster_there "${host[${WORDS[0]}]}" logs "${WORDS[0]}" ${GIVEN[-f]:+-f}
    fi
    ;;
  run) require_here "$1"; run_here "$1" ;;
  unit) require_here "$1"; unit_text "$1" ;;
  directories) directories "$1" ;;
  disk) disk_command "$@" ;;
  launch) on_nodes start -- "$1" ;;
  resolve) resolve ;;
  bootstrap) bootstrap ;;
  controllers) controllers ;;
  brokers) nodes_with_role broker ;;
  nodes) nodes ;;
  copy-log) copy_log "$1" "$2-$3" "$4" ;;
  rpc) rpc ;;
  quorum) quorum "$@" ;;
  secure | operator | user) secure_command "$name" "${@:2}" ;;
  cluster-id) require_formatted; cluster_id ;;
  health-address) echo "${in_address[$1]}:$(health_port "$1")" ;;
  *) die "$command is explained, but does nothing" ;;
esac
