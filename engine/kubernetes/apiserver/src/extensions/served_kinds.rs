//! The kinds that are served at a given time: the built-in ones and those of definitions with accepted names.
//! Counterparts: `customresource_discovery_controller.go`, and the lookup in `customresource_handler.go`.

use std::cmp::Reverse;
use std::sync::{Arc, LazyLock, OnceLock};

use bytes::Bytes;
use http::HeaderValue;
use labkit_api::json::{flag, list};
use labkit_api::{Object, Verb, resource_path};
use labkit_kinds::conditions;
use labkit_kinds::custom::kind::{KindInUse, kind_of};
use labkit_kinds::groups::{self, KINDS};
use labkit_kinds::kind::Kind;

use super::aggregation::AggregatedApi;
use crate::discovery::api_groups::Documents;

const VERBS: &[Verb] = &[
    Verb::Delete,
    Verb::DeleteCollection,
    Verb::Get,
    Verb::List,
    Verb::Patch,
    Verb::Create,
    Verb::Update,
    Verb::Watch,
];
const TERMINATING_VERBS: &[Verb] =
    &[Verb::Delete, Verb::DeleteCollection, Verb::Get, Verb::List, Verb::Watch];

/// An immutable snapshot of the kinds served.
#[derive(Debug, Default)]
pub(crate) struct ServedKinds {
    custom_kinds: Vec<ServedCustomKind>,
    aggregated_apis: Vec<AggregatedApi>,
    group_versions: Vec<(&'static str, &'static str)>,
    pub discovery: Documents,
    /// Index of the OpenAPI documents, cached at the first request.
    pub open_api_index: OnceLock<Bytes>,
    /// ETags of the OpenAPI v2 document in JSON and in protobuf, cached at the first request.
    pub open_api_tags: [OnceLock<HeaderValue>; 2],
}

/// A custom kind with the state of its definition.
#[derive(Debug, Clone)]
pub(crate) struct ServedCustomKind {
    used: KindInUse,
    is_established: bool,
    is_terminating: bool,
}

static BUILT_IN: LazyLock<Arc<ServedKinds>> =
    LazyLock::new(|| Arc::new(ServedKinds::new(Vec::new(), Vec::new())));

impl ServedKinds {
    /// A snapshot without custom kinds.
    pub fn built_in() -> Arc<ServedKinds> {
        BUILT_IN.clone()
    }

    pub fn new(
        mut custom_kinds: Vec<ServedCustomKind>,
        mut aggregated_apis: Vec<AggregatedApi>,
    ) -> ServedKinds {
        custom_kinds.sort_by_key(|row| {
            (row.used.kind.group, Reverse(version_priority(row.used.kind.version)), row.used.kind.plural)
        });
        let mut group_versions = groups::group_versions().to_vec();
        for kind in custom_kinds.iter().filter(|row| row.is_established).map(|row| row.used.kind) {
            let own = (kind.group, kind.version);
            if group_versions.contains(&own) {
                continue;
            }
            match group_versions.iter().rposition(|(group, _)| *group == kind.group) {
                Some(last) => group_versions.insert(last + 1, own),
                None => group_versions.push(own),
            }
        }
        aggregated_apis.retain(|api| !group_versions.contains(&(api.group, api.version)));
        aggregated_apis.sort_by_key(AggregatedApi::sort_key);
        for api in &aggregated_apis {
            match group_versions.iter().rposition(|(group, _)| *group == api.group) {
                Some(last) => group_versions.insert(last + 1, (api.group, api.version)),
                None => group_versions.push((api.group, api.version)),
            }
        }
        ServedKinds { custom_kinds, aggregated_apis, group_versions, ..ServedKinds::default() }
    }

    /// Returns the aggregated API server for a group and version.
    pub fn aggregated_api(&self, group: &str, version: &str) -> Option<&AggregatedApi> {
        self.aggregated_apis.iter().find(|api| api.group == group && api.version == version)
    }

    /// Returns the aggregated API server for a request path.
    pub fn aggregated_api_at(&self, path: &str) -> Option<&AggregatedApi> {
        let mut segments = resource_path::segments(path);
        match (segments.next(), segments.next(), segments.next()) {
            (Some("apis"), Some(group), Some(version)) => self.aggregated_api(group, version),
            _ => None,
        }
    }

    /// All groups and versions in the order of discovery, built-in ones first.
    pub fn group_versions(&self) -> &[(&'static str, &'static str)] {
        &self.group_versions
    }

    pub fn is_served(&self, group: &str, version: &str) -> bool {
        groups::is_served(group, version)
            || self.custom_kinds.iter().any(|row| row.used.kind.has_group_version(group, version))
    }

