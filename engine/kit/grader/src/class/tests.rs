//! Tests with downloads as the platforms create them.

use std::fs;

use super::*;

const ROSTER: &str = "id,name,email\n101,Sora Han,sora@x\n102,Min Kim,\n103,Min Kim,\n";

/// Creates a class from downloads with these files. `NAME=ID` is a submission that was made with that id.
fn class(downloads: &[&[&str]], roster_text: &str, owners: &[(&str, &str)]) -> Class {
    let dir = tempfile::tempdir().unwrap();
    let open = |(index, files): (usize, &&[&str])| {
        let folder = dir.path().join(index.to_string());
        for file in *files {
            let (name, student) = file.split_once('=').unwrap_or((file, ""));
            let text = format!("kind: Submission\nlab: lab\nplayed:\n  student: '{student}'\n");
            fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
            fs::write(folder.join(name), if name.ends_with("_metadata.yml") { student } else { &text })
                .unwrap();
        }
        Download::open(&folder, "lab", None).unwrap()
    };
    let mut roster = Roster::default();
    if !roster_text.is_empty() {
        roster.add("roster.csv", roster_text.as_bytes()).unwrap();
    }
    let mut rules = Rules::default();
    rules.owners = owners.iter().map(|(name, id)| ((*name).to_owned(), (*id).to_owned())).collect();
    Class::new("lab", downloads.iter().enumerate().map(open).collect(), &roster, &rules, Language::En)
}

fn students(class: &Class) -> Vec<&str> {
    class.submissions.iter().map(|submitted| submitted.student.as_str()).collect()
}

#[track_caller]
fn check(files: &[&str], roster: &str, expected: &[&str]) -> Class {
    let class = class(&[files], roster, &[]);
    assert_eq!(students(&class), expected);
    class
}

#[test]
fn a_download_lists_its_folders_in_order() {
    let dir = tempfile::tempdir().unwrap();
    for name in ["bob", "alice", ".git", "__MACOSX", "lost+found"] {
        fs::create_dir(dir.path().join(name)).unwrap();
    }
    fs::write(dir.path().join("grades.xlsx"), "").unwrap();
    std::os::unix::fs::symlink("alice", dir.path().join("dave")).unwrap();
    let download = Download::open(dir.path(), "lab", None).unwrap();
    assert!(download.ignored.len() == 1 && download.ignored[0].ends_with("grades.xlsx"), "{download:?}");
    let class = Class::new("lab", vec![download], &Roster::default(), &Rules::default(), Language::En);
    assert_eq!(students(&class), ["alice", "bob", "dave"]);
    assert_eq!(
        (class.submissions[0].seed, &class.submissions[0].source),
        (student_seed("lab", "alice"), &None)
    );
}

#[test]
fn students_are_found_in_platform_file_names() {
    let moodle = [
        "Kim Minsu_17_assignsubmission_file_/submission.yaml",
        "Kim Minsu_17_assignsubmission_onlinetext_/onlinetext.html",
        "Lee Jiu_18_assignsubmission_file_/submission.yaml",
        "submission_metadata.yml",
    ];
    let class = check(&moodle, "", &["Kim Minsu", "Lee Jiu"]);
    assert_eq!(class.submissions[0].seed, student_seed("lab", "Kim Minsu"));
    let canvas =
        ["kimminsu_17_1_submission.yaml", "kimminsu_17_2_note.yaml", "leejiu_LATE_18_3_submission-1.yaml"];
    let class = check(&canvas, "", &["kimminsu", "leejiu"]);
    assert_eq!(class.submissions[0].beside, ["kimminsu_17_2_note.yaml"]);
    check(&["kim.yaml", "lee (1).yml", "park.zip", "choi.rar"], "", &["choi", "kim", "lee", "park"]);
}

