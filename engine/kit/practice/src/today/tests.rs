//! Follows a student through the days, in a small course.

use jiff::Timestamp;
use labkit_course::MemoryFiles;
use labkit_course::drills::Drills;
use labkit_course::page::QuizId;
use labkit_course::syllabus::Syllabus;
use labkit_course::{load_drill_outline, load_outline};
use labkit_live::{BestScore, BestScores};

use super::{Calendar, Counts, Exercise, ReviewState, Today};
use crate::record::{Event, Fact, Outcome, Record, Slip};

const HEAD: &str = "apiVersion: labkit.dev/v1\n";
const COLOR: &str = "{{quiz}}\n\nWhich color?\n\n- [ ] red\n- [x] blue\n\n> Blue.\n\n";
const SIZE: &str = "{{quiz}}\n\nWhich size?\n\n- [x] small\n- [ ] large\n\n> Small.\n\n";
/// Seoul, where a day begins at 15:00 UTC.
const OFFSET_SECONDS: i32 = 9 * 3600;

/// `doors` has two quizzes, `locks` teaches a question, `roofs` the drills, and `walls` nothing.
fn course_files() -> MemoryFiles {
    let lab = |name: &str| {
        let task = "{id: one, checks: [{id: a, title: A, points: 1, etcd: {keys: [{key: a, value: b}]}}]}";
        let cluster = "{etcd: {members: 1}}";
        format!(
            "{HEAD}kind: Lab\nmetadata: {{name: {name}}}\ntitle: {name}\nminutes: 6\ncluster: {cluster}\ntasks: [{task}]\n"
        )
    };
    let cause = |name: &str| {
        let steps = "break: [{etcdctl: put a c}]\nrepair: [{etcdctl: put a b}]";
        format!(
            "{HEAD}kind: Cause\ntitle: {name}\ntopic: rain\nlevel: 1\nexplanation: Wet.\nfind: [ls]\n{steps}\n"
        )
    };
    let sessions = "[{id: a, title: A, labs: [doors, locks]}, {id: b, title: B, labs: [roofs, walls]}]";
    let exam = "drills: 2\nminutes: 9\npassPercent: 50\ntaughtIn: {q-key: locks, rain: roofs}\n\
                domains: [{title: House, weight: 1, topics: [rain], questions: [q-key, q-fence]}]";
    let mut files = MemoryFiles::default();
    for folder in
        ["doors", "locks", "roofs", "walls", "drills", "drills/questions/q-key", "drills/questions/q-fence"]
    {
        write(&mut files, &format!("{folder}/lab.yaml"), &lab(folder.rsplit('/').next().unwrap()));
        write(&mut files, &format!("{folder}/README.md"), "{{task one}}\n");
    }
    write(&mut files, "doors/README.md", &["{{task one}}\n\n", COLOR, SIZE].concat());
    write(&mut files, "course.yaml", &format!("{HEAD}kind: Course\ntitle: House\nsessions: {sessions}\n"));
    write(&mut files, "drills/exam.yaml", &format!("{HEAD}kind: DrillExam\n{exam}\n"));
    for name in ["leak", "drip"] {
        write(&mut files, &format!("drills/causes/{name}.yaml"), &cause(name));
    }
    files
}

fn write(files: &mut MemoryFiles, path: &str, text: &str) {
    files.0.insert(path.to_owned(), text.as_bytes().to_vec());
}

struct Student {
    syllabus: Syllabus,
    drills: Option<Drills>,
    record: Record,
    now: Timestamp,
}

impl Student {
    fn new() -> Student {
        let mut student =
            Student { syllabus: Syllabus::default(), drills: None, record: Record::default(), now: noon(0) };
        student.load(&course_files());
        student
    }

    fn load(&mut self, files: &MemoryFiles) {
        let (course, labs) = load_outline(files).unwrap();
        let find_lab = |folder: &str| Some(labs.iter().find(|lab| lab.path == folder)?.lab.clone());
        self.syllabus = Syllabus::of(files, &course, find_lab);
        self.drills = load_drill_outline(files).unwrap();
    }

