//! Regular expressions in Go's syntax: `matches`, `find` and `findAll`. Counterpart: `regex.go` in Kubernetes' library.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use regex::{Regex, RegexBuilder};

use crate::failure::Failure;
use crate::value::Value;

/// Maximum memory of a compiled regular expression, in bytes.
const COMPILED_BYTES_MAX: usize = 1 << 20;
pub(crate) const CACHED_MAX: usize = 128;

type Compiled = Result<Arc<Regex>, String>;

/// Recently used patterns. The result and the cost of an evaluation do not depend on them.
static CACHE: Mutex<BTreeMap<Arc<str>, Compiled>> = Mutex::new(BTreeMap::new());

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let [Value::String(text), Value::String(pattern), rest @ ..] = arguments else {
        return Err(Failure::NotInLibrary);
    };
    let legal = || compiled(pattern).map_err(|why| format!("Illegal regex: {why}"));
    let find_all = |count: i64| -> Result<Value, Failure> {
        let (pattern, count) = (legal()?, usize::try_from(count).unwrap_or(usize::MAX));
        Ok(Value::list(pattern.find_iter(text).take(count).map(|found| found.as_str().into()).collect()))
    };
    match (name, rest) {
        ("matches", []) => Ok(Value::Bool(compiled(pattern)?.is_match(text))),
        ("find", []) => Ok(legal()?.find(text).map_or("", |found| found.as_str()).into()),
        ("findAll", []) => find_all(-1),
        ("findAll", [Value::Int(count)]) => find_all(*count),
        _ => Err(Failure::NotInLibrary),
    }
}

/// Whether a pattern has Go's syntax.
pub(crate) fn is_valid(pattern: &str) -> bool {
    // Without room for the automaton, only the syntax is checked.
    !matches!(RegexBuilder::new(&translate(pattern)).size_limit(0).build(), Err(regex::Error::Syntax(_)))
}

fn compiled(pattern: &Arc<str>) -> Compiled {
    if let Some(compiled) = CACHE.lock().get(pattern) {
        return compiled.clone();
    }
    let built = RegexBuilder::new(&translate(pattern)).size_limit(COMPILED_BYTES_MAX).build();
    let compiled =
        built.map(Arc::new).map_err(|error| format!("error parsing regexp: {}: `{pattern}`", reason(&error)));
    let mut cache = CACHE.lock();
    if cache.len() == CACHED_MAX {
        cache.clear();
    }
    cache.insert(pattern.clone(), compiled.clone());
    compiled
}

/// Returns Go's words for an error.
fn reason(error: &regex::Error) -> &'static str {
    let regex::Error::Syntax(message) = error else { return "expression too large" };
    let message = message.lines().last().unwrap_or_default();
    let reasons = [
        ("unclosed group", "missing closing )"),
        ("unopened group", "unexpected )"),
        ("unclosed character class", "missing closing ]"),
        ("character class range", "invalid character class range"),
        ("repetition operator missing", "missing argument to repetition operator"),
        ("repetition", "invalid repeat count"),
        ("escape", "invalid escape sequence"),
        ("backreference", "invalid escape sequence"),
    ];
    let found = reasons.into_iter().find(|(ours, _)| message.contains(ours));
    found.map_or("invalid or unsupported Perl syntax", |(_, reason)| reason)
}

/// Rewrites what the `regex` crate reads differently. In Go, `\d`, `\s`, `\w` and `\b` know only ASCII, classes have no
/// operators, and a brace that starts no repetition is literal.
fn translate(pattern: &str) -> String {
    let (mut result, mut rest, mut is_in_class) = (String::new(), pattern, false);
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        let up_to = |end: &str| rest.find(end).map_or(rest.len(), |at| at + end.len());
        let (length, replacement): (usize, Option<String>) = match (first, after.chars().next()) {
            ('\\', Some('Q')) => {
                let quoted = &rest[2..up_to("\\E")];
                (quoted.len() + 2, Some(regex::escape(quoted.strip_suffix("\\E").unwrap_or(quoted))))
            }
            ('\\', Some('p' | 'P' | 'x')) if after[1..].starts_with('{') => (up_to("}"), None),
            ('\\', Some(second)) => (1 + second.len_utf8(), ascii_escape(second).map(str::to_owned)),
            ('[', Some(':')) if is_in_class && rest.bytes().take(11).skip(2).any(|byte| byte == b':') => {
                (up_to(":]"), None)
            }
            ('[' | '&' | '~', _) if is_in_class => (1, Some(format!("\\{first}"))),
            ('[', _) => {
                is_in_class = true;
                let start = if after.starts_with('^') { 2 } else { 1 };
                (start + usize::from(rest[start..].starts_with(']')), None)
            }
            (']', _) => {
                is_in_class = false;
                (1, None)
            }
            ('{', _) if !is_repetition(after) => (1, Some("\\{".to_owned())),
            _ => (first.len_utf8(), None),
        };
        result += replacement.as_deref().unwrap_or(&rest[..length]);
        rest = &rest[length..];
    }
    result
}

fn is_repetition(after_brace: &str) -> bool {
    let end =
        after_brace.trim_start_matches(|character: char| character.is_ascii_digit() || character == ',');
    after_brace.starts_with(|character: char| character.is_ascii_digit()) && end.starts_with('}')
}

fn ascii_escape(letter: char) -> Option<&'static str> {
    Some(match letter {
        'd' => "[0-9]",
        'D' => "[^0-9]",
        's' => r"[\t\n\f\r ]",
        'S' => r"[^\t\n\f\r ]",
        'w' => "[0-9A-Za-z_]",
        'W' => "[^0-9A-Za-z_]",
        'b' => r"(?-u:\b)",
        '<' => "<",
        '>' => ">",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn patterns_find_text() {
        holds("'a1b22'.find('[0-9]+') == '1' && 'a'.find('[0-9]') == '' && matches('ab', '^a')");
        holds("'a1b22'.findAll('[0-9]+') == ['1', '22'] && 'a1b22'.findAll('[0-9]', 2) == ['1', '2']");
        fails("'a'.find('(' + '')", "Illegal regex: error parsing regexp: missing closing ): `(`");
        fails(
            "'a'.matches('((a{500}){500}){500}' + '')",
            "error parsing regexp: expression too large: `((a{500}){500}){500}`",
        );
    }

    #[test]
    fn patterns_have_the_syntax_of_go() {
        holds(r"!'é'.matches(r'\w') && 'a-1'.matches(r'^[\w-]{1,253}$') && 'é'.matches(r'^\p{L}$')");
        holds(r"'{a}'.matches('^{a}$') && '[&'.matches('^[[&&]+$') && 'a]'.matches('^[][:alpha:]]+$')");
        holds(r"'a.'.matches(r'^\Qa.\E$') && !'ab'.matches(r'\Qa.')");
    }
}
