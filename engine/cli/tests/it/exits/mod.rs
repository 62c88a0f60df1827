//! Collects every byte that a student can get from each exit, with default options, and looks for the markers of a course
//! that has one in every place. `samples/markers/README.md` says who may get which.

mod markers;

use std::io::{Read, Write};
use std::net::TcpStream;

use labkit_test_host::seeds;
use serde_json::{Value, json};

use crate::book::serve;
use crate::class::folder_contents;
use crate::engine_module::matching_module;
use crate::home::{Home, interrupt, wait_for};
use crate::join::{Server, join};
use markers::{MarkedCourse, Names};

const IN_BOOK: &[&str] = &[
    "public-chapter",
    "public-comment-in-given-file",
    "public-home",
    "public-linked-page",
    "public-page",
    "public-session",
];
const IN_HANDOUT: &[&str] = &["public-comment-in-given-file", "public-linked-page", "public-page"];
/// What a student reads about the hidden check that their work fails. Only an autograder shows its id.
const IN_FEEDBACK: &[&str] = &["hidden-hint", "hidden-sentence", "hidden-title", "hidden-value"];
const IN_EXAM: &[&str] = &["paper-page", "paper-setup"];

fn for_each_course(test: impl Fn(MarkedCourse)) {
    for seed in 1..=seeds(1, 6) {
        eprintln!("seed {seed}");
        let course = MarkedCourse::new(seed);
        course.home.write("engine.gz", matching_module());
        test(course);
    }
}

fn names(lists: &[&[&str]]) -> Names {
    lists.concat().into_iter().map(str::to_owned).collect()
}

/// Runs a command of the instructor, and returns the markers in the folder that it has written.
#[track_caller]
fn written_by(course: &mut MarkedCourse, line: &str, folder: &str) -> Names {
    course.home.run(&line.split(' ').collect::<Vec<_>>()).exits_with(0);
    course.in_folder(&course.home.path().join(folder))
}

/// Returns the whole response. If the student has sent too many requests, it asks again.
fn request(address: &str, line: &str, token: &str) -> Vec<u8> {
    let mut response = Vec::new();
    wait_for("the server takes the request", || {
        let mut stream = TcpStream::connect(address).unwrap();
        let head = format!("Host: {address}\r\nAuthorization: Bearer {token}\r\nContent-Length: 0");
        write!(stream, "{line} HTTP/1.0\r\n{head}\r\n\r\n").unwrap();
        response.clear();
        stream.read_to_end(&mut response).unwrap();
        !response.starts_with(b"HTTP/1.0 429")
    });
    response
}

/// Requests each file of a folder from a server, below `prefix`.
fn crawl(course: &mut MarkedCourse, folder: &str, address: &str, prefix: &str, token: &str) -> Names {
    let folder = course.home.path().join(folder);
    let paths =
        folder_contents(&folder).into_keys().map(|path| path.replace(folder.to_str().unwrap(), prefix));
    paths.flat_map(|path| course.in_bytes(request(address, &format!("GET {path}"), token))).collect()
}

#[test]
fn the_book_and_the_handouts_have_only_what_students_may_have() {
    for_each_course(|mut course| {
        assert_eq!(course.in_folder(&course.home.path().join("labs")), course.all());
        assert_eq!(
            written_by(&mut course, "book build --engine engine.gz", "labkit-book"),
            names(&[IN_BOOK])
        );
        assert_eq!(written_by(&mut course, "pack --student", "labkit-student"), names(&[IN_HANDOUT]));
        assert_eq!(written_by(&mut course, "pack --exam --out exam", "exam"), names(&[IN_EXAM]));
        course
            .home
            .run(&["pack", "midterm", "--student", "--out", "no"])
            .exits_with(2)
            .err_has(&["is an exam"]);

        // The copy still works without the comments, and is the same lab for the grader.
        let words = ["run", "open", "--course", "labkit-student", "--submission", "labs/open/solution"];
        let report = course.home.json(&words);
        assert_eq!([&report["points"], &report["pointsMax"]], [10, 10]);
        assert_eq!(report["withheldChecks"], json!({"count": 3, "points": 4}));
        let page = course.home.read("labkit-book/en/labs/open/index.html");
        assert!(page.contains("Grading adds 3 hidden checks, worth 4 points."));
        let line = "labkit submit --force --out work; labkit stop";
        course.home.run(&["shell", "open", "--course", "labkit-student", "-c", line]).exits_with(0);
        assert!(course.home.read("work/submission.yaml").contains("labVersion"));
        let report = course.home.json(&["run", "open", "--submission", "work"]);
        assert!(!report.to_string().contains("different version"), "{report}");
    });
}

