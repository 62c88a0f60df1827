//! Builds a [`Kind`] for one version of a CustomResourceDefinition.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, Weak};

use labkit_api::json::{flag, list, spec_of, string_list, text};
use labkit_api::managed_fields::FieldSchema;
use labkit_api::{Object, Scope};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::columns::{self, CustomColumn};
use super::schema::Schema;
use super::{fields, rules};
use crate::kind::{CustomDefinition, Kind, ScalePaths, Source, Subresource, WebhookConversion};
use crate::validation::client_config::ClientConfig;

/// Data of one version of a custom kind.
#[derive(Debug)]
pub(crate) struct CustomKind {
    pub api_version: String,
    pub kind: String,
    /// Version that a request converts objects to before they are written. If a webhook converts them, it is the version
    /// of the request.
    pub storage_version: String,
    definition: &'static CustomDefinition,
    parsed: Mutex<Weak<Schema>>,
    pub columns: Vec<CustomColumn>,
    pub has_status: bool,
    pub scale: Option<ScalePaths>,
    pub has_rules: bool,
    /// Whether objects contain embedded resources, which have metadata of their own.
    pub has_embedded: bool,
    /// The ownership of fields, for server-side apply.
    pub field_schema: FieldSchema,
}

impl CustomKind {
    /// Returns the parsed form of [`CustomDefinition::schema`].
    pub fn schema(&self) -> Arc<Schema> {
        let parsed = self.parsed.lock().upgrade();
        parsed.unwrap_or_else(|| Arc::new(Schema::parse(&self.definition.schema())))
    }
}

/// A kind together with its schema. The names of a kind are never freed, but the schema is freed when no server and no
/// request uses this version of the definition any more.
#[derive(Debug, Clone)]
pub struct KindInUse {
    pub kind: &'static Kind,
    _schema: (Arc<Schema>, Arc<String>),
}

type KnownKind = (&'static Kind, &'static CustomKind);

/// Kinds of all definitions served so far, by a digest of everything that the kind depends on.
static KINDS_BY_DIGEST: LazyLock<Mutex<BTreeMap<[u8; 32], KnownKind>>> = LazyLock::new(Mutex::default);

/// Returns the kind for one version of a definition. Equal definitions share one kind.
pub fn kind_of(definition: &Object, version: &Value) -> KindInUse {
    let spec = spec_of(definition);
    let names = definition.at(&["status", "acceptedNames"]).unwrap_or(&Value::Null);
    let stored = list(spec, "versions").iter().find(|version| flag(version, "storage")).unwrap_or(version);
    let source = json!([
        spec["group"],
        spec["scope"],
        names,
        version,
        text(stored, "name"),
        list(spec, "versions").len(),
        spec["conversion"],
    ]);
    let digest: [u8; 32] = Sha256::digest(source.to_string()).into();
    let mut known = KINDS_BY_DIGEST.lock();
    let source = &version["schema"]["openAPIV3Schema"];
    let parsed = |custom: &'static CustomKind| custom.parsed.lock();
    let schema = known.get(&digest).and_then(|(_, custom)| parsed(custom).upgrade());
    let schema = schema.unwrap_or_else(|| Arc::new(Schema::parse(source)));
    let (kind, custom) = *known
        .entry(digest)
        .or_insert_with(|| build_kind(spec, names, version, text(stored, "name"), &schema));
    *parsed(custom) = Arc::downgrade(&schema);
    KindInUse { kind, _schema: (schema, custom.definition.keep_schema(source)) }
}

