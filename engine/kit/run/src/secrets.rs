//! Masks what a finding must not reveal.
//!
//! These are the variants (values that differ between students) that the lab's page does not print, and the parts of a
//! finding that a check declares with `hide`.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::{Piece, expressions, pieces, plain_text};
use labkit_reports::finding::{Datum, Fact, Finding, LabelKind};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::state::Run;

pub const MASK: &str = "***";

/// The secret variants that a check uses.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Secrets {
    words: Vec<SecretWord>,
    /// The words that the student has written. Masking one where it is found would confirm that it is the right one.
    known: Vec<String>,
}

/// The value of a variant with the adjacent characters of its template.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SecretWord {
    /// Such as `web-7` for `web-${n}`.
    plain: String,
    /// Such as `web-***`.
    masked: String,
}

impl Secrets {
    /// Finds the templates of secret variants in a check as it is written in lab.yaml. `values` has their values.
    pub fn of(check: &Value, values: &BTreeMap<String, Value>) -> Secrets {
        let mut used = Vec::new();
        expressions(check, "", &mut used);
        used.retain(|(pointer, _)| may_hold_secret(pointer));
        let texts = used.iter().filter_map(|(pointer, _)| check.pointer(pointer)?.as_str());
        let mut words = Vec::new();
        for text in texts {
            // A text with an unclosed `${` is never filled in, so it holds no variant.
            words.extend(secret_words(&pieces(text).unwrap_or_default(), values));
        }
        // A finding shows the data of a Secret decoded.
        for (_, name) in used.iter().filter(|(_, name)| name.starts_with("base64(")) {
            if let Some(value) = values.get(name)
                && let Ok(bytes) = BASE64_STANDARD.decode(plain_text(value))
            {
                let plain = String::from_utf8_lossy(&bytes).into_owned();
                words.push(SecretWord { plain, masked: MASK.to_owned() });
            }
        }
        Secrets { words, known: Vec::new() }
    }

    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Returns the secret words that occur in the student's steps, or in fields that the student has written.
    pub fn written_by_student(&self, run: &Run) -> Vec<String> {
        if self.is_empty() {
            return Vec::new();
        }
        let mut texts: Vec<String> =
            run.student_steps().into_iter().map(|step| step.report.command).collect();
        for change in run.student_changes() {
            texts.push(ObjectRef::of(&change.object).to_string());
            texts.extend(change.fields().into_iter().map(|field| format!("{} {}", field.path, field.value)));
        }
        let words = self.words.iter().map(|word| &word.plain);
        words.filter(|word| texts.iter().any(|text| has_word(text, word))).cloned().collect()
    }

    /// Returns these secrets, except that [`Secrets::mask_cluster_text`] does not mask the given words.
    pub fn with_known_words(&self, words: &[String]) -> Secrets {
        Secrets { words: self.words.clone(), known: [&self.known, words].concat() }
    }

    /// Masks a text from the check, such as a name, a selector or a key.
    pub fn mask_check_text(&self, text: &str) -> String {
        self.words.iter().fold(text.to_owned(), |text, word| replace_word(&text, &word.plain, &word.masked))
    }

    /// Masks a text from the cluster, such as a value or a log. A number by itself stays, because masking it would show
    /// that it equals the variant. In `app=17` and `/orders/17`, it is a part of a name.
    pub fn mask_cluster_text(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for SecretWord { plain, masked } in &self.words {
            if self.known.contains(plain) {
                continue;
            }
            let prefixes: &[&str] = if plain.parse::<i64>().is_ok() { &["=", "/"] } else { &[""] };
            for prefix in prefixes {
                text = replace_word(&text, &format!("{prefix}{plain}"), &format!("{prefix}{masked}"));
            }
        }
        text
    }

    /// Masks names, values and sentences. A wanted value with a secret is hidden, and a command with one is left out.
    pub fn hide_in(&self, finding: &mut Finding) {
        if self.is_empty() {
            return;
        }
        for subject in &mut finding.subjects {
            subject.name = subject.name.map(|name| self.mask_check_text(name));
        }
        for fact in finding.facts_mut() {
            self.hide_in_fact(fact);
        }
        // The author's own sentence may state a variant, so it is set aside while the others are masked.
        let authors_sentence = finding.says.take();
        for sentence in finding.sentences_mut() {
            *sentence = sentence.map(|text| self.mask_cluster_text(text));
        }
        finding.says = authors_sentence;
        finding.command.take_if(|command| self.occur_in(command));
    }

    fn hide_in_fact(&self, fact: &mut Fact) {
        fact.label = fact.label.map(|label| self.mask_check_text(label));
        match &mut fact.found {
            Datum::Raw(value) => *value = self.mask_cluster_value(value),
            Datum::Words(words) => *words = words.map(|words| self.mask_cluster_text(words)),
            _ => {}
        }
        let wants_secret = match &fact.wanted {
            Some(Datum::Raw(value)) => self.occur_in(&plain_text(value)),
            Some(other) => self.occur_in(&other.text().en),
            None => false,
        };
        if wants_secret {
            fact.wanted = Some(Datum::Hidden);
        }
    }

    /// Whether a text contains a secret word.
    fn occur_in(&self, text: &str) -> bool {
        self.mask_check_text(text) != text
    }

    /// Masks the strings and the keys of a value from the cluster.
    fn mask_cluster_value(&self, value: &Value) -> Value {
        match value {
            Value::String(text) => self.mask_cluster_text(text).into(),
            Value::Array(items) => items.iter().map(|item| self.mask_cluster_value(item)).collect(),
            Value::Object(fields) => fields
                .iter()
                .map(|(name, field)| (self.mask_cluster_text(name), self.mask_cluster_value(field)))
                .collect(),
            other => other.clone(),
        }
    }
}

