//! The subcommands of `kubectl config` that only read the kubeconfig.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::json::Json;
use serde_json::Value;

use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::kubeconfig::{File, Kubeconfig, Section};
use crate::output::{Columns, Printer};

/// The fields that name a file. `FIELD-data` holds the content instead.
pub(super) const FILE_FIELDS: [&str; 3] = ["certificate-authority", "client-certificate", "client-key"];

pub(super) async fn current_context(kubectl: &Kubectl) -> Result {
    match Kubeconfig::load(kubectl)?.current_context() {
        "" => return Err(error!("current-context is not set")),
        name => kubectl.println(name).await,
    }
    Ok(())
}

pub(super) async fn names(kubectl: &Kubectl) -> Result {
    let section = Section::named(super::noun(&kubectl.path)).expect("the command is named after a list");
    let names: String =
        Kubeconfig::load(kubectl)?.names(section).iter().map(|name| format!("{name}\n")).collect();
    kubectl.print(format!("NAME\n{names}")).await;
    Ok(())
}

pub(super) async fn contexts(kubectl: &Kubectl) -> Result {
    let (kubeconfig, output) = (Kubeconfig::load(kubectl)?, kubectl.flags.string("output"));
    if !["", "name"].contains(&output) {
        return Err(error!(
            "--output {output} is not available in kubectl config get-contexts; resetting to default output format"
        ));
    }
    let mut names = if kubectl.operands.is_empty() {
        kubeconfig.names(Section::Context)
    } else {
        kubectl.operands.clone()
    };
    names.sort();
    let has_header = output.is_empty() && !kubectl.flags.bool("no-headers");
    let mut text = if has_header { "CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE\n" } else { "" }.to_owned();
    let mut errors = Vec::new();
    for name in names {
        match kubeconfig.get(Section::Context, &name) {
            None => errors.push(error!("context {name} not found")),
            Some(_) if output == "name" => text += &format!("{name}\n"),
            Some(context) => {
                let mark = if name == kubeconfig.current_context() { "*" } else { " " };
                let fields = ["cluster", "user", "namespace"].map(|field| context[field].text());
                text += &format!("{mark}\t{name}\t{}\n", fields.join("\t"));
            }
        }
    }
    kubectl.print(Columns::table().align(&text)).await;
    Error::all(errors)
}

pub(super) async fn view(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    kubectl.expect_no_operands("unexpected arguments")?;
    if !flags.bool("merge") && !flags.is_set("kubeconfig") {
        return Err(error!("if merge==false a precise file must be specified"));
    }
    let output = if flags.is_set("output") { flags.string("output") } else { "yaml" };
    let printer = Printer::with_format(kubectl, output, &[])?.typed();
    let kubeconfig = Kubeconfig::load(kubectl)?;
    let mut config = kubeconfig.merged();
    if flags.bool("minify") {
        minify(&mut config, flags.string("context"))?;
    }
    for ((section, name), entry) in &mut config.entries {
        if flags.bool("flatten") {
            for field in FILE_FIELDS {
                let Some(path) = entry.remove(field) else { continue };
                let content = kubectl.read_file(&kubeconfig.resolve(*section, name, path.text()))?;
                entry[format!("{field}-data")] = BASE64_STANDARD.encode(content).into();
            }
        } else if !flags.bool("raw") {
            redact(entry);
        }
    }
    printer.print(&config.to_value(), "").await
}

fn minify(config: &mut File, chosen: &str) -> Result {
    if !chosen.is_empty() {
        chosen.clone_into(&mut config.current_context);
    }
    if config.current_context.is_empty() {
        return Err(error!("current-context must exist in order to minify"));
    }
    let mut all = std::mem::take(&mut config.entries);
    let mut keep = |section: Section, name: &str| -> Result<Value> {
        let found = all.remove_entry(&(section, name.to_owned()));
        let (key, entry) = found.ok_or_else(|| error!("cannot locate {} {name}", section.noun()))?;
        config.entries.insert(key, entry.clone());
        Ok(entry)
    };
    let context = keep(Section::Context, &config.current_context)?;
    for section in [Section::Cluster, Section::User] {
        let name = context[section.noun()].text();
        if !name.is_empty() {
            keep(section, name)?;
        }
    }
    Ok(())
}

fn redact(entry: &mut Value) {
    for (field, value) in entry.as_object_mut().into_iter().flatten() {
        if field.ends_with("-data") {
            *value = "DATA+OMITTED".into();
        } else if field == "token" || field == "password" {
            *value = "REDACTED".into();
        }
    }
}
