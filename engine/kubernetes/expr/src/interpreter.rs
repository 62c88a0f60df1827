//! Evaluates a syntax tree. Counterpart: cel-go's `interpreter`.
//!
//! The `cel` crate only parses. Its own evaluator cannot count the cost, has no loops with two variables, and iterates
//! maps in random order.

use std::collections::BTreeSet;
use std::sync::Arc;

use cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, IdedExpr, ListExpr, LiteralValue, MapExpr, SelectExpr,
    operators,
};

use crate::budget::{self, Meter};
use crate::failure::{Failure, Stop};
use crate::library::authorizer::{self, Answer, Question};
use crate::library::{self, conversions, labs, members, patterns};
use crate::macros::{ACCUMULATOR, MAP_INSERT};
use crate::numerals;
use crate::trace::Tracer;
use crate::value::{List, Map, Value};

/// Maximum depth of the recursion, and of a value. It protects the stack.
const DEPTH_MAX: u32 = 400;

type Outcome = Result<Value, Failure>;

/// A variable of a policy, which expressions read as `variables.NAME`.
#[derive(Debug)]
pub(crate) struct Composed<'a> {
    pub name: &'a str,
    pub tree: Result<&'a IdedExpr, &'a str>,
    /// Set when the variable is first read.
    pub outcome: Option<Outcome>,
}

/// What the evaluations of several expressions share.
#[derive(Debug, Default)]
pub(crate) struct Shared<'a> {
    pub variables: Vec<(&'a str, Value)>,
    pub composed: Vec<Composed<'a>>,
    pub answers: Vec<(Question, Answer)>,
    /// The question that stopped the last evaluation.
    pub question: Option<Question>,
    /// The remaining cost. Only the variables in `composed` are charged here.
    pub budget: f64,
}

/// One evaluation.
pub(crate) struct Interpreter<'a, 's> {
    pub shared: &'s mut Shared<'a>,
    pub meter: Meter,
    pub iterations_left: u64,
    /// The functions of the `cel` crate, which only lab files have.
    pub lab_functions: Option<&'s Arc<cel::Env>>,
    /// Whether the variables can contain numerals.
    pub has_answers: bool,
    pub tracer: Option<Tracer>,
    /// Variables of loops, the innermost last. An accumulator can hold a failure.
    locals: Vec<(&'s str, Outcome)>,
    /// Regular expressions that have been paid for.
    patterns: BTreeSet<Arc<str>>,
    depth: u32,
}

impl<'a: 's, 's> Interpreter<'a, 's> {
    pub fn new(shared: &'s mut Shared<'a>, cost_max: u64) -> Interpreter<'a, 's> {
        Interpreter {
            shared,
            meter: Meter::new(cost_max),
            iterations_left: u64::MAX,
            lab_functions: None,
            has_answers: false,
            tracer: None,
            locals: Vec::new(),
            patterns: BTreeSet::new(),
            depth: 0,
        }
    }

    /// Evaluates a whole expression.
    pub fn run(&mut self, tree: &'s IdedExpr) -> Result<serde_json::Value, Failure> {
        let value = self.eval(tree)?;
        self.meter.charge(0, value.extent().weight.saturating_mul(budget::ALLOCATION_WORK))?;
        let utc = if self.lab_functions.is_some() { "+00:00" } else { "Z" };
        value.to_json(utc).ok_or_else(|| "the value has no JSON form".into())
    }

    fn eval(&mut self, node: &'s IdedExpr) -> Outcome {
        if self.depth == DEPTH_MAX {
            return Err(Failure::Stopped(Stop::Depth));
        }
        self.depth += 1;
        let outcome = match &node.expr {
            Expr::Literal(literal) => self.literal(literal),
            Expr::Ident(name) => self.identifier(name),
            Expr::Select(select) => self.select(select),
            Expr::Call(call) => self.call(call),
            Expr::List(list) => self.list(list),
            Expr::Map(map) => self.map(map),
            Expr::Comprehension(looped) => self.comprehension(looped),
            Expr::Struct(made) => Err(Failure::Undeclared(made.type_name.clone())),
            Expr::Unspecified => Err("the expression is incomplete".into()),
        };
        self.depth -= 1;
        if let Some(tracer) = &mut self.tracer {
            let is_local = |name: &str| self.locals.iter().any(|(own, _)| *own == name);
            tracer.add(node, self.depth, outcome.as_ref().ok(), &is_local);
        }
        match outcome? {
            Value::Invalid(message) => Err((*message).into()),
            value if value.extent().depth > DEPTH_MAX => Err(Failure::Stopped(Stop::Depth)),
            value => Ok(value),
        }
    }

