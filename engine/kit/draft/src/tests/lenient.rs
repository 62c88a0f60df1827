//! Lenient drafts: what they require, and the checks that an author can turn on.

use labkit_replay::{grade, trusted};

use super::{Drafted, SHOP, drafted_as, manifests};
use crate::{Strictness, Work};

/// The solution must earn all points, even if all optional checks are on.
#[track_caller]
fn lenient(solution: &str) -> Drafted {
    let drafted = drafted_as(Strictness::Lenient, Work::default(), manifests(solution), None);
    let whole = drafted.with("");
    assert!(grade(&whole.lab, &whole.lab.solution, &trusted("solution", 1)).passed(), "{}", whole.yaml);
    drafted
}

fn ingress(paths: &[(&str, &str)]) -> String {
    let entry = |(path, service): &(&str, &str)| {
        format!(
            "{{path: {path}, pathType: Prefix, backend: {{service: {{name: {service}, port: {{number: 80}}}}}}}}"
        )
    };
    let paths = paths.iter().map(entry).collect::<Vec<_>>().join(", ");
    format!(
        "---\n{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: entry}}, \
         spec: {{ingressClassName: nginx, rules: [{{host: tea.example, http: {{paths: [{paths}]}}}}]}}}}\n"
    )
}

#[test]
fn a_value_is_free_until_its_check_is_turned_on() {
    let lab = lenient(SHOP);
    for (ours, theirs, id) in [
        ("replicas: 2", "replicas: 1", "deployment-has-replicas"),
        ("value: fast", "value: slow", "deployment-has-env"),
        ("resources: {limits: {memory: 64Mi}}", "resources: {}", "deployment-has-resources-keys"),
        ("/srv/html", "/srv", "deployment-mounts-configmap-at"),
        ("index.html", "home.html", "configmap-has-data-keys"),
        ("name: front", "name: entry", "service-has-metadata-name"),
    ] {
        let work = SHOP.replace(ours, theirs);
        lab.check_manifests(&work, &[]);
        lab.with(id).check_manifests(&work, &[id]);
    }
}

#[test]
fn thorough_links_are_required() {
    let lab = lenient(SHOP);
    for (right, wrong, failed) in [
        ("[{name: html, mountPath: /srv/html}]", "[]", &["deployment-mounts-configmap"][..]),
        ("targetPort: 8080 ", "targetPort: 80", &["service-answers"]),
        ("{app: shop }", "{app: other}", &["service-selects", "service-answers"]),
    ] {
        lab.check_manifests(&SHOP.replace(right, wrong), failed);
    }
}

#[test]
fn thorough_a_probe_and_the_type_of_a_service_are_required() {
    let probe = "readinessProbe: {tcpSocket: {port: 8080}}";
    let solution = SHOP
        .replace("env: [{name: MODE, value: fast}]", probe)
        .replace("spec: {selector: {app: shop }", "spec: {type: NodePort, selector: {app: shop }");
    let lab = lenient(&solution);
    lab.check_manifests(&solution.replace("tcpSocket", "httpGet"), &[]);
    lab.check_manifests(&solution.replace(probe, "env: []"), &["deployment-values"]);
    lab.check_manifests(&solution.replace("NodePort", "ClusterIP"), &["service-values"]);
}

#[test]
fn variables_and_shared_volumes_may_have_any_name_and_path() {
    let solution = "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: x}}\n---\n\
        {apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {volumes: [{name: a, emptyDir: {}}, {name: b, emptyDir: {}}], containers: [\
        {name: writer, image: example/writer, volumeMounts: [{name: a, mountPath: /out}], \
         env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]}, \
        {name: reader, image: example/reader, volumeMounts: [{name: a, mountPath: /in, readOnly: true}]}]}}";
    let lab = lenient(solution);
    lab.has(&["{mountPath: /in, readOnly: true}"]);
    let other = solution.replace("/out", "/log").replace("PASSWORD", "PASS").replace("password", "word");
    lab.check_manifests(&other, &[]);
    lab.with("pod-reads-secret-as")
        .with("pod-shares-at")
        .check_manifests(&other, &["pod-shares-at", "pod-reads-secret-as"]);
    lab.check_manifests(
        &solution.replace("name: a, mountPath: /in", "name: b, mountPath: /in"),
        &["pod-shares"],
    );
    let literal = solution.replace("valueFrom: {secretKeyRef: {name: db, key: password}}", "value: x");
    lab.check_manifests(&literal, &["pod-reads-secret"]);
}

#[test]
fn one_check_requires_the_namespace_of_all_objects() {
    let work = |namespace: &str| {
        format!("{{apiVersion: v1, kind: Namespace, metadata: {{name: {namespace}}}}}\n---\n")
            + &["page", "shop", "front"].iter().fold(SHOP.to_owned(), |yaml, name| {
                yaml.replace(
                    &format!("metadata: {{name: {name}"),
                    &format!("metadata: {{namespace: {namespace}, name: {name}"),
                )
            })
    };
    let lab = lenient(&work("cafe"));
    lab.check_manifests(&work("bar"), &[]);
    lab.with("in-namespace-cafe").check_manifests(&work("bar"), &["in-namespace-cafe"]);
}

#[test]
fn thorough_an_ingress_may_use_any_address_and_needs_no_dead_route() {
    let lab = lenient(&(SHOP.to_owned() + &ingress(&[("/shop", "front"), ("/old", "gone")])));
    let other = SHOP.to_owned() + &ingress(&[("/store", "front")]).replace("tea.example", "mine.example");
    lab.check_manifests(&other, &[]);
    lab.with("ingress-to-deployment-at").check_manifests(&other, &["ingress-to-deployment-at"]);
    lab.check_manifests(&other.replace("number: 80", "number: 81"), &["ingress-to-deployment"]);
    lab.check_manifests(SHOP, &["ingress-to-deployment"]);
}

#[test]
fn thorough_a_helper_pod_and_objects_that_lead_nowhere_are_not_required() {
    let extras = "---\n{apiVersion: v1, kind: Pod, metadata: {name: client}, spec: {containers: [{name: client, image: nginx}]}}\n\
        ---\n{apiVersion: v1, kind: Service, metadata: {name: old}, spec: {selector: {app: old}, ports: [{port: 80}]}}\n";
    let lab = lenient(&format!("{SHOP}{extras}{}", ingress(&[("/", "gone")])));
    lab.check_manifests(SHOP, &[]);
    lab.with("pod-runs").check_manifests(SHOP, &["pod-runs"]);
}
