//! The functions of expressions, a file for each library. Counterparts: cel-go's `common/stdlib` and `ext`, and
//! `k8s.io/apiserver/pkg/cel/library`.
//!
//! A library has a function `call`, which takes the name and the arguments, with the receiver first. Whether a function
//! is written as a method is left to the type checker. `budget` has the costs.

mod addresses;
pub(crate) mod authorizer;
mod cidrs;
pub(crate) mod conversions;
pub(crate) mod formats;
mod formatting;
mod json_patch;
pub(crate) mod labs;
mod lists;
pub(crate) mod members;
mod operators;
mod optionals;
pub(crate) mod patterns;
pub(crate) mod quantities;
mod semver;
mod sets;
mod strings;
pub(crate) mod time;
pub(crate) mod urls;

use cel::common::ast::{CallExpr, Expr};

use crate::failure::Failure;
use crate::value::Value;

type Library = fn(&str, &[Value]) -> Result<Value, Failure>;

const LIBRARIES: [Library; 17] = [
    operators::call,
    conversions::call,
    strings::call,
    optionals::call,
    lists::call,
    time::call,
    patterns::call,
    formatting::call,
    sets::call,
    urls::call,
    addresses::call,
    cidrs::call,
    quantities::call,
    formats::call,
    semver::call,
    authorizer::call,
    json_patch::call,
];

pub(crate) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let mut outcomes = LIBRARIES.iter().map(|library| library(name, arguments));
    let found = outcomes.find(|outcome| !matches!(outcome, Err(Failure::NotInLibrary)));
    found.unwrap_or_else(|| Err(no_such_overload(name, arguments)))
}

pub(crate) fn no_such_overload(name: &str, arguments: &[Value]) -> Failure {
    Failure::no_such_overload(name, &arguments.iter().map(Value::type_name).collect::<Vec<_>>())
}

/// Returns the name of a function with a prefix, such as `sets.contains`. In `sets.size()`, `sets` is a variable.
pub(crate) fn qualified(call: &CallExpr) -> Option<String> {
    let Expr::Ident(prefix) = &call.target.as_ref()?.expr else { return None };
    let name = call.func_name.as_str();
    let is_function = match prefix.as_str() {
        "optional" => matches!(name, "of" | "ofNonZeroValue" | "none" | "unwrap"),
        "sets" => matches!(name, "contains" | "equivalent" | "intersects"),
        "lists" => name == "range",
        "strings" => name == "quote",
        "ip" => name == "isCanonical",
        "jsonpatch" => name == "escapeKey",
        "format" => name == "named" || formats::named(name).is_some(),
        "base64" => matches!(name, "encode" | "decode"),
        "math" => labs::MATH.contains(&name),
        _ => false,
    };
    is_function.then(|| format!("{prefix}.{name}"))
}
