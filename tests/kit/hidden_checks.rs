//! Hidden checks: what the students' lab has of them, how work in it is graded, and which labs are refused.

use http::Method;
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_live::grading_digest;
use labkit_live::session::Session;
use labkit_notation::diagnostic::render_plain;
use labkit_notation::duration::LabDuration;
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_sim::Pace;
use labkit_text::Language;
use serde_json::json;

use crate::{graded, in_session};

const VISIBLE: &str = "{id: a, points: 1, has: configmap/a}";
const HIDDEN: &str = "{id: b, points: 2, withheld: true, has: configmap/b}";

/// Loads a lab with two tasks, from the fields of each.
fn load(first: &str, second: &str) -> Result<LabFolder, String> {
    let definition = format!(
        "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {{name: made}}\ntitle: Made\nminutes: 1\n\
         cluster: {{etcd: {{members: 1}}, apiServer: {{}}}}\n\
         tasks:\n  - {{id: one, {first}}}\n  - {{id: two, {second}}}\n"
    );
    let files = [("lab.yaml", definition.as_str()), ("README.md", "{{task one}}\n\n{{task two}}\n")];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into())).into());
    load_lab(&files, "").map_err(|problems| render_plain(&problems, Language::En))
}

fn with_first_task(fields: &str) -> Result<LabFolder, String> {
    load(fields, "checks: [{id: c, points: 1, has: configmap/c}]")
}

fn for_students(fields: &str) -> LabFolder {
    with_first_task(fields).unwrap().without_withheld_checks().into_owned()
}

#[test]
fn students_get_the_number_and_the_points_of_hidden_checks_and_nothing_else() {
    let lab = for_students(&format!(
        "usualNames: {{secret: secret}}, hints: [Look., {{afterFailed: secret, en: A secret.}}], checks: [{VISIBLE}, {HIDDEN}, \
         {{id: secret, points: 3, withheld: true, after: [a], some: {{secret: configmap}}, has: {{fields: {{data: {{}}}}}}}}]"
    ));
    assert_eq!(lab.lab.withheld_checks(), Some(WithheldChecks { count: 2, points: 5 }));
    assert_eq!((lab.lab.points_max(), lab.lab.tasks[0].hints.len()), (2, 1));
    assert!(!lab.definition().to_string().contains("secret"), "{}", lab.definition());
}

#[test]
fn a_change_of_hidden_checks_is_no_change_of_the_students_lab() {
    let identity = |fields: &str| {
        let lab = for_students(fields);
        assert_eq!(lab.version(), with_first_task(fields).unwrap().version());
        (lab.version(), lab.digest(), grading_digest(&lab.lab))
    };
    let before = identity(&format!("checks: [{VISIBLE}, {HIDDEN}]"));
    let added = "{id: d, points: 7, withheld: true, gone: configmap/d}";
    assert_eq!(identity(&format!("checks: [{added}, {VISIBLE}, {HIDDEN}]")), before);
    // Without any, the task ends by itself.
    assert_ne!(identity(&format!("checks: [{VISIBLE}]")).0, before.0);
}

async fn create(session: &Session, name: &str) {
    let object = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}});
    let kubectl = session.cluster().client("kubectl").unwrap();
    kubectl.raw(Method::POST, "/api/v1/namespaces/default/configmaps", Some(object)).await.unwrap();
    session.fast_forward(LabDuration::seconds(5)).await.unwrap();
    session.check().await;
}

#[test]
fn work_after_the_visible_checks_have_passed_counts_for_the_hidden_ones() {
    let second = "checks: [{id: c, points: 4, has: configmap/c}, {id: d, points: 8, withheld: true, has: configmap/d}]";
    let lab = load(&format!("checks: [{VISIBLE}, {HIDDEN}]"), second).unwrap();
    let (live, early, whole) =
        in_session(&lab.without_withheld_checks(), Pace::Virtual, 1, async |session| {
            create(session, "a").await;
            assert!(!session.has_task_ended() && session.task_index() == 0);
            create(session, "b").await;
            session.next().await.unwrap();
            create(session, "c").await;
            let early = session.export().await;
            create(session, "d").await;
            (session.check().await, early, session.export().await)
        });
    assert_eq!((live.points, live.points_max), (5, 5));
    assert_eq!(graded(&lab, &early, 1).failed(), ["two/d"]);
    let report = graded(&lab, &whole, 1);
    assert_eq!((report.points, report.warnings, report.divergence), (15, Vec::new(), None));
}

#[test]
fn a_hidden_trial_stays_hidden() {
    let trial = "{id: b, points: 2, withheld: true, when: [{wait: 1s}], has: configmap/a}";
    let lab = with_first_task(&format!("checks: [{VISIBLE}, {trial}]")).unwrap();
    assert!(graded(&lab, &lab.start, 1).tasks[0].checks[1].withheld);
}

#[test]
fn a_lab_that_would_not_work_without_its_hidden_checks_is_refused() {
    let with = |check: &str| format!("checks: [{HIDDEN}, {VISIBLE}, {{id: x, points: 1, {check}}}]");
    let with_alias = "{id: b, points: 1, withheld: true, some: {map: configmap}, has: {fields: {data: {}}}}";
    let cases = [
        (format!("checks: [{HIDDEN}]"), "a check that students can see"),
        (with("after: [b], has: configmap/x"), "`b` is a hidden check"),
        (with("withheld: true, answer: {equals: '1'}"), "a question cannot be hidden"),
        (with("withheld: true, requests: {verb: get}"), "`requests` cannot be hidden"),
        (with("withheld: true, waivedFor: [abc], has: configmap/x"), "waivedFor"),
        (with("all: [{withheld: true, has: configmap/x}]"), "only a whole check"),
        (format!("needs: [{{withheld: true, up: etcd}}], checks: [{VISIBLE}]"), "only a whole check"),
        (
            format!("hints: [{{untilPassed: b, en: Look.}}], checks: [{VISIBLE}, {HIDDEN}]"),
            "cannot wait for it",
        ),
        (
            format!("checks: [{with_alias}, {{id: x, points: 1, has: '${{map}}'}}]"),
            "only a hidden check defines",
        ),
    ];
    for (fields, expected) in cases {
        let problems = with_first_task(&fields).expect_err(&fields);
        assert!(problems.contains(expected), "{problems}");
    }
    let later = "checks: [{id: c, points: 1, after: [one/b], has: configmap/c}]";
    let problems = load(&format!("checks: [{VISIBLE}, {HIDDEN}]"), later).unwrap_err();
    assert!(problems.contains("`one/b` is a hidden check"), "{problems}");
}
