//! Parses expressions.

use labkit_gaps::Gap;

use super::lexer::Token;
use super::parser::{Expression, Parsed, Parser, pattern_of};

/// Names that awk knows and labkit does not support.
const REFUSED: [&str; 10] =
    ["close", "fflush", "func", "function", "getline", "rand", "return", "srand", "system", "nextfile"];
const FUNCTIONS: [&str; 17] = [
    "atan2", "cos", "exp", "gsub", "index", "int", "length", "log", "match", "sin", "split", "sprintf",
    "sqrt", "sub", "substr", "tolower", "toupper",
];

impl Parser {
    pub(super) fn expression(&mut self) -> Parsed<Expression> {
        self.nested(|parser| {
            let left = parser.choice()?;
            let operator = match parser.peek() {
                Some(Token::Operator(operator @ ("=" | "+=" | "-=" | "*=" | "/=" | "%=" | "^="))) => {
                    *operator
                }
                _ => return Ok(left),
            };
            if !matches!(left, Expression::Variable(_) | Expression::Element(..) | Expression::Field(_)) {
                return Err(parser.unexpected("only variables and fields can be assigned"));
            }
            parser.at += 1;
            let value = parser.expression()?;
            Ok(Expression::Assign(Box::new(left), operator.trim_end_matches('='), Box::new(value)))
        })
    }

    fn choice(&mut self) -> Parsed<Expression> {
        let condition = self.binary(0)?;
        if !self.take("?") {
            return Ok(condition);
        }
        let yes = self.expression()?;
        self.expect(":")?;
        Ok(Expression::Choice(Box::new(condition), Box::new(yes), Box::new(self.expression()?)))
    }

    /// Parses binary operators of this level and those that bind more strongly.
    fn binary(&mut self, level: usize) -> Parsed<Expression> {
        const LEVELS: [&[&str]; 7] = [
            &["||"],
            &["&&"],
            &["~", "!~"],
            &["<", "<=", "==", "!=", ">", ">="],
            // Concatenation, which has no operator.
            &[],
            &["+", "-"],
            &["*", "/", "%"],
        ];
        let Some(operators) = LEVELS.get(level) else { return self.unary() };
        let mut left = self.binary(level + 1)?;
        loop {
            if level == 2 && self.take_name("in") {
                let Some(Token::Name(array)) = self.peek().cloned() else {
                    return Err(self.unexpected("expected an array"));
                };
                self.at += 1;
                left = Expression::In(vec![left], array);
                continue;
            }
            let operator = match self.peek() {
                Some(Token::Operator(">")) if self.in_print => return Ok(left),
                Some(Token::Operator(operator)) if operators.contains(operator) => *operator,
                Some(token) if operators.is_empty() && starts_operand(token) => "",
                _ => return Ok(left),
            };
            self.at += usize::from(!operator.is_empty());
            if matches!(operator, "||" | "&&") {
                self.skip(&["\n"]);
            }
            let right = self.binary(level + 1)?;
            left = Expression::Binary(operator, Box::new(left), Box::new(right));
        }
    }

    fn unary(&mut self) -> Parsed<Expression> {
        self.nested(|parser| {
            if parser.take("!") {
                return Ok(Expression::Not(Box::new(parser.unary()?)));
            }
            if parser.take("-") {
                return Ok(Expression::Minus(Box::new(parser.unary()?)));
            }
            if parser.take("+") {
                let zero = Box::new(Expression::Number(0.0));
                return Ok(Expression::Binary("+", zero, Box::new(parser.unary()?)));
            }
            let base = parser.postfix()?;
            if parser.take("^") {
                Ok(Expression::Binary("^", Box::new(base), Box::new(parser.unary()?)))
            } else {
                Ok(base)
            }
        })
    }

    fn postfix(&mut self) -> Parsed<Expression> {
        for (operator, step) in [("++", 1.0), ("--", -1.0)] {
            if self.take(operator) {
                return Ok(Expression::Increment(Box::new(self.operand()?), step, false));
            }
        }
        let operand = self.operand()?;
        if matches!(operand, Expression::Variable(_) | Expression::Element(..) | Expression::Field(_)) {
            for (operator, step) in [("++", 1.0), ("--", -1.0)] {
                if self.take(operator) {
                    return Ok(Expression::Increment(Box::new(operand), step, true));
                }
            }
        }
        Ok(operand)
    }

    fn operand(&mut self) -> Parsed<Expression> {
        let Some(token) = self.peek().cloned() else { return Err(self.unexpected("expected a value")) };
        self.at += 1;
        Ok(match token {
            Token::Number(number) => Expression::Number(number),
            Token::Text(text) => Expression::Text(text),
            Token::Pattern(pattern) => Expression::Pattern(pattern_of(&pattern)?),
            Token::Operator("$") => {
                let index = self.nested(Parser::postfix_of_field)?;
                Expression::Field(Box::new(index))
            }
            Token::Operator("(") => {
                let before = std::mem::replace(&mut self.in_print, false);
                let mut list = self.nested(|parser| parser.list(")"))?;
                self.in_print = before;
                if list.len() > 1 && self.take_name("in") {
                    let Some(Token::Name(array)) = self.peek().cloned() else {
                        return Err(self.unexpected("expected an array"));
                    };
                    self.at += 1;
                    return Ok(Expression::In(list, array));
                }
                match list.pop() {
                    Some(only) if list.is_empty() => group(only),
                    _ => return Err(self.unexpected("expected one value in parentheses")),
                }
            }
            Token::Name(name) if REFUSED.contains(&name.as_str()) => {
                return Err(Gap::feature(format!("'{name}' in awk")).message());
            }
            Token::Name(name) if FUNCTIONS.contains(&name.as_str()) => {
                let arguments =
                    if self.take("(") { self.nested(|parser| parser.list(")"))? } else { Vec::new() };
                Expression::Call(name, arguments)
            }
            Token::Name(name) if self.take("[") => {
                let index = self.nested(|parser| parser.list("]"))?;
                Expression::Element(name, index)
            }
            Token::Name(name) => Expression::Variable(name),
            Token::Operator(_) => {
                self.at -= 1;
                return Err(self.unexpected("expected a value"));
            }
        })
    }

    /// Parses what follows `$`: `$NF-1` is `($NF)-1`, `$i++` is `($i)++`.
    fn postfix_of_field(&mut self) -> Parsed<Expression> {
        for (operator, step) in [("++", 1.0), ("--", -1.0)] {
            if self.take(operator) {
                return Ok(Expression::Increment(Box::new(self.operand()?), step, false));
            }
        }
        if self.take("-") {
            return Ok(Expression::Minus(Box::new(self.operand()?)));
        }
        self.operand()
    }
}

/// Keeps a value in parentheses from being assigned.
fn group(inner: Expression) -> Expression {
    match inner {
        Expression::Variable(_) | Expression::Element(..) => Expression::Choice(
            Box::new(Expression::Number(1.0)),
            Box::new(inner),
            Box::new(Expression::Number(0.0)),
        ),
        inner => inner,
    }
}

fn starts_operand(token: &Token) -> bool {
    match token {
        Token::Number(_) | Token::Text(_) | Token::Pattern(_) => true,
        Token::Name(name) => name != "in",
        Token::Operator(operator) => matches!(*operator, "$" | "(" | "!" | "-" | "++" | "--"),
    }
}
