//! Names of objects as kubectl takes them: `deployment/web -n shop`, `pods -l app=web`. A lab file accepts one wherever
//! it refers to objects.

use std::fmt;

use labkit_text::{Text, text};
use schemars::Schema;
use serde_json::{Value, json};

use crate::objects::{ObjectRef, built_in_kind};
use crate::shell_words::{self, shell_quoted};

/// Stands for every kind where a lab selects objects of several kinds.
pub const ALL_KINDS: &str = "all";

/// A parsed name: the objects that it selects, and optionally a container or some fields of them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ObjectName {
    pub objects: ObjectRef,
    /// From `-c NAME`.
    pub container: Option<String>,
    /// From words such as `.spec.replicas`, without the first dot.
    pub fields: Vec<String>,
}

impl ObjectName {
    /// Parses a name with neither a container nor fields.
    pub fn of_objects(text: &str) -> Result<ObjectName, Text> {
        ObjectName::of_container(text).and(ObjectName::of_fields(text))
    }

    /// Parses a name that may have a container, but no fields.
    pub fn of_container(text: &str) -> Result<ObjectName, Text> {
        let name = ObjectName::parse(text)?;
        match name.fields.first() {
            Some(field) => Err(unexpected(&format!(".{field}"))),
            None => Ok(name),
        }
    }

    /// Parses a name that may have fields, but no container.
    pub fn of_fields(text: &str) -> Result<ObjectName, Text> {
        let name = ObjectName::parse(text)?;
        if name.container.is_some() { Err(unexpected("-c")) } else { Ok(name) }
    }

    fn parse(text: &str) -> Result<ObjectName, Text> {
        let mut words = shell_words::split(text)?.into_iter();
        let mut name = ObjectName::default();
        while let Some(word) = words.next() {
            let (flag, attached) = match word.split_once('=') {
                Some((flag, value)) => (flag, Some(value.to_owned())),
                None => (word.as_str(), None),
            };
            let Some(slot) = name.slot_of(flag) else {
                name.add_word(&word)?;
                continue;
            };
            let Some(value) = attached.or_else(|| words.next()) else {
                return Err(text!("{argument} needs a value", argument = flag));
            };
            *slot = Some(value);
        }
        let objects = &name.objects;
        if objects.kind.is_empty() {
            return Err(text!("name a kind and an object, such as `deployment/web` or `pods -l app=web`"));
        }
        let has_selector = objects.label_selector.is_some() || objects.field_selector.is_some();
        if objects.name.is_some() && (has_selector || objects.all_namespaces) {
            return Err(text!("a name cannot be used with a selector or with -A"));
        }
        Ok(name)
    }

    /// Returns the field in which the value of a flag is stored, or `None` if the word is no flag with a value.
    fn slot_of(&mut self, flag: &str) -> Option<&mut Option<String>> {
        match flag {
            "-n" | "--namespace" => Some(&mut self.objects.namespace),
            "-l" | "--selector" => Some(&mut self.objects.label_selector),
            "--field-selector" => Some(&mut self.objects.field_selector),
            "-c" | "--container" => Some(&mut self.container),
            _ => None,
        }
    }

    /// Reads an operand, or a flag without a value.
    fn add_word(&mut self, word: &str) -> Result<(), Text> {
        let objects = &mut self.objects;
        match word {
            "-A" | "--all-namespaces" => objects.all_namespaces = true,
            "--show-managed-fields" => objects.managed_fields = true,
            _ if word.starts_with('.') => self.fields.push(word[1..].to_owned()),
            _ if word.starts_with('-') || objects.name.is_some() => return Err(unexpected(word)),
            _ if !objects.kind.is_empty() => objects.name = Some(word.to_owned()),
            _ => set_resource(objects, word)?,
        }
        Ok(())
    }
}

/// Reads the first operand, which is `RESOURCE` or `RESOURCE/NAME`.
fn set_resource(objects: &mut ObjectRef, word: &str) -> Result<(), Text> {
    let parts: Vec<&str> = word.split('/').collect();
    match parts[..] {
        [resource] => objects.kind = kind_of(resource),
        [resource, name] if !name.is_empty() => {
            objects.kind = kind_of(resource);
            objects.name = Some(name.to_owned());
        }
        [namespace, resource, name] => {
            let near = format!("{resource}/{name} -n {namespace}");
            return Err(text!("did you mean `{near}`?"));
        }
        _ => return Err(unexpected(word)),
    }
    Ok(())
}

