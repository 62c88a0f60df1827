//! Variants in the results of checks, and in recorded solutions.

use labkit_course::{LabFolder, Submission};
use labkit_lint::record;
use labkit_replay::{GradeOptions, grade};
use serde_json::{Value, json};

use crate::lab_from_yaml;

fn lab(checks: &str) -> LabFolder {
    let cluster = "{etcd: {members: 1}, apiServer: {}}\nvariants: {code: {integer: [1000, 9999]}, color: {choice: [crimson, indigo]}}";
    lab_from_yaml(cluster, " []", &format!("\n  - id: one\n    checks:{checks}"), " []")
}

/// The variants of seed 1.
fn variants(lab: &LabFolder) -> (String, String) {
    let values = lab.draw_variants(labkit_sim::Seed(1)).1;
    (values["code"].to_string(), values["color"].as_str().unwrap().to_owned())
}

fn submission(steps: Value) -> Submission {
    Submission { steps: serde_json::from_value(steps).unwrap(), ..Submission::new("made") }
}

fn create(kind: &str, name: &str, data: Value) -> Value {
    json!({"at": "2s", "create": {"manifest": {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "data": data}}})
}

#[test]
fn a_check_shows_the_value_that_it_found_but_not_the_variant() {
    let lab = lab("
      - {id: a, title: {en: A}, points: 1, cel: {cel: \"m.data.code == '${code}'\", objects: {m: {kind: ConfigMap, name: m}}}}
      - {id: b, title: {en: B}, points: 1, cel: {cel: \"m.data.${color} == ''\", objects: {m: {kind: ConfigMap, name: m}}}}
      - {id: c, title: {en: C}, points: 1, has: {of: {kind: ConfigMap, name: m}, fields: {data: {code: 'x${code}'}}}}
      - {id: d, title: {en: D}, points: 1, has: {of: {kind: ConfigMap, name: 'm-${code}'}}}
      - {id: e, title: {en: E}, points: 1, after: [a], etcd: {keys: [{key: a, value: '${color}'}]}}
      - {id: f, title: {en: F}, points: 1, gone: {kind: ConfigMap, name: '${color}'}}
      - {id: stated, title: {en: 'Create ${color}'}, points: 1, has: {of: {kind: ConfigMap, name: '${color}'}}}");
    let (code, color) = variants(&lab);
    let work = submission(json!([create("ConfigMap", "m", json!({"code": "7"}))]));
    let mut checks =
        grade(&lab, &work, &GradeOptions { seed: 1, ..GradeOptions::default() }).tasks.remove(0).checks;
    assert_eq!(
        checks.pop().unwrap().summary().en,
        format!("configmap/{color}: nothing (wanted this object)")
    );
    let found: Vec<String> = checks.iter().take(4).map(|check| check.summary().en).collect();
    let expected = [
        r#"configmap/m: .data.code: "7""#,
        "configmap/m: .data.***: nothing",
        r#"configmap/m: .data.code: "7" (wanted (for you to find))"#,
        "configmap/m-***: nothing (wanted this object)",
    ];
    assert_eq!(found, expected);
    let all = json!(checks).to_string();
    assert!(!all.contains(&code) && !all.contains(&color), "{all}");
    let for_author =
        grade(&lab, &work, &GradeOptions { seed: 1, reveal_answers: true, ..GradeOptions::default() });
    assert!(for_author.tasks[0].checks[2].summary().en.contains(&code));
}

#[test]
fn checks_mask_the_values_that_they_read_but_not_their_own_words() {
    let checks = [
        ("etcd: {keys: [{key: '${v}'}]}", "key ***: nothing (wanted any value)"),
        ("etcd: {keys: [{key: '/v/${v}', value: x}]}", r#"key /v/***: "***" (wanted "x")"#),
        (
            "has: {of: {kind: Pod, labelSelector: 'app=${v}'}, count: 1}",
            "pods -l app=***: nothing (wanted at least 1)",
        ),
        (
            "condition: {of: {kind: ConfigMap, name: '${v}'}, type: Ready}",
            "configmap/***: condition Ready: nothing (wanted True)",
        ),
        (
            "has: {of: {kind: ConfigMap, name: '${v}'}, fields: {data: {a: x}}}",
            r#"configmap/***: .data.***: "***" (wanted "x")"#,
        ),
        ("logs: {of: {pod: '${v}'}, output: {contains: x}}", "pod/***: nothing (wanted this object)"),
        (
            "exec: {in: {node: worker1}, command: 'echo ${v}', exitCode: 1}",
            r#"node/worker1: exit code of labkit's test: 0 (wanted 1), output of labkit's test: "***""#,
        ),
        (
            "trace: {order: [{from: '${v}'}]}",
            "messages in this task: message 1 of 1: no such message (wanted (for you to find))",
        ),
        ("can: {as: '${v}', verb: get, resource: pods}", "user ***: get pods: forbidden (wanted allowed)"),
        (
            r#"cel: {cel: "all.all(m, m.metadata.name != '${v}' || !has(m.data))", objects: {all: {kind: ConfigMap}}}"#,
            r#"configmap/***: .data: {"***": "***"}"#,
        ),
    ];
    let cluster =
        "{etcd: {members: 1}, apiServer: {flags: {authorization-mode: 'Node,RBAC'}}, nodes: {count: 1}}
variants: {v: {choice: [a]}}";
    let tasks = crate::task(&checks.map(|(check, _)| check));
    let setup = "\n  - etcdctl: put /v/a a\n  - kubectl: create configmap a --from-literal=a=a\n  - wait: 5s";
    let report = crate::grade_solution(cluster, setup, &tasks, " []");
    assert_eq!(
        Vec::from_iter(report.checks().map(|(_, check)| check.summary().en)),
        checks.map(|(_, actual)| actual)
    );
}

#[test]
fn a_recording_refers_to_variants_but_keeps_coincidences_and_shell_variables() {
    let check = |fixed: &str| {
        format!("
      - id: made
        title: {{en: Made}}
        points: 1
        cel:
          cel: \"m.data.code == '${{code}}' && m.data.fixed == '{fixed}' && size(m.data.script) == 4 && s.data.key == base64.encode(b'${{color}}')\"
          objects: {{m: {{kind: ConfigMap, name: 'm-${{color}}'}}, s: {{kind: Secret, name: s}}}}")
    };
    let (code, color) = variants(&lab(&check("")));
    let lab = lab(&check(&code));
    let key = if color == "indigo" { "aW5kaWdv" } else { "Y3JpbXNvbg==" };
    let map =
        create("ConfigMap", &format!("m-{color}"), json!({"code": code, "fixed": code, "script": "${X}"}));
    let recorded = record(&lab, &submission(json!([map, create("Secret", "s", json!({"key": key}))])), 1);
    assert!(recorded.report.passed(), "{:#?}", recorded.report.tasks);
    assert_eq!((recorded.differs_on_seed, &recorded.submission.expect), (None, &None));
    let yaml = recorded.submission.to_yaml();
    for part in ["m-${color}", "${string(code)}", "${base64(color)}", &code] {
        assert!(yaml.contains(part), "{part}: {yaml}");
    }
    assert!(!yaml.contains("at:"), "the times are not needed: {yaml}");

    let wrong = record(&lab, &submission(json!([map])), 1).submission;
    assert_eq!(wrong.expect.unwrap().fails, ["one/made"]);
}

#[test]
fn a_value_that_is_computed_from_a_variant_is_reported() {
    let lab = lab("
      - {id: twice, title: {en: T}, points: 1, cel: {cel: 'int(m.data.n) == 2 * ${code}', objects: {m: {kind: ConfigMap, name: m}}}}");
    let twice = 2 * variants(&lab).0.parse::<u32>().unwrap();
    let recorded =
        record(&lab, &submission(json!([create("ConfigMap", "m", json!({"n": twice.to_string()}))])), 1);
    assert!(recorded.report.passed() && recorded.differs_on_seed.is_some());
}

#[test]
fn a_recording_refers_to_a_variant_with_a_unit_and_omits_needless_waits() {
    let lab = lab("
      - {id: size, title: S, points: 1, has: {of: {kind: ConfigMap, name: m}, fields: {data: {size: '${code}Mi'}}}}");
    let map = create("ConfigMap", "m", json!({"size": variants(&lab).0 + "Mi"}));
    let recorded = record(&lab, &submission(json!([map, {"fastForward": "62ms"}])), 1);
    assert_eq!((recorded.differs_on_seed, recorded.submission.steps.len()), (None, 1));
}

#[test]
fn a_page_for_all_students_has_placeholders() {
    let mut lab = lab("
      - {id: a, title: 'Create ${color}', points: 1, has: {of: {kind: ConfigMap}, count: '${code}'}}");
    lab.readme.values_mut().for_each(|page| *page = "${code} ${HOME}".to_owned());
    let page = lab.with_placeholders();
    assert_eq!(page.lab.tasks[0].checks[0].title.en, "Create COLOR");
    assert!(page.readme.values().all(|text| text == "CODE ${HOME}"));
}
