//! Tests with folders and archives as platforms and students produce them.

use std::fs;
use std::io::{Cursor, Write};
use std::os::unix::fs::symlink;

use labkit_course::Files;
use labkit_text::Language;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::*;
use crate::recognition::SUBMISSION;

const NOTE: &str = "kind: Submission\nlab: note\n";
const OTHER: &str = "kind: Submission\nlab: other\n";

type Packed<'a> = (&'a str, &'a [u8]);

fn zipped(files: &[Packed<'_>]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn folder(files: &[Packed<'_>]) -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        let path = dir.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
    dir
}

fn find(path: &std::path::Path) -> Result<SubmissionFiles, labkit_text::Text> {
    SubmissionFiles::only(SubmissionFiles::find_all(path, &[], "note")?)
}

/// Checks which file is found as the submission for the lab `note`.
#[track_caller]
fn check(files: &[Packed<'_>], expected: &str) -> SubmissionFiles {
    let dir = folder(files);
    let found = find(dir.path()).unwrap_or_else(|refusal| panic!("{}", refusal.en));
    assert_eq!(found.submission.path, expected);
    assert_eq!(found.read(SUBMISSION).unwrap(), NOTE.as_bytes());
    found
}

#[track_caller]
fn check_refusal(files: &[Packed<'_>], says: &str) {
    let refusal = find(folder(files).path()).expect_err("nothing is to be found");
    assert!(refusal.en.contains(says), "{}", refusal.en);
    let words = Vec::from_iter(refusal.for_language(Language::Ko).split(' '));
    let is_english = |word: &&str| word.chars().all(|letter| letter.is_ascii_lowercase());
    assert!(!words.windows(2).any(|pair| pair.iter().all(is_english)), "{words:?}");
}

#[test]
fn a_submission_is_found_in_folders_and_archives() {
    let note = NOTE.as_bytes();
    check(&[("submission.yaml", note), ("old/submission.yaml", OTHER.as_bytes())], "submission.yaml");
    check(
        &[("note/submission.yaml", note), ("other/submission.yaml", OTHER.as_bytes())],
        "note/submission.yaml",
    );
    check(
        &[("submission.yaml", OTHER.as_bytes()), ("a b/Submission (1).yml", note)],
        "a b/Submission (1).yml",
    );
    check(&[("x/submission.yaml", note), ("y/submission.yaml", note)], "x/submission.yaml");
    check(&[("__MACOSX/._submission.yaml", b"\0"), ("homework.yaml", note)], "homework.yaml");
    let inner = zipped(&[("note/submission.yaml", note), ("__MACOSX/note/._submission.yaml", b"\0")]);
    check(&[("homework.zip", &inner)], "note/submission.yaml");
    let other = zipped(&[("submission.yaml", OTHER.as_bytes())]);
    check(
        &[("1.zip", &other), ("2.zip", &inner), ("submission.yaml", OTHER.as_bytes())],
        "note/submission.yaml",
    );
    check(&[("all.zip", &zipped(&[("homework.ZIP", &inner)]))], "note/submission.yaml");
}

#[test]
fn the_best_match_is_used_and_the_other_is_noted() {
    let found = check(
        &[("submission.yaml", NOTE.as_bytes()), ("submission (1).yaml", b"lab: note")],
        "submission.yaml",
    );
    assert!(
        found.notes[0].en.contains("submission (1).yaml in the same folder has different content"),
        "{:?}",
        found.notes
    );
    let twice = [("submission.yaml", NOTE.as_bytes()), ("submission (1).yaml", NOTE.as_bytes())];
    assert!(check(&twice, "submission.yaml").notes.is_empty());
}

#[test]
fn a_missing_submission_is_reported_with_the_files_found() {
    check_refusal(&[], "the folder is empty");
    check_refusal(&[("report.docx", b"PK")], "found report.docx");
    check_refusal(&[("homework.egg", b"EGGA")], "homework.egg is in an archive format");
    check_refusal(
        &[("a/submission.yaml", NOTE.as_bytes()), ("b/submission.yaml", b"lab: note")],
        "several submissions",
    );
    check_refusal(
        &[("homework.zip", b"PK\x03\x04 and no more")],
        "homework.zip: cannot be read: a damaged ZIP file",
    );
    check_refusal(
        &[("homework.zip", &zipped(&[("a.txt", b"hello")]))],
        "homework.zip: there is no submission.yaml",
    );
    check_refusal(&[("homework.zip", &zipped(&[("../a.yaml", NOTE.as_bytes())]))], "points outside");
}

#[test]
fn file_names_match_in_any_unicode_form() {
    let apart = "\u{1106}\u{1166}\u{1106}\u{1169}.yaml";
    let dir = folder(&[
        ("note/submission.yaml", NOTE.as_bytes()),
        (&format!("note/{apart}"), b"a"),
        ("note/Web.yml", b"b"),
    ]);
    let found = find(dir.path()).unwrap();
    assert_eq!(found.read("메모.yaml").unwrap(), b"a");
    assert_eq!(found.read("./web.yaml").unwrap(), b"b");
    assert_eq!(found.read("submission.yml").unwrap(), NOTE.as_bytes());
    assert!(found.read("nowhere.yaml").is_err());
}

#[test]
fn archive_names_in_the_korean_code_page_are_decoded() {
    let (korean, _, _) = encoding_rs::EUC_KR.encode("첫번째과제");
    let mut zip = zipped(&[("QQQQQQQQQQ\\submission.yaml", NOTE.as_bytes())]);
    while let Some(at) = zip.windows(10).position(|bytes| bytes == b"QQQQQQQQQQ") {
        zip[at..at + 10].copy_from_slice(&korean);
    }
    check(&[("a.zip", &zip)], "첫번째과제/submission.yaml");
}

#[test]
fn a_submission_can_read_other_files_of_the_same_student() {
    let dir = folder(&[
        ("kim_12_1_submission.yaml", NOTE.as_bytes()),
        ("kim_12_2_web.yaml", b"kim's"),
        ("kimm_13_3_web.yaml", b"another's"),
        ("lee_14_4_submission.yaml", OTHER.as_bytes()),
    ]);
    let found = SubmissionFiles::find_all(
        &dir.path().join("kim_12_1_submission.yaml"),
        &["kim_12_2_web.yaml".into()],
        "note",
    )
    .unwrap()
    .remove(0);
    assert_eq!(found.read("web.yaml").unwrap(), b"kim's");
    assert!(
        found.read("lee_14_4_submission.yaml").is_err(),
        "a submission cannot read those of other students"
    );
}

#[test]
fn links_and_large_submissions_are_refused() {
    let files: Vec<(String, Vec<u8>)> =
        (0..10).map(|index| (format!("inner/{index}.yaml"), vec![b'a'; 1 << 20])).collect();
    let mut all: Vec<Packed<'_>> =
        files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
    all.push(("submission.yaml", NOTE.as_bytes()));
    let large = vec![b'a'; (8 << 20) + 1];
    all.push(("large.yaml", &large));
    let dir = folder(&all);
    symlink("inner/0.yaml", dir.path().join("link")).unwrap();
    symlink("inner", dir.path().join("folder")).unwrap();
    let zip = dir.path().with_extension("zip");
    fs::write(&zip, zipped(&all)).unwrap();
    let on_disk = find(dir.path()).unwrap();
    let packed = find(&zip).unwrap();
    fs::remove_file(&zip).unwrap();
    for (path, says) in [
        ("link", "a link"),
        ("folder/0.yaml", "a link"),
        ("inner", "not a regular file"),
        ("inner/0.yaml/x", "Not a directory"),
        ("a\0b", "NUL byte"),
    ] {
        let refusal = on_disk.read(path).unwrap_err().to_string();
        assert!(refusal.contains(says), "{path}: {refusal}");
    }
    for files in [on_disk, packed] {
        let refusal = |path: &str| files.read(path).unwrap_err().to_string();
        for path in ["inner/../inner/0.yaml", "/etc/passwd", "../x"] {
            assert!(refusal(path).contains("points outside"), "{path}: {}", refusal(path));
        }
        assert!(refusal("large.yaml").contains("larger than 8 MiB"));
        (0..8).for_each(|index| drop(files.read(&format!("./inner/{index}.yaml")).unwrap()));
        assert!(refusal("inner/8.yaml").contains("exceeds 8 MiB"));
    }
}

#[test]
fn a_link_in_an_archive_is_refused() {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    zip.add_symlink("submission.yaml", "/etc/passwd", SimpleFileOptions::default()).unwrap();
    let zip = zip.finish().unwrap().into_inner();
    let dir = folder(&[("a.zip", &zip)]);
    let found = find(dir.path()).unwrap();
    assert!(found.read(SUBMISSION).unwrap_err().to_string().contains("a link"));
}
