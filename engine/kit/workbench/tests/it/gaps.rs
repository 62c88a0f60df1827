//! Tests that labkit says where its simulation ends.

use std::collections::BTreeSet;

use labkit_cluster::node::NODE_LAYOUT;
use labkit_cluster::shell::is_within;
use labkit_replay::{GradeOptions, grade};
use serde_json::json;

use crate::browser::Page;
use crate::student::{play, tiny_lab};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}, network: {}, unknownImages: standIn}
setup: [{kubectl: run web --image=nginx}, {wait: 5s}]
tasks:
  - id: first
    checks:
      - {id: a, title: A, points: 1, has: {of: {kind: Pod, name: never}}}
";

/// The commands that run a script on the workstation, on a node and in a container.
const PLACES: [&str; 3] = ["sh -c", "ssh worker1", "kubectl exec web -- sh -c"];
/// Fewer than the gaps that one command line prints.
const NAMES_PER_LINE: usize = 15;

fn in_terminal(fields: serde_json::Value, work: impl AsyncFnOnce(&mut Page)) {
    Page::open(tiny_lab(LAB), fields).in_world(async |page, _| {
        page.open_terminal(1).await;
        work(page).await;
    });
}

/// Returns the paths in some directories of the computer that runs the test.
fn entries(directories: &[&str]) -> BTreeSet<String> {
    let listings = directories.iter().flat_map(std::fs::read_dir).flatten().flatten();
    let is_plain = |path: &String| path.chars().all(|c| c.is_ascii_alphanumeric() || "/._-+".contains(c));
    listings.filter_map(|entry| entry.path().into_os_string().into_string().ok()).filter(is_plain).collect()
}

/// Runs a script for each name in each place. It must print `has NAME`, or meet the gap.
fn check_all(names: &[String], script: &str, gap: impl Fn(&str) -> String) {
    in_terminal(json!({}), async |page| {
        let mut silent = Vec::new();
        for place in PLACES {
            for names in names.chunks(NAMES_PER_LINE) {
                let line = format!("{place} 'for name in {}; do {script}; done'", names.join(" "));
                let output = page.run(&line).await;
                for name in names {
                    if !output.contains(&format!("has {name}\r")) && !output.contains(&gap(name)) {
                        silent.push(format!("{place}: {name}"));
                    }
                }
            }
        }
        assert_eq!(silent, [""; 0]);
    });
}

#[test]
fn each_program_of_this_computer_exists_or_gives_a_gap() {
    let paths = entries(&["/bin", "/sbin", "/usr/bin", "/usr/sbin"]);
    let names: BTreeSet<&str> = paths.iter().filter_map(|path| path.rsplit('/').next()).collect();
    assert!(names.len() > 100, "{names:?}");
    let names = Vec::from_iter(names.into_iter().map(str::to_owned));
    let script = "if command -v $name >/dev/null; then echo has $name; else $name; fi";
    check_all(&names, script, |name| format!("labkit: no program {name} is simulated"));
}

#[test]
fn each_system_path_of_this_computer_exists_or_gives_a_gap() {
    let trees =
        ["/dev", "/etc", "/proc", "/proc/sys", "/run", "/sys", "/usr", "/var", "/var/lib", "/var/log"];
    let mut paths = Vec::from_iter(entries(&trees));
    let complete = [NODE_LAYOUT.complete, &["/dev/shm", "/run/secrets", "/var/lib/kubelet"]].concat();
    paths.retain(|path| !complete.iter().any(|tree| is_within(path, tree)));
    let script = "ls -d $name >/dev/null 2>&1 && echo has $name";
    check_all(&paths, script, |path| format!("labkit: {path} is not simulated"));
}

#[test]
fn a_gap_is_printed_once_and_changes_no_pipe_or_exit_code() {
    in_terminal(json!({}), async |page| {
        for place in PLACES {
            let script = "for i in $(seq 1000); do runc list; done 2>/dev/null; echo code $?";
            let output = page.run(&format!("{place} '{script}' 2>&1 | tr a-z A-Z")).await;
            assert!(output.contains("CODE 127") && !output.contains("LABKIT"), "{place}: {output}");
            assert_eq!(output.matches("labkit: no program runc").count(), 1, "{place}: {output}");
        }
    });
}

#[test]
fn a_gap_that_is_the_error_of_a_program_is_printed_once_wherever_that_goes() {
    in_terminal(json!({}), async |page| {
        for redirection in ["", "2>/dev/null", "2>&1 | wc -l"] {
            for line in
                ["for i in 1 2 3; do declare -n a; done", "ssh worker1 'crictl imagefs; crictl imagefs'"]
            {
                let output = page.run(&format!("{line} {redirection}")).await;
                assert_eq!(output.matches("is not simulated").count(), 1, "{line} {redirection}: {output}");
            }
        }
    });
}

#[test]
fn a_tool_that_has_only_a_stand_in_says_so_once() {
    in_terminal(json!({}), async |page| {
        let output = page.run("kubectl exec web -- sh -c 'for i in 1 2 3; do dpkg; done 2>/dev/null'").await;
        assert_eq!(output.matches("labkit: dpkg is not simulated").count(), 1, "{output}");
    });
}

