//! Tests that a lab continues after its process has ended: after a crash, a shutdown, or `labkit stop`.

use std::fs;
use std::net::TcpListener;

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use crate::home::{CommandOutput, Home, is_alive, send_signal, wait_for};
use crate::live::{built_in, start};
use crate::running_lab::tiny;

const COPIES: [&str; 2] = ["work.jsonl", "work-copy.jsonl"];

pub fn end_process(pid: &Value, signal: Signal) {
    let pid = pid.as_u64().unwrap();
    send_signal(pid, signal);
    wait_for("the process is gone", || !is_alive(pid));
}

/// Joins wrapped lines.
fn join_lines(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn saved_file(home: &Home, name: &str) -> std::path::PathBuf {
    home.path().join(".local/share/labkit/journals/tiny").join(name)
}

/// Starts a small lab, completes the first task, answers the question and kills a member.
fn play_first_task(home: &Home) -> Value {
    tiny(home);
    let ready = home.json(&["start", "./tiny"]);
    built_in(&ready, "etcdctl put a b").unwrap();
    assert_eq!(home.json(&["check"])["points"], 2);
    home.json(&["fault", "kill", "etcd1"]);
    home.json(&["fault", "heal"]);
    home.json(&["answer", "leader", "nobody"]);
    ready
}

#[track_caller]
fn check_state_is_kept(home: &Home, ready: &Value) {
    home.run(&["submit", "--out", "mine", "--force"]).exits_with(0);
    let submitted = home.read("mine/submission.yaml");
    assert!(submitted.contains("leader: nobody"), "{submitted}");
    assert_eq!(home.json(&["fault"])["faults"].as_array().unwrap().len(), 1);
    assert_eq!(built_in(ready, "etcdctl get a --print-value-only").unwrap(), "b\n");
    assert_eq!(home.json(&["check"])["points"], 2);
}

#[test]
fn a_lab_continues_after_a_crash() {
    let home = Home::new();
    let ready = play_first_task(&home);
    end_process(&ready["pid"], Signal::SIGKILL);
    home.run(&["status"])
        .exits_with(2)
        .err_has(&["tiny was interrupted a moment ago", "to continue, run labkit shell"]);
    assert!(!home.state().join("tiny/control.sock").exists(), "the files of the crashed lab are deleted");

    let word = home.path().canonicalize().unwrap().join("tiny").display().to_string();
    home.run(&[]).exits_with(0).out_has(&[&format!("Next: labkit shell {word}")]);
    home.run(&["start", &word, "--lang", "ko"])
        .exits_with(0)
        .out_has(&["갑자기 중단되었습니다", "labkit reset"]);
    check_state_is_kept(&home, &ready);
    // A shutdown of the machine sends SIGTERM. The lab must continue after that, too.
    end_process(&home.json(&["status"])["pid"], Signal::SIGTERM);
    let resumed = home.json(&["start", "./tiny"])["resumed"].clone();
    assert_eq!((&resumed["answers"], &resumed["task"]), (&json!(1), &json!(2)));
    check_state_is_kept(&home, &ready);
}

#[test]
fn a_stopped_lab_restarts_and_can_be_continued() {
    let home = Home::new();
    let ready = play_first_task(&home);
    home.run(&["stop"]).exits_with(0).out_has(&["Your work is saved", "labkit shell"]);
    home.run(&["start", "./tiny"]).exits_with(0).out_has(&["Task 1 of 2", "labkit restore previous"]);
    assert_eq!(home.json(&["fault"])["faults"], json!([]));
    home.run(&["restore", "previous"]).exits_with(0);
    check_state_is_kept(&home, &ready);
    home.run(&["reset"]).exits_with(0);
    assert_eq!(home.json(&["fault"])["faults"], json!([]));
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "./tiny", "--continue"]).exits_with(0);
    check_state_is_kept(&home, &ready);
    // `--fresh` begins from the start, but keeps the earlier work.
    end_process(&home.json(&["status"])["pid"], Signal::SIGKILL);
    assert_eq!(home.json(&["start", "./tiny", "--fresh"]).get("resumed"), None);
    home.run(&["restore", "--list"]).exits_with(0).out_has(&["previous-2"]);
    home.run(&["restore"]).exits_with(2);
    home.run(&["restore", "previous"]).exits_with(0);
    check_state_is_kept(&home, &ready);
    home.run(&["start", "kill-the-leader", "--continue"]).exits_with(2);
}

