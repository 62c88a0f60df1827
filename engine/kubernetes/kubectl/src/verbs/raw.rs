//! `--raw`: sends a request to a path that the user wrote, and prints the response.

use futures::StreamExt;
use http::Method;

use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::selection::is_url;

pub(super) async fn get(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    if !kubectl.operands.is_empty() {
        return Err("arguments may not be passed when --raw is specified".into());
    }
    if flags.bool("watch") || flags.bool("watch-only") || !flags.string("selector").is_empty() {
        return Err(
            "--raw may not be specified with other flags that filter the server request or alter the output"
                .into(),
        );
    }
    let mut chunks = kubectl.raw(Method::GET, path(kubectl)?).stream().await?;
    while let Some(chunk) = chunks.next().await {
        kubectl.print(chunk).await;
    }
    Ok(())
}

/// Sends the file of `-f`, if there is one.
pub(super) async fn send(kubectl: &Kubectl, method: Method) -> Result {
    let flags = &kubectl.flags;
    let body = match flags.strings("filename").as_slice() {
        _ if !flags.string("kustomize").is_empty() => {
            Err("--raw can only use a single local file or stdin".into())
        }
        [_, _, ..] => Err("--raw can only use a single local file or stdin".into()),
        [file] if is_url(file) => Err("--raw cannot read from a url".into()),
        _ if flags.bool("recursive") => Err("--raw and --recursive are mutually exclusive".into()),
        _ if !flags.string("selector").is_empty() => {
            Err("--raw and --selector (-l) are mutually exclusive".into())
        }
        [] => Ok(Vec::new()),
        [file] if file == "-" => kubectl.read_stdin().await,
        [file] => kubectl.read_file(file),
    }?;
    kubectl.print(kubectl.raw(method, path(kubectl)?).body("", body).bytes().await?).await;
    Ok(())
}

fn path(kubectl: &Kubectl) -> Result<&str> {
    let uri = kubectl.flags.string("raw");
    match uri.split_once("://") {
        _ if !kubectl.flags.string("output").is_empty() => {
            Err("--raw and --output are mutually exclusive".into())
        }
        _ if uri.starts_with('/') => Ok(uri),
        // The server is always that of the kubeconfig.
        Some((_, rest)) => Ok(rest.find('/').map_or("/", |at| &rest[at..])),
        None => Err(error!("--raw must be a valid URL path: parse {uri:?}: invalid URI for request")),
    }
}
