//! A replay gets the date, the versions and the webhooks' answers of the live lab, and names a step that still differs.

use http::Method;
use labkit_cluster::etcd::{PutRequest, RequestOp, TxnRequest};
use labkit_course::{LabFolder, Submission};
use labkit_live::Snapshot;
use labkit_live::session::{Session, boot_cluster};
use labkit_reports::report::StepOutcome;
use labkit_sim::Pace;
use labkit_text::Language;
use serde_json::{Value, json};

use crate::replay::{check, grade_file, kubectl, lab, put_if_unchanged, send, wait};
use crate::{in_session, lab_from_yaml, printed};

const API_SERVER: &str = "{etcd: {members: 1}, apiServer: {}}";
const CLUSTER: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}";
const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const JOBS: &str = "/apis/batch/v1/namespaces/default/jobs";
const HUNG_JOB: &str = "[{kubectl: \"create cronjob sales --image=busybox '--schedule=* * * * *' -- sleep 86400\"}, \
    {wait: 61s}, {patch: {kind: CronJob, name: sales, patch: {spec: {suspend: true}}}}]";
const NO_JOB: &str = "has: {of: {kind: Job}, count: 0}";

/// Starts or resumes a lab on a computer with this date.
fn on_date<T>(
    lab: &LabFolder,
    date: &str,
    saved: Option<&Snapshot>,
    work: impl AsyncFnOnce(&Session) -> T,
) -> T {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        world.clock().set_start_date(date.parse().unwrap());
        let cluster = boot_cluster(&world, &lab.lab.cluster, saved).await.unwrap();
        let session = Session::start(lab.clone(), cluster, 1).await;
        if let Some(saved) = saved {
            assert_eq!(session.restore(saved).await, [""; 0]);
        }
        work(&session).await
    })
}

async fn get(session: &Session, path: &str) -> Value {
    serde_json::from_slice(&kubectl(session).raw(Method::GET, path, None).await.unwrap().1).unwrap()
}

async fn delete_the_job(session: &Session) -> (Submission, Snapshot) {
    let jobs = get(session, JOBS).await;
    let name = jobs["items"][0]["metadata"]["name"].as_str().unwrap();
    send(session, Method::DELETE, &format!("{JOBS}/{name}"), Value::Null).await;
    wait(5).await;
    (session.export().await, session.snapshot(1))
}

/// The replay lacks this write, so its revisions differ.
async fn shift_revisions(session: &Session) {
    session.cluster().etcd_client("other").put(PutRequest::new("other", "x")).await.unwrap();
}

#[test]
fn a_job_has_the_same_name_on_another_day_even_in_work_without_a_date() {
    let lab = lab(CLUSTER, HUNG_JOB, &[NO_JOB]);
    let (mut submission, saved) = on_date(&lab, "2027-03-09T11:47:31Z", None, delete_the_job);
    assert_eq!(grade_file(&lab, &submission, 1).points, 1);
    assert_eq!(json!(submission.played.as_mut().unwrap().date.take()), "2027-03-09T11:47:31Z");
    assert_eq!(grade_file(&lab, &submission, 1).points, 1);
    let mut undated = json!(saved);
    undated["date"].take();
    for saved in [saved, serde_json::from_value(undated).unwrap()] {
        let resumed =
            on_date(&lab, "2027-04-01T00:00:00Z", Some(&saved), async |session| session.check().await);
        assert_eq!(resumed.points, 1);
    }
}

#[test]
fn an_audit_id_stays_with_its_request_after_a_dry_run_and_a_refusal() {
    let audited = "{etcd: {members: 1}, controlPlane: {}, apiServer: {flags: {audit-log-path: /var/log/kubernetes/audit.log, \
        audit-policy-file: '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, verbs: [delete]}]}'}}}";
    let question = "answer: {id: deletion, oneOf: \"requests.filter(r, r.verb == 'delete' && r.writes.size() > 0).map(r, r.auditID)\"}";
    check(&lab(audited, "[]", &[question]), async |session| {
        let path = format!("{CONFIG_MAPS}/a");
        assert_eq!(kubectl(session).raw(Method::DELETE, &path, None).await.unwrap().0, 404);
        send(session, Method::POST, CONFIG_MAPS, json!({"metadata": {"name": "a"}})).await;
        send(session, Method::DELETE, &format!("{path}?dryRun=All"), Value::Null).await;
        send(session, Method::DELETE, &path, Value::Null).await;
        wait(1).await;
        let reports = json!(session.cluster().request_reports().all());
        let deletion = reports.as_array().unwrap().iter().rfind(|report| report["verb"] == "delete").unwrap();
        session.answer("deletion", deletion["auditID"].clone()).await.unwrap();
    });
}

