//! Compares the recorded output of etcdctl with a real etcd to the output with labkit's gRPC API. The same commands
//! also run with a real etcd, which verifies the recording. Ids, times, addresses, sizes and log lines are masked.

use std::collections::BTreeMap;
use std::process::Child;
use std::sync::LazyLock;

use labkit_etcd::grpc;
use labkit_etcd::process::tls::TlsFiles;
use labkit_etcd::process::{Listeners, MemberConfig, Process};
use labkit_test_host::{has, isolated, reserve_port};
use regex::{Captures, Regex};
use tempfile::TempDir;
use tokio::net::TcpListener;

use super::*;

const COMMANDS: &str = include_str!("recorded/etcdctl-3.4.23.txt");
const QUORUM: &str = include_str!("recorded/etcd-quorum-3.4.23.txt");

/// Quota that fits as many large values as the recorded etcd accepted. There, bbolt copies pages, so its file had grown
/// to 16 MiB by then.
const QUOTA_BYTES: i64 = 12_500_000;
const QUOTA_BYTES_OF_REAL: &str = "16777216";

static ID: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"\b[0-9a-f]{12,16}\b").unwrap());

struct Step {
    line: usize,
    command: String,
    output: String,
    code: i32,
}

/// Parses the commands of a table and their output. Notes between the commands are skipped.
fn steps(table: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut open: Option<Step> = None;
    for (number, line) in table.lines().enumerate() {
        if let Some(command) = line.strip_prefix("$ ").filter(|_| open.is_none()) {
            let (command, output) = (command.to_owned(), String::new());
            open = Some(Step { line: number + 1, command, output, code: 0 });
            continue;
        }
        let Some(step) = &mut open else { continue };
        let ended = line.strip_suffix(']').and_then(|line| line.rsplit_once("[rc="));
        let (text, code) = ended.map_or((line, None), |(text, code)| (text, code.parse().ok()));
        step.output.push_str(text);
        step.output.push('\n');
        if let Some(code) = code {
            step.code = code;
            steps.extend(open.take());
        }
    }
    assert!(open.is_none(), "the table ends within a command");
    steps
}

/// The store under test.
enum Driver {
    Ours(Etcd),
    /// Members as `labkit etcd` runs them, with sockets between them and logs in directories.
    Processes(World),
    Real(Vec<Child>),
}

pub(super) struct TestCluster {
    driver: Driver,
    /// Names and client URLs of the members.
    pub(super) members: Vec<(String, String)>,
    directory: TempDir,
    /// Ids in the table, and the corresponding ids of this run.
    ids: BTreeMap<String, String>,
    /// Names and addresses in the table, and the corresponding ones of this run.
    words: Vec<(String, String)>,
    differences: Vec<String>,
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        if let Driver::Real(children) = &mut self.driver {
            for child in children {
                // The process may have ended by itself.
                let _ = child.kill();
                let _ = child.wait();
            }
        }
    }
}

impl TestCluster {
    fn new(driver: Driver, members: Vec<(String, String)>, directory: TempDir) -> TestCluster {
        TestCluster {
            driver,
            members,
            directory,
            ids: BTreeMap::new(),
            words: Vec::new(),
            differences: Vec::new(),
        }
    }

    async fn ours(world: &World, members: u8) -> TestCluster {
        let config = EtcdConfig { members, quota_backend_bytes: QUOTA_BYTES, ..EtcdConfig::default() };
        let etcd = Etcd::boot(world, config).await;
        let mut served = Vec::new();
        for member in etcd.members() {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let url = format!("http://{}", listener.local_addr().unwrap());
            etcd.set_client_urls(&member.name, vec![url.clone()]).unwrap();
            grpc::serve(&etcd, &member.name, listener, None).unwrap();
            served.push((member.name, url));
        }
        TestCluster::new(Driver::Ours(etcd), served, tempfile::tempdir().unwrap())
    }

