//! Each way of working earns the same points live, in grading, and after the lab is restored from its journal.

use std::time::Duration;

use http::Method;
use labkit_cluster::client::{Client, Pipe};
use labkit_cluster::etcd::{
    AuthRequest, Compare, DeleteRangeRequest, PutRequest, RangeRequest, Request, RequestOp, TxnRequest,
    WatchRequest,
};
use labkit_course::{LabFolder, MemoryFiles, Submission};
use labkit_live::session::{Session, load_submission};
use labkit_notation::diagnostic::render_plain;
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::report::Report;
use labkit_sim::Pace;
use labkit_text::Language;
use serde_json::{Value, json};

use crate::{graded, in_session};

const ETCD: &str = "{etcd: {members: 3}}";
const API_SERVER: &str = "{etcd: {members: 1}, apiServer: {flags: {event-ttl: 1m}}}";
const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";

/// Creates a lab with one task. Each check is worth a point. A question that is never answered keeps the task open.
pub fn lab(cluster: &str, setup: &str, checks: &[&str]) -> LabFolder {
    let tasks = crate::task(&[checks, &["answer: {id: open, equals: '1'}"]].concat());
    crate::lab_from_yaml(cluster, &format!(" {setup}"), &tasks, " []")
}

/// Grades a submission from its file.
pub fn grade_file(lab: &LabFolder, submission: &Submission, seed: u64) -> Report {
    let files = MemoryFiles([("submission.yaml".to_owned(), submission.to_yaml().into_bytes())].into());
    let read = load_submission(&files, "", &lab.lab);
    let read = read.unwrap_or_else(|problems| panic!("{}", render_plain(&problems, Language::En)));
    graded(lab, &read, seed)
}

/// Checks that the work passes all checks of [`lab`] in each of the three ways. Returns its submission.
#[track_caller]
pub fn check(lab: &LabFolder, work: impl AsyncFnOnce(&Session)) -> Submission {
    let (live, submission, journal) = in_session(lab, Pace::Virtual, 1, async |session| {
        work(session).await;
        wait(1).await;
        (session.check().await, session.export().await, session.snapshot(1))
    });
    let journal = serde_json::from_value(json!(journal)).unwrap();
    let (restored, resubmitted) = in_session(lab, Pace::Virtual, 1, async |session| {
        assert_eq!(session.restore(&journal).await, [""; 0]);
        (session.check().await, session.export().await)
    });
    let (graded, regraded) = (grade_file(lab, &submission, 1), grade_file(lab, &resubmitted, 1));
    for (way, report) in
        [("live", live), ("graded", graded), ("restored", restored), ("resubmitted", regraded)]
    {
        assert_eq!(report.points + 1, report.points_max, "{way}: {:#?}\n{:#?}", report.tasks, report.steps);
        assert_eq!(report.bugs, [""; 0]);
    }
    submission
}

pub async fn wait(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

pub fn kubectl(session: &Session) -> Client {
    session.cluster().client("kubectl").unwrap()
}

pub async fn send(session: &Session, method: Method, path: &str, body: Value) {
    let (code, _) = kubectl(session).raw(method, path, Some(body).filter(Value::is_object)).await.unwrap();
    assert!(code < 300, "{path}: {code}");
}

/// Opens a session like `kubectl exec` or `kubectl attach`. `target` is the end of the path, with the query.
async fn open(client: &Client, target: &str) -> Option<Pipe> {
    let target = format!("/api/v1/namespaces/default/pods/{target}&stdout=true");
    client.upgrade(&target, "v5.channel.k8s.io").await.ok()
}

/// Writes to the standard input of a session, unless it has ended.
async fn write(session: &Pipe, bytes: &[u8]) {
    let _ = session.sender.send([&[0], bytes].concat().into()).await;
}

/// A lab with a pod for each name. The pod runs a shell, and a check passes when its readiness probe succeeds.
fn pods(probes: &[(&str, &str)]) -> LabFolder {
    let pod = |(name, probe): &(&str, &str)| {
        let probe = json!({"exec": {"command": ["sh", "-c", probe]}, "periodSeconds": 1});
        let container = json!({"name": "c", "image": "busybox", "stdin": true, "readinessProbe": probe});
        let spec = json!({"nodeName": "worker1", "containers": [container]});
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec})
    };
    let setup =
        json!([{"create": {"manifest": probes.iter().map(pod).collect::<Vec<_>>()}}, {"wait": "10s"}]);
    let ready =
        |(name, _): &(&str, &str)| format!("condition: {{of: {{kind: Pod, name: {name}}}, type: Ready}}");
    let checks: Vec<String> = probes.iter().map(ready).collect();
    let checks: Vec<&str> = checks.iter().map(String::as_str).collect();
    lab("{etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}", &setup.to_string(), &checks)
}

