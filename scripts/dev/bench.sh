#!/usr/bin/env bash
# Does the same work on Tidemark and on Kafka, and prints both results, their ratio, and whether the target was reached.
#
# usage: scripts/dev/bench.sh [--only NAME,...] [--quick] [--rounds N] [--target TARGET,...]
#                         [--tidemark-only NAME,...] [--memory N] [--gb N] [--seconds N] [--warm-up N]
#                         [--measure N] [--at-most N] [--disk DISK] [--loops N] [--java DIR] [--json FILE] [--data DIR] [--keep]
#        scripts/dev/bench.sh --against COMMIT|--against-loops N|--against-java DIR|--against-set KEY=VALUE [--help]
#        scripts/dev/bench.sh --only interfaces [--help]
#        scripts/dev/bench.sh --self-check
#
# Both clusters are three controllers (512 MB heap) and three brokers (1 GB) as processes on this machine, one cluster
# up at a time, in turns; the clients are the same jars with the same settings. Everything runs in its own directory,
# which is removed at the end; only the JSON file remains. If an ISR of Tidemark shrinks during a work without faults, the
# figures of that cluster are left out, and the exit status is 1. The first run with Kafka fetches it with Maven.
#
# With an option that begins with --against, it compares two clusters of Tidemark instead, closely enough to show a gain
# of 5 %. That mode has works and options of its own, which "--against itself --help" lists.
#
# With "--only interfaces", it times every command, page and admin request on a cluster that grows to 10,000 topics, groups
# and ACLs. That mode has options of its own too.
#
# Works; those from fresh to everyday-wide share a cluster, in this order:
#   start       format and cold start of six processes until the first acked write
#   fresh       latency on nodes that have just started
#   throughput  acks=all, RF 3, 6 partitions, 1000 B; CPU seconds of all six servers per GB acked
#   throughput-100  the same with 100 B
#   latency     1,000 records a second, linger 0: p50, p99, p99.9
#   consume     one consumer by assignment, warm; CPU of the brokers     (needs throughput)
#   memory      resident, after the works above
#   everyday everyday-zstd everyday-lz4   a producer with Kafka's defaults, JSON of 330 B, 48 partitions: CPU per GB
#   steady      5,000 such records a second, which three groups read: CPU
#   wide        throughput with 600 partitions
#   everyday-wide  everyday on those 600 partitions; both count the syncs of a broker, if gcc is installed
#   kill pause term   kill -9, SIGSTOP, SIGTERM of a partition's leader: longest time without an ack; lost, duplicated
#   controller  kill -9 of the active controller: longest time without a new topic
#   partitions  1,000 partitions, RF 3, until each acked a write
#   idle        CPU in 20 s with these partitions                         (needs partitions)
#   large       Tidemark only: a broker's CPU and resident memory with 9,000 idle partitions
#   large-stop  Tidemark only: its orderly stop                           (needs large)
#   huge        Tidemark only: large with 30,000 partitions
#   huge-kill   Tidemark only: kill -9 of a broker: time to new leaders, and from its restart until it is in sync (needs huge)
#   mirror      Tidemark only: a mirror's first copy beside a new follower's, and its delay at half that speed, or at
#               half of a producer's if that is less
#   backup      Tidemark only: the speed of a backup beside a consumer's, and of its restore beside a producer's
#   backup-large  Tidemark only, once: the tool's resident memory in a backup and a restore of 9,000 partitions
#   connections   CPU per GB with 100 and with 1,000 busy connections, half of them producers and half consumers
#   restart     of a broker after kill -9, 100 partitions, a quarter of --gb and all of it, until all are in sync
#   storage     one consumer that reads 1 GB from the device; p99 of 1,000 records a second beside it, and beside compaction
#   slow        1,000 records a second while a follower stands still for one second in two: the stall in which it
#               leaves the ISR, and the p99 after its second stall beside the usual one
#   sync        a sync before each ack (flush.messages=1): latency beside bare syncs; speed and CPU beside no syncs
#   compressed  throughput with lz4
#   roll        1,000 records a second with syncs, during a restart of each broker in turn and after it
#   fill        p99 of 1,000 records a second before and while a reassignment fills a new broker at 30 MB/s
#   tx-latency  transactions back to back over 1, 10 and 100 partitions: commit and begin to begin, p50 and p99
#   tx-producers  200 transactional producers: transactions a second, CPU of the brokers for one
#   tx-load     throughput with a commit every 100 ms, beside that without transactions
#   tx-read     read_committed beside read_uncommitted, also with 10 % of the transactions aborted
#   tx-coordinator  kill -9 of a transaction coordinator: longest time in which a producer commits nothing
#   queue       one member of a share group: records a second, CPU of the brokers, and commitSync of one record
#   queue-crowd   32 members that need 5 ms for a record, on 2 partitions
#   queue-held  one member stands still with one record: what another gets meanwhile, and when it gets that one
#   queue-kill  kill -9 of a member, and of a partition's leader: the time until records come again
#   queue-first   kill -9 of the leader and the member of a new group that holds 100 records: how many come again
#   tls         throughput with 1000 B and one consumer, over SASL_SSL. This and the next five works run on clusters with
#               mutual TLS between all nodes: TLS 1.3, AES-128-GCM, keys on P-256; clients log in with PLAIN
#   tls-latency   latency over SASL_SSL
#   tls-logins  1,000 full handshakes with a login in 10 s: CPU of the brokers, and the p99 of a client beside them
#   tls-jdk     Tidemark with ssl.engine=jdk, beside Kafka's tls, which always uses that engine   (needs tls)
#   acls        Tidemark only: tls with an authorizer and 10,000 ACLs, beside tls   (needs tls)
#   quotas      Tidemark only: tls with quotas that are never reached, beside tls   (needs tls)
#   calm tls-calm   Tidemark only, once: ten minutes at full speed, plain and secured; how often an ISR shrinks and a
#               leader changes. Retention keeps the data below 40 GB
#   disk        the limit of the real disk, which all servers share: three writers that sync (no cluster)
#   bare        the limit: the same bytes through plain sockets and files (no cluster)
#
#   --target TARGET,...  tidemark, kafka, kafka-equal, kafka-sync, tidemark-replicated (default: both, which is
#                  tidemark,kafka). kafka has Kafka's defaults: a broker is fenced after 9 s, the heap is set aside at the
#                  start (-Xms), G1 collects it.
#                  kafka-equal has the session of Tidemark's brokers (2.5 s) and the memory options of its nodes.
#                  kafka-sync has flush.messages=1 in all topics, and tidemark-replicated has log.durability=replicated.
#                  Each is shown in columns of its own
#   --disk DISK    real (default); memory, which keeps the data in /dev/shm and implies --memory 0; cloud, which gives each
#                  server 1 ms for a sync, and 3,000 writes and 125 MB a second; slow, the same with 10 ms; or a time such
#                  as 5ms. The last three need gcc (docs/internals/benchmarks.md#disks)
#   --tidemark-only NAME,...  spares Kafka the works sync or connections, which compare a cluster with itself
#   --quick        one round, short warm-up: only checks that the script works; the figures mean little
#   --rounds N     rounds of all works but the faults, restart, huge, backup-large, calm and tls-calm (default 3);
#                  faults of a leader have five
#   --memory N     GB left to the clusters; the script occupies the rest (default 12; 0 occupies nothing). On a machine
#                  in use, file pages fill the memory. A fresh machine pays for the first use of each page, on many
#                  virtual machines more than for all other work
#   --gb N         data of a broker for restart (default 2)
#   --seconds N    length of a measurement at a fixed rate (default 30)
#   --warm-up N    GB that throughput writes to a new cluster before it measures; other works write a share (default 10)
#   --measure N    GB that a work at full speed measures (default 1)
#   --at-most N    seconds after which a warm-up or a measurement stops sending, even if GB are left; applies to the
#                  kinds of throughput and everyday, and to wide and compressed
#   --loops N      event loops of each broker of Tidemark (default 4, as on a server with eight cores)
#   --java DIR     the Java of both sides' servers and of the client (default: JAVA_HOME, or else the newest JDK of this
#                  machine, which a package would get)
#   --json FILE    default target/bench.json
#   --data DIR     where the clusters keep their data during the run (default: a temporary directory); throughput writes
#                  33 GB
#   --keep         leave the directory, with the servers' logs
#   --self-check   loses records of a Kafka cluster on purpose (acks=1, a cut tail); succeeds if the harness notices
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

