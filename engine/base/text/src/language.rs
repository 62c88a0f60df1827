//! Languages, as tags of BCP 47.

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{Text, catalogue, text};

/// The languages of ISO 639-1, except for Kanuri: its `kr` is the usual mistake for `ko`.
const ISO_639_1: &str = "\
    aa|ab|ae|af|ak|am|an|ar|as|av|ay|az|ba|be|bg|bi|bm|bn|bo|br|bs|ca|ce|ch|co|cr|cs|cu|cv|cy|da|de|dv|dz|ee|el|en|\
    eo|es|et|eu|fa|ff|fi|fj|fo|fr|fy|ga|gd|gl|gn|gu|gv|ha|he|hi|ho|hr|ht|hu|hy|hz|ia|id|ie|ig|ii|ik|io|is|it|iu|ja|\
    jv|ka|kg|ki|kj|kk|kl|km|kn|ko|ks|ku|kv|kw|ky|la|lb|lg|li|ln|lo|lt|lu|lv|mg|mh|mi|mk|ml|mn|mr|ms|mt|my|na|nb|nd|\
    ne|ng|nl|nn|no|nr|nv|ny|oc|oj|om|or|os|pa|pi|pl|ps|pt|qu|rm|rn|ro|ru|rw|sa|sc|sd|se|sg|si|sk|sl|sm|sn|so|sq|sr|\
    ss|st|su|sv|sw|ta|te|tg|th|ti|tk|tl|tn|to|tr|ts|tt|tw|ty|ug|uk|ur|uz|ve|vi|vo|wa|wo|xh|yi|yo|za|zh|zu";

/// Matches the tags that [`Language::from_str`] accepts.
pub(crate) fn tag_pattern() -> String {
    let subtag = "(-([A-Z][a-z]{3}|[A-Z]{2}|[0-9]{3}))";
    format!("^(({ISO_639_1}){subtag}{{0,2}}|[a-z]{{3}}{subtag}{{1,2}})$")
}

/// A language with an optional script and region: `ko`, `pt-BR`, `zh-Hant-TW`.
///
/// The tag is padded with zeros. English is all zeros, so it is the default and sorts first.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Language([u8; 13]);

#[expect(non_upper_case_globals, reason = "they are used like the variants of an enum")]
impl Language {
    pub const En: Language = Language([0; 13]);
    pub const Ko: Language = Language::new("ko");
}

impl Language {
    /// The tag must be valid, and in its usual letter case.
    pub const fn new(tag: &str) -> Language {
        let mut bytes = [0; 13];
        bytes.split_at_mut(tag.len()).0.copy_from_slice(tag.as_bytes());
        Language(bytes)
    }

    /// English, and the languages whose catalogues are part of labkit.
    pub fn built_in() -> impl Iterator<Item = Language> {
        [Language::En].into_iter().chain(catalogue::built_in().iter().map(|(language, _)| *language))
    }

    /// Reads a tag or a locale, such as `pt-br` or `ko_KR.UTF-8`. The regions of a built-in language are that language.
    /// Anything else, such as `C`, is English.
    pub fn of_tag(tag: &str) -> Language {
        let tag = tag.split(['.', '@']).next().unwrap_or_default().to_ascii_lowercase();
        let subtags = tag.split(['-', '_']).enumerate().map(|(index, subtag)| match (index, subtag.len()) {
            (0, _) => subtag.to_owned(),
            (_, 4) if subtag.is_ascii() => subtag[..1].to_ascii_uppercase() + &subtag[1..],
            _ => subtag.to_ascii_uppercase(),
        });
        match subtags.collect::<Vec<_>>().join("-").parse::<Language>() {
            Ok(language) => {
                Language::built_in().filter(|known| language.extends(*known)).last().unwrap_or(language)
            }
            // `korean`, for example.
            Err(_) => Language::built_in().find(|known| tag.starts_with(known.code())).unwrap_or_default(),
        }
    }

    /// Chooses this language, else the longest tag that it extends (`ja` for `ja-JP`), else another of its regions.
    pub fn closest(self, available: impl IntoIterator<Item = Language>) -> Option<Language> {
        let related = available.into_iter().filter(|other| other.primary() == self.primary());
        related.min_by_key(|other| {
            if self.extends(*other) { self.code().len() - other.code().len() } else { usize::MAX }
        })
    }

