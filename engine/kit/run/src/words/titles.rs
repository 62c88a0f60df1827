//! Turns a sentence into the title of a check.

use labkit_text::{Language, Text};

/// The words that labkit's English sentences begin with. Any other one is a name, which keeps its case.
const FIRST_WORDS: [&str; 8] = ["a", "all", "an", "connections", "each", "every", "the", "there"];

/// The polite endings of Korean sentences, each with its plain form. The longer ones come first.
const KOREAN_ENDINGS: [(&str, &str); 8] = [
    ("있지 않습니다", "있지 않다"),
    ("않습니다", "않는다"),
    ("받습니다", "받는다"),
    ("아닙니다", "아니다"),
    ("입니다", "이다"),
    ("됩니다", "된다"),
    ("합니다", "한다"),
    ("습니다", "다"),
];

/// In Korean, a polite sentence reports a fact, so a goal takes the plain form.
pub fn as_title(sentence: &Text) -> Text {
    Text::from_fn(sentence.languages(), |language| {
        let sentence = sentence.for_language(language);
        if language == Language::Ko { in_plain_form(sentence) } else { capitalized(sentence) }
    })
}

fn capitalized(sentence: &str) -> String {
    let mut title = sentence.to_owned();
    if sentence.split(' ').next().is_some_and(|word| FIRST_WORDS.contains(&word)) {
        title[..1].make_ascii_uppercase();
    }
    title
}

/// Only the end of a sentence changes, so a quoted value stays as it is.
fn in_plain_form(sentences: &str) -> String {
    let plain = |sentence: &str| {
        let with_ending =
            |(polite, plain): &(&str, &str)| Some(format!("{}{plain}", sentence.strip_suffix(polite)?));
        KOREAN_ENDINGS.iter().find_map(with_ending).unwrap_or_else(|| sentence.to_owned())
    };
    Vec::from_iter(sentences.split(". ").map(plain)).join(". ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_korean_title_has_the_plain_form() {
        assert_eq!(in_plain_form("etcd1이 실행 중입니다. Pod가 없습니다"), "etcd1이 실행 중이다. Pod가 없다");
        assert_eq!(in_plain_form(r#"값은 "감사합니다"입니다"#), r#"값은 "감사합니다"이다"#);
        assert_eq!(in_plain_form("Pod를 실행한다"), "Pod를 실행한다");
    }
}