#[test]
fn a_changed_lab_continues_unless_a_task_is_gone() {
    let home = Home::new();
    let ready = play_first_task(&home);
    end_process(&ready["pid"], Signal::SIGKILL);
    let lab = home.read("tiny/lab.yaml");
    home.write("tiny/lab.yaml", lab.replace("The key is there", "The key has its value"));
    let ready = home.json(&["start", "./tiny"]);
    assert_eq!(ready["resumed"]["answers"], 1, "a better title costs nothing");
    check_state_is_kept(&home, &ready);
    end_process(&ready["pid"], Signal::SIGKILL);
    home.write("tiny/lab.yaml", lab.replace("points: 1", "points: 3"));
    let ready = home.json(&["start", "./tiny"]);
    home.run(&["status"]).err_has(&["All of it is kept"]);
    check_state_is_kept(&home, &ready);
    end_process(&ready["pid"], Signal::SIGKILL);
    home.write("tiny/lab.yaml", lab.replace("id: put", "id: other"));
    let pages = ["tiny/README.md", "tiny/README.ko.md"].map(|page| (page, home.read(page)));
    pages.iter().for_each(|(page, text)| drop(home.write(page, text.replace("task put", "task other"))));
    home.run(&["start", "./tiny"]).exits_with(0).out_has(&["removed or reordered", "labkit history"]);
    home.run(&["restore", "previous"]).exits_with(2).err_has(&["removed or reordered"]);
    // Later work on the other version does not hide the earlier work.
    home.json(&["fault", "kill", "etcd1"]);
    home.run(&["stop"]).exits_with(0);
    home.write("tiny/lab.yaml", &lab);
    pages.iter().for_each(|(page, text)| drop(home.write(page, text)));
    home.run(&["start", "./tiny", "--continue"]).exits_with(0);
    check_state_is_kept(&home, &ready);
}

#[test]
fn work_that_is_damaged_in_both_copies_is_kept_and_reported() {
    let home = Home::new();
    let ready = play_first_task(&home);
    end_process(&ready["pid"], Signal::SIGKILL);
    for name in COPIES {
        fs::write(saved_file(&home, name), "{\"about\":").unwrap();
    }
    home.run(&["start", "./tiny"]).exits_with(0).err_has(&["both copies", "damaged"]);
    assert_eq!(fs::read_to_string(saved_file(&home, "work.jsonl.damaged")).unwrap(), "{\"about\":");
}

#[test]
fn a_cut_file_loses_nothing() {
    let home = Home::new();
    let ready = play_first_task(&home);
    for name in COPIES {
        end_process(&home.json(&["status"])["pid"], Signal::SIGKILL);
        let content = fs::read(saved_file(&home, name)).unwrap();
        fs::write(saved_file(&home, name), &content[..content.len() / 3]).unwrap();
        home.run(&["start", "./tiny"])
            .exits_with(0)
            .out_has(&["where you left off"])
            .err_has(&[name, "no saved work is lost"]);
        check_state_is_kept(&home, &ready);
    }
}

#[test]
fn an_interrupted_lab_without_steps_restarts() {
    let home = Home::new();
    tiny(&home);
    end_process(&home.json(&["start", "./tiny"])["pid"], Signal::SIGKILL);
    home.run(&["check"]).exits_with(2).err_has(&["tiny was interrupted"]);
    home.run(&["start", "./tiny"]).exits_with(0).out_has(&["There was no progress to save", "Put it."]);
}

#[test]
fn an_idle_lab_is_reported() {
    let home = Home::new();
    let ready = play_first_task(&home);
    end_process(&ready["pid"], Signal::SIGTERM);
    for name in COPIES {
        let kept = fs::read_to_string(saved_file(&home, name)).unwrap();
        assert!(kept.contains("\"end\":\"signal\""));
        fs::write(saved_file(&home, name), kept.replace("\"end\":\"signal\"", "\"end\":\"idle\"")).unwrap();
    }
    for words in [&["status"] as &[&str], &[], &["start", "./tiny"]] {
        let CommandOutput { out, err, .. } = home.run(words);
        assert!((out.clone() + &err).contains("after 12 hours of inactivity"), "{words:?}: {out}{err}");
    }
}

