//! The messages of templates and scripts.

use labkit_templates::{in_script, in_template};
use regex::Regex;

use super::{Messages, files};

pub(super) fn extract(messages: &mut Messages) {
    let templates = [files("book", "hbs"), files("engine/kit", "hbs")].concat();
    let mut scripts = files("book/theme", "js");
    scripts.retain(|path| {
        !["vendor/", ".min.js"].iter().any(|library| path.to_string_lossy().contains(library))
    });
    let call = Regex::new(r"\{\{(?:> )?t |(function )?\b(?:t|plural)\(").unwrap();
    for path in templates.iter().chain(&scripts) {
        let source = std::fs::read_to_string(path).unwrap();
        let found: Vec<_> = in_template(&source).chain(in_script(&source)).collect();
        let calls = call.captures_iter(&source).filter(|call| call.get(1).is_none()).count();
        assert_eq!(found.len(), calls, "{}: a message must be a literal in double quotes", path.display());
        found.into_iter().for_each(|message| messages.add(message));
    }
}
