//! JSON patches, RFC 6902. Counterpart: `jsonPatcher` in `endpoints/handlers/patch.go`.

use json_patch::PatchOperation;
use labkit_api::{Status, StatusDetails};
use serde_json::{Map, Value};

use crate::codec::strict_json;

/// Maximum number of operations in a patch.
const OPERATIONS_MAX: usize = 10_000;
/// Maximum number of bytes that the `copy` operations of a patch may add: the size limit of a request body.
const COPY_BYTES_MAX: usize = crate::codec::decode::BODY_BYTES_MAX;
/// Maximum nesting depth of a patched document. The JSON parser cannot read deeper documents.
const LEVELS_MAX: usize = 127;

/// Parses a patch. Returns the error of `undecodable` (400) for an invalid one, 413 for one with too many operations.
pub(crate) fn read(
    value: Value,
    undecodable: impl Fn(String) -> Status,
) -> Result<json_patch::Patch, Status> {
    let Value::Array(operations) = &value else {
        let kind = labkit_api::protobuf::go_name(&value);
        return Err(undecodable(format!(
            "json: cannot unmarshal {kind} into Go value of type []handlers.jsonPatchOp"
        )));
    };
    if operations.len() > OPERATIONS_MAX {
        let message = format!(
            "The allowed maximum operations in a JSON patch is {OPERATIONS_MAX}, got {}",
            operations.len()
        );
        return Err(Status::failure(413, "RequestEntityTooLarge", message));
    }
    serde_json::from_value(value).map_err(|_| rejected_patch())
}

/// Returns the duplicate and the unknown fields of a patch, in the order of the document.
pub(super) fn strict_errors(text: &[u8], patch: &Value) -> Vec<String> {
    const KNOWN: [&str; 4] = ["op", "path", "from", "value"];
    let mut unknown = Vec::new();
    for (index, operation) in patch.as_array().into_iter().flatten().enumerate() {
        let fields = operation.as_object().into_iter().flat_map(Map::keys);
        let fields = fields.filter(|field| !KNOWN.contains(&field.as_str()));
        unknown.extend(fields.map(|field| format!("unknown field {:?}", format!("[{index}].{field}"))));
    }
    let errors = strict_json::with_unknown(text, &unknown);
    errors.into_iter().map(|error| format!("json patch {error}")).collect()
}

/// Applies all operations or none. Like upstream, the error does not say which operation failed.
pub(crate) fn apply(value: &mut Value, patch: &json_patch::Patch) -> Result<(), Status> {
    let mut copied = 0;
    // This is an upper bound, because counting the levels of a large document takes long. The levels are counted again
    // only if the bound exceeds the limit.
    let mut levels_at_most = nesting_depth(value);
    for operation in &patch.0 {
        if let PatchOperation::Copy(copy) = operation {
            copied += copy.from.resolve(value).map_or(0, |source| source.to_string().len());
            if copied > COPY_BYTES_MAX {
                return Err(rejected_patch());
            }
        }
        json_patch::patch_unsafe(value, std::slice::from_ref(operation)).map_err(|_| rejected_patch())?;
        levels_at_most += match operation {
            PatchOperation::Remove(_) | PatchOperation::Test(_) => 0,
            PatchOperation::Add(add) => add.path.count() + nesting_depth(&add.value),
            PatchOperation::Replace(replace) => nesting_depth(&replace.value),
            PatchOperation::Move(moved) => moved.path.count(),
            PatchOperation::Copy(copy) => copy.path.count(),
        };
        if levels_at_most > LEVELS_MAX {
            levels_at_most = nesting_depth(value);
        }
        if levels_at_most > LEVELS_MAX {
            return Err(rejected_patch());
        }
    }
    Ok(())
}

/// Returns the nesting depth. Iterative, because a patch can build a document deep enough to overflow the stack.
fn nesting_depth(value: &Value) -> usize {
    let mut deepest = 1;
    let mut left = vec![(value, 1)];
    while let Some((value, level)) = left.pop() {
        deepest = deepest.max(level);
        match value {
            Value::Object(fields) => left.extend(fields.values().map(|field| (field, level + 1))),
            Value::Array(items) => left.extend(items.iter().map(|item| (item, level + 1))),
            _ => {}
        }
    }
    deepest
}

/// Returns 422 with the message of upstream's `NewGenericServerResponse`.
fn rejected_patch() -> Status {
    let message = "the server rejected our request due to an error in our request";
    let mut status = Status::failure(422, "Invalid", message);
    status.details = Some(StatusDetails::default());
    status
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(patch: Value, expected: Result<Value, u16>) {
        let mut value = json!({"spec": {"replicas": 1, "list": ["a", "b"]}, "a/b": 1});
        let found = read(patch, Status::bad_request).and_then(|patch| apply(&mut value, &patch));
        assert_eq!(found.map(|()| value).map_err(|status| status.code), expected);
    }

    #[test]
    fn operations_are_applied_in_order() {
        let rest = json!({"spec": {"replicas": 3, "list": ["a", "c"]}, "a/b": 1});
        check(
            json!([{"op": "test", "path": "/spec/replicas", "value": 1}, {"op": "replace", "path": "/spec/replicas", "value": 3},
                {"op": "remove", "path": "/spec/list/1"}, {"op": "add", "path": "/spec/list/-", "value": "c"}]),
            Ok(rest),
        );
        check(
            json!([{"op": "move", "from": "/a~1b", "path": "/n"}, {"op": "copy", "from": "/spec/list", "path": "/spec/replicas"}]),
            Ok(json!({"spec": {"replicas": ["a", "b"], "list": ["a", "b"]}, "n": 1})),
        );
    }

    #[test]
    fn invalid_operations_are_refused() {
        check(json!({"spec": 1}), Err(400));
        check(json!([{"op": "replace", "path": "/spec/none/x", "value": 1}]), Err(422));
        check(json!([{"op": "remove", "path": "/none"}]), Err(422));
        check(json!([{"op": "test", "path": "/spec/replicas", "value": 2}]), Err(422));
        check(json!([{"op": "jump", "path": "/spec"}]), Err(422));
        check(json!(vec![json!({"op": "remove", "path": "/none"}); OPERATIONS_MAX + 1]), Err(413));
    }

    #[test]
    fn copied_bytes_are_limited() {
        let double = |number| json!({"op": "copy", "from": "/spec", "path": format!("/spec/x{number}")});
        check((0..40).map(double).collect(), Err(422));
        let deeper = [
            json!({"op": "add", "path": "/x", "value": {}}),
            json!({"op": "move", "from": "/spec", "path": "/x/spec"}),
            json!({"op": "move", "from": "/x", "path": "/spec"}),
        ];
        let deeper: Vec<&Value> = deeper.iter().cycle().take(3 * 3_000).collect();
        check(json!(deeper), Err(422));
    }

    #[test]
    fn ten_thousand_operations_on_a_large_document_are_fast() {
        let mut value = json!({"data": vec![json!({"a": 1}); 50_000], "x": 1});
        let moves =
            [("/x", "/y"), ("/y", "/x")].map(|(from, to)| json!({"op": "move", "from": from, "path": to}));
        let moves: Vec<&Value> = moves.iter().cycle().take(OPERATIONS_MAX).collect();
        apply(&mut value, &read(json!(moves), Status::bad_request).unwrap()).unwrap();
        assert_eq!(value["x"], 1);
    }
}
