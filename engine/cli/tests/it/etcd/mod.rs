//! Tests `labkit etcd` with the standard etcdctl: SIGKILL at random times, and damaged files.

mod own_etcdctl;
mod writers;

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_test_host::{has, isolated, reserve_port};
use labkit_test_support::linearizability::{Call, Operation, Outcome, check};
use nix::sys::signal::Signal;
use parking_lot::Mutex;
use serde_json::Value;

use crate::home::{CommandOutput, Home, now, send_signal, wait_for};
use writers::Writers;

/// Returns the number of rounds of kills.
fn rounds() -> u64 {
    labkit_test_host::seeds(3, 6).clamp(3, 1000)
}

/// A cluster of member processes on loopback. Dropping it kills them.
struct Members {
    home: Home,
    flags: BTreeMap<String, Vec<String>>,
    endpoints: BTreeMap<String, String>,
    running: BTreeMap<String, Child>,
}

impl Members {
    /// `snapshots` is the number of log entries between two snapshots.
    fn new(count: usize, snapshots: u64) -> Members {
        let home = Home::new();
        let names: Vec<String> = (1..=count).map(|n| format!("etcd{n}")).collect();
        let ports: Vec<_> = (0..2 * count).map(|_| reserve_port()).collect();
        let url = |n: usize| format!("http://127.0.0.1:{}", ports[n]);
        let founders: Vec<String> =
            names.iter().enumerate().map(|(n, name)| format!("{name}={}", url(2 * n))).collect();
        let (mut flags, mut endpoints) = (BTreeMap::new(), BTreeMap::new());
        for (n, name) in names.iter().enumerate() {
            let (peer, client) = (url(2 * n), url(2 * n + 1));
            let own = [
                ("name", name.as_str()),
                ("data-dir", name),
                ("listen-peer-urls", &peer),
                ("initial-advertise-peer-urls", &peer),
                ("listen-client-urls", &client),
                ("advertise-client-urls", &client),
                ("initial-cluster", &founders.join(",")),
                ("heartbeat-interval", "50"),
                ("election-timeout", "500"),
                ("snapshot-count", &snapshots.to_string()),
            ];
            let own = own.iter().map(|(flag, value)| format!("--{flag}={value}"));
            flags.insert(name.clone(), std::iter::once("etcd".to_owned()).chain(own).collect());
            endpoints.insert(name.clone(), client);
        }
        Members { home, flags, endpoints, running: BTreeMap::new() }
    }

    fn command(&self, name: &str) -> Command {
        let words: Vec<&str> = self.flags[name].iter().map(String::as_str).collect();
        self.home.command(&words)
    }

    fn start(&mut self, name: &str) {
        let log = self.home.path().join(format!("{name}.log"));
        let log = std::fs::File::options().create(true).append(true).open(log).unwrap();
        let child = self.command(name).stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap();
        self.running.insert(name.to_owned(), child);
    }

    fn start_all(&mut self) {
        for name in self.names() {
            self.start(&name);
        }
        self.wait_healthy();
    }

    fn names(&self) -> Vec<String> {
        self.flags.keys().cloned().collect()
    }

    /// Sends SIGKILL. Fails if the member has already ended.
    fn kill(&mut self, name: &str) {
        let mut child = self.running.remove(name).unwrap();
        let ended = child.try_wait().unwrap();
        assert!(ended.is_none(), "{name} had ended by itself, {ended:?}:\n{}", self.log(name));
        child.kill().unwrap();
        child.wait().unwrap();
    }

    fn log(&self, name: &str) -> String {
        std::fs::read_to_string(self.home.path().join(format!("{name}.log"))).unwrap_or_default()
    }

    fn all_endpoints(&self) -> String {
        self.endpoints.values().cloned().collect::<Vec<_>>().join(",")
    }

    fn wait_healthy(&self) {
        let health = format!("endpoint health {GIVE_UP_SOON}");
        wait_for("every member is healthy", || etcdctl(&self.all_endpoints(), &health, "").is_ok());
    }

    /// Returns the newest segment of a member's log.
    fn newest_segment(&self, name: &str) -> std::path::PathBuf {
        let folder = self.home.path().join(name).join("member/wal");
        let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
        files.max().unwrap()
    }
}

