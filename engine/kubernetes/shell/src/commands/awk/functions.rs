//! The functions of awk, and its patterns.

use regex::bytes::Regex;

use super::interpreter::{Interpreter, TEXT_MAX};
use super::parser::{Expression, pattern_of};
use super::value::Value;

impl Interpreter {
    pub(super) fn compiled(&mut self, text: &str) -> Result<Regex, String> {
        if let Some(known) = self.patterns.get(text) {
            return Ok(known.clone());
        }
        let pattern = pattern_of(text)?;
        self.patterns.insert(text.to_owned(), pattern.clone());
        Ok(pattern)
    }

    /// Returns the pattern of an argument: `/re/`, or a text that contains one.
    pub(super) fn pattern(&mut self, expression: &Expression) -> Result<Regex, String> {
        match expression {
            Expression::Pattern(pattern) => Ok(pattern.clone()),
            other => {
                let text = self.value(other)?.text();
                self.compiled(&text)
            }
        }
    }

    pub(super) fn call(&mut self, name: &str, arguments: &[Expression]) -> Result<Value, String> {
        let missing = || format!("{name} needs more arguments");
        match (name, arguments) {
            ("sprintf", arguments) => return self.formatted(arguments).map(Value::Text),
            ("length", [Expression::Variable(array)]) if self.arrays.contains_key(array) => {
                return Ok(Value::Number(self.arrays[array].len() as f64));
            }
            ("split", [text, Expression::Variable(array), separator @ ..]) => {
                let text = self.value(text)?.text();
                let separator = match separator.first() {
                    None => self.variable("FS").text(),
                    Some(Expression::Pattern(pattern)) => pattern.as_str().to_owned(),
                    Some(other) => self.value(other)?.text(),
                };
                let parts = self.split(&text, &separator)?;
                let count = parts.len();
                let parts = parts.into_iter().enumerate();
                let elements =
                    parts.map(|(index, part)| ((index + 1).to_string(), Value::Input(part))).collect();
                self.arrays.insert(array.clone(), elements);
                return Ok(Value::Number(count as f64));
            }
            ("sub" | "gsub", [pattern, replacement, target @ ..]) => {
                return self.substitute(name == "gsub", pattern, replacement, target.first());
            }
            ("match", [text, pattern]) => {
                let (text, pattern) = (self.value(text)?.text(), self.pattern(pattern)?);
                let found = pattern.find(text.as_bytes()).map(|found| (found.start(), found.end()));
                let count =
                    |end: usize| String::from_utf8_lossy(&text.as_bytes()[..end]).chars().count() as f64;
                let (start, length) =
                    found.map_or((0.0, -1.0), |(start, end)| (count(start) + 1.0, count(end) - count(start)));
                self.variables.insert("RSTART".to_owned(), Value::Number(start));
                self.variables.insert("RLENGTH".to_owned(), Value::Number(length));
                return Ok(Value::Number(start));
            }
            _ => {}
        }
        let mut values = Vec::new();
        for argument in arguments {
            values.push(self.value(argument)?);
        }
        let first = match values.first() {
            Some(first) => first.clone(),
            None if name == "length" => self.fields[0].clone(),
            None => return Err(missing()),
        };
        let number = |function: fn(f64) -> f64| Value::Number(function(first.number()));
        Ok(match name {
            "length" => Value::Number(first.text().chars().count() as f64),
            "tolower" => Value::Text(first.text().to_lowercase()),
            "toupper" => Value::Text(first.text().to_uppercase()),
            "int" => number(f64::trunc),
            "sqrt" => number(f64::sqrt),
            "exp" => number(f64::exp),
            "log" => number(f64::ln),
            "sin" => number(f64::sin),
            "cos" => number(f64::cos),
            "atan2" => Value::Number(first.number().atan2(values.get(1).ok_or_else(missing)?.number())),
            "index" => {
                let (text, wanted) = (first.text(), values.get(1).ok_or_else(missing)?.text());
                let place = text.find(&wanted).map_or(0, |start| text[..start].chars().count() + 1);
                Value::Number(place as f64)
            }
            // substr
            _ => {
                let start = values.get(1).ok_or_else(missing)?.number().round();
                let end = values.get(2).map_or(f64::INFINITY, |length| start + length.number().round());
                let within = |index: usize| (index as f64 + 1.0) >= start && (index as f64 + 1.0) < end;
                let letters = first.text();
                let part = letters.chars().enumerate().filter(|(index, _)| within(*index));
                Value::Text(part.map(|(_, letter)| letter).collect())
            }
        })
    }

    pub(super) fn substitute(
        &mut self,
        is_global: bool,
        pattern: &Expression,
        replacement: &Expression,
        target: Option<&Expression>,
    ) -> Result<Value, String> {
        let line = Expression::Field(Box::new(Expression::Number(0.0)));
        let target = target.unwrap_or(&line);
        let (pattern, replacement) = (self.pattern(pattern)?, self.value(replacement)?.text());
        let text = self.value(target)?.text();
        let (mut replaced, mut end, mut count) = (Vec::new(), 0, 0);
        for found in pattern.find_iter(text.as_bytes()).take(if is_global { usize::MAX } else { 1 }) {
            replaced.extend_from_slice(&text.as_bytes()[end..found.start()]);
            let mut letters = replacement.chars().peekable();
            while let Some(letter) = letters.next() {
                match letter {
                    '&' => replaced.extend_from_slice(found.as_bytes()),
                    '\\' if letters.next_if_eq(&'&').is_some() => replaced.push(b'&'),
                    letter => replaced.extend_from_slice(letter.encode_utf8(&mut [0; 4]).as_bytes()),
                }
            }
            (end, count) = (found.end(), count + 1);
            if replaced.len() > TEXT_MAX {
                return Err("a text is too long".to_owned());
            }
        }
        if count > 0 {
            replaced.extend_from_slice(&text.as_bytes()[end..]);
            self.set(target, Value::Text(String::from_utf8_lossy(&replaced).into_owned()))?;
        }
        Ok(Value::Number(f64::from(count)))
    }
}
