//! Tests `grade --cluster`, `lint --cluster` and `--build`, with `labkit up` as the outside cluster.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};

use serde_json::{Value, json};

use crate::class::row;
use crate::home::{CommandOutput, Home, interrupt, wait_for};
use crate::playground::Playground;
use crate::submission_forms::zipped;

/// Its checks count at once, because a state that has to last takes half a minute.
const SETTINGS: &str = "
cluster: {preset: basic}
tasks:
  - id: app
    checks:
      - {id: settings, points: 1, atRest: false, eventually: 1s, has: {of: {kind: ConfigMap, name: settings}}}
";

/// Only a build earns the point, so the simulation never awards it.
const PROGRAM: &str = "
cluster: {preset: basic, unknownImages: standIn}
realCluster: {image: counter}
tasks:
  - id: app
    checks:
      - id: built
        points: 1
        atRest: false
        eventually: 1s
        has: {of: {kind: Pod, name: counter}, fields: {spec: {containers: [{image: {$contains: 'counter:labkit-'}}]}}}
";

const FAULTY: &str = "
cluster: {preset: basic}
setup:
  - fastForward: 1m
tasks:
  - id: app
    checks:
      - {id: settings, points: 1, has: {of: {kind: ConfigMap, name: settings}}}
";

const CONFIG_MAP: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n";
const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata: {name: counter}\nspec: {containers: [{name: main, image: 'counter:v1'}]}\n";

/// Runs the submission's `build.sh`, and logs each call.
const BUILD: &str = r#"echo "$LABKIT_IMAGE $LABKIT_CLUSTER" >> builds; sh "$LABKIT_SUBMISSION/build.sh""#;

/// Claimed clusters, and a kubeconfig with a context for each.
struct Clusters<'a> {
    home: &'a Home,
    running: BTreeMap<&'static str, Playground<'a>>,
}

