//! Expands `{{picture}}` and `{{diagram}}`: selects a part of a reference run, and renders its player or its diagram.

use labkit_reports::picture::{Excerpt, Figure, Selection};
use labkit_text::Text;
use serde_json::json;

use crate::Language;
use crate::diagram::{Diagram, writes};
use crate::page::RunPage;
use crate::templates::Templates;

/// Maximum number of messages in a diagram, and in a picture.
const DIAGRAM_MAX: usize = 36;
const PICTURE_MAX: usize = 90;

pub fn render(directive: &str, options: &str, run: &RunPage, templates: &Templates) -> Result<String, Text> {
    let excerpt = &run.excerpt;
    let language = templates.language;
    let diagram = match Figure::parse(directive, options)? {
        Figure::Messages(selection) if directive == "picture" => {
            return player(excerpt, &selection, templates);
        }
        Figure::Messages(selection) => {
            Diagram::of_picture(&excerpt.picture(&selection, DIAGRAM_MAX)?, language)
        }
        Figure::Writes(component) => writes::of_component(&excerpt.writes.by(component)?, language),
        Figure::Request(key) => writes::of_request(excerpt.writes.request(key)?, language),
    };
    Ok(templates.render("diagram", &diagram))
}

fn player(excerpt: &Excerpt, selection: &Selection, templates: &Templates) -> Result<String, Text> {
    let picture = json!(excerpt.picture(selection, PICTURE_MAX)?).to_string();
    // The text must not end its script element, nor look like a directive of mdBook.
    let picture = picture.replace('<', "\\u003c").replace("{{", "\\u007b\\u007b");
    Ok(templates.render("picture", &json!({"picture": picture})))
}

pub fn diagram_of_report(excerpt: &Excerpt, language: Language) -> Diagram {
    let picture =
        excerpt.picture(&Selection::default(), DIAGRAM_MAX).expect("the default selection is valid");
    Diagram::of_picture(&picture, language)
}
