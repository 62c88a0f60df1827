//! Finds the candidate that a name means. A misspelled name is never corrected silently: the wrong correction would cost
//! a try.

use labkit_notation::document::did_you_mean;
use labkit_notation::keyboard::in_latin_layout;
use labkit_run::normalized;

use super::{AnswerForm, AnswerType, components, objects};
use crate::verbs::answer::reading::NOUNS_AFTER;

impl AnswerForm {
    pub(super) fn find_name<'a>(&self, typed: &str, candidates: &'a [String]) -> Option<&'a str> {
        let find = |text: &str| bare_forms(text).iter().find_map(|name| self.find_bare(name, candidates));
        find(typed).or_else(|| {
            // Both names in `the container runtime (containerd)` must mean the same.
            let typed = normalized(typed);
            let (name, remark) = typed.strip_suffix(')')?.split_once('(')?;
            let found = find(name)?;
            find(remark).is_none_or(|other| other == found).then_some(found)
        })
    }

    fn find_bare<'a>(&self, name: &str, candidates: &'a [String]) -> Option<&'a str> {
        let names = || candidates.iter().map(String::as_str);
        let exact = names().find(|candidate| normalized(candidate) == name);
        exact.or_else(|| only(names().filter(|candidate| self.is_other_name(name, candidate))))
    }

    fn is_other_name(&self, name: &str, candidate: &str) -> bool {
        let is_alias = |alias: &String| match alias.strip_suffix('*') {
            Some(beginning) => name.starts_with(&beginning.to_lowercase()),
            None => is_same_word(name, alias),
        };
        if is_same_word(name, candidate) || self.aliases.get(candidate).into_iter().flatten().any(is_alias) {
            return true;
        }
        match self.item_type() {
            AnswerType::Component => components::is_same(name, candidate),
            AnswerType::Object => objects::is_other_name(name, candidate, self),
            _ => false,
        }
    }
}

/// Returns the normalized text, and then the text without each thing that students copy along with a value: a label as
/// in `--flag=value` and `"type":"ADDED"`, an article, a kind, and a noun.
pub(super) fn bare_forms(typed: &str) -> Vec<String> {
    let removals: [fn(&str) -> Option<&str>; 4] = [
        without_label,
        |text| text.strip_prefix("the "),
        objects::without_kind,
        |text| NOUNS_AFTER.iter().find_map(|noun| text.strip_suffix(noun)),
    ];
    let mut bare = normalized(typed);
    let mut forms = vec![bare.clone()];
    for remove in removals {
        if let Some(rest) = remove(&bare) {
            bare = normalized(rest);
            forms.push(bare.clone());
        }
    }
    forms
}

fn without_label(text: &str) -> Option<&str> {
    let (label, value) = ["=", "\":", ": "].iter().find_map(|mark| text.split_once(mark))?;
    // `normalized` has taken the first and the last quotation mark of `"type":"ADDED"` for a pair.
    let value = value.trim_matches([' ', '"', ',']);
    (!label.trim_end().contains([' ', ','])).then_some(value)
}

/// Whether two names differ only in case and in the separators between their words. In a number, these matter.
fn is_same_word(one: &str, other: &str) -> bool {
    let joined = |name: &str| normalized(name).replace([' ', '-', '_', '–', '‐'], "");
    if one.contains(char::is_alphabetic) { joined(one) == joined(other) } else { one == other }
}

/// Returns the option that a refused answer resembles or mentions.
pub(super) fn nearest<'a>(typed: &str, options: &'a [String]) -> Option<&'a str> {
    let typed = normalized(&in_latin_layout(typed));
    let options = || options.iter().map(String::as_str);
    did_you_mean(&typed, options())
        .or_else(|| only(options().filter(|option| typed.contains(&option.to_lowercase()))))
}

fn only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    let first = items.next()?;
    items.next().is_none().then_some(first)
}
