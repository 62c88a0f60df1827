//! Finds the numbers of labs in a text: in "lab 2.2", in "labs 2.2, 2.3 and 2.5", and in a table's column "Lab". Any
//! other number may be a version or a measurement.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;

use labkit_text::{Language, Message, Text};
use pulldown_cmark::{Event, Options, Parser, Tag};
use regex::Regex;

/// Numbers with the words between them. A number can have its minutes in parentheses.
const LIST: &str =
    r"\d+\.\d+(?:(?:\s*\([^().]*\))?\s*(?:,\s*(?:and|or)|and|or|to|[,·~–-]|와|과|부터|또는|및)\s*\d+\.\d+)*";

/// Matches a list of numbers after the word "lab". In Korean, the word may also come last.
static MENTION: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(&format!(r"(?:\b[Ll]abs?\s+|실습\s*){LIST}|{LIST}\s+실습")).expect("the pattern is valid")
});

/// Matches a list of numbers at the start of a cell.
static CELL: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(&format!(r"^\s*{LIST}")).expect("the pattern is valid"));

/// Matches a number with all its parts, so that 2.4.1 is not taken for 2.4.
static NUMBER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\d+(?:\.\d+)+").expect("the pattern is valid"));

static SESSION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(?:\b[Ss]ession|세션)\s+([0-9]+)").expect("the pattern is valid"));

/// The words between the ends of a range.
const RANGE_WORDS: [&str; 5] = ["to", "~", "–", "-", "부터"];

/// The Korean particles that depend on the sound before them, as a catalogue writes them.
const PARTICLES: [([&str; 2], &str); 5] = [
    (["과", "와"], "과(와)"),
    (["을", "를"], "을(를)"),
    (["은", "는"], "은(는)"),
    (["이", "가"], "이(가)"),
    (["으로", "로"], "(으)로"),
];

/// Returns the position of each number that stands for a lab, in order.
pub fn lab_numbers(page: &str) -> Vec<Range<usize>> {
    let lists = Vec::from_iter(MENTION.find_iter(page).map(|list| list.range()).chain(in_tables(page)));
    let numbers = NUMBER.find_iter(page).map(|number| number.range());
    numbers.filter(|number| lists.iter().any(|list| list.contains(&number.start))).collect()
}

/// Replaces the numbers of labs, such as `2.4`, and of sessions, such as `2`. A range becomes a list, because its labs
/// may no longer be neighbours.
pub(crate) fn renumber(page: &str, new: impl Fn(&str) -> Option<String>) -> String {
    let mut numbers = lab_numbers(page);
    numbers.extend(SESSION.captures_iter(page).filter_map(|found| Some(found.get(1)?.range())));
    numbers.sort_by_key(|number| number.start);
    numbers.dedup_by_key(|number| number.start);
    let (mut text, mut end, mut previous) = (String::new(), 0, "");
    for span in numbers {
        let (gap, number) = (&page[end..span.start], &page[span.clone()]);
        let Some(name) = new(number) else { continue };
        end = span.end;
        if !previous.is_empty() && RANGE_WORDS.contains(&gap.trim()) {
            text.extend(between(previous, number).iter().filter_map(|one| Some(format!(", {}", new(one)?))));
            text.push_str(", ");
            end += if page[end..].starts_with("까지") { "까지".len() } else { 0 };
        } else {
            text.push_str(gap);
        }
        let (length, particle) = particle(&page[end..]).unwrap_or_default();
        let (template, name) = (format!("{{name}}{particle}"), Cow::Owned(Text::plain(name)));
        text.push_str(Message::new(&template).format(1, &[("name", name)]).for_language(Language::Ko));
        (end, previous) = (end + length, number);
    }
    text + &page[end..]
}

/// Lists the numbers inside a range: 2.7 and 2.8 for 2.6 to 2.9.
fn between(first: &str, last: &str) -> Vec<String> {
    let place = |number: &str| number.split_once('.').and_then(|(_, place)| place.parse::<u8>().ok());
    let session = first.split('.').next().unwrap_or_default();
    let places = place(first).unwrap_or(0)..place(last).unwrap_or(0);
    places.skip(1).map(|place| format!("{session}.{place}")).collect()
}

/// Returns the length of the particle that a text begins with, and its two forms.
fn particle(text: &str) -> Option<(usize, &'static str)> {
    let ends_a_word = |form: &&str| {
        text.strip_prefix(*form).is_some_and(|rest| !rest.starts_with(|letter| matches!(letter, '가'..='힣')))
    };
    PARTICLES.into_iter().find_map(|(forms, both)| Some((forms.into_iter().find(ends_a_word)?.len(), both)))
}

/// Finds the lists of numbers in the columns of labs.
fn in_tables(page: &str) -> Vec<Range<usize>> {
    let (mut lists, mut is_lab_column, mut column) = (Vec::new(), Vec::new(), 0);
    for (event, range) in Parser::new_ext(page, Options::ENABLE_TABLES).into_offset_iter() {
        match event {
            Event::Start(Tag::TableHead) => (is_lab_column, column) = (Vec::new(), 0),
            Event::Start(Tag::TableRow) => column = 0,
            Event::Start(Tag::TableCell) => {
                let cell = &page[range.clone()];
                match is_lab_column.get(column) {
                    None => {
                        let heading = cell.split('(').next().unwrap_or_default().trim().to_lowercase();
                        is_lab_column.push(["lab", "labs", "실습"].contains(&heading.as_str()));
                    }
                    Some(true) => {
                        lists.extend(CELL.find(cell).map(|list| range.start..range.start + list.end()))
                    }
                    Some(false) => {}
                }
                column += 1;
            }
            _ => {}
        }
    }
    lists
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(page: &str, expected: &str) {
        let numbers = [("2.4", "1.1"), ("2.5", "“쿼럼”"), ("2.6", "2.4"), ("2", "“etcd”")];
        let new = |old: &str| numbers.iter().find(|(own, _)| *own == old).map(|(_, new)| (*new).to_owned());
        assert_eq!(renumber(page, new), expected);
    }

    #[test]
    fn only_the_numbers_of_labs_and_sessions_change() {
        check("Labs 2.6 and 2.4 take 2.4 s. Lab 9.9", "Labs 2.4 and 1.1 take 2.4 s. Lab 9.9");
        check("| Lab | s |\n|-|-|\n| 2.4 | 2.4 |\n", "| Lab | s |\n|-|-|\n| 1.1 | 2.4 |\n");
        check("In session 2, 2 labs", "In session “etcd”, 2 labs");
    }

    #[test]
    fn a_range_becomes_a_list() {
        check("labs 2.4 to 2.6.", "labs 1.1, “쿼럼”, 2.4.");
        check("실습 2.4부터 2.6까지는", "실습 1.1, “쿼럼”, 2.4는");
    }

    #[test]
    fn korean_particles_follow_the_new_name() {
        check("실습 2.4와 2.5를, 실습 2.6이 실습 2.4에서", "실습 1.1과 “쿼럼”을, 실습 2.4가 실습 1.1에서");
    }
}
