//! Finds the values that gave a CEL expression the wrong result.
//!
//! The evaluator records a tree of [`Step`]s, one for each subexpression. This module descends into the operands that have
//! decided the result, and collects the paths that they read. For `a.ready && b.ready` with a false `b.ready`, that is only
//! the path `b.ready`.

use labkit_expr::{Operation, Step};
use serde_json::Value;

/// Maximum number of a list's items that are examined.
const ITEMS_MAX: usize = 50;

/// Maximum number of operands that are explained if any one of them would have been enough.
const ALTERNATIVES_MAX: usize = 2;

/// Something that an expression has read, and that its finding will state.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Read<'a> {
    /// The value at a path.
    Path(&'a [Value]),
    /// The number of items that a filter kept from the list that was read before.
    Kept(usize),
}

/// The loop variables that are visible at a step.
#[derive(Clone, Copy)]
pub(super) struct Scope<'s, 'a> {
    /// Whether a path leads to a field that names an item of a list.
    is_name: &'s dyn Fn(&[Value]) -> bool,
    /// The variable of the innermost loop.
    binding: Option<Binding<'s, 'a>>,
}

/// The variable of a loop.
#[derive(Clone, Copy)]
struct Binding<'s, 'a> {
    variable: &'a str,
    /// The step that its value comes from.
    source: &'a Step,
    /// The scope of that step.
    outer: &'s Scope<'s, 'a>,
}

impl<'s, 'a> Scope<'s, 'a> {
    pub fn new(is_name: &'s dyn Fn(&[Value]) -> bool) -> Scope<'s, 'a> {
        Scope { is_name, binding: None }
    }

    /// Returns the reads because of which the result of a step is not `wanted`.
    pub fn deciding_reads(&self, step: &'a Step, wanted: bool) -> Vec<Read<'a>> {
        match (&step.operation, step.parts.as_slice()) {
            (Operation::Not, [operand]) => self.deciding_reads(operand, !wanted),
            (Operation::And | Operation::Or, operands) => {
                // If all operands are needed, the first wrong one is enough. It often guards the others, as in
                // `has(a.b) && a.b`.
                let needs_all = (step.operation == Operation::And) == wanted;
                let wrong = operands.iter().filter(|operand| operand.truth != Some(wanted));
                let count = if needs_all { 1 } else { ALTERNATIVES_MAX };
                wrong.take(count).flat_map(|operand| self.deciding_reads(operand, wanted)).collect()
            }
            (Operation::Choice, [condition, branch]) => {
                non_empty_or(self.deciding_reads(branch, wanted), || self.all_reads(condition))
            }
            (Operation::Test(variable), [range, bodies @ ..]) => {
                self.deciding_reads_of_loop(variable, range, bodies, wanted)
            }
            _ => self.all_reads(step),
        }
    }

    /// Explains a loop by the wrong items that meet the most conditions of its body. If only their names are wrong,
    /// the list as a whole says more.
    fn deciding_reads_of_loop(
        &self,
        variable: &'a str,
        range: &'a Step,
        bodies: &'a [Step],
        wanted: bool,
    ) -> Vec<Read<'a>> {
        let wrong_items = || bodies.iter().enumerate().filter(|(_, body)| body.truth != Some(wanted));
        let most_met = wrong_items().map(|(_, body)| conditions_met(body)).max();
        let closest_items = wrong_items().filter(|(_, body)| Some(conditions_met(body)) == most_met);
        let mut reads = Vec::new();
        for (index, body) in closest_items.take(ITEMS_MAX) {
            reads.extend(self.in_loop(variable, range, index).deciding_reads(body, wanted));
        }
        reads.retain(|read| !matches!(read, Read::Path(path) if (self.is_name)(path)));
        if !reads.is_empty() {
            return reads;
        }
        let (scope, range) = self.origin(range);
        match (&range.operation, range.parts.as_slice()) {
            // The item that the loop looks for did not pass the filter.
            (Operation::Filter(variable), [unfiltered, conditions @ ..]) if wanted && bodies.is_empty() => {
                scope.deciding_reads_of_loop(variable, unfiltered, conditions, wanted)
            }
            _ => scope.all_reads(range),
        }
    }

    /// Returns the values that a step reads. A filter is only counted, so that an author can keep its fields out of a
    /// report.
    fn all_reads(&self, step: &'a Step) -> Vec<Read<'a>> {
        let (scope, step) = self.origin(step);
        match (&step.operation, step.parts.as_slice()) {
            _ if !step.path.is_empty() => vec![Read::Path(&step.path)],
            (Operation::Filter(_), [range, bodies @ ..]) => {
                let kept = bodies.iter().filter(|body| body.truth == Some(true)).count();
                let mut reads = scope.all_reads(range);
                if !bodies.is_empty() {
                    reads.push(Read::Kept(kept));
                }
                reads
            }
            (Operation::Test(variable) | Operation::Transform(variable), [range, bodies @ ..]) => {
                let bodies = bodies.iter().enumerate().take(ITEMS_MAX);
                let found =
                    bodies.flat_map(|(index, body)| scope.in_loop(variable, range, index).all_reads(body));
                non_empty_or(found.collect(), || scope.all_reads(range))
            }
            (_, parts) => parts.iter().flat_map(|part| scope.all_reads(part)).collect(),
        }
    }

    /// Returns the scope of a loop's body for the item with this index.
    fn in_loop<'t>(&'t self, variable: &'a str, range: &'a Step, index: usize) -> Scope<'t, 'a> {
        let item = if range.operation == Operation::List { range.parts.get(index) } else { None };
        let binding = Binding { variable, source: item.unwrap_or(range), outer: self };
        Scope { is_name: self.is_name, binding: Some(binding) }
    }

    /// For a loop's variable with a computed value, returns the step that computed it. Any other step is its own origin.
    fn origin(&self, step: &'a Step) -> (Scope<'s, 'a>, &'a Step) {
        match (&step.operation, self.binding) {
            (Operation::Variable(name), Some(Binding { variable, source, outer }))
                if step.path.is_empty() =>
            {
                outer.origin(if name == variable { source } else { step })
            }
            _ => (*self, step),
        }
    }
}

/// Counts the operands of `a && b && ...` that are true, up to the first one that is not.
fn conditions_met(step: &Step) -> usize {
    match (&step.operation, step.parts.as_slice()) {
        (Operation::And, [left, right]) if left.truth == Some(true) => {
            conditions_met(left) + conditions_met(right)
        }
        (Operation::And, [left, ..]) => conditions_met(left),
        _ => usize::from(step.truth == Some(true)),
    }
}

fn non_empty_or<'a>(reads: Vec<Read<'a>>, other: impl FnOnce() -> Vec<Read<'a>>) -> Vec<Read<'a>> {
    if reads.is_empty() { other() } else { reads }
}
