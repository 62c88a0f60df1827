//! `kubectl cp`: copies files to and from a container, as an archive for the container's `tar`.

use std::io::{self, Read};

use labkit_shell::{Stdin, absolute};
use tar::{Archive, Builder, EntryType, Header};

use super::exec::running_container;
use crate::command::{Command, Flag, Operands, run};
use crate::containers::{self, CONTAINER, Output, Session};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::server::resource;

pub(super) static COMMAND: Command = Command {
    name: "cp",
    summary: "Copy files and directories to and from a container",
    usage: "[[NAMESPACE/]POD:]SOURCE [[NAMESPACE/]POD:]DESTINATION",
    examples: "kubectl cp index.html web:/usr/share/nginx/html\nkubectl cp shop/web:/etc/hosts hosts",
    flags: &[&[CONTAINER, Flag::bool("no-preserve", "Do not keep the owners and permissions of the files.")]],
    refused: &["retries"],
    operands: Operands::Files,
    run: run!(cp),
    ..Command::DEFAULT
};

/// An operand. `pod` is empty for a local file.
struct Location<'a> {
    namespace: &'a str,
    pod: &'a str,
    path: &'a str,
}

impl Location<'_> {
    fn parse(operand: &str) -> Result<Location<'_>> {
        let (pod, path) = operand.split_once(':').unwrap_or(("", operand));
        let (namespace, pod) = pod.split_once('/').unwrap_or(("", pod));
        if operand.starts_with(':') || pod.contains('/') {
            return Err(error!("filespec must match the canonical format: [[namespace/]pod:]file/path"));
        }
        let path = path.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(path);
        Ok(Location { namespace, pod, path })
    }

    /// Runs a command in the Pod.
    async fn exec(
        &self,
        kubectl: &Kubectl,
        command: &[&str],
        stdin: Option<Stdin>,
        output: Output<'_>,
    ) -> Result {
        let namespace = if self.namespace.is_empty() { kubectl.namespace()? } else { self.namespace };
        let pod = kubectl.get(resource::pods().path(namespace, Some(self.pod))).json().await?;
        let container = running_container(kubectl, &pod)?;
        let notice = containers::default_notice(&pod, kubectl.flags.string("container"));
        match output {
            Output::Printed => kubectl.eprint(notice).await,
            Output::Collected(_) => kubectl.print(notice).await,
            Output::Discarded => {}
        }
        let command: Vec<String> = command.iter().map(|word| (*word).to_owned()).collect();
        Session { stdin, ..Session::new(&pod, container, &command) }.run(kubectl, output).await
    }
}

async fn cp(kubectl: &Kubectl) -> Result {
    let [source, destination] = kubectl.operands.as_slice() else {
        return Err(error!("source and destination are required"));
    };
    let (source, destination) = (Location::parse(source)?, Location::parse(destination)?);
    match (source.pod.is_empty(), destination.pod.is_empty()) {
        (false, false) => Err(error!("one of src or dest must be a local file specification")),
        _ if source.path.is_empty() || destination.path.is_empty() => {
            Err(error!("filepath can not be empty"))
        }
        (true, true) => Err(error!("one of src or dest must be a remote file specification")),
        (true, false) => upload(kubectl, source.path, &destination).await,
        (false, true) => {
            let mut archive = Vec::new();
            source
                .exec(kubectl, &["tar", "cf", "-", source.path], None, Output::Collected(&mut archive))
                .await?;
            let mut warnings = String::new();
            let result = extract(kubectl, &archive, &source, destination.path, &mut warnings);
            kubectl.eprint(warnings).await;
            result
        }
    }
}

async fn upload(kubectl: &Kubectl, source: &str, destination: &Location<'_>) -> Result {
    kubectl.host.metadata(source).map_err(|_| error!("{source} doesn't exist in local filesystem"))?;
    let tested = destination.exec(kubectl, &["test", "-d", destination.path], None, Output::Discarded).await;
    let path = match (tested, split(source).1) {
        (Ok(()), name) if name != "." => format!("{}/{name}", destination.path.trim_end_matches('/')),
        _ => destination.path.to_owned(),
    };
    let (directory, name) = split(&path);
    let mut archive = Builder::new(Vec::new());
    add(kubectl, &mut archive, source, name)?;
    let stdin = Stdin::from_bytes(&archive.into_inner().map_err(|cause| cause.to_string())?);
    let mut command = vec!["tar"];
    if kubectl.flags.bool("no-preserve") {
        command.extend(["--no-same-permissions", "--no-same-owner"]);
    }
    command.extend(["-xmf", "-", "-C", directory]);
    destination.exec(kubectl, &command, Some(stdin), Output::Printed).await
}

