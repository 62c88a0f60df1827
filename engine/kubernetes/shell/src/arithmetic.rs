//! Evaluates arithmetic expansions, `$((...))`, with C's operators on 64-bit integers. Pure.

use std::collections::BTreeMap;

use labkit_gaps::Gap;

/// Maximum nesting depth of an expression.
const DEPTH_MAX: usize = 60;

/// Binary operators, each with its precedence. An operator is listed before its prefixes: `||` before `|`.
const BINARY: [(&str, u8); 19] = [
    ("||", 1),
    ("&&", 2),
    ("|", 3),
    ("^", 4),
    ("&", 5),
    ("==", 6),
    ("!=", 6),
    ("<<", 8),
    (">>", 8),
    ("<=", 7),
    (">=", 7),
    ("<", 7),
    (">", 7),
    ("+", 9),
    ("-", 9),
    ("**", 11),
    ("*", 10),
    ("/", 10),
    ("%", 10),
];
const ASSIGNMENTS: [&str; 6] = ["=", "+=", "-=", "*=", "/=", "%="];

/// Evaluates an expression. Assignments change `variables`.
pub(crate) fn evaluate(text: &str, variables: &mut BTreeMap<String, String>) -> Result<i64, String> {
    let mut expression = Expression { rest: text, variables, depth: 0, is_skipped: false };
    let mut value = if text.trim().is_empty() { 0 } else { expression.assignment()? };
    while expression.eat(",") {
        value = expression.assignment()?;
    }
    match expression.rest.trim() {
        "" => Ok(value),
        _ => Err("arithmetic syntax error".to_owned()),
    }
}

struct Expression<'a> {
    rest: &'a str,
    variables: &'a mut BTreeMap<String, String>,
    depth: usize,
    /// Whether the current part is parsed only, such as the right side of `0 && x`.
    is_skipped: bool,
}

impl Expression<'_> {
    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start().strip_prefix(token);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn name(&mut self) -> Option<String> {
        let rest = self.rest.trim_start();
        let end = rest.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let name = &rest[..end.unwrap_or(rest.len())];
        let is_name = !name.is_empty() && !name.starts_with(|letter: char| letter.is_ascii_digit());
        is_name.then(|| {
            self.rest = &rest[name.len()..];
            name.to_owned()
        })
    }

    fn value_of(&self, name: &str) -> i64 {
        self.variables.get(name).and_then(|value| number(value.trim())).unwrap_or_default()
    }

    fn assign(&mut self, name: &str, value: i64) -> i64 {
        if !self.is_skipped {
            self.variables.insert(name.to_owned(), value.to_string());
        }
        value
    }

    fn assignment(&mut self) -> Result<i64, String> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("expression recursion level exceeded".to_owned());
        }
        let before = self.rest;
        if let Some(name) = self.name() {
            let operator = ASSIGNMENTS.into_iter().find(|operator| self.eat(operator));
            if let Some(operator) =
                operator.filter(|operator| *operator != "=" || !self.rest.starts_with('='))
            {
                let right = self.assignment()?;
                let value = match operator.trim_end_matches('=') {
                    "" => right,
                    operator => self.apply(operator, self.value_of(&name), right)?,
                };
                self.depth -= 1;
                return Ok(self.assign(&name, value));
            }
            self.rest = before;
        }
        let mut value = self.binary(1)?;
        if self.eat("?") {
            let outer = self.is_skipped;
            self.is_skipped = outer || value == 0;
            let left = self.assignment()?;
            if !self.eat(":") {
                return Err("malformed ?: operator".to_owned());
            }
            self.is_skipped = outer || value != 0;
            let right = self.assignment()?;
            self.is_skipped = outer;
            value = if value != 0 { left } else { right };
        }
        self.depth -= 1;
        Ok(value)
    }

    /// Evaluates operators that bind at least as tightly as `precedence`.
    fn binary(&mut self, precedence: u8) -> Result<i64, String> {
        let mut left = self.unary()?;
        loop {
            let rest = self.rest.trim_start();
            let found = BINARY.iter().find(|(operator, _)| rest.starts_with(operator));
            let Some((operator, own)) = found.filter(|(_, own)| *own >= precedence) else { return Ok(left) };
            self.eat(operator);
            let outer = self.is_skipped;
            self.is_skipped |= (*operator == "&&" && left == 0) || (*operator == "||" && left != 0);
            let right = self.binary(own + 1)?;
            if *operator == "**" && self.rest.trim_start().starts_with("**") {
                return Err(Gap::feature("a ** b ** c without parentheses").message());
            }
            left = self.apply(operator, left, right)?;
            self.is_skipped = outer;
        }
    }

    fn apply(&self, operator: &str, left: i64, right: i64) -> Result<i64, String> {
        Ok(match operator {
            "||" => i64::from(left != 0 || right != 0),
            "&&" => i64::from(left != 0 && right != 0),
            "|" => left | right,
            "^" => left ^ right,
            "&" => left & right,
            "==" => i64::from(left == right),
            "!=" => i64::from(left != right),
            "<<" => left.wrapping_shl(right as u32),
            ">>" => left.wrapping_shr(right as u32),
            "<=" => i64::from(left <= right),
            ">=" => i64::from(left >= right),
            "<" => i64::from(left < right),
            ">" => i64::from(left > right),
            "+" => left.wrapping_add(right),
            "-" => left.wrapping_sub(right),
            "*" => left.wrapping_mul(right),
            _ if self.is_skipped => 0,
            "**" => left.wrapping_pow(u32::try_from(right).map_err(|_| "exponent out of range")?),
            _ if right == 0 => return Err("divide by zero".to_owned()),
            "/" => left.wrapping_div(right),
            _ => left.wrapping_rem(right),
        })
    }

    fn unary(&mut self) -> Result<i64, String> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("expression recursion level exceeded".to_owned());
        }
        let value = if self.eat("++") || self.rest.trim_start().starts_with("--") {
            let step = if self.eat("--") { -1 } else { 1 };
            let name = self.name().ok_or_else(|| "arithmetic syntax error".to_owned())?;
            let value = self.value_of(&name).wrapping_add(step);
            self.assign(&name, value)
        } else if self.eat("-") {
            self.unary()?.wrapping_neg()
        } else if self.eat("+") {
            self.unary()?
        } else if self.eat("!") {
            i64::from(self.unary()? == 0)
        } else if self.eat("~") {
            !self.unary()?
        } else if self.eat("(") {
            let value = self.assignment()?;
            if !self.eat(")") {
                return Err("arithmetic syntax error".to_owned());
            }
            value
        } else if let Some(name) = self.name() {
            let value = self.value_of(&name);
            for (operator, step) in [("++", 1), ("--", -1)] {
                if self.eat(operator) {
                    self.assign(&name, value.wrapping_add(step));
                }
            }
            value
        } else {
            let rest = self.rest.trim_start();
            let end = rest.find(|letter: char| !letter.is_ascii_alphanumeric()).unwrap_or(rest.len());
            self.rest = &rest[end..];
            number(&rest[..end]).ok_or_else(|| "arithmetic syntax error".to_owned())?
        };
        self.depth -= 1;
        Ok(value)
    }
}

