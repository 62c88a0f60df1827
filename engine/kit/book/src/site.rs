//! Writes the book to disk: one folder per language, shared files, and a start page with links to the languages. The
//! book is built in a temporary folder, so the output folder changes only once the book is complete.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};

use labkit_files::{Files, OutputFolder, read_files};
use mdbook_driver::MDBook;
use mdbook_driver::config::Config;
use mdbook_preprocessor::book::Book;
use mdbook_preprocessor::{Preprocessor, PreprocessorContext};
use regex::Regex;
use serde::Serialize;
use serde_json::json;

use crate::Language;
use crate::chapters::{Contents, complete};
use crate::disk::{cannot_write, list_files, read_file, remove, write_file};
use crate::error::BookError;
use crate::playable::{self, Engine};
use crate::templates::Templates;
use crate::{assets, custom_course, redirects, search, sources};

/// Name of the preprocessor, as in `[preprocessor.labkit]` of book.toml.
const PREPROCESSOR: &str = "labkit";

static MDBOOK_DIRECTIVE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"\{\{\s*#").expect("the pattern is valid"));

/// The list of the files that labkit wrote into the folder of a book.
pub const FILE_LIST: &str = ".labkit-book.sha256";

/// A book that has been written.
#[derive(Debug)]
pub struct Site {
    /// See [`OutputFolder::digest`].
    pub digest: String,
    /// Whether it depends only on its course and its [sources](crate::source_digests). Another `book.toml`, or a directive of
    /// mdBook, can read any file.
    pub has_known_inputs: bool,
}

/// Builds the book in `out` from the chapters in `root`.
pub(crate) fn build(
    root: &Path,
    out: &Path,
    mut languages: Vec<Contents>,
    engine: Option<&Engine>,
) -> Result<Site, BookError> {
    let mut linked = Files::new();
    for contents in &mut languages {
        let folder = PathBuf::from(contents.language.code());
        let taken = std::mem::take(&mut contents.files).into_iter();
        linked.extend(taken.map(|(place, bytes)| (folder.join(place), bytes)));
    }
    // Only its owner can enter it, because the book may have solutions.
    let temporary =
        tempfile::Builder::new().prefix("labkit-site-").permissions(Permissions::from_mode(0o700)).tempdir();
    let temporary = temporary.map_err(cannot_write(&std::env::temp_dir()))?;
    let includes_files = Arc::new(AtomicBool::new(false));
    write(root, temporary.path(), languages, &includes_files)?;
    let mut files = read_files(temporary.path()).map_err(BookError::Output)?;
    // The course's files replace files of labkit's chapters with the same name.
    files.extend(linked);
    playable::add(&mut files, engine)?;
    OutputFolder::new(out, FILE_LIST).write(&files).map_err(BookError::Output)?;
    let has_known_inputs = sources::has_own_config(root) && !includes_files.load(Ordering::Relaxed);
    Ok(Site { digest: OutputFolder::digest_of(&files), has_known_inputs })
}

/// Writes the books of all languages and their shared files into the empty folder `fresh`.
fn write(
    root: &Path,
    fresh: &Path,
    contents: Vec<Contents>,
    includes_files: &Arc<AtomicBool>,
) -> Result<(), BookError> {
    let languages: Vec<Language> = contents.iter().map(|contents| contents.language).collect();
    let sources: Vec<Language> = contents.iter().map(|contents| contents.chapters_in).collect();
    let custom_course = contents.first().filter(|contents| contents.is_custom_course());
    let is_custom_course = custom_course.is_some();
    let title = custom_course.map_or("labkit", |contents| &contents.course.title).to_owned();
    // It is the same in all languages.
    if let Some(Contents { syllabus, .. }) = contents.first() {
        write_file(&fresh.join("assets/syllabus.json"), json!(syllabus).to_string().as_bytes())?;
    }
    for contents in contents {
        build_language(root, fresh, contents, includes_files.clone())?;
    }
    for language in &languages {
        let built = fresh.join(language.code());
        for source_language in &sources {
            let source = root.join("src").join(source_language.code());
            share_files(&source, &built)?;
            if is_custom_course {
                remove_omitted_chapters(&source, &built)?;
            }
        }
    }
    assets::write(root, fresh, &languages)?;
    write_start_page(fresh, &title, &languages)
}

/// The data for the template `index`.
#[derive(Serialize)]
struct StartPage<'a> {
    title: &'a str,
    languages: Vec<LanguageLink>,
}

#[derive(Serialize)]
struct LanguageLink {
    tag: String,
    name: String,
}

fn write_start_page(site: &Path, title: &str, languages: &[Language]) -> Result<(), BookError> {
    let link = |language: &Language| LanguageLink { tag: language.code().to_owned(), name: language.name() };
    let page = StartPage { title, languages: languages.iter().map(link).collect() };
    write_file(&site.join("index.html"), Templates::new(Language::En).render("index", &page).as_bytes())
}

