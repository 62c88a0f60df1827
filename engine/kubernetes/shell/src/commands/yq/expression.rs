//! Evaluates an expression of yq. Pure.
//!
//! The language resembles that of jq, so jaq parses it. Each operator that differs is then replaced by one of
//! [`DEFINITIONS`]. An operator whose behavior has not been compared with the original is a gap.

use jaq_core::load;
use jaq_core::load::lex::{Lexer, StrPart, Tok, Token};
use jaq_core::load::parse::{BinaryOp, Def, Pattern, Term};
use jaq_core::ops::{Cmp, Math};
use jaq_core::path::{Opt, Part};
use jaq_json::Val;
use regex::{Captures, Regex};

use super::{YqError, pattern, unsupported};
use crate::commands::jq::filter::{self, FILTER_MAX};

/// An assignment creates the missing parents, a deletion keeps the order of the other keys, and `==` matches wildcards.
const DEFINITIONS: &str = r#"
    def _has($key): if isobject or (isarray and ($key | isnumber)) then has($key) else false end;
    def _select(condition): if any(condition; .) then . else empty end;
    def _test($pattern): _test($pattern; "");
    def _length: if isnumber or isboolean then tostring end | length;
    def _put($path; $value):
        if $path == [] then $value else
            $path[0] as $key
            | if . != null then . elif $key | isnumber then [] else {} end
            | if isarray and ($key | isnumber) and $key >= length then . + [range($key - length + 1) | null] end
            | .[$key] |= _put($path[1:]; $value)
        end;
    def _update(target; change):
        reduce path(target) as $path (.; _put($path; getpath($path) | first(change, .)));
    def _add($left; $right):
        if ($left | isarray) and $right != null and ($right | isarray | not) then $left + [$right]
        elif ($left | isstring) and ($right | isnumber) then $left + ($right | tostring)
        else $left + $right end;
    def _assign(target; value): [value] as $values | _update(target; $values[-1:][]);
    def _increase(target; value): [value] as $values | _update(target; _add(.; $values[]));
    def _remove($path):
        if $path == [] then empty
        elif _has($path[0]) | not then .
        elif $path | length > 1 then .[$path[0]] |= _remove($path[1:])
        elif isobject then with_entries(select(.key != $path[0]))
        else del(.[$path[0]]) end;
    def _delete(target): reduce ([path(target)] | unique | reverse[]) as $path (.; _remove($path));
    def _pattern: gsub("(?<sign>[.+^$(){}|\\[\\]\\\\])"; "\\" + .sign) | gsub("\\?"; ".") | gsub("\\*"; ".*");
    def _equals($left; $right):
        if [$left, $right] | any(. == null or isarray or isobject) then $left == $right
        elif $right | tostring | contains("*") or contains("?") then $left | tostring | test("^" + ($right | _pattern) + "$")
        else ($left | tostring) == ($right | tostring) end;
    def _differs($left; $right): _equals($left; $right) | not;"#;

/// The functions that jaq has with the same meaning.
const SHARED_FUNCTIONS: &str = "@base64 @base64d all any contains false flatten from_entries join map map_values not \
                                null reverse sort sort_by split to_entries tostring true with_entries";

pub(super) struct Expression(filter::Compiled);

impl Expression {
    pub fn compile(source: &str) -> Result<Expression, YqError> {
        if source.len() > FILTER_MAX {
            return Err(unsupported(&format!("an expression of more than {FILTER_MAX} bytes")));
        }
        let code = quote_keys(&keep_backslashes(source));
        let invalid = || YqError::Invalid(format!("cannot parse the expression {source}"));
        check_precedence(&Lexer::new(code.as_str()).lex().map_err(|_| invalid())?)?;
        let mut body = load::parse(&code, |parser| parser.term()).ok_or_else(invalid)?;
        translate(&mut body)?;
        let mut definitions =
            load::parse(DEFINITIONS, |parser| parser.defs()).expect("the definitions are valid");
        definitions.push(Def { name: "_expression", args: Vec::new(), body });
        let compiled = filter::compile("_expression", definitions, vec![pattern::test_function()], &[]);
        compiled.map(Expression).map_err(YqError::Invalid)
    }

    pub fn evaluate(&self, document: &Val) -> Result<Vec<Val>, YqError> {
        filter::results(&self.0, document.clone()).map_err(YqError::Invalid)
    }
}

