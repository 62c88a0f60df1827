//! Runs sections of the sessions' chapters in a cluster of `labkit up`, and looks for the output that their text describes.

use labkit_test_host::has;

use crate::home::Home;
use crate::playground::Playground;

const COURSE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../labs");

/// Returns the code blocks without a language, which contain the commands to type.
fn blocks(page: &str) -> Vec<String> {
    let page = labkit_course::page::Page::parse(page);
    page.fenced_code()
        .filter(|(language, _)| language.is_empty())
        .map(|(_, code)| code.trim_end().to_owned())
        .collect()
}

/// Every command of the section must succeed, and together they must print each of the texts.
#[track_caller]
fn check(session: &str, heading: &str, flags: &[&str], expected: &[&str]) {
    if !has("kubectl") || !has("etcdctl") {
        return;
    }
    let read = |file: &str| std::fs::read_to_string(format!("{COURSE}/{session}/{file}")).unwrap();
    let chapter = read("README.md");
    let section = chapter.split("\n## ").find(|section| section.starts_with(heading)).expect(heading);
    let (commands, korean) = (blocks(section), blocks(&read("README.ko.md")));
    assert!(commands.iter().all(|block| korean.contains(block)), "the Korean chapter has other commands");

    let home = Home::new();
    let terminal = Playground::start(&home, flags);
    let (printed, code) = terminal.line(&format!("set -e\n{}", commands.join("\n")));
    let missing: Vec<_> = expected.iter().filter(|text| !printed.contains(**text)).collect();
    assert!(code == Some(0) && missing.is_empty(), "{code:?}, missing {missing:?} in:\n{printed}");
}

#[test]
fn a_change_in_etcd_reaches_several_components() {
    let expected = ["WatchResponse", "→ controllerManager/0", "→ scheduler/0", "→ kubelet/worker1"];
    check("session-2", "Watches, leases and backups", &[], &expected);
}

#[test]
fn etcd_authentication_restricts_a_user_and_locks_out_the_api_server() {
    let expected = ["permission denied", "user name is empty", "configmap/back-again created"];
    check("session-2", "Users and roles", &[], &expected);
}

#[test]
fn the_job_controller_creates_a_pod_and_updates_the_status() {
    let expected = ["Complete", "/pods (job-controller)", "/jobs/once/status (job-controller)"];
    check("session-4", "Many small controllers", &[], &expected);
}

#[test]
fn kube_proxy_switches_to_ipvs() {
    let flags = ["--control-plane", "--network"];
    check("session-5", "iptables, IPVS and nftables", &flags, &[":80 rr\n", ":9376 ", "\nnames-"]);
}
