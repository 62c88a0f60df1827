//! `sudo` and `su`. A machine has only the user root, so they just run the command, and the environment is kept.

use labkit_shell::{Call, OptionSpec, Options, ProcessContext, Word};

use super::outcome::{ProgramResult, failure};

const SUDO: &[OptionSpec] = &[
    ("E", "preserve-env", false),
    ("H", "set-home", false),
    ("i", "login", false),
    ("n", "non-interactive", false),
    ("s", "shell", false),
    ("u", "user", true),
];
const SU: &[OptionSpec] = &[("c", "command", true), ("l", "login", false)];

/// Runs `sudo [OPTION]... [NAME=VALUE]... [COMMAND]...`.
pub(super) async fn sudo(call: &Call<'_>) -> ProgramResult {
    let classify = |word: &str| match Word::of_getopt(word) {
        Word::Operand => Word::LastOperands,
        option => option,
    };
    let options = Options::parse_with("sudo", SUDO, call.arguments(), classify)
        .or_else(|error| failure(1, format!("sudo: {}", error.getopt_message())))?;
    if let Some(user) = options.value("u").filter(|user| !["root", "#0"].contains(user)) {
        return failure(1, format!("sudo: unknown user {user}"));
    }
    let (mut context, mut command) = (login(call, options.has("i")), options.operands.as_slice());
    while let Some((name, value)) = command.first().and_then(|word| word.split_once('=')) {
        context.environment_mut().insert(name.to_owned(), value.to_owned());
        command = &command[1..];
    }
    match command {
        [] if options.has("i") || options.has("s") => start(&["sh".to_owned()], context, call).await,
        [] => failure(1, "usage: sudo [-EHins] [-u user] [VAR=value] [command [arg ...]]"),
        command => start(command, context, call).await,
    }
}

/// Runs `su [-] [-c COMMAND] [USER]`.
pub(super) async fn su(call: &Call<'_>) -> ProgramResult {
    let options = Options::parse("su", SU, call.arguments())
        .or_else(|error| failure(1, format!("su: {}", error.getopt_message())))?;
    if let Some(user) = options.operands.iter().find(|user| !["-", "root"].contains(&user.as_str())) {
        return failure(1, format!("su: user {user} does not exist"));
    }
    let context = login(call, options.has("l") || options.operands.iter().any(|word| word == "-"));
    let text = options.value("c").into_iter().flat_map(|text| ["-c", text]);
    let command: Vec<String> = ["sh"].into_iter().chain(text).map(str::to_owned).collect();
    start(&command, context, call).await
}

/// Returns the context of the command. A login starts in the home directory.
fn login(call: &Call<'_>, is_login: bool) -> ProcessContext {
    let mut context = call.context.clone();
    if is_login {
        context.working_directory = context.variable("HOME").unwrap_or("/").to_owned();
    }
    context
}

async fn start(command: &[String], context: ProcessContext, call: &Call<'_>) -> ProgramResult {
    let name = call.name();
    if labkit_shell::find_program(command, &context).is_err() {
        labkit_shell::report_missing_program(&context, &command[0]);
        return failure(1, format!("{name}: {}: command not found", command[0]));
    }
    let code = labkit_shell::spawn(command.to_vec(), context, call.io.clone()).await;
    code.or_else(|_| failure(1, format!("{name}: unable to fork: Resource temporarily unavailable")))
}
