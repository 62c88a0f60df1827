//! Drafts small labs, and grades other solutions.

mod lenient;

use labkit_course::{LabFolder, MemoryFiles, Submission, load_lab};
use labkit_notation::document::Document;
use labkit_replay::{grade, trusted};
use labkit_steps::TimedStep;
use labkit_text::Language;
use serde_json::{Value, json};

use crate::{DemonstratedTask, Demonstration, LabFiles, Strictness, Typed, Work, draft};

fn commands(lines: &[&str]) -> Work {
    Work { steps: lines.iter().map(|line| json!({"kubectl": line})).collect(), files: LabFiles::new() }
}

fn manifests(yaml: &str) -> Work {
    Work::of_manifests([("work.yaml".to_owned(), yaml.into())].into())
}

/// A lab with one task.
struct Drafted {
    lab: LabFolder,
    yaml: String,
    notes: Vec<String>,
}

fn drafted_with_text(setup: Work, solution: Work, instructions: Option<&str>) -> Drafted {
    drafted_as(Strictness::Strict, setup, solution, instructions)
}

fn demonstration(
    strictness: Strictness,
    setup: Work,
    solution: Work,
    instructions: Option<&str>,
) -> Demonstration {
    let task = DemonstratedTask {
        title: "Do the work".to_owned(),
        instructions: instructions.map(str::to_owned),
        setup,
        solution,
        ..DemonstratedTask::default()
    };
    Demonstration {
        name: "made".to_owned(),
        language: Language::En,
        cluster: None,
        workers: Vec::new(),
        strictness,
        tasks: vec![task],
    }
}

fn drafted_as(strictness: Strictness, setup: Work, solution: Work, instructions: Option<&str>) -> Drafted {
    let draft = draft(demonstration(strictness, setup, solution, instructions)).unwrap();
    let yaml = String::from_utf8(draft.files["lab.yaml"].clone()).unwrap();
    let lab = load_lab(&MemoryFiles(draft.files.clone()), "").unwrap();
    Drafted { lab, yaml, notes: draft.notes.into_iter().map(|note| note.en).collect() }
}

/// The solution must earn all points, and doing nothing none.
#[track_caller]
fn drafted(setup: Work, solution: Work) -> Drafted {
    let drafted = drafted_with_text(setup, solution, None);
    assert!(grade(&drafted.lab, &drafted.lab.solution, &trusted("solution", 1)).passed(), "{}", drafted.yaml);
    let idle = grade(&drafted.lab, &Submission::new("made"), &trusted("idle", 1));
    assert!(idle.checks().all(|(_, check)| check.points == 0), "{}", drafted.yaml);
    drafted
}

impl Drafted {
    fn failed_checks(&self, steps: Value) -> Vec<String> {
        let submission =
            Submission { steps: serde_json::from_value(steps).unwrap(), ..Submission::new("made") };
        let report = grade(&self.lab, &submission, &trusted("other", 1));
        let failed = report.checks().filter(|(_, check)| !check.verdict.is_good());
        failed.map(|(_, check)| check.id.clone()).collect()
    }

    #[track_caller]
    fn check(&self, lines: &[&str], failed: &[&str]) {
        assert_eq!(self.failed_checks(json!(commands(lines).steps)), failed, "{}", self.yaml);
    }

    #[track_caller]
    fn check_manifests(&self, yaml: &str, failed: &[&str]) {
        let step =
            |document: &str| json!({"apply": {"manifest": Document::parse("", document).unwrap().value()}});
        assert_eq!(self.failed_checks(yaml.split("---\n").map(step).collect()), failed, "{}", self.yaml);
    }

    /// The lab with the facts whose ids begin with this as further checks.
    #[track_caller]
    fn with(&self, id: &str) -> Drafted {
        let mut lab = self.lab.clone();
        let facts = lab.facts.as_mut().unwrap();
        let added: Vec<Value> =
            facts.facts.iter().filter(|fact| fact["id"].as_str().unwrap().starts_with(id)).cloned().collect();
        assert!(!added.is_empty(), "{id}\n{}", facts.to_yaml(Language::En));
        facts.facts = added;
        Drafted { lab: lab.with_facts().unwrap(), yaml: self.yaml.clone(), notes: Vec::new() }
    }

    #[track_caller]
    fn has(&self, parts: &[&str]) {
        for part in parts {
            assert!(self.yaml.contains(part), "{part}\n{}", self.yaml);
        }
    }
}

