# Functions shared by the scripts; to be sourced, not run.
# shellcheck shell=bash disable=SC2034

# Resolves symbolic links: a deployment points the link to another installation, and a running script must not mix the
# files of two.
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)

JDK_HINT="on Debian: apt-get install -y openjdk-17-jdk-headless maven"

# Prints one line to stderr and ends the script with status 1.
die() {
  echo "$(basename "$0"): $*" >&2
  exit 1
}

# Prints the comment block at the head of the script that was started: its help. In an unpacked tarball it is in bin.
# Some scripts of scripts/dev have a link in scripts; the help names the path that was used.
usage() {
  awk -v name="$(basename "$0")" -v folder="$(basename "$(cd "$(dirname "$0")" && pwd)")" '
    NR > 1 && !/^#/ { exit }
    folder == "scripts" { gsub("scripts/dev/" name, "scripts/" name) }
    NR > 1 { sub(/^# ?/, ""); gsub("scripts/" name, folder "/" name); print }' "$0"
}

# Prints the first line of a command: names the cluster with the inventory $1 and the data directory $2.
cluster_line() { echo "cluster $(basename "$1" .conf) (inventory $1, data $2)"; }

# Prints the default data directory of the cluster with the inventory $1.
default_data_of() { echo "$ROOT/data/$(basename "$1" .conf)"; }

# Prints the data directory of the cluster that the options "$@" of cluster.sh name.
data_named_by() {
  local inventory=${TIDEMARK_INVENTORY:-$ROOT/config/local-3x3.conf} data=
  while [[ $# -ge 2 ]]; do
    if [[ $1 == --data ]]; then data=$2; else inventory=$2; fi
    shift 2
  done
  echo "${data:-$(default_data_of "$inventory")}"
}

# Prints where a secured cluster with the data directory $1 has the client properties of its user admin.
admin_config_of() { echo "$1/security/users/admin/admin.properties"; }

# Makes the Java tools use the operator's certificate, if the cluster with the data directory $1 is secured.
use_operator_of() {
  [[ ! -e $1/security/operator.properties ]] || export TIDEMARK_OPERATOR=${TIDEMARK_OPERATOR:-$1/security/operator.properties}
}

# Sets JAVA and JAVA_MAJOR. JAVA_HOME takes precedence over the PATH.
require_java() {
  if [[ -n ${JAVA_HOME:-} && -x $JAVA_HOME/bin/java ]]; then
    JAVA=$JAVA_HOME/bin/java
  else
    JAVA=$(command -v java) || die "cannot find java; Tidemark needs Java 17 or later; $JDK_HINT"
  fi
  local text
  text=$("$JAVA" -version 2>&1) || die "$JAVA does not run; $JDK_HINT"
  JAVA_MAJOR=$(sed -n 's/.*version "\([0-9]*\)[."].*/\1/p;s/.*version "\([0-9]*\)".*/\1/p' <<<"$text" | head -n 1)
  [[ -n $JAVA_MAJOR && $JAVA_MAJOR -ge 17 ]] \
    || die "$JAVA is $(head -n 1 <<<"$text"); Tidemark needs Java 17 or later; $JDK_HINT"
}

# Needed to build, not to run.
require_maven() {
  require_java
  [[ -x $(dirname "$(readlink -f "$JAVA")")/javac ]] \
    || die "$JAVA belongs to a JRE, but the build needs a JDK; $JDK_HINT"
  command -v mvn >/dev/null || die "cannot find mvn; the build needs Maven; $JDK_HINT"
}

# Downloads the libraries of $1/pom.xml, called $2, to $1/target/lib if they are missing or the pom has changed.
fetch_libraries() {
  local folder=$1 stamp=$1/target/.fetched lock
  [[ ! -e $stamp || $folder/pom.xml -nt $stamp ]] || return 0
  require_maven
  mkdir -p "$folder/target"
  if command -v flock >/dev/null; then
    exec {lock}>"$folder/target/.lock"
    flock "$lock"
  fi
  if [[ ! -e $stamp || $folder/pom.xml -nt $stamp ]]; then
    echo "fetching $2" >&2
    rm -rf "$folder/target/lib"
    mvn -B -q -Dstyle.color=never -f "$folder/pom.xml" dependency:copy-dependencies >&2 || die "cannot fetch $2"
    touch "$stamp"
  fi
  [[ -z ${lock:-} ]] || exec {lock}>&-
}

# Sets CLASS_PATH to the jars of a node. If TIDEMARK_CLASSPATH is set, uses that; otherwise builds outdated jars first.
require_class_path() {
  if [[ -n ${TIDEMARK_CLASSPATH:-} ]]; then
    CLASS_PATH=$TIDEMARK_CLASSPATH
    return
  fi
  # The folders of the tarball that scripts/dist.sh creates.
  if [[ ! -e $ROOT/pom.xml && -d $ROOT/lib ]]; then
    CLASS_PATH=$ROOT/lib/'*'
    CLASS_ARCHIVES=$ROOT/archives
    return
  fi
  # To stderr, because the output of the caller may be JSON.
  [[ -n ${TIDEMARK_BUILT:-} ]] || "$ROOT/scripts/dev/build.sh" >&2 || exit 1
  CLASS_ARCHIVES=$ROOT/broker-node/target
  local jar
  for jar in "$ROOT"/broker-node/target/broker-node-*.jar; do
    [[ $jar == *-tests.jar || $jar == *-sources.jar ]] || CLASS_PATH=$jar:$ROOT/broker-node/target/lib/'*'
  done
}

# Sets ARCHIVE_OPTIONS to the options that map the classes of the role $1 into memory. Each role has its own archive,
# because all of an archive becomes resident. Java silently ignores an archive that does not fit this Java or these
# jars.
archive_options() {
  local archive=${CLASS_ARCHIVES:-}/$1.jsa
  ARCHIVE_OPTIONS=()
  if [[ -n ${CLASS_ARCHIVES:-} && -s $archive ]]; then
    ARCHIVE_OPTIONS=("-XX:SharedArchiveFile=$archive" -Xshare:auto -Xlog:cds=off -Xlog:cds+dynamic=off)
  fi
}

# Sets MEMORY_OPTIONS for a node of the role $1: heap, garbage collector and compiler.
memory_options() {
  local heap=${TIDEMARK_BROKER_HEAP_OPTS:--Xmx512m} word
  [[ $1 != controller ]] || heap=${TIDEMARK_CONTROLLER_HEAP_OPTS:--Xmx256m}
  # A small young generation stays in the cache: its collections take one or two milliseconds, instead of a hundred with
  # the default of a third of the heap. A controller is never busy enough to profit from the optimizing compiler; a
  # broker pays its cost once (docs/internals/benchmarks.md says when to turn it off).
  MEMORY_OPTIONS=(-XX:+UseSerialGC -Xmn32m)
  [[ $1 != controller ]] || MEMORY_OPTIONS=(-XX:+UseSerialGC -Xmn8m -XX:TieredStopAtLevel=1)
  for word in ${TIDEMARK_HEAP_OPTS:-$heap}; do
    MEMORY_OPTIONS+=("$word")
  done
}

# Sets JVM_OPTIONS for a node of the role $1 that logs to the directory $2.
jvm_options() {
  memory_options "$1"
  JVM_OPTIONS=("${MEMORY_OPTIONS[@]}")
  # A controller's messages are small: gRPC allocates memory for them in chunks of 256 KB here, instead of 4 MB.
  [[ $1 != controller ]] || JVM_OPTIONS+=(-Dorg.apache.ratis.thirdparty.io.netty.allocator.maxOrder=5)
  local word
  for word in ${TIDEMARK_JVM_OPTS:-}; do
    JVM_OPTIONS+=("$word")
  done
  # Netty's leak detector records the stack of one buffer in a hundred. Only the tests turn it on.
  JVM_OPTIONS+=(-Dio.netty.leakDetection.level=disabled -Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled)
  # Netty's first buffer would start the flight recorder's classes, which blocks an event loop for half a second.
  JVM_OPTIONS+=(-Dio.netty.jfr.enabled=false)
  # After an OutOfMemoryError some threads may be dead, so the node must end completely.
  JVM_OPTIONS+=(-XX:+ExitOnOutOfMemoryError)
  if [[ $JAVA_MAJOR -ge 22 ]]; then
    JVM_OPTIONS+=(--enable-native-access=ALL-UNNAMED)
  fi
  archive_options "$1"
  JVM_OPTIONS+=("${ARCHIVE_OPTIONS[@]}")
  JVM_OPTIONS+=("-Dlog4j2.configurationFile=$ROOT/config/log4j2.xml" "-Dtidemark.log.dir=$2")
}

# The file that keeps 32 MB of a node's disk for its next start (docs/operating/storage.md).
RESERVE=disk.reserve

# Makes room on the disk for the start of a node with the data directory $1 and the temporary folder $2: removes the
# reserve, and the files of a killed process. Runs before anything is written, because the disk may be full.
make_room() {
  rm -rf "${1:?}/$RESERVE" "${2:?}"
  mkdir -p "$2"
}

# Sets NODE_JAVA to the command that runs Java for a node, which unpacks its native libraries only to the folder $1.
node_java() {
  NODE_JAVA=(env "ROCKSDB_SHAREDLIB_DIR=$1" "$JAVA" "-Djava.io.tmpdir=$1")
}

# Succeeds if a process accepts connections on host $1, port $2.
port_accepts() {
  local host=$1
  [[ -z $host || $host == 0.0.0.0 ]] && host=127.0.0.1
  (exec 3<>"/dev/tcp/$host/$2") 2>/dev/null
}

# Runs "$@" every tenth of a second until it succeeds; fails after $1 seconds.
wait_for() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [[ $SECONDS -lt $deadline ]] || return 1
    sleep 0.1
  done
}