/// The part of a finding that a check keeps to itself. The later one hides more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Hide {
    /// The wanted values, and the names of missing objects and fields. The student sees what the cluster has.
    Wanted,
    /// All objects and values. The student sees only the title, `says` and their own work.
    Facts,
}

impl Hide {
    pub fn apply(self, finding: &mut Finding) {
        finding.command = None;
        finding.stuck = None;
        match self {
            Hide::Wanted => hide_wanted(finding),
            Hide::Facts => {
                let says = finding.says.take();
                let says = says.unwrap_or_else(|| text!("What is still wrong is for you to find."));
                *finding = Finding {
                    says: Some(says),
                    work: std::mem::take(&mut finding.work),
                    ..Finding::default()
                };
            }
        }
    }
}

/// Whether the variants in a field of a check are secret. An answer's check hides the correct answer itself, and hints
/// and sentences are meant to be read.
fn may_hold_secret(pointer: &str) -> bool {
    !pointer.starts_with("/answer") && !pointer.starts_with("/hint") && !pointer.contains("/says/")
}

/// Implements [`Hide::Wanted`].
fn hide_wanted(finding: &mut Finding) {
    for subject in &mut finding.subjects {
        if subject.is_missing() {
            // What resembles a missing object would give its name away.
            subject.facts.truncate(1);
            if subject.facts[0].wanted.is_some() {
                subject.name = Text::plain(subject.object.take().map_or_else(|| MASK.to_owned(), kind_only));
            }
        }
        for fact in subject.facts.iter_mut().filter(|fact| fact.wanted.is_some()) {
            if !fact.is_wanted_evident {
                fact.wanted = Some(Datum::Hidden);
            }
            match fact.label_kind {
                LabelKind::Goal => fact.label = Text::plain(MASK),
                LabelKind::Field if fact.found == Datum::Nothing => fact.label = Text::plain(MASK),
                LabelKind::Field | LabelKind::Words => {}
            }
        }
    }
}

/// `configmap/settings -n shop` becomes `configmap/***`.
fn kind_only(object: ObjectRef) -> String {
    ObjectRef { kind: object.kind, name: Some(MASK.to_owned()), ..ObjectRef::default() }.to_string()
}

/// Returns the words of a text that contain one of the secret `values`.
fn secret_words(pieces: &[Piece], values: &BTreeMap<String, Value>) -> Vec<SecretWord> {
    let ends_word = |letter: char| !letter.is_ascii_alphanumeric() && !"-_".contains(letter);
    let plain = |index: Option<usize>| match index.and_then(|index| pieces.get(index)) {
        Some(Piece::Plain(text)) => text.as_str(),
        _ => "",
    };
    let mut words = Vec::new();
    for (index, piece) in pieces.iter().enumerate() {
        let Piece::Expression(name) = piece else { continue };
        let Some(value) = values.get(name).map(plain_text) else { continue };
        let before = plain(index.checked_sub(1)).rsplit(ends_word).next().unwrap_or("");
        let after = plain(Some(index + 1)).split(ends_word).next().unwrap_or("");
        words.push(SecretWord {
            plain: format!("{before}{value}{after}"),
            masked: format!("{before}{MASK}{after}"),
        });
    }
    words
}

/// Whether a text has `word`, other than as a part of a longer word or number.
pub fn has_word(text: &str, word: &str) -> bool {
    replace_word(text, word, "") != text
}

/// Replaces `word` wherever it is not part of a longer word or number.
pub fn replace_word(text: &str, word: &str, replacement: &str) -> String {
    if word.is_empty() {
        return text.to_owned();
    }
    let is_inner = |letter: char| letter.is_ascii_alphanumeric();
    let mut replaced = String::new();
    let mut end = 0;
    for (start, _) in text.match_indices(word) {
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
    use labkit_reports::finding::Fact;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_number_is_masked_unless_it_was_found_by_itself() {
        let check = json!({"etcd": {"keys": [{"key": "/orders/${order}"}]}});
        let secrets = Secrets::of(&check, &BTreeMap::from([("order".to_owned(), json!(17))]));
        assert_eq!(
            secrets.mask_check_text("17 /orders/17 ports[port=17] 170"),
            "*** /orders/*** ports[port=***] 170"
        );
        assert_eq!(
            secrets.mask_cluster_text("17 /orders/17 app=17 /orders/170"),
            "17 /orders/*** app=*** /orders/170"
        );
    }

    #[test]
    fn a_wanted_secret_is_hidden_also_if_it_is_decoded() {
        let check = json!({"has": {"of": "secret/db-${n}", "fields": {"data": {"word": "${base64(word)}"}}}});
        let values =
            [("n", json!(7)), ("base64(word)", json!("dGVh"))].map(|(name, value)| (name.to_owned(), value));
        let facts =
            vec![Fact::new(".data.word", "tea\n").wanting("tea"), Fact::new(".type", "a").wanting("b")];
        let mut finding = Finding::about("secret/db-7", facts).with_command("kubectl get secret db-7".into());
        Secrets::of(&check, &values.into()).hide_in(&mut finding);
        assert_eq!(
            (finding.summary().en.as_str(), finding.command),
            (
                r#"secret/db-***: .data.word: "***\n" (wanted (for you to find)), .type: "a" (wanted "b")"#,
                None
            )
        );
    }

    #[test]
    fn only_whole_words_are_replaced() {
        assert_eq!(replace_word("1 /v1/web-1 12 1", "1", "N"), "N /v1/web-N 12 N");
        assert_eq!(replace_word("a-7-b", "7-", "N-"), "a-N-b");
        assert_eq!(replace_word("a b", "", "N"), "a b");
    }
}
