//! Grades a whole semester as it comes from each platform, and compares the gradebook with one that the test computes
//! from what each student did.

mod copies;
mod course;
mod one_lab;
pub mod own_files;
mod platforms;
mod recipes;
mod uploads;
mod weeks;

use std::fs;

use crate::home::Home;
use course::{Course, LABS, Person, Work};
use platforms::Platform;

// The students with a special role, by index.
const TWINS: [usize; 2] = [1, 2];
const STRAGGLER: usize = 5;
const COPIES_FROM_PREVIOUS: usize = 9;
const RESUBMITS: usize = 10;
const OVERRIDDEN: usize = 11;
const EXCUSED: usize = 12;

const WEIGHTS: [f64; LABS] = [1.0, 1.0, 2.0, 0.5, 3.0];

fn people() -> Vec<Person> {
    let seeds = labkit_test_host::number_in("LABKIT_SEEDS").map(|seeds| seeds as usize);
    let person = |index| match index {
        _ if TWINS.contains(&index) => Person::named(index, "Min", "Kim"),
        3 => Person::named(index, "소라", "한"),
        4 => Person::named(index, "José", "Núñez"),
        _ => Person::new(index),
    };
    (0..seeds.unwrap_or(0).max(30)).map(person).collect()
}

/// What a student did in a lab by the first grading run, or by the second one.
fn work(student: usize, lab: usize, is_final: bool) -> Option<Work> {
    let is_absent = match student {
        STRAGGLER => !(is_final && lab == 4),
        _ => student > EXCUSED && (student + lab).is_multiple_of(11),
    };
    (!is_absent).then(|| Work {
        author: if (student, lab) == (COPIES_FROM_PREVIOUS, 1) { student - 1 } else { student },
        knows_the_word: match (student, lab) {
            (RESUBMITS, 0) => is_final,
            _ => !(3 * student + lab).is_multiple_of(7),
        },
        days_late: if student % 7 == 6 || student == STRAGGLER { lab } else { 0 },
    })
}

fn policy(people: &[Person]) -> String {
    let labs: String = (0..LABS)
        .map(|lab| format!("  lab-{lab}: {{weight: {}, due: 2026-10-05 23:59}}\n", WEIGHTS[lab]))
        .collect();
    let (overridden, excused) = (&people[OVERRIDDEN].number, &people[EXCUSED].number);
    format!(
        "apiVersion: labkit.dev/v1\nkind: GradingPolicy\ntimeZone: Asia/Seoul\n\
         late: {{percentPerDay: 10, percentMax: 30}}\nlabs:\n{labs}overrides:\n\
         - {{student: {overridden}, lab: lab-2, points: 3.5, reason: oral exam}}\n\
         - {{student: {excused}, lab: lab-3, excused: true}}\n"
    )
}

/// Returns the score of a student who has submitted a lab. The word earns 4 points, the student's own number the rest.
fn score(platform: Platform, student: usize, lab: usize, is_final: bool) -> Option<f64> {
    let work = work(student, lab, is_final)?;
    let points = 4 * usize::from(work.knows_the_word) + (6 + lab) * usize::from(work.author == student);
    let days = work.days_late.min(if platform == Platform::Canvas { 1 } else { 3 });
    Some(if (student, lab) == (OVERRIDDEN, 2) { 3.5 } else { (points * (10 - days)) as f64 / 10.0 })
}

