//! Tests the graph of an application as a function of its objects and calls.

use std::sync::Arc;

use jiff::Timestamp;
use labkit_api::ObjectKey;
use labkit_objects::{Object, Objects};
use labkit_reports::application::{ApplicationGraph, Breakage, Callee, PodCall};
use serde_json::{Value, json};

/// The time at which all objects were created, in seconds.
const CREATED: i64 = 10;

/// Creates an object from `KIND/NAME` and its other fields in YAML.
fn object(reference: &str, fields: &str) -> Value {
    let (kind, name) = reference.split_once('/').unwrap();
    let mut object: Value = serde_yaml::from_str(&format!("{{kind: {kind}, {fields}}}")).unwrap();
    object["apiVersion"] = json!(match kind {
        "Deployment" | "ReplicaSet" => "apps/v1",
        "Job" => "batch/v1",
        "Ingress" => "networking.k8s.io/v1",
        _ => "v1",
    });
    let created = Timestamp::from_second(CREATED).unwrap().to_string();
    object["metadata"] = json!({"namespace": "shop", "name": name, "uid": reference, "creationTimestamp": created, "labels": {"app": name}});
    object
}

fn with(mut object: Value, pointer: &str, value: impl Into<Value>) -> Value {
    *object.pointer_mut(pointer).unwrap() = value.into();
    object
}

fn owned(mut object: Value, owner: &str) -> Value {
    let (kind, name) = owner.split_once('/').unwrap();
    object["metadata"]["ownerReferences"] =
        json!([{"kind": kind, "name": name, "uid": owner, "controller": true}]);
    object
}

fn pod(name: &str, spec: &str) -> Value {
    let status = "{phase: Running, conditions: [{type: Ready, status: 'True'}]}";
    object(&format!("Pod/{name}"), &format!("spec: {{{spec}}}, status: {status}"))
}

fn service() -> Value {
    object("Service/web", "spec: {selector: {app: web}, ports: [{name: www, port: 80, targetPort: 8080}]}")
}

fn graph(objects: &[Value], calls: &[PodCall]) -> ApplicationGraph {
    let objects = objects.iter().map(|object| Arc::new(Object::of_json(object.clone())));
    ApplicationGraph::new(&Objects::of(objects), calls)
}

fn relations(graph: &ApplicationGraph) -> Vec<String> {
    let lines = graph.relations.iter().map(|relation| {
        let problem = relation.problem.as_ref().map(|problem| format!(": {problem:?}")).unwrap_or_default();
        let line = format!("{} {:?} {}{problem}", relation.from, relation.kind, relation.to);
        line.replace("shop/", "").replace('"', "")
    });
    lines.collect()
}

#[track_caller]
fn check(objects: &[Value], expected: &[&str]) {
    assert_eq!(relations(&graph(objects, &[])), expected);
}

#[test]
fn a_pod_is_drawn_in_the_last_workload_among_its_owners() {
    let deployment = object("Deployment/site", "spec: {replicas: 2}, status: {readyReplicas: 1}");
    let objects = [
        owned(deployment, "Website/site"),
        owned(object("ReplicaSet/site-1", ""), "Deployment/site"),
        owned(pod("web", ""), "ReplicaSet/site-1"),
        owned(pod("orphan", ""), "ReplicaSet/deleted"),
        service(),
    ];
    check(&objects, &["Service/web Selects Deployment/site", "Website/site Owns Deployment/site"]);
    let cards = graph(&objects, &[]).cards;
    let summaries = Vec::from_iter(cards.iter().map(|card| (card.kind.as_str(), card.summary.as_str())));
    assert_eq!(summaries, [("Deployment", "1/2"), ("Pod", ""), ("Service", "80→8080"), ("Website", "")]);
    assert_eq!(cards[0].pods[0].owner.as_deref(), Some("ReplicaSet site-1"));
}

#[test]
fn a_gated_pod_has_the_status_that_kubectl_prints() {
    let status = "status: {phase: Pending, conditions: [{type: PodScheduled, reason: SchedulingGated}]}";
    assert_eq!(graph(&[object("Pod/web", status)], &[]).cards[0].pods[0].status, "SchedulingGated");
}

