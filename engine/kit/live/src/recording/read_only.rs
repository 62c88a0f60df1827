//! Recognizes shell commands that only look at a node or a container. They are recorded, but undo passes over them.
//! An unknown command counts as a change.

use labkit_notation::shell_words;

/// Programs that change nothing. An editor counts when it saves, and a shell by its input.
const READERS: &[&str] = &[
    "base64",
    "cat",
    "cd",
    "clear",
    "cut",
    "df",
    "diff",
    "dig",
    "du",
    "echo",
    "egrep",
    "exit",
    "export",
    "false",
    "free",
    "getent",
    "grep",
    "head",
    "help",
    "history",
    "host",
    "id",
    "iptables-save",
    "jq",
    "less",
    "logout",
    "ls",
    "md5sum",
    "more",
    "nano",
    "netstat",
    "nslookup",
    "od",
    "pgrep",
    "ping",
    "printenv",
    "printf",
    "ps",
    "pwd",
    "readlink",
    "sha256sum",
    "sleep",
    "ss",
    "stat",
    "strings",
    "tail",
    "test",
    "top",
    "tr",
    "true",
    "type",
    "uname",
    "uniq",
    "uptime",
    "vi",
    "vim",
    "wc",
    "which",
    "whoami",
    "zcat",
];

/// Redirections that write no file.
const HARMLESS_REDIRECTIONS: [&str; 4] = ["2>&1", ">&2", ">/dev/null", "> /dev/null"];

/// Follows the lines that are typed into a terminal.
#[derive(Debug, Default)]
pub(super) struct TypedLines {
    /// The word that ends the open here-document.
    delimiter: Option<String>,
    /// Whether the previous line began a change and ended with a backslash.
    is_continued: bool,
}

impl TypedLines {
    /// Returns the first line of the input that begins a change.
    pub fn change_in(&mut self, input: &[u8]) -> Option<String> {
        let mut change = None;
        for line in String::from_utf8_lossy(input).split_terminator(['\n', '\r']) {
            // Ctrl-C and Ctrl-D abandon the command.
            if line.contains(['\u{3}', '\u{4}']) {
                *self = TypedLines::default();
            } else if self.begins_change(line) {
                change.get_or_insert_with(|| line.to_owned());
            }
        }
        change
    }

    fn begins_change(&mut self, line: &str) -> bool {
        if self.delimiter.is_some() {
            self.delimiter.take_if(|delimiter| delimiter.as_str() == line.trim());
            return false;
        }
        let word = line.split_once("<<").and_then(|(_, rest)| rest.split_whitespace().next());
        let word = word.map(|word| word.trim_matches(['-', '\'', '"']));
        self.delimiter = word.filter(|word| word.starts_with(char::is_alphabetic)).map(str::to_owned);
        let was_continued = std::mem::replace(&mut self.is_continued, line.ends_with('\\'));
        !was_continued && (self.is_continued || !is_read_only_script(line))
    }
}

pub(super) fn is_read_only_script(script: &str) -> bool {
    let script =
        HARMLESS_REDIRECTIONS.iter().fold(script.to_owned(), |script, harmless| script.replace(harmless, ""));
    if script.contains(['>', '`']) || script.contains("$(") {
        return false;
    }
    let mut open_quote = None;
    let is_separator = |character: char| {
        match open_quote {
            Some(quote) if quote == character => open_quote = None,
            None if matches!(character, '\'' | '"') => open_quote = Some(character),
            _ => {}
        }
        open_quote.is_none() && matches!(character, '|' | ';' | '&' | '\n')
    };
    script
        .split(is_separator)
        .filter(|command| !command.trim().is_empty())
        .all(|command| shell_words::split(command).is_ok_and(|words| is_read_only(&words)))
}