#[test]
fn the_lecturers_book_has_the_rest_and_marks_it() {
    for_each_course(|mut course| {
        let found =
            written_by(&mut course, "book build --lecturer --engine engine.gz", "labkit-lecturer-book");
        let private = [
            "chapter-notes",
            "exam-afterword",
            "exam-check",
            "exam-hint",
            "hidden-title",
            "lecturer-page",
            "manifest-comment",
            "page-comment",
            "program-comment",
            "right-step",
            "setup-script-comment",
            "solution-section",
            "solution-step",
            "withheld-chapter",
            "withheld-page",
            "wrong-step",
        ];
        assert_eq!(&names(&[&private, IN_BOOK, IN_EXAM]) - &found, Names::new());
        let page = |lab: &str| course.home.read(&format!("labkit-lecturer-book/en/labs/{lab}/index.html"));
        assert!(page("midterm").contains(">Exam, withheld from students<"));
        assert!(page("later").contains(">Withheld from students<"));
        assert!(page("open").contains("solution (withheld from students)"));
        assert_eq!(page("open").matches(">Withheld from students<").count(), 3, "one for each hidden check");
    });
}

#[test]
fn a_course_that_shows_its_solutions_shows_nothing_else() {
    for_each_course(|mut course| {
        course.edit("[open,", "[{lab: open, solutions: 2020-01-01},");
        let solutions: Names =
            course.all().into_iter().filter(|name| name.starts_with("solution-")).collect();
        assert_eq!(
            written_by(&mut course, "book build --engine engine.gz", "labkit-book"),
            &solutions | &names(&[IN_BOOK])
        );
        assert!(course.home.read("labkit-book/en/labs/open/index.html").contains("class=\"results\""));
        assert_eq!(
            written_by(&mut course, "book build --student --engine engine.gz", "labkit-book"),
            names(&[IN_BOOK])
        );
    });
}

#[test]
fn the_served_book_shows_the_rest_only_to_the_holder_of_its_token() {
    for_each_course(|mut course| {
        course.home.run(&["book", "build", "--lecturer", "--out", "whole"]).exits_with(0);
        let (mut server, address, token) = serve(&course.home, &[]);
        let enter = |token: &str| {
            String::from_utf8(request(&address, &format!("GET /lecturer?token={token}"), "")).unwrap()
        };
        assert!(enter("wrong").starts_with("HTTP/1.0 403"));
        let entered = enter(&token);
        let secret =
            entered.lines().find_map(|line| line.strip_prefix("location: ")).unwrap().trim_end_matches('/');
        assert!(!secret.contains(&token));

        let mut public = names(&[IN_BOOK]);
        // Only the engine's labs have this file.
        public.remove("public-comment-in-given-file");
        assert_eq!(crawl(&mut course, "whole", &address, "", ""), public);
        assert_eq!(course.in_folder(&course.home.path().join("site")), public);
        assert_eq!(crawl(&mut course, "whole", &address, &secret[..secret.len() - 1], ""), Names::new());
        let whole = course.in_folder(&course.home.path().join("whole"));
        assert!(whole.contains("withheld-page"));
        assert_eq!(crawl(&mut course, "whole", &address, secret, ""), whole);
        assert_eq!(interrupt(&mut server), Some(0));
    });
}

