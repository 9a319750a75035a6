# Installs Tidemark on the machines of an inventory and configures their nodes; to be sourced by cluster.sh.
#
# Each installation has its own folder, and a link points to the current one. A running process therefore keeps its jars
# when another version is deployed.
# shellcheck shell=bash disable=SC2154

VERSIONS_KEPT=3

deploy() {
  local tarball=${GIVEN[--tarball]:-} hosts version name failed=() job own='' digest=''
  local -A jobs=()
  hosts=$(hosts_of "${@:-${ids[@]}}")
  [[ -n $hosts ]] || die "nothing to deploy: all nodes of $inventory run on this machine"
  if [[ -n $tarball ]]; then
    [[ -r $tarball ]] || die "cannot read the tarball $tarball"
  elif [[ ! -x $ROOT/scripts/dist.sh ]]; then
    # A package packs itself, without the files that it has got since it was unpacked.
    own=$data/tidemark-$(own_version).tar.gz tarball=$own
    [[ $dry_run == yes ]] || { mkdir -p "$data" && with_own_files tar -cf - | gzip -1n >"$own"; } || exit 1
    # Copies of a package differ in their files' times, owners and order.
    [[ $dry_run == yes ]] || digest=$(with_own_files cat | cksum_of -)
  elif [[ $dry_run == yes ]]; then
    quoted "$ROOT/scripts/dist.sh"
    tarball=$ROOT/target/tidemark.tar.gz
  else
    tarball=$("$ROOT/scripts/dist.sh") || exit 1
  fi
  version=$(basename "$tarball" .tar.gz)-${digest:-$(if [[ -r $tarball ]]; then cksum_of "$tarball"; else echo DIGEST; fi)}
  for name in $hosts; do
    told_of "$name" install_on "$name" "$tarball" "$version" &
    jobs[$name]=$!
    [[ $dry_run == no ]] || wait "$!"
  done
  for name in "${!jobs[@]}"; do
    job=0
    wait "${jobs[$name]}" || job=$?
    [[ $job -eq 0 ]] || failed+=("$name")
  done
  [[ -z $own || $dry_run == yes ]] || rm "$own"
  [[ ${#failed[@]} -eq 0 ]] || die "deploy failed on: ${failed[*]}"
  [[ $# -eq 0 ]] || return 0
  ask_nodes || die "Tidemark is installed, but not all machines answered; repeat the command"
  # Snapshots or an image may follow.
  ! is_missing || { [[ -z ${GIVEN[--start]:-} ]]; return; }
  if is_new; then choose_security; else complete_inventory; fi
  [[ -n ${GIVEN[--start]:-} ]] || return 0
  if [[ ${of_cluster[security]:-} == tls && (! -e $data/cluster.started || -e $data/cluster.securing) ]]; then
    secure
  else
    [[ -r $data/cluster.id && ! -s $data/cluster.formatting ]] || format
    up
  fi
}

# Runs "$@" with the files of this package as further arguments.
with_own_files() (
  cd "$ROOT" && shopt -s nullglob
  mapfile -t files < <(find -H ./{bin,config,docs,lib,runtim[e],*.md,broker-node,metadata-quorum,LICENSE,NOTICE,VERSION,COMMIT} \
    ! -type d | LC_ALL=C sort)
  "$@" "${files[@]}"
)

# Succeeds, and says so, if only the inventory or DIR knows the cluster; needs ask_nodes. An empty cluster with that id
# would take the tier and the backups of the old one for its own.
is_missing() {
  [[ -z $id_is_on_a_machine && -n $(known_id) && $dry_run == no ]] || return 1
  echo "$(typed_name): no machine has a node of the cluster $(known_id): check the folders in $inventory, and that the disks" \
    "are mounted. For a new cluster, delete the line cluster-id, and move $data away" >&2
}

# Needs ask_nodes.
is_new() { [[ ! -r $data/cluster.id && ! -s $data/cluster.formatting ]]; }

# Decides on the security of a new cluster whose inventory is silent: one that other machines can reach is secured.
choose_security() {
  local id
  [[ -z ${of_cluster[security]:-}${TIDEMARK_LAUNCHER:-} ]] || return 0
  for id in "${ids[@]}"; do
    ! is_loopback "${host[$id]}" || continue
    if has_own_security; then
      [[ ${role[$id]} != broker || -n $(property_of "$id" listeners '') ]] || die "$inventory has keys for TLS or logins," \
        "but no listeners for broker $id, which would be open. Set them, or add the line: security tls|own|none"
      continue
    fi
    (require_securable) || die "a new cluster beyond loopback is secured, unless $inventory has the line: security none"
    add_to_inventory security tls
  done
}

# Ends the script if the inventory asks for a secured cluster, and secure has not run yet.
require_no_secure_pending() {
  [[ ${of_cluster[security]:-} == tls && $dry_run == no ]] && ! was_secured && ask_nodes && ! was_secured || return 0
  die "this cluster is to be secured, and has no certificates yet; this makes them and starts it: $(hint secure)." \
    "For an open cluster, change the line \"security tls\" of $inventory to \"security none\""
}

# Adds to the inventory of a deployed cluster what every operator must know of it.
complete_inventory() {
  local security=none
  [[ -n $(hosts_of "${ids[@]}") ]] || return 0
  ! has_own_security || security=own
  ! is_secured || security=tls
  add_to_inventory cluster-id "$(cluster_id)"
  [[ -n ${of_cluster[security]:-} ]] || add_to_inventory security "$security"
}

# Names the lines for the heaps and the options that only this shell knows.
warn_of_own_variables() {
  local of heap
  [[ -n $(hosts_of "${ids[@]}") ]] || return 0
  for of in controller broker; do
    heap=$(own_heap_of "$of")
    [[ ! $heap =~ -Xmx([0-9]+[mMgG]) || -n ${of_cluster[heap $of]:-${of_cluster[heap all]:-}} ]] \
      || echo "only this shell knows the heap; add this line to $inventory: heap $of ${BASH_REMATCH[1]}" >&2
  done
  [[ -z ${TIDEMARK_JVM_OPTS:-} ]] || echo "only this shell knows TIDEMARK_JVM_OPTS; $inventory can have them in a line \"jvm all\"" >&2
}

# Prints a digest that is long enough to distinguish builds of one version.
cksum_of() {
  if command -v sha256sum >/dev/null; then sha256sum "$1"; else shasum -a 256 "$1"; fi | cut -c 1-12
}

# Installs the tarball $2 on the host $1 in the folder versions/$3, and configures the nodes of this host.
install_on() {
  local id mine=() directory answer place
  directory=$(install_of "$1")
  place=$(far "$directory/versions/$3")
  answer=$(over_ssh "$1" "command -v bash >/dev/null || { echo 'bash is missing' >&2; exit 1; }; test -d $place && echo there || echo missing") \
    || return
  if [[ $dry_run == yes ]]; then
    echo "$answer"
  fi
  if [[ $answer != there ]]; then
    over_ssh "$1" "new=$(far "$directory/versions")/.new-\$\$; mkdir -p \"\$new\" \
&& tar -xzf - -C \"\$new\" --strip-components=1 && mv \"\$new\" $place || { rm -rf \"\$new\"; exit 1; }" "$2" || return
  fi
  for id in "${ids[@]}"; do
    [[ ${host[$id]} != "$1" ]] || mine+=("$id")
  done
  over_ssh "$1" "$(java_check_command "$1" "$place" "${mine[@]}")" || return
  over_ssh "$1" "cd $(far "$directory") && ln -sfn $(quoted "versions/$3") current.new && mv -fT current.new current" \
    || return
  over_ssh "$1" "$(prune_command "$directory" "$3")" || return
  cluster_there "$1" configure "${mine[@]}" || return
  [[ $dry_run == yes ]] || echo "$1: $3 is installed for node ${mine[*]}"
}

# Prints a command that fails unless the installation $2 on the host $1 runs on that host's Java, and on the Java in each
# installed unit of the nodes "${@:3}". Otherwise a node that ends after this deploy could not start again.
java_check_command() {
  local data units id home
  data=$(data_of "$1") units=$(for id in "${@:3}"; do unit_of "$id"; done) home=$(host_setting_of "$1" java_home)
  cat <<COMMAND
test -e $2/bin/tidemark || exit 0
${home:+JAVA_HOME=$(quoted "$home")} bash $2/bin/tidemark version >/dev/null \\
  || { echo 'the nodes keep their version; to choose a Java, set java_home in the line "host" of the inventory' >&2; exit 1; }
for unit in ${units//$'\n'/ }; do
  home=\$(systemctl show --value -p Environment \$unit 2>/dev/null | xargs -n 1 | sed -n 's/^JAVA_HOME=//p')
  test -z "\$home" || JAVA_HOME=\$home bash $2/bin/tidemark version >/dev/null \\
    || { echo "the nodes keep their version; change JAVA_HOME with: systemctl edit --full \$unit" >&2; exit 1; }
done
COMMAND
}

# Prints a command that removes old installations in $1. It keeps those that were deployed last, of which $2 is the
# latest, and those from which a process still runs, because it may read its jars at any time. Without /proc, running
# processes cannot be found, so all installations are kept.
prune_command() {
  cat <<COMMAND
cd $(far "$1/versions") && touch $(quoted "$2") || exit 0
test -d /proc/self || exit 0
running=\$(cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n')
ls -1t | tail -n +$((VERSIONS_KEPT + 1)) | while read -r old; do
  case "\$running" in
    *"/versions/\$old/"*) ;;
    *) rm -rf "./\$old" ;;
  esac
done
COMMAND
}

here_configure() {
  local id roles=()
  require_java
  for id in "$@"; do
    write_properties "$id"
    unit_text "$id" >"$data/config/$(unit_of "$id")"
    roles+=("${role[$id]}")
  done
  # Nodes also start without archives.
  [[ ! -x $ROOT/bin/class-archives.sh ]] || "$ROOT/bin/class-archives.sh" --missing "${roles[@]}" >/dev/null || true
}

# --- systemd

unit_of() { echo "tidemark-$(basename "$data")-$1.service"; }

# Succeeds if systemd starts node $1.
is_a_service() { command -v systemctl >/dev/null && systemctl is-enabled --quiet "$(unit_of "$1")" 2>/dev/null; }

# Prints the property $2 of node $1, or the default $3.
property_of() {
  local setting found=$3
  while IFS= read -r setting; do
    [[ $setting != "$2="* ]] || found=${setting#*=}
  done < <(settings_of "$1")
  echo "$found"
}

# Prints the installation folder of JAVA: the program on the PATH may be a link, or a script that searches for Java
# itself.
java_home() {
  local home
  if [[ $JAVA == "${JAVA_HOME:-}/bin/java" ]]; then
    echo "$JAVA_HOME"
    return
  fi
  home=$("$JAVA" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
  [[ -x $home/bin/java ]] || die "cannot find the Java installation of $JAVA: set JAVA_HOME"
  echo "$home"
}

# Prints $1 as a quoted value of a unit file, in which systemd would interpret % and \.
unit_word() {
  local word=${1//\\/\\\\}
  word=${word//\"/\\\"}
  echo "\"${word//%/%%}\""
}

# Prints a systemd unit for node $1. After SIGTERM a JVM exits with status 143, which counts as success. The time limit
# of a stop covers the controlled shutdown and the closing of the logs. After five failed starts in five minutes,
# systemd gives up, and an operator must look.
unit_text() {
  local variable program=$ROOT shutdown_ms
  # Names the link, so that the next start runs the version that was deployed last.
  [[ $ROOT != */versions/* ]] || program=${ROOT%/versions/*}/current
  program=$program/bin/cluster.sh
  [[ -x $program ]] || program=$ROOT/scripts/cluster.sh
  shutdown_ms=$(property_of "$1" controlled.shutdown.max.wait.ms 5000)
  cat <<UNIT
# Made by cluster.sh for node $1 (${role[$1]}); changes belong into a drop-in (systemctl edit).
[Unit]
Description=Tidemark ${role[$1]} $1
Documentation=file:${program%/*/*}/docs/operating/deploy.md
Wants=network-online.target
After=network-online.target$(mounts_of "$1")
StartLimitIntervalSec=300
StartLimitBurst=5

[Service]
Type=exec
User=$(id -un)
WorkingDirectory=/
UNIT
  # systemd has its own PATH, on which there may be another Java or none.
  require_java
  echo "Environment=$(unit_word "JAVA_HOME=$(java_home)")"
  for variable in "${PASSED_ON[@]}"; do
    [[ -z ${!variable:-} ]] || echo "Environment=$(unit_word "$variable=${!variable}")"
  done
  cat <<UNIT
ExecStart=$(unit_word "$program") --inventory $(unit_word "$inventory") --data $(unit_word "$data") run $1
Restart=on-failure
RestartSec=5
SuccessExitStatus=143
TimeoutStopSec=$((shutdown_ms / 1000 + STOP_TIMEOUT_S))
LimitNOFILE=100000
NoNewPrivileges=yes
ProtectSystem=full

[Install]
WantedBy=multi-user.target
UNIT
}

require_here() {
  is_here "$1" || die "node $1 is deployed on ${host[$1]}; its unit is there, in $(data_of "${host[$1]}")/config"
}

# Replaces this script by the process of node $1, for a service manager.
run_here() {
  require_formatted
  require_java
  require_class_path
  if [[ $dry_run == yes ]]; then
    launch_command "$1"
    quoted "${LAUNCH[@]}"
    return
  fi
  ! is_running "$1" || die "node $1 is already running: process $(pid_of "$1")"
  prepare_launch "$1"
  [[ ${role[$1]} != controller ]] || : >"$data/cluster.started"
  echo $$ >"$(pid_file_of "$1")"
  record_launch "$1" $$
  exec "${LAUNCH[@]}" </dev/null >>"$(log_directory_of "$1")/stdout.log" 2>>"$(log_directory_of "$1")/stderr.log"
}