    fn literal(&mut self, literal: &LiteralValue) -> Outcome {
        let value = match literal {
            LiteralValue::Null => Value::Null,
            LiteralValue::Boolean(bool) => Value::Bool(*bool.inner()),
            LiteralValue::Int(number) => Value::Int(*number.inner()),
            LiteralValue::UInt(number) => Value::Uint(*number.inner()),
            LiteralValue::Double(number) => Value::Double(*number.inner()),
            LiteralValue::String(text) => text.inner().into(),
            LiteralValue::Bytes(bytes) => Value::Bytes(bytes.inner().into()),
        };
        self.meter.charge(0, value.extent().weight)?;
        Ok(value)
    }

    fn identifier(&mut self, name: &str) -> Outcome {
        self.meter.charge(1, 0)?;
        if let Some((_, outcome)) = self.locals.iter().rfind(|(own, _)| *own == name) {
            self.meter.charge(0, outcome.as_ref().err().map_or(0, Failure::weight))?;
            return outcome.clone();
        }
        match self.shared.variables.iter().find(|(own, _)| *own == name) {
            Some((_, value)) => Ok(value.clone()),
            None => conversions::type_named(name).ok_or_else(|| Failure::Undeclared(name.to_owned())),
        }
    }

    fn select(&mut self, select: &'s SelectExpr) -> Outcome {
        let operand = match self.eval(&select.operand) {
            Err(Failure::Undeclared(root)) => {
                let named = qualified_name(select).and_then(|name| conversions::type_named(&name));
                return named.ok_or(Failure::Undeclared(root));
            }
            operand => operand?,
        };
        let field = select.field.as_str().into();
        if !select.test {
            return self.member(operand, &field, false);
        }
        // In lab files, `has(pod.spec)` fails if the pod does not exist.
        if self.lab_functions.is_some() && !matches!(operand, Value::Map(_) | Value::Optional(_)) {
            return Err(Failure::no_such_overload("has", &[operand.type_name()]));
        }
        self.meter.charge(0, field.extent().weight)?;
        Ok(Value::Bool(match operand {
            Value::Variables => self.composed(&field)?.is_some(),
            Value::Optional(None) => false,
            Value::Optional(Some(operand)) => members::find(&operand, &field)?.is_some(),
            operand => members::find(&operand, &field)?.is_some(),
        }))
    }

    /// Evaluates `operand.key`, `operand[key]`, or their optional forms.
    fn member(&mut self, operand: Value, key: &Value, is_optional: bool) -> Outcome {
        self.meter.charge(1, key.extent().weight)?;
        let found = match &operand {
            Value::Optional(None) => return Ok(operand),
            Value::Optional(Some(inner)) => return members::find(inner, key).map(Value::optional),
            Value::Variables => self.composed(key)?,
            // In lab files, `a.?b` is empty for every type of `a` that has no fields.
            operand if is_optional && self.lab_functions.is_some() => {
                members::find(operand, key).unwrap_or(None)
            }
            operand => members::find(operand, key)?,
        };
        if is_optional {
            Ok(Value::optional(found))
        } else {
            found.ok_or_else(|| members::missing(&operand, key))
        }
    }

    /// Returns a variable of the policy. It is evaluated once, with a cost limit of its own.
    fn composed(&mut self, name: &Value) -> Result<Option<Value>, Failure> {
        let name = name.to_text();
        self.meter.charge(0, self.shared.composed.len() as u64)?;
        let Some(index) = self.shared.composed.iter().position(|variable| variable.name == name) else {
            return Ok(None);
        };
        let variable = &self.shared.composed[index];
        if let Some(outcome) = &variable.outcome {
            self.meter.charge(0, outcome.as_ref().err().map_or(0, Failure::weight))?;
            return outcome.clone().map(Some);
        }
        let tree =
            variable.tree.map_err(|why| format!("composited variable {name:?} fails to compile: {why}"))?;
        let locals = std::mem::take(&mut self.locals);
        let meter = std::mem::replace(&mut self.meter, Meter::new(budget::COST_MAX));
        let outcome = self.eval(tree);
        self.locals = locals;
        let cost = std::mem::replace(&mut self.meter, meter).total();
        let outcome = match outcome {
            Err(Failure::Stopped(stop)) if stop != Stop::Cost => return Err(Failure::Stopped(stop)),
            Err(why) => {
                Err(format!("composited variable {name:?} fails to evaluate: {}", why.upstream_message())
                    .into())
            }
            Ok(value) => Ok(value),
        };
        self.shared.composed[index].outcome = Some(outcome.clone());
        self.shared.budget -= cost as f64;
        if self.shared.budget < 0.0 { Err(Failure::Stopped(Stop::Budget)) } else { outcome.map(Some) }
    }

