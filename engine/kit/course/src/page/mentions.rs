//! `{{lab 2.4}}` and `{{session 2}}`, which stand for these numbers within a text. The book links them, and a course that
//! takes over a built-in page renumbers them.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;

use labkit_text::{Language, Message, Text};
use pulldown_cmark::{Event, Parser, Tag};
use regex::Regex;

static MENTION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\{\{ *(?:lab|session) +([^ {}]+) *\}\}").expect("the pattern is valid"));

/// The Korean particles that depend on the sound before them, as a catalogue writes them.
const PARTICLES: [([&str; 2], &str); 5] = [
    (["과", "와"], "과(와)"),
    (["을", "를"], "을(를)"),
    (["은", "는"], "은(는)"),
    (["이", "가"], "이(가)"),
    (["으로", "로"], "(으)로"),
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mention<'a> {
    /// The bytes of the directive.
    pub span: Range<usize>,
    /// `2.4` for a lab, or `2` for a session.
    pub number: &'a str,
}

/// What a lab or a session is called in another course.
pub(crate) enum Renamed {
    Number(String),
    Title(String),
}

pub(crate) fn is_number(word: &str) -> bool {
    word.split('.').all(|part| part.parse::<u32>().is_ok())
}

/// Returns the mentions outside of code, in order.
pub fn mentions(text: &str) -> Vec<Mention<'_>> {
    let mut mentions = Vec::new();
    for found in MENTION.captures_iter(text) {
        let (_, [number]) = found.extract();
        if is_number(number) {
            mentions.push(Mention { span: found.get_match().range(), number });
        }
    }
    if !mentions.is_empty() {
        for (event, span) in Parser::new(text).into_offset_iter() {
            if matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_))) {
                mentions.retain(|mention| !span.contains(&mention.span.start));
            }
        }
    }
    mentions
}

/// Replaces each mention by its number.
pub fn without_mentions(text: &str) -> String {
    let mut plain = text.to_owned();
    for mention in mentions(text).into_iter().rev() {
        plain.replace_range(mention.span, mention.number);
    }
    plain
}

/// Replaces the mentions for which `rename` has a result, and adapts a Korean particle after each.
pub(crate) fn renumber(text: &str, rename: impl Fn(&str) -> Option<Renamed>) -> String {
    let mut renumbered = text.to_owned();
    for Mention { span, number } in mentions(text).into_iter().rev() {
        let Some(renamed) = rename(number) else { continue };
        let (Renamed::Number(name) | Renamed::Title(name)) = &renamed;
        if let Some((length, forms)) = particle(&text[span.end..]) {
            renumbered.replace_range(span.end..span.end + length, &particle_after(name, forms));
        }
        match renamed {
            Renamed::Number(new) => renumbered.replace_range(span.clone(), &text[span].replace(number, &new)),
            Renamed::Title(title) => renumbered.replace_range(span, &title),
        }
    }
    renumbered
}

/// Returns the length of the particle that a text begins with, and its two forms.
fn particle(text: &str) -> Option<(usize, &'static str)> {
    let ends_a_word = |form: &&str| {
        text.strip_prefix(*form).is_some_and(|rest| !rest.starts_with(|letter| matches!(letter, '가'..='힣')))
    };
    PARTICLES.into_iter().find_map(|(forms, both)| Some((forms.into_iter().find(ends_a_word)?.len(), both)))
}

fn particle_after(name: &str, forms: &str) -> String {
    let template = format!("{{name}}{forms}");
    let phrase = Message::new(&template).format(1, &[("name", Cow::Owned(Text::plain(name)))]);
    phrase.for_language(Language::Ko).replacen(name, "", 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(page: &str, expected: &str) {
        let rename = |number: &str| match number {
            "2.4" => Some(Renamed::Number("1.1".to_owned())),
            "2.6" => Some(Renamed::Number("2.4".to_owned())),
            "2.5" | "2" => Some(Renamed::Title("“쿼럼”".to_owned())),
            _ => None,
        };
        assert_eq!(without_mentions(&renumber(page, rename)), expected);
    }

    #[test]
    fn only_mentions_change() {
        check("Labs {{lab 2.6}} and {{lab 2.4}} take 2.4 s", "Labs 2.4 and 1.1 take 2.4 s");
        check("Session {{session 2}}, lab {{lab 9.9}}, lab 2.4", "Session “쿼럼”, lab 9.9, lab 2.4");
        check("`{{lab 2.4}}`", "`{{lab 2.4}}`");
    }

    #[test]
    fn korean_particles_follow_the_new_name() {
        check("{{lab 2.4}}와 {{lab 2.5}}를, {{lab 2.6}}이 {{lab 2.4}}에서", "1.1과 “쿼럼”을, 2.4가 1.1에서");
    }
}
