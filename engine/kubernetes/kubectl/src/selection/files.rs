//! Selects the objects in the files of `-f`, or in the output of `-k`.

use std::collections::BTreeMap;

use labkit_api::json::Json;
use labkit_api::{LabelSelector, Resource, Scope};
use serde_json::Value;

use super::objects::{Item, Objects, Step};
use super::{Selection, overlay};
use crate::context::Kubectl;
use crate::error::{Error, Result, error, os_message};
use crate::json::kind_of;
use crate::manifest::documents;
use crate::output::{go_json, is_list};
use crate::server::into_items;

const EXTENSIONS: [&str; 3] = [".json", ".yaml", ".yml"];
/// Limits the search in a directory that contains a link to itself.
const DEPTH_MAX: usize = 32;

pub(crate) fn is_url(path: &str) -> bool {
    path.starts_with("http://") || path.starts_with("https://")
}

/// Replaces directories and patterns with their files.
pub(super) fn expand(kubectl: &Kubectl, selection: &Selection) -> Result<Vec<String>> {
    let (mut paths, mut errors) = (Vec::new(), Vec::new());
    for path in &selection.files {
        if path == "-" && paths.contains(path) {
            errors.push(error!("standard input cannot be used for multiple arguments"));
            continue;
        }
        if path == "-" || path == "/dev/stdin" || is_url(path) {
            paths.push(path.clone());
            continue;
        }
        match kubectl.host.metadata(path) {
            Ok(info) if info.is_directory => {
                walk(kubectl, path, if selection.recursive { DEPTH_MAX } else { 0 }, &mut paths)?;
            }
            Ok(_) => paths.push(path.clone()),
            Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => {
                let found = matches(kubectl, path);
                errors.extend(found.is_empty().then(|| error!("the path {path:?} does not exist")));
                paths.extend(found);
            }
            Err(cause) => {
                errors.push(error!(
                    "the path {path:?} cannot be accessed: stat {path}: {}",
                    os_message(&cause)
                ));
            }
        }
    }
    Error::all(errors)?;
    if paths.is_empty() {
        let (files, extensions) = (selection.files.join(" "), EXTENSIONS.join(" "));
        return Err(error!("error reading [{files}]: recognized file extensions are [{extensions}]"));
    }
    Ok(paths)
}

fn walk(kubectl: &Kubectl, directory: &str, depth: usize, paths: &mut Vec<String>) -> Result {
    let names = kubectl.host.list(directory);
    let failed =
        |cause| Error::file("open", directory, &cause).prefixed(&format!("error reading {directory:?}: "));
    for name in names.map_err(failed)? {
        let path = format!("{}/{name}", directory.trim_end_matches('/')).trim_start_matches("./").to_owned();
        if !kubectl.host.metadata(&path).is_ok_and(|info| info.is_directory) {
            paths.extend(EXTENSIONS.iter().any(|extension| name.ends_with(extension)).then_some(path));
        } else if depth > 0 {
            walk(kubectl, &path, depth - 1, paths)?;
        }
    }
    Ok(())
}

/// Returns the files whose names match a pattern with `*` or `?` in its last part.
fn matches(kubectl: &Kubectl, pattern: &str) -> Vec<String> {
    let (directory, name) = pattern.split_at(pattern.rfind('/').map_or(0, |slash| slash + 1));
    let name = regex::escape(name).replace(r"\*", "[^/]*").replace(r"\?", "[^/]");
    let Ok(name) = regex::Regex::new(&format!("^{name}$")) else { return Vec::new() };
    let names = kubectl.host.list(if directory.is_empty() { "." } else { directory }).unwrap_or_default();
    names.iter().filter(|found| name.is_match(found)).map(|found| format!("{directory}{found}")).collect()
}

pub(super) async fn resolve<'a>(
    kubectl: &'a Kubectl,
    selection: Selection,
    namespace: &str,
    paths: Vec<String>,
) -> Result<Objects<'a>> {
    let text = &selection.selector;
    let selector = LabelSelector::parse(text)
        .map_err(|cause| error!("the provided selector {text:?} is not valid: {cause}"))?;
    let mut steps = Vec::new();
    for path in &paths {
        let source = if path == "-" { "STDIN" } else { path };
        let content = match path.as_str() {
            _ if !selection.overlay.is_empty() => Ok(overlay::build(kubectl, path).await?.into_bytes()),
            "-" | "/dev/stdin" => kubectl.read_stdin().await,
            url if is_url(url) => download(kubectl, url).await,
            _ => kubectl.read_file(path),
        };
        for object in parse(kubectl, content, source) {
            let item = match object {
                Ok(object) if !selector.matches(&labels(&object)) => continue,
                Ok(object) => item(kubectl, &selection, namespace, source, object).await,
                Err(error) => Err(error),
            };
            steps.push(match item {
                Ok(item) if selection.latest && !selection.local && !item.name.is_empty() => {
                    Step::Fetch(item)
                }
                item => Step::Ready(item),
            });
        }
    }
    let is_single = selection.overlay.is_empty() && paths.len() == 1 && paths[0] != "-" && !is_url(&paths[0]);
    Ok(Objects { is_single, is_by_name: true, kubectl, selection, steps: steps.into() })
}

