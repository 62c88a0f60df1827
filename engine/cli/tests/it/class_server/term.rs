//! Continues the term of a class that release 0.1.0 has served, through the requests of the wall.

use serde_json::{Value, json};

use super::{Server, token, token_of};
use crate::home::{Home, wait_for};

pub(super) struct Term {
    pub home: Home,
    pub server: Server,
}

impl Term {
    pub fn start(flags: &str) -> Term {
        let home = Home::with_samples("0.1.0-f5be279c/class");
        let server = Server::start(&home, flags);
        Term { home, server }
    }

    /// Decides that missing work counts as zero in the labs without a deadline.
    fn with_zeros(self) -> Term {
        self.gradebook();
        let reviews = self.order("reviews", json!({}));
        let remedies = reviews.as_array().unwrap().iter().map(|review| &review["remedy"]);
        let open =
            remedies.filter(|remedy| remedy["doubt"] == "no-deadline").map(|remedy| &remedy["question"]);
        self.order("decide", json!({"questions": Vec::from_iter(open), "reading": "zero"}));
        self
    }

    #[track_caller]
    pub fn order(&self, path: &str, body: Value) -> Value {
        self.server.ask(&self.server.token("wall"), &format!("POST staff/{path}"), &body.to_string())
    }

    fn status(&self, path: &str, body: Value) -> u16 {
        self.server.send(&self.server.token("wall"), &format!("POST staff/{path}"), &body.to_string()).status
    }

    fn wall(&self) -> Value {
        self.server.ask(&self.server.token("wall"), "GET staff/wall?lab=quiz", "")
    }

    pub fn key(&self, id: &str) -> String {
        token_of(&self.home, id)[..16].to_owned()
    }

    pub fn gradebook(&self) -> String {
        let reply = self.server.send(&self.server.token("wall"), "GET staff/gradebook.csv", "");
        assert_eq!(reply.status, 200, "{}", reply.body);
        reply.body
    }

    /// Compares the ID, the grades in keys, essay, note, secret and quiz, and the total, on the wall and from the command.
    #[track_caller]
    fn has_grades(&self, expected: &[&str]) {
        let of_wall = self.gradebook();
        let row = |line: &str| {
            let cells = Vec::from_iter(line.split(',').map(|cell| cell.trim_matches(['"', '\t'])));
            format!("{}: {}", cells[0], cells[4..10].join(","))
        };
        assert_eq!(Vec::from_iter(of_wall.lines().skip(1).map(row)), expected, "{of_wall}");
        let run = self.home.run(&["grade", "--all", "class", "--out", "mine", "--resume"]).exits_with(0);
        assert!(!run.out.contains("Possible copies"), "{}", run.out);
        assert_eq!(self.home.read("mine/gradebook.csv"), of_wall);
    }
}

#[test]
fn the_wall_groups_the_students_by_their_findings() {
    let term = Term::start("--roster roster.csv");
    term.gradebook();
    let findings = term.order("findings", json!({"lab": "note"}));
    let group = &findings["checks"][0]["groups"][0];
    assert_eq!(group["students"][0]["id"], "1002", "{findings}");
    assert_eq!(term.order("findings", json!({"lab": "none"}))["checks"], json!([]));
}

#[test]
fn an_item_of_a_rubric_changes_every_answer_that_has_it() {
    let term = Term::start("");
    term.gradebook();
    let question = term.order("questions", json!({}))[0].take();
    let change = |seen: &Value, item: Value| json!({"lab": "essay", "question": question["question"], "seen": seen, "item": item});
    let item = |points: f64| json!({"name": "1", "text": "No quorum", "points": points});
    assert_eq!(term.status("item", change(&Value::Null, item(-6.0))), 400);
    assert_eq!(term.order("item", change(&Value::Null, item(-1.0))), "1");
    let answer = || term.order("answers", question.clone())[0].take();
    let marking = json!({"points": null, "comment": "", "items": ["1"]});
    term.order("mark", json!({"key": answer()["key"], "seen": answer()["marking"], "marking": marking}));
    term.order("item", change(&item(-1.0), item(-2.0)));
    assert_eq!(term.status("item", change(&item(-1.0), item(-3.0))), 409);
    term.gradebook();
    let feedback = term.order("feedback", json!({"key": term.key("1001"), "lab": "essay"}));
    assert_eq!(feedback["score"], "13 / 15");
    assert_eq!(feedback["written"][0]["items"], json!([{"text": "No quorum", "points": "−2"}]));
    term.order("item", change(&item(-2.0), Value::Null));
    assert_eq!(answer()["earned"], Value::Null);
}

