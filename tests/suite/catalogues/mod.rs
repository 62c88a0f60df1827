//! Compares the built-in catalogues with the messages in the source. With `LABKIT_BLESS=1`, it adds the missing entries
//! and removes the stale ones.

mod pages;
mod rust;
mod schemas;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use labkit_text::{Catalogue, Language, Message, placeholders};
use regex::Regex;

const SOURCES: &[fn(&mut Messages)] = &[pages::extract, rust::extract, schemas::extract];

/// The English plural of each message, by id and context.
#[derive(Default)]
struct Messages(BTreeMap<(String, String), String>);

impl Messages {
    fn add(&mut self, Message { id, context, plural }: Message<'_>) {
        let known = self.0.entry((id.to_owned(), context.to_owned())).or_insert_with(|| plural.to_owned());
        assert_eq!(known, plural, "{id:?} has two plurals");
    }

    fn iter(&self) -> impl Iterator<Item = Message<'_>> {
        self.0.iter().map(|((id, context), plural)| Message { id, context, plural })
    }
}

/// The files with an extension below a folder of the repository.
fn files(folder: &str, extension: &str) -> Vec<PathBuf> {
    let paths = crate::support::files(folder).into_iter();
    paths.filter(|path| path.extension().is_some_and(|own| own == extension)).collect()
}

#[test]
fn each_catalogue_translates_exactly_the_messages_of_the_source() {
    let mut messages = Messages::default();
    SOURCES.iter().for_each(|extract| extract(&mut messages));
    let is_blessing = std::env::var_os("LABKIT_BLESS").is_some();
    let mut problems = Vec::new();
    for path in files("engine/base/translations/locales", "po") {
        let (name, source) = (path.file_name().unwrap().display(), fs::read_to_string(&path).unwrap());
        let catalogue = Catalogue::parse(&source).unwrap_or_else(|errors| panic!("{name}: {errors:#?}"));
        let language: Language = path.file_stem().unwrap().to_str().unwrap().parse().unwrap();
        let mut entries: BTreeMap<Message<'_>, Vec<&str>> = catalogue.entries().collect();
        let mut tidy = format!("{}\n", source.split("\n\n").next().unwrap().trim_end());
        for message in messages.iter() {
            let forms = entries.remove(&message).unwrap_or_default();
            if forms.is_empty() && !has_words(message.id) {
                continue;
            }
            problems.extend(
                problem(message, &forms).map(|problem| format!("{name}: {problem}: {:?}", message.id)),
            );
            tidy += &format!("\n{}", message.to_po(&forms));
        }
        if is_blessing && tidy != source {
            fs::write(&path, tidy).unwrap();
        } else if tidy != source {
            problems.extend(entries.keys().map(|message| format!("{name}: stale: {:?}", message.id)));
            problems.push(format!("{name}: LABKIT_BLESS=1 adds, removes and sorts the entries"));
        }
        assert!(Language::built_in().any(|built_in| built_in == language), "{name} is not built in");
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// A message that has only placeholders, code and punctuation, such as `{name}: {why}`, needs no entry.
fn has_words(id: &str) -> bool {
    let text = placeholders(id).iter().fold(id.to_owned(), |id, name| id.replace(&format!("{{{name}}}"), ""));
    text.split('`').step_by(2).any(|prose| prose.contains(char::is_alphabetic))
}

fn problem(message: Message<'_>, forms: &[&str]) -> Option<&'static str> {
    let english: BTreeSet<&str> = [message.id, message.plural].into_iter().flat_map(placeholders).collect();
    let translated: BTreeSet<&str> = forms.iter().flat_map(|form| placeholders(form)).collect();
    if forms.is_empty() {
        Some("missing")
    } else {
        (english != translated).then_some("the placeholders differ")
    }
}

#[test]
fn korean_leaves_the_choice_of_a_particle_to_labkit() {
    let fixed = r#"\{[a-z][^ {}]*\}[`'"”’)\]]*(을|를|이|가|은|는|와|과|으?로[서써는도]?|이?(나|며|면|라[고는면]?))([^가-힣(]|$)"#;
    let unknown = r"를\(을\)|가\(이\)|는\(은\)|으로\(로\)|로\(으로\)";
    let wrong = Regex::new(&format!("{fixed}|{unknown}")).unwrap();
    let catalogue =
        Catalogue::parse(include_str!("../../../engine/base/translations/locales/ko.po")).unwrap();
    let forms = catalogue.entries().flat_map(|(_, forms)| forms);
    let found: Vec<&str> = forms.filter(|form| wrong.is_match(form)).collect();
    assert!(found.is_empty(), "write 을(를), 이(가), 은(는), 와(과), (으)로 or (이)라: {found:#?}");
}
