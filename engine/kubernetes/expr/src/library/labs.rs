//! Functions that lab files take from the `cel` crate: `math.*`, `base64.*` and `reverse` for strings, which Kubernetes
//! does not have, and the crate's plainer forms of `format` and of `string` for doubles.

use std::sync::Arc;

use cel::common::ast::{CallExpr, Expr, IdedExpr};
use cel::objects::Value as Foreign;

use crate::failure::Failure;
use crate::value::Value;

/// The functions in the namespace `math`, besides the macros `greatest` and `least`.
pub(super) const MATH: [&str; 16] = [
    "abs",
    "bitAnd",
    "bitNot",
    "bitOr",
    "bitShiftLeft",
    "bitShiftRight",
    "bitXor",
    "ceil",
    "floor",
    "isFinite",
    "isInf",
    "isNaN",
    "round",
    "sign",
    "sqrt",
    "trunc",
];

pub(crate) fn has(name: &str, arguments: &[Value]) -> bool {
    matches!(
        (name, arguments),
        ("reverse" | "format" | "matches", [Value::String(_), ..]) | ("string", [Value::Double(_)])
    ) || name.starts_with("math.")
        || name.starts_with("base64.")
}

pub(crate) fn call(functions: &Arc<cel::Env>, name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let node = |expr: Expr| IdedExpr { id: 0, expr };
    let (mut context, mut args) = (cel::Context::with_env(functions.clone()), Vec::new());
    for (index, argument) in arguments.iter().enumerate() {
        let variable = format!("argument{index}");
        context.add_variable_from_value(variable.clone(), to_foreign(argument));
        args.push(node(Expr::Ident(variable)));
    }
    let target = matches!(name, "reverse" | "format" | "matches").then(|| Box::new(args.remove(0)));
    match context.resolve(&node(Expr::Call(CallExpr { func_name: name.to_owned(), target, args }))) {
        Ok(Foreign::Bool(bool)) => Ok(Value::Bool(bool)),
        Ok(Foreign::Int(number)) => Ok(Value::Int(number)),
        Ok(Foreign::UInt(number)) => Ok(Value::Uint(number)),
        Ok(Foreign::Float(number)) => Ok(Value::Double(number)),
        Ok(Foreign::String(text)) => Ok(text.as_str().into()),
        Ok(Foreign::Bytes(bytes)) => Ok(Value::Bytes(bytes.as_slice().into())),
        Err(cel::ExecutionError::FunctionError { function, message }) => {
            Err(format!("{function}: {message}").into())
        }
        _ => Err(format!("{name} has no value for these arguments").into()),
    }
}

/// Only `format` takes other types than these, and it gets them as text.
fn to_foreign(value: &Value) -> Foreign {
    match value {
        Value::Null => Foreign::Null,
        Value::Numeral(numeral) => to_foreign(&numeral.given),
        Value::Bool(bool) => Foreign::Bool(*bool),
        Value::Int(number) => Foreign::Int(*number),
        Value::Uint(number) => Foreign::UInt(*number),
        Value::Double(number) => Foreign::Float(*number),
        Value::Bytes(bytes) => Foreign::Bytes(Arc::new(bytes.to_vec())),
        Value::List(list) => Foreign::List(Arc::new(list.items.iter().map(to_foreign).collect())),
        Value::Map(map) => {
            #[expect(clippy::disallowed_types, reason = "the cel crate's map is one; `format` sorts it")]
            let entries: std::collections::HashMap<String, Foreign> =
                map.entries.iter().map(|(key, value)| (key.0.to_text(), to_foreign(value))).collect();
            entries.into()
        }
        other => super::conversions::to_string(other).unwrap_or_else(|_| other.to_text()).into(),
    }
}
