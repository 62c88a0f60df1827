//! The outcomes `file` and `release`, and `script` as a step and as a check.

use labkit_course::{LabFolder, MemoryFiles, load_lab, load_student_submission};
use labkit_notation::diagnostic::render_plain;
use labkit_practice::{Place, handout};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::report::Report;
use labkit_sim::Pace;
use labkit_text::Language;

use crate::{graded, in_session, task};

const HEAD: &str = "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {name: made}\ntitle: Made\nminutes: 1\n";
const WORKER: &str = "cluster: {preset: basic, nodes: {count: 1}}";
const CONTROL_PLANE: &str = "cluster: {preset: basic, controlPlane: {}, nodes: {count: 1}}";

/// `fields` are those of `lab.yaml` before its tasks.
fn load(fields: &str, checks: &[&str], others: &[(&str, &str)]) -> Result<LabFolder, String> {
    let definition = format!("{HEAD}{fields}\ntasks:{}\n", task(checks));
    // A variant that the page does not print is masked in findings.
    let page = if fields.contains("variants") { "{{task one}}\n\n${word}\n" } else { "{{task one}}\n" };
    let own = [("lab.yaml", definition.as_str()), ("README.md", page)];
    let files = own.iter().chain(others).map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()));
    load_lab(&MemoryFiles(files.collect()), "").map_err(|problems| render_plain(&problems, Language::En))
}

/// Runs a script as the setup, and compares each check's finding with a part of it. An empty part stands for a pass.
#[track_caller]
fn check(cluster: &str, scripts: &[(&str, &str)], cases: &[(&str, &str)]) -> Report {
    let fields =
        format!("{cluster}\nvariants: {{word: {{choice: [tea]}}}}\nsetup: [script: {{file: setup.sh}}]");
    let checks = Vec::from_iter(cases.iter().map(|(check, _)| *check));
    let lab = load(&fields, &checks, scripts).unwrap_or_else(|problems| panic!("\n{problems}"));
    let report = graded(&lab, &lab.start, 1);
    assert_eq!(report.bugs, Vec::<String>::new());
    let mut mistakes = Vec::new();
    for ((written, expected), check) in cases.iter().zip(&report.tasks[0].checks) {
        let found = check.finding.summary().en;
        if !found.contains(expected) || found.is_empty() != expected.is_empty() || found.len() > 500 {
            mistakes.push(format!("{written}\n  {found}"));
        }
    }
    assert!(mistakes.is_empty(), "\n{}", mistakes.join("\n"));
    report
}

