//! Tests that histories are merged between a student's computers and the server, and with nothing else.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use serde_json::json;

use super::{Server, course, grade, join, start};
use crate::class::folder_contents;
use crate::home::{CommandOutput, DATA, Home};

/// Continues the lab, and runs a line in its shell.
#[track_caller]
fn shell(home: &Home, line: &str) -> CommandOutput {
    home.run(&["shell", "note", "--course", "small", "-c", line]).exits_with(0)
}

#[track_caller]
fn value(home: &Home) -> String {
    shell(home, "labkit etcdctl get a --print-value-only").out.trim().to_owned()
}

/// Returns the path of the only student's work on the server.
fn server_file(instructor: &Home) -> String {
    let files = folder_contents(&instructor.path().join("class"));
    files.into_keys().find(|path| path.ends_with("note.work.jsonl")).unwrap()
}

#[test]
fn a_second_computer_reviews_the_misses_of_the_first() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let laptop = Home::new();
    let link = join(&laptop, &server, "Kim");
    shell(&laptop, "labkit etcdctl put a b; labkit check; labkit answer count 7; labkit check; labkit stop");
    let reason = |home: &Home| home.json(&["--course", "small"])["review"]["items"][0]["reason"].clone();
    let desktop = Home::new();
    desktop.run(&["join", &link]).exits_with(0);
    assert_eq!(reason(&desktop), "You gave a wrong answer in lab 1.1.");

    // Another member at the same computer has a record of their own.
    desktop.run(&["join", "--leave"]).exits_with(0);
    join(&desktop, &server, "Lee");
    assert!(reason(&desktop).is_null());
}

#[test]
fn a_refused_record_gets_one_warning_and_a_missing_server_none() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let laptop = Home::new();
    join(&laptop, &server, "Kim");
    shell(&laptop, "labkit etcdctl put a b; labkit check; labkit answer count 7; labkit check; labkit stop");
    let review = || laptop.run(&["review", "--course", "small"]).exits_with(0);
    assert_eq!(review().err, "");

    let files = folder_contents(&instructor.path().join("class"));
    let record = files.into_keys().find(|path| path.ends_with("/record.jsonl")).unwrap();
    let line =
        |number: usize| json!({"at": "2027-01-01T00:00:00Z", "kind": format!("{number:0900}")}).to_string();
    let too_large = (0..2500).map(line).collect::<Vec<_>>().join("\n");
    fs::write(&record, &too_large).unwrap();
    review().err_has(&["has refused your record"]);
    assert_eq!(review().err, "");

    fs::write(&record, "").unwrap();
    assert_eq!(review().err, "");
    fs::write(&record, &too_large).unwrap();
    review().err_has(&["has refused your record"]);

    fs::write(&record, "").unwrap();
    assert_eq!(review().err, "");
    drop(server);
    assert_eq!(review().err, "");
}

#[test]
fn a_second_computer_continues_the_latest_work_and_can_undo_it() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let laptop = Home::new();
    let desktop = Home::new();
    desktop.run(&["join", &join(&laptop, &server, "Kim")]).exits_with(0);
    shell(&laptop, "labkit etcdctl put a first; labkit etcdctl put a second; labkit stop");
    assert_eq!(value(&desktop), "second");
    shell(&desktop, "labkit undo && labkit join");
    assert_eq!(value(&laptop), "first");

    // A running lab stays where it is until the student asks.
    shell(&laptop, "labkit etcdctl put a laptop; labkit stop");
    desktop.run(&["join"]).out_has(&["--keep-server note"]);
    assert_eq!(value(&desktop), "first");
    assert_eq!(desktop.json(&["join", "--keep-server", "note"])["work"]["note"], "saved");
    assert_eq!(value(&desktop), "laptop");

    shell(&desktop, "labkit etcdctl put a b; labkit stop");
    assert_eq!(laptop.json(&["join", "--keep-local", "note"])["work"]["note"], "saved");
    assert_eq!(value(&desktop), "laptop");
    assert!(grade(&instructor, "Kim", &[]) >= 2.0, "the version that was not chosen still counts");
}

#[test]
fn the_server_and_the_computer_repair_each_other() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let address = server.get("address");
    let laptop = Home::new();
    join(&laptop, &server, "Kim");
    laptop.run(&["shell", "./small/labs/note", "-c", "labkit etcdctl put a old; labkit stop"]).exits_with(0);
    let file = server_file(&instructor);
    let backup = instructor.read(&file);
    assert!(!backup.contains("small/labs"), "a local path was sent");
    assert!(backup.contains("keySeed"), "the server cannot replay the work with its keys");
    shell(&laptop, "labkit etcdctl put a new; labkit stop");

    drop(server);
    instructor.write(&file, backup);
    let _server = Server::start(&instructor, &address);
    assert_eq!(laptop.json(&["join"])["work"]["note"], "saved");
    for name in ["work.jsonl", "work-copy.jsonl"] {
        fs::remove_file(laptop.path().join(DATA).join("journals/note").join(name)).unwrap();
    }
    assert_eq!(value(&laptop), "new");
}

