# Builds the Dockerfile $3 with the tarball $2 on the Debian root $1, and runs its containers; see roots.sh.
# shellcheck shell=bash
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=checks.sh
source "$(dirname "$0")/checks.sh"
# shellcheck source-path=SCRIPTDIR source=roots.sh
source "$(dirname "$0")/roots.sh"
trap '[[ $? -eq 0 ]] || tail -n 25 ./*.log' EXIT

dockerfile=$3
instruction() { sed -n "s/^$1 //p" "$dockerfile"; }
user=$(instruction USER)
command=$(instruction CMD | tr -d '[]"')
read -r -a environment <<<"$(instruction ENV)"
run() { launch "$1" "$user" "${environment[@]}" "${@:2}" "$command"; }
call() { inside "$1" "$user" "${environment[@]}" "${@:2}"; }
create() { copy_root image "$1" && publish_name "$1"; }
ready() { for name in "$@"; do await_log "$name" 'Transitioning from RECOVERY to RUNNING'; done; }
NODE_FILE=(--node-file /tmp/tidemark/node.properties)

echo "== the tarball alone, for a user who is not root"
copy_root "$1" empty
install -m 644 "$2" empty/tmp/package.tar.gz
# shellcheck disable=SC2016
inside empty 1000 bash -ec 'cd /tmp; TIMEFORMAT="%R s from tar to the acknowledged record"; time {
  tar -xzf package.tar.gz; grep -m 1 READY <(tidemark-*/bin/tidemark standalone); tidemark-*/bin/tidemark produce t <<<a; }
  tidemark-*/bin/tidemark cluster health; tidemark-*/bin/tidemark metadata why t 0; tidemark-*/bin/tidemark log verify'

echo "== the image"
copy_root "$1" image
tar -xzf "$2" -C "image$(instruction ADD | cut -d ' ' -f 2)"
prints 'a command loads$' inside image 0 sh -c "$(instruction RUN | grep image.sh)"

echo "== one node without variables, and SIGTERM"
create one
run one
ready one
prints 'Created topic' call one /opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --create --topic t
prints succeeded call one nc -vz localhost 9092
prints ready call one wget -qO- http://localhost:10092/readyz
prints '^t$' call one kafka-topics --bootstrap-server localhost:9092 --list
prints acknowledged call one tidemark produce t <<<kept
signal TERM one
[[ $STATUS -eq 143 ]] || fail "SIGTERM gave the status $STATUS"
run one
ready one
prints 'after a clean shutdown' cat one.log
prints kept call one tidemark consume t --until end
signal KILL one
run one KAFKA_NUM_PARTITIONS=many
await_log one 'expected a whole number.*KAFKA_NUM_PARTITIONS'
run one CLUSTER_ID=another
await_log one CLUSTER_ID

echo "== as Testcontainers starts it"
create tested
launch tested "$user" "${environment[@]}" CLUSTER_ID=4L6g3nShT-eMCtK--X86sw KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=broker,controller \
  KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT \
  KAFKA_INTER_BROKER_LISTENER_NAME=BROKER KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094 \
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=9223372036854775807 \
  sh -c 'export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,BROKER://tested:9093; /etc/kafka/docker/run'
ready tested
prints acknowledged call tested tidemark produce t <<<a
prints 'advertised.listeners' call one sh -c '! tidemark topic list -b tested:9092'
signal KILL tested

echo "== three nodes with both roles, a name that resolves late, and a wiped volume"
combined() {
  run "k$1" "KAFKA_NODE_ID=$1" KAFKA_PROCESS_ROLES=broker,controller CLUSTER_ID=kafka_cluster KAFKA_MIN_INSYNC_REPLICAS=2 \
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@k1:9093,2@k2:9093,3@k3:9093 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
    "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://k$1:9092"
}
create k1
create k2
copy_root image k3
for id in 1 2 3; do combined "$id"; done
await_log k1 'waits for controller 3@k3'
await_log k3 'name k3 .* resolves.*KAFKA_CONTROLLER_QUORUM_VOTERS'
publish_name k3
ready k1 k2 k3
prints '3 replicas' call k1 tidemark topic create t -p 3 -r 3
prints acknowledged call k1 tidemark produce t <<<kept
signal KILL k1 k2 k3
find k1/var/lib/kafka/data -mindepth 1 -delete
# An engine withdraws the name of a container that is down.
names=$(grep -v ' k3$' hosts) && echo "$names" >hosts
combined 1
await_log k1 'waits for controller 2@k2'
combined 2
await_log k1 'controller 2 has a log'
await_log k1 'cannot leave the quorum'
publish_name k3
combined 3
ready k1 k2 k3
await call k2 bash -c 'exec 3<>/dev/tcp/k1/10092; printf "GET /insyncz HTTP/1.0\r\n\r\n" >&3; grep "200 OK" <&3'
await call k2 tidemark cluster health "${NODE_FILE[@]}"
prints 'on broker 3' call k1 tidemark cluster why t 0 "${NODE_FILE[@]}"
prints safe call k1 tidemark cluster safe-to-stop 2 "${NODE_FILE[@]}"
prints kept call k1 tidemark consume t --until end
signal KILL k1 k2 k3

echo "== separate roles, with TLS and SASL"
create controller
create broker
secrets=/etc/kafka/secrets
quorum=(KAFKA_CONTROLLER_QUORUM_VOTERS=1@controller:9093 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
  "KAFKA_HEALTH_TOKEN_FILE=$secrets/token")
for name in controller broker; do call "$name" sh -c "umask 077; echo 0123456789abcdef0123456789abcdef >$secrets/token"; done
login='org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";'
call broker /opt/tidemark/runtime/bin/keytool -genkeypair -keyalg RSA -dname CN=broker -keystore $secrets/k.jks -storetype JKS \
  -storepass secret -keypass secret
echo secret >broker$secrets/password
echo "KafkaServer { $login };" >broker$secrets/jaas.conf
run controller "${quorum[@]}" KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=controller KAFKA_LISTENERS=CONTROLLER://:9093
run broker "${quorum[@]}" KAFKA_NODE_ID=2 KAFKA_PROCESS_ROLES=broker KAFKA_SECURITY_PROTOCOL=SSL \
  KAFKA_ADVERTISED_LISTENERS=SSL-INTERNAL://broker:9091,SASL_SSL://broker:9092 KAFKA_INTER_BROKER_LISTENER_NAME=SSL-INTERNAL \
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SSL-INTERNAL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT KAFKA_SSL_CLIENT_AUTH=required \
  KAFKA_SSL_{KEYSTORE,TRUSTSTORE}_FILENAME=k.jks KAFKA_SSL_{KEY,KEYSTORE,TRUSTSTORE}_CREDENTIALS=password \
  KAFKA_SASL_ENABLED_MECHANISMS=PLAIN KAFKA_OPTS=-Djava.security.auth.login.config=$secrets/jaas.conf KAFKA_JMX_PORT=9999 \
  KAFKA_HEAP_OPTS=-Xmx2g
ready broker
prints acknowledged call broker tidemark produce t -b broker:9092 -X security.protocol=SASL_SSL -X sasl.mechanism=PLAIN \
  -X "sasl.jaas.config=$login" -X ssl.truststore.location=$secrets/k.jks <<<a
prints 'chmod 600 .*KAFKA_SSL_KEYSTORE_FILENAME' call controller tidemark cluster health "${NODE_FILE[@]}"
prints READY cat broker.log controller.log
