//! Lenient drafts: what they require, and the facts that a decision can turn into checks.

use labkit_replay::{grade, trusted};

use super::{Drafted, SHOP, demonstration, drafted_as, manifests};
use crate::{DraftError, Strictness, Work, Worker, draft, workers_of_kind_config};

/// The solution must earn all points, and meet all facts.
#[track_caller]
fn lenient(solution: &str) -> Drafted {
    let drafted = drafted_as(Strictness::Lenient, Work::default(), manifests(solution), None);
    let whole = drafted.with("");
    assert_eq!(
        grade(&whole.lab, &whole.lab.solution, &trusted("solution", 1)).failed(),
        [""; 0],
        "{}",
        whole.yaml
    );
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
fn a_value_is_free_until_its_fact_becomes_a_check() {
    let lab = lenient(SHOP);
    for (ours, theirs, id) in [
        ("replicas: 2", "replicas: 1", "deployment-replicas"),
        ("value: fast", "value: slow", "deployment-env-mode"),
        ("64Mi", "1Gi", "deployment-resources-limits-memory"),
        ("/srv/html", "/srv", "deployment-mounts-configmap-at"),
        ("index.html", "home.html", "configmap-has-data-index-html"),
        ("name: front", "name: entry", "service-name"),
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
    lab.check_manifests(&solution.replace(probe, "env: []"), &["deployment-has-readiness-probe"]);
    lab.check_manifests(&solution.replace("NodePort", "ClusterIP"), &["service-type"]);
}

#[test]
fn variables_and_shared_volumes_may_have_any_name_and_path() {
    let solution = "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: x}}\n---\n\
        {apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {volumes: [{name: a, emptyDir: {}}, {name: b, emptyDir: {}}], containers: [\
        {name: writer, image: example/writer, volumeMounts: [{name: a, mountPath: /out}], \
         env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]}, \
        {name: reader, image: example/reader, volumeMounts: [{name: a, mountPath: /in, readOnly: true}]}]}}";
    let lab = lenient(solution);
    lab.with("pod-volume-mounts-read-only")
        .check_manifests(&solution.replace("true", "false"), &["pod-volume-mounts-read-only"]);
    let other = solution.replace("/out", "/log").replace("PASSWORD", "PASS").replace("password", "word");
    lab.check_manifests(&other, &[]);
    for id in ["pod-reads-secret-as", "pod-shares-at"] {
        lab.with(id).check_manifests(&other, &[id]);
    }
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

fn web(spec: &str) -> String {
    format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{selector: {{matchLabels: {{app: web}}}}, \
         template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, image: nginx}}], {spec}}}}}}}}}\n"
    )
}

#[test]
fn an_edit_of_the_starter_costs_nothing_and_its_objects_earn_nothing() {
    let work = |name: &str| {
        web(&format!("serviceAccountName: {name}"))
            + &format!("---\n{{apiVersion: v1, kind: ServiceAccount, metadata: {{name: {name}}}}}\n")
    };
    let service = "---\n{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}";
    let starter = manifests(&(web("serviceAccountName: reader") + service));
    let lab = drafted_as(Strictness::Lenient, starter, manifests(&work("reader")), None);
    assert_eq!(lab.lab.facts.as_ref().unwrap().drafted, ["deployment-runs", "deployment-account"]);
    lab.check_manifests(&work("viewer").replace("nginx", "httpd"), &[]);
    lab.check_manifests(&work("viewer").replacen("viewer", "default", 1), &["deployment-account"]);
}

#[test]
fn thorough_a_client_must_get_an_answer() {
    let client = |host: &str| {
        let command = format!("[sh, -c, 'while sleep 20; do wget -O- {host}; done']");
        format!(
            "{SHOP}---\n{{apiVersion: apps/v1, kind: DaemonSet, metadata: {{name: c}}, spec: {{selector: {{matchLabels: {{a: c}}}}, \
                 template: {{metadata: {{labels: {{a: c}}}}, spec: {{containers: [{{name: c, image: busybox, command: {command}}}]}}}}}}}}"
        )
    };
    lenient(&client("front")).check_manifests(&client("front.sales"), &["daemonset-is-answered"]);
}

#[test]
fn the_cluster_gets_the_nodes_that_the_solution_asks_for() {
    let lab = drafted_as(
        Strictness::Lenient,
        Work::default(),
        manifests(&web("nodeSelector: {disk: quick}")),
        None,
    );
    lab.has(&["nodes: {count: 3}", "kubectl: label nodes worker3 disk=quick", "id: deployment-runs"]);
    assert!(!lab.yaml.contains("nginx"), "lab.yaml has a value that it does not require:\n{}", lab.yaml);
}

