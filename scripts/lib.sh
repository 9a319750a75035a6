# Functions shared by the scripts; to be sourced, not run.
# shellcheck shell=bash disable=SC2034

if [[ $((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1])) -lt 401 ]]; then
  echo "${0##*/}: Tidemark's scripts need bash 4.1 or later, and this is $BASH_VERSION; put a newer bash first on the PATH" >&2
  exit 1
fi
# Before 4.4, bash takes an empty array for an unset variable.
[[ $((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1])) -ge 404 ]] || set +u

# Resolves symbolic links: a deployment points the link to another installation, and a running script must not mix the
# files of two.
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)

# The folder of the scripts.
BIN=$ROOT/scripts
[[ -e $BIN/lib.sh ]] || BIN=$ROOT/bin
# The folder for data, keys and process ids, which must outlive a package or a clone.
USER_STATE=${XDG_STATE_HOME:-~/.local/state}/tidemark
# The folder for reports, and for the log of a node that runs from its file: the installation, unless that is the system's.
STATE=$ROOT
[[ $ROOT != /usr/lib/tidemark && (-w $ROOT || -e $ROOT/data) ]] || STATE=$USER_STATE
[[ ${TIDEMARK_INVENTORY:-} != \~/* ]] || TIDEMARK_INVENTORY=$HOME/${TIDEMARK_INVENTORY:2}
# The command tidemark as messages suggest it. The command itself sets TIDEMARK_LAUNCHED to the name that was typed.
printf -v TIDEMARK_PROGRAM %q "${TIDEMARK_LAUNCHED:-$BIN/tidemark}"
export TIDEMARK_PROGRAM

JDK_HINT="install a JDK of 25 or later, such as that of https://adoptium.net, and put it on the PATH or in JAVA_HOME"

# Prints one line to stderr and ends the script with status 1.
die() {
  echo "$(typed_name): $*" >&2
  exit 1
}

# Prints the comment block at the head of the script that was started: its help. In an unpacked tarball it is in bin.
usage() {
  awk -v name="$(basename "$0")" -v folder="$(basename "$(cd "$(dirname "$0")" && pwd)")" \
    -v launched="${TIDEMARK_LAUNCHED:+$(typed_name)}" '
    NR > 1 && !/^#/ { exit }
    launched != "" { gsub("scripts/" name, launched) }
    NR > 1 { sub(/^# ?/, ""); gsub("scripts/" name, folder "/" name); print }' "$0"
}

# Prints the command that runs the script $1, or the script's name if it has no command.
command_name() {
  case $1 in
    tidemark.sh) echo tidemark ;;
    class-archives.sh) echo "tidemark cache" ;;
    cluster.sh | drill.sh | kafka.sh | quickstart.sh) echo "tidemark ${1%.sh}" ;;
    *) echo "$1" ;;
  esac
}

# Prints the command that runs the script $1 for a hint, with a path that this user can paste.
command_for() {
  local name
  name=$(command_name "$1")
  printf '%q%s\n' "${TIDEMARK_LAUNCHED:-$(dirname "$0")/tidemark}" "${name#tidemark}"
}

# Prints the name of this script for its errors and its usage: the command, unless the user has typed a script's path.
typed_name() { if [[ -n ${TIDEMARK_LAUNCHED:-} ]]; then command_name "${0##*/}"; else echo "${0##*/}"; fi; }

# Prints the path $1 with the home directory in place of "~/". A path that exists as it is written, below the folder $2,
# stays: earlier releases have stored data there.
at_home() { if [[ $1 == \~/* && ! -e ${2:-.}/$1 ]]; then echo "$HOME/${1:2}"; else echo "$1"; fi; }

# Prints the absolute path of the folder $1, which need not exist.
absolute() {
  local parent
  if [[ -d $1 ]]; then (cd "$1" && pwd); else parent=$(absolute "$(dirname "$1")") && echo "${parent%/}/$(basename "$1")"; fi
}

own_version() {
  if [[ -e $ROOT/VERSION ]]; then cat "$ROOT/VERSION"; else sed -n 's#^  <version>\(.*\)</version>$#\1#p' "$ROOT/pom.xml"; fi
}

# Succeeds if no source has changed since build.sh has built the jars.
jars_are_current() {
  local stamp=$ROOT/broker-node/target/.built
  [[ -e $stamp && -z $(find "$ROOT"/{pom.xml,*/pom.xml,*/src/main} -newer "$stamp" -print -quit) ]]
}