    /// Evaluates the calls that do not need all their arguments, and the others with [`Self::function`].
    fn call(&mut self, call: &'s CallExpr) -> Outcome {
        match (call.func_name.as_str(), call.target.as_deref(), call.args.as_slice()) {
            (operators::CONDITIONAL, None, [condition, yes, no]) => {
                let is_met = self.condition(operators::CONDITIONAL, condition)?;
                self.eval(if is_met { yes } else { no })
            }
            (name @ (operators::LOGICAL_AND | operators::LOGICAL_OR), None, [left, right]) => {
                self.logical(name, left, right)
            }
            (operators::NOT_STRICTLY_FALSE, None, [operand]) => match self.eval(operand) {
                Err(stopped @ Failure::Stopped(_)) => Err(stopped),
                outcome => {
                    self.meter.charge(1, 0).map(|()| Value::Bool(!matches!(outcome, Ok(Value::Bool(false)))))
                }
            },
            (name @ ("or" | "orValue"), Some(optional), [other]) => match self.eval(optional)? {
                Value::Optional(None) => self.eval(other),
                Value::Optional(Some(value)) if name == "orValue" => Ok((*value).clone()),
                optional @ Value::Optional(_) => Ok(optional),
                other => Err(Failure::no_such_overload(name, &[other.type_name()])),
            },
            (operators::ADD | MAP_INSERT, None, [IdedExpr { expr: Expr::Ident(name), .. }, added @ ..])
                if name == ACCUMULATOR =>
            {
                let added = self.all(added)?;
                self.accumulate(&call.func_name, &added)
            }
            _ => self.function(call),
        }
    }

    fn condition(&mut self, operator: &str, node: &'s IdedExpr) -> Result<bool, Failure> {
        match self.eval(node)? {
            Value::Bool(bool) => Ok(bool),
            other => Err(Failure::no_such_overload(operator, &[other.type_name()])),
        }
    }

    /// An operand that decides the result outweighs a failure of the other one.
    fn logical(&mut self, operator: &str, left: &'s IdedExpr, right: &'s IdedExpr) -> Outcome {
        let deciding = operator == operators::LOGICAL_OR;
        let mut failure = None;
        for operand in [left, right] {
            match self.condition(operator, operand) {
                Ok(found) if found == deciding => return Ok(Value::Bool(deciding)),
                Ok(_) => {}
                Err(stopped @ Failure::Stopped(_)) => return Err(stopped),
                Err(why) => failure = failure.or(Some(why)),
            }
        }
        failure.map_or(Ok(Value::Bool(!deciding)), Err)
    }

    /// Adds to the accumulator of a loop in place, so that `map` and `filter` take linear time.
    fn accumulate(&mut self, function: &str, added: &[Value]) -> Outcome {
        self.meter.charge(2, budget::ALLOCATION_WORK)?;
        let slot = self.locals.iter_mut().rfind(|(name, _)| *name == ACCUMULATOR);
        let (_, slot) = slot.ok_or_else(|| Failure::Undeclared(ACCUMULATOR.to_owned()))?;
        let mut whole = std::mem::replace(slot, Ok(Value::Null))?;
        match (&mut whole, added) {
            (Value::Int(count), [Value::Int(more)]) => *count += more,
            (Value::List(list), [Value::List(more)]) => {
                more.items.iter().for_each(|item| Arc::make_mut(list).push(item.clone()));
            }
            (Value::Map(map), [key, value]) => members::insert_new(Arc::make_mut(map), key, value)?,
            (Value::Map(map), [Value::Map(more)]) => {
                self.meter.charge(0, more.entries.len() as u64 * budget::ALLOCATION_WORK)?;
                for (key, value) in &more.entries {
                    members::insert_new(Arc::make_mut(map), &key.0, value)?;
                }
            }
            _ => return Err(library::no_such_overload(function, added)),
        }
        Ok(whole)
    }