    fn today(&self) -> Today<'_> {
        let calendar = Calendar { now: self.now, utc_offset_seconds: OFFSET_SECONDS };
        Today::of(&self.record, &self.syllabus, self.drills.as_ref(), calendar)
    }

    fn add(&mut self, fact: Fact) {
        self.now += jiff::SignedDuration::from_secs(1);
        self.record.add(Event { at: self.now, fact });
    }

    fn quiz(&self, index: usize) -> QuizId {
        self.syllabus.lab("doors").unwrap().quizzes[index].id.clone()
    }

    fn predict(&mut self, index: usize, is_right: bool) {
        self.add(Fact::Prediction { quiz: self.quiz(index), is_right, reviews: None });
    }

    fn use_hint(&mut self, lab: &str) {
        self.add(Fact::Slip { lab: lab.to_owned(), task: Some("one".to_owned()), slip: Slip::Hint });
    }

    fn end(&mut self, lab: &str, outcome: Outcome) {
        self.add(Fact::Result { lab: lab.to_owned(), outcome });
    }

    /// Returns all that is due on a day, by short names.
    fn due_on(&mut self, day: i64) -> Vec<String> {
        self.now = noon(day);
        self.due()
    }

    fn due(&self) -> Vec<String> {
        let review = self.today().review;
        if review.state != ReviewState::Due {
            return Vec::new();
        }
        let name = |exercise: &Exercise<'_>| match exercise {
            Exercise::Quiz { id, .. } => format!("quiz {}", id.position),
            Exercise::Lab { name } => name.clone(),
            Exercise::Reading { lab } => format!("read {lab}"),
        };
        review.items.iter().chain(&review.waiting).map(|item| name(&item.exercise)).collect()
    }

    /// Answers the first item of the review.
    fn answer(&mut self, is_right: bool) {
        let fact = match &self.today().review.items[0].exercise {
            Exercise::Lab { name } => {
                let outcome = if is_right { Outcome::Solved } else { Outcome::GaveUp };
                Fact::Result { lab: name.clone(), outcome }
            }
            exercise => exercise.answered(is_right).unwrap(),
        };
        self.add(fact);
    }
}

fn noon(day: i64) -> Timestamp {
    "2027-01-04T03:00:00Z".parse::<Timestamp>().unwrap() + jiff::SignedDuration::from_hours(24 * day)
}

const NOTHING: [&str; 0] = [];

#[test]
fn in_a_week_misses_return_and_right_answers_return_later() {
    let mut student = Student::new();
    student.predict(0, false);
    student.predict(1, true);
    student.use_hint("locks");
    student.end("locks", Outcome::Solved);
    assert_eq!(student.due(), NOTHING);

    assert_eq!(student.due_on(1), ["quiz 1", "review-1-q-key"]);
    assert_eq!(student.today().review.items[1].reason.en, "You used a hint in lab 1.2.");
    student.answer(true);
    student.answer(false);
    assert_eq!(student.due(), NOTHING);

    assert_eq!(student.due_on(2), ["review-2-q-key"], "the lab and its question share one exercise");
    student.answer(true);
    student.record.add(Event::of_exam("q-fence", false, student.now));

    assert_eq!(student.due_on(3), ["review-1-q-fence"]);
    student.answer(true);
    assert_eq!(student.due_on(4), ["quiz 1"]);
    student.answer(true);
    assert_eq!(student.due_on(5), ["review-3-q-key"]);
    student.answer(true);
    assert_eq!(student.due_on(6), ["review-2-q-fence"]);
    student.answer(true);
    let today = student.today();
    assert_eq!(today.review.next.unwrap().days, 5);
    let counts = Counts { known: 1, improving: 3, weak: 0, unseen: 1 };
    assert_eq!((today.topics[0].title.en.as_str(), today.topics[0].counts), ("A", counts));
    assert_eq!(today.topics[2].title.en, "House", "no lab teaches q-fence");
}

