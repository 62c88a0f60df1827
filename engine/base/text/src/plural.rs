//! Evaluates the C expression in gettext's header `Plural-Forms`, such as `n != 1`.

/// Limits the recursion. The longest rule in use, for Arabic, has about 100 characters.
const RULE_BYTES_MAX: usize = 500;

type Operator = (&'static str, fn(u64, u64) -> Option<u64>);

/// The binary operators, from the lowest precedence to the highest.
const LEVELS: &[&[Operator]] = &[
    &[("||", |a, b| Some((a != 0 || b != 0).into()))],
    &[("&&", |a, b| Some((a != 0 && b != 0).into()))],
    &[("==", |a, b| Some((a == b).into())), ("!=", |a, b| Some((a != b).into()))],
    &[
        ("<=", |a, b| Some((a <= b).into())),
        (">=", |a, b| Some((a >= b).into())),
        ("<", |a, b| Some((a < b).into())),
        (">", |a, b| Some((a > b).into())),
    ],
    &[("+", |a, b| Some(a.wrapping_add(b))), ("-", |a, b| Some(a.wrapping_sub(b)))],
    &[("*", |a, b| Some(a.wrapping_mul(b))), ("/", u64::checked_div), ("%", u64::checked_rem)],
];

/// Returns the index of the form for `n`, or `None` if the rule is invalid.
pub(crate) fn evaluate(rule: &str, n: u64) -> Option<usize> {
    let mut parser = Parser { rest: Some(rule).filter(|rule| rule.len() <= RULE_BYTES_MAX)?, n };
    parser.conditional().filter(|_| parser.rest.trim().is_empty())?.try_into().ok()
}

struct Parser<'a> {
    rest: &'a str,
    n: u64,
}

impl Parser<'_> {
    fn take(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_start();
        self.rest.strip_prefix(token).map(|rest| self.rest = rest).is_some()
    }

    fn conditional(&mut self) -> Option<u64> {
        let condition = self.binary(LEVELS)?;
        if !self.take("?") {
            return Some(condition);
        }
        let (yes, no) = (self.conditional().filter(|_| self.take(":"))?, self.conditional()?);
        Some(if condition != 0 { yes } else { no })
    }

    fn binary(&mut self, levels: &[&[Operator]]) -> Option<u64> {
        let [operators, higher @ ..] = levels else { return self.operand() };
        let mut value = self.binary(higher)?;
        while let Some((_, apply)) = operators.iter().find(|(token, _)| self.take(token)) {
            value = apply(value, self.binary(higher)?)?;
        }
        Some(value)
    }

    fn operand(&mut self) -> Option<u64> {
        if self.take("n") {
            Some(self.n)
        } else if self.take("!") {
            Some((self.operand()? == 0).into())
        } else if self.take("(") {
            self.conditional().filter(|_| self.take(")"))
        } else {
            let rest = self.rest.trim_start_matches(|digit: char| digit.is_ascii_digit());
            std::mem::replace(&mut self.rest, rest).strip_suffix(rest)?.parse().ok()
        }
    }
}
