//! Finds the files that a text names without a link, as in `kubectl apply -f web.yaml`.

/// Whether a text contains the path of a file or of one of its folders, as in `kubectl apply -f manifests`.
pub(crate) fn mentions(text: &str, file: &str) -> bool {
    let mut folders = file.match_indices('/').map(|(end, _)| &file[..end]);
    contains_path(text, file) || folders.any(|folder| mentions_folder(text, folder))
}

/// Whether a text refers to a whole folder. Its bare name may be an ordinary word, so it counts only as the whole text,
/// as the argument of a command, or with a slash.
fn mentions_folder(text: &str, folder: &str) -> bool {
    let is_argument = ["-f", "-k", "cd"].iter().any(|word| {
        let argument = format!("{word} {folder}");
        contains_path(text, &argument) && !text.contains(&format!("{argument}/"))
    });
    text == folder || is_argument || contains_path(text, &format!("{folder}/"))
}

/// Whether a text contains a path that is not a part of a longer name. A full stop may follow it.
fn contains_path(text: &str, path: &str) -> bool {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    text.match_indices(path).any(|(start, _)| {
        let after = text[start + path.len()..].trim_start_matches('.');
        !text[..start].ends_with(is_in_name) && !after.starts_with(is_in_name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_mentioned_by_its_path_or_its_folder() {
        for text in
            ["Apply `app/web.yaml`.", "-f ./app/web.yaml", "app/web.yaml을", "see app/", "apply -k app\n"]
        {
            assert!(mentions(text, "app/web.yaml"), "{text}");
        }
        for text in
            ["the app", "web.yaml", "my-app/web.yaml", "-f app/db.yaml", "app/web.yaml.old", "-f apps"]
        {
            assert!(!mentions(text, "app/web.yaml"), "{text}");
        }
    }
}
