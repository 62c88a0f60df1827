//! The catalogues of this process: the built-in ones, which the host supplies, and those that a course has installed.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::OnceLock;

use parking_lot::RwLock;

use crate::{Language, Message, plural};

static BUILT_IN: OnceLock<&[(Language, Catalogue)]> = OnceLock::new();

static INSTALLED: RwLock<BTreeMap<Language, Catalogue>> = RwLock::new(BTreeMap::new());

/// The translations into one language.
#[derive(Debug, Clone, PartialEq)]
pub struct Catalogue {
    /// The expression `plural` of the header `Plural-Forms`.
    pub(crate) plural_rule: Cow<'static, str>,
    /// Sorted by id, then by context.
    pub(crate) entries: Cow<'static, [Entry]>,
}

/// A message with its translations.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    pub id: Cow<'static, str>,
    pub context: Cow<'static, str>,
    pub plural: Cow<'static, str>,
    /// The translations, separated by NUL as in gettext's MO files. Empty if the entry is untranslated or fuzzy.
    pub forms: Cow<'static, str>,
}

impl Entry {
    pub const fn new(
        id: &'static str,
        context: &'static str,
        plural: &'static str,
        forms: &'static str,
    ) -> Entry {
        use Cow::Borrowed;
        Entry {
            id: Borrowed(id),
            context: Borrowed(context),
            plural: Borrowed(plural),
            forms: Borrowed(forms),
        }
    }

    pub fn message(&self) -> Message<'_> {
        Message { id: &self.id, context: &self.context, plural: &self.plural }
    }
}

impl Catalogue {
    /// The entries must be sorted by id, then by context.
    pub const fn new(plural_rule: &'static str, entries: &'static [Entry]) -> Catalogue {
        Catalogue { plural_rule: Cow::Borrowed(plural_rule), entries: Cow::Borrowed(entries) }
    }

    /// Each message with its translations, of which there are none if it is untranslated or fuzzy.
    pub fn entries(&self) -> impl Iterator<Item = (Message<'_>, Vec<&str>)> {
        self.entries.iter().map(|entry| (entry.message(), entry.forms.split_terminator('\0').collect()))
    }

    fn forms(&self, message: Message<'_>) -> Option<&str> {
        let key = (message.id, message.context);
        let index = self.entries.binary_search_by_key(&key, |entry| (&entry.id, &entry.context)).ok()?;
        Some(&*self.entries[index].forms).filter(|forms| !forms.is_empty())
    }

    fn plural_form(&self, count: u64) -> usize {
        plural::evaluate(&self.plural_rule, count).unwrap_or_default()
    }
}

/// Sets the built-in catalogues. Without them, all messages are in English.
pub fn supply(catalogues: &'static [(Language, Catalogue)]) {
    BUILT_IN.get_or_init(|| catalogues);
}

pub(crate) fn built_in() -> &'static [(Language, Catalogue)] {
    BUILT_IN.get().copied().unwrap_or_default()
}

/// Adds a course's catalogue for the rest of the process, in place of an earlier one of that language. Its entries take
/// precedence over the built-in ones. Texts that exist already do not change.
pub fn install(language: Language, catalogue: Catalogue) {
    INSTALLED.write().insert(language, catalogue);
}

/// The catalogues that courses have installed so far.
pub fn installed() -> BTreeMap<Language, Catalogue> {
    INSTALLED.read().clone()
}

/// The index of the plural form for a count, in the catalogue of a language or else in English.
pub fn plural_form(language: Language, count: u64) -> usize {
    find(language, |catalogue| Some(catalogue.plural_form(count))).unwrap_or(usize::from(count != 1))
}

impl Language {
    /// The built-in languages, and those whose catalogue a course has installed.
    pub fn with_catalogue() -> Vec<Language> {
        let installed = INSTALLED.read();
        Language::built_in().chain(installed.keys().copied()).collect()
    }
}

pub(crate) fn translate(message: Message<'_>, count: u64, language: Language) -> Option<String> {
    find(language, |catalogue| {
        let form = if message.plural.is_empty() { 0 } else { catalogue.plural_form(count) };
        catalogue.forms(message)?.split('\0').nth(form).map(str::to_owned)
    })
}

pub(crate) fn forms(message: Message<'_>, language: Language) -> Option<Vec<String>> {
    find(language, |catalogue| Some(catalogue.forms(message)?.split('\0').map(str::to_owned).collect()))
}

/// Asks the installed catalogue that is closest to a language, and then the built-in one. English has none.
fn find<T>(language: Language, ask: impl Fn(&Catalogue) -> Option<T>) -> Option<T> {
    if language == Language::En {
        return None;
    }
    let installed = INSTALLED.read();
    language.closest(installed.keys().copied()).and_then(|closest| ask(&installed[&closest])).or_else(|| {
        let closest = language.closest(Language::built_in())?;
        ask(&built_in().iter().find(|(language, _)| *language == closest)?.1)
    })
}