#[test]
fn input_to_containers_is_repeated_with_its_timing() {
    let lab = pods(&[
        ("typed", "test -e /tmp/done -a ! -e /tmp/late"),
        ("attached", "test -e /tmp/done"),
        ("binary", "test $(base64 /tmp/data) = AP8NCgM="),
        ("interrupted", "test -e /tmp/done -a ! -e /tmp/late"),
    ]);
    let submission = check(&lab, async |session| {
        let kubectl = kubectl(session);
        let typed = open(&kubectl, "typed/exec?command=sh&stdin=true&tty=true").await.unwrap();
        for key in b"cd /tmp\rsleep 2; touch done; sleep 3; touch late\r" {
            write(&typed, &[*key]).await;
        }
        let script = "command=sh&command=-c&command=touch+/tmp/done%3Bsleep+5%3Btouch+/tmp/late";
        let interrupted = open(&kubectl, &format!("interrupted/exec?{script}")).await.unwrap();
        wait(3).await;
        write(&typed, b"\x03").await;
        drop(interrupted);
        let attached = open(&kubectl, "attached/attach?stdin=true").await.unwrap();
        write(&attached, b"touch /tmp/done\n").await;
        let copy =
            "binary/exec?command=sh&command=-c&command=cat%3E/tmp/x%26%26mv+/tmp/x+/tmp/data&stdin=true";
        let copy = open(&kubectl, copy).await.unwrap();
        write(&copy, b"\0\xff\r\n\x03").await;
        copy.sender.send(vec![255, 0].into()).await.unwrap();
        wait(10).await;
    });
    let first = submission.steps.iter().find_map(|step| step.input.as_ref());
    assert_eq!(json!(first), json!({"session": 1, "stdin": "cd /tmp\n"}), "a step is a line, not a key");
}

#[test]
fn an_exec_step_reports_its_output_and_exit_code() {
    let mut submission = Submission::new("made");
    let steps = "[{exec: {pod: a, command: [sh], stdin: 'echo hi; exit 3'}}, {exec: {pod: b, command: [ls]}}, {input: {session: 7}}]";
    submission.steps = serde_yaml::from_str(steps).unwrap();
    let report = grade_file(&pods(&[("a", "true")]), &submission, 1);
    let results =
        report.steps.iter().skip(2).map(|step| (step.output.as_str(), step.error.as_deref().unwrap()));
    let expected = [
        ("hi", "command terminated with exit code 3"),
        ("", "pods \"b\" not found"),
        ("", "there is no session 7"),
    ];
    assert_eq!(results.collect::<Vec<_>>(), expected);
}

/// Writes a key if another one was last modified at this revision.
pub fn put_if_unchanged(key: &str, guard: &str, revision: i64) -> TxnRequest {
    TxnRequest {
        compare: vec![Compare::mod_revision(guard.to_owned(), revision)],
        success: vec![RequestOp::Put(PutRequest::new(key.to_owned(), "x"))],
        failure: Vec::new(),
    }
}