#[test]
fn each_member_of_a_gradescope_group_gets_the_submission() {
    let metadata = "export/submission_metadata.yml=submission_9:\n  :submitters:\n  - :name: S. Han\n    :sid:\n    \
        :email: sora@x\n  - :name: Min Kim\n    :sid: 103\n  :created_at: 2026-10-05 14:03:11.5 Z\n";
    let files = ["export/submission_9/submission.yaml", metadata];
    check(&files, "", &["Min Kim", "S. Han"]);
    let class = check(&files, ROSTER, &["101", "103"]);
    assert!(
        class.submissions[0].aliases.contains(&"103".to_owned()),
        "the group may work under any member's id"
    );
    assert_eq!(
        class.submissions[0].source.as_ref().unwrap().submitted.as_deref(),
        Some("2026-10-05 14:03:11.5 Z")
    );
}

#[test]
fn students_with_the_same_name_are_graded_separately() {
    let files = ["Kim_17_assignsubmission_file_/a", "Kim_99_assignsubmission_file_/a", "lee/a", "lee.zip"];
    let class = check(&files, "", &["Kim (17)", "Kim (99)", "lee (lee)", "lee (lee.zip)"]);
    assert!(class.submissions.iter().all(|one| one.notes[0].starts_with("several students are named ")));
    assert_eq!([class.submissions[0].seed, class.submissions[1].seed], [student_seed("lab", "Kim"); 2]);
}

#[test]
fn outer_folders_are_not_students() {
    check(&["handed-in/kim/submission.yaml", "handed-in/lee/a/submission.yaml"], "", &["kim", "lee"]);
    check(&["a/b/kim.yaml", "a/b/lee.yaml"], "", &["kim", "lee"]);
    check(&["kim/homework/submission.yaml"], "", &["kim"]);
    check(&["kim/submission.yaml", "kim/web.yaml"], "", &["kim"]);
    check(&["kim/lab/submission.yaml", "kim/web.yaml"], "", &["kim"]);
}

#[test]
fn the_id_in_a_submission_only_decides_among_namesakes_and_for_anonymous_uploads() {
    let twins = [
        "Min Kim_7_assignsubmission_file_/submission.yaml=103",
        "Min Kim_8_assignsubmission_file_/submission.yaml=102",
    ];
    let class = check(&twins, ROSTER, &["102", "103"]);
    assert_eq!(class.submissions[0].source.as_ref().unwrap().number.as_deref(), Some("8"));
    check(&["anon_Qx7Tb_1_submission.yaml=sora@x"], ROSTER, &["101"]);
    let class =
        check(&["Min Kim/submission.yaml=101", "guest/submission.yaml=101"], ROSTER, &["Min Kim", "guest"]);
    assert!(
        class.warnings[0].en.starts_with("lab: Min Kim matches several students (102, 103)"),
        "{class:?}"
    );
    assert!(class.warnings[1].en.starts_with("lab: guest is not on the roster"), "{class:?}");
}

#[test]
fn the_instructor_decides_between_uploads_that_match_the_same_student() {
    let twins = ["kimmin_7_1_submission.yaml=102", "kimmin_8_2_submission.yaml=102"];
    let undecided = check(&twins, ROSTER, &["kimmin (7)", "kimmin (8)"]);
    assert!(
        undecided.warnings[0].en.ends_with("add `owners: {\"kimmin (7)\": ID}` to the policy"),
        "{undecided:?}"
    );
    assert_eq!(students(&class(&[&twins], ROSTER, &[("kimmin (7)", "103")])), ["102", "103"]);
    check(&["101/submission.yaml", "Sora Han/submission.yaml"], ROSTER, &["101", "Sora Han"]);
}

#[test]
fn the_latest_upload_counts_and_a_different_earlier_one_is_named() {
    let newer: &[&str] = &["hansora_703_20_submission-1.yaml=101", "lee_704_11_submission.yaml"];
    let older: &[&str] = &["hansora_703_10_submission.yaml", "lee_704_11_submission.yaml"];
    let class = class(&[newer, older], ROSTER, &[]);
    let notes: Vec<String> = class.submissions.iter().map(|submitted| submitted.notes.concat()).collect();
    let replaced = "0/hansora_703_20_submission-1.yaml was graded instead of the earlier submission 1/hansora_703_10_submission.yaml";
    assert_eq!(notes, [replaced, ""]);
}
