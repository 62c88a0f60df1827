//! The syntax of a Corefile: lines of words, each with an optional block of further lines in braces.

use labkit_gaps::Gap;

/// Maximum depth of blocks: a server, a plugin, and one more for an error that names it.
const DEPTH_MAX: usize = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Line {
    /// Position in the file: `/etc/coredns/Corefile:5`.
    pub place: String,
    pub name: String,
    pub arguments: Vec<String>,
    pub block: Vec<Line>,
}

impl Line {
    pub fn arguments(&self) -> Vec<&str> {
        self.arguments.iter().map(String::as_str).collect()
    }

    pub fn error(&self, message: &str) -> String {
        format!("{} - Error during parsing: {message}", self.place)
    }

    pub fn argument_error(&self) -> String {
        let last = self.arguments.last().unwrap_or(&self.name);
        self.error(&format!("Wrong argument count or unexpected line ending after '{last}'"))
    }

    /// Returns the error for a line that CoreDNS may accept, but labkit does not.
    pub fn unsupported(&self) -> String {
        let words = [std::slice::from_ref(&self.name), &self.arguments].concat();
        self.error(&Gap::feature(format!("'{}'", words.join(" "))).message())
    }
}

/// Parses the text of a file. The errors are CoreDNS'.
pub(super) fn parse(path: &str, text: &str) -> Result<Vec<Line>, String> {
    // The lines of the file, and those of each block that is open.
    let mut open: Vec<Vec<Line>> = vec![Vec::new()];
    let mut place = String::new();
    for (index, line) in text.lines().enumerate() {
        place = format!("{path}:{}", index + 1);
        let mut is_new = true;
        for word in line.split_whitespace().take_while(|word| !word.starts_with('#')) {
            let unexpected = || format!("{place} - Error during parsing: Unexpected '{word}'");
            let depth = open.len();
            let lines = open.last_mut().ok_or_else(unexpected)?;
            match (word, lines.last_mut()) {
                ("{", Some(_)) if depth <= DEPTH_MAX => open.push(Vec::new()),
                ("}", _) if depth > 1 => {
                    let block = open.pop().unwrap_or_default();
                    open.last_mut()
                        .and_then(|lines| lines.last_mut())
                        .ok_or_else(unexpected)?
                        .block
                        .extend(block);
                }
                ("}", _) => return Err(unexpected() + " because no matching opening brace"),
                ("{", _) => return Err(unexpected()),
                (_, Some(line)) if !is_new => line.arguments.push(word.trim_matches('"').to_owned()),
                _ => {
                    let (place, name) = (place.clone(), word.to_owned());
                    lines.push(Line { place, name, arguments: Vec::new(), block: Vec::new() });
                }
            }
            is_new = matches!(word, "{" | "}");
        }
    }
    match open.pop() {
        Some(lines) if open.is_empty() => Ok(lines),
        _ => Err(format!("{place} - Syntax error: Unexpected end of file, expecting '}}'")),
    }
}
