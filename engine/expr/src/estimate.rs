//! Estimates the maximum cost of an evaluation from the sizes of the actual values. The evaluator cannot be interrupted,
//! so an expression whose estimate is too high is not evaluated.
//!
//! The estimate is an upper bound: it includes every loop and every function whose result can be much larger than its
//! arguments. Type errors are left to the checker and the evaluation.

use std::collections::BTreeMap;
use std::sync::Arc;

use cel::IdedExpr;
use cel::common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, operators};
use serde_json::Value as Json;

/// The type and maximum size of a value.
#[derive(Debug, Clone)]
pub struct Type {
    form: Arc<Form>,
    /// Maximum size: bytes of text plus the number of nodes.
    weight: f64,
    /// Maximum number of elements of a list or a map.
    count: f64,
}

#[derive(Debug)]
enum Form {
    Any,
    Text,
    Int,
    Double,
    Bool,
    /// An object with exactly these fields.
    Object(BTreeMap<String, Type>),
    Map(Type),
    List(Type),
}

/// The maximum cost of an expression, and the type of its value.
#[derive(Debug, Clone)]
pub(crate) struct Estimate {
    /// Cost in cel-go's units: 1 for each step and for each ten bytes of processed text.
    pub cost: f64,
    pub value: Type,
}

/// An error, with the id of its node in the syntax tree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TypeError {
    pub id: u64,
    pub message: String,
}

impl Type {
    fn new(form: Form, weight: f64, count: f64) -> Type {
        Type { form: Arc::new(form), weight, count }
    }

    pub fn any(weight: f64) -> Type {
        Type::new(Form::Any, weight, weight)
    }

    pub fn text(bytes: f64) -> Type {
        Type::new(Form::Text, bytes, bytes)
    }

    pub fn int() -> Type {
        Type::new(Form::Int, 1.0, 0.0)
    }

    pub fn double() -> Type {
        Type::new(Form::Double, 1.0, 0.0)
    }

    pub fn bool() -> Type {
        Type::new(Form::Bool, 1.0, 0.0)
    }

    /// The type of an object that has only these fields.
    pub fn object(fields: BTreeMap<String, Type>) -> Type {
        let weight = 1.0 + fields.values().map(|field| field.weight).sum::<f64>();
        let count = fields.len() as f64;
        Type::new(Form::Object(fields), weight, count)
    }

    pub fn map(value: Type, count: f64) -> Type {
        let weight = 1.0 + count * (value.weight + 1.0);
        Type::new(Form::Map(value), weight, count)
    }

    pub fn list(item: Type, count: f64) -> Type {
        let weight = 1.0 + count * item.weight;
        Type::new(Form::List(item), weight, count)
    }

    /// The type of an existing value, for [`Expression::max_cost`](crate::Expression::max_cost).
    pub fn of(value: &Json) -> Type {
        match value {
            Json::Null => Type::any(1.0),
            Json::Bool(_) => Type::bool(),
            Json::Number(number) if number.is_f64() => Type::double(),
            Json::Number(_) => Type::int(),
            Json::String(text) => Type::text(text.len() as f64),
            Json::Array(items) => {
                let item = items.iter().map(Type::of).reduce(Type::or).unwrap_or_else(|| Type::any(0.0));
                Type::list(item, items.len() as f64)
            }
            Json::Object(fields) => {
                let keys = fields.keys().map(String::len).sum::<usize>() as f64;
                let types = fields.iter().map(|(name, value)| (name.clone(), Type::of(value)));
                let mut object = Type::object(types.collect());
                object.weight += keys;
                object
            }
        }
    }

