//! Tests the WebSocket of `labkit book serve`, through which a page works in a lab.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Child;
use std::time::Duration;

use nix::sys::signal::Signal;
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::protocol::Role;
use tokio_tungstenite::tungstenite::{Message, WebSocket};

use crate::book::{serve, small_course};
use crate::home::{Home, send_signal};

const LAB: &str = "two-replicas";

struct Server {
    child: Child,
    address: String,
    token: String,
}

impl Server {
    fn start(home: &Home) -> Server {
        small_course(home);
        let (child, address, token) = serve(home, &["--course", "notes"]);
        Server { child, address, token }
    }

    /// Returns the head of the response, and the connection.
    fn handshake(&self, query: &str, host: &str, origin: &str) -> (String, TcpStream) {
        let mut stream = TcpStream::connect(&self.address).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        let upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
                       Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==";
        write!(stream, "GET /lab{query} HTTP/1.1\r\nHost: {host}\r\nOrigin: {origin}\r\n{upgrade}\r\n\r\n")
            .unwrap();
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            let mut byte = [0];
            stream.read_exact(&mut byte).unwrap();
            head.push(byte[0].into());
        }
        (head, stream)
    }

    fn open_page(&self, lab: Option<&str>) -> Page {
        self.open_page_as(lab, None)
    }

    fn open_page_as(&self, lab: Option<&str>, student: Option<&str>) -> Page {
        let (query, origin) = (format!("?token={}", self.token), format!("http://{}", self.address));
        let (head, stream) = self.handshake(&query, &self.address, &origin);
        assert!(head.starts_with("HTTP/1.1 101") && head.contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="), "{head}");
        let mut page = Page(WebSocket::from_raw_socket(stream, Role::Client, None));
        page.send(
            json!({"type": "start", "lab": lab, "student": student, "language": "en", "computer": "browser"}),
        );
        page
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        send_signal(self.child.id(), Signal::SIGTERM);
        let code = self.child.wait().unwrap().code();
        assert!(code == Some(0) || std::thread::panicking(), "labkit book serve ended with {code:?}");
    }
}

struct Page(WebSocket<TcpStream>);

impl Page {
    fn send(&mut self, message: Value) {
        self.0.send(Message::text(format!("{message:#}"))).unwrap();
    }

    /// Skips all messages of other types.
    fn receive(&mut self, kind: &str) -> Value {
        loop {
            let message: Value = self.0.read().unwrap().to_text().unwrap().parse().unwrap();
            if message["type"] == "output" {
                self.send(json!({"type": "ack", "terminal": 1}));
            }
            if message["type"] == kind {
                return message;
            }
            assert_ne!(message["type"], "stopped", "{message}");
        }
    }

    fn request(&mut self, request: Value) -> Value {
        self.send(json!({"type": "request", "id": 1, "request": request}));
        self.receive("reply")["reply"]["done"].take()
    }

    /// Runs a command in a new terminal, and waits for a text in its output.
    fn run(&mut self, line: &str, expected: &str) {
        self.send(json!({"type": "open", "terminal": 1, "columns": 200, "rows": 24}));
        self.send(json!({"type": "input", "terminal": 1, "text": format!("{line}\r")}));
        let mut printed = String::new();
        while !printed.contains(expected) {
            printed += self.receive("output")["text"].as_str().unwrap();
        }
    }
}

#[test]
fn only_the_owners_page_can_connect_and_only_to_a_lab_of_the_book() {
    let home = Home::new();
    let server = Server::start(&home);
    let (own, token) = (&*server.address, &*format!("?token={}", server.token));
    let origin = &*format!("http://{own}");
    for (query, host, origin) in [
        ("", own, origin),
        (&token[..token.len() - 1], own, origin),
        (token, "example.com", "http://example.com"),
        (token, own, "http://example.com"),
        (token, own, "http://127.0.0.1:1"),
        (token, own, "null"),
    ] {
        let (head, _) = server.handshake(query, host, origin);
        assert!(head.starts_with("HTTP/1.1 403"), "{query} {host} {origin}: {head}");
    }
    for lab in ["kill-the-leader", "./notes/two-replicas"] {
        let stopped = server.open_page(Some(lab)).receive("stopped");
        assert_eq!(stopped["error"]["message"], format!("this book has no lab {lab}"));
    }
}

#[test]
fn the_page_of_a_second_student_gets_neither_the_running_lab_nor_its_work() {
    let home = Home::new();
    let server = Server::start(&home);
    let mut first = server.open_page_as(Some(LAB), Some("1001"));
    first.receive("started");
    home.run(&["kubectl", "create", "configmap", "mine"]).exits_with(0);
    let refusal = server.open_page_as(Some(LAB), Some("1002")).receive("stopped");
    assert!(refusal["error"]["message"].as_str().unwrap().contains("not for the student 1002"), "{refusal}");

    home.run(&["stop"]).exits_with(0);
    let mut second = server.open_page_as(Some(LAB), Some("1002"));
    second.receive("started");
    second.run("kubectl get configmap mine", "NotFound");
}

#[test]
fn a_page_shares_its_lab_with_the_command_line() {
    let home = Home::new();
    let server = Server::start(&home);
    let mut page = server.open_page(Some(LAB));
    assert_eq!(page.receive("started")["lab"], LAB);
    page.run("kubectl create configmap mine && uname -n | tee name", "workstation\r\n");
    let private = home.write("private", "not for pages");
    assert_eq!(page.request(json!({"verb": "readFile", "path": private})), Value::Null);
    home.run(&["kubectl", "get", "configmap", "mine"]).exits_with(0);
    home.write("exported.json", page.request(json!({"verb": "export"})).as_str().unwrap());

    home.run(&["reset"]).exits_with(0);
    page.receive("restarting");
    page.receive("started");
    page.run("kubectl get configmap mine", "NotFound");
    home.run(&["restore", "./exported.json"]).exits_with(0);
    page.receive("started");
    page.request(json!({"verb": "stop"}));
    assert_eq!(page.receive("stopped").get("error"), None);

    let mut page = server.open_page(Some(LAB));
    assert!(page.receive("started")["notes"][0].as_str().unwrap().contains("Resuming where you left off"));
    page.run("kubectl get configmap mine -o name", "configmap/mine");
    assert_eq!(page.request(json!({"verb": "readFile", "path": "name"})), "workstation\n");
}

#[test]
fn each_page_gets_a_playground_of_its_own() {
    let home = Home::new();
    let server = Server::start(&home);
    for _ in 0..2 {
        let mut page = server.open_page(None);
        assert_eq!(page.receive("started")["hasTasks"], false);
        page.run("labkit clock +10s && kubectl create namespace mine", "namespace/mine created");
    }
}
