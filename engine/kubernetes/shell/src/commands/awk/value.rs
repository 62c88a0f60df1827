//! Values of an awk program: texts, numbers, and input that looks like a number.

/// Integers up to this size are printed without an exponent.
const INTEGER_MAX: f64 = 1e16;

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) enum Value {
    /// A variable without a value: `""` and 0.
    #[default]
    Unset,
    Number(f64),
    Text(String),
    /// Text from the input, which is compared as a number if it is one.
    Input(String),
}

impl Value {
    pub fn number(&self) -> f64 {
        match self {
            Value::Unset => 0.0,
            Value::Number(number) => *number,
            Value::Text(text) | Value::Input(text) => {
                let text = text.trim_start();
                text[..number_length(text)].parse().unwrap_or_default()
            }
        }
    }

    pub fn text(&self) -> String {
        match self {
            Value::Unset => String::new(),
            Value::Number(number) => number_text(*number, 6),
            Value::Text(text) | Value::Input(text) => text.clone(),
        }
    }

    pub fn is_true(&self) -> bool {
        match self.as_number() {
            Some(number) => number != 0.0,
            None => !self.text().is_empty(),
        }
    }

    /// Returns the value as a number if awk compares it numerically.
    pub fn as_number(&self) -> Option<f64> {
        match self {
            Value::Unset => Some(0.0),
            Value::Number(number) => Some(*number),
            Value::Input(text) => {
                let text = text.trim();
                (!text.is_empty() && number_length(text) == text.len()).then(|| self.number())
            }
            Value::Text(_) => None,
        }
    }
}

impl From<bool> for Value {
    fn from(holds: bool) -> Value {
        Value::Number(f64::from(u8::from(holds)))
    }
}

/// Returns the length of the number with which a text begins, or 0.
pub(super) fn number_length(text: &str) -> usize {
    let digits = |text: &str| text.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(text.len());
    let sign = usize::from(text.starts_with(['+', '-']));
    let whole = digits(&text[sign..]);
    let mut end = sign + whole;
    let mut fraction = 0;
    if text[end..].starts_with('.') {
        fraction = digits(&text[end + 1..]);
        end += 1 + fraction;
    }
    if whole + fraction == 0 {
        return 0;
    }
    if text[end..].starts_with(['e', 'E']) {
        let sign = usize::from(text[end + 1..].starts_with(['+', '-']));
        let exponent = digits(&text[end + 1 + sign..]);
        end += if exponent > 0 { 1 + sign + exponent } else { 0 };
    }
    end
}

/// Formats a number like C's `%.6g`, and an integer without an exponent.
pub(super) fn number_text(number: f64, precision: usize) -> String {
    if number.fract() == 0.0 && number.abs() < INTEGER_MAX {
        return format!("{number:.0}").replace("-0", if number == 0.0 { "0" } else { "-0" });
    }
    general(number, precision)
}

/// Formats a number like C's `%g`.
pub(super) fn general(number: f64, precision: usize) -> String {
    if !number.is_finite() {
        return number.to_string().to_lowercase();
    }
    let precision = precision.max(1);
    let scientific = format!("{number:.*e}", precision - 1);
    let (mantissa, exponent) = scientific.split_once('e').unwrap_or((&scientific, "0"));
    let exponent: i32 = exponent.parse().unwrap_or_default();
    let short = |text: &str| {
        if text.contains('.') {
            text.trim_end_matches('0').trim_end_matches('.').to_owned()
        } else {
            text.to_owned()
        }
    };
    if exponent < -4 || exponent >= i32::try_from(precision).unwrap_or(i32::MAX) {
        let sign = if exponent < 0 { '-' } else { '+' };
        return format!("{}e{sign}{:02}", short(mantissa), exponent.abs());
    }
    let decimals =
        usize::try_from(i32::try_from(precision).unwrap_or(i32::MAX) - 1 - exponent).unwrap_or_default();
    short(&format!("{number:.decimals$}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_look_like_those_of_c() {
        let expected = ["3", "0.1", "1e+20", "1.23457", "1e-05", "-2.5", "100000000", "0"];
        let numbers = [3.0, 0.1, 1e20, 1.234_567, 0.000_01, -2.5, 1e8, -0.0];
        assert_eq!(numbers.map(|number| number_text(number, 6)), expected);
        assert_eq!(["12ab", "-1.5e3x", ".", "+.5", "1e"].map(number_length), [2, 6, 0, 3, 1]);
    }
}
