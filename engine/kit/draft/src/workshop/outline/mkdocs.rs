//! The order of a site of mkdocs.

use labkit_course::page::within;
use serde_yaml::Value;

use super::{DOCS, Group, Outline, tree};
use crate::workshop::source::{Source, folder_of, is_page, name_of};

/// Returns `None` if the workshop has no readable `mkdocs.yml`.
pub(super) fn outline(source: &Source<'_>) -> Option<Outline> {
    let files = source.paths.iter().filter(|path| ["mkdocs.yml", "mkdocs.yaml"].contains(&name_of(path)));
    let file = files.min_by_key(|path| path.len())?;
    // Unlike JSON's values, these can have the tags with which mkdocs names functions of Python.
    let settings: Value = serde_yaml::from_str(&source.text(file)?).ok()?;
    let root = within(folder_of(file), settings["docs_dir"].as_str().unwrap_or(DOCS))?;
    let pages: Vec<&str> = source.below(&root).filter(|path| is_page(path)).collect();
    if pages.is_empty() {
        return None;
    }
    let groups = match settings["nav"].as_sequence().or(settings["pages"].as_sequence()) {
        Some(entries) => groups_of(source, &root, entries),
        None => tree::groups(source, &pages),
    };
    let title = settings["site_name"].as_str().map(str::to_owned);
    Some(Outline { title, home: source.index_of(&root).map(str::to_owned), groups, ..Outline::default() })
}

/// Each entry with a list becomes a group, and so do the single pages between them.
fn groups_of(source: &Source<'_>, root: &str, entries: &[Value]) -> Vec<Group> {
    let mut groups = vec![Group::default()];
    for entry in entries {
        let pages = paths_in(entry).into_iter().filter_map(|path| source.page_at(&within(root, path)?));
        match entry.as_mapping().and_then(|entry| entry.iter().next()) {
            Some((title, Value::Sequence(_))) => {
                let title = title.as_str().map(str::to_owned);
                groups.extend([Group { title, pages: pages.collect() }, Group::default()]);
            }
            _ => groups.last_mut().expect("there is a group").pages.extend(pages),
        }
    }
    groups
}

fn paths_in(entry: &Value) -> Vec<&str> {
    match entry {
        Value::String(path) => vec![path],
        Value::Sequence(entries) => entries.iter().flat_map(paths_in).collect(),
        Value::Mapping(entries) => entries.values().flat_map(paths_in).collect(),
        _ => Vec::new(),
    }
}