#[test]
fn jobs_keep_their_names_after_checks_that_take_longer_in_grading() {
    let task = |id: &str| {
        let setup = HUNG_JOB.replace("sales", id);
        let check = format!("{{id: c, title: {{en: C}}, points: 1, always: 2m, {NO_JOB}}}");
        let ready = "{id: r, title: {en: R}, points: 0, has: {of: {kind: Event, fieldSelector: reason=NodeNotReady}, count: 0}}";
        format!("\n  - id: {id}\n    setup: {setup}\n    checks: [{check}, {ready}]")
    };
    let lab = lab_from_yaml(CLUSTER, " []", &["one", "two"].map(task).concat(), " []");
    let submission = on_date(&lab, "2027-03-09T11:47:31Z", None, async |session| {
        for _ in 0..2 {
            delete_the_job(session).await;
            wait(200).await;
        }
        session.export().await
    });
    let report = grade_file(&lab, &submission, 1);
    assert!(report.passed(), "{:?}", report.failed());
    assert_eq!(report.divergence, None);
}

#[test]
fn a_json_patch_an_eviction_and_a_nested_transaction_meet_their_versions() {
    let checks = [
        "has: {of: {kind: ConfigMap, name: a}, fields: {data: {b: c}}}",
        "has: {of: {kind: Pod}, count: 0}",
        "etcd: {keys: [{key: won, value: x}, {prefix: lost, count: 0}]}",
        "requests: {verb: get, resource: configmaps, is: 0}",
    ];
    check(&lab(API_SERVER, "[]", &checks), async |session| {
        shift_revisions(session).await;
        send(session, Method::POST, CONFIG_MAPS, json!({"metadata": {"name": "a"}})).await;
        let version = get(session, CONFIG_MAPS).await["items"][0]["metadata"]["resourceVersion"].take();
        let patch = json!([
            {"op": "test", "path": "/metadata/resourceVersion", "value": version},
            {"op": "add", "path": "/data", "value": {"b": "c"}},
        ]);
        let path = format!("{CONFIG_MAPS}/a");
        let content_type = "application/json-patch+json";
        kubectl(session)
            .raw_with_content_type(Method::PATCH, &path, Some(patch), content_type)
            .await
            .unwrap();

        let pods = "/api/v1/namespaces/default/pods";
        let spec = json!({"containers": [{"name": "c", "image": "nginx"}]});
        send(session, Method::POST, pods, json!({"metadata": {"name": "a"}, "spec": spec})).await;
        let current = get(session, pods).await["items"][0]["metadata"]["resourceVersion"].take();
        for (version, code) in [(version, 409), (current, 201)] {
            let eviction = json!({
                "apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "a"},
                "deleteOptions": {"preconditions": {"resourceVersion": version}},
            });
            let sent =
                kubectl(session).raw(Method::POST, &format!("{pods}/a/eviction"), Some(eviction)).await;
            assert_eq!(sent.unwrap().0, code);
        }

        let etcdctl = session.cluster().etcd_client("etcdctl");
        let revision = etcdctl.put(PutRequest::new("guard", "x")).await.unwrap().header.revision;
        let nested =
            [put_if_unchanged("lost", "guard", revision - 1), put_if_unchanged("won", "guard", revision)];
        etcdctl
            .txn(TxnRequest { success: nested.map(RequestOp::Txn).into(), ..TxnRequest::default() })
            .await
            .unwrap();
    });
}

