# Finds the web console of a cluster, and opens a tunnel to it; to be sourced by cluster.sh.
# shellcheck shell=bash disable=SC2154

# Prints the address of the console of broker $1, or without it of the first broker that has one.
console() {
  local found id address
  [[ ${GIVEN[--port]:-1} =~ ^[1-9][0-9]{0,4}$ ]] || die "--port needs the number of a port"
  [[ $# -eq 0 || ${role[$1]} == broker ]] || die "node $1 is a controller, and only brokers serve the console"
  found=$(in_java console "$@")
  [[ $dry_run == no ]] || { echo "$found"; return; }
  read -r id address <<<"$found"
  if [[ -n ${own_host[${host[$id]}]:-} ]] || [[ ! $address =~ ^(https?)://(127\.[0-9.]+|localhost|\[::1\]):([0-9]+)/$ ]]; then
    echo "$address"
  elif [[ -n ${GIVEN[--no-tunnel]:-} ]]; then
    echo "$address on ${host[$id]}"
  else
    tunnel_to_console "$id" "${BASH_REMATCH[@]:1}"
  fi
}

# Forwards a port of this machine to the console of broker $1, which has the scheme $2, the host $3 and the port $4.
tunnel_to_console() {
  local own=${GIVEN[--port]:-$4}
  ! port_accepts 127.0.0.1 "$own" || die "port $own of this machine is in use; name another one with --port"
  ssh_options "${host[$1]}"
  echo "opening a tunnel to broker $1 on ${host[$1]}; Ctrl-C closes it" >&2
  # The first value of an option counts. A shared connection would keep the tunnel open after Ctrl-C.
  exec ssh -o ControlPath=none -o ExitOnForwardFailure=yes -o PermitLocalCommand=yes \
    -o "LocalCommand=echo $2://127.0.0.1:$own/" "${SSH_OPTIONS[@]}" -N -L "127.0.0.1:$own:$3:$4" "${host[$1]}"
}
