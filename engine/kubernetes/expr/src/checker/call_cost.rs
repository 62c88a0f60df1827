//! The cost of one call, and the size of its result. They agree with upstream's, which decide whether a definition is
//! accepted. Counterparts: cel-go's `checker/cost.go` and `ext`, `k8s.io/apiserver/pkg/cel/library/cost.go`.

use cel::common::ast::{Expr, LiteralValue, operators};

use super::declarations::Overload;
use super::types::CelType;
use crate::budget::{CHECK_COST, LIST_COST};

/// The size of a value that nothing limits.
pub(super) const UNLIMITED: u64 = u64::MAX;
pub(super) const NEW_OBJECT: u64 = 40;

const PER_BYTE: f64 = 0.1;
const PER_PATTERN_BYTE: f64 = 0.25;
const ADDRESS_BYTES: u64 = 16;
/// The longest name of a format, and the longest pattern of one.
const FORMAT_NAME_BYTES: u64 = 64;
const FORMAT_PATTERN_BYTES: f64 = 128.0;

/// An argument of a call. The target of a method is the first one.
pub(super) struct Argument<'a> {
    pub expr: &'a Expr,
    pub of: CelType,
    /// Maximum length of a string, a list or a map.
    pub size: u64,
    /// The same for its elements.
    pub element_size: u64,
}

impl Argument<'_> {
    /// The value of an integer constant.
    fn constant(&self) -> Option<u64> {
        let Expr::Literal(LiteralValue::Int(value)) = self.expr else { return None };
        Some((*value.inner()).max(0).unsigned_abs())
    }
}

/// The cost of a call without its arguments, and the maximum size of its result if that is known.
type Price = (u64, Option<u64>);

fn scaled(size: u64, factor: f64) -> u64 {
    (size as f64 * factor).ceil() as u64
}

fn scan(size: u64) -> u64 {
    scaled(size, PER_BYTE)
}

