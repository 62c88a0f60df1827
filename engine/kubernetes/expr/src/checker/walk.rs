//! Gives each node of a syntax tree its type, and each call its overloads. Counterpart: cel-go's `checker/checker.go`.

use std::collections::{BTreeMap, BTreeSet};

use cel::IdedExpr;
use cel::common::ast::{
    CallExpr, ComprehensionExpr, EntryExpr, Expr, ListExpr, LiteralValue, MapExpr, StructExpr, operators,
};

use super::declarations::{self, Dialect, Overload, TYPE_PARAMETERS};
use super::inference::{Inference, most_general};
use super::issues::Issue;
use super::literals;
use super::schema::RESERVED;
use super::types::{CelType, listed};

/// What is known about the nodes of a tree, by their ids.
#[derive(Debug, Default)]
pub(super) struct Annotations {
    types: BTreeMap<u64, CelType>,
    /// The overloads that a call may use. There are several if an argument has the type `dyn`.
    pub overloads: BTreeMap<u64, Vec<&'static Overload>>,
    /// Selections that are one name, such as `net.IP`.
    pub qualified_names: BTreeSet<u64>,
    /// The declared variables that the tree refers to.
    pub variables: BTreeSet<String>,
}

impl Annotations {
    pub fn type_of(&self, node: &IdedExpr) -> CelType {
        self.types.get(&node.id).cloned().unwrap_or(CelType::Dyn)
    }
}

/// The elements, keys or values of a literal: the id and the type of each.
type Members = Vec<(u64, CelType)>;

struct Walk {
    dialect: Dialect,
    /// The declared variables, then those of the loops around the current node.
    scope: Vec<(String, CelType)>,
    declared_count: usize,
    inference: Inference,
    annotations: Annotations,
    issues: Vec<Issue>,
    /// Mistakes in literals. They are reported only if all types are right.
    literal_issues: Vec<Issue>,
    /// The members of each must have one type, which is known only at the end.
    literals: Vec<Members>,
}

pub(super) fn annotate(
    tree: &IdedExpr,
    dialect: Dialect,
    variables: Vec<(String, CelType)>,
) -> Result<Annotations, Vec<Issue>> {
    let mut walk = Walk {
        dialect,
        declared_count: variables.len(),
        scope: variables,
        inference: Inference::default(),
        annotations: Annotations::default(),
        issues: Vec::new(),
        literal_issues: Vec::new(),
        literals: Vec::new(),
    };
    walk.node(tree);
    if walk.issues.is_empty() {
        walk.check_literals();
    }
    for of in walk.annotations.types.values_mut() {
        *of = walk.inference.finish(of);
    }
    if walk.issues.is_empty() { Ok(walk.annotations) } else { Err(walk.issues) }
}

/// Returns `a.b.c` for selections from an identifier.
fn qualified_name(node: &IdedExpr) -> Option<String> {
    match &node.expr {
        Expr::Ident(name) => Some(name.clone()),
        Expr::Select(select) if !select.test => Some(qualified_name(&select.operand)? + "." + &select.field),
        _ => None,
    }
}

/// Renumbers the type parameters of an overload, so that they start at `first`.
fn instantiate(of: &CelType, first: usize) -> CelType {
    match of {
        CelType::Variable(index) => CelType::Variable(first + index),
        _ => of.with_parameters(&mut |parameter| instantiate(parameter, first)),
    }
}

fn of_literal(literal: &LiteralValue) -> CelType {
    CelType::Simple(match literal {
        LiteralValue::Boolean(_) => "bool",
        LiteralValue::Bytes(_) => "bytes",
        LiteralValue::Double(_) => "double",
        LiteralValue::Int(_) => "int",
        LiteralValue::Null => "null",
        LiteralValue::String(_) => "string",
        LiteralValue::UInt(_) => "uint",
    })
}

impl Walk {
    fn fail(&mut self, id: u64, message: String) -> CelType {
        self.issues.push(Issue { id, message });
        CelType::Error
    }

    fn undeclared(&mut self, id: u64, name: &str) -> CelType {
        self.fail(id, format!("undeclared reference to '{name}' (in container '')"))
    }

    fn mismatch(&mut self, id: u64, expected: &CelType, found: &CelType) -> CelType {
        self.fail(id, format!("expected type '{expected}' but found '{found}'"))
    }

