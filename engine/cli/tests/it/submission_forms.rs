//! Tests that submissions are found in all the forms in which learning platforms, operating systems, browsers and
//! people save them. Each gets its points, or a report that names the problem.

use std::io::{Cursor, Write};
use std::path::Path;

use labkit_course::variants::student_seed;
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_sim::Seed;
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::class::row;
use crate::home::Home;

/// A lab that is graded quickly, with a different number for each student.
const LAB: &str = "\
cluster: {etcd: {members: 1}}
variants: {number: {integer: [1000, 999999]}}
tasks:
  - id: find
    title: {en: Find it, ko: 찾기}
    checks: [{id: told, title: {en: The number, ko: 번호}, points: 10, answer: {id: number, equals: \"int(${number})\"}}]
";
const HEAD: &str = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: dice\n";

/// Writes the lab into a home folder, and loads it.
fn dice_lab(home: &Home) -> LabFolder {
    home.write_lab("dice", LAB);
    let files = ["lab.yaml", "README.md", "start/submission.yaml"];
    let files = files.map(|name| (name.to_owned(), home.read(&format!("dice/{name}")).into_bytes()));
    load_lab(&MemoryFiles(files.into()), "").expect("the lab is good")
}

/// Returns a submission with the right answer, written with a thousands separator, and a comment in Korean.
fn right_submission(lab: &LabFolder, student: &str) -> String {
    let (_, values) = lab.draw_variants(Seed(student_seed("dice", student)));
    let number = values["number"].to_string();
    let (thousands, rest) = number.split_at(number.len() - 3);
    format!("{HEAD}# 문제의 답입니다\nanswers: {{number: \"{thousands},{rest}\"}}\n")
}

pub fn zipped(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(bytes).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

pub fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// Number of cases in [`deform`], which returns the path and the content of a changed submission.
const CASES: usize = 18;

fn deform(case: usize, student: &str, text: &str) -> (String, Vec<u8>) {
    let plain = text.as_bytes().to_vec();
    let windows = text.replace('\n', "\r\n");
    let packed =
        || zipped(&[("dice/submission.yaml", text.as_bytes()), ("__MACOSX/dice/._submission.yaml", b"\0")]);
    let apart: String = student.nfd().collect();
    match case {
        0 => (format!("{student}_6041_assignsubmission_file_/submission.yaml"), plain),
        1 => (format!("{student}_6042_assignsubmission_file_/dice.zip"), packed()),
        2 => (format!("{student}_LATE_6043_77_submission-2.yaml"), plain),
        3 => (format!("{student}_6044_78_homework.zip"), packed()),
        4 => (format!("{student}/homework/dice (2)/submission.yaml"), plain),
        5 => (format!("{student}/submission.yml"), plain),
        6 => (format!("{student}/Submission (1).YAML"), plain),
        7 => (format!("{student}/submission.yaml.txt"), format!("\u{feff}{windows}").into_bytes()),
        8 => (format!("{student}/submission.yaml"), utf16(&windows)),
        9 => (format!("{student}/submission.yaml"), text.replace('\n', "\r").into_bytes()),
        10 => (format!("{student}/submission.yaml"), text.replace(": ", ":\u{a0}").into_bytes()),
        11 => (format!("{apart}/submission.yaml"), plain),
        12 => (format!("{student}.zip"), packed()),
        13 => (format!("{student} (1).yaml"), plain),
        14 => (format!("{student}/submission.yaml"), encoding_rs::EUC_KR.encode(text).0.into_owned()),
        // The remaining cases are unreadable. Their reports must say why.
        15 => (format!("{student}/submission.docx"), packed()),
        16 => (format!("{student}/homework.egg"), b"EGGA".to_vec()),
        _ => (
            format!("{student}/submission.yaml"),
            text.replace("answers: {", "answers:\n\t").replace('}', "").into_bytes(),
        ),
    }
}

fn expected_problem(case: usize) -> Option<&'static str> {
    match case {
        15 => Some("submission.docx"),
        16 => Some("homework.egg is in an archive format"),
        17 => Some("a tab"),
        _ => None,
    }
}

/// Writes a class in which a third of the submissions are changed. Returns each student with the case, if any.
fn class(home: &Home, folder: &str, size: usize) -> Vec<(String, Option<usize>)> {
    let lab = dice_lab(home);
    let students = (0..size).map(|index| {
        let student = format!("한지우{index:04}");
        let text = right_submission(&lab, &student);
        let case = index.is_multiple_of(3).then_some(index / 3 % CASES);
        let (path, bytes) = match case {
            Some(case) => deform(case, &student, &text),
            None => (format!("{student}/submission.yaml"), text.into_bytes()),
        };
        home.write(&format!("{folder}/{path}"), bytes);
        (student, case)
    });
    students.collect()
}

#[track_caller]
fn check_grades(graded: &str, students: &[(String, Option<usize>)]) {
    let class: Value = serde_json::from_str(graded).unwrap();
    assert_eq!(class["submissions"].as_array().unwrap().len(), students.len());
    for (student, case) in students {
        let row = row(&class, student);
        match case.and_then(expected_problem) {
            None => assert_eq!(
                (&row["points"], &row["problems"]),
                (&10.into(), &serde_json::json!([])),
                "{case:?} {row}"
            ),
            Some(says) => {
                assert!(row["outcome"] == "refused" && row["problems"].to_string().contains(says), "{row}")
            }
        }
    }
}

/// Returns the size of the class: LABKIT_SEEDS, but at least one student per case.
fn class_size() -> usize {
    let seeds = labkit_test_host::number_in("LABKIT_SEEDS").map(|seeds| seeds as usize);
    seeds.unwrap_or(0).max(3 * CASES)
}

#[test]
fn a_class_gets_its_points_in_every_form_of_submission() {
    let home = Home::new();
    let students = class(&home, "class/handed-in", class_size());
    home.write("class/.DS_Store", "\0");
    home.write("class/__MACOSX/handed-in/._x", "\0");
    let on_disk = home.run(&["grade", "dice", "class", "--format", "json"]).exits_with(0).out;
    check_grades(&on_disk, &students);
    // The same class as a single ZIP file.
    let files = crate::class::folder_contents(&home.path().join("class"));
    let root = home.path().join("class").to_string_lossy().into_owned();
    let files: Vec<(&str, &[u8])> =
        files.iter().map(|(path, bytes)| (path[root.len() + 1..].as_ref(), bytes.as_slice())).collect();
    home.write("class.zip", zipped(&files));
    let packed = home.run(&["grade", "dice", "class.zip", "--format", "json"]).exits_with(0).out;
    assert!(packed == on_disk, "a class in a ZIP file has other grades");
}

#[test]
fn run_and_grade_find_the_same_submission() {
    let home = Home::new();
    let lab = dice_lab(&home);
    let text = right_submission(&lab, "kim");
    home.write("a/homework/Submission (1).yml", &text);
    home.write("b.zip", zipped(&[("dice/submission.yaml", text.as_bytes())]));
    home.write("c/mine.yaml", utf16(&text));
    let seed = student_seed("dice", "kim").to_string();
    for path in ["a", "b.zip", "c", "c/mine.yaml"] {
        assert!(home.path().join(path).exists());
        let ran = home.run(&["run", "./dice", "--submission", path, "--seed", &seed]).exits_with(0);
        assert!(ran.out.contains("10/10"), "{path}: {}", ran.out);
    }
    home.write("d/report.docx", "PK");
    home.run(&["run", "./dice", "--submission", "d"]).exits_with(2).err_has(&["found report.docx"]);
}

#[test]
fn a_hostile_archive_affects_only_its_own_submission() {
    let home = Home::new();
    let lab = dice_lab(&home);
    home.write("class/kim/submission.yaml", right_submission(&lab, "kim"));
    let mut linked = ZipWriter::new(Cursor::new(Vec::new()));
    linked.add_symlink("submission.yaml", "/etc/passwd", SimpleFileOptions::default()).unwrap();
    home.write("class/link.zip", linked.finish().unwrap().into_inner());
    home.write("class/out.zip", zipped(&[("../kim/submission.yaml", HEAD.as_bytes())]));
    let endless = vec![b'#'; 9 << 20];
    home.write("class/bomb.zip", zipped(&[("submission.yaml", &endless)]));
    let graded = home.run(&["grade", "dice", "class", "--format", "json"]).exits_with(0).out;
    let class: Value = serde_json::from_str(&graded).unwrap();
    assert_eq!(row(&class, "kim")["points"], 10);
    for (student, says) in [("link", "a link"), ("out", "points outside"), ("bomb", "larger than 8 MiB")] {
        let row = row(&class, student);
        assert!(row["outcome"] == "refused" && row["problems"].to_string().contains(says), "{row}");
    }
    assert!(!Path::new(&home.path().join("kim")).exists());
}
