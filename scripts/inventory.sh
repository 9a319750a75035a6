# Reads an inventory, whose format config/local-3x3.conf explains; to be sourced by cluster.sh.
# shellcheck shell=bash disable=SC2034,SC2154

ids=()
declare -A role host port directory
# The host of a node as it stands before a port: an address of IPv6 is in brackets there.
declare -A in_address
# All directories of a node, one a line; directory has the first.
declare -A disks
settings=()
# Settings of single nodes, as KEY=VALUE KEY=VALUE.
declare -A own_settings
# The other lines, by their beginning: cluster-id, security, secret, "heap WHOSE" and "jvm WHOSE".
declare -A of_cluster
CLUSTER_LINES='cluster-id|security|secret|heap|jvm'

# Succeeds if the inventory itself has the keys for TLS or logins.
has_own_security() {
  [[ ${of_cluster[security]:-} == own ]] || [[ ${of_cluster[security]:-} != tls \
    && "${settings[*]} ${own_settings[*]}" =~ (keystore\.(location|key)|sasl\.enabled\.mechanisms|authorizer\.class\.name)= ]]
}

# Succeeds if the inventory says twice that a secured cluster is to be open again.
is_opened() { [[ ${of_cluster[security]:-} == none && " ${settings[*]} " == *" all security.waive=all "* ]]; }

# Succeeds if a machine has said that the cluster was secured, or the directory of a node on this machine says so.
was_secured() {
  local id
  [[ ${of_cluster[security]:-} != own ]] && ! is_opened || return 1
  [[ ! -e $data/cluster.secured ]] || return 0
  # A node with certificates of the user's own has the same mark.
  ! has_own_security || return 1
  for id in "${ids[@]}"; do
    ! is_here "$id" || has_several_disks "$id" || [[ ! -e ${directory[$id]}/node.secured ]] || return 0
  done
  return 1
}

is_secured() { [[ ${of_cluster[security]:-} == tls ]] || was_secured; }