impl Drop for Members {
    fn drop(&mut self) {
        for child in self.running.values_mut() {
            let _ = child.kill();
            let _ = child.wait();
        }
        if std::thread::panicking() {
            self.flags.keys().for_each(|name| eprintln!("log of {name}:\n{}", self.log(name)));
        }
    }
}

/// The flag for a request whose member may be down.
const GIVE_UP_SOON: &str = "--command-timeout=2s";

/// Runs etcdctl. Returns its stdout, or its stderr if it fails. The timeout is long, because the machine may be busy.
fn etcdctl(endpoints: &str, line: &str, input: &str) -> Result<String, String> {
    let mut command = isolated("etcdctl");
    command.env("ETCDCTL_API", "3").args(["--endpoints", endpoints, "--command-timeout=60s"]);
    command.args(line.split(' ')).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // Writing fails if etcdctl has ended before reading.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

fn json(endpoints: &str, line: &str, input: &str) -> Option<Value> {
    serde_json::from_str(&etcdctl(endpoints, &format!("{line} -w json"), input).ok()?).ok()
}

/// A random generator for the test's choices. The test is not deterministic anyway, because the processes run in real
/// time.
struct RandomNumbers(u64);

impl RandomNumbers {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

/// What all clients have observed.
#[derive(Default)]
struct Observations {
    calls: Vec<Call>,
    /// Start and end of a call, the revision in its response, and whether it was a write.
    revisions: Vec<(Duration, Duration, i64, bool)>,
    /// Keys that were written once and acknowledged.
    acknowledged: Vec<String>,
}

/// Runs random calls one after another until the test ends. The keys change with each round, to keep the histories
/// short.
fn make_random_calls(
    endpoints: &str,
    number: u64,
    started: Instant,
    round: &AtomicU64,
    stop: &AtomicBool,
    seen: &Mutex<Observations>,
) {
    let mut dice = RandomNumbers(number);
    let mut known: BTreeMap<String, Option<u64>> = BTreeMap::new();
    for turn in 1.. {
        if stop.load(Ordering::Relaxed) {
            return;
        }
        let key = format!("register/{}/{}", round.load(Ordering::Relaxed), dice.below(2));
        let value = number * 1_000_000 + turn;
        let before = known.get(&key).copied().flatten();
        let (operation, line, input) = match dice.below(8) {
            0 | 1 => (Some(Operation::Get), format!("get {key}"), String::new()),
            2 | 3 => (Some(Operation::Put(value)), format!("put {key} {value}"), String::new()),
            4 => (Some(Operation::Delete), format!("del {key}"), String::new()),
            5 => {
                let compare = match before {
                    Some(from) => format!("value(\"{key}\") = \"{from}\""),
                    None => format!("mod(\"{key}\") = \"0\""),
                };
                let swap = Operation::Swap { from: before, to: value };
                (Some(swap), "txn".to_owned(), format!("{compare}\n\nput {key} {value}\n\n\n"))
            }
            _ => (None, format!("put log/{number}/{turn} {value}"), String::new()),
        };
        let began = started.elapsed();
        let answer = json(endpoints, &format!("{line} {GIVE_UP_SOON}"), &input);
        let ended = started.elapsed();
        let mut seen = seen.lock();
        let outcome = answer.as_ref().map_or(Outcome::Unknown, |answer| outcome(operation.as_ref(), answer));
        if let Some(answer) = &answer {
            let writes = match (&operation, &outcome) {
                (Some(Operation::Get), _) | (_, Outcome::Swapped(false)) => false,
                (Some(Operation::Delete), _) => answer["deleted"].as_i64().unwrap_or(0) > 0,
                _ => true,
            };
            let revision = answer["header"]["revision"].as_i64().unwrap();
            seen.revisions.push((began, ended, revision, writes));
        }
        match (operation, outcome) {
            (None, Outcome::Unknown) => {}
            (None, _) => seen.acknowledged.push(format!("log/{number}/{turn}")),
            (Some(operation), outcome) => {
                let now_known = match (&operation, &outcome) {
                    (Operation::Put(value), Outcome::Done) => Some(Some(*value)),
                    (Operation::Swap { to, .. }, Outcome::Swapped(true)) => Some(Some(*to)),
                    (_, Outcome::Read(value)) => Some(*value),
                    _ => None,
                };
                if let Some(value) = now_known {
                    known.insert(key.clone(), value);
                }
                seen.calls.push(Call { key, began, ended, operation, outcome });
            }
        }
    }
}

fn outcome(operation: Option<&Operation>, answer: &Value) -> Outcome {
    match operation {
        Some(Operation::Get) => {
            let value = answer["kvs"][0]["value"].as_str();
            let number =
                |text: &str| String::from_utf8(STANDARD.decode(text).unwrap()).unwrap().parse().unwrap();
            Outcome::Read(value.map(number))
        }
        Some(Operation::Swap { .. }) => Outcome::Swapped(answer["succeeded"].as_bool().unwrap_or(false)),
        _ => Outcome::Done,
    }
}

fn check_observations(members: &Members, seen: &Observations) {
    let Observations { calls, revisions, acknowledged } = seen;
    assert!(!acknowledged.is_empty(), "the clients put keys that nobody overwrites");
    let kept = json(&members.all_endpoints(), "get log/ --prefix --keys-only", "").unwrap();
    let kept: Vec<String> =
        kept["kvs"].as_array().unwrap().iter().map(|kv| kv["key"].as_str().unwrap().to_owned()).collect();
    for key in acknowledged {
        assert!(kept.contains(&STANDARD.encode(key)), "{key} was acknowledged and is lost");
    }
    for (began, ended, revision, writes) in revisions {
        let before =
            revisions.iter().filter(|(_, ended, ..)| ended < began).map(|(_, _, revision, _)| *revision);
        let before = before.max().unwrap_or(0);
        assert!(
            *revision > before || (*revision == before && !writes),
            "revision {revision} of {began:?} to {ended:?} comes after {before}"
        );
    }
    if let Err(calls) = check(calls) {
        let line = |call: &Call| {
            format!("{:?} - {:?} {:?} -> {:?}\n", call.began, call.ended, call.operation, call.outcome)
        };
        let history: String = calls.iter().map(line).collect();
        panic!("no order explains what happened to {}:\n{history}", calls[0].key);
    }
}

/// Kills random members under load, and then checks all observations. `victims` returns how many members to kill in a
/// round.
fn kill_under_load(count: usize, victims: impl Fn(&mut RandomNumbers) -> usize) {
    if !has("etcdctl") {
        return;
    }
    let mut members = Members::new(count, 20);
    members.start_all();
    let (started, round, stop, seen) = (now(), AtomicU64::new(0), AtomicBool::new(false), Mutex::default());
    let mut dice = RandomNumbers(u64::from(std::process::id()));
    std::thread::scope(|scope| {
        // Stops the clients even if the test panics.
        struct StopOnDrop<'a>(&'a AtomicBool);
        impl Drop for StopOnDrop<'_> {
            fn drop(&mut self) {
                self.0.store(true, Ordering::Relaxed);
            }
        }
        let _stop = StopOnDrop(&stop);
        let endpoints: Vec<String> = members.endpoints.values().cloned().collect();
        for number in 1..=3 {
            // Two clients use a fixed member each. The third one uses any member.
            let endpoint = match number {
                3 => endpoints.join(","),
                _ => endpoints[(number - 1) % endpoints.len()].clone(),
            };
            let (round, stop, seen) = (&round, &stop, &seen);
            scope.spawn(move || make_random_calls(&endpoint, number as u64, started, round, stop, seen));
        }
        for _ in 0..rounds() {
            round.fetch_add(1, Ordering::Relaxed);
            std::thread::sleep(Duration::from_millis(dice.below(700)));
            let mut names = members.names();
            let mut killed = Vec::new();
            for _ in 0..victims(&mut dice) {
                let victim = names.remove(usize::try_from(dice.below(names.len() as u64)).unwrap());
                members.kill(&victim);
                killed.push(victim);
            }
            std::thread::sleep(Duration::from_millis(dice.below(400)));
            for victim in killed {
                members.start(&victim);
            }
            let through = seen.lock().revisions.len();
            wait_for("the clients get through again", || seen.lock().revisions.len() >= through + 4);
        }
    });
    members.wait_healthy();
    check_observations(&members, &seen.into_inner());
}