impl<'a> Clusters<'a> {
    /// Each cluster has a context and a home folder of its own.
    fn start(home: &'a Home, owners: &[(&'static str, &'a Home)]) -> Clusters<'a> {
        let (mut clusters, mut users, mut contexts) = (Vec::new(), Vec::new(), Vec::new());
        let mut running = BTreeMap::new();
        for &(name, owner) in owners {
            let up = Playground::start(owner, &["--network", "--authorization-mode", "Node,RBAC"]);
            let file = std::fs::read_to_string(up.ready["kubeconfig"].as_str().unwrap()).unwrap();
            let config: Value = serde_yaml::from_str(&file).unwrap();
            clusters.push(json!({"name": name, "cluster": config["clusters"][0]["cluster"]}));
            users.push(json!({"name": name, "user": config["users"][0]["user"]}));
            contexts.push(json!({"name": name, "context": {"cluster": name, "user": name}}));
            running.insert(name, up);
        }
        home.write(
            "kubeconfig",
            json!({"clusters": clusters, "users": users, "contexts": contexts}).to_string(),
        );
        let started = Clusters { home, running };
        for (name, _) in owners {
            started.run(&["claim", name]).exits_with(0);
        }
        started
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = self.home.command(words);
        command.env("KUBECONFIG", self.home.path().join("kubeconfig"));
        command
    }

    fn run(&self, words: &[&str]) -> CommandOutput {
        CommandOutput::of(self.command(words).output().unwrap())
    }
}

/// Writes a lab whose solution is one manifest, with a program that builds.
fn write_lab(home: &Home, name: &str, body: &str, manifest: &str) {
    home.write_lab(name, body);
    std::fs::remove_file(home.path().join(name).join("solution/submission.yaml")).unwrap();
    write_work(home, &format!("{name}/solution"), manifest, "true");
}

fn write_work(home: &Home, folder: &str, manifest: &str, build: &str) {
    home.write(&format!("{folder}/k8s/app.yaml"), manifest);
    home.write(&format!("{folder}/build.sh"), build);
}

/// A submission that only the simulation can replay.
fn fast_forward(lab: &str) -> String {
    let steps = "[{kubectl: create configmap settings}, {fastForward: 1s}]";
    format!("apiVersion: labkit.dev/v1\nkind: Submission\nlab: {lab}\nsteps: {steps}\n")
}

fn summary(home: &Home) -> Value {
    serde_json::from_str(&home.read("grades/summary.json")).unwrap()
}

#[track_caller]
fn check_grades(home: &Home, expected: &[(&str, &str, u64)]) {
    let class = summary(home);
    for &(student, outcome, points) in expected {
        let graded = row(&class, student);
        assert_eq!((&graded["outcome"], &graded["points"]), (&json!(outcome), &json!(points)), "{graded}");
    }
}

#[test]
fn a_class_is_graded_on_a_cluster_and_does_not_share_grades_with_the_simulation() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "settings", SETTINGS, CONFIG_MAP);
    home.write("class/ana/app.yaml", format!("{CONFIG_MAP}data: {{mode: fast}}\n"));
    home.write("class/bo/app.yaml", CONFIG_MAP.replace("settings", "other"));
    home.write("class/cy/submission.yaml", fast_forward("settings"));
    let simulated = ["grade", "./settings", "class", "--out", "grades", "--resume"];
    let real = [&simulated[..], &["--cluster", "a"]].concat();

    clusters.run(&simulated).exits_with(0);
    clusters.run(&[&real[..], &["--cluster", "b"]].concat()).exits_with(2).err_has(&["no context b"]);
    let graded = clusters.run(&real).exits_with(0).err_has(&["3 graded with other options"]);
    graded.out_has(&["Graded on a (Kubernetes v1.", "graded in the simulation: step 2"]);
    check_grades(&home, &[("ana", "graded", 1), ("bo", "graded", 0), ("cy", "graded", 1)]);
    assert_eq!(row(&summary(&home), "ana")["cluster"]["context"], "a");
    assert_eq!(summary(&home)["differences"][0]["students"], json!(["ana"]));
    assert!(home.read("grades/summary.csv").contains(",problem,cluster,cluster_version\r\n"));
    for file in ["summary.md", "report.html", "reports/bo.md"] {
        assert!(home.read(&format!("grades/{file}")).contains("a (Kubernetes v1."), "{file}");
    }

    assert!(!clusters.run(&real).exits_with(0).err.contains("[1/"), "nothing is graded again");
    clusters
        .run(&simulated)
        .exits_with(0)
        .err_has(&["on a real cluster before", "3 graded with other options"]);
}

#[test]
fn thorough_each_submission_runs_its_own_build() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "program", PROGRAM, POD);
    let work = zipped(&[("app/k8s/app.yaml", POD.as_bytes()), ("app/build.sh", b"true")]);
    let download = |build: &str| {
        let recording = fast_forward("program");
        let files = [
            ("ana/work.zip", work.as_slice()),
            ("$(touch bo)/k8s/app.yaml", POD.as_bytes()),
            ("$(touch bo)/build.sh", build.as_bytes()),
            ("cy/submission.yaml", recording.as_bytes()),
        ];
        home.write("class.zip", zipped(&files));
    };
    let grade = ["grade", "./program", "class.zip", "--out", "grades", "--resume", "--cluster", "a"];
    let grade = [&grade[..], &["--build", BUILD]].concat();

    download("echo 'main.go:7: undefined: port'; exit 1");
    clusters.run(&grade).exits_with(1).err_has(&["cy (needs the simulation)", "Ask for the manifests"]);
    check_grades(&home, &[("ana", "graded", 1), ("$(touch bo)", "graded", 0), ("cy", "notPortable", 0)]);
    assert!(home.read("grades/summary.md").contains("main.go:7: undefined: port"));
    assert!(!home.path().join("bo").exists());
    let builds = home.read("builds");
    let tags = std::collections::BTreeSet::from_iter(builds.lines());
    assert_eq!(
        tags.len(),
        6,
        "the broken one twice, the solution after it and for two controls, and ana: {builds}"
    );

    download("true");
    clusters.run(&grade).exits_with(1).err_has(&["1 resubmitted"]);
    check_grades(&home, &[("$(touch bo)", "graded", 1)]);
    assert_eq!(home.read("builds").lines().count(), 8);
}

