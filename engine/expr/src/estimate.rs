//! Estimates the maximum cost of an expression and finds references to unknown fields. It walks the syntax tree with
//! the types and sizes of the variables. Counterparts: cel-go's type checker and `checker.Cost`, as far as the schemas
//! of custom resources need them.
//!
//! The same estimate protects evaluations. The evaluator cannot be interrupted, so an expression whose estimate for the
//! actual values is too high is not evaluated. The estimate is an upper bound: it includes every loop and every
//! function whose result can be much larger than its arguments.

use std::collections::BTreeMap;
use std::sync::Arc;

use cel::IdedExpr;
use cel::common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, operators};
use serde_json::Value as Json;

use crate::definition_cost;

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
pub struct Estimate {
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

    /// Returns the type with this maximum size.
    pub fn with_max_weight(mut self, weight: f64) -> Type {
        self.weight = self.weight.min(weight);
        self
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

    /// Whether a value of this type cannot be a boolean.
    pub fn cannot_be_bool(&self) -> bool {
        !matches!(*self.form, Form::Any | Form::Bool)
    }

    pub fn cannot_be_string(&self) -> bool {
        !matches!(*self.form, Form::Any | Form::Text)
    }

    /// The maximum result of CEL's `size()`, as cel-go estimates it. It is 0 for an object and 1 for a number.
    pub(crate) fn size(&self) -> f64 {
        match &*self.form {
            Form::Object(_) => 0.0,
            Form::Int | Form::Double | Form::Bool => 1.0,
            _ => self.count,
        }
    }

    pub(crate) fn is_text(&self) -> bool {
        matches!(*self.form, Form::Text)
    }

    pub(crate) fn is_list(&self) -> bool {
        matches!(*self.form, Form::List(_))
    }

    /// CEL's name of the type, where it is known.
    pub fn name(&self) -> Option<&'static str> {
        match &*self.form {
            Form::Text => Some("string"),
            Form::Int => Some("int"),
            Form::Double => Some("double"),
            Form::Bool => Some("bool"),
            _ => None,
        }
    }

    /// The type of the elements of a list or a map.
    pub(crate) fn element(&self) -> Type {
        match &*self.form {
            Form::List(item) | Form::Map(item) => item.clone(),
            _ => Type::any(self.weight),
        }
    }
}

/// A walk over the syntax tree. `variables` contains the variables in scope, innermost last.
pub(crate) struct Estimator {
    pub variables: Vec<(String, Type)>,
    /// Whether to estimate for actual values: every operation then costs the size of its arguments, even where cel-go
    /// charges less, and type errors are ignored.
    pub counts_bytes: bool,
}

const FREE: f64 = 0.0;
const STEP: f64 = 1.0;
pub(crate) const PER_BYTE: f64 = 0.1;

