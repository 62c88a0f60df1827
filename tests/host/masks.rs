//! Replaces the text in a client's output that a test must not assert.

use regex::Regex;

/// Returns the masks for the differences between the versions of kubectl.
pub fn kubectl_differences() -> String {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/kubectl-differences.txt")).unwrap()
}

/// Patterns and their replacements, which are applied in order.
pub struct Masks(Vec<(Regex, String)>);

impl Masks {
    /// Parses lines of the form `VERSIONS PATTERN => REPLACEMENT`. `VERSIONS` is `all`, or `<34` for a mask that applies
    /// if `minor` is less than 34.
    pub fn parse(text: &str, minor: u32) -> Masks {
        let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        let masks = lines.filter_map(|line| {
            let (versions, mask) = line.split_once(' ').unwrap();
            let (pattern, replacement) = mask.trim_start().split_once(" =>").unwrap();
            let replacement = replacement.strip_prefix(' ').unwrap_or_default().replace("\\n", "\n");
            let applies = versions.strip_prefix('<').is_none_or(|below| minor < below.parse().unwrap());
            applies.then(|| (Regex::new(&format!("(?m){pattern}")).unwrap(), replacement))
        });
        Masks(masks.collect())
    }

    pub fn apply(&self, text: &str) -> String {
        let replace =
            |text: String, (pattern, new): &(Regex, String)| pattern.replace_all(&text, new).into_owned();
        self.0.iter().fold(text.to_owned(), replace)
    }
}