#[test]
fn a_build_gets_only_the_variables_that_the_instructor_names() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "program", PROGRAM, POD);
    write_work(&home, "ana", POD, "env > seen");
    let run = ["run", "./program", "--submission", "ana", "--cluster", "a", "--build", BUILD];
    let mut command = clusters.command(&run);
    command.args(["--build-env", "MIRROR"]).env("MIRROR", "named").env("GRADEBOOK_TOKEN", "private");
    CommandOutput::of(command.output().unwrap()).exits_with(0);
    let seen = home.read("seen");
    assert_eq!(
        ["MIRROR=named", "KUBECONFIG=", "private"].map(|text| seen.contains(text)),
        [true, true, false]
    );
}

#[test]
fn thorough_lint_compares_each_verdict_and_builds_the_solutions_program_for_the_others() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "program", PROGRAM, POD);
    home.write("program/right/only-manifest.yaml", POD);
    home.write("program/right/later/submission.yaml", fast_forward("program"));
    write_work(&home, "program/wrong/broken", POD, "exit 1");

    let linted =
        clusters.run(&["lint", "./program", "--cluster", "a", "--build", BUILD, "--json"]).exits_with(1);
    let result: Value = serde_json::from_str(&linted.out).unwrap();
    let compared = result[0]["submissions"].as_array().unwrap().iter();
    let compared =
        compared.map(|own| json!([own["name"], own["realPoints"], own["differences"][0]["check"]]));
    let expected = json!([
        ["start", 0, null],
        ["solution", 1, "app/built"],
        ["right/only-manifest", 1, "app/built"],
        ["wrong/broken", 0, null],
    ]);
    assert_eq!(Value::from_iter(compared), expected);
    assert_eq!(result[0]["leftOut"][0]["name"], "right/later");
}

#[test]
fn what_cannot_work_is_refused_before_any_cluster_is_asked() {
    let home = Home::new();
    write_lab(&home, "faulty", FAULTY, CONFIG_MAP);
    for words in [&["grade", "./faulty", "class"][..], &["lint", "./faulty"]] {
        home.run(&[words, &["--cluster", "a"]].concat())
            .exits_with(2)
            .err_has(&["lab.yaml:", "`fastForward`"]);
        home.run(&[words, &["--build", "true"]].concat()).exits_with(2).err_has(&["--cluster"]);
    }
}

#[test]
fn the_pods_of_a_job_share_the_clusters_of_a_secret() {
    let home = Home::new();
    let job = ["grade", "--all", "downloads", "--on", "kubernetes", "--image", "labkit"];
    let job = [&job[..], &["--cluster", "a", "--cluster", "b"]].concat();
    home.run(&job).exits_with(2).err_has(&["--kubeconfig-secret"]);
    let job = [&job[..], &["--kubeconfig-secret", "graders"]].concat();
    home.run(&[&job[..], &["--build", "true"]].concat()).exits_with(2).err_has(&["cannot build"]);
    home.run(&job)
        .exits_with(0)
        .out_has(&["create secret generic graders", "--cluster b --out grades --resume"]);

    let spec = &home.json(&[&job[..], &["--shards", "5"]].concat())["spec"];
    assert_eq!((&spec["completions"], &spec["parallelism"]), (&json!(5), &json!(2)));
    let pod = &spec["template"]["spec"];
    assert_eq!(pod["volumes"][2]["secret"]["secretName"], "graders");
    assert_eq!(pod["containers"][0]["env"][1], json!({"name": "KUBECONFIG", "value": "/kubeconfig/config"}));
    assert!(pod["containers"][0]["args"].to_string().contains(r#""--cluster","a","--cluster","b""#));
}

#[test]
fn thorough_a_command_that_builds_nothing_leaves_the_grades_pending() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "program", PROGRAM, POD);
    for student in ["ana", "bo", "cy"] {
        write_work(&home, &format!("class/{student}"), POD, "true");
    }
    let grade = ["grade", "./program", "class", "--out", "grades", "--cluster", "a"];
    let graded = clusters.run(&[&grade[..], &["--build", "echo no daemon; false"]].concat());
    graded.exits_with(1).err_has(&["no daemon", "ana, bo, cy (waiting for a build)"]);
    clusters.run(&grade).exits_with(2).err_has(&["without --build"]);

    let run = ["run", "./program", "--submission", "class/ana", "--cluster", "a", "--build", BUILD];
    clusters.run(&run).exits_with(0);
    home.write("class/ana/build.sh", "sleep 1000");
    clusters.run(&[&run[..], &["--build-timeout", "5"]].concat()).exits_with(1).out_has(&["more than 5 s"]);
}

