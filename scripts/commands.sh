# Reads the commands of a script from the help text at its head, to check arguments and to explain one command; to be
# sourced.
#
# A line that begins with a command describes its arguments, such as "start N [--new]", and two blanks end them.
# shellcheck shell=bash disable=SC2154

# What take_arguments has found: options by their names (a flag has the value yes), and all other arguments.
declare -A GIVEN=()
WORDS=()

# Prints the commands with their arguments, one per line.
synopses() { usage | awk '/^  [a-z]/ { sub(/^  /, ""); sub(/  .*/, ""); print }'; }

# Prints the synopsis of the command $1, such as stop or "quorum add". Fails if there is no such command.
synopsis_of() {
  local line
  while read -r line; do
    [[ "$line " != "$1 "* ]] || { echo "$line"; return; }
  done < <(synopses)
  return 1
}

# Prints the help of the command $1. For the first word of several commands, such as quorum, prints the help of each.
help_of() {
  usage | awk -v wanted="$1" '
    /^usage:/ { print; print "" }
    /^( ? ?[^ ]|$)/ { shown = index($0 " ", "  " wanted " ") == 1 }
    shown'
  printf '\n%s --help explains the options before COMMAND, and the environment.\n' "$(command_for "${0##*/}")"
}

# Prints the end of a message that suggests the one of "${@:2}" that is similar to $1. Prints nothing if none is, or if the
# jars are not built yet.
did_you_mean() { (TIDEMARK_BUILT=yes run_java io.tidemark.tool.cli.CliMain nearest "$@") 2>/dev/null || true; }

# Ends the script, because there is no command $1, and names a similar one.
unknown_command() {
  die "unknown command $1$(did_you_mean "$1" "$(synopses | sed -E 's/ [^a-z].*//')") ($(command_for "${0##*/}") --help lists all)"
}

# Checks the arguments "${@:2}" of the command $1, and stores them in GIVEN and WORDS.
take_arguments() {
  local name=$1 synopsis rest token place places=() least=0 more=''
  local -A options=()
  synopsis=$(synopsis_of "$name") || unknown_command "$name"
  shift
  rest=${synopsis#"$name"}
  while [[ $rest =~ ^\ *(\[[^]]*\]|[^ ]+)(.*)$ ]]; do
    token=${BASH_REMATCH[1]}
    rest=${BASH_REMATCH[2]}
    place=${token#[}
    place=${place%]}
    if [[ $place == -*" "* ]]; then
      options[${place%% *}]=${place#* }
    elif [[ $place == -* ]]; then
      options[$place]=
    else
      places+=("${place%...}")
      [[ $place != *... ]] || more=${place%...}
      [[ $token == "["* ]] || least=$((least + 1))
    fi
  done
  while [[ $# -gt 0 ]]; do
    if [[ $1 != -* ]]; then
      place=${places[${#WORDS[@]}]:-$more}
      [[ -n $place ]] || misused "unexpected argument $1"
      require_value "$place" "$1" "$name"
      WORDS+=("$1")
    elif [[ -z ${options[$1]+known} ]]; then
      [[ ! $1 =~ ^--(inventory|data|dry-run)$ ]] || die "$1 must stand before the command $name"
      misused "unknown option $1"
    elif [[ -z ${options[$1]} ]]; then
      GIVEN[$1]=yes
    else
      require_value "${options[$1]}" "${2:-}" "$1"
      GIVEN[$1]=$2
      shift
    fi
    shift
  done
  [[ ${#WORDS[@]} -ge $least ]] || require_value "${places[${#WORDS[@]}]}" "" "$name"
}

# Ends the script with the problem "$*" and the synopsis of the command.
misused() { die "$*; usage: $(command_for "${0##*/}") $synopsis"; }

# Ends the script unless $2 can be the argument $1 of the synopsis. $3 is the command or the option that needs it.
require_value() {
  case $1 in
    N)
      [[ -n $2 ]] || misused "$3 needs the id of a node (${ids[*]})"
      [[ -n ${role[$2]:-} ]] || die "unknown node $2; the nodes of $inventory are ${ids[*]}"
      ;;
    MEMBER) [[ $2 =~ ^[0-9]+$ ]] || misused "$3 needs the id of a controller${2:+, not $2}" ;;
    BROKER) [[ ${role[${2:--}]:-} == broker ]] || misused "$3 needs the id of a broker${2:+, not $2}" ;;
    PARTITION) [[ $2 =~ ^[0-9]+$ ]] || misused "$3 needs the number of a partition${2:+, not $2}" ;;
    S) [[ $2 =~ ^[0-9pP] ]] || misused "$3 needs seconds or a time such as 2m${2:+, not $2}" ;;
    *"|"*) [[ -n $2 && "|$1|" == *"|$2|"* ]] || misused "$3 needs ${1//|/ or }${2:+, not $2}" ;;
    *) [[ -n $2 ]] || misused "$3 needs $1" ;;
  esac
}
