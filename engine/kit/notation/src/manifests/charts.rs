//! Renders the Helm charts in a folder of manifests, as `helm template NAME` does with the chart's own name and values.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_helm::{Capabilities, Chart, Document, Files, Target, definitions, render};
use labkit_sim::clock::VIRTUAL_EPOCH_SECONDS;
use labkit_text::{Text, text};
use serde_json::json;

use super::{ManifestFile, Manifests, Origin, has_manifest_ending, with_items};
use crate::diagnostic::Diagnostic;
use crate::document::{decode_leniently, parse_manifest};

/// Maximum number of charts that are rendered. Each has the limits of Helm.
const CHARTS_MAX: usize = 20;

/// The endings of screenshots and reports, which no template reads.
const ATTACHMENT_ENDINGS: [&str; 12] =
    [".bmp", ".docx", ".gif", ".hwp", ".hwpx", ".jpeg", ".jpg", ".mov", ".mp4", ".pdf", ".png", ".pptx"];

/// The endings of editors' backups. They are skipped like hidden files, as with the usual `.helmignore`.
const BACKUP_ENDINGS: [&str; 5] = [".bak", ".orig", ".swp", ".tmp", "~"];

/// The beginnings of the paths without which a chart is not complete.
const REQUIRED_PREFIXES: [&str; 5] = ["Chart.yaml", "charts/", "crds/", "templates/", "values"];

/// The folders of the charts, without subcharts. Each is empty, or ends with a slash.
pub(super) struct Charts(Vec<String>);

impl Charts {
    pub fn find(files: &[ManifestFile]) -> Charts {
        let folders = files.iter().filter_map(|file| file.path.strip_suffix("Chart.yaml"));
        let all: BTreeSet<_> = folders.filter(|folder| folder.is_empty() || folder.ends_with('/')).collect();
        let is_subchart =
            |folder: &str| folder.match_indices("charts/").any(|(end, _)| all.contains(&folder[..end]));
        Charts(all.iter().filter(|folder| !is_subchart(folder)).map(|folder| (*folder).to_owned()).collect())
    }

    /// Whether a file means nothing without its chart, so that it is not applied as it is.
    pub fn owns(&self, file: &ManifestFile) -> bool {
        let mut inside = self.0.iter().filter_map(|folder| file.path.strip_prefix(folder));
        inside.any(is_required)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether a file is no manifest, but a template could use it.
    pub fn needs(&self, path: &str) -> bool {
        let mut inside = self.0.iter().filter_map(|folder| path.strip_prefix(folder));
        inside.any(|inside| !inside.split('/').any(|name| name.starts_with('.')))
            && !has_manifest_ending(path)
            && !ATTACHMENT_ENDINGS.iter().chain(&BACKUP_ENDINGS).any(|end| path.to_lowercase().ends_with(end))
    }

    /// Renders each chart, and adds its objects or its problem. `all` are the files of the whole folder.
    pub fn add_to(&self, manifests: &mut Manifests, all: &[ManifestFile]) {
        for (index, folder) in self.0.iter().enumerate() {
            let path = format!("{folder}Chart.yaml");
            if index == CHARTS_MAX {
                let message = text!("the manifests contain more than {CHARTS_MAX} charts");
                return manifests.problems.push(Diagnostic::of_file(&path, message));
            }
            if let Err(reason) = add_chart(manifests, folder, all) {
                manifests.problems.push(Diagnostic::of_file(&path, reason));
            }
        }
    }
}

/// Renders the chart in `folder`, and adds its objects. Hooks are only mentioned in notes.
fn add_chart(manifests: &mut Manifests, folder: &str, all: &[ManifestFile]) -> Result<(), Text> {
    let files = files_in(folder, all, &mut manifests.notes)?;
    let chart = Chart::from_files(files).map_err(helm_message)?;
    let no_overrides = json!({});
    let rendered = render(&chart, &no_overrides, &first_release(&chart)).map_err(helm_message)?;
    manifests.notes.extend(rendered.gaps.iter().map(|gap| gap.text()));
    for hook in rendered.hooks.iter().filter(|hook| !is_test(hook)) {
        let path = template_path(folder, hook);
        manifests.notes.push(text!("{path} is not applied, because it is a hook"));
    }
    let crds = definitions(&chart, &no_overrides).map_err(helm_message)?;
    for document in crds.iter().chain(&rendered.documents) {
        let file = template_path(folder, document);
        let values = parse_manifest(&document.text)
            .map_err(|error| text!("in {file}: {reason}", reason = error.message))?;
        for (_, value) in values.into_iter().flat_map(with_items) {
            // The lines of the output are not those of the template.
            manifests.add_object(value, Origin::start_of(file.clone()));
        }
    }
    Ok(())
}

/// Describes an installation under the chart's own name. Its time and seed are fixed, so the output is reproducible.
fn first_release(chart: &Chart) -> Target {
    Target {
        name: chart.name().to_owned(),
        namespace: "default".to_owned(),
        revision: 1,
        is_upgrade: false,
        capabilities: Capabilities::default(),
        seed: 0,
        now: jiff::Timestamp::constant(VIRTUAL_EPOCH_SECONDS, 0),
    }
}

/// Joins the lines of an error, because a report gives each problem one line.
fn helm_message(error: labkit_helm::Error) -> Text {
    let message = error.to_string();
    let lines: Vec<&str> = message.lines().map(str::trim).collect();
    Text::plain(lines.join(" "))
}

/// Whether a hook is a test, which Helm runs only on request.
fn is_test(hook: &Document) -> bool {
    hook.object["metadata"]["annotations"]["helm.sh/hook"].text().starts_with("test")
}

/// Returns the path of a document's template. Helm's own path begins with the chart's name instead of its folder.
fn template_path(folder: &str, document: &Document) -> String {
    let inside = document.source.split_once('/').map_or("", |(_, inside)| inside);
    format!("{folder}{inside}")
}

fn is_required(path: &str) -> bool {
    REQUIRED_PREFIXES.iter().any(|part| path.starts_with(part))
}

/// Collects the files of a chart. An unreadable one is an error if the chart requires it, and otherwise gets a note.
fn files_in(folder: &str, all: &[ManifestFile], notes: &mut Vec<Text>) -> Result<Files, Text> {
    let mut files = Files::new();
    for ManifestFile { path: file, content } in all {
        let Some(inside) = file.strip_prefix(folder) else { continue };
        let bytes = match content {
            Ok(bytes) => bytes,
            Err(reason) if is_required(inside) => return Err(text!("in {file}: {reason}")),
            Err(reason) => {
                notes.push(text!("in {file}: {reason}"));
                continue;
            }
        };
        // A packed subchart and other binary files stay as they are.
        let content = match decode_leniently(file, bytes) {
            Ok(text) if !inside.ends_with(".tgz") => text.into_bytes(),
            _ => bytes.clone(),
        };
        files.insert(inside.to_owned(), content);
    }
    Ok(files)
}
