//! Replaces the names of emoji, such as `:bulb:`, as GitHub does.

use std::sync::LazyLock;

use regex::{Captures, Regex};

/// Also matches code spans and addresses, which stay as they are.
static NAME: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"`+[^`]*`+|\w+://\S+|[0-9A-Za-z]:[\w+:-]*|:([a-z0-9_+-]+):").expect("the pattern is valid")
});

pub(crate) fn with_emoji(line: &str) -> String {
    let replace = |found: &Captures<'_>| {
        let emoji = found.get(1).and_then(|name| emojis::get_by_shortcode(name.as_str()));
        emoji.map_or(&found[0], |emoji| emoji.as_str()).to_owned()
    };
    NAME.replace_all(line, replace).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_in_prose_become_emoji() {
        assert_eq!(with_emoji(":bulb: Tip:warning: :no-such-name:"), "💡 Tip:warning: :no-such-name:");
        let kept = "`a :bulb:` system:key:a 10:100:5 http://a/:key:";
        assert_eq!(with_emoji(kept), kept);
    }
}
