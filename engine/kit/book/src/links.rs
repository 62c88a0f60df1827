//! Follows the links of a page. Links to other pages are changed to their path in the book, and linked files are copied
//! into it.

use std::collections::BTreeMap;

use labkit_course::Files;
use labkit_course::page::{Link, Page, within};
use labkit_course::translations::without_language;

use crate::page::LinkedPage;

/// Paths of pages in the book, by their paths relative to `course.yaml` and without a language.
pub type Places = BTreeMap<String, String>;

/// A page whose links are followed.
#[derive(Debug, Clone, Copy)]
pub struct Source<'a> {
    /// Path relative to `course.yaml`: `session-2/kill-the-leader/README.md`.
    pub file: &'a str,
    /// Path in the book: `labs/session-2/kill-the-leader/index.md`.
    pub place: &'a str,
    pub text: &'a str,
}

/// Everything that a page links to.
#[derive(Debug, Default)]
pub struct LinkedFiles {
    /// Pictures and other files, by their path in the book.
    pub files: BTreeMap<String, Vec<u8>>,
    /// Markdown files that are not pages of the course.
    pub linked_pages: Vec<LinkedPage>,
}

/// Returns the text with changed links, and all files that it links to, directly or through other Markdown files. Files
/// keep their position relative to the page.
pub fn follow_links(files: &dyn Files, places: &Places, page: Source<'_>) -> (String, LinkedFiles) {
    let mut follower = Follower { files, places, linked: LinkedFiles::default() };
    let text = follower.follow_page(page);
    (text, follower.linked)
}

/// Collects the files that a page and its linked pages refer to.
struct Follower<'a> {
    files: &'a dyn Files,
    places: &'a Places,
    linked: LinkedFiles,
}

impl Follower<'_> {
    /// Returns the text of a page with changed links, and adds the files that it links to.
    fn follow_page(&mut self, page: Source<'_>) -> String {
        let course_folder = folder_of(page.file);
        let book_folder = folder_of(page.place);
        let mut text = page.text.to_owned();
        // Replace the links from the end, so that the positions of the others do not change.
        for link in Page::parse(&text).links.into_iter().rev() {
            let Some(target) = link.file() else { continue };
            let Some(file) = within(course_folder, &target) else { continue };
            if let Some(other_page) = self.places.get(&without_language(&file)) {
                text.replace_range(link.span.clone(), &relative_link(book_folder, other_page, &link));
            } else if let Some(place) = within(book_folder, &target) {
                self.add_file(&file, place);
            }
        }
        text
    }

    /// Adds a file to the book, unless it is included already. Missing files are ignored here, because `labkit lint`
    /// reports them.
    fn add_file(&mut self, file: &str, place: String) {
        let is_included = self.linked.files.contains_key(&place)
            || self.linked.linked_pages.iter().any(|page| page.place == place);
        if is_included {
            return;
        }
        let Ok(bytes) = self.files.read(file) else { return };
        let text = match str::from_utf8(&bytes) {
            Ok(text) if file.ends_with(".md") => text,
            _ => {
                self.linked.files.insert(place, bytes);
                return;
            }
        };
        // The page is listed before its links are followed, because they can lead back to it.
        let index = self.linked.linked_pages.len();
        self.linked.linked_pages.push(LinkedPage {
            file: file.to_owned(),
            place: place.clone(),
            text: String::new(),
        });
        let text = self.follow_page(Source { file, place: &place, text });
        self.linked.linked_pages[index].text = text;
    }
}

fn folder_of(file: &str) -> &str {
    file.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Relative link from a folder of the book to a page.
fn relative_link(folder: &str, page: &str, link: &Link) -> String {
    let from: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    let to: Vec<&str> = page.split('/').collect();
    let same = from.iter().zip(&to).take_while(|(from, to)| from == to).count();
    let up = "../".repeat(from.len() - same);
    format!("{up}{}{}", to[same..].join("/"), link.fragment())
}

#[cfg(test)]
mod tests {
    use labkit_course::MemoryFiles;

    use super::*;

    #[test]
    fn links_to_pages_are_changed_and_linked_files_are_copied() {
        let files = [
            ("one/plan.svg", "<svg/>"),
            ("one/more.md", "# More\n[data](../data.csv) [this](more.md)"),
            ("data.csv", "a,b"),
        ];
        let files = files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()));
        let places = [("README.md", "index.md"), ("two/README.md", "labs/two/index.md")];
        let places = places.map(|(file, place)| (file.to_owned(), place.to_owned())).into();
        let text =
            "![](plan.svg) [two](../two/README.md#a) [home](../README.md) [more](more.md) [gone](x.yaml)";
        let page = Source { file: "one/README.md", place: "labs/one/index.md", text };
        let (text, linked) = follow_links(&MemoryFiles(files.into()), &places, page);
        assert_eq!(
            text,
            "![](plan.svg) [two](../two/index.md#a) [home](../../index.md) [more](more.md) [gone](x.yaml)"
        );
        let taken: Vec<&str> = linked.files.keys().map(String::as_str).collect();
        assert_eq!(taken, ["labs/data.csv", "labs/one/plan.svg"]);
        let linked_pages: Vec<&str> =
            linked.linked_pages.iter().map(|linked_page| linked_page.place.as_str()).collect();
        assert_eq!(linked_pages, ["labs/one/more.md"]);
    }
}
