//! Tests grading one lab after another, with and without a roster, and in shards.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use super::course::Course;
use super::lines;
use crate::class::{folder_contents, row};
use crate::home::{CommandOutput, Home};

const SORA: &str = "class/Sora Han_70311_assignsubmission_file_/submission.yaml";

fn run(home: &Home, line: &str) -> CommandOutput {
    home.run(&line.split(' ').collect::<Vec<_>>())
}

/// Returns the first cells of each row of a CSV file.
fn rows(home: &Home, path: &str, cells: usize) -> Vec<String> {
    lines(home, path)[1..]
        .iter()
        .map(|row| row.split(',').take(cells).collect::<Vec<_>>().join(","))
        .collect()
}

#[test]
fn a_roster_gives_a_graded_submission_to_its_student() {
    let home = Home::new();
    let course = Course::write(&home);
    home.write(SORA, course.submission(0, "203177", true));
    home.write(
        "class/Guest_70312_assignsubmission_file_/submission.yaml",
        course.submission(0, "Guest", false),
    );
    run(&home, "grade lab-0 class --out grades").exits_with(0).out_has(&["10/10", "203177"]);

    home.write("roster.csv", "id;name\n203177;Han, Sora\n203178;Ko, Bomi\n");
    run(&home, "grade lab-0 class --out grades --roster roster.csv --resume")
        .exits_with(0)
        .err_has(&["Guest (70312) is not on the roster"]);
    assert_eq!(
        rows(&home, "grades/summary.csv", 5),
        ["203177,10,10,100.0,graded", "203178,0,10,0.0,not submitted", "Guest,6,10,60.0,graded"]
    );
    assert!(!home.path().join("grades/reports/Sora Han.md").exists());
    run(&home, "grade lab-0 class --out grades").exits_with(2).err_has(&["was made with --roster"]);
}

#[test]
fn further_labs_and_groups_join_the_gradebook() {
    let home = Home::new();
    let course = Course::write(&home);
    for (group, id) in [("a", "101"), ("b", "201")] {
        home.write(&format!("{group}.csv"), format!("id,name\n{id},Min Kim\n"));
        home.write(&format!("{group}/Min Kim/lab-0/submission.yaml"), course.submission(0, id, group == "a"));
        run(&home, &format!("grade lab-0 {group} --roster {group}.csv --out grades")).exits_with(0);
    }
    home.write("c/101/lab-1/submission.yaml", course.submission(1, "101", true));
    home.write("c/201/lab-0/submission.yaml", course.submission(0, "201", true));
    let class =
        home.json(&["grade", "lab-1", "c", "--roster", "a.csv", "--roster", "b.csv", "--out", "grades"]);
    assert_eq!(row(&class, "201")["outcome"], "absent", "another lab is not an invalid submission");
    assert_eq!(rows(&home, "grades/gradebook.csv", 7), ["101,Min Kim,,,10,11,100", "201,Min Kim,,,6,,"]);
    run(&home, "grade lab-1 c --roster a.csv --roster b.csv --out grades --decide lab-1/no-deadline=zero")
        .exits_with(0);
    assert_eq!(rows(&home, "grades/gradebook.csv", 7)[1], "201,Min Kim,,,6,,30");
}

#[test]
fn stragglers_join_the_summary_without_a_roster() {
    let home = Home::new();
    let course = Course::write(&home);
    home.write("class/kim_701_1_submission.yaml", course.submission(0, "kim", true));
    home.write("late/kim_LATE_702_2_submission.yaml", course.submission(0, "kim", false));
    run(&home, "grade lab-0 class --out grades").exits_with(0);
    let late = run(&home, "grade lab-0 late --out grades").exits_with(0);
    assert!(late.out.contains("6/10  late") && late.err.contains("kept from earlier runs: 1"), "{late:?}");
    assert_eq!(rows(&home, "grades/summary.csv", 2), ["kim,10", "kim (702),6"]);
}

#[test]
fn the_job_for_a_course_writes_the_reports_of_a_local_run() {
    let home = Home::new();
    let course = Course::write(&home);
    home.write("roster.csv", "id,name\n101,Sora Han\n102,Bomi Ko\n");
    for (lab, (name, id)) in
        [0, 1].into_iter().flat_map(|lab| [(lab, ("Sora Han", "101")), (lab, ("Bomi Ko", "102"))])
    {
        home.write(
            &format!("submissions/{name}/lab-{lab}/submission.yaml"),
            course.submission(lab, id, true),
        );
    }
    let grade = "grade --all submissions --roster roster.csv";
    let job = run(&home, &format!("{grade} --on kubernetes --image labkit:1 --shards 2")).exits_with(0).out;
    assert!(job.contains("roster.csv -> roster-1.csv") && job.contains("labs -> labs"), "{job}");
    fs::copy(home.path().join("roster.csv"), home.path().join("roster-1.csv")).unwrap();
    let manifest: serde_json::Value = serde_yaml::from_str(&job).unwrap();
    let words = manifest["spec"]["template"]["spec"]["containers"][0]["args"].as_array().unwrap();
    let words: Vec<&str> =
        words.iter().map(|word| word.as_str().unwrap().trim_start_matches("/class/")).collect();
    for index in ["0", "1"] {
        home.run_with("JOB_COMPLETION_INDEX", index, &words).exits_with(0);
    }
    let mode = |path: &str| fs::metadata(home.path().join(path)).unwrap().permissions().mode();
    assert_eq!(
        mode("grades/lab-1/reports/102.json"),
        mode("roster.csv") & !0o022,
        "a pod's reports are not private"
    );
    let last_step = job.lines().find_map(|line| line.strip_prefix("#      labkit ")).unwrap();
    assert_eq!(run(&home, last_step).exits_with(0).err, "", "nothing is graded again");
    run(&home, &format!("{grade} --out local")).exits_with(0);
    let contents =
        |folder: &str| folder_contents(&home.path().join(folder)).into_values().collect::<Vec<_>>();
    assert!(contents("grades") == contents("local"));
    run(&home, &format!("{grade} --on kubernetes --image i --claim My_Claim"))
        .exits_with(2)
        .err_has(&["--claim"]);
}

#[test]
fn the_report_of_a_large_lab_fits_into_50_kilobytes() {
    let home = Home::new();
    let solution = concat!(env!("CARGO_MANIFEST_DIR"), "/../../labs/session-3/apply-twice/solution");
    let size = |flags: &[&str]| {
        home.run(&[&["grade", "apply-twice", solution, "--out", "grades"], flags].concat()).exits_with(0);
        let files = folder_contents(&home.path().join("grades"));
        // A page for the whole class has a large fixed part.
        files.iter().filter(|(path, _)| !path.ends_with(".html")).map(|(_, bytes)| bytes.len()).sum::<usize>()
    };
    let (plain, full) = (size(&[]), size(&["--resume", "--full-reports"]));
    assert!(plain < 50_000 && full > 2 * plain, "{plain} and {full} bytes");
}
