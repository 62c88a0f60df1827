//! The names that a new lab or course can have.

/// Maximum length of a lab's or a course's name. The name is used in Kubernetes labels, which have this limit.
const NAME_MAX: usize = 63;

pub fn is_name(name: &str) -> bool {
    let inner = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let ends_well = !name.starts_with('-') && !name.ends_with('-');
    !name.is_empty() && name.len() <= NAME_MAX && ends_well && name.chars().all(inner)
}

/// Suggests a valid name. `what` is `lab` or `course`.
pub fn suggested_name(name: &str, what: &str) -> String {
    let words = name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let name = words.map(str::to_ascii_lowercase).collect::<Vec<_>>().join("-");
    let name = name.get(..NAME_MAX).unwrap_or(&name).trim_end_matches('-');
    if name.is_empty() { format!("my-{what}") } else { name.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_lab_names_are_accepted() {
        assert!(is_name("lease-expires") && is_name("a1"));
        for bad in ["", "-a", "a-", "Lease", "a_b", "../x", "가"] {
            assert!(!is_name(bad), "{bad}");
        }
        assert_eq!(suggested_name("Lease Expires!", "lab"), "lease-expires");
        assert_eq!(suggested_name("../x", "lab"), "x");
        assert_eq!(suggested_name("가", "lab"), "my-lab");
    }
}
