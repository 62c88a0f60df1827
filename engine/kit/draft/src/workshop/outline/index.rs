//! The order that the links of a page give.

use std::collections::BTreeSet;

use labkit_course::page::{Kind, Page, without_markup};

use super::{Group, tree};
use crate::workshop::page::links::linked_page;
use crate::workshop::source::Source;

/// A page lists the lessons if it links to at least one in this many.
const PAGES_PER_LINK_MAX: usize = 5;

pub(super) fn is_table_of_contents(links: usize, pages: usize) -> bool {
    links > 1 && links * PAGES_PER_LINK_MAX >= pages
}

/// Returns the pages that a page links to, with a group for each of its headings.
pub(super) fn groups(source: &Source<'_>, path: &str) -> Vec<Group> {
    let text = source.text(path).unwrap_or_default();
    let page = Page::parse(&text);
    let mut links = page.links.iter().peekable();
    let mut groups = vec![Group::default()];
    for block in &page.blocks {
        if let Kind::Heading { level: 2.., text } = block.kind {
            groups.push(Group { title: Some(without_markup(text, |_| String::new())), pages: Vec::new() });
        }
        let group = groups.last_mut().expect("there is a group");
        while let Some(link) = links.next_if(|link| link.span.start < block.start + block.source.len()) {
            group.pages.extend(linked_page(source, path, &link.target).filter(|linked| linked != path));
        }
    }
    groups
}

/// Adds the pages that the list lacks. Each follows the first lesson that links to it, or else goes into a last group.
pub(super) fn completed(
    source: &Source<'_>,
    mut listed: Vec<Group>,
    mut others: BTreeSet<&str>,
) -> Vec<Group> {
    for page in listed.iter().flat_map(|group| &group.pages) {
        others.remove(page.as_str());
    }
    for group in &mut listed {
        let mut waiting: Vec<String> = group.pages.drain(..).rev().collect();
        while let Some(page) = waiting.pop() {
            let linked = groups(source, &page).into_iter().flat_map(|group| group.pages);
            let unlisted: Vec<String> = linked.filter(|linked| others.remove(linked.as_str())).collect();
            waiting.extend(unlisted.into_iter().rev());
            group.pages.push(page);
        }
    }
    let rest = tree::groups(source, &Vec::from_iter(others)).into_iter().flat_map(|group| group.pages);
    listed.push(Group { title: None, pages: rest.collect() });
    listed
}