#[test]
fn leases_transactions_watches_and_users_of_etcd_are_replayed() {
    let checks = [
        "etcd: {keys: [{key: won, value: x}, {prefix: lost, count: 0}, {prefix: binary, count: 1}]}",
        "trace: {order: [{kind: UserAdd}, {to: etcd2, kind: Range, fields: {serializable: true}}]}",
        "trace: {order: [{to: etcdctl, kind: WatchResponse}]}",
    ];
    let submission = check(&lab(ETCD, "[]", &checks), async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        let _watch = etcdctl.watch(WatchRequest::key("won")).await.unwrap();
        let lease = etcdctl.lease_grant(0, 600).await.unwrap().id;
        // A client that renews an expired lease gets no error.
        drop(etcdctl.send(Request::LeaseKeepAlive { id: lease + 1 }).await);
        // The replay lacks this write, so its revisions differ.
        session.cluster().etcd_client("other").put(PutRequest::new("a", "x")).await.unwrap();
        let put =
            etcdctl.put(PutRequest { lease, ..PutRequest::new("binary", vec![0, 0xff]) }).await.unwrap();
        assert!(
            !etcdctl
                .txn(put_if_unchanged("lost", "binary", put.header.revision - 1))
                .await
                .unwrap()
                .succeeded
        );
        assert!(etcdctl.txn(put_if_unchanged("won", "binary", put.header.revision)).await.unwrap().succeeded);
        etcdctl
            .send(Request::Auth(AuthRequest::UserAdd { name: "bob".to_owned(), secret: None }))
            .await
            .unwrap();
        for member in ["etcd2", "etcd3"] {
            let read = RangeRequest { serializable: true, ..RangeRequest::key("won") };
            session.cluster().etcd().client_of_member("etcdctl", member).range(read).await.unwrap();
        }
    });
    let reads = submission.steps.iter().filter_map(|step| step.etcd_request.as_ref());
    assert_eq!(reads.filter(|request| request.method == "Range").count(), 1, "no check sees the other read");
}

#[test]
fn a_write_is_repeated_at_the_member_that_accepted_it() {
    check(
        &lab(ETCD, "[]", &["trace: {order: [{to: etcdctl, kind: PutResponse, text: revision=}]}"]),
        async |session| {
            session
                .fault(serde_json::from_value(json!({"id": "", "pause": "etcd1"})).unwrap())
                .await
                .unwrap();
            wait(5).await;
            let etcd3 = session.cluster().etcd().client_of_member("etcdctl", "etcd3");
            etcd3.put(PutRequest::new("a", "x")).await.unwrap();
        },
    );
}

#[test]
fn reads_are_repeated_if_a_check_depends_on_them() {
    let checks = [
        "etcd: {keys: [{prefix: /registry/priorityclasses/, count: 2}]}",
        "trace: {order: [{kind: GET, text: /secrets}]}",
        "requests: {by: curl, resource: configmaps}",
    ];
    let submission = check(&lab(API_SERVER, "[]", &checks), async |session| {
        let classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        for path in [classes, classes, "/api/v1/secrets", "/api/v1/pods"] {
            send(session, Method::GET, path, Value::Null).await;
        }
        kubectl(session).with_user_agent("curl").raw(Method::GET, CONFIG_MAPS, None).await.unwrap();
    });
    assert_eq!(submission.steps.len(), 3);
}

#[test]
fn a_dry_run_is_neither_counted_nor_recorded() {
    let setup = "[{create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: old}}}}]";
    let checks =
        ["requests: {resource: configmaps, is: 0}", "never: 1s, trace: {order: [{text: DELETE /api}]}"];
    let lab = lab(API_SERVER, setup, &checks);
    let options = json!({"apiVersion": "v1", "kind": "DeleteOptions", "dryRun": ["All"]});
    let mut submission = check(&lab, async |session| {
        send(session, Method::DELETE, &format!("{CONFIG_MAPS}/old"), options.clone()).await;
        send(
            session,
            Method::POST,
            &format!("{CONFIG_MAPS}?dryRun=All"),
            json!({"metadata": {"name": "new"}}),
        )
        .await;
    });
    assert_eq!(submission.steps, []);
    let request = json!({"method": "DELETE", "path": format!("{CONFIG_MAPS}/old"), "body": options});
    submission.steps.push(serde_json::from_value(json!({"request": request})).unwrap());
    assert_eq!(grade_file(&lab, &submission, 1).points, 2);
}

#[test]
fn a_compaction_at_the_current_revision_is_repeated_after_more_or_fewer_writes() {
    let with_writes = |count| {
        let setup = vec!["{etcdctl: put other x}"; count].join(", ");
        lab(ETCD, &format!("[{setup}]"), &["trace: {order: [{kind: Compact}]}"])
    };
    let submission = check(&with_writes(2), async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        etcdctl.put(PutRequest::new("password", "plain")).await.unwrap();
        let put = etcdctl.put(PutRequest::new("password", "encrypted")).await.unwrap();
        etcdctl.compact(put.header.revision).await.unwrap();
    });
    for count in [1, 3] {
        let recording =
            Grading::of(&with_writes(count), &submission, &GradeOptions::default()).run(Keep::History);
        assert_eq!(json!(recording.store)["oldest"], 1 + count + 2);
    }
}

