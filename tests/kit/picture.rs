//! Tests the pictures of graded runs.

use std::collections::BTreeMap;

use labkit_course::LabFolder;
use labkit_replay::{GradeOptions, Grading, Keep, grade};
use labkit_reports::picture::{Excerpt, FrameKind, Part, Picture, Selection};

use crate::{lab, lab_from_yaml};

const TASK: &str = "\n  - id: wait\n    checks: [{id: any, title: Any, points: 1, cel: {cel: 'true'}}]";

fn options() -> GradeOptions {
    GradeOptions { seed: 1, trusted: true, ..GradeOptions::default() }
}

fn excerpt(lab: &LabFolder) -> Excerpt {
    Grading::of(lab, &lab.solution, &options()).run(Keep::Picture).into_excerpt(lab, &options()).1
}

fn select(excerpt: &Excerpt, options: &str) -> Picture {
    excerpt.picture(&Selection::parse(options).unwrap(), 40).unwrap()
}

/// Returns each value that a part takes.
fn history<'a>(picture: &'a Picture, prefix: &str) -> Vec<&'a Part> {
    let first = picture.scene.iter().map(|(id, part)| (id, Some(part)));
    let later = picture.frames.iter().flat_map(|frame| &frame.set).map(|(id, part)| (id, part.as_ref()));
    first.chain(later).filter(|(id, _)| id.starts_with(prefix)).filter_map(|(_, part)| part).collect()
}

#[test]
fn a_check_selects_all_thirteen_arrows_and_the_report_stays_the_same() {
    let lab = lab("session-4/thirteen-arrows");
    let (report, excerpt) =
        Grading::of(&lab, &lab.solution, &options()).run(Keep::Picture).into_excerpt(&lab, &options());
    assert!(report == grade(&lab, &lab.solution, &options()));
    let picture = select(&excerpt, "check=arrows");
    let arrows: Vec<_> = picture.frames.iter().filter(|frame| frame.kind.is_message()).collect();
    assert_eq!((arrows.len(), arrows[12].text.as_str()), (13, "PUT deployments/web/status"));
    assert!(arrows[10].text.starts_with("PUT replicasets/") && arrows[10].agent == "replicaset-controller");
    let pod = history(&picture, "pod/default/web-");
    assert_eq!((pod[0].status.as_str(), pod[0].on.as_str()), ("Pending", ""));
    assert!(pod.last().is_some_and(|pod| pod.status != "Pending" && pod.on.starts_with("worker")));

    let cut = select(&excerpt, "task=cut components=kubectl,apiServer");
    assert!(cut.scene.contains_key("fault/apart") && cut.frames[0].kind == FrameKind::Fault);
    assert!(
        cut.shown > 0
            && cut.frames.iter().all(|frame| ["", "kubectl", "apiServer/0"].contains(&&*frame.from))
    );
    let error = excerpt.picture(&Selection::parse("components=nobody").unwrap(), 40).unwrap_err();
    assert!(
        error.en.starts_with("the run has no messages of `nobody`; available: `apiServer/0`"),
        "{error:?}"
    );
}

#[test]
fn an_election_shows_roles_terms_and_its_time() {
    let picture = select(&excerpt(&lab("session-2/kill-the-leader")), "");
    let crash = picture.frames.iter().find(|frame| frame.kind == FrameKind::Fault).unwrap();
    let old = crash.to.strip_prefix("etcd/").unwrap();
    assert_eq!(
        (picture.scene[old].role.as_deref(), crash.set[old].as_ref().unwrap().state.as_deref()),
        (Some("leader"), Some("down"))
    );
    let won = picture.frames.iter().find(|frame| frame.text.starts_with("BecomeLeader")).unwrap();
    assert!(won.at_ms >= crash.at_ms + 1_000);
    let term = picture.scene[old].term.unwrap();
    let parts = history(&picture, &won.from);
    let roles: Vec<_> = parts.iter().filter_map(|part| part.role.as_deref().zip(part.term)).collect();
    assert!(
        roles.ends_with(&[("preCandidate", term), ("candidate", term + 1), ("leader", term + 1)]),
        "{roles:?}"
    );
}

#[test]
fn a_large_cluster_is_counted_and_pods_survive_compaction() {
    let cluster = "{etcd: {members: 1}, apiServer: {flags: {etcd-compaction-interval: 2s}}, scheduler: {}, nodes: {count: 14}}";
    let steps = "
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {nodeName: worker2, containers: [{name: a, image: nginx}]}}}
  - wait: 5s
  - kubectl: label pod web a=b
  - wait: 9s";
    let picture = select(&excerpt(&lab_from_yaml(cluster, " []", TASK, steps)), "");
    let statuses: BTreeMap<_, _> =
        history(&picture, "pod/").iter().map(|pod| (&*pod.status, &*pod.on)).collect();
    assert_eq!((statuses["Pending"], statuses["Running"]), ("", "worker2"), "{statuses:?}");
    assert_eq!(picture.scene.keys().filter(|id| id.starts_with("node/")).count(), 12);
    assert_eq!(picture.scene["more/node"].count, 2);
}

#[test]
fn a_long_run_has_a_bounded_picture_that_ends_in_the_right_state() {
    let round = "\n  - stop: etcd1\n  - wait: 100ms\n  - start: etcd1\n  - etcdctl: put a b\n  - wait: 100ms";
    let steps = round.repeat(50) + "\n  - stop: etcd1";
    let picture = select(&excerpt(&lab_from_yaml("{etcd: {members: 1}}", " []", TASK, &steps)), "");
    assert!(picture.frames.len() <= 80 && picture.shown < picture.messages, "{}", picture.frames.len());
    assert_eq!(history(&picture, "etcd1").last().unwrap().state.as_deref(), Some("down"));
}

#[test]
fn a_run_has_the_writes_of_each_component_and_the_stages_of_requests() {
    let writes = excerpt(&lab("session-3/webhook-outage")).writes;
    let controllers = writes.by("controllerManager").unwrap();
    let replica_sets =
        controllers.iter().find(|(writer, _)| writer.controller.as_deref() == Some("replicaset-controller"));
    assert_eq!(Vec::from_iter(replica_sets.unwrap().1), ["pods", "replicasets"]);
    assert!(writes.by("apiServer").unwrap()[0].1.contains("/registry/pods"));

    let (request, stages) = writes.request("/registry/pods/default/ann").unwrap();
    assert_eq!(request, "create /api/v1/namespaces/default/pods");
    assert!(stages[3].1.iter().any(|result| result.en.starts_with("MutatingAdmissionWebhook changed")));
    assert!(writes.request("ann").unwrap_err().en.contains("`/registry/pods/default/ann`"));
}
