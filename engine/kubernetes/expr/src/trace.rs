//! Records an evaluation as a tree, from which a lab explains a result.

use std::collections::BTreeMap;
use std::sync::Arc;

use cel::common::ast::{ComprehensionExpr, Expr, IdedExpr, operators};
use serde_json::Value as Json;

use crate::value::Value;

/// Maximum number of steps in a trace. A longer evaluation has none.
const STEPS_MAX: usize = 200_000;

/// One evaluation of a node of the syntax tree.
#[derive(Debug)]
pub struct Step {
    pub operation: Operation,
    /// The operands that were evaluated. A loop has its range, then its body once for each item that it visited.
    pub parts: Vec<Step>,
    /// The result, if it is a boolean.
    pub truth: Option<bool>,
    /// The variable and the keys that lead to the result, such as `["pods", 0, "spec"]`, also if nothing is there. Empty
    /// for a computed value.
    pub path: Vec<Json>,
    id: u64,
    /// The result, if it can be a key.
    key: Option<Value>,
}

/// What a step does. A loop has the name of its variable.
#[derive(Debug, PartialEq, Eq)]
pub enum Operation {
    And,
    Or,
    Not,
    /// `a ? b : c`
    Choice,
    List,
    Variable(String),
    /// `all` or `exists`.
    Test(String),
    /// `filter`, or another loop that selects items. Its body is the condition.
    Filter(String),
    /// `map`, or another loop that computes a value for every item.
    Transform(String),
    Other,
}

#[derive(Debug, Default)]
pub(crate) struct Tracer {
    /// The paths of the lists and maps in the variables, by address. They outlive the evaluation, and clones share their
    /// content, so an item keeps its path through `filter`, `+` and loops.
    paths: BTreeMap<usize, Vec<Json>>,
    /// The steps whose parent has not finished, each with its depth.
    finished: Vec<(u32, Step)>,
    count: usize,
}

impl Tracer {
    pub fn new(variables: &[(&str, Value)]) -> Tracer {
        let mut tracer = Tracer::default();
        variables.iter().for_each(|(name, value)| tracer.index(value, vec![Json::from(*name)]));
        tracer
    }

    fn index(&mut self, value: &Value, path: Vec<Json>) {
        let entries: Vec<(Json, &Value)> = match value {
            Value::List(list) => (0_usize..).map(Json::from).zip(&list.items).collect(),
            Value::Map(map) => {
                map.entries.iter().map(|(key, value)| (key.0.to_text().into(), value)).collect()
            }
            _ => return,
        };
        for (key, inner) in entries.into_iter().filter(|(_, inner)| address(inner).is_some()) {
            self.index(inner, [&path[..], &[key]].concat());
        }
        self.paths.extend(address(value).map(|address| (address, path)));
    }

    /// Adds a finished step. `value` is `None` if it failed. `is_local` tells whether a loop binds a name.
    #[inline(never)]
    pub fn add(
        &mut self,
        node: &IdedExpr,
        depth: u32,
        value: Option<&Value>,
        is_local: &dyn Fn(&str) -> bool,
    ) {
        self.count += 1;
        if self.count > STEPS_MAX {
            return;
        }
        let first = self.finished.iter().rposition(|(own, _)| *own <= depth).map_or(0, |last| last + 1);
        let parts: Vec<Step> = self.finished.drain(first..).map(|(_, step)| step).collect();
        let path = value.and_then(address).and_then(|address| self.paths.get(&address).cloned());
        let path = path.or_else(|| selected_path(node, &parts, is_local)).unwrap_or_default();
        let (operation, parts) = match &node.expr {
            Expr::Comprehension(looped) => of_loop(looped, parts),
            expr => (operation(expr), parts),
        };
        let truth = if let Some(Value::Bool(truth)) = value { Some(*truth) } else { None };
        let key =
            value.filter(|key| matches!(key, Value::String(_) | Value::Int(_) | Value::Numeral(_))).cloned();
        self.finished.push((depth, Step { operation, parts, truth, path, id: node.id, key }));
    }

