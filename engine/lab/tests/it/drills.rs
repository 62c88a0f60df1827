//! Plays the scripts in `testdata/blind-scripts`, which try to repair a drill without a diagnosis.

use std::path::Path;

use labkit_lab::drills::Drill;
use labkit_lab::{Report, load_drills, load_lab};

use crate::{course_files, graded};

const SCRIPTS: [&str; 5] = ["apply", "rebuild", "replace-workloads", "restart", "undo"];

fn play(drill: &Drill<'_>, script: &str) -> Report {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/blind-scripts");
    let read = |file: &str| std::fs::read_to_string(folder.join(file)).unwrap();
    let (name, mut files) = (drill.name(), drill.files());
    let steps = read(&format!("{script}.yaml"));
    let submission = format!("apiVersion: labkit.dev/v1alpha1\nkind: Submission\nlab: {name}\n{steps}");
    files.0.insert(format!("{name}/solution/submission.yaml"), submission.into_bytes());
    for file in ["healthy/others.yaml", "healthy/workloads.yaml"] {
        files.0.insert(format!("{name}/solution/{file}"), read(file).into_bytes());
    }
    let lab = load_lab(&files, &name).unwrap();
    graded(&lab, &lab.solution, 1)
}

/// `LABKIT_DRILLS=40` plays the first 40 drills above level 1. The default is one drill whose shop the scripts bring back.
#[test]
fn scripts_without_diagnosis_solve_at_most_one_of_twenty_drills() {
    let catalogue = load_drills(&course_files()).unwrap().unwrap().catalogues.remove(0);
    let above_level_1 = (1..).map(|number| catalogue.draw(number)).filter(|drill| drill.level > 1);
    let drills: Vec<Drill<'_>> = match std::env::var("LABKIT_DRILLS") {
        Ok(count) => above_level_1.take(count.parse().unwrap()).collect(),
        Err(_) => vec![catalogue.draw(24)],
    };
    let (mut serving, mut solved) = (Vec::new(), Vec::new());
    for drill in &drills {
        let reports = SCRIPTS.map(|script| play(drill, script));
        if reports.iter().any(|report| report.points > 0) {
            serving.push(drill.number);
        }
        if reports.iter().any(Report::passed) {
            solved.push(drill.number);
        }
    }
    assert!(!serving.is_empty(), "the scripts repair nothing");
    assert!(solved.len() * 20 <= drills.len(), "solved: {solved:?}");
}
