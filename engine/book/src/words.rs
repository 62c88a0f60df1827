//! Fixed texts of the book in each language, and the format of durations.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_lab::{Language, Text};

/// For example `{"points": {"en": "points", "ko": "점"}}`.
static WORDS: LazyLock<BTreeMap<String, Text>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../../book/templates/words.json"))
        .expect("words.json is checked by a test")
});

/// Fixed texts in one language.
#[derive(Debug, Clone, Copy)]
pub struct Words(pub Language);

impl Words {
    /// Looks up a key of `words.json`. Returns the key itself if it is missing.
    pub fn get(self, key: &str) -> &str {
        WORDS.get(key).map_or(key, |text| text.for_language(self.0))
    }

    /// Name of the language in the language itself.
    pub fn language_name(self) -> &'static str {
        self.0.pick("English", "한국어")
    }

    /// Translates a schema description. `text` must be on one line. It is returned unchanged if there is no
    /// translation.
    pub fn translate_schema(self, text: &str) -> String {
        Text::translated(text).in_language(self.0)
    }

    /// Formats a duration: `0.12 s`, `40.0 s`, `5 min 40 s`.
    pub fn duration(self, ms: u64) -> String {
        let (minute, second) = self.0.pick((" min ", " s"), ("분 ", "초"));
        match ms {
            0..10_000 => format!("{}.{:02}{second}", ms / 1_000, ms % 1_000 / 10),
            10_000..120_000 => format!("{}.{}{second}", ms / 1_000, ms % 1_000 / 100),
            _ => format!("{}{minute}{:02}{second}", ms / 60_000, ms % 60_000 / 1_000),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_has_all_languages() {
        for (key, text) in WORDS.iter() {
            assert!(text.en != text.for_language(Language::Ko) || key == "etcd", "{key} is not translated");
        }
    }

    #[test]
    fn long_durations_have_fewer_decimals() {
        let spans: Vec<String> =
            [120, 3_204, 40_050, 340_900].map(|ms| Words(Language::En).duration(ms)).to_vec();
        assert_eq!(spans, ["0.12 s", "3.20 s", "40.0 s", "5 min 40 s"]);
        assert_eq!([3_204, 340_900].map(|ms| Words(Language::Ko).duration(ms)), ["3.20초", "5분 40초"]);
    }
}
