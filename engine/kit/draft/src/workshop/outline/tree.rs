//! The order that the folders give: by the weight in the front matter, and then by name, with 2 before 10.

use std::collections::{BTreeMap, BTreeSet};

use super::Group;
use crate::workshop::lesson::front_matter;
use crate::workshop::source::{Source, folder_of, folders_up_from, is_index, name_of};

/// The fields of Hugo, of Jekyll's usual theme, and of Docusaurus.
const WEIGHTS: [&str; 3] = ["weight", "nav_order", "sidebar_position"];

/// A part of a name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Run {
    Number(u64),
    Letters(String),
}

/// Like [`groups`], if most pages have a weight.
pub(super) fn weighted(source: &Source<'_>, pages: &[&str]) -> Option<Vec<Group>> {
    let count = pages.iter().filter(|page| weight(source, page).is_some()).count();
    (2 * count > pages.len()).then(|| groups(source, pages))
}

/// Each folder with several pages becomes a group, and so do the single pages between them.
pub(super) fn groups(source: &Source<'_>, pages: &[&str]) -> Vec<Group> {
    let mut weights = BTreeMap::new();
    for page in pages {
        let weighed = if is_index(page) { folder_of(page) } else { page };
        weights.extend(weight(source, page).map(|weight| (weighed, weight)));
    }
    let mut pages = pages.to_vec();
    pages.sort_by_cached_key(|page| {
        let own = if is_index(page) { folder_of(page) } else { page };
        let places = folders_up_from(own)
            .map(|path| (weights.get(path).copied().unwrap_or(i64::MAX), runs(name_of(path))));
        places.collect::<Vec<_>>().into_iter().rev().collect::<Vec<_>>()
    });
    let depth = depth_of_groups(&pages);
    let folder =
        |page: &str| folder_of(page).split('/').nth(depth).filter(|name| !name.is_empty()).map(str::to_owned);
    let mut groups = vec![Group::default()];
    for together in pages.chunk_by(|one, other| folder(one) == folder(other)) {
        let pages = together.iter().map(|page| (*page).to_owned());
        match folder(together[0]).filter(|_| together.len() > 1) {
            Some(name) => {
                let titled = Some(together[0])
                    .filter(|first| is_index(first))
                    .and_then(|index| field(source, index, &["title"]));
                let title = titled.and_then(|title| title.as_str().map(str::to_owned)).unwrap_or(name);
                groups.extend([Group { title: Some(title), pages: pages.collect() }, Group::default()]);
            }
            None => groups.last_mut().expect("there is a group").pages.extend(pages),
        }
    }
    groups
}

/// The number of folders that all lessons are in, such as `content/en/docs`. The pages of these folders do not count.
fn depth_of_groups(pages: &[&str]) -> usize {
    let is_shared = |depth: &usize| {
        let lessons = pages.iter().filter(|page| !is_index(page) || page.matches('/').count() > *depth);
        let folders: BTreeSet<_> =
            lessons.map(|page| page.split('/').take(depth + 1).collect::<Vec<_>>()).collect();
        folders.len() == 1
    };
    let deepest = pages.iter().map(|page| page.matches('/').count()).max().unwrap_or(0);
    (0..deepest).take_while(is_shared).count()
}

fn weight(source: &Source<'_>, page: &str) -> Option<i64> {
    field(source, page, &WEIGHTS)?.as_i64()
}

fn field(source: &Source<'_>, page: &str, names: &[&str]) -> Option<serde_json::Value> {
    let (fields, _) = front_matter(&source.text(page)?);
    names.iter().find_map(|name| fields.get(name)).cloned()
}

fn runs(name: &str) -> Vec<Run> {
    let letters: Vec<char> = name.to_lowercase().chars().collect();
    let runs =
        letters.chunk_by(|one, other| one.is_ascii_digit() == other.is_ascii_digit()).map(String::from_iter);
    runs.map(|run| run.parse().map_or(Run::Letters(run), Run::Number)).collect()
}
