//! A gradebook from week to week: teams, extensions, mended labs, written answers and feedback.

use std::io::Read;

use serde_json::Value;

use crate::home::{CommandOutput, Home};
use crate::submission_forms::zipped;

const HEAD: &str = "apiVersion: labkit.dev/v1\n";
pub const WORD: &str =
    "{id: word, title: Word, points: 4, hint: Think of etcd., answer: {id: word, equals: \"'raft'\"}}";
pub const COUNT: &str = "{id: count, title: Count, points: 6, answer: {id: count, equals: '3'}}";
pub const ESSAY: &str = "{id: why, title: Why?, points: 0, answer: {id: why, instructorPoints: 5}}";
const KOREAN_ROSTER: &str = "이름,성,\"id 번호\",\"이메일 주소\",모둠\n소라,한,1001,sora@x.example,\n보미,고,1002,bomi@x.example,\n\
    준,이,1003,jun@x.example,\n미나,박,1004,mina@x.example,\n";

/// Returns a course with the labs `one` and `two`.
pub fn course(policy: &str) -> Home {
    let home = Home::new();
    home.write(
        "labs/course.yaml",
        format!("{HEAD}kind: Course\ntitle: Mine\nsessions: [{{id: a, title: A, labs: [one, two]}}]\n"),
    );
    ["one", "two"].iter().for_each(|lab| write_lab(&home, lab, &[WORD, COUNT]));
    home.write("roster.csv", KOREAN_ROSTER);
    home.write(
        "grading.yaml",
        format!("{HEAD}kind: GradingPolicy\ntimeZone: Asia/Seoul\nlate: {{percentPerDay: 10}}\n{policy}\n"),
    );
    home
}

pub fn write_lab(home: &Home, name: &str, checks: &[&str]) {
    let body = format!(
        "title: Lab {name}\nminutes: 1\ncluster: {{etcd: {{members: 1}}}}\ntasks: [{{id: find, checks: [{}]}}]\n",
        checks.join(", ")
    );
    home.write(
        &format!("labs/{name}/lab.yaml"),
        format!("{HEAD}kind: Lab\nmetadata: {{name: {name}}}\n{body}"),
    );
    home.write(&format!("labs/{name}/README.md"), "# Lab\n\n{{task find}}\n");
    home.write(&format!("labs/{name}/start/submission.yaml"), submission(name, ""));
}

pub fn submission(lab: &str, answers: &str) -> String {
    format!("{HEAD}kind: Submission\nlab: {lab}\nanswers: {{{answers}}}\n")
}

pub const RIGHT: &str = "word: raft, count: 3";
pub const PARTLY: &str = "word: paxos, count: 3";

/// Grades a folder, which may be missing, into the gradebook.
pub fn grade(home: &Home, downloads: &str) -> CommandOutput {
    grade_with(home, downloads, &[])
}

fn grade_with(home: &Home, downloads: &str, flags: &[&str]) -> CommandOutput {
    std::fs::create_dir_all(home.path().join(downloads)).unwrap();
    let words = "--roster roster.csv --policy grading.yaml --out grades --resume --as-of 2026-10-10";
    home.run(&[vec!["grade", "--all", downloads], words.split(' ').collect(), flags.to_vec()].concat())
}

fn gradebook(home: &Home) -> Value {
    serde_json::from_str(&home.read("grades/gradebook.json")).unwrap()
}

/// Checks each student's score in the first lab, or else the status.
#[track_caller]
pub fn check_scores(home: &Home, expected: &str) {
    let score = |row: &Value| {
        row["grades"][0]["score"]
            .as_f64()
            .map_or_else(|| row["grades"][0]["status"].to_string(), |score| score.to_string())
    };
    let scores: Vec<String> = gradebook(home)["students"].as_array().unwrap().iter().map(score).collect();
    assert_eq!(scores.join(" ").replace('"', ""), expected, "{}", home.read("grades/gradebook.csv"));
}

