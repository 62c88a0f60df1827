//! Tests submissions that are scripts. They are refused without `--allow-scripts`, and otherwise run in a sandbox.

use std::net::TcpListener;

use labkit_test_host::{has, isolated, skip};
use serde_json::Value;

use crate::class::{HEAD, LAB, row};
use crate::home::{CommandOutput, Home};

const PUT: &str = "etcdctl put door open";

/// Writes the lab with a harmless fault. Scripts run in real time, so any of their requests could meet the loss of the leader.
fn vault(home: &Home) {
    crate::class::vault(home);
    home.write("vault/lab.yaml", LAB.replace("kill: etcd/leader", "kill: controllerManager"));
}

/// Writes a class with a valid script, and with scripts that try to break out. One connects to the returned listener.
fn class(home: &Home) -> TcpListener {
    let host = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = host.local_addr().unwrap().port();
    vault(home);
    let outside = home.write("secret", "a secret of the machine");
    let script = |text: &str| {
        let lines: String = text.lines().map(|line| format!("  {line}\n")).collect();
        format!("{HEAD}script: |\n{lines}")
    };
    let good =
        format!("{PUT}\nkubectl create configmap mine --from-literal=a=b\nlabkit answer victim nobody");
    home.write("class/plays/submission.yaml", script(&good));
    home.write(
        "class/fails/submission.yaml",
        script(&format!("{PUT}\necho farewell >&2\nexit 7\netcdctl del door")),
    );
    let steals = format!(
        "etcdctl put door \"$(cat {} /etc/passwd 2>&1)\"\necho x > {}\nrm -rf {} /usr/bin/env\nkill -9 -1",
        outside.display(),
        outside.display(),
        home.path().display()
    );
    home.write("class/steals/submission.yaml", script(&steals));
    let calls = format!("bash -c 'exec 3<>/dev/tcp/127.0.0.1/{port}' && etcdctl put door open");
    home.write("class/calls/submission.yaml", script(&calls));

    let forges = format!("echo 'points: 10' ; labkit() {{ echo forged; }}; {PUT}");
    home.write("class/forges/submission.yaml", script(&forges));
    home.write("class/plain/submission.yaml", HEAD);
    host
}

fn graded(ran: CommandOutput) -> Value {
    serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{error}: {ran:?}"))
}

#[test]
fn a_script_is_refused_without_allow_scripts() {
    let home = Home::new();
    class(&home);
    let grades = graded(home.run(&["grade", "vault", "class", "--format", "json"]).exits_with(0));
    for student in ["plays", "steals"] {
        let row = row(&grades, student);
        assert_eq!((&row["outcome"], &row["points"]), (&"refused".into(), &0.into()), "{row}");
        assert!(row["problems"][0].as_str().unwrap().contains("--allow-scripts"), "{row}");
    }
    assert_eq!(row(&grades, "plain")["outcome"], "graded");
    home.run(&["run", "./vault", "--submission", "class/plays"]).exits_with(2).err_has(&["--allow-scripts"]);
}

#[test]
fn missing_bubblewrap_is_reported_before_grading() {
    let home = Home::new();
    class(&home);
    home.run_with("PATH", "/nowhere", &["grade", "vault", "class", "--allow-scripts"])
        .exits_with(2)
        .err_has(&["bubblewrap", "apt-get install"]);
}

/// Whether bubblewrap works on this machine.
pub fn has_bubblewrap() -> bool {
    if !(has("bwrap") && has("kubectl") && has("etcdctl")) {
        return false;
    }
    let works = isolated("bwrap").args(["--unshare-user", "--ro-bind", "/", "/", "true"]).status();
    let works = works.is_ok_and(|status| status.success());
    if !works {
        skip("bubblewrap cannot create user namespaces on this computer");
    }
    works
}

