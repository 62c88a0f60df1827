//! Evaluates expressions, and assigns variables and fields.

use std::cmp::Ordering;

use super::interpreter::{ASSIGNED_MAX, FIELDS_MAX, Interpreter, SUBSEP, TEXT_MAX};
use super::parser::{Arithmetic, Expression, Operator};
use super::value::Value;

impl Interpreter {
    pub(super) fn variable(&self, name: &str) -> Value {
        match name {
            "NF" => Value::Number((self.fields.len() - 1) as f64),
            name => self.variables.get(name).cloned().unwrap_or_default(),
        }
    }

    pub(super) fn key(&mut self, index: &[Expression]) -> Result<String, String> {
        let mut parts = Vec::new();
        for part in index {
            parts.push(self.value(part)?.text());
        }
        Ok(parts.join(SUBSEP))
    }

    pub(super) fn field_index(&mut self, index: &Expression) -> Result<usize, String> {
        let index = self.value(index)?.number();
        if index >= 0.0 && index < FIELDS_MAX as f64 {
            Ok(index as usize)
        } else {
            Err(format!("there is no field {index}"))
        }
    }

    pub(super) fn value(&mut self, expression: &Expression) -> Result<Value, String> {
        Ok(match expression {
            Expression::Number(number) => Value::Number(*number),
            Expression::Text(text) => Value::Text(text.clone()),
            Expression::Pattern(pattern) => pattern.is_match(self.fields[0].text().as_bytes()).into(),
            Expression::Variable(name) => self.variable(name),
            Expression::Element(array, index) => {
                let key = self.key(index)?;
                self.arrays.entry(array.clone()).or_default().entry(key).or_default().clone()
            }
            Expression::Field(index) => {
                let index = self.field_index(index)?;
                self.fields.get(index).cloned().unwrap_or_default()
            }
            Expression::Not(inner) => (!self.value(inner)?.is_true()).into(),
            Expression::Minus(inner) => Value::Number(-self.value(inner)?.number()),
            Expression::Group(inner) => self.value(inner)?,
            Expression::Binary(operator, left, right) => self.binary(*operator, left, right)?,
            Expression::Assign(target, operation, value) => {
                let mut value = self.value(value)?;
                if let Some(operation) = *operation {
                    value = arithmetic(operation, self.value(target)?.number(), value.number())?;
                }
                self.set(target, value.clone())?;
                value
            }
            Expression::PostIncrement(target, step) => {
                let before = self.value(target)?.number();
                self.set(target, Value::Number(before + step))?;
                Value::Number(before)
            }
            Expression::In(index, array) => {
                let key = self.key(index)?;
                self.arrays.get(array).is_some_and(|array| array.contains_key(&key)).into()
            }
            Expression::Choice(condition, yes, no) => {
                let holds = self.value(condition)?.is_true();
                self.value(if holds { yes } else { no })?
            }
            Expression::Call(name, arguments) => self.call(name, arguments)?,
        })
    }

    fn binary(&mut self, operator: Operator, left: &Expression, right: &Expression) -> Result<Value, String> {
        let left = self.value(left)?;
        Ok(match operator {
            Operator::Or => (left.is_true() || self.value(right)?.is_true()).into(),
            Operator::And => (left.is_true() && self.value(right)?.is_true()).into(),
            Operator::Matches => self.pattern(right)?.is_match(left.text().as_bytes()).into(),
            Operator::DoesNotMatch => (!self.pattern(right)?.is_match(left.text().as_bytes())).into(),
            Operator::Compare(holds) => compare(&left, &self.value(right)?).is_some_and(holds).into(),
            Operator::Concatenate => {
                let text = left.text() + &self.value(right)?.text();
                if text.len() > TEXT_MAX {
                    return Err("a text is too long".to_owned());
                }
                Value::Text(text)
            }
            Operator::Arithmetic(operation) => {
                arithmetic(operation, left.number(), self.value(right)?.number())?
            }
        })
    }

    pub(super) fn set(&mut self, target: &Expression, value: Value) -> Result<(), String> {
        if let Value::Text(text) | Value::Input(text) = &value {
            self.assigned += text.len();
        }
        if self.assigned > ASSIGNED_MAX {
            return Err("the program uses too much memory".to_owned());
        }
        match target {
            Expression::Variable(name) if name == "RS" => {
                return Err("labkit's awk reads lines: RS cannot be changed".to_owned());
            }
            Expression::Variable(name) if name == "NF" => {
                let count = (value.number().max(0.0) as usize).min(FIELDS_MAX);
                self.fields.resize(count + 1, Value::Input(String::new()));
                self.join_fields();
            }
            Expression::Variable(name) => drop(self.variables.insert(name.clone(), value)),
            Expression::Element(array, index) => {
                let key = self.key(index)?;
                self.arrays.entry(array.clone()).or_default().insert(key, value);
            }
            Expression::Field(index) => match self.field_index(index)? {
                0 => self.set_line(value.text())?,
                index => {
                    if index >= self.fields.len() {
                        self.fields.resize(index + 1, Value::Input(String::new()));
                    }
                    self.fields[index] = value;
                    self.join_fields();
                }
            },
            _ => return Err("only variables and fields can be assigned".to_owned()),
        }
        Ok(())
    }

    /// Makes the line from its fields.
    pub(super) fn join_fields(&mut self) {
        let separator = self.variable("OFS").text();
        let texts: Vec<String> = self.fields[1..].iter().map(Value::text).collect();
        self.fields[0] = Value::Input(texts.join(&separator));
    }

    pub(super) fn set_line(&mut self, line: String) -> Result<(), String> {
        let separator = self.variable("FS").text();
        let parts = self.split(&line, &separator)?;
        self.fields = [line].into_iter().chain(parts).map(Value::Input).collect();
        Ok(())
    }

    pub(super) fn split(&mut self, text: &str, separator: &str) -> Result<Vec<String>, String> {
        let mut letters = separator.chars();
        Ok(match (letters.next(), letters.next()) {
            _ if text.is_empty() => Vec::new(),
            (Some(' '), None) => text.split_whitespace().map(str::to_owned).collect(),
            (None, _) => text.chars().map(String::from).collect(),
            (Some(letter), None) => text.split(letter).map(str::to_owned).collect(),
            _ => {
                let pattern = self.compiled(separator)?;
                let parts = pattern.split(text.as_bytes());
                parts.map(|part| String::from_utf8_lossy(part).into_owned()).collect()
            }
        })
    }
}

/// Compares two values as numbers if both are numbers, and otherwise as texts.
fn compare(left: &Value, right: &Value) -> Option<Ordering> {
    match (left.as_number(), right.as_number()) {
        (Some(left), Some(right)) => left.partial_cmp(&right),
        _ => Some(left.text().cmp(&right.text())),
    }
}

fn arithmetic(operation: Arithmetic, left: f64, right: f64) -> Result<Value, String> {
    Ok(Value::Number(match operation {
        Arithmetic::Add => left + right,
        Arithmetic::Subtract => left - right,
        Arithmetic::Multiply => left * right,
        Arithmetic::Divide | Arithmetic::Remainder if right == 0.0 => {
            return Err("division by zero".to_owned());
        }
        Arithmetic::Divide => left / right,
        Arithmetic::Remainder => left % right,
        Arithmetic::Power => left.powf(right),
    }))
}
