//! What the path of a request names.

use std::collections::BTreeSet;

use percent_encoding::percent_decode_str;

use crate::kinds::{folder_of, key_in};

/// A collection, an object or one of its subresources.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Target {
    pub group: String,
    pub plural: String,
    pub namespace: Option<String>,
    pub name: Option<String>,
    pub subresource: Option<String>,
}

impl Target {
    /// Stands for the name of an object that does not exist yet.
    pub const NEW_NAME: &str = "*";

    /// Returns `None` for a path that names no resource, or that a server could read in another way.
    pub fn parse(path: &str) -> Option<Target> {
        let decode = |segment| Some(percent_decode_str(segment).decode_utf8().ok()?.into_owned());
        let segments: Vec<String> = path.strip_prefix('/')?.split('/').map(decode).collect::<Option<_>>()?;
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        if segments.iter().any(|segment| matches!(*segment, "" | "." | "..") || segment.contains('/')) {
            return None;
        }
        let (group, rest) = match &segments[..] {
            ["api", _version, rest @ ..] => ("", rest),
            ["apis", group, _version, rest @ ..] => (*group, rest),
            _ => return None,
        };
        let (namespace, rest) = match rest {
            ["namespaces", _, "status" | "finalize", ..] if group.is_empty() => (None, rest),
            ["namespaces", namespace, inner @ ..] if !inner.is_empty() => (Some(*namespace), inner),
            _ => (None, rest),
        };
        let segment = |index: usize| rest.get(index).map(|segment| (*segment).to_owned());
        Some(Target {
            group: group.to_owned(),
            plural: segment(0)?,
            namespace: namespace.map(str::to_owned),
            name: segment(1),
            subresource: segment(2),
        })
    }

    pub fn is(&self, group: &str, plural: &str) -> bool {
        self.group == group && self.plural == plural
    }

    /// Names the target for an author, as `nodes/worker1` or `namespaces/kube-system/configmaps`.
    pub fn described(&self) -> String {
        let mut segments = Vec::new();
        if let Some(namespace) = &self.namespace {
            segments.extend(["namespaces", namespace]);
        }
        segments.push(&self.plural);
        segments.extend(self.name.as_deref().filter(|name| *name != Target::NEW_NAME));
        segments.join("/")
    }

    /// Whether one of the keys is that of the object, or of an object in the collection.
    pub fn is_among(&self, keys: &BTreeSet<String>) -> bool {
        let key = self.key();
        match self.name {
            Some(_) => keys.contains(&key),
            None => keys.iter().any(|other| other.starts_with(&key)),
        }
    }

    /// The key of the object. For a collection, the prefix of its keys.
    pub fn key(&self) -> String {
        let name = self.name.as_deref().unwrap_or_default();
        key_in(&folder_of(&self.group, &self.plural), self.namespace.as_deref(), name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(path: &str, expected: Option<&str>) {
        assert_eq!(Target::parse(path).map(|target| target.key()).as_deref(), expected, "{path}");
    }

    #[test]
    fn a_path_names_a_key() {
        check("/api/v1/namespaces/shop/pods/web/exec", Some("/registry/pods/shop/web"));
        check("/apis/apps/v1/namespaces/shop/deployments", Some("/registry/deployments/shop/"));
        check("/api/v1/namespaces/shop", Some("/registry/namespaces/shop"));
        check("/api/v1/namespaces/shop/status", Some("/registry/namespaces/shop"));
        check("/apis/example.com/v1/tills/a%3Ab", Some("/registry/example.com/tills/a:b"));
    }

    #[test]
    fn an_ambiguous_path_names_nothing() {
        for path in
            ["/healthz", "/api/v1", "/api/v1/namespaces/a/../b/pods", "/api/v1//pods", "/api/v1/pods/a%2Fb"]
        {
            check(path, None);
        }
    }
}
