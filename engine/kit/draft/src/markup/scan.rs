//! Finds the markup that a Markdown parser does not know: actions after code, `<details>` without blank lines, and
//! Katacoda's `<pre class="file">`.

use std::collections::VecDeque;
use std::sync::LazyLock;

use labkit_notation::shell_words::shell_quoted;
use regex::{Captures, Regex};

use super::code::{Action, Code, with_input};
use super::pattern;

/// Matches the opening fence of a code block. The groups are its prefix, the fence, the language, and the rest.
static FENCE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^([ \t>]*)(`{3,}|~{3,})\s*([\w+-]*)([^`]*)$"));
static TRAILING_MARKER: LazyLock<Regex> = LazyLock::new(|| pattern(r"\s*\{\{([^{}]*)\}\}\s*$"));
static PRE: LazyLock<Regex> = LazyLock::new(|| pattern(r"^\s*<pre(\s[^>]*)?>"));
static FILE_NAME: LazyLock<Regex> = LazyLock::new(|| pattern(r#"data-filename="([^"]+)""#));

/// Matches a code span with its marker, if it has one.
static SPAN: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"(?<code>```(?<triple>.+?)```|``(?<double>.+?)``|`(?<single>[^`]+)`)(?:\{\{(?<marker>[^{}]*)\}\})?",
    )
});

/// Matches the start of a comment, or a tag of `<details>`. Code spans match too, so that they hide their tags.
static TAG: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"`[^`]*`|(<!--|(?i-u:</?details|<summary)(?:\s[^>]*)?>)"));

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Part {
    Line(String),
    Code(Code),
    Comment(String),
    DetailsStart { summary: String },
    DetailsEnd,
}

#[derive(Default)]
struct Scanner {
    lines: VecDeque<(usize, String)>,
    /// The numbers of the last line that was taken, and of the line with which the current part begins.
    number: usize,
    start: usize,
    parts: Vec<(usize, Part)>,
    /// The commands in the sentences of the current paragraph. They follow it as blocks, which a reader can click.
    inline_commands: Vec<Code>,
    /// The indentation of each open `<details>`, which its content loses.
    indents: Vec<usize>,
}

/// Splits numbered lines into lines of text, code blocks, comments, and the starts and ends of collapsed sections. Each part
/// has the number of its first line.
pub(crate) fn parts(lines: impl IntoIterator<Item = (usize, String)>) -> Vec<(usize, Part)> {
    let mut scanner = Scanner { lines: lines.into_iter().collect(), ..Scanner::default() };
    while let Some(line) = scanner.next_line() {
        scanner.start = scanner.number;
        scanner.scan(&line);
    }
    scanner.end_paragraph();
    scanner.parts
}

impl Scanner {
    fn next_line(&mut self) -> Option<String> {
        let (number, line) = self.lines.pop_front()?;
        self.number = number;
        let indent = line.len() - line.trim_start_matches(' ').len();
        Some(line[indent.min(self.indents.iter().sum())..].to_owned())
    }

    fn scan(&mut self, line: &str) {
        if let Some(fence) = FENCE.captures(line) {
            let code = self.fenced_code(&fence[1], &fence[2], &fence[3]);
            self.push_block(Part::Code(Code { attributes: fence[4].to_owned(), ..code }));
        } else if let Some(tag) = PRE.find(line) {
            let text = self.text_until(&line[tag.end()..], "</pre>");
            self.push_block(Part::Code(preformatted(tag.as_str(), &text)));
        } else if let Some(tag) = TAG.captures_iter(line).find_map(|found| found.get(1)) {
            self.tag(&line[..tag.start()], &tag.as_str().to_ascii_lowercase(), &line[tag.end()..]);
        } else {
            self.prose(line);
        }
    }

    /// Handles a comment or a tag of `<details>`. `before` and `after` are the rest of its line.
    fn tag(&mut self, before: &str, tag: &str, after: &str) {
        if !before.trim().is_empty() {
            self.prose(before);
        }
        if tag == "<!--" {
            let text = self.text_until(after, "-->");
            self.parts.push((self.start, Part::Comment(text)));
        } else if tag.starts_with("<summary") {
            let text = self.text_until(after, "</summary>");
            let is_blank = |part: &Part| matches!(part, Part::Line(line) if line.trim().is_empty());
            match self.parts.iter_mut().map(|(_, part)| part).rfind(|part| !is_blank(part)) {
                Some(Part::DetailsStart { summary }) => *summary = text,
                _ => self.prose(&text),
            }
        } else if tag.starts_with("</") {
            self.indents.pop();
            self.push_block(Part::DetailsEnd);
            self.put_back(after);
        } else {
            self.indents.push(before.len() - before.trim_start_matches(' ').len());
            self.push_block(Part::DetailsStart { summary: "Details".to_owned() });
            self.put_back(after);
        }
    }