#[test]
fn a_read_of_a_past_version_keeps_its_distance() {
    let lab = lab(API_SERVER, "[]", &["requests: {verb: list, resource: configmaps, is: 2}"]);
    let submission = check(&lab, async |session| {
        shift_revisions(session).await;
        send(session, Method::POST, CONFIG_MAPS, json!({"metadata": {"name": "a"}})).await;
        let version = get(session, CONFIG_MAPS).await["metadata"]["resourceVersion"].take();
        send(session, Method::DELETE, &format!("{CONFIG_MAPS}/a"), Value::Null).await;
        let query = format!("resourceVersionMatch=Exact&resourceVersion={}", version.as_str().unwrap());
        get(session, &format!("{CONFIG_MAPS}?{query}")).await;
    });
    let path = &submission.steps.last().unwrap().request.as_ref().unwrap().path;
    assert!(path.ends_with("resourceVersion=1-ago"), "{path}");
    assert_eq!(grade_file(&lab, &submission, 1).steps.last().unwrap().error, None);
}

#[test]
fn a_write_that_is_committed_after_its_client_has_given_up_is_replayed() {
    let checks = [
        "has: {of: {kind: ConfigMap, name: a}, fields: {data: {k: v}}}",
        "etcd: {keys: [{key: b, value: x}]}",
    ];
    check(&lab(API_SERVER, "[]", &checks), async |session| {
        let pause = serde_json::from_value(json!({"id": "pause", "pause": "etcd1"})).unwrap();
        session.fault(pause).await.unwrap();
        let patience = std::time::Duration::from_secs(1);
        let kubectl = kubectl(session);
        let create = kubectl.raw(
            Method::POST,
            CONFIG_MAPS,
            Some(json!({"metadata": {"name": "a"}, "data": {"k": "v"}})),
        );
        assert!(tokio::time::timeout(patience, create).await.is_err());
        let etcdctl = session.cluster().etcd_client("etcdctl");
        assert!(tokio::time::timeout(patience, etcdctl.put(PutRequest::new("b", "x"))).await.is_err());
        session.heal("pause").await.unwrap();
        wait(3).await;
    });
}

#[test]
fn a_revision_in_a_command_on_a_node_is_noticed() {
    let lab = lab(CLUSTER, "[]", &[]);
    in_session(&lab, Pace::Virtual, 1, async |session| {
        for (flag, is_copied) in [("--rev=1", false), ("--rev 285", true)] {
            let command = vec![format!("echo etcdctl get a {flag}")];
            let _process =
                session.open_on_node("worker1".to_owned(), command, false, None, labkit_text::Language::En);
            wait(1).await;
            assert_eq!(session.has_copied_revision(), is_copied);
        }
    });
}

#[test]
fn the_first_step_that_differs_is_named_and_every_step_is_kept() {
    let setup = "[{kubectl: create configmap a}, {kubectl: create configmap b}]";
    let (submission, saved) = in_session(&lab(API_SERVER, setup, &[]), Pace::Virtual, 1, async |session| {
        for name in ["a", "b"] {
            wait(2).await;
            send(session, Method::DELETE, &format!("{CONFIG_MAPS}/{name}"), Value::Null).await;
        }
        wait(1).await;
        (session.export().await, session.snapshot(1))
    });
    let changed = lab(API_SERVER, "[]", &[]);
    let report = grade_file(&changed, &submission, 1);
    assert!(report.to_markdown(Language::En).contains("the replay first differs at 2s of task one"));
    let divergence = report.divergence.unwrap();
    assert_eq!(divergence.live, StepOutcome::Accepted);
    let expected = format!("kubectl delete --raw '{CONFIG_MAPS}/a': configmaps \"a\" not found");
    assert_eq!(format!("{}: {}", divergence.command, divergence.error.unwrap().en), expected);

    let mut adapted = saved.clone();
    assert!(adapted.adapt_to(&changed.lab));
    in_session(&changed, Pace::Virtual, 1, async |session| {
        assert_eq!(session.restore(&saved).await, [expected]);
        wait(1).await;
        assert_eq!(json!(session.snapshot(1))["steps"].to_string(), json!(saved)["steps"].to_string());
    });
    in_session(&changed, Pace::Virtual, 1, async |session| {
        session.restore(&adapted).await;
        assert_eq!(session.snapshot(1).steps(), saved.steps());
    });
}