# Sets BENCH_PATH to the product's classes and those of the benchmark, which lies among the tests and is in no jar.
compile_benchmark() {
  local sources=$ROOT/broker-node/src/test/java classes=$ROOT/target/bench-classes
  require_java
  require_class_path
  "$(dirname "$(readlink -f "$JAVA")")/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$CLASS_PATH" \
    -sourcepath "$sources:$ROOT/metadata-quorum/src/test/java" \
    -d "$classes" "$sources"/io/tidemark/drill/bench/{AgainstMain,InterfacesMain,BenchMain,DiskMain,ReportMain,Ballast}.java
  BENCH_PATH=$CLASS_PATH:$classes
}

if [[ " $*" == *" --against"* || " $* " == *" --only interfaces "* ]]; then
  main=AgainstMain
  [[ " $*" == *" --against"* ]] || main=InterfacesMain
  [[ $main == AgainstMain || " $* " =~ \ --(alone|help)\  ]] || "$ROOT/scripts/kafka.sh" --fetch
  compile_benchmark
  exec "${JAVA_HOME:-$(newest_jdk)}/bin/java" -Xmx512m -XX:+UseG1GC -XX:MaxGCPauseMillis=20 "${LIBRARY_OPTIONS[@]}" \
    "-Dtidemark.scripts=$ROOT/scripts" -Dslf4j.internal.verbosity=WARN \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -cp "$BENCH_PATH" "io.tidemark.drill.bench.$main" "$@"
