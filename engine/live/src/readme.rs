//! Formats a part of a lab's page as plain text, for a terminal.

use labkit_lab::page::{Block, Directive, Kind, Page, Reader, by_task, up_to_next_section, without_title};
use labkit_lab::{Language, text};

/// Returns the text of a task or, without an id, the introduction. Unless `commands` is set, a notice replaces each
/// folded block.
pub fn part(readme: &str, task: Option<&str>, language: Language, commands: bool) -> String {
    let blocks = Page::parse(readme).blocks_for(Reader::Terminal { commands });
    let Some((_, blocks)) = by_task(without_title(&blocks)).find(|(id, _)| *id == task) else {
        return String::new();
    };
    let notice = text!("(To see the commands, run `labkit task --commands`.)");
    plain(up_to_next_section(blocks), (!commands).then(|| notice.for_language(language)))
}

/// Joins each paragraph into one line, indents code, keeps lists, and leaves out directives.
fn plain(blocks: &[Block<'_>], notice: Option<&str>) -> String {
    let (mut lines, mut joins): (Vec<String>, _) = (Vec::new(), false);
    for block in blocks {
        let line = block.source.trim_end().replace("**", "");
        match (&block.kind, lines.last_mut()) {
            (Kind::Prose | Kind::Quote, Some(last)) if joins && !starts_item(&line) => {
                last.extend([" ", line.trim_start()])
            }
            (Kind::Prose | Kind::Quote | Kind::Heading { .. }, _) => lines.push(line),
            (Kind::Code { code, .. }, _) => lines.extend(code.lines().map(|line| format!("    {line}"))),
            (Kind::Table(rows), _) => lines.extend(rows[1..].iter().map(|row| list_item(row, &rows[0]))),
            (Kind::Directive(Directive::Fold), _) => lines.extend(notice.map(str::to_owned)),
            (_, Some(last)) if !last.is_empty() => lines.push(String::new()),
            _ => {}
        }
        joins = matches!(block.kind, Kind::Prose | Kind::Quote);
    }
    lines.join("\n").trim_end_matches('\n').to_owned()
}

/// Whether a line keeps its own line in the terminal.
fn starts_item(line: &str) -> bool {
    let is_numbered =
        line.split_once(". ").is_some_and(|(number, _)| number.trim_start().parse::<u8>().is_ok());
    is_numbered || line.starts_with("    ") || line.trim_start().starts_with(['|', '-', '*', '#', '>'])
}

/// Turns a table row into a list item, which names the columns if there are more than two.
fn list_item(row: &[&str], header: &[&str]) -> String {
    let named = header.iter().zip(row).skip(1).filter(|(_, cell)| !cell.is_empty());
    let item = match row {
        [first, _, _, ..] => {
            named.fold(format!("- {first}"), |item, (name, cell)| format!("{item}\n  - {name}: {cell}"))
        }
        _ => format!("- {}", row.join(": ")),
    };
    item.replace("**", "").replace("\\|", "|")
}

#[cfg(test)]
mod tests {
    use super::*;

    const README: &str = "# A title\n\nFirst line,\nsecond line.\n\n{{objectives}}\n\n| answer | what |\n|---|---|\n\
        | `a` | **all** |\n\n{{task one}}\n\nDo this:\n\n```\nkubectl get pods\n```\n\n{{hints one}}\n\n{{task two}}\n\nThen that.\n\n## What happened\n\nx\n";

    fn introduction(readme: &str) -> String {
        part(readme, None, Language::En, false)
    }

    fn task(readme: &str, id: &str) -> String {
        part(readme, Some(id), Language::En, false)
    }

    #[test]
    fn code_does_not_end_a_task() {
        for fence in ["```", "~~~", "````"] {
            let readme =
                format!("{{{{ task  a }}}}\n{fence}\n## x\n{{{{task b}}}}\n{fence}\nEnd.\n\nNext\n--\nx");
            for readme in [readme.replace('\n', "\r\n"), readme] {
                assert_eq!(task(&readme, "a"), "    ## x\n    {{task b}}\nEnd.");
            }
        }
    }

    #[test]
    fn introduction_and_tasks_are_extracted_as_plain_text() {
        assert_eq!(introduction(README), "First line, second line.\n\n- `a`: all");
        assert_eq!(task(README, "one"), "Do this:\n\n    kubectl get pods");
        assert_eq!(task(README, "two"), "Then that.");
        assert_eq!(task(README, "three"), "");
        assert_eq!(
            introduction("| Pod | CPU | Node |\n|-|-|-|\n| a | 1 | b |"),
            "- a\n  - CPU: 1\n  - Node: b"
        );
        assert_eq!(introduction("1. a\n   b\n   - c\n"), "1. a b\n   - c");
    }
}