#[track_caller]
fn check_gradebook(home: &Home, platform: Platform, people: &[Person], is_final: bool) {
    let json = fs::read(home.path().join("grades/gradebook.json")).unwrap();
    let gradebook: serde_json::Value = serde_json::from_slice(&json).unwrap();
    let rows = gradebook["students"].as_array().unwrap();
    assert_eq!(rows.len(), people.len());
    let copies =
        gradebook["labs"].as_array().unwrap().iter().flat_map(|lab| lab["copies"].as_array().unwrap());
    let pair = [COPIES_FROM_PREVIOUS - 1, COPIES_FROM_PREVIOUS].map(|student| &people[student].number);
    assert_eq!(copies.map(|found| &found["students"]).collect::<Vec<_>>(), [&serde_json::json!(pair)]);
    for (student, row) in rows.iter().enumerate() {
        assert_eq!(row["student"]["id"], people[student].number);
        let (mut earned, mut weights) = (0.0, 0.0);
        for (lab, weight) in WEIGHTS.iter().enumerate() {
            let counts = (student, lab) != (EXCUSED, 3);
            let score = score(platform, student, lab, is_final).filter(|_| counts);
            assert_eq!(row["grades"][lab]["score"].as_f64(), score, "lab {lab} of {row:#}");
            assert_eq!(row["grades"][lab]["status"] == "absent", counts && score.is_none(), "{row:#}");
            earned += weight * score.unwrap_or(0.0) / (10 + lab) as f64;
            weights += if counts { *weight } else { 0.0 };
        }
        let difference = row["totalPercent"].as_f64().unwrap() - 100.0 * earned / weights;
        assert!(difference.abs() < 0.0051, "{difference}: {row:#}");
    }
}

/// Grades the semester, and then the late arrivals into the same folder.
fn semester(platform: Platform) -> Home {
    let (home, people) = (Home::new(), people());
    let course = Course::write(&home);
    home.write("roster.csv", platform.roster(&people));
    home.write("grading.yaml", policy(&people));
    let grade = |downloads: &str, is_final: bool| {
        for lab in 0..LABS {
            let is_new =
                |student: &usize| !is_final || work(*student, lab, false) != work(*student, lab, true);
            let students = (0..people.len()).filter(is_new);
            let works: Vec<_> =
                students.filter_map(|student| Some((student, work(student, lab, is_final)?))).collect();
            platform.download(&home, downloads, &course, &people, lab, &works);
        }
        let line = format!(
            "grade --all {downloads} --roster roster.csv --policy grading.yaml --out grades --as-of 2026-12-01"
        );
        let run =
            |flags: &str| home.run(&[&line, flags].concat().split(' ').collect::<Vec<_>>()).exits_with(0);
        let ran = run("");
        // Canvas reports no times.
        assert_eq!(ran.out.contains("--decide"), platform == Platform::Canvas, "{}", ran.out);
        if platform == Platform::Canvas {
            run(" --resume --decide unknown-time=late");
        }
        check_gradebook(&home, platform, &people, is_final);
        ran
    };
    let first = grade("downloads", false);
    assert!(first.out.contains("lab-0: not submitted") && !first.err.contains("Changed"), "{first:?}");
    let warnings = first.err.lines().filter(|line| line.starts_with("warning"));
    let (of_canvas, warnings): (Vec<&str>, Vec<&str>) =
        warnings.partition(|line| line.contains("has no assignment"));
    let expected = if platform == Platform::Canvas { LABS - 1 } else { 0 };
    assert_eq!(of_canvas.len(), expected, "{of_canvas:#?}");
    assert!(
        warnings.len() == 1 && warnings[0].contains("(1) lose points"),
        "only the copy is noted: {warnings:#?}"
    );
    let second = grade("more", true);
    let changes: Vec<&str> = second.err.lines().filter(|line| line.contains('→')).collect();
    let late = match platform {
        Platform::Canvas => "not graded yet".to_owned(),
        _ => score(platform, STRAGGLER, 4, true).unwrap().to_string(),
    };
    assert_eq!(
        changes,
        ["  lab-0  20260010  6 → 10".to_owned(), format!("  lab-4  20260005  not submitted → {late}")]
    );
    home
}

fn lines(home: &Home, path: &str) -> Vec<String> {
    home.read(path).lines().map(str::to_owned).collect()
}

