//! Tells the commands in a code block from their output.

use std::sync::LazyLock;

use labkit_cluster::shell::{is_command, is_unfinished};
use labkit_notation::objects::built_in_kind;
use regex::Regex;

use super::placeholders::{has_placeholder, head, placeholders};
use super::{Lesson, Piece, Role, Snippet};
use crate::markup::code::{Code, EDITORS, is_yaml};
use crate::markup::pattern;

/// The languages of blocks that can have commands.
pub(in crate::workshop) const SHELLS: [&str; 15] = [
    "",
    "bash",
    "bat",
    "cmd",
    "command",
    "console",
    "execute",
    "powershell",
    "ps1",
    "sh",
    "shell",
    "shell-session",
    "shellsession",
    "terminal",
    "zsh",
];

/// The words that begin a command on the workstation, besides the shell's own commands and the editors.
const FIRST_WORDS: [&str; 16] = [
    "etcdctl", "for", "helm", "if", "jq", "k", "kind", "kubectl", "labkit", "minikube", "openssl", "ssh",
    "sudo", "until", "while", "yq",
];

/// Maximum number of lines of a command with its here-document.
const COMMAND_LINES_MAX: usize = 2000;

/// Matches a prompt that cannot be anything else: `$`, `user@host:~/lab$`, `[root@host ~]#`, `/ #` or `PS C:\>`.
static PROMPT: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"^\s*(?:\([^()]*\) ?)?(?:[$❯➜]|\[[^\[\]]*@[^\[\]]*\] ?[$#]|[\w.-]+@[\w.-]+[: ][^$#]{0,80}[$#%]|[~/][\w~/.-]* ?[$#]|[a-z][\w.:~/-]*[$#]|PS [^>]*>)(?:\s+|$)",
    )
});