# Puts the line "$1 $2" into the inventory, or asks the operator to do so. Another value of security and the secret of a
# deleted cluster are replaced; any other line that is there stays. An inventory of the package is never changed.
add_to_inventory() {
  local before=${of_cluster[$1]:-} shipped=$ROOT/config/${inventory##*/} text
  [[ -z $before || (${before##*/} != "${2##*/}" && ($1 == security || ($1 == secret && -z ${TIDEMARK_SECRET:-}))) ]] || return 0
  [[ $1 != security ]] || of_cluster[$1]=$2
  [[ $dry_run == no && (! $inventory -ef $shipped || -n $(hosts_of "${ids[@]}")) ]] || return 0
  of_cluster[$1]=$2
  if [[ ! -f $inventory || ! -w $inventory || $inventory -ef $shipped ]]; then
    echo "$inventory is read-only or part of the package; put this line into it: $1 $2" >&2
    return
  elif [[ -n $before ]]; then
    # Written in place, which keeps links and permissions.
    text=$(LC_ALL=C sed -E "s/^([^#[:alnum:]]*$1[[:space:]]+([^#]*\/)?)${before##*/}/\1${2##*/}/" "$inventory") \
      && echo "$text" >"$inventory"
  else
    [[ -z $(tail -c 1 "$inventory") ]] || echo >>"$inventory"
    echo "$1 $2" >>"$inventory"
  fi
  echo "$inventory has a new line, which your team needs too: $1 $2"
}

# Copies an inventory line by line, without byte order marks, carriage returns and comments. A comment begins with a "#"
# after a blank, but not inside quotes, and not in the value of a password.
without_comments() {
  LC_ALL=C awk '{
    sub(/^\357\273\277/, "")
    sub(/\r$/, "")
    if (index($0, "\r")) lines = split($0, line, "\r"); else line[lines = 1] = $0
    for (n = 1; n <= lines; n++) {
      rest = " " line[n]
      kept = ""
      while (line[n] !~ /^[ \t]*set[ \t][^=]*(password|secret)[^= ]*=/ && match(rest, /[ \t]#|"[^"]*"|\047[^\047]*\047/)) {
        comment = substr(rest, RSTART, 1) ~ /[ \t]/
        kept = kept substr(rest, 1, comment ? RSTART : RSTART + RLENGTH - 1)
        rest = comment ? "" : substr(rest, RSTART + RLENGTH)
      }
      print kept rest
    }
  }'
}

# Copies the inventory for another machine. The lines of CLUSTER_LINES travel as comments, because 0.5, which a machine has
# before an upgrade and after a way back, would refuse them.
for_another_machine() { LC_ALL=C sed -E "s/^[^#[:alnum:]]*($CLUSTER_LINES)[[:space:]]/#: \1 /" "$inventory"; }

# Reads the line of CLUSTER_LINES whose first word is $1 and whose other words are $2. Fails with what it expects.
read_cluster_line() {
  local key=$1 value=$2 form expected
  case $1 in
    cluster-id) form='[^ ]+' expected='cluster-id ID' ;;
    security) form='tls|own|none' expected='security tls|own|none' ;;
    secret) form='.+' expected='secret FILE' ;;
    heap) form='[1-9][0-9]{0,6}[mMgG]' expected='heap controller|broker|all|ID SIZE, with a size such as 512m or 2g' ;;
    jvm) form='-.+' expected='jvm controller|broker|all|ID OPTION...' ;;
  esac
  [[ ! $1 =~ heap|jvm ]] || key="$1 ${2%% *}" value=${2#* }
  [[ $value =~ ^($form)$ && $key =~ ^[^\ ]+(\ (controller|broker|all|[0-9]+))?$ ]] || die "$inventory, line $line: expected $expected"
  [[ $1 != jvm ]] || value=${of_cluster[$key]:+${of_cluster[$key]} }$value
  [[ $1 == jvm || ${of_cluster[$key]:-$value} == "$value" ]] || die "$inventory, line $line: an earlier line says $key ${of_cluster[$key]}"
  of_cluster[$key]=$value
}

require_text_file() {
  [[ -r $inventory ]] || die "cannot read the inventory $inventory"
  [[ ! -f $inventory || $(wc -c <"$inventory") -le 1048576 ]] \
    || die "the inventory $inventory is larger than 1 MiB; is it the right file?"
  [[ ! -f $inventory ]] || ! IFS= LC_ALL=C read -r -d '' _ <"$inventory" \
    || die "the inventory $inventory is in UTF-16, or is no text; save it as UTF-8"
}

# Reads the inventory from the standard input.
read_inventory() {
  local line=0 id a b c d rest disk list
  local -A node_at=()
  while LC_ALL=C read -r id a b c d rest || [[ -n ${id:-} ]]; do
    line=$((line + 1))
    if [[ -z $id ]]; then
      continue
    fi
    [[ ! " $b $rest" =~ \ log\.dirs=[^\ ]+,[^\ ] ]] \
      || die "$inventory, line $line: name several disks as the broker's DIRECTORY, with commas, not in log.dirs"
    if [[ $id == set && $a =~ ^(controller|broker|all)$ && $b == *=* ]]; then
      settings+=("$a $b${c:+ $c}${d:+ $d}${rest:+ $rest}")
      continue
    fi
    if [[ $id =~ ^($CLUSTER_LINES)$ ]]; then
      read_cluster_line "$id" "$a${b:+ $b}${c:+ $c}${d:+ $d}${rest:+ $rest}"
      continue
    fi
    if [[ $id == host ]]; then
      # shellcheck disable=SC2086
      read_host_line "$a" ${b:-} ${c:-} ${d:-} ${rest:-} \
        || die "$inventory, line $line: expected host HOST|all KEY=VALUE, KEY one of user, port, identity, known_hosts," \
          "java_home, install, data"
      continue
    fi
    [[ $id =~ ^[0-9]+$ && $a =~ ^(controller|broker)$ && $c =~ ^[0-9]+$ && -n $d && $rest =~ ^([^=\ ]+=[^\ ]*\ *)*$ ]] \
      || die "$inventory, line $line: expected ID controller|broker HOST PORT DIRECTORY [KEY=VALUE...]," \
        "set ROLE KEY=VALUE, host HOST KEY=VALUE, or a line that begins with one of ${CLUSTER_LINES//|/, }"
    [[ -z ${role[$id]:-} ]] || die "$inventory, line $line: node $id is listed twice"
    [[ -z ${node_at["$b:$c"]:-} ]] \
      || die "$inventory, line $line: node $id has the address of node ${node_at["$b:$c"]}, $b:$c"
    [[ $a == broker || $d != *,* ]] || die "$inventory, line $line: a controller has one directory"
    [[ ,$d != *,,* ]] || die "$inventory, line $line: expected a directory before each comma"
    d=${d%,}
    node_at["$b:$c"]=$id
    ids+=("$id")
    role[$id]=$a
    host[$id]=${b//[\[\]]/}
    in_address[$id]=${host[$id]/#*:*/[${host[$id]}]}
    port[$id]=$c
    directory[$id]=${d%%,*}
    disks[$id]=${d//,/$'\n'}
    own_settings[$id]=$rest
  done < <(LC_ALL=C sed -E "s/^#: ($CLUSTER_LINES) /\1 /" | without_comments)
  [[ ${#ids[@]} -gt 0 ]] || die "$inventory lists no node"
  for a in "${!of_cluster[@]}"; do
    [[ ! $a =~ \ ([0-9]+)$ || -n ${role[${BASH_REMATCH[1]}]:-} ]] || echo "$inventory has a line \"$a\", but no such node" >&2
  done
  find_own_hosts
  # Directories of other machines are resolved there.
  for id in "${ids[@]}"; do
    is_here "$id" || continue
    list=
    rest=${disks[$id]}$'\n'
    while [[ -n $rest ]]; do
      disk=${rest%%$'\n'*}
      rest=${rest#*$'\n'}
      [[ $disk != \~/* ]] || disk=$(at_home "$disk" "$data")
      [[ $disk == /* ]] || disk=$data/$disk
      list+=$disk$'\n'
    done
    directory[$id]=${list%%$'\n'*}
    disks[$id]=${list%$'\n'}
  done
}
