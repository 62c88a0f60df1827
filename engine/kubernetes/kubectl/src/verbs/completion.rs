//! `kubectl completion`: shell code that asks `kubectl __complete` for the candidates.

use crate::command::{Command, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result};

pub(super) static COMMAND: Command = Command {
    name: "completion",
    summary: "Print the completion script for bash, zsh or fish",
    usage: "SHELL",
    examples: "source <(kubectl completion bash)\nkubectl completion fish | source",
    operands: Operands::Words(&["bash", "fish", "zsh"]),
    run: run!(completion),
    ..Command::DEFAULT
};

/// Exam guides tell students to run `complete -o default -F __start_kubectl k`, so the function has that name. Bash
/// splits `COMP_WORDS` at `=` and `:`, so the words are taken from the line.
const BASH: &str = r#"__start_kubectl() {
  local line=${COMP_LINE:0:COMP_POINT} words candidate
  read -ra words <<<"$line"
  [[ $line == *' ' ]] && words+=('')
  COMPREPLY=()
  local partial=${words[${#words[@]}-1]#-*=}
  while read -r candidate; do
    [[ $candidate == :? ]] || COMPREPLY+=("${candidate#"${partial%"${partial##*:}"}"}")
  done < <(kubectl __completeNoDesc "${words[@]:1}" 2>/dev/null)
}
complete -o default -F __start_kubectl kubectl
"#;

const ZSH: &str = r#"#compdef kubectl
_kubectl() {
  local -a lines=("${(@f)$(kubectl __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
  local -a candidates=("${(@)${(@)lines[1,-2]//:/\\:}/$'\t'/:}")
  compset -P 1 '-*='
  if [[ $lines[-1] == :0 ]]; then _files; else _describe kubectl candidates; fi
}
compdef _kubectl kubectl
"#;

const FISH: &str = r#"function __kubectl_complete
    set -l partial (commandline -ct)
    set -l lines (kubectl __complete (commandline -opc)[2..] "$partial" 2>/dev/null)
    set -l flag (string match -r -- '^-[^=]*=' "$partial")
    if test "$lines[-1]" = :0
        __fish_complete_path "$partial"
    else
        printf '%s\n' "$flag"$lines[1..-2]
    end
end
complete -c kubectl -e
complete -c kubectl -f -a '(__kubectl_complete)'
"#;

async fn completion(kubectl: &Kubectl) -> Result {
    let script = match kubectl.operands.as_slice() {
        [] => return Err(kubectl.usage_error("Shell not specified.")),
        [shell] => match shell.as_str() {
            "bash" => BASH,
            "zsh" => ZSH,
            "fish" => FISH,
            "powershell" => return Err(Error::unsupported("completion for PowerShell")),
            _ => return Err(kubectl.usage_error(format!("Unsupported shell type {shell:?}."))),
        },
        _ => return Err(kubectl.usage_error("Too many arguments. Expected only the shell type.")),
    };
    kubectl.print(script).await;
    Ok(())
}
