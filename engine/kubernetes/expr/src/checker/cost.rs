//! Estimates the highest cost of a checked expression from the sizes in a schema. Counterparts: cel-go's
//! `checker/cost.go`, `sizeEstimator` in `apiextensions-apiserver/pkg/apiserver/schema/cel`.
//!
//! Definitions are written to pass upstream's estimate, so this one shares its gaps: the key of a map has the size 0, a
//! string that `string(1)` returns has no limit, and see [`Place::Nowhere`].

use cel::IdedExpr;
use cel::common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, SelectExpr, operators};

use super::call_cost::{self, Argument, NEW_OBJECT, UNLIMITED};
use super::types::{CelType, Shape};
use super::walk::Annotations;
use crate::budget::{LIST_COST, MAP_COST};

/// Where a value is in the schema.
#[derive(Clone, Copy, Default)]
enum Place<'a> {
    /// The value was computed. Upstream takes its first field or element for the name of a variable, and so gives that
    /// the sizes of the variables.
    #[default]
    Nowhere,
    /// Below a variable, but the schema does not describe it.
    Unknown,
    MapKey,
    At(&'a Shape),
}

impl Place<'_> {
    fn size(self) -> Option<u64> {
        match self {
            Place::At(shape) => Some(shape.size_max),
            Place::MapKey => Some(0),
            Place::Nowhere | Place::Unknown => None,
        }
    }
}

/// The sizes inside a list or a map that the expression builds.
#[derive(Clone, Copy)]
struct Entries {
    key: u64,
    value: u64,
}

fn union(left: Option<Entries>, right: Option<Entries>) -> Option<Entries> {
    let (left, right) = (left?, right?);
    Some(Entries { key: left.key.max(right.key), value: left.value.max(right.value) })
}

/// The cost of a node, and what is known about its value.
#[derive(Clone, Copy, Default)]
struct Estimate<'a> {
    cost: u64,
    size: Option<u64>,
    entries: Option<Entries>,
    place: Place<'a>,
}

impl<'a> Estimate<'a> {
    fn costing(cost: u64) -> Estimate<'a> {
        Estimate { cost, ..Estimate::default() }
    }

    fn size(&self) -> u64 {
        self.size.unwrap_or(UNLIMITED)
    }
}