fn build_kind(
    spec: &Value,
    names: &Value,
    version: &Value,
    storage_version: &str,
    schema: &Schema,
) -> KnownKind {
    let fixed = |text: &str| -> &'static str { text.to_owned().leak() };
    let all_fixed = |texts: Vec<String>| -> &'static [&'static str] {
        texts.into_iter().map(|text| fixed(&text)).collect::<Vec<&'static str>>().leak()
    };
    let (group, name) = (text(spec, "group"), text(version, "name"));
    let (kind, plural) = (text(names, "kind"), text(names, "plural"));
    let api_version = format!("{group}/{name}");
    let subresources = &version["subresources"];
    let scale = subresources.get("scale").filter(|scale| scale.is_object()).map(scale_paths);
    let has_status = subresources["status"].is_object();
    let both = [(scale.is_some(), Subresource::Scale), (has_status, Subresource::Status)];
    let served = both.into_iter().filter_map(|(is_served, subresource)| is_served.then_some(subresource));
    let warning = flag(version, "deprecated").then(|| match text(version, "deprecationWarning") {
        "" => format!("{api_version} {kind} is deprecated"),
        warning => warning.to_owned(),
    });
    let has_defaults = schema.any(&mut |schema| schema.default.is_some());
    let columns = columns::parse(version);
    let conversion = webhook_conversion(&spec["conversion"]);
    let stored_as = format!("{group}/{storage_version}");
    let definition: &'static CustomDefinition = Box::leak(Box::new(CustomDefinition {
        is_converted: has_defaults || name != storage_version || list(spec, "versions").len() > 1,
        list_kind: text(names, "listKind").to_owned(),
        singular: text(names, "singular").to_owned(),
        storage_version: stored_as.clone(),
        schema_json: Mutex::default(),
        columns: columns.iter().map(CustomColumn::definition).collect(),
        conversion,
    }));
    let custom: &'static CustomKind = Box::leak(Box::new(CustomKind {
        storage_version: if definition.conversion.is_some() { api_version.clone() } else { stored_as },
        api_version,
        kind: kind.to_owned(),
        columns,
        has_status,
        scale,
        has_rules: rules::has_rules(schema),
        has_embedded: schema.any(&mut |schema| schema.is_embedded),
        definition,
        parsed: Mutex::default(),
        field_schema: fields::of(schema),
    }));
    let paths = list(version, "selectableFields").iter().map(|field| text(field, "jsonPath"));
    let selectable = paths.map(|path| path.trim_start_matches('.').to_owned()).collect();
    let kind = Box::leak(Box::new(Kind {
        source: Source::Stored,
        stored_as: None,
        deprecation: warning.map(|warning| fixed(&warning)),
        group: fixed(group),
        version: fixed(name),
        kind: fixed(kind),
        plural: fixed(plural),
        scope: if text(spec, "scope") == "Namespaced" { Scope::Namespaced } else { Scope::Cluster },
        short_names: all_fixed(string_list(names, "shortNames")),
        categories: all_fixed(string_list(names, "categories")),
        prefix: fixed(&format!("{group}/{plural}")),
        columns: &[],
        subresources: served.collect::<Vec<Subresource>>().leak(),
        selectable_fields: all_fixed(selectable),
        is_eager: false,
        deletes_collections: true,
        supports_strategic_merge: false,
        allows_unconditional_update: false,
        allows_create_on_update: false,
        returns_deleted_object: false,
        orphans_by_default: false,
        has_ttl: false,
        strategy: custom,
        custom: Some(definition),
    }));
    (kind, custom)
}

fn webhook_conversion(conversion: &Value) -> Option<WebhookConversion> {
    let webhook = conversion.get("webhook").filter(|_| text(conversion, "strategy") == "Webhook")?;
    Some(WebhookConversion {
        client_config: ClientConfig::deserialize(&webhook["clientConfig"]).unwrap_or_default(),
        review_versions: string_list(webhook, "conversionReviewVersions"),
    })
}

fn scale_paths(scale: &Value) -> ScalePaths {
    let steps = |name: &str| -> Vec<String> {
        text(scale, name).trim_start_matches('.').split('.').map(str::to_owned).collect()
    };
    let selector = (!text(scale, "labelSelectorPath").is_empty()).then(|| steps("labelSelectorPath"));
    ScalePaths {
        spec_replicas: steps("specReplicasPath"),
        status_replicas: steps("statusReplicasPath"),
        selector,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_schema_of_an_unused_kind_is_freed_and_returns_with_its_definition() {
        let size = json!({"type": "integer", "default": 3});
        let schema = json!({"type": "object", "properties": {"size": size}});
        let version = json!({"name": "v1", "storage": true, "schema": {"openAPIV3Schema": schema}});
        let definition = json!({"spec": {"group": "freed.example", "versions": [version]}});
        let definition = Object::from_value(definition).unwrap();

        let (first, second) = (kind_of(&definition, &version), kind_of(&definition, &version));
        let (kind, parsed, text) =
            (first.kind, Arc::downgrade(&first._schema.0), Arc::downgrade(&first._schema.1));
        drop(first);
        assert_eq!(parsed.strong_count(), 1, "another server still uses it");
        drop(second);
        assert_eq!((parsed.strong_count(), text.strong_count()), (0, 0));

        let again = kind_of(&definition, &version);
        assert_eq!(kind.custom.unwrap().schema(), schema);
        let mut object = Object::default();
        kind.strategy.set_defaults(&mut object);
        assert_eq!(object.i64_at(&["size"]), Some(3));
        assert!(std::ptr::eq(kind, again.kind));
    }
}
