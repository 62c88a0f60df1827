//! Tests `labkit join` with a real class server, and `labkit submit --all`.

mod histories;
mod random_histories;

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::{Child, Stdio};

use serde_json::{Value, json};

use crate::class::folder_contents;
use crate::home::{DATA, Home, wait_for};
use crate::live::built_in;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: put
    checks:
      - {id: there, title: There, points: 2, etcd: {keys: [{key: a, value: b}]}}
  - id: count
    checks:
      - {id: count, title: Count, points: 1, answer: {id: count, equals: '1'}}
";

/// A course in the instructor's home folder, with the lab `note` and the exam `secret`.
fn course() -> Home {
    let home = Home::new();
    write_course(&home);
    home
}

pub fn write_course(home: &Home) {
    for name in ["note", "secret"] {
        home.write_lab(name, LAB);
    }
    let sessions = "sessions: [{id: one, title: One, labs: [note, {lab: secret, exam: true}]}]";
    home.write("course.yaml", format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: Small\n{sessions}\n"));
}

/// Dropping it kills the server.
pub struct Server {
    process: Child,
    links: Value,
}

impl Server {
    pub fn start(instructor: &Home, address: &str) -> Server {
        let mut command = instructor.command(&["class", "serve", "class", "--listen", address, "--json"]);
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let line = BufReader::new(process.stdout.take().unwrap()).lines().next();
        let mut server = Server { process, links: Value::Null };
        server.links = serde_json::from_str(&line.expect("the server starts").unwrap()).unwrap();
        server
    }

    pub fn get(&self, name: &str) -> String {
        self.links[name].as_str().unwrap().to_owned()
    }

    pub fn order(&self, order: &str, body: &Value) {
        let (wall, body) = (self.get("wall"), body.to_string());
        let (token, length) = (wall.split_once("#staff=").unwrap().1, body.len());
        let head = format!(
            "Host: a\r\nConnection: close\r\nAuthorization: Bearer {token}\r\nContent-Length: {length}"
        );
        let (mut stream, mut reply) = (TcpStream::connect(self.get("address")).unwrap(), String::new());
        write!(stream, "POST /class/staff/{order} HTTP/1.1\r\n{head}\r\n\r\n{body}").unwrap();
        stream.read_to_string(&mut reply).unwrap();
        assert!(reply.starts_with("HTTP/1.1 200"), "{reply}");
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Joins the workshop, and returns the student's personal link.
pub fn join(home: &Home, server: &Server, name: &str) -> String {
    home.run(&["join", &server.get("join"), "--name", name]).exits_with(0);
    home.json(&["join", "--show-link"])["link"].as_str().unwrap().to_owned()
}

/// Grades the class, and returns a student's points in its first lab.
#[track_caller]
fn grade(instructor: &Home, student: &str, flags: &[&str]) -> f64 {
    let words = [&["grade", "--all", "class", "--out", "grades"], flags].concat();
    instructor.run(&words).exits_with(0);
    let gradebook = instructor.read("grades/gradebook.csv");
    let row = gradebook.lines().find(|row| row.starts_with(student)).unwrap();
    row.split(',').nth(4).unwrap().parse().unwrap_or_else(|_| panic!("{gradebook}"))
}

fn start(home: &Home) -> Value {
    home.json(&["start", "note", "--course", "small"])
}

#[test]
fn another_id_does_not_get_the_work_of_a_member() {
    let instructor = course();
    let laptop = Home::new();
    let server = Server::start(&instructor, "127.0.0.1:0");
    join(&laptop, &server, "Kim");
    let start_as = |id| laptop.run(&["start", "note", "--course", "small", "--student", id]);
    start_as("Lee").exits_with(2).err_has(&["joined the class as Kim", "your own link"]);
    start_as("kim").exits_with(0);
}

#[test]
fn a_damaged_list_of_classes_is_reported() {
    let instructor = course();
    let laptop = Home::new();
    let server = Server::start(&instructor, "127.0.0.1:0");
    join(&laptop, &server, "Kim");
    start(&laptop);
    laptop.write(&format!("{DATA}/classes.json"), "[{");

    let damaged = ["classes.json is damaged"];
    wait_for("the warning", || laptop.run(&["status"]).err.contains(damaged[0]));
    laptop.run(&["stop"]).exits_with(0).err_has(&damaged);
    laptop.run(&["start", "note", "--course", "small"]).exits_with(2).err_has(&damaged);
    laptop.run_in("small", &[]).exits_with(0).err_has(&damaged);
}

#[test]
fn the_overview_opens_and_warns_if_the_course_of_a_record_is_damaged() {
    let home = course();
    home.write(&format!("{DATA}/records/1/course.json"), "{");
    home.run(&[]).exits_with(0).err_has(&["course.json is damaged"]);
}

#[test]
fn the_overview_opens_and_warns_if_the_points_or_the_practice_exam_are_damaged() {
    let home = course();
    home.write(&format!("{DATA}/points.json"), "{");
    home.write(&format!("{DATA}/drill-exam/exam.json"), "{");
    home.run(&[]).exits_with(0).err_has(&["points.json.unreadable", "exam.json"]);
}

#[test]
fn a_member_is_warned_of_work_whose_course_is_damaged() {
    let instructor = course();
    let laptop = Home::new();
    let server = Server::start(&instructor, "127.0.0.1:0");
    join(&laptop, &server, "Kim");
    laptop.write(&format!("{DATA}/journals/note/owner.json"), "{");
    laptop.run(&["join"]).exits_with(0).err_has(&["owner.json is damaged"]);
}

#[test]
fn work_that_cannot_be_listed_is_not_taken_for_no_work() {
    let home = course();
    home.write(&format!("{DATA}/journals"), "not a folder");
    home.run(&["submit", "--all"]).exits_with(2).err_has(&["cannot read", "journals"]);
}

#[test]
fn work_follows_a_student_through_an_outage_two_computers_and_an_exam() {
    let (instructor, laptop, desktop) = (course(), Home::new(), Home::new());
    let server = Server::start(&instructor, "127.0.0.1:0");
    let (workshop, address) = (server.get("join"), server.get("address"));
    let dead = laptop.run(&["join", &format!("{workshop}0")]).exits_with(1).err_has(&["not valid"]);
    assert!(!dead.err.contains("#join"));
    laptop.run(&["join", &workshop]).exits_with(2).err_has(&["--name"]);
    laptop.run(&["join", &workshop, "--name", "Kim"]).exits_with(0).out_has(&[
        "will send",
        "reviews",
        "as Kim",
        "cd small",
    ]);
    assert_eq!(laptop.json(&["join", &workshop])["id"], "Kim", "joining again takes no second seat");
    let stored = laptop.path().join(DATA).join("classes.json");
    assert_eq!(stored.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let link = laptop.json(&["join", "--show-link"])["link"].as_str().unwrap().to_owned();

    // The running lab itself sends its work, and receives announcements.
    let ready = start(&laptop);
    assert_eq!(ready["student"], "Kim");
    built_in(&ready, "etcdctl put a b").unwrap();
    laptop.run(&["check"]);
    server.order("announce", &json!({"text": "Ten\u{1b}minutes left"}));
    let has_arrived = || {
        let files = folder_contents(&instructor.path().join("class"));
        files.keys().any(|path| path.ends_with("note.work.jsonl"))
    };
    wait_for("the announcement", || laptop.run(&["status"]).err.contains("Ten minutes left"));
    wait_for("the work", has_arrived);
    laptop.run(&["submit"]).exits_with(0).out_has(&["do not need to upload"]);

    desktop.run(&["join", &link]).exits_with(0).out_has(&["note: saved"]);
    assert_eq!(start(&desktop)["resumed"]["task"], 2);

    drop(server);
    laptop.run(&["answer", "count", "7"]);
    laptop.run(&["stop"]).exits_with(0).err_has(&["has not reached the class server"]);
    laptop.run(&["join"]).exits_with(1).out_has(&["note: waiting"]);
    let proxied = laptop.run_with("HTTP_PROXY", format!("http://{address}"), &["join", &link]);
    proxied.exits_with(1).err_has(&["does not use the proxy in HTTP_PROXY"]);
    let server = Server::start(&instructor, &address);
    assert_eq!(laptop.json(&["join"])["work"]["note"], "saved");

    desktop.run(&["answer", "count", "1"]).exits_with(0);
    desktop.run(&["check"]).exits_with(0);
    assert_eq!(desktop.json(&["join"])["work"]["note"], "saved");
    desktop.run(&["stop"]).exits_with(0);
    assert_eq!(laptop.json(&["join"])["work"]["note"], "behind");
    assert_eq!(laptop.json(&["join", "--keep-server", "note"])["work"]["note"], "saved");

    laptop.run(&["join", "--exam", "secret"]).exits_with(2).err_has(&["no exam secret has opened"]);
    let now = jiff::Timestamp::try_from(stored.metadata().unwrap().modified().unwrap()).unwrap();
    let closes = now + jiff::SignedDuration::from_hours(2);
    server.order("exam", &json!({"lab": "secret", "opens": now, "closes": closes}));
    let exam = laptop.json(&["join", "--exam", "secret"]);
    assert!(exam["exam"]["minutes"] == 120 && exam["exam"]["secondsLeft"].as_u64() > Some(6000), "{exam}");
    built_in(&exam, "etcdctl put a b").unwrap();
    laptop.run(&["stop"]).exits_with(0);
    assert_eq!(laptop.json(&["join", "--hand"])["hand"], true);

    laptop.run(&["submit", "--all", "--course", "small", "--out", "downloads"]).out_has(&["Kim.zip"]);
    let downloads = laptop.path().join("downloads");
    for (folder, out, row) in
        [("class", "of-class", "Kim,Kim,,,3,2,"), (downloads.to_str().unwrap(), "of-zip", "Kim,Kim,,,3,")]
    {
        instructor.run(&["grade", "--all", folder, "--out", out]).exits_with(0);
        let gradebook = instructor.read(&format!("{out}/gradebook.csv"));
        assert!(gradebook.contains(row), "{gradebook}");
    }

    laptop.run(&["join", "--leave"]).exits_with(0);
    let token = link.split_once("#join=").unwrap().1;
    for (path, bytes) in folder_contents(laptop.path()) {
        assert!(!String::from_utf8_lossy(&bytes).contains(token), "the token is in {path}");
    }
}
