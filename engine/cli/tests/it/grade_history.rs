//! Tests `labkit grade` with work that has a history. In each lab of the sample course, the key `a` earns 9 points and the
//! key `b` earns 1.

use std::fs;

use serde_json::{Value, json};

use crate::home::{CommandOutput, Home};
use crate::recorded_work::{EXAM_END, LATE, ON_TIME, Student, enroll};

const GRADE_CLASS: &str = "grade --all fall --out out --resume";

fn class() -> Home {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    home.write(
        "fall/class.json",
        json!({"exams": {"quiz": {"opens": ON_TIME, "closes": EXAM_END}}}).to_string(),
    );
    fs::create_dir(home.path().join("nothing")).unwrap();
    write_policy(&home, 50, "");
    home
}

fn write_policy(home: &Home, penalty_percent: u32, overrides: &str) {
    let policy = format!(
        "apiVersion: labkit.dev/v1\nkind: GradingPolicy\ntimeZone: UTC\nlate: {{percentPerDay: {penalty_percent}}}\n\
         labs: {{keys: {{due: 2020-03-01 12:00}}, essay: {{due: 2020-03-01 12:00}}}}\noverrides: [{overrides}]\n"
    );
    home.write("fall/grading.yaml", policy);
}

fn run(home: &Home, command: &str) -> CommandOutput {
    home.run_with("COLUMNS", "200", &command.split(' ').collect::<Vec<_>>())
}

fn grade_uploads(folder: &str) -> String {
    format!("grade --all {folder} --roster roster.csv --policy fall/grading.yaml --out out --resume")
}

/// Returns the score and the notes of the student 1001 in the only lab that has work.
fn grade_row(home: &Home) -> String {
    let gradebook: Value = serde_json::from_str(&home.read("out/gradebook.json")).unwrap();
    let row = gradebook["students"].as_array().unwrap().iter().find(|row| row["student"]["id"] == "1001");
    let score = row.unwrap()["grades"].as_array().unwrap().iter().find_map(|grade| grade["score"].as_f64());
    let table = home.read("out/gradebook.csv");
    let line = table.lines().find(|line| line.starts_with("1001,")).unwrap();
    let notes = line.splitn(6 + gradebook["labs"].as_array().unwrap().len(), ',').last().unwrap();
    let notes = notes.trim_matches('"').split("; ").filter(|note| !note.ends_with(": not submitted"));
    format!(
        "{},{}",
        score.map(|score| score.to_string()).unwrap_or_default(),
        Vec::from_iter(notes).join("; ")
    )
}

/// Grades the files in `uploads/`, which have no time, and decides on that.
#[track_caller]
fn check_uploads(home: &Home, reading: &str, score: &str) {
    check(home, &grade_uploads("uploads"), "").out_has(&["The time of the submission is unknown"]);
    check(home, &format!("{} --decide unknown-time={reading}", grade_uploads("uploads")), score);
}

/// Runs a command, and checks the score of the student 1001.
#[track_caller]
fn check(home: &Home, command: &str, score: &str) -> CommandOutput {
    let output = run(home, command).exits_with(0);
    assert_eq!(grade_row(home).split(',').next(), Some(score), "{output:?}");
    output
}

/// Returns the command with this flag from the list to review.
#[track_caller]
fn listed(output: &CommandOutput, flag: &str) -> String {
    let mut commands = output.out.lines().filter_map(|line| line.trim().strip_prefix("labkit "));
    commands.find(|command| command.contains(flag)).unwrap_or_else(|| panic!("{output:?}")).to_owned()
}

#[test]
fn a_changed_policy_chooses_again() {
    let home = class();
    Student::new("keys").put("a", 9, ON_TIME).put("b", 10, LATE).reset(LATE).send(&home, "1001");
    check(&home, GRADE_CLASS, "9").out_has(&["9/10 counts, but a version with 10/10 arrived late"]);
    assert!(!check(&home, GRADE_CLASS, "9").err.contains("[1/1]"), "nothing has changed");
    write_policy(&home, 5, "");
    check(&home, GRADE_CLASS, "9.5");
    check(&home, GRADE_CLASS, "9.5");
    write_policy(&home, 50, "");
    check(&home, &grade_uploads("nothing"), "9");
    write_policy(&home, 50, "{student: 1001, lab: keys, due: 2020-03-02}");
    check(&home, GRADE_CLASS, "10");
}