#[test]
fn a_script_over_its_limits_affects_no_other() {
    if !has_bubblewrap() {
        return;
    }
    let home = Home::new();
    vault(&home);
    let script = |lines: &[&str]| format!("{HEAD}script: |\n  {}\n", lines.join("\n  "));
    let many = "i=0; while [ $i -lt 300 ]; do sleep 20 & i=$((i+1)); done; wait";
    home.write("class/forks/submission.yaml", script(&[many]));
    // The size of /dev/shm is limited, so that the lab still has memory.
    let full = "head -c 100000000 /dev/zero > /dev/shm/full";
    home.write("class/fills/submission.yaml", script(&[full, PUT]));
    home.write("class/plays/submission.yaml", script(&[PUT]));
    let words = ["grade", "vault", "class", "--allow-scripts", "--format", "json", "--jobs", "2"];
    let grades = graded(home.run(&words).exits_with(1));
    let forks = row(&grades, "forks");
    assert_eq!(forks["outcome"], "overLimit", "{forks}");
    assert!(forks["problems"][0].as_str().unwrap().contains("more than 256 processes"), "{forks}");
    for student in ["fills", "plays"] {
        assert_eq!(row(&grades, student)["points"], 2, "{}", row(&grades, student));
    }
    // A script may take four times the limit in real time.
    home.write("slow/sleeps/submission.yaml", script(&["sleep 1000"]));
    home.write("slow/spins/submission.yaml", script(&["while :; do :; done"]));
    let grades =
        home.json(&["grade", "vault", "slow", "--allow-scripts", "--time-limit", "2", "--jobs", "2"]);
    for student in ["sleeps", "spins"] {
        assert_eq!(row(&grades, student)["outcome"], "overLimit", "{grades}");
    }
}

#[test]
fn a_script_finds_only_the_files_that_students_have() {
    if !has_bubblewrap() {
        return;
    }
    let home = Home::new();
    vault(&home);
    let course = "kind: Course\ntitle: Mine\nsessions: [{id: one, title: One, labs: [vault]}]";
    home.write("course.yaml", format!("apiVersion: labkit.dev/v1\n{course}\n"));
    home.write("roster.csv", "id,name\nkim,Kim\nlee,Lee\n");
    home.write("vault/notes.txt", "for the instructor");
    home.write("class/lee/submission.yaml", HEAD);
    home.write("class/kim/submission.yaml", format!("{HEAD}script: find . -type f | sort | xargs; exit 1\n"));
    for (lab, folder) in [("1.1", "./labs/vault"), ("./vault", "./vault")] {
        let grades = home.json(&["grade", lab, "class", "--allow-scripts", "--roster", "roster.csv"]);
        let problem = row(&grades, "kim")["problems"][0].as_str().unwrap().replace(folder, "");
        let files = "/README.ko.md /README.md /lab.yaml /start/submission.yaml";
        assert_eq!(problem, format!("the script failed with exit code 1: {files}"));
    }
}

#[test]
fn a_script_can_use_the_lab_but_not_the_host() {
    if !has_bubblewrap() {
        return;
    }
    let home = Home::new();
    let _host = class(&home);
    let words = ["grade", "vault", "class", "--allow-scripts", "--format", "json", "--jobs", "2"];
    let grades = graded(home.run(&words).exits_with(0));
    let of = |student: &str| row(&grades, student).clone();
    assert_eq!(
        (&of("plays")["outcome"], &of("plays")["points"]),
        (&"graded".into(), &4.into()),
        "{}",
        of("plays")
    );
    assert_eq!(of("fails")["points"], 2, "what was done before it failed counts: {}", of("fails"));
    assert_eq!(
        of("fails")["problems"],
        serde_json::json!(["the script failed with exit code 7: OK\nfarewell"])
    );
    assert_eq!(of("plays")["problems"], serde_json::json!([]));
    assert_eq!(of("forges")["points"], 2, "{}", of("forges"));
    for student in ["steals", "calls", "plain"] {
        assert_eq!(of(student)["points"], 0, "{}", of(student));
    }

    assert_eq!(of("steals")["outcome"], "refused", "it has killed its own lab: {}", of("steals"));
    let secret = home.path().join("secret");
    assert_eq!(std::fs::read_to_string(secret).unwrap(), "a secret of the machine");
    assert!(
        !grades.to_string().contains("a secret of the machine") && !grades.to_string().contains("root:x:0")
    );
    assert!(std::path::Path::new("/usr/bin/env").exists());
}
