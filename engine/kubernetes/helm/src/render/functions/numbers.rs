//! Functions for numbers. They convert any argument, and integers wrap around as in Go.

use labkit_flags::parse_int;
use labkit_kubectl::formats::go_template::Data;

use super::Parameter::{Any, Int, Text};
use super::lists::ITEM_BYTES;
use super::{Arguments, Function, Outcome, checked_size, function, variadic};

pub(super) const FUNCTIONS: &[Function] = &[
    function("int", &[Any], |given| Ok(Data::int(given.int(0)))),
    function("int64", &[Any], |given| int64(given.int(0))),
    function("float64", &[Any], |given| Ok(Data::Float(to_float(given.get(0))))),
    function("atoi", &[Text], |given| Ok(Data::int(given.text(0).parse().unwrap_or(0)))),
    variadic("add", &[Any], |given| fold(given, i64::wrapping_add)),
    function("add1", &[Any], |given| int64(given.int(0).wrapping_add(1))),
    function("sub", &[Any, Any], |given| fold(given, i64::wrapping_sub)),
    variadic("mul", &[Any, Any], |given| fold(given, i64::wrapping_mul)),
    function("div", &[Any, Any], |given| divide(given, i64::wrapping_div)),
    function("mod", &[Any, Any], |given| divide(given, i64::wrapping_rem)),
    variadic("max", &[Any, Any], |given| fold(given, i64::max)),
    variadic("min", &[Any, Any], |given| fold(given, i64::min)),
    function("floor", &[Any], |given| Ok(Data::Float(to_float(given.get(0)).floor()))),
    function("ceil", &[Any], |given| Ok(Data::Float(to_float(given.get(0)).ceil()))),
    function("round", &[Any, Int], |given| {
        let scale = 10f64.powi(given.int(1).clamp(-300, 300) as i32);
        Ok(Data::Float((to_float(given.get(0)) * scale).round() / scale))
    }),
    function("until", &[Int], |given| sequence(0, given.int(0), if given.int(0) < 0 { -1 } else { 1 })),
    function("untilStep", &[Int, Int, Int], |given| sequence(given.int(0), given.int(1), given.int(2))),
];

pub(super) fn to_int(value: &Data) -> i64 {
    match value {
        Data::Int(number, _) => *number,
        Data::Text(_) if let Ok(number) = parse_int(&value.to_string()) => number,
        _ => to_float(value) as i64,
    }
}

fn to_float(value: &Data) -> f64 {
    match value {
        Data::Int(number, _) => *number as f64,
        Data::Float(number) => *number,
        Data::Bool(value) => f64::from(u8::from(*value)),
        Data::Text(_) => value.to_string().parse().unwrap_or(0.0),
        _ => 0.0,
    }
}

fn int64(number: i64) -> Outcome {
    Ok(Data::Int(number, "int64"))
}

fn fold(given: Arguments<'_>, combine: fn(i64, i64) -> i64) -> Outcome {
    int64(given.from(0).iter().map(to_int).reduce(combine).unwrap_or(0))
}

fn divide(given: Arguments<'_>, combine: fn(i64, i64) -> i64) -> Outcome {
    if given.int(1) == 0 {
        return Err("runtime error: integer divide by zero".to_owned());
    }
    fold(given, combine)
}

fn sequence(start: i64, stop: i64, step: i64) -> Outcome {
    let has_items = step != 0 && (start < stop) == (step > 0);
    let count = if has_items { start.abs_diff(stop).div_ceil(step.unsigned_abs()) } else { 0 };
    let numbers = std::iter::successors(Some(start), |number| number.checked_add(step));
    Ok(Data::List(numbers.take(checked_size(count, ITEM_BYTES)?).map(Data::int).collect()))
}