    fn all(&mut self, nodes: &'s [IdedExpr]) -> Result<Vec<Value>, Failure> {
        let mut values = Vec::with_capacity(nodes.len() + 1);
        for node in nodes {
            values.push(self.eval(node)?);
        }
        Ok(values)
    }

    /// Evaluates the receiver and the arguments of a call, then the call.
    fn function(&mut self, call: &'s CallExpr) -> Outcome {
        let qualified = library::qualified(call);
        let receiver = match call.target.as_deref().filter(|_| qualified.is_none()) {
            Some(target) => Some(self.eval(target)?),
            None => None,
        };
        let mut arguments = self.all(&call.args)?;
        arguments.splice(..0, receiver);
        let name = qualified.as_deref().unwrap_or(&call.func_name);
        match self.apply(name, call, &arguments) {
            Err(why) if self.has_answers => self.retry(name, call, &arguments, why),
            outcome => outcome,
        }
    }

    /// Repeats a failed call with the texts or the numbers of its numerals. That copies the arguments.
    #[inline(never)]
    fn retry(&mut self, name: &str, call: &CallExpr, arguments: &[Value], why: Failure) -> Outcome {
        for argument in arguments {
            self.meter.charge(0, argument.extent().weight.saturating_mul(budget::ALLOCATION_WORK))?;
        }
        numerals::retry(name, arguments, why, |arguments| self.apply(name, call, arguments))
    }

    #[inline(never)]
    fn apply(&mut self, name: &str, call: &CallExpr, arguments: &[Value]) -> Outcome {
        if let (operators::INDEX | operators::OPT_INDEX | operators::OPT_SELECT, [operand, key]) =
            (name, arguments)
        {
            return self.member(operand.clone(), key, name != operators::INDEX);
        }
        if let ("matches" | "find" | "findAll", [_, Value::String(pattern), ..]) = (name, arguments) {
            let written = &call.args[usize::from(call.target.is_none())];
            self.charge_pattern(pattern, is_constant(written))?;
        }
        self.meter.charge(0, budget::work_of_call(name, arguments))?;
        // Upstream turns a constant list into a set before the evaluation.
        let is_set = name == operators::IN && call.args.last().is_some_and(is_constant);
        // Upstream's price for sorting is quadratic. Labs sort long lists, and pay only for the work.
        let is_free = self.lab_functions.is_some() && matches!(name, "sort" | "@sortByAssociatedKeys");
        if !is_set && !is_free {
            self.meter.charge(budget::cost_of_call(name, arguments), 0)?;
        }
        if let Some(question) = authorizer::question(name, arguments) {
            let answer = self.shared.answers.iter().find(|(asked, _)| *asked == question);
            let decision = answer.map(|(_, answer)| Value::Decision(Arc::new(answer.clone())));
            self.shared.question = Some(question);
            return decision.ok_or(Failure::Stopped(Stop::Question));
        }
        match self.lab_functions {
            Some(functions) if labs::has(name, arguments) => labs::call(functions, name, arguments),
            _ => library::call(name, arguments),
        }
    }

    /// Charges for compiling a regular expression. Upstream compiles literals before the evaluation.
    fn charge_pattern(&mut self, pattern: &Arc<str>, is_literal: bool) -> Result<(), Failure> {
        let is_cached = self.patterns.len() < patterns::CACHED_MAX / 2;
        if self.patterns.contains(pattern) || is_cached && self.patterns.insert(pattern.clone()) && is_literal
        {
            return Ok(());
        }
        // A counted repetition multiplies the size of the automaton.
        self.meter.charge(0, budget::PATTERN_WORK * if pattern.contains('{') { 100 } else { 1 })
    }

    fn list(&mut self, written: &'s ListExpr) -> Outcome {
        let mut list = List::default();
        for (index, element) in written.elements.iter().enumerate() {
            let value = self.eval(element)?;
            if let Some(value) = self.present(value, written.optional_indices.contains(&index))? {
                list.push(value);
            }
        }
        let cost = if written.elements.iter().all(is_constant) { 0 } else { budget::LIST_COST };
        self.meter.charge(cost, (1 + list.items.len() as u64) * budget::ALLOCATION_WORK)?;
        Ok(Value::List(Arc::new(list)))
    }