/// Returns the names and the contents of the files in a ZIP file.
pub fn unzipped(home: &Home, path: &str) -> Vec<(String, String)> {
    let mut zip = zip::ZipArchive::new(std::fs::File::open(home.path().join(path)).unwrap()).unwrap();
    let count = zip.len();
    let read = |index| {
        let (mut file, mut text) = (zip.by_index(index).unwrap(), String::new());
        file.read_to_string(&mut text).unwrap();
        (String::from_utf8(file.name_raw().to_vec()).unwrap(), text)
    };
    (0..count).map(read).collect()
}

/// Writes the worksheet of a Korean Moodle. Each row has the end of the status, the team, the grade, the day and the comment.
fn worksheet(home: &Home, name: &str, first: usize, rows: [(&str, &str, &str, u32, &str); 4]) {
    let people = [("소라 한", "sora"), ("보미 고", "bomi"), ("준 이", "jun"), ("미나 박", "mina")];
    let rows = (first..).zip(people).zip(rows).map(|((number, (name, login)), (status, team, grade, day, comment))| {
        format!("참가자{number},{name},{login}@x.example,\"제출됨{status}\",{team},{grade},100.00,예,\"2026년 10월 {day}일, 월요일, 오후 11:12\",-,{comment}\n")
    });
    let header = "\u{feff}식별자,전체 이름,이메일 주소,상태,모둠,성적,최대 성적,변경 가능,마지막 수정됨(제출),마지막 수정됨(성적),피드백 코멘트\n";
    home.write(name, [header.to_owned()].into_iter().chain(rows).collect::<String>());
}

#[test]
fn teams_in_a_korean_moodle_get_their_own_points_deadlines_and_feedback() {
    let home = course("labs: {one: {due: 2026-10-05}}");
    let (right, partly) = (submission("one", RIGHT), submission("one", PARTLY));
    let files = [
        ("파랑_18_assignsubmission_file/submission.yaml", right.as_bytes()),
        ("빨강_17_assignsubmission_file/submission.yaml", partly.as_bytes()),
    ];
    home.write("in/K8S-실습 1-44.zip", zipped(&files));
    let extended = " - 2026년 10월 7일, 수요일, 오후 11:59 까지 연장되었습니다.";
    let rows = [
        (extended, "파랑", "", 7, "<p>[labkit: Old.]잘했어요</p>"),
        ("", "빨강", "", 6, ""),
        ("", "파랑", "", 7, ""),
        ("", "빨강", "95.00", 6, ""),
    ];
    worksheet(&home, "in/채점-K8S-실습 1--44.csv", 17, [("", "파랑", "", 1, ""); 4]);
    worksheet(&home, "in/채점-K8S-실습 1--44 (1).csv", 17, rows);
    worksheet(&home, "in/채점-K8S-실습 2--45.csv", 27, [("", "파랑", "", 30, ""); 4]);
    grade(&home, "in").exits_with(0).out_has(&["To review:", "the platform has the grade 95.00"]);
    check_scores(&home, "10 5.4 10 5.4");
    let sheet = home.read("grades/import/채점-K8S-실습 1--44 (1).csv");
    let sheet: Vec<&str> = sheet.lines().collect();
    assert_eq!(
        sheet[1],
        "참가자17,소라 한,100,100.00,,<p>[labkit: The checks earned 10 of 10 points.]</p><p>잘했어요</p>"
    );
    assert_eq!(sheet[4], "참가자20,미나 박,,100.00,,", "Moodle skips an empty grade");
    for other in ["1--44", "2--45"] {
        assert!(!home.path().join(format!("grades/import/채점-K8S-실습 {other}.csv")).exists());
    }
    let feedback = unzipped(&home, "grades/feedback/moodle-one.zip");
    let names: Vec<&str> = feedback.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(
        names,
        ["빨강_17_assignsubmission_file_feedback.html", "파랑_18_assignsubmission_file_feedback.html"]
    );
    for part in ["고보미, 박미나", "6 / 10", "Your own grade is in the gradebook", "paxos", "Think of etcd."]
    {
        assert!(feedback[0].1.contains(part), "{part}: {}", feedback[0].1);
    }
    assert!(home.read("grades/one/feedback/1002.html").contains("1 day late, which costs 10%"));
    assert!(!grade(&home, "in").exits_with(0).out.contains("To import"));
}

