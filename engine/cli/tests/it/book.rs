//! Tests `labkit book`: building, serving, and interruptions.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use labkit_test_host::{has, isolated, skip};

use crate::engine_module::matching_module;
use crate::home::{CommandOutput, DATA, Home, interrupt, wait_for};

/// Writes the course `notes`. Its book is quick to build, because it has only one lab to grade.
pub fn small_course(home: &Home) {
    home.run(&["new", "course", "notes"]).exits_with(0);
}

/// Starts `labkit book serve`, and returns it with its address and its token.
pub fn serve(home: &Home, flags: &[&str]) -> (Child, String, String) {
    let words = [&["book", "serve", "--port", "0", "--out", "site"], flags].concat();
    let mut child = home.command(&words).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
    let line = lines.find(|line| line.contains("http://")).expect("it prints its address");
    let url = line.split(' ').find_map(|word| word.strip_prefix("http://")).unwrap();
    let (address, token) = url.split_once("/#token=").unwrap();
    (child, address.to_owned(), token.to_owned())
}

#[test]
fn the_book_is_built_and_its_path_printed() {
    let home = Home::new();
    small_course(&home);
    let built = home.run(&["book", "build", "--out", "site", "--course", "notes"]).exits_with(0);
    built.out_has(&["site/index.html", "Two replicas", "no engine"]);
    assert!(home.path().join("site/en/labs/two-replicas/index.html").is_file());
}

#[test]
fn a_book_of_an_earlier_version_keeps_its_chapters_and_gets_the_current_theme() {
    let home = Home::new();
    small_course(&home);
    home.write("book/book.toml", "[output.html]\nadditional-js = [\"theme/labkit.js\"]\n");
    home.write("book/theme/labkit.js", "");
    home.write(
        "book/src/en/SUMMARY.md",
        "[Welcome](index.md)\n\n- [The course](labs/index.md)\n- [Guide](using/student.md)\n",
    );
    home.write("book/src/en/using/student.md", "# Our guide\n");
    home.write("book/src/en/index.md", "# Welcome to room 101\n");
    home.write("book/src/en/labs/index.md", "# The course\n\n{{labs}}\n");
    home.run(&["book", "build", "--course", "notes"]).exits_with(0).err_has(&["labkit's own theme"]);
    let read = |path: &str| std::fs::read_to_string(home.path().join("target/book").join(path)).unwrap();
    assert!(read("en/index.html").contains("room 101"));
    assert!(read("en/using/student.html").contains("Our guide"));
    assert!(read("en/students/lab.html").contains("../using/student.html"));
    assert!(read("en/labs/two-replicas/index.html").contains("assets/book/main.js"));
    assert!(home.path().join("book/src/en/index.md").is_file());
}

#[test]
fn a_book_with_an_engine_contains_the_labs_without_solutions() {
    let home = Home::new();
    small_course(&home);
    let build = |flags: &[&str]| {
        home.run(&[&["book", "build", "--out", "site", "--course", "notes"], flags].concat())
    };
    let read = |path: &str| std::fs::read(home.path().join("site").join(path)).unwrap();
    let parse = |path: &str| serde_json::from_slice::<serde_json::Value>(&read(path)).unwrap();

    home.write("engine.gz", matching_module());
    assert!(!build(&["--engine", "engine.gz"]).exits_with(0).out.contains("no engine"));
    let edition = parse("assets/engine/edition.json");
    assert_eq!(read(edition["module"]["path"].as_str().unwrap()), matching_module());
    let lab = parse(edition["labs"]["two-replicas"].as_str().unwrap());
    let files: Vec<&String> = lab["files"].as_object().unwrap().keys().collect();
    assert!(files.iter().any(|file| file.ends_with("two-replicas/lab.yaml")), "{files:?}");
    assert!(!files.iter().any(|file| file.contains("/solution/") || file.contains("/wrong/")), "{files:?}");
    let assets = edition["assets"].as_array().unwrap();
    assert!(
        assets.contains(&"assets/engine/worker.js".into())
            && assets.contains(&edition["labs"]["two-replicas"])
    );
    assert!(!read("service-worker.js").is_empty());
}