    fn node(&mut self, node: &IdedExpr) -> CelType {
        let of = match &node.expr {
            Expr::Unspecified => CelType::Error,
            Expr::Literal(literal) => of_literal(literal),
            Expr::Ident(name) => self.lookup(name).unwrap_or_else(|| self.undeclared(node.id, name)),
            Expr::Select(select) => match qualified_name(node).and_then(|name| self.lookup(&name)) {
                Some(of) => {
                    self.annotations.qualified_names.insert(node.id);
                    of
                }
                None => {
                    let field = self.select(node.id, &select.operand, &select.field, false);
                    if select.test { CelType::BOOL } else { field }
                }
            },
            Expr::Call(call) => self.call(node, call),
            Expr::List(list) => self.list(list),
            Expr::Map(map) => self.map(map),
            Expr::Struct(made) => self.initializer(node.id, made),
            Expr::Comprehension(looped) => self.comprehension(looped),
        };
        let of = self.inference.resolve(&of);
        self.annotations.types.insert(node.id, of.clone());
        of
    }

    /// Visits a node that must have a certain type.
    fn expect(&mut self, node: &IdedExpr, expected: &CelType) -> bool {
        let found = self.node(node);
        let fits = self.inference.fit(expected, &found);
        if !fits {
            self.mismatch(node.id, expected, &found);
        }
        fits
    }

    fn lookup(&mut self, name: &str) -> Option<CelType> {
        let Some(index) = self.scope.iter().rposition(|(own, _)| own == name) else {
            return declarations::type_value(name);
        };
        if index < self.declared_count {
            self.annotations.variables.insert(name.to_owned());
        }
        Some(self.scope[index].1.clone())
    }

    fn select(&mut self, id: u64, operand: &IdedExpr, name: &str, is_optional: bool) -> CelType {
        let operand = self.node(operand);
        let field = self.field(id, operand.held().unwrap_or(&operand), name);
        if is_optional || operand.held().is_some() { CelType::optional(field) } else { field }
    }

    fn field(&mut self, id: u64, of: &CelType, name: &str) -> CelType {
        match of {
            CelType::Generic("map", parameters) => parameters[1].clone(),
            CelType::Object(object) => {
                let Some(fields) = &object.fields else { return CelType::Dyn };
                // After a dot, a reserved word needs no escaping.
                let escaped = || fields.get(&format!("__{name}__")).filter(|_| RESERVED.contains(&name));
                match fields.get(name).or_else(escaped) {
                    Some(field) => field.of.clone(),
                    None => self.fail(id, format!("undefined field '{name}'")),
                }
            }
            _ => {
                if !matches!(of, CelType::Dyn | CelType::Error | CelType::Variable(_)) {
                    self.fail(id, format!("type '{of}' does not support field selection"));
                }
                self.inference.fit(&CelType::Dyn, of);
                CelType::Dyn
            }
        }
    }

    fn call(&mut self, node: &IdedExpr, call: &CallExpr) -> CelType {
        let name = call.func_name.as_str();
        match (name, call.args.as_slice()) {
            (operators::OPT_SELECT, [operand, field]) => {
                return self.select(node.id, operand, literals::text(field).unwrap_or_default(), true);
            }
            (operators::LOGICAL_AND | operators::LOGICAL_OR, [left, right]) => {
                let fits = [self.expect(left, &CelType::BOOL), self.expect(right, &CelType::BOOL)];
                return if fits == [true; 2] { CelType::BOOL } else { CelType::Error };
            }
            _ => {}
        }
        // The target of `sets.contains(a, b)` is a part of the function's name.
        let prefix = call.target.as_deref().and_then(qualified_name);
        let qualified =
            prefix.and_then(|prefix| declarations::function(&format!("{prefix}.{name}"), self.dialect));
        let target = call.target.as_deref().filter(|_| qualified.is_none());
        let literals_before = self.literals.len();
        let mut arguments = Vec::new();
        for argument in target.into_iter().chain(&call.args) {
            arguments.push(self.node(argument));
        }
        if name == "format" {
            // The values of a format may have different types.
            self.literals.truncate(literals_before);
        }
        let Some(overloads) = qualified.or_else(|| declarations::function(name, self.dialect)) else {
            return self.undeclared(node.id, name);
        };
        self.literal_issues.extend(literals::check_call(node, call));
        self.resolve_overloads(node.id, overloads, &arguments, target.is_some())
    }

    fn resolve_overloads(
        &mut self,
        id: u64,
        overloads: &'static [Overload],
        arguments: &[CelType],
        is_method: bool,
    ) -> CelType {
        let mut result = None;
        for overload in overloads.iter().filter(|overload| overload.is_method == is_method) {
            let first = self.inference.add_variables(TYPE_PARAMETERS);
            let parameters: Vec<CelType> =
                overload.parameters.iter().map(|of| instantiate(of, first)).collect();
            if self.inference.fit_all(arguments, &parameters) {
                self.annotations.overloads.entry(id).or_default().push(overload);
                let own = self.inference.resolve(&instantiate(&overload.result, first));
                result = Some(if result.is_none_or(|other| other == own) { own } else { CelType::Dyn });
            }
        }
        result.unwrap_or_else(|| {
            let types: Vec<CelType> = arguments.iter().map(|of| self.inference.finish(of)).collect();
            let signature = match types.split_first().filter(|_| is_method) {
                Some((target, others)) => format!("{target}.({})", listed(others)),
                None => format!("({})", listed(&types)),
            };
            let name = overloads[0].name;
            self.fail(id, format!("found no matching overload for '{name}' applied to '{signature}'"))
        })
    }

