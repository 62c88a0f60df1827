//! A text in all its languages, and its form in lab files and JSON.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};

use crate::Language;
use crate::language::tag_pattern;

/// A text in English and its translations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Text {
    /// The text for every language without a translation. It is English, unless its author wrote none.
    pub en: String,
    /// Only those that differ from `en`.
    translations: BTreeMap<Language, String>,
}

impl Text {
    /// Creates a text that is the same in all languages, such as the output of a tool.
    pub fn plain(text: impl Into<String>) -> Text {
        Text { en: text.into(), translations: BTreeMap::new() }
    }

    /// Calls `write` for English and for each of the languages.
    pub fn from_fn(
        languages: impl IntoIterator<Item = Language>,
        mut write: impl FnMut(Language) -> String,
    ) -> Text {
        let en = write(Language::En);
        let languages: BTreeSet<Language> =
            languages.into_iter().filter(|other| *other != Language::En).collect();
        let translations = languages.into_iter().map(|language| (language, write(language)));
        Text { translations: translations.filter(|(_, text)| *text != en).collect(), en }
    }

    /// Creates a text from at least one language. If English is missing, the first language takes its place.
    pub fn from_languages(texts: impl IntoIterator<Item = (Language, String)>) -> Option<Text> {
        let texts: BTreeMap<Language, String> = texts.into_iter().collect();
        let first = texts.values().next()?;
        Some(Text::from_fn(texts.keys().copied(), |language| texts.get(&language).unwrap_or(first).clone()))
    }

    /// Joins texts, separately for each language.
    pub fn joined<'a>(texts: impl IntoIterator<Item = &'a Text>, separator: impl Into<Text>) -> Text {
        let (texts, separator): (Vec<&Text>, Text) = (texts.into_iter().collect(), separator.into());
        let languages = texts.iter().flat_map(|text| text.languages()).chain(separator.languages());
        Text::from_fn(languages, |language| {
            let parts: Vec<&str> = texts.iter().map(|text| text.for_language(language)).collect();
            parts.join(separator.for_language(language))
        })
    }

    /// Changes the text in each language.
    pub fn map(&self, mut change: impl FnMut(&str) -> String) -> Text {
        Text::from_fn(self.languages(), |language| change(self.for_language(language)))
    }

    /// The translation into this language or the closest one, else English.
    pub fn for_language(&self, language: Language) -> &str {
        if language == Language::En || self.translations.is_empty() {
            return &self.en;
        }
        let closest = language.closest([Language::En].into_iter().chain(self.languages()));
        closest.and_then(|language| self.translations.get(&language)).unwrap_or(&self.en)
    }

    pub fn in_language(&self, language: Language) -> String {
        self.for_language(language).to_owned()
    }

    /// The languages in which the text differs from English.
    pub fn languages(&self) -> impl Iterator<Item = Language> {
        self.translations.keys().copied()
    }
}

impl From<String> for Text {
    fn from(text: String) -> Text {
        Text::plain(text)
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Text {
        Text::plain(text)
    }
}

/// Converts to the English text.
impl From<Text> for String {
    fn from(text: Text) -> String {
        text.en
    }
}

/// Always writes `en` and `ko`, because programs that read labkit's JSON rely on both.
impl Serialize for Text {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let others = self.languages().filter(|language| *language != Language::Ko);
        let languages = [Language::En, Language::Ko].into_iter().chain(others);
        serializer.collect_map(languages.map(|language| (language, self.for_language(language))))
    }
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Text, D::Error> {
        let texts: BTreeMap<Language, String> = from_string_or_mapping(Value::deserialize(deserializer)?)?;
        Text::from_languages(texts).ok_or_else(|| D::Error::missing_field("en"))
    }
}

impl JsonSchema for Text {
    fn schema_name() -> Cow<'static, str> {
        "Text".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let mut schema = json_schema!({
            "description": "A string, or a mapping from languages such as `en`, `ko` or `pt-BR` to the text. If a language is missing, English is shown, or else another language.",
        });
        with_languages(&mut schema);
        schema
    }
}

/// Deserializes a type whose fields include languages. A string stands for `{en: STRING}`.
pub fn from_string_or_mapping<T: DeserializeOwned, E: Error>(value: Value) -> Result<T, E> {
    serde_json::from_value(if value.is_string() { json!({"en": value}) } else { value }).map_err(E::custom)
}

/// Makes a schema accept a string, or a mapping with its own fields and at least one language. The condition is written
/// so that a missing text is reported like any other missing field.
pub fn with_languages(schema: &mut Schema) {
    let text = |description: &str| json!({"type": "string", "description": description, "minLength": 1});
    let mut properties = schema.get("properties").and_then(Value::as_object).cloned().unwrap_or_default();
    properties.insert("en".to_owned(), text("English."));
    let without_translation: Vec<String> = properties.keys().cloned().collect();
    properties.insert("ko".to_owned(), text("Korean."));
    let english = json!({"description": "The text in English. At least one language is required."});
    for (keyword, value) in [
        ("type", json!(["string", "object"])),
        ("additionalProperties", json!(false)),
        ("properties", json!(properties)),
        ("patternProperties", json!({(tag_pattern()): {"type": "string", "minLength": 1}})),
        ("minLength", json!(1)),
        ("if", json!({"propertyNames": {"enum": without_translation}})),
        ("then", json!({"required": ["en"], "properties": {"en": english}})),
    ] {
        schema.insert(keyword.to_owned(), value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(written: &str, stored: &str, japanese: &str) {
        let text: Text = serde_json::from_str(written).unwrap();
        assert_eq!(serde_json::to_string(&text).unwrap(), stored);
        assert_eq!(text.for_language(Language::of_tag("ja_JP")), japanese);
        assert_eq!(serde_json::from_str::<Text>(stored).unwrap(), text);
    }

    #[test]
    fn a_missing_language_is_english_or_else_another() {
        check(r#""a""#, r#"{"en":"a","ko":"a"}"#, "a");
        check(r#"{"ko":"가"}"#, r#"{"en":"가","ko":"가"}"#, "가");
        check(r#"{"ja":"あ"}"#, r#"{"en":"あ","ko":"あ"}"#, "あ");
        check(r#"{"ko":"가","en":"a"}"#, r#"{"en":"a","ko":"가"}"#, "a");
        check(r#"{"ja":"あ","de":"ä","en":"a"}"#, r#"{"en":"a","ko":"a","de":"ä","ja":"あ"}"#, "あ");
    }

    #[test]
    fn a_mapping_needs_a_language_and_nothing_else() {
        for written in ["{}", r#"{"en":"a","enn":"b"}"#, r#"{"en":"a","kr":"b"}"#] {
            assert!(serde_json::from_str::<Text>(written).is_err(), "{written}");
        }
    }
}