const SHOP: &str = "
{apiVersion: v1, kind: ConfigMap, metadata: {name: page}, data: {index.html: Hello}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      volumes: [{name: html, configMap: {name: page}}]
      containers:
        - name: main
          image: example/shop:1.0
          ports: [{containerPort: 8080}]
          env: [{name: MODE, value: fast}]
          resources: {limits: {memory: 64Mi}}
          volumeMounts: [{name: html, mountPath: /srv/html}]
---
{apiVersion: v1, kind: Service, metadata: {name: front}, spec: {selector: {app: shop }, ports: [{port: 80, targetPort: 8080 }]}}
";

#[test]
fn students_choose_names_labels_and_programs() {
    let lab = drafted(Work::default(), manifests(SHOP));
    lab.has(&["preset: local", "deployment: deployments -A"]);
    let choices = [
        ("shop", "store"),
        ("page", "site"),
        ("front", "entry"),
        ("app:", "tier:"),
        ("name: html", "name: files"),
        ("8080", "3000"),
        ("port: 80,", "port: 5000,"),
        ("64Mi", "1Gi"),
        ("Hello", "Hi"),
    ];
    lab.check_manifests(
        &choices.iter().fold(SHOP.to_owned(), |yaml, (ours, theirs)| yaml.replace(ours, theirs)),
        &[],
    );
}

#[test]
fn values_and_links_of_new_objects_are_checked() {
    let lab = drafted(Work::default(), manifests(SHOP));
    for (right, wrong, failed) in [
        ("replicas: 2", "replicas: 1", &["deployment-values"][..]),
        ("value: fast", "value: slow", &["deployment-values"]),
        ("resources: {limits: {memory: 64Mi}}", "resources: {}", &["deployment-values"]),
        ("/srv/html", "/srv", &["deployment-mounts-configmap"]),
        ("targetPort: 8080 ", "targetPort: 80", &["service-answers"]),
        ("{app: shop }", "{app: other}", &["service-selects", "service-answers"]),
    ] {
        lab.check_manifests(&SHOP.replace(right, wrong), failed);
    }
}

#[test]
fn the_text_of_a_task_changes_no_check() {
    let with = |text| {
        drafted_with_text(
            Work::default(),
            commands(&["create deployment web --image=nginx --replicas=3"]),
            text,
        )
    };
    let silent = with(None);
    assert_eq!(with(Some("Run at least 3 replicas of `nginx`, and name them `web`.")).yaml, silent.yaml);
    assert!(silent.lab.readme[&Language::En].contains("replicas: 3"));
}

#[test]
fn a_namespace_of_the_solution_is_required() {
    let work = |namespace: &str| {
        [format!("create namespace {namespace}"), format!("run web --image=nginx -n {namespace}")]
    };
    let lab = drafted(Work::default(), commands(&work("cafe").each_ref().map(String::as_str)));
    lab.check(&work("other").each_ref().map(String::as_str), &["pod-runs"]);
}

#[test]
fn a_default_counts_only_if_the_author_has_written_it() {
    let volume = "{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Gi}, \
                  accessModes: [ReadWriteOnce], hostPath: {path: /data}, persistentVolumeReclaimPolicy: Retain}}";
    let lab = drafted(Work::default(), manifests(volume));
    lab.check_manifests(&volume.replace("Retain", "Delete"), &["pv-values"]);
    lab.check_manifests(&volume.replace("path: /data}", "path: /mnt}, volumeMode: Block"), &[]);
}

#[test]
fn a_repair_is_graded_by_its_outcome() {
    let setup = commands(&[
        "create deployment web --image=nginx",
        "expose deployment web --port=80 --target-port=8080",
    ]);
    let repair = r#"patch service web -p '{"spec":{"ports":[{"port":80,"targetPort":80}]}}'"#;
    let lab = drafted(setup, commands(&[repair]));
    lab.check(&["delete service web", "create service clusterip web --tcp=80"], &[]);
    lab.check(&["rollout restart deployment web"], &["service-answers", "service-intact"]);
}

#[test]
fn thorough_a_repair_must_keep_the_other_values() {
    let pod = |port: u16| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{selector: {{matchLabels: {{app: web}}}}, \
             template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, image: nginx, \
             readinessProbe: {{httpGet: {{path: /, port: {port}}}, periodSeconds: 2}}}}]}}}}}}}}"
        )
    };
    let lab = drafted(manifests(&pod(8080)), manifests(&pod(80)));
    let removal = r#"patch deployment web --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/readinessProbe"}]'"#;
    lab.check(&[removal], &["deployment-intact"]);
}