    /// Visits a member of a literal. One that is marked with `?` must be an optional, and stands for its content.
    fn member(&mut self, node: &IdedExpr, is_optional: bool) -> (u64, CelType) {
        let of = self.node(node);
        match of.held() {
            Some(held) if is_optional => return (node.id, held.clone()),
            None if is_optional && of != CelType::Dyn => {
                self.mismatch(node.id, &CelType::optional(of.clone()), &of);
            }
            _ => {}
        }
        (node.id, of)
    }

    /// Returns the type that all members fit.
    fn join(&mut self, members: Members) -> CelType {
        let mut joined: Option<CelType> = None;
        for (_, of) in &members {
            joined = Some(match &joined {
                None => of.clone(),
                Some(before) if self.inference.fit(before, of) => most_general(before, of).clone(),
                Some(_) => CelType::Dyn,
            });
        }
        self.literals.push(members);
        joined.unwrap_or_else(|| self.inference.variable())
    }

    fn list(&mut self, list: &ListExpr) -> CelType {
        let mut elements = Vec::new();
        for (index, element) in list.elements.iter().enumerate() {
            elements.push(self.member(element, list.optional_indices.binary_search(&index).is_ok()));
        }
        CelType::list(self.join(elements))
    }

    fn map(&mut self, map: &MapExpr) -> CelType {
        let (mut keys, mut values) = (Vec::new(), Vec::new());
        for entry in &map.entries {
            let EntryExpr::MapEntry(entry) = &entry.expr else { continue };
            keys.push(self.member(&entry.key, false));
            values.push(self.member(&entry.value, entry.optional));
        }
        CelType::map(self.join(keys), self.join(values))
    }

    fn initializer(&mut self, id: u64, made: &StructExpr) -> CelType {
        let Some(of) = declarations::initializer(&made.type_name, self.dialect) else {
            return self.undeclared(id, &made.type_name);
        };
        for entry in &made.entries {
            let EntryExpr::StructField(field) = &entry.expr else { continue };
            let (name, (_, found)) = (&field.field, self.member(&field.value, field.optional));
            let expected = self.field(entry.id, &of, name);
            if !self.inference.fit(&expected, &found) {
                let message =
                    format!("expected type of field '{name}' is '{expected}' but provided type is '{found}'");
                self.fail(entry.id, message);
            }
        }
        of
    }

    fn comprehension(&mut self, looped: &ComprehensionExpr) -> CelType {
        let range = self.node(&looped.iter_range);
        let accumulator = self.node(&looped.accu_init);
        let (first, second) = match &range {
            CelType::Generic("list", of) if looped.iter_var2.is_some() => (CelType::INT, of[0].clone()),
            CelType::Generic("list", of) => (of[0].clone(), CelType::Dyn),
            CelType::Generic("map", of) => (of[0].clone(), of[1].clone()),
            CelType::Dyn | CelType::Error | CelType::Variable(_) => {
                self.inference.fit(&CelType::Dyn, &range);
                (CelType::Dyn, CelType::Dyn)
            }
            _ => {
                let message = format!(
                    "expression of type '{range}' cannot be range of a comprehension (must be list, map, or dynamic)"
                );
                (self.fail(looped.iter_range.id, message), CelType::Error)
            }
        };
        let outside = self.scope.len();
        self.scope.push((looped.accu_var.clone(), accumulator.clone()));
        self.scope.push((looped.iter_var.clone(), first));
        self.scope.extend(looped.iter_var2.clone().map(|name| (name, second)));
        self.expect(&looped.loop_cond, &CelType::BOOL);
        self.expect(&looped.loop_step, &accumulator);
        self.scope.truncate(outside + 1);
        let result = self.node(&looped.result);
        self.scope.truncate(outside);
        result
    }

    fn check_literals(&mut self) {
        self.issues.append(&mut self.literal_issues);
        for members in std::mem::take(&mut self.literals) {
            let mut types = members.iter().map(|(id, of)| (*id, self.inference.finish(of)));
            let Some((_, expected)) = types.next() else { continue };
            if let Some((id, found)) = types.find(|(_, of)| *of != expected) {
                self.mismatch(id, &expected, &found);
            }
        }
    }
}
