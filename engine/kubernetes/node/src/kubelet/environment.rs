//! The environment of a container, from its spec and the objects that the spec refers to. Pure. Counterpart:
//! `makeEnvironmentVariables`, `third_party/forked/golang/expansion`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, EnvVarSource};

use super::downward::{self, PodFacts};
use super::sources::{SourceData, SourceName, SourceValues};
use crate::reasons::{ConfigError, SourceKind};

/// Returns the config maps and secrets that a container's variables refer to.
pub(super) fn sources(container: &Container) -> Vec<SourceName> {
    let whole = container.env_from.iter().flatten().filter_map(|from| {
        let config_map = from.config_map_ref.as_ref().map(|one| (SourceKind::ConfigMap, one.name.clone()));
        config_map.or_else(|| Some((SourceKind::Secret, from.secret_ref.as_ref()?.name.clone())))
    });
    let single = container.env.iter().flatten().filter_map(|variable| {
        let from = variable.value_from.as_ref()?;
        let config_map =
            from.config_map_key_ref.as_ref().map(|one| (SourceKind::ConfigMap, one.name.clone()));
        config_map.or_else(|| Some((SourceKind::Secret, from.secret_key_ref.as_ref()?.name.clone())))
    });
    whole.chain(single).collect()
}

/// Returns a container's variables, or the reason why the container cannot be created. `service_links` holds the
/// variables of services, which the container's own variables override.
pub(super) fn environment(
    facts: &PodFacts,
    container: &Container,
    sources: &SourceValues,
    service_links: BTreeMap<String, String>,
) -> Result<BTreeMap<String, String>, ConfigError> {
    let mut own: BTreeMap<String, String> = BTreeMap::new();
    for from in container.env_from.iter().flatten() {
        let (name, optional) = match (&from.config_map_ref, &from.secret_ref) {
            (Some(one), _) => ((SourceKind::ConfigMap, one.name.clone()), one.optional),
            (None, Some(one)) => ((SourceKind::Secret, one.name.clone()), one.optional),
            (None, None) => continue,
        };
        let prefix = from.prefix.as_deref().unwrap_or_default();
        let source = find(sources, &name, optional)?;
        let values = source.into_iter().flat_map(|source| &source.data);
        own.extend(values.map(|(key, value)| (format!("{prefix}{key}"), text(value))));
    }
    for variable in container.env.iter().flatten() {
        let plain = variable.value.as_deref().unwrap_or_default();
        let value = match &variable.value_from {
            Some(from) if plain.is_empty() => match value_from(facts, container, sources, from)? {
                Some(value) => value,
                None => continue,
            },
            _ => expand(plain, |name| own.get(name).or_else(|| service_links.get(name)).map(String::as_str)),
        };
        own.insert(variable.name.clone(), value);
    }
    let mut all = service_links;
    all.extend(own);
    Ok(all)
}

/// Returns a value from another object or field. `None` omits the variable: its source is optional and missing.
fn value_from(
    facts: &PodFacts,
    container: &Container,
    sources: &SourceValues,
    from: &EnvVarSource,
) -> Result<Option<String>, ConfigError> {
    if let Some(selector) = &from.field_ref {
        return Ok(Some(downward::field(facts, selector)?));
    }
    if let Some(selector) = &from.resource_field_ref {
        return Ok(Some(downward::resource(facts, Some(container), selector)?));
    }
    let (kind, name, key, optional) = match (&from.config_map_key_ref, &from.secret_key_ref) {
        (Some(one), _) => (SourceKind::ConfigMap, &one.name, &one.key, one.optional),
        (None, Some(one)) => (SourceKind::Secret, &one.name, &one.key, one.optional),
        (None, None) => return Ok(Some(String::new())),
    };
    let Some(source) = find(sources, &(kind, name.clone()), optional)? else { return Ok(None) };
    match source.data.get(key) {
        Some(value) => Ok(Some(text(value))),
        None if optional == Some(true) => Ok(None),
        None => {
            let namespace = facts.pod.metadata.namespace.clone().unwrap_or_default();
            Err(ConfigError::MissingKey { kind, namespace, name: name.clone(), key: key.clone() })
        }
    }
}

/// Returns an object's values, or `None` if it is optional and does not exist.
pub(super) fn find<'a>(
    sources: &'a SourceValues,
    name: &SourceName,
    optional: Option<bool>,
) -> Result<Option<&'a SourceData>, ConfigError> {
    match sources.get(name) {
        Some(Ok(source)) => Ok(Some(source)),
        None | Some(Err(ConfigError::MissingSource { .. })) if optional == Some(true) => Ok(None),
        Some(Err(error)) => Err(error.clone()),
        None => Err(ConfigError::MissingSource { kind: name.0, name: name.1.clone() }),
    }
}

fn text(value: &[u8]) -> String {
    String::from_utf8_lossy(value).into_owned()
}