#[test]
fn a_write_error_is_reported_and_the_lab_continues() {
    let home = Home::new();
    tiny(&home);
    home.json(&["start", "./tiny"]);
    home.json(&["next"]);
    let folder = saved_file(&home, "");
    let in_the_way = folder.parent().unwrap().join("tiny");
    // Retried because the lab may be saving at the same time.
    wait_for("a file is in the way", || {
        drop(fs::remove_dir_all(&folder));
        fs::write(&in_the_way, "").is_ok()
    });
    home.run(&["answer", "leader", "nobody"]).exits_with(0).err_has(&["is not being saved"]);
    fs::remove_file(in_the_way).unwrap();
    let answered = home.run(&["answer", "leader", "somebody"]).exits_with(0);
    assert_eq!(answered.err, "", "it is saved again");
    home.run(&["stop"]).exits_with(0);
}

#[test]
fn a_restarted_lab_keeps_its_ports() {
    let home = Home::new();
    tiny(&home);
    let before = home.json(&["start", "./tiny"]);
    home.run(&["stop"]).exits_with(0);
    let after = home.json(&["start", "./tiny"]);
    assert_eq!(before["env"], after["env"]);
    built_in(&before, "etcdctl put mine 1").unwrap();
    let env = after["env"].as_array().unwrap();
    let endpoint = env.iter().find(|pair| pair[0] == "ETCDCTL_ENDPOINTS").unwrap()[1].as_str().unwrap();
    let address = endpoint.strip_prefix("https://").unwrap().to_owned();
    home.run(&["stop"]).exits_with(0);
    // Another process uses the port.
    let _taken = TcpListener::bind(&address).unwrap();
    assert_ne!(home.json(&["start", "./tiny"])["env"], after["env"]);
}

#[test]
fn a_terminal_uses_only_its_own_lab() {
    let home = Home::new();
    tiny(&home);
    start(&home, "./tiny");
    let (_, other) = start(&home, "kill-the-leader");
    home.run(&["check"]).exits_with(2).err_has(&["several labs are running", "--lab"]);
    let here = |words: &[&str]| home.run_with("LABKIT_LAB", "tiny", words);
    assert!(here(&["check"]).exits_with(1).out.starts_with("tiny: Tiny\n"));
    here(&["stop"]).exits_with(0).out_has(&["Stopped: tiny"]);
    for words in [["stop"], ["check"], ["status"]] {
        here(&words).exits_with(2).err_has(&["belongs to the lab tiny", "--lab kill-the-leader"]);
    }
    assert!(is_alive(other));
    assert!(here(&["check", "--lab", "kill-the-leader"]).exits_with(1).out.starts_with("kill-the-leader: "));
    // A terminal without `LABKIT_LAB` uses the only running lab.
    home.run(&["stop"]).exits_with(0);
}

