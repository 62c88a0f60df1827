//! `labkit class serve`: links, stored work and exams. `roles`: what each link may do. `term`: the wall's pages.
//! `own_files`: the instructor's files. `desk`: decisions and marks by hand.

#[cfg(feature = "book")]
mod desk;
mod own_files;
mod roles;
mod term;

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicI64, Ordering};

use labkit_test_host::isolated;
use serde_json::{Value, json};

use crate::home::{Home, SAMPLES};

const ROSTER: &str = "id,name\n1001,<b>Ara</b>\n1002,Bomi\n";
const SERVE: &str = "class serve class --listen 127.0.0.1:0 --json";

struct Server {
    child: Child,
    printed: Value,
}

struct Reply {
    status: u16,
    head: String,
    body: String,
}

/// Returns a course in which `secret` is practice or an exam.
fn course(is_exam: bool) -> Home {
    let home = Home::with_samples("0.1.0-2718534");
    std::fs::remove_dir_all(home.path().join("labs/drills")).unwrap();
    let sessions = format!("[{{id: a, title: A, labs: [note, {{lab: secret, exam: {is_exam}}}]}}]");
    home.write(
        "labs/course.yaml",
        format!("{{apiVersion: labkit.dev/v1, kind: Course, title: Mine, sessions: {sessions}}}"),
    );
    home.write("roster.csv", ROSTER);
    home
}

/// Returns a journal with full marks, or a version of it with another answer and no points. Each is later than the last.
fn journal(answer: Option<&str>) -> Value {
    static SECOND: AtomicI64 = AtomicI64::new(1);
    let mut journal: Value = serde_json::from_slice(
        &std::fs::read(format!("{SAMPLES}/0.1.0-2718534/browser/secret.labkit.json")).unwrap(),
    )
    .unwrap();
    if let Some(answer) = answer {
        let snapshot = &mut journal["snapshot"];
        (snapshot["answers"], snapshot["answered"]) = (json!({"number": answer}), json!({}));
        (snapshot["done"], snapshot["ends"]) = (json!({}), json!([null]));
        snapshot["effort"] = json!({"hints": {}, "tries": {"number": {"count": 1, "wrong": [answer]}}});
    }
    journal["kept"]["at"] =
        json!(jiff::Timestamp::from_second(SECOND.fetch_add(1, Ordering::Relaxed)).unwrap());
    journal
}

fn records_of(journal: &str) -> String {
    labkit_work::Work::parse(journal.as_bytes()).unwrap().work.lines().to_text()
}

/// Returns the records of a new [`journal`].
fn work(answer: Option<&str>) -> String {
    records_of(&journal(answer).to_string())
}

impl Server {
    fn start(home: &Home, flags: &str) -> Server {
        Server::of(home.command(&format!("{SERVE} {flags}").split_whitespace().collect::<Vec<_>>()))
    }