/// Checks that a platform's tables have every grade once, and no cell without a grade, which an import would remove.
#[track_caller]
fn check_tables(home: &Home, platform: Platform, name: &str) {
    let (mut found, people) = (Vec::new(), people());
    for entry in fs::read_dir(home.path().join("grades/import")).unwrap() {
        let file = entry.unwrap().file_name().into_string().unwrap();
        let table = lines(home, &format!("grades/import/{file}"));
        let labs: Vec<&str> = table[0].split(",Lab ").skip(1).map(|title| &title[..1]).collect();
        for row in table[1..].iter().filter(|row| file.starts_with(name) && !row.starts_with("Points")) {
            let student = people.iter().position(|person| row.contains(&person.number)).unwrap();
            for (lab, cell) in labs.iter().rev().zip(row.rsplit(',')) {
                assert!(cell == "EX" || cell.parse::<f64>().is_ok(), "{file}: {row}");
                found.push((student, lab.parse::<usize>().unwrap()));
            }
        }
    }
    found.sort_unstable();
    let has_grade = |&(student, lab): &(usize, usize)| match (student, lab) {
        (EXCUSED, 3) => platform == Platform::Canvas,
        _ => score(platform, student, lab, true).is_some(),
    };
    let all = (0..people.len()).flat_map(|student| (0..LABS).map(move |lab| (student, lab)));
    assert_eq!(found, all.filter(has_grade).collect::<Vec<_>>());
}

#[test]
fn a_class_on_canvas_gets_its_grades_for_a_semester() {
    let home = semester(Platform::Canvas);
    check_tables(&home, Platform::Canvas, "canvas");
    // The first lab exists in Canvas, with 100 points. The others become new assignments.
    let first = lines(&home, "grades/import/canvas.csv");
    assert_eq!(
        first[..2],
        ["Student,ID,SIS User ID,SIS Login ID,Section,Lab 0 (4711)", "Points Possible,,,,,100"]
    );
    assert_eq!(first[2 + TWINS[1]], "\"Kim, Min\",7002,20260002,user-c,A,100");
    let last = lines(&home, "grades/import/canvas-lab-4.csv");
    assert_eq!(last[..2], ["Student,ID,SIS User ID,SIS Login ID,Section,Lab 4", "Points Possible,,,,,14"]);
    assert!(last[2 + STRAGGLER].ends_with(",A,12.6"), "{last:#?}");
}

#[test]
fn a_class_on_moodle_gets_its_grades_for_a_semester() {
    let home = semester(Platform::Moodle);
    let worksheet = lines(&home, "grades/import/Grades-Lab 4.csv");
    assert_eq!(
        worksheet[0],
        "Identifier,Full name,Grade,Maximum grade,Last modified (grade),Feedback comments"
    );
    assert_eq!(
        worksheet[1 + TWINS[1]],
        "Participant 50002,Min Kim,100,100.00,,<p>[labkit: The checks earned 14 of 14 points.]</p>"
    );
    assert!(
        worksheet[1 + STRAGGLER].starts_with("Participant 50005,Student F,70,100.00,,"),
        "{worksheet:#?}"
    );
    check_tables(&home, Platform::Moodle, "moodle");
    let import = lines(&home, "grades/import/moodle-lab-4.csv");
    assert_eq!(import[0], "Email address,ID number,Username,Lab 4");
    assert_eq!(import[1 + STRAGGLER], "user-f@school.example,20260005,,9.8");
}

#[test]
fn thorough_a_class_on_gradescope_gets_its_grades_for_a_semester() {
    let gradebook = lines(&semester(Platform::Gradescope), "grades/gradebook.csv");
    assert_eq!(
        gradebook[0],
        "\u{feff}student,name,email,section,lab-0,lab-1,lab-2,lab-3,lab-4,total_percent,notes"
    );
    assert!(gradebook[1 + OVERRIDDEN].contains("lab-2: overridden, oral exam"), "{gradebook:#?}");
    assert!(gradebook[1 + 6].contains("; lab-2: 2 days late (-20%); "), "{gradebook:#?}");
}

#[test]
fn thorough_a_class_on_github_classroom_gets_its_grades_for_a_semester() {
    assert!(!semester(Platform::GitHub).path().join("grades/import").exists());
}
