//! [`Chart`], the files of a chart and of its subcharts. Counterpart: `pkg/chart/v2/loader`.
//!
//! - `archive`: reads and writes `.tgz` files. `folder`: reads a folder of the host.
//! - `dependencies`: selects the subcharts that the values enable.

mod archive;
mod dependencies;
pub(crate) mod folder;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_api::json::Json;
use labkit_kubectl::formats::parse_yaml;
use semver::Version;
use serde_json::{Value, json};

pub(crate) use self::archive::{gunzip, gzip};
use crate::constraint::parse_version;
use crate::error::{Result, error};
use crate::values;

/// The limits for a chart with all its subcharts.
const BYTES_MAX: usize = 16 << 20;
const FILES_MAX: usize = 2000;
const SUBCHART_DEPTH_MAX: usize = 10;

/// The fields of `Chart.yaml` that hold a string.
pub(crate) const TEXT_FIELDS: [&str; 11] = [
    "apiVersion",
    "appVersion",
    "condition",
    "description",
    "home",
    "icon",
    "kubeVersion",
    "name",
    "tags",
    "type",
    "version",
];
const OTHER_FIELDS: [&str; 6] =
    ["annotations", "dependencies", "deprecated", "keywords", "maintainers", "sources"];

/// The contents of files, by their paths inside a chart: `templates/service.yaml`.
pub type Files = BTreeMap<String, Vec<u8>>;

/// A valid chart.
#[derive(Debug, Clone)]
pub struct Chart {
    /// The fields of `Chart.yaml`.
    pub(crate) metadata: Value,
    /// The defaults in `values.yaml`.
    pub(crate) values: Value,
    /// All files, including those in `charts/`.
    pub(crate) files: Arc<Files>,
    pub(crate) subcharts: Vec<Chart>,
}

/// Counts the files that have been read for one chart.
#[derive(Default)]
struct Size {
    files: usize,
    bytes: usize,
}

impl Size {
    fn add_file(&mut self, bytes: usize) -> Result {
        self.files += 1;
        self.bytes += bytes;
        if self.files > FILES_MAX || self.bytes > BYTES_MAX {
            return Err(error!(
                "the chart exceeds labkit's limit of {FILES_MAX} files or {} MiB",
                BYTES_MAX >> 20
            ));
        }
        Ok(())
    }
}

impl Chart {
    pub fn from_files(files: Files) -> Result<Chart> {
        Chart::load(files, 0, &mut Size::default())
    }

    /// Reads a `.tgz` file.
    pub fn from_archive(bytes: &[u8]) -> Result<Chart> {
        let mut size = Size::default();
        Chart::load(archive::unpack(bytes, &mut size)?, 0, &mut size)
    }

    fn load(files: Files, depth: usize, size: &mut Size) -> Result<Chart> {
        if depth > SUBCHART_DEPTH_MAX {
            return Err(error!(
                "the chart exceeds labkit's limit of {SUBCHART_DEPTH_MAX} levels of subcharts"
            ));
        }
        let Some(metadata) = files.get("Chart.yaml") else {
            return Err(error!("Chart.yaml file is missing"));
        };
        let metadata = parse_metadata(&decode("Chart.yaml", metadata)?)?;
        let values = decode("values.yaml", files.get("values.yaml").map_or(&[][..], Vec::as_slice))?;
        let values = values::parse(&values).map_err(|cause| cause.during("cannot load values.yaml"))?;
        let mut folders: BTreeMap<&str, Files> = BTreeMap::new();
        for (path, content) in &files {
            let Some(path) = path.strip_prefix("charts/").filter(|path| !path.starts_with(['_', '.'])) else {
                continue;
            };
            if let Some((folder, inside)) = path.split_once('/') {
                folders.entry(folder).or_default().insert(inside.to_owned(), content.clone());
            } else if path.ends_with(".tgz") {
                folders.insert(path, archive::unpack(content, size)?);
            }
        }
        let mut subcharts = Vec::new();
        for (folder, files) in folders {
            let action = format!("error unpacking subchart {folder} in {}", metadata["name"].text());
            subcharts.push(Chart::load(files, depth + 1, size).map_err(|cause| cause.during(action))?);
        }
        Ok(Chart { metadata, values, files: Arc::new(files), subcharts })
    }

