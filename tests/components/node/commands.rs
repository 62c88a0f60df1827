//! Containers that run a command: how they end, and what happens if they cannot start.

use std::time::Duration;

use labkit_node::SessionOptions;
use serde_json::{Value, json};

use crate::node::test_cluster::{self, TestCluster, once};

fn terminated(pod: &Value) -> Value {
    pod["status"]["containerStatuses"][0]["state"]["terminated"].clone()
}

#[test]
fn a_script_runs_to_its_end() {
    test_cluster::run(1, 1, |cluster| async move {
        let script =
            "what=pear; for n in 1 2; do echo \"$n $what\"; done; echo saved > /tmp/note; cat /tmp/note";
        cluster.pod("tally", once(json!({"command": ["sh", "-c", script]}))).await;
        cluster.until_phase("tally", "Succeeded").await;
        assert_eq!(cluster.log("tally"), "1 pear\n2 pear\nsaved\n");

        let mut pack = once(json!({"command": ["echo", "packed"]}));
        pack["initContainers"] = json!([{"name": "fill", "image": "registry.example/parcel:1", "command": ["cp", "/etc/hosts", "/tmp/out"]}]);
        cluster.pod("pack", pack).await;
        cluster.until_phase("pack", "Succeeded").await;
        assert_eq!(cluster.log("pack"), "packed\n");

        cluster.pod("tool", once(json!({"command": ["sh", "-c", "netstat && echo done"]}))).await;
        cluster.until_phase("tool", "Succeeded").await;
        assert_eq!(cluster.log("tool"), "labkit: netstat is not simulated and has no effect\ndone\n");
    });
}

#[test]
fn a_termination_message_comes_from_its_file_or_the_log() {
    test_cluster::run(1, 1, |cluster| async move {
        let script = |text: &str| json!({"command": ["sh", "-c", text]});
        cluster.pod("file", once(script("echo 'disk full' > /dev/termination-log; exit 3"))).await;
        let mut own = script("echo lost; exit 1");
        own["terminationMessagePolicy"] = json!("FallbackToLogsOnError");
        cluster.pod("log", once(own)).await;
        let end = terminated(&cluster.until_phase("file", "Failed").await);
        assert_eq!((&end["exitCode"], &end["message"]), (&json!(3), &json!("disk full\n")));
        let end = terminated(&cluster.until_phase("log", "Failed").await);
        assert_eq!((&end["exitCode"], &end["message"]), (&json!(1), &json!("lost\n")));
    });
}

#[test]
fn a_misspelt_command_cannot_start() {
    test_cluster::run(1, 1, |cluster| async move {
        let expected = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc \
                        create failed: unable to start container process: error during container init: exec: \
                        \"slep\": executable file not found in $PATH";
        cluster.container("typo", "nginx", json!({"command": ["slep", "60"]})).await;
        assert_eq!(cluster.until_waiting("typo", "RunContainerError").await, expected);
        cluster.until_waiting("typo", "CrashLoopBackOff").await;
        let pod = cluster.get("typo").await;
        let last = &pod["status"]["containerStatuses"][0]["lastState"]["terminated"];
        assert_eq!((&last["reason"], &last["exitCode"]), (&json!("StartError"), &json!(128)));
        assert_eq!(last["message"], expected);
        assert_eq!(last["startedAt"], "1970-01-01T00:00:00Z");
        assert!(cluster.events("typo").await.contains(&format!("Failed: Error: {expected}")));

        cluster.pod("once", once(json!({"args": ["slep", "60"]}))).await;
        assert_eq!(terminated(&cluster.until_phase("once", "Failed").await)["reason"], "StartError");
        cluster.pod("entrypoint", once(json!({"image": "nginx", "args": ["slep"]}))).await;
        assert_eq!(terminated(&cluster.until_phase("entrypoint", "Failed").await)["exitCode"], 127);
        assert!(cluster.log("entrypoint").contains("slep: not found"));
    });
}

#[test]
fn a_shell_can_start_the_images_own_program() {
    test_cluster::run(1, 1, |cluster| async move {
        let script = "sleep 5; nginx -g 'daemon off;'";
        let probe = json!({"httpGet": {"path": "/", "port": 80}, "periodSeconds": 1});
        let command = json!({"command": ["bash", "-c", script], "readinessProbe": probe});
        cluster.start("web", "nginx", command).await;
        assert!(cluster.log("web").contains("start worker processes\n"));
        cluster.expect_event("web", "connection refused").await;
    });
}

#[test]
fn an_unknown_image_serves_the_ports_that_its_pod_names() {
    test_cluster::run(1, 1, |cluster| async move {
        let probe = json!({"httpGet": {"path": "/ready", "port": "web"}, "periodSeconds": 1});
        let ports = json!([{"name": "web", "containerPort": 8090}]);
        let container = json!({"ports": ports, "readinessProbe": probe});
        cluster.start("ledger", "registry.example/ledger:2.1", container).await;
    });
}

