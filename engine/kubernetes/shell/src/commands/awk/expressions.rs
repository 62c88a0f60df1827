//! Parses expressions.

use std::cmp::Ordering;

use labkit_gaps::Gap;

use super::lexer::Token;
use super::parser::{Arithmetic, Expression, Operator, Parsed, Parser, pattern_of};

/// Names that awk knows and labkit does not support.
const REFUSED: [&str; 10] =
    ["close", "fflush", "func", "function", "getline", "rand", "return", "srand", "system", "nextfile"];
const FUNCTIONS: [&str; 17] = [
    "atan2", "cos", "exp", "gsub", "index", "int", "length", "log", "match", "sin", "split", "sprintf",
    "sqrt", "sub", "substr", "tolower", "toupper",
];

#[derive(Clone, Copy, PartialEq)]
enum Precedence {
    Or,
    And,
    Match,
    Comparison,
    Concatenation,
    Sum,
    Product,
}

impl Parser {
    pub(super) fn expression(&mut self) -> Parsed<Expression> {
        self.nested(|parser| {
            let left = parser.choice()?;
            let operation = match parser.peek() {
                Some(Token::Operator("=")) => None,
                Some(Token::Operator("+=")) => Some(Arithmetic::Add),
                Some(Token::Operator("-=")) => Some(Arithmetic::Subtract),
                Some(Token::Operator("*=")) => Some(Arithmetic::Multiply),
                Some(Token::Operator("/=")) => Some(Arithmetic::Divide),
                Some(Token::Operator("%=")) => Some(Arithmetic::Remainder),
                Some(Token::Operator("^=")) => Some(Arithmetic::Power),
                _ => return Ok(left),
            };
            if !is_assignable(&left) {
                return Err(parser.unexpected("only variables and fields can be assigned"));
            }
            parser.at += 1;
            let value = parser.expression()?;
            Ok(Expression::Assign(Box::new(left), operation, Box::new(value)))
        })
    }

    fn choice(&mut self) -> Parsed<Expression> {
        use Precedence::{And, Comparison, Concatenation, Match, Or, Product, Sum};
        let condition = self.binary(&[Or, And, Match, Comparison, Concatenation, Sum, Product])?;
        if !self.take("?") {
            return Ok(condition);
        }
        let yes = self.expression()?;
        self.expect(":")?;
        Ok(Expression::Choice(Box::new(condition), Box::new(yes), Box::new(self.expression()?)))
    }

    /// Parses the binary operators of these levels. The first level binds least strongly.
    fn binary(&mut self, levels: &[Precedence]) -> Parsed<Expression> {
        let Some((&level, stronger)) = levels.split_first() else { return self.unary() };
        let mut left = self.binary(stronger)?;
        loop {
            if level == Precedence::Match && self.take_name("in") {
                left = Expression::In(vec![left], self.array()?);
                continue;
            }
            let operator = match self.peek_operator() {
                Some((precedence, operator)) if precedence == level => operator,
                _ => return Ok(left),
            };
            if !matches!(operator, Operator::Concatenate) {
                self.at += 1;
            }
            if matches!(operator, Operator::Or | Operator::And) {
                self.skip(&["\n"]);
            }
            let right = self.binary(stronger)?;
            left = Expression::Binary(operator, Box::new(left), Box::new(right));
        }
    }

