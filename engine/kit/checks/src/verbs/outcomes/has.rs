//! `has` and `matches`: objects match a pattern, or a partial manifest.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::BoxFuture;
use labkit_api::json::Json;
use labkit_notation::object_name::or_name;
use labkit_notation::objects::ObjectRef;
use labkit_notation::string_or_mapping;
use labkit_run::pattern::{Difference, compare, has_operator_in_list};
use labkit_run::state::{Run, objects_of};
use labkit_run::words::{Words, first_facts, sentences};
use labkit_run::{CheckResult, Secrets, Validator, shape_of};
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

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        if self.of.name.is_none()
            || self.count.is_some()
            || self.fields.as_ref().is_some_and(has_operator_in_list)
        {
            return None;
        }
        let owner = words.selection(&self.of, false);
        Some(first_facts(words.facts(&owner, "", self.fields.as_ref().unwrap_or(&json!({})))))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = run.read(&self.of).await;
            CheckResult::of_outcome(found.map(|found| self.problem(objects_of(&found), run.words(secrets))))
        })
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        let differences = self.fields.iter().flat_map(|fields| compare(fields, manifest).0);
        let mut paths = differences.map(|difference| difference.path);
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

    fn problem(&self, objects: &[Value], words: Words<'_>) -> Option<Text> {
        let differences = |object| -> Vec<Difference> {
            self.fields.iter().flat_map(|fields| compare(fields, object).0).collect()
        };
        let compared = objects.iter().map(|object| (object, differences(object)));
        let (matching, others): (Vec<_>, Vec<_>) =
            compared.partition(|(_, differences)| differences.is_empty());
        let count = matching.len();
        if self.count.map_or(count > 0 && others.is_empty(), |amount| amount.includes(count)) {
            return None;
        }
        if let Some(fields) = &self.fields
            && self.count.is_some_and(|amount| !amount.exceeds(count))
        {
            let facts =
                matching.iter().flat_map(|(object, _)| words.facts(&words.object(object), "", fields));
            return Some(first_facts(facts.collect()));
        }
        // The closest object is probably the student's attempt.
        Some(match others.iter().min_by_key(|(_, differences)| differences.len()) {
            Some((object, differences)) => words.differences(&words.object(object), object, differences),
            None => words.census(&self.of, objects),
        })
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
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        let owners = self.parts().into_iter().map(|part| words.selection(&part.of, false));
        Some(sentences(owners.map(|owner| text!("{owner} is as the task describes"))))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let mut results = Vec::new();
            for part in self.parts() {
                results.push(part.evaluate(run, secrets).await);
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
