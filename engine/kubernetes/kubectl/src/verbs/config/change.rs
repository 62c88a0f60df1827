//! The subcommands of `kubectl config` that write the kubeconfig.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::json::Json;
use labkit_flags::parse_bool;
use labkit_shell::{absolute, parent};
use serde_json::Value;

use super::show::FILE_FIELDS;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::kubeconfig::{Kubeconfig, Section};

fn operands<const N: usize>(kubectl: &Kubectl) -> Result<[&str; N]> {
    let operands: Vec<&str> = kubectl.operands.iter().map(String::as_str).collect();
    operands.try_into().map_err(|operands: Vec<&str>| error!("Unexpected args: [{}]", operands.join(" ")))
}

async fn save(kubectl: &Kubectl, kubeconfig: Kubeconfig<'_>, message: String) -> Result {
    kubeconfig.save()?;
    kubectl.println(message).await;
    Ok(())
}

pub(super) async fn use_context(kubectl: &Kubectl) -> Result {
    let ([name], mut kubeconfig) = (operands(kubectl)?, Kubeconfig::load(kubectl)?);
    if kubeconfig.get(Section::Context, name).is_none() {
        return Err(error!("no context exists with the name: {name:?}"));
    }
    kubeconfig.set_current_context(name);
    save(kubectl, kubeconfig, format!("Switched to context {name:?}.")).await
}

pub(super) async fn delete(kubectl: &Kubectl) -> Result {
    let ([name], mut kubeconfig) = (operands(kubectl)?, Kubeconfig::load(kubectl)?);
    let (noun, path) = (super::noun(&kubectl.path), kubeconfig.default_path().to_owned());
    let section = Section::named(&format!("{noun}s")).expect("the command is named after a section");
    if kubeconfig.file_of(section, name).entries.remove(&(section, name.to_owned())).is_none() {
        return Err(error!("cannot delete {noun} {name}, not in {path}"));
    }
    if section == Section::Context && name == kubeconfig.current_context() {
        let advice = "use \"kubectl config use-context\" to select a different one";
        kubectl.eprintln(format!("warning: this removed your active context, {advice}")).await;
    }
    save(kubectl, kubeconfig, format!("deleted {noun} {name} from {path}")).await
}

pub(super) async fn rename_context(kubectl: &Kubectl) -> Result {
    let ([old, new], mut kubeconfig) = (operands(kubectl)?, Kubeconfig::load(kubectl)?);
    let (path, is_taken) =
        (kubeconfig.default_path().to_owned(), kubeconfig.get(Section::Context, new).is_some());
    let entries = &mut kubeconfig.file_of(Section::Context, old).entries;
    let Some(context) = entries.remove(&(Section::Context, old.to_owned())) else {
        return Err(error!("cannot rename the context {old:?}, it's not in {path}"));
    };
    if is_taken {
        return Err(error!(
            "cannot rename the context {old:?}, the context {new:?} already exists in {path}"
        ));
    }
    entries.insert((Section::Context, new.to_owned()), context);
    if kubeconfig.current_context() == old {
        kubeconfig.set_current_context(new);
    }
    save(kubectl, kubeconfig, format!("Context {old:?} renamed to {new:?}.")).await
}

pub(super) async fn set_context(kubectl: &Kubectl) -> Result {
    let mut kubeconfig = Kubeconfig::load(kubectl)?;
    let name = match (kubectl.flags.bool("current"), kubectl.operands.len()) {
        (true, 0) if kubeconfig.current_context().is_empty() => {
            return Err(error!("no current context is set"));
        }
        (true, 0) => kubeconfig.current_context().to_owned(),
        (true, 1) => return Err(error!("you cannot specify both a context name and --current")),
        (false, 0) => return Err(error!("you must specify a non-empty context name or --current")),
        _ => operands::<1>(kubectl)?[0].to_owned(),
    };
    let result = if kubeconfig.get(Section::Context, &name).is_some() { "modified" } else { "created" };
    copy_flags(kubectl, &mut kubeconfig, Section::Context, &name)?;
    save(kubectl, kubeconfig, format!("Context {name:?} {result}.")).await
}

pub(super) async fn set_cluster(kubectl: &Kubectl) -> Result {
    let ([name], mut kubeconfig, flags) = (operands(kubectl)?, Kubeconfig::load(kubectl)?, &kubectl.flags);
    let (is_insecure, has_authority) =
        (flags.bool("insecure-skip-tls-verify"), flags.is_set("certificate-authority"));
    if is_insecure && has_authority {
        return Err(error!("you cannot specify a certificate authority and insecure mode at the same time"));
    }
    if flags.bool("embed-certs") && !has_authority {
        return Err(error!("you must specify a --certificate-authority to embed"));
    }
    let outdated = [
        ("tls-server-name", flags.is_set("server")),
        ("insecure-skip-tls-verify", has_authority),
        ("certificate-authority", is_insecure),
        ("certificate-authority-data", is_insecure),
    ];
    for (field, _) in outdated.into_iter().filter(|(_, is_outdated)| *is_outdated) {
        kubeconfig.entry(Section::Cluster, name).remove(field);
    }
    copy_flags(kubectl, &mut kubeconfig, Section::Cluster, name)?;
    save(kubectl, kubeconfig, format!("Cluster {name:?} set.")).await
}

