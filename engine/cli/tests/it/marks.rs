//! Marks by hand for manifests: at the desk in a terminal, and in the spreadsheet. `class_server/desk.rs` has the wall.

use std::io::Write;
use std::process::{Child, Stdio};

use crate::home::{CommandOutput, Home, wait_for};

const MODEL: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata:\n  tea: '4'\n";
const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
tasks:
  - id: menu
    checks:
      - {id: there, title: There is a menu, points: 2, has: configmap/menu}
      - {id: tea, title: Tea costs 4, points: 2, has: {of: configmap/menu, fields: {data: {tea: '4'}}}}
";
const QUESTION: &str =
    "      - {id: style, title: Is it tidy?, points: 0, answer: {id: style, instructorPoints: 5}}\n";
const GRADE: [&str; 6] = ["grade", "./menu", "class", "--out", "out", "--resume"];
const SHEET: &str = "out/written-answers.csv";

/// `ara` and `bomi` have the same files, and `chan` and `dana` the same mistake.
fn class(lab: &str) -> Home {
    let home = Home::new();
    home.write_lab("menu", lab);
    add_students(&home);
    home
}

fn add_students(home: &Home) {
    for (student, price) in [("ara", "4"), ("bomi", "4"), ("chan", "8"), ("dana", "9")] {
        home.write(&format!("class/{student}/menu.yaml"), MODEL.replace('4', price));
    }
}

fn open_desk(home: &Home, answers: &str) -> Child {
    let mut command = home.command(&[&GRADE[..], &["--desk=terminal"]].concat());
    let mut desk =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    desk.stdin.as_mut().unwrap().write_all(answers.as_bytes()).unwrap();
    desk
}

#[track_caller]
fn at_desk(home: &Home, answers: &str) -> CommandOutput {
    CommandOutput::of(open_desk(home, answers).wait_with_output().unwrap()).exits_with(0)
}

/// Returns the score of each student. A pending one is a dash.
fn scores(home: &Home) -> String {
    let gradebook = home.read("out/gradebook.csv");
    let cells = gradebook.lines().skip(1).map(|row| row.split(',').nth(4).unwrap());
    Vec::from_iter(cells.map(|score| if score.is_empty() { "-" } else { score })).join(" ")
}

/// Edits the first row of the sheet that contains a text.
fn edit_row(home: &Home, text: &str, edit: impl Fn(&str) -> String) {
    let sheet = home.read(SHEET);
    let row = sheet.lines().find(|row| row.contains(text)).unwrap();
    home.write(SHEET, sheet.replacen(row, &edit(row), 1));
}

#[test]
fn an_item_changes_the_grades_of_a_student_or_a_group_and_a_resubmission_asks_about_it() {
    let home = class(LAB);
    at_desk(&home, "s ara\nm -1 No <b>README\ns chan\ng +3 A typo in the task\nr\nl\n").out_has(&[
        "gave “A typo in the task” to 2 submissions",
        "you can only mark its submissions by hand",
        "ara  wrong\nbomi  right",
        "ara  3/4  −1 by hand: No <b>README",
    ]);
    assert_eq!(scores(&home), "3 4 4 4");
    assert!(home.read("out/feedback/ara.html").contains("No &lt;b&gt;README"));

    // The spreadsheet and the desk change the same rubric and marks.
    edit_row(&home, "No <b>README", |row| row.replace(",-1,", ",-2.5,"));
    edit_row(&home, ",bomi,", |row| format!("{row}1"));
    edit_row(&home, ",dana,", |row| row.trim_end_matches('2').to_owned());
    at_desk(&home, "e b 1 A small typo\n").out_has(&["−2.5 No <b>README  ×2"]);
    assert_eq!(scores(&home), "1.5 1.5 3 2");

    for student in ["ara", "bomi"] {
        home.write(&format!("class/{student}/menu.yaml"), format!("# Again\n{MODEL}"));
    }
    home.run(&GRADE).exits_with(0).out_has(&["the work has changed since you marked it by hand (−2.5)"]);
    assert_eq!(scores(&home), "- - 3 2");
    at_desk(&home, "k\nn\n= 0\n");
    assert_eq!(scores(&home), "1.5 4 3 2");
    at_desk(&home, "m a\nx b\n");
    assert_eq!(scores(&home), "4 4 2 2");
}

#[test]
fn manifests_answer_a_written_question() {
    let home = class(&format!("{LAB}{QUESTION}"));
    home.run(&GRADE).exits_with(0).out_has(&["a written answer needs points"]);
    assert_eq!(scores(&home), "- - - -");

    edit_row(&home, "rubric:menu/style", |row| row.replace(",,,,rubric", ",-2,,No labels,rubric") + "labels");
    edit_row(&home, "\"ara, bomi\"", |row| format!("{row}Labels"));
    edit_row(&home, ",chan,menu.yaml", |row| format!("{row}lables"));
    home.run(&GRADE).exits_with(0).out_has(&["names the item `lables`"]);
    assert_eq!(scores(&home), "7 7 - -");

    at_desk(&home, "m a\nn\n= style 6\n= style 4.5 Almost\n").out_has(&["between 0 and 5"]);
    assert_eq!(scores(&home), "7 7 5 6.5");

    // The kept copies are the same answers.
    std::fs::remove_dir_all(home.path().join("class/ara")).unwrap();
    home.write("menu/lab.yaml", home.read("menu/lab.yaml").replace("Tea costs 4", "The price of tea"));
    home.write("class/dana/menu.yaml", MODEL.replace('4', "5"));
    home.run(&GRADE).exits_with(0).err_has(&["earlier submissions are graded again"]);
    assert_eq!(scores(&home), "7 7 5 -");
}

fn drafted_lab() -> Home {
    let home = Home::new();
    home.write("model.yaml", MODEL);
    let cluster = "{etcd: {members: 1}, apiServer: {}}";
    home.run(&["new", "lab", "menu", "--solution", "model.yaml", "--cluster", cluster]).exits_with(0);
    home
}

#[test]
fn the_desk_warns_of_a_name_that_stays_in_an_example() {
    let home = drafted_lab();
    home.write("class/ara/menu.yaml", MODEL.replace("menu", "list"));
    home.write("class/menu/menu.yaml", MODEL.replace('4', "8"));
    at_desk(&home, "s ara\nw 1\ns menu\nw 1\n")
        .err_has(&["wrong/example-2: the files contain the student's name"]);
}

#[test]
fn a_killed_desk_loses_neither_its_marks_nor_its_examples() {
    let home = drafted_lab();
    add_students(&home);
    let listed = home.run(&GRADE).exits_with(0).out_has(&["open the desk"]);
    assert!(!listed.out.contains("most frequent") && home.read("out/report.html").contains("open the desk"));

    let mut desk = open_desk(&home, "s chan\nw 1\ns ara\nw\nm -1 No README\n");
    wait_for("the mark is stored", || home.path().join("out/.marks.json").exists());
    desk.kill().unwrap();
    CommandOutput::of(desk.wait_with_output().unwrap()).out_has(&["mark it by hand instead"]);
    home.write("class/chan/menu.yaml", MODEL);
    home.run(&GRADE).exits_with(0);
    assert_eq!(scores(&home), "1 2 2 1");
    assert!(home.read("menu/wrong/example-1/manifests.yaml").contains('8'));
    assert!(!home.path().join("out/.examples").exists());
}