    fn extends(self, other: Language) -> bool {
        self.code().strip_prefix(other.code()).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    }

    /// The tag without its script and region.
    pub(crate) fn primary(&self) -> &str {
        self.code().split('-').next().unwrap_or_default()
    }

    /// The tag, such as `en`.
    pub fn code(&self) -> &str {
        match self.0.iter().position(|byte| *byte == 0).unwrap_or(self.0.len()) {
            0 => "en",
            length => str::from_utf8(&self.0[..length]).expect("a tag is ASCII"),
        }
    }

    /// The language's name for itself if its catalogue has one, else its tag.
    pub fn name(self) -> String {
        let name = text!("English", context = "name of this language").in_language(self);
        if name == "English" && self != Language::En { self.to_string() } else { name }
    }

    /// Name of a Markdown file in this language: `README.md` or `README.ko.md`.
    pub fn markdown_file(self, stem: &str) -> String {
        if self == Language::En { format!("{stem}.md") } else { format!("{stem}.{self}.md") }
    }
}

/// A language of three letters needs a script or a region, so that `enn:` in a lab file is reported as a mistake, and
/// `README.old.md` is not a translation.
impl FromStr for Language {
    type Err = Text;

    fn from_str(tag: &str) -> Result<Language, Text> {
        let shape = |letter| match letter {
            'a'..='z' => 'a',
            'A'..='Z' => 'A',
            '0'..='9' => '0',
            other => other,
        };
        let shape: String = tag.chars().map(shape).collect();
        let parts: Vec<&str> = shape.split('-').collect();
        let is_known = ISO_639_1.split('|').any(|code| tag.split('-').next() == Some(code));
        let is_valid = (is_known || parts[0] == "aaa" && parts.len() > 1)
            && parts.len() <= 3
            && parts[1..].iter().all(|subtag| ["Aaaa", "AA", "000"].contains(subtag));
        match tag {
            "en" => Ok(Language::En),
            _ if is_valid => Ok(Language::new(tag)),
            _ => Err(text!("`{tag}` is not a language tag such as `ja` or `pt-BR`")),
        }
    }
}

impl fmt::Display for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

impl fmt::Debug for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

impl Serialize for Language {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.code())
    }
}

impl<'de> Deserialize<'de> for Language {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Language, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(|error: Text| serde::de::Error::custom(error.en))
    }
}

impl JsonSchema for Language {
    fn schema_name() -> Cow<'static, str> {
        "Language".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "pattern": tag_pattern()})
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Catalogue;

    #[test]
    fn locales_become_tags() {
        static KOREAN: [(Language, Catalogue); 1] = [(Language::Ko, Catalogue::new("0", &[]))];
        crate::supply(&KOREAN);
        let locales =
            ["ko_KR.UTF-8", "KO", "korean", "en_US", "C.UTF-8", "", "pt_br", "zh_hant_tw", "kok_IN", "a-é간"];
        let tags = locales.map(|locale| Language::of_tag(locale).to_string());
        assert_eq!(tags, ["ko", "ko", "ko", "en", "en", "en", "pt-BR", "zh-Hant-TW", "kok-IN", "en"]);
    }

    #[test]
    fn words_are_not_tags() {
        for word in ["enn", "kr", "jp", "js-JS", "old", "old-copy", "JA", "ja-", "", "ja-JP-JP-JP", "한글"]
        {
            assert!(word.parse::<Language>().is_err(), "{word}");
        }
        assert_eq!("fil-Latn-Latn".parse::<Language>().unwrap().code(), "fil-Latn-Latn");
    }

    #[test]
    fn the_closest_language_is_the_most_specific_one() {
        let available = ["en", "pt-PT", "zh", "zh-Hans", "zh-Hant"].map(Language::of_tag);
        let closest = |tag| Language::of_tag(tag).closest(available).map(|language| language.to_string());
        assert_eq!(closest("zh-Hant-TW").unwrap(), "zh-Hant");
        assert_eq!(closest("zh-SG").unwrap(), "zh");
        assert_eq!(closest("pt-BR").unwrap(), "pt-PT");
        assert_eq!(closest("ja"), None);
    }
}