#[test]
fn a_class_gives_a_student_only_the_course_and_their_own_work() {
    for_each_course(|mut course| {
        let server = Server::start(&course.home, "127.0.0.1:0");
        let address = server.get("address");
        let mut work = |name: &str, marker: &str| {
            let laptop = Home::new();
            let link = join(&laptop, &server, name);
            let marker = course.marker(marker);
            let answer = format!("kubectl create configmap c; labkit answer word {marker}; labkit stop");
            laptop.run_in("markers", &["shell", "open", "-c", &answer]).exits_with(0);
            (laptop, link.rsplit('=').next().unwrap().to_owned())
        };
        let (laptop, token) = work("1001", "own-work");
        let (_, token_of_other) = work("1002", "work-of-another-student");
        let ask = |course: &mut MarkedCourse, token: &str| {
            let mut lines = vec![
                "POST /class/join".to_owned(),
                "POST /class/pulse".to_owned(),
                "GET /class/grades".to_owned(),
            ];
            for lab in ["open", "midterm", "later"] {
                lines.extend(["records", "feedback"].map(|what| format!("GET /class/{what}/{lab}")));
            }
            lines.iter().flat_map(|line| course.in_bytes(request(&address, line, token))).collect::<Names>()
        };
        assert_eq!(ask(&mut course, &token), names(&[&["own-work"]]));
        server.order("release", &json!({"lab": "open", "isReleased": true}));
        for token in [&token, &token_of_other] {
            wait_for("the feedback", || {
                course.in_bytes(request(&address, "GET /class/feedback/open", token)).contains("hidden-value")
            });
        }
        assert_eq!(ask(&mut course, &token), names(&[IN_FEEDBACK, &["own-work"]]));
        assert_eq!(ask(&mut course, &token_of_other), names(&[IN_FEEDBACK, &["work-of-another-student"]]));
        assert_eq!(crawl(&mut course, "class/.site/book", &address, "", &token), names(&[IN_BOOK]));
        assert_eq!(crawl(&mut course, "class/.site/exams", &address, "/class/exam", &token), Names::new());
        assert_eq!(crawl(&mut course, "class/work", &address, "/class/work", &token), Names::new());
        assert_eq!(course.in_folder(laptop.path()), names(&[IN_HANDOUT, &["own-work"]]));

        server.order(
            "exam",
            &json!({"lab": "midterm", "opens": "2020-01-01T00:00:00Z", "closes": "2999-01-01T00:00:00Z"}),
        );
        assert_eq!(
            crawl(&mut course, "class/.site/exams", &address, "/class/exam", &token),
            names(&[IN_EXAM])
        );
        laptop.run(&["join", "--exam", "midterm", "--json"]).exits_with(0);
        laptop.run(&["stop"]).exits_with(0);
        assert_eq!(course.in_folder(laptop.path()), names(&[IN_HANDOUT, IN_EXAM, &["own-work"]]));
    });
}

/// Returns the parts of an autograder's results that Gradescope shows at once.
fn visible_at_once(results: &Value) -> String {
    let tests = results["tests"].as_array().into_iter().flatten();
    let parts = tests.chain([results]).filter(|part| part["visibility"] == "visible");
    parts.map(|part| format!("{} {}\n", part["name"], part["output"])).collect()
}

#[test]
fn feedback_and_an_autograders_results_show_no_other_work_and_no_withheld_check() {
    for_each_course(|mut course| {
        for (student, name) in [("1001", "own-work"), ("1002", "work-of-another-student")] {
            let marker = course.marker(name);
            for (lab, answers) in
                [("open", json!({"word": marker})), ("midterm", json!({})), ("later", json!({}))]
            {
                let steps = json!([{"kubectl": format!("create configmap c --from-literal=k={marker}")}]);
                let work = json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": lab, "steps": steps, "answers": answers});
                course.home.write(&format!("in/{lab}/{student}/submission.yaml"), work.to_string());
            }
        }
        course.home.write("roster.csv", "id\n1001\n1002\n");
        course.home.run(&["grade", "open", "in/open", "--roster", "roster.csv", "--out", "grades"]);
        assert!(course.in_folder(&course.home.path().join("grades")).contains("work-of-another-student"));
        let pages = folder_contents(&course.home.path().join("grades"));
        let (_, page) = pages.into_iter().find(|(path, _)| path.ends_with("feedback/1001.html")).unwrap();
        assert_eq!(course.in_bytes(page), names(&[IN_FEEDBACK, &["own-work"]]));

        let mut autograde = |lab: &str, flags: &[&str]| {
            let work = format!("in/{}/1001", lab.rsplit('/').next().unwrap());
            let options = ["--student", "1001", "--format", "gradescope", "--decide", "outside-exam=count"];
            let words = [&["grade", lab, &work], &options[..], flags].concat();
            let results: Value = serde_json::from_str(&course.home.run(&words).out).unwrap();
            (results["visibility"].as_str().unwrap().to_owned(), course.in_bytes(visible_at_once(&results)))
        };
        assert_eq!(autograde("open", &[]), ("visible".to_owned(), names(&[&["own-work"]])));
        for lab in ["midterm", "labs/midterm", "later"] {
            assert_eq!(autograde(lab, &[]), ("after_published".to_owned(), Names::new()), "{lab}");
        }
        assert!(autograde("midterm", &["--visibility", "visible"]).1.contains("exam-check"));
    });
}