pub(super) async fn set_credentials(kubectl: &Kubectl) -> Result {
    let ([name], mut kubeconfig, flags) = (operands(kubectl)?, Kubeconfig::load(kubectl)?, &kubectl.flags);
    if flags.bool("embed-certs") && !flags.is_set("client-certificate") && !flags.is_set("client-key") {
        return Err(error!("you must specify a --client-certificate or --client-key to embed"));
    }
    let has = |flag| !flags.string(flag).is_empty();
    let outdated: &[&str] = match (has("token"), has("username") || has("password")) {
        (true, true) => {
            let methods = "--token, --username/--password";
            return Err(error!(
                "you cannot specify more than one authentication method at the same time: {methods}"
            ));
        }
        (true, false) => &["username", "password"],
        (false, true) => &["token"],
        (false, false) => &[],
    };
    outdated.iter().for_each(|field| _ = kubeconfig.entry(Section::User, name).remove(field));
    copy_flags(kubectl, &mut kubeconfig, Section::User, name)?;
    save(kubectl, kubeconfig, format!("User {name:?} set.")).await
}

/// Sets the fields of an entry from the flags with the same names.
fn copy_flags(kubectl: &Kubectl, kubeconfig: &mut Kubeconfig<'_>, section: Section, name: &str) -> Result {
    let (flags, here) = (&kubectl.flags, kubectl.host.working_directory());
    let directory = format!("{}/", parent(&absolute(&here, &kubeconfig.file_of(section, name).path)));
    let entry = kubeconfig.entry(section, name);
    for field in section.fields().filter(|field| flags.is_set(field)) {
        let (value, data_field) = (flags.string(field), format!("{field}-data"));
        if !FILE_FIELDS.contains(&field) || value.is_empty() {
            entry[field] = typed_value(field, value)?;
        } else if flags.bool("embed-certs") {
            let content = kubectl.host.read(value).map_err(|cause| {
                error!("could not stat {field} file {value}: {}", Error::file("stat", value, &cause))
            })?;
            entry[data_field] = BASE64_STANDARD.encode(content).into();
            entry.remove(field);
        } else {
            let path = absolute(&here, value);
            entry[field] = path.strip_prefix(&directory).unwrap_or(&path).into();
            entry.remove(&data_field);
        }
    }
    Ok(())
}

fn typed_value(field: &str, text: &str) -> Result<Value> {
    if !["insecure-skip-tls-verify", "disable-compression"].contains(&field) {
        return Ok(text.into());
    }
    parse_bool(text)
        .map(Value::from)
        .ok_or_else(|| error!("strconv.ParseBool: parsing {text:?}: invalid syntax"))
}

/// Splits `SECTION.NAME[.FIELD]`. The name can contain dots.
fn locate(property: &str) -> Result<(Section, &str, Option<&str>)> {
    let (list, rest) = property.split_once('.').unwrap_or((property, ""));
    let Some(section) = Section::named(list).filter(|_| !rest.is_empty()) else {
        return Err(Error::unsupported(format!("the property {property:?}")));
    };
    Ok(match rest.rsplit_once('.') {
        Some((name, field)) if section.fields().any(|known| known == field) => (section, name, Some(field)),
        _ => (section, rest, None),
    })
}

pub(super) async fn set(kubectl: &Kubectl) -> Result {
    let ([property, value], mut kubeconfig) = (operands(kubectl)?, Kubeconfig::load(kubectl)?);
    if value.is_empty() {
        return Err(error!("you cannot use set to unset a property"));
    }
    if property == "current-context" {
        kubeconfig.set_current_context(value);
    } else {
        let (section, name, field) = locate(property)?;
        let field = field.ok_or_else(|| error!("can't set a map to a value: {property}"))?;
        kubeconfig.entry(section, name)[field] = match field.ends_with("-data") {
            true if kubectl.flags.bool("set-raw-bytes") => BASE64_STANDARD.encode(value).into(),
            true if BASE64_STANDARD.decode(value).is_err() => {
                return Err(error!("error decoding input value: illegal base64 data"));
            }
            _ => typed_value(field, value)?,
        };
    }
    save(kubectl, kubeconfig, format!("Property {property:?} set.")).await
}

pub(super) async fn unset(kubectl: &Kubectl) -> Result {
    let ([property], mut kubeconfig) = (operands(kubectl)?, Kubeconfig::load(kubectl)?);
    if property == "current-context" {
        kubeconfig.set_current_context("");
    } else {
        let (section, name, field) = locate(property)?;
        let (entries, key) = (&mut kubeconfig.file_of(section, name).entries, (section, name.to_owned()));
        match (entries.get_mut(&key), field) {
            (Some(entry), Some(field)) => _ = entry.remove(field),
            (None, Some(_)) => return Err(error!("current map key `{name}` is invalid")),
            (_, None) => _ = entries.remove(&key),
        }
    }
    save(kubectl, kubeconfig, format!("Property {property:?} unset.")).await
}
