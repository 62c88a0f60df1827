//! Points the links of a page at the other lessons, and at copies of its pictures and files. A link that would lead nowhere
//! becomes its text.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_course::page::{Link, Page, within};
use labkit_text::{Text, text};
use percent_encoding::percent_decode_str;

use crate::markup::escape::SCHEMES;
use crate::markup::replaced;
use crate::workshop::lesson::{Lesson, Piece};
use crate::workshop::report::Finding;
use crate::workshop::source::{
    Source, ending_of, folder_of, folders_up_from, is_page, is_picture, name_of, stem_of,
};

/// The folder of a lesson with the files that its page links to.
const COPIES: &str = "linked";

/// Where Hugo keeps the files that are at the root of its site.
const STATIC: &str = "static";

/// Maximum size of a drawing that becomes a part of its page, in bytes.
const DRAWING_BYTES_MAX: usize = 512 << 10;

/// A page whose links work in the course.
#[derive(Default)]
pub(in crate::workshop) struct Linked {
    pub markdown: String,
    /// The path in the workshop of each file that the lesson's folder needs, by its path there.
    pub copies: BTreeMap<String, String>,
    pub notes: Vec<Finding>,
}

/// `address_of` returns the link to the lesson of a page, if it has one.
pub(in crate::workshop) fn relink(
    source: &Source<'_>,
    lesson: &Lesson,
    markdown: &str,
    address_of: impl Fn(&str) -> Option<String>,
) -> Linked {
    let mut linked = Linked::default();
    let mut replacements = Vec::new();
    for link in Page::parse(markdown).links {
        let target = link.target.to_lowercase();
        if ["#", "//", "data:image/"].iter().chain(&SCHEMES).any(|scheme| target.starts_with(scheme)) {
            continue;
        }
        let is_image =
            link.markup.as_ref().is_none_or(|[opening, _]| markdown[opening.clone()].starts_with('!'));
        let new = match linked_page(source, &lesson.path, &link.target).filter(|_| !is_picture(&target)) {
            Some(page) => address_of(&page).map(|address| address + link.fragment()).ok_or(None),
            None => linked.copy(source, &lesson.path, &link, is_image),
        };
        match new {
            Ok(new) => replacements.push((link.span, new)),
            Err(problem) => {
                linked
                    .notes
                    .extend(problem.map(|text| Finding { line: line_of(lesson, &link.target), text }));
                match link.markup {
                    Some(markup) => replacements.extend(markup.map(|range| (range, String::new()))),
                    None => replacements.push((link.span, "#".to_owned())),
                }
            }
        }
    }
    Linked { markdown: replaced(markdown, replacements), ..linked }
}

/// Returns the page of the workshop that a link leads to. `page` has the link.
pub(in crate::workshop) fn linked_page(source: &Source<'_>, page: &str, target: &str) -> Option<String> {
    places(source, page, target).iter().find_map(|place| source.page_at(place))
}

/// The paths in the workshop that a link can mean: for a reader of the repository, or of the built site.
fn places(source: &Source<'_>, page: &str, target: &str) -> Vec<String> {
    let path = percent_decode_str(target.split(['#', '?']).next().unwrap_or_default())
        .decode_utf8_lossy()
        .replace('\\', "/");
    if let Some((_, address)) = path.split_once("://") {
        let parts: Vec<&str> = address.split('/').collect();
        return match parts[..] {
            [_, _, repository, "blob" | "tree", _, ref inside @ ..]
                if source.is_own_repository(repository) =>
            {
                vec![inside.join("/")]
            }
            _ => Vec::new(),
        };
    }
    let as_folder = format!("{}/{}", folder_of(page), stem_of(page));
    let starts: Vec<&str> = match path.as_str() {
        "" => Vec::new(),
        _ if path.starts_with('/') => folders_up_from(folder_of(page)).chain([STATIC]).collect(),
        _ => vec![folder_of(page), &as_folder],
    };
    starts.into_iter().filter_map(|start| within(start, &path)).collect()
}

impl Linked {
    /// Returns the new target of a link to a file. The error has a note, unless the link only leads to a folder.
    fn copy(
        &mut self,
        source: &Source<'_>,
        page: &str,
        link: &Link,
        is_image: bool,
    ) -> Result<String, Option<Text>> {
        let target = &link.target;
        let places = places(source, page, target);
        if places.is_empty() || places.iter().any(|place| source.has_folder(place)) {
            return Err(None);
        }
        let path = places.into_iter().find(|place| source.has(place) && !is_page(place));
        let path = path.ok_or_else(|| text!("the link target {file} does not exist", file = target))?;
        let too_large = || text!("{path} is too large for a page, so it is left out");
        let content = source.read(&path).ok_or_else(too_large)?;
        // A browser runs the scripts of a drawing or of HTML that it opens as a page, and the course's site would be their origin.
        let ending = match ending_of(&path).as_str() {
            "svg" if is_image && content.len() > DRAWING_BYTES_MAX => return Err(Some(too_large())),
            "svg" if is_image => {
                return Ok(format!("data:image/svg+xml;base64,{}", BASE64_STANDARD.encode(content)));
            }
            "svg" => ".txt",
            "pdf" => "",
            _ if is_picture(&path) => "",
            _ if !content.contains(&0) => ".txt",
            _ => return Err(Some(text!("{path} is neither a picture nor a text, so it is left out"))),
        };
        let name =
            name_of(&path).replace(|letter: char| !letter.is_alphanumeric() && !"._".contains(letter), "-");
        let mut spellings = (1..).map(|number| match number {
            1 => format!("{COPIES}/{name}{ending}"),
            _ => format!("{COPIES}/{number}-{name}{ending}"),
        });
        let copy = spellings
            .find(|copy| self.copies.get(copy).is_none_or(|original| *original == path))
            .expect("the numbers do not end");
        self.copies.insert(copy.clone(), path);
        Ok(copy)
    }
}

fn line_of(lesson: &Lesson, target: &str) -> usize {
    let with_target = |piece: &Piece| match piece {
        Piece::Text { line, text } if text.contains(target) => Some(*line),
        _ => None,
    };
    lesson.pieces.iter().find_map(with_target).unwrap_or(1)
}