fn labels(object: &Value) -> BTreeMap<String, String> {
    let labels = object["metadata"]["labels"].entries().into_iter();
    labels.map(|(key, value)| (key.to_owned(), value.text().to_owned())).collect()
}

/// Returns the objects in a file, with the items of lists in place of the lists.
fn parse(kubectl: &Kubectl, content: Result<Vec<u8>>, source: &str) -> Vec<Result<Value>> {
    let (values, syntax_error) = match content {
        Ok(bytes) => documents(&bytes),
        Err(error) => return vec![Err(error)],
    };
    let mut objects = Vec::new();
    for value in values {
        if let Some(problem) = validate(&value).filter(|_| matches!(kubectl.validation(), "Strict" | "Warn"))
        {
            objects.push(Err(error!(
                "error validating {source:?}: error validating data: {problem}; if you choose to ignore these errors, \
                 turn validation off with --validate=false"
            )));
            return objects;
        }
        flatten(value, &mut objects);
    }
    objects.extend(syntax_error.map(|cause| Err(error!("error parsing {source}: {cause}"))));
    objects
}

async fn download(kubectl: &Kubectl, url: &str) -> Result<Vec<u8>> {
    let failed = |cause| Error::Connection { method: "Get".to_owned(), url: url.to_owned(), cause };
    let response = kubectl.host.download(url).await.map_err(failed)?;
    match response.status() {
        http::StatusCode::OK => Ok(response.into_body().into()),
        status => Err(error!(
            "unable to read URL {url:?}, server reported {status}, status code={}",
            status.as_u16()
        )),
    }
}

fn flatten(value: Value, objects: &mut Vec<Result<Value>>) {
    if is_list(&value) {
        into_items(value).into_iter().for_each(|item| flatten(item, objects));
    } else {
        objects.push(Ok(value));
    }
}

/// Checks the two fields that kubectl needs to send an object. The server validates the others.
fn validate(value: &Value) -> Option<Error> {
    if !value.is_object() {
        return Some(error!("invalid object to validate"));
    }
    let problem = |field: &str| match &value[field] {
        Value::String(_) => None,
        Value::Null => Some(error!("{field} not set")),
        _ => Some(error!("{field} isn't string type")),
    };
    Error::all(["apiVersion", "kind"].into_iter().filter_map(problem).collect()).err()
}

/// Checks the types of the fields that kubectl reads itself.
fn decoding_problem(object: &Value) -> Option<String> {
    let mismatch = |value: &Value, field: &str, wanted: &str| {
        let found =
            if value.is_number() { "number".to_owned() } else { labkit_api::protobuf::go_name(value) };
        format!(
            "json: cannot unmarshal {found} into Go struct field ObjectMeta.metadata.{field} of type {wanted}"
        )
    };
    if object["kind"].text().is_empty() {
        return Some(format!(
            "Object 'Kind' is missing in '{}'",
            go_json(&labkit_api::canonical::sorted(object))
        ));
    }
    if !object["metadata"].is_object() && !object["metadata"].is_null() {
        let found = labkit_api::protobuf::go_name(&object["metadata"]);
        return Some(format!(
            "json: cannot unmarshal {found} into Go struct field metadataOnlyObject.metadata of type v1.ObjectMeta"
        ));
    }
    let is_text = |value: &Value| value.is_string() || value.is_null();
    object["metadata"].entries().into_iter().find_map(|(field, value)| match field {
        "name" | "namespace" if !is_text(value) => Some(mismatch(value, field, "string")),
        "labels" | "annotations" if !value.is_object() && !value.is_null() => {
            Some(mismatch(value, field, "map[string]string"))
        }
        "labels" | "annotations" => {
            let wrong = value.entries().into_iter().find(|(_, value)| !is_text(value));
            wrong.map(|(_, value)| mismatch(value, field, "string"))
        }
        _ => None,
    })
}

async fn item(
    kubectl: &Kubectl,
    selection: &Selection,
    default_namespace: &str,
    source: &str,
    mut object: Value,
) -> Result<Item> {
    if let Some(problem) = decoding_problem(&object) {
        return Err(error!("unable to decode {source:?}: {problem}"));
    }
    let (gvk, name, own) = (kind_of(&object), object.name().to_owned(), object.namespace().to_owned());
    let resource = if selection.local {
        Resource {
            gvk,
            plural: String::new(),
            scope: if own.is_empty() { Scope::Cluster } else { Scope::Namespaced },
        }
    } else {
        kubectl.discovery().await?;
        kubectl.resource_of(&gvk).await.map_err(|cause| {
            let subject = format!("name: {name:?} namespace: {own:?} from {source:?}");
            error!("resource mapping not found for {subject}: {cause}\nensure CRDs are installed first")
        })?
    };
    let item = Item::new(&resource, if own.is_empty() { default_namespace } else { &own }, &name);
    let is_checked =
        kubectl.has_explicit_namespace() && !selection.all_namespaces && !item.namespace.is_empty();
    if is_checked && item.namespace != default_namespace {
        return Err(Error::other_namespace(&own, default_namespace));
    }
    match &mut object["metadata"] {
        metadata if item.namespace.is_empty() => _ = metadata.remove("namespace"),
        metadata @ (Value::Object(_) | Value::Null) => metadata["namespace"] = item.namespace.as_str().into(),
        _ => {}
    }
    Ok(Item { source: source.to_owned(), subresource: selection.subresource.clone(), object, ..item })
}
