//! The checks that look into containers and nodes: `logs`, `reach` and `exec`.

use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::report::Report;
use serde_json::{Value, json};

use crate::{grade_solution, lab_from_yaml, task};

fn cluster(mode: &str) -> String {
    format!(
        "{{etcd: {{members: 1}}, apiServer: {{}}, controllerManager: {{}}, scheduler: {{}}, nodes: {{count: 2}}, network: {{proxyMode: {mode}}}}}"
    )
}

/// Two servers behind each of the services `echo` and `mixed`, of which only one listens on port 80; a server that a
/// policy isolates; a client; and a pod that has ended.
const SETUP: &str = "
  - create:
      manifest:
        - {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: fast}}
        - {apiVersion: v1, kind: Service, metadata: {name: echo}, spec: {selector: {app: echo}, ports: [{port: 80, targetPort: 8080}]}}
        - {apiVersion: v1, kind: Service, metadata: {name: mixed}, spec: {selector: {mixed: 'yes'}, ports: [{port: 80}]}}
        - {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80}]}}
        - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: db}, spec: {podSelector: {matchLabels: {app: db}}}}
        - {apiVersion: v1, kind: Pod, metadata: {name: db, labels: {app: db}}, spec: {containers: [{name: db, image: nginx}]}}
        - {apiVersion: v1, kind: Pod, metadata: {name: web, labels: {mixed: 'yes'}}, spec: {containers: [{name: web, image: nginx}]}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: echo-1, labels: {app: echo, mixed: 'yes'}}
          spec: &echo {containers: [{name: echo, image: 'registry.k8s.io/e2e-test-images/agnhost:2.56', args: [netexec]}]}
        - {apiVersion: v1, kind: Pod, metadata: {name: echo-2, labels: {app: echo}}, spec: *echo}
        - apiVersion: v1
          kind: Pod
          metadata: {name: client}
          spec:
            nodeName: worker1
            containers:
              - name: client
                image: busybox
                command: [sh, -c, 'echo started; sleep 25; echo late; sleep infinity']
                env: [{name: COLOR, value: blue}]
                volumeMounts: [{name: settings, mountPath: /settings}, {name: host, mountPath: /host}]
            volumes: [{name: settings, configMap: {name: settings}}, {name: host, hostPath: {path: /data, type: DirectoryOrCreate}}]
        - {apiVersion: v1, kind: Pod, metadata: {name: job}, spec: {restartPolicy: Never, containers: [{name: job, image: busybox, command: [echo, done]}]}}
  - wait: 15s";

