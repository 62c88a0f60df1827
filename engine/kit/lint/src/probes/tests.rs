//! One small lab with a mistake for each probe.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_replay::{Keep, SharedStart};

use super::{fakes, guesses, shortcuts, variations};
use crate::observed::with_observed_solution;
use crate::subject::Subject;

const ETCD: &str = "cluster: {etcd: {members: 1}}";
const API: &str = "cluster: {etcd: {members: 1}, apiServer: {flags: {authorization-mode: RBAC}}}";
const NODES: &str =
    "cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}";

const CREATE_SHOP: &str = "steps: [{kubectl: create deployment shop --image=nginx}]";

/// Probes a lab with one task, whose checks are named c0, c1 and so on.
#[track_caller]
fn check(probe: fn(&Subject<'_>), lab: &str, checks: &[&str], solution: &str, expected: &[&str]) {
    let head = "apiVersion: labkit.dev/v1";
    let checks = checks
        .iter()
        .enumerate()
        .map(|(index, check)| format!("{{id: c{index}, title: C, points: 1, {check}}}"));
    let checks = checks.into_iter().collect::<Vec<_>>().join(", ");
    let lab = format!(
        "{head}\nkind: Lab\nmetadata: {{name: made}}\ntitle: Made\nminutes: 1\n{lab}\n\
         tasks: [{{id: t, checks: [{checks}]}}]\n"
    );
    let files = [
        ("lab.yaml", lab),
        ("README.md", "{{task t}}\n".to_owned()),
        ("solution/submission.yaml", format!("{head}\nkind: Submission\nlab: made\n{solution}\n")),
    ];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
    let lab = load_lab(&files, "").and_then(LabFolder::with_valid_submissions).unwrap();
    let lab = with_observed_solution(&lab);
    let start = SharedStart::new(Keep::Observation);
    let subject = Subject::new(&lab, 0, &start);
    assert_eq!(subject.solved.points(), lab.lab.points_max(), "{:#?}", subject.solved.checks);
    probe(&subject);
    let findings = subject.log.into_inner().findings;
    let found: Vec<_> =
        findings.iter().map(|finding| format!("{}: {}", finding.probe, finding.what.en)).collect();
    assert_eq!(found, expected);
}

#[test]
fn answers_must_not_replace_the_work() {
    let question = "answer: {id: q, equals: '4711'}";
    let deed = "etcd: {keys: [{key: a}]}";
    let solution = "steps: [{etcdctl: put a b}]\nanswers: {q: 4711}";
    let found = "answers.t: answering without doing the work earns all points of t/c0";
    check(shortcuts::probe, ETCD, &[question], solution, &[found]);
    check(shortcuts::probe, ETCD, &[question, deed], solution, &[]);
}

#[test]
fn answers_must_not_be_guessed() {
    let checks = [
        r#"answer: {id: lenient, oneOf: "answers.lenient.contains('zebra') ? [answers.lenient] : []"}"#,
        "answer: {id: member, equals: etcd.leader.name}",
        "answer: {id: small, equals: '2'}",
        "answer: {id: limited, equals: '2', tries: 1}",
        "answer: {id: large, equals: '4711'}",
    ];
    let solution = "answers: {lenient: zebra, member: etcd1, small: 2, limited: 2, large: 4711}";
    let found = [
        "guess-list.t: a list of guesses that includes the right answer passes t/c0",
        "guess-words.t: a list of guesses that includes the right answer passes t/c0",
        "guessable.t: trying a few answers passes t/c1, t/c2; set `tries` or `penalty`",
    ];
    check(guesses::probe, ETCD, &checks, solution, &found);
}

#[test]
fn reading_or_deleting_must_not_count_as_a_repair() {
    let lab = format!("{API}\nsetup: [{{kubectl: create configmap prices --from-literal=tea=1}}]");
    let solution = "steps: [{patch: {kind: ConfigMap, name: prices, patch: {data: {tea: '2'}}}}]";
    let any = "requests: {resource: configmaps, name: prices}";
    let patch = "requests: {verb: patch, name: prices}";
    let found = "reads.t: reading instead of writing passes t/c0";
    check(fakes::probe, &lab, &[any, patch], solution, &[found]);
    let found = "delete.t: deleting ConfigMap prices earns all points of t/c0";
    check(shortcuts::probe, &lab, &[any], solution, &[found]);
    check(shortcuts::probe, &lab, &[any, patch], solution, &[]);
}

#[test]
fn a_grant_needs_a_limit() {
    let solution = "steps: [{kubectl: create role reader --verb=get --resource=pods}, \
                    {kubectl: create rolebinding bob --role=reader --user=bob}]";
    let may = "can: {as: bob, verb: get, resource: pods}";
    let may_not = "can: {as: bob, verb: delete, resource: pods, is: false}";
    let found = "admin.t: making everybody a cluster administrator earns all points of t/c0";
    check(shortcuts::probe, API, &[may], solution, &[found]);
    check(shortcuts::probe, API, &[may, may_not], solution, &[]);
}

#[test]
fn a_result_must_not_be_built_by_hand() {
    let solution = r#"steps:
  - etcdctl: >-
      put /registry/configmaps/default/prices
      '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "prices", "namespace": "default"}}'"#;
    let found = "rebuild.t: creating ConfigMap prices by hand earns all points of t/c0";
    check(shortcuts::probe, API, &["has: {of: {kind: ConfigMap, name: prices}}"], solution, &[found]);
}

#[test]
fn the_tool_is_free() {
    let manager = r#"cel: "shop.metadata.managedFields[0].manager == 'kubectl-create'", objects: {shop: {kind: Deployment, name: shop, managedFields: true}}"#;
    let found = ["yaml.t: applying a manifest instead of running a command fails t/c0"];
    check(variations::probe, API, &[manager], CREATE_SHOP, &found);
}

#[test]
fn a_restart_is_free() {
    let single = "has: {of: {kind: ReplicaSet}, count: 1}";
    let found = "restart.t: a rolling restart of Deployment shop fails t/c0";
    check(variations::probe, NODES, &[single], CREATE_SHOP, &[found]);
}

#[test]
fn separate_writes_must_not_count_as_a_transaction() {
    let solution = r#"steps: [{etcdctl: "txn\nversion(\"a\") = \"0\"\n\nput a 1\nput b 2"}]"#;
    let both = "etcd: {keys: [{key: a}, {key: b}]}";
    let together = "cel: {cel: 'a[0].revision == b[0].revision', history: {a: a, b: b}}";
    let found = "no-txn.t: writing without a transaction earns all points of t/c0";
    check(shortcuts::probe, ETCD, &[both], solution, &[found]);
    check(shortcuts::probe, ETCD, &[both, together], solution, &[]);
}
