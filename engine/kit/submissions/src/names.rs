//! Recognizes file names that learning platforms, operating systems and browsers have changed, and the student's name
//! in them.

use std::ffi::OsStr;
use std::sync::LazyLock;

use labkit_notation::manifests::{self, NameMatch};
use labkit_reports::report::{Platform, Source};
use regex::{Captures, Regex};
use unicode_normalization::UnicodeNormalization;

use crate::time::WrittenTime;

/// Moodle: `Kim Minsu_60417_assignsubmission_file_`, followed by the file's name if the download has no folders.
static MOODLE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^(?<name>.+)_(?<number>\d+)_assignsubmission_[a-z]+_?(?<file>.*)$").expect("a constant")
});

/// Canvas: `kimminsu_LATE_12345_67890_submission.yaml`. The name of a group may contain `_`, as in `team_blue_2`.
static CANVAS: LazyLock<Regex> = LazyLock::new(|| {
    let name = r"(?<name>[^_]+(?:_[^\d_][^_]*)*?(?:_\d{1,2})?)";
    let pattern = format!(r"^{name}_(?<late>LATE_)?(?<number>\d+)_(?<upload>\d+)_(?<file>.+)$");
    Regex::new(&pattern).expect("a constant")
});

/// Canvas with anonymous grading: `LATE_anon_Qx7Tb_67890_submission.yaml`.
static CANVAS_ANONYMOUS: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^(?<late>LATE_)?(?<name>anon_[A-Za-z0-9]{5})_(?<upload>\d+)_(?<file>.+)$")
        .expect("a constant")
});

/// Brightspace: `70311-4711 - Sora Han - Oct 5, 2026 1159 PM`, followed by the file's name if the download has no folders.
static BRIGHTSPACE: LazyLock<Regex> = LazyLock::new(|| {
    let day = r"(?<day>(?:[^-]|-\d)*?20\d\d(?:[^-]|-\d)*?)";
    let clock = r"(?<hour>\d{1,2})[:_.h]?(?<minute>\d\d)(?<half> ?[AaPp][Mm])?";
    let pattern = format!(r"^(?<number>\d+)-\d+ - (?<name>.+?) ?- {day} {clock}(?: - (?<file>.+))?$");
    Regex::new(&pattern).expect("a constant")
});

/// The parts of a name that a platform has given to a file or folder.
#[derive(Debug, PartialEq, Eq)]
pub struct PlatformName<'a> {
    pub source: Source,
    /// Canvas's id of the file, or the time in Brightspace. It grows with every upload.
    pub upload: u64,
    /// The name that the student gave the file.
    pub file: &'a str,
}

/// Whether a file was created by the operating system and not by the student.
pub(crate) fn is_system_file(name: &OsStr) -> bool {
    let system_files = [
        "__macosx",
        "thumbs.db",
        "ehthumbs.db",
        "desktop.ini",
        "$recycle.bin",
        "@eadir",
        "lost+found",
        "system volume information",
    ];
    let name = name.to_string_lossy().to_lowercase();
    name.starts_with("~$") || system_files.contains(&name.as_str())
}

