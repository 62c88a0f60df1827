//! Formats the texts of lab.yaml, such as titles and hints. They are also printed in terminals, so they are plain text
//! with `code` and **bold** words: `<pod-name>` is not a tag, and `.items[*].spec.containers[*]` is not emphasis.

use std::sync::LazyLock;

use handlebars::html_escape;
use regex::{Captures, Regex};

const CODE: &str = "`(?<code>[^`]+)`";

/// Asterisks inside a word or a path, as in `a/**/b/**/c`, do not start bold text.
const BOLD: &str = r"(?<before>^|[\s(])\*\*(?<bold>[^\s*/][^*]*)\*\*";

static INLINE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(&format!(r#"{CODE}|{BOLD}|[<>&"]"#)).expect("the pattern is valid"));

/// Also matches code blocks, the targets of links, and the bullets of lists, which are left as they are.
static MARKDOWN: LazyLock<Regex> = LazyLock::new(|| {
    let kept = r"```(?s:.*?)```|\n(?:\n {4}.*)+|\]\([^\s)]+\)|(?m:^) *\* ";
    Regex::new(&format!(r"{kept}|{CODE}|{BOLD}|(?<special>[<&\\_~*])")).expect("the pattern is valid")
});

/// Converts a line to HTML.
pub(crate) fn to_html(text: &str) -> String {
    let replace = |found: &Captures<'_>| match (found.name("code"), found.name("bold")) {
        (Some(code), _) => format!("<code>{}</code>", html_escape(code.as_str())),
        (_, Some(bold)) => format!("{}<strong>{}</strong>", &found["before"], to_html(bold.as_str())),
        _ => html_escape(&found[0]),
    };
    INLINE.replace_all(text, replace).into_owned()
}

/// Converts a text to Markdown. It may have paragraphs, lists, links and code blocks.
pub(crate) fn to_markdown(text: &str) -> String {
    let replace = |found: &Captures<'_>| match (found.name("special"), found.name("bold")) {
        (Some(special), _) => format!("\\{}", special.as_str()),
        (_, Some(bold)) => format!("{}**{}**", &found["before"], to_markdown(bold.as_str())),
        _ => found[0].to_owned(),
    };
    MARKDOWN.replace_all(text, replace).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_has_only_code_and_bold_text() {
        assert_eq!(
            to_html("see `a<b` and **this** <b> in a/**/b/**/c or ` x"),
            "see <code>a&lt;b</code> and <strong>this</strong> &lt;b&gt; in a/**/b/**/c or ` x"
        );
    }

    #[test]
    fn placeholders_and_paths_are_not_markup() {
        assert_eq!(
            to_markdown(r"logs <pod-name> {.items[*].a[*].b\.c} **<x>** __init__"),
            r"logs \<pod-name> {.items[\*].a[\*].b\\.c} **\<x>** \_\_init\_\_"
        );
        let kept = "`<a>*` [b](c_d.md)\n\n* e\n\n```\n<f>\n```\n\n    <g>";
        assert_eq!(to_markdown(kept), kept);
    }
}
