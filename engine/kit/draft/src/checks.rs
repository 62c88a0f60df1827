//! Writes the goals of a task as the checks of `lab.yaml`, with comments for the values that they leave free.

use labkit_checks::alias_in;
use labkit_notation::document::{to_compact_yaml, to_flow_yaml};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::expressions;
use labkit_text::text;
use serde_json::{Map, Value, json};

use crate::goals::{Goal, GoalKind, SolvedTask, Unchecked};

const OUTCOME_POINTS: u32 = 2;

/// A comment shows this much of a value. The solution has the rest.
const VALUE_LENGTH_MAX: usize = 120;

/// A check, and the lines of the comment that follows it.
#[derive(Debug, Clone)]
pub(crate) struct WrittenCheck {
    pub check: Value,
    pub comment: Vec<String>,
}

impl WrittenCheck {
    pub fn new(check: Value) -> WrittenCheck {
        WrittenCheck { check, comment: Vec::new() }
    }

    pub fn to_yaml(&self) -> String {
        let comment: Vec<String> =
            self.comment.iter().map(|line| format!("# {}\n", one_line(line))).collect();
        to_compact_yaml(&self.check) + &comment.concat()
    }

    /// A task needs a check.
    pub fn placeholder() -> WrittenCheck {
        WrittenCheck::new(json!({"id": "placeholder", "points": 1, "has": "namespace/default"}))
    }
}

pub(crate) fn write(task: SolvedTask<'_>, goals: &[Goal], unchecked: &[Unchecked]) -> Vec<WrittenCheck> {
    let mut defined = Vec::new();
    let mut checks = Vec::new();
    for goal in goals {
        let verb = goal.check();
        let mut check = json!({
            "id": goal.id,
            "title": task.bench.title_of(&goal.title),
            "points": if goal.kind == GoalKind::Outcome { OUTCOME_POINTS } else { 1 },
        });
        // A guard earns nothing by itself. The goals that hold at the start come last.
        if goal.holds_at_start {
            let work = goals.iter().find(|work| !work.holds_at_start && work.subject == goal.subject);
            check["after"] = json!([work.unwrap_or(&goals[0]).id]);
        }
        let aliases = new_aliases(task, &verb, &mut defined);
        if !aliases.is_empty() {
            check["some"] = aliases.into();
        }
        for (key, value) in verb.as_object().into_iter().flatten() {
            check[key] = value.clone();
        }
        checks.push(WrittenCheck::new(check));
    }
    if checks.is_empty() {
        checks.push(WrittenCheck::placeholder());
    }
    for values in unchecked {
        let position = task.position_of(&values.object);
        let is_about_it = |goal: &Goal| !goal.holds_at_start && task.position_of(&goal.subject) <= position;
        let index = goals.iter().rposition(is_about_it).unwrap_or(0);
        checks[index].comment.extend(comment(task, values));
    }
    checks
}

/// The definitions of the aliases that a check is the first to use.
fn new_aliases(task: SolvedTask<'_>, verb: &Value, defined: &mut Vec<String>) -> Map<String, Value> {
    let mut templates = Vec::new();
    expressions(verb, "", &mut templates);
    let mut aliases = Map::new();
    for (_, expression) in &templates {
        let object = task.objects.iter().find(|object| object.id == alias_in(expression));
        if let Some(object) = object.filter(|object| !defined.contains(&object.id)) {
            defined.push(object.id.clone());
            aliases.insert(object.id.clone(), object.selection());
        }
    }
    aliases
}

fn comment(task: SolvedTask<'_>, values: &Unchecked) -> Vec<String> {
    let Some(position) = task.position_of(&values.object) else { return Vec::new() };
    let object = ObjectRef::of(&task.objects[position].stored);
    let lists = [
        (text!("Students may choose these values of {object}:"), &values.free),
        (text!("These values of {object} count only by their effect:"), &values.indirect),
    ];
    let mut lines = Vec::new();
    for (heading, list) in lists.into_iter().filter(|(_, list)| !list.is_empty()) {
        lines.push(heading.in_language(task.bench.demonstration.language));
        for (path, value) in list {
            // The way to a pod's spec is long, and always the same.
            let path =
                path.rsplit_once(".template.spec.").map_or(path.trim_start_matches('.'), |(_, inner)| inner);
            lines.push(format!("  {path}: {}", shortened(&to_flow_yaml(value))));
        }
    }
    lines
}

/// YAML also ends a line at the separators of Unicode.
fn one_line(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() || matches!(letter, '\u{2028}' | '\u{2029}'), " ")
}

fn shortened(value: &str) -> String {
    match value.char_indices().nth(VALUE_LENGTH_MAX) {
        Some((end, _)) => format!("{}…", &value[..end]),
        None => value.to_owned(),
    }
}
