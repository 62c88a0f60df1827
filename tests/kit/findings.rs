//! What the finding of a failed check hides, and how it shows values that are huge or look like markup.

use labkit_course::Submission;
use labkit_reports::finding::{Finding, Subject};
use labkit_reports::report::Report;
use labkit_text::Language;
use serde_json::{Value, json};

use crate::goals::report;
use crate::{graded, lab_from_yaml, task};

const STORE: &str = "cluster: {etcd: {}, apiServer: {}}";
const MENU: &str = "create configmap menu --from-literal tea=green";

fn actual(report: &Report) -> Vec<String> {
    report.checks().map(|(_, check)| check.summary().en).collect()
}

/// The student's work in the finding of each check.
fn work(report: &Report) -> Vec<String> {
    let of_subject = |subject: &Subject| {
        let facts = subject.facts.iter().map(|fact| format!(": {} {}", fact.label.en, fact.found.text().en));
        format!("{}{}", subject.name.en, facts.collect::<String>())
    };
    let of_finding = |finding: &Finding| finding.work.iter().map(of_subject).collect::<Vec<_>>().join("; ");
    report.checks().map(|(_, check)| of_finding(&check.finding)).collect()
}

/// The checks of a report as text, as Markdown and as JSON. The steps are left out, because they are the student's own.
fn renderings(report: &Report) -> [String; 3] {
    let report = Report { steps: Vec::new(), ..report.clone() };
    [report.to_text(Language::En, 100), report.to_markdown(Language::En), json!(report.tasks).to_string()]
}

#[track_caller]
fn check_never_shown(report: &Report, words: &[&str]) {
    for shown in renderings(report) {
        assert!(!words.iter().any(|word| shown.contains(word)), "{shown}");
    }
}

#[test]
fn hide_wanted_shows_only_what_the_cluster_has() {
    let checks = [
        "hide: wanted, has: {of: cm/menu, fields: {data: {tea: oolong}}}",
        "hide: wanted, has: {of: cm/menu, fields: {data: {cocoa: oolong}}}",
        "hide: wanted, has: cm/pastries",
        "hide: wanted, cel: {cel: \"menu.data.tea == 'oolong'\", objects: {menu: cm/menu}}",
    ];
    let report = report(STORE, "", &checks, &[MENU]);
    let expected = [
        r#"configmap/menu: .data.tea: "green" (wanted (for you to find))"#,
        "configmap/menu: ***: nothing (wanted (for you to find))",
        "configmap/***: nothing (wanted (for you to find))",
        r#"configmap/menu: .data.tea: "green""#,
    ];
    assert_eq!(actual(&report), expected);
    check_never_shown(&report, &["oolong", "cocoa", "pastries", "kubectl get"]);
}

#[test]
fn hide_facts_shows_only_the_authors_sentence_and_the_students_work() {
    let check = "hide: facts, has: {of: cm/menu, fields: {data: {tea: oolong}}}";
    let fields = format!("{STORE}\nsetup: [kubectl: {MENU}]");
    let checks = [check, &format!("{check}, says: [Taste it again.]")];
    let report = report(&fields, "", &checks, &["create configmap notes --from-literal a=b"]);
    assert_eq!(work(&report), ["created configmap/notes: .data {a: b}", ""]);
    assert_eq!(actual(&report), ["What is still wrong is for you to find.", "Taste it again."]);
    check_never_shown(&report, &["oolong", "green", "menu"]);
}

#[test]
fn a_part_of_all_hides_only_its_own_finding() {
    let secret = "has: {of: cm/menu, fields: {data: {tea: oolong}}}";
    let checks = [
        format!("all: [{{has: cm/menu}}, {{hide: wanted, {secret}}}]"),
        format!("all: [{{has: cm/menu}}, {{hide: facts, {secret}}}]"),
        format!("all: [{{has: cm/prices}}, {{hide: facts, {secret}}}]"),
        format!("hide: wanted, all: [{{{secret}}}]"),
    ];
    let report = report(STORE, "", &checks.each_ref().map(String::as_str), &[MENU]);
    let without_wanted = r#"configmap/menu: .data.tea: "green" (wanted (for you to find))"#;
    let expected = [
        without_wanted,
        "What is still wrong is for you to find.",
        "configmap/prices: nothing (wanted this object)",
        without_wanted,
    ];
    assert_eq!(actual(&report), expected);
    check_never_shown(&report, &["oolong"]);
}

#[test]
fn only_a_puzzle_keeps_the_cause_to_itself() {
    let commands = ["create deployment web --image=nginx --replicas=0"];
    let grade = |task| report("cluster: basic", task, &["pods: {of: deployment/web, are: Ready}"], &commands);
    let (guided, puzzle) = (grade(""), grade("puzzle: true,"));
    let cause = "The Deployment web is scaled to 0 replicas.";
    assert!(renderings(&guided).iter().all(|shown| shown.contains(cause)), "{:?}", actual(&guided));
    check_never_shown(&puzzle, &["scaled"]);
    assert_eq!(actual(&guided), [format!("{}\n{cause}", actual(&puzzle)[0])]);
}

