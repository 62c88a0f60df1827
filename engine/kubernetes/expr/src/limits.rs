//! Limits the length and the depth of an expression before it is parsed. The parser, the checker and the evaluator are
//! recursive, so the depth is measured on the text. Counterpart: the limits of cel-go's `parser`.

use cel::Env;
use cel::parser::Parser;

use crate::ExprError;

const CODE_POINTS_MAX: usize = 100_000;
/// Maximum depth of the syntax tree: `a + b + c` and `a.b.c` have depth 2. Chains of `&&` and `||` do not count, because
/// they are parsed into balanced trees.
const DEPTH_MAX: usize = 250;
/// Maximum nesting of brackets. Each level takes a dozen calls in the parser.
const NESTING_MAX: usize = 64;
/// Maximum nesting of brackets and conditionals together, which the stack of a thread allows.
const SUBEXPRESSIONS_MAX: usize = 96;

/// The text between a pair of brackets, as far as it has been read.
#[derive(Default)]
struct Level {
    /// Conditionals since the last comma.
    conditionals: usize,
    /// Operators of the current term. A term ends at `&&`, `||`, `?`, `:` or a comma.
    operators: usize,
    /// Depth of the current operand.
    operand: usize,
    deepest_operand: usize,
    deepest: usize,
}

impl Level {
    fn measure(&mut self) -> usize {
        self.deepest_operand = self.deepest_operand.max(self.operand);
        self.deepest = self.deepest.max(self.conditionals + self.operators + self.deepest_operand);
        self.deepest
    }

    /// Takes an operator or a separator. Only after an operand does it end anything: elsewhere the parser skips it.
    fn take(&mut self, token: &[u8], follows_operand: bool) {
        let conditionals = self.conditionals;
        let after_term = |conditionals| Level { conditionals, deepest: self.deepest, ..Level::default() };
        match token {
            b"." => self.operand += 1,
            b"?" | b"," if !follows_operand => {}
            _ if !follows_operand => self.operators += 1,
            b"," => *self = after_term(0),
            b"?" => *self = after_term(conditionals + 1),
            b"&&" | b"||" | b":" => *self = after_term(conditionals),
            _ => (self.operators, self.operand) = (self.operators + 1, 0),
        }
    }
}

/// Returns a parser for all that [`check`] accepts. By default, it refuses chains that Kubernetes accepts.
pub(crate) fn parser(env: &Env) -> Parser {
    env.parser().max_recursion_depth((DEPTH_MAX + NESTING_MAX) as u16)
}

fn refused(message: String, offset: Option<usize>) -> ExprError {
    ExprError::Compile { message, offset }
}

pub(crate) fn check(source: &str) -> Result<(), ExprError> {
    let size = source.chars().count();
    if size > CODE_POINTS_MAX {
        let message =
            format!("expression code point size exceeds limit: size: {size}, limit {CODE_POINTS_MAX}");
        return Err(refused(message, None));
    }
    let (mut outer, mut level) = (Vec::new(), Level::default());
    let (mut at, mut follows_operand) = (0, false);
    while at < source.len() {
        let rest = &source.as_bytes()[at..];
        let length = token_length(rest).map_err(|length| {
            let text = String::from_utf8_lossy(&rest[..rest.len().min(length)]).replace('\n', "\\n");
            refused(format!("Syntax error: token recognition error at: '{text}'"), Some(at))
        })?;
        let token = &rest[..length];
        at += length;
        follows_operand = match token {
            [b' ' | b'\t' | b'\r' | b'\n' | b'\x0c'] | [b'/', b'/', ..] => continue,
            b"(" | b"[" | b"{" => {
                outer.push(std::mem::take(&mut level));
                false
            }
            b")" | b"]" | b"}" => {
                if let Some(around) = outer.pop() {
                    let inside = std::mem::replace(&mut level, around).deepest;
                    // The dot of a method call has been counted.
                    level.operand = (level.operand + usize::from(token != b")")).max(inside + 1);
                }
                true
            }
            [first, ..] if token != b"in" && (is_word(*first) || matches!(first, b'"' | b'\'')) => true,
            _ => {
                level.take(token, follows_operand);
                false
            }
        };
        if outer.len() > NESTING_MAX {
            return Err(refused(format!("expression recursion limit exceeded: {NESTING_MAX}"), None));
        }
        let around: usize = outer.iter().map(|around: &Level| 1 + around.conditionals).sum();
        if level.measure() > DEPTH_MAX || around + level.conditionals > SUBEXPRESSIONS_MAX {
            return Err(refused("max recursion depth exceeded".to_owned(), None));
        }
    }
    Ok(())
}

fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

/// Returns the length of the first token, or of the text that is not a token. The parser would skip such text and go on,
/// possibly in the middle of a string that is not measured here.
fn token_length(text: &[u8]) -> Result<usize, usize> {
    // A number ends before a name: `1in[1]`.
    let is_number = text[0].is_ascii_digit();
    let is_part = |byte: &&u8| if is_number { byte.is_ascii_hexdigit() } else { is_word(**byte) };
    let word = text.iter().take_while(is_part).count();
    let prefix = text[..word].to_ascii_lowercase();
    match &text[word..] {
        [b'"' | b'\'', ..] if matches!(prefix.as_slice(), b"" | b"b" | b"r" | b"br") => {
            let length = string_length(&text[word..], prefix.ends_with(b"r"));
            length.map(|length| word + length).map_err(|length| word + length)
        }
        [b'"' | b'\'', ..] if prefix != b"in" => Err(word + 1),
        _ if word > 0 => Ok(word),
        [b'/', b'/', ..] => Ok(text.iter().take_while(|byte| **byte != b'\n').count()),
        [b'&', b'&', ..] | [b'|', b'|', ..] | [b'=' | b'!' | b'<' | b'>', b'=', ..] => Ok(2),
        [b'&' | b'|' | b'=' | b'`', ..] => Err(2),
        _ => Ok(1),
    }
}

fn string_length(text: &[u8], is_raw: bool) -> Result<usize, usize> {
    let quotes = if text.starts_with(&[text[0]; 3]) { &text[..3] } else { &text[..1] };
    let mut at = quotes.len();
    loop {
        at += match &text[at..] {
            rest if rest.starts_with(quotes) => return Ok(at + quotes.len()),
            [] => return Err(at),
            [b'\n' | b'\r', ..] if quotes.len() == 1 => return Err(at + 1),
            [b'\\', escape @ ..] if !is_raw => 1 + escape_length(escape).ok_or(at + 2)?,
            _ => 1,
        };
    }
}

/// Returns the length of what follows a backslash, if it is valid.
fn escape_length(text: &[u8]) -> Option<usize> {
    let (digits, radix) = match text.first()? {
        b'x' | b'X' => (2, 16),
        b'u' => (4, 16),
        b'U' => (8, 16),
        b'0'..=b'3' => (2, 8),
        letter => return b"abfnrtv\"'\\?`".contains(letter).then_some(1),
    };
    text.get(1..=digits)?.iter().all(|digit| char::from(*digit).is_digit(radix)).then_some(1 + digits)
}

#[cfg(test)]
mod tests {
    #[track_caller]
    fn check(source: &str, expected: &str) {
        assert_eq!(super::check(source).err().map(|error| error.to_string()).unwrap_or_default(), expected);
    }

    #[test]
    fn the_length_is_counted_in_code_points() {
        check(&format!("'{}'", "한".repeat(99_998)), "");
        let why = "expression code point size exceeds limit: size: 1000000, limit 100000";
        check(&"1+".repeat(500_000), why);
    }

    #[test]
    fn wide_expressions_are_not_deep() {
        check(&format!("{}true", "a.b.c(d[1]) + 1 > 2 && ".repeat(4_000)), "");
        check(&format!("[{}]", "a ? -1 : b.?c, ".repeat(4_000)), "");
        check(&format!("{}1", "a.b.c + ".repeat(200)), "");
        check(&format!("r'\\{0}' + '''\\'\n{0}''' // {0}", "(+".repeat(500)), "");
    }

    #[test]
    fn chains_and_brackets_are_limited() {
        for link in ["+1", ".b", "[0]", ".f()", " in a", "?a:a", "+','", "+,1", ".+b", "+)1"] {
            check(&format!("a{}", link.repeat(251)), "max recursion depth exceeded");
        }
        check(&format!("(a{0}){0}", "+1".repeat(200)), "max recursion depth exceeded");
        check(&"(".repeat(65), "expression recursion limit exceeded: 64");
    }

    #[test]
    fn text_that_is_not_a_token_is_refused() {
        check("a = 'b'", "Syntax error: token recognition error at: '= '");
        check("a == 'b", "Syntax error: token recognition error at: ''b'");
        check("a.matches('\\d')", "Syntax error: token recognition error at: ''\\d'");
    }
}