/// Copies pictures from one language to another, unless they exist there already.
fn share_files(from: &Path, to: &Path) -> Result<(), BookError> {
    for path in list_files(from)? {
        if path.extension().is_none_or(|extension| extension != "md") && !to.join(&path).exists() {
            write_file(&to.join(&path), &read_file(&from.join(&path))?)?;
        }
    }
    Ok(())
}

/// Removes files that belong to omitted chapters. mdBook copies all files from the source folder.
fn remove_omitted_chapters(source: &Path, built: &Path) -> Result<(), BookError> {
    for path in list_files(source)? {
        let folders: Vec<_> =
            path.ancestors().skip(1).filter(|folder| !folder.as_os_str().is_empty()).collect();
        if folders.last().is_none_or(|top| custom_course::has_student_chapters(top)) {
            continue;
        }
        let copy = built.join(&path);
        if copy.is_file() {
            fs::remove_file(&copy).map_err(cannot_write(&copy))?;
        }
        // This fails for a folder that contains other files, which must be kept.
        let _ = folders.iter().try_for_each(|folder| fs::remove_dir(built.join(folder)));
    }
    Ok(())
}

/// Runs mdBook for one language.
fn build_language(
    root: &Path,
    fresh: &Path,
    contents: Contents,
    includes_files: Arc<AtomicBool>,
) -> Result<(), BookError> {
    let mut config = config(root, fresh, &contents).map_err(BookError::MdBook)?;
    let theme = fresh.join("theme");
    assets::write_frame(
        &config.html_config().unwrap_or_default().theme_dir(root),
        &theme,
        contents.language,
    )?;
    config.set("output.html.theme", &theme).map_err(BookError::MdBook)?;
    let mut book = MDBook::load_with_config(root, config).map_err(BookError::MdBook)?;
    // Replaces the preprocessor command from book.toml.
    book.with_preprocessor(InProcess { contents, site: fresh.to_owned(), includes_files });
    book.build().map_err(|error| match error.downcast::<BookError>() {
        Ok(ours) => ours,
        Err(error) => BookError::MdBook(error),
    })?;
    remove(&theme)
}

/// Reads `book.toml`, and adapts it to one language.
fn config(root: &Path, fresh: &Path, contents: &Contents) -> anyhow::Result<Config> {
    let tag = contents.language.code();
    let mut config = Config::from_disk(root.join("book.toml"))?;
    config.book.language = Some(tag.to_owned());
    config.book.src = ["src", contents.chapters_in.code()].iter().collect();
    config.book.title = Some(contents.course.title.clone());
    if contents.is_custom_course() {
        // The description in book.toml is about labkit's own course.
        config.book.description = None;
    }
    config.build.build_dir = fresh.join(tag);
    let source = root.join(&config.book.src);
    let is_kept =
        |chapter: &str| !contents.is_custom_course() || custom_course::has_student_chapters(chapter.as_ref());
    redirects::select(&mut config, |chapter| is_kept(chapter) && source.join(chapter).is_file())?;
    Ok(config)
}

/// Runs the preprocessor in this process instead of as a command.
struct InProcess {
    contents: Contents,
    site: PathBuf,
    /// Set if a chapter has a directive of mdBook, such as `{{#include}}`, which can read any file.
    includes_files: Arc<AtomicBool>,
}

impl Preprocessor for InProcess {
    fn name(&self) -> &str {
        PREPROCESSOR
    }

    fn run(&self, _: &PreprocessorContext, book: Book) -> anyhow::Result<Book> {
        let book = complete(book, &self.contents)?;
        if book.chapters().any(|chapter| MDBOOK_DIRECTIVE.is_match(&chapter.content)) {
            self.includes_files.store(true, Ordering::Relaxed);
        }
        search::write(&book, self.contents.language, &self.site)?;
        Ok(book)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    /// Source folder of labkit's own book.
    fn book() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../book")
    }

    fn built(out: &Path) -> Result<Site, BookError> {
        build(&book(), out, Language::built_in().map(sample::contents_for_home).collect(), None)
    }

    fn pages(folder: &Path) -> Vec<PathBuf> {
        let mut files = list_files(folder).unwrap();
        files.retain(|path| path.extension().is_some_and(|extension| extension == "html"));
        files
    }