/// Whether a program with its arguments changes nothing. A shell may still get changes as its input.
pub fn is_read_only(words: &[String]) -> bool {
    let Some((program, arguments)) = words.split_first() else { return true };
    let arguments = &without_discarded_output(arguments)[..];
    let verb = verb_of(arguments);
    let has_flag = |letters: &str, names: &[&str]| {
        arguments.iter().any(|argument| match argument.strip_prefix("--") {
            Some(flag) => names.iter().any(|name| flag.starts_with(name)),
            None => argument.starts_with('-') && argument.contains(|letter| letters.contains(letter)),
        })
    };
    let has_word = |wanted: &[&str]| arguments.iter().any(|argument| wanted.contains(&argument.as_str()));
    match program.rsplit('/').next().unwrap_or(program) {
        "sh" | "bash" => match arguments {
            [flag, script] if flag == "-c" => is_read_only_script(script),
            _ => arguments.is_empty(),
        },
        "sudo" | "env" | "watch" => is_read_only(arguments),
        "date" => !has_flag("s", &["set"]),
        "hostname" => verb.is_empty(),
        "journalctl" => !has_flag("", &["rotate", "vacuum"]),
        "gzip" | "gunzip" => verb.is_empty() || has_flag("c", &["stdout"]),
        "sort" => !has_flag("o", &["output"]),
        "sed" => !has_flag("i", &["in-place"]),
        "find" => !has_word(&["-delete", "-exec"]),
        "curl" => !has_flag("dFoOTX", &["data", "form", "json", "output", "request", "upload-file"]),
        "wget" => arguments.concat().contains("O-") && !has_flag("", &["post"]),
        // This is `kubectl cp` from a container.
        "tar" => verb == "cf" && has_word(&["-"]),
        "openssl" => matches!(verb, "x509" | "verify") && !has_word(&["-out"]),
        "systemctl" => matches!(verb, "cat" | "is-active" | "is-enabled" | "list-units" | "show" | "status"),
        "crictl" => matches!(verb, "images" | "info" | "inspect" | "inspectp" | "logs" | "pods" | "ps"),
        "kubectl" => {
            matches!(verb, "describe" | "edit" | "events" | "explain" | "get" | "logs" | "top" | "version")
        }
        "helm" => matches!(
            verb,
            "get" | "history" | "list" | "ls" | "search" | "show" | "status" | "template" | "version"
        ),
        "etcdctl" => matches!(verb, "endpoint" | "get" | "version" | "watch"),
        "kubeadm" => has_word(&["check-expiration", "version"]),
        name => READERS.contains(&name),
    }
}

/// Leaves out `-o /dev/null`, also at the end of other flags, as in `curl -so /dev/null`.
fn without_discarded_output(arguments: &[String]) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for argument in arguments {
        match kept.last_mut() {
            Some(flag) if argument == "/dev/null" && flag == "--output" => flag.clear(),
            Some(flags) if argument == "/dev/null" && flags.starts_with('-') && flags.ends_with('o') => {
                flags.pop();
            }
            _ => kept.push(argument.clone()),
        }
    }
    kept
}

/// Returns the first argument that is neither a flag nor a namespace.
fn verb_of(arguments: &[String]) -> &str {
    match arguments {
        [flag, _, rest @ ..] if flag == "-n" => verb_of(rest),
        [flag, rest @ ..] if flag.starts_with('-') => verb_of(rest),
        [verb, ..] => verb,
        [] => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_readers_are_read_only() {
        for script in [
            "",
            "/bin/cat /etc/hosts",
            "ps aux 2>&1 | grep -E 'a|rm' && sudo systemctl status kubelet",
            "sh -c 'wget -qO- web; curl -s web >/dev/null'",
            "kubectl -n shop get pods",
            "curl -so /dev/null -w '%{http_code}' web; curl --output /dev/null web",
        ] {
            assert!(is_read_only_script(script), "{script}");
        }
        for script in [
            "cat a > b",
            "ls; rm a",
            "echo $(rm a)",
            "sed -Ei s/a/b/ c",
            "sh -c 'echo a | tee b'",
            "curl -sXPOST web",
            "curl -o /dev/null -d a web",
            "curl -o page web",
            "kubectl -n get delete pod a",
            "./repair",
        ] {
            assert!(!is_read_only_script(script), "{script}");
        }
    }

    #[test]
    fn a_command_of_several_lines_is_one_change() {
        let mut lines = TypedLines::default();
        let typed = ["ls\n", "cat > a <<'END'\n", "rm b\n", "END\n", "mv a \\\n", "b\n", "\u{3}", "rm c\r"];
        let changes: Vec<String> = typed.iter().filter_map(|line| lines.change_in(line.as_bytes())).collect();
        assert_eq!(changes, ["cat > a <<'END'", "mv a \\", "rm c"]);
    }
}