    fn map(&mut self, written: &'s MapExpr) -> Outcome {
        let (mut map, mut cost, mut work) = (Map::default(), 0, budget::ALLOCATION_WORK);
        for entry in &written.entries {
            let EntryExpr::MapEntry(entry) = &entry.expr else { continue };
            let (key, value) = (self.eval(&entry.key)?, self.eval(&entry.value)?);
            if let Some(value) = self.present(value, entry.optional)? {
                map.insert(members::key(&key)?, value);
                work += key.extent().weight + budget::ALLOCATION_WORK;
            }
            if !is_constant(&entry.key) || !is_constant(&entry.value) {
                cost = budget::MAP_COST;
            }
        }
        self.meter.charge(cost, work)?;
        Ok(Value::Map(Arc::new(map)))
    }

    fn comprehension(&mut self, looped: &'s ComprehensionExpr) -> Outcome {
        let range = self.eval(&looped.iter_range)?;
        let start = self.eval(&looped.accu_init)?;
        let accumulator = self.locals.len();
        self.locals.push((&looped.accu_var, Ok(start)));
        let outcome = self.iterate(looped, &range, accumulator).and_then(|()| {
            self.locals.truncate(accumulator + 1);
            self.eval(&looped.result)
        });
        self.locals.truncate(accumulator);
        outcome
    }

    /// Runs the steps of a loop. `accumulator` is an index of `locals`.
    fn iterate(
        &mut self,
        looped: &'s ComprehensionExpr,
        range: &Value,
        accumulator: usize,
    ) -> Result<(), Failure> {
        let pairs: Box<dyn Iterator<Item = (Value, &Value)>> = match range {
            Value::List(list) => Box::new((0..).map(Value::Int).zip(&list.items)),
            Value::Map(map) => Box::new(map.entries.iter().map(|(key, value)| (key.0.clone(), value))),
            other => return Err(format!("got '{}', expected iterable type", other.type_name()).into()),
        };
        for (key, value) in pairs {
            self.iterations_left =
                self.iterations_left.checked_sub(1).ok_or(Failure::Stopped(Stop::Iterations))?;
            self.locals.truncate(accumulator + 1);
            let takes_key = looped.iter_var2.is_some() || matches!(range, Value::Map(_));
            self.locals.push((&looped.iter_var, Ok(if takes_key { key } else { value.clone() })));
            if let Some(second) = &looped.iter_var2 {
                self.locals.push((second, Ok(value.clone())));
            }
            if matches!(self.eval(&looped.loop_cond)?, Value::Bool(false)) {
                break;
            }
            self.locals[accumulator].1 = match self.eval(&looped.loop_step) {
                // Only `all` and `exists`, which have a condition, can outweigh a failure in a later step.
                Err(why) if matches!(why, Failure::Stopped(_)) || is_constant(&looped.loop_cond) => {
                    return Err(why);
                }
                outcome => outcome,
            };
        }
        Ok(())
    }

    /// Returns the value of an element or an entry, or `None` if it is written with `?` and has no value.
    fn present(&self, value: Value, is_optional: bool) -> Result<Option<Value>, Failure> {
        match value {
            Value::Optional(value) if is_optional => Ok(value.as_deref().cloned()),
            value if !is_optional || self.lab_functions.is_some() => Ok(Some(value)),
            other => {
                Err(format!("cannot initialize optional entry from non-optional {}", other.type_name())
                    .into())
            }
        }
    }
}

/// Whether upstream computes a value once, before the evaluation.
fn is_constant(node: &IdedExpr) -> bool {
    match &node.expr {
        Expr::Literal(_) => true,
        Expr::List(list) => list.elements.iter().all(is_constant),
        _ => false,
    }
}

/// Returns the name that a selection spells, such as `net.IP`.
fn qualified_name(select: &SelectExpr) -> Option<String> {
    let prefix = match &select.operand.expr {
        Expr::Ident(name) => name.clone(),
        Expr::Select(inner) => qualified_name(inner)?,
        _ => return None,
    };
    Some(format!("{prefix}.{}", select.field))
}
