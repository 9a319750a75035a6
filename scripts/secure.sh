# Secures a cluster, and manages its certificates and users; to be sourced by cluster.sh.
#
# The program io.tidemark.tool.secure.SecureTool decides everything, from the cluster's secret and the nodes' folders.
# This file writes the nodes' properties, asks the machines for those folders, and sends them the files that have changed.
# shellcheck shell=bash disable=SC2154

# The distances of a secured broker's other listeners from its own port. The health port is 1000 above it.
NODES_DISTANCE=2000
CERTIFICATES_DISTANCE=3000

secret_file() {
  local file=${of_cluster[secret]:-$USER_STATE/secrets/$cluster_name-$(cluster_id).secret} base=${inventory%/*}
  # The line that secure has written may be that of a deleted cluster.
  [[ $file != */tidemark/secrets/"$cluster_name"-??????????????????????.secret || -z $(known_id) ]] \
    || file=${file%/*}/$cluster_name-$(known_id).secret
  [[ -z ${TIDEMARK_SECRET:-} ]] || file=$TIDEMARK_SECRET base=$PWD
  file=$(at_home "$file")
  if [[ $file == /* ]]; then echo "$file"; else echo "$base/$file"; fi
}

# Prints the properties with which Kafka's clients log in to the cluster with the data directory $1.
login_of() { if [[ -e $1/security/tools.properties ]]; then echo "$1/security/tools.properties"; else admin_config_of "$1"; fi; }

# Prints the brokers' addresses for that login: those of the operators' listener, or else $2.
brokers_of_login() { sed -n 's/^bootstrap\.servers=//p' "$1/security/tools.properties" 2>/dev/null || echo "$2"; }

# Prints a digest of all that the operator's folder is made from, and of its files' names. It changes daily.
folder_digest() {
  { date +%F && cat "$inventory" "$(secret_file)" "$data/security/operator.pem" || true; find "$data/security" -type f | sort; } \
    2>/dev/null | cksum
}

# Gives the tools of this command the operator's identity. Java makes the operator's folder, unless that is up to date.
use_identity() {
  local needed=yes adopt=
  case $command in
    secure | user | operator | format | up | down | start | kill | pause | resume | logs | copy-log | run | unit | stand-in | launch \
      | console | nodes | rpc | cluster-id | directory | directories | health-address) needed=no ;;
    deploy | bootstrap | resolve | controllers | brokers) needed=maybe ;;
  esac
  [[ -z ${GIVEN[--force]:-} || $command == quorum ]] || needed=no
  [[ $command != deploy || ! -d $data/security/issuers || -e $(secret_file) ]] || adopt=--adopt
  if [[ $needed != no && $dry_run == no ]] && is_secured && [[ -n $(known_id) ]] \
    && [[ -e $(secret_file) || -n $adopt || ($needed == yes && -z ${TIDEMARK_OPERATOR:-}) ]] \
    && [[ -n $adopt || $(folder_digest) != "$(cat "$data/security.digest" 2>/dev/null)" ]]; then
    with_machines $adopt open || exit 1
    folder_digest 2>/dev/null >"$data/security.digest" || true
  fi
  [[ ! $command =~ ^(bootstrap|resolve)$ || -e $(login_of "$data") || -z ${of_cluster[secret]:-} || -e $(secret_file) ]] \
    || echo "the cluster's secret $(secret_file) is missing; copy it from your vault, or give clients --command-config" >&2
  use_operator_of "$data"
}

require_secured() {
  [[ $dry_run == no ]] || return 0
  is_secured || ask_nodes || true
  is_secured || die "the cluster in $data is not secured; first run: $(hint secure)"
  require_formatted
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

# Prints node $1 for SecureTool: NAME@HOST,LISTENER://HOST:PORT,...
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
  local id options=(--directory "$data/security" --secret "$(secret_file)" "--cluster-id=$(cluster_id)" --package "$ROOT"
    --reload-ms "$(property_of "${ids[0]}" ssl.reload.interval.ms 10000)")
  [[ -z ${TIDEMARK_SECRET:-}${of_cluster[secret]:-} ]] || options+=(--secret-named)
  for id in "${ids[@]}"; do
    options+=(--node "$(described "$id")")
    is_here "$id" || options+=(--far "$id")
  done
  require_java
  require_class_path
  archive_options broker
  # Without a log: Kafka's clients would log the refusals that the program expects, and it reports all others itself.
  java_tool -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${ARCHIVE_OPTIONS[@]}" -Dslf4j.internal.verbosity=WARN \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -cp "$CLASS_PATH" \
    io.tidemark.tool.cli.CliMain secure "${options[@]}" "$@"
}

# Prints the nodes' folders on the host $1, without their private keys.
keys_on() {
  over_ssh "$1" "if test -d $(far "$(data_of "$1")/security/nodes"); then cd $(far "$(data_of "$1")/security/nodes") || exit 1; \
grep -as '' /dev/null */* | sed '/BEGIN PRIVATE KEY/,/END PRIVATE KEY/d'; fi; echo end"
}

