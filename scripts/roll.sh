# Restarts nodes one at a time, each only if it is safe to stop; to be sourced by cluster.sh.
# shellcheck shell=bash disable=SC2154

hold_cluster() { :; }

safe_to_stop() { ask_all --safe-to-stop "$@"; }

roll() {
  local only=${GIVEN[--only]:-} timeout=${GIVEN[--timeout]:-60} chosen=("${WORDS[@]}") order=() id of answer begun
  local problem='' since
  local -A told=()
  [[ ${#chosen[@]} -gt 0 ]] || chosen=("${ids[@]}")
  # Controllers first, then brokers. A dry run, which asks no controller, keeps this order.
  for of in ${only:-controllers brokers}; do
    for id in "${chosen[@]}"; do
      [[ ${role[$id]}s != "$of" ]] || order+=("$id")
    done
  done
  [[ ${#order[@]} -gt 0 ]] || die "there is nothing to restart"
  begun=$SECONDS
  health --wait "$timeout" || case $? in
    2) die "nothing was restarted: --timeout $timeout is wrong" ;;
    *) die "nothing was restarted: a cluster that is not healthy is not rolled" ;;
  esac
  # A single node needs no order.
  if [[ ${#order[@]} -gt 1 ]]; then
    answer=$(ask --roll-order "$(IFS=, && echo "${order[*]}")") || die "nothing was restarted: no controller answers"
    if [[ $dry_run == yes ]]; then echo "$answer" >&2; else mapfile -t order <<<"$answer"; fi
  fi
  echo "restarting, in this order: ${order[*]}"
  for id in "${order[@]}"; do
    since=$SECONDS
    if ! safe_to_stop "$id"; then
      problem="refused: node $id is not safe to stop"
    elif ! (on_nodes stop -- "$id"); then
      problem="node $id was not stopped in order, and not started again"
    elif ! (on_nodes start -- "$id"); then
      problem="node $id is stopped and did not start"
    elif ! health --wait "$timeout"; then
      problem="the cluster was not healthy within --timeout $timeout after the restart of node $id"
      told[$id]="restarted in $((SECONDS - since)) s, not healthy"
    else
      told[$id]="restarted, healthy after $((SECONDS - since)) s"
    fi
    [[ -z $problem ]] || break
  done
  [[ $dry_run == no ]] || return 0
  echo
  for id in "${order[@]}"; do
    printf '%-6s %-11s %s\n' "$id" "${role[$id]}" "${told[$id]:-not restarted}"
  done
  [[ -z $problem ]] || die "$problem"
  echo "rolled ${#order[@]} nodes in $((SECONDS - begun)) s"
}
