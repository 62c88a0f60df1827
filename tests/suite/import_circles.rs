//! Files of a crate that import each other in a circle can only be understood together, so circles stay small.

use std::collections::BTreeMap;
use std::path::Path;

use petgraph::algo::tarjan_scc;
use petgraph::graphmap::DiGraphMap;
use syn::visit::{self, Visit};
use syn::{Item, ItemMod, ItemUse, UseTree, Visibility};

use crate::support::entries;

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
    found: Vec<&'a Module>,
}

impl Imports<'_> {
    fn add(&mut self, path: &[String]) {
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

    fn add_tree(&mut self, tree: &UseTree, path: &mut Vec<String>) {
        match tree {
            UseTree::Path(inner) => {
                path.push(inner.ident.to_string());
                self.add_tree(&inner.tree, path);
                path.pop();
            }
            UseTree::Group(group) => group.items.iter().for_each(|inner| self.add_tree(inner, path)),
            UseTree::Name(syn::UseName { ident }) | UseTree::Rename(syn::UseRename { ident, .. }) => {
                path.push(ident.to_string());
                self.add(path);
                path.pop();
            }
            UseTree::Glob(_) => self.add(path),
        }
    }
}

impl Visit<'_> for Imports<'_> {
    fn visit_item_use(&mut self, item: &ItemUse) {
        self.add_tree(&item.tree, &mut Vec::new());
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

/// The circles of a crate that have too many files.
fn large_circles(source: &Path) -> Vec<Vec<String>> {
    let mut all = BTreeMap::new();
    modules(source, &Vec::new(), &mut all);
    let mut graph: DiGraphMap<&Module, ()> = DiGraphMap::new();
    for (module, file) in &all {
        let mut imports = Imports { module, all: &all, found: Vec::new() };
        file.items.iter().for_each(|item: &Item| imports.visit_item(item));
        for other in imports.found.into_iter().filter(|other| *other != module) {
            graph.add_edge(module, other, ());
        }
    }
    let named = |circle: Vec<&Module>| circle.iter().map(|module| module.join("::")).collect();
    tarjan_scc(&graph).into_iter().filter(|circle| circle.len() > FILES_MAX).map(named).collect()
}

#[test]
fn circles_of_imports_stay_small() {
    let crates = entries("engine").into_iter().map(|path| (large_circles(&path.join("src")), path));
    let large = Vec::from_iter(crates.filter(|(circles, _)| !circles.is_empty()));
    assert!(large.is_empty(), "{large:?}");
}
