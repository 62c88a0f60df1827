//! What a draft takes from the text of an assignment besides the instructions: its title, and the files that it links to.

use labkit_course::page::{Link, Page, within, without_markup};
use labkit_course::{FACTS_FILE, Files, is_of_solutions};

use crate::LabFiles;

/// Returns the heading of an assignment as plain text.
pub fn title_of_assignment(text: &str) -> Option<String> {
    let heading = Page::parse(text).title()?;
    Some(without_markup(heading, |_| String::new()))
}

/// Returns the files in and below the folder of an assignment that it links to. Lint names the links that lead nowhere.
pub fn linked_files(text: &str, folder: &dyn Files) -> LabFiles {
    let read = |link: &Link| {
        let name = within("", &link.file()?)?;
        // In these places, a file would replace one of the draft, or become a part of the setup or of a solution.
        let top = name.split('/').next()?;
        if ["lab.yaml", FACTS_FILE, "setup", "start"].contains(&top)
            || top.starts_with("README")
            || is_of_solutions(&name)
        {
            return None;
        }
        let content = folder.read(&name).ok()?;
        Some((name, content))
    };
    Page::parse(text).links.iter().filter_map(read).collect()
}