#[test]
fn work_waits_with_advice_while_the_server_is_from_an_earlier_release() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let address = server.get("address");
    let home = Home::new();
    join(&home, &server, "Kim");
    drop(server);
    shell(&home, "labkit etcdctl put a b; labkit stop");

    let listener = TcpListener::bind(address).unwrap();
    let answer_pulse = move || {
        let (mut stream, _) = listener.accept().unwrap();
        BufReader::new(&stream).skip_until(b'}').unwrap();
        let pulse = json!({"hand": false, "announcements": [], "work": {}, "exams": []}).to_string();
        write!(stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{pulse}", pulse.len()).unwrap();
    };
    std::thread::Builder::new().spawn(answer_pulse).unwrap();
    let overview = home.run(&["join"]).exits_with(1);
    overview.out_has(&["note: waiting"]).err_has(&["earlier version", "labkit submit --all"]);
}

#[test]
fn students_who_share_a_computer_have_their_own_histories() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let home = Home::new();
    let first_link = join(&home, &server, "Kim");
    shell(&home, "labkit etcdctl put a b; labkit check; true");

    // The first student has neither stopped the lab nor left the class.
    home.run(&["join", &server.get("join"), "--name", "Lee"]).exits_with(0).err_has(&["stopped note"]);
    assert_eq!(home.json(&["--course", "small"])["labs"][0]["points"], json!(null));
    assert_eq!(value(&home), "");
    shell(&home, "labkit etcdctl put a lee; labkit stop; labkit join --leave");
    assert_eq!(value(&home), "", "a visitor continues nobody's work");
    shell(&home, "labkit etcdctl put a visitor; labkit stop");

    home.run(&["join", &first_link]).exits_with(0).err_has(&["without a student ID"]);
    assert_eq!(value(&home), "b");
    assert!(grade(&instructor, "Kim", &[]) >= 2.0);
    assert!(grade(&instructor, "Lee", &[]) < 1.0);
}

#[test]
fn work_from_before_joining_under_another_id_is_sent_only_on_request() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let home = Home::new();
    let course = instructor.path().to_str().unwrap();
    let line = "labkit etcdctl put a b; labkit stop";
    home.run(&["shell", "note", "--course", course, "--student", "1001", "-c", line]).exits_with(0);
    join(&home, &server, "Kim");
    assert_eq!(home.json(&["join"])["work"], json!({}));
    home.run(&["join"]).err_has(&["work of 1001", "labkit restore", "journals/note/work.jsonl"]);
    start(&home);
    home.run(&["restore", "--yes", &format!("{DATA}/journals/note/work.jsonl")]).exits_with(0);
    assert_eq!(home.run(&["join"]).out_has(&["note: saved"]).err, "");
    assert!(grade(&instructor, "Kim", &[]) >= 2.0);
}

#[test]
fn an_exam_begins_without_the_practice_in_its_lab() {
    let instructor = course();
    let server = Server::start(&instructor, "127.0.0.1:0");
    let address = server.get("address");
    let home = Home::new();
    join(&home, &server, "Kim");
    shell(&home, "labkit etcdctl put a b; labkit stop");

    drop(server);
    let course = instructor.read("course.yaml").replace("note, {lab: secret", "secret, {lab: note");
    let changed = instructor.write("course.yaml", course).metadata().unwrap().modified().unwrap();
    let server = Server::start(&instructor, &address);
    let opens = jiff::Timestamp::try_from(changed).unwrap();
    let closes = opens + jiff::SignedDuration::from_hours(2);
    server.order("exam", &json!({"lab": "note", "opens": opens, "closes": closes}));
    assert_eq!(home.json(&["join", "--exam", "note"])["task"], 1);
    home.run(&["etcdctl", "put", "a", "exam"]).exits_with(0);
    assert_eq!(home.json(&["history"])["attempts"].as_array().unwrap().len(), 1);
    home.run(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["join"])["work"]["note"], "saved");
    let packed = home.json(&["submit", "--all", "--course", "small"]);
    assert_eq!(packed["points"], json!({"note": null}), "an exam shows no points");
    assert_eq!(value(&home), "b");
}
