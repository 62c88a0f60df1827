//! The assets of a scenario. Each node gets its files from a script, which contains them.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use labkit_course::{Files, join};
use labkit_notation::shell_words::shell_quoted;
use labkit_text::text;
use regex::Regex;

use crate::markup::code::with_input;
use crate::scenario::backend::{Backend, CONTROL_PLANE};
use crate::scenario::index::Asset;
use crate::scenario::reader::Reader;

const FOLDER: &str = "assets";

/// The most files and folders that a wildcard is compared with. It also ends a loop of links.
const ENTRIES_MAX: usize = 1000;

#[derive(Debug)]
pub(crate) struct AssetScript {
    pub node: &'static str,
    /// The path in the lab.
    pub file: String,
}

/// Adds a script to the lab for each node that has assets, and returns these scripts.
pub(crate) fn asset_scripts(
    assets: &BTreeMap<String, Vec<Asset>>,
    backend: Backend,
    reader: &mut Reader<'_>,
) -> Vec<AssetScript> {
    let mut by_node: BTreeMap<&'static str, String> = BTreeMap::new();
    for (host, assets) in assets {
        let Some(node) = backend.node_of(host) else {
            reader.warn(text!("the assets of `{host}` are left out, because the cluster has no such node"));
            continue;
        };
        for asset in assets {
            let commands = commands_for(asset, reader);
            by_node.entry(node).or_default().push_str(&commands);
        }
    }
    let mut scripts = Vec::new();
    for (node, commands) in by_node {
        let file = format!("setup/assets-{node}.sh");
        let script = format!("set -e\n{commands}").into_bytes();
        reader.require_script_size(FOLDER, &script);
        reader.kept.0.insert(file.clone(), script);
        scripts.push(AssetScript { node, file });
    }
    scripts
}

fn commands_for(asset: &Asset, reader: &mut Reader<'_>) -> String {
    let names =
        if asset.file.contains('*') { matching(&asset.file, reader) } else { vec![asset.file.clone()] };
    let folder = match asset.target.strip_prefix('~') {
        Some(below_home) => format!("/root{below_home}"),
        None => asset.target.clone(),
    };
    let mut commands = String::new();
    for name in names {
        let Some((path, content)) = reader.read(FOLDER, &name) else { continue };
        let name = path.strip_prefix("assets/").unwrap_or(&path);
        let target = format!("{}/{name}", folder.trim_end_matches('/'));
        commands += &format!("\n{}", write_command(&target, &content));
        if let Some(mode) = &asset.chmod {
            commands += &format!("chmod {} {}\n", shell_quoted(mode), shell_quoted(&target));
        }
    }
    commands
}

/// Returns the commands that write a file. Text stays readable in them, so that the author can edit it.
fn write_command(path: &str, content: &[u8]) -> String {
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let make_folder = format!("mkdir -p {}\n", shell_quoted(&format!("{folder}/")));
    let path = shell_quoted(path);
    let write = match str::from_utf8(content) {
        Ok(text) if text.ends_with('\n') && !text.contains(['\0', '\r']) => {
            with_input(&format!("cat > {path}"), text)
        }
        _ => with_input(&format!("base64 -d > {path}"), &BASE64_STANDARD.encode(content)),
    };
    make_folder + &write
}

/// Returns the files of `assets` that match a pattern.
fn matching(pattern: &str, reader: &mut Reader<'_>) -> Vec<String> {
    if pattern.starts_with('/') || pattern.split('/').any(|part| part == "..") {
        reader.refuse(text!("`{file}` is outside the scenario's folder", file = pattern));
        return Vec::new();
    }
    let Some(listing) = Listing::of(reader.files) else {
        reader.refuse(text!("the folder `assets` has more than {ENTRIES_MAX} entries"));
        return Vec::new();
    };
    let escaped = regex::escape(pattern.trim_start_matches("./"));
    let expression = escaped.replace(r"\*\*/", "(?:.*/)?").replace(r"\*\*", ".*").replace(r"\*", "[^/]*");
    // The pattern is escaped, so only one beyond the size limit of a regex fails. That is reported as matching nothing.
    let expression = Regex::new(&format!("^{expression}$"));
    let mut found = listing.files;
    found.retain(|name| expression.as_ref().is_ok_and(|expression| expression.is_match(name)));
    // Such a link may be a folder with matches. Reading it refuses the scenario.
    found.extend(listing.forbidden);
    if found.is_empty() {
        reader.refuse(text!("no file in the folder `assets` matches `{pattern}`"));
    }
    found
}

/// Returns the files that the commands name as `assets/NAME`, for a scenario that declares no assets.
pub(crate) fn undeclared(commands: &str, reader: &mut Reader<'_>) -> BTreeMap<String, Vec<Asset>> {
    let mut assets = Vec::new();
    for file in Listing::of(reader.files).unwrap_or_default().files {
        let path = join(FOLDER, &file);
        if commands.contains(&path) {
            reader.warn(text!(
                "index.json does not list {path}, but a command uses it, so the node gets it in /root/assets"
            ));
            assets.push(Asset { file, target: format!("~/{FOLDER}"), chmod: None });
        }
    }
    BTreeMap::from([(CONTROL_PLANE.to_owned(), assets)])
}

/// The paths below `assets`.
#[derive(Default)]
struct Listing {
    files: Vec<String>,
    /// Links that lead out of the scenario's folder, and other entries that must not be read.
    forbidden: Vec<String>,
}

impl Listing {
    /// Returns `None` if there are too many entries.
    fn of(files: &dyn Files) -> Option<Listing> {
        let mut listing = Listing::default();
        let mut pending = vec![String::new()];
        for _ in 0..ENTRIES_MAX {
            let Some(name) = pending.pop() else { return Some(listing) };
            let path = join(FOLDER, &name);
            match files.read(&path).map_err(|error| error.kind()) {
                Ok(_) | Err(ErrorKind::FileTooLarge) => listing.files.push(name),
                Err(ErrorKind::PermissionDenied) => listing.forbidden.push(name),
                // Any other entry is taken for a folder.
                Err(_) => {
                    let entries = files.list(path.trim_end_matches('/'));
                    pending.extend(entries.iter().rev().map(|entry| join(&name, entry)));
                }
            }
        }
        None
    }
}