#[test]
fn thorough_students_stay_themselves_through_corrections_drops_and_merges() {
    let term = Term::start("--roster roster.csv").with_zeros();
    let (one, two, three) = ["1001", "1002", "1003"].map(|id| token_of(&term.home, id)).into();
    term.order("override", json!({"key": &one[..16], "lab": "essay", "exception": {"points": 12, "excused": false}, "timeZone": "UTC"}));
    term.has_grades(&[
        "0104: ,,,,,0",
        "1001: 10,12,,8,9,73.33",
        "1002: 9,,6,10,10,75",
        "1003: 10,EX,10,,,40",
    ]);

    let roster = term.home.read("roster.csv");
    let without_three = Vec::from_iter(roster.lines().filter(|line| !line.starts_with("1003"))).join("\n");
    term.home.write(
        "roster.csv",
        without_three.replace("1001,", "2001,") + "\n3003,Student Three,new@example.edu,B\n",
    );
    wait_for("the roster is followed", || term.home.read("class/links.csv").contains("3003"));
    term.order("student", json!({"key": &two[..16], "id": "2002"}));
    assert_eq!(term.status("student", json!({"key": &two[..16], "id": "2001"})), 409);
    assert_eq!([token_of(&term.home, "2001"), token_of(&term.home, "2002")], [one.clone(), two]);
    assert_eq!(
        term.server.ask(&one, "POST join", "")["id"],
        "1001",
        "the computers keep their work under this ID"
    );
    let pulse = term.server.ask(&three, "POST pulse", "");
    assert_eq!((&pulse["student"]["hasLeft"], &pulse["exams"]), (&json!(true), &json!([])));

    let people = term.order("people", json!({}));
    let former = people["students"].as_array().unwrap().iter().find(|person| person["id"] == "1003").unwrap();
    term.order("merge", json!({"key": former["key"], "into": former["namesake"]}));
    assert_eq!(
        term.server.ask(&three, "POST pulse", "")["student"],
        json!({"id": "3003", "name": "Student Three", "hasLeft": false})
    );
    term.order("drop", json!({"key": term.key("0104"), "isDropped": true}));
    let after = ["0104: ,,,,,0", "2001: 10,12,,8,9,73.33", "2002: 9,,6,10,10,75", "3003: 10,EX,10,,,40"];
    term.has_grades(&after);
    assert!(!term.home.read("class/gradebook/import/moodle.csv").contains("four@"));

    let Term { home, server } = term;
    drop(server);
    home.write(&format!("class/work/{}/student.json", &one[..16]), "");
    let term = Term { server: Server::start(&home, "--roster roster.csv"), home };
    assert!(term.wall()["moved"]["en"].as_str().unwrap().contains("links.csv"));
    assert!(term.order("changes", json!({})).to_string().contains("student.json"));
    assert_eq!(term.server.ask(&one, "POST pulse", "")["student"]["id"], "2001");
    assert_eq!(term.server.ask(&one, "POST join", "")["id"], "1001");
    assert_eq!(term.wall()["students"].as_array().unwrap().len(), 3, "the roster does not undo the drop");
}

