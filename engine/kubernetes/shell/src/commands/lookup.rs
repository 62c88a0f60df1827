//! Finds a command by its name: a builtin, a program in `/bin`, or a script with its interpreter. Counterparts: `execvp`, and
//! `execve` with `binfmt_script`.

use std::collections::BTreeSet;
use std::sync::Arc;

use labkit_gaps::Gap;
use labkit_sim::Difference;

use super::{COMMANDS, Command};
use crate::context::ProcessContext;
use crate::credentials::EXECUTE;
use crate::files::{Content, Node, absolute, base};
use crate::program::Program;

/// Maximum number of scripts that are each other's interpreters, as in Linux.
const SCRIPTS_MAX: usize = 5;

/// Result of a command lookup.
pub(crate) enum Lookup {
    Command(&'static Command),
    /// A program of the container or the machine, with its name.
    Installed(&'static str, Arc<dyn Program>),
    /// An executable file.
    Script {
        path: String,
        text: String,
    },
    NotFound,
    NotExecutable,
}

pub(crate) fn is_shell(name: &str) -> bool {
    matches!(base(name), "sh" | "ash" | "bash")
}

pub(crate) fn shell_command() -> &'static Command {
    command("sh").expect("the shell is a command")
}

pub(crate) fn find_builtin(name: &str) -> Option<&'static Command> {
    command(name).filter(|command| command.is_builtin)
}

fn command(name: &str) -> Option<&'static Command> {
    COMMANDS.binary_search_by_key(&name, |command| command.name).ok().map(|index| &COMMANDS[index])
}

/// Returns the names of the programs in `/bin`.
pub(super) fn program_names(context: &ProcessContext) -> BTreeSet<&'static str> {
    tool_names().chain(context.runtime.installed().into_iter().map(|(name, _)| name)).collect()
}

/// Returns the names of the builtins and of the programs in `/bin`.
pub(crate) fn names(context: &ProcessContext) -> impl Iterator<Item = &'static str> + use<> {
    COMMANDS.iter().map(|command| command.name).chain(program_names(context))
}

/// Returns the program at a path, if its directory is one of those for programs.
pub(super) fn program(context: &ProcessContext, path: &str) -> Option<Lookup> {
    let (directory, name) = path.rsplit_once('/')?;
    let has_tools = matches!(directory, "/bin" | "/usr/bin" | "/sbin" | "/usr/sbin");
    if !has_tools && directory != "/usr/local/bin" {
        return None;
    }
    match context.runtime.installed().into_iter().find(|(known, _)| *known == name) {
        Some((name, program)) => Some(Lookup::Installed(name, program)),
        None => command(name)
            .filter(|command| has_tools && command.is_in_bin && context.runtime.has_tool(command.name))
            .map(Lookup::Command),
    }
}

/// Looks up a program. A name without a slash is searched in the directories of `PATH`.
pub(crate) fn look_up(context: &ProcessContext, name: &str) -> Lookup {
    if name.contains('/') {
        return at(context, &context.path(name));
    }
    let places = context.search_path().filter(|_| !name.is_empty());
    let mut failure = Lookup::NotFound;
    for place in places {
        match at(context, &absolute(place, name)) {
            Lookup::NotFound => {}
            Lookup::NotExecutable => failure = Lookup::NotExecutable,
            found => return found,
        }
    }
    failure
}

/// Reports a program that was not found, unless a real system is known to lack it, too.
pub fn report_missing_program(context: &ProcessContext, name: &str) {
    if name.is_empty() || !matches!(look_up(context, name), Lookup::NotFound) {
        return;
    }
    if name.contains('/') {
        if !context.runtime.is_known_absent(base(name)) {
            context.files.report_if_lacking(&context.path(name));
        }
    } else if program(context, &absolute("/bin", name)).is_none() && !context.runtime.is_known_absent(name) {
        Gap::Program { name: name.to_owned() }.report();
    }
}

/// Whether a name is that of a builtin, or of a tool that every shell has.
pub fn is_command(name: &str) -> bool {
    command(name).is_some()
}

/// Returns the names of the tools that every shell has.
pub fn tool_names() -> impl Iterator<Item = &'static str> {
    COMMANDS.iter().filter(|command| command.is_in_bin).map(|command| command.name)
}

