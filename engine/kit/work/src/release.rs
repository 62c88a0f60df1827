//! The release and the build of labkit, which reports and saved work record as `madeWith`.
//!
//! Invariants: whatever else changes in a format, `madeWith.labkit` keeps its place, so that an older labkit can tell a newer
//! file from a damaged one. A patch release changes no format, so its files are never too new. A replay never depends on
//! the stamp.

use std::fmt;
use std::sync::{LazyLock, OnceLock};

use labkit_edition::Edition;
use labkit_text::{Text, text};
use semver::Version;
use serde::{Deserialize, Serialize};

/// A submission has its stamp in a comment, which every release finds even if it cannot parse the rest.
const COMMENT_PREFIX: &str = "# madeWith: ";

static BUILD: OnceLock<&str> = OnceLock::new();

/// A version of labkit, and the source that it was built from.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Release {
    #[serde(rename = "labkit")]
    version: Version,
    /// A digest of the source. Release 0.1.0 has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    build: Option<String>,
}

/// The error for a file that a newer release has written. Reading it could lose the parts that this release does not know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NewerRelease {
    Version(Version),
    /// The file has a recording that this labkit cannot replay.
    Edition(Edition),
}

/// The parts of a JSON file that can hold its stamp. In a journal, the stamp is inside `snapshot`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StampedFile {
    made_with: Option<Release>,
    edition: Option<Edition>,
    snapshot: Option<Box<StampedFile>>,
}

impl StampedFile {
    fn check_stamps(&self) -> Result<(), NewerRelease> {
        if let Some(release) = &self.made_with {
            release.check_not_newer()?;
        }
        if let Some(edition) = self.edition {
            NewerRelease::check_edition(edition)?;
        }
        self.snapshot.as_ref().map_or(Ok(()), |snapshot| snapshot.check_stamps())
    }
}

impl Release {
    /// Sets the build of this process. The host calls this once, before anything reads the release; later calls are
    /// ignored. As a constant, the build would recompile this crate after every edit.
    pub fn set_build(build: &'static str) {
        BUILD.get_or_init(|| build);
    }

    /// The release of this process.
    pub fn current() -> Release {
        let version = env!("CARGO_PKG_VERSION").parse().expect("Cargo has validated the version");
        Release { version, build: BUILD.get().map(ToString::to_string) }
    }

    /// The release of a file without a stamp.
    pub fn unstamped() -> Release {
        Release { version: Version::new(0, 1, 0), build: None }
    }

    /// What `--version` prints after the program's name.
    pub fn version_line() -> &'static str {
        static LINE: LazyLock<String> = LazyLock::new(|| Release::current().to_string());
        &LINE
    }

    /// Whether both the version and the build are those of this process.
    pub fn is_current(&self) -> bool {
        *self == Release::current()
    }

    /// Formats the first line of a submission.
    pub fn to_yaml_comment(&self) -> String {
        let stamp = serde_json::to_string(self).expect("a release is plain data");
        format!("{COMMENT_PREFIX}{stamp}\n")
    }

    /// Fails if a JSON file or a submission is from a newer release. A damaged file passes, and its reader reports it.
    pub fn check_file(content: &[u8]) -> Result<(), NewerRelease> {
        match serde_json::from_slice::<StampedFile>(content) {
            Ok(file) => file.check_stamps(),
            Err(_) => Release::of_comment(content).map_or(Ok(()), |release| release.check_not_newer()),
        }
    }

    pub(crate) fn without_build(self) -> Release {
        Release { build: None, ..self }
    }

    /// Fails if this release has a higher major or minor version than the running one.
    pub(crate) fn check_not_newer(&self) -> Result<(), NewerRelease> {
        let version = &self.version;
        let current = Release::current().version;
        if (version.major, version.minor) > (current.major, current.minor) {
            return Err(NewerRelease::Version(version.clone()));
        }
        Ok(())
    }

    fn of_comment(content: &[u8]) -> Option<Release> {
        let mut comments = str::from_utf8(content).ok()?.lines().take_while(|line| line.starts_with('#'));
        let stamp = comments.find_map(|line| line.strip_prefix(COMMENT_PREFIX))?;
        serde_json::from_str(stamp).ok()
    }
}

impl fmt::Display for Release {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.build {
            Some(build) => write!(formatter, "{} (build {})", self.version, build.escape_debug()),
            None => self.version.fmt(formatter),
        }
    }
}

impl NewerRelease {
    pub fn check_edition(edition: Edition) -> Result<(), NewerRelease> {
        if edition.is_known() { Ok(()) } else { Err(NewerRelease::Edition(edition)) }
    }

    pub fn version(&self) -> Option<&Version> {
        match self {
            NewerRelease::Version(version) => Some(version),
            NewerRelease::Edition(_) => None,
        }
    }

    pub fn message(&self, file: impl Into<Text>) -> Text {
        let file = file.into();
        match self {
            NewerRelease::Version(newer) => text!(
                "{file} is from labkit {newer}, which is newer than this labkit ({current})",
                newer = newer.to_string(),
                current = Release::current().version.to_string()
            ),
            NewerRelease::Edition(edition) => text!(
                "{file} was recorded in edition {edition} of the simulation, and this labkit has only editions 1 to {current}",
                edition = edition.to_string(),
                current = Edition::CURRENT.to_string()
            ),
        }
    }

    pub fn advice(&self) -> Text {
        match self {
            NewerRelease::Version(newer) => {
                text!(
                    "the file is not at fault; open it with labkit {newer} or later",
                    newer = newer.to_string()
                )
            }
            NewerRelease::Edition(_) => {
                text!("the file is not at fault; open it with the labkit that wrote it, or a later one")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_not_newer(content: &str, newer: Option<&str>) {
        let found = Release::check_file(content.as_bytes()).err();
        assert_eq!(found, newer.map(|version| NewerRelease::Version(version.parse().unwrap())));
    }

    #[test]
    fn a_newer_file_is_recognized_whatever_else_it_contains() {
        check_not_newer(r#"{"madeWith": {"labkit": "99.0.0", "more": 1}, "steps": 7}"#, Some("99.0.0"));
        check_not_newer(r#"{"snapshot": {"madeWith": {"labkit": "0.100.0"}}}"#, Some("0.100.0"));
        check_not_newer(
            "# mine\r\n# madeWith: {\"labkit\": \"99.0.0-rc.1\"}\r\nmore: [",
            Some("99.0.0-rc.1"),
        );
    }

    #[test]
    fn a_snapshot_of_an_unknown_edition_is_refused_by_its_number() {
        for content in
            [r#"{"edition": 99}"#, r#"{"snapshot": {"madeWith": {"labkit": "0.1.0"}, "edition": 99}}"#]
        {
            let newer = Release::check_file(content.as_bytes()).unwrap_err();
            assert!(newer.message("it").en.starts_with("it was recorded in edition 99 "));
        }
        check_not_newer(r#"{"edition": 1}"#, None);
    }

    #[test]
    fn older_files_patch_releases_other_builds_and_damaged_files_pass() {
        let mut patched = Release::current();
        patched.version.patch += 1;
        check_not_newer(&patched.to_yaml_comment(), None);
        check_not_newer(r#"{"madeWith": {"labkit": "0.1.0"}}"#, None);
        check_not_newer(
            &Release { build: Some("ffffffff".to_owned()), ..Release::current() }.to_yaml_comment(),
            None,
        );
        check_not_newer("lab: a\n# madeWith: {\"labkit\": \"99.0.0\"}", None);
        check_not_newer(r#"{"madeWith": {"labkit": "#, None);
    }
}