fi

WORKS=(start fresh throughput throughput-100 latency consume memory everyday everyday-zstd everyday-lz4 steady kill pause term controller partitions idle
  large large-stop huge huge-kill mirror backup backup-large connections restart storage
  slow sync compressed wide everyday-wide roll fill tx-latency tx-producers tx-load tx-read tx-coordinator
  queue queue-crowd queue-held queue-kill queue-first
  tls tls-latency tls-logins tls-jdk acls quotas calm tls-calm disk bare)
# Below the range from which the system takes ports for outgoing connections.
TIDEMARK_PORT=26092
KAFKA_PORT=26192

only=
alone=
quick=no
rounds=3
fault_rounds=5
controller_rounds=3
targets=(tidemark kafka)
gb=2
memory=12
seconds=30
warm_up=10
measured=1
limits=()
disk=real
loops=4
java_home=
json=$ROOT/target/bench.json
parent=
keep=no
self_check=no
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --only) [[ $# -ge 2 ]] || die "$1 needs a value"; only=$2; shift 2 ;;
    --tidemark-only)
      [[ ${2:-} =~ ^(sync|connections)(,(sync|connections))*$ ]] || die "$1 needs sync, connections, or both with a comma"
      alone=$2
      shift 2
      ;;
    --quick) quick=yes; shift ;;
    --rounds) [[ $# -ge 2 && $2 =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; rounds=$2; shift 2 ;;
    --gb) [[ $# -ge 2 && $2 =~ ^[0-9.]+$ ]] || die "$1 needs a number"; gb=$2; shift 2 ;;
    --memory) [[ $# -ge 2 && $2 =~ ^[0-9]+$ ]] || die "$1 needs a number"; memory=$2; shift 2 ;;
    --seconds) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; seconds=$2; shift 2 ;;
    --warm-up) [[ ${2:-} =~ ^[0-9.]+$ ]] || die "$1 needs a number"; warm_up=$2; shift 2 ;;
    --measure) [[ ${2:-} =~ ^[0-9.]*[1-9][0-9]*$ ]] || die "$1 needs a number"; measured=$2; shift 2 ;;
    --at-most) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; limits=("$1" "$2"); shift 2 ;;
    --disk) [[ $# -ge 2 ]] || die "$1 needs a value"; disk=$2; shift 2 ;;
    --loops) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || die "$1 needs a number"; loops=$2; shift 2 ;;
    --java) [[ -x ${2:-}/bin/java ]] || die "$1 needs the folder of a Java"; java_home=$(absolute "$2"); shift 2 ;;
    --json) [[ $# -ge 2 ]] || die "$1 needs a value"; json=$2; shift 2 ;;
    --data) [[ $# -ge 2 ]] || die "$1 needs a value"; parent=$2; shift 2 ;;
    --keep) keep=yes; shift ;;
    --self-check) self_check=yes; shift ;;
    --target)
      [[ ${2:-} != both ]] || set -- "$1" tidemark,kafka "${@:3}"
      [[ ${2:-} =~ ^((tidemark(-replicated)?|kafka(-equal|-sync)?)(,|$))+$ ]] \
        || die "$1 needs tidemark, tidemark-replicated, kafka, kafka-equal or kafka-sync, or several with commas"
      IFS=, read -r -a targets <<<"$2"
      shift 2
      ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
