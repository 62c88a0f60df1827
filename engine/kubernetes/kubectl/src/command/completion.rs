//! Completes command lines from the table of commands, the kubeconfig and the server.

use std::sync::Arc;
use std::time::Duration;

use labkit_api::json::Json;

use super::parse::parse;
use super::{Command, Operands};
use crate::context::Kubectl;
use crate::error::{Error, Result, distinct};
use crate::host::Host;
use crate::kubeconfig::{Kubeconfig, Section};

/// How long a completion waits for the server.
const WAIT_MAX: Duration = Duration::from_secs(3);

/// A word that can replace the partial one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    pub word: String,
    /// Empty, except for commands and flags.
    pub description: &'static str,
}

/// Answers `kubectl __complete WORD...` in cobra's protocol, so that the real kubectl's completion scripts work too.
pub(crate) async fn respond(root: &'static Command, host: &Arc<dyn Host>, arguments: &[String]) -> Result {
    let found = candidates(root, host.clone(), &arguments[1..]).await;
    let line = |candidate: &Candidate| match candidate.description {
        description if !description.is_empty() && arguments[0] == "__complete" => {
            format!("{}\t{description}\n", candidate.word)
        }
        _ => format!("{}\n", candidate.word),
    };
    let directive = if found.is_some() { ":4\n" } else { ":0\n" };
    let text = found.iter().flatten().map(line).collect::<String>() + directive;
    host.stdout().write(text).await.map_err(|_| Error::exit(1))
}

/// Returns `None` where the shell is to complete file names.
pub(crate) async fn candidates(
    root: &'static Command,
    host: Arc<dyn Host>,
    words: &[String],
) -> Option<Vec<Candidate>> {
    let (partial, before) = words.split_last()?;
    // The flag whose value is being written, and the text before that value in the same word.
    let (invocation, flag, prefix) = match (parse(root, before), partial.split_once('=')) {
        (Ok(invocation), Some((flag, _))) if flag.starts_with('-') => {
            (invocation, Some(flag), flag.len() + 1)
        }
        (Ok(invocation), _) => (invocation, None, 0),
        (Err(_), _) => {
            let (flag, before) = before.split_last()?;
            (parse(root, before).ok()?, Some(flag.as_str()), 0)
        }
    };
    let (kubectl, partial) = (Kubectl::new(host, invocation), &partial[prefix..]);
    let command = kubectl.flags.command;
    let described = |word: String, description| Candidate { word, description };
    let mut found = Vec::new();
    if flag.is_none() && partial.starts_with('-') {
        let flags = distinct(command.all_flags().map(|flag| flag.name())).into_iter();
        let flags = flags.filter_map(|name| command.flag(name)).filter(|flag| !flag.help.is_empty());
        found.extend(flags.map(|flag| described(format!("--{}", flag.name()), flag.help)));
    } else {
        let kind = flag.map_or(Some(command.operands), |flag| {
            Some(values_of(command.flag_set().find_flag(flag)?.name))
        })?;
        if matches!(kind, Operands::Files) || kubectl.dash.is_some() {
            return None;
        }
        let subcommands =
            command.subcommands.iter().filter(|_| flag.is_none() && kubectl.operands.is_empty());
        found.extend(subcommands.map(|command| described(command.name.to_owned(), command.summary)));
        let words = kubectl.within(WAIT_MAX, operands(&kubectl, kind, partial)).await;
        found.extend(words.into_iter().flatten().flatten().map(|word| described(word, "")));
    }
    found.retain(|candidate| candidate.word.starts_with(partial));
    Some(found)
}

fn values_of(flag: &str) -> Operands {
    match flag {
        "namespace" => Operands::Names("namespaces"),
        "cluster" => Operands::Kubeconfig("clusters"),
        "context" => Operands::Kubeconfig("contexts"),
        "user" => Operands::Kubeconfig("users"),
        "dry-run" => Operands::Words(&["client", "none", "server"]),
        "output" => Operands::Words(&["json", "name", "wide", "yaml"]),
        _ => Operands::Files,
    }
}

async fn operands(kubectl: &Kubectl, kind: Operands, partial: &str) -> Result<Vec<String>> {
    let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect();
    let has_objects = matches!(kind, Operands::Objects | Operands::ObjectsOf(_));
    if let Some((type_name, _)) =
        partial.split_once('/').filter(|_| has_objects || matches!(kind, Operands::Names(_)))
    {
        let names = names(kubectl, type_name).await?;
        return Ok(names.iter().map(|name| format!("{type_name}/{name}")).collect());
    }
    if let Some(type_name) = kubectl.operands.first().filter(|first| has_objects && !first.contains('/')) {
        return names(kubectl, type_name).await;
    }
    Ok(match kind {
        Operands::None | Operands::Files => Vec::new(),
        Operands::Words(words) | Operands::ObjectsOf(words) => owned(words),
        Operands::Names(type_name) => names(kubectl, type_name).await?,
        Operands::Objects | Operands::Types => {
            let resources = kubectl.discovery().await?.preferred().into_iter();
            let readable = resources.filter(|found| found.verbs.iter().any(|verb| verb == "get"));
            let mut types: Vec<String> = readable.map(|found| found.resource.qualified()).collect();
            types.sort();
            types
        }
        Operands::Kubeconfig(list) => {
            let kubeconfig = Kubeconfig::load(kubectl)?;
            Section::named(list).map(|section| kubeconfig.names(section)).unwrap_or_default()
        }
    })
}

/// Returns the names of the objects that are not yet on the command line.
async fn names(kubectl: &Kubectl, type_name: &str) -> Result<Vec<String>> {
    let path = kubectl.resource(type_name).await?.path(kubectl.namespace()?, None);
    let objects = kubectl.get(path).list(0).await?;
    let names = objects.iter().map(|object| object.name().to_owned());
    Ok(names.filter(|name| !kubectl.operands.contains(name)).collect())
}