impl<'a> PlatformName<'a> {
    /// Parses the name that any platform has given to a file.
    pub fn of_file(name: &'a str) -> Option<PlatformName<'a>> {
        let of_canvas = || CANVAS_ANONYMOUS.captures(name).or_else(|| CANVAS.captures(name));
        PlatformName::of_folder(name).or_else(|| Some(PlatformName::new(Platform::Canvas, &of_canvas()?)))
    }

    /// Parses the name that Moodle or Brightspace has given to a folder. Canvas creates no folders.
    pub fn of_folder(name: &'a str) -> Option<PlatformName<'a>> {
        let of_moodle = MOODLE.captures(name).map(|parts| PlatformName::new(Platform::Moodle, &parts));
        of_moodle.or_else(|| Some(PlatformName::new(Platform::Brightspace, &BRIGHTSPACE.captures(name)?)))
    }

    fn new(platform: Platform, parts: &Captures<'a>) -> PlatformName<'a> {
        let part = |name: &str| parts.name(name).map(|part| part.as_str());
        let source = Source {
            name: parts["name"].trim().to_owned(),
            platform: Some(platform),
            number: part("number").map(str::to_owned),
            late: part("late").is_some(),
            submitted: part("day").map(|day| {
                format!("{day} {}:{}{}", &parts["hour"], &parts["minute"], part("half").unwrap_or_default())
            }),
            upload: Some(parts[0].to_owned()),
            ..Source::default()
        };
        let time = source.submitted.as_deref().and_then(WrittenTime::parse).map(WrittenTime::order);
        let upload = part("upload").and_then(|upload| upload.parse().ok()).or(time).unwrap_or(0);
        PlatformName { source, upload, file: part("file").unwrap_or_default() }
    }
}

/// Returns the student's name from a file such as `kim.yaml`, or `kim (1).zip` after a second download.
pub fn student_of_file(name: &str) -> &str {
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    let stem = without_copy_number(stem).unwrap_or(stem);
    stem.strip_suffix(".labkit").unwrap_or(stem)
}

/// Removes the number that a browser adds to a second download, as in `kim (1)`.
fn without_copy_number(stem: &str) -> Option<&str> {
    let (name, number) = stem.strip_suffix(')')?.rsplit_once('(')?;
    let is_number = number.bytes().all(|byte| byte.is_ascii_digit());
    (is_number && !name.trim().is_empty()).then(|| name.trim_end())
}

/// Normalizes an identifier. Leading zeros are ignored, because spreadsheets remove them.
pub fn id_key(id: &str) -> String {
    let id = id.trim().nfkc().collect::<String>().to_lowercase();
    let is_number = id.bytes().all(|byte| byte.is_ascii_digit());
    if is_number && !id.is_empty() { format!("0{}", id.trim_start_matches('0')) } else { id }
}

/// Whether a file has the name of a page's export, such as `kill-the-leader.labkit (1).json`.
pub fn is_export(name: &str) -> bool {
    let name = name.to_lowercase();
    name.ends_with(".json") && name.contains(".labkit")
}

/// Compares a file name with the wanted one, in any Unicode form. See [`manifests::match_name`].
pub fn match_name(wanted: &str, name: &str) -> Option<NameMatch> {
    manifests::match_name(&to_nfc(wanted.as_ref()), &to_nfc(name.as_ref()))
}

/// Normalizes a name to Unicode NFC. macOS stores Korean names decomposed.
pub(crate) fn to_nfc(name: &OsStr) -> String {
    name.to_string_lossy().nfc().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn platform_file_names_contain_the_student() {
        let parse = |name: &'static str| {
            let PlatformName { source, file, .. } = PlatformName::of_file(name)?;
            assert_eq!(source.late, name.contains("LATE_"), "{name}");
            Some((source.name, source.number.unwrap_or_default(), file))
        };
        let is = |student: &str, number: &str, file| Some((student.to_owned(), number.to_owned(), file));
        assert_eq!(parse("Kim Minsu_17_assignsubmission_file_"), is("Kim Minsu", "17", ""));
        assert_eq!(parse("Kim Minsu_17_assignsubmission_file"), is("Kim Minsu", "17", ""));
        assert_eq!(parse("김민수_17_assignsubmission_file_a b.yaml"), is("김민수", "17", "a b.yaml"));
        assert_eq!(parse("kimminsu_12_345_submission-1.yaml"), is("kimminsu", "12", "submission-1.yaml"));
        assert_eq!(parse("kimminsu_LATE_12_345_a_b.zip"), is("kimminsu", "12", "a_b.zip"));
        assert_eq!(parse("kimminsu_703_812_01_web.yaml"), is("kimminsu", "703", "01_web.yaml"));
        assert_eq!(parse("team_blue_2_LATE_703_812_a.yaml"), is("team_blue_2", "703", "a.yaml"));
        assert_eq!(parse("team_1_703_812_a.yaml"), is("team_1", "703", "a.yaml"));
        assert_eq!(parse("LATE_anon_Qx7Tb_812_a.yaml"), is("anon_Qx7Tb", "", "a.yaml"));
        for name in ["kim", "kim_12", "kim_minsu_a.yaml", "2024_1"] {
            assert_eq!(parse(name), None, "{name}");
        }
        assert_eq!(PlatformName::of_folder("kim_12_345_a"), None, "Canvas has no folders");
    }

    #[test]
    fn changed_file_names_are_recognized() {
        let same = [
            "submission.yaml",
            "Submission.YAML",
            "submission.yml",
            "submission.yaml.txt",
            "submission (1).yaml",
            "submission(2).yaml",
            "submission-1.yaml",
            "submission-5b1c6a52-7c0e-4f0a-9d55-3e6f1a2b4c7d.yaml",
            "submission 2.yaml",
            "submission copy.yaml",
            "submission - Copy (2).yaml",
            "submission - 복사본.yaml",
            "Copy of submission.yaml",
        ];
        for name in same {
            assert!(match_name("submission.yaml", name).is_some(), "{name}");
        }
        for name in
            ["my submission.yaml", "submission.json", "submission", "submission_metadata.yml", "note.yaml"]
        {
            assert_eq!(match_name("submission.yaml", name), None, "{name}");
        }
        let near = |name| match_name("submission.yaml", name);
        assert!(near("submission.yaml") > near("submission (1).yaml"));
        assert!(near("submission (2).yaml") > near("submission (1).yaml"));
        assert!(near("submission-1.yaml") > near("submission.yaml"), "resubmitted");
        assert!(
            match_name("pod-1.yaml", "Pod-1.yml").is_some()
                && match_name("pod-1.yaml", "pod-2.yaml").is_none()
        );
    }

    #[test]
    fn a_file_of_a_class_is_named_after_its_student() {
        for name in ["kim.yaml", "kim (1).zip", "kim(2).yml"] {
            assert_eq!(student_of_file(name), "kim");
        }
        assert_eq!(student_of_file("kim-1 (b).yaml"), "kim-1 (b)");
        assert_eq!(student_of_file("(1).yaml"), "(1)");
    }
}
