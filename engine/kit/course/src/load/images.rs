//! Loads a file of container images, for `labkit up --images`.

use std::collections::BTreeMap;

use labkit_cluster::node::Catalogue;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_text::Text;

use super::reader::{self, FileKind, LoadedFile};
use crate::source::Files;

/// Reads a file with the content of `cluster.images` in a lab file.
pub fn load_images(files: &dyn Files, path: &str) -> Result<Catalogue, Vec<Diagnostic>> {
    let LoadedFile::<Catalogue> { document, typed, .. } =
        reader::read(files, path, FileKind::Images, &BTreeMap::new())?;
    let located = |(pointer, message): (String, Text)| document.problem(&pointer, Part::Key, message);
    let problems: Vec<Diagnostic> = typed.invalid_names().chain(typed.problems()).map(located).collect();
    if problems.is_empty() { Ok(typed) } else { Err(problems) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::MemoryFiles;

    #[track_caller]
    fn check(text: &str, expected: &[(usize, &str)]) {
        let files = MemoryFiles([("images.yaml".to_owned(), text.into())].into());
        let problems = load_images(&files, "images.yaml").err().unwrap_or_default();
        assert_eq!(problems.len(), expected.len(), "{problems:?}");
        for (problem, (line, message)) in problems.iter().zip(expected) {
            assert!(problem.line == *line && problem.message.en.contains(message), "{problem:?}");
        }
    }

    #[test]
    fn mistakes_and_exceeded_limits_have_a_position() {
        check("shop/web: {serves: [{port: 80, paths: {/: {script: 'echo ${HOME}'}}}]}", &[]);
        check("web:\n  serve: []\n  builtIn: {}", &[(2, "serve"), (3, "builtIn")]);
        check(
            "Web: {}\nshop/db:\n  files: {/etc: a, b: c}",
            &[(1, "lowercase"), (3, "directory"), (3, "absolute")],
        );
        let many = |item: &str, count| vec![item; count].join(",");
        check(&format!("web:\n  serves: [{}]", many("{port: 1}", 101)), &[(2, "limit of 100")]);
        check(&format!("web:\n  logs: [{}]", many("a", 1001)), &[(2, "limit of 1000")]);
        check(&format!("web:\n  files: {{/a: {}}}", "a".repeat(1 << 20)), &[(1, "limit of 1024")]);
    }
}
