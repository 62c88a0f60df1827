//! Query parameters of requests.

use labkit_api::json::items_of;
use labkit_api::selector::{FieldSelector, LabelSelector};
use labkit_api::{Object, Status, StatusCause};
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::field;
use serde_json::Value;

use crate::storage::Entry;

/// Decoded query parameters.
#[derive(Debug, Default)]
pub(crate) struct Query {
    pairs: Vec<(String, String)>,
}

impl Query {
    pub fn parse(query: Option<&str>) -> Query {
        let decode = |text: &str| {
            let text = text.replace('+', " ");
            percent_encoding::percent_decode_str(&text).decode_utf8_lossy().into_owned()
        };
        let pair = |pair: &str| {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            (decode(name), decode(value))
        };
        let pairs = query.unwrap_or_default().split('&').filter(|pair| !pair.is_empty()).map(pair).collect();
        Query { pairs }
    }

    /// Returns the first value of a parameter; empty if it is missing.
    pub fn get(&self, name: &str) -> &str {
        self.pairs.iter().find(|(found, _)| found == name).map_or("", |(_, value)| value)
    }

    /// Returns all values of a parameter.
    pub fn all(&self, name: &str) -> Vec<String> {
        self.pairs.iter().filter(|(found, _)| found == name).map(|(_, value)| value.clone()).collect()
    }

    pub fn has(&self, name: &str) -> bool {
        self.pairs.iter().any(|(found, _)| found == name)
    }

    /// Whether a boolean option is set. Like upstream, any value except `0` and `false` counts as true.
    pub fn is_true(&self, name: &str) -> bool {
        self.has(name) && self.get(name) != "0" && !self.get(name).eq_ignore_ascii_case("false")
    }

    /// Adds `metadata.name` to the field selector.
    pub fn add_name_selector(&mut self, name: &str) {
        let selector = match self.get("fieldSelector") {
            "" => format!("metadata.name={name}"),
            selector => format!("{selector},metadata.name={name}"),
        };
        self.pairs.retain(|(found, _)| found != "fieldSelector");
        self.pairs.push(("fieldSelector".to_owned(), selector));
    }

    /// Parses a number; 400 if it is invalid.
    pub fn number(&self, name: &str) -> Result<Option<i64>, Status> {
        match self.get(name) {
            "" => Ok(None),
            text => text.parse().map(Some).map_err(|_| {
                Status::bad_request(format!("strconv.ParseInt: parsing {text:?}: invalid syntax"))
            }),
        }
    }

    /// Parses `dryRun`. `kind` is the kind in error messages, such as `CreateOptions`.
    pub fn dry_run(&self, kind: &str) -> Result<bool, Status> {
        let given: Vec<&str> =
            self.pairs.iter().filter(|(name, _)| name == "dryRun").map(|(_, value)| value.as_str()).collect();
        dry_run(&given, kind)
    }
}

/// Validates the values of `dryRun`. The only valid one is `All`.
pub(crate) fn dry_run(given: &[&str], kind: &str) -> Result<bool, Status> {
    let unknown: Vec<StatusCause> = given
        .iter()
        .filter(|value| **value != "All")
        .map(|value| field::not_supported("dryRun", *value, &["All"]))
        .collect();
    if unknown.is_empty() {
        return Ok(!given.is_empty());
    }
    Err(Status::invalid(&labkit_api::GroupVersionKind::new("meta.k8s.io", "v1", kind), "", unknown))
}

/// Label and field selector of a list or watch.
#[derive(Debug, Clone)]
pub(crate) struct Selectors {
    /// The requested kind. It reads the fields from stored objects.
    kind: &'static Kind,
    pub labels: LabelSelector,
    pub fields: FieldSelector,
}

impl Selectors {
    pub fn parse(kind: &'static Kind, query: &Query) -> Result<Selectors, Status> {
        let labels = match query.get("labelSelector") {
            "" => LabelSelector::everything(),
            text => LabelSelector::parse(text).map_err(Status::bad_request)?,
        };
        let fields = match query.get("fieldSelector") {
            "" => FieldSelector::everything(),
            text => FieldSelector::parse(text).map_err(Status::bad_request)?,
        };
        match fields
            .requirements()
            .iter()
            .find_map(|requirement| kind.field_selector_error(&requirement.path))
        {
            Some(refusal) => Err(Status::bad_request(refusal)),
            None => Ok(Selectors { kind, labels, fields }),
        }
    }

    pub fn is_everything(&self) -> bool {
        self.labels.is_everything() && self.fields.is_everything()
    }

