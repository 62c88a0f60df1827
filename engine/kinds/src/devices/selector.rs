//! Validation of the CEL expressions that select devices. They are compiled, but never evaluated. Counterpart:
//! `k8s.io/dynamic-resource-allocation/cel`.

use std::sync::LazyLock;

use labkit_api::StatusCause;
use labkit_expr::{CelType, Checker, Dialect, Shape};
use serde_json::Value;

use super::validate_list;
use crate::json::text;
use crate::validation::field;

const SELECTORS_MAX: usize = 32;
const EXPRESSION_BYTES_MAX: usize = 10 * 1024;
/// `CELSelectorExpressionMaxCost`.
const COST_MAX: u64 = 1_000_000;

/// The variable `device`, with upstream's size limits.
static DEVICE: LazyLock<Shape> = LazyLock::new(|| {
    let by_domain = |value: Shape| Shape::map(Shape::map(value, 32), 32);
    let fields = [
        ("driver", Shape::new(CelType::STRING, 63)),
        ("allowMultipleAllocations", Shape::new(CelType::BOOL, 0)),
        ("attributes", by_domain(Shape::new(CelType::Dyn, 64))),
        ("capacity", by_domain(Shape::new(CelType::named("kubernetes.Quantity"), 0))),
    ];
    let fields = fields.map(|(name, shape)| (name.to_owned(), shape));
    Shape::new(CelType::object("kubernetes.DRADevice", fields.into()), 0)
});

pub(crate) fn validate_all(selectors: &[Value], path: &str) -> Vec<StatusCause> {
    validate_list(selectors, SELECTORS_MAX, path, |selector, path| match selector.get("cel") {
        None => vec![field::required(format!("{path}.cel"), "")],
        Some(cel) => {
            validate(text(cel, "expression"), &format!("{path}.cel.expression")).into_iter().collect()
        }
    })
}

fn validate(expression: &str, path: &str) -> Option<StatusCause> {
    if expression.len() > EXPRESSION_BYTES_MAX {
        return Some(field::too_long(path, EXPRESSION_BYTES_MAX));
    }
    let checker = Checker::new(Dialect::DeviceSelectors).with("device", DEVICE.of.clone());
    let detail = match checker.check(expression) {
        Err(report) => format!("compilation failed: {report}"),
        Ok(checked) if ![CelType::BOOL, CelType::Dyn].contains(&checked.result) => {
            format!("must evaluate to bool or the unknown type, not {}", checked.result)
        }
        Ok(checked) => {
            let is_too_complex = checked.max_cost(&DEVICE) > COST_MAX;
            return is_too_complex.then(|| field::forbidden(path, "too complex, exceeds cost limit"));
        }
    };
    Some(field::invalid(path, expression, &detail))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(expression: &str, expected: &[&str]) {
        field::check(validate_all(&[json!({"cel": {"expression": expression}})], "s"), expected);
    }

    #[test]
    fn expressions_of_the_documentation_are_accepted() {
        check("device.driver == \"gpu.example.com\"", &[]);
        check("device.attributes[\"gpu.example.com\"].model == \"a100\"", &[]);
        check("device.attributes[\"gpu.example.com\"].isShared", &[]);
        check("device.capacity[\"gpu.example.com\"].memory.compareTo(quantity(\"10Gi\")) >= 0", &[]);
        check("device.attributes[\"a.example\"].version.isGreaterThan(semver(\"1.2.0\"))", &[]);
        check("cel.bind(gpu, device.attributes[\"gpu.example.com\"], gpu.big && gpu.new)", &[]);
        check("\"gpu.example.com\" in device.attributes && device.allowMultipleAllocations", &[]);
    }

    #[test]
    fn an_invalid_expression_is_reported_with_its_position() {
        check(
            "device.attribute[\"a.example\"].big",
            &[
                "s[0].cel.expression: Invalid value: \"device.attribute[\\\"a.example\\\"].big\": compilation failed: \
               ERROR: <input>:1:7: undefined field 'attribute'\n | device.attribute[\"a.example\"].big\n | ......^",
            ],
        );
        check(
            "device.driver",
            &[
                "s[0].cel.expression: Invalid value: \"device.driver\": must evaluate to bool or the unknown type, \
               not string",
            ],
        );
        let errors = validate_all(&[json!({"cel": {"expression": "device.driver =="}})], "s");
        assert!(errors[0].message.contains("compilation failed: ERROR: <input>:1:"), "{errors:?}");
        field::check(validate_all(&[json!({})], "s"), &["s[0].cel: Required value"]);
    }
}