#[test]
fn intervals_grow_until_a_subject_is_known_and_a_miss_starts_over() {
    let mut student = Student::new();
    student.predict(0, false);
    let mut days = Vec::new();
    for day in 1..100 {
        if !student.due_on(day).is_empty() {
            student.answer(day != 11);
            days.push(day);
        }
    }
    assert_eq!(days, [1, 4, 11, 12, 15, 22, 38, 73]);
    assert_eq!(student.today().topics[0].counts.known, 1);
}

#[test]
fn a_miss_can_be_gone_over_on_the_same_day_and_returns_after_midnight_anyway() {
    let mut student = Student::new();
    assert_eq!(student.today().review.state, ReviewState::None);
    student.predict(0, false);
    assert_eq!(student.today().review.state, ReviewState::Ahead);
    student.answer(true);
    let review = student.today().review;
    assert_eq!(review.state, ReviewState::None);
    let midnight = review.next.unwrap().due;
    assert_eq!(midnight.to_string(), "2027-01-04T15:00:00Z");
    student.now = midnight;
    assert_eq!(student.due(), ["quiz 1"]);
}

#[test]
fn a_lab_returns_as_a_question_a_drill_a_quiz_or_its_text() {
    let mut student = Student::new();
    for lab in ["doors", "locks", "roofs", "walls"] {
        student.use_hint(lab);
    }
    let due = student.due_on(1);
    assert_eq!(due[..3], ["quiz 1", "read walls", "review-1-q-key"]);
    assert!(due[3].starts_with("drill-"), "{due:?}");
    assert_eq!(student.today().review.waiting.len(), 1, "a review has one lab");
    for _ in due {
        student.answer(true);
    }
    assert_eq!(student.due_on(3), NOTHING);
    assert_eq!(student.due_on(4).len(), 4);
}

#[test]
fn a_drill_returns_with_its_cause_and_another_number() {
    let mut student = Student::new();
    let drills = student.drills.clone().unwrap();
    let cause_of = |name: &str| drills.find(name).unwrap().causes[0].0.clone();
    let missed = drills.catalogues[0].pool().filter(|drill| drill.level == 1).nth(3).unwrap().name();
    student.end(&missed, Outcome::GaveUp);
    let first = student.due_on(1).remove(0);
    assert!(first != missed && cause_of(&first) == cause_of(&missed));
    student.answer(true);
    assert_ne!(cause_of(&student.due_on(4)[0]), cause_of(&missed));
}

#[test]
fn an_unfinished_question_is_a_miss_only_after_its_day() {
    let mut student = Student::new();
    student.end("q-key", Outcome::Missed);
    student.due_on(1);
    student.end("review-1-q-key", Outcome::Unfinished);
    assert_eq!(student.due(), ["review-1-q-key"]);
    assert_eq!(student.due_on(2), ["review-2-q-key"]);
    student.end("review-2-q-key", Outcome::Unfinished);
    student.end("review-2-q-key", Outcome::Solved);
    assert_eq!(student.due_on(4), NOTHING);
}

#[test]
fn a_wrong_clock_neither_hides_a_miss_nor_keeps_it_due() {
    for wrong_day in [-3000, 3000] {
        let mut student = Student::new();
        student.due_on(wrong_day);
        student.predict(0, false);
        assert_eq!(student.due_on(0), ["quiz 1"]);
        student.answer(true);
        assert_eq!(student.due_on(2), NOTHING);
        assert_eq!(student.due_on(3), ["quiz 1"]);
    }
}

#[test]
fn a_quiz_is_found_after_a_move_or_an_edit_and_a_removed_lab_is_ignored() {
    let mut student = Student::new();
    student.predict(0, false);
    student.use_hint("walls");
    student.end("q-key", Outcome::Missed);
    let mut files = course_files();
    files.0.retain(|path, _| !path.starts_with("drills/"));
    write(
        &mut files,
        "course.yaml",
        &format!("{HEAD}kind: Course\ntitle: A\nsessions: [{{id: a, title: A, labs: [doors]}}]"),
    );
    let edited = COLOR.replace("color", "hue");
    let cases =
        [([SIZE, COLOR], vec!["quiz 2"]), ([edited.as_str(), SIZE], vec!["quiz 1"]), (["", ""], vec![])];
    for (quizzes, expected) in cases {
        write(&mut files, "doors/README.md", &["{{task one}}\n\n", &quizzes.concat()].concat());
        student.load(&files);
        assert_eq!(student.due_on(1), expected);
    }
}

