use labkit_text::Text;
use serde_json::{Value, json};

use crate::finding::{Datum, Fact, Finding};
use crate::report::{ClassReport, GradedSubmission, Outcome, Work};

/// A submission that fails one check. `variants` is a map of strings.
fn failing(finding: Finding, variants: Value) -> GradedSubmission {
    let check = json!({
        "id": "size", "title": "Size", "points": 0, "pointsMax": 1, "verdict": "failed",
        "atMs": 0, "finding": finding.finished(),
    });
    GradedSubmission {
        outcome: Outcome::Graded,
        tasks: serde_json::from_value(json!([{"id": "claim", "checks": [check]}])).unwrap(),
        work: Some(Work { variants: serde_json::from_value(variants).unwrap(), ..Work::default() }),
        ..GradedSubmission::absent("kim", 1, Vec::new())
    }
}

fn found(subject: &str, label: &str, found: &str, wanted: &str) -> Finding {
    Finding::about(subject, vec![Fact::new(label, found).wanting(wanted)])
}

#[track_caller]
fn check(mut submissions: Vec<GradedSubmission>, expected: &[&str]) {
    for (number, graded) in submissions.iter_mut().enumerate() {
        graded.student = number.to_string();
    }
    let class = ClassReport {
        lab: "volumes".to_owned(),
        title: Text::default(),
        points_max: 1,
        instructor_points: None,
        submissions,
        not_reached: Vec::new(),
    };
    let findings = class.findings();
    let groups =
        findings[0].groups.iter().map(|group| format!("{}: {}", group.students.len(), group.summary.en));
    assert_eq!(groups.collect::<Vec<_>>(), expected);
}

#[track_caller]
fn check_without_variants(findings: Vec<Finding>, expected: &[&str]) {
    check(findings.into_iter().map(|finding| failing(finding, json!({}))).collect(), expected);
}

#[test]
fn the_largest_group_comes_first_whatever_the_objects_are_named() {
    check_without_variants(
        vec![
            found("pvc/a", ".storage", "1G", "1Gi"),
            found("pvc/data -n shop", ".storage", "2Gi", "1Gi"),
            found("pvc/claim", ".storage", "2Gi", "1Gi"),
        ],
        &[
            r#"2: pvc/…: .storage found "2Gi", wanted "1Gi""#,
            r#"1: pvc/a: .storage found "1G", wanted "1Gi""#,
        ],
    );
}

#[test]
fn names_in_paths_and_values_split_no_group_but_images_do() {
    check_without_variants(
        vec![
            found("pod/a", ".volumes[name=one].claimName", "mine", "data"),
            found("pod/a", ".volumes[name=two].claimName", "pvc", "data"),
            found("pod/a", ".image", "kim/web", "nginx"),
            found("pod/a", ".image", "kim/api", "nginx"),
        ],
        &[
            r#"2: pod/a: .volumes[…].claimName found "mine" | "pvc", wanted "data""#,
            r#"1: pod/a: .image found "kim/api", wanted "nginx""#,
            r#"1: pod/a: .image found "kim/web", wanted "nginx""#,
        ],
    );
}

#[test]
fn different_missing_objects_are_different_findings() {
    let missing =
        |name: &str| Finding::about(name, vec![Fact::new("", Datum::Nothing).wanting(Datum::plain("it"))]);
    check_without_variants(
        vec![missing("pod/a"), missing("pod/b")],
        &["1: pod/a: found nothing, wanted it", "1: pod/b: found nothing, wanted it"],
    );
}

#[test]
fn the_names_of_similar_objects_are_listed_and_split_no_group() {
    let missing = |similar: &[&str]| {
        let mut facts = vec![Fact::new("", Datum::Nothing).wanting(Datum::plain("it"))];
        facts.extend(similar.iter().map(|name| Fact::new("similar", Datum::plain(name))));
        Finding::about("pvc/data", facts)
    };
    check_without_variants(
        vec![missing(&["pvc/a"]), missing(&[]), missing(&["pvc/b"]), missing(&["pvc/b"])],
        &["4: pvc/data: found nothing, wanted it; similar (3 of 4 submissions): pvc/b | pvc/a"],
    );
}

#[test]
fn variants_split_no_group() {
    let of_student = |color: &str, size: &str| {
        let finding = found(&format!("configmap/{color}"), &format!(".data.{color}"), "none", size);
        failing(finding, json!({"color": color, "size": size}))
    };
    check(
        vec![of_student("red", "2"), of_student("blue", "3")],
        &[r#"2: configmap/…: .data.${color} found "none", wanted "2" | "3""#],
    );
}

#[test]
fn a_finding_without_facts_is_grouped_by_its_sentence() {
    check_without_variants(
        vec![Finding::of_note("pod/a -n one is not ready"), Finding::of_note("pod/b is not ready")],
        &["2: pod/… is not ready"],
    );
}
