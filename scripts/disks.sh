# Handles the brokers of an inventory that have several disks; to be sourced by cluster.sh. Any disk may be missing,
# broken or hanging, so neither a start nor a stop depends on one.
# shellcheck shell=bash disable=SC2154

has_several_disks() { [[ ${disks[$1]} == *$'\n'* ]]; }

here_directories() { echo "${disks[$1]}"; }

directories() { on_nodes directories -- "$1"; }

have_ended() {
  local pid
  for pid in "$@"; do
    ! kill -0 "$pid" 2>/dev/null || return 1
  done
}

# Like make_room, for all disks of node $1 that answer.
make_room_for() {
  local disk removals=()
  if ! has_several_disks "$1"; then
    make_room "${directory[$1]}" "$(temporary_of "$1")"
    return
  fi
  while IFS= read -r disk; do
    rm -f "$disk/$RESERVE" >/dev/null 2>&1 &
    removals+=("$!")
  done <<<"${disks[$1]}"
  wait_for 2 have_ended "${removals[@]}" || true
  rm -rf "$(temporary_of "$1")"
  mkdir -p "$(temporary_of "$1")"
}

# Succeeds if node $1 has several disks and has run, so that an empty directory may be the mount point of a disk with
# data. With the mode $2 "new", the operator says that the broker is blank, and only a used disk contradicts that.
keeps_its_disks() {
  local disk
  has_several_disks "$1" || return 1
  [[ $2 == new || ! -d $(log_directory_of "$1") ]] || return 0
  while IFS= read -r disk; do
    [[ ! -e $disk/.lock ]] || return 0
  done <<<"${disks[$1]}"
  return 1
}

# Prints the directory of broker $1 that has the folder $2.
disk_with() {
  local all list search found
  all=$(directories "$1") || exit 1
  mapfile -t list <<<"$all"
  search="for disk in $(quoted "${list[@]}"); do test ! -d \"\$disk\"/$(quoted "$2") || echo \"\$disk\"; done"
  found=$(on_machine_of "$1" "$search") || exit 1
  [[ -n $found ]] || die "no readable disk of broker $1 has $2; see: $(hint disk list "$1")"
  [[ $found != *$'\n'* ]] || die "several disks of broker $1 have $2: ${found//$'\n'/, }; copy it by hand from the" \
    "one that is online: $(hint disk list "$1")"
  echo "$found"
}

# Prints the name of systemd's unit for a mount at the absolute path $1.
mount_unit() {
  local LC_ALL=C i character unit=
  for ((i = 1; i < ${#1}; i++)); do
    character=${1:i:1}
    [[ $character == [A-Za-z0-9:_/] || ($character == . && $i -gt 1) ]] || printf -v character '\\x%02x' "'$character"
    unit+=${character/\//-}
  done
  echo "$unit.mount"
}

# Prints the mounts that the disks of node $1 may lie on, each after a blank. A boot does not wait for a mount with the
# option nofail, so the unit must. RequiresMountsFor would stop the broker with any one disk.
mounts_of() {
  local disk
  has_several_disks "$1" || return 0
  while IFS= read -r disk; do
    while [[ $disk == /?* ]]; do
      [[ $disk == */ ]] || echo " $(mount_unit "$disk")"
      disk=${disk%/*}
    done
  done <<<"${disks[$1]}" | sort -u | tr -d '\n'
}

disk_command() {
  local call=("$BIN/tidemark" disk "$@" --inventory "$inventory" --data "$data")
  if [[ $dry_run == yes ]]; then quoted "${call[@]}"; else TIDEMARK_NAMED=yes exec "${call[@]}"; fi
}