const SHOP: &str = "cluster: standard
setup:
  - kubectl: create deployment web --image=nginx
  - kubectl: expose deployment web --port=80 --target-port=81
  - kubectl: run client --image=busybox -- sleep infinity
  - kubectl: rollout status deployment/web";
const WRONG_PORT: &str = r#"patch service web -p '{"spec": {"ports": [{"port": 80, "targetPort": 8080}]}}'"#;

#[test]
fn a_check_of_behavior_shows_the_involved_changes_of_the_student_once() {
    let reach = "reach: {from: pod/client, to: http://web}";
    let checks = [reach, reach, "has: {of: cm/menu, fields: {data: {tea: black}}}"];
    let report = report(SHOP, "puzzle: true,", &checks, &[WRONG_PORT, MENU]);
    assert_eq!(work(&report), ["changed service/web: .spec.ports[0].targetPort 8080", "", ""]);
    assert!(renderings(&report).iter().all(|shown| shown.contains("changed service/web")));
}

#[test]
fn the_choice_of_work_does_not_tell_what_a_hidden_check_reads() {
    let work_for = |check| work(&report(SHOP, "", &[check], &[WRONG_PORT, MENU]));
    let shown = work_for("hide: facts, reach: {from: pod/client, to: http://web}");
    assert_eq!(shown, work_for("hide: facts, has: cm/prices"));
    assert!(shown[0].contains("service/web") && shown[0].contains("configmap/menu"), "{shown:?}");
}

#[test]
fn a_created_object_is_shown_without_defaults_and_with_its_problem_unless_that_is_the_puzzle() {
    let check = "exec: {in: pod/client, command: wget -qO- shop}";
    let shown =
        |task| work(&report(SHOP, task, &[check], &["create service clusterip shop --tcp=80"])).concat();
    let service = "created service/shop: .spec {ports: [{name: \"80\", port: 80, targetPort: 80}], selector: {app: shop}}: \
                   .metadata.labels {app: shop}";
    assert_eq!(shown("puzzle: true,"), service);
    let guided = shown("");
    assert!(guided.starts_with(service) && guided.contains("app=shop matches no pod"), "{guided}");
}

#[test]
fn a_command_shows_its_failed_requests() {
    let check = "exec: {in: pod/client, command: 'wget -qO- web/menu; wget -qO- web/menu'}";
    let report = report(SHOP, "", &[check], &[&WRONG_PORT.replace("8080", "80")]);
    assert!(
        actual(&report)[0].contains("request to web:80/menu: 404 Not Found (2 of 2)"),
        "{:?}",
        actual(&report)
    );
}

#[test]
fn a_refused_step_is_shown_with_the_object_that_it_names() {
    let lab =
        lab_from_yaml("{etcd: {members: 1}, apiServer: {}}", " []", &task(&["has: cm/menu -n cafe"]), " []");
    let steps = json!([{"kubectl": "create configmap menu -n cafe"}, {"kubectl": "get secret none"}, {"kubectl": MENU}]);
    let steps = serde_json::from_value(steps).unwrap();
    let shown = work(&graded(&lab, &Submission { steps, ..Submission::new("made") }, 1)).concat();
    assert!(shown.starts_with("ran kubectl create configmap menu -n cafe: error "), "{shown}");
    assert!(shown.ends_with(r#"namespaces "cafe" not found"#), "{shown}");
}

#[test]
fn a_secret_variant_is_masked_unless_the_student_has_written_it() {
    let fields = format!(
        "{STORE}\nvariants: {{tea: {{choice: [oolong]}}}}\nsetup: [kubectl: 'create configmap given --from-literal tea=${{tea}}']"
    );
    let check = |name| format!("has: {{of: cm/{name}, fields: {{data: {{tea: '${{tea}} tea'}}}}}}");
    let found = |name, command| actual(&report(&fields, "", &[&check(name)], &[command])).concat();
    assert_eq!(found("given", MENU), r#"configmap/given: .data.tea: "***" (wanted (for you to find))"#);
    assert_eq!(
        found("menu", &MENU.replace("green", "oolong")),
        r#"configmap/menu: .data.tea: "oolong" (wanted (for you to find))"#
    );
}

#[test]
fn all_shows_each_failed_part_unless_that_could_give_a_puzzle_away() {
    let parts = "{has: cm/prices}, {has: cm/menu}, {has: cm/hours}";
    let checks = [
        format!("all: [{parts}]"),
        format!("all: [{{has: cm/prices}}, {{hide: facts, has: cm/a}}, {parts}]"),
    ];
    let grade = |task| report(STORE, task, &checks.each_ref().map(String::as_str), &[MENU]);
    let first = "configmap/prices: nothing (wanted this object)";
    assert_eq!(
        actual(&grade("")),
        [&format!("{first}; configmap/hours: nothing (wanted this object)"), first]
    );
    assert_eq!(actual(&grade("puzzle: true,")), [first, first]);
}

#[test]
fn operators_are_shown_as_words() {
    let checks = [
        "has: {of: cm/menu, fields: {data: {tea: {$oneOf: [black, white]}}}}",
        "has: {of: cm/menu, fields: {metadata: {labels: {app: {$not: null}, old: {$not: a}}}}}",
        "has: {of: cm, fields: {data: {tea: {$contains: ee}}}, count: 0}",
    ];
    let expected = [
        r#"configmap/menu: .data.tea: "green" (wanted "black" or "white")"#,
        "configmap/menu: .metadata.labels.app: nothing (wanted any value)",
        r#"configmaps: matching objects: 1 (wanted none like {data: {tea: a text with "ee"}}), names: menu"#,
    ];
    assert_eq!(actual(&report(STORE, "", &checks, &[MENU])), expected);
}

/// Grades a student who has created these objects. Returns the renderings, which are short and have no escape codes.
#[track_caller]
fn check_short(manifest: Value, checks: &[&str], expected: &[&str]) -> [String; 3] {
    let lab = lab_from_yaml("{etcd: {members: 1}, apiServer: {}}", " []", &task(checks), " []");
    let steps = serde_json::from_value(json!([{"create": {"manifest": manifest}}])).unwrap();
    let report = graded(&lab, &Submission { steps, ..Submission::new("made") }, 1);
    assert_eq!((&report.steps[0].error, report.bugs.len()), (&None, 0));
    assert_eq!(actual(&report), expected);
    let renderings = renderings(&report);
    for shown in &renderings {
        assert!(shown.len() < 3000 * checks.len(), "{} bytes: {shown:.2000}", shown.len());
        assert!(!shown.contains(|letter: char| letter.is_control() && letter != '\n'), "{shown:?}");
    }
    renderings
}

fn object(kind: &str, name: &str, tea: &str) -> Value {
    json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "labels": {"app": "cafe"}}, "data": {"tea": tea}})
}

