//! The name of an object, and the commands and links that refer to it.

use std::fmt;

use labkit_api::ObjectKey;
use labkit_kinds::stored::StoredKind;
use labkit_text::Text;

use crate::answer::{Link, Origin};

/// Names an object, which need not exist.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Id {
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

    /// Such as `pod/web`.
    pub fn reference(&self) -> String {
        format!("{}/{}", self.kind.to_lowercase(), self.name)
    }

    pub fn object_key(&self) -> ObjectKey {
        ObjectKey::new(&self.namespace, &self.name)
    }

    /// Returns the last change to a field since the creation.
    pub fn update(&self, field: &str) -> Origin {
        Origin::Update { key: self.key.clone(), field: field.to_owned() }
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

    pub fn link(&self, text: Text) -> Link {
        Link::new(self.reference(), text, self.kubectl("describe"))
    }

    /// Returns a link about a field, which `kubectl describe` may not show. `field` is a part of its path.
    pub fn setting(&self, field: &'static str, text: Text) -> Link {
        let link = self.link(text).command(format!("{} -o yaml", self.kubectl("get")));
        link.origin(Origin::Write { key: self.key.clone(), field })
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}