[[ -d /proc/self ]] || die "bench.sh needs Linux: it reads CPU and memory from /proc"

wanted=()
if [[ -z $only ]]; then
  wanted=("${WORKS[@]}")
else
  IFS=, read -r -a asked <<<"$only"
  for name in "${asked[@]}"; do
    [[ " ${WORKS[*]} " == *" $name "* ]] || die "unknown work $name; choose from ${WORKS[*]}"
  done
  # Keeps the order of the list above, whatever the order in --only.
  for name in "${WORKS[@]}"; do
    [[ ",$only," != *",$name,"* ]] || wanted+=("$name")
  done
fi
is_wanted() { [[ " ${wanted[*]} " == *" $1 "* ]]; }
! is_wanted consume || is_wanted throughput || die "consume reads what throughput wrote: ask for both"
for name in tls-jdk acls quotas; do
  ! is_wanted "$name" || is_wanted tls || die "$name is compared with tls: ask for both"
done
[[ -z $alone || " ${targets[*]} " == *" tidemark "* ]] || die "--tidemark-only needs tidemark in --target"
! is_wanted idle || is_wanted partitions || die "idle needs partitions: ask for both"
! is_wanted large-stop || is_wanted large || die "large-stop needs large: ask for both"
! is_wanted huge-kill || is_wanted huge || die "huge-kill needs huge: ask for both"
[[ $disk != memory || -z $parent ]] || die "--disk memory uses /dev/shm, so leave out --data"
[[ $disk != memory ]] || parent=/dev/shm memory=0
parent=${parent:-${TMPDIR:-/tmp}}

# The default warm-up writes 10 GB, three times on the disks: that fills the memory that is left, and gives both sides'
# compilers time to finish.
sizes=(--warm-up-gb "$warm_up" --measured-gb "$measured" --seconds "$seconds")
if [[ $quick == yes ]]; then
  rounds=1
  fault_rounds=1
  controller_rounds=1
  [[ $gb != 2 ]] || gb=0.4
  sizes=(--warm-up-gb 0.2 --measured-gb 0.3 --seconds 10 --calm-seconds 20)
fi
sizes+=(--restart-gb "$gb" --fault-rounds "$fault_rounds" "${limits[@]}")

compile_benchmark
[[ ${targets[*]} != *kafka* && $self_check == no ]] || "$ROOT/scripts/kafka.sh" --fetch
unset TIDEMARK_HEAP_OPTS TIDEMARK_JVM_OPTS
export TIDEMARK_CONTROLLER_HEAP_OPTS=-Xmx512m TIDEMARK_BROKER_HEAP_OPTS=-Xmx1g
export KAFKA_CONTROLLER_HEAP_OPTS='-Xmx512m -Xms512m' KAFKA_BROKER_HEAP_OPTS='-Xmx1g -Xms1g'
# The cluster's scripts must not build anything during a measurement.
export TIDEMARK_BUILT=yes
if [[ -n $java_home || -z ${JAVA_HOME:-} ]]; then
  JAVA_HOME=${java_home:-$(newest_jdk)}
  export JAVA_HOME
  require_java
  [[ -z ${CLASS_ARCHIVES:-} ]] || "$ROOT/scripts/class-archives.sh" --missing broker controller
fi
CLIENT_OPTIONS=(-Xmx512m -XX:+UseG1GC -XX:MaxGCPauseMillis=20 --enable-native-access=ALL-UNNAMED)

mkdir -p "$parent"
work=$(mktemp -d "$(cd "$parent" && pwd)/tidemark-bench.XXXXXX")
figures=$work/figures.tsv
: >"$figures"

# --- clusters

NODES=(101 102 103 1 2 3)
# The settings that secure the cluster of the current session, as N:KEY=VALUE for node N. Empty for a plain cluster.
secured=()

name_of() { if [[ $1 -gt 100 ]]; then echo "controller-$1"; else echo "broker-$1"; fi; }