/// Each case is a check, whether it passes, and a part of the value that it finds.
#[track_caller]
fn check(cluster: &str, setup: &str, steps: &str, cases: &[(&str, bool, &str)]) {
    let checks: Vec<&str> = cases.iter().map(|(check, ..)| *check).collect();
    let report = grade_solution(cluster, setup, &task(&checks), steps);
    let wrong = cases.iter().zip(report.checks()).filter_map(|((check, passes, found), (_, report))| {
        let is_right = report.verdict.is_good() == *passes && report.summary().en.contains(found);
        (!is_right).then(|| format!("{check}: {:?}: {}", report.verdict, report.summary().en))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn logs_are_read_from_running_and_ended_containers() {
    check(
        &cluster("iptables"),
        SETUP,
        " []",
        &[
            ("logs: {of: {pod: job}, output: {equals: done}}", true, "done"),
            ("eventually: 20s, logs: {of: {pod: client}, output: {matches: '^late$'}}", true, "late"),
            (
                "logs: {of: {pod: client}, output: {excludes: start}}",
                false,
                r#"log: "started" (wanted a text without "start")"#,
            ),
            ("logs: {of: {labelSelector: app=echo}, output: {contains: port 8080}}", true, "Started"),
            (
                "logs: {of: {pod: client}, previous: true, output: {excludes: x}}",
                false,
                "previous terminated container",
            ),
            ("logs: {of: {pod: client, container: other}, output: {excludes: x}}", false, "is not available"),
            (
                "logs: {of: {pod: nobody}, output: {excludes: x}}",
                false,
                "pod/nobody: nothing (wanted this object)",
            ),
        ],
    );
}

#[test]
fn reach_tries_every_endpoint_and_tells_a_blocked_connection_from_other_failures() {
    for mode in ["iptables", "nftables", "ipvs"] {
        check(
            &cluster(mode),
            SETUP,
            " []",
            &[
                (
                    "reach: {from: {pod: client}, to: 'http://echo/hostname', body: {matches: '^echo-'}}",
                    true,
                    r#"response: "echo-"#,
                ),
                (
                    "reach: {from: {pod: client}, to: 'http://echo/hostname', body: {equals: echo-1}}",
                    false,
                    r#"pod/client → http://echo/hostname: response: "echo-2" (wanted "echo-1"), endpoints with this result: 1 of 2"#,
                ),
                (
                    "reach: {from: {pod: client}, to: 'http://echo/hostname', body: {equals: echo-2}}",
                    false,
                    "echo-1",
                ),
                (
                    "reach: {from: {pod: client}, to: 'http://echo/', server: pods -l app=echo}",
                    true,
                    r#"response: "NOW: "#,
                ),
                (
                    "reach: {from: {pod: client}, to: 'http://echo/', server: pod/echo-1}",
                    false,
                    "answered by: other pods, too (wanted pod/echo-1)",
                ),
                ("reach: {from: {pod: client}, to: 'http://echo/echo?code=503'}", false, "503"),
                ("reach: {from: {pod: client}, to: 'http://echo/echo?code=503', code: 503}", true, "503"),
                (
                    "reach: {from: {labelSelector: app=echo}, to: 'localhost:8080'}",
                    true,
                    "connection: accepted",
                ),
                (
                    "reach: {from: {pod: client}, to: 'mixed:80'}",
                    false,
                    "pod/client → mixed:80: connection: refused (wanted accepted), endpoints with this result: 1 of 2",
                ),
                ("reach: {from: {pod: client}, to: 'db:80', blocked: true}", true, "dropped"),
                ("reach: {from: {pod: client}, to: 'http://db'}", false, "dropped"),
                (
                    "reach: {from: {pod: client}, to: 'echo:80', blocked: true}",
                    false,
                    "connection: accepted (wanted dropped",
                ),
                (
                    "reach: {from: {pod: client}, to: 'nothing:80', blocked: true}",
                    false,
                    "connection: unknown host name",
                ),
                (
                    "reach: {from: {pod: job}, to: 'db:80', blocked: true}",
                    false,
                    "pod/job: status: Completed (wanted Ready)",
                ),
                ("reach: {from: {node: worker1}, to: '10.96.0.1:443'}", true, "connection: accepted"),
                (
                    "reach: {from: {pod: client}, to: 'https://kubernetes/healthz'}",
                    false,
                    "cannot send it requests",
                ),
            ],
        );
    }
}

#[test]
fn exec_sees_files_variables_processes_and_the_network() {
    check(
        &cluster("iptables"),
        SETUP,
        " [{stop: kubelet/worker1}]",
        &[
            (
                "exec: {in: {pod: client}, command: 'echo $COLOR $(cat /settings/mode)', output: {equals: blue fast}}",
                true,
                "blue fast",
            ),
            (
                "exec: {in: {pod: client}, command: 'touch /settings/a', exitCode: 1}",
                true,
                "Read-only file system",
            ),
            (
                "exec: {in: {pod: client}, command: cat /nothing}",
                false,
                r#"exit code of labkit's test: 1 (wanted 0), error output: "cat: can't open"#,
            ),
            (
                "exec: {in: {pod: client}, command: 'ps | grep -c echo.started', output: {matches: '[1-9]'}}",
                true,
                "",
            ),
            (
                "exec: {in: {pod: client}, command: 'sleep 60; wget -qO- echo/hostname', output: {contains: echo-}}",
                true,
                "",
            ),
            (
                "exec: {in: {labelSelector: app=echo}, command: hostname, output: {equals: echo-1}}",
                false,
                r#"pod/echo-2: output of labkit's test: "echo-2" (wanted "echo-1")"#,
            ),
            ("exec: {in: {pod: client}, command: 'while true; do :; done'}", false, "is in a loop"),
            ("exec: {in: {pod: client}, command: tail -f /settings/mode}", false, "keeps waiting"),
            (
                "exec: {in: {node: worker1}, command: systemctl is-active kubelet}",
                false,
                r#"exit code of labkit's test: 3 (wanted 0), output of labkit's test: "inactive""#,
            ),
            (
                "exec: {in: {node: worker2}, command: systemctl status kubelet && cat /etc/hostname}",
                true,
                "worker2",
            ),
            (
                "exec: {in: {node: worker1}, command: 'cat /var/log/containers/client_*', output: {contains: started}}",
                true,
                "",
            ),
            (
                "exec: {in: {node: worker1}, command: systemctl start kubelet}",
                false,
                "a check cannot run systemctl start",
            ),
        ],
    );
}

/// The checks run every second, and do all that could leave a trace. The steps then look for one.
#[test]
fn the_checks_leave_no_trace() {
    let hostile = [
        "exec: {in: {pod: client}, command: 'touch /tmp/a /host/b; echo c > /proc/1/fd/1; kill -9 1; (while true; do :; done) & dig echo; wget -qO- echo/exit'}",
        "exec: {in: {pod: web}, command: 'rm -r /usr/share/nginx; dd if=/dev/urandom of=/tmp/a count=1'}",
        "exec: {in: {node: worker1}, command: 'touch /data/d; crictl rm -af; systemctl stop kubelet; true'}",
        "reach: {from: {pod: client}, to: 'http://echo/shutdown'}",
        "reach: {from: {pod: client}, to: 'https://kubernetes/api', code: 501}",
        "reach: {from: {pod: client}, to: 'db:80', blocked: true}",
        "logs: {of: {pod: client}, output: {contains: started}}",
    ];
    let look = "for id in $(crictl ps -q); do crictl logs $id; crictl exec $id sh -c \"ls -l /tmp /etc/hosts; ps\"; done; \
        crictl exec $(crictl ps -q --name client) sh -c \"for i in 1 2 3 4 5 6; do wget -qO- echo/hostname; done; dig echo\"; \
        ls -l /data /etc; ipvsadm -Ln";
    let steps = format!(
        "\n  - wait: 5s\n  - node: {{name: worker1, command: ['{look}']}}\n  - node: {{name: worker2, command: ['{look}']}}\n  - wait: 5s"
    );
    let run = |mode: &str, checks: &[String]| -> (Report, Value) {
        let checks: Vec<&str> = checks.iter().map(String::as_str).collect();
        let lab = lab_from_yaml(&cluster(mode), SETUP, &task(&checks), &steps);
        let recording = Grading::of(&lab, &lab.solution, &GradeOptions::default()).run(Keep::History);
        let report = recording.report.clone();
        let trace = recording
            .trace
            .iter()
            .map(|record| json!([record.at, record.from, record.to, record.cause, record.payload.fields()]));
        let all = json!([report.steps, report.virtual_ms, trace.collect::<Value>(), recording.store]);
        (report, all)
    };
    for mode in ["iptables", "ipvs"] {
        let (report, with_checks) = run(mode, &hostile.map(|check| format!("throughout: task, {check}")));
        assert!(report.passed(), "{:#?}", report.tasks);
        assert!(with_checks[0].to_string().contains("echo-"), "the steps reach the service");
        // Like the other checks, `all` lets the cluster react to the last step.
        let (_, without) = run(mode, &["all: [{cel: 'true'}, {cel: 'true'}]".to_owned()]);
        for (index, part) in
            ["the output of the steps", "the time", "the trace", "the store"].iter().enumerate()
        {
            assert!(with_checks[index] == without[index], "{mode}: {part} differs");
        }
    }
}

#[test]
fn the_control_plane_is_reachable_and_its_audit_log_stays_empty() {
    let policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, users: [kubernetes-admin, system:anonymous]}]}";
    let cluster = format!(
        "{{etcd: {{members: 1}}, controllerManager: {{}}, scheduler: {{}}, controlPlane: {{}}, \
         apiServer: {{flags: {{audit-log-path: /var/log/audit.log, audit-policy-file: '{policy}'}}}}}}"
    );
    check(
        &cluster,
        " [{wait: 5s}, {node: {name: master, command: [cp /var/log/audit.log /root/before]}}]",
        " []",
        &[
            ("reach: {from: {node: master}, to: '127.0.0.1:10259'}", true, "connection: accepted"),
            ("reach: {from: {node: master}, to: '127.0.0.1:2379'}", true, "connection: accepted"),
            ("reach: {from: {node: master}, to: 'https://127.0.0.1:6443/api'}", false, "501"),
            ("reach: {from: {node: master}, to: 'https://127.0.0.1:10250/pods'}", false, "501"),
            (
                "logs: {of: {pod: kube-scheduler-master, namespace: kube-system}, output: {matches: .}}",
                true,
                "",
            ),
            ("exec: {in: {node: master}, command: etcdctl put a b}", false, "a check cannot run etcdctl"),
            (
                "exec: {in: {node: master}, command: 'test -s before && test $(wc -l < before) = $(wc -l < /var/log/audit.log)'}",
                true,
                "",
            ),
        ],
    );
}