#[test]
fn an_edit_without_an_outcome_is_checked_as_it_is() {
    let edits = ["set image deployment/web nginx=nginx:1.28", "set env deployment/web DEBUG-"];
    let setup =
        commands(&["create deployment web --image=nginx:1.27", "set env deployment/web DEBUG=1 MODE=fast"]);
    let lab = drafted(setup, commands(&edits));
    for done in edits {
        lab.check(&[done], &["deployment-values", "deployment-intact"]);
    }
}

#[test]
fn containers_that_share_a_volume_must_share_one() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: logger}, spec: {volumes: [{name: a, emptyDir: {}}, {name: b, emptyDir: {}}], \
               containers: [{name: app, image: example/app, volumeMounts: [{name: a, mountPath: /var/log}]}, \
               {name: reader, image: example/reader, ports: [{containerPort: 90}], volumeMounts: [{name: a, mountPath: /logs}]}]}}";
    let lab = drafted(Work::default(), manifests(pod));
    lab.check_manifests(
        &pod.replace("name: a, mountPath: /logs", "name: b, mountPath: /logs"),
        &["pod-shares"],
    );
}

#[test]
fn a_rollback_leaves_a_revision() {
    let steps = [
        "set image deployment/web nginx=nginx:1.28",
        "rollout status deployment/web",
        "rollout undo deployment/web",
    ];
    let lab = drafted(commands(&["create deployment web --image=nginx:1.27"]), commands(&steps));
    lab.check(&steps[..2], &["deployment-revisions"]);
}

