//! `jsonpatch.escapeKey`, which makes a key part of a JSON pointer. Counterpart: `jsonpatch.go` in Kubernetes' library.

use crate::failure::Failure;
use crate::value::Value;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    match (name, arguments) {
        ("jsonpatch.escapeKey", [Value::String(key)]) => Ok(key.replace('~', "~0").replace('/', "~1").into()),
        _ => Err(Failure::NotInLibrary),
    }
}