#[test]
fn work_that_stays_on_time_is_not_replayed_for_a_changed_policy() {
    let home = class();
    Student::new("keys").put("a", 9, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "9").err_has(&["[1/1]"]);
    write_policy(&home, 5, "{student: 1001, lab: keys, due: 2020-03-02}");
    assert!(!check(&home, GRADE_CLASS, "9").err.contains("[1/1]"));
    write_policy(&home, 100, "");
    home.write("fall/grading.yaml", home.read("fall/grading.yaml").replace("2020-03-01", "2020-02-01"));
    check(&home, GRADE_CLASS, "0").err_has(&["[1/1]"]);
}

#[test]
fn late_practice_does_not_make_finished_work_late() {
    let home = class();
    write_policy(&home, 0, "");
    Student::new("keys").put("a", 9, ON_TIME).reset(LATE).put("a", 9, LATE).send(&home, "1001");
    check(&home, GRADE_CLASS, "9");
    assert_eq!(grade_row(&home), "9,");
}

#[test]
fn accepted_work_counts_in_every_gradebook_until_it_is_withdrawn() {
    let home = class();
    Student::new("keys").put("a", 9, ON_TIME).put("b", 10, LATE).send(&home, "1001");
    let accept = listed(&check(&home, GRADE_CLASS, "9"), "--accept");
    assert!(home.read("out/report.html").contains(&accept));
    for mistake in ["--accept keys/1001@1234", "--accept keys/1001", "--withdraw keys/1001"] {
        run(&home, &format!("{accept} {mistake}")).exits_with(2);
    }
    check(&home, GRADE_CLASS, "9");
    check(&home, &accept, "10");
    check(&home, &accept, "10");
    check(&home, &grade_uploads("nothing"), "10");
    fs::remove_dir_all(home.path().join("out")).unwrap();
    let withdraw = listed(&check(&home, GRADE_CLASS, "10"), "--withdraw");
    check(&home, &withdraw, "9");
}

#[test]
fn work_after_an_exam_counts_only_if_it_is_accepted_or_the_time_is_extended() {
    let home = class();
    Student::new("quiz").put("a", 0, LATE).send(&home, "1001");
    let first =
        check(&home, GRADE_CLASS, "").out_has(&["no work counts, but a version with 9/10 arrived after"]);
    let accepted = check(&home, &listed(&first, "--accept"), "9");
    check(&home, &listed(&accepted, "--withdraw"), "");
    enroll(&home, "1001", 15);
    check(&home, GRADE_CLASS, "9");
    assert!(home.read("out/quiz/reports/1001.md").contains("this work arrived after the exam"));
    enroll(&home, "1001", 5);
    check(&home, GRADE_CLASS, "");
    write_policy(&home, 50, "{student: 1001, lab: quiz, due: 2020-03-01 12:10}");
    check(&home, GRADE_CLASS, "9");
}

#[test]
fn work_that_arrived_in_time_still_counts_after_the_exam_is_shortened() {
    let home = class();
    Student::new("quiz").put("a", 0, ON_TIME).send(&home, "1001");
    let times = json!({"opens": "2020-02-01T09:00:00Z", "closes": "2020-02-01T10:00:00Z"});
    home.write("fall/class.json", json!({"exams": {"quiz": times}}).to_string());
    check(&home, GRADE_CLASS, "9");
}

#[test]
fn work_before_a_reset_in_an_exam_can_be_accepted_from_an_export() {
    let home = class();
    let export = Student::new("quiz").put("a", 0, ON_TIME).reset(ON_TIME).put("b", 0, ON_TIME).export();
    home.write("uploads/1001/quiz.labkit.json", export);
    check(&home, &grade_uploads("uploads"), "1").out_has(&["9/10 was replaced during the exam"]);
    let accept = listed(&check(&home, &grade_uploads("nothing"), "1"), "--accept");
    check(&home, &accept, "9");
    check(&home, &grade_uploads("uploads"), "9");
}

#[test]
fn an_export_earns_its_best_version_whatever_its_receipts_say() {
    let home = class();
    let mut student = Student::new("keys");
    let mut export: Value =
        serde_json::from_str(&student.put("a", 9, ON_TIME).reset(ON_TIME).export()).unwrap();
    export["history"] = student.received.lines().to_text().into();
    home.write("uploads/keys/1001_LATE_7_8_keys.labkit.json", export.to_string());
    home.write("roster.csv", "id,name\n1001,1001\n");
    check_uploads(&home, "late", "4.5");
    let report = home.json(&["run", "keys", "--submission", "uploads/keys/1001_LATE_7_8_keys.labkit.json"]);
    assert_eq!(report["points"], 9);
}

