# Finds the machines of an inventory's nodes, and runs commands on them over ssh; to be sourced by cluster.sh.
#
# The other machine runs the same cluster.sh. It receives the inventory on standard input, with the command and the ids
# of its nodes. So each command is written only once.
# shellcheck shell=bash disable=SC2154,SC2029

SSH_TIMEOUT_S=${TIDEMARK_SSH_TIMEOUT_S:-5}
# Under /tmp, not TMPDIR, because the path of a socket must be short.
SSH_CONTROL=${TIDEMARK_SSH_CONTROL_DIR:-/tmp/tidemark-ssh-$(id -u)}
# These variables are passed to other machines.
PASSED_ON=(TIDEMARK_CONTROLLER_HEAP_OPTS TIDEMARK_BROKER_HEAP_OPTS TIDEMARK_HEAP_OPTS TIDEMARK_JVM_OPTS TIDEMARK_TMP
  TIDEMARK_START_TIMEOUT_S TIDEMARK_STOP_TIMEOUT_S)

# Settings of hosts under "HOST KEY", from the inventory's lines "host HOST|all KEY=VALUE".
declare -A host_setting
# The hosts that are this machine: "direct" if their nodes run from this installation and have their files in DIR, and
# "deployed" if they are installed and operated like those of any other machine.
declare -A own_host

