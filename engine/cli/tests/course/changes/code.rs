//! Finds out from the source which verbs of checks and steps a change of the code can affect.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use regex::Regex;

use crate::files::repository;

/// The crates that define verbs.
const VERB_CRATES: [&str; 2] = ["engine/kit/checks/src", "engine/kit/steps/src"];

/// The part of a change that is in the code of grading.
#[derive(Default)]
pub struct ChangedCode {
    /// The verbs as a lab writes them, such as `canOnly`.
    verbs: BTreeSet<String>,
    /// Whether the change can also affect labs without these verbs.
    pub is_shared: bool,
}

impl ChangedCode {
    pub fn of(paths: &[&str]) -> ChangedCode {
        let folders = grading_folders();
        let is_in_grading = |path: &str| folders.iter().any(|folder| path.starts_with(folder));
        let sources = Sources::read();
        let mut code = ChangedCode::default();
        for path in paths.iter().filter(|path| is_in_grading(path) && !path.ends_with("tests.rs")) {
            // The file of a verb can also have functions for other files.
            for file in sources.users_of(path).chain([*path]) {
                let verbs = sources.verbs_in(file);
                code.is_shared |= verbs.is_empty();
                code.verbs.extend(verbs);
            }
        }
        code
    }

    /// Whether a YAML file in these files and folders has one of the verbs as a key.
    pub fn has_verb_of(&self, inputs: &[String]) -> bool {
        if self.verbs.is_empty() {
            return false;
        }
        let mut texts = inputs.iter().flat_map(|input| read_below(input, ".yaml").into_values());
        texts.any(|text| {
            let mut words = text.split([' ', '\n', '{', '[', ',']);
            words.any(|word| word.strip_suffix(':').is_some_and(|key| self.verbs.contains(key)))
        })
    }
}

/// Returns the source folders of `lint`, of `replay`, and of the crates of the kit that `replay` uses. The digests of
/// the solutions show a change of the cluster.
fn grading_folders() -> Vec<String> {
    let manifest = fs::read_to_string(repository().join("engine/kit/replay/Cargo.toml")).unwrap();
    let used = manifest.lines().filter_map(|line| line.strip_prefix("labkit-")?.split(['.', ' ']).next());
    used.chain(["replay", "lint"]).map(|name| format!("engine/kit/{name}/src/")).collect()
}

/// The source of [`VERB_CRATES`].
struct Sources {
    /// By path. The lists of verbs and the re-exports are left out, because they name every file.
    files: BTreeMap<String, String>,
    /// Each verb with the name of its type.
    verbs: Vec<(String, String)>,
}

impl Sources {
    fn read() -> Sources {
        // A line of the macro `verbs!`, such as `"canOnly" can_only: outcomes::CanOnly,`.
        let entry = Regex::new(r#"(?m)^ +"(\w+)" \w+: (?:\w+::)*(\w+),$"#).unwrap();
        let mut sources = Sources { files: BTreeMap::new(), verbs: Vec::new() };
        for (path, text) in VERB_CRATES.iter().flat_map(|folder| read_below(folder, ".rs")) {
            if entry.is_match(&text) {
                let verbs =
                    entry.captures_iter(&text).map(|found| (found[1].to_owned(), found[2].to_owned()));
                sources.verbs.extend(verbs);
            } else {
                let lines = text.lines().filter(|line| !line.starts_with("pub") || !line.contains(" use "));
                sources.files.insert(path, lines.collect::<Vec<_>>().join("\n"));
            }
        }
        sources
    }

    /// Returns the verbs that a file implements, or none if a macro hides some of them.
    fn verbs_in(&self, path: &str) -> Vec<String> {
        let Some(text) = self.files.get(path) else { return Vec::new() };
        if text.contains("Verb for $") {
            return Vec::new();
        }
        let defined = self.verbs.iter().filter(|(_, name)| text.contains(&format!("Verb for {name} {{")));
        defined.map(|(verb, _)| verb.clone()).collect()
    }

    /// Returns the files that name something in a file's module.
    fn users_of(&self, path: &str) -> impl Iterator<Item = &str> {
        let module = Path::new(path.trim_end_matches("/mod.rs")).file_stem().unwrap();
        let qualifier = Regex::new(&format!(r"\b{}::", regex::escape(&module.to_string_lossy()))).unwrap();
        let users = self.files.iter().filter(move |(_, text)| qualifier.is_match(text));
        users.map(|(path, _)| path.as_str())
    }
}

/// Returns the files with this ending at or below a path of the repository, with their texts.
fn read_below(path: &str, ending: &str) -> BTreeMap<String, String> {
    let mut texts = BTreeMap::new();
    let full_path = repository().join(path);
    if full_path.is_dir() {
        for entry in full_path.read_dir().unwrap() {
            texts.extend(read_below(&format!("{path}/{}", entry.unwrap().file_name().display()), ending));
        }
    } else if path.ends_with(ending) {
        texts.insert(path.to_owned(), fs::read_to_string(full_path).unwrap());
    }
    texts
}