#[test]
fn receipts_do_not_count_outside_the_folder_of_a_class() {
    let home = class();
    let records = Student::new("keys").put("a", 9, LATE).received.lines().to_text();
    home.write("uploads/1001/keys.work.jsonl", records);
    check_uploads(&home, "on-time", "9");
}

#[test]
fn the_folder_of_a_class_is_not_mistaken_for_a_download() {
    let home = class();
    enroll(&home, "1001", 0);
    run(&home, "grade keys fall").exits_with(2).err_has(&["labkit grade --all fall"]);
}

#[test]
fn a_separate_file_counts_until_the_work_in_the_class_is_better() {
    let home = class();
    let mut student = Student::new("keys");
    student.put("b", 1, LATE).send(&home, "1001");
    check(&home, GRADE_CLASS, "0.5");
    home.write("uploads/1001/keys.labkit.json", Student::new("keys").put("a", 9, ON_TIME).export());
    check_uploads(&home, "on-time", "9");
    check(&home, GRADE_CLASS, "9");
    assert!(home.read("out/keys/reports/1001.md").contains("a separately submitted file counts"));
    check(&home, GRADE_CLASS, "9");
    student.put("a", 10, LATE).send(&home, "1001");
    let accepted = check(&home, &listed(&check(&home, GRADE_CLASS, "9"), "--accept"), "10");
    check(&home, &listed(&accepted, "--withdraw"), "9");
    fs::remove_file(home.path().join("out/keys/.uploads/1001.zip")).unwrap();
    check(&home, GRADE_CLASS, "5");
}

#[test]
fn a_separate_file_that_was_late_does_not_displace_better_work() {
    let home = class();
    Student::new("keys").put("a", 9, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "9");
    home.write(
        "uploads/1001/keys.labkit.json",
        Student::new("keys").put("a", 9, ON_TIME).put("b", 10, ON_TIME).export(),
    );
    check(&home, &grade_uploads("uploads"), "");
    check(&home, GRADE_CLASS, "");
    check(&home, &format!("{GRADE_CLASS} --decide unknown-time=late"), "9")
        .out_has(&["earns more points (10)"]);
}

#[test]
fn a_damaged_time_of_upload_or_list_of_members_is_reported() {
    let home = class();
    Student::new("keys").put("b", 1, LATE).send(&home, "1001");
    check(&home, GRADE_CLASS, "0.5");
    home.write("uploads/1001/keys.labkit.json", Student::new("keys").put("a", 9, ON_TIME).export());
    check_uploads(&home, "on-time", "9");
    check(&home, GRADE_CLASS, "9");
    for file in [".uploads/1001.json", "reports/.members"] {
        let damaged = home.write(&format!("out/keys/{file}"), "{");
        assert_ne!(run(&home, GRADE_CLASS).err_has(&[file]).code, Some(0));
        fs::remove_file(damaged).unwrap();
    }
}

#[test]
fn written_answers_and_their_marks_survive_the_choice() {
    let home = class();
    let mut student = Student::new("essay");
    student.answer("quorum", 0, ON_TIME).reset(ON_TIME).put("a", 9, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "");
    let sheet = "out/written-answers.csv";
    home.write(sheet, home.read(sheet).replace("quorum,,", "quorum,4,"));
    student.answer("majority", 9, LATE).send(&home, "1001");
    let marked = check(&home, GRADE_CLASS, "13").out_has(&["has another written", "\"majority\"", "12:10"]);
    let accepted = check(&home, &listed(&marked, "--accept"), "");
    assert!(home.read(sheet).contains("majority") && !home.read(sheet).contains("quorum"));
    check(&home, &listed(&accepted, "--withdraw"), "13");
}

/// Grades once, and gives 4 points to the written answer `quorum`.
fn mark_quorum(home: &Home) {
    check(home, GRADE_CLASS, "");
    let sheet = "out/written-answers.csv";
    home.write(sheet, home.read(sheet).replace("quorum,,", "quorum,4,"));
}

#[test]
fn late_work_does_not_make_a_written_answer_late() {
    let home = class();
    Student::new("essay")
        .put("b", 1, ON_TIME)
        .answer("quorum", 1, ON_TIME)
        .put("a", 10, LATE)
        .send(&home, "1001");
    mark_quorum(&home);
    check(&home, GRADE_CLASS, "9");
}