#[test]
fn an_exam_refuses_submitted_scripts() {
    let course = MarkedCourse::new(1);
    let script = json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": "midterm", "script": "cat labs/*/lab.yaml"});
    course.home.write("in/1001/submission.yaml", script.to_string());
    let graded = course.home.json(&["grade", "midterm", "in", "--allow-scripts"]);
    let row = crate::class::row(&graded, "1001");
    assert!(row["outcome"] == "refused" && row["problems"].to_string().contains("an exam"), "{row:#}");
}

#[test]
fn a_new_lab_is_withheld_and_the_copy_of_an_exam_is_an_exam() {
    let home = Home::new();
    home.run(&["new", "course", "notes"]).exits_with(0);
    let new = |words: &[&str]| home.run_in("notes", &[&["new", "lab"], words].concat()).exits_with(0);
    new(&["second"]).out_has(&["`released: false`"]);
    new(&["final", "--from", "final-exam"]).out_has(&["It is an exam"]);
    home.write("model.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {b: c}}");
    new(&["drafted", "--solution", "../model.yaml"]).out_has(&["`released: false`"]);
    home.write(
        "notes/course.yaml",
        home.read("notes/course.yaml").replace("second, released: false", "second, exam: true"),
    );
    new(&["make-up", "--from", "second"]).out_has(&["It is an exam"]);
    let listed = home.read("notes/course.yaml");
    assert!(
        listed.contains(
            "{lab: final, exam: true}, {lab: drafted, released: false}, {lab: make-up, exam: true}"
        ),
        "{listed}"
    );
    let packed = home.json(&["pack", "--student", "--course", "notes"]);
    assert_eq!(packed["labs"], json!(["two-replicas"]));

    home.write("notes/course.yaml", listed.replace("two-replicas,", "two-replicas, retake,"));
    home.run_in("notes", &["new", "lab", "retake", "--from", "final-exam"])
        .exits_with(2)
        .err_has(&["exam: true"]);
    assert!(!home.path().join("notes/retake").exists());
    home.run(&["new", "lab", "alone", "--from", "final-exam"]).exits_with(0).out_has(&["exam: true"]);
}

#[test]
fn a_new_course_has_an_id_of_its_own_and_ignores_what_labkit_builds() {
    let id_in = |home: Home| {
        home.run(&["new", "course", "notes"]).exits_with(0);
        assert!(home.read("notes/.gitignore").contains("/labkit-lecturer-book/"));
        let course: Value = serde_yaml::from_str(&home.read("notes/course.yaml")).unwrap();
        course["id"].as_str().unwrap().to_owned()
    };
    let id = id_in(Home::new());
    assert!(id.starts_with("notes-") && id != id_in(Home::new()), "{id}");
}

#[test]
fn a_course_with_only_an_exam_can_be_served() {
    let course = MarkedCourse::new(1);
    course.edit("[open, ", "[");
    let server = Server::start(&course.home, "127.0.0.1:0");
    assert!(request(&server.get("address"), "GET /en/students/class.html", "").starts_with(b"HTTP/1.0 200"));
    let laptop = Home::new();
    join(&laptop, &server, "1001");
    laptop.run_in("markers", &[]).exits_with(0);
    server.order(
        "exam",
        &json!({"lab": "midterm", "opens": "2020-01-01T00:00:00Z", "closes": "2999-01-01T00:00:00Z"}),
    );
    assert!(laptop.json(&["join", "--exam", "midterm"])["exam"].is_object());
}
