//! User-facing texts in English and Korean.

use std::fmt;

use schemars::{JsonSchema, Schema};
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

/// A language of the course.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    #[default]
    En,
    Ko,
}

impl Language {
    /// All languages. English comes first because the course is written in it.
    pub const ALL: [Language; 2] = [Language::En, Language::Ko];

    /// Parses a BCP 47 tag such as `ko` or `ko-KR`. Other languages fall back to English.
    pub fn of_tag(tag: &str) -> Language {
        if tag.to_ascii_lowercase().starts_with("ko") { Language::Ko } else { Language::En }
    }

    /// Returns the value for this language.
    pub fn pick<T>(self, en: T, ko: T) -> T {
        match self {
            Language::En => en,
            Language::Ko => ko,
        }
    }

    /// `en` or `ko`.
    pub fn code(self) -> &'static str {
        self.pick("en", "ko")
    }

    /// Name of a Markdown file in this language: `README.md` or `README.ko.md`.
    pub fn markdown_file(self, stem: &str) -> String {
        format!("{stem}{}", self.pick(".md", ".ko.md"))
    }
}

impl fmt::Display for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

/// A string, or a mapping with the text in English, in Korean or in both. If a language is missing, the other is shown.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(deny_unknown_fields, transform = require_one_language)]
pub struct Text {
    /// English.
    #[schemars(length(min = 1))]
    pub en: String,
    /// Korean.
    #[schemars(length(min = 1))]
    pub ko: String,
}

/// A text as written in a file: at least one language is present.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PartialText {
    en: Option<String>,
    ko: Option<String>,
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Text, D::Error> {
        let PartialText { en, ko } = from_string_or_mapping(Value::deserialize(deserializer)?)?;
        Text::from_either(en, ko).ok_or_else(|| D::Error::missing_field("en"))
    }
}

/// Deserializes a type that has the fields `en` and `ko`. A string stands for `{en: STRING}`.
pub(crate) fn from_string_or_mapping<T: DeserializeOwned, E: Error>(value: Value) -> Result<T, E> {
    serde_json::from_value(if value.is_string() { json!({"en": value}) } else { value }).map_err(E::custom)
}

/// Makes a schema accept a string, or a mapping with at least one of `en` and `ko`. The condition is written so that a
/// missing text is reported like any other missing field.
pub(crate) fn require_one_language(schema: &mut Schema) {
    let fields = schema.ensure_object();
    fields.shift_remove("required");
    fields.insert("type".to_owned(), json!(["string", "object"]));
    fields.insert("minLength".to_owned(), json!(1));
    fields.insert("if".to_owned(), json!({"required": ["ko"]}));
    let words = "The text in English; `ko` is the text in Korean. At least one is required.";
    fields
        .insert("else".to_owned(), json!({"required": ["en"], "properties": {"en": {"description": words}}}));
}

/// Formats a [`Text`] from an English and a Korean format string. Arguments after the strings must be [`Text`]s. Each
/// language gets its own version of them.
#[macro_export]
macro_rules! text {
    ($en:literal, $ko:literal $(, $part:ident)*) => {
        $crate::text::Text {
            en: { $(let $part = &$part.en;)* format!($en) },
            ko: { $(let $part = &$part.ko;)* format!($ko) },
        }
    };
}
pub(crate) use text;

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

impl Text {
    pub fn new(en: &str, ko: &str) -> Text {
        Text { en: en.to_owned(), ko: ko.to_owned() }
    }

    /// Creates a text that is the same in all languages, such as the output of a tool.
    pub fn plain(text: impl Into<String>) -> Text {
        let en = text.into();
        Text { ko: en.clone(), en }
    }

    /// Creates a text from one or both languages. A missing language is filled from the other.
    pub(crate) fn from_either(en: Option<String>, ko: Option<String>) -> Option<Text> {
        let either = en.clone().or_else(|| ko.clone())?;
        Some(Text { en: en.unwrap_or_else(|| either.clone()), ko: ko.unwrap_or(either) })
    }

    /// Joins texts, separately for each language.
    pub(crate) fn joined<'a>(texts: impl IntoIterator<Item = &'a Text>, separator: &str) -> Text {
        let (en, ko): (Vec<&str>, Vec<&str>) =
            texts.into_iter().map(|text| (text.en.as_str(), text.ko.as_str())).unzip();
        Text { en: en.join(separator), ko: ko.join(separator) }
    }

    pub fn for_language(&self, language: Language) -> &str {
        language.pick(&self.en, &self.ko).as_str()
    }
}
