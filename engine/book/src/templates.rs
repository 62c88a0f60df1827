//! Handlebars templates from `book/templates`, compiled into the binary, and their helpers: `{{t "points"}}` inserts a
//! word, `{{n 3 "nPoints"}}` a number with its unit, `{{duration ms}}` a duration, and `{{md text}}` a line with `code`
//! and **bold** text.

use handlebars::{Context, Handlebars, Helper, HelperResult, Output, RenderContext, RenderErrorReason};
use serde::Serialize;

use crate::Language;
use crate::plain;
use crate::words::Words;

/// Name and content of each template.
const TEMPLATES: &[(&str, &str)] = &[
    ("begin", include_str!("../../../book/templates/begin.hbs")),
    ("commands", include_str!("../../../book/templates/commands.hbs")),
    ("course", include_str!("../../../book/templates/course.hbs")),
    ("diagram", include_str!("../../../book/templates/diagram.hbs")),
    ("drills", include_str!("../../../book/templates/drills.hbs")),
    ("hints", include_str!("../../../book/templates/hints.hbs")),
    ("index", include_str!("../../../book/templates/index.hbs")),
    ("kubectl", include_str!("../../../book/templates/kubectl.hbs")),
    ("lab", include_str!("../../../book/templates/lab.hbs")),
    ("objectives", include_str!("../../../book/templates/objectives.hbs")),
    ("picture", include_str!("../../../book/templates/picture.hbs")),
    ("quiz", include_str!("../../../book/templates/quiz.hbs")),
    ("results", include_str!("../../../book/templates/results.hbs")),
    ("run", include_str!("../../../book/templates/run.hbs")),
    ("schema", include_str!("../../../book/templates/schema.hbs")),
    ("task", include_str!("../../../book/templates/task.hbs")),
    ("timeline", include_str!("../../../book/templates/timeline.hbs")),
    ("welcome", include_str!("../../../book/templates/welcome.hbs")),
];

/// Templates for one language.
#[derive(Debug)]
pub struct Templates {
    registry: Handlebars<'static>,
    pub words: Words,
}

impl Templates {
    pub fn new(language: Language) -> Templates {
        let words = Words(language);
        let mut registry = Handlebars::new();
        registry.set_strict_mode(true);
        for (name, text) in TEMPLATES {
            registry.register_template_string(name, text).expect("the templates are checked by a test");
        }
        let word = move |helper: &Helper<'_>, out: &mut dyn Output| Ok(out.write(words.get(text(helper)?))?);
        register(&mut registry, "t", word);
        register(&mut registry, "n", move |helper, out| {
            let number = helper.param(0).map(|number| number.value().to_string()).unwrap_or_default();
            let unit = helper.param(1).and_then(|unit| unit.value().as_str()).unwrap_or_default();
            Ok(out.write(&words.get(unit).replace('#', &number))?)
        });
        register(&mut registry, "md", |helper, out| Ok(out.write(&plain::to_html(text(helper)?))?));
        register(&mut registry, "duration", move |helper, out| {
            let ms = helper.param(0).and_then(|ms| ms.value().as_u64()).unwrap_or(0);
            Ok(out.write(&words.duration(ms))?)
        });
        Templates { registry, words }
    }

    /// Renders a template.
    pub fn render(&self, name: &str, data: &impl Serialize) -> String {
        self.registry.render(name, data).expect("the templates are checked by a test")
    }
}

fn register(
    registry: &mut Handlebars<'static>,
    name: &str,
    helper: impl Fn(&Helper<'_>, &mut dyn Output) -> HelperResult + Send + Sync + 'static,
) {
    let call = move |given: &Helper<'_>,
                     _: &Handlebars<'_>,
                     _: &Context,
                     _: &mut RenderContext<'_, '_>,
                     out: &mut dyn Output|
          -> HelperResult { helper(given, out) };
    registry.register_helper(name, Box::new(call));
}

fn text<'a>(helper: &'a Helper<'_>) -> Result<&'a str, RenderErrorReason> {
    let param = helper.param(0).ok_or(RenderErrorReason::ParamNotFoundForIndex("text", 0))?;
    Ok(param.value().as_str().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_in_a_template_exists() {
        let asked = regex::Regex::new(r#"\{\{(?:t|n \w+) "([^"]+)"\}\}"#).unwrap();
        for (name, text) in TEMPLATES {
            for word in asked.captures_iter(text) {
                assert_ne!(
                    Words(Language::Ko).get(&word[1]),
                    &word[1],
                    "{name}.hbs: {{{{t {:?}}}}}",
                    &word[1]
                );
            }
        }
    }
}
