//! Keeps the values of variants out of the results of checks. A student has to find them in the cluster, unless a title
//! states them.

use std::collections::BTreeMap;

use serde_json::Value;

use super::replace_word;
use crate::run::verbs::CheckResult;
use crate::syntax::template::{Piece, expressions, pieces, plain_text};
use crate::text::Text;

const MASK: &str = "***";

/// The secret variants that a check uses.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Secrets {
    /// Each value with the adjacent characters of its template, such as `web-7` for `web-${n}`, and its masked form.
    words: Vec<(String, String)>,
}

impl Secrets {
    /// Finds the variants in a check as it is written in lab.yaml. `titles` are those that the student sees with it.
    pub(crate) fn of(check: &Value, titles: &[&Value], values: &BTreeMap<String, Value>) -> Secrets {
        let (mut public, mut used) = (Vec::new(), Vec::new());
        titles.iter().for_each(|title| expressions(title, "", &mut public));
        expressions(check, "", &mut used);
        // An answer's check hides the correct answer itself. A hint is meant to be read.
        used.retain(|(pointer, _)| !["/answer", "/hint"].iter().any(|field| pointer.starts_with(field)));
        let secret = |name: &str| values.get(name).filter(|_| public.iter().all(|(_, shown)| shown != name));
        let texts = used.iter().filter_map(|(pointer, _)| check.pointer(pointer)?.as_str());
        Secrets { words: texts.flat_map(|text| words(&pieces(text).unwrap_or_default(), secret)).collect() }
    }

    /// Removes the expected value and the evidence of a result, and masks the variants in the rest.
    pub(crate) fn hide(&self, result: CheckResult) -> CheckResult {
        if self.words.is_empty() {
            return result;
        }
        let mask_word = |text: String, (word, masked): &(String, String)| match word.parse::<i64>() {
            // A number by itself is a value that was found, and masking it would show that it equals the variant. The
            // numbers in `ports[port=8080]`, `app=17` and `/orders/17` come from the check.
            Ok(_) => ["=", "/"].iter().fold(text, |text, sign| {
                replace_word(&text, &format!("{sign}{word}"), &format!("{sign}{masked}"))
            }),
            Err(_) => replace_word(&text, word, masked),
        };
        let mask = |text: &str| self.words.iter().fold(text.to_owned(), mask_word);
        CheckResult {
            expected: Text::new(
                "not shown, because it differs for each student",
                "학생마다 다른 값이라 보여 주지 않습니다",
            ),
            actual: Text { en: mask(&result.actual.en), ko: mask(&result.actual.ko) },
            error: result.error.as_deref().map(mask),
            evidence: Default::default(),
            ..result
        }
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_number_is_masked_as_the_key_of_a_list_item() {
        let check = json!({"resource": {"object": {"ports": [{"port": "${port}"}]}}});
        let secrets = Secrets::of(&check, &[], &BTreeMap::from([("port".to_owned(), json!(8080))]));
        let found = CheckResult::one(false, "", "ports[port=8080]: absent (port: 80); targetPort: 8080");
        assert_eq!(secrets.hide(found).actual.en, "ports[port=***]: absent (port: 80); targetPort: 8080");
    }

    #[test]
    fn a_number_is_masked_in_a_selector() {
        let check = json!({"count": {"of": {"labelSelector": "app=${app}"}}});
        let secrets = Secrets::of(&check, &[], &BTreeMap::from([("app".to_owned(), json!(17))]));
        let found = CheckResult::one(false, "", "Pod with app=17: 17");
        assert_eq!(secrets.hide(found).actual.en, "Pod with app=***: 17");
    }

    #[test]
    fn a_number_is_masked_in_an_etcd_key() {
        let check = json!({"etcd": {"keys": [{"key": "/orders/${order}"}]}});
        let secrets = Secrets::of(&check, &[], &BTreeMap::from([("order".to_owned(), json!(17))]));
        let found = CheckResult::one(false, "", "key /orders/17 = 17; key /orders/170 = 1");
        assert_eq!(secrets.hide(found).actual.en, "key /orders/*** = 17; key /orders/170 = 1");
    }
}
