//! The builtins that bash has and busybox ash lacks, and those that labkit refuses by name.

use labkit_gaps::Gap;

use super::{Invocation, variables};
use crate::call::CommandResult;
use crate::shell::array;

/// The function in the script of `kubectl completion bash`.
const KUBECTL_COMPLETER: &str = "__start_kubectl";
/// Maximum length of the input of `mapfile`.
const INPUT_MAX: usize = 1 << 20;

pub(super) async fn run(name: &str, call: &mut Invocation<'_>) -> CommandResult {
    if !call.shell.is_bash && !matches!(name, "bg" | "getopts" | "let" | "readonly") {
        return Ok(call.shell.run_program(call.line.words, Vec::new(), call.io.clone()).await);
    }
    let result = match name {
        "complete" => complete(call),
        "declare" | "typeset" => declare(call),
        "let" => {
            let mut expressions = call.line.arguments().iter();
            expressions.try_fold(1, |_, text| call.shell.arithmetic(text).map(|value| i32::from(value == 0)))
        }
        "mapfile" | "readarray" => read_array(call).await,
        _ => Err(Gap::feature(name).message()),
    };
    match result {
        Ok(code) => Ok(code),
        Err(message) => {
            call.shell.print_error(&message, &call.io).await;
            Ok(2)
        }
    }
}

/// Runs `complete [-o OPTION]... -F __start_kubectl NAME...`. The shell asks kubectl itself instead of the function.
fn complete(call: &mut Invocation<'_>) -> Result<i32, String> {
    let mut words = call.line.arguments();
    while let [option, _, rest @ ..] = words
        && option == "-o"
    {
        words = rest;
    }
    match words {
        [option, function, names @ ..] if option == "-F" && function == KUBECTL_COMPLETER => {
            call.shell.like_kubectl.extend(names.iter().cloned());
            Ok(0)
        }
        _ => Err(Gap::only("complete", format!("-F {KUBECTL_COMPLETER} NAME")).message()),
    }
}

/// Runs `declare [-agx] NAME[=VALUE]...`.
fn declare(call: &mut Invocation<'_>) -> Result<i32, String> {
    let arguments = call.line.arguments();
    let (options, words) =
        arguments.split_at(arguments.iter().take_while(|word| word.starts_with('-')).count());
    let letters = options.concat().replace('-', "");
    match letters.chars().find(|letter| !"agx".contains(*letter)) {
        Some(letter) => return Err(Gap::feature(format!("declare -{letter}")).message()),
        None if words.is_empty() => return Err(Gap::feature("declare without a name").message()),
        None => {}
    }
    for word in words {
        let name = variables::declare(call.shell, word, !letters.contains('g'))?;
        if letters.contains('x') {
            call.shell.export(name, None);
        }
    }
    Ok(0)
}

/// Runs `mapfile [-t] [NAME]`.
async fn read_array(call: &mut Invocation<'_>) -> Result<i32, String> {
    let name = match call.line.operands() {
        [] => "MAPFILE",
        [name] => name,
        _ => return Err("mapfile: too many arguments".to_owned()),
    };
    let input = call.io.stdin.read_to_end(INPUT_MAX).await.map_err(|_| "out of memory")?;
    let text = String::from_utf8_lossy(&input).replace('\0', "");
    let lines =
        text.split_inclusive('\n').map(|line| if call.has("t") { line.trim_end_matches('\n') } else { line });
    let elements = array(lines.map(str::to_owned));
    call.shell.assign(name, elements).map(|()| 0)
}