    /// Makes the rest of a line the next line to scan.
    fn put_back(&mut self, rest: &str) {
        if !rest.trim().is_empty() {
            self.lines.push_front((self.number, rest.trim_start().to_owned()));
        }
    }

    /// Takes the text up to `end`, or else up to the end of the page. `first` is the rest of the current line.
    fn text_until(&mut self, first: &str, end: &str) -> String {
        let mut text = String::new();
        let mut next = Some(first.to_owned());
        while let Some(line) = next {
            if let Some(index) = line.to_ascii_lowercase().find(end) {
                self.put_back(&line[index + end.len()..]);
                return text + &line[..index];
            }
            text += &format!("{line}\n");
            next = self.next_line();
        }
        text
    }

    /// Reads a code block after its opening fence.
    ///
    /// With an action, the closing fence may also follow the last line of code.
    fn fenced_code(&mut self, prefix: &str, fence: &str, language: &str) -> Code {
        let mut code =
            Code { prefix: prefix.to_owned(), language: language.to_lowercase(), ..Code::default() };
        while let Some(line) = self.next_line() {
            let shared = line.bytes().zip(prefix.bytes()).take_while(|(one, other)| one == other).count();
            let line = &line[shared..];
            let marker = TRAILING_MARKER.captures(line);
            let unmarked = &line[..marker.as_ref().map_or(line.len(), |marker| marker.get_match().start())];
            let last = unmarked.trim_end().trim_end_matches(&fence[..1]);
            let has_fence = unmarked.trim_end().ends_with(fence);
            if !has_fence || (marker.is_none() && !last.trim().is_empty()) {
                code.text += &format!("{line}\n");
                continue;
            }
            if !last.trim().is_empty() {
                code.text += &format!("{last}\n");
            }
            code.action = marker.and_then(|marker| Action::parse(&marker[1])).unwrap_or_default();
            break;
        }
        code
    }

    /// Adds a line of text without the markers of its code spans. A command that is the whole line becomes a block.
    fn prose(&mut self, line: &str) {
        if line.trim().is_empty() {
            self.end_paragraph();
        }
        let mut commands = Vec::new();
        for span in SPAN.captures_iter(line) {
            let Some(action) = action_of(&span).filter(|action| action.executes()) else { continue };
            let text = ["triple", "double", "single"].into_iter().find_map(|group| span.name(group));
            let text = format!("{}\n", text.map_or("", |text| text.as_str()).trim());
            let code = Code { text, action, ..Code::default() };
            if span[0].len() == line.trim().len() {
                let prefix = line[..line.len() - line.trim_start().len()].to_owned();
                return self.push_block(Part::Code(Code { prefix, ..code }));
            }
            commands.push(code);
        }
        let unmarked = SPAN.replace_all(line, |span: &Captures<'_>| {
            if action_of(span).is_some() { span["code"].to_owned() } else { span[0].to_owned() }
        });
        self.parts.push((self.start, Part::Line(unmarked.into_owned())));
        self.inline_commands.extend(commands);
    }

    fn push_block(&mut self, part: Part) {
        self.end_paragraph();
        self.parts.push((self.start, part));
    }

    fn end_paragraph(&mut self) {
        self.parts.extend(self.inline_commands.drain(..).map(|code| (self.start, Part::Code(code))));
    }
}

/// Returns the action in the marker of a match of [`SPAN`], such as `{{exec}}`.
fn action_of(span: &Captures<'_>) -> Option<Action> {
    Action::parse(span.name("marker")?.as_str())
}

/// Converts the content of a `<pre>`. A block that Katacoda's editor writes into a file becomes a command that does so.
fn preformatted(tag: &str, html: &str) -> Code {
    let text = html.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&amp;", "&");
    let text = format!("{}\n", text.trim_matches('\n'));
    let operators = [(r#"data-target="replace""#, ">"), (r#"data-target="append""#, ">>")];
    let operator = operators.into_iter().find(|(attribute, _)| tag.contains(attribute));
    let Some((file, (_, operator))) = FILE_NAME.captures(tag).zip(operator) else {
        return Code { text, ..Code::default() };
    };
    let text = with_input(&format!("cat {operator} {}", shell_quoted(&file[1])), &text);
    Code { text, action: Action::Execute, ..Code::default() }
}
