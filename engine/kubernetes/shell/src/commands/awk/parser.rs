//! Parses awk programs.

use std::cmp::Ordering;

use labkit_gaps::Gap;
use regex::bytes::Regex;

use super::super::regular_expression::compile;
use super::lexer::{Token, tokens};

/// Maximum depth of nested expressions and statements.
const DEPTH_MAX: usize = 100;
/// A pattern with its action.
#[derive(Debug)]
pub(super) struct Item {
    pub pattern: Pattern,
    /// Without an action, a line is printed.
    pub action: Option<Vec<Statement>>,
}

#[derive(Debug)]
pub(super) enum Pattern {
    Begin,
    End,
    Always,
    Expression(Expression),
    /// Matches from a line that satisfies the first expression to a line that satisfies the second.
    Range(Expression, Expression),
}

#[derive(Debug)]
pub(super) enum Statement {
    Expression(Expression),
    Print(Vec<Expression>),
    Printf(Vec<Expression>),
    If(Expression, Vec<Statement>, Vec<Statement>),
    /// `while` and `for`: condition, body, and what follows each round.
    While(Option<Expression>, Vec<Statement>, Vec<Statement>),
    DoWhile(Vec<Statement>, Expression),
    ForIn(String, String, Vec<Statement>),
    Delete(String, Vec<Expression>),
    Block(Vec<Statement>),
    Next,
    Exit(Option<Expression>),
    Break,
    Continue,
}

#[derive(Debug)]
pub(super) enum Expression {
    Number(f64),
    Text(String),
    /// Whether the line matches; as an argument, the pattern itself.
    Pattern(Regex),
    Variable(String),
    Element(String, Vec<Expression>),
    Field(Box<Expression>),
    Not(Box<Expression>),
    Minus(Box<Expression>),
    Binary(Operator, Box<Expression>, Box<Expression>),
    /// The target, the operation of an assignment such as `+=`, and the value.
    Assign(Box<Expression>, Option<Arithmetic>, Box<Expression>),
    /// `i++` and `i--`: the target, and the amount to add. The result is the old value.
    PostIncrement(Box<Expression>, f64),
    /// A variable or an element in parentheses, which cannot be assigned.
    Group(Box<Expression>),
    In(Vec<Expression>, String),
    Choice(Box<Expression>, Box<Expression>, Box<Expression>),
    Call(String, Vec<Expression>),
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Operator {
    Or,
    And,
    Matches,
    DoesNotMatch,
    Compare(fn(Ordering) -> bool),
    Concatenate,
    Arithmetic(Arithmetic),
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Arithmetic {
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Power,
}

pub(super) type Parsed<T> = Result<T, String>;

/// Parses a program.
pub(super) fn parse(text: &str) -> Parsed<Vec<Item>> {
    let mut parser = Parser { tokens: tokens(text)?, at: 0, depth: 0, in_print: false };
    let mut items = Vec::new();
    loop {
        parser.skip(&["\n", ";"]);
        if parser.peek().is_none() {
            return Ok(items);
        }
        let pattern = match parser.peek() {
            Some(Token::Operator("{")) => Pattern::Always,
            Some(Token::Name(name)) if name == "BEGIN" || name == "END" => {
                let pattern = if name == "BEGIN" { Pattern::Begin } else { Pattern::End };
                parser.at += 1;
                pattern
            }
            _ => {
                let first = parser.expression()?;
                if parser.take(",") {
                    Pattern::Range(first, parser.expression()?)
                } else {
                    Pattern::Expression(first)
                }
            }
        };
        let action = if parser.is(&["{"]) { Some(parser.block()?) } else { None };
        items.push(Item { pattern, action });
    }
}

pub(super) struct Parser {
    tokens: Vec<Token>,
    pub(super) at: usize,
    depth: usize,
    /// Whether `>` would be a redirection.
    pub(super) in_print: bool,
}

impl Parser {
    pub(super) fn peek(&self) -> Option<&Token> {
        self.tokens.get(self.at)
    }

    pub(super) fn is(&self, operators: &[&str]) -> bool {
        matches!(self.peek(), Some(Token::Operator(operator)) if operators.contains(operator))
    }

    pub(super) fn take(&mut self, operator: &str) -> bool {
        let is_it = self.is(&[operator]);
        self.at += usize::from(is_it);
        is_it
    }

    pub(super) fn take_name(&mut self, name: &str) -> bool {
        let is_it = matches!(self.peek(), Some(Token::Name(own)) if own == name);
        self.at += usize::from(is_it);
        is_it
    }

    pub(super) fn skip(&mut self, operators: &[&str]) {
        while self.is(operators) {
            self.at += 1;
        }
    }

    pub(super) fn expect(&mut self, operator: &str) -> Parsed<()> {
        if self.take(operator) { Ok(()) } else { Err(self.unexpected(&format!("expected '{operator}'"))) }
    }

    pub(super) fn unexpected(&self, why: &str) -> String {
        let found = match self.peek() {
            None => "end of program".to_owned(),
            Some(Token::Operator("\n")) => "end of line".to_owned(),
            Some(Token::Operator(operator)) => format!("'{operator}'"),
            Some(Token::Name(name)) => format!("'{name}'"),
            Some(Token::Number(number)) => number.to_string(),
            Some(Token::Text(text)) => format!("\"{text}\""),
            Some(Token::Pattern(pattern)) => format!("/{pattern}/"),
        };
        format!("syntax error: {why}, found {found}")
    }

    pub(super) fn nested<T>(&mut self, parse: impl FnOnce(&mut Parser) -> Parsed<T>) -> Parsed<T> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err("the program is nested too deeply".to_owned());
        }
        let parsed = parse(self);
        self.depth -= 1;
        parsed
    }

