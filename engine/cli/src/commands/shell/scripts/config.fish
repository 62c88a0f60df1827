# The counterpart of functions.sh. fish reads it after the student's configuration.

function __labkit_connect
    set -g __labkit_env ''
    test -r $__labkit_link/env; and read -gz __labkit_env <$__labkit_link/env
    if test -n "$__labkit_env" -a "$__labkit_env" != "$__labkit_applied"
        set -g __labkit_applied $__labkit_env
        set -gx KUBECONFIG $__labkit_link/kubeconfig
        for name in (string split ' ' $__labkit_optional)
            set -eg $name
        end
        echo $__labkit_env | source
        set -g __labkit_kubeconfig $KUBECONFIG
    end
    test -r $__labkit_link.lang; and read -gx LABKIT_LANG <$__labkit_link.lang
    test "$PATH[1]" = $__labkit_programs; and set -e PATH[1]
    if test -z "$__labkit_env" -a "$KUBECONFIG" = "$__labkit_kubeconfig"
        set -gx PATH $__labkit_programs $PATH
    end
end

function labkit
    LABKIT_SHELL=$__labkit_link $__labkit_programs/labkit $argv
    set -l code $status
    __labkit_connect
    return $code
end

function __labkit_announce --on-event fish_prompt
    test -r $__labkit_link/env; and $__labkit_programs/labkit announce
end

functions --copy fish_prompt __labkit_own_prompt
function fish_prompt
    # The student's prompt comes first, because it may show the status of the last command.
    set -l own (__labkit_own_prompt)
    __labkit_connect
    set -l label $LABKIT_LAB
    test -n "$__labkit_env"; or set label "$label, $__labkit_stopped"
    printf '(%s) ' $label
    string join -- \n $own
end

contains $__labkit_programs $PATH; or set -gx PATH $PATH $__labkit_programs
__labkit_connect
command kubectl completion fish 2>/dev/null | source