#[test]
fn a_read_at_a_typed_revision_is_repeated_at_the_same_write() {
    let checks = [
        "trace: {order: [{kind: RangeResponse, to: etcdctl, fields: {count: 1}}]}",
        "trace: {order: [{kind: Range, fields: {key: setup, revision: 2}}]}",
        "trace: {order: [{kind: WatchResponse, to: etcdctl, fields: {events: [{type: PUT}]}}]}",
    ];
    check(&lab(ETCD, "[{etcdctl: put other x}]", &checks), async |session| {
        let etcdctl = session.cluster().etcd_client("etcdctl");
        // The replay lacks these writes, so its revisions differ.
        for _ in 0..3 {
            session.cluster().etcd_client("other").put(PutRequest::new("other", "x")).await.unwrap();
        }
        let revision = etcdctl.put(PutRequest::new("a", "x")).await.unwrap().header.revision;
        etcdctl.send(Request::DeleteRange(DeleteRangeRequest::prefix("a"))).await.unwrap();
        wait(1).await;
        etcdctl.range(RangeRequest { revision, ..RangeRequest::key("a") }).await.unwrap();
        etcdctl.range(RangeRequest { revision: 2, ..RangeRequest::key("setup") }).await.unwrap();
        let mut watch =
            etcdctl.watch(WatchRequest { start_revision: revision, ..WatchRequest::key("a") }).await.unwrap();
        let events = async { while watch.next().await.is_some() {} };
        let _ = tokio::time::timeout(Duration::from_secs(1), events).await;
    });
}

#[test]
fn checks_see_events_that_have_expired() {
    let checks = [
        "etcd: {keys: [{prefix: /registry/events/, count: 0}]}",
        "event: {reason: Tested, messageContains: hello}",
        "has: {of: {kind: Event, name: a}, fields: {reason: Tested}}",
        "has: {of: {kind: Event, fieldSelector: involvedObject.name=b}, count: 1}",
        "cel: {cel: \"all.map(e, e.note) == ['hello', 'hello']\", objects: {all: {kind: Event, apiVersion: events.k8s.io/v1}}}",
    ];
    let work = async |session: &Session| {
        for name in ["a", "b"] {
            let about = json!({"kind": "Pod", "namespace": "default", "name": name});
            let event = json!({"metadata": {"name": name}, "involvedObject": about, "reason": "Tested", "message": "hello"});
            send(session, Method::POST, "/api/v1/namespaces/default/events", event).await;
        }
        session.fast_forward(LabDuration::seconds(150)).await.unwrap();
    };
    // A lab keeps only the Events that its checks select, so each check has its own lab.
    for of_events in &checks[1..] {
        check(&lab(API_SERVER, "[]", &[checks[0], of_events]), work);
    }
}

#[test]
fn checks_see_messages_that_the_trace_has_dropped() {
    let checks = ["requests: {verb: create, code: 201, is: 1}", "trace: {order: [{kind: POST}]}"];
    let points = in_session(&lab(API_SERVER, "[]", &checks), Pace::Virtual, 1, async |session| {
        send(session, Method::POST, CONFIG_MAPS, json!({"metadata": {"name": "a"}})).await;
        let trace = session.cluster().world().trace();
        let response = trace.records().iter().rev().find_map(|record| record.payload_as().cloned());
        let response: labkit_cluster::client::HttpResponse = response.unwrap();
        for _ in 0..5 {
            for _ in 0..45_000 {
                trace.record("a", "b", response.clone());
            }
            wait(3).await;
        }
        assert!(trace.records().iter().all(|record| record.payload.kind() != "POST"));
        session.check().await.points
    });
    assert_eq!(points, 2);
}

