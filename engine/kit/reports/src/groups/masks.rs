//! Removes from a finding what differs between students who have made the same mistake: their names for objects, and their
//! variants.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_notation::objects::built_in_kind;
use regex::{Captures, Regex};

/// A shorter number, such as 2, is more often a count than a variant.
const DIGITS_MIN: usize = 3;

/// `pvc/data`, and `website.example.com/shop`.
static OBJECT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?<before>^|[\s(])(?<kind>[a-z][a-z0-9.]*)/[a-z0-9$][a-zA-Z0-9.:${}-]*").expect("a constant")
});

/// The namespace, the container and the selector in the name of an object.
static FLAG: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r" -[ncl] [^\s,]+(,[^\s,]+)*").expect("a constant"));

/// A container, a volume or a port in a path. The name of a variable is in upper case, and is not the student's choice.
static ITEM: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"\[name=[a-z0-9${}-]+\]").expect("a constant"));

/// The Service that a connection leads to, with its namespace.
static HOST: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"→ [a-z][a-z0-9-]*\.[a-z0-9-]+:").expect("a constant"));

/// A path to a name or to labels.
static CHOSEN_FIELD: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^\..*([nN]ame|namespace)$|\.(labels|matchLabels|selector)\b").expect("a constant")
});

/// Replaces the values of a student's variants with their names.
pub(super) fn without_variants(text: &str, variants: &BTreeMap<String, String>) -> String {
    let mut masked = text.to_owned();
    for (name, value) in variants {
        let is_count = value.len() < DIGITS_MIN && value.bytes().all(|byte| byte.is_ascii_digit());
        if !is_count {
            masked = with_word_replaced(&masked, value, &format!("${{{name}}}"));
        }
    }
    masked
}

fn with_word_replaced(text: &str, word: &str, replacement: &str) -> String {
    let mut replaced = String::new();
    let mut copied = 0;
    for (start, _) in text.match_indices(word) {
        let end = start + word.len();
        let continues_before = text[..start].ends_with(|letter: char| letter.is_ascii_alphanumeric());
        // A unit may follow a number.
        let continues_after = if word.ends_with(|letter: char| letter.is_ascii_digit()) {
            text[end..].starts_with(|letter: char| letter.is_ascii_digit())
        } else {
            text[end..].starts_with(|letter: char| letter.is_ascii_alphanumeric())
        };
        if !continues_before && !continues_after {
            replaced.extend([&text[copied..start], replacement]);
            copied = end;
        }
    }
    replaced + &text[copied..]
}

/// Turns `pod/web-7d4b9 -n shop` into `pod/…`, and `.containers[name=web].image` into `.containers[…].image`.
pub(super) fn without_names(text: &str) -> String {
    let masked = OBJECT.replace_all(text, |object: &Captures<'_>| {
        let kind = &object["kind"];
        // A custom kind looks like a part of a path. It counts only at the start of a text that names a namespace.
        let is_custom_kind = object["before"].is_empty() && text.contains(" -n ");
        let is_kind = built_in_kind(kind).is_some() || is_custom_kind;
        if is_kind { format!("{}{kind}/…", &object["before"]) } else { object[0].to_owned() }
    });
    let masked = FLAG.replace_all(&masked, "");
    let masked = HOST.replace_all(&masked, "→ …:");
    ITEM.replace_all(&masked, "[…]").into_owned()
}

/// Whether the value at a path is a name or a label, which a student can choose.
pub(super) fn is_chosen_field(path: &str) -> bool {
    CHOSEN_FIELD.is_match(path)
}
