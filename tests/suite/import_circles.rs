//! Files of a crate that import each other in a circle can only be understood together, so circles stay small. In
//! the kit, no circle passes through a folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use petgraph::algo::tarjan_scc;
use petgraph::graphmap::DiGraphMap;
use syn::visit::{self, Visit};
use syn::{Item, ItemMod, ItemUse, UseTree, Visibility};

use crate::support::{crates, entries};

/// Largest number of files in one circle.
const FILES_MAX: usize = 20;

/// Path of a module below its crate: `["registry", "create"]`.
type Module = Vec<String>;

/// The modules of a crate that are files, with their syntax. Tests are left out.
fn modules(folder: &Path, module: &Module, found: &mut BTreeMap<Module, syn::File>) {
    for path in entries(folder) {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let inner: Module = match name.as_str() {
            "tests" => continue,
            "lib" | "main" | "mod" => module.clone(),
            _ => module.iter().cloned().chain([name]).collect(),
        };
        if path.is_dir() {
            modules(&path, &inner, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = std::fs::read_to_string(&path).unwrap();
            found.insert(inner, syn::parse_file(&text).unwrap());
        }
    }
}

/// Collects the modules that a file names, in `use` items and in paths.
struct Imports<'a> {
    module: &'a Module,
    all: &'a BTreeMap<Module, syn::File>,
    /// The paths of the items that the crate's root exports, by name.
    exports: &'a BTreeMap<String, Module>,
    found: Vec<&'a Module>,
}

impl Imports<'_> {
    fn add(&mut self, path: &[String]) {
        if let [root, name, ..] = path
            && root == "crate"
            && let Some(exported) = self.exports.get(name)
        {
            return self.add_file(exported);
        }
        self.add_file(path);
    }

    fn add_file(&mut self, path: &[String]) {
        let supers = path.iter().take_while(|part| *part == "super").count();
        let (base, rest) = match path.first().map(String::as_str) {
            Some("crate") => (&[][..], &path[1..]),
            Some("self") => (&self.module[..], &path[1..]),
            Some("super") => (&self.module[..self.module.len().saturating_sub(supers)], &path[supers..]),
            _ => (&self.module[..], path),
        };
        // The longest part of the path that is a file; the rest names items in it.
        let full: Module = base.iter().chain(rest).cloned().collect();
        let is_own = |length: usize| length <= base.len() && !matches!(path[0].as_str(), "crate" | "super");
        let file = (1..=full.len()).rev().find(|length| self.all.contains_key(&full[..*length]));
        if let Some(length) = file.filter(|length| !is_own(*length)) {
            let (file, _) = self.all.get_key_value(&full[..length]).unwrap();
            self.found.push(file);
        }
    }
}

/// Returns the paths that a `use` item names.
fn paths(tree: &UseTree, prefix: &[String]) -> Vec<Module> {
    let with = |ident: &syn::Ident| [prefix, &[ident.to_string()]].concat();
    match tree {
        UseTree::Path(inner) => paths(&inner.tree, &with(&inner.ident)),
        UseTree::Group(group) => group.items.iter().flat_map(|inner| paths(inner, prefix)).collect(),
        UseTree::Name(syn::UseName { ident }) | UseTree::Rename(syn::UseRename { ident, .. }) => {
            vec![with(ident)]
        }
        UseTree::Glob(_) => vec![prefix.to_vec()],
    }
}

impl Visit<'_> for Imports<'_> {
    fn visit_item_use(&mut self, item: &ItemUse) {
        paths(&item.tree, &[]).iter().for_each(|path| self.add(path));
    }

    fn visit_item_mod(&mut self, item: &ItemMod) {
        if item.ident != "tests" {
            visit::visit_item_mod(self, item);
        }
    }

    /// The module in `pub(in module)` is not imported.
    fn visit_visibility(&mut self, _: &Visibility) {}

    fn visit_path(&mut self, path: &syn::Path) {
        let parts: Vec<String> = path.segments.iter().map(|part| part.ident.to_string()).collect();
        if parts.len() > 1 {
            self.add(&parts);
        }
        visit::visit_path(self, path);
    }
}

/// Returns the paths of the items that a library's root exports, by name.
fn exports(source: &Path) -> BTreeMap<String, Module> {
    let root = syn::parse_file(&std::fs::read_to_string(source.join("lib.rs")).unwrap()).unwrap();
    let mut exports = BTreeMap::new();
    for item in &root.items {
        if let Item::Use(item) = item {
            let exported = paths(&item.tree, &["crate".to_owned()]);
            exports.extend(exported.into_iter().map(|path| (path.last().unwrap().clone(), path)));
        }
    }
    exports
}

/// Returns each file of a crate with a file that it imports, directly or through one of `exports`.
fn imports(source: &Path, exports: &BTreeMap<String, Module>) -> Vec<(Module, Module)> {
    let mut all = BTreeMap::new();
    modules(source, &Vec::new(), &mut all);
    let mut arrows = Vec::new();
    for (module, file) in &all {
        let mut imports = Imports { module, all: &all, exports, found: Vec::new() };
        file.items.iter().for_each(|item| imports.visit_item(item));
        arrows.extend(imports.found.into_iter().map(|other| (module.clone(), other.clone())));
    }
    arrows
}

/// Returns the groups of modules that reach each other by the arrows.
fn circles<'a>(arrows: impl Iterator<Item = (&'a [String], &'a [String])>) -> Vec<Vec<String>> {
    let graph: DiGraphMap<&[String], ()> = arrows.collect();
    let named = |circle: Vec<&[String]>| circle.iter().map(|module| module.join("/")).collect();
    tarjan_scc(&graph).into_iter().filter(|circle| circle.len() > 1).map(named).collect()
}

#[test]
fn circles_of_imports_stay_small() {
    for folder in crates() {
        let arrows = imports(&folder.join("src"), &BTreeMap::new());
        for circle in circles(arrows.iter().map(|(from, to)| (&from[..], &to[..]))) {
            assert!(circle.len() <= FILES_MAX, "{}: {circle:?}", folder.display());
        }
    }
}

/// Returns the two entries of one folder that contain the ends of an arrow, unless one end contains the other.
fn between_siblings<'a>(from: &'a [String], to: &'a [String]) -> Option<(&'a [String], &'a [String])> {
    let parting = from.iter().zip(to).position(|(one, other)| one != other)?;
    Some((&from[..=parting], &to[..=parting]))
}

#[test]
fn no_circle_of_imports_passes_through_a_folder_of_the_kit() {
    let mut found = BTreeSet::new();
    for source in entries("engine/kit").iter().map(|folder| folder.join("src")) {
        let arrows = imports(&source, &exports(&source));
        for circle in circles(arrows.iter().filter_map(|(from, to)| between_siblings(from, to))) {
            if circle.iter().any(|entry| source.join(entry).is_dir()) {
                found.insert((source.clone(), circle));
            }
        }
    }
    assert!(found.is_empty(), "{found:?}");
}