#[test]
fn the_members_of_a_team_are_one_team_if_moodle_has_a_folder_for_each() {
    let played = "played: {student: '1001', chance: 17, tasks: [{id: find, lasted: 1ms}]}\n";
    for has_worksheet in [true, false] {
        let home = course(if has_worksheet { "labs: {one: {due: 2026-10-05}}" } else { "" });
        for member in ["소라 한_17", "준 이_19"] {
            let path = format!("in/K-1/A-1-{member}_assignsubmission_file_/submission.yaml");
            home.write(&path, submission("one", RIGHT) + played);
        }
        if has_worksheet {
            let extended = (" - 2026년 10월 7일, 수요일, 오후 11:59 까지", "A-1", "", 7, "");
            let other = ("", "B", "", 1, "");
            worksheet(&home, "in/w.csv", 17, [extended, other, ("", "A-1", "", 7, ""), other]);
        } else {
            let roster = KOREAN_ROSTER.replace("sora@x.example,", "sora@x.example,A-1");
            home.write("roster.csv", roster.replace("jun@x.example,", "jun@x.example,A-1"));
        }
        let out = grade(&home, "in").exits_with(0).out;
        assert!(!out.contains("To review") && !out.contains("Possible copies"), "{out}");
        check_scores(&home, "10 absent 10 absent");
        assert_eq!(unzipped(&home, "grades/feedback/moodle-one.zip").len(), 2);
    }
}

/// Writes the uploads of the students 1001 and 1002 for the first lab, and a worksheet with their grades and a time of grading.
fn moodle_download(home: &Home, answers: &str, grades: [&str; 2], graded: &str) {
    for student in ["소라 한_17", "보미 고_18"] {
        home.write(
            &format!("in/K-1/{student}_assignsubmission_file/submission.yaml"),
            submission("one", answers),
        );
    }
    worksheet(home, "in/w.csv", 17, [grades[0], grades[1], "", ""].map(|grade| ("", "", grade, 1, "")));
    home.write("in/w.csv", home.read("in/w.csv").replace(",-,", &format!(",{graded},")));
}

#[test]
fn an_import_without_the_platforms_grades_is_not_listed_and_spares_the_known_ones() {
    let home = course("");
    moodle_download(&home, RIGHT, ["70.00", ""], "-");
    assert!(!grade(&home, "in").exits_with(0).err.contains("by hand"));
    for _ in 0..2 {
        let ran = grade(&home, "empty").exits_with(0).out_has(&["has the grade 70.00"]);
        assert!(!ran.out.contains("moodle.csv"), "{}", ran.out);
        ran.err_has(&["does not list moodle.csv", "entered by hand"]);
        let file = home.read("grades/import/moodle.csv");
        assert!(file.contains("1002") && !file.contains("1001"), "{file}");
    }
}

#[test]
fn an_export_among_the_downloads_is_named() {
    let home = course("");
    canvas_export(&home, &["7"]);
    home.write("in/Grades.csv", home.read("roster.csv"));
    home.write("in/one/1001.yaml", submission("one", RIGHT));
    assert!(!grade(&home, "in").exits_with(0).err.contains("pass it as --roster"));
    canvas_export(&home, &[""]);
    grade(&home, "in").exits_with(0).err_has(&["Grades.csv has grades", "pass it as --roster"]);
}