impl ObjectRef {
    /// Refers to an object of the cluster.
    pub fn of(object: &Value) -> ObjectRef {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        ObjectRef {
            kind: text(&object["kind"]).unwrap_or_default(),
            name: text(&object["metadata"]["name"]),
            namespace: text(&object["metadata"]["namespace"]),
            ..ObjectRef::default()
        }
    }

    /// A command such as `kubectl get pod web -n shop`.
    pub fn kubectl(&self, verb: &str) -> String {
        let name = self.name.as_deref().map_or_else(String::new, |name| format!(" {}", shell_quoted(name)));
        format!("kubectl {verb} {}{name}{}", shell_quoted(&self.resource_name()), self.flags(shell_quoted))
    }

    /// The kind as kubectl takes it: in the singular with a name, and otherwise in the plural.
    fn resource_name(&self) -> String {
        let singular = self.kind.to_lowercase();
        match built_in_kind(&singular) {
            Some(kind) if self.name.is_none() => kind.plural.to_owned(),
            _ => singular,
        }
    }

    fn flags(&self, quote: fn(&str) -> String) -> String {
        let namespace = self.namespace.as_deref().filter(|namespace| *namespace != "default");
        let values = [
            ("-n", namespace),
            ("-l", self.label_selector.as_deref()),
            ("--field-selector", self.field_selector.as_deref()),
        ];
        let mut flags = String::new();
        if self.all_namespaces {
            flags.push_str(" -A");
        }
        for (flag, value) in values {
            if let Some(value) = value {
                flags.push_str(&format!(" {flag} {}", quote(value)));
            }
        }
        flags
    }
}

/// Such as `deployment/web -n shop` or `pods -l app=web`.
impl fmt::Display for ObjectRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.resource_name())?;
        if let Some(name) = &self.name {
            write!(f, "/{name}")?;
        }
        f.write_str(&self.flags(str::to_owned))
    }
}

/// Returns the kind of a resource name. A custom kind stays as it is written; the loader reports an undefined one.
fn kind_of(resource: &str) -> String {
    built_in_kind(&resource.to_lowercase()).map_or(resource, |kind| kind.kind).to_owned()
}

fn unexpected(word: &str) -> Text {
    text!("unexpected `{word}`; write objects as for kubectl get, with -n, -l, -A or --field-selector")
}

/// Lets the schema of a mapping also accept a name. `format` selects its parser.
pub fn or_name(format: &'static str) -> impl FnMut(&mut Schema) {
    move |schema| {
        schema.insert("type".to_owned(), json!(["string", "object"]));
        schema.insert("format".to_owned(), json!(format));
    }
}

/// Implements serde's traits for a mapping that can also be written as a string. The type derives both with
/// `#[serde(remote = "Self")]`, and has a function `parse`.
#[macro_export]
macro_rules! string_or_mapping {
    ($Type:ident) => {
        impl serde::Serialize for $Type {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                $Type::serialize(self, serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $Type {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<$Type, D::Error> {
                use serde::de::Error as _;

                match serde::Deserialize::deserialize(deserializer)? {
                    serde_json::Value::String(text) => {
                        $Type::parse(&text).map_err(|error| D::Error::custom(error.en))
                    }
                    mapping => $Type::deserialize(mapping).map_err(D::Error::custom),
                }
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: Value) {
        assert_eq!(json!(ObjectRef::parse(text).unwrap()), expected);
    }

    #[track_caller]
    fn check_error(text: &str, expected: &str) {
        let error = ObjectRef::parse(text).unwrap_err().en;
        assert!(error.contains(expected), "{error}");
    }

    #[test]
    fn every_spelling_of_kubectl_names_the_same_object() {
        for text in ["deploy/web -n shop", "-n shop Deployment web", "deployments.apps/web --namespace=shop"]
        {
            check(text, json!({"kind": "Deployment", "name": "web", "namespace": "shop"}));
        }
        check(
            "po -A -l 'app in (a)'",
            json!({"kind": "Pod", "labelSelector": "app in (a)", "allNamespaces": true}),
        );
        check("Website/shop", json!({"kind": "Website", "name": "shop"}));
    }

    #[test]
    fn a_mistake_gets_the_right_form() {
        check_error("shop/deployment/web", "`deployment/web -n shop`");
        check_error("pod/web -n", "-n needs a value");
        check_error("pod/web -l a=b", "with a selector");
        check_error("-n shop", "name a kind");
        for text in ["pod/a pod/b", "pod/", "pod/web -c app", "pod/web .spec", "pods -o wide"] {
            check_error(text, "unexpected");
        }
    }
}