fn total(base: u64, parts: &[Estimate<'_>]) -> u64 {
    parts.iter().fold(base, |sum, part| sum.saturating_add(part.cost))
}

fn largest(parts: &[Estimate<'_>]) -> u64 {
    parts.iter().map(Estimate::size).max().unwrap_or(0)
}

struct Estimator<'a> {
    annotations: &'a Annotations,
    root: &'a Shape,
    /// The variables of the loops around the current node.
    scope: Vec<(&'a str, Estimate<'a>)>,
}

pub(super) fn estimate(tree: &IdedExpr, annotations: &Annotations, root: &Shape) -> u64 {
    Estimator { annotations, root, scope: Vec::new() }.node(tree).cost
}

impl<'a> Estimator<'a> {
    fn node(&mut self, node: &'a IdedExpr) -> Estimate<'a> {
        let is_scalar = self.annotations.type_of(node).is_scalar();
        let declared = Estimate { place: Place::At(self.root), ..Estimate::costing(1) };
        let mut found = match &node.expr {
            Expr::Unspecified => Estimate::default(),
            Expr::Literal(literal) => {
                Estimate { size: Some(size_of_literal(literal)), ..Estimate::default() }
            }
            Expr::Ident(name) => match self.scope.iter().rev().find(|(own, _)| own == name) {
                Some((_, local)) => {
                    let size = local.place.size().or(local.size.filter(|_| !is_scalar));
                    Estimate { cost: 1, size, ..*local }
                }
                None => declared,
            },
            Expr::Select(_) if self.annotations.qualified_names.contains(&node.id) => declared,
            Expr::Select(select) => self.select(select),
            Expr::Call(call) => self.call(node.id, call),
            Expr::Comprehension(looped) => self.comprehension(looped),
            Expr::List(list) => {
                let elements = self.nodes(&mut list.elements.iter());
                let entries = Some(Entries { key: 1, value: largest(&elements) });
                let size = Some(elements.len() as u64);
                Estimate { size, entries, ..Estimate::costing(total(LIST_COST, &elements)) }
            }
            Expr::Map(map) => self.entries(MAP_COST, &mut map.entries.iter().map(|entry| &entry.expr)),
            Expr::Struct(made) => self.entries(NEW_OBJECT, &mut made.entries.iter().map(|entry| &entry.expr)),
        };
        found.size = found.size.or(found.place.size()).or(is_scalar.then_some(1));
        found
    }

    fn nodes(&mut self, nodes: &mut dyn Iterator<Item = &'a IdedExpr>) -> Vec<Estimate<'a>> {
        nodes.map(|node| self.node(node)).collect()
    }

    fn entries(&mut self, base: u64, entries: &mut dyn Iterator<Item = &'a EntryExpr>) -> Estimate<'a> {
        let (mut keys, mut values) = (Vec::new(), Vec::new());
        for entry in entries {
            match entry {
                EntryExpr::StructField(field) => values.push(self.node(&field.value)),
                EntryExpr::MapEntry(entry) => {
                    keys.push(self.node(&entry.key));
                    values.push(self.node(&entry.value));
                }
            }
        }
        let (size, entries) = (values.len() as u64, Entries { key: largest(&keys), value: largest(&values) });
        let cost = total(total(base, &keys), &values);
        Estimate { size: Some(size), entries: Some(entries), ..Estimate::costing(cost) }
    }

    fn below(&self, place: Place<'a>, step: &dyn Fn(&'a Shape) -> Option<Place<'a>>) -> Place<'a> {
        match place {
            Place::Nowhere => Place::At(self.root),
            Place::At(shape) => step(shape).unwrap_or(Place::Unknown),
            Place::Unknown | Place::MapKey => Place::Unknown,
        }
    }

    /// An element of a list, or a value of a map.
    fn element(&self, of: &Estimate<'a>) -> Estimate<'a> {
        let place = self.below(of.place, &|shape| shape.element.as_deref().map(Place::At));
        Estimate { place, size: of.entries.map(|entries| entries.value), ..Estimate::default() }
    }

    /// An index of a list, or a key of a map.
    fn key(&self, of: &Estimate<'a>) -> Estimate<'a> {
        let place = self.below(of.place, &|shape| (shape.of.name() == "map").then_some(Place::MapKey));
        Estimate { place, size: of.entries.map(|entries| entries.key), ..Estimate::default() }
    }

    fn select(&mut self, select: &'a SelectExpr) -> Estimate<'a> {
        let operand = self.node(&select.operand);
        if select.test {
            return Estimate::costing(operand.cost);
        }
        let of = self.annotations.type_of(&select.operand);
        let own = u64::from(matches!(of, CelType::Object(_) | CelType::Generic("map", _)));
        let place = self.below(operand.place, &|shape| shape.field(&select.field).map(Place::At));
        Estimate { place, ..Estimate::costing(operand.cost.saturating_add(own)) }
    }

    fn call(&mut self, id: u64, call: &'a CallExpr) -> Estimate<'a> {
        let overloads = self.annotations.overloads.get(&id).map_or(&[][..], Vec::as_slice);
        let target = call.target.as_deref().filter(|_| overloads.iter().any(|overload| overload.is_method));
        let nodes: Vec<&IdedExpr> = target.into_iter().chain(&call.args).collect();
        let parts = self.nodes(&mut nodes.iter().copied());
        let mut found = match (call.func_name.as_str(), parts.as_slice()) {
            (operators::LOGICAL_AND | operators::LOGICAL_OR, _) => {
                return Estimate::costing(total(0, &parts));
            }
            (operators::OPT_SELECT, _) => return Estimate::costing(total(1, &parts)),
            ("dyn", [value]) => return Estimate { cost: total(1, &parts), place: Place::Nowhere, ..*value },
            (operators::CONDITIONAL, [condition, yes, no]) => {
                let cost = condition.cost.saturating_add(yes.cost.max(no.cost));
                let (size, entries) = (Some(largest(&parts[1..])), union(yes.entries, no.entries));
                return Estimate { size, entries, ..Estimate::costing(cost) };
            }
            (operators::INDEX, [of, _]) if self.annotations.type_of(nodes[0]).held().is_none() => {
                self.element(of)
            }
            (operators::ADD, [left, right]) => {
                Estimate { entries: union(left.entries, right.entries), ..Estimate::default() }
            }
            _ => Estimate::default(),
        };
        let mut arguments = Vec::new();
        for (node, part) in nodes.iter().zip(&parts) {
            let element = if let Place::At(shape) = part.place { shape.element.as_deref() } else { None };
            let element_size = element.map_or(UNLIMITED, |element| element.size_max);
            let of = self.annotations.type_of(node);
            arguments.push(Argument { expr: &node.expr, of, size: part.size(), element_size });
        }
        for overload in overloads {
            let (cost, size) = call_cost::of_call(overload, &arguments);
            (found.cost, found.size) = (found.cost.max(cost), found.size.max(size));
        }
        Estimate { cost: total(found.cost, &parts), ..found }
    }

    fn comprehension(&mut self, looped: &'a ComprehensionExpr) -> Estimate<'a> {
        let (range, start) = (self.node(&looped.iter_range), self.node(&looped.accu_init));
        let outside = self.scope.len();
        self.scope.push((&looped.accu_var, start));
        let result = self.node(&looped.result);
        let (key, element) = (self.key(&range), self.element(&range));
        let is_list = self.annotations.type_of(&looped.iter_range).name() == "list";
        match &looped.iter_var2 {
            Some(second) => self.scope.extend([(looped.iter_var.as_str(), key), (second.as_str(), element)]),
            None => self.scope.push((&looped.iter_var, if is_list { element } else { key })),
        }
        let (condition, step) = (self.node(&looped.loop_cond), self.node(&looped.loop_step));
        self.scope.truncate(outside);
        let cost = total(range.size().saturating_mul(total(0, &[condition, step])), &[range, start, result]);
        // Macros that only give a name to a value are loops that never run.
        let is_binding = looped.accu_var != "@result";
        let (size, entries) = match looped.accu_init.expr {
            _ if is_binding => (result.size, result.entries),
            Expr::List(_) | Expr::Map(_) => (Some(range.size()), step.entries),
            _ => (start.size, None),
        };
        Estimate { size, entries, ..Estimate::costing(cost) }
    }
}

fn size_of_literal(literal: &LiteralValue) -> u64 {
    match literal {
        LiteralValue::String(text) => text.inner().chars().count() as u64,
        LiteralValue::Bytes(bytes) => bytes.inner().len() as u64,
        _ => 1,
    }
}
