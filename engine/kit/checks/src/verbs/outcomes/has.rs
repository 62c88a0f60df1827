//! `has` and `matches`: objects match a pattern, or a partial manifest.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_notation::object_name::or_name;
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_run::findings::bounds::like;
use labkit_run::findings::{Fact, Finding, about_selection, differences, missing, names};
use labkit_run::pattern::{Difference, compare};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator, shape_of};
use labkit_steps::{Manifest, documents};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::amount::Amount;
use crate::check_verb::{CheckVerb, Input};

/// `has: configmap/prices`, or `has: {of: configmap/prices, fields: {data: {tea: "4"}}}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", deny_unknown_fields, rename_all = "camelCase")]
#[schemars(rename = "Has", transform = or_name("objects"))]
pub struct Has {
    /// The objects. The default is the check's `of`.
    #[serde(default, skip_serializing_if = "ObjectRef::is_missing")]
    pub of: ObjectRef,
    /// A pattern for the objects. Without one, they only have to exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub fields: Option<Value>,
    /// The number of objects that must match. By default, all must match, and there must be one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<Amount>,
}

string_or_mapping!(Has);

impl CheckVerb for Has {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = run.read(&self.of).await;
            CheckResult::of_outcome(found.map(|found| self.problem(objects_of(&found), run)))
        })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        let mut paths = self.differences(manifest).into_iter().map(|difference| difference.path);
        self.of.names(manifest).then(|| paths.next().unwrap_or_default())
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(&format!("{at}/of"), &self.of);
        if let Some(pattern) = &self.fields {
            let at = format!("{at}/fields");
            validator.pattern(&at, pattern);
            validator.pattern_fields(&at, pattern, shape_of(&self.of));
        }
    }
}

impl Has {
    fn parse(name: &str) -> Result<Has, Text> {
        Ok(Has { of: ObjectRef::parse(name)?, ..Has::default() })
    }

    fn problem(&self, objects: &[Value], run: &Run) -> Option<Finding> {
        let compared = objects.iter().map(|object| (object, self.differences(object)));
        let (matching, others): (Vec<_>, Vec<_>) = compared.partition(|(_, found)| found.is_empty());
        let count = matching.len();
        if self.count.map_or(count > 0 && others.is_empty(), |amount| amount.includes(count)) {
            return None;
        }
        if objects.is_empty() {
            return Some(missing(run, &self.of));
        }
        let closest = others.iter().min_by_key(|(_, found)| found.len());
        let Some(amount) = self.count else {
            return closest.map(|(object, found)| differences(object, found));
        };
        let wanted = match &self.fields {
            Some(pattern) if !amount.exceeds(count) => like(&amount.wanted(), pattern),
            _ => amount.wanted(),
        };
        let mut facts = vec![Fact::new(text!("matching objects"), count).wanting(wanted)];
        if count > 0 {
            facts.push(Fact::new(text!("names"), names(matching.iter().map(|(object, _)| *object))));
        }
        let tally = about_selection(&self.of, facts);
        if !amount.exceeds(count) {
            return Some(tally);
        }
        // An object that the student has written is the attempt. Without one, the closest object may be.
        let changed: Vec<ObjectRef> =
            run.student_changes().iter().map(|change| ObjectRef::of(&change.object)).collect();
        let attempts = others.iter().filter(|(object, _)| changed.contains(&ObjectRef::of(object)));
        let attempt = attempts.min_by_key(|(_, found)| found.len()).or(closest);
        Some(tally.and(attempt.map(|(object, found)| differences(object, found)).unwrap_or_default()))
    }

    fn differences(&self, object: &Value) -> Vec<Difference> {
        self.fields.iter().flat_map(|fields| compare(fields, object).differences).collect()
    }
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Matches(pub Manifest);

impl Matches {
    /// Returns a check for each object. The loader has reported a manifest that cannot be read.
    fn parts(&self) -> Vec<Has> {
        let part = |mut fields: Value| {
            let text = |value: &Value| value.as_str().map(str::to_owned);
            let of = ObjectRef {
                kind: fields["kind"].text().to_owned(),
                api_version: text(&fields["apiVersion"]),
                name: text(&fields["metadata"]["name"]),
                namespace: text(&fields["metadata"]["namespace"]).or_else(|| self.0.namespace.clone()),
                ..ObjectRef::default()
            };
            // `kubectl create --dry-run` writes it as null.
            if let Some(Value::Object(metadata)) = fields.get_mut("metadata") {
                metadata.shift_remove("creationTimestamp");
            }
            if of.kind == "Secret" {
                encode_string_data(&mut fields);
            }
            Has { of, fields: Some(fields), count: None }
        };
        self.0.manifest.iter().flat_map(documents).flatten().map(part).collect()
    }
}

/// Moves `stringData` into `data`, as the API server does.
fn encode_string_data(secret: &mut Value) {
    let Some(fields) = secret.as_object_mut() else { return };
    let Some(plain) = fields.shift_remove("stringData") else { return };
    if let Value::Object(data) = fields.entry("data").or_insert(json!({})) {
        for (key, value) in plain.entries() {
            data.insert(key.to_owned(), BASE64_STANDARD.encode(value.text()).into());
        }
    }
}

impl CheckVerb for Matches {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let mut results = Vec::new();
            for part in self.parts() {
                results.push(part.evaluate(run).await);
            }
            CheckResult::all(results)
        })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        self.parts().iter().filter_map(|part| part.place_in(manifest)).find(|path| !path.is_empty())
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.parts().iter().for_each(|part| part.validate(at, validator));
    }
}