#[test]
fn a_snapshot_of_the_first_release_can_be_restored() {
    let home = Home::new();
    tiny(&home);
    // The snapshot belongs to the lab as that release had it.
    let lab = home.read("tiny/lab.yaml").replace("labkit.dev/v1", "labkit.dev/v1alpha1");
    home.write("tiny/lab.yaml", lab.replace("tasks:", "submission: {allow: [etcdctl]}\ntasks:"));
    let released = include_bytes!("../samples/snapshot-released.json");
    home.write(".local/share/labkit/snapshots/tiny/sample.json", released);
    let ready = home.json(&["start", "./tiny", "--snapshot", "sample"]);
    assert_eq!((&ready["trouble"], ready.get("resumed")), (&serde_json::json!([]), None), "{ready}");
    // The snapshot ends with a restart of etcd. Its answer earns the third point once the member is the leader again.
    home.run(&["clock", "+10s"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 3);
    assert_eq!(home.json(&["fault"])["faults"].as_array().unwrap().len(), 1);
}

#[test]
fn points_survive_changes_of_the_course() {
    let home = Home::new();
    tiny(&home);
    fs::create_dir(home.path().join("labs")).unwrap();
    fs::rename(home.path().join("tiny"), home.path().join("labs/tiny")).unwrap();
    let course = |title: &str, labs: &str| {
        let head = "apiVersion: labkit.dev/v1\nkind: Course\n";
        let sessions = format!("sessions:\n  - {{id: one, title: {{en: One, ko: 하나}}, labs: [{labs}]}}\n");
        home.write("labs/course.yaml", format!("{head}title: {{en: {title}, ko: {title}}}\n{sessions}"));
    };
    let points = || {
        let labs = home.json(&[])["labs"].as_array().unwrap().clone();
        labs.into_iter().find(|lab| lab["name"] == "tiny").unwrap()["points"].clone()
    };
    course("Small things", "tiny");
    home.run(&["run", "tiny", "--submission", "labs/tiny/solution"]).exits_with(0);
    assert_eq!(points(), 3);
    course("Small things and more", "tiny");
    assert_eq!(points(), 3);
    home.run(&["new", "lab", "another", "--dir", "labs"]).exits_with(0);
    course("Small things and more", "another, tiny");
    let lab = home.read("labs/tiny/lab.yaml");
    home.write("labs/tiny/lab.yaml", lab.replace("points: 2", "points: 5"));
    home.run(&["run", "tiny", "--submission", "labs/tiny/start"]).exits_with(1);
    assert_eq!(points(), 3);
}

#[test]
fn one_task_can_be_reset_and_the_reset_undone() {
    let home = Home::new();
    tiny(&home);
    home.json(&["start", "./tiny"]);
    home.json(&["next"]);
    home.json(&["answer", "leader", "etcd1"]);
    home.run(&["reset", "--task", "put"]).exits_with(0).out_has(&["start of task 1", "repeats your work"]);
    assert_eq!(home.json(&["check"])["points"], 0);
    assert_eq!(home.json(&["next"])["points"], 1);
    assert_eq!(home.json(&["reset", "--task"])["task"], 2);
    assert_eq!(home.json(&["check"])["points"], 0);
    home.json(&["restore", "previous"]);
    assert_eq!(home.json(&["check"])["points"], 1);
}

#[test]
fn a_suspended_lab_is_named_and_restored() {
    let home = Home::new();
    let ready = play_first_task(&home);
    let pid = ready["pid"].as_u64().unwrap();
    send_signal(pid, Signal::SIGSTOP);
    wait_for("it is reported", || {
        join_lines(&home.run(&["status"]).err).contains(&format!("kill -CONT {pid}"))
    });
    // The lab ignores a shorter suspension.
    std::thread::sleep(std::time::Duration::from_millis(2100));
    send_signal(pid, Signal::SIGCONT);
    home.run(&["status"]).exits_with(0).err_has(&["was suspended for"]);
    check_state_is_kept(&home, &ready);
    send_signal(pid, Signal::SIGSTOP);
    home.run(&["stop"]).exits_with(0).out_has(&["Your work is saved"]);
}

#[cfg(target_os = "linux")]
#[test]
fn a_lab_does_not_end_if_a_full_disk_would_lose_work() {
    let home = Home::new();
    tiny(&home);
    home.json(&["start", "./tiny"]);
    home.json(&["next"]);
    let copy = saved_file(&home, "work-copy.jsonl");
    let link = saved_file(&home, "link");
    std::os::unix::fs::symlink("/dev/full", &link).unwrap();
    let lock = fs::File::create(saved_file(&home, "work.lock")).unwrap();
    lock.lock().unwrap();
    fs::rename(link, &copy).unwrap();
    lock.unlock().unwrap();
    home.run(&["answer", "leader", "nobody"]).exits_with(0).err_has(&["No space left"]);
    for command in ["stop", "reset", "undo"] {
        home.run(&[command]).exits_with(2).err_has(&["the disk is full"]);
    }
    fs::remove_file(copy).unwrap();
    home.run(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["start", "./tiny", "--continue"])["resumed"]["answers"], 1);
}

#[test]
fn a_lab_continues_for_its_student_and_expects_refused_requests_to_fail_again() {
    let home = Home::new();
    home.run(&["start", "who-are-you", "--student", "kim"]).exits_with(0);
    home.run(&["node", "workstation", "--", "kubectl run web --image nginx -n vault --as jane"])
        .exits_with(1);
    home.run(&["stop"]).exits_with(0);
    let continued = home.run(&["start", "who-are-you", "--continue"]).exits_with(0);
    let output = join_lines(&(continued.out + &continued.err));
    assert!(output.contains("Student ID: kim") && !output.contains("forbidden"), "{output}");
}