#[test]
fn invariant_kills_of_processes_lose_nothing() {
    kill_under_load(3, |dice| match dice.below(10) {
        0..7 => 1,
        7..9 => 2,
        _ => 3,
    });
}

#[test]
fn invariant_kills_of_a_lone_process_lose_nothing() {
    kill_under_load(1, |_| 1);
}

/// Kills members while they start, catch up and write snapshots. The load is so high that a restarted member soon needs
/// a snapshot from the leader.
#[test]
fn invariant_kills_while_members_catch_up_lose_nothing() {
    if !has("etcdctl") {
        return;
    }
    let mut members = Members::new(3, 50);
    members.start_all();
    let writers = Writers::begin(members.endpoints.values().cloned().collect());
    wait_for("the clients get through", || writers.count() > 100);
    let mut dice = RandomNumbers(u64::from(std::process::id()));
    let names = members.names();
    for round in 0..rounds() {
        // Kill the same member for ten rounds. The others make progress, and it never catches up.
        let victim = &names[usize::try_from(round / 10 % 3).unwrap()];
        if round % 10 == 0 {
            members.wait_healthy();
        }
        members.kill(victim);
        std::thread::sleep(Duration::from_millis(dice.below(60)));
        members.start(victim);
        std::thread::sleep(Duration::from_millis(dice.below(300)));
    }
    members.wait_healthy();
    writers.check(&members);
}