#[test]
fn an_old_worksheet_does_not_bring_labkits_own_zero_back() {
    let home = course("");
    moodle_download(&home, "word: paxos", ["", ""], "-");
    grade(&home, "in").exits_with(0);
    moodle_download(&home, RIGHT, ["0.00", "0.00"], "2026-10-06 9:00");
    grade(&home, "in").exits_with(0).out_has(&["To import"]);
    let out = grade(&home, "in").exits_with(0).out;
    assert!(!out.contains("To import") && !out.contains("--replace-zeros"), "{out}");
    moodle_download(&home, PARTLY, ["0.00", "0.00"], "2026-10-06 9:00");
    grade(&home, "in").exits_with(0).err_has(&["does not have the grades of the previous run"]);
    moodle_download(&home, PARTLY, ["0.00", "60.00"], "2026-10-09 9:00");
    grade(&home, "in").exits_with(0).out_has(&["one: 1001\n", "--replace-zeros"]);
}

#[test]
fn a_time_is_kept_whether_its_worksheet_comes_before_or_after_the_work() {
    let home = course("labs: {one: {due: 2026-10-05}}");
    let upload = |week: &str, answers| {
        home.write(
            &format!("{week}/K-1/소라 한_17_assignsubmission_file/submission.yaml"),
            submission("one", answers),
        )
    };
    upload("first", PARTLY);
    grade(&home, "first").exits_with(0).out_has(&["The time of the submission is unknown"]);
    worksheet(&home, "second/w.csv", 17, [("", "", "", 7, ""); 4]);
    grade(&home, "second").exits_with(0).err_has(&["not graded yet → 4.8"]);
    assert!(!grade(&home, "first").exits_with(0).err.contains('→'));
    upload("third", RIGHT);
    grade(&home, "third").exits_with(0).out_has(&["has changed since its time was reported", "late → 8/10"]);
    check_scores(&home, "pending absent absent absent");
}

#[test]
fn a_changed_lab_is_graded_again_or_marked_and_never_scaled() {
    let home = course("");
    ["1001", "1002"]
        .iter()
        .for_each(|id| drop(home.write(&format!("in/one/{id}.yaml"), submission("one", PARTLY))));
    grade(&home, "in").exits_with(0);
    std::fs::remove_dir_all(home.path().join("in")).unwrap();
    std::fs::remove_file(home.path().join("grades/one/.submissions/1002.zip")).unwrap();
    write_lab(&home, "one", &[&WORD.replace("raft", "paxos"), COUNT]);
    grade(&home, "in").exits_with(0).out_has(&["6/10 is from an earlier version"]).err_has(&["1001  6 → 10"]);
    check_scores(&home, "10 6 absent absent");
    write_lab(&home, "one", &[&WORD.replace("4", "14"), COUNT]);
    grade(&home, "in").exits_with(0).out_has(&["fallen from 100% to 30%"]);
    check_scores(&home, "6 pending absent absent");
    // Without the question `word`, the kept submission is invalid.
    write_lab(&home, "one", &[&COUNT.replace("6", "20")]);
    grade(&home, "in").exits_with(0).out_has(&["6/20 is from an earlier version"]);
    check_scores(&home, "6 pending absent absent");
}

#[test]
fn an_old_export_is_named_when_another_lab_brings_its_grades_back() {
    let home = course("");
    let header = "Student,ID,SIS User ID,SIS Login ID,Section,Lab one (11),Lab two (12)";
    home.write("roster.csv", format!("{header}\nPoints Possible,,,,,10,10\nSora,7,1001,sora,A,,\n"));
    home.write("in/one/1001/submission.yaml", submission("one", RIGHT));
    let warns = || grade(&home, "in").exits_with(0).err.contains("one: the platform's export does not have");
    assert!(!warns() && !warns());
    home.write("in/two/1001/submission.yaml", submission("two", RIGHT));
    assert!(warns());
}

/// Writes Canvas's export with the cells of the students 1001, 1002 and so on for the first lab.
fn canvas_export(home: &Home, cells: &[&str]) {
    let head = "Student,ID,SIS User ID,SIS Login ID,Section,Lab one (11)\nPoints Possible,,,,,10\n";
    let rows = cells.iter().zip(1..).map(|(cell, n)| format!("S{n},7{n},100{n},s{n},A,{cell}\n"));
    home.write("roster.csv", [head.to_owned()].into_iter().chain(rows).collect::<String>());
}

