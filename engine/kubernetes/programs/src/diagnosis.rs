//! Turns a program's errors into messages with the student's own line, and recognizes the usual slips of people who
//! know Python or Go.

use std::sync::LazyLock;

use labkit_text::{Text, text};
use regex::Regex;
use serde::Deserialize;

use crate::limits;

/// The name of the program's source in stack traces.
pub(crate) const FILE: &str = "program.js";

/// Maximum number of characters of a source line in a message.
const EXCERPT_LENGTH_MAX: usize = 120;

const WARNINGS_MAX: usize = 5;

/// An exception.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Thrown {
    /// Such as `TypeError: not a function`.
    pub text: String,
    pub stack: String,
    /// The request that has failed, such as `create Secret shop`.
    pub request: Option<String>,
}

/// Returns the error with its line, and on further lines that line of the source and advice.
pub(crate) fn explain(error: &Thrown, source: &str) -> Text {
    if let Some(limit) = limits::of_error(&error.text) {
        return at_line(limit, error, source);
    }
    let message = Text::plain(printable(&error.text));
    if let Some(request) = &error.request
        && let Some(place) = place(error, source)
    {
        let request = text!("The request was: {request}", request = printable(request));
        return Text::joined([&text!("{place}: {message}"), &request], "\n");
    }
    let advice = advice(&error.text, lines(error, source).next().map_or("", |(_, line)| line));
    Text::joined([at_line(message, error, source)].iter().chain(&advice), "\n")
}

/// Adds the place at which a program was interrupted. The engine knows only the last line that has called something.
pub(crate) fn near_line(limit: Text, error: &Thrown, source: &str) -> Text {
    match lines(error, source).next() {
        Some((number, _)) => text!("near line {number}: {limit}"),
        None => limit,
    }
}

fn at_line(message: Text, error: &Thrown, source: &str) -> Text {
    match place(error, source).zip(lines(error, source).next()) {
        Some((place, line)) => with_excerpt(&place, &message, line),
        None => message,
    }
}

fn with_excerpt(place: &Text, message: &Text, (number, line): (usize, &str)) -> Text {
    let line: String = line.trim().chars().take(EXCERPT_LENGTH_MAX).collect();
    let excerpt = Text::plain(format!("  {number} | {}", printable(&line)));
    Text::joined([&text!("{place}: {message}"), &excerpt], "\n")
}

fn place(error: &Thrown, source: &str) -> Option<Text> {
    let mut numbers = lines(error, source).map(|(number, _)| number);
    let number = numbers.next()?;
    Some(match numbers.find(|caller| *caller != number) {
        Some(caller) => text!("line {number}, called from line {caller}"),
        None => text!("line {number}"),
    })
}

/// Returns the lines of the source in the stack trace with their numbers, innermost first.
fn lines<'a>(error: &Thrown, source: &'a str) -> impl Iterator<Item = (usize, &'a str)> {
    error.stack.split(FILE).skip(1).filter_map(|place| {
        let number: usize =
            place.strip_prefix(':')?.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()?;
        // A missing bracket is noticed after the last line.
        (1..).zip(source.trim_end().lines()).take(number).last()
    })
}

fn advice(error: &str, line: &str) -> Option<Text> {
    const NAMES: [(&str, &str); 11] = [
        ("None", "null"),
        ("nil", "null"),
        ("True", "true"),
        ("False", "false"),
        ("len", "list.length"),
        ("print", "console.log(...)"),
        ("fmt", "console.log(...)"),
        ("str", "String(...)"),
        ("append", "list.push(item)"),
        ("setTimeout", "await sleep(seconds)"),
        ("Buffer", "btoa(text)"),
    ];
    const METHODS: [(&str, &str); 6] = [
        (".append(", "list.push(item)"),
        (".remove(", "list.filter(...)"),
        (".contains(", "list.includes(item)"),
        (".items(", "Object.entries(object)"),
        (".startswith(", "text.startsWith(...)"),
        (".endswith(", "text.endsWith(...)"),
    ];
    let name = NAMES.iter().find(|(name, _)| error == format!("ReferenceError: {name} is not defined"));
    let method = METHODS.iter().find(|(name, _)| error.ends_with("not a function") && line.contains(name));
    let is_constant = error
        .split('\'')
        .nth(1)
        .is_some_and(|name| !line.contains(&format!(".{name}")) && !line.contains(['[', '(']));
    let has = |parts: &[&str]| parts.iter().any(|part| error.contains(part));
    Some(if let Some((_, spelling)) = name.or(method) {
        text!("In JavaScript, write {spelling}.")
    } else if has(&["is not awaited"]) {
        text!(
            "Every function of api returns a promise. Write await before the call, and (await ...) before a field."
        )
    } else if has(&["has returned before"]) {
        text!(
            "Write await before each call of an async function. forEach does not wait for its function, so use \
             for (const item of list)."
        )
    } else if has(&["is read-only", "is not extensible", "could not delete property"]) && !is_constant {
        text!("Objects from the cache are read-only. Change a copy: const copy = structuredClone(object).")
    } else if has(&["of undefined", "to undefined"]) {
        text!("The API server leaves out empty fields. Read them with ?. and ??, as in a.b?.c ?? 0.")
    } else if has(&["of null"]) {
        text!("api.get returns null if the object does not exist, for example after its deletion.")
    } else if error.starts_with("SyntaxError") && error.ends_with(": ''") {
        text!("The file ends too early. Look for a bracket that is not closed.")
    } else if error.starts_with("SyntaxError") && line.trim_start().starts_with("import ") {
        text!("A program is one file, and imports nothing.")
    } else if error.starts_with("SyntaxError") && line.contains("await ") {
        text!("Only a function that is declared with async can use await.")
    } else {
        return None;
    })
}

