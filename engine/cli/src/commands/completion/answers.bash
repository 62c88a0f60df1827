
# The running lab knows the questions and their candidates.
_labkit_with_answers() {
  if [[ ${COMP_WORDS[1]-} != answer || $COMP_CWORD -lt 2 || $2 == -* || $3 == -* ]]; then
    _labkit "$@"
    return
  fi
  # COMP_WORDS is also split at colons, and bash replaces only the part after the last one.
  local line=${COMP_LINE:0:COMP_POINT} words candidate
  read -ra words <<<"$line"
  if [[ $line == *' ' ]]; then words+=(''); fi
  local kept=${words[${#words[@]} - 1]%"$2"}
  COMPREPLY=()
  compopt +o default +o bashdefault 2>/dev/null
  while IFS= read -r candidate; do
    if [[ -n $candidate ]]; then COMPREPLY+=("${candidate#"$kept"}"); fi
  done <<<"$(command labkit answer --complete -- "${words[@]:2}" 2>/dev/null)"
}
complete -F _labkit_with_answers -o bashdefault -o default labkit
