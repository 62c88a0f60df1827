//! Reads a chart from the files of the host, without those that `.helmignore` names.

use labkit_kubectl::Host;
use labkit_kubectl::formats::decode_text;
use regex::Regex;

use super::{Chart, Files, Size};
use crate::error::{Error, Result, error};
use crate::render::glob;

/// The limit for nested folders, which also ends a circle of links.
const DEPTH_MAX: usize = 30;

/// A line of `.helmignore`.
struct Rule {
    pattern: Regex,
    /// Whether the pattern is for the whole path, and not for its last part.
    has_folder: bool,
    is_for_folders: bool,
}

/// Reads a folder or an archive.
pub(crate) fn load(host: &dyn Host, path: &str) -> Result<Chart> {
    if !host.metadata(path).map_err(|cause| Error::file("stat", path, &cause))?.is_directory {
        let bytes = host.read(path).map_err(|cause| Error::file("open", path, &cause))?;
        return Chart::from_archive(&bytes)
            .map_err(|cause| cause.during(format!("cannot load the archive {path}")));
    }
    if host.metadata(&format!("{path}/Chart.yaml")).is_err() {
        return Err(error!("unable to detect chart at {path}/Chart.yaml: Chart.yaml file is missing"));
    }
    let ignored = decode_text(&host.read(&format!("{path}/.helmignore")).unwrap_or_default());
    let rules = parse_rules(&ignored)?;
    let mut files = Files::new();
    let mut size = Size::default();
    let mut folders = vec![String::new()];
    while let Some(folder) = folders.pop() {
        if folder.matches('/').count() > DEPTH_MAX {
            return Err(error!("the chart exceeds labkit's limit of {DEPTH_MAX} nested folders"));
        }
        let listed = format!("{path}/{folder}");
        for name in host.list(&listed).map_err(|cause| Error::file("open", &listed, &cause))? {
            let inside = format!("{folder}{name}");
            let whole = format!("{path}/{inside}");
            let is_folder = host.metadata(&whole).is_ok_and(|info| info.is_directory);
            let applies = |rule: &Rule| {
                (is_folder || !rule.is_for_folders)
                    && rule.pattern.is_match(if rule.has_folder { &inside } else { &name })
            };
            if rules.iter().any(applies) {
                continue;
            }
            if is_folder {
                size.add_file(0)?;
                folders.push(format!("{inside}/"));
            } else {
                let content = host.read(&whole).map_err(|cause| Error::file("open", &whole, &cause))?;
                size.add_file(content.len())?;
                files.insert(inside, content);
            }
        }
    }
    Chart::from_files(files)
}

fn parse_rules(text: &str) -> Result<Vec<Rule>> {
    // Editors keep their hidden files next to the templates.
    let lines = text.lines().map(str::trim).chain(["templates/.?*"]);
    let mut rules = Vec::new();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if line.starts_with('!') {
            return Err(Error::gap("a rule with ! in .helmignore"));
        }
        if line.contains("**") {
            return Err(error!("double-star (**) syntax is not supported"));
        }
        let pattern = line.trim_end_matches('/');
        rules.push(Rule {
            pattern: glob(pattern.trim_start_matches('/'))?,
            has_folder: pattern.contains('/'),
            is_for_folders: line.ends_with('/'),
        });
    }
    Ok(rules)
}
