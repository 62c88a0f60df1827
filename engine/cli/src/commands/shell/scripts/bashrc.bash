
if [ -r ~/.bashrc ]; then . ~/.bashrc; fi
__labkit_start

# Since bash 5.1, this variable can be an array. Other shells must not inherit it, because they lack the function.
if [ -n "${PROMPT_COMMAND[1]-}" ]; then
  PROMPT_COMMAND+=(__labkit_prompt)
else
  PROMPT_COMMAND=${PROMPT_COMMAND-}$'\n'__labkit_prompt
fi
export -n PROMPT_COMMAND

# The completion of kubectl needs this function of the package bash-completion.
if ! declare -F _get_comp_words_by_ref >/dev/null; then
  _get_comp_words_by_ref() {
    words=("${COMP_WORDS[@]}") cword=$COMP_CWORD cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]}
  }
fi
eval "$(command kubectl completion bash 2>/dev/null)"
