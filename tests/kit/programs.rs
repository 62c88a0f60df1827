//! Students' programs: their roles, their mistakes and limits, their trials, and the faults of the API.

use std::time::Duration;

use labkit_cluster::{Cluster, ClusterSpec};
use labkit_course::{LabFolder, Submission};
use labkit_sim::Pace;
use serde_json::json;

use crate::{grade_solution, graded, lab_from_yaml, printed, task};

const STORE: &str = "etcd: {members: 1}, apiServer: {}";

/// Loads each source in turn, lets it run, and compares its log or the reason why it does not load.
#[track_caller]
fn check(cases: &[(&str, &[&str])]) {
    let outputs = labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let spec: ClusterSpec = serde_yaml::from_str(&format!("{{{STORE}}}")).unwrap();
        let (cluster, mut outputs) = (Cluster::boot(&world, &spec).await.unwrap(), Vec::new());
        for (index, (source, _)) in cases.iter().enumerate() {
            let name = format!("p{index}");
            let refusal = cluster.load_program(&name, (*source).into()).await.err();
            tokio::time::sleep(Duration::from_secs(12)).await;
            drop(cluster.stop(&format!("program/{name}")).await);
            let log = cluster.programs().log(&name).into_iter().map(|line| line.text);
            outputs.push(Vec::from_iter(refusal.into_iter().chain(log).map(|text| text.en)).join("\n"));
        }
        assert_eq!(world.bugs(), [""; 0]);
        outputs
    });
    let mut wrong = String::new();
    for ((source, parts), output) in cases.iter().zip(outputs) {
        if !parts.iter().all(|part| output.contains(part)) {
            let end = output.floor_char_boundary(output.len().saturating_sub(600));
            wrong += &format!(
                "\n{}\nshould give {parts:?}, not\n{}\n",
                &source[..source.len().min(300)],
                &output[end..]
            );
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

/// A process whose second line is `body`.
macro_rules! main {
    ($body:literal) => {
        concat!(
            "const watch = { watches: ['Namespace'] }, key = { name: 'default' }; async function main(api) {\n",
            $body,
            "\n}\nconst map = (name) => ({ kind: 'ConfigMap', metadata: { name, namespace: 'default' } });"
        )
    };
}

#[test]
fn the_api_reads_and_writes() {
    check(&[
        (
            main!(
                "const [a] = await Promise.all([api.create(map('a')), api.create(map('b'))]);
                const patched = await api.patch(a, { metadata: { labels: { x: 'y' } } });
                const error = await api.update(a).catch((error) => error);
                await api.delete(map('b'));
                const listed = await api.live.list('ConfigMap', { labels: { x: 'y' } });
                console.log(error.reason, error.code, equal(listed, [patched]), await api.live.get('ConfigMap', map('b').metadata));"
            ),
            &["Conflict 409 true null"],
        ),
        (main!("console.log(quantity('500m'), quantity('1Ki'), atob(btoa('한')), api.identity)"), &["0.5 1024 한 p1"]),
        (
            main!("const t = Date.now(); await sleep(2); console.log(new Date() - t, new Date('2026-01-02T03:04').getHours())"),
            &["2000 3"],
        ),
        (main!("await api.create(map('a b/c')); "), &["line 2: Invalid"]),
        (main!("await api.live.get('Website', key)"), &["no matches for kind \"Website\""]),
        ("export async function main() { console.log('\\x1b[2J', { a: 1 }) }", &[" [2J {\"a\":1}"]),
    ]);
}

#[test]
fn the_usual_slips_get_their_line_and_advice() {
    check(&[
        ("async function main() {\n  if x == 1:\n}", &["line 2: SyntaxError", "2 | if x == 1:"]),
        ("function Main() {}", &["must define a function", "main"]),
        ("function reconcile() {}", &["needs `for`", "const watch"]),
        (
            main!("api.get('Namespace', key).metadata"),
            &["line 2: TypeError: api.get is not awaited", "Write await"],
        ),
        (main!("api.create(map('c'))"), &["line 2: api.create is not awaited", "labkit has stopped"]),
        (
            main!("['d'].forEach(async (name) => await api.create(map(name)))"),
            &["before api.create has ended", "forEach"],
        ),
        (main!("(await api.get('Namespace', key)).metadata.name = 'x'"), &["line 2", "structuredClone"]),
        (main!("const n = await api.get('Namespace', key); n.data = {}"), &["line 2", "structuredClone"]),
        (main!("(await api.get('Namespace', { name: 'x' })).spec"), &["returns null"]),
        (main!("await api.list('Pod')"), &["line 2", "the cache has no kind Pod"]),
        (main!("[].append(1)"), &["2 | [].append(1)", "list.push(item)"]),
        (main!("(async () => None)(); await sleep(1)"), &["None is not defined", "write null"]),
        (
            main!("for (;;) { api.live.get('Namespace', key); await sleep(1); }"),
            &["api.live.get is not awaited"],
        ),
        (main!("await new Promise(() => {})"), &["nothing will resolve"]),
    ]);
}

#[test]
fn a_program_that_exceeds_a_limit_ends_with_its_name() {
    check(&[
        ("for (;;) {}", &["10 million steps"]),
        (main!("for (;;) try { for (;;); } catch {}"), &["10 million steps", "labkit has stopped"]),
        (main!("for (;;) await api.list('Namespace')"), &["10 million steps"]),
        (main!("const all = []; for (;;) all.push('x'.repeat(1e5))"), &["MiB of memory"]),
        (main!("globalThis.all = null; for (;;) all = { all }"), &["MiB of memory"]),
        (main!("const f = () => f() + 1; f()"), &["line 2", "limit of its stack"]),
        (&"[".repeat(50_000), &["limit of its stack"]),
        (main!("for (;;) api.create(map('e'))"), &["600 requests"]),
        (main!("for (;;) await api.live.get('Namespace', key)"), &["600 requests"]),
        (main!("for (;;) await sleep(0)"), &["3,000 calls and sleeps"]),
        (main!("for (;;) console.log(1)"), &["1,000 log lines"]),
        (main!("console.log('x'.repeat(2e6))"), &["1 MiB for one object"]),
        (&" ".repeat(10 << 20), &["100 KiB"]),
    ]);
}

/// The executor of a promise swallows the engine's interruption, so only the watchdog ends this.
#[test]
fn a_program_that_hangs_is_abandoned_and_the_cluster_goes_on() {
    let hangs = main!("for (;;) new Promise(() => { for (;;); })");
    let stopped: &[&str] = &["The program has exceeded"];
    check(&[
        (hangs, stopped),
        (hangs, &["10 seconds of real time"]),
        (main!("console.log('well')"), &["well"]),
    ]);
}

#[test]
fn a_plugin_steers_the_scheduler_and_a_webhook_changes_pods() {
    let cluster = format!(
        "{{{STORE}, controllerManager: {{}}, scheduler: {{}}, nodes: {{count: 3}}, programs: {{rank: {{role: schedulerPlugin}}, stamp: {{role: webhook}}}}}}"
    );
    let steps = r#"
  - program: {name: rank, source: "const filter = () => 'closed'"}
  - program: {name: stamp, source: "const admit = ({ name }) => ({ allowed: name !== 'bad', message: `no ${name}`, patch: [{ op: 'add', path: '/metadata/labels', value: { a: 'b' } }] })"}
  - apply: {manifest: {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: stamp}, webhooks: [{name: stamp.example.com,
      clientConfig: {url: "https://stamp.programs.internal"}, sideEffects: None, admissionReviewVersions: [v1], rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]}]}}
  - wait: 2s
  - kubectl: run bad --image=nginx
  - kubectl: run web --image=nginx
  - wait: 2s
  - kubectl: get pod web -o jsonpath={.status.conditions[0].message}
  - program: {name: rank, source: "const filter = (pod, node) => node.metadata.name !== 'worker3', score = (pod, node) => 10 * node.metadata.name.at(-1)"}
  - wait: 5s
  - stop: program/stamp
  - kubectl: run late --image=nginx"#;
    let placed =
        "has: {of: {kind: Pod, name: web}, fields: {metadata: {labels: {a: b}}, spec: {nodeName: worker2}}}";
    let report = grade_solution(&cluster, " []", &task(&[placed]), steps);
    let output = printed(&report).join("\n");
    for part in
        ["denied the request: no bad", "3 closed", "stamp.programs.internal:443: connect: connection refused"]
    {
        assert!(output.contains(part), "{output}");
    }
    assert_eq!(report.points, 1, "{:?}", report.tasks);
}

