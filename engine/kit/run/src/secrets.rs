//! Keeps the values of variants out of the results of checks. A student has to find them in the cluster, unless a title
//! states them.
//!
//! A check masks each value where it reads it, before it builds a sentence. labkit's own words are never masked: in
//! `*** key is missing`, a reader would recognize the variant `a`. [`Secrets::in_words`] replaces the mask before a
//! student reads it.

use std::collections::BTreeMap;

use labkit_notation::template::{Piece, expressions, pieces, plain_text};
use labkit_text::{Text, text};
use serde_json::Value;

pub const MASK: &str = "***";

/// The secret variants that a check uses.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Secrets {
    /// Each value with the adjacent characters of its template, such as `web-7` for `web-${n}`, and its masked form.
    words: Vec<(String, String)>,
}

impl Secrets {
    /// Finds the variants in a check as it is written in lab.yaml. `titles` are those that the student sees with it.
    pub fn of(check: &Value, titles: &[&Value], values: &BTreeMap<String, Value>) -> Secrets {
        let (mut public, mut used) = (Vec::new(), Vec::new());
        titles.iter().for_each(|title| expressions(title, "", &mut public));
        expressions(check, "", &mut used);
        // An answer's check hides the correct answer itself. Hints and sentences are meant to be read.
        used.retain(|(pointer, _)| !["/answer", "/hint"].iter().any(|field| pointer.starts_with(field)));
        used.retain(|(pointer, _)| !pointer.contains("/says/"));
        let secret = |name: &str| values.get(name).filter(|_| public.iter().all(|(_, shown)| shown != name));
        let texts = used.iter().filter_map(|(pointer, _)| check.pointer(pointer)?.as_str());
        Secrets { words: texts.flat_map(|text| words(&pieces(text).unwrap_or_default(), secret)).collect() }
    }

    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Masks a text from the check, such as a name, a selector or a key.
    pub fn written(&self, text: &str) -> String {
        self.words.iter().fold(text.to_owned(), |text, (word, masked)| replace_word(&text, word, masked))
    }

    /// Masks the numbers in a generated title, which reach it as numbers and not as texts.
    pub fn without_numbers(&self, title: &str) -> String {
        let numbers =
            self.words.iter().filter(|(word, _)| word.starts_with(|letter: char| letter.is_ascii_digit()));
        numbers.fold(title.to_owned(), |title, (word, masked)| replace_word(&title, word, masked))
    }

    /// Masks a text from the cluster, such as a value or a log. A number by itself stays, because masking it would show
    /// that it equals the variant. In `app=17` and `/orders/17`, it is a part of a name.
    pub fn found(&self, text: &str) -> String {
        self.words.iter().fold(text.to_owned(), |text, (word, masked)| {
            let signs: &[&str] = if word.parse::<i64>().is_ok() { &["=", "/"] } else { &[""] };
            signs.iter().fold(text, |text, sign| {
                replace_word(&text, &format!("{sign}{word}"), &format!("{sign}{masked}"))
            })
        })
    }

    /// Masks the strings and the keys of a value from the cluster.
    pub(crate) fn found_in(&self, value: &Value) -> Value {
        match value {
            Value::String(text) => self.found(text).into(),
            Value::Array(items) => items.iter().map(|item| self.found_in(item)).collect(),
            Value::Object(fields) => {
                fields.iter().map(|(name, field)| (self.found(name), self.found_in(field))).collect()
            }
            other => other.clone(),
        }
    }

    /// Replaces the masks in a text with words: `web-<your value>`.
    pub fn in_words(&self, masked: Text) -> Text {
        if self.words.is_empty() || !masked.en.contains(MASK) {
            return masked;
        }
        let words = text!("<your value>");
        Text::from_fn(masked.languages().chain(words.languages()), |language| {
            masked.for_language(language).replace(MASK, words.for_language(language))
        })
    }
}

/// Returns the words of a text that contain a secret, each with its masked form.
fn words<'a>(pieces: &[Piece], secret: impl Fn(&str) -> Option<&'a Value>) -> Vec<(String, String)> {
    let ends_word = |letter: char| !letter.is_ascii_alphanumeric() && !"-_".contains(letter);
    let plain = |index: Option<usize>| match index.and_then(|index| pieces.get(index)) {
        Some(Piece::Plain(text)) => text.as_str(),
        _ => "",
    };
    let word = |(index, piece): (usize, &Piece)| {
        let Piece::Expression(name) = piece else { return None };
        let value = plain_text(secret(name)?);
        let before = plain(index.checked_sub(1)).rsplit(ends_word).next()?;
        let after = plain(Some(index + 1)).split(ends_word).next()?;
        Some((format!("{before}{value}{after}"), format!("{before}{MASK}{after}")))
    };
    pieces.iter().enumerate().filter_map(word).collect()
}

/// Replaces `word` wherever it is not part of a longer word or number.
pub fn replace_word(text: &str, word: &str, replacement: &str) -> String {
    let is_inner = |letter: char| letter.is_ascii_alphanumeric();
    let (mut replaced, mut end) = (String::new(), 0);
    for (start, _) in text.match_indices(word).filter(|_| !word.is_empty()) {
        let continues_before = word.starts_with(is_inner) && text[..start].ends_with(is_inner);
        let continues_after = word.ends_with(is_inner) && text[start + word.len()..].starts_with(is_inner);
        if !continues_before && !continues_after {
            replaced.extend([&text[end..start], replacement]);
            end = start + word.len();
        }
    }
    replaced + &text[end..]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_number_is_masked_unless_it_was_found_by_itself() {
        let check = json!({"etcd": {"keys": [{"key": "/orders/${order}"}]}});
        let secrets = Secrets::of(&check, &[], &BTreeMap::from([("order".to_owned(), json!(17))]));
        assert_eq!(
            secrets.written("17 /orders/17 ports[port=17] 170"),
            "*** /orders/*** ports[port=***] 170"
        );
        assert_eq!(secrets.found("17 /orders/17 app=17 /orders/170"), "17 /orders/*** app=*** /orders/170");
    }

    #[test]
    fn only_whole_words_are_replaced() {
        assert_eq!(replace_word("1 /v1/web-1 12 1", "1", "N"), "N /v1/web-N 12 N");
        assert_eq!(replace_word("a-7-b", "7-", "N-"), "a-N-b");
        assert_eq!(replace_word("a b", "", "N"), "a b");
    }
}
