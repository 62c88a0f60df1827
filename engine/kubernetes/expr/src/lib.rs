//! Evaluates CEL expressions over JSON. Labs use them in conditions, checks and answers.
//!
//! The `cel` crate parses an expression, and `interpreter` evaluates it with the functions of Kubernetes
//! (`library`). [`Environment::new`] is the language of lab files, which also has the crate's functions for math and
//! base64. [`Environment::rules`] is the language of the API server, with a [`Checker`] for types and
//! costs. The languages for mutating admission policies add object initializers to it (`initializers`). The size of an
//! expression and the cost of an evaluation are limited (`budget`). `trace` records an evaluation, so that a lab can
//! explain its result.
//!
//! Invariant: an evaluation depends only on its variables. Loops visit a map in the order of its keys.

mod budget;
mod checker;
mod error;
#[cfg(test)]
mod examples;
mod failure;
mod free_variables;
mod initializers;
mod interpreter;
mod library;
mod limits;
mod macros;
mod numerals;
mod scope;
mod trace;
mod value;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value as Json;

pub use checker::{CelType, Checked, Checker, Dialect, RESERVED, Shape, escape_field_name, with_position};
pub use error::ExprError;
use error::{compile_error, located};
pub use failure::COST_LIMIT_EXCEEDED;
use initializers::ResultType;
use interpreter::{Interpreter, Shared};
pub use library::authorizer::{Answer, Question};
pub use library::time::{parse_duration, parse_timestamp};
use numerals::ANSWERS;
pub use scope::{NoValue, OUT_OF_BUDGET, Scope};
use trace::Tracer;
pub use trace::{Operation, Step};
pub use value::{Identity, Value};

/// The functions that are available to expressions.
#[derive(Clone)]
pub struct Environment {
    env: Arc<cel::Env>,
    /// The required result type of every expression. Set only in environments that support object initializers.
    result: Option<ResultType>,
}

/// A compiled expression.
#[derive(Clone)]
pub struct Expression {
    source: String,
    /// The syntax tree, with maps for object initializers.
    tree: Arc<cel::IdedExpr>,
    variables: Arc<[String]>,
    /// Each variable with a field that is read, or with `None` if it is used as a whole.
    uses: Arc<[(String, Option<String>)]>,
    env: Arc<cel::Env>,
}

impl Default for Environment {
    fn default() -> Environment {
        Environment::new()
    }
}

impl std::fmt::Debug for Environment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Environment")
    }
}

impl std::fmt::Debug for Expression {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Expression").field(&self.source).finish()
    }
}

impl Environment {
    pub fn new() -> Environment {
        use cel::extensions::{encoders, lists, math, strings};
        let mut env = cel::Env::stdlib();
        let added = env
            .add_extension(strings)
            .and_then(|_| env.add_extension(lists))
            .and_then(|_| env.add_extension(math))
            .and_then(|_| env.add_extension(encoders))
            .and_then(|_| macros::extend(&mut env));
        added.expect("the extensions do not overlap");
        Environment { env: Arc::new(env), result: None }
    }

    /// The language for validation rules of custom resources, and for the other expressions of the API server.
    pub fn rules() -> Environment {
        Environment { env: Arc::new(rule_functions()), result: None }
    }

    /// The language for apply configurations in mutating admission policies: `Object{spec: Object.spec{replicas: 3}}`.
    pub fn apply_configurations() -> Environment {
        Environment::with_initializers(ResultType::Object)
    }

    /// The language for JSON patches in mutating admission policies: `[JSONPatch{op: "remove", path: "/spec/replicas"}]`.
    pub fn json_patches() -> Environment {
        Environment::with_initializers(ResultType::JsonPatches)
    }

    fn with_initializers(result: ResultType) -> Environment {
        Environment { env: Arc::new(rule_functions()), result: Some(result) }
    }

    pub fn compile(&self, source: &str) -> Result<Expression, ExprError> {
        let refused = |message: String| Err(ExprError::Compile { message, offset: None });
        if source.trim().is_empty() {
            return refused("the expression is empty".to_owned());
        }
        limits::check(source)?;
        let parsed = limits::parser(&self.env).parse_with_source_info(source);
        let (mut tree, positions) = parsed.map_err(|errors| compile_error(source, &errors))?;
        let uses = free_variables::of(&tree).into_iter();
        let uses: Arc<[_]> = uses.map(|(name, field)| (name.to_owned(), field.map(str::to_owned))).collect();
        let variables = uses.chunk_by(|one, next| one.0 == next.0).map(|same| same[0].0.clone()).collect();
        if let Some(result) = self.result {
            initializers::check_result(&tree, result).map_err(ExprError::ResultType)?;
            initializers::replace_all(&mut tree).map_err(|error| located(&positions, error))?;
        }
        Ok(Expression {
            source: source.to_owned(),
            tree: Arc::new(tree),
            variables,
            uses,
            env: self.env.clone(),
        })
    }
}