    #[test]
    fn the_book_replaces_the_old_one_and_has_all_pages_and_no_broken_links() {
        let folder = tempfile::tempdir().unwrap();
        let out = folder.path().join("book");
        OutputFolder::new(&out, FILE_LIST).write(&[("en/stale.html".into(), Vec::new())].into()).unwrap();
        assert!(built(&out).unwrap().has_known_inputs);
        assert!(out.join("index.html").is_file());
        assert!(!out.join("en/stale.html").exists());
        assert_eq!(pages(&out.join("en")), pages(&out.join("ko")), "both languages have the same pages");
        assert!(out.join("ko/labs/session-2/kill-the-leader/index.html").is_file());
        for tag in ["en", "ko"] {
            let home = fs::read_to_string(out.join(tag).join("index.html")).unwrap();
            for part in ["basics/index.html\">0.1</a>", "the-first-pod/index.html\">1.1</a>", "player.js"] {
                assert!(home.contains(part), "the home page in {tag} lacks {part}");
            }
        }
        needs_no_network(&out);
        every_link_leads_somewhere(&out);
        released_addresses_lead_somewhere(&out);
        assert!(out.join("assets/book/main.js").is_file() && !out.join("assets/css").exists());
        let left: Vec<_> =
            fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        assert_eq!(left, ["book"], "nothing is left beside the book");
    }

    #[track_caller]
    fn released_addresses_lead_somewhere(out: &Path) {
        let read = |tag: &str, page: &str| fs::read_to_string(out.join(tag).join(page)).expect(page);
        for page in include_str!("../testdata/released-pages.txt").lines() {
            assert!(["en", "ko"].iter().all(|tag| !read(tag, page).is_empty()));
        }
        let config = Config::from_disk(book().join("book.toml")).unwrap();
        let table: std::collections::BTreeMap<String, String> =
            config.get(redirects::TABLE).unwrap().unwrap();
        for (old, new) in table {
            let (page, id) = new
                .trim_start_matches("../")
                .split_once('#')
                .unwrap_or((new.trim_start_matches("../"), "book-text"));
            assert!(
                ["en", "ko"].iter().any(|tag| read(tag, page).contains(&format!(" id=\"{id}\""))),
                "{old}"
            );
        }
    }

    #[track_caller]
    fn needs_no_network(out: &Path) {
        let loads = regex::Regex::new(r#"<(?:script|link|img|iframe|source)[^>]*(?:src|href)="(?:https?:)?//[^"]*"|url\(['"]?(?:https?:)?//|@import"#).unwrap();
        for path in list_files(out).unwrap() {
            let is_text = path
                .extension()
                .is_some_and(|extension| ["html", "css"].iter().any(|text| extension == *text));
            if is_text {
                let text = fs::read_to_string(out.join(&path)).unwrap();
                assert_eq!(loads.find(&text).map(|found| found.as_str()), None, "{}", path.display());
            }
        }
    }

    #[track_caller]
    fn every_link_leads_somewhere(out: &Path) {
        let link = regex::Regex::new(r#"(?:href|src)="([^"]*)""#).unwrap();
        let result = regex::Regex::new(r#""url":"([^"]*)""#).unwrap();
        let id = regex::Regex::new(r#"<\w[^<>]*\sid="([^"]+)"#).unwrap();
        let mut broken = Vec::new();
        for path in pages(out) {
            let text = fs::read_to_string(out.join(&path)).unwrap();
            let mut ids = std::collections::BTreeSet::new();
            let twice = id.captures_iter(&text).map(|id| id[1].to_owned()).find(|id| !ids.insert(id.clone()));
            assert_eq!(twice, None, "{} has this id twice", path.display());
            // The results of the search are relative to the first page of each language.
            let index = path
                .to_str()
                .unwrap()
                .strip_suffix("/index.html")
                .map(|tag| format!("assets/search-{tag}.js"));
            let index = index.and_then(|index| fs::read_to_string(out.join(index)).ok()).unwrap_or_default();
            for found in link.captures_iter(&text).chain(result.captures_iter(&index)) {
                let target = &found[1];
                if target.contains("://") || target.starts_with("data:") || target.starts_with("javascript:")
                {
                    continue;
                }
                let (file, fragment) = target.split_once('#').unwrap_or((target, ""));
                let file = if file.is_empty() {
                    out.join(&path)
                } else {
                    out.join(&path).parent().unwrap().join(file)
                };
                let there = (!fragment.is_empty()).then(|| fs::read_to_string(&file).ok()).flatten();
                let has_id = there.is_none_or(|text| text.contains(&format!(" id=\"{fragment}\"")));
                if !file.exists() || !has_id {
                    broken.push(format!("{} -> {target}", path.display()));
                }
            }
        }
        assert_eq!(broken, Vec::<String>::new());
    }

    #[test]
    fn a_failed_build_leaves_no_files() {
        let folder = tempfile::tempdir().unwrap();
        let mut contents = sample::contents_for_home(Language::En);
        contents.course.sessions[0].labs[0].prose = "{{task nope}}".to_owned();
        let error = build(&book(), &folder.path().join("book"), vec![contents], None).unwrap_err();
        assert_eq!(
            error.to_string(),
            "labs/session-2/kill-the-leader/README.md:1: kill-the-leader has no task nope; available: survive"
        );
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
    }
}
