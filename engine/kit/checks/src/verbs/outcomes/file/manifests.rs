//! Conditions on the objects in a file.

use labkit_notation::objects::ObjectRef;
use labkit_run::findings::bounds::like;
use labkit_run::findings::{Datum, Fact, facts_of_differences, listed};
use labkit_run::pattern::compare;
use labkit_steps::documents;
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::verbs::outcomes::amount::Amount;

/// `{fields: {kind: Role, metadata: {name: reader}}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ManifestMatch {
    /// A pattern for the objects as the file has them, without the defaults of the API server.
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub fields: Value,
    /// The number of objects that must match. The default is at least one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<Amount>,
}

pub(super) fn unmet(text: &str, wanted: &[ManifestMatch]) -> Vec<Fact> {
    let mut objects = match documents(&text.into()) {
        Ok(objects) => objects,
        Err(error) => return vec![Fact::new("YAML", error).wanting(text!("valid manifests"))],
    };
    objects.retain(|object| object["kind"].is_string());
    if objects.is_empty() && wanted.iter().any(|wanted| wanted.amount().exceeds(0)) {
        let found = Fact::new(text!("text", context = "of a file"), text.trim());
        return vec![found.wanting(text!("valid manifests"))];
    }
    wanted.iter().flat_map(|wanted| wanted.unmet(&objects)).collect()
}

impl ManifestMatch {
    fn amount(&self) -> Amount {
        self.count.unwrap_or(Amount::SOME)
    }

    fn unmet(&self, objects: &[Value]) -> Vec<Fact> {
        let compared = objects.iter().map(|object| (object, compare(&self.fields, object).differences));
        let (matching, others): (Vec<_>, Vec<_>) =
            compared.partition(|(_, differences)| differences.is_empty());
        let amount = self.amount();
        if amount.includes(matching.len()) {
            return Vec::new();
        }
        // An object of the same kind is probably the student's attempt.
        let attempts = others.iter().filter(|(object, _)| object["kind"] == self.fields["kind"]);
        let closest = attempts.min_by_key(|(_, differences)| differences.len());
        if matching.is_empty()
            && let Some((object, differences)) = closest
        {
            let name = name_of(object);
            let with_name =
                |fact: Fact| Fact { label: fact.label.map(|path| format!("{name} {path}")), ..fact };
            return facts_of_differences(object, differences).into_iter().map(with_name).collect();
        }
        let count = Fact::new(text!("matching objects"), matching.len())
            .wanting(like(&amount.wanted(), &self.fields));
        let names: Datum = if matching.is_empty() {
            listed(objects.iter().map(name_of))
        } else {
            listed(matching.iter().map(|(object, _)| name_of(object)))
        };
        let label = if matching.is_empty() { text!("objects in the file") } else { text!("names") };
        vec![count, Fact::new(label, names)]
    }
}

/// Such as `role/reader`.
fn name_of(object: &Value) -> String {
    ObjectRef { namespace: None, ..ObjectRef::of(object) }.to_string()
}
