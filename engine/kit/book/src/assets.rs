//! Writes the folder `assets/`, which the books of all languages share: a copy of each folder of the theme that mdBook
//! does not handle itself, and the messages of the scripts in each language.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_templates::{catalogue_script, translate_template};
use serde_json::json;

use crate::Language;
use crate::disk::{list_files, read_file, write_file};
use crate::error::BookError;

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
    let theme = root.join("theme");
    let assets = site.join("assets");
    let mut modules = BTreeMap::new();
    for path in list_files(&theme)?.iter().filter(|path| !is_for_mdbook(path)) {
        let name = path.display().to_string();
        let bytes = read_file(&theme.join(path))?;
        write_file(&assets.join(path), &bytes)?;
        let is_library = name.ends_with(".min.js") || name.contains("vendor/");
        if name.ends_with(".js") && !is_library {
            modules.insert(name, String::from_utf8_lossy(&bytes).into_owned());
        }
    }
    let scripts: String = modules.values().map(String::as_str).collect();
    for language in languages {
        let catalogue = catalogue_script(&scripts, *language);
        write_file(&assets.join(format!("catalogue-{language}.js")), catalogue.as_bytes())?;
    }
    let script = String::from_utf8_lossy(&read_file(&theme.join(FROM_DISK))?).into_owned();
    write_file(&assets.join(FROM_DISK), format!("{script}\nprovideModules({});\n", json!(modules)).as_bytes())
}

/// Copies the part of the theme that mdBook handles to the folder `to`, and translates its templates.
pub(crate) fn write_frame(theme: &Path, to: &Path, language: Language) -> Result<(), BookError> {
    for path in list_files(theme)?.iter().filter(|path| is_for_mdbook(path)) {
        let mut bytes = read_file(&theme.join(path))?;
        if path.extension().is_some_and(|extension| extension == "hbs") {
            bytes = translate_template(&String::from_utf8_lossy(&bytes), language).into_bytes();
        }
        write_file(&to.join(path), &bytes)?;
    }
    Ok(())
}

fn is_for_mdbook(path: &Path) -> bool {
    path.iter().count() == 1 || OF_MDBOOK.iter().any(|folder| path.starts_with(folder))
}