impl Estimator {
    pub fn expression(&mut self, node: &IdedExpr) -> Result<Estimate, TypeError> {
        let known = |cost: f64, value: Type| Ok(Estimate { cost, value });
        match &node.expr {
            Expr::Unspecified => known(FREE, Type::any(0.0)),
            Expr::Literal(literal) => known(FREE, of_literal(literal)),
            Expr::Ident(name) => match self.variables.iter().rev().find(|(own, _)| own == name) {
                Some((_, value)) => known(STEP, value.clone()),
                // The name of a type is itself a value: `type(x) == string`.
                None if is_type(name) => known(STEP, Type::any(1.0)),
                None => {
                    let message = format!("undeclared reference to '{name}' (in container '')");
                    Err(TypeError { id: node.id, message })
                }
            },
            Expr::Select(select) => {
                if let Expr::Ident(namespace) = &select.operand.expr
                    && matches!(
                        namespace.as_str(),
                        "google" | "optional" | "math" | "strings" | "sets" | "base64"
                    )
                    && !self.variables.iter().any(|(name, _)| name == namespace)
                {
                    return known(STEP, Type::any(1.0));
                }
                let operand = self.expression(&select.operand)?;
                let field = field_of(&operand.value, &select.field);
                // An evaluation ends at a missing field.
                let field = self.check_types(node.id, field, || Type::any(1.0))?;
                let cost = if select.test && !self.counts_bytes { FREE } else { STEP };
                known(operand.cost + cost, if select.test { Type::bool() } else { field })
            }
            Expr::List(list) => {
                let mut cost = 10.0;
                let mut all: Option<Type> = None;
                let mut weight = 1.0;
                for element in &list.elements {
                    let element = self.expression(element)?;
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
            Expr::Call(call) => self.call(node.id, call),
        }
    }

    fn entries<'a>(
        &mut self,
        entries: impl Iterator<Item = &'a EntryExpr>,
        base: f64,
    ) -> Result<Estimate, TypeError> {
        let (mut cost, mut weight) = (base, 1.0);
        for entry in entries {
            let parts = match entry {
                EntryExpr::StructField(field) => vec![&field.value],
                EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
            };
            for part in parts {
                let part = self.expression(part)?;
                cost += part.cost;
                weight += part.value.weight;
            }
        }
        Ok(Estimate { cost, value: Type::any(weight) })
    }

    fn comprehension(&mut self, loops: &ComprehensionExpr) -> Result<Estimate, TypeError> {
        let range = self.expression(&loops.iter_range)?;
        let start = self.expression(&loops.accu_init)?;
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
        let condition = self.expression(&loops.loop_cond)?;
        let step = self.expression(&loops.loop_step)?;
        // Assumes that every iteration adds as much as the first one.
        let grown = |from: f64, to: f64| from + iterations * (to - from).max(0.0);
        let mut value = step.value.clone();
        value.weight = grown(start.value.weight, step.value.weight);
        value.count = grown(start.value.count, step.value.count);
        self.variables.pop();
        self.variables.push((loops.accu_var.clone(), value));
        let result = self.expression(&loops.result)?;
        self.variables.truncate(depth);
        let cost = range.cost + start.cost + iterations * (condition.cost + step.cost) + result.cost;
        Ok(Estimate { cost, value: result.value })
    }

    /// Ignores type errors if the actual values are known, because the evaluation itself reports them.
    fn check_types<T>(
        &self,
        id: u64,
        found: Result<T, String>,
        otherwise: impl FnOnce() -> T,
    ) -> Result<T, TypeError> {
        match found {
            Err(_) if self.counts_bytes => Ok(otherwise()),
            found => found.map_err(|message| TypeError { id, message }),
        }
    }

    fn call(&mut self, id: u64, call: &CallExpr) -> Result<Estimate, TypeError> {
        let is_namespace = |node: &IdedExpr| {
            matches!(&node.expr, Expr::Ident(name)
                if matches!(name.as_str(), "optional" | "math" | "strings" | "sets" | "base64" | "lists" | "jsonpatch"))
        };
        let target = call.target.as_deref().filter(|target| !is_namespace(target));
        let (mut costs, mut arguments) = (Vec::new(), Vec::new());
        for argument in target.into_iter().chain(&call.args) {
            let argument = self.expression(argument)?;
            costs.push(argument.cost);
            arguments.push(argument.value);
        }
        let function = call.func_name.as_str();
        let weight: f64 = arguments.iter().map(Type::weight).sum();
        let call_cost = call_cost(function, &arguments);
        let (extra, value) = self.check_types(id, call_cost, || (weight, Type::any(weight)))?;
        let cost = match self.counts_bytes {
            true => costs.iter().sum::<f64>() + STEP + weight * PER_BYTE + extra,
            false => {
                definition_cost::of_arguments(function, &costs)
                    + definition_cost::of_call(function, &arguments)
            }
        };
        Ok(Estimate { cost, value })
    }
}

/// Returns the cost of evaluating a function with these arguments, and the type of its result.
fn call_cost(function: &str, arguments: &[Type]) -> Result<(f64, Type), String> {
    let weight: f64 = arguments.iter().map(|argument| argument.weight).sum();
    let scanned = weight * PER_BYTE;
    Ok(match (function, arguments) {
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
        ) => {
            check_operand_types(function, left, right)?;
            (left.weight.min(right.weight) * PER_BYTE, Type::bool())
        }
        (operators::IN, [_, of]) => (of.weight, Type::bool()),
        (operators::ADD, [left, right]) => {
            check_operand_types(function, left, right)?;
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
        ) => {
            check_operand_types(function, left, right)?;
            (FREE, left.clone().or(right.clone()))
        }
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
    })
}