#[test]
fn three_processes_form_a_cluster() {
    if !has("etcdctl") {
        return;
    }
    let mut members = Members::new(3, 200);
    members.start_all();
    let all = members.all_endpoints();
    for (n, endpoint) in members.endpoints.values().enumerate() {
        assert_eq!(etcdctl(endpoint, &format!("put k {n}"), "").as_deref(), Ok("OK\n"));
        assert_eq!(etcdctl(&all, "get k --print-value-only", ""), Ok(format!("{n}\n")));
    }
    // A member publishes its client URLs once it is ready.
    wait_for("the list has every member and its addresses", || {
        let list = etcdctl(&all, "member list", "").unwrap();
        members.endpoints.iter().all(|(name, endpoint)| {
            list.contains(&format!("started, {name}, http://127.0.0.1:")) && list.contains(endpoint)
        })
    });
    let status = json(&all, "endpoint status", "").unwrap();
    let leaders: Vec<&Value> =
        status.as_array().unwrap().iter().map(|one| &one["Status"]["leader"]).collect();
    assert!(leaders.len() == 3 && leaders.iter().all(|leader| *leader == leaders[0]), "{status}");

    // SIGINT and SIGTERM stop a member gracefully. Its data must still be there.
    for signal in [Signal::SIGINT, Signal::SIGTERM] {
        let mut child = members.running.remove("etcd2").unwrap();
        send_signal(child.id(), signal);
        assert_eq!(child.wait().unwrap().code(), Some(0), "{}", members.log("etcd2"));
        members.start("etcd2");
        members.wait_healthy();
    }
    let log = members.log("etcd2");
    assert!(log.contains("etcd2 is member ") && log.contains("Ready: the leader is "), "{log}");
    for name in members.names() {
        members.kill(&name);
    }
    members.start_all();
    assert_eq!(etcdctl(&members.endpoints["etcd2"], "get k --print-value-only", ""), Ok("2\n".to_owned()));
}

#[test]
fn a_torn_record_is_truncated_and_a_corrupt_one_refused() {
    if !has("etcdctl") {
        return;
    }
    let mut members = Members::new(1, 200);
    members.start_all();
    let endpoint = members.endpoints["etcd1"].clone();
    for n in 0..20 {
        etcdctl(&endpoint, &format!("put k {n}"), "").unwrap();
    }
    members.kill("etcd1");
    let newest_segment = members.newest_segment("etcd1");
    // A half-written record: its header without a body.
    let whole = std::fs::read(&newest_segment).unwrap();
    std::fs::write(&newest_segment, [&whole[..], &[7; 5]].concat()).unwrap();
    members.start_all();
    assert_eq!(etcdctl(&endpoint, "get k --print-value-only", "").as_deref(), Ok("19\n"));
    let log = members.log("etcd1");
    assert!(log.contains(&format!("at byte {}: 5 bytes were removed", whole.len())), "{log}");
    members.kill("etcd1");

    let mut flipped = std::fs::read(&newest_segment).unwrap();
    let middle = flipped.len() / 2;
    flipped[middle] ^= 0x10;
    std::fs::write(&newest_segment, flipped).unwrap();
    let ran = CommandOutput::of(members.command("etcd1").output().unwrap()).exits_with(1);
    let name = format!("member/wal/{}", newest_segment.file_name().unwrap().display());
    ran.err_has(&[&name, "corrupt at byte", "next:", "member remove"]);
}

