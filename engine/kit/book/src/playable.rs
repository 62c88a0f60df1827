//! Adds the files with which labs run in a reader's browser: the engine's module, the labs, and the service worker.
//! `book/theme/engine/edition.js` describes the list of these files.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

use labkit_files::Files;
use labkit_sim::seed::fnv1a;
use serde::Serialize;

use crate::disk::cannot_write;
use crate::error::BookError;

/// Larger files are stored for offline visits only if a page has loaded them.
const OFFLINE_BYTES_MAX: usize = 1 << 20;

/// The engine for a reader's browser, with the labs that it can run.
#[derive(Debug)]
pub struct Engine {
    /// The WebAssembly module, compressed with gzip.
    pub module: Vec<u8>,
    /// The file that the module loads, by the name of the lab.
    pub labs: BTreeMap<String, String>,
}

const EDITION_FILE: &str = "assets/engine/edition.json";

/// The content of [`EDITION_FILE`]. All paths are relative to the site. The default is that of a book without an
/// engine.
#[derive(Default, Serialize)]
struct Edition {
    /// It changes whenever the module or one of the assets does.
    id: String,
    module: Option<Module>,
    /// The path of each lab's file, by the name of the lab.
    labs: BTreeMap<String, String>,
    /// The files to store for offline visits.
    assets: Vec<String>,
    release: &'static str,
}

#[derive(Serialize)]
struct Module {
    path: String,
    bytes: usize,
}

/// Completes a site that already has its scripts.
pub(crate) fn add(site: &mut Files, engine: Option<&Engine>) -> Result<(), BookError> {
    let mut edition = match engine {
        Some(engine) => add_engine(site, engine)?,
        None => Edition::default(),
    };
    edition.release = env!("CARGO_PKG_VERSION");
    site.insert(EDITION_FILE.into(), serde_json::to_vec(&edition).expect("an edition is plain data"));
    Ok(())
}

/// Adds the module and the labs, and puts the service worker in its place.
fn add_engine(site: &mut Files, engine: &Engine) -> Result<Edition, BookError> {
    let mut labs = BTreeMap::new();
    for (name, files) in &engine.labs {
        labs.insert(name.clone(), add_with_hash(site, &format!("labs/{name}"), "json", files.as_bytes()));
    }
    // A service worker serves only the folder that it is in.
    let in_theme = Path::new("assets/engine/service-worker.js");
    let service_worker =
        site.remove(in_theme).ok_or_else(|| cannot_write(in_theme)(ErrorKind::NotFound.into()))?;
    site.insert("service-worker.js".into(), service_worker);
    let mut assets = BTreeMap::new();
    for (path, bytes) in site.iter() {
        if path.starts_with("assets") && bytes.len() <= OFFLINE_BYTES_MAX {
            assets.insert(path.display().to_string(), fnv1a(bytes));
        }
    }
    // Some servers would treat a `.gz` file as an encoding of another file.
    let module = add_with_hash(site, "module", "bin", &engine.module);
    Ok(Edition {
        id: format!("{:016x}", fnv1a(format!("{module} {assets:?}").as_bytes())),
        module: Some(Module { path: module, bytes: engine.module.len() }),
        labs,
        assets: assets.into_keys().chain([EDITION_FILE.to_owned()]).collect(),
        ..Edition::default()
    })
}

/// Adds a file under a name that contains its hash, and returns its path.
fn add_with_hash(site: &mut Files, stem: &str, extension: &str, bytes: &[u8]) -> String {
    let path = format!("assets/engine/{stem}-{:016x}.{extension}", fnv1a(bytes));
    site.insert(path.clone().into(), bytes.to_vec());
    path
}
