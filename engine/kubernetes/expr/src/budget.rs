//! The cost of an evaluation, in cel-go's units. Counterparts: cel-go's `interpreter/runtimecost.go`, and `CallCost` in
//! `k8s.io/apiserver/pkg/cel/library/cost.go`.
//!
//! Some calls are cheap in these units but can take a long time or much memory, such as `==` for nested lists or
//! `replace`. Upstream cancels them when the request times out. Virtual time does not pass during an evaluation, so we
//! also count the work. An evaluation costs at least a fiftieth of its work.
//!
//! Invariant: a call is charged before it is made.

use cel::common::ast::operators;

use crate::failure::{Failure, Stop};
use crate::value::{Identity, Value};

/// Upstream's `PerCallLimit`, for one expression.
pub(crate) const COST_MAX: u64 = 1_000_000;
/// The limit in lab files, where an expression may read all objects of a large cluster.
pub(crate) const LAB_COST_MAX: u64 = 100_000_000;
const WORK_PER_COST: u64 = 50;
const WORK_MAX: u64 = 500_000_000;

pub(crate) const LIST_COST: u64 = 10;
pub(crate) const MAP_COST: u64 = 30;
/// Allows for two checks of the authorizer in one expression.
pub(crate) const CHECK_COST: u64 = 350_000;
/// The work of allocating a node, compared to visiting it.
pub(crate) const ALLOCATION_WORK: u64 = 8;
/// The work of compiling a regular expression.
pub(crate) const PATTERN_WORK: u64 = 5_000;

/// Counts the cost of one expression.
#[derive(Debug)]
pub(crate) struct Meter {
    cost: u64,
    work: u64,
    limit: u64,
}

impl Meter {
    pub fn new(limit: u64) -> Meter {
        Meter { cost: 0, work: 0, limit }
    }

    pub fn charge(&mut self, cost: u64, work: u64) -> Result<(), Failure> {
        self.cost = self.cost.saturating_add(cost);
        self.work = self.work.saturating_add(work);
        if self.is_exceeded() { Err(Failure::Stopped(Stop::Cost)) } else { Ok(()) }
    }

    fn is_exceeded(&self) -> bool {
        self.cost.max(self.work / WORK_PER_COST) > self.limit || self.work > WORK_MAX
    }

    /// Returns what the expression takes from a budget. A call that was refused counts only up to the limit.
    pub fn total(&self) -> u64 {
        self.cost.max(self.work / WORK_PER_COST).min(self.limit + 1)
    }
}

/// Returns the cost of a call. The first argument is the receiver.
pub(crate) fn cost_of_call(function: &str, arguments: &[Value]) -> u64 {
    use Value::{Bytes, Cidr, Format, Int, Ip, List, Quantity, Semver, String, Url};
    let tenth = |size: u64| size.div_ceil(10);
    let of_match = |text: &Value, pattern: u64| tenth(1 + size(text)).saturating_mul(pattern.div_ceil(4));
    let of_new_list = |steps: u64| steps.saturating_add(1 + LIST_COST);
    let count = |number: i64| u64::try_from(number).unwrap_or(0);
    match (function, arguments) {
        (operators::EQUALS, [Quantity(_) | Ip(_) | Cidr(_) | Format(_) | Url(_) | Semver(_), _]) => 1,
        (operators::EQUALS | operators::NOT_EQUALS, [left, right])
        | (
            operators::LESS | operators::LESS_EQUALS | operators::GREATER | operators::GREATER_EQUALS,
            [left @ (String(_) | Bytes(_)), right],
        ) => tenth(size(left).min(size(right))),
        (operators::ADD, [left @ (String(_) | Bytes(_)), right]) => tenth(size(left) + size(right)),
        (operators::IN, [_, list @ List(_)]) => size(list),
        ("contains", [text, part]) => tenth(size(text)).saturating_mul(tenth(size(part))),
        ("matches" | "find" | "findAll", [text, pattern, ..]) => of_match(text, size(pattern)),
        ("validate", [Format(format), text]) => of_match(text, format.pattern_length),
        (
            "startsWith"
            | "endsWith"
            | "bytes"
            | "strings.quote"
            | "format"
            | "url"
            | "lowerAscii"
            | "upperAscii"
            | "substring"
            | "trim"
            | "jsonpatch.escapeKey"
            | "cidr"
            | "isIP"
            | "isCIDR"
            | "ip"
            | "quantity"
            | "isQuantity"
            | "semver"
            | "isSemver",
            [text @ String(_), ..],
        )
        | ("string", [text @ Bytes(_)]) => tenth(size(text)),
        ("replace" | "split" | "ip.isCanonical", [text, ..]) => tenth(2 * size(text)),
        ("join", [List(list), separator @ ..]) => {
            let gaps = list.items.len().saturating_sub(1) as u64;
            let separators = separator.first().map_or(0, size).saturating_mul(gaps);
            list.items.iter().map(size).fold(separators, u64::saturating_add).div_ceil(5)
        }
        ("isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf", [whole, ..]) => traversal(whole),
        ("containsIP" | "containsCIDR", [cidr, other]) => {
            let parsing = if matches!(other, String(_)) { tenth(size(other)) } else { 0 };
            let masking = if function == "containsCIDR" { tenth(size(cidr)) + 1 } else { 0 };
            tenth(2 * size(cidr)) + parsing + masking
        }
        ("sets.contains" | "sets.intersects", [left, right]) => 1 + size(left) * size(right),
        ("sets.equivalent", [left, right]) => 1 + 2 * size(left) * size(right),
        ("lists.range", [Int(length)]) => of_new_list(count(*length)),
        ("reverse", [list @ List(_)]) | ("flatten", [list]) => of_new_list(size(list)),
        ("flatten", [list, Int(depth)]) => of_new_list(size(list).saturating_mul(count(*depth))),
        ("slice", [list, Int(start), Int(end)]) => {
            of_new_list(count(*end).min(size(list)).saturating_sub(count(*start)))
        }
        ("distinct" | "sort" | "@sortByAssociatedKeys", [.., List(list)]) => {
            let pairs = (list.items.len() as u64).pow(2);
            let is_text = matches!(list.items.first(), Some(String(_) | Bytes(_)));
            of_new_list(2 * pairs + if is_text { pairs / 10 } else { 0 })
        }
        ("check", _) => CHECK_COST,
        ("fieldSelector" | "labelSelector", [_, text]) => {
            LIST_COST + tenth(size(text)) + size(text).div_ceil(2) * 50
        }
        _ => 1,
    }
}