#[test]
fn a_goal_that_needs_a_command_hides_no_field() {
    let setup = commands(&["create cronjob backup --image=busybox --schedule=@yearly"]);
    let steps =
        [r#"patch cronjob backup -p '{"spec":{"suspend":true}}'"#, "create job now --from=cronjob/backup"];
    let lab = drafted(setup, commands(&steps));
    lab.check(&steps[..1], &["cronjob-started", "cronjob-intact"]);
    lab.check(&steps[1..], &["cronjob-values"]);
}

#[test]
fn a_command_that_no_check_needs_is_named() {
    let steps = ["label service shop track=blue", "label service shop track=green --overwrite"];
    let lab = drafted(commands(&["create service clusterip shop --tcp=80"]), commands(&steps));
    assert!(lab.notes.iter().any(|note| note.contains("track=blue")), "{:?}", lab.notes);
}

#[test]
fn work_without_a_goal_still_gets_a_draft() {
    let lab = drafted_with_text(Work::default(), commands(&["get pods"]), None);
    assert!(lab.notes.iter().any(|note| note.contains("`placeholder`")), "{:?}", lab.notes);
}

#[test]
fn the_texts_of_a_solution_stay_texts() {
    let settings =
        r#"{apiVersion: v1, kind: ConfigMap, metadata: {name: app}, data: {run: "echo ${HOME}\n# a: b\n"}}"#;
    drafted(Work::default(), manifests(settings)).has(&["echo $${HOME}"]);
}

#[test]
fn a_null_in_a_patch_is_kept() {
    let patch = json!({"kind": "Pod", "name": "web", "type": "merge", "patch": {"metadata": {"labels": {"run": null}}}});
    let removal = Work { steps: vec![json!({"patch": patch})], files: LabFiles::new() };
    drafted(commands(&["run web --image=nginx"]), removal).check(&["label pod web run-"], &[]);
}

#[test]
fn a_route_gets_the_gateway_api() {
    let route = "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: shop}, spec: {hostnames: [shop.example]}}";
    drafted(Work::default(), manifests(route)).has(&["gatewayController", "hostnames: [shop.example]"]);
}

#[test]
fn an_object_of_a_kind_that_students_define_gets_a_goal() {
    let work = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: teas.cafe.example}, spec: \
        {group: cafe.example, scope: Namespaced, names: {kind: Tea, plural: teas}, versions: [{name: v1, served: true, storage: true, \
        schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}\n---\n\
        {apiVersion: cafe.example/v1, kind: Tea, metadata: {name: sencha}, spec: {color: green}}";
    let lab = drafted(Work::default(), manifests(work));
    lab.check_manifests(&work.replace("sencha", "matcha"), &[]);
    lab.check_manifests(&work.replace("green", "black"), &["tea-values"]);
}

#[test]
fn a_service_may_name_its_target_port() {
    let web = "{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, \
               spec: {containers: [{name: web, image: nginx, ports: [{name: http, containerPort: 80}]}]}}";
    let lab = drafted(manifests(web), commands(&["expose pod web --name=shop --port=80"]));
    lab.check(&["expose pod web --name=store --port=80 --target-port=http"], &[]);
}

#[test]
fn a_claim_gets_a_storage_class() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, \
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    drafted(Work::default(), manifests(claim)).has(&["phase: Bound"]);
}

#[test]
fn permissions_are_graded_by_what_they_allow() {
    let grant = |name: &str, verbs: &str| {
        [
            format!("create serviceaccount {name}"),
            format!("create role {name} --verb={verbs} --resource=pods"),
            format!("create rolebinding {name} --role={name} --serviceaccount=default:{name}"),
        ]
    };
    let lab = drafted(Work::default(), commands(&grant("reader", "get,list").each_ref().map(String::as_str)));
    for (verbs, failed) in [
        ("list,get,watch", &[][..]),
        ("get,list,delete", &["sa-nothing-more"]),
        ("get", &["sa-can", "sa-nothing-more"]),
    ] {
        lab.check(&grant("other", verbs).each_ref().map(String::as_str), failed);
    }
}

#[test]
fn a_recording_keeps_the_typed_commands() {
    let step = |at_ms, step| TimedStep { at_ms, step: serde_json::from_value(step).unwrap() };
    let path = "/api/v1/namespaces/shop/configmaps";
    let post = |name: &str| json!({"request": {"method": "POST", "path": path, "body": {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}}});
    let delete = json!({"request": {"method": "DELETE", "path": "/api/v1/namespaces/default/pods/web-7c5ddbdf54-x2x9k"}});
    let recorded = [step(1, post("typed")), step(3, post("sent")), step(4, delete)];
    let arguments = ["create", "configmap", "typed"].map(str::to_owned).to_vec();
    let typed = Typed { arguments, files: Default::default(), steps: recorded[..1].to_vec() };
    let work = Work::of_recording(&recorded, &[typed], crate::work::Purpose::Solution, &mut LabFiles::new());
    let expected = json!([
        {"kubectl": "create configmap typed -n shop"},
        {"apply": {"file": "sent-configmap.yaml"}},
        {"kubectl": "delete pods -l pod-template-hash=7c5ddbdf54"},
    ]);
    assert_eq!(json!(work.steps), expected);
    assert_eq!(
        work.files["sent-configmap.yaml"],
        b"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: sent, namespace: shop}\n"
    );
}

#[test]
fn thorough_a_policy_is_graded_by_its_traffic() {
    let setup = commands(&["run db --image=nginx", "run app --image=nginx"]);
    let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: app}, spec: {policyTypes: [Egress], \
                  podSelector: {matchLabels: {run: app}}, egress: [{to: [{podSelector: {matchLabels: {run: db}}}], ports: [{port: 80}]}]}}";
    let lab = drafted(setup, manifests(policy));
    lab.check_manifests(&policy.replace("name: app", "name: mine"), &[]);
    lab.check_manifests(&policy.replace(", ports: [{port: 80}]", ""), &["netpol-blocks", "netpol-allows"]);
    lab.check_manifests(
        &policy.replace("to: [{podSelector: {matchLabels: {run: db}}}], ", ""),
        &["app-isolated"],
    );
    lab.check_manifests(&policy.replace("run: db", "run: other"), &["netpol-allows"]);
}

#[test]
fn thorough_an_ingress_is_graded_by_where_its_requests_arrive() {
    let setup = commands(&["create deployment shop --image=nginx", "create deployment api --image=nginx"]);
    let work = |shop: &str, api: &str| {
        [
            format!("expose deployment shop --port=80 --name={shop}"),
            format!("expose deployment api --port=80 --name={api}"),
            "create ingress web --class=nginx --rule=/*=a:80 --rule=/api*=b:80".to_owned(),
        ]
    };
    let solution = work("a", "b").map(|line| line.replace("=a", "=front").replace("=b", "=back"));
    let lab = drafted(setup, commands(&solution.each_ref().map(String::as_str)));
    lab.check(&work("a", "b").each_ref().map(String::as_str), &[]);
    lab.check(&work("b", "a").each_ref().map(String::as_str), &["ingress-to-shop", "ingress-to-api"]);
}