impl Expression {
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns the names of the variables that the expression needs, sorted.
    pub fn variables(&self) -> &[String] {
        &self.variables
    }

    /// Whether the expression may read this field of a variable. Returns false if it only reads other fields.
    pub fn reads(&self, variable: &str, field: &str) -> bool {
        self.uses
            .iter()
            .any(|(name, read)| name == variable && read.as_ref().is_none_or(|read| read == field))
    }

    /// Returns the fields that the expression selects from a variable by name, sorted.
    pub fn fields(&self, variable: &str) -> Vec<&str> {
        self.uses
            .iter()
            .filter(|(name, _)| name == variable)
            .filter_map(|(_, field)| field.as_deref())
            .collect()
    }

    /// Evaluates an expression that shares no budget with others, with upstream's cost limit and error messages.
    pub fn eval_rule(&self, variables: &[(&str, Binding<'_>)]) -> Result<Json, ExprError> {
        let value = |binding: &Binding<'_>| match *binding {
            Binding::Value(value) => Value::from(value),
            Binding::Optional(value) => Value::optional(value.map(Value::from)),
        };
        let variables = variables.iter().map(|(name, binding)| (*name, value(binding))).collect();
        let mut shared = Shared { variables, ..Shared::default() };
        let outcome = Interpreter::new(&mut shared, budget::COST_MAX).run(&self.tree);
        outcome.map_err(|why| ExprError::Evaluate(why.upstream_message()))
    }

    /// Evaluates an expression of a lab with these variables. In the variable `answers`, a value such as `1.20` is both
    /// a text and a number (`numerals`).
    pub fn eval(&self, variables: &BTreeMap<String, Json>) -> Result<Json, ExprError> {
        self.eval_within(variables, failure::ITERATIONS_MAX)
    }

    /// Evaluates an expression like [`Self::eval`] and returns its steps, unless there are too many.
    pub fn trace(&self, variables: &BTreeMap<String, Json>) -> Option<Step> {
        let mut shared = self.lab_variables(variables);
        let tracer = Tracer::new(&shared.variables);
        let mut interpreter = self.lab_interpreter(&mut shared, failure::ITERATIONS_MAX);
        interpreter.tracer = Some(tracer);
        // A failure is explained by its steps, too.
        let _ = interpreter.run(&self.tree);
        interpreter.tracer?.finish()
    }

    fn eval_within(&self, variables: &BTreeMap<String, Json>, iterations: u64) -> Result<Json, ExprError> {
        let mut shared = self.lab_variables(variables);
        let outcome = self.lab_interpreter(&mut shared, iterations).run(&self.tree);
        outcome.map_err(|why| ExprError::Evaluate(why.lab_message()))
    }

    fn lab_variables<'a>(&self, variables: &'a BTreeMap<String, Json>) -> Shared<'a> {
        let used = variables.iter().filter(|(name, _)| self.variables.contains(name));
        let convert =
            |name: &str, json: &Json| if name == ANSWERS { numerals::answers(json) } else { json.into() };
        Shared {
            variables: used.map(|(name, json)| (name.as_str(), convert(name, json))).collect(),
            ..Shared::default()
        }
    }

    fn lab_interpreter<'a, 's>(&'s self, shared: &'s mut Shared<'a>, iterations: u64) -> Interpreter<'a, 's> {
        let mut interpreter = Interpreter::new(shared, budget::LAB_COST_MAX);
        (interpreter.iterations_left, interpreter.lab_functions) = (iterations, Some(&self.env));
        interpreter.has_answers = self.variables.iter().any(|name| name == ANSWERS);
        interpreter
    }
}

/// The macros for validation rules. The crate's extension for lists has `sortBy`.
fn rule_functions() -> cel::Env {
    let mut env = cel::Env::stdlib();
    let added = env.add_extension(cel::extensions::lists).and_then(|_| macros::extend(&mut env));
    added.expect("the extensions do not overlap");
    env
}

