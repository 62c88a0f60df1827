//! Tests the cache of `labkit lint` and of the book, and the servers that answer before their book is complete.

use std::fs::{self, Permissions};
use std::io::Write;
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use labkit_files::read_files;
use labkit_test_host::isolated;

use crate::book::{serve, small_course};
use crate::home::{CommandOutput, Home, interrupt, wait_for};
use crate::join::Server;

const LINT: &str = "lint --quick --seeds 1";
const BUILD: &str = "book build --lecturer --out site";

/// More labs than a server grades before it answers.
const MANY: [&str; 5] = ["alpha", "beta", "gamma", "delta", "epsilon"];

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
setup: [{apply: {file: given.yaml}}]
tasks:
  - id: say
    checks: [{id: word, title: The word, points: 1, answer: {id: word, equals: \"'up'\"}}]
";

/// Returns a home folder with a course of quick labs in `labs/`.
fn course(labs: &[&str]) -> Home {
    let home = Home::new();
    let head = "apiVersion: labkit.dev/v1\n";
    let sessions = format!("[{{id: one, title: One, labs: [{}]}}]", labs.join(", "));
    home.write(
        "labs/course.yaml",
        format!("{head}kind: Course\ntitle: Notes\nsolutions: always\nsessions: {sessions}\n"),
    );
    for name in labs {
        let write = |file: &str, text: String| home.write(&format!("labs/{name}/{file}"), text);
        write(
            "lab.yaml",
            format!("{head}kind: Lab\nmetadata: {{name: {name}}}\ntitle: {name}\nminutes: 1\n{LAB}"),
        );
        write("given.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: given}}\n".to_owned());
        write(
            "README.md",
            "# Lab\n\n{{task say}}\n\n{{question word}}\nWhich way?\n\n{{results}}\n".to_owned(),
        );
        write("solution/submission.yaml", submission(name, "up"));
    }
    home
}

fn submission(lab: &str, word: &str) -> String {
    format!("apiVersion: labkit.dev/v1\nkind: Submission\nlab: {lab}\nanswers: {{word: {word}}}\n")
}

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

fn run(home: &Home, line: &str) -> CommandOutput {
    home.run(&words(line)).exits_with(0)
}

fn run_without_cache(home: &Home, line: &str) -> CommandOutput {
    home.run_with("XDG_CACHE_HOME", "/dev/null", &words(line)).exits_with(0)
}

/// Returns the labs that a command has run. It prints a line for each.
fn labs_run(output: &CommandOutput) -> Vec<&'static str> {
    let is_named = |name: &&str| output.err.lines().any(|line| line.rsplit(' ').next() == Some(*name));
    MANY.into_iter().filter(is_named).collect()
}

fn replace(home: &Home, file: &str, old: &str, new: &str) {
    let text = home.read(file);
    assert!(text.contains(old), "{file}: {text}");
    home.write(file, text.replace(old, new));
}

fn cache_folder(home: &Home) -> PathBuf {
    home.path().join(".cache/labkit/results")
}

#[test]
fn lint_runs_a_lab_again_after_a_change_of_any_input() {
    let home = course(&["alpha", "beta"]);
    let check = |input: &str, expected: &[&str]| assert_eq!(labs_run(&run(&home, LINT)), expected, "{input}");
    check("an empty cache", &["alpha", "beta"]);
    check("nothing", &[]);

    replace(&home, "labs/alpha/lab.yaml", "points: 1", "points: 2");
    check("lab.yaml", &["alpha"]);
    replace(&home, "labs/alpha/given.yaml", "name: given", "name: other");
    check("a file that the lab refers to", &["alpha"]);
    replace(&home, "labs/alpha/README.md", "Which way?", "Which direction?");
    check("the README", &["alpha"]);
    replace(&home, "labs/alpha/solution/submission.yaml", "answers:", "steps: [{wait: 1s}]\nanswers:");
    check("the solution", &["alpha"]);
    home.write("labs/alpha/right/other/submission.yaml", submission("alpha", "up"));
    check("right/", &["alpha"]);
    home.write(
        "labs/alpha/wrong/down/submission.yaml",
        submission("alpha", "down") + "expect: {fails: [say/word]}\n",
    );
    check("wrong/", &["alpha"]);

    assert_eq!(labs_run(&run(&home, "lint alpha --quick --seeds 2")), ["alpha"]);
    assert_eq!(labs_run(&run(&home, "lint alpha --probes --seeds 1")), ["alpha"]);
    // A result has its messages in all languages.
    assert_eq!(labs_run(&run(&home, &format!("{LINT} --lang ko"))), [""; 0]);

    home.write("labs/locales/ko.po", "msgid \"\"\nmsgstr \"\"\n\nmsgid \"warning\"\nmsgstr \"주의\"\n");
    check("a catalogue", &["alpha", "beta"]);
}

#[test]
fn thorough_lint_runs_a_lab_again_after_a_change_of_its_entry_in_the_course() {
    let home = course(&[]);
    replace(&home, "labs/course.yaml", "labs: []", "labs: [{lab: 'builtin:kill-the-leader', minutes: 20}]");
    let has_run = || run(&home, LINT).err.lines().any(|line| line == "kill-the-leader");
    assert!(has_run());
    assert!(!has_run());
    replace(&home, "labs/course.yaml", "minutes: 20", "minutes: 30");
    assert!(has_run());
}

#[test]
fn another_build_does_not_use_the_results() {
    let home = course(&["alpha"]);
    run(&home, LINT);
    let copy = home.path().join("labkit");
    assert!(isolated("cp").arg(env!("CARGO_BIN_EXE_labkit")).arg(&copy).status().unwrap().success());
    let mut rebuilt = isolated(&copy);
    rebuilt.args(words(LINT)).current_dir(home.path()).env("HOME", home.path());
    assert_eq!(labs_run(&CommandOutput::of(rebuilt.output().unwrap()).exits_with(0)), ["alpha"]);
}

#[test]
fn a_result_with_problems_is_kept_too() {
    let home = course(&["alpha"]);
    home.write("labs/alpha/solution/submission.yaml", submission("alpha", "down"));
    let computed = home.run(&words(LINT)).exits_with(1);
    let cached = home.run(&words(LINT)).exits_with(1);
    assert_eq!((labs_run(&computed), labs_run(&cached)), (vec!["alpha"], vec![]));
    assert_eq!(cached.out, computed.out);
}

#[test]
fn a_cache_that_is_damaged_or_not_private_costs_only_time() {
    let home = course(&["alpha"]);
    let first = run(&home, LINT);
    let check = |expected: &[&str]| {
        let again = run(&home, LINT);
        assert_eq!(labs_run(&again), expected);
        assert_eq!(again.out, first.out);
    };
    for entry in fs::read_dir(cache_folder(&home)).unwrap() {
        fs::write(entry.unwrap().path(), [0_u8; 100]).unwrap();
    }
    check(&["alpha"]);
    check(&[]);
    fs::set_permissions(cache_folder(&home), Permissions::from_mode(0o777)).unwrap();
    check(&["alpha"]);
}

#[test]
fn thorough_lint_prints_the_same_from_the_cache() {
    let home = Home::new();
    small_course(&home);
    let lint = "lint --course notes --seeds 1 --free";
    let computed = run(&home, lint).out_has(&["The checks leave free"]);
    let cached = run(&home, lint);
    assert!(!cached.err.contains("two-replicas"), "{cached:?}");
    assert_eq!(cached.out, computed.out);
    let as_json = format!("{lint} --json");
    assert_eq!(run(&home, &as_json).out, run_without_cache(&home, &as_json).out);
}

#[test]
fn a_book_is_the_same_with_and_without_the_cache() {
    let home = Home::new();
    small_course(&home);
    let build = format!("{BUILD} --course notes");
    let site = home.path().join("site");
    let take_book = || {
        let files = read_files(&site).unwrap();
        fs::remove_dir_all(&site).unwrap();
        files
    };
    run(&home, &build);
    // Only the pages are rendered again, now from the stored run.
    replace(&home, "notes/course.yaml", "First session", "Opening session");
    assert!(!run(&home, &build).err.contains("Two replicas"));
    let from_stored_run = take_book();

    run(&home, &build);
    let unchanged = run(&home, &build);
    let left_alone = take_book();

    assert_eq!(run_without_cache(&home, &build).out, unchanged.out);
    let computed = take_book();
    assert!(from_stored_run == computed && left_alone == computed);
}

#[test]
fn thorough_a_book_is_built_again_after_a_change_of_any_input() {
    let home = course(&["alpha", "beta"]);
    let build = "book build --out site";
    // A build needs a temporary folder, so only a command that has nothing to do succeeds without one.
    let is_up_to_date = |line: &str| home.run_with("TMPDIR", "/dev/null", &words(line)).code == Some(0);
    let check = |input: &str| {
        assert!(!is_up_to_date(build), "{input}");
        let built = run(&home, build);
        assert!(is_up_to_date(build), "{input}");
        built
    };
    check("an empty cache");
    run(&home, "book build --out labs/site");
    assert!(is_up_to_date("book build --out labs/site"), "the book is no change of its course");
    home.write("labs/notes.txt.bak", "");
    run(&home, build);
    home.write("labs/notes.txt.bak", "a file that nothing reads");
    assert!(is_up_to_date(build));
    assert!(!is_up_to_date("book build --out site --student") && !is_up_to_date(BUILD));

    replace(&home, "labs/alpha/given.yaml", "name: given", "name: other");
    check("a file that a lab refers to");
    home.write("labs/chapters/rules.md", "# Rules\n\n![](../plan.svg)\n");
    home.write("labs/plan.svg", "<svg/>");
    check("a new chapter");
    home.write("labs/plan.svg", "<svg></svg>");
    check("a picture");
    replace(&home, "labs/course.yaml", "beta", "{lab: beta, released: false}");
    check("course.yaml");
    fs::remove_file(home.path().join("site/en/index.html")).unwrap();
    check("a file of the book");
    run(&home, BUILD);
    check("another book in the folder");

    home.write("labs/alpha/README.KO.md", "");
    let warned = check("a page with a warning").err_has(&["README.KO.md"]);
    assert!(run(&home, build).err.contains("README.KO.md") && warned.out.contains("Left out beta"));
}

#[test]
fn a_book_runs_only_the_lab_that_has_changed_and_follows_its_files() {
    let home = course(&["alpha", "beta"]);
    let included = home.write("included.txt", "first-version");
    let directive = format!("Which way?\n\nSee {{{{#include {}}}}}.", included.display());
    assert_eq!(labs_run(&run(&home, BUILD)), ["alpha", "beta"]);
    replace(&home, "labs/beta/README.md", "Which way?", &directive);
    assert_eq!(labs_run(&run(&home, BUILD)), ["beta"]);
    home.write("included.txt", "second-version");
    assert_eq!(labs_run(&run(&home, BUILD)), [""; 0]);
    assert!(home.read("site/en/labs/beta/index.html").contains("second-version"));
}

fn get(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).unwrap();
    write!(stream, "GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n").unwrap();
    std::io::read_to_string(stream).unwrap()
}

/// Waits for the result of a lab's solution. Until then, its page must say that it is pending.
fn wait_for_results(address: &str) {
    wait_for("the results", || {
        let page = get(address, "/en/labs/epsilon/index.html");
        let has_results = page.contains(r#"<details class="results">"#);
        assert_ne!(has_results, page.contains("is still running"), "{page}");
        has_results
    });
}

#[test]
fn the_first_book_of_a_server_has_no_runs_unless_they_are_in_the_cache() {
    let home = course(&MANY);
    let build = "book build --out site --pending pending";
    assert_eq!(labs_run(&run(&home, build)), [""; 0]);
    assert_eq!(home.read("pending"), MANY.join("\n"));
    assert!(home.read("site/en/labs/alpha/index.html").contains("is still running"));
    assert_eq!(labs_run(&run(&home, "book build --out site")), MANY);
    run(&home, build);
    assert_eq!(home.read("pending"), "");
}

#[test]
fn a_served_book_gets_its_runs_without_a_reload_of_open_pages() {
    let home = course(&MANY);
    let (mut server, address, _) = serve(&home, &[]);
    wait_for_results(&address);
    assert!(get(&address, "/edits").contains(r#""edition":0"#));
    assert_eq!(interrupt(&mut server), Some(0));
}

#[test]
fn thorough_a_class_gets_the_runs_after_it_has_started() {
    let home = course(&MANY);
    let server = Server::start(&home, "127.0.0.1:0");
    wait_for_results(&server.get("address"));
}
