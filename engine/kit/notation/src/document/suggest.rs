//! Suggestions for misspelled names.

use labkit_text::{Text, text};
use strsim::osa_distance;

/// Maximum length of a word to compare, in bytes.
const NAME_MAX: usize = 64;

/// Returns the candidate with the smallest edit distance to `word`, if it is close enough.
pub fn did_you_mean<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if word.len() > NAME_MAX {
        return None;
    }
    let word = word.to_lowercase();
    let distance_max = (word.chars().count() / 3).max(1);
    let scored =
        candidates.into_iter().map(|candidate| (osa_distance(&word, &candidate.to_lowercase()), candidate));
    let (distance, nearest) = scored.min_by_key(|(distance, _)| *distance)?;
    (distance <= distance_max).then_some(nearest)
}

/// Suggests the closest candidate, or lists all candidates.
pub fn suggestion<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str> + Clone) -> Text {
    match did_you_mean(word, candidates.clone()) {
        Some(near) => text!("did you mean `{near}`?"),
        None => {
            let known = list_of(candidates);
            text!("available: {known}")
        }
    }
}

/// Formats a list as "`a`, `b` and `c`", or only its beginning if it is much longer than a list of verbs or fields.
pub fn list_of<'a>(names: impl IntoIterator<Item = &'a str>) -> Text {
    const COMPLETE_MAX: usize = 56;
    const BEGINNING: usize = 16;
    let names: Vec<&str> = names.into_iter().collect();
    let shown = if names.len() > COMPLETE_MAX { BEGINNING } else { COMPLETE_MAX };
    let quoted: Vec<String> = names.iter().take(shown).map(|name| format!("`{name}`")).collect();
    match (quoted.as_slice(), names.len()) {
        ([], _) => text!("none"),
        ([one], _) => Text::plain(one.clone()),
        (shown, all) if all > shown.len() => {
            let more = all - shown.len();
            let shown = shown.join(", ");
            text!("{shown} and {more} more")
        }
        ([first @ .., last], _) => {
            let first = first.join(", ");
            text!("{first} and {last}")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_similar_words_are_suggested() {
        let fields = ["minutes", "cluster", "tasks", "title"];
        assert_eq!(did_you_mean("minuets", fields), Some("minutes"));
        assert_eq!(did_you_mean("Task", fields), Some("tasks"));
        assert_eq!(did_you_mean("network", fields), None);
    }

    #[test]
    fn lists_are_joined_with_and() {
        let list = list_of(["a", "b", "c"]);
        assert_eq!(
            [list.en.as_str(), list.for_language(labkit_text::Language::Ko)],
            ["`a`, `b` and `c`", "`a`, `b`, `c`"]
        );
        assert_eq!(list_of([]).en, "none");
    }
}
