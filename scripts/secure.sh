# Secures a cluster, and manages its certificates and users; to be sourced by cluster.sh.
#
# The program io.tidemark.broker.secure.SecureMain keeps issuers, certificates and passwords in DIR/security. This file
# writes the nodes' properties, and sends each node its own folder, DIR/security/nodes/ID. Nothing else leaves this
# machine.
# shellcheck shell=bash disable=SC2154

# The distances of a secured broker's other listeners from its own port. The health port is 1000 above it.
NODES_DISTANCE=2000
CERTIFICATES_DISTANCE=3000

use_identity() { use_operator_of "$data"; }

require_secured() {
  is_secured || [[ $dry_run == yes ]] || die "the cluster in $data is not secured; first run: $(hint secure)"
}

keys_of() { echo "$data/security/nodes/$1"; }

# Prints the listeners of the secured broker $1.
secure_listeners() {
  local at=${in_address[$1]} own=${port[$1]}
  echo "CLIENTS://$at:$own,NODES://$at:$((own + NODES_DISTANCE)),CERTIFICATES://$at:$((own + CERTIFICATES_DISTANCE))"
}

# Prints the properties that secure node $1.
#
# Only the listeners that trust the nodes' issuer shorten CN=NAME to NAME. The principal of a client's certificate is
# User:CN=NAME, so no such certificate can have the name of a node or a super user.
secure_properties() {
  local keys short='ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/'
  keys=$(keys_of "$1")
  cat <<PROPERTIES
listener.security.protocol.map=CONTROLLER:SSL,NODES:SSL,CLIENTS:SASL_SSL,CERTIFICATES:SSL
controller.listener.names=CONTROLLER
ssl.keystore.type=PEM
ssl.keystore.location=$keys/node.pem
ssl.truststore.type=PEM
ssl.truststore.location=$keys/nodes-ca.pem
listener.name.controller.ssl.client.auth=required
listener.name.controller.$short
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
security.strict=true
health.port=$(health_port "$1")
health.ssl=true
health.token.file=$keys/health.token
PROPERTIES
  [[ ${role[$1]} == broker ]] || return 0
  cat <<PROPERTIES
listeners=$(secure_listeners "$1")
inter.broker.listener.name=NODES
listener.name.nodes.ssl.client.auth=required
listener.name.nodes.$short
listener.name.certificates.ssl.client.auth=required
listener.name.certificates.ssl.truststore.location=$keys/clients-ca.pem
sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256
listener.name.clients.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.clients.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
PROPERTIES
}

# Prints the super users of node $1: those of the inventory, and the two that this script needs.
super_users() {
  local others
  others=$(property_of "$1" super.users '')
  echo "super.users=User:admin;User:operator-admin${others:+;$others}"
}

# Prints node $1 for SecureMain: NAME@HOST,LISTENER://HOST:PORT,...
described() {
  local listeners=CONTROLLER://${in_address[$1]}:${port[$1]}
  if [[ ${role[$1]} == broker ]]; then
    listeners=CLIENTS://${in_address[$1]}:${port[$1]}
    ! is_secured || listeners=$(secure_listeners "$1")
    listeners=$(property_of "$1" advertised.listeners "$(property_of "$1" listeners "$listeners")")
  fi
  [[ $(health_port "$1") -le 0 ]] || listeners+=,HEALTH://${in_address[$1]}:$(health_port "$1")
  echo "${role[$1]}-$1@${host[$1]},$listeners"
}

secure_main() {
  local id options=(--directory "$data/security")
  for id in "${ids[@]}"; do
    options+=(--node "$(described "$id")")
  done
  require_java
  require_class_path
  archive_options broker
  # Without a log: Kafka's clients would log the refusals that the program expects, and it reports all others itself.
  java_tool -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${ARCHIVE_OPTIONS[@]}" -Dslf4j.internal.verbosity=WARN \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -cp "$CLASS_PATH" \
    io.tidemark.broker.secure.SecureMain "${options[@]}" "$@"
}

# Sends the folders of the nodes "${@:2}" to their host $1, and marks the cluster there as secured. Each file is
# replaced by a rename, because a running node may read it at any time.
send_keys_to() {
  local name=$1 archive=$data/security/nodes/$1.$$.tar status=0
  shift
  [[ $dry_run == yes ]] || (umask 077 && tar -cf "$archive" -C "$data/security/nodes" "$@") || return
  over_ssh "$name" "test -e $(far "$(install_of "$name")/current/bin/secure.sh") \
|| { echo $(quoted "this version of Tidemark is not installed; first run: $(hint deploy)") >&2; exit 1; }; \
mkdir -p $(far "$(data_of "$name")") && cd $(far "$(data_of "$name")") && umask 077 && new=security/new-\$\$ \
&& mkdir -p \$new && tar -xof - -C \$new && for id in $*; do mkdir -p security/nodes/\$id \
&& for file in \$new/\$id/*; do mv -f \$file security/nodes/\$id/ || exit 1; done || exit 1; done \
&& rm -r \$new && : >cluster.secured" "$archive" || status=$?
  [[ $dry_run == yes ]] || rm -f "$archive"
  return "$status"
}