    /// Returns the binary operator that comes next. The start of another operand means concatenation.
    fn peek_operator(&self) -> Option<(Precedence, Operator)> {
        let symbol = match self.peek()? {
            Token::Operator(symbol) => *symbol,
            Token::Name(name) if name == "in" => return None,
            _ => return Some((Precedence::Concatenation, Operator::Concatenate)),
        };
        Some(match symbol {
            "||" => (Precedence::Or, Operator::Or),
            "&&" => (Precedence::And, Operator::And),
            "~" => (Precedence::Match, Operator::Matches),
            "!~" => (Precedence::Match, Operator::DoesNotMatch),
            "<" => (Precedence::Comparison, Operator::Compare(Ordering::is_lt)),
            "<=" => (Precedence::Comparison, Operator::Compare(Ordering::is_le)),
            "==" => (Precedence::Comparison, Operator::Compare(Ordering::is_eq)),
            "!=" => (Precedence::Comparison, Operator::Compare(Ordering::is_ne)),
            ">" if !self.in_print => (Precedence::Comparison, Operator::Compare(Ordering::is_gt)),
            ">=" => (Precedence::Comparison, Operator::Compare(Ordering::is_ge)),
            "$" | "(" | "!" | "++" | "--" => (Precedence::Concatenation, Operator::Concatenate),
            "+" => (Precedence::Sum, Operator::Arithmetic(Arithmetic::Add)),
            "-" => (Precedence::Sum, Operator::Arithmetic(Arithmetic::Subtract)),
            "*" => (Precedence::Product, Operator::Arithmetic(Arithmetic::Multiply)),
            "/" => (Precedence::Product, Operator::Arithmetic(Arithmetic::Divide)),
            "%" => (Precedence::Product, Operator::Arithmetic(Arithmetic::Remainder)),
            _ => return None,
        })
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
                return Ok(arithmetic(Arithmetic::Add, Expression::Number(0.0), parser.unary()?));
            }
            let base = parser.postfix()?;
            if parser.take("^") { Ok(arithmetic(Arithmetic::Power, base, parser.unary()?)) } else { Ok(base) }
        })
    }

    fn postfix(&mut self) -> Parsed<Expression> {
        if self.is(&["++", "--"]) {
            return self.prefixed();
        }
        let operand = self.operand()?;
        if is_assignable(&operand)
            && let Some(step) = self.take_increment()
        {
            return Ok(Expression::PostIncrement(Box::new(operand), step));
        }
        Ok(operand)
    }

    /// Takes `++` or `--`, and returns the amount that it adds.
    fn take_increment(&mut self) -> Option<f64> {
        if self.take("++") { Some(1.0) } else { self.take("--").then_some(-1.0) }
    }

    fn operand(&mut self) -> Parsed<Expression> {
        let Some(token) = self.peek().cloned() else { return Err(self.unexpected("expected a value")) };
        self.at += 1;
        Ok(match token {
            Token::Number(number) => Expression::Number(number),
            Token::Text(text) => Expression::Text(text),
            Token::Pattern(pattern) => Expression::Pattern(pattern_of(&pattern)?),
            Token::Operator("$") => Expression::Field(Box::new(self.nested(Parser::prefixed)?)),
            Token::Operator("(") => {
                let before = std::mem::replace(&mut self.in_print, false);
                let list = self.nested(|parser| parser.list(")"))?;
                self.in_print = before;
                if list.len() > 1 && self.take_name("in") {
                    return Ok(Expression::In(list, self.array()?));
                }
                match <[_; 1]>::try_from(list) {
                    Ok([only @ (Expression::Variable(_) | Expression::Element(..))]) => {
                        Expression::Group(Box::new(only))
                    }
                    Ok([only]) => only,
                    Err(_) => return Err(self.unexpected("expected one value in parentheses")),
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

    /// Parses an operand with `++`, `--` or `-` before it. Only this follows `$`: `$NF-1` is `($NF)-1`, `$i++` is `($i)++`.
    fn prefixed(&mut self) -> Parsed<Expression> {
        if let Some(step) = self.take_increment() {
            let step = Box::new(Expression::Number(step));
            return Ok(Expression::Assign(Box::new(self.operand()?), Some(Arithmetic::Add), step));
        }
        if self.take("-") {
            return Ok(Expression::Minus(Box::new(self.operand()?)));
        }
        self.operand()
    }
}

fn arithmetic(operation: Arithmetic, left: Expression, right: Expression) -> Expression {
    Expression::Binary(Operator::Arithmetic(operation), Box::new(left), Box::new(right))
}

fn is_assignable(expression: &Expression) -> bool {
    matches!(expression, Expression::Variable(_) | Expression::Element(..) | Expression::Field(_))
}