#[test]
fn a_huge_value_is_shown_by_its_ends() {
    let value = format!("<{}>", "x".repeat(1_000_000));
    let found = format!(r#"configmap/menu: .data.tea: "<{}…{}>""#, "x".repeat(79), "x".repeat(40));
    check_short(
        object("ConfigMap", "menu", &value),
        &[
            "has: {of: cm/menu, fields: {data: {tea: green}}}",
            "cel: {cel: \"menu.data.tea == 'green'\", objects: {menu: cm/menu}}",
        ],
        &[&format!(r#"{found} (wanted "green")"#), &found],
    );
}

#[test]
fn binary_data_in_a_secret_is_only_counted() {
    let renderings = check_short(
        object("Secret", "menu", &"/wAb".repeat(1000)),
        &["has: {of: secret/menu, fields: {data: {tea: Z3JlZW4=}}}"],
        &[r#"secret/menu: .data.tea (decoded): 3000 bytes of binary data (wanted "green")"#],
    );
    assert!(renderings.iter().all(|shown| shown.contains("3000 bytes of binary data")), "{renderings:?}");
}

#[test]
fn only_the_first_of_many_objects_are_named() {
    let names = "m000, m001, m002, m003, and 296 more";
    let renderings = check_short(
        (0..300).map(|index| object("ConfigMap", &format!("m{index:03}"), "green")).collect(),
        &[
            "gone: configmaps -l app=cafe",
            "has: {of: configmaps -l app=cafe, count: 1}",
            "has: {of: configmaps -l app=cafe, fields: {data: {tea: black}}}",
        ],
        &[
            &format!("configmaps -l app=cafe: {names} (wanted nothing)"),
            &format!("configmaps -l app=cafe: matching objects: 300 (wanted 1), names: {names}"),
            r#"configmap/m000: .data.tea: "green" (wanted "black")"#,
        ],
    );
    assert!(
        renderings.iter().all(|shown| shown.contains(names) && !shown.contains("m004")),
        "{renderings:?}"
    );
}

#[test]
fn markup_and_escape_codes_in_a_value_stay_text() {
    let shown = r#""<b>a</b> | `c` [d](e)\n# \u{1b}[31m\u{202e}f""#;
    let [text, markdown, json] = check_short(
        object("ConfigMap", "menu", "<b>a</b> | `c` [d](e)\n# \u{1b}[31m\u{202e}f"),
        &["has: {of: cm/menu, fields: {data: {tea: green}}}"],
        &[&format!(r#"configmap/menu: .data.tea: {shown} (wanted "green")"#)],
    );
    assert!(text.contains(shown), "{text}");
    let row = format!("| configmap/menu | .data.tea | ``{}`` | `\"green\"` |\n", shown.replace('|', "\\|"));
    assert!(markdown.contains(&row), "{markdown}");
    let tasks: Value = serde_json::from_str(&json).unwrap();
    let fact = &tasks[0]["checks"][0]["finding"]["subjects"][0]["facts"][0];
    assert_eq!(fact["found"], json!({"type": "literal", "value": {"text": shown}}));
}