/// Parses a number: `12`, `0x1f`, or `017` in base 8.
fn number(text: &str) -> Option<i64> {
    match text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
        Some(digits) => i64::from_str_radix(digits, 16).ok(),
        None if text.len() > 1 && text.starts_with('0') => i64::from_str_radix(text, 8).ok(),
        None => text.parse().ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: Result<i64, &str>) {
        let mut variables = BTreeMap::from([("i".to_owned(), "4".to_owned())]);
        assert_eq!(evaluate(text, &mut variables), expected.map_err(str::to_owned), "{text}");
    }

    #[test]
    fn operators_have_the_precedence_of_c() {
        check("1 + 2 * 3", Ok(7));
        check("(i + 1) % 3", Ok(2));
        check("10 - 2 - 3", Ok(5));
        check("-i - -1 + missing", Ok(-3));
        check("i > 3 && i <= 4 || 0", Ok(1));
        check("i == 4 ? 10 : 20", Ok(10));
        check("!i | 1 << 4 ^ 1", Ok(17));
        check("0x10 + 010", Ok(24));
        check("", Ok(0));
    }

    #[test]
    fn assignments_change_variables() {
        let mut variables = BTreeMap::from([("i".to_owned(), "4".to_owned())]);
        assert_eq!(evaluate("i += 2", &mut variables), Ok(6));
        assert_eq!(evaluate("i++ + ++i", &mut variables), Ok(14));
        assert_eq!(evaluate("0 && (i = 1)", &mut variables), Ok(0));
        assert_eq!(variables["i"], "8");
    }

    #[test]
    fn invalid_expressions_fail() {
        check("1 / 0", Err("divide by zero"));
        check("0 && 1 / 0", Ok(0));
        check("1 +", Err("arithmetic syntax error"));
        check("1 2", Err("arithmetic syntax error"));
        check("9999999999999999999999", Err("arithmetic syntax error"));
        check(&"(".repeat(500), Err("expression recursion level exceeded"));
    }
}