/// In yq, a backslash that starts no escape is a character, as in `test("\d")`.
fn keep_backslashes(source: &str) -> String {
    let backslash = Regex::new(r#"\\(?:["\\/(abfnrtuv]|(.))"#).expect("the pattern is valid");
    let double = |found: &Captures<'_>| match found.get(1) {
        Some(_) => format!("\\{}", &found[0]),
        None => found[0].to_owned(),
    };
    backslash.replace_all(source, double).into_owned()
}

/// In yq, `.app-name` and `.example/role` are keys, and no calculations.
fn quote_keys(source: &str) -> String {
    let string_or_key =
        Regex::new(r#""(?:[^"\\]|\\.)*"|\.([A-Za-z_][A-Za-z0-9_/-]*)"#).expect("the pattern is valid");
    let quote = |found: &Captures<'_>| match found.get(1) {
        Some(key) => format!(".\"{}\"", key.as_str()),
        None => found[0].to_owned(),
    };
    string_or_key.replace_all(source, quote).into_owned()
}

/// yq reads `.a | .b, .c` as `(.a | .b), .c`, and jq as `.a | (.b, .c)`. The same holds for `and` and `or`.
fn check_precedence(tokens: &[Token<&str>]) -> Result<(), YqError> {
    let has = |word: &str| tokens.iter().any(|Token(text, _)| *text == word);
    // In an object, commas separate the entries.
    let is_object = has("}");
    if has("|") && (has("and") || has("or") || (has(",") && !is_object)) {
        return Err(unsupported("`|` beside `,`, `and` or `or` without parentheses"));
    }
    for Token(_, kind) in tokens {
        if let Tok::Block(inner) = kind {
            check_precedence(inner)?;
        }
    }
    Ok(())
}

fn translate(term: &mut Term<&str>) -> Result<(), YqError> {
    match term {
        Term::Id | Term::Recurse | Term::Num(_) | Term::Var(_) | Term::Arr(None) => {}
        Term::Arr(Some(inner)) | Term::Neg(inner) => translate(inner)?,
        Term::Str(None, parts) => {
            for part in parts {
                if let StrPart::Term(inner) = part {
                    translate(inner)?;
                }
            }
        }
        Term::Obj(entries) => {
            for (key, value) in entries {
                translate(key)?;
                translate(value.as_mut().ok_or_else(|| unsupported("a key without a value"))?)?;
            }
        }
        Term::Path(head, path) => {
            translate(head)?;
            for (part, optionality) in &mut path.0 {
                match part {
                    Part::Index(index) => translate(index)?,
                    // The items of a missing list are no error.
                    Part::Range(None, None) => *optionality = Opt::Optional,
                    Part::Range(from, to) => from.iter_mut().chain(to).try_for_each(translate)?,
                }
            }
        }
        Term::Call(name, arguments) => {
            *name = function_for(name)?;
            arguments.iter_mut().try_for_each(translate)?;
        }
        Term::BinOp(left, operator, right) => {
            translate(left)?;
            translate(right)?;
            if let Some(function) = replacement_of(operator)? {
                let arguments = vec![std::mem::take(&mut **left), std::mem::take(&mut **right)];
                *term = Term::Call(function, arguments);
            }
        }
        _ => return Err(unsupported("this syntax of jq")),
    }
    Ok(())
}

fn function_for(name: &str) -> Result<&str, YqError> {
    match name {
        "del" => Ok("_delete"),
        "has" => Ok("_has"),
        "keys" => Ok("keys_unsorted"),
        "length" => Ok("_length"),
        "select" => Ok("_select"),
        "test" => Ok("_test"),
        name if SHARED_FUNCTIONS.split(' ').any(|shared| shared == name) => Ok(name),
        name => Err(unsupported(&format!("the operator `{name}`"))),
    }
}

/// Returns `None` if the operator has the same meaning in jq.
fn replacement_of(operator: &BinaryOp<&str>) -> Result<Option<&'static str>, YqError> {
    match operator {
        BinaryOp::Assign => Ok(Some("_assign")),
        BinaryOp::Update => Ok(Some("_update")),
        BinaryOp::UpdateMath(Math::Add) => Ok(Some("_increase")),
        BinaryOp::Math(Math::Add) => Ok(Some("_add")),
        BinaryOp::Cmp(Cmp::Eq) => Ok(Some("_equals")),
        BinaryOp::Cmp(Cmp::Ne) => Ok(Some("_differs")),
        BinaryOp::Pipe(None | Some(Pattern::Var(_)))
        | BinaryOp::Comma
        | BinaryOp::Alt
        | BinaryOp::Or
        | BinaryOp::And
        | BinaryOp::Cmp(_)
        | BinaryOp::Math(Math::Sub | Math::Mul) => Ok(None),
        _ => Err(unsupported("this operator")),
    }
}
