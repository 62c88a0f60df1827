//! Obfuscates answers that a lab's file contains as constants, such as `equals: "'etcd3'"`. A student's copy has an
//! expression with the same value that spells the answer as indexes into a shuffled alphabet. The checks work as
//! before, but reading the file reveals no answer. This is not real protection: students can evaluate the expression or
//! try answers.

use labkit_notation::cel::Cel;
use labkit_sim::seed::fnv1a;
use serde_json::Value;

/// Replaces the constant answers in a lab's definition.
pub(crate) fn obfuscate(lab: &mut Value) {
    let tasks = lab.get_mut("tasks").and_then(Value::as_array_mut).into_iter().flatten();
    let checks = tasks.filter_map(|task| task.get_mut("checks")?.as_array_mut()).flatten();
    for answer in checks.filter_map(|check| check.get_mut("answer")) {
        for field in ["equals", "oneOf"] {
            let Some(mut source) = answer.get_mut(field) else { continue };
            if source.is_object() {
                let Some(cel) = source.get_mut("cel") else { continue };
                source = cel;
            }
            // The JSON of a plain list is an expression.
            let expression = source.as_str().map_or_else(|| source.to_string(), str::to_owned);
            if let Some(obfuscated) = obfuscate_expression(&expression) {
                *source = Value::String(obfuscated);
            }
        }
    }
}

/// Obfuscates a constant expression. Returns `None` for one that depends on the run or on a variant.
fn obfuscate_expression(source: &str) -> Option<String> {
    let value = evaluate_constant(source)?;
    let expression = expression_for(&value);
    // The original stays if the result exceeds the limits of an expression.
    (evaluate_constant(&expression) == Some(value)).then_some(expression)
}

/// Returns the value of an expression that is constant. An invalid one is left for the loader of the lab to report.
fn evaluate_constant(source: &str) -> Option<Value> {
    if source.contains("${") {
        return None;
    }
    Cel::compile(source).ok()?.constant()
}

/// Returns an obfuscated expression that evaluates to the value.
fn expression_for(value: &Value) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(bool) => format!("({} == 'true')", obfuscated(&bool.to_string())),
        Value::Number(number) => {
            format!("{}({})", if number.is_f64() { "double" } else { "int" }, obfuscated(&number.to_string()))
        }
        Value::String(text) => obfuscated(text),
        Value::Array(items) => {
            let items: Vec<String> = items.iter().map(expression_for).collect();
            format!("[{}]", items.join(", "))
        }
        Value::Object(fields) => {
            let entries: Vec<String> = fields
                .iter()
                .map(|(name, field)| format!("{}: {}", obfuscated(name), expression_for(field)))
                .collect();
            format!("{{{}}}", entries.join(", "))
        }
    }
}

/// Returns an expression that evaluates to the text.
fn obfuscated(text: &str) -> String {
    let alphabet = shuffled(text);
    let index_of = |letter: char| {
        alphabet.iter().position(|other| *other == letter).expect("it has every letter of the text")
    };
    let indexes: Vec<String> = text.chars().map(|letter| index_of(letter).to_string()).collect();
    let mut letters = String::new();
    for letter in alphabet {
        match letter {
            '\n' => letters.push_str("\\n"),
            '\t' => letters.push_str("\\t"),
            '\'' | '\\' => letters.extend(['\\', letter]),
            other => letters.push(other),
        }
    }
    format!("[{}].map(i, '{letters}'.charAt(i)).join()", indexes.join(","))
}

/// Returns letters, digits and the characters of the text in an order that depends only on the text, so that packing a
/// course twice gives the same bytes.
fn shuffled(text: &str) -> Vec<char> {
    let mut alphabet: Vec<char> = ('a'..='z').chain('A'..='Z').chain('0'..='9').chain(text.chars()).collect();
    alphabet.sort_unstable();
    alphabet.dedup();
    // A Fisher-Yates shuffle, with Knuth's linear congruential generator.
    let mut bits = fnv1a(text.as_bytes());
    for last in (1..alphabet.len()).rev() {
        bits = bits.wrapping_mul(0x5851_f42d_4c95_7f2d).wrapping_add(0x1405_7b7e_f767_814f);
        alphabet.swap(last, (bits >> 33) as usize % (last + 1));
    }
    alphabet
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_constant_expressions_are_obfuscated() {
        for source in
            ["etcd.term", "'code-${code}'", "web == null ? 'nothing' : 'all'", "answers.x", "pods.size()"]
        {
            assert_eq!(obfuscate_expression(source), None, "{source}");
        }
        for source in [
            "'etcd3'",
            "4300",
            "2.5",
            "['a', \"it's\"]",
            "true",
            "-3",
            "string(4300)",
            "{'a': 2.0}",
            "'가나'",
            r"'a\'b'",
            "''",
        ] {
            let obfuscated = obfuscate_expression(source).unwrap_or_else(|| panic!("{source} is readable"));
            assert_eq!(obfuscate_expression(source), Some(obfuscated.clone()), "the same each time");
            assert!(
                !obfuscated.contains("etcd3") && !obfuscated.contains("4300") && !obfuscated.contains("2.5"),
                "{obfuscated}"
            );
        }
    }

    #[test]
    fn a_list_of_answers_is_obfuscated() {
        let mut lab = serde_json::json!({"tasks": [{"checks": [{"answer": {"oneOf": ["coredns", 53]}}]}]});
        obfuscate(&mut lab);
        assert!(!lab.to_string().contains("coredns"), "{lab}");
    }
}