pub(super) fn of_call(overload: &Overload, arguments: &[Argument<'_>]) -> Price {
    let price = of_operator(overload, arguments)
        .or_else(|| of_text_function(overload, arguments))
        .or_else(|| of_list_function(overload, arguments));
    price.unwrap_or_else(|| (of_kubernetes_function(overload, arguments), None))
}

fn of_operator(overload: &Overload, arguments: &[Argument<'_>]) -> Option<Price> {
    let ([left, right], [first, second]) = (arguments, overload.parameters.as_slice()) else { return None };
    let (shorter, both) = (left.size.min(right.size), left.size.saturating_add(right.size));
    Some(match overload.name {
        operators::EQUALS if left.of == right.of => match left.of.name() {
            "kubernetes.NamedFormat" => (scan(FORMAT_NAME_BYTES), None),
            "kubernetes.URL" if right.size != UNLIMITED => (scan(right.size), None),
            _ if matches!(left.of, CelType::Simple(name) if name.contains('.')) => (1, None),
            _ => (scan(shorter), None),
        },
        operators::EQUALS | operators::NOT_EQUALS => (scan(shorter), None),
        operators::LESS | operators::LESS_EQUALS | operators::GREATER | operators::GREATER_EQUALS
            if first.is_text() =>
        {
            (scan(shorter), None)
        }
        operators::ADD if first.is_text() => (scan(both), Some(both)),
        operators::ADD if first.name() == "list" => (1, Some(both)),
        operators::IN if second.name() == "list" => (right.size, None),
        _ => return None,
    })
}

fn of_text_function(overload: &Overload, arguments: &[Argument<'_>]) -> Option<Price> {
    let (size, others) = arguments.split_first().map(|(text, others)| (text.size, others))?;
    let matching = |pattern: &Argument<'_>| {
        scan(size.saturating_add(1)).saturating_mul(scaled(pattern.size, PER_PATTERN_BYTE))
    };
    let two_scans = scaled(size, 2.0 * PER_BYTE);
    Some(match (overload.name, others) {
        ("bytes", _) if overload.parameters[0] == CelType::STRING => {
            (scan(size), Some(size.saturating_mul(4)))
        }
        ("string", _) if overload.parameters[0].name() == "bytes" => (scan(size), Some(size)),
        ("strings.quote", _) => (scan(size), Some(size.saturating_add(1).saturating_mul(2))),
        ("startsWith" | "endsWith", [part]) => (scan(part.size), None),
        ("contains", [part]) => (scan(size).saturating_mul(scan(part.size)), None),
        ("matches", [pattern]) if overload.is_method => (matching(pattern), None),
        ("find" | "findAll", [pattern, ..]) => (matching(pattern), Some(size)),
        ("lowerAscii" | "upperAscii" | "substring" | "trim" | "url" | "jsonpatch.escapeKey", _) => {
            (scan(size), Some(size))
        }
        ("format" | "cidr" | "isIP" | "isCIDR" | "quantity" | "isQuantity" | "semver" | "isSemver", _) => {
            (scan(size), None)
        }
        ("ip", _) if !overload.is_method => (scan(size), None),
        ("ip.isCanonical", _) => (two_scans, None),
        ("replace", [old, new, ..]) => (two_scans, Some(size_after_replacing(size, old, new.size))),
        ("split", [_, limit]) => (two_scans, limit.constant().or(Some(size))),
        ("split", _) => (two_scans, Some(size)),
        _ => return None,
    })
}

fn size_after_replacing(size: u64, old: &Argument<'_>, new_size: u64) -> u64 {
    // Unless it is a constant, the old text may be empty, and then it is found around every character.
    match if matches!(old.expr, Expr::Literal(_)) { old.size } else { 0 } {
        0 => size.saturating_add(1).saturating_mul(new_size).saturating_add(size),
        old_size if new_size <= old_size => size,
        old_size => size.div_ceil(old_size).saturating_mul(new_size),
    }
}

fn of_list_function(overload: &Overload, arguments: &[Argument<'_>]) -> Option<Price> {
    let (list, others) = arguments.split_first()?;
    let element = list.of.parameters().first();
    let new_list = |size: u64, factor: f64| (scaled(size, factor).saturating_add(1 + LIST_COST), Some(size));
    // Upstream takes the number of comparisons for the size of the result, too.
    let sorting = |keys: &Argument<'_>| {
        let compares_text = overload.parameters.last().is_some_and(|of| of.parameters()[0].is_text());
        new_list(keys.size.saturating_mul(keys.size), if compares_text { 2.0 + PER_BYTE } else { 2.0 })
    };
    Some(match (overload.name, others) {
        ("isSorted" | "sum" | "max" | "min" | "indexOf" | "lastIndexOf", _) => match element {
            Some(of) if of.is_text() => (list.size.saturating_mul(1 + scan(list.element_size)), None),
            Some(_) => (list.size, None),
            None => (scan(list.size), None),
        },
        ("join", _) => {
            let separators =
                others.first().map_or(0, |by| by.size).saturating_mul(list.size.saturating_sub(1));
            let texts = element.map_or(0, |_| list.size.saturating_mul(list.element_size));
            let size = texts.saturating_add(separators);
            (scan(size), Some(size))
        }
        ("sets.contains" | "sets.intersects" | "sets.equivalent", [other]) => {
            let directions = if overload.name == "sets.equivalent" { 2 } else { 1 };
            (list.size.saturating_mul(other.size).saturating_mul(directions).saturating_add(1), None)
        }
        ("slice", [start, end]) => {
            new_list(end.constant().unwrap_or(list.size).saturating_sub(start.constant().unwrap_or(0)), 1.0)
        }
        ("lists.range", _) => new_list(list.constant().unwrap_or(UNLIMITED), 1.0),
        ("reverse" | "flatten", []) => new_list(list.size, 1.0),
        ("flatten", [depth]) => new_list(list.size, depth.constant().unwrap_or(UNLIMITED) as f64),
        ("distinct" | "sort", _) => sorting(list),
        ("@sortByAssociatedKeys", [keys]) => sorting(keys),
        _ => return None,
    })
}

fn of_kubernetes_function(overload: &Overload, arguments: &[Argument<'_>]) -> u64 {
    let [_, argument] = arguments else { return 1 };
    let parsing = if overload.parameters[1].is_text() { scan(argument.size) } else { 0 };
    match overload.name {
        "check" => CHECK_COST,
        "fieldSelector" | "labelSelector" => {
            let requirements = scaled(argument.size, 0.5).saturating_mul(LIST_COST + NEW_OBJECT);
            requirements.saturating_add(LIST_COST + parsing)
        }
        "containsIP" => scan(2 * ADDRESS_BYTES) + parsing,
        "containsCIDR" => scan(2 * ADDRESS_BYTES) + scan(ADDRESS_BYTES) + 1 + parsing,
        "validate" => scaled(parsing, FORMAT_PATTERN_BYTES * PER_PATTERN_BYTE),
        _ => 1,
    }
}
