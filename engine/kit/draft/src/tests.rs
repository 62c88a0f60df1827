//! Drafts small labs, lints them, and grades other solutions.

use labkit_course::{LabFolder, MemoryFiles, Submission, load_lab};
use labkit_lint::executor::in_order;
use labkit_lint::{LintOptions, lint_with};
use labkit_replay::{grade, trusted};
use labkit_steps::Step;
use labkit_text::Language;
use serde_json::json;

use crate::{DemonstratedTask, Demonstration, LabFiles, Typed, Work, draft};

fn commands(lines: &[&str]) -> Work {
    Work { steps: lines.iter().map(|line| json!({"kubectl": line})).collect(), files: LabFiles::new() }
}

fn manifests(yaml: &str) -> Work {
    Work::of_manifests([("work.yaml".to_owned(), yaml.into())].into())
}

/// Drafts a lab with one task, in which lint must find nothing. Also returns its `lab.yaml`.
#[track_caller]
fn drafted(setup: Work, solution: Work, instructions: Option<&str>) -> (LabFolder, String) {
    let task = DemonstratedTask {
        title: "Do the work".to_owned(),
        instructions: instructions.map(str::to_owned),
        setup,
        solution,
        ..DemonstratedTask::default()
    };
    let demonstration =
        Demonstration { name: "made".to_owned(), language: Language::En, cluster: None, tasks: vec![task] };
    let files = draft(demonstration).unwrap().files;
    let yaml = String::from_utf8(files["lab.yaml"].clone()).unwrap();
    let lab = load_lab(&MemoryFiles(files), "").unwrap();
    let options =
        LintOptions { seeds: 1, mutants: true, probes: true, executor: &in_order, progress: &|_| {} };
    let result = lint_with(&lab, options);
    let is_clean = result.problems.is_empty()
        && result.survivors.is_empty()
        && result.findings.is_empty()
        && result.silent_checks.is_empty();
    assert!(is_clean, "{yaml}{result:#?}");
    (lab, yaml)
}

fn passes(lab: &LabFolder, lines: &[&str]) -> bool {
    let steps = serde_json::from_value(json!(commands(lines).steps)).unwrap();
    grade(lab, &Submission { steps, ..Submission::new("made") }, &trusted("other", 1)).passed()
}

#[test]
fn a_repair_is_graded_by_its_outcome() {
    let setup = commands(&[
        "create deployment web --image=nginx",
        "expose deployment web --port=80 --target-port=8080",
    ]);
    let repair = r#"patch service web -p '{"spec":{"ports":[{"port":80,"targetPort":80}]}}'"#;
    let (lab, yaml) = drafted(setup, commands(&[repair]), None);
    assert!(
        yaml.contains(r#"reach: {from: deployment/web, to: "web:80"}"#) && !yaml.contains("has:"),
        "{yaml}"
    );
    assert!(passes(&lab, &["delete service web", "create service clusterip web --tcp=80"]));
    assert!(!passes(&lab, &["rollout restart deployment web"]));
}

#[test]
fn boilerplate_counts_only_if_the_text_mentions_it() {
    let solution = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {tier: front}}
  template:
    metadata: {labels: {tier: front}}
    spec:
      containers:
        - {name: main, image: 'nginx:1.27', env: [{name: MODE, value: fast}], resources: {limits: {memory: 64Mi}}}
";
    let text = "Create the Deployment `web` with two replicas of nginx, and set `MODE` to `fast`.";
    let (lab, yaml) = drafted(Work::default(), manifests(solution), Some(text));
    assert!(yaml.contains("cluster: basic\n") && !yaml.contains("64Mi"), "{yaml}");
    let create = "create deployment web --image=nginx --replicas=2";
    assert!(passes(&lab, &[create, "set env deployment/web MODE=fast"]));
    assert!(!passes(&lab, &[create]));
}

fn page_of(lab: &LabFolder) -> &str {
    &lab.readme[&Language::En]
}

