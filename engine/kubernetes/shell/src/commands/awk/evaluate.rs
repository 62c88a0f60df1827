//! Evaluates expressions, and assigns variables and fields.

use std::cmp::Ordering;

use super::interpreter::{ASSIGNED_MAX, FIELDS_MAX, Interpreter, SUBSEP, TEXT_MAX};
use super::parser::Expression;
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
            Expression::Binary(operator, left, right) => self.binary(operator, left, right)?,
            Expression::Assign(target, operator, value) => {
                let mut value = self.value(value)?;
                if !operator.is_empty() {
                    let before = self.value(target)?.number();
                    value = Value::Number(arithmetic(operator, before, value.number())?);
                }
                self.set(target, value.clone())?;
                value
            }
            Expression::Increment(target, step, returns_before) => {
                let before = self.value(target)?.number();
                self.set(target, Value::Number(before + step))?;
                Value::Number(if *returns_before { before } else { before + step })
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

    pub(super) fn binary(
        &mut self,
        operator: &str,
        left: &Expression,
        right: &Expression,
    ) -> Result<Value, String> {
        if matches!(operator, "&&" | "||") {
            let first = self.value(left)?.is_true();
            let is_decided = first == (operator == "||");
            return Ok(if is_decided { first.into() } else { self.value(right)?.is_true().into() });
        }
        let left = self.value(left)?;
        if matches!(operator, "~" | "!~") {
            let pattern = self.pattern(right)?;
            return Ok((pattern.is_match(left.text().as_bytes()) == (operator == "~")).into());
        }
        let right = self.value(right)?;
        if operator.is_empty() {
            let text = left.text() + &right.text();
            return if text.len() > TEXT_MAX {
                Err("a text is too long".to_owned())
            } else {
                Ok(Value::Text(text))
            };
        }
        let holds: fn(Ordering) -> bool = match operator {
            "<" => Ordering::is_lt,
            "<=" => Ordering::is_le,
            "==" => Ordering::is_eq,
            "!=" => Ordering::is_ne,
            ">" => Ordering::is_gt,
            ">=" => Ordering::is_ge,
            operator => return arithmetic(operator, left.number(), right.number()).map(Value::Number),
        };
        Ok(match (left.as_number(), right.as_number()) {
            (Some(left), Some(right)) => left.partial_cmp(&right).is_some_and(holds),
            _ => holds(left.text().cmp(&right.text())),
        }
        .into())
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

fn arithmetic(operator: &str, left: f64, right: f64) -> Result<f64, String> {
    Ok(match operator {
        "+" => left + right,
        "-" => left - right,
        "*" => left * right,
        "/" | "%" if right == 0.0 => return Err("division by zero".to_owned()),
        "/" => left / right,
        "%" => left % right,
        _ => left.powf(right),
    })
}