#[test]
fn the_answers_of_an_outside_webhook_are_replayed_in_order() {
    let rule = json!({"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]});
    let webhook = json!({
        "name": "hook.example.com", "clientConfig": {"url": "https://127.0.0.1:9443/"}, "rules": [rule],
        "sideEffects": "None", "admissionReviewVersions": ["v1"],
    });
    let configuration = json!({
        "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
        "metadata": {"name": "hook"}, "webhooks": [webhook],
    });
    let setup = json!([{"create": {"manifest": configuration}}, {"wait": "1s"}]).to_string();
    let lab =
        lab(API_SERVER, &setup, &["has: {of: {kind: ConfigMap, name: a}, fields: {data: {try: second}}}"]);
    // Virtual time has no sockets, so both calls fail.
    let mut saved = json!(in_session(&lab, Pace::Virtual, 1, async |session| {
        for attempt in ["first", "second"] {
            let object = json!({"metadata": {"name": "a"}, "data": {"try": attempt}});
            assert_eq!(kubectl(session).raw(Method::POST, CONFIG_MAPS, Some(object)).await.unwrap().0, 500);
            wait(1).await;
        }
        session.snapshot(1)
    }));
    let answers = saved["webhooks"].as_array_mut().unwrap();
    assert_eq!((answers.len(), &answers[0]["answer"]["about"]), (1, &json!("CREATE configmaps default/a")));
    let response = json!({"uid": "(uid of the request)", "allowed": true});
    let review =
        json!({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response});
    let mut allowed = answers[0].clone();
    allowed["answer"]["after"] = json!(1);
    allowed["answer"]["code"] = json!(200);
    allowed["answer"]["body"] = json!(review.to_string());
    answers.push(allowed);
    saved["steps"][1]["outcome"] = json!("accepted");
    let saved: Snapshot = serde_json::from_value(saved).unwrap();
    let mut adapted = saved.clone();
    assert!(adapted.adapt_to(&lab.lab));
    for saved in [saved, adapted] {
        check(&lab, async |session| assert_eq!(session.restore(&saved).await, [""; 0]));
    }
}

#[test]
fn an_edit_that_no_longer_fits_fails_its_step() {
    let edits = json!([{"file": "/etc/hosts", "changes": [{"line": 1, "remove": 1, "context": {"removed": ["gone"]}}]}]);
    let steps = json!([
        {"node": {"name": "worker1", "command": ["vi /etc/hosts; true"], "edits": edits}},
        {"node": {"name": "worker1", "terminal": 1, "stdin": "vi /etc/hosts\n"}},
        {"node": {"name": "worker1", "terminal": 1, "edits": edits}},
    ]);
    let submission = Submission { steps: serde_json::from_value(steps).unwrap(), ..Submission::new("made") };
    let report = grade_file(&lab(CLUSTER, "[]", &[]), &submission, 1);
    let error = "the edit of /etc/hosts no longer fits: the text that was at line 1 is not in the file";
    assert_eq!(printed(&report), [error, "", error]);
}

/// Edits of these releases have only line numbers. If a file needs other lines, keep the old ones for their replays.
#[test]
fn the_files_on_a_node_keep_the_lines_that_released_edits_count() {
    let lab = lab(&CLUSTER.replace("nodes:", "controlPlane: {}, nodes:"), "[]", &[]);
    let lines_with = |winners: Value| {
        let files = "/etc/hosts /etc/default/kubelet /etc/kubernetes/*.conf /etc/kubernetes/manifests/* \
            /etc/systemd/system/*.service /usr/lib/systemd/system/*/* /var/lib/kubelet/config.yaml";
        let command = format!("for file in {files}; do echo $file $(wc -l < $file); done");
        let mut submission = json!(Submission::new("made"));
        submission["steps"] = json!([{"node": {"name": "master", "command": [command]}}]);
        submission["played"] =
            json!({"chance": 1, "winners": winners, "tasks": [{"id": "one", "lasted": "1s"}]});
        printed(&grade_file(&lab, &serde_json::from_value(submission).unwrap(), 1))[0].to_owned() + "\n"
    };
    assert_eq!(lines_with(json!({})), include_str!("testdata/0.1.0-2718534/lines.txt"));
    assert_eq!(
        lines_with(json!({"latencies": "simulated"})),
        include_str!("testdata/0.1.0-f5be279c/lines.txt")
    );
}
