//! Finds the variables that an expression needs, and the fields of them that it reads.

use std::collections::BTreeSet;

use cel::common::ast::{EntryExpr, Expr, IdedExpr, LiteralValue, operators};

use crate::library;

/// Returns the names that no loop binds, without the prefixes of functions such as `sets.contains`. Each has the field
/// that is selected, as in `a.b` and `a['b']`, or `None` for any other use.
pub(crate) fn of(node: &IdedExpr) -> BTreeSet<(&str, Option<&str>)> {
    if let Some((Expr::Ident(name), field)) = selection(&node.expr) {
        return BTreeSet::from([(name.as_str(), Some(field))]);
    }
    let parts: Vec<&IdedExpr> = match &node.expr {
        Expr::Ident(name) => return BTreeSet::from([(name.as_str(), None)]),
        Expr::Literal(_) | Expr::Unspecified => Vec::new(),
        Expr::Select(select) => vec![&select.operand],
        Expr::List(list) => list.elements.iter().collect(),
        Expr::Call(call) => {
            let receiver = call.target.as_deref().filter(|_| library::qualified(call).is_none());
            receiver.into_iter().chain(&call.args).collect()
        }
        Expr::Map(map) => map.entries.iter().flat_map(|entry| parts_of(&entry.expr)).collect(),
        Expr::Struct(made) => made.entries.iter().flat_map(|entry| parts_of(&entry.expr)).collect(),
        Expr::Comprehension(looped) => {
            let inside = [&looped.loop_cond, &looped.loop_step, &looped.result].into_iter().flat_map(of);
            let bound = [Some(&*looped.accu_var), Some(&*looped.iter_var), looped.iter_var2.as_deref()];
            let inside = inside.filter(|(name, _)| !bound.contains(&Some(*name)));
            return inside.chain(of(&looped.iter_range)).chain(of(&looped.accu_init)).collect();
        }
    };
    parts.into_iter().flat_map(of).collect()
}

fn selection(expr: &Expr) -> Option<(&Expr, &str)> {
    match expr {
        Expr::Select(select) => Some((&select.operand.expr, &select.field)),
        Expr::Call(call) if call.func_name == operators::INDEX => match &call.args.get(1)?.expr {
            Expr::Literal(LiteralValue::String(field)) => Some((&call.args[0].expr, field.inner())),
            _ => None,
        },
        _ => None,
    }
}

fn parts_of(entry: &EntryExpr) -> Vec<&IdedExpr> {
    match entry {
        EntryExpr::StructField(field) => vec![&field.value],
        EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
    }
}