/// Finds mistakes that cause no error, and so cannot be noticed while the program runs.
pub(crate) fn warnings(source: &str) -> Vec<Text> {
    const OBJECTS: &str = "spec|data|labels|annotations|metadata|template|selector|matchLabels";
    const LISTS: &str = "finalizers|containers|ownerReferences|conditions|taints|tolerations";
    // The source is searched because the engine has no hook for `==`, and a parser would be larger than the engine.
    static COMPARISON: LazyLock<Regex> = LazyLock::new(|| {
        let field = format!(r"\.({OBJECTS}|{LISTS})");
        let end = r"\s*($|[^\w?.\[])";
        // A condition's `status` is a text, so a variable counts only beside the status of an object.
        let with_status =
            format!(r"\bstatus\s*[!=]==?\s*\w+\??\.status{end}|\w\.status\s*[!=]==?\s*status{end}");
        let pattern = format!(r"[!=]==?\s*[\[{{]|{field}\s*[!=]==?\s*[\w?.]+{field}{end}|{with_status}");
        Regex::new(&pattern).expect("the pattern is valid")
    });
    static MEMBERSHIP: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(&format!(r"\sin\s+\(?[\w?.]+\.({LISTS})\s*($|[^\w?.\[]|\?\?)"))
            .expect("the pattern is valid")
    });
    static FROM_THE_END: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"[\w)\]]\[-\d+\]").expect("the pattern is valid"));
    static COPY: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"(\w+) = structuredClone\((\w+)\)").expect("the pattern is valid"));
    let copies = Vec::from_iter(COPY.captures_iter(source).take(100).map(|found| found.extract::<2>().1));
    let compares_copy = |code: &str| {
        let words = Vec::from_iter(code.split([' ', '(', ')', ';']).filter(|word| !word.is_empty()));
        words.windows(3).any(|words| {
            ["==", "===", "!=", "!=="].contains(&words[1])
                && (copies.contains(&[words[0], words[2]]) || copies.contains(&[words[2], words[0]]))
        })
    };
    let declarations = source.split("async function ").skip(1);
    let asynchronous =
        Vec::from_iter(declarations.filter_map(|rest| Some(rest.split_once('(')?.0)).take(100));
    let is_tested = |code: &str, name: &str| {
        ["if (", "while (", "!"].iter().any(|word| code.contains(&format!("{word}{name}(")))
    };
    let of_line = |(number, line): (usize, &str)| {
        let code = line.split("//").next().filter(|code| !code.trim_start().starts_with(['*', '/']))?;
        let message = if COMPARISON.is_match(code) || compares_copy(code) {
            text!("== and != compare the identity of objects and lists, not their content. Use equal(a, b).")
        } else if MEMBERSHIP.is_match(code) {
            text!(
                "With a list, `in` refers to its indexes. Use list.includes(item), or for (const item of list)."
            )
        } else if FROM_THE_END.is_match(code) {
            text!("A negative index gives undefined. For the last item, use list.at(-1).")
        } else {
            let name = asynchronous.iter().find(|name| is_tested(code, name))?;
            text!(
                "{name} is async, so it returns a promise, which always counts as true. Write await before the call."
            )
        };
        Some(with_excerpt(&text!("line {number}"), &message, (number, line)))
    };
    (1..).zip(source.lines()).filter_map(of_line).take(WARNINGS_MAX).collect()
}

/// A program is a script, but people write `export` out of habit.
pub(crate) fn without_exports(source: &str) -> String {
    let line = |line| {
        ["export default ", "export "].iter().find_map(|word| str::strip_prefix(line, word)).unwrap_or(line)
    };
    Vec::from_iter(source.lines().map(line)).join("\n").replace('\0', " ")
}

/// The message for a value of the wrong type, such as a number for a name.
pub(crate) fn bad_argument(error: &serde_json::Error) -> String {
    error.to_string().split(" at line ").next().unwrap_or_default().to_owned()
}

/// Shortens a program's text, and removes the characters that would control a terminal.
pub(crate) fn printable(text: &str) -> String {
    const LENGTH_MAX: usize = 2000;
    let shown = |letter: char| if letter.is_control() && letter != '\n' { ' ' } else { letter };
    let rest = text.chars().nth(LENGTH_MAX).map(|_| '…');
    text.chars().take(LENGTH_MAX).map(shown).chain(rest).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistakes_that_cause_no_error_get_a_warning() {
        let wrong =
            ["a.spec == b.spec", "if (a.data !== b?.data) {", "x === []", "if (F in a.metadata.finalizers)"];
        let right = [
            "a.spec.replicas !== b.spec.replicas",
            "a.data === undefined",
            "'app' in pod.metadata.labels",
            "a.labels[key] === b.labels[key]",
            "// a.spec == b.spec",
        ];
        assert_eq!(wrong.map(|line| warnings(line).len()), [1; 4]);
        assert_eq!(
            warnings("async function a() {}\nif (!a()) b[-1];\nif (a()) {}\nif (!(await a())) c = [-1];")
                .len(),
            2
        );
        let of_copies = ["if (copy != site) {", "if (site.status !== status) {", "status === site?.status"];
        let with_copy = |line| format!("const copy = structuredClone(site);\n{line}");
        assert_eq!(of_copies.map(|line| warnings(&with_copy(line)).len()), [1; 3]);
        assert_eq!(right.map(|line| warnings(line).len()), [0; 5]);
    }
}
