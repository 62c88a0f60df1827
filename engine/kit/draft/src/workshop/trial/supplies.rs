//! Finds the files that a command names: in the workshop, in the lesson's listings, or in an earlier lesson.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use labkit_api::json::Json;
use labkit_cluster::node::HOME;
use labkit_cluster::shell::{absolute, parent};
use labkit_course::page::within;
use labkit_course::{STUDENT_BYTES_MAX, STUDENT_FILES_MAX, join};
use labkit_lint::effect::is_same;
use labkit_live::home;
use labkit_notation::document::parse_manifest;
use labkit_workbench::Typist;
use regex::Regex;
use serde_json::Value;

use super::Legacy;
use super::state::State;
use crate::LabFiles;
use crate::markup::code::{is_manifest, is_yaml};
use crate::markup::{pattern, replaced};
use crate::workshop::lesson::{Lesson, Role, head};
use crate::workshop::source::{Source, ending_of, folder_of, is_page, is_picture, name_of};

/// Maximum size of a file that a lab hands out, and of one that only comes along with its folder.
const FILE_BYTES_MAX: usize = 1 << 20;
const NEIGHBOUR_BYTES_MAX: usize = 64 << 10;

/// Maximum number of files that come along with one folder.
const FOLDER_FILES_MAX: usize = 100;

