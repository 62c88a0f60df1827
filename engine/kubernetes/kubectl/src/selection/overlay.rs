//! Builds the kustomization of `-k` or `kubectl kustomize` from the files of the host.

use std::io;

use labkit_kustomize::{Cause, Files};

use super::Selection;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::host::Host;
use crate::manifest::decode_text;

/// Checks that `-k` is the only source of manifests, and returns its directory.
pub(super) fn paths(selection: &Selection) -> Result<Vec<String>> {
    if !selection.files.is_empty() {
        return Err(error!("only one of -f or -k can be specified"));
    }
    if selection.recursive {
        return Err(error!("the -k flag can't be used with -f or -R"));
    }
    Ok(vec![selection.overlay.clone()])
}

/// Returns the objects as YAML, and prints the warnings.
pub(crate) async fn build(kubectl: &Kubectl, directory: &str) -> Result<String> {
    let files = HostFiles(&*kubectl.host);
    let built =
        labkit_kustomize::build(&files, &kubectl.host.working_directory(), directory).map_err(failure)?;
    for warning in &built.warnings {
        kubectl.eprintln(warning).await;
    }
    Ok(built.to_yaml())
}

fn failure(error: labkit_kustomize::Error) -> Error {
    match &error.cause {
        Cause::Unsupported(feature) if error.file.is_empty() => Error::unsupported(feature),
        Cause::Unsupported(feature) => Error::unsupported(format!("{feature} in {}", error.file)),
        _ => error!("{error}"),
    }
}

struct HostFiles<'a>(&'a dyn Host);

impl Files for HostFiles<'_> {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        self.0.read(path)
    }

    fn is_directory(&self, path: &str) -> bool {
        self.0.metadata(path).is_ok_and(|info| info.is_directory)
    }

    fn decode(&self, bytes: &[u8]) -> String {
        decode_text(bytes)
    }
}
