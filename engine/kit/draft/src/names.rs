//! Converts between titles and the names of labs, tasks and checks.

/// `Wrong port` for `wrong-port`.
pub fn title_of_name(name: &str) -> String {
    let (first, rest) = name.split_at(name.len().min(1));
    first.to_uppercase() + &rest.replace('-', " ")
}

/// Turns words into an id: `repair-the-shop`.
pub(crate) fn slug(words: &str) -> String {
    // A capital letter also starts a word, as in `ConfigMap`.
    let mut spaced = String::new();
    let mut previous = ' ';
    for letter in words.chars() {
        if letter.is_ascii_uppercase() && previous.is_ascii_lowercase() {
            spaced.push(' ');
        }
        spaced.push(letter.to_ascii_lowercase());
        previous = letter;
    }
    let words = spaced.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-")
}
