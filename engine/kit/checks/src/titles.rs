//! Gives a check without a title its goal in the notation of the lab file, such as `runs: deployment/web`.

use labkit_notation::document::to_flow_yaml;
use labkit_text::Text;
use serde_json::{Map, Value};

use crate::check::Check;

/// The fields of a check that say nothing about its goal.
const NOT_OF_GOAL: [&str; 11] =
    ["id", "title", "points", "withheld", "after", "waivedFor", "partial", "live", "says", "hint", "hide"];

const TITLE_MAX: usize = 72;

impl Check {
    /// `written` is the check as its file has it, with the variants that a student may see.
    pub fn add_titles(&mut self, written: &Value) {
        if self.title == Text::default() {
            // The goal of these would give the answer away.
            let is_secret = self.hide.is_some() || self.answer.is_some() || self.trial.is_some();
            self.title = Text::plain(if is_secret { self.id.clone() } else { notation(written) });
            self.has_generated_title = true;
        }
        let inner =
            ["/all", "/any", "/trial/checks"].iter().find_map(|list| written.pointer(list)?.as_array());
        for (check, written) in self.inner_mut().iter_mut().zip(inner.into_iter().flatten()) {
            check.add_titles(written);
        }
    }
}

fn notation(written: &Value) -> String {
    let mapping = to_flow_yaml(&goal(written)).replace('`', "'");
    let fields = &mapping[1..mapping.len() - 1];
    match fields.char_indices().nth(TITLE_MAX) {
        Some((end, _)) => format!("`{}…`", &fields[..end]),
        None => format!("`{fields}`"),
    }
}

fn goal(check: &Value) -> Value {
    let mut fields = Map::new();
    for (name, value) in check.as_object().into_iter().flatten() {
        let shown = match (name.as_str(), value) {
            (name, _) if NOT_OF_GOAL.contains(&name) => continue,
            _ if check["hide"].is_string() => labkit_run::MASK.into(),
            ("all" | "any", Value::Array(parts)) => parts.iter().map(goal).collect(),
            // The loader has added the content of the file.
            (_, verb) if verb["file"].is_string() => verb["file"].clone(),
            _ => value.clone(),
        };
        fields.insert(name.clone(), shown);
    }
    fields.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(written: &str, expected: &str) {
        let written: Value = serde_yaml::from_str(written).unwrap();
        let mut check: Check = serde_json::from_value(written.clone()).unwrap();
        check.add_titles(&written);
        assert_eq!(check.title.en, expected);
    }

    #[test]
    fn a_missing_title_is_the_goal_unless_that_is_secret() {
        check("{id: a, points: 1, runs: deployment/web, always: 30s}", "`runs: deployment/web, always: 30s`");
        check("{all: [{gone: pod/a, says: [It is there.]}]}", "`all: [{gone: pod/a}]`");
        check("{id: a, title: Mine, gone: pod/a}", "Mine");
        check("{id: a, hide: wanted, gone: pod/a}", "a");
        check("{id: a, answer: {equals: '1'}}", "a");
    }
}
