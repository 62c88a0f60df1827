//! Tests each application of the drills: healthy, with each cause alone, and in its first numbered drills.

use std::collections::BTreeSet;

use labkit_course::drills::{APPLICATIONS, Catalogue, Drill, FOLDER, MAIN, QUESTIONS, question_folder};
use labkit_course::{Files, LabFolder};
use labkit_lint::executor::in_order;
use labkit_lint::{LintOptions, lint_drill, lint_with};
use labkit_test_host::seeds;

use crate::cases::Cases;
use crate::files::{CourseFiles, DRILLS, lab, lab_folders, lab_name};
use crate::why;

/// The number of drawn drills that are tested for each application.
const DRAWN: u64 = 10;

pub fn add_to(cases: &mut Cases) {
    add_application(cases, MAIN, FOLDER);
    for application in CourseFiles.list(APPLICATIONS) {
        let folder = format!("{APPLICATIONS}/{application}");
        add_application(cases, application.leak(), &folder);
    }
    for name in CourseFiles.list(QUESTIONS) {
        let folder: &str = question_folder(&name).leak();
        cases.thorough(format!("drills::questions::{name}::lint"), || check_question(&lab(folder)));
    }
    cases.quick("drills::the_practice_exam_has_every_question", the_practice_exam_has_every_question);
    cases.quick("drills::every_cause_has_an_expected_explanation", why::check_table);
    cases.quick("drills::the_practice_exam_covers_every_topic", the_practice_exam_covers_every_topic);
    cases.quick(
        "drills::every_cause_is_in_the_first_thousand_drills",
        every_cause_is_in_the_first_thousand_drills,
    );
}

fn add_application(cases: &mut Cases, application: &'static str, folder: &str) {
    let prefix = format!("drills::{application}");
    cases.thorough(format!("{prefix}::healthy::lint"), || check_lint(&healthy(application)));
    cases.thorough(format!("{prefix}::healthy::why"), || why::check_healthy(catalogue(application)));

    let files = CourseFiles.list(&format!("{folder}/causes"));
    assert!(!files.is_empty(), "{folder} has no causes");
    for cause in files.leak().iter().filter_map(|file| file.strip_suffix(".yaml")) {
        cases.thorough(format!("{prefix}::{cause}::lint"), || check_lint(&broken(application, cause)));
        cases.thorough(format!("{prefix}::{cause}::why"), || why::check_broken(&broken(application, cause)));
        cases.thorough(format!("{prefix}::{cause}::sleep"), || check_sleep(&broken(application, cause)));
    }

    for number in 1..=u32::try_from(seeds(DRAWN, DRAWN)).unwrap() {
        cases.thorough(format!("{prefix}::number-{number}::lint"), move || {
            check_lint(&catalogue(application).draw(number));
        });
    }
}

fn catalogue(application: &str) -> &'static Catalogue {
    DRILLS.catalogue(application).unwrap()
}

fn healthy(application: &str) -> Drill<'static> {
    catalogue(application).unnumbered(Vec::new())
}

fn broken(application: &str, cause: &str) -> Drill<'static> {
    let cause = catalogue(application).causes.get_key_value(cause).unwrap();
    catalogue(application).unnumbered(vec![cause])
}

/// The causes break the application, right repairs earn all points, and wrong ones do not.
fn check_lint(drill: &Drill<'_>) {
    let result = lint_drill(drill);
    assert_eq!(result.problems, []);
    assert_eq!(result.warnings, []);
}

fn check_sleep(drill: &Drill<'_>) {
    crate::sleep::check(&labkit_course::load_lab(&drill.files(), &drill.name()).unwrap());
}

fn check_question(lab: &LabFolder) {
    let options = LintOptions {
        seeds: seeds(1, 1),
        mutants: false,
        probes: false,
        executor: &in_order,
        progress: &|_| {},
        sandbox: None,
    };
    assert_eq!(lint_with(lab, options).problems, []);
    assert!(lab.lab.tasks[0].explanation.is_some());
}

/// Each question and each topic also has a lab that teaches it.
fn the_practice_exam_has_every_question() {
    let exam = DRILLS.exam.as_ref().unwrap();
    assert_eq!(
        BTreeSet::from_iter(exam.questions().cloned()),
        BTreeSet::from_iter(CourseFiles.list(QUESTIONS))
    );
    for name in exam.questions().map(String::as_str).chain(DRILLS.topics()) {
        assert!(lab_folders().any(|folder| lab_name(folder) == exam.taught_in[name]), "{name}");
    }
}

fn the_practice_exam_covers_every_topic() {
    let domains = &DRILLS.exam.as_ref().unwrap().domains;
    let topics = domains.iter().flat_map(|domain| &domain.topics).map(String::as_str);
    assert_eq!(DRILLS.topics(), topics.collect());
}

fn every_cause_is_in_the_first_thousand_drills() {
    for catalogue in &DRILLS.catalogues {
        let causes = (1..=1000).flat_map(|number| catalogue.draw(number).causes);
        let drawn: BTreeSet<&String> = causes.map(|(name, _)| name).collect();
        assert_eq!(drawn, catalogue.causes.keys().collect(), "{}", catalogue.application);
    }
}