/// Replaces `$(NAME)` by the variable's value and `$$` by `$`. An unknown variable's reference stays as it is.
pub(super) fn expand<'a>(text: &str, value: impl Fn(&str) -> Option<&'a str>) -> String {
    let mut expanded = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find('$') {
        expanded.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(after) = rest.strip_prefix('$') {
            expanded.push('$');
            rest = after;
        } else if let Some((name, after)) = rest.strip_prefix('(').and_then(|inner| inner.split_once(')')) {
            match value(name) {
                Some(value) => expanded.push_str(value),
                None => expanded.push_str(&format!("$({name})")),
            }
            rest = after;
        } else {
            expanded.push('$');
        }
    }
    expanded + rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use k8s_openapi::api::core::v1::Pod;
    use serde_json::{Value, json};
    use std::net::Ipv4Addr;

    fn result(container: Value) -> Result<Vec<String>, String> {
        let container: Container = serde_json::from_value(container).unwrap();
        let pod = json!({"metadata": {"name": "web", "namespace": "shop"}, "spec": {"containers": []}});
        let pod: Pod = serde_json::from_value(pod).unwrap();
        let data = BTreeMap::from([("unit".to_owned(), b"bar".to_vec()), ("max".to_owned(), b"7".to_vec())]);
        let missing = (SourceKind::Secret, "gone".to_owned());
        let values = SourceValues::from([
            ((SourceKind::ConfigMap, "gauge".to_owned()), Ok(SourceData { data, ..SourceData::default() })),
            (missing.clone(), Err(ConfigError::MissingSource { kind: missing.0, name: missing.1 })),
        ]);
        let host_ip = Ipv4Addr::LOCALHOST;
        let facts = PodFacts { pod: &pod, pod_ip: None, host_ip, allocatable: &BTreeMap::new() };
        let links = BTreeMap::from([("DB_SERVICE_HOST".to_owned(), "10.96.0.9".to_owned())]);
        let all = environment(&facts, &container, &values, links).map_err(|error| error.to_string())?;
        Ok(all.into_iter().map(|(name, value)| format!("{name}={value}")).collect())
    }

    #[track_caller]
    fn check(container: Value, expected: &[&str]) {
        let found = result(container).unwrap();
        let found: Vec<&str> =
            found.iter().map(String::as_str).filter(|line| !line.starts_with("DB_SERVICE")).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn references_are_expanded() {
        let value = |name: &str| (name == "A").then_some("1");
        for (text, expected) in [
            ("$(A) $(B) $$(A) $A $", "1 $(B) $(A) $A $"),
            ("$(A", "$(A"),
            ("$(A)$(A)", "11"),
            ("$$$(A)", "$1"),
            ("", ""),
        ] {
            assert_eq!(expand(text, value), expected, "{text}");
        }
    }

    #[test]
    fn variables_come_from_values_objects_and_fields() {
        let from = |kind: &str, name: &str, key: &str| json!({kind: {"name": name, "key": key}});
        check(
            json!({"name": "c", "env": [
                {"name": "UNIT", "valueFrom": from("configMapKeyRef", "gauge", "unit")},
                {"name": "NAME", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                {"name": "PLATE", "value": "$(UNIT) on $(NAME) by $(DB_SERVICE_HOST) $(LATER)"},
                {"name": "LATER", "value": "x"},
            ]}),
            &["LATER=x", "NAME=web", "PLATE=bar on web by 10.96.0.9 $(LATER)", "UNIT=bar"],
        );
        check(
            json!({"name": "c", "envFrom": [{"configMapRef": {"name": "gauge"}, "prefix": "G_"}],
                "env": [{"name": "G_max", "value": "9"}]}),
            &["G_max=9", "G_unit=bar"],
        );
    }

    #[test]
    fn a_missing_source_is_an_error_unless_it_is_optional() {
        let env = |from: Value| json!({"name": "c", "env": [{"name": "A", "valueFrom": from}]});
        let error = |container: Value| result(container).unwrap_err();
        let gone = json!({"secretKeyRef": {"name": "gone", "key": "k"}});
        assert_eq!(error(env(gone)), "secret \"gone\" not found");
        let no_key = json!({"configMapKeyRef": {"name": "gauge", "key": "k"}});
        assert_eq!(error(env(no_key)), "couldn't find key k in ConfigMap shop/gauge");
        let whole = json!({"name": "c", "envFrom": [{"secretRef": {"name": "gone"}}]});
        assert_eq!(error(whole), "secret \"gone\" not found");
        check(env(json!({"secretKeyRef": {"name": "gone", "key": "k", "optional": true}})), &[]);
        check(env(json!({"configMapKeyRef": {"name": "gauge", "key": "k", "optional": true}})), &[]);
        check(json!({"name": "c", "envFrom": [{"secretRef": {"name": "gone", "optional": true}}]}), &[]);
    }
}