/// Checks the ids and the scores in the file for Canvas.
#[track_caller]
fn check_import(home: &Home, expected: &str) {
    let file = home.read("grades/import/canvas.csv");
    let rows = file.lines().skip(2).map(|row| row.split(',').collect::<Vec<_>>());
    assert_eq!(Vec::from_iter(rows.map(|row| format!("{}={}", row[2], row[5]))).join(" "), expected);
}

#[test]
fn a_zero_in_the_platform_is_replaced_only_on_request() {
    let home = course("overrides: [{student: 1005, lab: one, points: 0}]");
    canvas_export(&home, &["", "0.00", "0.00", "B+", "0.00"]);
    for id in [1001, 1002, 1004, 1005] {
        home.write(&format!("in/one/{id}.yaml"), submission("one", RIGHT));
    }
    grade(&home, "in").exits_with(0).out_has(&["one: 1002\n", "--replace-zeros", "has the grade B+"]);
    check_import(&home, "1001=10 1005=0");
    let words =
        "grade --all in --roster roster.csv --policy grading.yaml --out grades --resume --replace-zeros";
    home.run(&words.split(' ').collect::<Vec<_>>()).exits_with(0).out_has(&["replaces a zero"]);
    check_import(&home, "1001=10 1002=10 1005=0");
}

#[test]
fn a_zero_is_labkits_own_only_if_the_previous_run_gave_it() {
    let home = course("");
    canvas_export(&home, &["0", ""]);
    home.write("in/one/1002.yaml", submission("one", RIGHT));
    for (answers, score) in [("word: paxos", 0), (RIGHT, 10)] {
        home.write("in/one/1001.yaml", submission("one", answers));
        grade(&home, "in").exits_with(0);
        check_import(&home, &format!("1001={score} 1002=10"));
    }
    grade(&home, "in").exits_with(0).out_has(&["--replace-zeros"]);
    check_import(&home, "1002=10");
}

#[test]
fn a_grade_in_a_worksheet_with_hidden_names_is_kept() {
    let home = course("");
    let played = "played: {student: '1001', chance: 1, tasks: [{id: find, lasted: 1ms}]}\n";
    home.write(
        "in/K-1/Participant_17_assignsubmission_file/submission.yaml",
        submission("one", RIGHT) + played,
    );
    let header = "Identifier,Status,Grade,Maximum grade,Grade can be changed,Last modified (submission),Last modified (grade)";
    home.write(
        "in/w.csv",
        format!("{header}\nParticipant 17,Submitted,0.00,10.00,Yes,\"5 October 2026, 11:00 PM\",-\n"),
    );
    grade(&home, "in").exits_with(0).out_has(&["one: 1001\n", "--replace-zeros"]);
    assert!(home.read("grades/import/w.csv").contains(",,10.00"));
}

#[test]
fn late_work_without_a_time_waits_for_one() {
    let home = course("labs: {one: {due: 2026-10-05}}");
    canvas_export(&home, &[""]);
    home.write("in/s/s1_LATE_71_801_submission.yaml", submission("one", RIGHT));
    grade(&home, "in").exits_with(0).out_has(&["To review:", "Canvas marks it as late"]);
    check_scores(&home, "pending");
    assert!(!home.path().join("grades/import/canvas.csv").exists());
    let timed = "overrides: [{student: 1001, lab: one, submitted: 2026-10-05 23:59}]\n";
    home.write("grading.yaml", home.read("grading.yaml") + timed);
    assert!(!grade(&home, "in").exits_with(0).out.contains("To review"));
    check_import(&home, "1001=10");
}

#[test]
fn a_lab_counts_only_when_it_is_due() {
    let home = course(
        "labs: {one: {due: 2026-10-05}, two: {due: 2026-11-01}}\noverrides: [{student: 1003, lab: one, due: 2026-10-20}]",
    );
    for (lab, id) in [("one", 1001), ("one", 1002), ("two", 1002)] {
        home.write(
            &format!("in/{lab}/{id}.yaml"),
            submission(lab, if lab == "one" { RIGHT } else { PARTLY }),
        );
    }
    grade(&home, "in").exits_with(0);
    grade_with(&home, "in", &["--decide", "unknown-time=on-time"]).exits_with(0).out_has(&["not due yet"]);
    let totals: Vec<_> = gradebook(&home)["students"]
        .as_array()
        .unwrap()
        .iter()
        .map(|row| row["totalPercent"].as_f64())
        .collect();
    assert_eq!(totals, [Some(100.0), Some(100.0), None, Some(0.0)]);
}

