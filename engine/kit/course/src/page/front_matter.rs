//! The YAML between two lines of `---` with which site generators begin a page.

use serde_json::Value;

use super::Page;

/// Returns the fields, and the text after them. Returns `None` if the lines are a rule and a heading instead.
pub fn split_front_matter(text: &str) -> Option<(Value, &str)> {
    let mut lines = text.split_inclusive('\n');
    let opening = lines.next().filter(|line| line.trim_end() == "---")?;
    let mut end = opening.len();
    for line in lines {
        if line.trim_end() == "---" {
            let fields: Value = serde_yaml::from_str(&text[opening.len()..end]).ok()?;
            return (fields.is_object() || fields.is_null()).then(|| (fields, &text[end + line.len()..]));
        }
        end += line.len();
    }
    None
}

/// Replaces the front matter by its title, unless the page has one. The other lines keep their numbers.
pub(crate) fn without_front_matter(text: String) -> String {
    let Some((fields, rest)) = split_front_matter(&text) else { return text };
    let line_count = text[..text.len() - rest.len()].matches('\n').count();
    let heading = match fields["title"].as_str() {
        Some(title) if Page::parse(rest).title().is_none() => format!("# {}", title.replace('\n', " ")),
        _ => String::new(),
    };
    heading + &"\n".repeat(line_count) + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: &str) {
        assert_eq!(without_front_matter(text.to_owned()), expected);
    }

    #[test]
    fn front_matter_becomes_the_title() {
        check("---\ntitle: Pods\nweight: 2\n---\nText\n", "# Pods\n\n\n\nText\n");
        check("---\ntitle: Pods\n---\n# Own\n", "\n\n\n# Own\n");
        check("---\n---\nText\n", "\n\nText\n");
    }

    #[test]
    fn a_rule_before_a_heading_stays() {
        check("---\nA heading\n---\n", "---\nA heading\n---\n");
    }
}
