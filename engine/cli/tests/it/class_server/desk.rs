//! The desk on the wall, with work from running labs.

use serde_json::{Value, json};

use super::Server;
use crate::home::{Home, wait_for};

const MODEL: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata:\n  tea: '4'\n";

/// Returns a course with a drafted lab.
fn course() -> Home {
    let home = Home::new();
    home.write("model.yaml", MODEL);
    let cluster = "{etcd: {members: 1}, apiServer: {}}";
    home.run(&["new", "lab", "menu", "--solution", "model.yaml", "--cluster", cluster]).exits_with(0);
    let sessions = "sessions: [{id: one, title: One, labs: [menu]}]";
    home.write("course.yaml", format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: Small\n{sessions}\n"));
    home
}

fn hand_in(server: &Server, name: &str, manifest: &str) {
    let laptop = Home::new();
    laptop.run(&["join", server.printed["join"].as_str().unwrap(), "--name", name]).exits_with(0);
    laptop.write("menu.yaml", manifest);
    laptop.run(&["start", "menu", "--course", "small"]).exits_with(0);
    laptop.run(&["kubectl", "apply", "-f", "menu.yaml"]).exits_with(0);
    laptop.run(&["stop"]).exits_with(0);
    laptop.run(&["join"]).exits_with(0);
}

#[track_caller]
fn submit(server: &Server, fields: &[(&str, &str)]) -> Value {
    let request = json!({"lab": "menu", "fields": fields});
    server.ask(&server.token("wall"), "POST staff/desk", &request.to_string())
}

/// Returns the score of each student, once the grader has followed all changes. A pending one is a dash.
fn scores(server: &Server) -> String {
    let gradebook = server.send(&server.token("wall"), "GET staff/gradebook.csv", "").body;
    let cells = gradebook.lines().skip(1).map(|row| row.split(',').nth(4).unwrap());
    Vec::from_iter(cells.map(|score| if score.is_empty() { "-" } else { score })).join(" ")
}

#[test]
fn thorough_decisions_and_marks_on_the_wall_grade_the_class_and_save_the_examples() {
    let home = course();
    let mut server = Server::start(&home, "");
    hand_in(&server, "Ara", MODEL);
    hand_in(&server, "Bomi", &MODEL.replace('4', "9"));
    hand_in(&server, "Chan", &MODEL.replace("menu", "list"));
    assert_eq!(scores(&server), "1 - -");
    let findings = server.ask(&server.token("wall"), "POST staff/findings", r#"{"lab": "menu"}"#);
    assert_eq!((&findings["isAtDesk"], &findings["checks"]), (&json!(true), &json!([])));

    let page = submit(&server, &[("show", "Bomi")]);
    assert!(page["html"].as_str().unwrap().contains("kind: ConfigMap"), "{page}");
    submit(&server, &[("student", "Bomi"), ("verdict", "wrong"), ("mistake", "configmap-data-tea")]);
    submit(&server, &[("student", "Ara"), ("mark", "add"), ("points", "-0.5"), ("text", "No labels")]);
    assert_eq!(scores(&server), "1.5 1 -");
    assert!(home.read("class/marks.json").contains("No labels"));
    assert_eq!(submit(&server, &[("close", "accept")])["warnings"], json!([]));
    assert_eq!(scores(&server), "1.5 1 2");
    assert!(home.read("menu/wrong/example-1/submission.yaml").contains('9'));

    submit(&server, &[("student", "Chan"), ("verdict", "right")]);
    server.kill();
    let _server = Server::start(&home, "");
    wait_for("the example is saved", || home.path().join("menu/right/example-1").exists());
}