/// Matches a word that can be a path or an address.
static WORD: LazyLock<Regex> = LazyLock::new(|| pattern(r#"[^\s=,|;&()<>"'`@]+"#));

pub(super) struct Supplies<'a> {
    source: &'a Source<'a>,
    lesson: &'a Lesson,
    inherited: &'a Legacy,
    /// The files that the student's folder needs from the start.
    pub handed_out: LabFiles,
    /// The folder of the workshop for which a folder of the workstation stands.
    origins: BTreeMap<String, String>,
    /// The index of the last command that has named a file, by its path on the workstation.
    last_uses: BTreeMap<String, usize>,
    /// The listings that have become files.
    claimed: BTreeSet<usize>,
}

/// A command whose files are there, or will be.
pub(super) struct Supplied {
    pub command: String,
    /// The listings that the page has to write into files, each with the path as the command spells it.
    pub rewrites: Vec<(usize, String)>,
}

/// What a command needs of a folder that it names. Students get no more, because the folder may also have solutions.
#[derive(Clone, Copy)]
enum Share {
    Nothing,
    Manifests,
    All,
}

impl Share {
    fn of(command: &str, word: &str) -> Share {
        let words: Vec<&str> = command.split([' ', '=']).collect();
        let has = |flags: [&str; 2]| flags.iter().any(|flag| words.contains(flag));
        match words[0] {
            "k" | "kubectl" if has(["-f", "--filename"]) && !has(["-R", "--recursive"]) => Share::Manifests,
            "cp" | "helm" | "k" | "kubectl" | "kustomize" => Share::All,
            program if program == "cd" || word == "." => Share::Nothing,
            _ => Share::Manifests,
        }
    }
}

impl<'a> Supplies<'a> {
    pub fn new(source: &'a Source<'a>, lesson: &'a Lesson, inherited: &'a Legacy) -> Supplies<'a> {
        Supplies {
            source,
            lesson,
            inherited,
            handed_out: LabFiles::new(),
            origins: BTreeMap::new(),
            last_uses: BTreeMap::new(),
            claimed: BTreeSet::new(),
        }
    }

    /// Hands out what the command with this index needs.
    pub fn provide(&mut self, typist: &Typist, index: usize, command: &str) -> Supplied {
        let mut replacements = Vec::new();
        let mut rewrites = Vec::new();
        for word in WORD.find_iter(head(command)) {
            let before = command[..word.start()].trim_end();
            let is_output = before.ends_with('>') || before.ends_with("tee") || command.starts_with("mkdir ");
            let is_program = before.is_empty() && !word.as_str().contains('/');
            if is_output || is_program || word.as_str().starts_with(['-', '$']) {
                continue;
            }
            // A pattern needs its folder.
            let word = word.as_str().find('*').map_or(word.range(), |star| {
                word.start()..word.start() + folder_of(&word.as_str()[..star]).len()
            });
            let written = if word.is_empty() { "." } else { &command[word.clone()] };
            let path = resolved(typist, written);
            if let Some(listing) = self.listing_to_write(typist, index, command, &path) {
                self.claimed.insert(listing);
                rewrites.push((listing, written.to_owned()));
            } else if let Some(moved) = self.provide_from_workshop(typist, command, written) {
                replacements.push((word, moved));
            } else if !written.contains(':') {
                self.provide_from_lessons(typist, index, command, &path);
            }
            self.last_uses.insert(path, index);
        }
        Supplied { command: replaced(command, replacements), rewrites }
    }

    /// Hands out a file that the workshop lacks, if the lesson shows it, or if an earlier lesson has written it.
    fn provide_from_lessons(&mut self, typist: &Typist, index: usize, command: &str, path: &str) {
        if !is_in_home(path)
            || !name_of(path).contains('.')
            || typist.live().files().is_directory(path).is_some()
        {
            return;
        }
        if let Some(listing) = self.listing_for(index, command, path) {
            self.claimed.insert(listing);
            self.hand_out(
                typist,
                path,
                format!("{}\n", self.lesson.snippets[listing].text.trim_end()).into_bytes(),
            );
        } else if let Some(content) = self.inherited.files.get(name_of(path)) {
            self.hand_out(typist, path, content.clone().into_bytes());
        }
    }

    /// Returns the path that takes the place of a word, if the file cannot be where the word says.
    pub fn provide_from_workshop(&mut self, typist: &Typist, command: &str, word: &str) -> Option<String> {
        let path = resolved(typist, word);
        let is_there = typist.live().files().is_directory(&path);
        if is_there == Some(false) || (is_there.is_some() && !is_in_home(&path)) {
            return None;
        }
        let is_local = is_in_home(&path) && !word.contains("://");
        let found = self.find(typist, command, word)?;
        let target = if is_local { path } else { format!("{HOME}/{found}") };
        if self.source.has(&found) {
            self.hand_out(typist, &target, self.source.read(&found)?);
        } else {
            self.hand_out_folder(typist, &target, &found, Share::of(command, word));
        }
        (!is_local).then(|| format!("~/{found}"))
    }

    /// Finds the file or the folder of the workshop that a word names.
    fn find(&self, typist: &Typist, command: &str, word: &str) -> Option<String> {
        let word = word.trim_end_matches('/');
        if let Some((_, address)) = word.split_once("://") {
            return self.at_address(address);
        }
        let page = &self.lesson.path;
        let parts: Vec<&str> = word.split('/').filter(|part| !["", ".", "..", "~"].contains(part)).collect();
        if word.contains([':', '$']) || (parts.is_empty() && word != ".") {
            return None;
        }
        let origin = self.origin_of(typist.directory());
        let beside =
            origin.as_deref().and_then(|origin| within(origin, word)).filter(|path| self.exists(path));
        if beside.is_some() || word == "." {
            return beside.or_else(|| (typist.directory() == HOME).then(|| folder_of(page).to_owned()));
        }
        let has_form_of_path = word.contains(['.', '/']) || command.starts_with("cd ");
        let in_clone = || {
            let clone = parts.iter().position(|part| self.source.is_own_repository(part))?;
            Some(parts[clone + 1..].join("/")).filter(|path| self.exists(path))
        };
        // A path such as /etc/hosts is one of a container or a node.
        if word.starts_with('/') {
            return in_clone();
        }
        let relative = parts.join("/");
        // A bare word is more often the name of an object than that of a folder.
        let can_be_folder = has_form_of_path
            || command.starts_with("helm ")
            || ["-f", "-k"].iter().any(|flag| command.contains(&format!("{flag} {word}")));
        let nearby = self
            .source
            .find_from(folder_of(page), &relative)
            .filter(|found| can_be_folder || self.source.has(found));
        nearby.or_else(|| {
            has_form_of_path.then(|| in_clone().or_else(|| self.source.find_by_ending(page, &relative)))?
        })
    }

    /// An address is the workshop's own if it names the repository, and ends with the path of a file.
    fn at_address(&self, address: &str) -> Option<String> {
        let is_own = address.split(['/', '.']).any(|part| self.source.is_own_repository(part));
        let mut endings = address.match_indices('/').map(|(slash, _)| &address[slash + 1..]);
        endings.find(|path| is_own && self.source.has(path)).map(str::to_owned)
    }

    fn exists(&self, path: &str) -> bool {
        self.source.has(path) || self.source.has_folder(path)
    }

    fn origin_of(&self, folder: &str) -> Option<String> {
        let mut known = self.origins.iter().rev();
        known.find_map(|(start, origin)| {
            within(
                origin,
                folder.strip_prefix(start).filter(|rest| rest.is_empty() || rest.starts_with('/'))?,
            )
        })
    }

    fn hand_out_folder(&mut self, typist: &Typist, target: &str, folder: &str, share: Share) {
        if target != HOME {
            self.origins.insert(target.to_owned(), folder.to_owned());
        }
        let source = self.source;
        let files = source.below(folder).filter(|path| !is_page(path) && !is_picture(path));
        let is_needed = |path: &&str| match share {
            Share::Nothing => false,
            Share::Manifests => {
                folder_of(path) == folder && ["json", "yaml", "yml"].contains(&ending_of(path).as_str())
            }
            Share::All => true,
        };
        let mut files: Vec<&str> = files.filter(is_needed).collect();
        files.sort_by_key(|path| path.matches('/').count());
        for path in files.into_iter().take(FOLDER_FILES_MAX) {
            if let Some(content) = source.read(path).filter(|content| content.len() <= NEIGHBOUR_BYTES_MAX) {
                self.hand_out(typist, &join(target, path[folder.len()..].trim_start_matches('/')), content);
            }
        }
    }

    /// Does nothing if a lab cannot hand out the file. Then the command fails, which the report tells.
    fn hand_out(&mut self, typist: &Typist, path: &str, content: Vec<u8>) {
        let Some(inside) = path.strip_prefix(HOME).and_then(|rest| rest.strip_prefix('/')) else { return };
        let live = typist.live();
        let bytes = self.handed_out.values().map(Vec::len).sum::<usize>() + content.len();
        let fits = self.handed_out.len() < STUDENT_FILES_MAX
            && bytes <= STUDENT_BYTES_MAX
            && content.len() <= FILE_BYTES_MAX;
        let is_free = live.files().is_directory(path).is_none() && !self.handed_out.contains_key(inside);
        if fits && is_free && !inside.split('/').any(|part| part.starts_with('.')) {
            home::write_starter(live.files(), path, &content, live.clock().now());
            if live.files().is_directory(path).is_some() {
                self.handed_out.insert(inside.to_owned(), content);
            }
        }
    }

    /// Finds the listing with the first content of a file: the nearest one of that name, or else the manifest that the
    /// command follows.
    pub fn listing_for(&self, index: usize, command: &str, path: &str) -> Option<usize> {
        let is_of_yaml = ["yaml", "yml"].contains(&ending_of(path).as_str());
        let needs_manifest = command.starts_with("kubectl ") && command.contains(" -f");
        let fits = |text: &str| !is_of_yaml || if needs_manifest { is_manifest(text) } else { is_yaml(text) };
        let named = self.listings(0..index + 2).find(|(_, names, text)| {
            names.iter().any(|name| name == name_of(path)) && name_of(path).contains('.') && fits(text)
        });
        let start = self.claimed.last().map_or(0, |last| last + 1).min(index);
        let unnamed = || {
            let is_unnamed = |names: &[String]| {
                !names.iter().any(|name| ["yaml", "yml"].contains(&ending_of(name).as_str()))
            };
            self.listings(start..index)
                .find(|(_, names, text)| is_of_yaml && is_unnamed(names) && is_written_manifest(text))
        };
        named.or_else(unnamed).map(|(listing, ..)| listing)
    }

    /// Finds a listing that cannot be handed out: a later version of a file, or one for a place outside the home folder.
    fn listing_to_write(&self, typist: &Typist, index: usize, command: &str, path: &str) -> Option<usize> {
        let files = typist.live().files();
        let Ok(present) = files.read(path) else {
            let is_writable = !is_in_home(path) && files.is_directory(parent(path)) == Some(true);
            return self.listing_for(index, command, path).filter(|listing| is_writable && *listing < index);
        };
        let present = parse_manifest(&String::from_utf8_lossy(&present)).ok()?;
        let is_next_version = |names: &[String], text: &str| {
            let Ok(new) = parse_manifest(text) else { return false };
            let is_named = names.iter().any(|name| name == name_of(path));
            let has_same_objects = present.iter().all(|old| new.iter().any(|new| is_same(old, new)));
            is_written_manifest(text)
                && new != present
                && new.len() >= present.len()
                && (is_named || has_same_objects)
        };
        let mut later = self.listings(*self.last_uses.get(path)?..index);
        later
            .find(|(listing, names, text)| !self.claimed.contains(listing) && is_next_version(names, text))
            .map(|(listing, ..)| listing)
    }

    /// The listings among these snippets with their names and their texts, from the last one.
    fn listings(
        &self,
        indexes: std::ops::Range<usize>,
    ) -> impl Iterator<Item = (usize, &'a [String], &'a str)> {
        let snippets = &self.lesson.snippets;
        indexes.rev().filter_map(move |index| match &snippets.get(index)?.role {
            Role::Listing { names } => Some((index, &names[..], snippets[index].text.as_str())),
            _ => None,
        })
    }

    /// Finds the manifest of an object that a command names, if the command's section has only shown it so far.
    pub fn shown_manifest(&self, index: usize, command: &str, state: &State) -> Option<usize> {
        let words: Vec<&str> = head(command).split([' ', '/', '=']).collect();
        if words[0] != "kubectl"
            || ["-f", "-k", "create", "delete", "run"].iter().any(|word| words.contains(word))
        {
            return None;
        }
        let is_named = |name: &str| {
            words.iter().any(|word| {
                word.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with("-<"))
            })
        };
        let is_missing = |object: &Value| {
            is_named(object.name()) && state.objects().all(|stored| stored.name() != object.name())
        };
        let section = self.lesson.snippets[index].section;
        let mut shown = self
            .listings(0..index)
            .take_while(|(listing, ..)| self.lesson.snippets[*listing].section == section);
        let found = shown.find(|(_, _, text)| {
            is_written_manifest(text)
                && parse_manifest(text).is_ok_and(|objects| objects.iter().any(is_missing))
        });
        found.map(|(listing, ..)| listing).filter(|listing| !self.claimed.contains(listing))
    }

    /// The files of the workshop that an error may be about, if they are too many to choose one.
    pub fn namesakes(&self, error: &str) -> Vec<&'a str> {
        let Some(name) = error.split('"').nth(1).filter(|_| error.ends_with("does not exist")) else {
            return Vec::new();
        };
        self.source.paths.iter().map(String::as_str).filter(|path| name_of(path) == name_of(name)).collect()
    }

    pub fn claim(&mut self, listing: usize) {
        self.claimed.insert(listing);
    }
}

/// Whether a text is a manifest, and not the output of `kubectl get`.
pub(super) fn is_written_manifest(text: &str) -> bool {
    let is_stored = |object: &Value| !object["metadata"]["uid"].text().is_empty();
    is_manifest(text) && !parse_manifest(text).is_ok_and(|objects| objects.iter().any(is_stored))
}

/// The path on the workstation that a word names.
pub(super) fn resolved(typist: &Typist, word: &str) -> String {
    match word.strip_prefix('~').or(word.strip_prefix("$HOME")) {
        Some(inside) => absolute(HOME, inside.trim_start_matches('/')),
        None => absolute(typist.directory(), word),
    }
}

fn is_in_home(path: &str) -> bool {
    labkit_cluster::shell::is_within(path, HOME)
}
