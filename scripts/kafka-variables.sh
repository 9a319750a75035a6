# Turns the variables of Kafka's start scripts into options of a node's JVM; to be sourced after lib.sh.
# shellcheck shell=bash disable=SC2034,SC2154

warn() { echo "warning: $*" >&2; }

# Warns about the variables that nodes of an inventory do not read: several of them may share a machine and its ports.
warn_of_kafka_variables() {
  local variable set=()
  for variable in KAFKA_HEAP_OPTS KAFKA_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_JMX_OPTS KAFKA_LOG4J_OPTS JMX_PORT; do
    [[ -z ${!variable:-} ]] || set+=("$variable")
  done
  [[ ${#set[@]} -eq 0 ]] || warn "the nodes of an inventory do not read ${set[*]}; use TIDEMARK_BROKER_HEAP_OPTS," \
    "TIDEMARK_CONTROLLER_HEAP_OPTS and TIDEMARK_JVM_OPTS"
}

# Sets KAFKA_OPTIONS for a node of the role $1 that logs to the folder $2, and LOG_OPTION if a variable names a log
# configuration. Adds CLASSPATH, which has the plug-ins, to CLASS_PATH.
read_kafka_variables() {
  local own variable words word
  own="$(own_heap_of "$1") ${TIDEMARK_JVM_OPTS:-}"
  KAFKA_OPTIONS=("-Dkafka.logs.dir=$2")
  for variable in KAFKA_HEAP_OPTS KAFKA_JVM_PERFORMANCE_OPTS KAFKA_GC_LOG_OPTS KAFKA_JMX_OPTS KAFKA_LOG4J_OPTS KAFKA_OPTS; do
    IFS=$' \t\r\n' read -r -d '' -a words <<<"${!variable:-}" || true
    for word in "${words[@]}"; do
      if [[ ($word =~ ^$SETS_HEAP && $own =~ $SETS_HEAP) || ($word =~ ^$SETS_COLLECTOR && $own =~ $SETS_COLLECTOR) ]]; then
        warn "$variable: $word has no effect, because a variable TIDEMARK_*_OPTS sets that too"
      elif ! take_log_option "$variable" "$word"; then
        KAFKA_OPTIONS+=("$word")
      fi
    done
  done
  for word in ${TIDEMARK_JVM_OPTS:-}; do
    take_log_option TIDEMARK_JVM_OPTS "$word" || true
  done
  drop_unknown_options
  add_jmx_options
  [[ -z ${KAFKA_DEBUG:-} ]] || warn "KAFKA_DEBUG has no effect; put the option -agentlib:jdwp into KAFKA_OPTS"
  [[ -z ${EXTRA_ARGS:-} ]] || warn "EXTRA_ARGS has no effect; put options of the JVM into KAFKA_OPTS"
  CLASS_PATH+=${CLASSPATH:+:$CLASSPATH}
}

# Succeeds if the option $2 of the variable $1 names a log configuration. Sets LOG_OPTION if that can be read.
take_log_option() {
  [[ $2 =~ ^-D(log4j2?\.configuration(File)?)=(file:(//)?)?(.*)$ ]] || return 1
  local property=${BASH_REMATCH[1]} file=${BASH_REMATCH[5]}
  [[ $file == /* ]] || file=$PWD/$file
  if [[ ! -f $file || ! -r $file ]]; then
    warn "$1: cannot read the log configuration $file, so the node uses its own"
  elif [[ $property == log4j.configuration && $file != *.y*ml ]]; then
    LOG_OPTION=-Dlog4j.configuration=file:${file// /%20}
  else
    LOG_OPTION=-Dlog4j2.configurationFile=$file
  fi
}

# Removes the options of KAFKA_OPTIONS that this Java no longer has. It would not start with them.
drop_unknown_options() {
  local i tuning unknown
  while :; do
    tuning=()
    for i in "${!KAFKA_OPTIONS[@]}"; do
      [[ ${KAFKA_OPTIONS[i]} != -XX:* ]] || tuning[i]=${KAFKA_OPTIONS[i]}
    done
    # The last option is unknown to every Java, so none starts here. Java names the first unknown one.
    [[ ${#tuning[@]} -gt 0 && $("$JAVA" "${tuning[@]}" -XX:+EndOfOptions -version 2>&1) =~ Unrecognized\ VM\ option\ \'([^\']*)\' ]] \
      || return 0
    unknown=${BASH_REMATCH[1]}
    for i in "${!tuning[@]}"; do
      if [[ ${tuning[i]} == *[:+-]"$unknown" ]]; then
        warn "${tuning[i]} has no effect, because Java $JAVA_MAJOR does not have this option"
        unset 'KAFKA_OPTIONS[i]'
        continue 2
      fi
    done
    return
  done
}

# Opens JMX_PORT. As in Kafka it has neither a login nor TLS, unless the options ask for them. Whoever reaches it can run
# code, so it listens on 127.0.0.1 unless the options name its host or say something about the login.
add_jmx_options() {
  local port=${JMX_PORT:-${KAFKA_JMX_PORT:-}} given="${KAFKA_OPTIONS[*]} ${TIDEMARK_JVM_OPTS:-}" jmx=-Dcom.sun.management.jmxremote
  port=${port%$'\r'}
  [[ -n $port ]] || return 0
  [[ $port =~ ^[0-9]+$ ]] || die "JMX_PORT must be the number of a port, not '$port'"
  KAFKA_OPTIONS+=("$jmx.port=$port")
  [[ $given == *"$jmx.rmi.port="* ]] || KAFKA_OPTIONS+=("$jmx.rmi.port=$port")
  if [[ $given != *-Djava.rmi.server.hostname=* ]]; then
    # Clients are sent on to this address, by default that of the machine's name.
    if [[ -n ${KAFKA_JMX_HOSTNAME:-} ]]; then
      KAFKA_OPTIONS+=("-Djava.rmi.server.hostname=$KAFKA_JMX_HOSTNAME")
    elif [[ $given =~ jmxremote\.host=([^ ]+) && ${BASH_REMATCH[1]} != 0.0.0.0 ]]; then
      KAFKA_OPTIONS+=("-Djava.rmi.server.hostname=${BASH_REMATCH[1]}")
    fi
  fi
  [[ ! $given =~ management\.config\.file|jmxremote\.(authenticate=true|password|login|access) ]] || return 0
  [[ -z ${KAFKA_JMX_OPTS:-} || ! -e ${JAVA_RELEASE%/*}/conf/management/jmxremote.password ]] || return 0
  KAFKA_OPTIONS+=("$jmx.authenticate=false")
  [[ $given =~ jmxremote\.(registry\.)?ssl ]] || KAFKA_OPTIONS+=("$jmx.ssl=false")
  if [[ $given =~ jmxremote\.(host=[^ ]|authenticate=|ssl\.need\.client\.auth=true) ]]; then
    [[ $given =~ jmxremote\.(host=(127\.|localhost)|authenticate=|ssl\.need\.client\.auth=true) ]] \
      || warn "JMX_PORT: everyone who reaches port $port can control this node; KAFKA_JMX_OPTS can ask for a login"
  else
    KAFKA_OPTIONS+=("$jmx.host=127.0.0.1" -Djava.rmi.server.hostname=127.0.0.1)
    [[ -z ${KAFKA_JMX_HOSTNAME:-} && $given != *-Djava.rmi.server.hostname=* ]] \
      || warn "JMX_PORT: port $port has no login, so it listens only on 127.0.0.1; KAFKA_JMX_OPTS can ask for a login, or set $jmx.host"
  fi
}
