//! Tests the rules with a small course.

use jiff::Timestamp;
use labkit_course::drills::{Catalogue, Drills, MAIN};
use labkit_live::{BestScore, BestScores};
use labkit_screen::Failure;
use labkit_sim::Seed;
use serde_json::{Value, json};

use crate::{DrillFilter, ExamScore, History, PracticeExam, Question, choose_drill, find_drill};

const DOOR: DrillFilter<'static> = DrillFilter { application: None, topic: Some("Door"), level: 1 };

/// The topic `door` has two causes of level 1, and `roof` has one of level 2.
fn course(count: usize, domains: Value) -> Drills {
    let cause = |(name, topic, level): (&str, &str, usize)| {
        let cause = json!({
            "apiVersion": "labkit.dev/v1", "kind": "Cause", "title": name, "topic": topic, "level": level,
            "uses": [topic], "explanation": name, "find": [], "break": [], "repair": [],
        });
        (name.to_owned(), serde_json::from_value(cause).unwrap())
    };
    let catalogue = Catalogue {
        application: MAIN.to_owned(),
        title: "House".into(),
        lab: Value::Null,
        readme: [].into(),
        causes: [("shut", "door", 1), ("jammed", "door", 1), ("leaky", "roof", 2)].map(cause).into(),
    };
    let exam = json!({
        "apiVersion": "labkit.dev/v1", "kind": "DrillExam", "drills": count, "minutes": 30, "passPercent": 66,
        "domains": domains, "taughtIn": {"door": "doors", "q-a": "letters"},
    });
    Drills { catalogues: vec![catalogue], exam: Some(serde_json::from_value(exam).unwrap()) }
}

fn one_domain(count: usize, topics: &[&str], questions: &[&str]) -> Drills {
    course(count, json!([{"title": "A", "weight": 1, "topics": topics, "questions": questions}]))
}

fn minute(number: i64) -> Timestamp {
    Timestamp::from_second(60 * number).unwrap()
}

/// Returns a score out of 5 points.
fn score(points: u32, at_minute: i64) -> BestScore {
    BestScore { at: Some(minute(at_minute)), ..BestScore::new(points, 5) }
}

fn draw(drills: &Drills, scores: &BestScores, seed: u64) -> Result<PracticeExam, Failure> {
    PracticeExam::draw(drills, scores, 1, minute(0), Seed(seed))
}

fn sorted<T: Ord>(exam: &PracticeExam, field: impl Fn(&Question) -> T) -> Vec<T> {
    let mut values = Vec::from_iter(exam.questions.iter().map(field));
    values.sort();
    values
}

#[test]
fn an_exam_follows_the_weights_and_repeats_no_cause() {
    let domains = json!([
        {"title": "Doors", "weight": 2, "topics": ["door"]},
        {"title": "Letters", "weight": 1, "questions": ["q-a"]},
    ]);
    let drills = course(3, domains);
    for seed in 0..3 {
        let exam = draw(&drills, &BestScores::new(), seed).unwrap();
        assert_eq!(sorted(&exam, |question| question.domain), [0, 0, 1]);
        assert_eq!(
            sorted(&exam, |question| question.taught_in.clone().unwrap()),
            ["doors", "doors", "letters"]
        );
        let cause =
            |question: &Question| question.causes.iter().map(|title| title.en.clone()).collect::<String>();
        assert_eq!(sorted(&exam, cause), ["", "jammed", "shut"]);
    }
}

#[test]
fn the_seed_determines_the_exam() {
    let drills = one_domain(4, &["door"], &["q-a", "q-b", "q-c"]);
    let exam = |seed| json!(draw(&drills, &BestScores::new(), seed).unwrap());
    assert_eq!(exam(1), exam(1));
    assert_ne!(exam(1), exam(2));
}

#[test]
fn every_second_question_of_a_mixed_domain_is_a_drill() {
    let exam = draw(&one_domain(4, &["door"], &["q-a", "q-b", "q-c"]), &BestScores::new(), 1).unwrap();
    assert_eq!(sorted(&exam, Question::is_drill), [false, false, true, true]);
}

#[test]
fn a_domain_without_drills_of_the_level_gets_the_nearest_level() {
    let drills = one_domain(1, &["roof"], &[]);
    let exam = draw(&drills, &BestScores::new(), 1).unwrap();
    assert_eq!(drills.find(&exam.questions[0].lab).unwrap().level, 2);
}