# Creates a key and a certificate for each node, once. The nodes of both targets use them, and trust them all.
make_keys() {
  local id keytool store
  [[ ! -d $work/keys ]] || return 0
  keytool=("$(dirname "$(readlink -f "$JAVA")")/keytool" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC)
  mkdir "$work/keys"
  for id in "${NODES[@]}"; do
    store=(-keystore "$work/keys/$id.p12" -storepass benchmark -alias node)
    (umask 077 && "${keytool[@]}" -genkeypair "${store[@]}" -keyalg EC -groupname secp256r1 -validity 365 \
      -dname "CN=$(name_of "$id")" -ext san=ip:127.0.0.1,dns:localhost 2>/dev/null) || die "keytool cannot create a key"
    "${keytool[@]}" -exportcert -rfc "${store[@]}" >>"$work/keys/trusted.pem"
  done
}

# Prints the settings that secure node $3 of target $1 for the works $2.
secure_settings() {
  local id=$3 port=$TIDEMARK_PORT suites=TLS_AES_128_GCM_SHA256 listener
  [[ $1 != kafka* ]] || port=$KAFKA_PORT
  # BoringSSL serves a listener only if all suites of TLS 1.3 are allowed. It prefers the first of these.
  [[ $1 == kafka* ]] || suites+=,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256
  cat <<END
listener.security.protocol.map=CONTROLLER:SSL,NODES:SSL,CLIENTS:SASL_SSL
controller.listener.names=CONTROLLER
ssl.enabled.protocols=TLSv1.3
ssl.cipher.suites=$suites
ssl.keystore.type=PKCS12
ssl.keystore.location=$work/keys/$id.p12
ssl.keystore.password=benchmark
ssl.truststore.type=PEM
ssl.truststore.location=$work/keys/trusted.pem
END
  for listener in controller nodes; do
    echo "listener.name.$listener.ssl.client.auth=required"
  done
  [[ $id -lt 100 ]] || return 0
  cat <<END
listeners=CLIENTS://127.0.0.1:$((port - 1 + id)),NODES://127.0.0.1:$((port + 19 + id))
inter.broker.listener.name=NODES
sasl.enabled.mechanisms=PLAIN
listener.name.clients.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
user_admin=admin user_bench=bench;
END
  [[ $1 != tidemark || $2 != tls-jdk ]] || echo "ssl.engine=jdk"
  [[ $2 != acls ]] || printf '%s\n' authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer \
    super.users=User:admin
}

# Sets SCRIPT to the command that operates the cluster of target $1.
script_of() {
  if [[ $1 == kafka* ]]; then
    SCRIPT=("$ROOT/scripts/dev/kafka-cluster.sh" --data "$work/$1" --port "$KAFKA_PORT" --set min.insync.replicas=2
      --set default.replication.factor=3)
    [[ $1 != kafka-equal ]] || SCRIPT+=(--equal)
    [[ $1 != kafka-sync ]] || SCRIPT+=(--set log.flush.interval.messages=1)
    local setting
    for setting in "${secured[@]}"; do
      SCRIPT+=(--set "$setting")
    done
  else
    SCRIPT=("$ROOT/scripts/cluster.sh" --inventory "$work/tidemark.conf" --data "$work/$1")
  fi
}

# Prints the settings of node $1 that fit on its line of the inventory: those without a blank.
own_settings() { printf '%s\n' "${secured[@]}" | sed -n "/ /!s/^$1:/ /p" | tr -d '\n'; }

# Prints the inventory of target $1 for the works $2.
write_inventory() {
  local n
  for n in 1 2 3; do
    echo "$((100 + n)) controller 127.0.0.1 $((TIDEMARK_PORT + 9 + n)) controller-$((100 + n))$(own_settings $((100 + n)))"
    echo "$n broker 127.0.0.1 $((TIDEMARK_PORT - 1 + n)) broker-$n$(own_settings "$n")"
  done
  printf '%s\n' "${secured[@]}" | sed -n '/ /s/^1:/set broker /p'
  echo "set all default.replication.factor=3"
  echo "set all min.insync.replicas=2"
  echo "set broker num.network.threads=$loops"
  # Five minutes at full speed between two rounds of retention would fill the disk.
  [[ $2 != *calm ]] || echo "set broker log.retention.check.interval.ms=5000"
  # The work sync compares a topic that syncs with one that does not.
  [[ $1 != tidemark-replicated && $2 != sync ]] || echo "set broker log.durability=replicated"
}
write_inventory tidemark "" >"$work/tidemark.conf"

