//! The types of mutating admission policies: `Object{spec: Object.spec{replicas: 3}}` and `JSONPatch{op: "remove"}`.
//! Counterpart: `k8s.io/apiserver/pkg/cel/mutation`.
//!
//! The types have no schema. So an initializer becomes a map before the evaluation, after its type's name is checked.

use cel::common::ast::{
    EntryExpr, Expr, IdedExpr, LiteralValue, MapEntryExpr, MapExpr, StructExpr, operators,
};

use crate::error::TypeError;

const OBJECT: &str = "Object";
const JSON_PATCH: &str = "JSONPatch";
const JSON_PATCH_FIELDS: &[&str] = &["from", "op", "path", "value"];

/// The type that an expression must have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ResultType {
    /// `Object`, with the fields to apply.
    Object,
    /// A list of `JSONPatch`, the operations of a JSON patch.
    JsonPatches,
}

impl ResultType {
    fn name(self) -> &'static str {
        match self {
            ResultType::Object => "Object",
            ResultType::JsonPatches => "list(JSONPatch)",
        }
    }
}

/// Checks the type of an expression's value, as far as it is known without an evaluation.
pub(crate) fn check_result(node: &IdedExpr, wanted: ResultType) -> Result<(), String> {
    let found = match &node.expr {
        Expr::Struct(made) if wanted == ResultType::Object && made.type_name == OBJECT => return Ok(()),
        Expr::Struct(made) => made.type_name.as_str(),
        Expr::List(list) if wanted == ResultType::JsonPatches && !list.elements.iter().any(is_other) => {
            return Ok(());
        }
        Expr::List(_) => "list",
        Expr::Map(_) => "map",
        Expr::Literal(literal) => literal_type(literal),
        Expr::Call(call) if call.func_name == operators::CONDITIONAL => {
            return call.args.iter().skip(1).try_for_each(|branch| check_result(branch, wanted));
        }
        _ => return Ok(()),
    };
    Err(format!("must evaluate to {} but got {found}", wanted.name()))
}

/// Whether an element of a list is known not to be a JSONPatch.
fn is_other(item: &IdedExpr) -> bool {
    match &item.expr {
        Expr::Struct(made) => made.type_name != JSON_PATCH,
        Expr::Map(_) | Expr::List(_) | Expr::Literal(_) => true,
        _ => false,
    }
}

fn literal_type(literal: &LiteralValue) -> &'static str {
    match literal {
        LiteralValue::Boolean(_) => "bool",
        LiteralValue::Bytes(_) => "bytes",
        LiteralValue::Double(_) => "double",
        LiteralValue::Int(_) => "int",
        LiteralValue::Null => "null_type",
        LiteralValue::String(_) => "string",
        LiteralValue::UInt(_) => "uint",
    }
}

/// Replaces all initializers of an expression.
pub(crate) fn replace_all(root: &mut IdedExpr) -> Result<(), TypeError> {
    replace(root, None)
}

/// Replaces the initializers in a part of an expression. `expected` is the type of the field that gets its value.
fn replace(node: &mut IdedExpr, expected: Option<&str>) -> Result<(), TypeError> {
    match &mut node.expr {
        Expr::Struct(made) => {
            let made = std::mem::take(made);
            let map = to_map(node.id, made, expected)?;
            node.expr = Expr::Map(map);
            Ok(())
        }
        Expr::List(list) => list.elements.iter_mut().try_for_each(|item| replace(item, expected)),
        Expr::Map(map) => map.entries.iter_mut().try_for_each(|entry| match &mut entry.expr {
            EntryExpr::MapEntry(entry) => {
                replace(&mut entry.key, None)?;
                replace(&mut entry.value, expected)
            }
            EntryExpr::StructField(field) => replace(&mut field.value, expected),
        }),
        Expr::Call(call) => {
            call.target.iter_mut().try_for_each(|target| replace(target, None))?;
            let results: &[usize] = match call.func_name.as_str() {
                operators::CONDITIONAL => &[1, 2],
                operators::ADD => &[0, 1],
                _ => &[],
            };
            let mut arguments = call.args.iter_mut().enumerate();
            arguments.try_for_each(|(index, argument)| {
                replace(argument, expected.filter(|_| results.contains(&index)))
            })
        }
        Expr::Select(select) => replace(&mut select.operand, None),
        Expr::Comprehension(looped) => {
            replace(&mut looped.iter_range, None)?;
            replace(&mut looped.accu_init, None)?;
            replace(&mut looped.loop_cond, None)?;
            replace(&mut looped.loop_step, expected)?;
            replace(&mut looped.result, expected)
        }
        Expr::Unspecified | Expr::Ident(_) | Expr::Literal(_) => Ok(()),
    }
}