#[test]
fn a_kind_configuration_gives_the_workers_with_their_labels_and_taints() {
    let config = "
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
  - {role: worker, labels: {a: b}}
  - role: worker
    kubeadmConfigPatches:
      - 'nodeRegistration: {taints: [{key: db, value: only, effect: NoSchedule}], kubeletExtraArgs: {node-labels: a=b}}'
  - role: worker
    kubeadmConfigPatches:
      - 'nodeRegistration: {kubeletExtraArgs: [{name: register-with-taints, value: db=only:NoSchedule}]}'
";
    let workers: Vec<Worker> = workers_of_kind_config(config.as_bytes()).unwrap();
    let lab =
        demonstration(Strictness::Lenient, Work::default(), manifests(&web("dnsPolicy: Default")), None);
    let yaml =
        String::from_utf8(draft(crate::Demonstration { workers, ..lab }).unwrap().files["lab.yaml"].clone())
            .unwrap();
    for step in ["label nodes worker1 worker2 a=b", "taint nodes worker2 worker3 db=only:NoSchedule"] {
        assert!(yaml.contains(step), "{yaml}");
    }
}

#[test]
fn an_image_of_a_student_need_not_be_pulled() {
    let solution = web("dnsPolicy: Default").replace("nginx", "example/shop:1");
    lenient(&solution)
        .check_manifests(&solution.replace("example/shop:1", "mine, imagePullPolicy: Never"), &[]);
}

#[test]
fn the_blanks_of_a_starter_are_left_to_the_students() {
    let menu = "{apiVersion: v1, kind: ConfigMap, metadata: {name: menu}}\n---\n";
    let solution = format!("{menu}{}", web("dnsPolicy: Default"));
    let starter = format!("{}\n---\nkind: Service\n  name: [FILL IN\n", solution.replace("nginx", "''"));
    let lab = drafted_as(Strictness::Lenient, manifests(&starter), manifests(&solution), None);
    assert_eq!(lab.lab.facts.as_ref().unwrap().drafted, ["deployment-runs"]);
    let blanks = lab.notes.iter().filter(|note| note.contains("students have to complete it"));
    assert_eq!(blanks.count(), 2, "{:?}", lab.notes);
}

#[test]
fn thorough_data_must_be_in_the_volume_of_a_claim() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, \
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n---\n";
    let work = |container: &str, path: &str| {
        let mounting = format!("{container}, volumeMounts: [{{name: data, mountPath: {path}}}]");
        let pod = web("volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]");
        format!("{claim}{}", pod.replace("image: nginx", &mounting))
    };
    let writer = "image: busybox, command: [sh, -c, 'date > /tmp/log; sleep 9999']";
    let database = "image: postgres, env: [{name: POSTGRES_PASSWORD, value: x}]";
    let lab = lenient(&work(writer, "/tmp")).with("deployment-is-persistent");
    lab.check_manifests(&work(writer, "/data"), &["deployment-is-persistent"]);
    lab.check_manifests(&work(database, "/var/lib/postgresql/data"), &[]);
    lab.check_manifests(&work(database, "/data"), &["deployment-is-persistent"]);
    lab.check_manifests(&work(&database.replace("}]", "}, {name: PGDATA, value: /data/pg}]"), "/data"), &[]);
}

#[test]
fn a_solution_that_does_not_run_is_refused_with_its_cause() {
    let solution = manifests(&web("volumes: [{name: a, persistentVolumeClaim: {claimName: lost}}]"));
    let Err(DraftError::Other(refusal)) =
        draft(demonstration(Strictness::Lenient, Work::default(), solution, None))
    else {
        panic!("the solution is not refused");
    };
    assert!(
        refusal.en.starts_with("Deployment web does not run") && refusal.en.contains("lost"),
        "{}",
        refusal.en
    );
}

#[test]
fn thorough_objects_with_the_names_of_the_solution_cannot_swap_their_roles() {
    let work = |reader: &str, [first, second]: [&str; 2]| {
        let account =
            |name| format!("{{apiVersion: v1, kind: ServiceAccount, metadata: {{name: {name}}}}}\n---\n");
        account(first)
            + &account(second)
            + &format!(
                "{{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {{name: r}}, \
             roleRef: {{kind: ClusterRole, name: view}}, subjects: [{{kind: ServiceAccount, name: {reader}}}]}}"
            )
    };
    let lab = lenient(&work("ann", ["ann", "ben"]));
    lab.check_manifests(&work("two", ["one", "two"]), &[]);
    lab.check_manifests(&work("ben", ["ann", "ben"]), &["ann-can", "ann-nothing-more"]);
}