/// Returns the work of a call, including that of [`cost_of_call`]. It takes constant time, except for `replace`.
pub(crate) fn work_of_call(function: &str, arguments: &[Value]) -> u64 {
    use Value::{Int, List, Map, String};
    let weight = |value: &Value| value.extent().weight;
    let all = arguments.iter().map(weight).fold(0, u64::saturating_add);
    let pairwise = |left: &Value, right: &Value| {
        size(left).saturating_mul(weight(right)).min(size(right).saturating_mul(weight(left)))
    };
    match (function, arguments) {
        ("size" | "first" | "last", [List(_) | Map(_)])
        | ("type" | "dyn" | "hasValue" | "value" | "optional.of" | "optional.ofNonZeroValue", _) => 1,
        (operators::EQUALS | operators::NOT_EQUALS, [left @ (List(_) | Map(_)), right]) => weight(left)
            .min(weight(right))
            .saturating_add(if let String(_) = right { weight(right) } else { 0 }),
        (operators::IN, [key, Map(_)]) => weight(key),
        (operators::ADD, [List(left), List(right)]) if matches!(left.identity, Identity::Position) => {
            (left.items.len() + right.items.len()) as u64 * ALLOCATION_WORK
        }
        ("sets.contains" | "sets.intersects" | "sets.equivalent", [left, right]) => pairwise(left, right),
        ("distinct", [list]) => pairwise(list, list) / 2,
        ("lists.range", [Int(length)]) => u64::try_from(*length).unwrap_or(0).saturating_mul(ALLOCATION_WORK),
        ("replace", [String(text), String(old), String(new), limit @ ..]) => {
            let limit = if let [Int(limit)] = limit { usize::try_from(*limit).ok() } else { None };
            let places = text.matches(&**old).take(limit.unwrap_or(usize::MAX)).count();
            all.saturating_add((places as u64).saturating_mul(1 + new.len() as u64))
        }
        (operators::ADD | "flatten" | "format" | "sort" | "@sortByAssociatedKeys" | "getQuery", _) => {
            all.saturating_mul(ALLOCATION_WORK)
        }
        ("split" | "findAll", _) => all.saturating_mul(16 * ALLOCATION_WORK),
        _ => all,
    }
}

/// Returns the number of characters, bytes or elements.
fn size(value: &Value) -> u64 {
    let size = match value {
        Value::String(text) => text.chars().count(),
        Value::Bytes(bytes) => bytes.len(),
        Value::List(list) => list.items.len(),
        Value::Map(map) => map.entries.len(),
        Value::Optional(Some(value)) => return size(value),
        Value::Ip(address) if address.is_ipv4() => 4,
        Value::Ip(_) => 16,
        Value::Cidr(cidr) => usize::from(cidr.prefix_len()).div_ceil(8),
        _ => 1,
    };
    size as u64
}

fn traversal(value: &Value) -> u64 {
    match value {
        Value::String(text) => text.len() as u64 / 10,
        Value::Bytes(bytes) => bytes.len() as u64 / 10,
        Value::List(list) => list.items.iter().map(traversal).sum(),
        Value::Map(map) => map.entries.iter().map(|(key, value)| traversal(&key.0) + traversal(value)).sum(),
        _ => 1,
    }
}