    async fn processes(world: &World, names: &[&str]) -> TestCluster {
        let directory = tempfile::tempdir().unwrap();
        let (mut sockets, mut initial_cluster) = (Vec::new(), BTreeMap::new());
        let url = |listener: &TcpListener| format!("http://{}", listener.local_addr().unwrap());
        for name in names {
            let peer = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let client = TcpListener::bind("127.0.0.1:0").await.unwrap();
            initial_cluster.insert((*name).to_owned(), vec![url(&peer)]);
            sockets.push((peer, client));
        }
        let mut members = Vec::new();
        for (name, (peer, client)) in names.iter().zip(sockets) {
            members.push(((*name).to_owned(), url(&client)));
            let config = MemberConfig {
                name: (*name).to_owned(),
                data_dir: directory.path().join(name),
                advertise_client_urls: vec![url(&client)],
                initial_advertise_peer_urls: vec![url(&peer)],
                initial_cluster: initial_cluster.clone(),
                initial_cluster_token: "etcd-cluster".to_owned(),
                joins: false,
                etcd: EtcdConfig { quota_backend_bytes: QUOTA_BYTES, ..EtcdConfig::default() },
                peer_tls: TlsFiles::default(),
            };
            let (peers, clients) = (vec![(peer, false)], vec![(client, false)]);
            let listeners = Listeners { peers, clients, client_tls: TlsFiles::default() };
            let mut process = Process::start(world, config, listeners).await.unwrap();
            let (world, name) = (world.clone(), (*name).to_owned());
            labkit_sim::spawn(async move {
                process.stopped().await;
                world.find(&name).unwrap().kill().await;
            });
        }
        let bench = TestCluster::new(Driver::Processes(world.clone()), members, directory);
        while bench.run("etcdctl endpoint health").await.1 != 0 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        bench
    }

    async fn real(names: &[&str]) -> TestCluster {
        let directory = tempfile::tempdir().unwrap();
        let mut ports = Vec::new();
        for _ in names {
            ports.push((reserve_port(), reserve_port()));
        }
        let url = |port: u16| format!("http://127.0.0.1:{port}");
        let cluster: Vec<String> =
            names.iter().zip(&ports).map(|(name, (_, peer))| format!("{name}={}", url(*peer))).collect();
        let mut children = Vec::new();
        let mut members = Vec::new();
        for (number, (name, (client, peer))) in names.iter().zip(&ports).enumerate() {
            let data = directory.path().join(format!("d{}", number + 1));
            std::fs::create_dir_all(&data).unwrap();
            let log = std::fs::File::create(directory.path().join(format!("log{number}"))).unwrap();
            let mut etcd = isolated("etcd");
            etcd.args(["--name", name, "--data-dir"]).arg(&data).args(["--enable-v2", "--logger=zap"]);
            etcd.args(["--quota-backend-bytes", QUOTA_BYTES_OF_REAL]);
            etcd.args(["--listen-client-urls", &url(*client), "--advertise-client-urls", &url(*client)]);
            etcd.args(["--listen-peer-urls", &url(*peer), "--initial-advertise-peer-urls", &url(*peer)]);
            etcd.args(["--initial-cluster", &cluster.join(",")]);
            children.push(etcd.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap());
            members.push(((*name).to_owned(), url(*client)));
        }
        let bench = TestCluster::new(Driver::Real(children), members, directory);
        while bench.run("etcdctl endpoint health").await.1 != 0 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        bench
    }

    fn url_of(&self, name: &str) -> &str {
        &self.members.iter().find(|(member, _)| member == name).unwrap().1
    }

    /// Runs a command with all members as endpoints. Returns its combined output and exit code.
    async fn run(&self, command: &str) -> (String, i32) {
        let endpoints: Vec<&str> = self.members.iter().map(|(_, url)| url.as_str()).collect();
        let mut process = isolated("bash");
        process.arg("-c").arg(format!("exec 2>&1; {command}")).current_dir(self.directory.path());
        process.env("ETCDCTL_API", "3");
        if !command.contains("--endpoints") {
            process.env("ETCDCTL_ENDPOINTS", endpoints.join(","));
        }
        let output = tokio::task::spawn_blocking(move || process.output()).await.unwrap().unwrap();
        (String::from_utf8_lossy(&output.stdout).into_owned(), output.status.code().unwrap())
    }

