//! The macros that the `cel` crate lacks, expanded as upstream expands them: loops with two variables, and `cel.bind`.
//! Counterparts: cel-go's `ext/{comprehensions,bindings}.go`.

use std::sync::LazyLock;

use cel::common::ast::{CallExpr, ComprehensionExpr, Expr, ListExpr, LiteralValue, MapExpr, operators};
use cel::parser::{Macro, MacroExprHelper, Parser};
use cel::{Env, IdedExpr, ParseError};

use super::declarations::Dialect;

const RESULT: &str = "@result";
const INSERT: &str = "cel.@mapInsert";

/// The loops with two variables, and their highest number of arguments. The third of four is a filter.
const LOOPS: [(&str, usize); 7] = [
    ("all", 3),
    ("exists", 3),
    ("existsOne", 3),
    ("exists_one", 3),
    ("transformList", 4),
    ("transformMap", 4),
    ("transformMapEntry", 4),
];

static COMMON: LazyLock<Env> = LazyLock::new(|| environment(false));
static WITH_BIND: LazyLock<Env> = LazyLock::new(|| environment(true));

type Expansion = Result<Option<IdedExpr>, ParseError>;

pub(super) fn parser(dialect: Dialect) -> Parser {
    if dialect == Dialect::DeviceSelectors { WITH_BIND.parser() } else { COMMON.parser() }
}

fn environment(has_bind: bool) -> Env {
    let mut env = Env::stdlib();
    env.add_extension(cel::extensions::lists).expect("the extension is added once");
    let mut macros = Vec::new();
    if has_bind {
        macros.push(Macro::receiver("bind", 3, |helper, target, arguments| {
            bind(helper, target.as_ref(), arguments)
        }));
    }
    for (name, count_max) in LOOPS {
        for count in 3..=count_max {
            macros.push(Macro::receiver(name, count, move |helper, range, arguments| {
                expand_loop(name, helper, range.take().unwrap_or_default(), std::mem::take(arguments))
            }));
        }
    }
    macros.into_iter().try_for_each(|one| env.add_macro(one)).expect("the macros do not overlap");
    env
}

fn name_of(helper: &MacroExprHelper<'_>, node: &IdedExpr) -> Result<String, ParseError> {
    match &node.expr {
        Expr::Ident(name) => Ok(name.clone()),
        _ => Err(helper.new_error(node.id, "argument must be a simple name")),
    }
}

fn call(helper: &mut MacroExprHelper<'_>, function: &str, arguments: Vec<Expr>) -> Expr {
    let args = arguments.into_iter().map(|argument| helper.next_expr(argument)).collect();
    Expr::Call(CallExpr { func_name: function.to_owned(), target: None, args })
}

fn boolean(value: bool) -> Expr {
    Expr::Literal(LiteralValue::Boolean(value.into()))
}

fn integer(value: i64) -> Expr {
    Expr::Literal(LiteralValue::Int(value.into()))
}

fn expand_loop(
    name: &str,
    helper: &mut MacroExprHelper<'_>,
    range: IdedExpr,
    mut arguments: Vec<IdedExpr>,
) -> Expansion {
    let (first, second) = (name_of(helper, &arguments[0])?, name_of(helper, &arguments[1])?);
    if first == second {
        return Err(helper.new_error(arguments[1].id, format!("duplicate variable name: {first}")));
    }
    let so_far = || Expr::Ident(RESULT.to_owned());
    let body = arguments.pop().unwrap_or_default();
    let mut filter = arguments.split_off(2).pop();
    let (mut condition, mut result) = (boolean(true), so_far());
    // Each step is `function(@result, operands..)`.
    let (start, function, operands) = match name {
        "all" => {
            condition = call(helper, operators::NOT_STRICTLY_FALSE, vec![so_far()]);
            (boolean(true), operators::LOGICAL_AND, vec![body])
        }
        "exists" => {
            let is_missing = call(helper, operators::LOGICAL_NOT, vec![so_far()]);
            condition = call(helper, operators::NOT_STRICTLY_FALSE, vec![is_missing]);
            (boolean(false), operators::LOGICAL_OR, vec![body])
        }
        "transformList" => {
            let added = helper.next_expr(Expr::List(ListExpr::new(vec![body])));
            (Expr::List(ListExpr::default()), operators::ADD, vec![added])
        }
        "transformMap" => {
            (Expr::Map(MapExpr::default()), INSERT, vec![helper.next_expr(Expr::Ident(first.clone())), body])
        }
        "transformMapEntry" => (Expr::Map(MapExpr::default()), INSERT, vec![body]),
        _ => {
            filter = Some(body);
            result = call(helper, operators::EQUALS, vec![so_far(), integer(1)]);
            (integer(0), operators::ADD, vec![helper.next_expr(integer(1))])
        }
    };
    let mut step = CallExpr { func_name: function.to_owned(), target: None, args: operands };
    step.args.insert(0, helper.next_expr(so_far()));
    if let Some(filter) = filter {
        let args = vec![filter, helper.next_expr(Expr::Call(step)), helper.next_expr(so_far())];
        step = CallExpr { func_name: operators::CONDITIONAL.to_owned(), target: None, args };
    }
    let looped = ComprehensionExpr {
        iter_range: range,
        iter_var: first,
        iter_var2: Some(second),
        accu_var: RESULT.to_owned(),
        accu_init: helper.next_expr(start),
        loop_cond: helper.next_expr(condition),
        loop_step: helper.next_expr(Expr::Call(step)),
        result: helper.next_expr(result),
    };
    Ok(Some(helper.next_expr(Expr::Comprehension(Box::new(looped)))))
}

/// `cel.bind(name, value, result)` is a loop over nothing that starts with the value.
fn bind(
    helper: &mut MacroExprHelper<'_>,
    target: Option<&IdedExpr>,
    arguments: &mut [IdedExpr],
) -> Expansion {
    if !matches!(target, Some(IdedExpr { expr: Expr::Ident(name), .. }) if name == "cel") {
        return Ok(None);
    }
    let name = name_of(helper, &arguments[0])?;
    let looped = ComprehensionExpr {
        iter_range: helper.next_expr(Expr::List(ListExpr::default())),
        iter_var: "#unused".to_owned(),
        iter_var2: None,
        accu_init: std::mem::take(&mut arguments[1]),
        loop_cond: helper.next_expr(boolean(false)),
        loop_step: helper.next_expr(Expr::Ident(name.clone())),
        result: std::mem::take(&mut arguments[2]),
        accu_var: name,
    };
    Ok(Some(helper.next_expr(Expr::Comprehension(Box::new(looped)))))
}