#[test]
fn large_and_deep_objects_are_submitted() {
    let checks = ["has: {of: {kind: ConfigMap, labelSelector: large}, count: 2}"];
    check(&lab(API_SERVER, "[]", &checks), async |session| {
        let deep = (0..60).fold(json!(1), |inner, _| json!({"a": inner}));
        for name in ["a", "b"] {
            let metadata = json!({"name": name, "labels": {"large": ""}});
            let body = json!({"metadata": metadata, "data": {"a": "x".repeat(550_000)}, "unknown": deep});
            send(session, Method::POST, CONFIG_MAPS, body).await;
        }
    });
}

#[test]
fn a_restored_lab_keeps_its_breaks() {
    let lab = lab("{etcd: {members: 1}}", "[]", &["etcd: {keys: [{key: a, value: x}]}"]);
    let mut journal = json!(in_session(&lab, Pace::Virtual, 1, async |session| session.snapshot(1)));
    journal["steps"] = json!([{"atMs": 10_800_000, "step": {"etcdctl": "put a x"}}]);
    journal["atMs"] = json!(10_805_000);
    let restored = in_session(&lab, Pace::Virtual, 1, async |session| {
        session.restore(&serde_json::from_value(journal).unwrap()).await;
        (session.check().await.points, session.snapshot(1).at_ms / 1000)
    });
    assert_eq!(restored, (1, 10_805));
}

#[test]
fn a_task_that_ends_while_the_clock_is_stopped_keeps_its_last_step() {
    let task = |key: &str| {
        let check =
            format!("{{id: c, title: {{en: c}}, points: 1, etcd: {{keys: [{{key: {key}, value: x}}]}}}}");
        format!("\n  - id: {key}\n    checks: [{check}]")
    };
    let lab = crate::lab_from_yaml("{etcd: {members: 1}}", " []", &["a", "b", "c"].map(task).concat(), " []");
    let (submission, journal, before_second) = in_session(&lab, Pace::Virtual, 1, async |session| {
        wait(1).await;
        // Virtual time stands still as long as there is work to do.
        for key in ["a", "b", "c"] {
            session.cluster().etcd_client("etcdctl").put(PutRequest::new(key, "x")).await.unwrap();
            session.check().await;
        }
        (session.export().await, session.snapshot(1), session.snapshot_before_task(1, 1).unwrap())
    });
    assert_eq!((before_second.steps().len(), before_second.later_steps().count()), (1, 1));
    let resubmitted = in_session(&lab, Pace::Virtual, 1, async |session| {
        session.restore(&journal).await;
        wait(1).await;
        session.export().await
    });
    for submission in [submission, resubmitted] {
        assert_eq!(grade_file(&lab, &submission, 1).points, 3, "{}", submission.to_yaml());
    }
}

#[test]
fn work_from_releases_whose_pods_stopped_at_once_is_replayed_with_their_timing() {
    let pod = |image: &str| {
        let spec = json!({"nodeName": "worker1", "containers": [{"name": "c", "image": image}]});
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"}, "spec": spec})
    };
    let setup = json!([{"create": {"manifest": pod("ngnix")}}, {"wait": "10s"}]);
    let is_new = "has: {of: {kind: Pod, name: web}, fields: {spec: {containers: [{image: nginx}]}}}";
    let lab = lab("{etcd: {members: 1}, apiServer: {}, nodes: {count: 1}}", &setup.to_string(), &[is_new]);
    let mut submission = check(&lab, async |session| {
        session.cluster().world().reproduce(labkit_sim::Edition::FIRST, Default::default());
        send(session, Method::DELETE, "/api/v1/namespaces/default/pods/web", Value::Null).await;
        session.cluster().world().settle().await;
        send(session, Method::POST, "/api/v1/namespaces/default/pods", pod("nginx")).await;
    });
    assert_eq!(submission.steps[0].at, submission.steps[1].at);
    assert_eq!(grade_file(&lab, &Submission { played: None, ..submission.clone() }, 1).points, 1);
    // In a new run, the old pod is still there.
    let new = check(&lab, async |session| {
        send(session, Method::DELETE, "/api/v1/namespaces/default/pods/web", Value::Null).await;
        wait(1).await;
        send(session, Method::POST, "/api/v1/namespaces/default/pods", pod("nginx")).await;
    });
    submission.played.as_mut().unwrap().edition = new.played.unwrap().edition;
    assert_eq!(grade_file(&lab, &submission, 1).points, 0);
}
