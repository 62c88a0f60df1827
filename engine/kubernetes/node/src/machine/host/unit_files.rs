//! The command of a service, from its unit file and its drop-ins. Pure. Counterparts: `systemd.service`, `systemd.exec`.

use std::collections::BTreeMap;

/// The settings of the section `[Service]` that make up the command.
#[derive(Debug, Default)]
pub(super) struct Service<'a> {
    exec_start: Vec<&'a str>,
    environment: Vec<&'a str>,
    environment_files: Vec<&'a str>,
}

impl<'a> Service<'a> {
    /// Reads a unit file and then its drop-ins, whose continued lines are joined. An empty value clears a setting.
    pub fn parse(texts: &'a [String]) -> Service<'a> {
        let mut service = Service::default();
        for text in texts {
            let mut section = "";
            for line in text.lines().map(str::trim) {
                if line.starts_with('[') {
                    section = line;
                }
                let Some((name, value)) = line.split_once('=').filter(|_| section == "[Service]") else {
                    continue;
                };
                let values = match name.trim() {
                    "ExecStart" => &mut service.exec_start,
                    "Environment" => &mut service.environment,
                    "EnvironmentFile" => &mut service.environment_files,
                    _ => continue,
                };
                match value.trim() {
                    "" => values.clear(),
                    value => values.push(value),
                }
            }
        }
        service
    }

    /// Returns the line `ExecStart`, or the reason why systemd refuses the unit.
    pub fn exec_start(&self) -> Result<&'a str, &'static str> {
        match self.exec_start[..] {
            [line] => Ok(line),
            [] => Err("Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing."),
            _ => Err(
                "Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.",
            ),
        }
    }

    /// Returns the words of a command line, with the values of its variables. Returns `None` if a required
    /// `EnvironmentFile` is missing.
    pub fn expand(&self, line: &str, read: &dyn Fn(&str) -> Option<String>) -> Option<Vec<String>> {
        let mut assignments: Vec<String> = self.environment.iter().flat_map(|line| words(line)).collect();
        for path in &self.environment_files {
            let text = match path.strip_prefix('-') {
                Some(optional) => read(optional).unwrap_or_default(),
                None => read(path)?,
            };
            assignments.extend(text.replace("\\\n", " ").lines().map(|line| words(line).join(" ")));
        }
        let variables: BTreeMap<&str, &str> =
            assignments.iter().filter_map(|one| one.split_once('=')).collect();
        let value = |name: &str| variables.get(name).copied().unwrap_or_default();
        let expand = |word: String| match word.strip_prefix('$').filter(|name| !name.starts_with('{')) {
            Some(name) => words(value(name)),
            // `${NAME}` does not split the value.
            None => {
                let mut parts = word.split("${");
                let start = parts.next().unwrap_or_default().to_owned();
                vec![parts.fold(start, |text, part| {
                    let (name, rest) = part.split_once('}').unwrap_or((part, ""));
                    text + value(name) + rest
                })]
            }
        };
        Some(words(line).into_iter().flat_map(expand).collect())
    }
}

/// Splits a text at white space outside of quotes, and removes the quotes.
fn words(text: &str) -> Vec<String> {
    let (mut words, mut quote) = (vec![String::new()], None);
    for next in text.chars() {
        match quote {
            Some(open) if open == next => quote = None,
            None if next == '"' || next == '\'' => quote = Some(next),
            None if next.is_whitespace() => words.push(String::new()),
            _ => words.last_mut().expect("the list starts with a word").push(next),
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the words, or the start of the error.
    #[track_caller]
    fn check(drop_in: &str, expected: &str) {
        let texts = ["[Service]\nExecStart=/a $A --b=${B}".to_owned(), drop_in.to_owned()];
        let service = Service::parse(&texts);
        let read = |path: &str| (path == "/env").then(|| "# A=no\nA=\"--c --d\"\n".to_owned());
        match service.exec_start() {
            Ok(line) => assert_eq!(service.expand(line, &read).unwrap_or_default().join("|"), expected),
            Err(why) => assert!(why.starts_with(expected), "{why}"),
        }
    }

    #[test]
    fn drop_ins_and_environment_files_change_the_command() {
        check("", "/a|--b=");
        check("[Service]\nEnvironment=\"A=--x --y\" 'B=1 2'", "/a|--x|--y|--b=1 2");
        check("[Service]\nEnvironmentFile=/env\nEnvironmentFile=-/none\nEnvironment=A=1", "/a|--c|--d|--b=");
        check("[Service]\nEnvironmentFile=/none", "");
        check("[Service]\nExecStart=\nExecStart=/b", "/b");
        check("ExecStart=\nExecStart=/b", "/a|--b=");
        check("[Service]\nExecStart=/b", "Service has more than one ExecStart=");
        check("[Service]\nExecStart=", "Service has no ExecStart=");
    }
}