    /// Returns a type that includes both types.
    fn or(self, other: Type) -> Type {
        // An empty list has elements of no type.
        let is_none = |of: &Type| matches!(*of.form, Form::Any) && of.weight == 0.0;
        if is_none(&self) || is_none(&other) {
            return if is_none(&self) { other } else { self };
        }
        let (weight, count) = (self.weight.max(other.weight), self.count.max(other.count));
        let form = match (&*self.form, &*other.form) {
            (Form::Text, Form::Text)
            | (Form::Int, Form::Int)
            | (Form::Double, Form::Double)
            | (Form::Bool, Form::Bool) => return Type { weight, count, ..self },
            (Form::Object(left), Form::Object(right)) => {
                let mut fields = left.clone();
                for (name, other) in right {
                    let own = fields.remove(name);
                    fields
                        .insert(name.clone(), own.map_or_else(|| other.clone(), |own| own.or(other.clone())));
                }
                Form::Object(fields)
            }
            (Form::Map(left), Form::Map(right)) => Form::Map(left.clone().or(right.clone())),
            (Form::List(left), Form::List(right)) => Form::List(left.clone().or(right.clone())),
            _ => Form::Any,
        };
        Type::new(form, weight, count)
    }

    pub fn weight(&self) -> f64 {
        self.weight
    }

    /// The type of the elements of a list or a map.
    fn element(&self) -> Type {
        match &*self.form {
            Form::List(item) | Form::Map(item) => item.clone(),
            _ => Type::any(self.weight),
        }
    }
}

/// A walk over the syntax tree. `variables` contains the variables in scope, innermost last.
pub(crate) struct Estimator {
    pub variables: Vec<(String, Type)>,
}

const FREE: f64 = 0.0;
const STEP: f64 = 1.0;
const PER_BYTE: f64 = 0.1;

impl Estimator {
    pub fn expression(&mut self, node: &IdedExpr) -> Estimate {
        let known = |cost: f64, value: Type| Estimate { cost, value };
        match &node.expr {
            Expr::Unspecified => known(FREE, Type::any(0.0)),
            Expr::Literal(literal) => known(FREE, of_literal(literal)),
            Expr::Ident(name) => match self.variables.iter().rev().find(|(own, _)| own == name) {
                Some((_, value)) => known(STEP, value.clone()),
                // The name of a type or of a library.
                None => known(STEP, Type::any(1.0)),
            },
            Expr::Select(select) => {
                let operand = self.expression(&select.operand);
                let field = field_of(&operand.value, &select.field);
                known(operand.cost + STEP, if select.test { Type::bool() } else { field })
            }
            Expr::List(list) => {
                let mut cost = 10.0;
                let mut all: Option<Type> = None;
                let mut weight = 1.0;
                for element in &list.elements {
                    let element = self.expression(element);
                    cost += element.cost;
                    weight += element.value.weight;
                    all = Some(match all {
                        Some(all) => all.or(element.value),
                        None => element.value,
                    });
                }
                let mut value = Type::list(all.unwrap_or_else(|| Type::any(0.0)), list.elements.len() as f64);
                value.weight = weight;
                known(cost, value)
            }
            Expr::Map(map) => self.entries(map.entries.iter().map(|entry| &entry.expr), 30.0),
            Expr::Struct(of) => self.entries(of.entries.iter().map(|entry| &entry.expr), 40.0),
            Expr::Comprehension(loops) => self.comprehension(loops),
            Expr::Call(call) => self.call(call),
        }
    }

