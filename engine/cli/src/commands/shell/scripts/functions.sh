# The functions of a lab's shell, for bash and zsh. They are defined before the student's aliases.

# Applies the lab's env file if it has changed, because the lab was restarted or the link points at another lab.
__labkit_connect() {
  __labkit_env=
  if [ -r "$__labkit_link/env" ]; then IFS= read -rd '' __labkit_env <"$__labkit_link/env" || :; fi
  if [ -n "$__labkit_env" ] && [ "$__labkit_env" != "${__labkit_applied-}" ]; then
    __labkit_applied=$__labkit_env
    export KUBECONFIG="$__labkit_link/kubeconfig"
    eval "unset $__labkit_optional; $__labkit_env"
    __labkit_kubeconfig=$KUBECONFIG
  fi
  if [ -r "$__labkit_link.lang" ]; then read -r LABKIT_LANG <"$__labkit_link.lang" && export LABKIT_LANG; fi
  # Without its kubeconfig, an installed kubectl would try localhost:8080. The built-in one says that the lab is stopped.
  PATH=${PATH#"$__labkit_programs:"}
  if [ -z "$__labkit_env" ] && [ "${KUBECONFIG-}" = "${__labkit_kubeconfig-}" ]; then PATH=$__labkit_programs:$PATH; fi
}

# Runs before each prompt, after the hooks of a theme that may have rebuilt it.
__labkit_prompt() {
  local code=$? before=${__labkit_label-}
  __labkit_connect
  __labkit_label="($LABKIT_LAB) "
  [ -n "$__labkit_env" ] || __labkit_label="($LABKIT_LAB, $__labkit_stopped) "
  [ -z "$__labkit_env" ] || "$__labkit_programs/labkit" announce || :
  PS1=$__labkit_label${PS1/"$before"/}
  return $code
}

# Runs after the student's start-up files, which may have changed the variables.
__labkit_start() {
  case :$PATH: in *:"$__labkit_programs":*) ;; *) PATH=$PATH:$__labkit_programs ;; esac
  __labkit_connect
  function labkit {
    local code=0
    LABKIT_SHELL=$__labkit_link "$__labkit_programs/labkit" "$@" || code=$?
    __labkit_connect
    return $code
  }
}
