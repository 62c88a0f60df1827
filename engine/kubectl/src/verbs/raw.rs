//! `--raw` for the verbs that send a file.

use http::Method;

use crate::context::Kubectl;
use crate::error::{Result, error};

/// Sends the file of `-f`, if there is one, to the path of `--raw`, and prints the response.
pub(super) async fn send(kubectl: &Kubectl, method: Method) -> Result {
    let flags = &kubectl.flags;
    let uri = flags.string("raw");
    let body = match flags.strings("filename").as_slice() {
        [_, _, ..] => Err("--raw can only use a single local file or stdin".into()),
        [file] if file.starts_with("http://") || file.starts_with("https://") => {
            Err("--raw cannot read from a url".into())
        }
        _ if flags.bool("recursive") => Err("--raw and --recursive are mutually exclusive".into()),
        _ if !flags.string("selector").is_empty() => {
            Err("--raw and --selector (-l) are mutually exclusive".into())
        }
        _ if !flags.string("output").is_empty() => Err("--raw and --output are mutually exclusive".into()),
        _ if !uri.starts_with('/') => {
            Err(error!("--raw must be a valid URL path: parse {uri:?}: invalid URI for request"))
        }
        [] => Ok(Vec::new()),
        [file] if file == "-" => kubectl.read_stdin().await,
        [file] => kubectl.read_file(file),
    }?;
    kubectl.print(kubectl.raw(method, uri).body("", body).bytes().await?).await;
    Ok(())
}
