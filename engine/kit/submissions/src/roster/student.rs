//! A student's identifiers, and their comparison regardless of letter case, Unicode form and the order of names.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::names::id_key;

/// Maximum number of words in a name whose order may vary.
const WORDS_MAX: usize = 8;

/// A person as a roster or a platform describes them. Unknown fields are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Student {
    /// Unique in the course: the first of the number, login, email address, GitHub user name, Canvas id and name.
    pub id: String,
    pub name: String,
    /// The number or identifier that the school has assigned.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub number: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub login: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub email: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub github: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub canvas_id: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub section: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub team: String,
    pub enrollment: Enrollment,
    /// The IDs that a member of a class has had before.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_ids: Vec<String>,
}

/// Whether a student is on the roster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Enrollment {
    Listed,
    /// Only on the roster of an earlier run: a member of another group, or a student who has left the course.
    ListedEarlier,
    /// Known only from a submission.
    #[default]
    Unlisted,
}

/// A field of a student that a roster can have a column for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Column {
    Name,
    Number,
    Login,
    Email,
    Github,
    CanvasId,
    Section,
    Team,
}

impl Student {
    /// Returns the fields that a roster can fill, each with its column.
    pub fn cells(&mut self) -> [(Column, &mut String); 8] {
        [
            (Column::Name, &mut self.name),
            (Column::Number, &mut self.number),
            (Column::Login, &mut self.login),
            (Column::Email, &mut self.email),
            (Column::Github, &mut self.github),
            (Column::CanvasId, &mut self.canvas_id),
            (Column::Section, &mut self.section),
            (Column::Team, &mut self.team),
        ]
    }

    /// Sets `id` from the other fields.
    pub fn with_id(self) -> Student {
        let id = self.identifiers().chain([&self.canvas_id, &self.name]).find(|id| !id.is_empty());
        Student { id: id.cloned().unwrap_or_default(), ..self }
    }

    /// The id, in a form that is the same for all its spellings.
    pub fn key(&self) -> String {
        id_key(&self.id)
    }

    pub fn has_id(&self, id: &str) -> bool {
        self.identifiers().chain([&self.id]).any(|known| id_key(known) == id_key(id))
    }

    pub fn had_id(&self, id: &str) -> bool {
        self.former_ids.iter().any(|former| id_key(former) == id_key(id))
    }

    /// Returns the student's sections. Moodle lists several in one cell.
    pub fn sections(&self) -> impl Iterator<Item = &str> {
        self.section.split(", ").filter(|section| !section.is_empty())
    }

    pub fn is_in_section(&self, name: &str) -> bool {
        self.sections().any(|section| id_key(section) == id_key(name))
    }

    /// The identifiers that no other student can have.
    pub fn identifiers(&self) -> impl Iterator<Item = &String> {
        [&self.number, &self.login, &self.email, &self.github].into_iter().filter(|id| !id.is_empty())
    }

    /// The part of the email address before the `@`, which is often the login.
    pub(crate) fn mailbox(&self) -> &str {
        self.email.split('@').next().unwrap_or_default()
    }

    /// Everything that the student may have passed to `labkit start --student`, with `id` first.
    pub fn aliases(&self) -> Vec<String> {
        let others = self
            .identifiers()
            .chain(&self.former_ids)
            .map(String::as_str)
            .chain([self.mailbox(), &self.name]);
        let others = others.filter(|alias| !alias.is_empty() && *alias != self.id);
        [self.id.as_str()].into_iter().chain(others).map(str::to_owned).collect()
    }

    /// Whether both have an identifier of the same kind, and it differs.
    pub fn contradicts(&self, other: &Student) -> bool {
        let differ = |a: &str, b: &str| !a.is_empty() && !b.is_empty() && id_key(a) != id_key(b);
        differ(&self.number, &other.number)
            || differ(&self.login, &other.login)
            || differ(&self.email, &other.email)
            || differ(&self.github, &other.github)
            || differ(&self.canvas_id, &other.canvas_id)
    }

    /// Fills the empty fields from another description of the same person.
    pub(crate) fn complete(&mut self, mut other: Student) {
        for ((_, cell), (_, value)) in self.cells().into_iter().zip(other.cells()) {
            if cell.is_empty() {
                cell.clone_from(value);
            }
        }
    }
}

/// Returns a name without accents, blanks and punctuation, starting at each of its words. `Han, Sora`, `Sora Han` and
/// Canvas's `hansora` have a key in common.
pub(crate) fn name_keys(name: &str) -> BTreeSet<String> {
    let words = plain_words(name);
    let firsts = 0..words.len().min(WORDS_MAX);
    firsts.map(|first| [&words[first..], &words[..first]].concat().concat()).collect()
}

pub fn is_same_name(a: &str, b: &str) -> bool {
    !name_keys(a).is_disjoint(&name_keys(b))
}

/// Returns the name of a team as Canvas spells it in the name of a file: `Team Blue` is `teamblue`.
pub fn team_key(name: &str) -> String {
    plain_words(name).concat()
}

/// Whether a label has every word of a name. A platform may add a team or a login to the name.
pub fn contains_name(label: &str, name: &str) -> bool {
    let label = team_key(label);
    plain_words(name).iter().all(|word| label.contains(word))
}

/// Splits a name into words in lower case, without accents.
fn plain_words(name: &str) -> Vec<String> {
    let plain = name.nfkd().filter(|c| !is_combining_mark(*c)).collect::<String>().to_lowercase();
    plain.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// Whether two texts are spellings of the same identifier or name.
pub fn is_same_alias(a: &str, b: &str) -> bool {
    // `2021-12` and `12-2021` are different students.
    let is_name = |text: &str| !text.contains(|c: char| c.is_ascii_digit());
    let without_hyphens = |text: &str| id_key(&text.replace('-', ""));
    without_hyphens(a) == without_hyphens(b) || (is_name(a) && is_name(b) && is_same_name(a, b))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_an_id_or_a_name_are_the_same_alias() {
        let decomposed: String = "한소라".nfd().collect();
        for (a, b) in [
            ("0012", "12"),
            ("2021-12345", "202112345"),
            ("Kim@School.example", " kim@school.example"),
            ("２０３", "203"),
            ("Han, Sora", "Sora Han"),
            ("hansora", "Sora Han"),
            ("José Núñez", "NUNEZ Jose"),
            ("소라 한", &decomposed),
        ] {
            assert!(is_same_alias(a, b), "{a} and {b}");
        }
        for (a, b) in
            [("120", "12"), ("2021-12", "12-2021"), ("Sora Han", "Sora Ha"), ("한소라", "한소리"), ("", "0")]
        {
            assert!(!is_same_alias(a, b), "{a} and {b}");
        }
    }
}
