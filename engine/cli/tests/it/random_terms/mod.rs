//! Draws terms, and compares each run of `labkit grade` with a [`model`] of the manual. Even seeds are on a class server,
//! and odd ones in downloads. `LABKIT_SEED` repeats one term.

mod events;
mod files;
mod model;

use labkit_test_host::{number_in, seeds};
use serde_json::Value;

use events::Story;
use model::Grade;

const ROUNDS: usize = 3;

/// The grades by student and lab.
type Grades = Vec<Vec<Grade>>;

#[test]
fn the_grades_on_a_server_are_those_of_the_model() {
    for_each_seed(0, |story| {
        let gradebook = story.home.read("fall/gradebook/gradebook.csv");
        story.home.run(&["grade", "--all", "fall", "--out", "mine"]).exits_with(0);
        assert_eq!(story.home.read("mine/gradebook.csv"), gradebook, "the command and the wall differ");
    });
}

#[test]
fn the_grades_of_downloads_are_those_of_the_model() {
    for_each_seed(1, |story| {
        let gradebook = story.home.read("out/gradebook.csv");
        grade(story, &[]);
        assert_eq!(story.home.read("out/gradebook.csv"), gradebook, "grading again has changed a grade");
    });
}

fn for_each_seed(first: u64, check_end: impl Fn(&mut Story)) {
    let only = number_in("LABKIT_SEED");
    for seed in (first..seeds(24, 72)).step_by(2).filter(|seed| only.is_none_or(|only| only == *seed)) {
        eprintln!("seed {seed}");
        let mut story = Story::new(seed);
        let mut grades = Grades::new();
        for round in 0..ROUNDS {
            if round > 0 {
                story.react(&read_gradebook(&story));
            }
            for _ in 0..=story.below(7) {
                story.draw_event();
            }
            grades = grade(&mut story, &["--resume"]);
        }
        check_worse_work(&mut story, &grades);
        check_end(&mut story);
    }
}

/// Work that earns nothing changes only the grades of its team. On a server, it lowers no grade of a lab.
fn check_worse_work(story: &mut Story, before: &Grades) {
    let index = story.below(story.term.labs.len());
    let student = story.below(story.term.students.len());
    story.add_work(index, student, [false, false], None);
    let after = grade(story, &["--resume"]);
    let term = &story.term;
    for (other, (before, after)) in before.iter().zip(&after).enumerate() {
        for (column, lab) in term.labs.iter().enumerate() {
            let is_concerned = column == index && term.author(lab, other) == term.author(lab, student);
            let keeps_best = term.is_class && !lab.is_exam() && matches!(before[column], Grade::Score(_));
            if !is_concerned || keeps_best {
                assert_eq!(before[column], after[column], "student {other}, lab {column}: {:#?}", story.log);
            }
        }
    }
}

fn read_gradebook(story: &Story) -> Value {
    serde_json::from_str(&story.home.read(&format!("{}/gradebook.json", story.out()))).unwrap()
}

/// Grades as the wall or an instructor does, and compares each grade and each total with the model.
fn grade(story: &mut Story, flags: &[&str]) -> Grades {
    story.write_files();
    story.term.follow_teams();
    story.read_sheet();
    let input = if story.term.is_class {
        "fall --for-wall"
    } else {
        "downloads --roster roster.csv --policy grading.yaml"
    };
    let decisions: String = story.decisions.drain(..).map(|value| format!(" --decide {value}")).collect();
    let line = format!("grade --all {input} --out {}{decisions}", story.out());
    let output = story.home.run(&[&line.split(' ').collect::<Vec<_>>(), flags].concat());
    story.log.push(line);
    let Story { term, log, .. } = &*story;
    let context = format!("{}\n{term:?}\n{}{}", log.join("\n"), output.out, output.err);
    assert_eq!(output.code, Some(0), "{context}");
    let gradebook = read_gradebook(story);
    let rows = gradebook["students"].as_array().unwrap();
    assert_eq!(rows.len(), term.students.len(), "{context}");
    let mut all = Grades::new();
    for (student, row) in rows.iter().enumerate() {
        let grades: Vec<Grade> = row["grades"].as_array().unwrap().iter().map(read_grade).collect();
        assert_eq!(grades.len(), term.labs.len(), "{context}");
        for (lab, grade) in term.labs.iter().zip(&grades) {
            let right = term.grades(lab, student);
            assert!(
                right.contains(grade),
                "student {student} has {grade:?} in {}, not {right:?}\n{context}",
                lab.name
            );
        }
        let (total, right) = (row["totalPercent"].as_f64(), term.total(&grades));
        let is_right = total.zip(right).map_or(total == right, |(total, right)| (total - right).abs() < 0.01);
        assert!(is_right, "student {student} has the total {total:?}, not {right:?}\n{context}");
        all.push(grades);
    }
    all
}

fn read_grade(grade: &Value) -> Grade {
    match grade["status"].as_str().unwrap() {
        "pending" => Grade::Pending,
        "absent" => Grade::Absent,
        "notDue" => Grade::NotDue,
        "excused" => Grade::Excused,
        _ => Grade::Score(grade["score"].as_f64().unwrap()),
    }
}
