//! Compares an object with the fields that a check expects. Fields that the check does not name are ignored. Lists with
//! a merge key, as in Kubernetes' strategic merge patch, are compared by that key instead of by order.
//! Quantities are compared by their amount.

use labkit_api::Quantity;
use labkit_syntax::template::plain_text;
use serde_json::Value;

/// A field that differs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Difference {
    /// For example `spec.containers[name=web].image`.
    pub path: String,
    pub expected: Value,
    /// The value at the path, or the whole list if it lacks the item that the path ends with.
    pub actual: Option<Value>,
}

impl Difference {
    /// The actual value for the evidence.
    pub fn actual_text(&self) -> String {
        self.actual.as_ref().map_or_else(|| "absent".to_owned(), Value::to_string)
    }

    /// The path of the list, if the difference is a missing item.
    pub fn list_path(&self) -> Option<&str> {
        let is_list = self.actual.as_ref().is_some_and(Value::is_array) && !self.expected.is_array();
        Some(self.path.strip_suffix(']').filter(|_| is_list)?.rsplit_once('[')?.0)
    }
}

/// Returns all differences, and the number of values that were compared.
pub(crate) fn compare(expected: &Value, actual: &Value) -> (Vec<Difference>, u32) {
    let mut found = Comparison { differences: Vec::new(), leaves: 0 };
    found.value(String::new(), expected, Some(actual));
    (found.differences, found.leaves)
}

/// Merge keys of Kubernetes lists.
const MERGE_KEYS: [&str; 10] =
    ["name", "type", "containerPort", "port", "key", "ip", "uid", "mountPath", "devicePath", "topologyKey"];

/// Fields whose value is a quantity, or a map from resources to quantities. Elsewhere, `1.20` is not the same as `1.2`.
const QUANTITY_FIELDS: [&str; 18] = [
    "allocatable",
    "allocatedResources",
    "averageValue",
    "capacity",
    "default",
    "defaultRequest",
    "divisor",
    "hard",
    "limits",
    "max",
    "maxLimitRequestRatio",
    "min",
    "overhead",
    "podFixed",
    "requests",
    "sizeLimit",
    "usage",
    "used",
];

/// Maps of text, whose keys are chosen by the user.
const TEXT_FIELDS: [&str; 6] = ["annotations", "data", "labels", "matchLabels", "nodeSelector", "selector"];

const MANAGED_FIELDS: &str = "metadata.managedFields";

/// Fields that identify an entry of managedFields. Its order is not stable, because the server sorts the entries by
/// time.
const OWNER_FIELDS: [&str; 3] = ["manager", "operation", "subresource"];

struct Comparison {
    differences: Vec<Difference>,
    leaves: u32,
}

impl Comparison {
    fn value(&mut self, path: String, expected: &Value, actual: Option<&Value>) {
        match (expected, actual) {
            (Value::Object(expected), Some(Value::Object(actual))) => {
                for (name, expected) in expected {
                    let found = actual.get(name);
                    let is_same =
                        is_quantity(&path, name) && found.is_some_and(|found| amounts_equal(expected, found));
                    let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                    self.value(path, expected, if is_same { Some(expected) } else { found });
                }
            }
            (Value::Array(expected), Some(Value::Array(actual))) => self.list(&path, expected, actual),
            (_, None) if expected.is_null() => self.leaves += 1,
            (_, None) => self.absent(path, expected),
            (_, Some(actual)) if scalars_equal(expected, actual) => self.leaves += 1,
            (_, Some(actual)) => self.differs(path, expected, Some(actual.clone())),
        }
    }

    fn list(&mut self, path: &str, expected: &[Value], actual: &[Value]) {
        if path.ends_with(MANAGED_FIELDS) {
            for (index, item) in expected.iter().enumerate() {
                let is_meant = |actual: &&Value| {
                    OWNER_FIELDS.iter().all(|key| item.get(key).is_none_or(|id| *id == actual[key]))
                };
                let path = format!("{path}[{index}]");
                match actual.iter().find(is_meant) {
                    Some(found) => self.value(path, item, Some(found)),
                    None => self.absent(path, item),
                }
            }
        } else if let Some(key) = merge_key(expected, actual) {
            for item in expected {
                let id = &item[key];
                let found = actual.iter().find(|actual| scalars_equal(id, &actual[key]));
                let name = plain_text(id);
                let path = format!("{path}[{key}={name}]");
                match found {
                    Some(found) => self.value(path, item, Some(found)),
                    None => self.differs(path, item, Some(actual.to_vec().into())),
                }
            }
        } else if expected.iter().all(|item| !item.is_object() && !item.is_array()) {
            // A list of scalars, such as finalizers, is compared as a set.
            for (index, item) in expected.iter().enumerate() {
                if actual.iter().any(|actual| scalars_equal(item, actual)) {
                    self.leaves += 1;
                } else {
                    self.differs(format!("{path}[{index}]"), item, Some(actual.to_vec().into()));
                }
            }
        } else {
            for (index, item) in expected.iter().enumerate() {
                let path = format!("{path}[{index}]");
                match actual.get(index) {
                    Some(actual) => self.value(path, item, Some(actual)),
                    None => self.absent(path, item),
                }
            }
        }
        if expected.is_empty() && !actual.is_empty() {
            self.differs(path.to_owned(), &Value::Array(Vec::new()), Some(actual.to_vec().into()));
        }
    }

    fn absent(&mut self, path: String, expected: &Value) {
        self.differs(path, expected, None);
    }

    fn differs(&mut self, path: String, expected: &Value, actual: Option<Value>) {
        self.leaves += 1;
        self.differences.push(Difference { path, expected: expected.clone(), actual });
    }
}

