//! Finds the lessons of a workshop, and their order.
//!
//! - `mkdocs`: the `nav` of mkdocs. `index`: the links of a page, such as GitBook's summary or a README.
//! - `tree`: the folders, with the weights of Hugo and Jekyll.

mod index;
mod mkdocs;
mod tree;

use std::collections::BTreeSet;

use crate::workshop::source::{Source, folder_of, is_index, is_page, name_of, stem_of};

/// The pages that only list the others.
const SUMMARIES: [&str; 2] = ["SUMMARY.md", "_sidebar.md"];

/// The folders in which site generators look for pages.
const HUGO_CONTENT: [&str; 2] = ["content/en", "content"];
const DOCS: &str = "docs";

#[derive(Debug, Default)]
pub(super) struct Outline {
    pub title: Option<String>,
    /// The first page of the site.
    pub home: Option<String>,
    /// Whether the order comes from the links of `home`, which therefore is no lesson.
    pub home_is_index: bool,
    pub groups: Vec<Group>,
    /// The pages that are no part of the site.
    pub left_out: Vec<String>,
}

/// The lessons of a session.
#[derive(Debug, Default)]
pub(super) struct Group {
    pub title: Option<String>,
    pub pages: Vec<String>,
}

impl Outline {
    pub fn of(source: &Source<'_>) -> Outline {
        let mut outline = mkdocs::outline(source).unwrap_or_else(|| Outline::without_configuration(source));
        let mut seen: BTreeSet<String> = outline.home.iter().cloned().collect();
        for group in &mut outline.groups {
            group.pages.retain(|page| seen.insert(page.clone()));
        }
        outline.groups.retain(|group| !group.pages.is_empty());
        let is_left_out =
            |path: &&String| is_page(path) && !seen.contains(*path) && !SUMMARIES.contains(&name_of(path));
        outline.left_out = source.paths.iter().filter(is_left_out).cloned().collect();
        outline
    }

    fn without_configuration(source: &Source<'_>) -> Outline {
        let has_pages = |folder: &&str| source.below(folder).any(is_page);
        let root = HUGO_CONTENT.into_iter().find(has_pages).unwrap_or_default();
        let pages: Vec<&str> = source.below(root).filter(|path| is_lesson(path)).collect();
        let home = source.index_of(root).map(str::to_owned);
        let summaries = [root, DOCS].map(|folder| SUMMARIES.map(|name| labkit_course::join(folder, name)));
        if let Some(summary) = summaries.iter().flatten().find(|summary| source.has(summary)) {
            return Outline { home, groups: index::groups(source, summary), ..Outline::default() };
        }
        if let Some(groups) = tree::weighted(source, &pages) {
            return Outline { home, groups, ..Outline::default() };
        }
        // The list of the lessons may be in the folder that has them.
        let indexes = pages
            .iter()
            .filter(|page| is_index(page) && page.matches('/').count() <= root.matches('/').count() + 1);
        let lists = indexes.map(|page| (*page, index::groups(source, page)));
        let longest = lists.max_by_key(|(page, groups)| (count(groups), folder_of(page) == root));
        match longest.filter(|(_, groups)| index::is_table_of_contents(count(groups), pages.len())) {
            Some((list, groups)) => {
                let others = pages.iter().copied().filter(|page| *page != list).collect();
                Outline {
                    home: Some(list.to_owned()),
                    home_is_index: true,
                    groups: index::completed(source, groups, others),
                    ..Outline::default()
                }
            }
            None => Outline { home, groups: tree::groups(source, &pages), ..Outline::default() },
        }
    }
}

fn count(groups: &[Group]) -> usize {
    groups.iter().flat_map(|group| &group.pages).collect::<BTreeSet<_>>().len()
}

/// Files such as LICENSE.md are about the repository, and folders such as `_includes` belong to a site generator.
fn is_lesson(path: &str) -> bool {
    let is_about_repository = folder_of(path).is_empty()
        && !is_index(path)
        && stem_of(path).chars().all(|letter| letter.is_ascii_uppercase() || "-_".contains(letter));
    let is_of_generator =
        path.split('/').any(|part| ["_includes", "_layouts", "_site", "themes", "vendor"].contains(&part));
    is_page(path) && !is_about_repository && !is_of_generator && !SUMMARIES.contains(&name_of(path))
}
