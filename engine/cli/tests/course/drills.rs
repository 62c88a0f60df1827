//! Tests each application of the drills: healthy, with each cause alone, and in its first numbered drills.

use std::collections::BTreeSet;

use labkit_course::drills::{APPLICATIONS, Catalogue, Drill, FOLDER, MAIN, QUESTIONS, question_folder};
use labkit_course::{Files, LabFolder};
use labkit_lint::{LintOptions, lint_drill, lint_with};
use labkit_test_host::seeds;

use crate::cases::{Cases, Kind};
use crate::files::{CourseFiles, DRILLS, course_folder, in_repository, lab, lab_folders, lab_name};
use crate::{resume, sleep, why};

/// The number of drawn drills that are tested for each application.
const DRAWN: u64 = 10;

/// Only one in this many causes is resumed after hours, because the applications stay busy all that time.
const LONG_BREAK_STEP: usize = 10;

pub fn add_to(cases: &mut Cases) {
    let mut applications = vec![(MAIN, FOLDER.to_owned())];
    for application in CourseFiles.list(APPLICATIONS).leak().iter() {
        applications.push((application.as_str(), format!("{APPLICATIONS}/{application}")));
    }
    let mut cause_count: usize = 0;
    for (application, folder) in applications {
        add_application(cases, application, &folder);
        for cause in causes_in(&folder) {
            add_cause(cases, application, &folder, cause, cause_count);
            cause_count += 1;
        }
    }
    for name in CourseFiles.list(QUESTIONS) {
        let folder: &str = question_folder(&name).leak();
        let test = format!("drills::questions::{name}::lint");
        cases.thorough(test, Kind::Submissions, &[in_repository(folder)], || check_question(&lab(folder)));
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
    let inputs = application_files(folder);
    cases.thorough(format!("{prefix}::healthy::lint"), Kind::Repairs, &inputs, || {
        check_lint(&healthy(application));
    });
    cases.thorough(format!("{prefix}::healthy::why"), Kind::Other, &inputs, || {
        why::check_healthy(catalogue(application));
    });
    for number in 1..=u32::try_from(seeds(DRAWN, DRAWN)).unwrap() {
        cases.thorough(format!("{prefix}::number-{number}::lint"), Kind::Other, &inputs, move || {
            check_lint(&catalogue(application).draw(number));
        });
    }
}

/// `index` counts the causes of all applications.
fn add_cause(cases: &mut Cases, application: &'static str, folder: &str, cause: &'static str, index: usize) {
    let prefix = format!("drills::{application}::{cause}");
    let own_file = [in_repository(&format!("{folder}/causes/{cause}.yaml"))];
    let all_files = [own_file.to_vec(), application_files(folder)].concat();
    let drill = move || broken(application, cause);
    cases.thorough(format!("{prefix}::lint"), Kind::Repairs, &all_files, move || check_lint(&drill()));
    cases.thorough(format!("{prefix}::why"), Kind::Other, &own_file, move || why::check_broken(&drill()));

    let mut add = |test: &str, check: fn(&LabFolder)| {
        cases.thorough(format!("{prefix}::{test}"), Kind::Other, &own_file, move || check(&as_lab(&drill())));
    };
    add("sleep", sleep::check);
    add("resume", resume::check_short_break);
    if index.is_multiple_of(LONG_BREAK_STEP) {
        add("resume_after_hours", resume::check_long_break);
    }
}

/// Returns the files that all drills of an application share.
fn application_files(folder: &str) -> Vec<String> {
    let paths = CourseFiles.list(folder).into_iter().map(|name| format!("{folder}/{name}"));
    paths.filter(|path| course_folder().join(path).is_file()).map(|path| in_repository(&path)).collect()
}

fn causes_in(folder: &str) -> BTreeSet<&'static str> {
    let files = CourseFiles.list(&format!("{folder}/causes"));
    assert!(!files.is_empty(), "{folder} has no causes");
    files.leak().iter().filter_map(|file| file.strip_suffix(".yaml")).collect()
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

fn as_lab(drill: &Drill<'_>) -> LabFolder {
    labkit_course::load_lab(&drill.files(), &drill.name()).unwrap()
}

fn check_question(lab: &LabFolder) {
    let options = LintOptions {
        seeds: seeds(1, 1),
        mutants: false,
        probes: false,
        forks: 1,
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