/// Checks the operand types of a comparison or of arithmetic. Both must be the same, but `<`, `<=`, `>` and `>=` also
/// compare an int with a double.
fn check_operand_types(operator: &str, left: &Type, right: &Type) -> Result<(), String> {
    let (Some(first), Some(second)) = (left.name(), right.name()) else { return Ok(()) };
    let is_number = |name: &str| matches!(name, "int" | "double");
    let orders = matches!(
        operator,
        operators::LESS | operators::LESS_EQUALS | operators::GREATER | operators::GREATER_EQUALS
    );
    if first == second || orders && is_number(first) && is_number(second) {
        return Ok(());
    }
    Err(format!("found no matching overload for '{operator}' applied to '({first}, {second})'"))
}

fn field_of(of: &Type, name: &str) -> Result<Type, String> {
    match &*of.form {
        Form::Object(fields) => fields.get(name).cloned().ok_or_else(|| format!("undefined field '{name}'")),
        Form::Map(value) => Ok(value.clone()),
        Form::Any => Ok(Type::any(of.weight)),
        _ => Err("type does not support field selection".to_owned()),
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

fn is_type(name: &str) -> bool {
    const TYPES: [&str; 11] = [
        "bool",
        "bytes",
        "double",
        "int",
        "list",
        "map",
        "null_type",
        "optional_type",
        "string",
        "type",
        "uint",
    ];
    TYPES.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Environment, ExprError};
    use serde_json::json;

    fn items(count: f64) -> Type {
        let item = Type::object(BTreeMap::from([("name".to_owned(), Type::text(10.0))]));
        let fields = [("items", Type::list(item, count)), ("size", Type::int()), ("text", Type::text(100.0))];
        Type::object(fields.into_iter().map(|(name, of)| (name.to_owned(), of)).collect())
    }

    fn estimate(source: &str, count: f64) -> Result<f64, String> {
        let compiled = Environment::rules().compile(source).map_err(|error| error.to_string())?;
        match compiled.estimate(&[("self", items(count))]) {
            Ok(found) => Ok(found.cost),
            Err(ExprError::Compile { message, offset }) => {
                Err(format!("{message} at {}", offset.unwrap_or_default()))
            }
            Err(other) => Err(other.to_string()),
        }
    }

    #[test]
    fn nested_loops_multiply_the_cost() {
        let once = estimate("self.items.all(x, x.name != '')", 100.0).unwrap();
        assert!((200.0..2_000.0).contains(&once), "{once}");
        let twice = estimate("self.items.all(x, self.items.all(y, x.name != y.name))", 100.0).unwrap();
        assert!((20_000.0..200_000.0).contains(&twice), "{twice}");
        assert!(estimate("self.size > 1", 1e9).unwrap() < 10.0);
    }

    #[test]
    fn growing_values_raise_the_estimate() {
        let doubled = format!("[self.text]{}.size() > 1", ".map(x, x + x)".repeat(60));
        assert!(estimate(&doubled, 1.0).unwrap() > 1e12);
        let replaced = format!("self.text{} == ''", ".replace('a', 'aaaaaaaaaa')".repeat(30));
        assert!(estimate(&replaced, 1.0).unwrap() > 1e12);
    }

    #[test]
    fn unknown_fields_are_reported_with_their_position() {
        let check = |source: &str, expected: &str| assert_eq!(estimate(source, 1.0).unwrap_err(), expected);
        check("self.sise > 1", "undefined field 'sise' at 4");
        check("self.items.exists(x, x.nam == 'a')", "undefined field 'nam' at 22");
        check("other > 1", "undeclared reference to 'other' (in container '') at 0");
        check("self.size == 'a'", "found no matching overload for '_==_' applied to '(int, string)' at 10");
        check("self.size.x", "type does not support field selection at 9");
        assert!(estimate("has(self.size) && type(self.size) == int", 1.0).is_ok());
        assert!(estimate("self.items.map(x, x.name).exists_one(n, n == 'a')", 1.0).is_ok());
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
