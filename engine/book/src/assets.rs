//! Writes the folder `assets/`, which the books of all languages share: a copy of each folder of the theme that mdBook
//! does not handle itself, and the messages of the scripts in each language.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use labkit_templates::{catalogue_script, translate_template};
use serde_json::json;

use crate::Language;
use crate::error::BookError;
use crate::site::write_file;

/// Folders of the theme that mdBook copies into the book of each language.
const OF_MDBOOK: [&str; 2] = ["css", "fonts"];

/// The script that provides the modules to a page that was opened without a server.
const FROM_DISK: &str = "from-disk.js";

/// Whether the book at `root` has labkit's theme. Books of earlier versions extend mdBook's theme instead.
pub fn has_theme(root: &Path) -> bool {
    root.join("theme").join(FROM_DISK).is_file()
}

/// Copies the theme of the book at `root` into the site.
pub(crate) fn write(root: &Path, site: &Path, languages: &[Language]) -> Result<(), BookError> {
    let (theme, assets) = (root.join("theme"), site.join("assets"));
    let mut modules = BTreeMap::new();
    for path in files(&theme, "")? {
        if is_for_mdbook(&path) {
            continue;
        }
        let source = theme.join(&path);
        let bytes = fs::read(&source).map_err(BookError::files("read", &source))?;
        write_file(&assets.join(&path), &bytes)?;
        let is_library = path.ends_with(".min.js") || path.contains("vendor/");
        if path.ends_with(".js") && !is_library {
            modules.insert(path, String::from_utf8_lossy(&bytes).into_owned());
        }
    }
    let scripts: String = modules.values().map(String::as_str).collect();
    for language in languages {
        let catalogue = catalogue_script(&scripts, *language);
        write_file(&assets.join(format!("catalogue-{language}.js")), catalogue.as_bytes())?;
    }
    let source = theme.join(FROM_DISK);
    let script = fs::read_to_string(&source).map_err(BookError::files("read", &source))?;
    write_file(&assets.join(FROM_DISK), format!("{script}\nprovideModules({});\n", json!(modules)).as_bytes())
}

/// Copies the part of the theme that mdBook handles to the folder `to`, and translates its templates.
pub(crate) fn write_frame(theme: &Path, to: &Path, language: Language) -> Result<(), BookError> {
    for path in files(theme, "")?.into_iter().filter(|path| is_for_mdbook(path)) {
        let source = theme.join(&path);
        let mut bytes = fs::read(&source).map_err(BookError::files("read", &source))?;
        if path.ends_with(".hbs") {
            bytes = translate_template(&String::from_utf8_lossy(&bytes), language).into_bytes();
        }
        write_file(&to.join(path), &bytes)?;
    }
    Ok(())
}

fn is_for_mdbook(path: &str) -> bool {
    path.split_once('/').is_none_or(|(folder, _)| OF_MDBOOK.contains(&folder))
}

/// Lists the files below a folder, each with `prefix` before its relative path.
fn files(folder: &Path, prefix: &str) -> Result<Vec<String>, BookError> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(BookError::files("read", folder))? {
        let entry = entry.map_err(BookError::files("read", folder))?;
        match entry.file_name().to_string_lossy() {
            name if name.starts_with('.') || name == "node_modules" => {}
            name if entry.path().is_dir() => found.extend(files(&entry.path(), &format!("{prefix}{name}/"))?),
            name => found.push(format!("{prefix}{name}")),
        }
    }
    Ok(found)
}
