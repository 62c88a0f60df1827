//! Resource quantities. Counterpart: `quantity.go` in Kubernetes' library.

use std::sync::Arc;

use labkit_api::Quantity;

use crate::failure::Failure;
use crate::value::Value;

#[derive(Debug, Clone, Copy)]
pub struct Amount {
    pub(crate) quantity: Quantity,
    /// Whether upstream holds it as a whole number. That depends on how it was written: `1` is one, `1000m` is not.
    is_whole: bool,
}

impl Amount {
    fn parse(text: &str) -> Result<Amount, String> {
        let quantity = Quantity::parse(text)?;
        let (number, suffix) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
        let digits = number.trim_start_matches(['+', '-', '0']);
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let digits = whole.len().max(1) + fraction.len();
        let is_whole = match suffix.strip_suffix('i').and_then(|prefix| "KMGTPE".find(prefix)) {
            Some(index) => fraction.is_empty() && digits + 3 * (index + 1) <= 14,
            None if digits > 18 => false,
            None => Quantity::parse(&format!("1{suffix}"))
                .is_ok_and(|unit| unit >= Quantity::new(10_i64.pow(fraction.len() as u32))),
        };
        Ok(Amount { quantity, is_whole })
    }

    fn integer(self) -> Option<i64> {
        self.quantity.value().try_into().ok().filter(|_| self.is_whole)
    }

    fn double(self) -> Result<f64, String> {
        // A sum has the format of its first term, and a quantity with an exponent is written like a double.
        let one = Quantity::parse("1e0")?;
        Ok((one + self.quantity - one).to_string().parse().unwrap_or(f64::NAN))
    }
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Int};
    let (own, other) = match (name, arguments) {
        ("quantity", [Value::String(text)]) => return Ok(Value::Quantity(Arc::new(Amount::parse(text)?))),
        ("isQuantity", [Value::String(text)]) => return Ok(Bool(Quantity::parse(text).is_ok())),
        (_, [Value::Quantity(own)]) => (**own, None),
        (_, [Value::Quantity(own), Value::Quantity(other)]) => (**own, Some(**other)),
        ("add" | "sub", [Value::Quantity(own), Int(other)]) => {
            (**own, Some(Amount { quantity: Quantity::new(*other), is_whole: true }))
        }
        _ => return Err(Failure::NotInLibrary),
    };
    Ok(match (name, other) {
        ("sign", None) => Int(own.quantity.value().signum() as i64),
        ("isInteger", None) => Bool(own.integer().is_some()),
        ("asInteger", None) => Int(own.integer().ok_or("cannot convert value to integer")?),
        ("asApproximateFloat", None) => Value::Double(own.double()?),
        ("isGreaterThan", Some(other)) => Bool(own.quantity > other.quantity),
        ("isLessThan", Some(other)) => Bool(own.quantity < other.quantity),
        ("compareTo", Some(other)) => Int(own.quantity.cmp(&other.quantity) as i64),
        ("add" | "sub", Some(other)) => {
            let quantity =
                if name == "add" { own.quantity + other.quantity } else { own.quantity - other.quantity };
            let is_whole = [own, other].iter().all(|term| term.is_whole || term.quantity.is_zero());
            Value::Quantity(Arc::new(Amount { quantity, is_whole }))
        }
        _ => return Err(Failure::NotInLibrary),
    })
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn quantities_are_compared_and_added() {
        holds("quantity('1Gi').isGreaterThan(quantity('1G')) && quantity('500m').isLessThan(quantity('1'))");
        holds("quantity('0.5k') == quantity('500') && quantity('1').compareTo(quantity('2')) == -1");
        holds("quantity('1Ki').add(6).sub(quantity('1k')).asInteger() == 30 && sign(quantity('-1n')) == -1");
        holds(
            "quantity('-1n').asApproximateFloat() == -1e-9 && quantity('1.5Ki').asApproximateFloat() == 1536.0",
        );
        holds("isQuantity('1.5Gi') && !isQuantity('1 Gi') && !isQuantity('')");
        fails("quantity('1kk')", "unable to parse quantity's suffix");
    }

    #[test]
    fn the_notation_decides_what_is_an_integer() {
        holds("['7', '1.5k', '2Gi', '1e3'].all(q, quantity(q).isInteger())");
        holds("!['1000m', '1.0', '1.5Gi', '100E'].exists(q, quantity(q).isInteger())");
        fails("quantity('500m').asInteger()", "cannot convert value to integer");
    }
}