fn to_map(id: u64, made: StructExpr, expected: Option<&str>) -> Result<MapExpr, TypeError> {
    let name = made.type_name;
    let failed = |message: String| Err(TypeError { id, message });
    let is_patch = name == JSON_PATCH;
    if !is_patch && name != OBJECT && !name.starts_with("Object.") {
        return failed(format!("undeclared reference to '{name}' (in container '')"));
    }
    if let Some(expected) = expected.filter(|expected| *expected != name) {
        return failed(format!(
            "type mismatch: unexpected type name {name:?}, expected {expected:?}, which matches field name path from root \
             Object type"
        ));
    }
    let mut entries = made.entries;
    for entry in &mut entries {
        let EntryExpr::StructField(field) = &mut entry.expr else { continue };
        let field = std::mem::take(field);
        if is_patch && !JSON_PATCH_FIELDS.contains(&field.field.as_str()) {
            return failed(format!("undefined field '{}'", field.field));
        }
        let mut value = field.value;
        let inner = format!("{name}.{}", field.field);
        replace(&mut value, (!is_patch).then_some(inner.as_str()))?;
        let key = IdedExpr { id: entry.id, expr: Expr::Literal(LiteralValue::String(field.field.into())) };
        entry.expr = EntryExpr::MapEntry(MapEntryExpr { key, value, optional: field.optional });
    }
    Ok(MapExpr { entries })
}

#[cfg(test)]
mod tests {
    use crate::{Binding, Environment};
    use serde_json::{Value, json};

    /// Returns the value of an expression, or its error.
    fn value(environment: &Environment, source: &str) -> Result<Value, String> {
        let object = json!({"spec": {"replicas": 2, "names": ["a", "b"]}});
        let compiled = environment.compile(source).map_err(|error| error.to_string())?;
        compiled.eval_rule(&[("object", Binding::Value(&object))]).map_err(|error| error.to_string())
    }

    #[track_caller]
    fn applies(source: &str, expected: Value) {
        assert_eq!(value(&Environment::apply_configurations(), source), Ok(expected), "{source}");
    }

    #[track_caller]
    fn fails(environment: &Environment, source: &str, expected: &str) {
        assert_eq!(value(environment, source), Err(expected.to_owned()), "{source}");
    }

    #[test]
    fn initializers_make_objects() {
        applies(
            "Object{spec: Object.spec{replicas: object.spec.replicas + 1}}",
            json!({"spec": {"replicas": 3}}),
        );
        applies(
            "Object{metadata: Object.metadata{labels: {'a/b': 'c'}}}",
            json!({"metadata": {"labels": {"a/b": "c"}}}),
        );
        applies(
            "Object{spec: Object.spec{items: object.spec.names.map(n, Object.spec.items{name: n})}}",
            json!({"spec": {"items": [{"name": "a"}, {"name": "b"}]}}),
        );
        applies(
            "has(object.none) ? Object{a: 1} : Object{?b: object.?none, c: [Object.c{}]}",
            json!({"c": [{}]}),
        );
    }

    #[test]
    fn json_patches_are_lists() {
        let patches = Environment::json_patches();
        let source = "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b~c'), value: Object.x{y: 1}}]";
        assert_eq!(
            value(&patches, source),
            Ok(json!([{"op": "add", "path": "/metadata/labels/a~1b~0c", "value": {"y": 1}}]))
        );
        fails(&patches, "[JSONPatch{op: 'add', to: ''}]", "undefined field 'to'");
        fails(&patches, "JSONPatch{op: 'add'}", "must evaluate to list(JSONPatch) but got JSONPatch");
        fails(&patches, "[{'op': 'add'}]", "must evaluate to list(JSONPatch) but got list");
    }

    #[test]
    fn a_wrong_type_is_refused() {
        let objects = Environment::apply_configurations();
        fails(&objects, "{'spec': 1}", "must evaluate to Object but got map");
        fails(&objects, "true ? Object{} : Object.spec{}", "must evaluate to Object but got Object.spec");
        fails(&objects, "Object{spec: Pod{}}", "undeclared reference to 'Pod' (in container '')");
        let why = "type mismatch: unexpected type name \"Object.x\", expected \"Object.spec\", which matches field name path \
                   from root Object type";
        fails(&objects, "Object{spec: [Object.x{}]}", why);
    }
}
