//! Tests that copies are reported to the instructor, and that resubmissions and groups are not.

use std::fs;

use serde_json::json;

use super::course::Course;
use crate::home::Home;

#[test]
fn a_copy_by_a_straggler_is_reported_to_the_instructor_only_and_keeps_its_points() {
    let home = Home::new();
    let course = Course::write(&home);
    let original = course.submission(0, "ara", true);
    home.write("class/ara.yaml", &original);
    home.write("class/ara (1).yaml", &original);
    let first = home.json(&["grade", "lab-0", "class", "--out", "again"]);
    assert_eq!((first["submissions"].as_array().unwrap().len(), &first["copies"]), (2, &json!([])));

    home.write("first/ara.yaml", &original);
    home.run(&["grade", "lab-0", "first", "--out", "grades"]).exits_with(0);
    let seed = original.lines().find(|line| line.contains("chance")).unwrap();
    let own = course.submission(0, "bomi", true);
    home.write(
        "late/bomi.yaml",
        own.replace(own.lines().find(|line| line.contains("chance")).unwrap(), seed),
    );
    home.run(&["grade", "lab-0", "late", "--out", "grades"])
        .exits_with(0)
        .out_has(&["bomi   10/10", "ara, bomi\n    - the same random seed"]);

    let read = |path: &str| fs::read_to_string(home.path().join("grades").join(path)).unwrap();
    let summary: serde_json::Value = serde_json::from_str(&read("summary.json")).unwrap();
    assert_eq!(summary["copies"][0]["students"], json!(["ara", "bomi"]));
    assert_eq!(summary["copies"][0]["evidence"][0]["kind"], "sameSeed");
    assert!(["summary.md", "report.html"].iter().all(|file| read(file).contains("the same random seed")));
    assert!(!read("reports/bomi.md").contains("ara"));
}

#[test]
fn the_members_of_a_group_share_their_submission() {
    let home = Home::new();
    let course = Course::write(&home);
    home.write("export/submission_7/submission.yaml", course.submission(0, "101", true));
    let metadata = "submission_7:\n  :submitters:\n  - {':name': Ara, ':sid': '101'}\n  - {':name': Bomi, ':sid': '102'}\n";
    home.write("export/submission_metadata.yml", metadata);
    let class = home.json(&["grade", "lab-0", "export"]);
    assert_eq!((&class["submissions"][1]["points"], &class["copies"]), (&json!(10), &json!([])), "{class:#}");
}