#[test]
fn options_changes_and_stand_ins_give_gaps() {
    in_terminal(json!({}), async |page| {
        for (line, gap) in [
            ("ssh worker1 ls --dired", "the simulated ls has no option --dired"),
            ("ssh worker1 'echo 1 > /etc/crontab'", "reads /etc/crontab, so the change has no effect"),
            ("ssh worker1 ss -tln", "a real node listens on more ports"),
            ("ssh worker1 curl localhost:10248/healthz", "nothing listens on port 10248 of a simulated node"),
            ("ssh worker1 systemctl list-unit-files", "the simulated systemctl supports only status"),
            ("ssh worker1 hostname other", "the simulated hostname does not take the operand other"),
            ("ssh worker1 ls /etc", "/etc has only the files that are simulated"),
            ("kubectl exec web -- ps", "ps works here, but the real image nginx does not include it"),
            (
                "kubectl run shop --image=shop/web --port=80; sleep 9; kubectl logs shop",
                "A stand-in keeps running",
            ),
            (
                "kubectl exec web -- curl -s $(kubectl get pod shop -o jsonpath={.status.podIP}) >/dev/null",
                "a stand-in has answered on port 80",
            ),
        ] {
            page.check(line, gap).await;
        }
    });
}

#[test]
fn what_a_real_system_lacks_too_gives_no_gap() {
    in_terminal(json!({}), async |page| {
        for line in [
            "cat missing.yaml",
            "ssh worker1 kubelet --version",
            "ssh worker1 cat /etc/kubernetes/manifests/missing.yaml",
            "ssh worker1 'cp /var/lib/kubelet/config.yaml /tmp/c; cp /tmp/c /var/lib/kubelet/config.yaml'",
            "kubectl run box --image=busybox -- sleep 99; sleep 9; kubectl exec box -- git",
            "kubectl exec web -- sh -c 'curl -so /dev/null localhost; nginx -t; grep Cap /proc/$$/status'",
            "kubectl get pod web -o yaml | kubectl get -f /dev/stdin",
        ] {
            let output = page.run(line).await;
            assert!(!output.contains("labkit:"), "{line}: {output}");
        }
    });
}

#[test]
fn a_gap_is_in_the_language_of_the_terminal() {
    in_terminal(json!({"language": "ko"}), async |page| {
        page.check("ssh worker1 dpkg", "dpkg 프로그램을 시뮬레이션하지 않습니다").await;
    });
}

#[test]
fn a_stand_in_is_announced_once_and_is_in_the_report() {
    let submission = play(LAB, None, async |student| {
        let session = student.lab.session();
        let pod = json!({"metadata": {"name": "shop"}, "spec": {"containers": [{"name": "a", "image": "shop/web"}]}});
        let kubectl = session.cluster().kubectl("kubectl").unwrap();
        kubectl.raw("POST".parse().unwrap(), "/api/v1/namespaces/default/pods", Some(pod)).await.unwrap();
        tokio::time::sleep(std::time::Duration::from_secs(10)).await;
        let warnings = session.take_warnings();
        assert!(warnings.iter().any(|warning| warning.en.starts_with("Pod shop: ")), "{warnings:?}");
        assert_eq!(session.take_warnings(), []);
        session.export().await
    });
    let report = grade(&tiny_lab(LAB), &submission, &GradeOptions::default());
    let stand_in = report.gaps.iter().find(|gap| gap.text.en.contains("A stand-in keeps running"));
    assert!(stand_in.is_some_and(|gap| gap.hides_failure), "{:?}", report.gaps);
}

#[test]
fn the_gap_of_many_replicas_is_announced_once() {
    let submission = play(LAB, None, async |student| {
        let session = student.lab.session();
        let kubectl = session.cluster().kubectl("kubectl").unwrap();
        let container =
            json!({"name": "a", "image": "busybox", "command": ["sh", "-c", "a=(1 2); sleep 1d"]});
        let labels = json!({"app": "shop"});
        let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [container]}});
        let spec = json!({"replicas": 100, "selector": {"matchLabels": labels}, "template": template});
        let deployment = json!({"metadata": {"name": "shop"}, "spec": spec});
        let path = "/apis/apps/v1/namespaces/default/deployments";
        kubectl.raw("POST".parse().unwrap(), path, Some(deployment)).await.unwrap();
        tokio::time::sleep(std::time::Duration::from_secs(60)).await;
        assert_eq!(session.cluster().gaps().len(), 100);
        let warnings = session.take_warnings();
        assert_eq!(warnings.iter().filter(|warning| warning.en.contains("works here")).count(), 1);
        assert_eq!(session.take_warnings(), []);
        session.export().await
    });
    let report = grade(&tiny_lab(LAB), &submission, &GradeOptions::default());
    assert_eq!(report.gaps.iter().filter(|gap| gap.text.en.contains("works here")).count(), 1);
}
