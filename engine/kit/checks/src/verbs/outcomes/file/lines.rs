//! Conditions on the lines of a file. Blank lines do not count.

use std::collections::BTreeMap;

use labkit_run::findings::{Datum, Fact};
use labkit_text::text;

use crate::verbs::outcomes::amount::Amount;

pub(super) fn unmet_count(text: &str, amount: Amount) -> Option<Fact> {
    let count = text.lines().filter(|line| !line.trim().is_empty()).count();
    if amount.includes(count) {
        return None;
    }
    Some(Fact::new(text!("lines", context = "of a file"), count).wanting(amount.wanted()))
}

/// States the first line that is missing and the first one that is not wanted.
pub(super) fn unmet_in_any_order(text: &str, wanted: &[String]) -> Vec<Fact> {
    let found = normalized(text.lines());
    let wanted = normalized(wanted.iter().map(String::as_str));
    let mut facts = Vec::new();
    if found.len() != wanted.len() {
        facts.push(Fact::new(text!("lines", context = "of a file"), found.len()).wanting(wanted.len()));
    }
    if let Some(line) = first_surplus(&wanted, &found) {
        facts.push(Fact::new(text!("missing line"), Datum::Nothing).wanting(line));
    }
    if let Some(line) = first_surplus(&found, &wanted) {
        facts.push(Fact::new(text!("extra line"), line).wanting(Datum::Nothing));
    }
    facts
}

fn normalized<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let lines = lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "));
    lines.filter(|line| !line.is_empty()).collect()
}

/// Returns the first line that occurs more often in `lines` than in `others`.
fn first_surplus<'a>(lines: &'a [String], others: &[String]) -> Option<&'a str> {
    let mut unpaired: BTreeMap<&str, usize> = BTreeMap::new();
    for line in others {
        *unpaired.entry(line).or_default() += 1;
    }
    for line in lines {
        match unpaired.get_mut(line.as_str()) {
            Some(count) if *count > 0 => *count -= 1,
            _ => return Some(line),
        }
    }
    None
}
