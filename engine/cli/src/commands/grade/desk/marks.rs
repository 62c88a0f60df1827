//! Marks by hand in a terminal: prints the rubrics of a submission, and parses the commands that change them.

use labkit_gradebook::{RubricItem, WHOLE_SUBMISSION, parse_points, signed};
use labkit_grader::desk::{Action, ItemView, MarkEdit, Reach, RubricView};
use labkit_screen::{Screen, Style};
use labkit_submissions::printable::readable;
use labkit_text::{Text, text};

pub(super) const VERBS: [&str; 6] = ["m", "g", "e", "x", "=", "k"];

pub(super) fn help() -> Text {
    text!(
        "m -1 TEXT: give a new rubric item · m a: give item a, or take it back · g: like m, for everybody with the same differences · e a -2 TEXT: change an item for all · x a: delete it · = 3 COMMENT: points and a comment of its own. For a question, write its id first: m why -1 TEXT"
    )
}

/// Prints the rubrics, unless there is nothing to see in them. `group` is the number of students with the same differences.
pub(super) fn show(screen: &Screen, rubrics: &[RubricView<'_>], group: usize) {
    for view in rubrics {
        let mark = view.mark;
        if mark.is_of_submission()
            && view.items.is_empty()
            && mark.marking().is_empty()
            && view.replaced.is_none()
        {
            continue;
        }
        let title = screen.paint(Style::Bold, &view.title);
        let id = if mark.is_of_submission() { String::new() } else { format!(" ({})", mark.question) };
        screen.print("");
        screen.print(format!("{title}{id}  {}", view.score()).trim_end());
        for line in view.answer.iter().flat_map(|answer| answer.lines()) {
            screen.print_indented("  > ", readable(line.as_ref()));
        }
        for ItemView { label, item, is_applied, count, .. } in &view.items {
            let state = if *is_applied { "[x]" } else { "[ ]" };
            let count = screen.paint(Style::Dim, format!("×{count}"));
            screen.print(format!("  {label:>2} {state} {} {}  {count}", signed(item.points), item.text));
        }
        if mark.points.is_some() || !mark.comment.is_empty() {
            let points = mark.points.map(|points| points.to_string()).unwrap_or_default();
            screen.print(format!("   = {points} {}", mark.comment).trim_end());
        }
        if let Some(replaced) = &view.replaced {
            screen.print_indented("  ", replaced);
            screen.print_indented("  ", text!("k: keep that mark · = 0: drop it"));
        }
    }
    if group > 1 && rubrics.iter().any(|view| !view.items.is_empty()) {
        screen.print_prose(text!("Submissions with the same differences: {group}"));
    }
}

/// Reads an answer that begins with one of the [`VERBS`].
pub(super) fn parse(verb: &str, rest: &str, rubrics: &[RubricView<'_>]) -> Result<Action, Text> {
    let reach = if verb == "g" { Reach::Group } else { Reach::Student };
    let (first, after_first) = split_word(rest);
    let mut items = rubrics.iter().flat_map(|view| view.items.iter().map(move |item| (view, item)));
    if let Some((view, shown)) = items.find(|(_, item)| item.label.eq_ignore_ascii_case(first))
        && let Some(edit) = edit_of_item(verb, shown, after_first, reach)
    {
        return Ok(Action::Mark { question: view.mark.question.clone(), edit, reach });
    }
    let is_question = rubrics.iter().any(|view| !view.mark.is_of_submission() && view.mark.question == first);
    let (question, rest) = if is_question { (first, after_first) } else { (WHOLE_SUBMISSION, rest) };
    let (points, words) = split_word(rest);
    let edit = match (verb, parse_points(points)) {
        ("m" | "g", Some(points)) => MarkEdit::Add { text: words.to_owned(), points },
        ("=", Some(points)) => MarkEdit::Enter { points: Some(points), comment: words.to_owned() },
        ("=", None) => MarkEdit::Enter { points: None, comment: rest.trim().to_owned() },
        ("k", _) => MarkEdit::KeepEarlier,
        _ => return Err(help()),
    };
    Ok(Action::Mark { question: question.to_owned(), edit, reach })
}

fn edit_of_item(verb: &str, shown: &ItemView, rest: &str, reach: Reach) -> Option<MarkEdit> {
    let name = shown.item.name.clone();
    let is_applied = if reach == Reach::Group { shown.is_applied_to_group } else { shown.is_applied };
    match (verb, rest) {
        ("m" | "g", "") if is_applied => Some(MarkEdit::TakeBack(name)),
        ("m" | "g", "") => Some(MarkEdit::Apply(name)),
        ("x", "") => Some(MarkEdit::Delete(name)),
        ("e", _) => {
            let (points, words) = split_word(rest);
            let text = if words.is_empty() { shown.item.text.as_str() } else { words };
            Some(MarkEdit::Change(RubricItem { name, text: text.to_owned(), points: parse_points(points)? }))
        }
        _ => None,
    }
}

/// Returns the first word, and what follows it.
pub(super) fn split_word(line: &str) -> (&str, &str) {
    let line = line.trim();
    line.split_once(char::is_whitespace).map_or((line, ""), |(word, rest)| (word, rest.trim_start()))
}
