//! Tests the commands that control and show a running lab: watch, reset, pause, step, snapshot and timeline.

use std::io::{BufRead, BufReader, Read};
use std::process::Stdio;

use labkit_test_host::{has, isolated};
use serde_json::{Value, json};

use crate::home::{Home, interrupt, wait_for};
use crate::live::{built_in, start};

const LAB: &str = "kill-the-leader";

/// A lab with one etcd member, one key to set, and one question.
pub const TINY: &str = "\
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: tiny}
title: {en: Tiny, ko: 작은 실습}
minutes: 1
cluster: {etcd: {members: 1}}
tasks:
  - id: put
    title: {en: Put it, ko: 넣기}
    checks:
      - {id: there, title: {en: The key is there, ko: 키가 있다}, points: 2, etcd: {keys: [{key: a, value: b}]}}
  - id: name
    title: {en: Name it, ko: 이름}
    checks:
      - {id: leader, title: {en: The leader, ko: 리더}, points: 1, answer: {id: leader, equals: etcd.leader.name}}
";
pub const SUBMISSION: &str = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: tiny\n";

pub fn tiny(home: &Home) {
    home.write("tiny/lab.yaml", TINY);
    home.write("tiny/README.md", "# Tiny\n\n{{task put}}\n\nPut it.\n\n{{task name}}\n\nName it.\n");
    home.write("tiny/README.ko.md", "# 작은 실습\n\n{{task put}}\n\n넣으세요.\n\n{{task name}}\n\n이름은?\n");
    home.write("tiny/start/submission.yaml", SUBMISSION);
    let solution = format!("{SUBMISSION}steps: [{{etcdctl: put a b}}]\nanswers: {{leader: etcd1}}\n");
    home.write("tiny/solution/submission.yaml", solution);
}

#[test]
fn watch_prints_each_change_and_ends_with_the_last_task() {
    let home = Home::new();
    tiny(&home);
    let ready = home.json(&["start", "./tiny"]);
    let mut child = home.command(&["watch"]).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    assert_eq!(lines.next().unwrap(), "task 1 of 2: Put it");
    assert!(lines.next().unwrap().starts_with("0/3 not yet: put/there: The key is there (key a: nothing"));
    built_in(&ready, "etcdctl put a b").unwrap();
    assert_eq!(lines.next().unwrap(), "2/3 done: put/there: The key is there");
    assert_eq!(lines.next().unwrap(), "task 2 of 2: Name it");
    assert_eq!(lines.next().unwrap(), "2/3 not yet: name/leader: The leader");
    // The passed check stays passed, and the next task has begun without `labkit check`.
    built_in(&ready, "etcdctl del a").unwrap();
    home.run(&["answer", "leader", "etcd1"]).exits_with(0);
    let rest: Vec<String> = lines.collect();
    assert_eq!(rest[0], "3/3 done: name/leader: The leader");
    assert!(rest[2].contains("All done"), "{rest:?}");
    assert_eq!(child.wait().unwrap().code(), Some(0));
    home.run(&["status"]).exits_with(0).out_has(&["3 points in 1 lab,"]);
    assert!(home.path().join(".local/share/labkit/points.json").exists());
}

