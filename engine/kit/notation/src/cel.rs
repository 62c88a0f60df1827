//! CEL expressions in lab files. They are compiled when the file is read.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_expr::{Environment, ExprError, Expression};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::objects::ObjectRef;

/// Variables that are available in every expression.
pub const VARIABLES: &[&str] = &["answers", "elapsed", "etcd", "faults", "load", "requests"];

static ENVIRONMENT: LazyLock<Environment> = LazyLock::new(Environment::new);

/// Compiled expressions by their source. Reading a lab compiles each expression several times, and the parser is slow.
static COMPILED: Mutex<BTreeMap<String, Cel>> = Mutex::new(BTreeMap::new());
/// Maximum number of expressions in [`COMPILED`]. Submissions can contain any number of them.
const COMPILED_MAX: usize = 256;

/// A compiled CEL expression.
#[derive(Debug, Clone)]
pub struct Cel(Expression);

impl Cel {
    pub fn compile(source: &str) -> Result<Cel, ExprError> {
        if let Some(cel) = COMPILED.lock().get(source) {
            return Ok(cel.clone());
        }
        let cel = Cel(ENVIRONMENT.compile(source)?);
        let mut compiled = COMPILED.lock();
        if compiled.len() == COMPILED_MAX {
            compiled.clear();
        }
        compiled.insert(source.to_owned(), cel.clone());
        Ok(cel)
    }

    pub fn source(&self) -> &str {
        self.0.source()
    }

    /// Returns the value of an expression that has no variables.
    pub fn constant(&self) -> Option<Value> {
        if !self.0.variables().is_empty() {
            return None;
        }
        self.eval(&BTreeMap::new()).ok()
    }

    pub fn expression(&self) -> &Expression {
        &self.0
    }

    pub fn eval(&self, variables: &BTreeMap<String, Value>) -> Result<Value, ExprError> {
        self.0.eval(variables)
    }
}

impl PartialEq for Cel {
    fn eq(&self, other: &Cel) -> bool {
        self.source() == other.source()
    }
}

impl Serialize for Cel {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.source())
    }
}

impl<'de> Deserialize<'de> for Cel {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Cel, D::Error> {
        let source = Cow::<'_, str>::deserialize(deserializer)?;
        Cel::compile(&source).map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Cel {
    fn schema_name() -> Cow<'static, str> {
        "Cel".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "format": "cel"})
    }
}

/// The error of a condition that has another type.
pub fn not_a_boolean(value: &Value) -> Text {
    text!("the expression evaluates to {value}, not true or false")
}

/// Schema description of [`Condition`].
const DESCRIPTION: &str = "A CEL expression, optionally with cluster objects or key histories bound to \
    names. Variables: etcd {leader {name, id}, members [{name, id, running, isLeader, term, revision}], term, \
    revision, termAtTaskStart, leaderAtTaskStart}; faults.ID {target, name, at, healedAt}; load.ID {acknowledged, \
    failed, unknown, outageMs, outage}; requests [{auditID, verb, requestURI, user, code, writes [{key, revision}]}], \
    as selected by the audit policy; answers.ID; elapsed. Times are in seconds since the start of the task.";

/// A CEL expression, with cluster objects or key histories bound to names if it needs them.
#[derive(Debug, Clone, PartialEq)]
pub struct Condition {
    pub cel: Cel,
    pub objects: BTreeMap<String, ObjectRef>,
    /// etcd keys by the name that the expression uses.
    pub history: BTreeMap<String, String>,
}

/// `{cel: "pod.spec.nodeName != ''", objects: {pod: {kind: Pod, name: web}}}`
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WithObjects {
    /// The expression.
    cel: Cel,
    /// Objects that the expression may use, by name; null if the object does not exist. Without `name`, the list of all
    /// objects that match the selectors.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    objects: BTreeMap<String, ObjectRef>,
    /// Histories of etcd keys, by name: the list of all writes to a key since it was last created, each with
    /// `revision`, `version` and `value`. Empty if the key does not exist.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    history: BTreeMap<String, String>,
}

impl Condition {
    pub fn alone(cel: Cel) -> Condition {
        Condition { cel, objects: BTreeMap::new(), history: BTreeMap::new() }
    }

    /// Parses an answer that is an expression. Only the course's own submissions use such answers.
    pub fn from_answer(answer: &Value) -> Option<Condition> {
        answer.get("cel")?;
        serde_json::from_value(answer.clone()).ok()
    }

    /// Whether the expression reads `elapsed`.
    pub fn depends_on_time(&self) -> bool {
        self.cel.expression().variables().iter().any(|name| name == "elapsed")
    }

    /// Names that the condition binds.
    pub fn bound_names(&self) -> Vec<&String> {
        self.objects.keys().chain(self.history.keys()).collect()
    }
}

impl Serialize for Condition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.bound_names().is_empty() {
            self.cel.serialize(serializer)
        } else {
            let Condition { cel, objects, history } = self.clone();
            WithObjects { cel, objects, history }.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Condition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Condition, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let parsed = if value.is_string() {
            serde_json::from_value(value).map(Condition::alone)
        } else {
            serde_json::from_value(value).map(|WithObjects { cel, objects, history }| Condition {
                cel,
                objects,
                history,
            })
        };
        parsed.map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Condition {
    fn schema_name() -> Cow<'static, str> {
        "Condition".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let cel = generator.subschema_for::<Cel>();
        let with_objects = generator.subschema_for::<WithObjects>();
        json_schema!({
            "description": DESCRIPTION,
            "anyOf": [cel, with_objects]
        })
    }
}
