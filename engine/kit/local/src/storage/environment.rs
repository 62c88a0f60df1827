//! Reads the environment variables of this process.

use labkit_text::Language;

/// The variable that a lab's env file sets to the lab's language.
pub const LAB_LANGUAGE_VARIABLE: &str = "LABKIT_LANG";

/// Returns an environment variable, unless it is empty.
pub fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Returns the language of the locale variables, with the precedence of the C library.
pub fn language_of_system() -> Language {
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().find_map(variable);
    locale.map_or(Language::En, |locale| Language::of_tag(&locale))
}
