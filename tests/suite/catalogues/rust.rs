//! The messages of the Rust source outside tests: the calls of `text!`, and the doc comments that clap prints as help.

use std::collections::BTreeMap;

use labkit_text::Message;
use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};
use syn::{Attribute, Expr, ExprLit, Fields, Lit, LitStr, Meta};

use super::{Messages, files};

pub(super) fn extract(messages: &mut Messages) {
    let mut visitor = Visitor { messages, help: BTreeMap::new(), hidden: BTreeMap::new() };
    for path in files("engine", "rs") {
        let source = std::fs::read_to_string(&path).unwrap();
        let is_test = path
            .iter()
            .rev()
            .take_while(|part| *part != "engine")
            .any(|part| part == "tests" || part == "tests.rs");
        if !is_test && (source.contains("text!(") || source.contains("clap::")) {
            visitor.visit_file(&syn::parse_file(&source).unwrap());
        }
    }
    let shown = visitor.help.into_iter().filter(|(name, _)| visitor.hidden.get(name) != Some(&true));
    for comment in shown.flat_map(|(_, comments)| comments) {
        // As in `labkit_commands::help`, the first paragraph is one message, and the rest is another.
        comment.splitn(2, "\n\n").for_each(|id| visitor.messages.add(Message::new(id)));
    }
}

struct Visitor<'a> {
    messages: &'a mut Messages,
    /// The doc comments of each of clap's types.
    help: BTreeMap<String, Vec<String>>,
    /// Whether only hidden commands use a type of arguments.
    hidden: BTreeMap<String, bool>,
}

impl Visit<'_> for Visitor<'_> {
    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if !has(&module.attrs, "cfg", "test") {
            visit::visit_item_mod(self, module);
        }
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.visit_tokens(call.tokens.clone(), call.path.segments.last().unwrap().ident == "text");
    }

    fn visit_item_struct(&mut self, item: &syn::ItemStruct) {
        let is_program = has(&item.attrs, "derive", "Parser");
        if is_program || has(&item.attrs, "derive", "Args") {
            let comments = self.help.entry(item.ident.to_string()).or_default();
            comments.extend(
                is_program.then(|| doc_comment(&item.attrs)).into_iter().chain(of_fields(&item.fields)),
            );
        }
    }

    fn visit_item_enum(&mut self, item: &syn::ItemEnum) {
        for variant in item.variants.iter().filter(|_| has(&item.attrs, "derive", "Subcommand")) {
            let is_hidden = has(&variant.attrs, "command", "hide");
            if !is_hidden {
                let comments = self.help.entry(item.ident.to_string()).or_default();
                comments.extend([doc_comment(&variant.attrs)].into_iter().chain(of_fields(&variant.fields)));
            }
            if let Some(syn::Type::Path(arguments)) = variant.fields.iter().next().map(|field| &field.ty)
                && let Some(name) = arguments.path.get_ident()
            {
                *self.hidden.entry(name.to_string()).or_insert(true) &= is_hidden;
            }
        }
    }
}

impl Visitor<'_> {
    /// Reads the arguments of a macro, which can contain further calls.
    fn visit_tokens(&mut self, tokens: TokenStream, is_message: bool) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let words: Vec<String> = tokens.iter().map(ToString::to_string).collect();
        let string = |index: usize| Some(syn::parse_str::<LitStr>(words.get(index)?).ok()?.value());
        if let Some(id) = string(0).filter(|_| is_message) {
            let plural = string(2).unwrap_or_default();
            let context =
                words.windows(2).position(|pair| pair == ["context", "="]).and_then(|at| string(at + 2));
            self.messages.add(Message { id: &id, context: &context.unwrap_or_default(), plural: &plural });
        }
        for (index, token) in tokens.iter().enumerate() {
            if let TokenTree::Group(group) = token {
                self.visit_tokens(group.stream(), index >= 2 && words[index - 2..index] == ["text", "!"]);
            }
        }
    }
}

/// Whether there is an attribute such as `#[name(word, ...)]`.
fn has(attributes: &[Attribute], name: &str, word: &str) -> bool {
    let lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    let mut tokens = lists.filter(|list| list.path.is_ident(name)).flat_map(|list| list.tokens.clone());
    tokens.any(|token| token.to_string() == word)
}

fn of_fields(fields: &Fields) -> impl Iterator<Item = String> {
    let is_shown =
        |field: &&syn::Field| !has(&field.attrs, "arg", "hide") && !has(&field.attrs, "command", "flatten");
    fields.iter().filter(is_shown).map(|field| doc_comment(&field.attrs))
}

/// A doc comment with one line for each paragraph, as clap prints it.
fn doc_comment(attributes: &[Attribute]) -> String {
    let lines = attributes.iter().filter_map(|attribute| match &attribute.meta {
        Meta::NameValue(syn::MetaNameValue {
            value: Expr::Lit(ExprLit { lit: Lit::Str(line), .. }), ..
        }) => Some(line.value().trim().to_owned()),
        _ => None,
    });
    let lines: Vec<String> = lines.collect();
    lines.split(String::is_empty).map(|paragraph| paragraph.join(" ")).collect::<Vec<_>>().join("\n\n")
}
