//! Loops with two variables, such as `labels.all(key, value, key != value)`. The parser expands them. Counterpart:
//! cel-go's `ext/comprehensions.go`.

use cel::common::ast::{
    CallExpr, ComprehensionExpr, Expr, IdedExpr, ListExpr, LiteralValue, MapExpr, operators,
};
use cel::parser::{Macro, MacroExprHelper, ParseError};
use cel::{DeclarationError, Env};

/// The name of a loop's accumulator. CEL source cannot refer to it.
pub(crate) const ACCUMULATOR: &str = "@result";
/// Adds a key and a value, or the entries of a map, to the accumulator.
pub(crate) const MAP_INSERT: &str = "cel.@mapInsert";

/// Names with their numbers of arguments. The forms with four have a filter.
const MACROS: [(&str, usize); 10] = [
    ("all", 3),
    ("exists", 3),
    ("existsOne", 3),
    ("exists_one", 3),
    ("transformList", 3),
    ("transformList", 4),
    ("transformMap", 3),
    ("transformMap", 4),
    ("transformMapEntry", 3),
    ("transformMapEntry", 4),
];

pub(crate) fn extend(env: &mut Env) -> Result<(), DeclarationError> {
    MACROS.into_iter().try_for_each(|(name, count)| {
        env.add_macro(Macro::receiver(name, count, move |helper, target, arguments| {
            expand(name, helper, target.take().unwrap_or_default(), std::mem::take(arguments)).map(Some)
        }))
    })
}

fn expand(
    name: &str,
    helper: &mut MacroExprHelper<'_>,
    range: IdedExpr,
    mut arguments: Vec<IdedExpr>,
) -> Result<IdedExpr, ParseError> {
    let variable = |argument: &IdedExpr| match &argument.expr {
        Expr::Ident(name) => Ok(name.clone()),
        _ => Err(helper.new_error(argument.id, "argument must be a simple name")),
    };
    let (first, second) = (variable(&arguments[0])?, variable(&arguments[1])?);
    if first == second {
        return Err(helper.new_error(arguments[1].id, format!("duplicate variable name: {first}")));
    }
    let body = arguments.pop().unwrap_or_default();
    let mut filter = arguments.drain(2..).next();
    let mut node = |expr: Expr| helper.next_expr(expr);
    let call = |name: &str, args| Expr::Call(CallExpr { func_name: name.to_owned(), target: None, args });
    let accumulator = || Expr::Ident(ACCUMULATOR.to_owned());
    let bool = |value: bool| Expr::Literal(LiteralValue::Boolean(value.into()));
    let int = |value: i64| Expr::Literal(LiteralValue::Int(value.into()));
    let (mut condition, mut result, so_far) = (bool(true), accumulator(), node(accumulator()));
    let (start, mut step) = match name {
        "all" => {
            condition = call(operators::NOT_STRICTLY_FALSE, vec![node(accumulator())]);
            (bool(true), call(operators::LOGICAL_AND, vec![so_far, body]))
        }
        "exists" => {
            let is_missing = call(operators::LOGICAL_NOT, vec![node(accumulator())]);
            condition = call(operators::NOT_STRICTLY_FALSE, vec![node(is_missing)]);
            (bool(false), call(operators::LOGICAL_OR, vec![so_far, body]))
        }
        "transformList" => {
            let added = node(Expr::List(ListExpr::new(vec![body])));
            (Expr::List(ListExpr::default()), call(operators::ADD, vec![so_far, added]))
        }
        "transformMap" => {
            let key = node(Expr::Ident(first.clone()));
            (Expr::Map(MapExpr::default()), call(MAP_INSERT, vec![so_far, key, body]))
        }
        "transformMapEntry" => (Expr::Map(MapExpr::default()), call(MAP_INSERT, vec![so_far, body])),
        _ => {
            filter = Some(body);
            result = call(operators::EQUALS, vec![node(accumulator()), node(int(1))]);
            (int(0), call(operators::ADD, vec![so_far, node(int(1))]))
        }
    };
    if let Some(filter) = filter {
        step = call(operators::CONDITIONAL, vec![filter, node(step), node(accumulator())]);
    }
    let looped = ComprehensionExpr {
        iter_range: range,
        iter_var: first,
        iter_var2: Some(second),
        accu_var: ACCUMULATOR.to_owned(),
        accu_init: node(start),
        loop_cond: node(condition),
        loop_step: node(step),
        result: node(result),
    };
    Ok(node(Expr::Comprehension(Box::new(looped))))
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn loops_have_two_variables() {
        holds("[5, 6].all(i, v, v == i + 5) && !{'a': 'b', 'c': 'c'}.all(k, v, k != v)");
        holds("{'a': 1}.exists(k, v, k == 'a' && v == 1) && !{}.exists(k, v, true)");
        holds("[1, 1, 2].existsOne(i, v, i == v && v == 2) && ![0, 1].exists_one(i, v, i == v)");
        holds("[5, 6, 7].transformList(i, v, i != 1, i * v) == [0, 14]");
        holds("{'a': 1, 'b': 2}.transformMap(k, v, v > 1, v * 2) == {'b': 4}");
        holds("['a', 'b'].transformMapEntry(i, v, {v: i}) == {'a': 0, 'b': 1}");
        fails("['a', 'a'].transformMapEntry(i, v, {v: i})", "insert failed: key a already exists");
        fails("[1].all(i, i, true)", "duplicate variable name: i");
    }

    #[test]
    fn loops_visit_maps_in_the_order_of_their_keys() {
        holds("{'c': 1, 'a': 1, 'd': 1, 'b': 1}.map(k, k) == ['a', 'b', 'c', 'd']");
        holds("[[1, 2], [3]].map(l, l.filter(x, x > 1).map(x, x * 2)) == [[4], [6]]");
    }

    #[test]
    fn a_deciding_element_outweighs_a_failure() {
        holds("[0, 1].exists(x, 1 / x == 1) && ![0, 1].all(x, 1 / x == 2)");
        fails("[0, 1].all(x, 1 / x == 1)", "division by zero");
        fails("[0, 1].map(x, 1 / x)", "division by zero");
    }
}