    fn block(&mut self) -> Parsed<Vec<Statement>> {
        self.expect("{")?;
        let mut statements = Vec::new();
        loop {
            self.skip(&["\n", ";"]);
            if self.take("}") {
                return Ok(statements);
            }
            statements.push(self.nested(Parser::statement)?);
            if !self.is(&["}"])
                && !matches!(self.tokens.get(self.at - 1), Some(Token::Operator("}" | ";" | "\n")))
            {
                if !self.is(&["\n", ";"]) {
                    return Err(self.unexpected("expected ';' or '}'"));
                }
                self.at += 1;
            }
        }
    }

    /// Parses the body of `if`, `while` and `for`.
    fn body(&mut self) -> Parsed<Vec<Statement>> {
        self.skip(&["\n"]);
        if self.is(&["{"]) {
            return self.block();
        }
        if self.take(";") {
            return Ok(Vec::new());
        }
        Ok(vec![self.nested(Parser::statement)?])
    }

    fn statement(&mut self) -> Parsed<Statement> {
        if self.is(&["{"]) {
            return Ok(Statement::Block(self.block()?));
        }
        let Some(Token::Name(name)) = self.peek().cloned() else {
            return Ok(Statement::Expression(self.expression()?));
        };
        self.at += 1;
        Ok(match name.as_str() {
            "print" => Statement::Print(self.printed()?),
            "printf" => Statement::Printf(self.printed()?),
            "if" => {
                let condition = self.condition()?;
                let then = self.body()?;
                let before = self.at;
                self.skip(&["\n", ";"]);
                if self.take_name("else") {
                    Statement::If(condition, then, self.body()?)
                } else {
                    self.at = before;
                    Statement::If(condition, then, Vec::new())
                }
            }
            "while" => {
                let condition = self.condition()?;
                Statement::While(Some(condition), self.body()?, Vec::new())
            }
            "do" => {
                let body = self.body()?;
                self.skip(&["\n", ";"]);
                if !self.take_name("while") {
                    return Err(self.unexpected("expected 'while'"));
                }
                Statement::DoWhile(body, self.condition()?)
            }
            "for" => self.for_loop()?,
            "delete" => {
                let array = self.array()?;
                let index = if self.take("[") { self.list("]")? } else { Vec::new() };
                Statement::Delete(array, index)
            }
            "next" => Statement::Next,
            "exit" => Statement::Exit(if self.ends_statement() { None } else { Some(self.expression()?) }),
            "break" => Statement::Break,
            "continue" => Statement::Continue,
            _ => {
                self.at -= 1;
                Statement::Expression(self.expression()?)
            }
        })
    }

    fn ends_statement(&self) -> bool {
        self.peek().is_none() || self.is(&["\n", ";", "}"])
    }

    fn condition(&mut self) -> Parsed<Expression> {
        self.expect("(")?;
        let condition = self.expression()?;
        self.expect(")")?;
        Ok(condition)
    }

    fn for_loop(&mut self) -> Parsed<Statement> {
        self.expect("(")?;
        if let [Token::Name(variable), Token::Name(word), Token::Name(array), Token::Operator(")"), ..] =
            &self.tokens[self.at..]
            && word == "in"
        {
            let (variable, array) = (variable.clone(), array.clone());
            self.at += 4;
            return Ok(Statement::ForIn(variable, array, self.body()?));
        }
        let simple = |parser: &mut Parser, end: &str| -> Parsed<Vec<Statement>> {
            let statement = if parser.is(&[end]) { None } else { Some(parser.expression()?) };
            parser.expect(end)?;
            Ok(statement.into_iter().map(Statement::Expression).collect())
        };
        let mut all = simple(self, ";")?;
        let condition = if self.is(&[";"]) { None } else { Some(self.expression()?) };
        self.expect(";")?;
        let after = simple(self, ")")?;
        all.push(Statement::While(condition, self.body()?, after));
        Ok(Statement::Block(all))
    }

    /// Parses the operands of `print`, with or without parentheses around them.
    fn printed(&mut self) -> Parsed<Vec<Expression>> {
        let before = std::mem::replace(&mut self.in_print, true);
        let mut operands = Vec::new();
        if self.is(&["("]) {
            let start = self.at;
            self.at += 1;
            self.in_print = false;
            operands = self.list(")")?;
            self.in_print = true;
            if !self.ends_statement() && !self.is(&[">", "|"]) {
                // The parentheses belong to the first operand: `print (1)(2)`.
                self.at = start;
                operands.clear();
            }
        }
        if operands.is_empty() {
            while !self.ends_statement() && !self.is(&[">", "|"]) {
                operands.push(self.expression()?);
                if !self.take(",") {
                    break;
                }
            }
        }
        self.in_print = before;
        if self.is(&[">", "|"]) {
            return Err(Gap::feature("a redirection within awk").message());
        }
        Ok(operands)
    }

    pub(super) fn array(&mut self) -> Parsed<String> {
        let Some(Token::Name(array)) = self.peek().cloned() else {
            return Err(self.unexpected("expected an array"));
        };
        self.at += 1;
        Ok(array)
    }

    /// Parses expressions up to the closing operator.
    pub(super) fn list(&mut self, end: &str) -> Parsed<Vec<Expression>> {
        let mut list = Vec::new();
        while !self.take(end) {
            if !list.is_empty() {
                self.expect(",")?;
            }
            self.skip(&["\n"]);
            list.push(self.expression()?);
        }
        Ok(list)
    }
}

pub(super) fn pattern_of(text: &str) -> Parsed<Regex> {
    compile(text, true, false).ok_or_else(|| format!("invalid regular expression /{text}/"))
}