/// The first merge key that every item of both lists has and that is unique among the expected items.
fn merge_key(expected: &[Value], actual: &[Value]) -> Option<&'static str> {
    MERGE_KEYS.into_iter().find(|key| {
        let scalar =
            |item: &Value| item.get(*key).is_some_and(|value| !value.is_object() && !value.is_array());
        let mut ids: Vec<String> = expected.iter().map(|item| item[*key].to_string()).collect();
        ids.sort();
        ids.dedup();
        !expected.is_empty() && ids.len() == expected.len() && expected.iter().chain(actual).all(scalar)
    })
}

/// Whether a field of the object at `path` holds a quantity.
fn is_quantity(path: &str, name: &str) -> bool {
    let parent = path.rsplit('.').next().unwrap_or_default();
    // `target.value` and `current.value` are those of a HorizontalPodAutoscaler's metric.
    QUANTITY_FIELDS.contains(&parent)
        || (QUANTITY_FIELDS.contains(&name) && !TEXT_FIELDS.contains(&parent))
        || matches!((parent, name), ("target" | "current", "value"))
}

fn amounts_equal(expected: &Value, actual: &Value) -> bool {
    Quantity::from_value(expected).is_ok_and(|expected| Quantity::from_value(actual) == Ok(expected))
}

/// Compares two scalars. Numbers are compared by value, so 1 equals 1.0.
fn scalars_equal(expected: &Value, actual: &Value) -> bool {
    match (expected, actual) {
        (Value::Number(expected), Value::Number(actual)) => {
            expected == actual || expected.as_f64() == actual.as_f64()
        }
        (expected, actual) => expected == actual,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(expected: Value, actual: Value, differences: &[&str]) {
        let (found, _) = compare(&expected, &actual);
        let found: Vec<String> =
            found.iter().map(|d| format!("{}: {} != {}", d.path, d.expected, d.actual_text())).collect();
        assert_eq!(found, differences);
    }

    #[test]
    fn only_expected_fields_are_compared() {
        check(json!({"spec": {"replicas": 3}}), json!({"spec": {"replicas": 3, "paused": true}}), &[]);
        check(json!({"spec": {"replicas": 3}}), json!({"spec": {"replicas": 2}}), &["spec.replicas: 3 != 2"]);
        check(json!({"spec": {"nodeName": null}}), json!({"spec": {}}), &[]);
        check(json!({"a": 1, "b": 2}), json!({}), &["a: 1 != absent", "b: 2 != absent"]);
        check(json!({"weight": 1}), json!({"weight": 1.0}), &[]);
    }

    #[test]
    fn quantities_are_compared_by_their_amount() {
        let hard =
            |cpu: Value, memory: &str| json!({"spec": {"hard": {"requests.cpu": cpu, "memory": memory}}});
        check(hard(json!("0.5"), "1024Mi"), hard(json!("500m"), "1Gi"), &[]);
        check(hard(json!(2), "1e3"), hard(json!("2"), "1k"), &[]);
        check(hard(json!(0.5), "1G"), hard(json!("500m"), "1Gi"), &[r#"spec.hard.memory: "1G" != "1Gi""#]);
        check(json!({"emptyDir": {"sizeLimit": "0.5Gi"}}), json!({"emptyDir": {"sizeLimit": "512Mi"}}), &[]);
        let text = |version: &str| json!({"data": {"max": version}, "value": version});
        check(text("1.20"), text("1.2"), &[r#"data.max: "1.20" != "1.2""#, r#"value: "1.20" != "1.2""#]);
    }

    #[test]
    fn keyed_lists_are_compared_by_key() {
        let actual =
            json!({"containers": [{"name": "log", "image": "busybox"}, {"name": "web", "image": "nginx"}]});
        check(json!({"containers": [{"name": "web", "image": "nginx"}]}), actual.clone(), &[]);
        let expected = json!({"containers": [{"name": "web", "image": "httpd"}, {"name": "db"}]});
        let differences = [
            r#"containers[name=web].image: "httpd" != "nginx""#,
            r#"containers[name=db]: {"name":"db"} != [{"name":"log","image":"busybox"},{"name":"web","image":"nginx"}]"#,
        ];
        check(expected, actual, &differences);
        let conditions = json!({"conditions": [{"type": "Ready", "status": "True"}, {"type": "Initialized", "status": "True"}]});
        check(json!({"conditions": [{"type": "Ready", "status": "True"}]}), conditions, &[]);
    }

    #[test]
    fn managed_fields_are_compared_by_their_owner() {
        let entry = |manager: &str, owned: &str| json!({"manager": manager, "operation": "Update", "fieldsV1": {owned: {}}});
        let object = |entries: &[Value]| json!({"metadata": {"managedFields": entries}});
        let actual = object(&[entry("kubectl", "f:data"), entry("kubelet", "f:status")]);
        let same = json!({"metadata": {"managedFields": [{"manager": "kubelet", "operation": "Update"}]}});
        check(same, actual.clone(), &[]);
        let absent = [r#"metadata.managedFields[0]: {"manager":"eve"} != absent"#];
        check(object(&[json!({"manager": "eve"})]), actual, &absent);
    }

    #[test]
    fn plain_lists_are_sets_and_other_lists_are_in_order() {
        check(json!(["b"]), json!(["a", "b"]), &[]);
        check(json!(["c"]), json!(["a"]), &[r#"[0]: "c" != ["a"]"#]);
        check(json!([]), json!(["a"]), &[r#": [] != ["a"]"#]);
        check(json!([{"x": 1}, {"x": 2}]), json!([{"x": 2}, {"x": 1}]), &["[0].x: 1 != 2", "[1].x: 2 != 1"]);
    }
}