    fn of(mut command: Command) -> Server {
        let (mut child, mut line) =
            (command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap(), String::new());
        BufReader::new(child.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
        let mut server = Server { child, printed: serde_json::from_str(&line).unwrap_or_default() };
        assert!(server.printed.is_object(), "{}", server.kill());
        server
    }

    /// Returns what the server has logged.
    fn kill(&mut self) -> String {
        let _ = self.child.kill();
        let mut log = String::new();
        self.child.stderr.as_mut().unwrap().read_to_string(&mut log).unwrap();
        self.child.wait().unwrap();
        log
    }

    fn token(&self, link: &str) -> String {
        token(self.printed[link].as_str().unwrap())
    }

    /// `request` is a method and a path.
    fn send_with(&self, header: &str, request: &str, body: &str) -> Reply {
        let mut stream = TcpStream::connect(self.printed["address"].as_str().unwrap()).unwrap();
        let head = format!(
            "{request} HTTP/1.1\r\nhost: class\r\nconnection: close\r\n{header}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        // A body that is refused need not arrive.
        let _ = stream.write_all(head.as_bytes()).and_then(|()| {
            stream.write_all(&body.as_bytes()[..if body.len() > 4 << 20 { 0 } else { body.len() }])
        });
        let mut reply = Vec::new();
        let _ = stream.read_to_end(&mut reply);
        let reply = String::from_utf8_lossy(&reply);
        let (head, body) = reply.split_once("\r\n\r\n").unwrap();
        Reply { status: head[9..12].parse().unwrap(), head: head.to_owned(), body: body.to_owned() }
    }

    fn send(&self, token: &str, request: &str, body: &str) -> Reply {
        self.send_with(&format!("authorization: Bearer {token}"), &request.replacen(' ', " /class/", 1), body)
    }

    #[track_caller]
    fn ask(&self, token: &str, request: &str, body: &str) -> Value {
        let reply = self.send(token, request, body);
        assert_eq!(reply.status, 200, "{request}: {}", reply.body);
        serde_json::from_str(&reply.body).unwrap()
    }

    #[track_caller]
    fn save(&self, token: &str, records: &str) -> Value {
        self.ask(token, "POST records/secret", records)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}

fn token(link: &str) -> String {
    link.trim().rsplit('=').next().unwrap().to_owned()
}

fn token_of(home: &Home, student: &str) -> String {
    token(&home.run(&["class", "link", "class", student]).exits_with(0).out)
}

#[test]
fn work_survives_a_second_computer_a_reset_a_crash_and_a_full_disk() {
    let home = course(false);
    home.write("late.yaml", "{apiVersion: labkit.dev/v1, kind: GradingPolicy, late: {percentPerDay: 10, percentMax: 10}, labs: {secret: {due: 2020-01-01T00:00Z}}}");
    let mut server = Server::start(&home, "--roster roster.csv --policy late.yaml");
    let (ara, staff) = (token_of(&home, "1001"), server.token("wall"));
    let first = work(Some("<i>7"));
    assert_eq!(server.save(&ara, &first), server.save(&ara, &first));
    assert_eq!(server.ask(&staff, "GET staff/wall?lab=secret", "")["wrongAnswers"][0]["answer"], "<i>7");
    server.save(&ara, &work(None));
    server.save(&ara, &work(Some("again")));
    server.save(&ara, &first);
    for damaged in ["[1]", &work(None).replace("\"secret\"", "\"note\"")] {
        assert_eq!(server.send(&ara, "POST records/secret", damaged).status, 400, "{damaged}");
    }
    let records = server.send(&ara, "GET records/secret", "").body;
    assert!(!server.kill().contains(&ara));

    let mut limited = isolated("sh");
    limited.args([
        "-c",
        &format!(
            "ulimit -f 0; exec \"$0\" {}",
            SERVE.replace("127.0.0.1:0", server.printed["address"].as_str().unwrap())
        ),
        env!("CARGO_BIN_EXE_labkit"),
    ]);
    limited.current_dir(home.path()).env("HOME", home.path());
    let mut server = Server::of(limited);
    let bomi = token_of(&home, "1002");
    assert_eq!(server.send(&bomi, "POST records/secret", &records).status, 507);
    assert_eq!(server.send(&ara, "GET records/secret", "").body, records);
    let latest = server.ask(&staff, &format!("GET staff/work/{}/secret", &ara[..16]), "");
    assert_eq!(latest["snapshot"], journal(Some("again"))["snapshot"]);
    let wall = server.ask(&staff, "GET staff/wall?lab=secret", "");
    assert_eq!(
        (&wall["students"][0]["work"]["points"], &wall["students"][1]["work"]),
        (&json!(10), &Value::Null)
    );

    // The server could not store Bomi's work, which must not count as zero.
    home.run(&["grade", "--all", "class", "--out", "mine"])
        .exits_with(1)
        .out_has(&["secret: not graded yet"]);
    assert!(
        home.read("mine/gradebook.csv").contains("1001,<b>Ara</b>,,,9,90,"),
        "{}",
        home.read("mine/gradebook.csv")
    );
    let log = server.kill();
    assert_eq!(log.matches("a request was refused").count(), 1, "{log}");
}

#[test]
fn an_exam_opens_only_in_its_time_and_only_for_a_valid_link() {
    let home = course(true);
    let server = Server::start(&home, "--roster roster.csv --url https://example.edu/k8s");
    let (ara, bomi, staff) = (token_of(&home, "1001"), token_of(&home, "1002"), server.token("wall"));
    let (key, schedule) = (&ara[..16], |opens: &str, closes: &str| {
        json!({"lab": "secret", "opens": opens, "closes": closes}).to_string()
    });
    assert_eq!(server.send(&format!("{key}{}", &bomi[16..]), "GET records/secret", "").status, 401);

    let head = server.send(&ara, "POST pulse", "").head;
    let cookie = head.lines().find_map(|line| line.strip_prefix("set-")).unwrap();
    assert!(cookie.contains("Path=/k8s/class/exam; HttpOnly") && !cookie.contains(&ara), "{cookie}");
    let cookie = cookie.split(';').next().unwrap();
    let page = |path: &str| server.send_with(cookie, &format!("GET /{path}"), "");
    server.ask(&staff, "POST staff/exam", &schedule("2999-01-01T00:00:00Z", "2999-01-02T00:00:00Z"));
    let paths = [
        "class/exam/secret/",
        "class/exam/%73ecret/handout.zip",
        "class/exam/note/../secret/",
        "en/labs/secret/",
        "../exams/secret/",
        "%2e%2e/%2e%2e/class.json",
    ];
    for path in paths {
        assert!(page(path).status >= 400, "{path}");
    }
    assert_eq!(server.send(&ara, "POST records/secret", "").status, 403);

    server.ask(&staff, "POST staff/exam", &schedule("2020-01-01T00:00:00Z", "2999-01-01T00:00:00Z"));
    assert_eq!(
        (
            page("class/exam/secret/en/labs/secret/").status,
            server.send("", "GET exam/secret/handout.zip", "").status
        ),
        (200, 401)
    );
    assert_eq!(
        server.send(cookie.split('=').nth(1).unwrap(), "GET records/secret", "").status,
        401,
        "the cookie is no token"
    );
    assert_eq!(server.save(&ara, &work(None))["isLate"], false);
    let now: jiff::Timestamp =
        serde_json::from_value(server.ask(&ara, "POST pulse", "")["now"].take()).unwrap();
    server.ask(
        &staff,
        "POST staff/exam",
        &schedule("2020-01-01T00:00:00Z", &(now - jiff::SignedDuration::from_mins(1)).to_string()),
    );
    server.ask(&staff, "POST staff/extra", &json!({"key": &bomi[..16], "minutes": 30}).to_string());
    assert_eq!(
        [&ara, &bomi].map(|token| server.ask(token, "POST pulse", "")["exams"][0]["state"].take()),
        ["closed", "open"]
    );
    assert_eq!(
        [&ara, &bomi].map(|token| server.save(token, &work(Some("1")))["isLate"].take()),
        [true, false]
    );
    // The sample is practice, so it counts only by a decision.
    assert!(
        server.send(&staff, "GET staff/gradebook.csv", "").body.contains("secret: waiting for a decision")
    );
    let review = server.ask(&staff, "POST staff/reviews", "{}")[0].take();
    assert_eq!(review["remedy"]["doubt"], "outside-exam");
    let decision = json!({"questions": [review["remedy"]["question"]], "reading": "count"});
    server.ask(&staff, "POST staff/decide", &decision.to_string());
    let gradebook = server.send(&staff, "GET staff/gradebook.csv", "").body;
    assert!(
        gradebook.contains("1001,<b>Ara</b>,,,10,100,") && gradebook.contains("1002,Bomi,,,0,0,"),
        "{gradebook}"
    );

    let new = token(&home.run(&["class", "revoke", "class", "1001"]).exits_with(0).out);
    assert_eq!([server.send(&ara, "POST pulse", "").status, page("class/exam/secret/").status], [401, 401]);
    assert_eq!(server.send(&new, "GET records/secret", "").status, 200);
    home.write("roster.csv", "id,name\n1002,Bomi\n");
    home.run(&["class", "forget", "class", "1001"]).exits_with(0);
    assert_eq!(server.send(&new, "GET records/secret", "").status, 401);
    let found = isolated("grep").args(["-rl", "Ara</b>", "class"]).current_dir(home.path()).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&found.stdout), "");
}

#[test]
fn a_workshop_takes_any_name_and_refuses_floods() {
    let home = course(false);
    let server = Server::start(&home, "");
    let (shared, staff) = (server.token("join"), server.token("wall"));
    assert_eq!(server.ask(&shared, "POST join", "{}")["needsName"], true);
    let join = || server.ask(&shared, "POST join", r#"{"name": " ../김  민수 "}"#);
    let (first, second) = (join(), join());
    assert_eq!([&first["id"], &second["id"]], ["../김 민수", "../김 민수 (2)"]);
    let (first, second) = (first["token"].as_str().unwrap(), second["token"].as_str().unwrap());
    let code = server.printed["shortLink"].as_str().unwrap().rsplit('/').next().unwrap().to_lowercase();
    let typed = server.send_with("accept: text/html", &format!("GET /{code}"), "");
    assert!(typed.head.contains(&format!("location: ./#join={}", code.to_uppercase())), "{}", typed.head);
    assert_eq!(server.ask(&code, "POST join", "{}")["needsName"], true);
    assert!((0..1000).any(|_| server.send("000000", "POST join", "{}").status == 429));
    assert_eq!(server.ask(&shared, "POST join", "{}")["needsName"], true, "the QR code still works");
    server.ask(&staff, "POST staff/announce", r#"{"text": "Break"}"#);
    let pulse =
        r#"{"lab": "secret", "hand": true, "vote": {"quiz": "q", "question": "Why?", "choice": "a"}}"#;
    assert_eq!(server.ask(first, "POST pulse", pulse)["announcements"][0]["text"], "Break");
    let wall = server.ask(&staff, "GET staff/wall", "");
    assert_eq!(
        (&wall["lab"], &wall["votes"][0]["choices"]),
        (&json!("secret"), &json!([{"choice": "a", "count": 1}]))
    );
    assert!(
        wall["students"][0]["secondsWithHand"].is_number()
            && server.send(&staff, "GET staff/qr.svg", "").body.starts_with("<svg")
    );
    assert_eq!(server.send(first, "POST record", &" ".repeat((4 << 20) + 1)).status, 413);
    assert_eq!(
        server.send(first, "POST records/secret", &" ".repeat(labkit_work::BYTES_MAX + 1)).status,
        413
    );
    assert!((0..5000).any(|_| server.send(first, "GET records/none", "").status == 429));
    server.save(second, &work(None));
    home.run(&SERVE.split(' ').collect::<Vec<_>>()).exits_with(2).err_has(&["another server"]);
}

#[test]
fn a_folder_of_release_0_1_0_is_served_and_clients_of_other_releases_are_told_who_must_upgrade() {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    let links = home.read("class/links.csv");
    let student = token(links.lines().find(|row| row.starts_with("1001,")).unwrap());
    let server = Server::start(&home, "");
    assert!(home.read("class/class.json").contains(labkit_stamp::BUILD));
    let pulse = server.ask(&student, "POST pulse", "");
    assert!(pulse["records"]["secret"].is_string(), "{pulse}");
    assert!(server.send(&student, "GET records/secret", "").body.contains(r#"{"entry":"#));

    assert_eq!(pulse["work"], json!({}));
    let refusal = server.send(&student, "PUT work/secret", &journal(None).to_string());
    assert_eq!(refusal.status, 410);
    assert!(refusal.body.contains("upgrade labkit"), "{}", refusal.body);

    let newer = json!({"about": {"madeWith": {"labkit": "99.0.0"}, "lab": "secret"}});
    let refusal = server.send(&student, "POST records/secret", &newer.to_string());
    assert_eq!(refusal.status, 503);
    assert!(
        refusal.body.contains("upgrade the class server") && refusal.body.contains("99.0.0"),
        "{}",
        refusal.body
    );
}

#[test]
fn damaged_settings_do_not_change_the_times_of_an_exam() {
    let home = Home::with_samples("0.2.0-02971a1e/class");
    let links = home.read("class/links.csv");
    let student = token(links.lines().find(|row| row.starts_with("1002,")).unwrap());
    let exam = || {
        let mut exam = Server::start(&home, "").ask(&student, "POST pulse", "")["exams"][0].take();
        ["lab", "opens", "closes"].map(|field| exam[field].take())
    };
    let before = exam();
    assert_eq!(before[0], "final");
    home.write("class/class.json", "{");
    assert_eq!(exam(), before);
}

#[test]
fn a_folder_of_release_0_3_0_is_served_with_its_links_and_its_work() {
    let home = Home::with_samples("0.3.0-9ac8f363/class");
    let links = home.read("class/links.csv");
    let student = token(links.lines().find(|row| row.starts_with("2002,")).unwrap());
    let server = Server::start(&home, "");
    let wall = server.ask(&"1".repeat(32), "GET staff/wall", "");
    assert_eq!(wall["students"].as_array().unwrap().len(), 3);

    let computer = Home::new();
    let link = format!("http://{}/#join={student}", server.printed["address"].as_str().unwrap());
    computer.run(&["join", &link, "--out", "course"]).exits_with(0);
    computer.run_in("course", &["start", "quorum", "--continue"]).exits_with(0);
    assert_eq!(computer.json(&["check"])["points"], 8);
}

#[cfg(target_os = "linux")]
#[test]
fn thorough_many_saves_of_tiny_objects_at_once_stay_within_512_mib() {
    let home = course(false);
    let server = Server::start(&home, "");
    let mut journal = journal(None);
    journal["snapshot"]["steps"] = json!([{"step": "OBJECTS"}]);
    let journal =
        journal.to_string().replace(r#""OBJECTS""#, &format!("[{}0]", r#"{"a":0},"#.repeat(490_000)));
    let records = records_of(&journal);
    let join_and_save = || {
        let welcome = server.ask(&server.token("join"), "POST join", r#"{"name": "Participant"}"#);
        server.send(welcome["token"].as_str().unwrap(), "POST records/secret", &records).status
    };
    let statuses: Vec<u16> = std::thread::scope(|scope| {
        let requests: Vec<_> = (0..24).map(|_| scope.spawn(join_and_save)).collect();
        requests.into_iter().map(|request| request.join().unwrap()).collect()
    });
    assert!(
        statuses.contains(&200) && statuses.iter().all(|status| [200, 429].contains(status)),
        "{statuses:?}"
    );
    let process = std::fs::read_to_string(format!("/proc/{}/status", server.child.id())).unwrap();
    let peak_kib = process.split_whitespace().skip_while(|word| *word != "VmHWM:").nth(1).unwrap();
    assert!(peak_kib.parse::<u64>().unwrap() < 512 << 10, "{peak_kib} KiB");
}