/// Matches what is a prompt only before a known program.
static WEAK_PROMPT: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\s*(?:[#%>]\s*|\$)"));

/// Matches an assignment, a path, or the start of a subshell.
static OTHER_COMMAND: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^(?:[A-Za-z_]\w*=(?:[^\s=]|$)|\./\S|\((?:cd|kubectl) )"));

/// Matches the call of a program that labkit may lack, such as `docker build -t web .`.
static FOREIGN_COMMAND: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^[a-z][a-z0-9_-]+ [a-z.~/-]\S*(?: \S+)*$"));

/// Splits a code block. The lines of the snippets count from 0.
pub(super) fn split(code: &Code) -> Vec<Snippet> {
    let lines: Vec<&str> = code.text.lines().collect();
    let first = lines.iter().map(|line| line.trim()).find(|line| !line.is_empty() && !line.starts_with('#'));
    let has_script_header = code.text.starts_with("#!");
    let is_shell = SHELLS.contains(&code.language.as_str());
    // Authors also mark commands as YAML or as text.
    let begins_with_command =
        first.is_some_and(|line| without_prompt(line).unwrap_or(line).starts_with("kubectl "));
    if has_script_header
        || !(is_shell || begins_with_command)
        || (is_yaml(&code.text) && !begins_with_command)
    {
        return of_listing(&code.text);
    }
    if lines.iter().any(|line| without_prompt(line).is_some()) && !first.is_some_and(is_known) {
        // The shell of a container has the prompt `#`.
        let opens_shell = lines.iter().any(|line| line.contains(" -it ") || line.contains(" -ti "));
        return collect(&lines, |line, _| {
            without_prompt(line).or_else(|| without_weak_prompt(line).filter(|_| opens_shell))
        });
    }
    if !lines.iter().any(|line| is_known(line.trim()))
        && lines.iter().any(|line| without_weak_prompt(line).is_some())
    {
        return collect(&lines, |line, _| without_weak_prompt(line));
    }
    collect(&lines, |line, earlier| {
        without_prompt(line).or_else(|| is_next_command(line, earlier).then(|| line.trim_start()))
    })
}

/// Splits a text that has only commands.
pub(in crate::workshop) fn commands_of_script(script: &str) -> Vec<Snippet> {
    collect(&script.lines().collect::<Vec<_>>(), |line, _| Some(line))
}

pub(super) fn of_listing(text: &str) -> Vec<Snippet> {
    vec![snippet(0, text.strip_suffix('\n').unwrap_or(text), Role::Listing { names: Vec::new() })]
}

/// `command_in` gets a line and the snippets before it, and returns the command that begins in that line.
fn collect<'a>(
    lines: &[&'a str],
    command_in: impl Fn(&'a str, &[Snippet]) -> Option<&'a str>,
) -> Vec<Snippet> {
    let mut snippets: Vec<Snippet> = Vec::new();
    let mut index = 0;
    while let Some(line) = lines.get(index) {
        let mut length = 1;
        let is_comment = line.trim().is_empty() || line.trim_start().starts_with('#');
        match (command_in(line, &snippets), snippets.last_mut()) {
            (Some(start), _) if start.trim().is_empty() => {}
            (Some(start), _) => {
                let command = whole_command(start, &lines[index + 1..]);
                length = command.split('\n').count();
                let role =
                    if start.starts_with('#') { Role::Comment } else { Role::Command { may_fail: false } };
                snippets.push(snippet(index, &command, role));
            }
            (None, Some(Snippet { text, role: Role::Listing { .. }, .. })) => text.extend(["\n", line]),
            (None, Some(Snippet { text, role: Role::Comment, .. })) if is_comment => {
                text.extend(["\n", line.trim()])
            }
            (None, _) if is_comment => snippets.push(snippet(index, line.trim(), Role::Comment)),
            (None, _) => snippets.push(snippet(index, line, Role::Listing { names: Vec::new() })),
        }
        index += length;
    }
    snippets
}

fn snippet(line: usize, text: &str, role: Role) -> Snippet {
    Snippet { line, section: 0, text: text.to_owned(), role }
}

/// Adds the lines that the shell would ask for. A command that never ends keeps its first line only.
fn whole_command(start: &str, following: &[&str]) -> String {
    let plain = |line: &str| {
        let line = line.replace('\u{a0}', " ");
        // PowerShell continues a line with a backtick.
        let continued = line.trim_end().strip_suffix(" `").or(line.trim_end().strip_suffix(" \\"));
        continued.map_or(line.clone(), |line| format!("{line} \\"))
    };
    let first = plain(start).trim_end().to_owned();
    if has_placeholder(&first) && !first.ends_with('\\') && !first.contains("<<") {
        return first;
    }
    let has_prompts = following.first().is_some_and(|line| line.starts_with("> "));
    let mut command = format!("{first}\n");
    let mut following = following.iter().take(COMMAND_LINES_MAX);
    while is_unfinished(&command) {
        let Some(line) = following.next() else { return first };
        let line = if has_prompts { line.strip_prefix("> ").unwrap_or(line) } else { line };
        command.extend([&plain(line), "\n"]);
    }
    command.pop();
    command
}

fn without_prompt(line: &str) -> Option<&str> {
    PROMPT.find(line).map(|prompt| &line[prompt.end()..])
}

fn without_weak_prompt(line: &str) -> Option<&str> {
    WEAK_PROMPT.find(line).map(|prompt| &line[prompt.end()..]).filter(|rest| is_known(rest))
}

fn first_word(line: &str) -> &str {
    line.split_whitespace().next().unwrap_or_default()
}

/// Whether a line begins like a command that the workstation has.
fn is_known(line: &str) -> bool {
    let word = first_word(line);
    let is_own = is_command(word) && word.starts_with(|letter: char| letter.is_alphabetic());
    is_own || FIRST_WORDS.contains(&word) || EDITORS.contains(&word) || OTHER_COMMAND.is_match(line)
}

/// Whether a line without a prompt is a command. Output has many words that are also programs, such as `time` and `true`.
fn is_next_command(line: &str, earlier: &[Snippet]) -> bool {
    let line = line.trim();
    let word = first_word(line);
    let Some(last) = earlier.iter().rfind(|snippet| snippet.role != Role::Comment) else {
        return is_known(line) || is_foreign(line);
    };
    if last.is_command() {
        return is_known(line) || is_foreign(line);
    }
    ["helm", "kubectl"].contains(&word) || (last.text.ends_with('\n') && is_known(line))
}

/// kubectl's output begins with a kind: `service web deleted`.
fn is_foreign(line: &str) -> bool {
    FOREIGN_COMMAND.is_match(line) && !line.contains(": ") && built_in_kind(first_word(line)).is_none()
}

/// Some lessons show each command twice: in a transcript, and in a block to copy. Only the later one stays a command.
pub(super) fn run_twins_once(lesson: &mut Lesson) {
    let blocks = lesson.pieces.iter().filter_map(|piece| match piece {
        Piece::Code { code, snippets } => {
            Some((code.text.lines().any(|line| without_prompt(line).is_some()), snippets.clone()))
        }
        _ => None,
    });
    let blocks: Vec<_> = blocks.collect();
    for [(has_prompts, transcript), (copy_has_prompts, copy)] in blocks.array_windows() {
        let commands = |block: &std::ops::Range<usize>| -> Vec<usize> {
            block.clone().filter(|index| lesson.snippets[*index].is_command()).collect()
        };
        let shown = commands(transcript);
        let copied = commands(copy);
        let are_twins = shown.len() == copied.len()
            && shown
                .iter()
                .zip(&copied)
                .all(|(one, other)| is_twin(&lesson.snippets[*one], &lesson.snippets[*other]));
        if !has_prompts || *copy_has_prompts || !are_twins {
            continue;
        }
        for (shown, copied) in shown.into_iter().zip(copied) {
            // The transcript has a real name, which tells the object.
            if has_placeholder(&lesson.snippets[copied].text) {
                lesson.snippets[copied].text = lesson.snippets[shown].text.clone();
            }
            lesson.snippets[shown].role = Role::Listing { names: Vec::new() };
        }
    }
}

/// Some lessons give the form of a command, and then an example. Only the example stays a command.
pub(super) fn skip_usage_lines(lesson: &mut Lesson) {
    let commands: Vec<usize> =
        (0..lesson.snippets.len()).filter(|index| lesson.snippets[*index].is_command()).collect();
    for [usage, example] in commands.array_windows() {
        let form = &lesson.snippets[*usage];
        let example = &lesson.snippets[*example];
        let start = placeholders(head(&form.text)).next().map(|placeholder| &form.text[..placeholder.start]);
        if start.is_some_and(|start| example.text.starts_with(start))
            && form.section == example.section
            && !has_placeholder(&example.text)
        {
            lesson.snippets[*usage].role = Role::Listing { names: Vec::new() };
        }
    }
}

fn is_twin(shown: &Snippet, copied: &Snippet) -> bool {
    let words = |snippet: &'_ Snippet| snippet.text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let one = words(shown);
    let other = words(copied);
    shown.section == copied.section
        && (one == other || (has_placeholder(&copied.text) && one.first() == other.first()))
}
