//! Functions for lists. None of them changes its argument.

use std::collections::BTreeSet;

use labkit_kubectl::formats::go_template::Data;

use super::Parameter::{Any, List};
use super::logic::identity;
use super::{Arguments, Function, Outcome, function, variadic};

/// What an item counts towards the limit for a value.
pub(super) const ITEM_BYTES: usize = 32;

pub(super) const FUNCTIONS: &[Function] = &[
    variadic("list", &[Any], |given| list(given.from(0))),
    variadic("tuple", &[Any], |given| list(given.from(0))),
    function("first", &[List], |given| Ok(given.list(0).first().cloned().unwrap_or(Data::Nil))),
    function("last", &[List], |given| Ok(given.list(0).last().cloned().unwrap_or(Data::Nil))),
    function("rest", &[List], |given| list(given.list(0).iter().skip(1))),
    function("initial", &[List], |given| list(given.list(0).iter().rev().skip(1).rev())),
    function("reverse", &[List], |given| list(given.list(0).iter().rev())),
    function("append", &[List, Any], |given| list(given.list(0).iter().chain(given.from(1)))),
    function("push", &[List, Any], |given| list(given.list(0).iter().chain(given.from(1)))),
    function("prepend", &[List, Any], |given| list(given.from(1).iter().chain(given.list(0)))),
    variadic("concat", &[List], |given| list((0..given.from(0).len()).flat_map(|at| given.list(at)))),
    function("compact", &[List], |given| list(given.list(0).iter().filter(|item| item.is_true()))),
    function("uniq", &[List], |given| {
        let mut seen = BTreeSet::new();
        list(given.list(0).iter().filter(|item| seen.insert(identity(item))))
    }),
    variadic("without", &[List, Any], |given| {
        let unwanted: BTreeSet<String> = given.from(1).iter().map(identity).collect();
        list(given.list(0).iter().filter(|item| !unwanted.contains(&identity(item))))
    }),
    function("has", &[Any, Any], |given| {
        if !matches!(given.get(1), Data::List(_) | Data::Nil) {
            return Err(format!("Cannot find has on type {}", given.get(1).type_name()));
        }
        let wanted = identity(given.get(0));
        Ok(Data::Bool(given.list(1).iter().any(|item| identity(item) == wanted)))
    }),
    variadic("slice", &[List, Any], slice),
];

fn list<'a>(items: impl IntoIterator<Item = &'a Data>) -> Outcome {
    Ok(Data::List(items.into_iter().cloned().collect()))
}

fn slice(given: Arguments<'_>) -> Outcome {
    let items = given.list(0);
    let index = |at: usize, default: usize| {
        if at < given.from(0).len() { usize::try_from(given.int(at)).unwrap_or(usize::MAX) } else { default }
    };
    list(
        items
            .get(index(1, 0)..index(2, items.len()))
            .ok_or("reflect.Value.Slice: slice index out of bounds")?,
    )
}
