#!/usr/bin/env bash
# Runs one of Kafka's own command-line tools. The package has them; a source tree fetches them with Maven.
#
# usage: scripts/kafka.sh TOOL [ARGUMENTS]
#        scripts/kafka.sh TOOL --help      the tool's own help
#        scripts/kafka.sh --fetch          only fetch the tools
#
# Tools: acls broker-api-versions client-compatibility client-metrics cluster configs console-consumer console-producer
#        console-share-consumer consumer-groups consumer-perf-test delete-records dump-log e2e-latency features
#        get-offsets groups leader-election log-dirs metadata-quorum producer-perf-test reassign-partitions
#        replica-verification share-consumer-perf-test share-groups streams-groups topics transactions
#        verifiable-consumer verifiable-producer verifiable-share-consumer
#
# Example: scripts/kafka.sh topics --list
#
# Without --bootstrap-server, a tool talks to TIDEMARK_BOOTSTRAP, or else to the cluster that tidemark cluster operates: that of
# the inventory TIDEMARK_INVENTORY, and if that is not set of config/local-3x3.conf. If that cluster is secured, the tool
# logs in as admin or with the operator's identity, unless --command-config names the properties of another user.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=lib.sh
source "$(dirname "$0")/lib.sh"
# shellcheck source-path=SCRIPTDIR source=commands.sh
source "$(dirname "$0")/commands.sh"
# shellcheck source-path=SCRIPTDIR source=secure.sh
source "$(dirname "$0")/secure.sh"

TOOLS=$BIN/kafka-tools
tool=${1:-}
case $tool in
  "") usage >&2; exit 1 ;;
  -h | --help) usage; exit 0 ;;
  acls) main=AclCommand ;;
  broker-api-versions) main=BrokerApiVersionsCommand ;;
  client-compatibility) main=ClientCompatibilityTest ;;
  client-metrics) main=ClientMetricsCommand ;;
  cluster) main=ClusterTool ;;
  configs) main=ConfigCommand ;;
  console-consumer) main=consumer.ConsoleConsumer ;;
  console-producer) main=ConsoleProducer ;;
  console-share-consumer) main=consumer.ConsoleShareConsumer ;;
  consumer-groups) main=consumer.group.ConsumerGroupCommand ;;
  consumer-perf-test) main=ConsumerPerformance ;;
  delete-records) main=DeleteRecordsCommand ;;
  dump-log) main=DumpLogSegments ;;
  e2e-latency) main=EndToEndLatency ;;
  features) main=FeatureCommand ;;
  get-offsets) main=GetOffsetShell ;;
  groups) main=GroupsCommand ;;
  leader-election) main=LeaderElectionCommand ;;
  log-dirs) main=LogDirsCommand ;;
  metadata-quorum) main=MetadataQuorumCommand ;;
  producer-perf-test) main=ProducerPerformance ;;
  reassign-partitions) main=reassign.ReassignPartitionsCommand ;;
  replica-verification) main=ReplicaVerificationTool ;;
  share-consumer-perf-test) main=ShareConsumerPerformance ;;
  share-groups) main=consumer.group.ShareGroupCommand ;;
  streams-groups) main=streams.StreamsGroupCommand ;;
  topics) main=TopicCommand ;;
  transactions) main=TransactionsCommand ;;
  verifiable-consumer) main=VerifiableConsumer ;;
  verifiable-producer) main=VerifiableProducer ;;
  verifiable-share-consumer) main=VerifiableShareConsumer ;;
  --fetch) main= ;;
  *)
    tools=$(usage | sed -n '/^Tools:/,/^$/p')
    echo "$(typed_name): unknown tool '$tool'$(did_you_mean "$tool" "$(xargs -n 1 <<<"${tools#Tools:}")")" >&2
    echo "$tools" >&2
    exit 1
    ;;
esac
shift

# Tools with commands of their own expect the option before the command.
server_first=" features metadata-quorum transactions "
if [[ -n $main && $tool != dump-log && $tool != replica-verification && $# -gt 0 ]] \
  && ! grep -qxE -- '--(bootstrap-server|bootstrap-controller|help|version)(=.*)?|-h' <<<"$(printf '%s\n' "$@")"; then
  server=(--bootstrap-server "${TIDEMARK_BOOTSTRAP:-$("$BIN/cluster.sh" bootstrap)}")
  admin=${TIDEMARK_COMMAND_CONFIG:-}
  [[ -z ${TIDEMARK_BOOTSTRAP:-} || -n ${TIDEMARK_NAMED:-} ]] || echo "cluster $TIDEMARK_BOOTSTRAP" >&2
  [[ -n $admin${TIDEMARK_BOOTSTRAP:-} ]] || admin=$(login_of "$(data_named_by)")
  if [[ -e $admin && $tool != client-compatibility ]] \
    && ! grep -qxE -- '--(command-config|(producer|consumer|admin)\.config)(=.*)?' <<<"$(printf '%s\n' "$@")"; then
    [[ -n ${TIDEMARK_COMMAND_CONFIG:-} ]] || server[1]=$(brokers_of_login "$(data_named_by)" "${server[1]}")
    server+=(--command-config "$admin")
  fi
  if [[ $server_first == *" $tool "* ]]; then set -- "${server[@]}" "$@"; else set -- "$@" "${server[@]}"; fi
fi

for word in "$@"; do
  [[ $word != *.properties || ! -f $word || $(head -c 3 "$word") != $'\xef\xbb\xbf' ]] \
    || echo "warning: Kafka's tools misread the first line of $word; save it without a byte order mark" >&2
done
require_java
if [[ -e $TOOLS/pom.xml ]]; then
  fetch_libraries "$TOOLS" "Kafka's tools"
  CLASS_PATH=$TOOLS/target/lib/'*'
else
  require_class_path
  CLASS_PATH+=:$ROOT/lib/kafka-tools/'*'
fi
[[ -n $main ]] || exit 0
# The same heap as in Kafka's own scripts. Each word of KAFKA_HEAP_OPTS is a separate option.
read -r -a heap <<<"${KAFKA_HEAP_OPTS:--Xmx512m}"
[[ ${heap[*]} =~ $SETS_COLLECTOR ]] || heap+=(-XX:+UseSerialGC)
archive_options cli
kafka_properties
exec "$JAVA" "${heap[@]}" "${ARCHIVE_OPTIONS[@]}" "${KAFKA_PROPERTIES[@]}" \
  "-Dlog4j2.configurationFile=$TOOLS/log4j2.xml" -cp "$CLASS_PATH${CLASSPATH:+:$CLASSPATH}" "org.apache.kafka.tools.$main" "$@"