    /// Whether the entry matches. It is not decoded if only its labels and the usual fields are needed.
    pub fn matches_entry(&self, entry: &Entry) -> bool {
        for requirement in self.fields.requirements() {
            match entry.selectable().get(&requirement.path).filter(|_| self.kind.custom.is_none()) {
                Some(value) if (value == requirement.value) == requirement.equals => {}
                Some(_) => return false,
                None => return self.matches(&entry.object()),
            }
        }
        self.labels.is_everything() || entry.has_labels(|labels| self.labels.matches(labels))
    }

    /// Returns the value that a field must have, if the selector demands one.
    pub fn required(&self, path: &str) -> Option<&str> {
        let mut requirements = self.fields.requirements().iter();
        requirements.find(|one| one.equals && one.path == path).map(|one| one.value.as_str())
    }

    pub fn matches(&self, object: &Object) -> bool {
        self.labels.matches(&object.metadata.labels)
            && self.fields.matches(|path| Some(self.kind.field(object, path)))
    }
}

/// `DeleteOptions` from body and query.
#[derive(Debug, Clone, Default)]
pub(crate) struct DeleteOptions {
    pub grace_period_seconds: Option<i64>,
    pub propagation: Option<PropagationPolicy>,
    /// Whether `orphanDependents` is false. With this deprecated option, the response is 202 if the object still
    /// exists.
    pub returns_accepted: bool,
    pub uid: Option<String>,
    pub resource_version: Option<String>,
    pub dry_run: bool,
}

/// `propagationPolicy`: how to treat the object's dependents.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PropagationPolicy {
    Background,
    Foreground,
    Orphan,
}

impl DeleteOptions {
    pub fn parse(body: &Value, query: &Query) -> Result<DeleteOptions, Status> {
        let text = |name: &str| match body.get(name).and_then(Value::as_str) {
            Some(text) => text.to_owned(),
            None => query.get(name).to_owned(),
        };
        let orphan = body
            .get("orphanDependents")
            .and_then(Value::as_bool)
            .or_else(|| query.has("orphanDependents").then(|| query.is_true("orphanDependents")));
        let propagation = match (text("propagationPolicy").as_str(), orphan) {
            ("", None) => None,
            ("", Some(true)) => Some(PropagationPolicy::Orphan),
            ("", Some(false)) | ("Background", _) => Some(PropagationPolicy::Background),
            ("Foreground", _) => Some(PropagationPolicy::Foreground),
            ("Orphan", _) => Some(PropagationPolicy::Orphan),
            (other, _) => {
                let cause = field::not_supported(
                    "propagationPolicy",
                    other,
                    &["Foreground", "Background", "Orphan", "nil"],
                );
                let gvk = labkit_api::GroupVersionKind::new("meta.k8s.io", "v1", "DeleteOptions");
                return Err(Status::invalid(&gvk, "", vec![cause]));
            }
        };
        if orphan.is_some() && !text("propagationPolicy").is_empty() {
            let detail = "orphanDependents and deletionPropagation cannot be both set";
            let cause = field::invalid("propagationPolicy", text("propagationPolicy").as_str(), detail);
            let gvk = labkit_api::GroupVersionKind::new("meta.k8s.io", "v1", "DeleteOptions");
            return Err(Status::invalid(&gvk, "", vec![cause]));
        }
        let precondition = |name: &str| {
            let value = body.get("preconditions").and_then(|preconditions| preconditions.get(name));
            value.and_then(Value::as_str).filter(|text| !text.is_empty()).map(str::to_owned)
        };
        let given: Vec<&str> = items_of(body.get("dryRun")).iter().filter_map(Value::as_str).collect();
        let seconds = match body.get("gracePeriodSeconds").and_then(Value::as_i64) {
            None => query.number("gracePeriodSeconds")?,
            seconds => seconds,
        };
        Ok(DeleteOptions {
            // A negative grace period means one second.
            grace_period_seconds: seconds.map(|seconds| if seconds < 0 { 1 } else { seconds }),
            propagation,
            returns_accepted: orphan == Some(false),
            uid: precondition("uid"),
            resource_version: precondition("resourceVersion"),
            dry_run: dry_run(&given, "DeleteOptions")? || query.dry_run("DeleteOptions")?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_is_true_unless_its_value_is_false() {
        for (query, is_on) in
            [("a", true), ("a=", true), ("a=yes", true), ("a=FALSE", false), ("a=0", false), ("b=1", false)]
        {
            assert_eq!(Query::parse(Some(query)).is_true("a"), is_on, "{query}");
        }
    }

    #[test]
    fn a_name_selector_is_added_to_the_field_selector() {
        let mut query = Query::parse(Some("fieldSelector=spec.nodeName%3Da&x=1"));
        query.add_name_selector("b");
        assert_eq!(query.get("fieldSelector"), "spec.nodeName=a,metadata.name=b");
    }
}