#[test]
fn an_exec_probe_reads_the_files_of_its_container() {
    test_cluster::run(1, 1, |cluster| async move {
        let probe = json!({"exec": {"command": ["cat", "/tmp/burning"]}, "periodSeconds": 1});
        let script = "touch /tmp/burning; sleep 60; rm /tmp/burning; sleep 3600";
        let container = json!({"command": ["sh", "-c", script], "livenessProbe": probe});
        cluster.start("lamp", "busybox", container).await;
        tokio::time::sleep(Duration::from_secs(50)).await;
        let failures = async |cluster: &TestCluster| {
            cluster.events("lamp").await.iter().filter(|event| event.starts_with("Unhealthy")).count()
        };
        assert_eq!(failures(&cluster).await, 0);
        cluster.until_restarted("lamp").await;
        assert!(failures(&cluster).await > 0);
    });
}

#[test]
fn a_pod_fails_at_its_deadline() {
    test_cluster::run(1, 1, |cluster| async move {
        let mut spec = once(json!({"image": "nginx"}));
        spec["restartPolicy"] = json!("Always");
        spec["activeDeadlineSeconds"] = json!(20);
        cluster.pod("short", spec).await;
        cluster.until_ready("short").await;
        let pod = cluster.until_phase("short", "Failed").await;
        let message = "Pod was active on the node longer than the specified deadline";
        assert_eq!(pod["status"]["reason"], "DeadlineExceeded");
        assert_eq!(pod["status"]["message"], message);
        assert!(cluster.events("short").await.contains(&format!("DeadlineExceeded: {message}")));
        tokio::time::sleep(Duration::from_secs(600)).await;
        assert_eq!(cluster.get("short").await["status"], pod["status"], "it stays as it is");
        assert_eq!(cluster.records("StartContainer").len(), 1);
        cluster.delete("short", None).await;
        cluster.until_gone("short").await;
    });
}

#[test]
fn the_tools_for_packet_rules_only_list_those_of_the_pods_namespace() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        for (script, printed) in [
            (
                "iptables-save -t filter",
                "*filter\n:INPUT ACCEPT [0:0]\n:FORWARD ACCEPT [0:0]\n:OUTPUT ACCEPT [0:0]\nCOMMIT\n0\n",
            ),
            ("iptables-save -t magic", "iptables-save: table 'magic' does not exist\n1\n"),
            ("ipvsadm -Ln | wc -l; nft list ruleset", "3\n0\n"),
            ("ipvsadm -Ln -t 10.96.0.80:80", "ipvsadm: No such service\n2\n"),
            (
                "ipvsadm -C 2>/dev/null",
                "labkit: the simulated ipvsadm has no option -C. The real one may have it\n2\n",
            ),
            ("nft list table ip nat", "Error: No such file or directory\nlist table ip nat\n1\n"),
            (
                "nft flush ruleset 2>&1 | grep -c 'supports only'",
                "1\n0\nlabkit: the simulated nft supports only nft list ruleset|tables|table ip TABLE|{chain|set|map} ip TABLE NAME\n",
            ),
        ] {
            assert_eq!(cluster.exec("web", &["sh", "-c", &format!("{script}; echo $?")]).await, printed);
        }
    });
}

#[test]
fn the_programs_of_a_node_are_in_its_bin_directory() {
    test_cluster::run(1, 1, |cluster| async move {
        let printed = cluster.on_node("which crictl; ls /bin | grep -x -e nft -e ps -e ss").await;
        assert_eq!(
            printed,
            "/bin/crictl\nnft\nps\nss\nlabkit: /bin has only the files that are simulated. A real one has more\n"
        );
    });
}

#[test]
fn sudo_and_su_run_their_command() {
    test_cluster::run(1, 1, |cluster| async move {
        for (script, printed) in [
            ("export A=1; sudo -E -u root B=2 printenv A B", "1\n2\n"),
            ("cd /tmp; echo pwd | sudo -s; echo pwd | sudo -i; echo pwd | sudo su -", "/tmp\n/root\n/root\n"),
            ("sudo su -c 'exit 3'; echo $?", "3\n"),
            (
                "sudo nope; echo $?",
                "sudo: nope: command not found\nlabkit: no program nope is simulated here. A real system may have it\n1\n",
            ),
            ("sudo -u jane id", "sudo: unknown user jane\n"),
            ("sudo $(yes sudo | head -300) id", "sudo: unable to fork: Resource temporarily unavailable\n"),
            ("vi a 2>&1 | grep -c 'connect with `labkit node`'", "1\n"),
        ] {
            assert_eq!(cluster.on_node(script).await, printed, "{script}");
        }
        let missing = SessionOptions::on_machine(vec!["nope".to_owned(), "a".to_owned()], false);
        let session = cluster.machine("worker1").open_host_session(missing).unwrap();
        assert_eq!(
            TestCluster::output(session).await,
            "sh: nope: not found\nlabkit: no program nope is simulated here. A real system may have it\n"
        );
    });
}