    pub fn name(&self) -> &str {
        self.metadata["name"].text()
    }

    pub fn version(&self) -> &str {
        self.metadata["version"].text()
    }

    pub(crate) fn is_library(&self) -> bool {
        self.metadata["type"] == "library"
    }

    /// Returns the key that sorts charts by name, and the newest version of each first.
    pub(crate) fn index_order(&self) -> (String, Reverse<Option<Version>>) {
        (self.name().to_owned(), Reverse(parse_version(self.version())))
    }

    /// Returns the name of the chart's archive.
    pub(crate) fn archive_name(&self) -> String {
        format!("{}-{}.tgz", self.name(), self.version())
    }

    /// Returns the files whose paths start with `folder`, such as `templates/`.
    pub(crate) fn files_in<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = (&'a String, &'a Vec<u8>)> {
        self.files.iter().filter(move |(path, _)| path.starts_with(folder))
    }

    /// Returns the files that a template finds in `.Files`.
    pub(crate) fn other_files(&self) -> impl Iterator<Item = (&String, &Vec<u8>)> {
        const SPECIAL: [&str; 4] = ["Chart.yaml", "Chart.lock", "values.yaml", "values.schema.json"];
        self.files.iter().filter(|(path, _)| {
            !SPECIAL.contains(&path.as_str())
                && !path.starts_with("templates/")
                && !path.starts_with("charts/")
        })
    }
}

/// Decodes UTF-8, or UTF-16 with a byte order mark.
pub(crate) fn decode(path: &str, bytes: &[u8]) -> Result<String> {
    let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
    if has_errors {
        return Err(error!("{path} is not UTF-8 text. Save it with the encoding UTF-8"));
    }
    Ok(text.into_owned())
}

/// Whether a path stays inside the folder in which it starts.
fn is_inside(path: &str) -> bool {
    path.split(['/', '\\']).all(|part| !["", ".", ".."].contains(&part))
}

fn parse_metadata(text: &str) -> Result<Value> {
    let given = parse_yaml(text)
        .map_err(|cause| error!("cannot load Chart.yaml: error converting YAML to JSON: {cause}"))?;
    let mut metadata = json!({"apiVersion": "v1"});
    for (field, value) in given.entries() {
        match value {
            Value::Null => {}
            Value::Number(_) | Value::Bool(_) if TEXT_FIELDS.contains(&field) => {
                metadata[field] = value.to_string().into()
            }
            Value::Array(_) | Value::Object(_) if TEXT_FIELDS.contains(&field) => {
                return Err(error!("cannot load Chart.yaml: the field {field} must be a string"));
            }
            _ if TEXT_FIELDS.contains(&field) || OTHER_FIELDS.contains(&field) => {
                metadata[field] = value.clone()
            }
            _ => {}
        }
    }
    for dependency in metadata.get_mut("dependencies").and_then(Value::as_array_mut).into_iter().flatten() {
        let Some(fields) = dependency.as_object_mut() else {
            return Err(error!("validation: dependencies must not contain empty or null nodes"));
        };
        fields.entry("repository").or_insert("".into());
    }
    let name = metadata["name"].text();
    let version = metadata["version"].text();
    let problem = if name.is_empty() {
        "name is required".to_owned()
    } else if name.contains('/') || !is_inside(name) {
        format!("name {name:?} is invalid")
    } else if version.is_empty() {
        "version is required".to_owned()
    } else if parse_version(version).is_none() || version.contains('/') {
        format!("version {version:?} is invalid")
    } else if !["", "application", "library"].contains(&metadata["type"].text()) {
        "type must be application or library".to_owned()
    } else {
        return Ok(metadata);
    };
    Err(error!("validation: chart.metadata.{problem}"))
}