#[test]
fn thorough_watch_continues_after_a_reset_and_ends_with_ctrl_c() {
    let home = Home::new();
    let (before, _) = start(&home, LAB);
    let mut child = home.command(&["watch", "--json"]).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap);
    let first: Value = serde_json::from_str(&lines.next().unwrap()).unwrap();
    assert_eq!((&first["lab"], &first["currentTask"]), (&json!(LAB), &json!(0)));
    built_in(&before, "etcdctl put mine 1").unwrap();
    for missing in [&["answer", "leader"][..], &["answer", "leader="], &["answer", "leader", "..."]] {
        home.run(missing).exits_with(2).err_has(&["labkit answer leader VALUE"]);
    }
    home.run(&["answer", "leader=etcd3"]).exits_with(0);
    let asked = |line: &str| serde_json::from_str::<Value>(line).unwrap()["questions"].to_string();
    assert!(lines.any(|line| asked(&line).contains(r#""answer":"etcd3""#)));

    let after = home.json(&["reset"]);
    assert_eq!((&before["env"], &before["pid"]), (&after["env"], &after["pid"]));
    assert_eq!(built_in(&before, "etcdctl get mine").unwrap(), "", "the cluster is a fresh one");
    assert!(home.json(&["status"])["elapsedMs"].as_u64().unwrap() < 60_000);
    assert!(
        lines.any(|line| !asked(&line).contains(r#""answer":"etcd3""#)),
        "the watch has found the new lab"
    );
    assert_eq!(interrupt(&mut child), Some(1), "left before all was done");
    home.run(&["status"]).exits_with(0);
    let filtered = home.json(&["timeline", "--last", "--object", "key/mine"]);
    assert!(!filtered["timeline"].as_array().unwrap().is_empty(), "{filtered}");

    let mut child = home.command(&["watch"]).stdout(Stdio::piped()).spawn().unwrap();
    let mut out = BufReader::new(child.stdout.take().unwrap());
    out.read_line(&mut String::new()).unwrap();
    home.run(&["stop"]).exits_with(0);
    let mut rest = String::new();
    out.read_to_string(&mut rest).unwrap();
    assert!(rest.contains("The lab has ended") && child.wait().unwrap().code() == Some(1), "{rest}");
    home.run(&["watch"]).exits_with(2);
    home.run(&["reset"]).exits_with(2);
}

#[test]
fn time_is_paused_and_stepped_while_clients_are_served() {
    let home = Home::new();
    let (ready, _) = start(&home, "follow-one-pod");
    home.run(&["step"]).exits_with(2).err_has(&["labkit pause"]);
    home.run(&["step", "--lang", "ko"]).exits_with(2).err_has(&["시간이 흐르고 있습니다"]);
    home.run(&["step", "soon"]).exits_with(2);
    let paused = home.json(&["pause"]);
    assert_eq!(paused["paused"], true);
    assert_eq!(home.json(&["pause"])["elapsedMs"], paused["elapsedMs"]);
    built_in(&ready, "kubectl create deployment web --image=nginx").unwrap();
    wait_for("the deployment is stored", || {
        built_in(&ready, "kubectl get deployments").is_ok_and(|list| list.contains("web"))
    });
    home.json(&["check"]);
    assert_eq!(home.json(&["clock"])["elapsedMs"], paused["elapsedMs"], "nothing takes time");
    let stepped = |words: &[&str]| home.json(words)["elapsedMs"].as_u64().unwrap();
    let at = paused["elapsedMs"].as_u64().unwrap();
    // Timers have a resolution of one millisecond.
    let assert_is = |now: u64, after: u64| assert!(now - at >= after && now - at < after + 5, "{}", now - at);
    assert_is(stepped(&["step"]), 1_000);
    assert_is(stepped(&["step", "200ms"]), 1_200);
    assert_is(stepped(&["clock", "+10s"]), 11_200);
    let pods = built_in(&ready, "kubectl get pods").unwrap();
    assert!(pods.contains("Running"), "{pods}");
    home.run(&["status"]).exits_with(0).out_has(&["time is paused"]);
    assert_eq!(home.json(&["resume"])["paused"], false);
    wait_for("time runs", || stepped(&["clock"]) > at + 11_300);
    // A lab can be stopped while its time is paused.
    home.json(&["pause"]);
    home.run(&["stop"]).exits_with(0);
}

#[test]
fn thorough_the_timeline_can_be_filtered_and_shows_old_revisions() {
    let home = Home::new();
    home.run(&["timeline"]).exits_with(2).err_has(&["labkit shell"]);
    home.run(&["run", LAB, "--solution"]).exits_with(0);
    let whole = home.run(&["timeline"]).exits_with(0).out;
    assert!(whole.contains("⚡ kill etcd/etcd") && whole.contains("BecomeLeader"), "{whole}");
    let one = home.run(&["timeline", "--component", "etcd1"]).exits_with(0).out;
    assert!(one.lines().count() < whole.lines().count() && one.contains("etcd1"));
    home.run(&["timeline", "--component", "nobody"]).exits_with(0).out_has(&["No messages match"]);
    home.run(&["timeline", "--object", "pdo/web"]).exits_with(2).err_has(&["did you mean `pod`"]);
    home.run(&["timeline", "--object", "web"]).exits_with(2);
    let past = home.json(&["timeline", "--at", "5"]);
    assert_eq!((&past["revision"], past["count"].as_i64() > Some(0)), (&json!(5), true), "{past}");
    let first = home.json(&["timeline", "--object", "key/seq/1", "--at", "0"]);
    assert_eq!((&first["keys"][0]["value"], &first["keys"][0]["version"]), (&json!(1), &json!(1)), "{first}");
    home.run(&["timeline", "--at", "999999"]).exits_with(2).err_has(&["does not exist yet"]);
    assert!(home.json(&["timeline", "--limit", "5"])["timeline"].as_array().unwrap().len() == 5);
    #[cfg(feature = "book")]
    {
        let mermaid = home.run(&["timeline", "--format", "mermaid"]).exits_with(0).out;
        assert!(mermaid.starts_with("sequenceDiagram\n"), "{mermaid}");
        let html = home.run(&["timeline", "--format", "html", "--lang", "ko"]).exits_with(0).out;
        assert!(html.contains("<html lang=\"ko\">") && html.contains("BecomeLeader"));
        assert!(html.contains("<svg viewBox") && html.len() < 200_000);
        assert!(!html.contains("src="), "it needs no other file");
    }
    let (ready, _) = start(&home, "follow-one-pod");
    built_in(&ready, "kubectl run web --image=nginx").unwrap();
    wait_for("the pod runs", || {
        built_in(&ready, "kubectl get pods").is_ok_and(|list| list.contains("Running"))
    });
    home.run(&["timeline", "--object", "pod/web"]).exits_with(0).out_has(&["POST", "/pods/web/binding"]);
    let now = home.json(&["timeline", "--object", "pod/web", "--at", "0"]);
    let written: Vec<i64> = serde_json::from_value(now["writtenAt"].clone()).unwrap();
    assert!(written.len() > 2, "{now}");
    let at = |revision: i64| home.json(&["timeline", "--object", "pod/web", "--at", &revision.to_string()]);
    assert_eq!(at(written[0])["keys"][0]["value"]["spec"].get("nodeName"), None);
    assert!(now["keys"][0]["value"]["spec"]["nodeName"].is_string());
    let before = (written[0] - 1).to_string();
    home.run(&["timeline", "--object", "pod/web", "--at", &before])
        .exits_with(1)
        .out_has(&["there was no pod/web", "was written at"]);
    home.run(&["timeline", "--at", "2"]).exits_with(0).out_has(&["/registry/"]);
    home.run(&["timeline", "--at", "999999"]).exits_with(2).err_has(&["does not exist yet"]);

    // The timeline is also available after the lab has ended.
    home.run(&["stop"]).exits_with(0);
    let after = home.json(&["timeline", "--object", "pod/web", "--at", &written[0].to_string()]);
    assert_eq!(after["keys"][0]["value"]["spec"].get("nodeName"), None, "{after}");
    assert_eq!(after["writtenAt"], now["writtenAt"]);
}

#[test]
fn a_new_lab_passes_lint() {
    let home = Home::new();
    home.run(&["new", "lab", "my-lab"]).exits_with(0);
    // Only the thorough run has the time for mutants and the two-hour pause.
    let is_quick = !labkit_test_host::is_thorough();
    let linted = home.json(&["lint", "my-lab", if is_quick { "--quick" } else { "--seeds=3" }]);
    assert_eq!(linted[0]["edits"].as_u64().unwrap() > 3, !is_quick, "{linted}");
    for list in ["problems", "survivors", "findings"] {
        assert_eq!(linted[0][list], json!([]), "{linted}");
    }
    home.run(&["run", "./my-lab", "--solution"]).exits_with(0);
    home.run(&["new", "lab", "my-lab"]).exits_with(2).err_has(&["already exists"]);
    home.run(&["new", "lab", "My Lab"]).exits_with(2).err_has(&["my-lab"]);
    home.run(&["new", "lab", "other", "--dir", "labs/x", "--lang", "ko"])
        .exits_with(0)
        .out_has(&["labkit lint labs/x/other", "예제 실습"]);
    home.run(&["new"]).exits_with(2);
}

#[test]
fn a_snapshot_can_be_restored_in_a_running_and_in_a_new_lab() {
    let home = Home::new();
    tiny(&home);
    let ready = home.json(&["start", "./tiny"]);
    home.run(&["restore"]).exits_with(2).err_has(&["labkit snapshot"]);
    home.run(&["snapshot", "../x"]).exits_with(2).err_has(&["is not a valid snapshot name"]);
    built_in(&ready, "etcdctl put a b").unwrap();
    assert_eq!(home.json(&["check"])["points"], 2);
    home.json(&["clock", "+10m"]);
    home.json(&["fault", "kill", "etcd1"]);
    home.run(&["fault", "kill", "etcd1"]).err_has(&["is not running"]);
    assert!(!home.run(&["status"]).exits_with(0).out.contains("fault-2"));
    home.json(&["fault", "heal"]);
    home.run(&["snapshot", "here"]).exits_with(0).out_has(&["labkit restore here"]);
    home.json(&["fault", "kill", "etcd1"]);
    built_in(&ready, "etcdctl --command-timeout=200ms put a spoiled").unwrap_err();
    home.run(&["restore", "there"]).exits_with(2).err_has(&["available snapshots: here"]);
    home.run(&["restore", "--list", "--lang", "ko"]).exits_with(0).out_has(&["here: 시작 후 10m"]);
    let restored = home.json(&["restore", "here"]);
    assert_eq!(
        (&restored["env"], &restored["pid"], &restored["trouble"]),
        (&ready["env"], &ready["pid"], &serde_json::json!([]))
    );
    let same = |home: &Home| {
        let now = home.json(&["status"]);
        assert!(now["elapsedMs"].as_u64() >= Some(600_000), "{now}");
        assert_eq!(now["components"][0]["state"], "running");
        assert_eq!(now["faults"].as_array().unwrap().len(), 1, "{now}");
        assert_eq!(built_in(&ready, "etcdctl get a --print-value-only").unwrap(), "b\n");
        assert_eq!(home.json(&["check"])["points"], 2);
    };
    same(&home);
    // The submission contains all steps, from before and after the restore.
    home.run(&["submit", "--out", "mine"]).exits_with(0);
    let text = home.read("mine/submission.yaml");
    assert_eq!(text.matches("put -- a b").count(), 1, "{text}");
    home.run(&["reset"]).exits_with(0);
    assert!(
        home.json(&["status"])["elapsedMs"].as_u64().unwrap() < 60_000,
        "a reset begins at the beginning"
    );
    home.run(&["stop"]).exits_with(0);

    let again = home.json(&["start", "./tiny", "--snapshot", "here"]);
    assert_eq!(again["trouble"], serde_json::json!([]));
    assert!(home.json(&["status"])["elapsedMs"].as_u64() >= Some(600_000));
}

/// A lab that kills the etcd leader at a time that depends on the student.
const TIMED: &str = "\
cluster: {etcd: {members: 3}}
variants: {killAt: {duration: [2s, 6s]}}
tasks:
  - id: name
    lasts: 8s
    faults: [{id: crash, at: '${killAt}', kill: etcd/leader}]
    checks: [{id: leader, title: {en: The leader}, points: 1, answer: {id: leader, equals: etcd.leader.name}}]
";

#[test]
fn a_student_has_the_same_variants_in_the_lab_and_in_grading() {
    const LAB: &str = "./timed";
    let home = Home::new();
    home.write_lab("timed", TIMED);
    let words = ["timeline", "--format", "json"];
    let killed = |home: &Home, how: &[&str]| {
        home.run(how);
        let output = home.json(&words);
        output["faults"][0]["atMs"].as_u64().unwrap()
    };
    let kim = killed(&home, &["run", LAB, "--solution", "--student", "kim"]);
    let lee = killed(&home, &["run", LAB, "--solution", "--student", "lee"]);
    let own = killed(&home, &["run", LAB, "--solution"]);
    assert!(kim != lee && kim != own, "{kim} {lee} {own}");
    let live = |more: &[&str], expected: u64| {
        home.run(&[&["start", LAB], more].concat()).exits_with(0);
        home.json(&["clock", "+10s"]);
        let fault = home.json(&words)["faults"][0]["atMs"].as_u64().unwrap();
        let output = home.run(&["submit", "--out", "mine", "--force"]).exits_with(0).out;
        assert_eq!(output.contains("--student kim"), more.contains(&"kim"), "{output}");
        home.run(&["stop"]).exits_with(0);
        // The setup does not take the same time in each run.
        assert!(fault.abs_diff(expected) < 1000, "{fault} {expected}");
    };
    live(&[], own);
    live(&["--student", "kim"], kim);
    live(&["--student", "lee"], lee);
    // The ID is remembered until an empty one is given.
    live(&[], lee);
    live(&["--student", ""], own);
}

/// Runs tmux with its own server, whose socket is in the home folder.
pub fn tmux(home: &Home, words: &[&str]) -> String {
    let mut command = isolated("tmux");
    command.arg("-S").arg(home.path().join("tmux.sock")).args(words).env("HOME", home.path());
    command.envs([("LC_ALL", "C.UTF-8"), ("TERM", "screen-256color"), ("SHELL", "/bin/sh")]);
    let output = command.stdin(Stdio::null()).output().unwrap();
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn watch_fits_a_narrow_terminal_and_restores_it() {
    if !has("tmux") {
        return;
    }
    let home = Home::new();
    start(&home, LAB);
    let labkit = env!("CARGO_BIN_EXE_labkit");
    let line = format!("trap : INT; echo BEFORE; {labkit} watch --lang ko; echo LEFT $?; sleep 60");
    tmux(&home, &["new-session", "-d", "-x", "40", "-y", "24", &line]);
    let shown = || tmux(&home, &["capture-pane", "-p", "-t", "0"]);
    wait_for("the page is drawn", || shown().contains("q 나가기"));
    let page = shown();
    assert!(
        page.starts_with("쓰기 도중 리더 죽이기\n") && page.contains("/24 점"),
        "the top is there:\n{page}"
    );
    tmux(&home, &["resize-window", "-t", "0", "-x", "80", "-y", "40"]);
    wait_for("it is redrawn", || shown().lines().count() > 20 && shown().contains("q 나가기"));
    tmux(&home, &["send-keys", "-t", "0", "C-c"]);
    wait_for("it is left", || shown().contains("LEFT 1"));
    let after = shown();
    assert!(after.starts_with("BEFORE\n") && after.contains("labkit stop"), "{after}");
    tmux(&home, &["kill-server"]);
}

#[test]
fn watch_accepts_keys() {
    if !has("tmux") {
        return;
    }
    let home = Home::new();
    tiny(&home);
    home.json(&["start", "./tiny"]);
    let labkit = env!("CARGO_BIN_EXE_labkit");
    let line = format!("stty -a > before; {labkit} watch; echo LEFT $?; stty -a > after; sleep 60");
    tmux(
        &home,
        &["new-session", "-d", "-x", "80", "-y", "30", "-c", &home.path().display().to_string(), &line],
    );
    let shown = || tmux(&home, &["capture-pane", "-p", "-t", "0"]);
    wait_for("the page is drawn", || shown().contains("q quit"));
    let press = |key: &str, until: &str| {
        tmux(&home, &["send-keys", "-t", "0", key]);
        wait_for(&format!("{key}: {until}"), || shown().contains(until));
    };
    press("h", "There are no hints");
    press("q", "Task 1 Put it");
    press("t", "q back");
    press("q", "q quit");
    press("l", LAB);
    press("x", "Task 1 Put it");
    press("n", "0 of 2 points for this task");
    press("n", "labkit answer leader");
    // The same key with a Korean keyboard layout.
    press("ㅜ", "this is the last task");
    press("c", "q quit");
    press("q", "LEFT 1");
    wait_for("the terminal was looked at", || home.path().join("after").exists());
    let stty = |name: &str| home.read(name);
    wait_for("the terminal is as it was", || stty("after") == stty("before"));
    tmux(&home, &["kill-server"]);
}

/// Runs a whole session in a terminal: start, check, watch, hint, clock, reset.
#[test]
fn thorough_a_session_fits_80_and_40_columns_in_both_languages() {
    if !has("tmux") {
        return;
    }
    for (columns, language, done) in [(80, "en", "Restarted"), (40, "ko", "새로 시작했습니다")] {
        let home = Home::new();
        let labkit = env!("CARGO_BIN_EXE_labkit");
        let width = columns.to_string();
        let shell = ["new-session", "-d", "-x", &width, "-y", "200", "-e", "PS1=$ ", "sh"];
        tmux(&home, &shell);
        let shown = || tmux(&home, &["capture-pane", "-p", "-J", "-S", "-", "-t", "0"]);
        let type_in = |words: &str, until: &str| {
            tmux(&home, &["send-keys", "-t", "0", "-l", words]);
            tmux(&home, &["send-keys", "-t", "0", "Enter"]);
            wait_for(&format!("{words}: {until}"), || shown().contains(until));
        };
        type_in(&format!("labkit() {{ {labkit} \"$@\" --lang {language}; }}; clear"), "$");
        wait_for("an empty screen", || shown().trim() == "$");
        let number = std::cell::Cell::new(0);
        let run = |words: &str| {
            number.set(number.get() + 1);
            let mark = format!("END{}", number.get());
            type_in(&format!("labkit {words}; echo {mark}=$?"), &format!("{mark}="));
            wait_for(&mark, || shown().lines().any(|line| line.starts_with(&format!("{mark}="))));
            shown()
        };
        run(&format!("start {LAB}"));
        run("check");
        run("hint");
        run("fault kill etcd/leader");
        run("clock +15s");
        let checked = run("check");
        assert!(checked.contains('✓') && checked.contains("etcdctl"), "{checked}");
        tmux(&home, &["send-keys", "-t", "0", "-l", "labkit watch; echo LEFT"]);
        tmux(&home, &["send-keys", "-t", "0", "Enter"]);
        // The page is on the alternate screen, so the typed command is not visible.
        let is_drawn = |page: &str| page.contains("q ") && page.contains("h ") && !page.contains("echo LEFT");
        wait_for("the page is drawn", || is_drawn(&shown()));
        let watched = tmux(&home, &["capture-pane", "-p", "-t", "0"]);
        tmux(&home, &["send-keys", "-t", "0", "C-c"]);
        wait_for("it is left", || shown().lines().any(|line| line.starts_with("LEFT")));
        let whole = run("reset");
        assert!(whole.contains(done), "{whole}");
        for line in whole.lines().chain(watched.lines()) {
            // labkit does not wrap commands. Only the terminal may.
            let copied = ["$ ", "etcdctl ", "labkit ", "`"];
            let is_copied = copied.iter().any(|start| line.trim_start().starts_with(start))
                || line.starts_with("    ")
                || line.contains(".local/state");
            let width = labkit_screen::layout::columns(line);
            assert!(is_copied || width <= columns, "{width} columns: {line}");
        }
        tmux(&home, &["kill-server"]);
    }
}
