# Restarts nodes one at a time, each only if it is safe to stop, and finds those that need it; to be sourced by cluster.sh.
# shellcheck shell=bash disable=SC2034,SC2154

# Sets HOLD_OPTIONS to what io.tidemark.tool.cli.hold.HoldOptions reads. "$@" are the arguments of this script's command.
hold_options() {
  local id there
  HOLD_OPTIONS=("--from=$HOSTNAME" "--process=$$" "--command=$command${1:+ $*}")
  for id in "${ids[@]}"; do
    there=$(quoted bash -s "$data")
    is_here "$id" || there=$(dry_run=yes over_ssh "${host[$id]}" "exec bash -s $(far "$(data_of "${host[$id]}")")")
    # The hold has a connection of its own, which ends with it.
    HOLD_OPTIONS+=("--machine=${host[$id]}=${there/ControlMaster=auto/ControlPath=none}")
  done
}

# Holds the cluster until this script ends, if the command $1 stops nodes after a check, installs or sends keys. A roll holds
# it by itself. No other process inherits the pipes of a coprocess.
hold_cluster() {
  [[ $1 =~ ^(deploy|stop|restart|secure|secure\ rotate|operator\ (add|remove)|quorum\ (remove|replace))$ \
    && -z ${GIVEN[--force]:-} && $dry_run == no ]] || return 0
  hold_options "${@:2}"
  # The controllers check their own majority, and their repair must not wait for other machines.
  [[ $1 != quorum* ]] || HOLD_OPTIONS+=(--any-machines)
  require_java
  require_class_path
  client_options
  coproc HOLD { exec "$JAVA" -Xmx32m "${CLIENT_OPTIONS[@]}" -cp "$CLIENT_PATH" io.tidemark.tool.cli.CliMain hold "${HOLD_OPTIONS[@]}"; }
  HOLDING=yes
  is_held || exit 1
}
HOLDING=

# Skips what else Java may print. Works only in the script's own shell, not in a subshell.
is_held() {
  local line
  [[ -n ${HOLD[1]:-} ]] && : "$({ echo >&"${HOLD[1]}"; } 2>/dev/null)" || return 1
  while read -r -u "${HOLD[0]:-}" line 2>/dev/null; do
    [[ $line != held ]] || return 0
  done
  return 1
}

# Fails if this command has held the cluster, and another one may hold it by now.
still_holds() {
  [[ -z $HOLDING ]] || is_held || { echo "this command has lost its hold on the cluster; repeat it" >&2; return 1; }
}

safe_to_stop() { ask --safe-to-stop "$@" && still_holds; }

# Prints what the inventory and this installation give node $1, whatever variables the shell has.
plan_of() (
  unset "${PASSED_ON[@]}"
  launch_command "$1"
  version="$(own_version) $(cat "$ROOT"/{,broker-node/target/}COMMIT 2>/dev/null || true)"
  [[ ${ROOT%/*} != */versions ]] || version=${ROOT##*/}
  echo "version $version"
  echo "java $(host_setting_of "${host[$1]}" java_home)"
  printf 'option %s\n' "${JVM_OPTIONS[@]}"
  print_properties "$1" | sed 's/^/setting /'
)

# Keeps the plan with which node $1 starts as the process $2, because deploy replaces its properties. A full disk must not
# stop the start.
record_launch() { (umask 077 && { plan_of "$1" && echo "process $2"; } >"$data/run/node-$1.launch") 2>/dev/null || true; }

# Prints what io.tidemark.quorum.status.Launch reads.
here_launches() {
  local id pid
  require_java
  require_class_path
  for id in "$@"; do
    pid=$(pid_of "$id") || pid=-
    echo "node $id ${role[$id]} $(state_of "$id") $pid"
    plan_of "$id"
    CONTAINER_HEAP=-Xmx0 launch_command "$id"
    printf 'next %s\n' "${JVM_OPTIONS[@]}"
    sed 's/^/was-/' "$data/run/node-$id.launch" 2>/dev/null || true
    { tr '\0' '\n' <"/proc/$pid/cmdline" || ps -ww -o command= -p "$pid" | tr ' ' '\n'; } 2>/dev/null | sed 's/^/word /' || true
    printf '\ncomplete\n'
  done
}

# Runs the command "${@:2}" of the status tool with a pipe from each machine of the nodes $1.
with_launches() {
  local id of pipe pipes=()
  local -A there=()
  require_formatted
  require_class_path
  local TIDEMARK_BUILT=yes
  for id in $1; do
    [[ $dry_run == yes ]] || there[${host[$id]}]+=" $id"
  done
  for of in "${there[@]}"; do
    # shellcheck disable=SC2086
    exec {pipe}< <(exec 2>&1 </dev/null; on_nodes launches -- $of)
    pipes+=("--launches=${of// /,}=/dev/fd/$pipe")
  done
  "${@:2}" "${pipes[@]}" && id=0 || id=$?
  for pipe in "${pipes[@]##*/}"; do exec {pipe}<&-; done
  return "$id"
}

differences() {
  (require_formatted && require_java && require_class_path) || exit 2
  with_launches "${ids[*]}" ask --diff "$@"
}

may_restart() { [[ $dry_run == yes ]] || with_launches "$*" ask --may-restart; }

# Prints the plan of a roll of the nodes "${@:2}" that waits for at most $1 each time.
print_roll() {
  local id
  echo "roll would hold the cluster, wait until it is healthy, and restart these nodes one at a time."
  echo "The active controller would be the last of the controllers."
  for id in "${@:2}"; do
    printf '  %-6s %-11s %s\n' "$id" "${role[$id]}" "${in_address[$id]}:${port[$id]}"
  done
  printf '%s\n' "For each node, it would" "  1. end here unless the node is safe to stop: $(hint safe-to-stop N)" \
    "  2. stop the node, and start it with the inventory and the installed version" \
    "  3. end here unless the cluster is healthy again: $(hint wait-healthy --timeout "$1")"
}

roll() {
  local only=${GIVEN[--only]:-} timeout=${GIVEN[--timeout]:-60} chosen=("${WORDS[@]}") order=() id of
  [[ ${#chosen[@]} -gt 0 ]] || chosen=("${ids[@]}")
  # Controllers first, then brokers. A dry run, which asks no controller, keeps this order.
  for of in ${only:-controllers brokers}; do
    for id in "${chosen[@]}"; do
      [[ ${role[$id]}s != "$of" ]] || order+=("$id")
    done
  done
  [[ ${#order[@]} -gt 0 ]] || die "there is nothing to restart"
  [[ $dry_run == no ]] || { print_roll "$timeout" "${order[@]}"; return; }
  hold_options "$@"
  with_launches "${order[*]}" become_java roll "${HOLD_OPTIONS[@]}" --timeout "$timeout" "${order[@]}"
}