/// RLIMIT_FSIZE has the same effect on the log as a full disk: a record is written partly, or not at all.
#[test]
fn a_full_disk_ends_the_member_until_there_is_room() {
    if !has("etcdctl") {
        return;
    }
    let mut members = Members::new(1, 200);
    let limited = {
        let member = members.command("etcd1");
        let mut limited = isolated("sh");
        limited.args(["-c", "trap '' XFSZ; ulimit -f 100; exec \"$0\" \"$@\""]);
        limited.arg(member.get_program()).args(member.get_args());
        limited.envs(member.get_envs().filter_map(|(name, value)| Some((name, value?))));
        limited.current_dir(members.home.path()).stdin(Stdio::null()).stderr(Stdio::piped());
        limited.stdout(Stdio::null()).spawn().unwrap()
    };
    members.wait_healthy();
    let endpoint = members.endpoints["etcd1"].clone();
    let value = "x".repeat(3000);
    // The request that meets the full disk may get no answer.
    let put = |n: &usize| etcdctl(&endpoint, &format!("put k/{n} {value} --command-timeout=15s"), "");
    let refused = (0..).find(|n| put(n).is_err()).unwrap();
    let ran = CommandOutput::of(limited.wait_with_output().unwrap()).exits_with(1);
    ran.err_has(&["cannot continue", "write member/wal/", "File too large"]);

    members.start_all();
    let keys = etcdctl(&endpoint, "get k/ --prefix --keys-only", "").unwrap();
    let found = keys.lines().filter(|line| line.starts_with("k/")).count();
    assert!(
        refused > 5 && (refused..=refused + 1).contains(&found),
        "{refused} were acknowledged, {found} found"
    );
}

#[test]
fn flags_and_variables_work_like_in_etcd() {
    let home = Home::new();
    for (name, value, flag, says) in [
        ("ETCD_ELECTION_TIMEOUT", "100", "-name=a", "should be at least as 5 times"),
        ("ETCD_NAME", "b", "-name=a", "ETCD_NAME conflicts with --name"),
        (
            "ETCD_LOG_LEVEL",
            "debug",
            "-election-timeout=100",
            "unrecognized environment variable ETCD_LOG_LEVEL",
        ),
    ] {
        home.run_with(name, value, &["etcd", flag]).exits_with(2).err_has(&[says]);
    }
}

#[test]
fn wrong_flags_are_refused() {
    let home = Home::new();
    for (words, says) in [
        (&["--election-timeout=100"][..], "should be at least as 5 times as --heartbeat-interval[100ms]"),
        (&["--election-timeout=60000"], "is too long, and should be set less than 50000ms"),
        (&["--listen-peer-urls=127.0.0.1:2380"], "URL scheme must be http or https"),
        (&["--listen-client-urls=http://127.0.0.1:0"], "--advertise-client-urls is required when"),
        (&["--initial-cluster=etcd1"], "is not NAME=URL"),
        (&["--cert-file=a.crt"], "--key-file"),
        (&["--client-cert-auth=maybe"], "--client-cert-auth: \"maybe\" is not a valid boolean"),
        (&["--snapshot-count=0"], "--snapshot-count"),
        (
            &[
                "--name=a",
                "--initial-cluster=b=http://127.0.0.1:1",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--listen-client-urls=http://127.0.0.1:0",
                "--advertise-client-urls=http://127.0.0.1:1",
            ],
            "couldn't find local name \"a\"",
        ),
    ] {
        home.run(&[&["etcd"], words].concat()).exits_with(2).err_has(&[says]);
    }
}
