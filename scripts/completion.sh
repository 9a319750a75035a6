# Completes the command tidemark in bash, zsh and fish; to be sourced by it. The shells pass the typed words to
# "tidemark completion words", which looks them up in completion.txt. Only names of topics and groups need a JVM.
# shellcheck shell=bash disable=SC2154

completion() {
  case ${1:-} in
    bash)
      cat <<'SCRIPT'
_tidemark() {
  local words word line=${COMP_LINE:0:COMP_POINT}
  read -r -a words <<<"$line"
  [[ $line != *' ' ]] || words+=('')
  COMPREPLY=()
  while IFS= read -r word; do
    printf -v word %q "$word"
    COMPREPLY+=("$word")
  done < <("${words[0]/#\~/$HOME}" completion words "${words[@]:1}" 2>/dev/null)
}
complete -o default -F _tidemark tidemark
SCRIPT
      ;;
    zsh)
      cat <<'SCRIPT'
#compdef tidemark
_tidemark() {
  local -a found
  found=(${(f)"$(${~words[1]} completion words "${(@Q)words[2,CURRENT]}" 2>/dev/null)"})
  compadd -a found || _files
}
if [[ $funcstack[1] == _tidemark ]]; then _tidemark; else compdef _tidemark tidemark; fi
SCRIPT
      ;;
    fish)
      cat <<'SCRIPT'
function __tidemark
  set -l words (commandline -opc)
  set -l last (commandline -ct)
  $words[1] completion words $words[2..] "$last" 2>/dev/null | string match '*'; or __fish_complete_path "$last"
end
complete -c tidemark -f -a '(__tidemark)'
SCRIPT
      ;;
    words)
      local word
      while IFS= read -r word; do
        [[ -z $word || $word != "${!#}"* ]] || echo "$word"
      done < <(candidates "${@:2}")
      ;;
    -h | --help) echo "usage: tidemark completion bash|zsh|fish" ;;
    *) wrong_usage "completion needs bash, zsh or fish" ;;
  esac
}

# Prints the words that can stand in place of the last of "$@".
candidates() {
  local path=tidemark name row wanted='' cluster=() place=0 known=() kinds=()
  local -A rows=()
  while IFS=: read -r name row; do
    rows[$name]="$row "
  done <"$BIN/completion.txt"
  while [[ $# -gt 1 ]]; do
    if [[ -n $wanted ]]; then
      wanted=
    elif [[ $1 == -* && ${rows[$path]} =~ \ "$1"=([^ ]+) ]]; then
      wanted=${BASH_REMATCH[1]}
      [[ ! $1 =~ ^(-b|--bootstrap-server|--command-config|--inventory|--data)$ ]] || cluster+=("$1" "$(at_home "$2")")
    elif [[ -n ${rows["$path $1"]:-} ]]; then
      path+=" $1"
    elif [[ $1 != -* ]]; then
      place=$((place + 1))
    fi
    shift
  done
  read -r -a known <<<"${rows[$path]}"
  if [[ -z $wanted ]]; then
    for name in "${known[@]}"; do
      case $name in
        -*) [[ ${1:-} != -* ]] || echo "${name%%=*}" ;;
        [[:upper:]]*) kinds+=("$name") ;;
        *) [[ $place -gt 0 ]] || echo "$name" ;;
      esac
    done
    [[ ${1:-} == -* || ($place -gt 0 && ${kinds[0]:-} != *...) ]] || wanted=${kinds[0]:-}
  fi
  case ${wanted%...} in
    TOPIC) "$self" topic list --names --timeout 3 "${cluster[@]}" ;;
    GROUP) "$self" group list --names --timeout 3 "${cluster[@]}" ;;
    POSITION) printf '%s\n' start end ;;
    DRILL) for name in "$ROOT"/config/drills/*.yaml; do name=${name##*/}; echo "${name%.yaml}"; done ;;
  esac
}
