//! `kubectl create token`: requests a token for a service account.

use labkit_api::json::Json;
use serde_json::{Value, json};

use super::name;
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, Flags, Operands, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::generate::typed;
use crate::output::Printer;

pub(super) static COMMAND: Command = Command {
    name: "token",
    summary: "Request a token for a ServiceAccount",
    usage: "SERVICE_ACCOUNT",
    flags: &[
        &[
            Flag::array("audience", "An audience of the token. Can be repeated."),
            Flag::string("bound-object-kind", "Bind the token to a Node, Pod or Secret."),
            Flag::string("bound-object-name", "The name of that object."),
            Flag::string("bound-object-uid", "The UID of that object."),
            Flag::duration("duration", "How long the token is valid, for example 10m."),
        ],
        OUTPUT,
    ],
    operands: Operands::Names("serviceaccounts"),
    run: run!(token),
    ..Command::DEFAULT
};

async fn token(kubectl: &Kubectl) -> Result {
    let (name, printer) = (name(kubectl)?, Printer::new(kubectl)?.typed());
    let spec = spec(&kubectl.flags)?;
    let request =
        typed(&json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": spec}))?;
    let path = format!("/api/v1/namespaces/{}/serviceaccounts/{name}/token", kubectl.namespace()?);
    let response = kubectl.post(path, &request).json().await;
    let response = response.map_err(|cause| error!("failed to create token: {cause}"))?;
    if kubectl.flags.is_set("output") {
        return printer.print(&typed(&response)?, "created").await;
    }
    let newline = if kubectl.host.terminal_size().is_some() { "\n" } else { "" };
    kubectl.print(format!("{}{newline}", response["status"]["token"].text())).await;
    Ok(())
}

fn spec(flags: &Flags) -> Result<Value> {
    let (duration, audiences) = (flags.duration("duration"), flags.strings("audience"));
    let [kind, name, uid] = ["kind", "name", "uid"].map(|part| flags.string(&format!("bound-object-{part}")));
    let message = match kind {
        _ if flags.string("duration").starts_with('-') => "--duration must be greater than or equal to 0",
        _ if duration.subsec_nanos() > 0 => "--duration cannot be expressed in units less than seconds",
        _ if audiences.iter().any(String::is_empty) => "--audience must not be an empty string",
        "" if !name.is_empty() => "--bound-object-name can only be set if --bound-object-kind is provided",
        "" if !uid.is_empty() => "--bound-object-uid can only be set if --bound-object-kind is provided",
        "Node" | "Pod" | "Secret" if name.is_empty() => {
            "--bound-object-name is required if --bound-object-kind is provided"
        }
        "" | "Node" | "Pod" | "Secret" => {
            let object = json!({"apiVersion": "v1", "kind": kind, "name": name, "uid": uid});
            return Ok(json!({
                "audiences": (!audiences.is_empty()).then_some(audiences),
                "expirationSeconds": (!duration.is_zero()).then_some(duration.as_secs()),
                "boundObjectRef": (!kind.is_empty()).then_some(object),
            }));
        }
        _ => "supported --bound-object-kind values are Node, Pod, Secret",
    };
    Err(message.into())
}