/// The value of a variable in a validation rule.
#[derive(Debug, Clone, Copy)]
pub enum Binding<'a> {
    Value(&'a Json),
    Optional(Option<&'a Json>),
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(source: &str, expected: Json) {
        let variables = BTreeMap::from([(
            "etcd".to_owned(),
            json!({"leader": {"name": "etcd2"}, "term": 3, "members": [{"name": "etcd1"}, {"name": "etcd2"}]}),
        )]);
        let compiled = Environment::new().compile(source).unwrap();
        assert_eq!(compiled.eval(&variables).unwrap(), expected, "{source}");
    }

    #[test]
    fn expressions_read_json_variables() {
        check("etcd.leader.name", json!("etcd2"));
        check("etcd.term + 1", json!(4));
        check("etcd.term > 2 && etcd.members.exists(m, m.name == 'etcd1')", json!(true));
        check("etcd.members.map(m, m.name)", json!(["etcd1", "etcd2"]));
        check("etcd.?follower.orValue('none')", json!("none"));
        check("'a,b'.split(',')", json!(["a", "b"]));
    }

    #[test]
    fn labs_have_the_functions_of_kubernetes_and_of_the_crate() {
        check("quantity('1Ki').asInteger() + etcd.members.transformList(i, m, i).sum()", json!(1025));
        check("math.greatest(1, etcd.term, 2) + math.abs(-1)", json!(4));
        check("base64.encode(b'hi').reverse() + '%.1f'.format([1000.0])", json!("=kGa1000.0"));
    }

    #[test]
    fn labs_keep_the_results_of_the_crates_evaluator() {
        check(r"'한글'.matches(r'^\w+$') && matches('a', 'a')", json!(true));
        check("lists.range(8000).sort().size()", json!(8000));
        check("[timestamp('2026-01-01T00:00:00Z')]", json!(["2026-01-01T00:00:00+00:00"]));
        check("etcd.members.?name.orValue('none')", json!("none"));
        check("[?1]", json!([1]));
        check("'50%.123'", json!("50%.123"));
    }

    #[test]
    fn long_failures_and_large_patterns_count_as_work() {
        let long = json!("a".repeat(1 << 20));
        for source in [
            "lists.range(10000).all(i, i > 0 || {'a': true}[long])",
            "lists.range(7000).all(i, 'a'.matches('a{1,9}' + string(i)) || true)",
        ] {
            let result =
                Environment::rules().compile(source).unwrap().eval_rule(&[("long", Binding::Value(&long))]);
            assert_eq!(result.unwrap_err().to_string(), COST_LIMIT_EXCEEDED, "{source}");
        }
    }

    #[test]
    fn variables_are_listed_in_order() {
        let compiled = Environment::new().compile("etcd.members.all(m, m.name != answers.leader)").unwrap();
        assert_eq!(compiled.variables(), ["answers", "etcd"]);
        let compiled =
            Environment::new().compile("k.all(k, v, sets.contains([k, v], lists.size()))").unwrap();
        assert_eq!(compiled.variables(), ["k", "lists"]);
    }

    #[test]
    fn a_field_is_read_by_name_or_with_the_whole_object() {
        let reads = |source: &str| Environment::new().compile(source).unwrap().reads("etcd", "term");
        assert!(reads("etcd.term > 1") && reads("[1].map(m, etcd)[0].term > 1") && reads("etcd['term'] > 1"));
        assert!(reads("etcd.revision > 1 && etcd.term > 1"));
        assert!(!reads("etcd.terms > 1 && m.etcd.x == 1 && my_etcd == 1 && etcdctl == 1"));
        assert!(!reads("'etcd.term' == etcd['leader'] && [1].all(etcd, etcd.term)"));
    }

    #[test]
    fn an_invalid_expression_has_an_error_position() {
        let error = Environment::new().compile("etcd.term >").unwrap_err();
        let ExprError::Compile { message, offset } = error else { panic!("compiled") };
        assert!(!message.is_empty());
        assert!(offset.is_some());
    }

    #[test]
    fn a_missing_field_is_reported_by_name() {
        let compiled = Environment::new().compile("etcd.leader").unwrap();
        let error = compiled.eval(&BTreeMap::from([("etcd".to_owned(), json!({}))])).unwrap_err();
        assert_eq!(error.to_string(), "there is no field leader");
    }

    #[test]
    fn an_expression_with_too_many_iterations_fails() {
        let list = json!((0..100).collect::<Vec<_>>());
        let variables = BTreeMap::from([("l".to_owned(), list)]);
        let environment = Environment::new();
        for source in [
            "l.all(a, l.all(b, l.all(c, a + b + c >= 0)))",
            "l.exists(a, l.exists(b, l.exists(c, a + b + c < 0)))",
            "l.map(a, l.map(b, l.map(c, a + b + c))).size() > 0",
            "l.filter(a, l.filter(b, a + b < 0).size() > 0).size() > 0",
            "l.exists_one(a, l.exists_one(b, a * b == 7))",
            "{'k': [l.map(a, l.filter(b, b > a).size())]}.size() == 1",
        ] {
            let error = environment.compile(source).unwrap().eval_within(&variables, 2_000).unwrap_err();
            assert_eq!(
                error.to_string(),
                "the expression's loops exceed the limit of 1000000 iterations",
                "{source}"
            );
        }
        let fits = environment.compile("l.filter(a, a % 2 == 0).map(a, a + 1).exists(a, a == 99)").unwrap();
        assert_eq!(fits.eval_within(&variables, 2_000).unwrap(), json!(true));
    }

    #[test]
    fn long_and_deeply_nested_sources_are_rejected() {
        let environment = Environment::new();
        assert!(environment.compile(&format!("1{}", "+1".repeat(250))).is_ok());
        assert!(environment.compile(&"1+".repeat(5000)).is_err());
        assert!(environment.compile(&format!("{}1{}", "(".repeat(100), ")".repeat(100))).is_err());
    }
}