/// Splits a path into its directory and its last name.
fn split(path: &str) -> (&str, &str) {
    match path.rsplit_once('/').unwrap_or((".", path)) {
        ("", "") => ("/", "."),
        ("", name) => ("/", name),
        parts => parts,
    }
}

/// Adds a file or a directory to an archive, where it has the name `name`.
fn add(kubectl: &Kubectl, archive: &mut Builder<Vec<u8>>, path: &str, name: &str) -> Result {
    let failed = |cause: io::Error| Error::file("open", path, &cause);
    let info = kubectl.host.metadata(path).map_err(failed)?;
    let children = if info.is_directory { kubectl.host.list(path).map_err(failed)? } else { Vec::new() };
    if !children.is_empty() {
        let add = |child| add(kubectl, archive, &format!("{path}/{child}"), &format!("{name}/{child}"));
        return children.iter().try_for_each(add);
    }
    let content = if info.is_directory { Vec::new() } else { kubectl.read_file(path)? };
    let mut header = Header::new_gnu();
    header.set_entry_type(if info.is_directory { EntryType::Directory } else { EntryType::Regular });
    header.set_mode(info.mode);
    header.set_uid(0);
    header.set_gid(0);
    header.set_size(content.len() as u64);
    archive.append_data(&mut header, name, content.as_slice()).map_err(failed)
}

/// Writes the files of an archive. The container decides what is in it, so links and paths with `..` are skipped.
fn extract(
    kubectl: &Kubectl,
    archive: &[u8],
    source: &Location<'_>,
    root: &str,
    warnings: &mut String,
) -> Result {
    let corrupted = |_: io::Error| error!("tar contents corrupted");
    let prefix = absolute("/", source.path);
    for entry in Archive::new(archive).entries().map_err(corrupted)? {
        let mut entry = entry.map_err(corrupted)?;
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let path = destination_of(&name, &prefix, root);
        let (kind, link) =
            (entry.header().entry_type(), entry.link_name_bytes().map(|link| link.into_owned()));
        match (path, link) {
            (None, _) => {
                *warnings += &format!("warning: file {name:?} is outside target destination, skipping\n")
            }
            (Some(path), Some(link)) => {
                let Location { namespace, pod, path: original } = source;
                let advice = format!(
                    " (consider using \"kubectl exec -n {namespace:?} {pod:?} -- tar cf - {original:?} | tar xf -\")"
                );
                let advice = if warnings.is_empty() { advice.as_str() } else { "" };
                let link = String::from_utf8_lossy(&link);
                *warnings += &format!("warning: skipping symlink: {path:?} -> {link:?}{advice}\n");
            }
            (Some(path), None) => {
                let directory = if kind.is_dir() { &path } else { split(&path).0 };
                let created = kubectl.host.create_directories(directory);
                created.map_err(|cause| Error::file("mkdir", directory, &cause))?;
                if !kind.is_dir() {
                    let mut content = Vec::new();
                    entry.read_to_end(&mut content).map_err(corrupted)?;
                    kubectl
                        .host
                        .write(&path, &content, 0o666)
                        .map_err(|cause| Error::file("open", &path, &cause))?;
                }
            }
        }
    }
    Ok(())
}

/// Returns the local path of an entry, or `None` if the entry is not below `prefix`, an absolute path.
fn destination_of(name: &str, prefix: &str, root: &str) -> Option<String> {
    let name = absolute("/", name);
    let rest = name.strip_prefix(prefix.trim_end_matches('/'))?.trim_end_matches('/');
    (rest.is_empty() || rest.starts_with('/')).then(|| format!("{root}{rest}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_stay_below_the_destination() {
        for (name, prefix, expected) in [
            ("etc/hosts", "/etc/hosts", Some("out")),
            ("data/a/b", "/data", Some("out/a/b")),
            ("./a", "/", Some("out/a")),
            ("../../a", "/", Some("out/a")),
            ("data/../../a", "/data", None),
            ("database", "/data", None),
        ] {
            assert_eq!(destination_of(name, prefix, "out").as_deref(), expected, "{name}");
        }
    }
}