#[test]
fn owners_in_a_circle_keep_their_cards() {
    check(
        &[owned(pod("a", ""), "Pod/b"), owned(pod("b", ""), "Pod/a")],
        &["Pod/a Owns Pod/b", "Pod/b Owns Pod/a"],
    );
}

#[test]
fn a_selector_is_broken_without_a_ready_pod_that_has_the_port() {
    let web = || pod("web", "containers: [{ports: [{name: http, containerPort: 81}]}]");
    let unmatched = ["Service/web Selects Pod/app=web: NoPod"];
    check(&[service(), web()], &["Service/web Selects Pod/web"]);
    check(&[service(), pod("other", "")], &unmatched);
    check(&[service(), with(web(), "/metadata/namespace", "other")], &unmatched);
    check(&[service(), with(web(), "/status/phase", "Failed")], &unmatched);
    check(
        &[service(), with(web(), "/status/conditions/0/status", "False")],
        &["Service/web Selects Pod/web: NoReadyPod"],
    );
    let forwarding_to = |port: &str| with(service(), "/spec/ports/0/targetPort", port);
    check(&[forwarding_to("http"), web()], &["Service/web Selects Pod/web"]);
    check(&[forwarding_to("htp"), web()], &["Service/web Selects Pod/web: NoPort { port: htp }"]);
    let idle = || object("Deployment/idle", "spec: {template: {metadata: {labels: {app: web}}}}");
    check(&[service(), idle()], &["Service/web Selects Deployment/idle: NoPod"]);
    check(&[service(), idle(), web()], &["Service/web Selects Pod/web"]);
}

#[test]
fn an_ingress_needs_its_service_port_and_certificate() {
    for (backend, expected) in [
        ("name: web, port: {number: 80}", "web"),
        ("name: web, port: {name: www}", "web"),
        ("name: web, port: {number: 8080}", "web: NoPort { port: 8080 }"),
        ("name: wbe, port: {number: 80}", "wbe: NotFound"),
    ] {
        let spec =
            "spec: {tls: [{secretName: tls}], rules: [{http: {paths: [{backend: {service: {BACKEND}}}]}}]}";
        check(
            &[
                object("Ingress/door", &spec.replace("BACKEND", backend)),
                with(service(), "/spec/selector", Value::Null),
            ],
            &["Ingress/door Uses Secret/tls: NotFound", &format!("Ingress/door Routes Service/{expected}")],
        );
    }
}

#[test]
fn a_reference_needs_its_object_and_key_unless_it_is_optional() {
    for (spec, expected) in [
        ("containers: [{env: [{valueFrom: {secretKeyRef: {name: pin, key: code}}}]}]", Some("Secret/pin")),
        ("volumes: [{secret: {secretName: pin, items: [{key: x}]}}]", Some("Secret/pin: NoKey { key: x }")),
        ("initContainers: [{envFrom: [{configMapRef: {name: pin}}]}]", Some("ConfigMap/pin: NotFound")),
        ("volumes: [{persistentVolumeClaim: {claimName: a}}]", Some("PersistentVolumeClaim/a: NotFound")),
        ("volumes: [{configMap: {name: extra, optional: true}}]", None),
        ("volumes: [{projected: {sources: [{configMap: {name: kube-root-ca.crt}}]}}]", None),
    ] {
        let graph = graph(&[pod("web", spec), object("Secret/pin", "data: {code: MTIzNA==}")], &[]);
        assert_eq!(relations(&graph), Vec::from_iter(expected.map(|used| format!("Pod/web Uses {used}"))));
        assert!(!json!(graph).to_string().contains("MTIzNA"));
    }
}

/// Each call has its second, its address or name, and its result.
#[track_caller]
fn check_calls(calls: &[(i64, &str, Option<Breakage>)], expected: &[&str]) {
    let calls = Vec::from_iter(calls.iter().map(|(second, callee, problem)| PodCall {
        pod: ObjectKey::new("shop", "client"),
        date: Timestamp::from_second(*second).unwrap(),
        callee: callee.parse().map_or_else(|_| Callee::Name((*callee).to_owned()), Callee::Address),
        problem: problem.clone(),
    }));
    let objects = [pod("client", ""), object("Service/web", "spec: {clusterIP: 10.96.0.7}")];
    assert_eq!(relations(&graph(&objects, &calls)), expected);
}

