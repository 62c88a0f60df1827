//! Finds the variables that an expression needs.

use std::collections::BTreeSet;

use cel::common::ast::{EntryExpr, Expr, IdedExpr};

use crate::library;

/// Returns the names that no loop binds, without the prefixes of functions such as `sets.contains`.
pub(crate) fn of(node: &IdedExpr) -> BTreeSet<&str> {
    let parts: Vec<&IdedExpr> = match &node.expr {
        Expr::Ident(name) => return BTreeSet::from([name.as_str()]),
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
            let inside = inside.filter(|name| !bound.contains(&Some(*name)));
            return inside.chain(of(&looped.iter_range)).chain(of(&looped.accu_init)).collect();
        }
    };
    parts.into_iter().flat_map(of).collect()
}

fn parts_of(entry: &EntryExpr) -> Vec<&IdedExpr> {
    match entry {
        EntryExpr::StructField(field) => vec![&field.value],
        EntryExpr::MapEntry(entry) => vec![&entry.key, &entry.value],
    }
}
