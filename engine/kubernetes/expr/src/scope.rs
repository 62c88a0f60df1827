//! Evaluates expressions of the API server, which share their variables and a budget.

use serde_json::Value as Json;

use crate::Expression;
use crate::budget::COST_MAX;
use crate::failure::{Failure, Stop};
use crate::interpreter::{Composed, Interpreter, Shared};
use crate::library::authorizer::{Answer, Question};
use crate::value::Value;

/// Upstream's message for [`NoValue::OutOfBudget`].
pub const OUT_OF_BUDGET: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// The variables of expressions.
#[derive(Debug, Default)]
pub struct Scope<'a>(Shared<'a>);

/// Why an expression has no value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NoValue {
    /// With upstream's message.
    Failed(String),
    /// The expression costs more than the remaining budget.
    OutOfBudget,
    /// The expression asks the authorizer. Pass the answer to [`Scope::add_answer`], then evaluate it again. A check
    /// costs 350,000, so the budget limits the number of questions.
    Asks(Box<Question>),
}

impl<'a> Scope<'a> {
    pub fn new(variables: Vec<(&'a str, Value)>) -> Scope<'a> {
        Scope(Shared { variables, ..Shared::default() })
    }

    /// Sets a variable, or removes it.
    pub fn set(&mut self, name: &'a str, value: Option<Value>) {
        self.0.variables.retain(|(own, _)| *own != name);
        self.0.variables.extend(value.map(|value| (name, value)));
    }

    /// Adds `variables.NAME`, with its expression or the reason why that does not compile. It is evaluated when it is
    /// first read.
    pub fn compose(&mut self, name: &'a str, expression: &'a Result<Expression, String>) {
        self.set("variables", Some(Value::Variables));
        let tree = expression.as_ref().map(|expression| &*expression.tree).map_err(String::as_str);
        self.0.composed.push(Composed { name, tree, outcome: None });
    }

    pub fn add_answer(&mut self, question: Question, answer: Answer) {
        self.0.answers.push((question, answer));
    }

    /// Evaluates an expression, and subtracts its cost from the budget. It is stopped at a cost of 1,000,000.
    pub fn eval(&mut self, expression: &Expression, budget: &mut f64) -> Result<Json, NoValue> {
        self.0.budget = *budget;
        let mut interpreter = Interpreter::new(&mut self.0, COST_MAX);
        let outcome = interpreter.run(&expression.tree);
        let cost = interpreter.meter.total();
        *budget = self.0.budget;
        if let (Err(Failure::Stopped(Stop::Question)), Some(question)) = (&outcome, self.0.question.take()) {
            return Err(NoValue::Asks(Box::new(question)));
        }
        *budget -= cost as f64;
        if *budget < 0.0 {
            return Err(NoValue::OutOfBudget);
        }
        outcome.map_err(|why| NoValue::Failed(why.upstream_message()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{COST_LIMIT_EXCEEDED, Environment};
    use serde_json::json;

    fn compile(source: &str) -> Result<Expression, String> {
        Environment::rules().compile(source).map_err(|error| error.to_string())
    }

    fn scope<'a>() -> Scope<'a> {
        let own = json!({"n": 1, "text": "a".repeat(100), "list": [1, 2, 3]});
        Scope::new(vec![("self", Value::from(&own))])
    }

    #[track_caller]
    fn check_cost(source: &str, expected: f64) {
        let mut budget = 1e6;
        scope().eval(&compile(source).unwrap(), &mut budget).unwrap();
        assert_eq!(1e6 - budget, expected, "{source}");
    }

    #[track_caller]
    fn check_stopped(source: &str, expected: &str) {
        let found = scope().eval(&compile(source).unwrap(), &mut 1e7);
        assert_eq!(found, Err(NoValue::Failed(expected.to_owned())), "{source}");
    }

    #[test]
    fn costs_are_in_upstreams_units() {
        check_cost("self.n == 1", 3.0);
        check_cost("has(self.n)", 1.0);
        check_cost("self.n in [1, 2, 3]", 2.0);
        check_cost("1 in self.list", 5.0);
        check_cost("self.text.lowerAscii()", 12.0);
        check_cost("self.text.matches('^a+b*c*$')", 24.0);
        check_cost("self.list.all(x, x > 0)", 18.0);
        check_cost("self.list.map(x, x)", 42.0);
        check_cost("sets.contains(self.list, [1, 2])", 9.0);
        check_cost("isIP(self.text)", 12.0);
    }

    #[test]
    fn an_expression_that_costs_too_much_is_stopped() {
        let doubled = |step: &str| format!("[[1]]{}", format!(".map(a, {step})").repeat(40));
        for source in [
            "lists.range(1000).all(a, lists.range(1000).all(b, true)) || true",
            "lists.range(9223372036854775807)",
            "lists.range(1000).distinct()",
            "[self.text.replace('a', self.text)].map(a, a.replace('a', a)).size()",
            &doubled("a + a"),
            &doubled("[a, a]"),
            &format!("{}.all(a, a == a)", doubled("[a, a]")),
            &format!("{}.flatten(50)", doubled("[a, a]")),
            &format!("{}.indexOf([])", doubled("[a, a]")),
            &format!("'%s'.format({})", doubled("[a, a]")),
        ] {
            check_stopped(source, COST_LIMIT_EXCEEDED);
        }
    }

    #[test]
    fn expressions_share_a_budget() {
        let (expression, mut budget) = (compile("self.n == 1").unwrap(), 5.0);
        assert_eq!(scope().eval(&expression, &mut budget), Ok(json!(true)));
        assert_eq!(scope().eval(&expression, &mut budget), Err(NoValue::OutOfBudget));
    }

    #[test]
    fn a_variable_is_evaluated_once_and_only_if_it_is_read() {
        let [amount, broken] = ["quantity('1k').add(self.n)", "self.missing"].map(compile);
        let (mut scope, mut budget) = (scope(), 100.0);
        scope.compose("amount", &amount);
        scope.compose("broken", &broken);
        let twice = compile("variables.amount.add(variables.amount).asInteger()").unwrap();
        assert_eq!((scope.eval(&twice, &mut budget), budget), (Ok(json!(2002)), 90.0));
        let why = "composited variable \"broken\" fails to evaluate: no such key: missing";
        let found = scope.eval(&compile("variables.broken").unwrap(), &mut budget);
        assert_eq!(found, Err(NoValue::Failed(why.to_owned())));
    }

    #[test]
    fn deep_recursion_and_deep_values_are_stopped() {
        let why = "operation cancelled: max recursion depth exceeded";
        check_stopped(&format!("[1]{}", ".map(a, [[[[[[[[[[a]]]]]]]]]])".repeat(45)), why);
        let (circle, mut scope) = (compile("variables.circle + 1"), scope());
        scope.compose("circle", &circle);
        assert_eq!(scope.eval(circle.as_ref().unwrap(), &mut 1e7), Err(NoValue::Failed(why.to_owned())));
    }
}