# Reads one line "host $1 KEY=VALUE ..." of the inventory; fails if it is invalid.
read_host_line() {
  local name=$1 word
  shift
  [[ $# -gt 0 ]] || return 1
  for word in "$@"; do
    [[ $word =~ ^(user|port|identity|known_hosts|java_home|install|data)=(.+)$ ]] || return 1
    host_setting["$name ${BASH_REMATCH[1]}"]=${BASH_REMATCH[2]}
  done
}

# Prints the setting $2 of the host $1, or of all hosts, or the default $3.
host_setting_of() { echo "${host_setting["$1 $2"]:-${host_setting["all $2"]:-${3:-}}}"; }

install_of() { host_setting_of "$1" install tidemark; }
data_of() { host_setting_of "$1" data "tidemark-data/$cluster_name"; }

own_addresses() {
  if command -v ip >/dev/null; then
    ip -o addr show 2>/dev/null | awk '{ sub(/\/.*/, "", $4); print $4 }'
  elif hostname -I &>/dev/null; then
    hostname -I | tr ' ' '\n'
  else
    ifconfig 2>/dev/null | awk '$1 ~ /^inet6?$/ { sub(/^addr:/, "", $2); sub(/%.*/, "", $2); print $2 }'
  fi
}

is_loopback() { [[ $1 =~ ^(localhost|127\.[0-9.]+|::1)$ ]]; }

# Succeeds if the host $1 is this machine: by its name, or because one of our addresses belongs to it.
looks_local() {
  local address own
  set -- "${1//[\[\]]/}"
  ! is_loopback "$1" && [[ $1 != 0.0.0.0 ]] || return 0
  [[ $1 != "$(hostname 2>/dev/null)" ]] || return 0
  own=$(own_addresses)
  ! grep -Fxq -- "$1" <<<"$own" || return 0
  [[ ! $1 =~ ^[0-9.]+$ && $1 != *:* ]] && command -v getent >/dev/null || return 1
  address=$(getent ahosts "$1" 2>/dev/null | awk 'NR == 1 { print $1 }')
  [[ $address == 127.* || $address == ::1 ]] || grep -Fxq -- "${address:-none}" <<<"$own"
}

# Fills own_host. Every operator must find a node in the same place, so a cluster on several machines, and a host with
# folders of its own, is deployed here too. Nodes that have run from DIR stay there. Nodes of a launcher are always
# direct, whatever network it gives them.
find_own_hosts() {
  local id name others=
  for name in $(printf '%s\n' "${host[@]}" | sort -u); do
    if [[ -n ${TIDEMARK_LAUNCHER:-} || $name == "$on" ]] || { [[ -z $on ]] && looks_local "$name"; }; then
      own_host[$name]=direct
    else
      others=yes
    fi
  done
  [[ -z $on${TIDEMARK_LAUNCHER:-} ]] || return 0
  for name in "${!own_host[@]}"; do
    [[ -z $(host_setting_of "$name" data)$(host_setting_of "$name" install) ]] \
      && { [[ -z $others ]] || is_loopback "$name"; } || own_host[$name]=deployed
  done
  for id in "${ids[@]}"; do
    [[ -z ${own_host[${host[$id]}]:-} || (! -e $(properties_of "$id") && ! -d $(log_directory_of "$id")) ]] \
      || own_host[${host[$id]}]=direct
  done
}

# Succeeds if this script itself starts and stops node $1.
is_here() { [[ ${own_host[${host[$1]}]:-} == direct ]]; }

# Prints the machines on which the nodes "$@" are deployed, one per line.
hosts_of() {
  local id
  for id in "$@"; do
    is_here "$id" || echo "${host[$id]}"
  done | sort -u
}

# Prints the words "$@" quoted for the shell of the other machine, whichever it is.
quoted() {
  local word text=
  for word in "$@"; do
    if [[ $word =~ ^[A-Za-z0-9_./:=@,+-]+$ ]]; then
      text+=" $word"
    else
      text+=" '${word//\'/\'\\\'\'}'"
    fi
  done
  echo "${text# }"
}

# Prints the path $1 for the shell of the other machine, which starts in the home directory. Earlier releases have taken
# "~" for the name of a folder there, and a machine that has that folder keeps using it.
far() {
  if [[ $1 == \~/* ]]; then echo "\$(test -d ./~ && echo ./~ || echo .)/$(quoted "${1:2}")"; else quoted "$1"; fi
}

# Sets SSH_OPTIONS for the host $1.
ssh_options() {
  local value
  # Many hosts run at once, so nobody can type a password or confirm a key.
  SSH_OPTIONS=(-o BatchMode=yes -o "ConnectTimeout=$SSH_TIMEOUT_S"
    -o "ServerAliveInterval=$SSH_TIMEOUT_S" -o ServerAliveCountMax=2
    -o ControlMaster=auto -o "ControlPath=$SSH_CONTROL/%C" -o ControlPersist=60)
  value=$(host_setting_of "$1" user)
  [[ -z $value ]] || SSH_OPTIONS+=(-l "$value")
  value=$(host_setting_of "$1" port)
  [[ -z $value ]] || SSH_OPTIONS+=(-p "$value")
  value=$(host_setting_of "$1" identity)
  [[ -z $value ]] || SSH_OPTIONS+=(-i "${value/#\~\//$HOME/}" -o IdentitiesOnly=yes)
  value=$(host_setting_of "$1" known_hosts)
  [[ -z $value ]] || SSH_OPTIONS+=(-o "UserKnownHostsFile=${value/#\~\//$HOME/}" -o StrictHostKeyChecking=yes)
  read -r -a value <<<"${TIDEMARK_SSH_OPTS:-}"
  SSH_OPTIONS+=("${value[@]}")
}

# Runs the shell command $2 on the host $1, with the file $3 as its input. Later commands share the connection, whose
# process would keep our output open. So a separate ssh opens the connection first, without our output. This machine needs
# no ssh, unless its nodes belong to another user.
over_ssh() {
  local problem
  if [[ -n ${own_host[$1]:-} && $(host_setting_of "$1" user "$(id -un)") == "$(id -un)" ]]; then
    if [[ $dry_run == yes ]]; then
      echo "(cd && $(quoted sh -c "$2"))${3:+ <$(quoted "$3")}"
    else
      (cd && unset TIDEMARK_CLASSPATH && sh -c "$2") <"${3:-/dev/null}"
    fi
    return
  fi
  ssh_options "$1"
  if [[ $dry_run == yes ]]; then
    echo "$(quoted ssh "${SSH_OPTIONS[@]}" "$1" "$(quoted sh -c "$2")")${3:+ <$(quoted "$3")}"
    return
  fi
  (umask 077 && mkdir -p "$SSH_CONTROL")
  [[ -O $SSH_CONTROL ]] || die "$SSH_CONTROL belongs to another user: set TIDEMARK_SSH_CONTROL_DIR"
  problem=$(mktemp "${TMPDIR:-/tmp}/tidemark-ssh.XXXXXX")
  if ! ssh "${SSH_OPTIONS[@]}" "$1" true </dev/null >/dev/null 2>"$problem"; then
    echo "cannot be reached over ssh: $(grep -v '^$' "$problem" | tail -n 1)" >&2
    rm -f "$problem"
    return 255
  fi
  rm -f "$problem"
  ssh "${SSH_OPTIONS[@]}" "$1" "$(quoted sh -c "$2")" <"${3:-/dev/null}"
}

# Runs the shell line $2 on the machine of node $1.
on_machine_of() {
  if is_here "$1"; then sh -c "$2"; else over_ssh "${host[$1]}" "$2"; fi
}

# Runs cluster.sh on the host $1 with the command "${@:2}".
cluster_there() {
  local name=$1 variable program environment=(env "TIDEMARK_COMMAND=$TIDEMARK_COMMAND") flags status heap input=$inventory
  shift
  for variable in "${PASSED_ON[@]}"; do
    [[ -z ${!variable:-} ]] || environment+=("$variable=${!variable}")
  done
  # A machine that has gone back to 0.5 reads the heaps only from these variables.
  for variable in controller broker; do
    heap=${of_cluster[heap $variable]:-${of_cluster[heap all]:-}}
    [[ $1 != start || -z $heap ]] || environment+=("TIDEMARK_${variable^^}_HEAP_OPTS=-Xmx$heap")
  done
  [[ -z $(host_setting_of "$name" java_home) ]] || environment+=("JAVA_HOME=$(host_setting_of "$name" java_home)")
  program=$(install_of "$name")/current/bin/cluster.sh
  flags="$(quoted --on "$name" --data) $(far "$(data_of "$name")")"
  [[ $dry_run == yes ]] || input=/dev/stdin
  over_ssh "$name" "exec $(quoted "${environment[@]}" bash) $(far "$program") $flags $(quoted "$@")" "$input" \
    < <(for_another_machine) || {
    status=$?
    [[ $status -ne 127 ]] || echo "Tidemark is not installed in $(install_of "$name"); first run: $(hint deploy)" >&2
    return "$status"
  }
}

# Runs "$@" and puts the host $1 before each line of its errors. Fails if "$@" fails.
told_of() {
  local name=$1
  shift
  { "$@" 2>&1 >&3 3>&- | sed "s/^/$name: /" >&2; } 3>&1
}

# Runs the command before "--" for the nodes after it, on all their machines in parallel. Waits for all, and fails if
# any failed.
on_nodes() {
  local id name words=() here=() failed=() job
  while [[ $1 != -- ]]; do
    words+=("$1")
    shift
  done
  shift
  local -A there=() jobs=()
  for id in "$@"; do
    if is_here "$id"; then
      here+=("$id")
    else
      there[${host[$id]}]+=" $id"
    fi
  done
  if [[ ${#there[@]} -eq 0 && $dry_run == no ]]; then
    on_this_machine "${words[@]}" "${here[@]}"
    return
  fi
  for name in $(printf '%s\n' "${!there[@]}" | sort -V); do
    # shellcheck disable=SC2086
    told_of "$name" cluster_there "$name" "${words[@]}" ${there[$name]} &
    jobs[$name]=$!
    [[ $dry_run == no ]] || wait "$!"
  done
  if [[ ${#here[@]} -gt 0 && $dry_run == yes ]]; then
    told_here "${here[@]}"
  elif [[ ${#here[@]} -gt 0 ]]; then
    on_this_machine "${words[@]}" "${here[@]}" &
    jobs["this machine"]=$!
  fi
  for name in "${!jobs[@]}"; do
    job=0
    wait "${jobs[$name]}" || job=$?
    [[ $job -eq 0 ]] || failed+=("$name")
  done
  [[ ${#failed[@]} -eq 0 ]] || {
    echo "$(typed_name): ${words[0]} failed on: ${failed[*]}" >&2
    return 1
  }
}

# Prints the commands that on_nodes would run for the nodes "$@" of this machine: as for any other machine, but without
# ssh.
told_here() {
  local id name
  local -A mine=()
  for id in "$@"; do
    mine[${host[$id]}]+=" $id"
  done
  for name in $(printf '%s\n' "${!mine[@]}" | sort -V); do
    # shellcheck disable=SC2086
    echo "$(quoted "$0" --on "$name" --data "$data" "${words[@]}" ${mine[$name]}) <$(quoted "$inventory")"
  done
}

on_this_machine() {
  local command=$1
  if [[ $dry_run == yes ]]; then
    quoted "$0" --inventory "$inventory" --data "$data" "$@"
    return
  fi
  shift
  "here_${command//-/_}" "$@"
}
