# Runs containers without an engine, as chroots in namespaces; to be sourced by a script that is process 1 of its own
# namespaces for mounts, network and processes, so that nothing of them outlives it.
# shellcheck shell=bash

declare -A process=()
addresses=1

ip link set lo up
ip link add containers up type bridge
mount -t tmpfs tmpfs /run
printf '127.0.0.1 localhost\n' >hosts

# Makes the root $2 from the root $1. They share the files that no test changes in place, and all roots share the names.
copy_root() {
  cp -al "$1" "$2" 2>/dev/null || cp -aT "$1" "$2"
  rm -r "${2:?}/etc" "${2:?}/var"
  cp -a "$1/etc" "$1/var" "$2"
  sed -i 's/^hosts:.*/hosts: files/' "$2/etc/nsswitch.conf"
  ln -f hosts "$2/etc/hosts"
  connect "$2"
}

# Makes the network namespace $1, with an address on the bridge.
connect() {
  ip netns add "$1"
  addresses=$((addresses + 1))
  echo "10.99.0.$addresses $1" >"$1.name"
  ip link add "cable$addresses" up master containers type veth peer name eth0 netns "$1"
  ip -n "$1" address add "10.99.0.$addresses/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

publish_name() { cat "$1.name" >>hosts; }

# Runs "${@:3}", which may begin with variables, as the user $2 and as process 1 in the root $1, in place of this shell.
enter() {
  # shellcheck disable=SC2016
  exec ip netns exec "$1" unshare --uts --pid --fork --kill-child --mount sh -c \
    'hostname "$0" && mount --bind "$0" "$0" && mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec "$@"' "$1" \
    chroot "--userspec=$2:$2" "$1" env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:3}"
}

inside() (enter "$1" "$2" timeout 300 env "${@:3}")

# Like inside, in the background and with the output in $1.log.
launch() {
  : >"$1.log"
  enter "$@" >"$1.log" 2>&1 &
  process[$1]=$!
}

# Sends the signal $1 to process 1 of each of the other roots, and sets STATUS to the exit status of the last.
# shellcheck disable=SC2034
signal() {
  local name
  for name in "${@:2}"; do
    pkill "-$1" -P "${process[$name]}"
    STATUS=0
    wait "${process[$name]}" || STATUS=$?
  done
}

await_log() { await grep -E -- "$2" "$1.log"; }