#[test]
fn the_last_call_to_an_object_counts() {
    let refused = |second| (second, "10.96.0.7", Some(Breakage::Refused { port: 81 }));
    check_calls(&[refused(11)], &["Pod/client Calls Service/web: Refused { port: 81 }"]);
    check_calls(&[refused(11), (12, "10.96.0.7", None)], &["Pod/client Calls Service/web"]);
    check_calls(&[refused(CREATED - 1)], &[]);
}

#[test]
fn a_name_is_unresolved_only_if_no_search_domain_has_it() {
    let failed = |name| (11, name, Some(Breakage::Unresolved));
    check_calls(
        &[failed("wbe.shop.svc.cluster.local"), failed("wbe")],
        &["Pod/client Calls DNS/wbe: Unresolved"],
    );
    check_calls(&[failed("web.shop.svc.cluster.local")], &["Pod/client Calls Service/web: Unresolved"]);
    check_calls(&[failed("db.bank.shop.svc.cluster.local"), (11, "db.bank.svc.cluster.local", None)], &[]);
}

#[test]
fn a_large_graph_keeps_its_links_and_its_failing_pods() {
    let mut objects = Vec::from_iter((0..310).map(|index| object(&format!("ConfigMap/c{index}"), "")));
    objects.extend((0..40).map(|index| owned(pod(&format!("p{index}"), ""), "Job/work")));
    let status = "status: {containerStatuses: [{state: {waiting: {reason: PodInitializing}}}], \
                  initContainerStatuses: [{state: {terminated: {reason: Error, exitCode: 1}}}]}";
    objects.extend([owned(object("Pod/web", status), "Job/work"), object("Job/work", ""), service()]);
    let graph = graph(&objects, &[]);
    assert_eq!((graph.cards.len(), graph.omitted), (300, 12));
    assert_eq!(relations(&graph), ["Service/web Selects Job/work: NoReadyPod"]);
    assert_eq!((graph.cards[0].pod_count, graph.cards[0].pods[29].status.as_str()), (41, "Init:Error"));
}

#[test]
fn a_card_has_the_containers_and_volumes_of_the_pod_that_is_not_ready() {
    let spec = "spec: {
        initContainers: [
            {name: log, restartPolicy: Always},
            {name: render, volumeMounts: [{name: pages, mountPath: /out}]}],
        containers: [{name: web, volumeMounts: [{name: pages, mountPath: /srv}]}],
        volumes: [{name: pages, emptyDir: {}}, {name: kube-api-access-x7k2p, projected: {}}]}";
    let status = "status: {
        phase: Pending,
        initContainerStatuses: [
            {name: log, ready: true, started: true, state: {running: {}}},
            {name: render, restartCount: 2, state: {running: {}}}],
        containerStatuses: [{name: web, state: {waiting: {reason: PodInitializing}}}]}";
    let objects = [
        object("ReplicaSet/web", &format!("spec: {{template: {{{spec}}}}}")),
        owned(object("Pod/web-a", &format!("{spec}, {status}")), "ReplicaSet/web"),
        owned(pod("web-b", "containers: [{name: web}]"), "ReplicaSet/web"),
    ];
    let card = &graph(&objects, &[]).cards[0];
    assert_eq!(card.pods[0].status, "Init:1/2");
    let mounts = json!([{"container": "render", "path": "/out"}, {"container": "web", "path": "/srv"}]);
    let expected = json!({
        "pod": "web-a",
        "containers": [
            {"name": "log", "role": "sidecar", "status": "Running", "restarts": 0},
            {"name": "render", "role": "init", "status": "Running", "restarts": 2},
            {"name": "web", "role": "main", "status": "Waiting", "restarts": 0},
        ],
        "volumes": [{"name": "pages", "source": "emptyDir", "mounts": mounts}],
    });
    assert_eq!(json!(card.contents), expected);

    let of_template = json!(graph(&objects[..1], &[]).cards[0].contents);
    assert_eq!(of_template["pod"], Value::Null);
    assert_eq!(of_template["volumes"], expected["volumes"]);
    assert_eq!(graph(&[service()], &[]).cards[0].contents, None);
}
