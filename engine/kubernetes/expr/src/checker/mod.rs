//! Checks the types of an expression and estimates its cost, as Kubernetes does before it stores one. Counterparts:
//! cel-go's `checker`, `k8s.io/apiserver/pkg/cel`.
//!
//! - `types`: types and sizes. `schema`: those that follow from a schema.
//! - `declarations`, `macros`: the functions and macros of Kubernetes' language.
//! - `walk`: gives each node a type. `inference`: type variables. `literals`: mistakes in constants.
//! - `cost`, `call_cost`: the estimate. `issues`: error messages.
//!
//! Invariant: the checker parses the source with its own macros. So what it reports does not depend on how the evaluator
//! expands them.

mod call_cost;
mod cost;
mod declarations;
mod inference;
mod issues;
mod literals;
mod macros;
mod schema;
#[cfg(test)]
mod tests;
mod types;
mod walk;

use cel::IdedExpr;

pub use declarations::Dialect;
pub use issues::with_position;
pub use schema::{RESERVED, escape_field_name};
pub use types::{CelType, Shape};

use crate::{ExprError, limits};

/// The parser's attempts to go on after a syntax error. Only the first error is reported.
const RECOVERIES_MAX: u32 = 2;

/// The variables and functions that expressions may use.
#[derive(Debug, Clone)]
pub struct Checker {
    dialect: Dialect,
    variables: Vec<(String, CelType)>,
}

/// An expression without type errors.
#[derive(Debug)]
pub struct Checked {
    /// The type of the expression's value.
    pub result: CelType,
    tree: IdedExpr,
    annotations: walk::Annotations,
}

impl Checker {
    pub fn new(dialect: Dialect) -> Checker {
        Checker { dialect, variables: Vec::new() }
    }

    /// Declares a variable. It hides an earlier one of the same name.
    pub fn with(mut self, name: &str, of: CelType) -> Checker {
        self.variables.push((name.to_owned(), of));
        self
    }

    /// Fails with cel-go's report: for each error its position, its message, and its line with a caret.
    pub fn check(&self, source: &str) -> Result<Checked, String> {
        if let Err(ExprError::Compile { message, offset }) = limits::check(source) {
            return Err(with_position(source, &message, offset));
        }
        let parser = macros::parser(self.dialect).error_recovery_limit(RECOVERIES_MAX);
        let (tree, positions) =
            parser.parse_with_source_info(source).map_err(|errors| issues::syntax(source, &errors))?;
        let annotations = walk::annotate(&tree, self.dialect, self.variables.clone())
            .map_err(|errors| issues::report(source, &positions, errors))?;
        Ok(Checked { result: annotations.type_of(&tree), tree, annotations })
    }
}

impl Checked {
    /// Whether the expression refers to this declared variable.
    pub fn reads(&self, variable: &str) -> bool {
        self.annotations.variables.contains(variable)
    }

    /// The highest cost of an evaluation in cel-go's units, if all variables have this shape.
    pub fn max_cost(&self, variables: &Shape) -> u64 {
        cost::estimate(&self.tree, &self.annotations, variables)
    }
}