    fn entries<'a>(&mut self, entries: impl Iterator<Item = &'a EntryExpr>, base: f64) -> Estimate {
        let (mut cost, mut weight) = (base, 1.0);
        for entry in entries {
            let parts = match entry {
                EntryExpr::StructField(field) => vec![&field.value],
                EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
            };
            for part in parts {
                let part = self.expression(part);
                cost += part.cost;
                weight += part.value.weight;
            }
        }
        Estimate { cost, value: Type::any(weight) }
    }

    fn comprehension(&mut self, loops: &ComprehensionExpr) -> Estimate {
        let range = self.expression(&loops.iter_range);
        let start = self.expression(&loops.accu_init);
        let iterations = range.value.count;
        let depth = self.variables.len();
        let is_map = matches!(*range.value.form, Form::Map(_) | Form::Object(_));
        let (first, second) = match (&loops.iter_var2, is_map) {
            (None, true) => (Type::text(range.value.weight), None),
            (None, false) => (range.value.element(), None),
            (Some(_), true) => (Type::text(range.value.weight), Some(range.value.element())),
            (Some(_), false) => (Type::int(), Some(range.value.element())),
        };
        self.variables.push((loops.iter_var.clone(), first));
        if let (Some(name), Some(second)) = (&loops.iter_var2, second) {
            self.variables.push((name.clone(), second));
        }
        self.variables.push((loops.accu_var.clone(), start.value.clone()));
        let condition = self.expression(&loops.loop_cond);
        let step = self.expression(&loops.loop_step);
        // Assumes that every iteration adds as much as the first one.
        let grown = |from: f64, to: f64| from + iterations * (to - from).max(0.0);
        let mut value = step.value.clone();
        value.weight = grown(start.value.weight, step.value.weight);
        value.count = grown(start.value.count, step.value.count);
        self.variables.pop();
        self.variables.push((loops.accu_var.clone(), value));
        let result = self.expression(&loops.result);
        self.variables.truncate(depth);
        let cost = range.cost + start.cost + iterations * (condition.cost + step.cost) + result.cost;
        Estimate { cost, value: result.value }
    }

    fn call(&mut self, call: &CallExpr) -> Estimate {
        let (mut costs, mut arguments) = (Vec::new(), Vec::new());
        for argument in call.target.as_deref().into_iter().chain(&call.args) {
            let argument = self.expression(argument);
            costs.push(argument.cost);
            arguments.push(argument.value);
        }
        let function = call.func_name.as_str();
        let weight: f64 = arguments.iter().map(Type::weight).sum();
        let (extra, value) = call_cost(function, &arguments);
        let cost = costs.iter().sum::<f64>() + STEP + weight * PER_BYTE + extra;
        Estimate { cost, value }
    }
}

/// Returns the cost of evaluating a function with these arguments, and the type of its result.
fn call_cost(function: &str, arguments: &[Type]) -> (f64, Type) {
    let weight: f64 = arguments.iter().map(|argument| argument.weight).sum();
    let scanned = weight * PER_BYTE;
    match (function, arguments) {
        (operators::CONDITIONAL, [_, yes, no]) => (FREE, yes.clone().or(no.clone())),
        (operators::LOGICAL_AND | operators::LOGICAL_OR | operators::LOGICAL_NOT, _) => (FREE, Type::bool()),
        (operators::NOT_STRICTLY_FALSE, _) => (FREE, Type::bool()),
        (
            operators::EQUALS
            | operators::NOT_EQUALS
            | operators::LESS
            | operators::LESS_EQUALS
            | operators::GREATER
            | operators::GREATER_EQUALS,
            [left, right],
        ) => (left.weight.min(right.weight) * PER_BYTE, Type::bool()),
        (operators::IN, [_, of]) => (of.weight, Type::bool()),
        (operators::ADD, [left, right]) => {
            let mut sum = left.clone().or(right.clone());
            if !matches!(*sum.form, Form::Int | Form::Double) {
                sum.weight = left.weight + right.weight;
                sum.count = left.count + right.count;
            }
            (scanned, sum)
        }
        (
            operators::SUBSTRACT | operators::MULTIPLY | operators::DIVIDE | operators::MODULO,
            [left, right],
        ) => (FREE, left.clone().or(right.clone())),
        (operators::INDEX | operators::OPT_INDEX | operators::OPT_SELECT, [of, _]) => (FREE, of.element()),
        (operators::NEGATE, [number]) => (FREE, number.clone()),
        ("size" | "int", _) => (FREE, Type::int()),
        ("isIP" | "isCIDR" | "isQuantity", _) => (scanned, Type::bool()),
        ("indexOf" | "lastIndexOf", _) => (scanned, Type::int()),
        ("startsWith" | "endsWith", [_, part]) => (part.weight * PER_BYTE, Type::bool()),
        ("double", _) => (FREE, Type::double()),
        ("bool" | "hasValue" | "contains" | "isSorted", _) => (scanned, Type::bool()),
        ("matches" | "find" | "findAll", [text, pattern]) => {
            let cost = (1.0 + text.weight * PER_BYTE) * (1.0 + pattern.weight * 0.25);
            match function {
                "matches" => (cost, Type::bool()),
                "find" => (cost, Type::text(text.weight)),
                _ => (cost, Type::list(Type::text(text.weight), text.weight)),
            }
        }
        ("replace", [text, _, by, ..]) => {
            let weight = (text.weight + 1.0) * (by.weight + 1.0);
            (weight * PER_BYTE, Type::text(weight))
        }
        ("join", [list]) => (scanned, Type::text(list.weight)),
        ("join", [list, by]) => {
            let weight = list.weight + list.count * by.weight;
            (weight * PER_BYTE, Type::text(weight))
        }
        ("split", [text, ..]) => {
            let mut list = Type::list(Type::text(text.weight), text.weight + 1.0);
            list.weight = 2.0 * text.weight + 2.0;
            (scanned, list)
        }
        ("quote" | "format", _) => (scanned, Type::text(weight * 4.0 + 64.0)),
        ("string" | "substring" | "trim" | "lowerAscii" | "upperAscii" | "reverse" | "charAt", _) => {
            (scanned, Type::any(weight + 32.0))
        }
        _ => (scanned + weight, Type::any(weight * 2.0 + 64.0)),
    }
}