/// A lab whose controller gives the ConfigMap `a` one Secret, and then marks it. Its cluster has RBAC.
fn lab_with(trial: &str) -> LabFolder {
    let cluster = "{etcd: {members: 1}, apiServer: {flags: {authorization-mode: RBAC}}, \
        programs: {keys: {role: controller, for: ConfigMap, owns: [Secret]}}}";
    let check = format!(
        "trial: {{program: keys, does: We created a., {trial}, steps: [{{kubectl: create configmap a}}], \
         setup: [{{kubectl: 'create clusterrolebinding keys --clusterrole=cluster-admin --serviceaccount=default:keys'}}], \
         checks: [{{id: one, title: One Secret, has: {{of: {{kind: Secret}}, count: 1}}}}]}}"
    );
    lab_from_yaml(cluster, " []", &task(&[&check]), " []")
}

fn controller(body: &str) -> String {
    format!(
        "async function reconcile(key, api) {{
          const map = await api.get('ConfigMap', key);
          if (key.name !== 'a') return;
          const create = (metadata) => api.create({{ kind: 'Secret', metadata: {{ namespace: 'default', ...metadata }} }});
          const mark = () => api.update({{ ...map, data: {{ done: 'yes' }} }});
          const exists = (await api.list('Secret')).length > 0;
          {body}
        }}"
    )
}