# Sends the nodes "$@" of other machines their folders, to all machines in parallel.
send_keys() {
  local id name failed=()
  local -A there=() jobs=()
  for id in "$@"; do
    is_here "$id" || there[${host[$id]}]+=" $id"
  done
  for name in "${!there[@]}"; do
    # shellcheck disable=SC2086
    told_of "$name" send_keys_to "$name" ${there[$name]} &
    jobs[$name]=$!
  done
  for name in "${!jobs[@]}"; do
    wait "${jobs[$name]}" || failed+=("$name")
  done
  [[ ${#failed[@]} -eq 0 ]] || die "cannot send the certificates to: ${failed[*]}; repeat the command when that is mended"
}

# Gives the nodes "$@" of a secured cluster their keys before they start: a node or its machine may be new.
provide_keys() {
  local id
  is_secured && [[ -d $data/security/issuers ]] || return 0
  for id in "$@"; do
    [[ -e $(keys_of "$id")/node.pem ]] || { secure_main keys || exit 1; break; }
  done
  send_keys "$@"
}

# Ends the script if a setting of the inventory would leave a port open, or keep a secured node from starting.
require_securable() {
  local id setting
  for id in "${ids[@]}"; do
    while IFS= read -r setting; do
      case ${setting^^} in
        QUORUM.RPC=NETTY) die "$setting has no TLS: remove it from $inventory" ;;
        LISTENERS=*PLAINTEXT* | ADVERTISED.LISTENERS=*PLAINTEXT* | LISTENER.SECURITY.PROTOCOL.MAP=*PLAINTEXT* \
          | SECURITY.INTER.BROKER.PROTOCOL=* | INTER.BROKER.LISTENER.NAME=*)
          die "node $id has $setting: remove it from $inventory, or use the listeners of a secured broker," \
            "CLIENTS, NODES and CERTIFICATES"
          ;;
      esac
    done < <(settings_of "$id")
  done
}

secure() {
  local id tool=kafka-topics.sh
  require_securable
  [[ $dry_run == yes ]] || mkdir -p "$data"
  ask_nodes || die "nothing was changed: not all machines answered"
  if [[ $dry_run == no ]] && ! is_secured; then
    for id in "${ids[@]}"; do
      [[ ${state[$id]} == stopped ]] \
        || die "node $id is ${state[$id]}, and the controllers' port cannot change to TLS while it runs; first run:" \
          "$(hint down)"
    done
    # From here on no node starts with an open port, wherever this is interrupted.
    : >"$data/cluster.secured"
  fi
  secure_main keys || exit 1
  [[ -r $data/cluster.id && ! -s $data/cluster.formatting ]] || { send_keys "${ids[@]}"; format; }
  up
  secure_main set-up || die "the nodes run with closed ports, but the set-up is not complete; to repeat it: $(hint secure)"
  [[ $dry_run == no ]] || return 0
  [[ ! -x $(dirname "$0")/kafka.sh ]] || tool="$(command_for kafka.sh) topics"
  cat <<TEXT
the cluster is secured. Keep a copy of $data/security in a safe place: it has the issuers' keys. Try:

  $tool $(quoted --bootstrap-server "$(bootstrap)" --command-config "$(admin_config_of "$data")" --list)
  $(hint user add shop --produce orders --consume orders --group shop)
TEXT
}

# Runs steps of a rotation. The files that each step writes reach the nodes before the next step, which waits for them.
rotate_steps() {
  local step
  for step in "$@"; do
    secure_main rotate "$step" "${WORDS[@]}" ${GIVEN[--valid]:+--valid "${GIVEN[--valid]}"} \
      --reload-ms "$(property_of "${ids[0]}" ssl.reload.interval.ms 10000)" || exit 1
    [[ $step == "${*: -1}" ]] || send_keys "${ROTATED[@]}"
  done
}

secure_rotate() {
  require_secured
  [[ -z ${GIVEN[--issuers]:-} || ${#WORDS[@]} -eq 0 ]] || die "--issuers is for all nodes: leave out ${WORDS[*]}"
  ROTATED=("${WORDS[@]}")
  [[ ${#ROTATED[@]} -gt 0 ]] || ROTATED=("${ids[@]}")
  case ${GIVEN[--issuers]:-} in
    begin) rotate_steps ADD TRUST ;;
    finish) rotate_steps SWITCH RETIRE DELETE ;;
    *) rotate_steps RENEW CONFIRM ;;
  esac
}

# Runs the command $1 of "secure" or "user", such as "user add", with its arguments.
secure_command() {
  local name=$1
  shift
  case $name in
    secure) secure ;;
    "secure rotate") secure_rotate ;;
    "secure status" | "secure check") secure_main "${name#* }" "$@" ;;
    *) require_secured; secure_main "${name/ /-}" "$@" ;;
  esac
}
