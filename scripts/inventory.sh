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
# The lines that describe the whole cluster, by their first word: cluster-id, security and secret.
declare -A of_cluster

is_secured() { [[ ${of_cluster[security]:-} == tls || -e $data/cluster.secured ]]; }

# Adds the line "$1 $2" to the inventory unless it has one that begins with $1, or asks the operator to add it. An inventory
# of the package stays as it is.
add_to_inventory() {
  [[ -z ${of_cluster[$1]:-} && $dry_run == no && ! $inventory -ef $ROOT/config/${inventory##*/} ]] || return 0
  of_cluster[$1]=$2
  if [[ -f $inventory && -w $inventory ]]; then
    [[ -z $(tail -c 1 "$inventory") ]] || echo >>"$inventory"
    echo "$1 $2" >>"$inventory"
    echo "added this line to $inventory, which your team needs too: $1 $2"
  else
    echo "add this line to $inventory: $1 $2"
  fi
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

read_inventory() {
  [[ -r $inventory ]] || die "cannot read the inventory $inventory"
  [[ ! -f $inventory || $(wc -c <"$inventory") -le 1048576 ]] \
    || die "the inventory $inventory is larger than 1 MiB; is it the right file?"
  [[ ! -f $inventory ]] || ! IFS= LC_ALL=C read -r -d '' _ <"$inventory" \
    || die "the inventory $inventory is in UTF-16, or is no text; save it as UTF-8"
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
    if [[ $id =~ ^(cluster-id|security|secret)$ ]]; then
      of_cluster[$id]=$a${b:+ $b}${c:+ $c}${d:+ $d}${rest:+ $rest}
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
        "set ROLE KEY=VALUE or host HOST KEY=VALUE"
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
  done < <(without_comments <"$inventory")
  [[ ${#ids[@]} -gt 0 ]] || die "$inventory lists no node"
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