#[test]
fn a_file_is_judged_by_its_lines_and_its_text() {
    let setup =
        "printf 'b  2\\r\\n\\na 1\\n' > /root/list; printf 'a\\0b' > /root/binary; seq 200000 > /root/huge";
    let cases = [
        ("file: {in: node/worker1, path: /root/list, lines: 2, text: {contains: a 1}}", ""),
        ("file: {in: node/worker1, path: /root/list, linesInAnyOrder: [a 1, b 2]}", ""),
        ("file: {in: node/worker1, path: /root/binary}", ""),
        ("file: {in: node/worker1, path: /root/none, absent: true}", ""),
        ("file: {in: node/worker1, path: /root/none}", "/root/none in node/worker1: nothing (wanted a file)"),
        ("file: {in: node/worker1, path: /root}", "a directory (wanted a file)"),
        ("file: {in: node/worker1, path: /root/list, absent: true}", "a text file (wanted nothing)"),
        ("file: {in: node/worker1, path: /root/list, lines: {atLeast: 3}}", "lines: 2 (wanted at least 3)"),
        ("file: {in: node/worker1, path: /root/list, linesInAnyOrder: [a 1, a 1]}", r#"extra line: "b 2""#),
        ("file: {in: node/worker1, path: /root/binary, lines: 1}", "binary data"),
        ("file: {in: node/worker1, path: /root/huge, lines: 1}", "more than 1 MiB"),
    ];
    let report = check(WORKER, &[("setup.sh", setup)], &cases);
    let command = report.tasks[0].checks[7].finding.command.as_deref();
    assert_eq!(command, Some("labkit node worker1 -- cat /root/list"));
}

#[test]
fn a_file_without_a_place_is_one_of_the_submission() {
    let checks = [
        "file: {path: README.md, text: {contains: kubectl apply}}",
        "any: [{file: {path: run.sh}}, {file: {path: scripts/run.sh, lines: 1}}]",
        "file: {path: .env, absent: true}",
        "file: {path: scripts}",
    ];
    let solution = [
        ("solution/map.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}"),
        ("solution/README.md", "Run kubectl apply.\r\n"),
        ("solution/scripts/run.sh", "echo ${HOME}\n"),
    ];
    let lab = load(WORKER, &checks, &solution).unwrap();
    let report = graded(&lab, &lab.solution, 1);
    assert_eq!(report.failed(), ["one/c3"]);
    assert_eq!(
        report.tasks[0].checks[3].summary().en,
        "scripts in the submission: a directory (wanted a file)"
    );

    // A live lab has no submitted files, so it cannot tell that one is absent either.
    let live = in_session(&lab, Pace::Virtual, 1, async |session| session.check().await);
    assert_eq!(live.points, 0);
    assert!(live.tasks[0].checks[2].summary().en.contains("labkit run LAB --submission"));
}

#[test]
fn a_check_that_could_never_see_its_submitted_file_is_refused() {
    let fields = format!("{WORKER}\nvariants: {{word: {{choice: [tea]}}}}");
    for (check, expected) in [
        ("file: {path: /root/a}", "an absolute path needs `in`"),
        ("file: {in: node/worker1, path: a}", "must be absolute"),
        ("file: {path: ../a}", "from the top of the submission"),
        ("file: {path: .git/HEAD}", "does not read `.git`"),
        ("file: {path: '${word}.md'}", "cannot have a template"),
        ("file: {path: a.crt, certificate: {signedBy: /ca.crt}}", "`signedBy` needs `in`"),
        ("when: [{wait: 1s}], all: [{file: {path: a}}]", "cannot read the submission"),
    ] {
        let problems = load(&fields, &[check], &[]).expect_err(check);
        assert!(problems.contains(expected), "{problems}");
    }
}

#[test]
fn a_file_is_judged_by_its_certificate_or_its_manifests() {
    let setup = "set -e; cd /root; pki=/etc/kubernetes/pki
        openssl ecparam -name prime256v1 -genkey -noout -out key
        openssl req -new -key key -subj /O=dev/CN=jane | openssl x509 -req -CA $pki/ca.crt -CAkey $pki/ca.key -days 2 -out crt
        kubectl create configmap prices --from-literal=tea=4 --dry-run=client -o yaml > yaml
        echo 'a: [' > broken";
    let file =
        |name: &str, conditions: &str| format!("file: {{in: node/master, path: /root/{name}, {conditions}}}");
    let certificate = |conditions: &str| file("crt", &format!("certificate: {{{conditions}}}"));
    let cases = [
        (certificate("commonName: jane, organizations: [dev], lifetimeSeconds: 172800, daysLeft: 1"), ""),
        (certificate("signedBy: /etc/kubernetes/pki/ca.crt"), ""),
        (certificate("signedBy: /etc/kubernetes/pki/front-proxy-ca.crt"), "signed by: another CA"),
        (certificate("commonName: joe"), r#"CN: "jane" (wanted "joe")"#),
        (certificate("names: [web]"), "alternative names: nothing"),
        (certificate("lifetimeSeconds: 86400"), "lifetime: 172800s"),
        (certificate("daysLeft: 30"), "days left: 1 (wanted at least 30)"),
        (file("key", "certificate: {}"), "wanted a complete certificate"),
        (file("yaml", "manifests: [{fields: {kind: ConfigMap}}, {fields: {kind: Pod}, count: 0}]"), ""),
        (
            file("yaml", "manifests: [{fields: {kind: ConfigMap, data: {tea: '5'}}}]"),
            r#"configmap/prices .data.tea: "4""#,
        ),
        (file("yaml", "manifests: [{fields: {kind: Pod}}]"), "objects in the file: configmap/prices"),
        (file("broken", "manifests: [{fields: {kind: Pod}}]"), "wanted valid manifests"),
    ];
    let cases = Vec::from_iter(cases.iter().map(|(check, expected)| (check.as_str(), *expected)));
    check(CONTROL_PLANE, &[("setup.sh", setup)], &cases);
}

#[test]
fn a_release_is_judged_by_its_latest_revision() {
    let setup = "set -e; from='nginx --repo https://charts.example.com --version 1.0.0'
        helm install web $from --set replicaCount=2
        helm upgrade web $from --set service.type=NodePort
        kubectl scale deployment web-nginx --replicas=2
        helm install old $from; helm uninstall old --keep-history";
    let cases = [
        (
            "release: {name: web, chart: nginx, version: 1.0.0, revision: 2, values: {service: {type: NodePort, port: 80}}}",
            "",
        ),
        ("release: {name: old, absent: true}", ""),
        ("release: {name: none, absent: true}", ""),
        (
            "release: {name: web, values: {replicaCount: 2}}",
            "Helm release web: .Values.replicaCount: 1 (wanted 2)",
        ),
        ("release: {name: web, version: 1.1.0}", r#"chart version: "1.0.0" (wanted "1.1.0")"#),
        ("release: {name: web, namespace: shop}", "other releases: web"),
        ("release: {name: old}", r#"status: "uninstalled" (wanted "deployed")"#),
        ("release: {name: web, absent: true}", r#"status: "deployed""#),
    ];
    check(WORKER, &[("setup.sh", setup)], &cases);
}

#[test]
fn a_script_has_the_variants_and_kubectl_but_cannot_change_the_students_cluster() {
    let scripts = [
        (
            "setup.sh",
            "\u{feff}#!/bin/bash\r\nNAME=${word}\r\nkubectl create configmap \"${NAME}\"\r\nkubectl run web --image=nginx\r\n",
        ),
        ("delete.sh", "kubectl delete configmap $word"),
        ("fail.sh", "echo first; echo \"No ${DRINK:-milk} in ${word}.\"; kubectl get pod none"),
        ("silent.sh", "exit 3"),
        ("host.sh", "hostname; false"),
        ("endless.sh", "sleep infinity"),
    ];
    let cases = [
        ("script: {file: delete.sh}", ""),
        ("has: configmap/tea", ""),
        ("script: {file: fail.sh}", "No milk in tea."),
        ("all: [script: {file: fail.sh, env: {DRINK: rum}}]", "No rum in tea."),
        ("script: {file: silent.sh}", "3 (wanted 0)"),
        ("script: {file: host.sh, in: pod/web}", "web"),
        ("script: {file: endless.sh}", "had not ended"),
        ("when: [script: {file: delete.sh}], gone: configmap/tea", ""),
        ("trial: {does: Nothing., checks: [script: {file: fail.sh}]}", "No milk in tea."),
    ];
    check(WORKER, &scripts, &cases);
    check(CONTROL_PLANE, &scripts, &[cases[0], cases[1], ("script: {file: host.sh}", "master")]);
}

#[test]
fn the_steps_of_a_trial_keep_an_escaped_shell_variable() {
    let step = r#"node: {name: worker1, command: ['A=$${HOME}; echo "$${A} ${word}" > /tmp/a']}"#;
    let file = "file: {in: node/worker1, path: /tmp/a, text: {equals: /root tea}}";
    let when = format!("when: [{step}], {file}");
    let part = format!("all: [{{{when}}}]");
    let trial = format!("trial: {{does: We ran it., setup: [{step}], steps: [{step}], checks: [{file}]}}");
    check(WORKER, &[("setup.sh", "")], &[(&when, ""), (&part, ""), (&trial, "")]);
}

#[test]
fn mistakes_in_a_script_check_have_a_position() {
    for (written, expected) in [
        ("script: {file: none.sh}", "cannot read `none.sh`"),
        ("script: {file: ../a.sh}", "is outside the lab's folder"),
        ("script: {file: a.sh, in: node/none}", "unknown node `none`"),
        ("script: {file: a.sh}, throughout: task", "mutually exclusive"),
    ] {
        let problems = load(WORKER, &[written], &[("a.sh", "true")]).unwrap_err();
        assert!(problems.contains(expected) && problems.contains("lab.yaml:10:"), "{problems}");
    }
}

#[test]
fn students_get_no_script_of_an_exams_checks_and_cannot_submit_one() {
    let fields =
        format!("{WORKER}\nvariants: {{word: {{choice: [a, b]}}}}\nsetup: [script: {{file: setup.sh}}]");
    let lab = load(&fields, &["script: {file: verify.sh}"], &[("setup.sh", "true"), ("verify.sh", "false")])
        .unwrap();
    assert_eq!(lab.scripts_of_checks(), ["verify.sh"]);
    assert!(!lab.exam_handout(30).contains("verify.sh"));
    let submission =
        "apiVersion: labkit.dev/v1\nkind: Submission\nlab: made\nsteps: [script: {file: a.sh}]\n";
    let files = [("submission.yaml", submission), ("a.sh", "true")];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into())).into());
    let problems = load_student_submission(&files, "", &lab.lab, None).unwrap_err();
    assert!(render_plain(&problems, Language::En).contains("cannot use the step `script`"));
}

/// The files of a lab that consists of the manual's example of `script`.
fn manuals_example(verification: &str) -> MemoryFiles {
    let page = include_str!("../../book/src/en/instructors/checks.md");
    let (_, section) = page.split_once("## Scripts").unwrap();
    let example = section.split("```").nth(1).unwrap().strip_prefix("yaml").unwrap();
    let files = [
        ("made/lab.yaml", format!("{HEAD}{WORKER}{example}")),
        ("made/README.md", "{{task deploy}}\n".to_owned()),
        ("made/setup.sh", "kubectl create configmap tea".to_owned()),
        ("made/verify.sh", verification.to_owned()),
    ];
    MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into())
}

#[test]
fn the_manuals_example_of_scripts_is_graded() {
    let points = |verification| {
        let lab = load_lab(&manuals_example(verification), "made").unwrap();
        graded(&lab, &lab.start, 1).points
    };
    assert_eq!([points("kubectl get configmap tea"), points("kubectl get configmap milk")], [2, 0]);
}

#[test]
fn a_practice_exam_withholds_the_scripts_of_checks() {
    let attempt = ExamAttempt { attempt: 1, started: Default::default(), minutes: 30 };
    let handout = handout(&manuals_example("true"), "made", Place { attempt, number: 1, total: 1 }).unwrap();
    let paths: Vec<&String> = handout.0.keys().collect();
    assert_eq!(paths, ["made/README.md", "made/lab.yaml", "made/setup.sh"]);
    assert!(load_lab(&handout, "made").is_ok());
}