#[test]
fn thorough_a_cluster_takes_over_from_one_that_fails_and_a_run_resumes() {
    let (home, other) = (Home::new(), Home::new());
    let mut clusters = Clusters::start(&home, &[("a", &home), ("b", &other)]);
    write_lab(&home, "program", PROGRAM, POD);
    let waiting = "touch \"began-$LABKIT_CLUSTER\"; until [ -e go ]; do sleep 0.1; done";
    for student in ["ana", "bo", "cy"] {
        write_work(&home, &format!("class/{student}"), POD, waiting);
    }
    let grade = ["grade", "./program", "class", "--out", "grades", "--resume", "--build", BUILD];
    let begin = |clusters: &Clusters<'_>, contexts: &[&str]| {
        let _ = std::fs::remove_file(home.path().join("go"));
        let mut command = clusters.command(&grade);
        command.args(contexts.iter().flat_map(|context| ["--cluster", context]));
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        for context in contexts {
            wait_for("a build", || {
                std::fs::remove_file(home.path().join(format!("began-{context}"))).is_ok()
            });
        }
        child
    };

    assert_eq!(interrupt(&mut begin(&clusters, &["a", "b"])), Some(1));

    let child = begin(&clusters, &["a", "b"]);
    drop(clusters.running.remove("a"));
    home.write("go", "");
    CommandOutput::of(child.wait_with_output().unwrap())
        .exits_with(0)
        .err_has(&["stops using the cluster a"]);
    check_grades(&home, &[("ana", "graded", 1), ("bo", "graded", 1), ("cy", "graded", 1)]);

    write_work(&home, "class/di", POD, waiting);
    std::fs::remove_file(home.path().join("began-b")).unwrap();
    let child = begin(&clusters, &["b"]);
    drop(clusters.running.remove("b"));
    home.write("go", "");
    CommandOutput::of(child.wait_with_output().unwrap())
        .exits_with(1)
        .err_has(&["di (waiting for a cluster)"]);
    check_grades(&home, &[("ana", "graded", 1), ("di", "noCluster", 0)]);
}

#[test]
fn thorough_a_course_uses_the_cluster_for_its_portable_labs() {
    let home = Home::new();
    let clusters = Clusters::start(&home, &[("a", &home)]);
    write_lab(&home, "settings", SETTINGS, CONFIG_MAP);
    write_lab(&home, "faulty", FAULTY, CONFIG_MAP);
    let sessions = "[{id: one, title: One, labs: [settings, faulty]}]";
    home.write(
        "course.yaml",
        format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: Two\nsessions: {sessions}\n"),
    );
    for lab in ["settings", "faulty"] {
        home.write(&format!("downloads/{lab}/ana/app.yaml"), CONFIG_MAP);
    }
    let graded = clusters.run(&["grade", "--all", "downloads", "--out", "grades", "--cluster", "a"]);
    graded.exits_with(0).err_has(&["faulty cannot run on a real cluster"]);
    let gradebook: Value = serde_json::from_str(&home.read("grades/gradebook.json")).unwrap();
    assert!(gradebook["labs"][0]["clusters"][0].is_string() && gradebook["labs"][1]["clusters"].is_null());

    let linted = clusters.run(&["lint", "--cluster", "a"]).exits_with(0);
    linted.out_has(&["settings: the same verdicts", "solution 1/1 1/1 0"]).err_has(&["not compared: 1"]);
}
