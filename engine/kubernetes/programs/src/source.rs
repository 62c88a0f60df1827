//! Checks a source before it runs: it must evaluate, and define a function of its role.

use std::sync::Arc;

use jiff::Timestamp;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::diagnosis;
use crate::engine::{Engine, Message};
use crate::limits::{SOURCE_BYTES_MAX, too_large};
use crate::spec::{ProgramSpec, Role};

/// Returns the declaration of the program. Without `declared`, it is derived from the source.
pub(crate) fn check(
    name: &str,
    declared: Option<&ProgramSpec>,
    source: &Arc<str>,
) -> Result<ProgramSpec, Text> {
    if source.len() > SOURCE_BYTES_MAX {
        return Err(too_large());
    }
    let (_, output) = Engine::load(source.clone(), Arc::default(), 0, Timestamp::UNIX_EPOCH);
    output.end.map_or(Ok(()), Err)?;
    let defined = output.messages.into_iter().find_map(|message| match message {
        Message::Defined { functions, watch } => Some((functions, watch)),
        _ => None,
    });
    let (functions, watch) = defined.unwrap_or_default();
    let roles = declared.map_or(Role::ALL.to_vec(), |spec| vec![spec.role]);
    let is_defined = |name: &&str| functions.iter().any(|own| own == name);
    let Some(role) = roles.iter().find(|role| role.functions().iter().any(is_defined)) else {
        let names = Vec::from_iter(roles.iter().flat_map(|role| role.functions()).copied()).join(", ");
        return Err(text!("the program must define a function that labkit can call: {names}"));
    };
    declared.cloned().map_or_else(|| derive(name, *role, watch), Ok)
}

fn derive(name: &str, role: Role, watch: Option<Value>) -> Result<ProgramSpec, Text> {
    let mut fields = watch.filter(Value::is_object).unwrap_or_else(|| json!({}));
    fields["role"] = json!(role);
    let spec = serde_json::from_value::<ProgramSpec>(fields);
    let spec = spec.map_err(|error| Text::plain(diagnosis::printable(&error.to_string())));
    let spec = spec.and_then(|spec| spec.problem(name).map_or(Ok(spec), Err));
    spec.map_err(|problem| {
        let example = r#"const watch = { for: "ConfigMap", owns: ["Secret"] };"#;
        Text::joined([&problem, &text!("A program declares its kinds like this: {example}")], "\n")
    })
}