# Ends every process of target $1 at once and removes its data; logs stay with --keep. A process id counts only if its
# command line shows this run's directory.
destroy() {
  local file pid
  for file in "$work/$1"/run/*.pid; do
    [[ -r $file ]] || continue
    pid=$(<"$file")
    if grep -Fqs -- "$work/$1/" "/proc/$pid/cmdline"; then
      kill -KILL "$pid" 2>/dev/null || true
      wait_for 10 is_dead "$pid" || echo "cannot kill process $pid" >&2
    fi
  done
  if [[ $keep == yes && -d $work/$1/logs ]]; then
    mkdir -p "$work/kept"
    mv "$work/$1/logs" "$work/kept/$1-$(date +%H%M%S)"
  fi
  rm -rf "${work:?}/$1"
}

is_dead() { [[ ! -r /proc/$1/cmdline || -z $(tr -d '\0' 2>/dev/null <"/proc/$1/cmdline") ]]; }

# shellcheck disable=SC2317 # called by the trap
finish() {
  local status=$? target
  trap - EXIT
  trap '' INT TERM
  if [[ -n ${client:-} ]]; then
    # Also kills the cluster's script if the client runs one, so that it starts nothing any more.
    # shellcheck disable=SC2046
    kill -KILL "$client" $(pgrep -P "$client" || true) 2>/dev/null || true
  fi
  for target in kafka "${targets[@]}"; do
    destroy "$target"
  done
  [[ -z ${ballast:-} ]] || kill -KILL "$ballast" 2>/dev/null || true
  if [[ $keep == yes ]]; then
    echo "the servers' logs are in $work/kept" >&2
  else
    rm -rf "$work"
  fi
  exit "$status"
}
trap finish EXIT
trap 'exit 130' INT TERM

failed=no
client=
ballast=

# Occupies all memory except --memory GB until the end of the run; sets HELD to a description.
hold_memory() {
  local available held
  available=$(awk '$1 == "MemAvailable:" { printf "%d", $2 / 1000 }' /proc/meminfo)
  held=$((available - memory * 1000))
  HELD="$((available / 1000)) GB"
  [[ $memory -gt 0 && $held -ge 500 ]] || return 0
  mkfifo "$work/held"
  "$JAVA" -XX:+UseSerialGC -XX:+AlwaysPreTouch "-Xms${held}m" "-Xmx${held}m" -cp "$BENCH_PATH" \
    io.tidemark.drill.bench.Ballast <"$work/held" >"$work/ballast" &
  ballast=$!
  exec 8>"$work/held"
  # The first use of each page takes seconds per GB on some machines.
  wait_for 300 grep -q held "$work/ballast" || die "cannot occupy the memory; use --memory 0 to run without"
  HELD="$memory of $((available / 1000)) GB left to the clusters, so that their file pages come from a full cache"
}

# measure TARGET WORK,... [OPTIONS]: runs these benchmarks in a new client process.
measure() {
  local target=$1 works=$2 heap=()
  # Each of the 1,000 clients keeps its own metadata.
  [[ $works != connections ]] || heap=(-Xmx1500m)
  shift 2
  script_of "$target"
  [[ $target != tidemark* ]] || set -- "$@" --metadata-log "$ROOT/scripts/metadata-log.sh"
  "$JAVA" "${CLIENT_OPTIONS[@]}" "${heap[@]}" "-Dlog4j2.configurationFile=$ROOT/config/log4j2.xml" \
    "-Dtidemark.log.dir=$work/client" -cp "$BENCH_PATH" io.tidemark.drill.bench.BenchMain \
    --target "$target" --works "$works" --data "$work/$target" --out "$figures" --trusted "$work/keys/trusted.pem" \
    --bootstrap-server "$("${SCRIPT[@]}" bootstrap)" "${sizes[@]}" "$@" -- "${SCRIPT[@]}" &
  # Runs in the background, because a shell in "wait" handles signals at once.
  client=$!
  wait "$client" || failed=yes
  client=
}

# Formats and starts a new cluster of target $1. The benchmark "start" does this itself.
bring_up() {
  script_of "$1"
  if ! "${SCRIPT[@]}" format >/dev/null || ! "${SCRIPT[@]}" up >/dev/null; then
    echo "$1 did not start" >&2
    return 1
  fi
}

# Prints those of the benchmarks "$@" that were requested, separated by commas.
select_works() {
  local name list=
  for name in "$@"; do
    ! is_wanted "$name" || list+=,$name
  done
  echo "${list#,}"
}

# session ROUND TARGET WORK...: starts a new cluster and runs those of the benchmarks that were requested.
session() {
  local round=$1 target=$2 works name names=()
  for name in "${@:3}"; do
    [[ $target != tidemark* && ",$alone," == *",$name,"* ]] || names+=("$name")
  done
  works=$(select_works "${names[@]}")
  [[ -n $works ]] || return 0
  write_inventory "$target" "$works" >"$work/tidemark.conf"
  echo "== $target, round $round: $works ($((SECONDS / 60)) min $((SECONDS % 60)) s since the start)"
  if [[ $works == start* ]]; then
    mkdir -p "$work/$target"
    measure "$target" "$works"
  elif bring_up "$target"; then
    measure "$target" "$works"
  else
    failed=yes
  fi
  grep -hs -m 1 -o 'the listener CLIENTS encrypts with [^,(]*' "$work/$target/logs/node-1/node.log" || true
  destroy "$target"
}

# secured_session ROUND TARGET WORK...: a session on a secured cluster.
secured_session() {
  local works id
  works=$(select_works "${@:3}")
  [[ -n $works ]] || return 0
  make_keys
  for id in "${NODES[@]}"; do
    mapfile -t -O "${#secured[@]}" secured < <(secure_settings "$2" "$works" "$id" | sed "s/^/$id:/")
  done
  session "$@"
  secured=()
}

acting_controller() {
  if [[ $1 == kafka* ]]; then
    "${SCRIPT[@]}" acting-controller
  else
    "${SCRIPT[@]}" status --json | grep -o '"id":[0-9]*,"address":"[^"]*","reachable":true,"leader":true' \
      | sed 's/"id":\([0-9]*\),.*/\1/'
  fi
}

