//! The operator `test`, whose regular expressions have Go's syntax, unlike those of jq.

use jaq_core::native::{bome, v};
use jaq_core::{Cv, Error, ValR};
use jaq_json::Val;

use crate::commands::jq::filter::{Data, Native, text};

/// Returns `_test(PATTERN; FLAGS)`.
pub(super) fn test_function() -> Native {
    ("_test", v(2), |call| bome(is_match(call)))
}

fn is_match((mut context, input): Cv<'_, Data>) -> ValR<Val> {
    // Ignore the flag `g`, because one match is enough.
    let flags = text(&context.pop_var())?.replace('g', "");
    if flags.contains('i') {
        return Err(Error::str(
            r#"'i' is not a valid option for match. To ignore case, use an expression like match("(?i)cat")"#,
        ));
    }
    if !flags.is_empty() {
        return Err(Error::str(format!("unrecognised match params '{flags}'")));
    }
    let pattern = text(&context.pop_var())?;
    let regex = labkit_go_regex::compile(&pattern).map_err(Error::str)?;
    Ok(Val::from(regex.is_match(&text(&input)?)))
}
