//! Finds links and images in Markdown text. Links inside code are ignored.

use std::ops::Range;
use std::sync::LazyLock;

use regex::{Captures, Regex};

/// Matches `[text](target)`, `![text](target)`, `[name]: target` (but not a footnote), `<img src="target">` and `<a
/// href="target">`.
static LINK: LazyLock<Regex> = LazyLock::new(|| {
    let inline = r#"\]\(\s*(?:<([^>]*)>|([^)\s>]*))(?:\s+"[^"]*")?\s*\)"#;
    let reference = r"^ {0,3}\[[^\]^][^\]]*\]:\s*<?([^\s>]+)>?";
    let html = r#"<(?:img|a)\s[^>]*?(?:src|href)\s*=\s*["']([^"']*)["']"#;
    Regex::new(&format!("{inline}|{reference}|{html}")).expect("the pattern is valid")
});

static CODE_SPAN: LazyLock<Regex> = LazyLock::new(|| Regex::new("`[^`]*`").expect("the pattern is valid"));

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    /// Byte range of the target in the text.
    pub span: Range<usize>,
    /// The target as written: `../kill-the-leader/README.md#survive`.
    pub target: String,
}

impl Link {
    /// Path of the linked file, relative to the folder of the text. `None` for a URL, an absolute path or a place on
    /// the same page.
    pub fn file(&self) -> Option<String> {
        let file = self.target.split(['#', '?']).next().unwrap_or_default();
        let is_elsewhere = file.is_empty() || file.contains(':') || file.starts_with('/');
        (!is_elsewhere).then(|| decoded(file))
    }

    /// The part after the path: `#survive`.
    pub fn fragment(&self) -> &str {
        self.target.find(['#', '?']).map_or("", |at| &self.target[at..])
    }
}

/// Returns the links of a Markdown text, in order.
pub fn links(text: &str) -> Vec<Link> {
    let mut found = Vec::new();
    for (start, line) in prose_lines(text).filter(|(_, line)| line.contains([']', '<'])) {
        let line = CODE_SPAN.replace_all(line, |span: &Captures<'_>| " ".repeat(span[0].len()));
        for link in LINK.captures_iter(&line) {
            let target =
                (1..link.len()).find_map(|group| link.get(group)).expect("each alternative has a group");
            let span = start + target.start()..start + target.end();
            found.push(Link { span, target: target.as_str().to_owned() });
        }
    }
    found
}

/// Resolves a relative path against a folder. Returns `None` if the result is outside the root.
pub fn within(folder: &str, path: &str) -> Option<String> {
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()?),
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// Lines outside code blocks, with their byte offsets.
pub(crate) fn prose_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let (mut offset, mut fenced) = (0, false);
    text.split_inclusive('\n').filter_map(move |line| {
        let start = offset;
        offset += line.len();
        let is_fence = line.trim_start().starts_with("```");
        fenced ^= is_fence;
        (!fenced && !is_fence).then_some((start, line))
    })
}

/// Decodes percent-encoding: editors write `그림 1.png` as `%EA%B7%B8%EB%A6%BC%201.png`.
fn decoded(path: &str) -> String {
    let mut bytes = Vec::with_capacity(path.len());
    let mut rest = path.as_bytes();
    while let Some((&first, after)) = rest.split_first() {
        let code = after.get(..2).and_then(|code| std::str::from_utf8(code).ok());
        let byte = code.filter(|_| first == b'%').and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(byte.unwrap_or(first));
        rest = if byte.is_some() { &after[2..] } else { after };
    }
    String::from_utf8(bytes).unwrap_or_else(|_| path.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, files: &[&str]) {
        let found: Vec<String> = links(text).iter().filter_map(Link::file).collect();
        assert_eq!(found, files, "{text}");
    }

    #[test]
    fn all_link_formats_are_found() {
        check("see [this](a.yaml) and ![that](pics/b.png \"B\")", &["a.yaml", "pics/b.png"]);
        check("![](<my picture.png>)", &["my picture.png"]);
        check("[data]: data.csv\n[^1]: a.note", &["data.csv"]);
        check("<img alt=\"x\" src='c.svg' width=20> <a href=\"d.json\">d</a>", &["c.svg", "d.json"]);
        check("![](%EA%B7%B8%EB%A6%BC%201.png) [](100%.txt)", &["그림 1.png", "100%.txt"]);
    }

    #[test]
    fn urls_and_links_in_code_are_ignored() {
        check("[a](https://a.example/x) [b](#b) [c](/c) [d]()", &[]);
        check("`[a](a.yaml)`\n```\n[b](b.yaml)\n```\n", &[]);
    }

    #[test]
    fn fragments_are_separated_from_the_file() {
        let text = "[x](../other/README.md#two)";
        let link = links(text).remove(0);
        assert_eq!((&text[link.span.clone()], link.fragment()), ("../other/README.md#two", "#two"));
        assert_eq!(within("session-1/mine", &link.file().unwrap()).unwrap(), "session-1/other/README.md");
        assert_eq!(within("mine", "../../x"), None);
    }
}
