//! The parser of the checker: the macros of the interpreter, and `cel.bind` for device selectors. Counterpart: cel-go's
//! `ext/bindings.go`.

use std::sync::LazyLock;

use cel::common::ast::{ComprehensionExpr, Expr, ListExpr, LiteralValue};
use cel::parser::{Macro, MacroExprHelper, Parser};
use cel::{Env, IdedExpr, ParseError};

use super::declarations::Dialect;

static COMMON: LazyLock<Env> = LazyLock::new(|| environment(false));
static WITH_BIND: LazyLock<Env> = LazyLock::new(|| environment(true));

pub(super) fn parser(dialect: Dialect) -> Parser {
    crate::limits::parser(if dialect == Dialect::DeviceSelectors { &WITH_BIND } else { &COMMON })
}

fn environment(has_bind: bool) -> Env {
    let mut env = Env::stdlib();
    env.add_extension(cel::extensions::lists).expect("the extension is added once");
    crate::macros::extend(&mut env).expect("the macros are added once");
    if has_bind {
        let bind =
            Macro::receiver("bind", 3, |helper, target, arguments| bind(helper, target.as_ref(), arguments));
        env.add_macro(bind).expect("no other macro has this name");
    }
    env
}

/// `cel.bind(name, value, result)` is a loop over nothing that starts with the value.
fn bind(
    helper: &mut MacroExprHelper<'_>,
    target: Option<&IdedExpr>,
    arguments: &mut [IdedExpr],
) -> Result<Option<IdedExpr>, ParseError> {
    if !matches!(target, Some(IdedExpr { expr: Expr::Ident(name), .. }) if name == "cel") {
        return Ok(None);
    }
    let Expr::Ident(name) = arguments[0].expr.clone() else {
        return Err(helper.new_error(arguments[0].id, "argument must be a simple name"));
    };
    let looped = ComprehensionExpr {
        iter_range: helper.next_expr(Expr::List(ListExpr::default())),
        iter_var: "#unused".to_owned(),
        iter_var2: None,
        accu_init: std::mem::take(&mut arguments[1]),
        loop_cond: helper.next_expr(Expr::Literal(LiteralValue::Boolean(false.into()))),
        loop_step: helper.next_expr(Expr::Ident(name.clone())),
        result: std::mem::take(&mut arguments[2]),
        accu_var: name,
    };
    Ok(Some(helper.next_expr(Expr::Comprehension(Box::new(looped)))))
}
