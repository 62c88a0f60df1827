//! The fields `configMapGenerator` and `secretGenerator`, and the hash in the names of their objects.
//! Counterparts: `internal/generators`, `kv`, `hasher`.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_api::canonical::{escape_html, sorted};
use labkit_api::json::Json;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::error::{Result, invalid};
use crate::files::Directory;
use crate::kustomization::{Generator, GeneratorOptions};
use crate::limits::Usage;
use crate::resource::{Resource, append};
use crate::yaml::scalar_text;

/// Longer base64 text is split into lines.
const BASE64_LINE_BYTES: usize = 70;

/// Makes the object of a generator. `shared` is `generatorOptions`, and `file` is the kustomization.
pub(crate) fn generate(
    generator: &Generator,
    shared: &GeneratorOptions,
    directory: Directory<'_>,
    file: &str,
    usage: &mut Usage,
) -> Result<Resource> {
    let Generator { name, namespace, options, secret_type, .. } = generator;
    if name.is_empty() {
        return Err(invalid!("a configmap must have a name"));
    }
    let is_secret = !secret_type.is_empty();
    let mut object = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}});
    if is_secret {
        object["kind"] = "Secret".into();
        object["type"] = secret_type.as_str().into();
        object["data"] = json!({});
    }
    if !namespace.is_empty() {
        object["metadata"]["namespace"] = namespace.as_str().into();
    }
    let mut data = BTreeMap::new();
    for (key, content) in
        pairs(generator, directory, usage).map_err(|error| error.during("loading KV pairs"))?
    {
        if data.insert(key.clone(), content).is_some() {
            return Err(invalid!("configmap {name} illegally repeats the key `{key}`"));
        }
    }
    for (key, content) in data {
        match std::str::from_utf8(&content) {
            _ if is_secret => object["data"][key] = base64_lines(&content).into(),
            Ok(text) => object["data"][key] = text.into(),
            Err(_) => object["binaryData"][key] = base64_lines(&content).into(),
        }
    }
    for (key, value) in shared.labels.iter().chain(&options.labels) {
        object["metadata"]["labels"][key] = value.as_str().into();
    }
    for (key, value) in shared.annotations.iter().chain(&options.annotations) {
        object["metadata"]["annotations"][key] = value.as_str().into();
    }
    if shared.is_immutable || options.is_immutable {
        object["immutable"] = true.into();
    }
    usage.add_value(&object, 0)?;
    Ok(Resource {
        needs_hash: !shared.disables_hash && !options.disables_hash,
        ..Resource::new(object, file)
    })
}

fn pairs(
    generator: &Generator,
    directory: Directory<'_>,
    usage: &mut Usage,
) -> Result<Vec<(String, Vec<u8>)>> {
    let Generator { envs, literals, files, .. } = generator;
    let mut pairs = Vec::new();
    for path in envs {
        let text = directory.read_text(path, usage);
        let text = text.map_err(|error| error.during(&format!("env source files: [{}]", envs.join(" "))))?;
        for line in text.lines().map(str::trim_start).filter(|line| !line.starts_with('#')) {
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            if !key.is_empty() {
                pairs.push((key.to_owned(), value.into()));
            }
        }
    }
    for literal in literals {
        let Some((key, value)) = literal.split_once('=').filter(|(key, _)| !key.is_empty()) else {
            let error = invalid!("invalid literal source {literal}, expected key=value");
            return Err(error.during(&format!("literal sources [{}]", literals.join(" "))));
        };
        let unquoted =
            ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.strip_suffix(quote));
        pairs.push((key.to_owned(), unquoted.unwrap_or(value).into()));
    }
    for source in files {
        let pair =
            file_source(source).and_then(|(key, path)| Ok((key.to_owned(), directory.read(path, usage)?)));
        pairs.push(pair.map_err(|error| error.during(&format!("file sources: [{}]", files.join(" "))))?);
    }
    Ok(pairs)
}

/// Returns the key and the path of `[KEY=]PATH`.
fn file_source(source: &str) -> Result<(&str, &str)> {
    match source.split_once('=') {
        None => Ok((source.rsplit('/').next().unwrap_or(source), source)),
        Some((_, path)) if path.contains('=') => {
            Err(invalid!("source {source:?} key name or file path contains '='"))
        }
        Some(("", path)) => Err(invalid!("missing key name for file path {path:?} in source {source:?}")),
        Some((key, "")) => Err(invalid!("missing file path for key name {key:?} in source {source:?}")),
        Some(pair) => Ok(pair),
    }
}

fn base64_lines(content: &[u8]) -> String {
    let text = STANDARD.encode(content);
    if text.len() < BASE64_LINE_BYTES {
        return text;
    }
    text.as_bytes().chunks(BASE64_LINE_BYTES).map(|line| String::from_utf8_lossy(line) + "\n").collect()
}

/// Adds a generated object, or combines it with the one of a base, as `behavior` says.
pub(crate) fn absorb(resources: &mut Vec<Resource>, mut generated: Resource, behavior: &str) -> Result {
    let id = generated.id();
    let changes_existing = behavior == "merge" || behavior == "replace";
    let mut matches = resources.iter_mut().filter(|resource| resource.has_id(|other| *other == id));
    let existing = match (matches.next(), matches.next()) {
        (None, _) if changes_existing => {
            return Err(invalid!("id {id} does not exist; cannot merge or replace"));
        }
        (None, _) => return append(resources, vec![generated]),
        (Some(_), Some(_)) => return Err(invalid!("found multiple objects that could accept merge of {id}")),
        (Some(_), None) if !changes_existing => {
            return Err(invalid!("id {id} exists; behavior must be merge or replace"));
        }
        (Some(existing), None) => existing,
    };
    for field in ["labels", "annotations"] {
        inherit(&mut generated.value["metadata"], &existing.value["metadata"], field);
    }
    if behavior == "merge" {
        for field in ["data", "binaryData"] {
            inherit(&mut generated.value, &existing.value, field);
        }
    }
    generated.set_name(existing.value.name());
    generated.value["metadata"].remove("namespace");
    if !existing.value.namespace().is_empty() {
        generated.value["metadata"]["namespace"] = existing.value.namespace().into();
    }
    existing.value = generated.value;
    existing.source = generated.source;
    existing.needs_hash &= generated.needs_hash;
    Ok(())
}

/// Adds the entries of a map in `old` that `new` lacks.
fn inherit(new: &mut Value, old: &Value, field: &str) {
    for (key, value) in old[field].entries() {
        if new[field].get(key).is_none() {
            new[field][key] = scalar_text(value).into();
        }
    }
    if new[field].entries().is_empty() {
        new.remove(field);
    }
}

/// Returns the suffix for the name of a ConfigMap or a Secret. The name itself is not part of it.
pub(crate) fn hash(object: &Value) -> String {
    let data = if object["data"].is_null() { &json!("") } else { &object["data"] };
    let mut content = json!({"kind": object["kind"], "name": "", "data": data});
    let is_secret = object["kind"] == "Secret";
    if is_secret {
        content["type"] = object["type"].text().into();
    }
    let other_data = if is_secret { "stringData" } else { "binaryData" };
    if object[other_data].is_object() {
        content[other_data] = object[other_data].clone();
    }
    let digest = Sha256::digest(escape_html(&sorted(&content).to_string()));
    // Hexadecimal digits, without vowels and the digits that look like them, so that no words appear.
    let letter = |digit: u8| char::from(b"gh2k456789mbcdtf"[usize::from(digit)]);
    digest[..5].iter().flat_map(|byte| [byte >> 4, byte & 15]).map(letter).collect()
}