#[test]
fn a_score_counts_once_although_it_is_dated_again() {
    let scores =
        |day| BestScores::from([("q-key".to_owned(), BestScore { at: day, ..BestScore::new(0, 1) })]);
    let mut student = Student::new();
    student.record.add_scores(&scores(None));
    let before = student.record.clone();
    student.record.add_scores(&scores(Some(noon(0))));
    assert_eq!(student.record, before);
    assert_eq!(student.record.latest_scores(), scores(None));
    assert_eq!(student.due(), ["review-1-q-key"], "a score of release 0.1.0 has no date, and is due");
}

#[test]
fn a_merge_skips_damage_and_keeps_the_lines_of_a_later_release() {
    let prediction =
        r#"{"at":"2027-01-04T10:00:00.000Z","kind":"prediction","quiz":"a/1/0f","isRight":false}"#;
    let later = r#"{"at":"2028-01-01T00:00:00Z","kind":"essay"}"#;
    let mut record = Record::default();
    let lines = [b"\xff\n{\"at\":\n", prediction.as_bytes(), b"\r\n\n", later.as_bytes()].concat();
    assert_eq!(record.merge(&lines), 2);
    record.merge(&lines);
    assert_eq!(record.to_text(), format!("{prediction}\n{later}\n"));
    assert_eq!(record.events().len(), 1);
}

#[test]
fn a_skipped_prediction_stays_due_and_comes_after_the_others() {
    let mut student = Student::new();
    student.predict(0, false);
    student.predict(1, false);
    assert_eq!(student.due_on(1), ["quiz 1", "quiz 2"]);
    student.add(Fact::Skip { quiz: student.quiz(0) });
    assert_eq!(student.due(), ["quiz 2", "quiz 1"]);
    student.add(Fact::Skip { quiz: student.quiz(1) });
    assert_eq!(student.due_on(2), ["quiz 1", "quiz 2"]);
    student.predict(1, false);
    assert_eq!(student.due_on(3), ["quiz 2", "quiz 1"], "an answer ends the skip");
}

#[test]
fn a_question_that_was_solved_with_a_hint_returns_tomorrow_and_names_the_hint() {
    let mut student = Student::new();
    student.end("q-fence", Outcome::Missed);
    assert_eq!(student.due_on(1), ["review-1-q-fence"]);
    student.use_hint("review-1-q-fence");
    student.answer(true);
    let today = student.today();
    let miss = today.topics.iter().flat_map(|topic| &topic.misses).next().unwrap();
    assert_eq!((miss.hint_in, miss.days), (Some("review-1-q-fence"), 1));
}

#[test]
fn the_next_review_is_announced_with_the_number_of_its_items() {
    let mut student = Student::new();
    student.predict(1, false);
    student.use_hint("doors");
    student.use_hint("locks");
    student.end("q-key", Outcome::Missed);
    assert_eq!(student.today().review.next.unwrap().count, 2, "each lab shares an item with another miss");
    assert_eq!(student.due_on(1), ["quiz 2", "review-1-q-key"]);
}

#[test]
fn a_question_that_stands_in_for_a_lab_is_not_said_to_be_taught_in_the_missed_task() {
    let mut student = Student::new();
    student.use_hint("locks");
    assert_eq!(student.due_on(1), ["review-1-q-key"]);
    let today = student.today();
    assert_eq!(today.review.items[0].section.as_ref().unwrap().href(), "labs/locks/index.html");
    assert_eq!(today.topics[0].misses[0].section.as_ref().unwrap().href(), "labs/locks/index.html#task-one");
}