# Sends the folders "${@:3}" in $2 to the host $1, and marks the cluster there as secured. Each file is replaced by a
# rename, because a running node may read it at any time.
send_keys_to() {
  local name=$1 archive=$2/$1.tar
  tar -cf "$archive" -C "${@:2}" || return
  shift 2
  over_ssh "$name" "test -e $(far "$(install_of "$name")/current/bin/secure.sh") \
|| { echo $(quoted "this version of Tidemark is not installed; first run: $(hint deploy)") >&2; exit 1; }; \
mkdir -p $(far "$(data_of "$name")") && cd $(far "$(data_of "$name")") && umask 077 && new=security/new-\$\$ \
&& mkdir -p \$new && tar -xof - -C \$new && for id in $*; do mkdir -p security/nodes/\$id \
&& for file in \$new/\$id/*; do mv -f \$file security/nodes/\$id/ || exit 1; done || exit 1; done \
&& rm -r \$new && : >cluster.secured" "$archive"
}

# Runs SecureTool with the arguments "$@" and with what the machines have now, and sends them the files that it has changed.
with_machines() {
  still_holds || exit 1
  exchange_keys "$@"
}

# A subshell, so that the new keys are deleted here however it ends.
exchange_keys() (
  local id name exchange secret had=yes failed=()
  local -A there=() jobs=()
  [[ $dry_run == no ]] || { secure_main "$@"; exit; }
  mkdir -p "$data" && exchange=$(mktemp -u "$data/exchange.XXXXXX") || exit 1
  # Nodes of this machine must also start if its disk is full.
  [[ -z $(hosts_of "${ids[@]}") ]] || mkdir -m 700 "$exchange" || exit 1
  trap 'rm -rf "$exchange"' EXIT
  for name in $(hosts_of "${ids[@]}"); do
    # A command that only needs an identity does not depend on the machines.
    if [[ $* == *open ]]; then keys_on "$name" 2>/dev/null; else told_of "$name" keys_on "$name"; fi >"$exchange/$name.answer" &
  done
  wait
  secret=$(secret_file)
  [[ -e $secret ]] || had=no
  secure_main --exchange "$exchange" "$@" || failed=(Java)
  [[ ! -e $secret || ($had == yes && $1 != create) ]] \
    || { add_to_inventory security tls && add_to_inventory secret "${secret/#"${HOME:-~}"\//\~/}"; } >&2
  [[ ${#failed[@]} -eq 0 ]] || exit 1
  for id in "${ids[@]}"; do
    [[ ! -d $exchange/$id ]] || there[${host[$id]}]+=" $id"
  done
  for name in "${!there[@]}"; do
    # shellcheck disable=SC2086
    told_of "$name" send_keys_to "$name" "$exchange" ${there[$name]} &
    jobs[$name]=$!
  done
  for name in "${!jobs[@]}"; do
    wait "${jobs[$name]}" || failed+=("$name")
  done
  [[ ${#failed[@]} -eq 0 ]] || die "cannot send the certificates to: ${failed[*]}; repeat the command when that is mended"
)

# Brings the files of the nodes "$@" up to date before they start: a node may be new, or its machine may have been away.
provide_keys() { ! is_secured || [[ $dry_run == yes ]] || with_machines keys "$@" || exit 1; }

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
  local id name used='' tool=kafka-topics.sh
  require_securable
  [[ $dry_run == yes ]] || mkdir -p "$data"
  ask_nodes || die "nothing was changed: not all machines answered"
  ! is_missing || exit 1
  ! was_secured || [[ ! -e $data/cluster.started || -e $data/cluster.securing ]] || used=--used
  if [[ $dry_run == no ]] && ! was_secured; then
    for id in "${ids[@]}"; do
      [[ ${state[$id]} == stopped ]] \
        || die "node $id is ${state[$id]}, and the controllers' port cannot change to TLS while it runs; first run:" \
          "$(hint down)"
    done
    # From here on no node starts with an open port, wherever this is interrupted.
    : >"$data/cluster.secured"
  fi
  [[ $dry_run == yes || -n $used ]] || : >"$data/cluster.securing"
  add_to_inventory security tls
  # The secret names its cluster, so the id comes first. No other operator may take the formatted cluster for an open one.
  if [[ ! -r $data/cluster.id || -s $data/cluster.formatting ]]; then
    for name in $(hosts_of "${ids[@]}"); do
      told_of "$name" over_ssh "$name" "mkdir -p $(far "$(data_of "$name")") && : >$(far "$(data_of "$name")")/cluster.secured" || exit 1
    done
    format
  fi
  with_machines create $used || exit 1
  use_operator_of "$data"
  up
  with_machines set-up || die "the nodes run with closed ports, but the set-up is not complete; to repeat it: $(hint secure)"
  [[ $dry_run == no ]] || return 0
  rm -f "$data/cluster.securing"
  [[ ! -x $(dirname "$0")/kafka.sh ]] || tool="$(command_for kafka.sh) topics"
  cat <<TEXT
the cluster is secured. Store its secret in your vault: $(secret_file). Try:

  $tool $(quoted --bootstrap-server "$(brokers_of_login "$data" "$(bootstrap)")" --command-config "$(login_of "$data")" --list)
  $(hint user add shop --produce orders --consume orders --group shop)
TEXT
}

# Runs steps of a rotation. The files that each step writes reach the nodes before the next step, which waits for them.
rotate_steps() {
  local step
  for step in "$@"; do
    with_machines --adopt rotate "$step" "${WORDS[@]}" ${GIVEN[--valid]:+--valid "${GIVEN[--valid]}"} || exit 1
  done
}

secure_rotate() {
  [[ -z ${GIVEN[--issuers]:-} || -z ${WORDS[*]}${GIVEN[--due]:-} ]] \
    || die "--issuers is for all nodes: leave out ${WORDS[*]:---due}"
  case ${GIVEN[--issuers]:-${GIVEN[--due]:-}} in
    begin) rotate_steps ADD TRUST ;;
    finish) rotate_steps SWITCH RETIRE DELETE ;;
    yes) rotate_steps DUE CONFIRM ;;
    *) rotate_steps RENEW CONFIRM ;;
  esac
}

# Runs the command $1 of "secure", "operator" or "user", such as "user add", with its arguments.
secure_command() {
  local name=$1
  shift
  [[ $name =~ ^secure(\ status|\ check)?$ ]] || require_secured
  case $name in
    secure) secure ;;
    "secure rotate") secure_rotate ;;
    "secure check") secure_main check "$@" ;;
    "secure status")
      [[ $dry_run == yes || -r $data/cluster.id ]] || ask_nodes || true
      if is_secured; then with_machines --adopt status --secured "$@"; else secure_main --exchange "$data" status "$@"; fi
      ;;
    "secure timer")
      # Keeps the links in the path, which an upgrade moves.
      name=$(command -v "${TIDEMARK_LAUNCHED:-$BIN/tidemark}")
      with_machines --adopt timer -- "$cluster_name" "$(absolute "$name")" cluster --inventory "$inventory" --data "$data"
      ;;
    "operator add" | "operator remove") with_machines --adopt "${name/ /-}" "$@" && with_machines "${name/ /-}" --sent "$@" ;;
    *) with_machines --adopt "${name/ /-}" "$@" ;;
  esac
}
