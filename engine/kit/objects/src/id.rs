//! The name of an object, and the commands that refer to it.

use std::fmt;

use labkit_api::ObjectKey;
use labkit_kinds::stored::StoredKind;

/// Names an object, which need not exist.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Id {
    pub kind: String,
    /// Empty if the kind has no namespaces.
    pub namespace: String,
    pub name: String,
    pub key: String,
}

impl Id {
    pub fn new(kind: &StoredKind, namespace: &str, name: &str) -> Id {
        let namespace = if kind.is_namespaced { namespace } else { "" };
        let key = format!("{}{name}", kind.prefix(namespace));
        Id { kind: kind.name.clone(), namespace: namespace.to_owned(), name: name.to_owned(), key }
    }

    /// Returns the id of the object with a key, if it has this kind.
    pub fn of_key(kind: &StoredKind, key: &str) -> Option<Id> {
        let rest = key.strip_prefix(&kind.folder)?;
        let (namespace, name) = if kind.is_namespaced { rest.split_once('/')? } else { ("", rest) };
        Some(Id::new(kind, namespace, name))
    }

    /// Returns the id of the object with a key, if it has a built-in kind.
    pub fn of_built_in(key: &str) -> Option<Id> {
        StoredKind::built_in().iter().find_map(|kind| Id::of_key(kind, key))
    }

    /// Such as `pod/web`.
    pub fn reference(&self) -> String {
        format!("{}/{}", self.kind.to_lowercase(), self.name)
    }

    pub fn object_key(&self) -> ObjectKey {
        ObjectKey::new(&self.namespace, &self.name)
    }

    /// Returns a command such as `kubectl describe pod web -n shop`.
    pub fn kubectl(&self, verb: &str) -> String {
        let is_plain = self.name.chars().all(|c| c.is_ascii_alphanumeric() || ".-:_".contains(c));
        let name =
            if is_plain { self.name.clone() } else { format!("'{}'", self.name.replace('\'', r"'\''")) };
        format!("kubectl {verb} {} {name}{}", self.kind.to_lowercase(), self.namespace_flag())
    }

    pub fn namespace_flag(&self) -> String {
        if matches!(self.namespace.as_str(), "" | "default") {
            String::new()
        } else {
            format!(" -n {}", self.namespace)
        }
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}