controller_session() {
  local target=$1 round id
  is_wanted controller || return 0
  echo "== $target: controller ($((SECONDS / 60)) min $((SECONDS % 60)) s since the start)"
  write_inventory "$target" controller >"$work/tidemark.conf"
  bring_up "$target" || { failed=yes; destroy "$target"; return; }
  for ((round = 1; round <= controller_rounds; round++)); do
    if wait_for 30 knows_controller "$target"; then
      id=$(acting_controller "$target")
      measure "$target" controller --controller "$id"
    else
      echo "$target: cannot find the active controller" >&2
      failed=yes
    fi
  done
  destroy "$target"
}

knows_controller() {
  script_of "$1"
  [[ $(acting_controller "$1" 2>/dev/null) =~ ^[0-9]+$ ]]
}

# --- the run

TIDEMARK_LAUNCHER=$("$JAVA" -XX:+UseSerialGC -cp "$BENCH_PATH" io.tidemark.drill.bench.DiskMain "$disk" "$ROOT" "$work")
export TIDEMARK_LAUNCHER KAFKA_LAUNCHER=$TIDEMARK_LAUNCHER

if [[ $self_check == yes ]]; then
  echo "== self-check: records of a Kafka cluster are lost on purpose"
  bring_up kafka || exit 1
  measure kafka self-check
  [[ $failed == no ]] || exit 1
  exit 0
fi