fn field_of(of: &Type, name: &str) -> Type {
    match &*of.form {
        // An evaluation ends at a missing field.
        Form::Object(fields) => fields.get(name).cloned().unwrap_or_else(|| Type::any(1.0)),
        _ => of.element(),
    }
}

fn of_literal(literal: &LiteralValue) -> Type {
    match literal {
        LiteralValue::Boolean(_) => Type::bool(),
        LiteralValue::Double(_) => Type::double(),
        LiteralValue::Int(_) => Type::int(),
        LiteralValue::String(text) => Type::text(text.inner().len() as f64),
        LiteralValue::Bytes(_) | LiteralValue::UInt(_) | LiteralValue::Null => Type::any(1.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Environment;
    use serde_json::json;

    fn items(count: f64) -> Type {
        let item = Type::object(BTreeMap::from([("name".to_owned(), Type::text(10.0))]));
        let fields = [("items", Type::list(item, count)), ("size", Type::int()), ("text", Type::text(100.0))];
        Type::object(fields.into_iter().map(|(name, of)| (name.to_owned(), of)).collect())
    }

    fn estimate(source: &str, count: f64) -> f64 {
        Environment::rules().compile(source).unwrap().max_cost(&[("self", items(count))])
    }

    #[test]
    fn nested_loops_multiply_the_cost() {
        let once = estimate("self.items.all(x, x.name != '')", 100.0);
        assert!((200.0..3_000.0).contains(&once), "{once}");
        let twice = estimate("self.items.all(x, self.items.all(y, x.name != y.name))", 100.0);
        assert!((20_000.0..300_000.0).contains(&twice), "{twice}");
        assert!(estimate("self.size > 1", 1e9) < 10.0);
    }

    #[test]
    fn growing_values_raise_the_estimate() {
        let doubled = format!("[self.text]{}.size() > 1", ".map(x, x + x)".repeat(60));
        assert!(estimate(&doubled, 1.0) > 1e12);
        let replaced = format!("self.text{} == ''", ".replace('a', 'aaaaaaaaaa')".repeat(30));
        assert!(estimate(&replaced, 1.0) > 1e12);
    }

    #[test]
    fn the_size_of_a_value_is_its_limit() {
        let value = json!({"a": [{"b": "xyz"}, {"b": "x", "c": 1}], "d": 2});
        let of = Type::of(&value);
        assert!(of.weight >= 5.0 && of.weight < 100.0, "{of:?}");
        let compiled = Environment::rules().compile("self.a.all(x, has(x.c) && x.zap == 1)").unwrap();
        assert!(compiled.max_cost(&[("self", of)]) < 100.0);
    }

    #[test]
    fn large_fields_do_not_make_loops_over_others_expensive() {
        let value =
            json!({"notes": "x".repeat(100_000), "items": [{"name": "a"}, {"name": "b", "big": "x"}]});
        let compiled = Environment::rules().compile("self.items.exists(x, x.name == 'b')").unwrap();
        assert!(compiled.max_cost(&[("self", Type::of(&value))]) < 200.0);
    }
}
