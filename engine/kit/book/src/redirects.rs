//! Selects the redirects of book.toml that apply to a book, which can lack some of labkit's chapters.

use std::collections::BTreeMap;

use mdbook_driver::config::Config;

/// The table of old addresses and their targets: `"/using/student.html#get-a-hint" = "../students/lab.html#get-a-hint"`.
pub const TABLE: &str = "output.html.redirect";

/// The folders of the manual. A publisher's own redirects to other places are always kept.
const FOLDERS: [&str; 5] = ["students/", "instructors/", "publishers/", "reference/", "contributors/"];

/// Removes the redirects to chapters that the book does not have. `has_chapter` takes a path such as `students/lab.md`.
pub fn select(config: &mut Config, has_chapter: impl Fn(&str) -> bool) -> anyhow::Result<()> {
    let mut table: BTreeMap<String, String> = config.get(TABLE)?.unwrap_or_default();
    let is_missing = |target: &str| {
        let chapter = page(target).trim_start_matches("../").replace(".html", ".md");
        let is_in_the_manual = FOLDERS.iter().any(|folder| chapter.starts_with(folder));
        is_in_the_manual && !has_chapter(&chapter)
    };
    // mdBook refuses the redirect of a section without that of its page.
    let all = table.clone();
    table.retain(|old, new| !is_missing(new) && !all.get(page(old)).is_some_and(|new| is_missing(new)));
    // Chapters that were copied from a release can include a page that has been merged into another since.
    table.retain(|old, _| !has_chapter(&page(old).trim_start_matches('/').replace(".html", ".md")));
    // `{{begin}}` links to the student guide, which has another path in chapters that were copied from a release.
    if has_chapter("using/student.md") {
        table.insert("/students/lab.html".to_owned(), "../using/student.html".to_owned());
    }
    config.set(TABLE, table)
}

/// Removes the fragment of an address.
fn page(address: &str) -> &str {
    address.split_once('#').map_or(address, |(page, _)| page)
}