#[test]
fn written_answers_get_their_points_from_one_sheet() {
    let home = course("");
    write_lab(&home, "one", &[WORD, COUNT, ESSAY]);
    let upload = |id: u32, why: &str| {
        home.write(&format!("in/one/{id}.yaml"), submission("one", &format!("{RIGHT}, why: \"{why}\"")))
    };
    upload(1001, "=과반수가; <b>필요</b>\\n합니다");
    upload(1002, "Because.");
    upload(1003, "");
    grade(&home, "in").exits_with(0).out_has(&["a written answer needs points"]);
    check_scores(&home, "pending pending 10 absent");
    let sheet = home.read("grades/written-answers.csv");
    assert!(sheet.contains("one,Why?,1001,\"'=과반수가; <b>필요</b>\n합니다\",,5,,k"), "{sheet}");
    // As a Korean Excel saves it.
    let marked = sheet.trim_start_matches('\u{feff}').replacen(",,5,,", ",\"4,5\",5,좋아요,", 1);
    let save = |text: &str| home.write("grades/written-answers.csv", encoding_rs::EUC_KR.encode(text).0);
    save(&marked.replace(",,5,,", ",good,5,,"));
    grade(&home, "in").exits_with(2).err_has(&["written-answers.csv:5:1", "`good` is not a number"]);
    save(&marked.replace(",,5,,", ",7,5,,"));
    grade(&home, "in").exits_with(0).out_has(&["gives 7 points for an answer that has only 5"]);
    check_scores(&home, "14.5 pending 10 absent");
    let page = home.read("grades/one/feedback/1001.html");
    assert!(
        page.contains("14.5 / 15") && page.contains("좋아요") && page.contains("&lt;b&gt;필요"),
        "{page}"
    );
    std::fs::remove_file(home.path().join("grades/written-answers.csv")).unwrap();
    grade(&home, "in").exits_with(0);
    check_scores(&home, "14.5 pending 10 absent");
    upload(1001, "Something else.");
    grade(&home, "in").exits_with(0).err_has(&["no longer count"]);
    check_scores(&home, "pending pending 10 absent");
}

#[test]
fn a_written_answer_can_be_replaced_until_it_is_submitted() {
    let home = course("");
    write_lab(&home, "one", &[ESSAY, COUNT]);
    home.run(&["start", "one"]).exits_with(0);
    home.run(&["check"]).out_has(&["up to 5"]);
    home.run(&["answer", "count", "3"]).exits_with(0);
    for text in ["A frist try", "A second try"] {
        home.run(&["answer", "why", text]).exits_with(0).out_has(&["Your instructor grades this answer"]);
    }
    home.run(&["submit", "--out", "in/1001"]).exits_with(0);
    grade(&home, "in").exits_with(0);
    assert!(home.read("grades/written-answers.csv").contains(",A second try,"));
}

#[test]
fn a_run_that_cannot_write_everything_leaves_the_gradebook_as_it_was() {
    let home = course("");
    home.write("in/one/1001.yaml", submission("one", PARTLY));
    grade(&home, "in").exits_with(0);
    let before = home.read("grades/gradebook.csv");
    home.write("in/one/1002.yaml", submission("one", RIGHT));
    home.run_limited("-f 2", "grade --all in --roster roster.csv --policy grading.yaml --out grades")
        .exits_with(1)
        .err_has(&["cannot write"]);
    assert_eq!(home.read("grades/gradebook.csv"), before);
    grade(&home, "in").exits_with(0).err_has(&["1002  not submitted → 10"]);
}