fn passes_with(lab: &LabFolder, manifest: &str) -> bool {
    let manifest = labkit_notation::document::Document::parse("", manifest).unwrap().value();
    let steps = serde_json::from_value(json!([{"apply": {"manifest": manifest}}])).unwrap();
    grade(lab, &Submission { steps, ..Submission::new("made") }, &trusted("other", 1)).passed()
}

#[test]
fn a_deliberate_value_is_demanded_and_listed_if_the_text_lacks_it() {
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: count}, spec: {completions: 6, activeDeadlineSeconds: 120, \
               template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox, args: [echo, hi]}]}}}}";
    let text = "Create the Job `count`. It runs half a dozen times, and may take 2 minutes.";
    let (lab, yaml) = drafted(Work::default(), manifests(job), Some(text));
    let page = page_of(&lab);
    assert!(page.contains("Job count sets `completions` to `6`") && !page.contains("120"), "{page}");
    assert!(passes_with(&lab, &job.replace("Never", "OnFailure").replace("busybox", "alpine")), "{yaml}");
    assert!(!passes_with(&lab, &job.replace("120", "200")), "{yaml}");
}

#[test]
fn each_container_is_graded_by_what_it_does() {
    let pod = |list: &str, writer: &str, reader: &str| {
        format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: logger}}\nspec:\n  \
             volumes: [{{name: a, emptyDir: {{}}}}, {{name: b, emptyDir: {{}}}}]\n  containers:\n  \
             - {{name: app, image: alpine, volumeMounts: [{{name: a, mountPath: /var/log}}], \
                 args: [sh, -c, 'while true; do date {writer}; sleep 9; done']}}\n  \
             {list}- {{name: reader, image: busybox, {reader}}}\n"
        )
    };
    let reader =
        "command: [tail], args: [-F, /var/log/a.log], volumeMounts: [{name: a, mountPath: /var/log}]";
    let sidecar = reader.replace(
        "[tail], args: [-F, /var/log/a.log]",
        "[sh, -c, tail -F /var/log/a.log], restartPolicy: Always",
    );
    let text = "Create the Pod `logger`. Its container `app` logs the date to `/var/log/a.log`. The container `reader` runs \
                `tail -F /var/log/a.log`. They share `/var/log`.";
    let to_file = ">> /var/log/a.log";
    let (lab, yaml) =
        drafted(Work::default(), manifests(&pod("initContainers:\n  ", to_file, &sidecar)), Some(text));
    assert!(passes_with(&lab, &pod("", to_file, reader)), "{yaml}");
    assert!(!passes_with(&lab, &pod("", "", reader)), "{yaml}");
    assert!(!passes_with(&lab, &pod("", to_file, &reader.replace("name: a", "name: b"))), "{yaml}");
}

#[test]
fn work_that_a_later_step_takes_back_still_counts() {
    let steps = [
        "create deployment web --image=nginx:1.27",
        "label deployment web stage=test",
        "set image deployment/web nginx=nginx:1.28",
        "rollout status deployment/web",
        "rollout undo deployment/web",
        "label deployment web stage-",
    ];
    let text = "Create the Deployment `web` with `nginx:1.27`. Update it to `nginx:1.28`, roll back, and remove the label `stage`.";
    let (lab, yaml) = drafted(commands(&steps[..2]), commands(&steps[2..]), Some(text));
    assert!(!passes(&lab, &steps[5..]) && !passes(&lab, &steps[2..5]), "{yaml}");
}

