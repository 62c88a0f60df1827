//! Converts between titles and the names of labs, tasks and checks.

/// Maximum number of words in the id of a task.
const ID_WORDS_MAX: usize = 3;
/// Words of a title that the id of its task leaves out.
const STOP_WORDS: [&str; 9] = ["a", "an", "the", "and", "for", "in", "of", "to", "with"];

/// `Wrong port` for `wrong-port`.
pub fn title_of_name(name: &str) -> String {
    let (first, rest) = name.split_at(name.ceil_char_boundary(1));
    first.to_uppercase() + &rest.replace('-', " ")
}

/// The first meaningful words of a title: `repair-shop`.
pub(crate) fn id_of_title(title: &str) -> String {
    let slug = slug(title);
    let words: Vec<&str> =
        slug.split('-').filter(|word| !STOP_WORDS.contains(word)).take(ID_WORDS_MAX).collect();
    words.join("-")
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
