//! The names of the commands, and the lookup of a command by its name.

use crate::files::{Content, Files, absolute, base};

/// Result of a command lookup.
pub(crate) enum Lookup {
    Program(&'static str),
    /// A file with shell commands.
    Script(String),
    NotFound,
    NotExecutable,
}

/// Commands that run within the shell.
const BUILTINS: &[&str] = &[
    ".", ":", "[", "[[", "break", "cd", "command", "continue", "echo", "eval", "exec", "exit", "export",
    "false", "kill", "local", "printf", "pwd", "read", "return", "set", "shift", "source", "test", "trap",
    "true", "type", "ulimit", "umask", "unset", "wait",
];

/// Programs in `/bin`.
pub(super) const PROGRAMS: &[&str] = &[
    "[",
    "[[",
    "ash",
    "awk",
    "base64",
    "basename",
    "cat",
    "chmod",
    "cp",
    "curl",
    "cut",
    "date",
    "dd",
    "df",
    "dig",
    "dirname",
    "du",
    "echo",
    "env",
    "expr",
    "false",
    "find",
    "getent",
    "grep",
    "head",
    "hexdump",
    "hostname",
    "id",
    "ip",
    "iptables-save",
    "ipvsadm",
    "kill",
    "ln",
    "ls",
    "mkdir",
    "mount",
    "mv",
    "nc",
    "nft",
    "nproc",
    "nslookup",
    "ping",
    "printenv",
    "printf",
    "ps",
    "pwd",
    "readlink",
    "rm",
    "rmdir",
    "sed",
    "seq",
    "sh",
    "sleep",
    "sort",
    "stat",
    "sysctl",
    "tail",
    "tar",
    "tee",
    "test",
    "timeout",
    "touch",
    "tr",
    "true",
    "tty",
    "uname",
    "uniq",
    "wc",
    "wget",
    "which",
    "whoami",
    "xargs",
    "yes",
];

pub(crate) fn is_shell(name: &str) -> bool {
    matches!(base(name), "sh" | "ash" | "bash")
}

pub(crate) fn builtin(name: &str) -> Option<&'static str> {
    BUILTINS.iter().copied().find(|known| *known == name)
}

/// Returns the program at a path, if its directory is one of those for programs.
pub(super) fn program(path: &str) -> Option<&'static str> {
    let (directory, name) = path.rsplit_once('/')?;
    let is_of_programs = matches!(directory, "/bin" | "/usr/bin" | "/sbin" | "/usr/sbin");
    PROGRAMS.iter().copied().find(|known| is_of_programs && *known == name)
}

/// Looks up a command. A name without a slash is searched in the directories of `search`.
pub(crate) fn look_up(files: &Files, directory: &str, search: &str, name: &str) -> Lookup {
    if name.is_empty() {
        return Lookup::NotFound;
    }
    if name.contains('/') {
        return at(files, &absolute(directory, name));
    }
    for place in search.split(':') {
        match at(files, &absolute(place, name)) {
            Lookup::NotFound => {}
            found => return found,
        }
    }
    Lookup::NotFound
}

fn at(files: &Files, path: &str) -> Lookup {
    let Some(node) = files.node(path) else {
        let target = files.resolve(path, true).unwrap_or_default();
        return program(&target).map_or(Lookup::NotFound, Lookup::Program);
    };
    match node.content {
        Content::File(content) if node.mode & 0o111 != 0 => {
            Lookup::Script(String::from_utf8_lossy(&content).into_owned())
        }
        _ => Lookup::NotExecutable,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_name_is_a_command() {
        let known = |name: &&&str| BUILTINS.contains(name) || program(&format!("/bin/{name}")).is_some();
        assert!(BUILTINS.iter().chain(PROGRAMS).all(|name| known(&name)));
        let sorted = |names: &[&str]| names.is_sorted();
        assert!(sorted(BUILTINS) && sorted(PROGRAMS));
    }
}
