//! Formats a message in every language.

use std::borrow::Cow;
use std::fmt::Display;

use crate::pieces::{Piece, pieces};
use crate::{Language, Text, catalogue, particles};

/// Formats a message as a [`Text`]. As in `format!`, a placeholder names a variable or an argument. Its value can be a
/// [`Text`], which is inserted in each language.
///
/// ```text
/// text!("there is no task {id}")
/// text!("{left} left, mean {mean:.1}", left = tasks.len())
/// text!("name", context = "column")          // if the same English has two translations
/// text!("{count} hint" | "{count} hints")    // `count` selects the form
/// ```
#[macro_export]
macro_rules! text {
    ($id:literal $(| $plural:literal)?, context = $context:literal $(, $name:ident = $value:expr)* $(,)?) => {{
        $(let $name = &$value;)*
        $crate::Message { context: $context, id: $id, plural: concat!($($plural)?) }
            .format_counted(&$crate::values!($id $($plural)?))
    }};
    ($id:literal $(| $plural:literal)? $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::text!($id $(| $plural)?, context = "" $(, $name = $value)*)
    };
}

/// The value of a placeholder.
pub trait AsText {
    fn as_text(&self) -> Cow<'_, Text>;
}

macro_rules! borrowed_as_text {
    ($($Text:ty),*) => {$(
        impl AsText for $Text {
            fn as_text(&self) -> Cow<'_, Text> {
                Cow::Borrowed(self)
            }
        }
    )*};
}

borrowed_as_text!(Text, &Text, &&Text, &&&Text);

impl<T: Display> AsText for T {
    fn as_text(&self) -> Cow<'_, Text> {
        Cow::Owned(Text::plain(self.to_string()))
    }
}

/// The English source of a message: gettext's `msgid`, `msgctxt` and `msgid_plural`. The last two can be empty.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Message<'a> {
    pub id: &'a str,
    pub context: &'a str,
    pub plural: &'a str,
}

impl<'a> Message<'a> {
    pub fn new(id: &'a str) -> Message<'a> {
        Message { id, context: "", plural: "" }
    }

    /// Formats the message in each language that has a catalogue or that a value is written in. `count` selects the
    /// form of a plural. A placeholder without a value stays as it is.
    pub fn format(self, count: u64, values: &[(&str, Cow<'_, Text>)]) -> Text {
        let of_values = values.iter().flat_map(|(_, value)| value.languages());
        Text::from_fn(Language::with_catalogue().into_iter().chain(of_values), |language| {
            match catalogue::translate(self, count, language) {
                Some(template) => fill(&template, values, language),
                None if count == 1 || self.plural.is_empty() => fill(self.id, values, language),
                None => fill(self.plural, values, language),
            }
        })
    }

    /// Formats the message with the value of `{count}` as its count.
    #[doc(hidden)]
    pub fn format_counted(self, values: &[(&str, &dyn AsText)]) -> Text {
        let values: Vec<_> = values.iter().map(|(name, value)| (*name, value.as_text())).collect();
        let count = values.iter().find(|(name, _)| *name == "count");
        self.format(count.and_then(|(_, count)| count.en.parse().ok()).unwrap_or_default(), &values)
    }

    /// The templates in a language, one for each plural form, or else the English ones.
    pub fn forms(self, language: Language) -> Vec<String> {
        let english = [self.id, self.plural].into_iter().filter(|form| !form.is_empty());
        catalogue::forms(self, language).unwrap_or_else(|| english.map(str::to_owned).collect())
    }
}

impl Text {
    /// Looks up a text without placeholders that is known only at run time, such as a description in a schema.
    pub fn translated(english: &str) -> Text {
        Text::from_fn(Language::with_catalogue(), |language| {
            catalogue::translate(Message::new(english), 1, language).unwrap_or_else(|| english.to_owned())
        })
    }
}

/// The placeholders of a template, without their braces.
pub fn placeholders(template: &str) -> Vec<&str> {
    let placeholder = |piece| if let Piece::Placeholder(name) = piece { Some(name) } else { None };
    pieces(template).filter_map(placeholder).collect()
}

fn fill(template: &str, values: &[(&str, Cow<'_, Text>)], language: Language) -> String {
    let (mut text, is_korean) = (String::with_capacity(2 * template.len()), language.primary() == "ko");
    for piece in pieces(template) {
        match piece {
            Piece::Literal(literal) if is_korean => particles::append(&mut text, literal),
            Piece::Literal(literal) | Piece::Brace(literal) => text.push_str(literal),
            Piece::Placeholder(placeholder) => match values.iter().find(|(name, _)| *name == placeholder) {
                Some((_, value)) => text.push_str(value.for_language(language)),
                None => text.extend(["{", placeholder, "}"]),
            },
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn english_is_formatted_as_by_format() {
        let (name, mean) = ("a\"b", 1.25);
        let text = text!("{{{name}}}\u{a0}{name:?} {mean:>5.1} {sum}", sum = 1 + 2);
        assert_eq!(text, Text::plain(format!("{{{name}}}\u{a0}{name:?} {mean:>5.1} {sum}", sum = 1 + 2)));
        let pods = [0, 1, 2].map(|count| text!("{count} pod" | "{count} pods").en);
        assert_eq!(pods, ["0 pods", "1 pod", "2 pods"]);
    }

    #[test]
    fn english_surrounds_a_value_in_a_language_without_a_catalogue() {
        let title: &&Text = &&serde_json::from_str(r#"{"en": "Leader", "ja": "リーダー"}"#).unwrap();
        assert_eq!(text!("see {title}").for_language(Language::of_tag("ja")), "see リーダー");
    }
}