#[track_caller]
fn check_trial(trial: &str, body: &str, expected: &str) {
    let report = graded(&lab_with(trial), &Submission::of_program("made", "keys", controller(body)), 1);
    let actual = &report.tasks[0].checks[0].summary().en;
    assert!(actual.contains(expected) && report.bugs.is_empty(), "{actual}");
}

#[test]
fn a_trial_passes_with_the_version_of_its_task_or_with_the_last_one() {
    let mut lab = lab_with("quiet: false");
    let mut second = lab.lab.tasks[0].clone();
    (second.id, second.checks) = ("two".to_owned(), Vec::new());
    lab.lab.tasks.push(second);
    let first_check = |bodies: &[&str]| {
        let steps = bodies.iter().zip(["one", "two", "two"]);
        let steps = steps.map(|(body, task)| json!({"task": task, "program": {"source": controller(body)}}));
        let submission =
            Submission { steps: serde_json::from_value(steps.collect()).unwrap(), ..Submission::new("made") };
        graded(&lab, &submission, 1).tasks[0].checks[0].clone()
    };
    let (right, idle, broken) = ("if (!exists) await create({ name: 'a' });", "", "}}");
    assert_eq!(first_check(&[right, idle]).points, 1);
    assert_eq!(first_check(&[idle, right, broken]).points, 1);
    assert_eq!(first_check(&[broken, right]).points, 1);
    let actual = first_check(&[idle, right, "return;"]).summary().en;
    let advice =
        "the task ended. Your last version fails this trial, too. To open it in your lab: labkit trial c0";
    assert!(actual.ends_with(advice), "{actual}");
}

#[test]
fn drafts_are_not_run_if_only_the_source_earns_points() {
    let steps = json!([
        {"program": {"source": controller("await create({ generateName: 'a-' }); return { requeueAfter: 1 };")}},
        {"fastForward": "25m"},
        {"at": "30m", "program": {"source": controller("if (!exists) await create({ name: 'a' });")}},
    ]);
    let submission = Submission { steps: serde_json::from_value(steps).unwrap(), ..Submission::new("made") };
    let report = graded(&lab_with("quiet: false"), &submission, 1);
    assert_eq!((report.points, report.steps.len()), (1, 2));
    assert!(report.virtual_ms < 60_000, "{}", report.virtual_ms);
    assert!(report.tables.components.iter().all(|component| !component.target.starts_with("program/")));
}

