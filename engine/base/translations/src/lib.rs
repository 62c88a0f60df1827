//! The built-in translations of labkit's messages: one catalogue for each language, in `locales/`.
//!
//! Invariant: only the hosts use this crate, so that a translated message rebuilds no other.

use labkit_text::{Catalogue, Entry, Language};

static CATALOGUES: &[(Language, Catalogue)] = include!(concat!(env!("OUT_DIR"), "/built_in.rs"));

/// Makes the catalogues available in this process. A host calls it before it formats any message.
pub fn supply() {
    labkit_text::supply(CATALOGUES);
}

#[cfg(test)]
mod tests {
    use labkit_text::template;

    use super::*;

    #[test]
    fn particles_follow_a_value_but_never_change_it() {
        supply();
        let korean = |tag: &str| tag.parse::<Language>().unwrap_err().in_language(Language::Ko);
        assert!(korean("web").starts_with("`web`은 "));
        assert!(korean("{tag}을(를)").starts_with("`{tag}을(를)`은 "));
        assert!(korean("Pod").starts_with("`Pod`는 "));
    }

    #[test]
    fn the_template_has_every_message_and_no_translation() {
        supply();
        let empty = Catalogue::parse(&template(Language::of_tag("ja"))).unwrap();
        assert!(empty.entries().eq(CATALOGUES[0].1.entries().map(|(message, _)| (message, Vec::new()))));
    }
}
