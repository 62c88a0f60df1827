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
use crate::check_verb::{CheckVerb, Input, Sort};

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
    /// Whether each value of the pattern is a condition of its own for `partial`, even one that the kind lacks. Only the
    /// loader sets it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(skip)]
    pub counts_values: bool,
}

string_or_mapping!(Has);

impl CheckVerb for Has {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.clone()]
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = match run.read(&self.of).await {
                Ok(found) => found,
                Err(error) => return CheckResult::failed(error),
            };
            let objects = objects_of(&found);
            let mut result = CheckResult::of_outcome(Ok(self.problem(objects, run)));
            if self.counts_values
                && let (Some(pattern), [object]) = (&self.fields, objects)
            {
                let comparison = compare(pattern, object);
                result.total = comparison.value_count.max(1);
                result.held = result.total.saturating_sub(comparison.differences.len() as u32);
            }
            result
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
            if !self.counts_values {
                validator.pattern_fields(&at, pattern, shape_of(&self.of));
            }
        }
    }
}

impl Has {
    fn parse(name: &str) -> Result<Has, Text> {
        Ok(Has { of: ObjectRef::parse(name)?, ..Has::default() })
    }

    /// Returns a finding unless the right number of the objects match.
    fn problem(&self, objects: &[Value], run: &Run) -> Option<Finding> {
        let comparisons =
            objects.iter().map(|object| Comparison { object, differences: self.differences(object) });
        let (matching, others): (Vec<_>, Vec<_>) =
            comparisons.partition(|comparison| comparison.differences.is_empty());
        let holds = match self.count {
            Some(amount) => amount.includes(matching.len()),
            None => !matching.is_empty() && others.is_empty(),
        };
        if holds {
            return None;
        }
        if objects.is_empty() {
            return Some(missing(run, &self.of));
        }
        let Some(amount) = self.count else { return closest(others.iter()).map(Comparison::finding) };
        let count_finding = self.count_finding(amount, &matching);
        if !amount.exceeds(matching.len()) {
            return Some(count_finding);
        }
        let attempt = students_attempt(&others, run).map(Comparison::finding);
        Some(count_finding.and(attempt.unwrap_or_default()))
    }

    /// Says how many objects match, and names them.
    fn count_finding(&self, amount: Amount, matching: &[Comparison<'_>]) -> Finding {
        let count = matching.len();
        let wanted = match &self.fields {
            Some(pattern) if !amount.exceeds(count) => like(&amount.wanted(), pattern),
            _ => amount.wanted(),
        };
        let mut facts = vec![Fact::new(text!("matching objects"), count).wanting(wanted)];
        if count > 0 {
            facts.push(Fact::new(text!("names"), names(matching.iter().map(|comparison| comparison.object))));
        }
        about_selection(&self.of, facts)
    }

    fn differences(&self, object: &Value) -> Vec<Difference> {
        self.fields.iter().flat_map(|fields| compare(fields, object).differences).collect()
    }
}

/// An object, and the fields in which it differs from the pattern.
struct Comparison<'a> {
    object: &'a Value,
    differences: Vec<Difference>,
}

impl Comparison<'_> {
    fn finding(&self) -> Finding {
        differences(self.object, &self.differences)
    }
}

fn closest<'a>(comparisons: impl Iterator<Item = &'a Comparison<'a>>) -> Option<&'a Comparison<'a>> {
    comparisons.min_by_key(|comparison| comparison.differences.len())
}

/// Returns the object that was probably meant to match: the closest one that the student has written, or else of all.
fn students_attempt<'a>(others: &'a [Comparison<'a>], run: &Run) -> Option<&'a Comparison<'a>> {
    let written: Vec<ObjectRef> =
        run.student_changes().iter().map(|change| ObjectRef::of(&change.object)).collect();
    let attempts = others.iter().filter(|comparison| written.contains(&ObjectRef::of(comparison.object)));
    closest(attempts).or_else(|| closest(others.iter()))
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
            Has { of, fields: Some(fields), ..Has::default() }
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

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.parts().into_iter().map(|part| part.of).collect()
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