#[test]
fn grades_and_overrides_stay_with_their_students_when_numbers_change_hands() {
    let term = Term::start("--roster roster.csv").with_zeros();
    term.order("override", json!({"key": term.key("1001"), "lab": "essay", "exception": {"points": 12, "excused": false}, "timeZone": "UTC"}));
    term.has_grades(&[
        "0104: ,,,,,0",
        "1001: 10,12,,8,9,73.33",
        "1002: 9,,6,10,10,75",
        "1003: 10,EX,10,,,40",
    ]);
    let (one, three) = (term.key("1001"), term.key("1003"));
    assert_eq!(
        term.status("merge", json!({"key": one, "into": three})),
        409,
        "both have an override for essay"
    );

    let roster = term.home.read("roster.csv");
    term.home
        .write("roster.csv", roster.replace("1001,", "X,").replace("1003,", "1001,").replace("X,", "1003,"));
    wait_for("the overrides are moved", || {
        term.home.read("class/grading.yaml").contains(r#"student: "1003", lab: essay, points"#)
    });
    term.home.write("class/marks.json", "{");
    term.order("announce", json!({"text": "Hello"}));
    term.has_grades(&[
        "0104: ,,,,,0",
        "1001: 10,EX,10,,,40",
        "1002: 9,,6,10,10,75",
        "1003: 10,12,,8,9,73.33",
    ]);
}

#[test]
fn thorough_the_wall_and_the_files_change_one_policy_and_one_set_of_marks() {
    let term = Term::start("").with_zeros();
    let policy = term.home.read("class/grading.yaml") + "# The end\n";
    term.home.write("class/grading.yaml", policy.replace("weight: 2", "weight: two"));
    wait_for("the mistake is on the wall", || term.wall()["problems"].to_string().contains("grading.yaml:7"));
    assert!(term.gradebook().contains("secret: 2 days late"), "the last good policy is in force");
    let extension = json!({"key": term.key("1001"), "lab": "secret", "exception": {"due": "2999-01-01T00:00:00Z", "excused": false}, "timeZone": "UTC"});
    assert_eq!(term.status("override", extension.clone()), 409);
    term.home.write("class/grading.yaml", &policy);
    term.order("override", extension);
    let added = "  - {student: \"1001\", lab: secret, due: \"2999-01-01 09:00\"}\n# The end";
    assert_eq!(term.home.read("class/grading.yaml"), policy.replace("# The end", added));

    let assistant = token(term.order("assistant", json!({"name": "Dana"}))["link"].as_str().unwrap());
    let question = term.server.ask(&assistant, "POST staff/questions", "")[0].take();
    let answer = term.server.ask(&assistant, "POST staff/answers", &question.to_string())[0].take();
    let mark = |points: f64| json!({"key": answer["key"], "seen": answer["marking"], "marking": {"points": points, "comment": "<b>Good"}});
    assert_eq!(term.status("mark", mark(6.0)), 400);
    term.server.ask(&assistant, "POST staff/mark", &mark(4.0).to_string());
    assert_eq!(term.status("mark", mark(1.0)), 409, "the assistant was quicker");
    assert_eq!(term.order("changes", json!({}))[0]["by"]["en"], "Dana");
    term.has_grades(&[
        "0104: ,,,,,0",
        "1001: 10,14,,10,9,78.89",
        "1002: 9,,6,10,10,75",
        "1003: 10,EX,10,,,40",
    ]);
    term.home.write(
        "mine/written-answers.csv",
        format!(
            "sep=,\n{}",
            term.home
                .read("mine/written-answers.csv")
                .replace(",4,5,", ",5,5,")
                .trim_start_matches('\u{feff}')
        ),
    );
    term.home.run(&["grade", "--all", "class", "--out", "mine", "--resume"]).exits_with(0);
    term.has_grades(&["0104: ,,,,,0", "1001: 10,15,,10,9,80", "1002: 9,,6,10,10,75", "1003: 10,EX,10,,,40"]);

    let one = token_of(&term.home, "1001");
    let graded = || {
        Vec::from_iter(
            term.server.ask(&one, "GET grades", "")["labs"]
                .as_array()
                .unwrap()
                .iter()
                .filter_map(|lab| lab["grade"]["score"].as_f64()),
        )
    };
    assert_eq!((graded(), term.server.send(&one, "GET feedback/essay", "").status), (vec![], 403));
    term.order("release", json!({"lab": "essay", "isReleased": true}));
    assert_eq!(
        (graded(), &term.server.ask(&one, "GET grades", "")["totalPercent"]),
        (vec![15.0], &Value::Null)
    );
    assert_eq!(term.server.ask(&one, "GET feedback/essay", "")["written"][0]["comment"], "<b>Good");
    let student = Home::new();
    student
        .run(&["join", term.home.run(&["class", "link", "class", "1001"]).out.trim()])
        .exits_with(0)
        .out_has(&["--grades"]);
    student.run(&["join", "--grades"]).exits_with(0).out_has(&["15 / 15", "<b>Good", "Deadline: 299"]);

    let course = term.home.read("labs/course.yaml");
    term.home.write("labs/course.yaml", course.replace("keys,", "missing,"));
    wait_for("the course's mistake is on the wall", || {
        term.wall()["problems"].to_string().contains("course.yaml")
    });
    term.home.write("labs/course.yaml", course.replace("title: Sample", "title: Mended"));
    wait_for("the course is served again", || term.wall()["course"]["en"] == "Mended");
    student.run(&["join"]).exits_with(0).out_has(&["labkit join --update"]);
}

#[test]
fn a_make_up_opens_an_exam_only_for_its_students() {
    let term = Term::start("");
    let [one, three, four] = ["1001", "1003", "0104"].map(|id| token_of(&term.home, id));
    let fetches =
        || [&one, &three, &four].map(|token| term.server.send(token, "GET exam/quiz/handout.zip", "").status);
    assert_eq!(fetches(), [200, 403, 403], "only those who took it can read a closed exam");
    let sitting = |sections: &[&str], students: &[&str], opens: &str| json!({"lab": "quiz", "sitting": {"id": 0, "opens": opens, "closes": "2999-02-01T00:00:00Z", "sections": sections, "students": students}});
    term.order("sitting", sitting(&["B"], &[], "2020-01-01T00:00:00Z"));
    term.order("sitting", sitting(&[], &[&four[..16]], "2999-01-01T00:00:00Z"));
    assert_eq!(fetches(), [200, 200, 403]);
    let states = [&one, &three, &four]
        .map(|token| term.server.ask(token, "POST pulse", "")["exams"][0]["state"].take());
    assert_eq!(states, ["closed", "open", "scheduled"]);
    let wall = term.wall();
    let with_time =
        wall["students"].as_array().unwrap().iter().filter(|student| student["hasTimeUntil"].is_string());
    assert_eq!(Vec::from_iter(with_time.map(|student| &student["id"])), ["1003"]);
    assert!(
        !term.gradebook().contains("1003,Student Three,three@example.edu,B,10,EX,10,,,40"),
        "the exam is not due for section B"
    );

    term.order("release", json!({"lab": "quiz", "isReleased": true}));
    assert_eq!(
        [&one, &three].map(|token| term.server.send(token, "GET feedback/quiz", "").status),
        [403, 403],
        "section B has the exam ahead"
    );
    let page = term.server.send_with("accept: text/html", "GET /class/exam/quiz/en/index.html", "");
    assert!(
        page.status == 401 && page.body.contains(r#"src="../../../../assets/class/renew.js""#),
        "{}",
        page.body
    );
}

#[test]
fn thorough_the_wall_shows_whose_grades_a_change_would_change_and_changes_nothing() {
    let term = Term::start("");
    let gradebook = term.gradebook();
    let policy = term.home.read("class/grading.yaml");
    let exception = json!({"due": "2999-01-01T00:00:00Z", "excused": false});
    let extension =
        json!({"key": term.key("1001"), "lab": "secret", "exception": exception, "timeZone": "UTC"});
    let changed = term.order("preview", json!({"path": "override", "body": extension}));
    let [change] = &changed.as_array().unwrap()[..] else { panic!("{changed}") };
    assert_eq!([&change["student"]["id"], &change["lab"]], ["1001", "secret"]);
    assert_eq!([&change["before"]["score"], &change["after"]["score"]], [8.0, 10.0]);
    assert_eq!((term.gradebook(), term.home.read("class/grading.yaml")), (gradebook, policy));
    assert_eq!(term.status("preview", json!({"path": "announce", "body": {"text": "Hello"}})), 404);
}

#[test]
fn a_doubt_is_decided_on_the_wall_for_every_gradebook() {
    let term = Term::start("");
    term.has_grades(&["0104: ,,,,,", "1001: 10,,,8,9,", "1002: 9,,6,10,10,", "1003: 10,EX,10,,,40"]);
    let reviews = term.order("reviews", json!({}));
    let review = reviews
        .as_array()
        .unwrap()
        .iter()
        .find(|review| review["remedy"]["doubt"] == "no-deadline" && review["lab"] == "essay");
    let question = &review.unwrap()["remedy"]["question"];
    assert_eq!(term.status("decide", json!({"questions": [question], "reading": "late"})), 409);
    term.order("decide", json!({"questions": [question], "reading": "not-due"}));
    term.has_grades(&["0104: ,,,,,", "1001: 10,,,8,9,", "1002: 9,,6,10,10,90", "1003: 10,EX,10,,,40"]);
    assert!(term.order("changes", json!({})).to_string().contains("the lab is not due yet"));
}
