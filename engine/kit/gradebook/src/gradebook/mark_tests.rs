//! Tests of marks by hand and their rubrics, from the spreadsheet to the score.

use labkit_reports::report::{Outcome, Work, WrittenAnswer};
use labkit_submissions::roster::Roster;

use super::*;
use crate::rules::Rules;

/// Returns the gradebook of a student whose checks earn 8 of 10 points, and who has answered a question of 5.
fn gradebook(context: &Context) -> Gradebook {
    let answer = WrittenAnswer { question: "Why?".into(), points_max: 5, text: "Quorum".to_owned() };
    let work = Work { written: [("why".to_owned(), answer)].into(), is_manifests: true, ..Work::default() };
    let absent = GradedSubmission::absent("kim", 10, Vec::new());
    let class = ClassReport {
        lab: "web".to_owned(),
        title: "Web".into(),
        points_max: 10,
        instructor_points: Some(5),
        submissions: vec![GradedSubmission {
            outcome: Outcome::Graded,
            points: 8,
            work: Some(work),
            ..absent
        }],
        not_reached: Vec::new(),
    };
    Gradebook::build(vec![GradedLab::new(class, None)], &Roster::default(), &Rules::default(), context)
}

/// The marks are the cells `points,items` of the answer and of the whole submission.
fn context(answer: &str, submission: &str) -> Context {
    let unmarked = gradebook(&Context::default());
    let keys = Vec::from_iter(unmarked.rows[0].grades[0].marks().map(|mark| mark.key.clone()));
    let rows = format!(
        "key,points,items,comment\n{},{answer},\n{},{submission},\n\
        rubric:web/why,-2,vague,Vague\nrubric:web/why,0,right,Correct\nrubric:web/why,,gone,\n\
        rubric:web,-6,root,=Runs as root\nrubric:web,+5,excuse,Our mistake\n",
        keys[0], keys[1]
    );
    Context { sheet: AnswerSheet::read("sheet", rows.as_bytes()).unwrap().marks, ..Context::default() }
}

#[track_caller]
fn check(answer: &str, submission: &str, expected: Option<f64>) {
    assert_eq!(gradebook(&context(answer, submission)).rows[0].grades[0].score, expected);
}

#[test]
fn the_items_of_an_answer_count_from_its_points_or_else_from_the_maximum() {
    check(",vague", ",", Some(11.0));
    check(",right", ",", Some(13.0));
    check("3,vague right", ",", Some(9.0));
    check("1,vague", ",", Some(8.0));
}

#[test]
fn a_mark_for_the_submission_keeps_the_checks_between_zero_and_their_maximum() {
    check("5,", ",root", Some(7.0));
    check("5,", "-4,root", Some(5.0));
    check("5,", ",excuse", Some(15.0));
    check("5,", "−0.5,root;excuse", Some(11.5));
}

#[test]
fn a_deleted_item_no_longer_counts_and_an_unknown_one_gives_no_grade() {
    check("4,gone", ",", Some(12.0));
    check(",gone", ",", None);
    check("4,vage", ",", None);
    check("4,", ",vague", None);
}

#[test]
fn a_sheet_that_nobody_has_edited_changes_no_mark() {
    let gradebook = gradebook(&context(",vague", "-1,root"));
    let stored = serde_json::from_str(&gradebook.to_json(&Rules::default(), &[], Language::En)).unwrap();
    let sheet = gradebook.answer_sheet(Language::En).unwrap();
    assert!(sheet.contains(",-6,,'=Runs as root,rubric:web,root\r\n"), "{sheet}");
    let saved = AnswerSheet::read("sheet", sheet.as_bytes()).unwrap();
    let mut marks = context("2,", ",excuse").sheet;
    assert_eq!(marks.take_over(&saved.marks, Some(&stored), EmptyRows::RemoveMarks), 0);
}

#[test]
fn an_item_needs_a_name_of_its_own() {
    let rows = b"key,points,comment,items\nrubric:web,-1,A,\nrubric:web,-1,B,b\nrubric:web,-2,C,B\n";
    let lines = AnswerSheet::read("sheet", rows).unwrap_err().into_iter().map(|problem| problem.line);
    assert_eq!(Vec::from_iter(lines), [2, 4]);
}

#[test]
fn the_files_of_release_0_3_still_open() {
    let marking = Marking { points: Some(4.0), comment: "Good".to_owned(), ..Marking::default() };
    let rows =
        b"lab,question,student,answer,points,points_max,comment,key\nweb,Why?,kim,Quorum,4,5,Good,k1\n";
    assert_eq!(AnswerSheet::read("sheet", rows).unwrap().marks.get("k1"), marking);
    let stored: AnswerSheet = serde_json::from_str(r#"{"k1": {"points": 4.0, "comment": "Good"}}"#).unwrap();
    assert_eq!(stored.get("k1"), marking);
}