#[test]
fn new_questions_come_first_then_missed_ones_then_the_oldest() {
    let scores = [("missed", score(4, 3)), ("old", score(5, 1)), ("recent", score(5, 2))];
    let scores = BestScores::from(scores.map(|(lab, score)| (lab.to_owned(), score)));
    let labs = |count| {
        let drills = one_domain(count, &[], &["recent", "old", "missed", "new"]);
        sorted(&draw(&drills, &scores, 1).unwrap(), |question| question.lab.clone())
    };
    assert_eq!(labs(1), ["new"]);
    assert_eq!(labs(2), ["missed", "new"]);
    assert_eq!(labs(3), ["missed", "new", "old"]);
}

#[test]
fn a_domain_with_too_few_questions_is_refused() {
    let failure = draw(&one_domain(2, &[], &["q-a"]), &BestScores::new(), 1).unwrap_err();
    assert_eq!(failure.message.en, "the domain A has too few questions for its weight");
}

#[test]
fn the_next_question_after_the_last_is_an_unopened_one() {
    let mut exam = draw(&one_domain(3, &[], &["q-a", "q-b", "q-c"]), &BestScores::new(), 1).unwrap();
    assert_eq!((exam.current(), exam.following()), (Some(0), Some(1)));
    exam.questions[0].score = Some(score(0, 1));
    exam.opened = Some(2);
    assert_eq!((exam.following(), exam.unopened()), (Some(1), vec![2]));
    exam.questions[1].score = Some(score(0, 2));
    assert_eq!(exam.following(), None);
    assert_eq!(exam.destination("back").ok(), Some(1));
    exam.opened = Some(0);
    assert_eq!(exam.following(), Some(1), "after going back, the next question is the one that was left");
    assert!(exam.destination("back").is_err());
    assert_eq!([29, 30].map(|number| exam.is_time_up(minute(number))), [false, true]);
}

#[test]
fn every_question_weighs_the_same_and_the_pass_mark_passes() {
    let question = |domain, score| Question { domain, score, ..Question::default() };
    let questions = [
        question(2, Some(BestScore::new(40, 40))),
        question(0, Some(BestScore::new(2, 3))),
        question(2, None),
    ];
    let domains = json!([{"domain": 0, "percent": 66}, {"domain": 2, "percent": 50}]);
    assert_eq!(
        json!(ExamScore::of(&questions, 55)),
        json!({"percent": 55, "passPercent": 55, "passed": true, "domains": domains})
    );
    assert!(!ExamScore::of(&questions, 56).passed);
}

#[test]
fn a_cause_is_chosen_again_until_it_is_repaired_without_giving_up() {
    let drills = one_domain(1, &["door"], &[]);
    let mut scores = BestScores::new();
    let mut attempt = |score| {
        let drill = choose_drill(&drills, &History::of(&drills, &scores), DOOR, Seed(1)).unwrap();
        assert!(scores.insert(drill.name(), score).is_none(), "the number is new");
        drill.causes[0].0.clone()
    };
    let first = attempt(score(5, 1));
    let second = attempt(BestScore { gave_up: true, ..score(5, 2) });
    assert_ne!(first, second);
    assert_eq!(attempt(score(5, 3)), second);
    assert_eq!(attempt(score(5, 4)), first, "the oldest repair comes first");
    assert_eq!(History::of(&drills, &scores).weakest(), Some(("roof", 2)));
}

#[test]
fn a_drill_is_found_by_any_spelling_of_its_number() {
    let drills = one_domain(1, &["door"], &[]);
    for word in ["42", "042", "Drill-42", "main-42"] {
        assert_eq!(find_drill(&drills, word).unwrap().name(), "drill-42");
    }
    assert!(find_drill(&drills, "barn-42").is_err());
}

#[test]
fn a_miss_with_only_a_text_gets_it_as_its_finding() {
    let stored = json!({"lab": "q-key", "misses": [{"title": "The key exists", "found": "no key"}]});
    let question: Question = serde_json::from_value(stored).unwrap();
    assert_eq!(question.misses[0].finding.says.as_ref().unwrap().en, "no key");
}
