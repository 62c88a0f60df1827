//! The instructor's own files and edits in the folder of a class.

use labkit_files::read_files;
use serde_json::json;

use super::term::Term;
use super::{ROSTER, SERVE, Server, course};
use crate::home::{Home, wait_for};
use crate::semester::own_files::run_and_edit;

const MINE: &str = "my own work\n";
const SHEET: &str = "class/gradebook/written-answers.csv";

#[test]
fn a_new_class_is_refused_if_one_of_its_files_exists() {
    let home = course(false);
    home.write("class/links.csv", MINE);
    home.run(&Vec::from_iter(SERVE.split(' '))).exits_with(2).err_has(&["class/links.csv"]);
    assert_eq!(
        Vec::from_iter(read_files(&home.path().join("class")).unwrap().into_values()),
        [MINE.as_bytes()]
    );
}

#[test]
fn foreign_and_edited_files_outlast_the_wall_a_kill_and_the_commands() {
    let mut term = Term::start("");
    let home = &term.home;
    term.gradebook();
    let foreign = ["notes.txt", ".tmpl", "gradebook/notes.txt", "gradebook/essay/feedback/letter.html"];
    for name in foreign.iter().chain(&["links.csv", "gradebook/gradebook.csv", "class.json"]) {
        home.write(&format!("class/{name}"), MINE);
    }
    assert_ne!(term.gradebook(), MINE);
    assert!(term.order("changes", json!({})).to_string().contains("gradebook.csv.edited"));

    // An editor saves the policy as it was before the wall changed it.
    let policy = home.read("class/grading.yaml");
    let excuse =
        json!({"key": term.key("1001"), "lab": "secret", "exception": {"excused": true}, "timeZone": "UTC"});
    term.order("override", excuse);
    let of_wall = home.read("class/grading.yaml");
    home.write("class/grading.yaml", policy + "# Mine\n");
    wait_for("the server notices", || {
        term.order("changes", json!({})).to_string().contains("grading.yaml.replaced")
    });
    assert_eq!(home.read("class/grading.yaml.replaced"), of_wall);

    term.server.kill();
    home.write(SHEET, home.read(SHEET).replace(",,5,,", ",4,5,Well argued,"));
    home.write("class/gradebook/essay/summary.csv", MINE);
    home.run(&["class", "revoke", "class", "1001"]).exits_with(0);
    home.run(&["class", "forget", "class", "1002"]).exits_with(0).err_has(&["summary.csv.edited"]);
    let left = read_files(&home.path().join("class/gradebook")).unwrap();
    assert!(left.values().all(|content| content == MINE.as_bytes()), "{:?}", left.keys());

    term.server = Server::start(&term.home, "");
    term.gradebook();
    assert!(term.home.read(SHEET).contains("Well argued"));
    let copies = [
        "links.csv.edited",
        "class.json.edited",
        "gradebook/gradebook.csv.edited",
        "gradebook/essay/summary.csv.edited",
    ];
    for name in foreign.iter().chain(&copies) {
        assert_eq!(term.home.read(&format!("class/{name}")), MINE);
    }
}

#[test]
fn the_wall_keeps_the_roster_that_it_replaces() {
    let home = course(false);
    let server = Server::start(&home, "--roster roster.csv");
    let new = format!("{ROSTER}1003,Jun\n");
    server.ask(&server.token("wall"), "POST staff/roster.csv", &new);
    assert_eq!([home.read("roster.csv"), home.read("class/roster.csv.replaced")], [&new, ROSTER]);
}

#[test]
fn marks_that_are_saved_during_a_run_reach_the_class() {
    let mut term = Term::start("");
    term.gradebook();
    term.server.kill();
    let home: &Home = &term.home;
    std::fs::rename(home.path().join("class/grading.yaml"), home.path().join("grading.yaml")).unwrap();
    let line = "grade --all class --policy grading.yaml --out class/gradebook --resume";
    let save = || drop(home.write(SHEET, home.read(SHEET).replace(",,5,,", ",4,5,Well argued,")));
    run_and_edit(home, line, save).exits_with(0);
    for file in ["class/marks.json", SHEET, "class/gradebook/essay/feedback/1001.html"] {
        assert!(home.read(file).contains("Well argued"), "{file}");
    }
}