# Prints the commit that a node would report if it started now, or nothing if that is unknown.
own_commit() {
  cat "$ROOT/COMMIT" || { jars_are_current && cat "$ROOT/broker-node/target/COMMIT"; } \
    || git -C "$ROOT" --git-dir=.git describe --always --abbrev=8 --dirty --exclude='*' || true
} 2>/dev/null

# Prints the first line of a command: names the cluster with the inventory $1 and the data directory $2.
cluster_line() { echo "cluster $(basename "$1" .conf) (inventory $1, data $2)"; }

# Prints the default data directory of the cluster with the inventory $1, or of the node "standalone". One that the
# installation already has stays in use, unless it has only the logs of commands.
default_data_of() {
  local name=${1##*/}
  name=data/${name%.conf}
  if [[ -d $ROOT/$name && $(ls -A "$ROOT/$name") != logs ]]; then echo "$ROOT/$name"; else echo "$USER_STATE/$name"; fi
}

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

# Sets JAVA and JAVA_MAJOR. The package's own Java takes precedence over JAVA_HOME, and that over the PATH.
require_java() {
  [[ ${JAVA_HOME:-} != \~/* ]] || JAVA_HOME=$HOME/${JAVA_HOME:2}
  if [[ -x $ROOT/runtime/bin/java ]]; then
    JAVA=$ROOT/runtime/bin/java
  elif [[ -n ${JAVA_HOME:-} && -x $JAVA_HOME/bin/java ]]; then
    JAVA=$JAVA_HOME/bin/java
  else
    JAVA=$(command -v java) || die "cannot find java; Tidemark needs Java 25 or later; $JDK_HINT"
  fi
  local text home
  # Reading the version from a file saves the start of a JVM.
  home=$(readlink -f "$JAVA" 2>/dev/null) || true
  JAVA_RELEASE=${home%/bin/java}/release
  if [[ -f $JAVA_RELEASE && $(<"$JAVA_RELEASE") =~ JAVA_VERSION=\"([0-9]+) && ${BASH_REMATCH[1]} -ge 25 ]]; then
    JAVA_MAJOR=${BASH_REMATCH[1]}
    return
  fi
  text=$("$JAVA" -version 2>&1) || die "$JAVA does not run; $JDK_HINT"
  JAVA_MAJOR=$(sed -n 's/.*version "\([0-9]*\)[."].*/\1/p;s/.*version "\([0-9]*\)".*/\1/p' <<<"$text" | head -n 1)
  [[ -n $JAVA_MAJOR && $JAVA_MAJOR -ge 25 ]] \
    || die "$JAVA is $(head -n 1 <<<"$text"); Tidemark needs Java 25 or later; $JDK_HINT"
}

# Prints the folder of the newest JDK of this machine, which is the one that a package gets. Needs require_java.
newest_jdk() {
  local home
  for home in "${JAVA_RELEASE%/*}" /usr/lib/jvm/*; do
    [[ ! -x $home/bin/jlink ]] || echo "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$home/release") $home"
  done | sort -V | tail -n 1 | cut -d ' ' -f 2-
}

# Needed to build, not to run.
require_maven() {
  require_java
  [[ -x $(dirname "$(readlink -f "$JAVA")")/javac ]] \
    || die "$JAVA belongs to a JRE, but the build needs a JDK; $JDK_HINT"
  command -v mvn >/dev/null || die "cannot find mvn; the build needs Maven 3.10 or later, from https://maven.apache.org"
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
    # An archive fits one order of the jars, and "*" has that of the file system, which differs between copies of an image.
    # No archive can hold picocli's classes, so its jar is the first to be searched.
    [[ ! -d $ROOT/runtime || ${dry_run:-} == yes ]] || CLASS_PATH=$(LC_ALL=C && jars=("$ROOT"/lib/{picocli,}*.jar) && IFS=: && echo "${jars[*]}")
    CLASS_ARCHIVES=$ROOT/archives
    return
  fi
  # To stderr, because the output of the caller may be JSON.
  [[ -n ${TIDEMARK_BUILT:-} ]] || "$ROOT/scripts/dev/build.sh" >&2 || exit 1
  CLASS_ARCHIVES=$ROOT/broker-node/target
  CLASS_PATH=$ROOT/broker-node/target/broker-node-$(own_version).jar:$ROOT/broker-node/target/lib/'*'
}

# Prints the file for the recorded classes of the role $1. Java can accept such a file for jars that have changed,
# so its name has a digest of the jars and of Java. A package's files all have one time, and lib/digest tells them apart.
archive_of() {
  local digest
  digest=$({
    LC_ALL=C
    cat "$JAVA_RELEASE" "$ROOT/lib/digest" || true
    cd -P "$CLASS_ARCHIVES" && pwd && stat -L -c '%n %s %Y' ./*.jar lib/*.jar ../lib/*.jar || true
  } 2>/dev/null | cksum)
  echo "$CLASS_ARCHIVES/$1-${digest%% *}.aot"
}

# Netty, RocksDB and the codecs use native code and Unsafe. Without these options Java warns about that.
LIBRARY_OPTIONS=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)

# Sets ARCHIVE_OPTIONS to the options that map the classes of the role $1 into memory. Each role has its own archive,
# because all of an archive becomes resident. Java silently ignores an archive that does not fit this Java.
# LIBRARY_OPTIONS are among them, because they must be those of the recording.
archive_options() {
  local archive
  ARCHIVE_OPTIONS=("${LIBRARY_OPTIONS[@]}")
  [[ -n ${CLASS_ARCHIVES:-} ]] && archive=$(archive_of "$1") && [[ -s $archive ]] || return 0
  # Beside an option for class data sharing, Java would not start.
  if [[ "${KAFKA_OPTIONS[*]} ${TIDEMARK_JVM_OPTS:-}" != *-X*[Ss]hare[d:]* ]]; then
    ARCHIVE_OPTIONS+=("-XX:AOTCache=$archive" '-Xlog:aot*=off' '-Xlog:cds*=off')
  fi
}

# True if the kernel gives huge pages only to a process that asks for them.
huge_pages_on_request() {
  local mode=/sys/kernel/mm/transparent_hugepage/enabled
  [[ -r $mode && $(<"$mode") == *"[madvise]"* ]]
}

# Sets QUICK_START to the options for a process whose start matters more than its throughput and its memory.
quick_start_options() {
  QUICK_START=(-XX:TieredStopAtLevel=1 -XX:MetaspaceSize=128m)
  ! huge_pages_on_request || QUICK_START+=(-XX:+UseTransparentHugePages)
}

# Sets CLIENT_OPTIONS and CLIENT_PATH for the commands of io.tidemark.tool.cli, which report failures themselves and have no log.
client_options() {
  # No archive can hold picocli's classes, so Java would open all the jars that come before its own.
  local picocli=("$ROOT"/{,broker-node/target/}lib/picocli-*.jar) jar
  CLIENT_PATH=$CLASS_PATH
  for jar in "${picocli[@]}"; do
    [[ -z ${CLASS_ARCHIVES:-} || ! -e $jar ]] || CLIENT_PATH=$jar:$CLASS_PATH
  done
  archive_options cli
  quick_start_options
  CLIENT_OPTIONS=(-XX:+UseSerialGC "${QUICK_START[@]}" -XX:-UsePerfData "${ARCHIVE_OPTIONS[@]}"
    -Dslf4j.internal.verbosity=WARN -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider)
}

# True if Linux has 2 GiB free and no container limits them, so that a scratch node does not take a real one's memory.
has_spare_memory() {
  [[ -z $(container_heap "") ]] && awk '$1 == "MemAvailable:" && $2 < 2 ^ 21 { exit 1 }' /proc/meminfo 2>/dev/null
}

# Begins to record the archives in the background if a package that was unpacked by hand lacks them. It does so once for
# this Java and these jars, and only for a person at a terminal, because a script would not expect further processes.
record_missing_archives() {
  [[ -t 2 && ${dry_run:-} != yes && ${CLASS_ARCHIVES:-} == "$ROOT/archives" && ${ARCHIVE_OPTIONS[*]} != *AOTCache* ]] || return 0
  has_spare_memory && { mkdir -p "$CLASS_ARCHIVES" && mkdir "$(archive_of cli).begun"; } 2>/dev/null || return 0
  echo "recording classes in the background, once, so that later commands start faster" >&2
  (set -m; env -i PATH="$PATH" JAVA_HOME="${JAVA_HOME:-}" TMPDIR="${TMPDIR:-}" \
    nice "$ROOT/bin/class-archives.sh" --missing cli broker controller </dev/null &>/dev/null &)
}

# Sets KAFKA_PROPERTIES to the system properties in KAFKA_OPTS, with which clients find their JAAS and Kerberos files.
kafka_properties() {
  local word
  KAFKA_PROPERTIES=()
  for word in ${KAFKA_OPTS:-}; do
    [[ $word != -D* || $word == -Dcom.sun.management.* || $word == -Dlog4j* ]] || KAFKA_PROPERTIES+=("$word")
  done
}

# Runs Java in place of this script. The arguments are further options, the class, and its arguments.
run_java() {
  local stream terminals=
  require_java
  require_class_path
  client_options
  record_missing_archives
  kafka_properties
  for stream in 0 1 2; do
    [[ ! -t $stream ]] || terminals+=$stream
  done
  # Without a locale, Java would replace the characters beyond ASCII in keys, headers and names.
  # shellcheck disable=SC2031
  [[ ! $(locale charmap 2>&1) =~ ANSI|ASCII|locale: ]] || export LC_ALL=C.UTF-8
  exec "$JAVA" "${CLIENT_OPTIONS[@]}" "${KAFKA_PROPERTIES[@]}" "-Dtidemark.terminals=$terminals" \
    -cp "$CLIENT_PATH${CLASSPATH:+:$CLASSPATH}" "$@"
}

# The options that Kafka's variables ask for; kafka-variables.sh fills it. Those of Tidemark's variables follow and win.
KAFKA_OPTIONS=()
SETS_HEAP='-(Xmx|Xms|XX:MaxHeapSize=|XX:MaxRAM)'
SETS_COLLECTOR='-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah)GC'

# Prints the heap options that Tidemark's own variables have for the role $1.
own_heap_of() {
  local variable=TIDEMARK_${1^^}_HEAP_OPTS
  echo "${TIDEMARK_HEAP_OPTS:-${!variable:-}}"
}

# Succeeds if the options $1 limit the heap to 1 GiB or less.
is_small_heap() {
  local -A shift_of=([b]=0 [k]=10 [m]=20 [g]=30 [t]=40)
  [[ ${1,,} =~ .*-(xmx|xx:maxheapsize=)([0-9]+)([kmgt]?) ]] \
    && ((10#${BASH_REMATCH[2]} << ${shift_of[${BASH_REMATCH[3]:-b}]} <= 1 << 30))
}

# Prints the heap option for a quarter of this container's memory, or nothing if that has no limit. The limit also counts
# the network buffers, which may be as large as the heap, and the page cache. The folder $1 contains proc and sys.
container_heap() {
  local controllers path top file limit
  [[ -r $1/proc/self/cgroup ]] || return 0
  while IFS=: read -r _ controllers path; do
    case $controllers in
      '') top=$1/sys/fs/cgroup file=memory.max ;;
      memory) top=$1/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    # An engine may mount the container's own cgroup at the top.
    [[ -d $top$path ]] || path=
    # Without a limit, version 2 of cgroups has "max" there, and version 1 a number of 19 digits.
    if [[ -r $top$path/$file && $(<"$top$path/$file") =~ ^[0-9]{1,18}$ ]]; then
      limit=$((BASH_REMATCH[0] >> 20))
      echo "-Xmx$((limit > 512 ? limit / 4 : 128))m"
    fi
  done <"$1/proc/self/cgroup"
}
# The heap of a node whose variables name none, in place of that of its role; "start --from-env" sets it.
CONTAINER_HEAP=

# Sets MEMORY_OPTIONS for a node of the role $1: heap, garbage collector and compiler.
memory_options() {
  local heap standard=-Xmx512m young=-Xmn32m given word
  [[ $1 != controller ]] || standard=-Xmx256m young=-Xmn8m
  heap=$(own_heap_of "$1")
  [[ -n $heap || ${KAFKA_OPTIONS[*]} =~ $SETS_HEAP ]] || heap=${CONTAINER_HEAP:-$standard}
  given="${KAFKA_OPTIONS[*]} $heap ${TIDEMARK_JVM_OPTS:-}"
  if [[ $given =~ .*$SETS_COLLECTOR && ${BASH_REMATCH[1]} != Serial ]]; then
    MEMORY_OPTIONS=()
  elif [[ $given == *-XX:+UseSerialGC* ]] || is_small_heap "$given"; then
    # A small young generation stays in the cache: its collections take one or two milliseconds, instead of a hundred
    # with the default of a third of the heap.
    MEMORY_OPTIONS=(-XX:+UseSerialGC "$young")
    # Java would start a compiler thread for every few processors, and each takes tens of megabytes while it works.
    MEMORY_OPTIONS+=(-XX:CICompilerCount=2)
    # A request touches objects and code on many pages, and the processor must look up each of them.
    [[ $1 == controller ]] || ! huge_pages_on_request || MEMORY_OPTIONS+=(-XX:+UseTransparentHugePages)
  else
    # A full collection of a large heap by one thread would outlast the broker's session.
    MEMORY_OPTIONS=(-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35
      -XX:+ExplicitGCInvokesConcurrent)
  fi
  # A controller is never busy enough to profit from the optimizing compiler; a broker pays its cost once
  # (docs/internals/benchmarks.md says when to turn it off).
  [[ $1 != controller ]] || MEMORY_OPTIONS+=(-XX:TieredStopAtLevel=1)
  MEMORY_OPTIONS+=("${KAFKA_OPTIONS[@]}")
  for word in $heap; do
    MEMORY_OPTIONS+=("$word")
  done
}

# Sets JVM_OPTIONS for a node of the role $1 that logs to the directory $2. The option $3 names another log configuration.
jvm_options() {
  # A node knows some errors of the system, such as a shortage of descriptors, only by their English text.
  export LANGUAGE=C
  memory_options "$1"
  JVM_OPTIONS=()
  # Most of a broker's time goes to the kernel. Small compiled units that keep their rare branches cost little speed, and
  # need not be compiled again whenever the load changes.
  [[ $1 == controller ]] \
    || JVM_OPTIONS=(-XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:PerMethodTrapLimit=0 -XX:PerBytecodeTrapLimit=0)
  # Code leaves the interpreter three times sooner than by default, and reaches the optimizing compiler three times later.
  # A node that has just started then has more of the processor for its clients.
  JVM_OPTIONS+=(-XX:Tier3InvocationThreshold=60 -XX:Tier0InvokeNotifyFreqLog=6 -XX:Tier3LoadFeedback=100
    -XX:Tier4InvocationThreshold=15000 -XX:Tier4MinInvocationThreshold=2000 -XX:Tier4CompileThreshold=40000)
  # Below this size, loading a class never stops the node for a full collection. By default that happens at the first
  # use of a feature, and takes a tenth of a second.
  JVM_OPTIONS+=(-XX:MetaspaceSize=256m "${MEMORY_OPTIONS[@]}")
  # A controller's messages are small: gRPC allocates memory for them in chunks of 256 KB here, instead of 4 MB.
  [[ $1 != controller ]] || JVM_OPTIONS+=(-Dorg.apache.ratis.thirdparty.io.netty.allocator.maxOrder=5)
  # Each thread would keep a direct buffer as large as the largest heap buffer that it has ever read or written.
  JVM_OPTIONS+=(-Djdk.nio.maxCachedBufferSize=131072)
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
  archive_options "$1"
  JVM_OPTIONS+=("${ARCHIVE_OPTIONS[@]}")
  # A node warns if its role has an archive that Java has not taken (io.tidemark.node.ClassArchive).
  for word in ${CLASS_ARCHIVES:+"$CLASS_ARCHIVES/$1"-*.aot}; do
    [[ ! -s $word ]] || { JVM_OPTIONS+=("-Dtidemark.class.archive=$1"); break; }
  done
  # Java would write the report of its crash to the working directory. An option of the user follows, and wins.
  JVM_OPTIONS=("-XX:ErrorFile=$2/hs_err_pid%p.log" "${JVM_OPTIONS[@]}")
  JVM_OPTIONS+=("${3:--Dlog4j2.configurationFile=$ROOT/config/log4j2.xml}" "-Dtidemark.log.dir=$2")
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
# The C library would keep freed memory in up to eight arenas for each processor of the machine.
node_java() {
  NODE_JAVA=(env "ROCKSDB_SHAREDLIB_DIR=$1" "MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-4}" "$JAVA" "-Djava.io.tmpdir=$1")
}

# Succeeds if a process accepts connections on host $1, port $2.
port_accepts() {
  local host=${1//[\[\]]/}
  [[ -z $host || $host == 0.0.0.0 ]] && host=127.0.0.1
  (exec 3<>"/dev/tcp/$host/$2") 2>/dev/null
}

# Like port_accepts, but a broker's console first gets the line that makes it give way (io.tidemark.node.PortClaim).
port_is_taken() {
  local host=${1/#0.0.0.0/}
  port_accepts "$1" "$2" || return 1
  (exec 3<>"/dev/tcp/${host:-127.0.0.1}/$2" && printf '\ta Tidemark node needs this port\n' >&3 && read -r -t 10 -u 3 _) 2>/dev/null || true
  port_accepts "$1" "$2"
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