#[test]
fn an_error_that_lasts_is_the_cause_and_replaces_the_hint() {
    let mut lab = lab_with("quiet: false");
    lab.lab.tasks[0].checks[0].hint = Some("Look first.".into());
    let check = |body| {
        graded(&lab, &Submission::of_program("made", "keys", controller(body)), 1).tasks[0].checks[0].clone()
    };
    let throws = check("await create({ name: 'A' });");
    let cause = &throws.finding.cause.as_ref().unwrap().en;
    assert!(cause.starts_with("The last ") && cause.ends_with("was: create Secret A"), "{cause}");
    assert!(cause.contains("default/a all threw this error: line 4, called from line 7: Invalid"), "{cause}");
    let found = throws.summary().en;
    assert!(found.ends_with(cause) && !found.contains("unrelated"), "{found}");
    assert_eq!((throws.hint.is_some(), check("").hint.is_some()), (false, true));
}

#[test]
fn a_trial_names_the_moment_at_which_a_program_fails() {
    let remembers_later = "if (!map.data) { await create({ generateName: 'a-' }); await mark(); }";
    let twice = "We created a. keys crashed after write 1 (create Secret). Not met: “One Secret” secrets: matching objects: 2 (wanted 1)";
    check_trial("faults: [crash]", remembers_later, twice);
    check_trial(
        "faults: [lostReply]",
        remembers_later,
        "its response was lost. Not met: “One Secret” secrets: matching objects: 2 (wanted 1)",
    );
    check_trial("faults: [conflict]", remembers_later, "just before write 2 (update ConfigMap a)");
    let hopes = "if (!map.data) { await create({ name: 'a' }).catch(() => {}); await mark(); }";
    check_trial("faults: [lostRequest]", hopes, "Write 1 (create Secret a) was lost before it reached");
    let trusts_the_cache = "if (!exists) await create({ generateName: 'a-' }); if (!map.data) await mark();";
    check_trial(
        "faults: [staleCache]",
        trusts_the_cache,
        "to secrets reached the program's cache 5 seconds late",
    );
    check_trial(
        "faults: [tooManyRequests]",
        "if (!exists) await create({ name: 'a' }).catch(() => {});",
        "refused with 429",
    );
    check_trial("quiet: true", "await create({ name: 'a' }).catch(() => {});", "nothing had changed: POST");
    check_trial(
        "quiet: true",
        "for (;;) await create({ generateName: 'a-' });",
        "The most frequent one: create Secret, 601 times.\nsecrets: matching objects: 600 (wanted 1)",
    );
    check_trial("quiet: true", "for (;;);", "\nnear line 6: The program has exceeded the limit");
    check_trial("quiet: true", "}}", "keys.js could not be loaded: line 7: SyntaxError");
    let all =
        "quiet: true, faults: [crash, lostReply, lostRequest, serverError, pause, staleCache, downtime]";
    check_trial(all, "if (!exists) await create({ name: 'a' });", "Everything went as expected");
}

#[test]
fn work_by_hand_earns_nothing_and_rbac_applies_to_a_program() {
    let lab = lab_with("quiet: true");
    let by_hand = json!([{"kubectl": "create configmap a"}, {"kubectl": "create secret generic a"}]);
    let by_hand = Submission { steps: serde_json::from_value(by_hand).unwrap(), ..Submission::new("made") };
    assert_eq!(
        graded(&lab, &by_hand, 1).tasks[0].checks[0].summary().en,
        "no program is loaded yet; run labkit load keys.js"
    );
    let mut unbound = Submission::of_program("made", "keys", "const reconcile = () => {}".to_owned());
    unbound.steps.push(serde_json::from_value(json!({"wait": "5s"})).unwrap());
    let timeline = graded(&lab, &unbound, 1).timeline;
    assert!(timeline.iter().any(|entry| entry.kind == "Error"
        && entry.text.contains("\"system:serviceaccount:default:keys\" cannot list")));
}

