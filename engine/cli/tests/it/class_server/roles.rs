//! Every route against every role.

use serde_json::json;

use super::{Server, course, token, token_of};

const INSTRUCTOR: &str = "instructor";
const STAFF: &str = "instructor assistant";
const STUDENTS: &str = "student dropped";

/// Each route, with the roles that it does not refuse with 401 or 403. `secret` is an open exam, and `KEY` is a student.
const ROUTES: &[(&str, &str)] = &[
    ("GET identity", "instructor assistant student dropped guest withdrawn revoked nobody"),
    ("POST join", "student dropped guest"),
    ("POST pulse", STUDENTS),
    ("POST leave", STUDENTS),
    ("POST records/note", STUDENTS),
    ("GET records/note", STUDENTS),
    ("GET grades", STUDENTS),
    ("GET feedback/note", STUDENTS),
    ("GET feedback/secret", ""),
    ("GET exam/secret/handout.zip", "instructor student"),
    ("GET exam/secret/en/index.html", "instructor student"),
    ("GET staff/wall", STAFF),
    ("GET staff/qr.svg", STAFF),
    ("GET staff/work/KEY/note", STAFF),
    ("GET staff/work/KEY/secret", INSTRUCTOR),
    ("GET staff/gradebook.csv", INSTRUCTOR),
    ("GET staff/file?name=report.html", INSTRUCTOR),
    ("GET staff/links.csv", INSTRUCTOR),
    ("POST staff/roster.csv", INSTRUCTOR),
    ("POST staff/leave", STAFF),
    ("POST staff/announce", STAFF),
    ("POST staff/hand", STAFF),
    ("POST staff/questions", STAFF),
    ("POST staff/answers", STAFF),
    ("POST staff/mark", STAFF),
    ("POST staff/item", STAFF),
    ("POST staff/desk", INSTRUCTOR),
    ("POST staff/moved", INSTRUCTOR),
    ("POST staff/exam", INSTRUCTOR),
    ("POST staff/sitting", INSTRUCTOR),
    ("POST staff/extra", INSTRUCTOR),
    ("POST staff/people", INSTRUCTOR),
    ("POST staff/student", INSTRUCTOR),
    ("POST staff/drop", INSTRUCTOR),
    ("POST staff/merge", INSTRUCTOR),
    ("POST staff/link", INSTRUCTOR),
    ("POST staff/revoke", INSTRUCTOR),
    ("POST staff/assistant", INSTRUCTOR),
    ("POST staff/withdraw", INSTRUCTOR),
    ("POST staff/grades", INSTRUCTOR),
    ("POST staff/feedback", INSTRUCTOR),
    ("POST staff/findings", INSTRUCTOR),
    ("POST staff/release", INSTRUCTOR),
    ("POST staff/changes", INSTRUCTOR),
    ("POST staff/reviews", INSTRUCTOR),
    ("POST staff/settle", INSTRUCTOR),
    ("POST staff/decide", INSTRUCTOR),
    ("POST staff/preview", INSTRUCTOR),
    ("POST staff/accept", INSTRUCTOR),
    ("POST staff/policy", INSTRUCTOR),
    ("POST staff/penalty", INSTRUCTOR),
    ("POST staff/deadline", INSTRUCTOR),
    ("POST staff/override", INSTRUCTOR),
    ("GET staff/people", ""),
    ("POST staff/unknown", ""),
];

#[test]
fn each_route_admits_only_its_roles() {
    let home = course(true);
    let server = Server::start(&home, "");
    let (instructor, guest) = (server.token("wall"), server.token("join"));
    let order = |path: &str, body: serde_json::Value| {
        server.ask(&instructor, &format!("POST staff/{path}"), &body.to_string())
    };
    let [student, dropped, revoked] = ["Ara", "Bomi", "Chan"].map(|name| {
        server.ask(&guest, "POST join", &json!({"name": name}).to_string());
        token_of(&home, name)
    });
    let [assistant, withdrawn] = ["Dana", "Eun"]
        .map(|name| token(order("assistant", json!({"name": name}))["link"].as_str().unwrap()));
    order("withdraw", json!({"name": "Eun"}));
    order("drop", json!({"key": &dropped[..16], "isDropped": true}));
    order("revoke", json!({"key": &revoked[..16]}));
    order(
        "exam",
        json!({"lab": "secret", "opens": "2020-01-01T00:00:00Z", "closes": "2999-01-01T00:00:00Z"}),
    );
    order("release", json!({"lab": "note", "isReleased": true}));
    let roles = [
        ("instructor", &instructor),
        ("assistant", &assistant),
        ("student", &student),
        ("dropped", &dropped),
        ("guest", &guest),
        ("withdrawn", &withdrawn),
        ("revoked", &revoked),
        ("nobody", &String::new()),
    ];
    for (route, expected) in ROUTES {
        let request = route.replace("KEY", &student[..16]);
        // The body is invalid, so that no request changes anything.
        let admits = |token: &str| ![401, 403].contains(&server.send(token, &request, "[[").status);
        let admitted = Vec::from_iter(roles.iter().filter(|(_, token)| admits(token)).map(|(role, _)| *role));
        assert_eq!(admitted.join(" "), *expected, "{route}");
    }

    let wall = server.ask(&assistant, "GET staff/wall?lab=secret", "");
    assert_eq!(wall["labs"][1]["tasks"][0]["title"]["en"], "Task 1");
    assert_eq!(
        server.send(&assistant, "POST staff/answers", r#"{"lab": "secret", "question": "a"}"#).status,
        403
    );
}

#[test]
fn the_table_has_every_call_of_the_wall() {
    let types = include_str!("../../../../../book/theme/class/protocol.d.ts");
    let calls = types.split_once("export type StaffCalls = {").unwrap().1.lines();
    let paths =
        Vec::from_iter(calls.filter_map(|line| line.trim().split_once(": { request")).map(|(path, _)| path));
    assert!(paths.len() > 20, "{paths:?}");
    for path in paths {
        assert!(ROUTES.iter().any(|(route, _)| *route == format!("POST staff/{path}")), "{path}");
    }
}