#[test]
fn a_late_written_answer_has_its_own_penalty() {
    let home = class();
    write_policy(&home, 25, "");
    let mut student = Student::new("essay");
    student.put("a", 9, ON_TIME).answer("draft", 9, LATE).answer("quorum", 9, LATE);
    student.answer("majority", 9, "2020-03-03T10:00:00Z").send(&home, "1001");
    mark_quorum(&home);
    check(&home, GRADE_CLASS, "12");
}

#[test]
fn the_time_of_a_separate_file_applies_to_that_file_alone() {
    let home = class();
    write_policy(&home, 50, "{student: 1001, lab: essay, submitted: 2020-03-01 12:10}");
    let mut student = Student::new("essay");
    student.put("a", 9, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "4.5");
    home.write(
        "uploads/1001/essay.labkit.json",
        student.put("b", 10, LATE).answer("quorum", 10, LATE).export(),
    );
    check(&home, &grade_uploads("uploads"), "");
    mark_quorum(&home);
    check(&home, GRADE_CLASS, "11").out_has(&["a separately submitted file earns more points (10)"]);
}

#[test]
fn an_older_separate_file_replaces_no_written_answer() {
    let home = class();
    let mut student = Student::new("essay");
    home.write(
        "uploads/1001/essay.labkit.json",
        student.put("a", 9, ON_TIME).answer("draft", 9, ON_TIME).export(),
    );
    student.answer("quorum", 9, ON_TIME).send(&home, "1001");
    mark_quorum(&home);
    check_uploads(&home, "on-time", "");
    check(&home, GRADE_CLASS, "13");
}

#[test]
fn a_marked_answer_that_practice_has_replaced_can_be_accepted() {
    let home = class();
    let mut student = Student::new("essay");
    student.put("a", 9, ON_TIME).answer("quorum", 9, ON_TIME).send(&home, "1001");
    mark_quorum(&home);
    student.reset(ON_TIME).put("a", 9, ON_TIME).answer("x", 9, ON_TIME).send(&home, "1001");
    check(&home, &listed(&check(&home, GRADE_CLASS, ""), "--accept"), "13");
}

#[test]
fn a_replay_that_differs_from_the_live_run_is_listed() {
    let home = class();
    let mut student = Student::new("keys");
    let step = json!({"etcdctl": "put a 1 --lease 1234"});
    student.snapshot["steps"] = json!([{"atMs": 0, "task": 0, "step": step, "outcome": "accepted"}]);
    student.put("b", 10, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "1").out_has(&["showed 10/10, but the replay earns 1/10", "--lease"]);
    assert!(grade_row(&home).ends_with("the replay differs from the live run"));
}

#[test]
fn a_replay_of_an_exam_that_differs_is_listed_unless_it_has_full_marks() {
    let home = class();
    let mut student = Student::new("quiz");
    let step = json!({"etcdctl": "put a 1 --lease 1234"});
    student.snapshot["steps"] = json!([{"atMs": 0, "task": 0, "step": step, "outcome": "accepted"}]);
    student.put("b", 0, ON_TIME).send(&home, "1001");
    let listed = ["To review", "--lease"];
    check(&home, GRADE_CLASS, "1").out_has(&listed);
    check(&home, GRADE_CLASS, "1").out_has(&listed);
    home.write("uploads/1001/quiz.labkit.json", student.export());
    run(&home, "grade quiz uploads").out_has(&listed);
    student.put("a", 0, ON_TIME).send(&home, "1001");
    assert!(!check(&home, GRADE_CLASS, "10").out.contains("To review"));
}

/// The work has another grading digest than the lab, and claims nothing.
#[test]
fn right_work_that_a_faulty_lab_refused_counts_or_is_listed() {
    let home = class();
    let mut student = Student::new("keys");
    student.put("c", 0, ON_TIME).put("a", 0, ON_TIME).etcdctl("del a", 0, ON_TIME);
    student.put("b", 0, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "9").out_has(&["the lab has changed, and other versions"]);
}

#[test]
fn a_copy_of_an_earlier_attempt_is_found() {
    let home = class();
    let mut student = Student::new("keys");
    student.put("b", 1, ON_TIME).send(&home, "1002");
    student.reset(ON_TIME).put("a", 9, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "9").out_has(&["the same random seed, 7000000"]);
}

#[test]
fn a_team_earns_the_best_work_of_its_members() {
    let home = class();
    home.write("roster.csv", "id,name,team\n1001,1001,red\n1002,1002,red\n1003,1003,red\n");
    use_teams(&home);
    Student::new("keys").put("b", 1, ON_TIME).send(&home, "1001");
    Student::new("keys").put("a", 9, ON_TIME).send(&home, "1002");
    Student::new("keys").put("c", 0, LATE).send(&home, "1003");
    check(&home, &format!("{GRADE_CLASS} --roster roster.csv"), "9");
}