    /// Replaces names and ids in the table's command with those of this run.
    async fn translate(&mut self, command: &str) -> String {
        for id in ID.find_iter(command) {
            if !self.ids.contains_key(id.as_str()) {
                // The recorded session granted this lease between two commands.
                let granted = self.run("etcdctl lease grant 60").await.0;
                let lease = granted.split(' ').nth(1).unwrap().to_owned();
                self.ids.insert(id.as_str().to_owned(), lease);
            }
        }
        let mut command = ID.replace_all(command, |id: &Captures<'_>| self.ids[&id[0]].clone()).into_owned();
        for (from, to) in &self.words {
            command = command.replace(from, to);
        }
        // The next command needs the space that the compaction frees. Without `--physical`, the compaction may still
        // run then.
        let command = command.replace("etcdctl compaction $R", "etcdctl compaction --physical $R");
        if !matches!(self.driver, Driver::Real(_)) {
            return command;
        }
        // More large values may fit into a real etcd than in the table. Their space must be free before the next write.
        let free = "R=$(etcdctl endpoint status -w json | grep -oE '\"revision\":[0-9]+' | grep -oE '[0-9]+'); \
                    etcdctl compaction --physical $R >/dev/null; etcdctl defrag >/dev/null;";
        command.replace("etcdctl del big --prefix;", &format!("etcdctl del big --prefix; {free}"))
    }

    /// Runs a step and records its differences from the table.
    async fn check(&mut self, step: &Step) {
        let command = self.translate(&step.command).await;
        let (mut output, code) = self.run(&command).await;
        let (expected_ids, found_ids): (Vec<_>, Vec<_>) = (
            ID.find_iter(&without_log(&step.output)).map(|id| id.as_str().to_owned()).collect(),
            ID.find_iter(&without_log(&output)).map(|id| id.as_str().to_owned()).collect(),
        );
        if expected_ids.len() == found_ids.len() {
            for (expected, found) in expected_ids.into_iter().zip(found_ids) {
                self.ids.entry(expected).or_insert(found);
            }
        }
        for (name, own) in self.words.iter().filter(|(_, own)| !own.contains('/')) {
            output = output.replace(own, name);
        }
        let (mut expected, mut found) = (mask(&step.output), mask(&output));
        // The number of large values that fit depends on when bbolt commits, even with the same etcd.
        if step.command.contains("big$i")
            || step.command.contains("del big")
            || step.command.starts_with("R=")
        {
            (expected, found) = (without_counts(&expected), without_counts(&found));
        }
        if matches!(self.driver, Driver::Real(_) | Driver::Processes(_)) {
            // On a busy machine, an additional election may happen.
            (expected, found) = (without_terms(&expected), without_terms(&found));
        }
        if step.command.contains(" ls ") {
            // The v2 API stores a directory in a Go map, which has no order.
            (expected, found) = (sorted(&expected), sorted(&found));
        }
        if (&expected, step.code) != (&found, code) {
            self.differences.push(format!(
                "line {}: $ {command}\n--- expected [rc={}]\n{expected}\n--- found [rc={code}]\n{found}\n",
                step.line, step.code
            ));
        }
    }

    fn assert_same(&self) {
        assert!(self.differences.is_empty(), "\n{}", self.differences.join("\n"));
    }

    /// Pauses a member with SIGSTOP, or resumes it with SIGCONT.
    fn pause(&self, name: &str, pause: bool) {
        match &self.driver {
            Driver::Ours(etcd) if pause => etcd.pause(name).unwrap(),
            Driver::Ours(etcd) => etcd.resume(name).unwrap(),
            Driver::Processes(world) if pause => world.find(name).unwrap().pause(),
            Driver::Processes(world) => world.find(name).unwrap().resume(),
            Driver::Real(children) => {
                let number = self.members.iter().position(|(member, _)| member == name).unwrap();
                let signal = if pause { "-STOP" } else { "-CONT" };
                let id = children[number].id().to_string();
                assert!(isolated("kill").args([signal, &id]).status().unwrap().success());
            }
        }
    }

    /// Waits until one of these members reports that it leads, and returns its name.
    async fn leader(&self, among: &[String]) -> String {
        loop {
            for name in among {
                let command = format!("etcdctl --endpoints {} endpoint status", self.url_of(name));
                let (status, _) = self.run(&command).await;
                if status.contains(", true, false, ") && !status.contains("no leader") {
                    return name.clone();
                }
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }
}

fn without_log(text: &str) -> String {
    text.lines().filter(|line| !line.starts_with("{\"level\"")).map(|line| format!("{line}\n")).collect()
}

/// Values that differ between runs, or between etcd 3.4 and 3.5, and their replacements.
static MASKS: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    let masks = [
        (r"[ \t]+\|", " |"),
        (r"\|[ \t]+", "| "),
        (r"-{2,}", "-"),
        (r#"https?://[^\s,|"\]]+"#, "URL"),
        (r"\b[0-9a-f]{12,16}\b", "ID"),
        // An id that is shorter than usual is padded with a space.
        (r" {2,}ID\b", " ID"),
        (r#"("cluster_id|"member_id|"ClusterID|"MemberID|memberID)("?\s?:\s?)\d+"#, "${1}${2}ID"),
        (r"took = \S+", "took = TIME"),
        (r"remaining\(\d+s\)", "remaining(TIME)"),
        (r"\d+(\.\d+)? [kM]B", "SIZE"),
        (r"\b3\.\d+\.\d+\b", "VERSION"),
        (r#","reason":"[^"]*""#, ""),
        // Client and server time out at the same moment, and either may report it first.
        (
            r"(rpc error: code = \w+ desc = )?(context deadline exceeded|etcdserver: request timed out)",
            "TIMEOUT",
        ),
        // Raft indexes differ between implementations. Without pre-vote, terms grow while there is no quorum.
        (r"(true|false), (true|false), (\d+), \d+, \d+, ", "$1, $2, $3, INDEX, INDEX, "),
        (r"\| (\d+) \| \d+ \| \d+ \| \|", "| $1 | INDEX | INDEX | |"),
        (r"(?m)^URL, \d+$", "URL, HASH"),
        (r"\| [0-9a-f]{5,8} \| (\d+) \| \d+ \| SIZE \|", "| HASH | $1 | KEYS | SIZE |"),
        (r"(?m)^\d{4}-\d\d-\d\d \S+ I \| ", "TIME I | "),
        (r"(proposals_failed_total|leader_changes_seen_total) \d+", "$1 COUNT"),
    ];
    masks.into_iter().map(|(pattern, mask)| (Regex::new(pattern).unwrap(), mask)).collect()
});

fn mask(text: &str) -> String {
    let mut text = without_log(text);
    for (pattern, mask) in MASKS.iter() {
        text = pattern.replace_all(&text, *mask).into_owned();
    }
    let mut lines: Vec<String> = text.trim_end().lines().map(sorted_cluster).collect();
    // Members are sorted by their ids.
    if lines.iter().all(|line| line.starts_with("ID, ")) {
        lines.sort();
    }
    lines.join("\n")
}

fn sorted(text: &str) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    lines.sort_unstable();
    lines.join("\n")
}

fn without_terms(text: &str) -> String {
    let term = Regex::new(r"(true|false), (true|false), \d+, INDEX").unwrap();
    term.replace_all(text, "$1, $2, TERM, INDEX").into_owned()
}

fn without_counts(text: &str) -> String {
    let text = Regex::new(r"(?m)(^|revision )\d+$").unwrap().replace_all(text, "${1}COUNT");
    let mut lines: Vec<&str> = text.lines().collect();
    lines.dedup();
    lines.join("\n")
}

fn sorted_cluster(line: &str) -> String {
    let Some(list) = line.strip_prefix("ETCD_INITIAL_CLUSTER=\"").and_then(|list| list.strip_suffix('"'))
    else {
        return line.to_owned();
    };
    let mut members: Vec<&str> = list.split(',').collect();
    members.sort_unstable();
    format!("ETCD_INITIAL_CLUSTER=\"{}\"", members.join(","))
}

async fn check_commands(mut bench: TestCluster, wanted: impl Fn(&Step) -> bool) {
    let own = bench.members[0].1.trim_start_matches("http://").to_owned();
    bench.words.push(("127.0.0.1:33379".to_owned(), own));
    let name = bench.members[0].0.clone();
    if name != "default" {
        bench.words.push(("default".to_owned(), name));
    }
    for step in steps(COMMANDS).iter().filter(|step| wanted(step)) {
        bench.check(step).await;
    }
    bench.assert_same();
}

/// Runs the second table: a paused leader, a lost and restored quorum, and removed and added members.
async fn check_quorum(mut bench: TestCluster) {
    let steps = steps(QUORUM);
    let mut steps = steps.iter();
    let names: Vec<String> = bench.members.iter().map(|(name, _)| name.clone()).collect();
    let first = bench.leader(&names).await;
    // In the table, n1 is the first leader and n3 the next one.
    let words = |bench: &mut TestCluster, roles: [&String; 3]| {
        bench.words.clear();
        for (number, name) in roles.into_iter().enumerate() {
            bench.words.push((format!("http://127.0.0.1:3339{}", number + 1), bench.url_of(name).to_owned()));
        }
        for (number, name) in roles.into_iter().enumerate() {
            bench.words.push((format!("n{}", number + 1), name.clone()));
        }
    };
    let rest: Vec<String> = names.iter().filter(|name| **name != first).cloned().collect();
    words(&mut bench, [&first, &rest[0], &rest[1]]);
    for step in steps.by_ref().take(2) {
        bench.check(step).await;
    }
    bench.pause(&first, true);
    while bench.run("etcdctl put k v2").await.1 != 0 {}
    let leader = bench.leader(&rest).await;
    let other = rest.iter().find(|name| **name != leader).unwrap().clone();
    words(&mut bench, [&first, &other, &leader]);
    bench.check(steps.next().unwrap()).await;
    bench.pause(&other, true);
    for step in steps.by_ref().take(8) {
        bench.check(step).await;
    }
    bench.check(steps.next().unwrap()).await;
    bench.pause(&first, false);
    bench.pause(&other, false);
    while bench.run("etcdctl endpoint health").await.1 != 0 {}
    // The write that timed out may have been committed or not.
    let read = bench.run("etcdctl get k").await;
    assert!(["k\nv2\n", "k\nv3\n"].contains(&read.0.as_str()), "{}", read.0);
    steps.next();
    // Without pre-vote, which etcd 3.4 disables, any member may lead, in any term.
    let status = bench.run("etcdctl endpoint status").await;
    assert_eq!((status.0.matches(", true, false, ").count(), status.1), (1, 0), "{}", status.0);
    steps.next();
    let list = bench.run("etcdctl member list").await.0;
    let id_of = |name: &str| {
        let line = list.lines().find(|line| line.contains(&format!("started, {name},"))).unwrap();
        line.split(',').next().unwrap().to_owned()
    };
    bench.ids.insert("8775b1f93917bbe6".to_owned(), id_of(&other));
    // etcd counts a member as healthy after it has been connected for five seconds.
    tokio::time::sleep(Duration::from_secs(6)).await;
    let stay =
        format!("etcdctl --endpoints {},{} endpoint health", bench.url_of(&first), bench.url_of(&leader));
    for step in steps {
        // If the removed member was the leader, the other members must elect a new one first.
        while step.command.contains("member add") && bench.run(&stay).await.1 != 0 {}
        // The removed member stops, so a request to it may get no response.
        let command = step.command.replace(",http://127.0.0.1:33392", "");
        bench.check(&Step { command, output: step.output.clone(), ..*step }).await;
    }
    bench.assert_same();
}

pub(super) fn with_labkit<Fut: Future<Output = ()>>(members: u8, body: impl FnOnce(TestCluster) -> Fut) {
    if has("etcdctl") {
        labkit_sim::run(Pace::Wall, 1, |world| async move {
            body(TestCluster::ours(&world, members).await).await;
            assert!(world.bugs().is_empty(), "{:?}", world.bugs());
        });
    }
}

fn with_processes<Fut: Future<Output = ()>>(names: &[&str], body: impl FnOnce(TestCluster) -> Fut) {
    if has("etcdctl") {
        labkit_sim::run(Pace::Wall, 1, |world| async move {
            body(TestCluster::processes(&world, names).await).await;
            assert!(world.bugs().is_empty(), "{:?}", world.bugs());
        });
    }
}

/// Whether a step uses the v3 API. etcd 3.5 disables the v2 API, and labkit does not have it.
fn uses_v3_api(step: &Step) -> bool {
    !step.command.starts_with("ETCDCTL_API=2") || step.command.contains("--version")
}

pub(super) fn with_real_etcd<Fut: Future<Output = ()>>(
    names: &[&str],
    body: impl FnOnce(TestCluster) -> Fut,
) {
    if has("etcdctl") && has("etcd") {
        labkit_sim::run(Pace::Wall, 1, |_| async move { body(TestCluster::real(names).await).await });
    }
}

#[test]
fn every_recorded_command_has_the_same_output_with_labkit() {
    with_labkit(1, |bench| check_commands(bench, uses_v3_api));
}

#[test]
fn every_recorded_command_has_the_same_output_with_a_process() {
    with_processes(&["default"], |bench| check_commands(bench, uses_v3_api));
}

#[test]
fn every_recorded_command_has_the_same_output_with_a_real_etcd() {
    with_real_etcd(&["default"], |bench| check_commands(bench, |_| true));
}

#[test]
fn a_lost_quorum_has_the_same_effects_with_labkit() {
    with_labkit(3, check_quorum);
}

#[test]
fn a_lost_quorum_has_the_same_effects_with_a_real_etcd() {
    with_real_etcd(&["alpha", "beta", "gamma"], check_quorum);
}

#[test]
fn a_lost_quorum_has_the_same_effects_with_processes() {
    with_processes(&["alpha", "beta", "gamma"], check_quorum);
}