hold_memory
facts=(
  "date=$(date -u +%Y-%m-%dT%H:%M:%SZ)"
  "commit=$(git -C "$ROOT" describe --always --dirty 2>/dev/null || echo unknown)"
  "machine=$(nproc) x $(sed -n 's/^model name[[:space:]]*: //p' /proc/cpuinfo | head -n 1), $(awk '$1 == "MemTotal:" { printf "%.0f GB", $2 / 1e6 }' /proc/meminfo), $(uname -sr)"
  "memory=$HELD"
  "disk=$disk"
  "load=$(cut -d' ' -f1-3 /proc/loadavg)"
  "java=$("$JAVA" -version 2>&1 | sed -n 2p)"
  "kafka=$(sed -n 's/.*<kafka.version>\(.*\)<.*/\1/p' "$ROOT/scripts/kafka-tools/pom.xml"), G1 as in its own scripts, broker $KAFKA_BROKER_HEAP_OPTS, controller $KAFKA_CONTROLLER_HEAP_OPTS"
  "kafka-equal=Serial GC, broker $TIDEMARK_BROKER_HEAP_OPTS, controller $TIDEMARK_CONTROLLER_HEAP_OPTS, the session of Tidemark's brokers"
  "tidemark=$loops event loops, Serial GC, broker $TIDEMARK_BROKER_HEAP_OPTS, controller $TIDEMARK_CONTROLLER_HEAP_OPTS"
  "clients=kafka-clients of the same version, ${CLIENT_OPTIONS[*]}"
  "throughput=acks=all idempotent batch.size=65536 linger.ms=5, 6 partitions, RF 3, min.insync.replicas 2"
  "latency=1,000 records/s of 1000 B, acks=all idempotent linger.ms=0, from the time a record was due"
  "faults=1,000 records/s of 220 B, acks=all idempotent linger.ms=0 request.timeout.ms=1000 delivery.timeout.ms=60000, retry and reconnect back-off 20..100 ms"
  "secured=SASL_SSL with PLAIN, mutual TLS between nodes; TLS 1.3, TLS_AES_128_GCM_SHA256, ECDSA on P-256"
  "consumer=assign, defaults"
  "sizes=${sizes[*]}"
  "rounds=$rounds"
)
printf '%s\n' "${facts[@]}"

for ((round = 1; round <= rounds; round++)); do
  for target in "${targets[@]}"; do
    session "$round" "$target" start
  done
  [[ -z $(select_works disk bare) ]] || { mkdir -p "$work/bare"; measure bare "$(select_works disk bare)"; rm -rf "$work/bare"; }
  for target in "${targets[@]}"; do
    session "$round" "$target" fresh throughput throughput-100 latency consume memory everyday everyday-zstd everyday-lz4 \
      steady wide everyday-wide
  done
  for target in "${targets[@]}"; do
    session "$round" "$target" partitions idle
    [[ $target != tidemark ]] || session "$round" "$target" large large-stop
    [[ $target != tidemark ]] || session "$round" "$target" backup
    [[ $target != tidemark ]] || session "$round" "$target" mirror
  done
  for target in "${targets[@]}"; do
    session "$round" "$target" connections
  done
  for target in "${targets[@]}"; do
    session "$round" "$target" storage
  done
  for target in "${targets[@]}"; do
    session "$round" "$target" slow
    session "$round" "$target" sync
    session "$round" "$target" compressed
    session "$round" "$target" roll
    session "$round" "$target" fill
  done
  for target in "${targets[@]}"; do
    session "$round" "$target" tx-latency tx-producers tx-load tx-read
    session "$round" "$target" tx-coordinator
    session "$round" "$target" queue queue-crowd queue-held queue-kill queue-first
  done
  for target in "${targets[@]}"; do
    lines=$(wc -l <"$figures")
    secured_session "$round" "$target" tls tls-latency tls-logins
    # These works are compared with the tls of the same round.
    if [[ $target == tidemark && $(wc -l <"$figures") -gt $lines ]]; then
      secured_session "$round" "$target" acls
      secured_session "$round" "$target" quotas
      secured_session "$round" "$target" tls-jdk
    fi
  done
done
for target in "${targets[@]}"; do
  session 1 "$target" kill pause term
done
for target in "${targets[@]}"; do
  controller_session "$target"
done
for target in "${targets[@]}"; do
  session 1 "$target" restart
done
if [[ " ${targets[*]} " == *" tidemark "* ]]; then
  session 1 tidemark huge huge-kill
  session 1 tidemark backup-large
  session 1 tidemark calm
  secured_session 1 tidemark tls-calm
fi

echo
printf '%s\n' "${facts[@]}"
echo
mkdir -p "$(dirname "$json")"
"$JAVA" -XX:+UseSerialGC -cp "$BENCH_PATH" io.tidemark.drill.bench.ReportMain "$figures" "$json" "${facts[@]}"
echo
echo 'A mark is the goal for the ratio, or with "own" for the figure of Tidemark. A row that fails it is flagged.'
echo 'Each ratio is tidemark divided by the column before it; the marks judge the ratio to kafka.'
[[ $quick == no ]] || echo "This run had hardly any warm-up (--quick), so its figures mean little."
echo "JSON: $json; took $((SECONDS / 60)) min $((SECONDS % 60)) s"
[[ $failed == no ]] || die "some measurements failed; see FAILED above"