#[test]
fn faults_of_the_api_also_hit_built_in_components() {
    let cluster = format!("{{{STORE}, controllerManager: {{}}}}");
    let steps = "
  - wait: 2s
  - fault: {id: a, api: {target: controllerManager, effect: serverError, resource: pods}}
  - kubectl: create deployment web --image=nginx
  - wait: 2s
  - kubectl: get replicasets,pods -o name
  - heal: a
  - fault: {id: b, staleCache: {target: controllerManager, by: 20s}}
  - kubectl: create deployment db --image=nginx
  - wait: 19s
  - kubectl: get pods -o name
  - wait: 30s
  - fault: {id: c, api: {target: etcd1, effect: crash}}";
    let report = grade_solution(&cluster, " []", &task(&["has: {of: {kind: Pod}, count: 2}"]), steps);
    let output = printed(&report);
    assert!(output[4].contains("replicaset.apps/web") && !output[4].contains("pod/"), "{output:?}");
    assert!(output[9].contains("pod/web") && !output[9].contains("pod/db"), "{output:?}");
    assert!(output[11].starts_with("api needs a client of the API server"), "{output:?}");
    assert_eq!(report.points, 1);
}

/// The controller copies only names of up to four letters. The trial does not repeat the lab's definition.
#[test]
fn seeds_draw_inputs_and_a_trial_inherits_the_definitions() {
    let lab = |name: &str| {
        let cluster = format!("{{{STORE}, programs: {{copier: {{role: controller, for: Note}}}}}}");
        let inputs = format!("inputs: {{name: {name}, kind: {{choice: [plain, skipped]}}}}");
        let setup = r"
  - apply:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: notes.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Note, plural: notes}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]";
        let tasks = r#"
  - id: copy
    checks:
      - id: copied
        title: Copied
        points: 1
        trial:
          program: copier
          does: We created a Note.
          faults: [serverError]
          steps:
            - create: {manifest: {apiVersion: example.com/v1, kind: Note, metadata: {name: "${name}"}}}
            - {only: {kind: skipped}, kubectl: create configmap bystander}
          checks: [{title: It has a copy, has: "configmap/${name}"}]"#;
        lab_from_yaml(&format!("{cluster}\n{inputs}"), setup, tasks, " []")
    };
    let source = "async function reconcile(key, api) {
        if (key.name.length < 5 && !(await api.live.get('ConfigMap', key))) await api.create({ kind: 'ConfigMap', metadata: key });
    }";
    let said = |lab: LabFolder| {
        let submission = Submission::of_program(lab.name(), "copier", source.to_owned());
        let report = labkit_replay::grade(&lab, &submission, &labkit_replay::trusted("mine", 1));
        (report.points, report.tasks[0].checks[0].summary().en)
    };
    assert_eq!(said(lab("{word: [3, 4]}")).0, 1);
    let (points, actual) = said(lab("{choice: [shop, blog, wiki, archive]}"));
    assert_eq!(points, 0);
    assert!(actual.contains(r#"The inputs of seed 3: kind = "skipped", name = "archive"."#), "{actual}");
    assert!(!actual.contains("500"), "the run without faults is reported: {actual}");
}

/// Seeds advance both inputs together, so none of them gives `blog` the size 1.
#[test]
fn a_trial_tries_each_combination_of_the_inputs_that_it_names() {
    let cluster = format!("{{{STORE}, programs: {{copier: {{role: controller, for: ConfigMap}}}}}}");
    let inputs = "inputs: {name: {choice: [shop, blog]}, size: {choice: [1, 2]}}";
    let tasks = r#"
  - id: copy
    checks:
      - id: copied
        title: Copied
        points: 1
        trial:
          program: copier
          does: We created a ConfigMap.
          combine: [name, size]
          steps:
            - create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: "${name}"}, data: {size: "${string(size)}"}}}
          checks: [{title: It has a copy, has: {of: "secret/${name}", fields: {data: {size: "${base64(size)}"}}}}]"#;
    let lab = lab_from_yaml(&format!("{cluster}\n{inputs}"), " []", tasks, " []");
    let source = "async function reconcile(key, api) {
        const size = (await api.get('ConfigMap', key))?.data?.size;
        if (size && key.name + size !== 'blog1') await api.create({ kind: 'Secret', metadata: key, stringData: { size } });
    }";
    let submission = Submission::of_program(lab.name(), "copier", source.to_owned());
    let report = labkit_replay::grade(&lab, &submission, &labkit_replay::trusted("mine", 1));
    let actual = &report.tasks[0].checks[0].summary().en;
    assert!(actual.contains(r#"The inputs of this run: name = "blog", size = 1."#), "{actual}");
}
