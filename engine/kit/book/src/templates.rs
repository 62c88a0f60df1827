//! Handlebars templates from `book/templates`, compiled into the binary, and their helpers: `{{t "English"}}` inserts a
//! translated message, `{{duration ms}}` a duration, and `{{md text}}` a line with `code` and **bold** text.

use handlebars::Handlebars;
use labkit_templates::{argument, register, templates};
use labkit_text::text;
use serde::Serialize;

use crate::{Language, plain};

/// Name and content of each template.
const TEMPLATES: &[(&str, &str)] = &[
    ("begin", include_str!("../../../../book/templates/begin.hbs")),
    ("commands", include_str!("../../../../book/templates/commands.hbs")),
    ("course", include_str!("../../../../book/templates/course.hbs")),
    ("diagram", include_str!("../../../../book/templates/diagram.hbs")),
    ("drills", include_str!("../../../../book/templates/drills.hbs")),
    ("exam", include_str!("../../../../book/templates/exam.hbs")),
    ("hints", include_str!("../../../../book/templates/hints.hbs")),
    ("index", include_str!("../../../../book/templates/index.hbs")),
    ("kubectl", include_str!("../../../../book/templates/kubectl.hbs")),
    ("lab", include_str!("../../../../book/templates/lab.hbs")),
    ("objectives", include_str!("../../../../book/templates/objectives.hbs")),
    ("picture", include_str!("../../../../book/templates/picture.hbs")),
    ("playground", include_str!("../../../../book/templates/playground.hbs")),
    ("quiz", include_str!("../../../../book/templates/quiz.hbs")),
    ("results", include_str!("../../../../book/templates/results.hbs")),
    ("run", include_str!("../../../../book/templates/run.hbs")),
    ("schema", include_str!("../../../../book/templates/schema.hbs")),
    ("task", include_str!("../../../../book/templates/task.hbs")),
    ("timeline", include_str!("../../../../book/templates/timeline.hbs")),
    ("welcome", include_str!("../../../../book/templates/welcome.hbs")),
];

/// Templates for one language.
#[derive(Debug)]
pub struct Templates {
    registry: Handlebars<'static>,
    pub language: Language,
}

impl Templates {
    pub fn new(language: Language) -> Templates {
        let mut registry = templates(TEMPLATES, language);
        register(&mut registry, "md", |helper| plain::to_html(argument(helper)));
        register(&mut registry, "duration", move |helper| {
            let ms = helper.param(0).and_then(|ms| ms.value().as_u64()).unwrap_or(0);
            handlebars::html_escape(&duration(ms, language))
        });
        Templates { registry, language }
    }

    /// Renders a template.
    pub fn render(&self, name: &str, data: &impl Serialize) -> String {
        self.registry.render(name, data).expect("the templates are checked by a test")
    }
}

/// Formats a duration: `0.12 s`, `40.0 s`, `5 min 40 s`.
pub fn duration(ms: u64, language: Language) -> String {
    let (minutes, seconds) = match ms {
        0..10_000 => (0, format!("{}.{:02}", ms / 1_000, ms % 1_000 / 10)),
        10_000..120_000 => (0, format!("{}.{}", ms / 1_000, ms % 1_000 / 100)),
        _ => (ms / 60_000, format!("{:02}", ms % 60_000 / 1_000)),
    };
    let duration = if minutes == 0 { text!("{seconds} s") } else { text!("{minutes} min {seconds} s") };
    duration.in_language(language)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_durations_have_fewer_decimals() {
        let spans = [120, 3_204, 40_050, 340_900].map(|ms| duration(ms, Language::En));
        assert_eq!(spans, ["0.12 s", "3.20 s", "40.0 s", "5 min 40 s"]);
        assert_eq!([3_204, 340_900].map(|ms| duration(ms, Language::Ko)), ["3.20초", "5분 40초"]);
    }
}