    /// Returns the step of the whole expression.
    pub fn finish(mut self) -> Option<Step> {
        self.finished.pop().filter(|_| self.count <= STEPS_MAX).map(|(_, step)| step)
    }
}

fn address(value: &Value) -> Option<usize> {
    match value {
        Value::List(list) => Some(Arc::as_ptr(list).addr()),
        Value::Map(map) => Some(Arc::as_ptr(map).addr()),
        Value::Optional(Some(inner)) => address(inner),
        _ => None,
    }
}

/// Returns the path of a variable, or of a field or an item of something that has a path.
fn selected_path(node: &IdedExpr, parts: &[Step], is_local: &dyn Fn(&str) -> bool) -> Option<Vec<Json>> {
    use operators::{INDEX, OPT_INDEX, OPT_SELECT};
    let key = match &node.expr {
        Expr::Ident(name) if !is_local(name) => return Some(vec![name.as_str().into()]),
        Expr::Select(select) => Json::from(select.field.as_str()),
        Expr::Call(call) if [INDEX, OPT_INDEX, OPT_SELECT].contains(&call.func_name.as_str()) => {
            parts.get(1)?.key.as_ref()?.to_json("Z")?
        }
        _ => return None,
    };
    parts
        .first()
        .filter(|operand| !operand.path.is_empty())
        .map(|operand| [&operand.path[..], &[key]].concat())
}

fn operation(expr: &Expr) -> Operation {
    match expr {
        Expr::Ident(name) => Operation::Variable(name.clone()),
        Expr::List(_) => Operation::List,
        Expr::Call(call) => match call.func_name.as_str() {
            operators::LOGICAL_AND => Operation::And,
            operators::LOGICAL_OR => Operation::Or,
            operators::LOGICAL_NOT => Operation::Not,
            operators::CONDITIONAL => Operation::Choice,
            _ => Operation::Other,
        },
        _ => Operation::Other,
    }
}

/// Undoes the expansion of a macro. The step of a test is `result && body` or `result || body`, and that of a filter is
/// `body ? result + [item] : result`.
fn of_loop(looped: &ComprehensionExpr, parts: Vec<Step>) -> (Operation, Vec<Step>) {
    let variable = looped.iter_var2.as_ref().unwrap_or(&looped.iter_var).clone();
    let (operation, body) = match operation(&looped.loop_step.expr) {
        Operation::And | Operation::Or => (Operation::Test(variable), 1),
        Operation::Choice => (Operation::Filter(variable), 0),
        _ => (Operation::Transform(variable), 0),
    };
    let mut parts = parts.into_iter();
    let range = parts.next();
    let steps = parts.filter(|part| part.id == looped.loop_step.id);
    (operation, range.into_iter().chain(steps.filter_map(|step| step.parts.into_iter().nth(body))).collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn trace(source: &str) -> Option<Step> {
        let variables = BTreeMap::from([("l".to_owned(), json!([{"n": 1}, {"n": 2}]))]);
        crate::Environment::new().compile(source).unwrap().trace(&variables)
    }

    #[test]
    fn an_item_keeps_its_path_in_a_computed_list() {
        for (source, path) in [
            ("l.filter(x, x.n == 2)[0].n", json!(["l", 1, "n"])),
            ("([1] + l)[1].?a.b", json!(["l", 0, "a", "b"])),
            ("l[0].n + 1", json!([])),
        ] {
            assert_eq!(json!(trace(source).unwrap().path), path, "{source}");
        }
    }

    #[test]
    fn a_loop_has_its_range_and_a_body_for_each_item() {
        for source in ["l.exists(x, x.n == 2)", "l.filter(x, x.n == 2)", "l.exists(i, x, x.n == 2)"] {
            let truths = Vec::from_iter(trace(source).unwrap().parts.iter().map(|part| part.truth));
            assert_eq!(truths, [None, Some(false), Some(true)], "{source}");
        }
        assert!(trace("lists.range(300).all(a, lists.range(300).all(b, true))").is_none());
    }
}
