//! Copies the images and the other files that a page links to. A link that would lead nowhere becomes its text.

use labkit_course::page::{Link, Page};
use labkit_text::{Text, text};

use crate::markup::escape::SCHEMES;
use crate::markup::replaced;
use crate::scenario::reader::Reader;

/// Points the links of a page at the copies of their files.
///
/// `path` is that of the page in the scenario.
pub(super) fn relink(path: &str, markdown: &str, reader: &mut Reader<'_>) -> String {
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let mut replacements = Vec::new();
    for link in Page::parse(markdown).links {
        let target = link.target.to_lowercase();
        if target.starts_with('#') || SCHEMES.iter().any(|scheme| target.starts_with(scheme)) {
            continue;
        }
        match copy(&link, folder, reader) {
            Ok(copied) => replacements.push((link.span, copied)),
            Err(problem) => {
                reader.warn(text!("a link of {path} is left out: {problem}"));
                match link.markup {
                    Some(markup) => replacements.extend(markup.map(|range| (range, String::new()))),
                    None => replacements.push((link.span, "#".to_owned())),
                }
            }
        }
    }
    replaced(markdown, replacements)
}

/// Copies the file of a link into the lab, and returns the link's new target.
fn copy(link: &Link, folder: &str, reader: &mut Reader<'_>) -> Result<String, Text> {
    let target = &link.target;
    // killercoda replaces `{{TRAFFIC_HOST1_80}}` with the address of a port.
    if target.starts_with("{{") {
        return Err(text!("a browser cannot reach the ports of a simulated node, such as `{target}`"));
    }
    // The book would read another page as one of the lab, with its directives.
    let file = link.file().filter(|file| !file.to_lowercase().ends_with(".md"));
    let file = file.ok_or_else(|| text!("the lab cannot link to `{target}`"))?;
    let (path, bytes) = reader.try_read(folder, &file)?;
    let copied = reader.keep(&path, bytes);
    Ok(copied.replace('%', "%25").replace(' ', "%20").replace('(', "%28").replace(')', "%29"))
}
