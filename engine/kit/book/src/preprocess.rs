//! mdBook's preprocessor protocol. With `labkit` on the PATH, plain `mdbook build book` works: mdBook writes `[context,
//! book]` as JSON to the command's stdin and reads the book back from its stdout.

use std::path::PathBuf;

use mdbook_preprocessor::book::Book;
use mdbook_preprocessor::{PreprocessorContext, parse_input};

use crate::chapters::{Contents, complete};
use crate::error::BookError;
use crate::{Language, assets, search};

/// Whether the preprocessor supports a renderer. `labkit book preprocess supports html` exits with 0.
pub fn supports(renderer: &str) -> bool {
    renderer == "html"
}

/// Reads the book's root folder from mdBook's input.
pub fn root(input: &str) -> Result<PathBuf, BookError> {
    Ok(parse(input)?.0.root)
}

/// Parses mdBook's input. Its format has changed in version 0.5.
fn parse(input: &str) -> Result<(PreprocessorContext, Book), BookError> {
    parse_input(input.as_bytes()).map_err(|error| {
        let input: serde_json::Value = serde_json::from_str(input).unwrap_or_default();
        match input[0]["mdbook_version"].as_str() {
            Some(version) if !version.starts_with("0.5.") => BookError::UnsupportedMdBook(version.to_owned()),
            _ => BookError::Protocol(error),
        }
    })
}

/// Completes the book from mdBook's input. `contents` is called with the language in book.toml. The scripts are
/// written next to the output folder, because the books of all languages share them.
pub(crate) fn process(input: &str, contents: impl FnOnce(Language) -> Contents) -> Result<String, BookError> {
    let (context, book) = parse(input)?;
    let language = Language::of_tag(context.config.book.language.as_deref().unwrap_or("en"));
    let book = complete(book, &contents(language))?;
    let out = context.root.join(&context.config.build.build_dir);
    let site = out.parent().unwrap_or(&out);
    if assets::has_theme(&context.root) {
        assets::write(&context.root, site, &[language])?;
        assets::write_frame(&context.root.join("theme"), &site.join("theme"), language)?;
        search::write(&book, language, site)?;
    }
    serde_json::to_string(&book).map_err(|error| BookError::Protocol(error.into()))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use mdbook_driver::MDBook;

    use super::*;
    use crate::sample;

    #[test]
    fn the_preprocessor_returns_the_same_book_as_a_direct_build() {
        let mut book = MDBook::load(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../book")).unwrap();
        let site = tempfile::tempdir().unwrap();
        book.config.build.build_dir = site.path().join("en");
        let context = PreprocessorContext::new(book.root.clone(), book.config.clone(), "html".to_owned());
        let sent = serde_json::to_string(&(context, &book.book)).unwrap();
        let answered = process(&sent, sample::contents_for_home).unwrap();
        let completed = complete(book.book, &sample::contents_for_home(Language::En)).unwrap();
        assert_eq!(answered, serde_json::to_string(&completed).unwrap());
        assert!(answered.contains("labkit shell kill-the-leader"));
        assert!(
            ["book/main.js", "search-en.js"].iter().all(|file| site
                .path()
                .join("assets")
                .join(file)
                .is_file())
        );
        assert_eq!(root(&sent).unwrap(), book.root);
    }

    #[test]
    fn invalid_preprocessor_input_is_refused() {
        assert!(matches!(process("{}", sample::contents), Err(BookError::Protocol(_))));
        let old = r#"[{"root": ".", "config": {}, "renderer": "html", "mdbook_version": "0.4.52"}, {"sections": []}]"#;
        assert!(matches!(root(old), Err(BookError::UnsupportedMdBook(version)) if version == "0.4.52"));
    }
}
