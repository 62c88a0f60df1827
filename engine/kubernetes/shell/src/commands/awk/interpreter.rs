//! Runs an awk program.

use std::collections::BTreeMap;

use regex::bytes::Regex;

use super::super::printf::format_with;
use super::parser::{Expression, Item, Pattern, Statement};
use super::value::{Value, general};

/// Number of statements and rounds of loops after which a program is stopped.
const STEPS_MAX: u64 = 1_000_000;
/// Maximum length of a text, and of the output.
pub(super) const TEXT_MAX: usize = 16 << 20;
/// Maximum total length of all texts that the program assigns.
pub(super) const ASSIGNED_MAX: usize = 256 << 20;
pub(super) const FIELDS_MAX: usize = 100_000;
/// Separates the parts of an index such as `a[1, 2]`.
pub(super) const SUBSEP: &str = "\x1c";

/// A jump that interrupts the normal sequence of statements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Jump {
    Next,
    Exit,
    Break,
    Continue,
}

type Done = Result<Option<Jump>, String>;

#[derive(Debug)]
pub(super) struct Interpreter {
    items: Vec<Item>,
    /// Which ranges the current line is in.
    in_range: Vec<bool>,
    pub(super) variables: BTreeMap<String, Value>,
    pub(super) arrays: BTreeMap<String, BTreeMap<String, Value>>,
    /// The line and its fields.
    pub(super) fields: Vec<Value>,
    pub(super) patterns: BTreeMap<String, Regex>,
    steps: u64,
    pub(super) assigned: usize,
    pub output: String,
    pub exit_code: Option<i32>,
}

impl Interpreter {
    pub fn new(items: Vec<Item>) -> Interpreter {
        let text = |text: &str| Value::Text(text.to_owned());
        let defaults = [("FS", " "), ("OFS", " "), ("ORS", "\n"), ("SUBSEP", SUBSEP)];
        Interpreter {
            in_range: vec![false; items.len()],
            items,
            variables: defaults.into_iter().map(|(name, value)| (name.to_owned(), text(value))).collect(),
            arrays: BTreeMap::new(),
            fields: vec![Value::Input(String::new())],
            patterns: BTreeMap::new(),
            steps: 0,
            assigned: 0,
            output: String::new(),
            exit_code: None,
        }
    }

    /// Sets a variable from the command line.
    pub fn assign(&mut self, name: &str, value: &str) {
        self.variables.insert(name.to_owned(), Value::Input(value.to_owned()));
    }

    /// Whether the program needs its input.
    pub fn reads_lines(&self) -> bool {
        self.exit_code.is_none() && self.items.iter().any(|item| !matches!(item.pattern, Pattern::Begin))
    }

    pub fn begin(&mut self) -> Result<(), String> {
        self.run_items(|pattern| matches!(pattern, Pattern::Begin))
    }

    pub fn end(&mut self) -> Result<(), String> {
        if self.exit_code.is_some() {
            return Ok(());
        }
        self.run_items(|pattern| matches!(pattern, Pattern::End))
    }

    pub fn lines(&mut self, file: &str, text: &str) -> Result<(), String> {
        let name = if file == "-" { "" } else { file };
        self.variables.insert("FILENAME".to_owned(), Value::Text(name.to_owned()));
        self.variables.insert("FNR".to_owned(), Value::Number(0.0));
        for line in text.strip_suffix('\n').unwrap_or(text).split('\n').filter(|_| !text.is_empty()) {
            for name in ["NR", "FNR"] {
                let number = self.variables.get(name).map_or(0.0, Value::number) + 1.0;
                self.variables.insert(name.to_owned(), Value::Number(number));
            }
            self.set_line(line.to_owned())?;
            self.run_items(|pattern| !matches!(pattern, Pattern::Begin | Pattern::End))?;
            if self.exit_code.is_some() {
                break;
            }
        }
        Ok(())
    }

    fn run_items(&mut self, selects: impl Fn(&Pattern) -> bool) -> Result<(), String> {
        let items = std::mem::take(&mut self.items);
        let mut result = Ok(());
        for (index, item) in items.iter().enumerate().filter(|(_, item)| selects(&item.pattern)) {
            match self.run_item(index, item) {
                Ok(Some(Jump::Next | Jump::Exit)) => break,
                Ok(_) => {}
                Err(message) => {
                    result = Err(message);
                    break;
                }
            }
        }
        self.items = items;
        result
    }

    fn run_item(&mut self, index: usize, item: &Item) -> Done {
        let applies = match &item.pattern {
            Pattern::Begin | Pattern::End | Pattern::Always => true,
            Pattern::Expression(condition) => self.value(condition)?.is_true(),
            Pattern::Range(first, last) => {
                let applies = self.in_range[index] || self.value(first)?.is_true();
                self.in_range[index] = applies && !self.value(last)?.is_true();
                applies
            }
        };
        match &item.action {
            _ if !applies => Ok(None),
            Some(statements) => self.run(statements),
            None => self.print(&[]).map(|()| None),
        }
    }