#[test]
fn a_damaged_file_in_a_class_is_no_zero_and_lowers_no_grade() {
    let home = class();
    Student::new("keys").put("b", 1, ON_TIME).put("a", 10, ON_TIME).send(&home, "1001");
    check(&home, GRADE_CLASS, "10");
    let file = "fall/work/0000000000001001/keys.work.jsonl";
    home.write(file, home.read(file).replace("put a", "put ?"));
    run(&home, GRADE_CLASS).exits_with(1).err_has(&["keys: 1001 (unreadable file)"]);
    run(&home, &grade_uploads("nothing")).exits_with(1);
    assert!(grade_row(&home).starts_with("10,"));
    for content in ["damaged\n", ""] {
        home.write(file, content);
        fs::remove_dir_all(home.path().join("out")).unwrap();
        run(&home, GRADE_CLASS).exits_with(1);
        assert_eq!(grade_row(&home), ",keys: not graded yet");
    }
}

#[test]
fn damage_leaves_a_first_grade_open_until_the_records_are_back() {
    let home = class();
    let mut student = Student::new("keys");
    student.put("b", 1, ON_TIME).put("c", 1, ON_TIME).put("a", 10, ON_TIME).send(&home, "1001");
    let file = "fall/work/0000000000001001/keys.work.jsonl";
    let damaged = home.read(file).replace("put c", "put ?");
    home.write(file, &damaged);
    run(&home, GRADE_CLASS).exits_with(1);
    assert_eq!(grade_row(&home), ",keys: not graded yet");

    // The server has rewritten the file for another computer.
    home.write(&format!("{file}.damaged"), damaged);
    Student::new("keys").put("b", 1, ON_TIME).send(&home, "1001");
    run(&home, GRADE_CLASS).exits_with(1);
    student.send(&home, "1001");
    check(&home, GRADE_CLASS, "10");
}

#[test]
fn the_latest_deadline_of_the_class_the_student_and_the_team_applies() {
    let home = class();
    let early = "{student: 1001, lab: keys, due: 2020-02-01}";
    write_policy(&home, 50, early);
    Student::new("keys").put("a", 9, ON_TIME).put("b", 10, LATE).send(&home, "1001");
    check(&home, GRADE_CLASS, "9");
    enroll(&home, "1002", 0);
    home.write("fall/roster.csv", "id,name,team\n1001,1001,red\n1002,1002,red\n");
    write_policy(&home, 50, &format!("{early}, {{student: 1002, lab: keys, due: 2020-03-02}}"));
    use_teams(&home);
    check(&home, GRADE_CLASS, "10");
}

fn use_teams(home: &Home) {
    home.write(
        "fall/grading.yaml",
        home.read("fall/grading.yaml").replace("keys: {", "keys: {teams: true, "),
    );
}

#[test]
fn a_student_who_has_left_a_team_earns_only_her_own_work() {
    let home = class();
    use_teams(&home);
    enroll(&home, "1001", 0);
    Student::new("keys").put("a", 9, ON_TIME).send(&home, "1002");
    home.write("fall/roster.csv", "id,name,team\n1001,1001,red\n1002,1002,red\n");
    check(&home, GRADE_CLASS, "9");
    home.write("fall/roster.csv", "id,name,team\n1001,1001,\n1002,1002,red\n");
    check(&home, GRADE_CLASS, "");
}

#[test]
fn damaged_settings_give_way_to_their_copy_or_to_advice() {
    let home = class();
    Student::new("keys").put("a", 9, ON_TIME).send(&home, "1001");
    let settings = home.read("fall/class.json");
    home.write("fall/class.json", "");
    run(&home, GRADE_CLASS).exits_with(2).err_has(&["restore class.json from a backup"]);
    home.write("fall/.class.json", settings);
    check(&home, GRADE_CLASS, "9").err_has(&["class.json is damaged"]);
}

#[test]
fn the_job_for_a_class_can_be_repeated_and_keeps_the_links_private() {
    let home = class();
    enroll(&home, "1001", 0);
    let job = run(&home, "grade --all fall --on kubernetes --image labkit --run-as 1000").exits_with(0);
    assert!(!job.out.contains("a+rX"), "{job:?}");
    job.out_has(&[
        "chown -R 1000 submissions",
        "kubectl delete job/labkit-grade-all",
        "ttlSecondsAfterFinished",
    ]);
}
