//! Why an evaluation, or a part of it, has no value.

/// Maximum number of iterations of all loops in an expression of a lab.
pub(crate) const ITERATIONS_MAX: u64 = 1_000_000;

/// cel-go's message for an expression that costs too much.
pub const COST_LIMIT_EXCEEDED: &str = "operation cancelled: actual cost limit exceeded";

#[derive(Debug, Clone)]
pub(crate) enum Failure {
    NoSuchKey(String),
    Undeclared(String),
    /// A library has no function for this call.
    NotInLibrary,
    /// No function takes these arguments. The text names it and their types.
    NoSuchOverload(String),
    Other(String),
    /// Ends the evaluation at once, whereas `||`, `&&`, `all` and `exists` can ignore the other failures.
    Stopped(Stop),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stop {
    Cost,
    Iterations,
    Depth,
    /// The budget of all expressions is used up.
    Budget,
    /// The authorizer has to be asked first.
    Question,
}

impl Failure {
    pub fn no_such_overload(function: &str, types: &[&str]) -> Failure {
        let types = types.join(", ");
        Failure::NoSuchOverload(format!("found no matching overload for '{function}' applied to '({types})'"))
    }

    /// Returns the work of copying the failure.
    pub fn weight(&self) -> u64 {
        match self {
            Failure::NoSuchKey(text)
            | Failure::Undeclared(text)
            | Failure::NoSuchOverload(text)
            | Failure::Other(text) => text.len() as u64 / 16,
            Failure::NotInLibrary | Failure::Stopped(_) => 0,
        }
    }

    /// Returns cel-go's message.
    pub fn upstream_message(&self) -> String {
        match self {
            Failure::NoSuchKey(key) => format!("no such key: {key}"),
            Failure::Undeclared(name) => format!("no such attribute(s): {name}"),
            Failure::NotInLibrary | Failure::NoSuchOverload(_) => "no such overload".to_owned(),
            Failure::Other(message) => message.clone(),
            Failure::Stopped(Stop::Cost | Stop::Budget) => COST_LIMIT_EXCEEDED.to_owned(),
            Failure::Stopped(Stop::Iterations) => {
                format!("the expression's loops exceed the limit of {ITERATIONS_MAX} iterations")
            }
            Failure::Stopped(Stop::Depth) => "operation cancelled: max recursion depth exceeded".to_owned(),
            Failure::Stopped(Stop::Question) => "no authorizer is available".to_owned(),
        }
    }

    /// Returns the message for the author of a lab.
    pub fn lab_message(&self) -> String {
        match self {
            Failure::NoSuchKey(key) => format!("there is no field {key}"),
            Failure::Undeclared(name) => format!("{name} is not known here"),
            Failure::NoSuchOverload(message) => message.clone(),
            other => other.upstream_message(),
        }
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Failure {
        Failure::Other(message)
    }
}

impl From<&str> for Failure {
    fn from(message: &str) -> Failure {
        Failure::Other(message.to_owned())
    }
}