    fn step(&mut self) -> Result<(), String> {
        self.steps += 1;
        if self.steps > STEPS_MAX {
            Err(format!("labkit stops a program after {STEPS_MAX} steps"))
        } else {
            Ok(())
        }
    }

    fn run(&mut self, statements: &[Statement]) -> Done {
        for statement in statements {
            self.step()?;
            if let Some(jump) = self.statement(statement)? {
                return Ok(Some(jump));
            }
        }
        Ok(None)
    }

    fn statement(&mut self, statement: &Statement) -> Done {
        match statement {
            Statement::Expression(expression) => drop(self.value(expression)?),
            Statement::Print(operands) => self.print(operands)?,
            Statement::Printf(operands) => {
                let text = self.formatted(operands)?;
                self.write(&text)?;
            }
            Statement::If(condition, yes, no) => {
                let holds = self.value(condition)?.is_true();
                return self.run(if holds { yes } else { no });
            }
            Statement::While(condition, body, after) => loop {
                self.step()?;
                if let Some(condition) = condition
                    && !self.value(condition)?.is_true()
                {
                    break;
                }
                match self.run(body)? {
                    Some(Jump::Break) => break,
                    None | Some(Jump::Continue) => drop(self.run(after)?),
                    jump => return Ok(jump),
                }
            },
            Statement::DoWhile(body, condition) => loop {
                self.step()?;
                match self.run(body)? {
                    Some(Jump::Break) => break,
                    None | Some(Jump::Continue) => {}
                    jump => return Ok(jump),
                }
                if !self.value(condition)?.is_true() {
                    break;
                }
            },
            Statement::ForIn(variable, array, body) => {
                let keys: Vec<String> =
                    self.arrays.get(array).into_iter().flat_map(BTreeMap::keys).cloned().collect();
                for key in keys {
                    self.variables.insert(variable.clone(), Value::Input(key));
                    match self.run(body)? {
                        Some(Jump::Break) => break,
                        None | Some(Jump::Continue) => {}
                        jump => return Ok(jump),
                    }
                }
            }
            Statement::Delete(array, index) if index.is_empty() => drop(self.arrays.remove(array)),
            Statement::Delete(array, index) => {
                let key = self.key(index)?;
                self.arrays.entry(array.clone()).or_default().remove(&key);
            }
            Statement::Block(statements) => return self.run(statements),
            Statement::Next => return Ok(Some(Jump::Next)),
            Statement::Exit(code) => {
                let code =
                    code.as_ref().map_or(Ok(0.0), |code| self.value(code).map(|code| code.number()))?;
                self.exit_code = Some((code as i64 & 0xff) as i32);
                return Ok(Some(Jump::Exit));
            }
            Statement::Break => return Ok(Some(Jump::Break)),
            Statement::Continue => return Ok(Some(Jump::Continue)),
        }
        Ok(None)
    }

    fn print(&mut self, operands: &[Expression]) -> Result<(), String> {
        let mut texts = Vec::new();
        for operand in operands {
            texts.push(self.value(operand)?.text());
        }
        if operands.is_empty() {
            texts.push(self.fields[0].text());
        }
        let line = texts.join(&self.variable("OFS").text()) + &self.variable("ORS").text();
        self.write(&line)
    }

    fn write(&mut self, text: &str) -> Result<(), String> {
        self.output.push_str(text);
        if self.output.len() > TEXT_MAX { Err("the output is too long".to_owned()) } else { Ok(()) }
    }

    pub(super) fn formatted(&mut self, operands: &[Expression]) -> Result<String, String> {
        let mut values = Vec::new();
        for operand in operands {
            values.push(self.value(operand)?);
        }
        let mut values = values.into_iter();
        let format = values.next().ok_or("printf needs a format")?.text();
        format_with(&format, |kind, precision| {
            let value = values.next().unwrap_or_default();
            let (number, decimals) = (value.number(), precision.unwrap_or(6));
            Ok(match kind {
                'd' | 'i' | 'u' => format!("{:.0}", number.trunc())
                    .replace("-0", if number.trunc() == 0.0 { "0" } else { "-0" }),
                'x' => format!("{:x}", number as i64),
                'X' => format!("{:X}", number as i64),
                'o' => format!("{:o}", number as i64),
                'f' | 'F' => format!("{number:.decimals$}"),
                'e' | 'g' | 'G' | 'E' => general(number, decimals),
                'c' => match value {
                    Value::Number(code) => char::from_u32(code as u32).into_iter().collect(),
                    value => value.text().chars().take(1).collect(),
                },
                's' => value.text().chars().take(precision.unwrap_or(usize::MAX)).collect(),
                other => return Err(format!("%{other}: invalid format")),
            })
        })
    }
}
