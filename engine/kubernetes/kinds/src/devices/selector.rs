//! Validation of the CEL expressions that select devices. They are compiled, but never evaluated. Counterpart:
//! `k8s.io/dynamic-resource-allocation/cel`.

use std::sync::LazyLock;

use k8s_openapi::api::resource::v1;
use labkit_expr::{CelType, Checker, Dialect, Shape};

use crate::validation::cursor::{Field, fields};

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

pub(crate) fn validate_all(selectors: Field<Vec<v1::DeviceSelector>>) {
    for selector in selectors.at_most(32).items() {
        fields!(selector: v1::DeviceSelector { cel });
        fields!(cel: v1::CELDeviceSelector { expression });
        if !cel.is_set() {
            cel.required("");
        } else if expression.at_most_bytes(EXPRESSION_BYTES_MAX).text().len() <= EXPRESSION_BYTES_MAX {
            compile(expression);
        }
    }
}

fn compile(expression: Field<String>) {
    let checker = Checker::new(Dialect::DeviceSelectors).with("device", DEVICE.of.clone());
    match checker.check(expression.text()) {
        Err(report) => expression.invalid(&format!("compilation failed: {report}")),
        Ok(checked) if ![CelType::BOOL, CelType::Dyn].contains(&checked.result) => {
            expression.invalid(&format!("must evaluate to bool or the unknown type, not {}", checked.result));
        }
        Ok(checked) => {
            expression.forbidden_if(checked.max_cost(&DEVICE) > COST_MAX, "too complex, exceeds cost limit")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::{cursor::validate_value, field};
    use serde_json::json;

    #[track_caller]
    fn check(expression: &str, expected: &[&str]) {
        field::check(
            validate_value(&json!([{"cel": {"expression": expression}}]), "s", validate_all),
            expected,
        );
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
    }
}
