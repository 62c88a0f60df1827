//! Plays the scripts in `testdata/blind-scripts`, which try to repair a drill without a diagnosis.

use std::path::Path;

use labkit_course::drills::{Catalogue, Drill};
use labkit_course::{load_drills, load_lab};
use labkit_reports::report::Report;

use crate::{course_files, graded};

const SCRIPTS: [&str; 5] = ["apply", "rebuild", "replace-workloads", "restart", "undo"];

fn play(drill: &Drill<'_>, script: &str) -> Report {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/blind-scripts");
    let read = |file: &str| std::fs::read_to_string(folder.join(file)).unwrap();
    let (name, mut files) = (drill.name(), drill.files());
    let steps = read(&format!("{script}.yaml"));
    let submission = format!("apiVersion: labkit.dev/v1\nkind: Submission\nlab: {name}\n{steps}");
    files.0.insert(format!("{name}/solution/submission.yaml"), submission.into_bytes());
    for file in ["healthy/others.yaml", "healthy/workloads.yaml"] {
        files.0.insert(format!("{name}/solution/{file}"), read(file).into_bytes());
    }
    let lab = load_lab(&files, &name).unwrap();
    graded(&lab, &lab.solution, 1)
}

fn main_catalogue() -> Catalogue {
    load_drills(&course_files()).unwrap().unwrap().catalogues.remove(0)
}

#[test]
fn thorough_scripts_without_diagnosis_earn_some_points_of_drill_24_but_not_all() {
    let catalogue = main_catalogue();
    let reports = SCRIPTS.map(|script| play(&catalogue.draw(24), script));
    assert!(reports.iter().any(|report| report.points > 0), "the scripts repair nothing");
    assert!(!reports.iter().any(Report::passed));
}

#[test]
fn thorough_scripts_without_diagnosis_solve_at_most_one_of_twenty_drills() {
    let catalogue = main_catalogue();
    let drills = (1..).map(|number| catalogue.draw(number)).filter(|drill| drill.level > 1).take(20);
    let solved = drills.filter(|drill| SCRIPTS.iter().any(|script| play(drill, script).passed()));
    let numbers: Vec<u32> = solved.map(|drill| drill.number).collect();
    assert!(numbers.len() <= 1, "solved: {numbers:?}");
}
