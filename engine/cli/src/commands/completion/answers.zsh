
# The running lab knows the questions and their candidates.
_labkit_with_answers() {
  if [[ $words[2] != answer || $CURRENT -lt 3 || $PREFIX == -* || $words[CURRENT-1] == -* ]]; then
    _labkit "$@"
    return
  fi
  compadd -- ${(f)"$(command labkit answer --complete -- ${words[3,CURRENT-1]} "$PREFIX" 2>/dev/null)"}
}
compdef _labkit_with_answers labkit
