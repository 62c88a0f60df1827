//! The built-in images, and what labkit knows about their contents.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::{Catalogue, Image};
use crate::upstream_tests;

static BUILTIN: LazyLock<BTreeMap<String, Builtin>> = LazyLock::new(|| {
    serde_yaml::from_str(&[include_str!("builtin.yaml"), upstream_tests::IMAGES].concat())
        .expect("the built-in images are valid")
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Builtin {
    image: Image,
    contents: Contents,
}

/// Contents of a built-in image. Images that a lab declares, and images that nobody declares, have none: they may
/// contain every program.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Contents {
    /// Variables that the image sets.
    pub environment: BTreeMap<String, String>,
    /// Id of the user that the image's containers run as.
    pub user: i64,
    /// The code that its containers run: a name in the list of this crate, or else in that of the crate `cluster`.
    pub(crate) entrypoint: Option<String>,
    /// Commands that start the image's own program. With `bash`, the image also has this shell.
    pub(crate) programs: Vec<String>,
    /// Programs of the crate `cluster` that the image has in `/bin`.
    pub(crate) tools: Vec<String>,
    /// Paths and texts of the files in a volume of this image. Its containers do not have them.
    pub(super) files: BTreeMap<String, String>,
    pub(crate) site: Option<Site>,
    /// Major and minor number of the newest version, if the tags are versions.
    newest: Option<(u32, u32)>,
}

/// The files that an image's web server delivers on its ports.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Site {
    pub root: String,
    /// Content of `index.html`.
    pub index: String,
}

/// Words that a tag of an official image can begin with, if it does not begin with a version.
const TAG_WORDS: [&str; 17] = [
    "latest", "stable", "mainline", "alpine", "slim", "perl", "lts", "rolling", "edge", "musl", "glibc",
    "uclibc", "bullseye", "bookworm", "trixie", "jammy", "noble",
];
/// Number of versions after the newest known one that are accepted, because new versions keep being released.
const LATER_VERSIONS: u32 = 5;

impl Contents {
    /// Whether the image can have this tag. It finds typing errors such as `1.277`, `v1.27` and `lastest`.
    pub(super) fn has_tag(&self, tag: &str) -> bool {
        let Some((major, minor)) = self.newest else { return true };
        let first_word = tag.split('-').next().unwrap_or_default();
        if !tag.starts_with(|letter: char| letter.is_ascii_digit()) {
            return TAG_WORDS
                .contains(&first_word.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'));
        }
        let mut numbers = first_word.split('.').map(|number| {
            number.trim_end_matches(|letter: char| letter.is_ascii_alphabetic()).parse::<u32>().ok()
        });
        match (numbers.next().flatten(), numbers.next()) {
            (Some(own), Some(Some(own_minor))) if own == major => own_minor <= minor + LATER_VERSIONS,
            (Some(_), Some(None)) | (None, _) => false,
            (Some(own), _) => own <= major + LATER_VERSIONS,
        }
    }
}

pub(super) fn builtin() -> Catalogue {
    let image =
        |builtin: &'static Builtin| Image { contents: Some(&builtin.contents), ..builtin.image.clone() };
    Catalogue(BUILTIN.iter().map(|(name, builtin)| (name.clone(), image(builtin))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistyped_tags_do_not_exist() {
        let nginx = &BUILTIN["nginx"].contents;
        for tag in
            ["latest", "1", "1.27", "1.27.3", "1.27-alpine", "stable-alpine", "1.30", "2", "alpine3.20"]
        {
            assert!(nginx.has_tag(tag), "{tag}");
        }
        for tag in ["1.277", "1.72", "v1.27", "lastest", "127", "1.x", "alpin"] {
            assert!(!nginx.has_tag(tag), "{tag}");
        }
    }
}
