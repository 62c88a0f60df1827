//! The names of objects and of their kinds, as kubectl takes and prints them.

use labkit_api::Scope;
use labkit_notation::objects::built_in_kind;

use super::AnswerForm;

/// Returns `None` if the resource is not built in and has no group.
pub(super) fn key_prefix(resource: &str, namespace: Option<&str>) -> Option<String> {
    let folder = namespace.map(|namespace| format!("{namespace}/")).unwrap_or_default();
    match built_in_kind(resource) {
        Some(kind) if kind.scope == Scope::Cluster => Some(format!("/registry/{}/", kind.prefix)),
        Some(kind) => Some(format!("/registry/{}/{folder}", kind.prefix)),
        None => {
            resource.split_once('.').map(|(plural, group)| format!("/registry/{group}/{plural}/{folder}"))
        }
    }
}

/// Returns the name in `pod/web`, `pod web` and `etcd/etcd2`.
pub(super) fn without_kind(text: &str) -> Option<&str> {
    // `no` is short for nodes, but `no deployment` does not name one.
    if text.starts_with("no ") {
        return None;
    }
    let (kind, name) = text.split_once(['/', ' '])?;
    (text.starts_with("etcd/") || built_in_kind(kind).is_some()).then_some(name)
}

/// Whether a name is the candidate with its namespace or its custom kind, or the number in a candidate like `order-15`.
pub(super) fn is_other_name(name: &str, candidate: &str, form: &AnswerForm) -> bool {
    if let Some((qualifier, bare)) = name.split_once('/') {
        let fits = qualifier.contains('.')
            || form.namespace.as_deref().is_none_or(|namespace| namespace == qualifier);
        return fits && bare == candidate;
    }
    name.parse::<u64>().is_ok() && candidate.rsplit('-').next() == Some(name)
}