fn at(context: &ProcessContext, path: &str) -> Lookup {
    let Some(node) = context.files.node(path) else {
        let target = context.files.resolve(path, true).unwrap_or_default();
        // `/bin` is a link to `/usr/bin` on the systems that have bash.
        if target == "/usr/bin/bash" && context.files.node_itself("/bin/bash").is_some_and(is_bash) {
            return at(context, "/bin/bash");
        }
        return program(context, &target).unwrap_or(Lookup::NotFound);
    };
    match node.content {
        Content::File(content) if context.files.require(path, EXECUTE).is_ok() => {
            Lookup::Script { path: path.to_owned(), text: String::from_utf8_lossy(&content).into_owned() }
        }
        _ => Lookup::NotExecutable,
    }
}

fn is_bash(node: Node) -> bool {
    matches!(node.content, Content::File(content) if content == crate::BASH_FILE.as_bytes())
}

/// The code that a process runs, with its name and its arguments.
pub(crate) struct Executable {
    pub code: Code,
    pub words: Vec<String>,
}

pub(crate) enum Code {
    Command(&'static Command),
    Program(Arc<dyn Program>),
    Bash,
    /// Shell commands that need no interpreter, because they simulate a program of the image.
    Simulated(String),
    /// A file without `#!`. The kernel refuses it, and a shell then runs it as its own commands.
    Plain(String),
}

/// Why a command cannot be executed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ExecError {
    /// The file or its interpreter is missing.
    #[error("No such file or directory")]
    NotFound,
    #[error("Permission denied")]
    Denied,
    #[error("Too many levels of symbolic links")]
    Loop,
}

impl ExecError {
    pub fn exit_code(self) -> i32 {
        if self == ExecError::Denied { 126 } else { 127 }
    }
}

/// Finds the code of a command. For a script, that is its interpreter, which gets the script as an argument.
pub(crate) fn load(context: &ProcessContext, words: &[String]) -> Result<Executable, ExecError> {
    let has_interpreters = context.component.world().edition().has(Difference::RuntimeRefusals);
    let mut words = words.to_vec();
    for _ in 0..=SCRIPTS_MAX {
        let code = match look_up(context, &words[0]) {
            Lookup::Command(command) => Code::Command(command),
            Lookup::Installed(_, program) => Code::Program(program),
            Lookup::Script { text, .. } if text == crate::BASH_FILE => Code::Bash,
            Lookup::Script { path, text } if !has_interpreters || context.runtime.is_image_file(&path) => {
                Code::Simulated(text)
            }
            Lookup::Script { path, text } => {
                if !words[0].contains('/') {
                    words[0] = path;
                }
                let Some(interpreter) = interpreter(&text) else {
                    return Ok(Executable { code: Code::Plain(text), words });
                };
                words.splice(..0, interpreter);
                continue;
            }
            Lookup::NotFound => Code::Program(stand_in(context, &words[0])?),
            Lookup::NotExecutable => return Err(ExecError::Denied),
        };
        return Ok(Executable { code, words });
    }
    Err(ExecError::Loop)
}

fn stand_in(context: &ProcessContext, name: &str) -> Result<Arc<dyn Program>, ExecError> {
    // The line ends of Windows leave this character in the name of an interpreter. No system has such a program.
    if name.ends_with('\r') {
        return Err(ExecError::NotFound);
    }
    let Some(program) = context.runtime.fallback(name) else {
        report_missing_program(context, name);
        return Err(ExecError::NotFound);
    };
    context.files.dismiss_doubt(name);
    Ok(program)
}

/// Returns the path in a script's first line, and the rest of the line as a single argument.
fn interpreter(script: &str) -> Option<Vec<String>> {
    const BLANKS: [char; 2] = [' ', '\t'];
    let line = script.strip_prefix("#!")?.split('\n').next()?.trim_matches(BLANKS);
    let (name, argument) = line.split_once(BLANKS).unwrap_or((line, ""));
    if name.is_empty() {
        return None;
    }
    // The kernel does not search the `PATH`.
    let mut words = vec![if name.contains('/') { name.to_owned() } else { format!("./{name}") }];
    if !argument.is_empty() {
        words.push(argument.trim_start_matches(BLANKS).to_owned());
    }
    Some(words)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_commands_are_sorted() {
        assert!(super::COMMANDS.is_sorted_by_key(|command| command.name));
    }
}