#[test]
fn a_goal_that_needs_a_command_hides_no_field() {
    let setup = commands(&["create cronjob backup --image=busybox --schedule=@yearly"]);
    let steps =
        [r#"patch cronjob backup -p '{"spec":{"suspend":true}}'"#, "create job now --from=cronjob/backup"];
    let (lab, yaml) =
        drafted(setup, commands(&steps), Some("Suspend the CronJob `backup`, and start a Job from it."));
    assert!(!passes(&lab, &steps[..1]) && !passes(&lab, &steps[1..]), "{yaml}");
}

#[test]
fn a_null_in_a_patch_is_kept() {
    let patch = json!({"kind": "Pod", "name": "web", "type": "merge", "patch": {"metadata": {"labels": {"run": null}}}});
    let removal = Work { steps: vec![json!({"patch": patch})], files: LabFiles::new() };
    let (lab, yaml) = drafted(commands(&["run web --image=nginx"]), removal, None);
    assert!(passes(&lab, &["label pod web run-"]), "{yaml}");
}

#[test]
fn a_route_gets_the_gateway_api() {
    let route = "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: shop}, spec: {hostnames: [shop.example]}}";
    let (_, yaml) =
        drafted(Work::default(), manifests(route), Some("Create the route `shop` for `shop.example`."));
    assert!(yaml.contains("gatewayController") && yaml.contains("shop.example"), "{yaml}");
}

#[test]
fn an_object_of_a_kind_that_students_define_gets_a_goal() {
    let work = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: teas.cafe.example}, spec: \
        {group: cafe.example, scope: Namespaced, names: {kind: Tea, plural: teas}, versions: [{name: v1, served: true, storage: true, \
        schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}\n---\n\
        {apiVersion: cafe.example/v1, kind: Tea, metadata: {name: sencha}, spec: {color: green}}";
    let text = "Define `teas.cafe.example`, and create `sencha`, which is green.";
    let (_, yaml) = drafted(Work::default(), manifests(work), Some(text));
    assert!(yaml.contains("color: green"), "{yaml}");
}

#[test]
fn a_service_may_name_its_target_port() {
    let web = "{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, \
               spec: {containers: [{name: web, image: nginx, ports: [{name: http, containerPort: 80}]}]}}";
    let (lab, yaml) = drafted(manifests(web), commands(&["expose pod web --name=shop --port=80"]), None);
    assert!(passes(&lab, &["expose pod web --name=shop --port=80 --target-port=http"]), "{yaml}");
}

#[test]
fn a_claim_gets_a_storage_class() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, \
                 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let (_, yaml) = drafted(Work::default(), manifests(claim), None);
    assert!(yaml.contains("phase: Bound"), "{yaml}");
}

#[test]
fn permissions_are_graded_by_what_they_allow() {
    let grant = |role: &str, verbs: &str| {
        [
            format!("create role {role} --verb={verbs} --resource=pods"),
            format!("create rolebinding {role} --role={role} --user=jane"),
        ]
    };
    let works = |lab: &LabFolder, lines: [String; 2]| passes(lab, &lines.each_ref().map(String::as_str));
    let solution = commands(&grant("reader", "get,list").each_ref().map(String::as_str));
    let (lab, _) = drafted(Work::default(), solution, Some("Let jane get and list pods, and nothing else."));
    assert!(works(&lab, grant("other-name", "list,get")));
    assert!(!works(&lab, grant("reader", "get,list,delete")) && !works(&lab, grant("reader", "get")));
}

#[test]
fn a_recording_keeps_the_typed_commands() {
    let step = |time: u64, step| (time, serde_json::from_value::<Step>(step).unwrap());
    let path = "/api/v1/namespaces/shop/configmaps";
    let post = |name: &str| json!({"request": {"method": "POST", "path": path, "body": {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}}});
    let delete = json!({"request": {"method": "DELETE", "path": "/api/v1/namespaces/default/pods/web-7c5ddbdf54-x2x9k"}});
    let recorded = [step(1, post("typed")), step(3, post("sent")), step(4, delete)];
    let arguments = ["create", "configmap", "typed"].map(str::to_owned).to_vec();
    let typed = Typed { arguments, files: Default::default(), steps: recorded[..1].to_vec() };
    let work = Work::of_recording(&recorded, &[typed], false, &mut LabFiles::new());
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
fn a_policy_for_pods_without_a_service_is_graded_by_its_traffic() {
    let setup = commands(&["run db --image=nginx", "run friend --image=nginx", "run stranger --image=nginx"]);
    let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: db}, spec: \
                  {podSelector: {matchLabels: {run: db}}, ingress: [{from: [{podSelector: {matchLabels: {run: friend}}}], ports: [{port: 80}]}]}}";
    let (_, yaml) =
        drafted(setup, manifests(policy), Some("Allow only `friend` to connect to `db`, on port 80."));
    assert!(yaml.contains(r#"to: ":80", server: pod/db"#) && !yaml.contains("podSelector"), "{yaml}");
}

#[test]
fn an_ingress_is_graded_by_where_its_requests_arrive() {
    let setup = commands(&["create deployment shop --image=nginx", "create deployment api --image=nginx"]);
    let work = |shop: &str, api: &str| {
        [
            format!("expose deployment shop --port=80 --name={shop}"),
            format!("expose deployment api --port=80 --name={api}"),
            "create ingress web --class=nginx --rule=/*=a:80 --rule=/api*=b:80".to_owned(),
        ]
    };
    let solution = work("a", "b").map(|line| line.replace("=a", "=front").replace("=b", "=back"));
    let text = "Publish `shop` with an Ingress, and `api` below `/api`.";
    let (lab, yaml) = drafted(setup, commands(&solution.each_ref().map(String::as_str)), Some(text));
    assert!(passes(&lab, &work("a", "b").each_ref().map(String::as_str)), "{yaml}");
    assert!(!passes(&lab, &work("b", "a").each_ref().map(String::as_str)), "{yaml}");
}

#[test]
fn a_file_must_have_what_the_text_spells_out() {
    let settings = |content: &str| {
        format!(
            "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: app}}, data: {{app.ini: \"{content}\"}}}}"
        )
    };
    let text = "Create `app` with a file `app.ini` that sets `theme=dark`.";
    let (lab, yaml) = drafted(Work::default(), manifests(&settings("[ui]\\ntheme=dark\\n")), Some(text));
    assert!(
        passes_with(&lab, &settings("theme=dark")) && !passes_with(&lab, &settings("theme=light")),
        "{yaml}"
    );
}

#[test]
fn a_stage_that_the_text_gives_must_occur() {
    let steps = ["set selector service shop track=blue", "set selector service shop track=green"];
    let text = "Let the Service `shop` select `track=blue` first, and then `track=green`.";
    let (lab, yaml) =
        drafted(commands(&["create service clusterip shop --tcp=80"]), commands(&steps), Some(text));
    assert!(!passes(&lab, &steps[1..]), "{yaml}");
}

#[test]
fn plain_words_name_labels_ports_and_volumes() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: cache, labels: {type: memory}}, spec: {volumes: [{name: data, emptyDir: {}}], \
               containers: [{name: main, image: redis, ports: [{containerPort: 6379}], volumeMounts: [{name: data, mountPath: /data}]}]}}";
    let text = "Create the pod cache. Among its labels, type should be memory. The container should expose the port 6379. \
                Mount an empty directory volume called data at /data.";
    let (lab, yaml) = drafted(Work::default(), manifests(pod), Some(text));
    for (right, wrong) in [
        ("memory", "disk"),
        ("6379", "80"),
        ("name: data", "name: own"),
        ("emptyDir: {}", "hostPath: {path: /tmp}"),
    ] {
        assert!(!passes_with(&lab, &pod.replace(right, wrong)), "{wrong}: {yaml}");
    }
}

#[test]
fn a_korean_text_leaves_room_within_its_limits() {
    let pod = |memory: &str, probe: &str| {
        format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, spec: {{containers: [{{name: web, image: nginx, \
             resources: {{limits: {{memory: {memory}}}}}, readinessProbe: {{{probe}: {{port: 80}}}}}}]}}}}"
        )
    };
    let text =
        "nginx Pod `web`을 만든다. 메모리 제한은 128Mi 이하로 한다. 80번 포트에 준비성 프로브를 설정한다.";
    let (lab, yaml) = drafted(Work::default(), manifests(&pod("128Mi", "httpGet")), Some(text));
    assert!(passes_with(&lab, &pod("64Mi", "tcpSocket")), "{yaml}");
    assert!(!passes_with(&lab, &pod("256Mi", "httpGet")), "{yaml}");
}
