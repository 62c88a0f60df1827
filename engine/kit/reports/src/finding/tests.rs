//! Tests how findings are shortened and laid out.

use labkit_text::{Language, Text};
use serde_json::{Value, json};

use super::*;

fn settings(facts: Vec<Fact>) -> Finding {
    Finding::about("configmap/settings -n shop", facts)
        .with_command("kubectl get configmaps".into())
        .finished()
}

fn in_terminal(finding: &Finding, width: usize) -> String {
    finding.lines(Language::En, width).iter().map(|line| line.text() + "\n").collect()
}

#[test]
fn short_facts_form_a_table() {
    let finding = settings(vec![
        Fact::new(".data.TIMEOUT", "30").wanting("30s"),
        Fact::new(".data.REGION", Datum::Nothing).wanting("eu"),
    ]);
    let expected = r#"configmap/settings -n shop
  .data.TIMEOUT  found "30"     wanted "30s"
  .data.REGION   found nothing  wanted "eu"
look    kubectl get configmaps
"#;
    assert_eq!(in_terminal(&finding, 76), expected);
    assert_eq!(
        finding.summary().en,
        r#"configmap/settings -n shop: .data.TIMEOUT: "30" (wanted "30s"), .data.REGION: nothing (wanted "eu")"#
    );
    assert!(finding.to_markdown(Language::En).contains("|  | .data.REGION | nothing | `\"eu\"` |\n"));
}

#[test]
fn a_long_fact_has_its_values_below_each_other_and_the_difference_marked() {
    let finding = settings(vec![Fact::new(".data.PASSWORD", "mocha-4711\n").wanting("mocha-4711")]);
    let expected = r#"configmap/settings -n shop
  .data.PASSWORD
    found   "mocha-4711\n"
                       ^^
    wanted  "mocha-4711"
look    kubectl get configmaps
"#;
    assert_eq!(in_terminal(&finding, 40), expected);
}

#[test]
fn the_difference_in_a_megabyte_is_shown() {
    let half = "a".repeat(500_000);
    let fact = Fact::new(".data.big", &*format!("{half}x{half}")).wanting(&*format!("{half}y{half}"));
    let Datum::Literal(found) = &settings(vec![fact]).subjects[0].facts[0].found else { panic!() };
    assert_eq!(found.parts(), ["\"…aaaaaaaaaaaaaaaa", "x", "aaaaaaaaaaaaaaaa…\""]);
}

#[test]
fn any_input_gives_a_short_finding_in_which_it_stays_text() {
    let hostile = "\u{1b}[2J\u{202e}<b>|`*\0".repeat(100_000);
    let list: Value = (0..100_000).map(|index| json!({"name": index})).collect();
    let values =
        [Datum::from(&*hostile), list.into(), Datum::plain(&hostile), json!({&hostile: [&hostile]}).into()];
    let facts: Vec<Fact> = values.into_iter().map(|value| Fact::new(&*hostile, value)).collect();
    let mut finding = Finding::about(&*hostile, facts).with_command(hostile.clone());
    for index in 0..1000 {
        finding = finding.and(Finding::about(format!("pod/{index}"), vec![Fact::new("", Datum::Nothing)]));
    }
    let finding = Finding { cause: Some(Text::plain(&hostile)), ..finding }.finished();
    assert_eq!((finding.omitted, &finding.command), (996, &None));
    assert_eq!(finding.clone().finished(), finding);
    let text = in_terminal(&finding, 76);
    assert!(text.lines().count() < 100 && text.lines().all(|line| line.chars().count() <= 76), "{text}");
    assert!(!text.contains(['\u{1b}', '\u{202e}', '\0']));
    let markdown = finding.to_markdown(Language::En);
    let cells = |row: &str| row.replace("\\|", "").matches('|').count();
    assert!(markdown.lines().filter(|line| line.starts_with('|')).all(|row| cells(row) == 5), "{markdown}");
    assert_eq!(serde_json::from_value::<Finding>(json!(finding)).unwrap(), finding);
}
