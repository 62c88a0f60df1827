//! Functions for defaults, conditions and types.

use labkit_kubectl::formats::go_template::Data;

use super::Parameter::{Any, Bool, Text, Unread};
use super::encodings::to_value;
use super::{Function, function, variadic};

pub(super) const FUNCTIONS: &[Function] = &[
    variadic("default", &[Unread, Unread], |given| {
        Ok(given.from(1).first().filter(|value| value.is_true()).unwrap_or(given.get(0)).clone())
    }),
    function("empty", &[Unread], |given| Ok(Data::Bool(!given.get(0).is_true()))),
    variadic("coalesce", &[Unread], |given| {
        Ok(given.from(0).iter().find(|value| value.is_true()).cloned().unwrap_or(Data::Nil))
    }),
    variadic("all", &[Unread], |given| Ok(Data::Bool(given.from(0).iter().all(Data::is_true)))),
    variadic("any", &[Unread], |given| Ok(Data::Bool(given.from(0).iter().any(Data::is_true)))),
    function("ternary", &[Unread, Unread, Bool], |given| {
        Ok(given.get(usize::from(!given.get(2).is_true())).clone())
    }),
    function("deepEqual", &[Any, Any], |given| {
        Ok(Data::Bool(identity(given.get(0)) == identity(given.get(1))))
    }),
    function("kindOf", &[Unread], |given| Ok(Data::text(kind_of(given.get(0))))),
    function("kindIs", &[Text, Unread], |given| Ok(Data::Bool(given.text(0) == kind_of(given.get(1))))),
    function("typeOf", &[Unread], |given| Ok(Data::text(type_of(given.get(0))))),
    function("typeIs", &[Text, Unread], |given| Ok(Data::Bool(given.text(0) == type_of(given.get(1))))),
];

/// Returns a text that is the same for two values only if they are equal and have the same type.
pub(super) fn identity(value: &Data) -> String {
    format!("{} {}", value.type_name(), to_value(value))
}

fn kind_of(value: &Data) -> &'static str {
    match value {
        Data::Nil => "invalid",
        Data::List(_) => "slice",
        Data::Map(_) => "map",
        _ => value.type_name(),
    }
}

fn type_of(value: &Data) -> &'static str {
    if matches!(value, Data::Nil) { "<nil>" } else { value.type_name() }
}
