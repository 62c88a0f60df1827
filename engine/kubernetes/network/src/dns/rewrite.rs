//! The plugin `rewrite`, for names: changes the name in a question, and changes it back in the answer.

use regex::Regex;

use super::syntax::Line;

/// A rule. Its names end with a dot, as in CoreDNS.
#[derive(Debug, Clone)]
pub(super) struct Rewrite {
    /// Whether the following rules are tried after this one has applied.
    pub continues: bool,
    from: Matcher,
    to: String,
    answer: AnswerRule,
}

#[derive(Debug, Clone)]
enum Matcher {
    Exact(String),
    Prefix(String),
    Suffix(String),
    Substring(String),
    Regex(Regex),
}

#[derive(Debug, Clone)]
enum AnswerRule {
    /// Records keep the new name.
    None,
    /// Records get the name that the client asked for.
    Auto,
    Name(Regex, String),
}

impl Rewrite {
    /// Parses `rewrite [stop|continue] name [TYPE] FROM TO [answer auto|answer name FROM TO]`. A block continues the
    /// line.
    pub fn parse(line: &Line) -> Result<Rewrite, String> {
        let more = line.block.iter().flat_map(|line| [&line.name].into_iter().chain(&line.arguments));
        let words: Vec<&str> = line.arguments.iter().chain(more).map(String::as_str).collect();
        let continues = words.first() == Some(&"continue");
        let words = &words[usize::from(matches!(words.first(), Some(&("stop" | "continue"))))..];
        let (kind, from, to, rest) = match *words {
            ["name", from, to] => ("exact", from, to, &[][..]),
            ["name", kind, from, to, ref rest @ ..] => (kind, from, to, rest),
            [] => return Err("no rule type specified for rewrite".to_owned()),
            ["name", ..] => return Err("too few arguments for a name rule".to_owned()),
            ["class" | "cname" | "edns0" | "rcode" | "ttl" | "type", ..] => return Err(line.unsupported()),
            [other, ..] => return Err(format!("invalid rule type {other:?}")),
        };
        let (from, to) = match kind {
            "exact" => (Matcher::Exact(absolute(from)), absolute(to)),
            "suffix" => (Matcher::Suffix(absolute(from)), absolute(to)),
            "prefix" => (Matcher::Prefix(from.to_owned()), to.to_owned()),
            "substring" => (Matcher::Substring(from.to_owned()), to.to_owned()),
            "regex" => (Matcher::Regex(regex(from)?), absolute(to)),
            _ => {
                let kinds = "exact, prefix, suffix, substring, and regex";
                return Err(format!("name rule supports only {kinds} name matching, received: {kind}"));
            }
        };
        let answer = match *rest {
            [] if kind != "exact" => AnswerRule::None,
            [] | ["answer", "auto"] => AnswerRule::Auto,
            ["answer", "name", from, to] => AnswerRule::Name(regex(from)?, absolute(to)),
            _ => return Err(line.unsupported()),
        };
        Ok(Rewrite { continues, from, to, answer })
    }

    /// Returns the new name of a question, or `None` if the rule does not apply.
    pub fn apply(&self, name: &str) -> Option<String> {
        let (name, to) = (absolute(name), &self.to);
        let new = match &self.from {
            Matcher::Exact(from) => (name == *from).then(|| to.clone())?,
            Matcher::Prefix(from) => format!("{to}{}", name.strip_prefix(from.as_str())?),
            Matcher::Suffix(from) => format!("{}{to}", name.strip_suffix(from.as_str())?),
            Matcher::Substring(from) => {
                name.contains(from.as_str()).then(|| name.replace(from.as_str(), to))?
            }
            Matcher::Regex(from) => expand(from, &name, to)?,
        };
        Some(new.trim_end_matches('.').to_owned())
    }

    /// Changes the name of a record back. The rule has changed the question from `asked` to `new`.
    pub fn revert(&self, name: &mut String, asked: &str, new: &str) {
        match &self.answer {
            AnswerRule::Auto if name == new => asked.clone_into(name),
            AnswerRule::Name(from, to) => {
                if let Some(old) = expand(from, &absolute(name), to) {
                    old.trim_end_matches('.').clone_into(name);
                }
            }
            AnswerRule::Auto | AnswerRule::None => {}
        }
    }
}

fn absolute(name: &str) -> String {
    format!("{}.", name.trim_end_matches('.').to_ascii_lowercase())
}

fn regex(pattern: &str) -> Result<Regex, String> {
    labkit_go_regex::compile(pattern).map_err(|_| format!("invalid regex matching pattern: {pattern}"))
}

/// Replaces `{1}`, `{2}` and so on in a template by the groups that match in the name.
fn expand(pattern: &Regex, name: &str, template: &str) -> Option<String> {
    let mut text = template.to_owned();
    for (number, group) in pattern.captures(name)?.iter().enumerate() {
        text = text.replace(&format!("{{{number}}}"), group.map_or("", |group| group.as_str()));
    }
    Some(text)
}