    /// Returns the kind for a resource path.
    pub fn find(&self, group: &str, version: &str, plural: &str) -> Option<&'static Kind> {
        let custom = || {
            let mut rows =
                self.custom_kinds.iter().filter(|row| row.used.kind.has_group_version(group, version));
            rows.find(|row| row.used.kind.plural == plural).map(|row| row.used.kind)
        };
        groups::find(group, version, plural).or_else(custom)
    }

    /// Returns the other versions in which the objects of a kind are served.
    pub fn other_versions(&self, kind: &'static Kind) -> Vec<&'static Kind> {
        let custom_kinds = self.custom_kinds.iter().map(|row| row.used.kind);
        let all = KINDS.iter().copied().filter(|other| other.is_stored()).chain(custom_kinds);
        all.filter(|other| other.prefix == kind.prefix && !std::ptr::eq(*other, kind)).collect()
    }

    /// Kinds that discovery lists for a group and version.
    pub fn kinds_of(&self, group: &str, version: &str) -> Vec<&'static Kind> {
        let built_in = KINDS.iter().copied();
        let custom_kinds = self.custom_kinds.iter().filter(|row| row.is_established).map(|row| row.used.kind);
        built_in.chain(custom_kinds).filter(|kind| kind.has_group_version(group, version)).collect()
    }

    pub fn has_custom(&self, group: &str, version: &str) -> bool {
        self.custom_kinds
            .iter()
            .any(|row| row.is_established && row.used.kind.has_group_version(group, version))
    }

    /// Verbs of the collection, in the order of discovery.
    pub fn verbs(&self, kind: &'static Kind) -> &'static [Verb] {
        match self.custom_kinds.iter().find(|row| std::ptr::eq(row.used.kind, kind)) {
            None => kind.verbs(),
            Some(row) if row.is_terminating => TERMINATING_VERBS,
            Some(_) => VERBS,
        }
    }

    pub fn is_terminating(&self, kind: &'static Kind) -> bool {
        self.custom_kinds.iter().any(|row| row.is_terminating && std::ptr::eq(row.used.kind, kind))
    }

    /// Key prefixes of the custom kinds, with the kind of each served version.
    pub fn prefixes(&self) -> impl Iterator<Item = (&'static str, *const Kind)> {
        self.custom_kinds.iter().map(|row| (row.used.kind.prefix, std::ptr::from_ref(row.used.kind)))
    }
}

/// Sort key of a version: `v2`, `v1`, `v2beta1`, `v1alpha1`, then all others.
/// Counterpart: `CompareKubeAwareVersionStrings`.
fn version_priority(version: &str) -> (u8, u64, u64, Reverse<String>) {
    let other = || (0, 0, 0, Reverse(version.to_owned()));
    let Some(rest) = version.strip_prefix('v') else { return other() };
    let digits = rest.len() - rest.trim_start_matches(|letter: char| letter.is_ascii_digit()).len();
    let (major, stage) = rest.split_at(digits);
    let Ok(major) = major.parse() else { return other() };
    let staged = |name: &str| stage.strip_prefix(name).and_then(|minor| minor.parse().ok());
    match (stage, staged("beta"), staged("alpha")) {
        ("", ..) => (3, major, 0, Reverse(String::new())),
        (_, Some(minor), _) => (2, major, minor, Reverse(String::new())),
        (_, _, Some(minor)) => (1, major, minor, Reverse(String::new())),
        _ => other(),
    }
}

/// The kinds of a definition; none before its names are accepted.
pub(crate) fn served_versions(definition: &Object) -> Vec<ServedCustomKind> {
    let is_established = conditions::is_true(definition, "Established");
    if !is_established && !conditions::is_true(definition, "NamesAccepted") {
        return Vec::new();
    }
    let is_terminating = conditions::is_true(definition, "Terminating");
    let Some(spec) = definition.rest.get("spec") else { return Vec::new() };
    let versions = list(spec, "versions").iter().filter(|version| flag(version, "served"));
    versions
        .map(|version| ServedCustomKind {
            used: kind_of(definition, version),
            is_established,
            is_terminating,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_ordered_by_priority() {
        let mut versions = ["v1alpha1", "foo1", "v2", "v1beta2", "v10", "v1", "v2beta1", "foo10", "v1beta10"];
        versions.sort_by_key(|version| Reverse(version_priority(version)));
        let expected = ["v10", "v2", "v1", "v2beta1", "v1beta10", "v1beta2", "v1alpha1", "foo1", "foo10"];
        assert_eq!(versions, expected);
    }
}