#[test]
fn an_interrupt_leaves_no_partial_book() {
    let home = Home::new();
    small_course(&home);
    for after_grading in [false, true] {
        let mut child = home
            .command(&["book", "build", "--out", "site", "--course", "notes"])
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut said = BufReader::new(child.stderr.take().unwrap()).lines();
        while after_grading && said.next().is_some_and(|line| !line.unwrap().contains("writing")) {}
        // The build may end before the signal arrives.
        let code = interrupt(&mut child);
        assert!(matches!(code, None | Some(0 | 130)), "{code:?}");
        let mut left: Vec<_> =
            std::fs::read_dir(home.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        left.retain(|name| name != "notes" && name != ".local" && name != ".cache");
        let is_whole = home.path().join("site/index.html").exists() && left == ["site"];
        assert!(left.is_empty() || is_whole, "{left:?}");
    }
}

#[test]
fn mdbook_can_ask_for_supported_renderers() {
    let home = Home::new();
    home.run(&["book", "preprocess", "supports", "html"]).exits_with(0);
    home.run(&["book", "preprocess", "supports", "epub"]).exits_with(1);
    home.run(&["book", "preprocess"]).exits_with(2).err_has(&["mdbook build"]);
}

/// Returns the data of the next server-sent event of a kind.
fn event(lines: &mut impl Iterator<Item = String>, kind: &str) -> serde_json::Value {
    let head = format!("event:{kind}");
    while lines.next().expect("the stream goes on") != head {}
    let data = lines.next().expect("an event has data");
    serde_json::from_str(data.strip_prefix("data:").expect("it is data")).expect("it is JSON")
}

#[test]
fn the_book_and_the_events_of_a_running_lab_are_served() {
    let home = Home::new();
    small_course(&home);
    let (mut child, address, token) = serve(&home, &["--course", "notes"]);
    let ask = |path: &str, host: &str| {
        let mut stream = TcpStream::connect(&address).unwrap();
        stream.set_read_timeout(Some(std::time::Duration::from_secs(20))).unwrap();
        write!(stream, "GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n").unwrap();
        BufReader::new(stream).lines().map_while(Result::ok)
    };
    let head: Vec<String> = ask("/", &address).take_while(|line| !line.is_empty()).collect();
    assert_eq!(head[0], "HTTP/1.1 200 OK");
    assert!(
        head.iter().any(|line| line == "server: labkit"),
        "the page of a lab needs this header: {head:?}"
    );
    for (path, target) in [
        ("/en", Some("./en/")),
        ("/en/labs/two-replicas?slides=2", Some("./two-replicas/?slides=2")),
        ("/en/", None),
        ("/en/index.html", None),
        ("/assets/book/main.js", None),
    ] {
        let head: Vec<String> = ask(path, &address).take_while(|line| !line.is_empty()).collect();
        assert_eq!(
            head[0],
            if target.is_some() { "HTTP/1.1 302 Found" } else { "HTTP/1.1 200 OK" },
            "{path}"
        );
        assert_eq!(head.iter().find_map(|line| line.strip_prefix("location: ")), target, "{path}");
    }
    let live = format!("/live/kill-the-leader?lang=ko&token={token}");
    let mut lines = ask(&live, &address);
    assert_eq!(lines.next().unwrap(), "HTTP/1.1 200 OK");
    event(&mut lines, "idle");
    let other_origin = format!("{address}\r\nOrigin: http://example.com");
    for path in ["/", &live] {
        for host in ["example.com", &other_origin] {
            assert_eq!(ask(path, host).next().unwrap(), "HTTP/1.1 403 Forbidden", "{path} {host}");
        }
    }
    for path in ["/live/kill-the-leader", &live[..live.len() - 1], &format!("{live}x")] {
        assert_eq!(ask(path, &address).next().unwrap(), "HTTP/1.1 403 Forbidden", "{path}");
    }

    home.run(&["start", "kill-the-leader"]).exits_with(0);
    let first = event(&mut lines, "checks");
    assert_eq!(
        (&first["checked"]["lab"], &first["checked"]["currentTask"]),
        (&"kill-the-leader".into(), &0.into())
    );
    let diagram = event(&mut lines, "diagram");
    assert!(diagram["mermaid"].as_str().unwrap().starts_with("sequenceDiagram"), "{diagram}");
    let points = first["checked"]["points"].as_u64();
    home.run(&["fault", "kill", "etcd/leader"]).exits_with(0);
    home.run(&["clock", "+10s"]).exits_with(0);
    while event(&mut lines, "checks")["checked"]["points"].as_u64() <= points {}
    home.run(&["stop"]).exits_with(0);
    event(&mut lines, "idle");
    assert_eq!(interrupt(&mut child), Some(0));
}

/// Returns a command that loads a page in Chromium and prints its HTML.
fn chromium(home: &Home, address: &str) -> Command {
    let mut browser = isolated("chromium");
    // Its sandbox works neither for root nor where user namespaces are restricted.
    browser.args(["--no-sandbox", "--headless", "--disable-gpu", "--disable-quic", "--no-first-run"]);
    browser.args(["--disable-background-networking", "--disable-component-update", "--disable-sync"]);
    browser.arg(format!("--user-data-dir={}", home.path().join("chromium").display()));
    browser.args(["--dump-dom", address]).env("HOME", home.path());
    browser
}

/// Opens the files of the book, without a server.
#[test]
fn thorough_chromium_shows_a_picture_and_slides() {
    if !has("chromium") {
        return;
    }
    let home = Home::new();
    let course = "apiVersion: labkit.dev/v1\nkind: Course\ntitle: {en: Notes}\n\
                  sessions: [{id: etcd, title: {en: etcd}, labs: ['builtin:kill-the-leader']}]\n";
    home.write("notes/course.yaml", course);
    home.write(
        "notes/etcd/README.md",
        "# etcd\n\n## Keys\n\nOne.\n\n## Leases\n\nTwo.\n\n## Watches\n\nThree.\n",
    );
    home.run(&["book", "build", "--out", "site", "--course", "notes"]).exits_with(0);
    let rendered = |page: &str| {
        let mut browser = chromium(&home, &format!("file://{}/site/en/labs/{page}", home.path().display()));
        String::from_utf8(browser.arg("--virtual-time-budget=60000").output().unwrap().stdout).unwrap()
    };
    assert!(rendered("builtin/kill-the-leader/index.html").contains("data-part=\"etcd1\""), "no picture");

    let slides = rendered("etcd/index.html?slides");
    assert!(slides.contains("role=\"status\">1 / "), "the first slide is shown");
    assert!(slides.matches("off-slide").count() > 3, "the others are hidden");
}

/// The script also checks that markup stays text, that endless output can be interrupted, and that work survives a reload.
#[test]
fn thorough_a_lab_is_played_in_its_page_and_the_download_earns_full_marks() {
    if !(has("chromium") && has("node")) {
        return;
    }
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    if !root.join("node_modules/playwright-core").exists() {
        return skip("Playwright is not installed: run npm ci");
    }
    let home = Home::new();
    small_course(&home);
    let (mut child, address, token) = serve(&home, &["--course", "notes"]);
    let mut script = isolated("node");
    script.arg(root.join("tests/browser/served.js")).arg(format!("http://{address}/#token={token}"));
    let played = CommandOutput::of(script.env("HOME", home.path()).output().unwrap());
    assert_eq!(interrupt(&mut child), Some(0));
    home.write("download/submission.yaml", played.exits_with(0).out);
    let graded = home.json(&["run", "two-replicas", "--course", "notes", "--submission", "download"]);
    assert_eq!(graded["points"], 10, "{graded:#}");
    let record = home.read(&format!("{DATA}/records/1/record.jsonl"));
    for result in [r#""lab":"q-missed","outcome":"missed""#, r#""lab":"drill-7","outcome":"solved""#] {
        assert!(record.contains(result), "the page's practice exam reaches the record: {record}");
    }
}

#[test]
fn a_port_in_use_is_reported_before_building() {
    let home = Home::new();
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    let refused = home.run(&["book", "serve", "--port", &port, "--out", "site"]).exits_with(2);
    refused.err_has(&[&port, "labkit book serve --port 0"]);
    assert!(!home.path().join("site").exists());
}

#[test]
fn the_served_book_follows_edits_and_reports_their_errors() {
    let home = Home::new();
    small_course(&home);
    let (mut child, address, token) = serve(&home, &["--course", "notes"]);
    let get = |path: &str| {
        let mut stream = TcpStream::connect(&address).unwrap();
        write!(stream, "GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").unwrap();
        std::io::read_to_string(stream).unwrap()
    };
    let (page, edits) = ("/en/labs/two-replicas/index.html", format!("/edits?token={token}"));
    let lab = home.read("notes/two-replicas/lab.yaml");
    home.write("notes/two-replicas/lab.yaml", lab.replace("minutes:", "minuets:"));
    wait_for("the error", || get(&edits).contains("minuets"));
    assert!(get(page).contains("Two replicas") && !get("/edits").contains("minuets"));

    std::fs::remove_dir_all(home.path().join("notes/two-replicas/solution")).unwrap();
    home.write("notes/two-replicas/lab.yaml", lab.replace("Deploy it", "Roll it out"));
    wait_for("the preview of the draft", || {
        get(page).contains("Roll it out") && get(&edits).contains(r#""problem":null"#)
    });
    assert_eq!(interrupt(&mut child), Some(0));
}
