//! The texts of a report in the languages other than English.

use std::collections::BTreeMap;

use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Has only the languages in which a value differs from English. Korean has a field of its own in the JSON.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Translations {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    in_korean: Option<Values>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(with = "BTreeMap<String, Values>")]
    in_other_languages: BTreeMap<Language, Values>,
}

/// The expected and the actual value of a check, and its error, in one language.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Values {
    pub expected: String,
    pub actual: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

impl Translations {
    /// Collects the values in each language that any of the texts has.
    pub fn of(expected: &Text, actual: &Text, error: Option<&Text>) -> Translations {
        let values = |language| Values {
            expected: expected.in_language(language),
            actual: actual.in_language(language),
            error: error.map(|error| error.in_language(language)),
        };
        let languages = [expected, actual].into_iter().chain(error).flat_map(Text::languages);
        let mut by_language: BTreeMap<Language, Values> =
            languages.map(|language| (language, values(language))).collect();
        let in_korean = by_language.remove(&Language::Ko);
        Translations { in_korean, in_other_languages: by_language }
    }

    /// Returns the values in the closest language. `None` means that English is the closest.
    pub fn get(&self, language: Language) -> Option<&Values> {
        match language.closest([Language::En].into_iter().chain(self.languages()))? {
            Language::Ko => self.in_korean.as_ref(),
            other => self.in_other_languages.get(&other),
        }
    }

    /// Returns the error of a check in a language. Reports of earlier versions have only the English one.
    pub fn error_in<'a>(&'a self, language: Language, english: Option<&'a str>) -> Option<&'a str> {
        self.get(language).and_then(|values| values.error.as_deref()).or(english)
    }

    pub(super) fn languages(&self) -> impl Iterator<Item = Language> {
        self.in_korean.iter().map(|_| Language::Ko).chain(self.in_other_languages.keys().copied())
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Values> {
        self.in_korean.iter_mut().chain(self.in_other_languages.values_mut())
    }
}

/// Whether a report needs a field for the translations of an error. The errors of Kubernetes and etcd have none.
pub fn is_translated(error: &Text) -> bool {
    error.languages().next().is_some()
}

/// Returns an error from its English field and the field with its translations.
pub(super) fn error_text(english: Option<&str>, localized: Option<&Text>) -> Option<Text> {
    localized.cloned().or_else(|| english.map(Text::plain))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn korean_keeps_its_field_beside_other_languages() {
        let expected = serde_json::from_value(json!({"en": "a", "ko": "가", "ja": "あ"})).unwrap();
        let translations = Translations::of(&expected, &Text::plain("1"), None);
        let values = |expected: &str| json!({"expected": expected, "actual": "1"});
        assert_eq!(
            json!(translations),
            json!({"inKorean": values("가"), "inOtherLanguages": {"ja": values("あ")}})
        );
        assert_eq!(translations.get(Language::of_tag("ja_JP")).unwrap().expected, "あ");
        assert_eq!(translations.get(Language::En), None);
    }
}
