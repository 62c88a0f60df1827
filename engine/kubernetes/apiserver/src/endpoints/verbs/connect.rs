//! `exec`, `attach` and `portforward`: connects the client to the kubelet of the pod's node.
//! Counterpart: `pkg/registry/core/pod/rest/subresources.go`.

use futures::future::BoxFuture;
use labkit_api::json::{list, text};
use labkit_api::{Object, Status, Verb};
use labkit_client::{Pipe, Response};
use labkit_kinds::groups::core::pods;
use labkit_kinds::kind::Subresource;
use serde_json::json;

use crate::admission::plugin::Operation;
use crate::auth::authz::{Attributes, Decision};
use crate::endpoints::resource_request::ResourceRequest;
use crate::endpoints::streams::{channels, port_channels, port_forward, upgrade};
use crate::outbound::kubelets::{KubeletError, SessionRequest};

pub(super) fn connect(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        ensure_may_create(&request).await?;
        request.admit_and_validate(Operation::Connect, &mut options(&request)).await?;
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let pod = request.registry().get(&pods::KIND, namespace, name, -1).await?.object();
        let is_ports = request.info.subresource == Some(Subresource::PortForward);
        let container =
            if is_ports { String::new() } else { container(&pod, request.query.get("container"))? };
        let node = pod.str_at(&["spec", "nodeName"]).unwrap_or_default();
        if node.is_empty() {
            return Err(Status::bad_request(format!("pod {name} does not have a host assigned")));
        }
        if is_ports {
            forward_ports(&request, node).await
        } else {
            open_session(&request, node, container).await
        }
    })
}

/// WebSocket upgrades are GET requests, so a user with only the verb `get` could open a session. This requires
/// `create`.
async fn ensure_may_create(request: &ResourceRequest) -> Result<(), Status> {
    if request.info.verb == Verb::Create || request.server.access_control.allows_everything() {
        return Ok(());
    }
    let asked = Attributes::of_resource(&request.user, &request.info, &request.query);
    let asked = Attributes { verb: Verb::Create.as_str().to_owned(), ..asked };
    match request.server.access_control.decide(&asked).await {
        Decision::Allow(_) => Ok(()),
        Decision::Error { message, .. } => Err(Status::internal(message)),
        Decision::NoOpinion(reason) | Decision::Deny(reason) => {
            Err(Status::forbidden(&pods::KIND.resource(), &request.info.name, &reason))
        }
    }
}

/// Returns the query as the options object that admission plugins receive, such as PodExecOptions.
fn options(request: &ResourceRequest) -> Object {
    let gvk =
        request.info.subresource.map_or_else(|| request.info.kind.gvk(), |one| one.gvk(request.info.kind));
    let mut options = Object::new(&gvk, &request.info.namespace, &request.info.name);
    for name in ["stdin", "stdout", "stderr", "tty"].into_iter().filter(|name| request.query.is_true(name)) {
        options.rest.insert(name.to_owned(), json!(true));
    }
    for (name, values) in
        [("container", request.query.all("container")), ("command", request.query.all("command"))]
    {
        match values.as_slice() {
            [] => {}
            [container] if name == "container" => {
                drop(options.rest.insert(name.to_owned(), json!(container)))
            }
            values => drop(options.rest.insert(name.to_owned(), json!(values))),
        }
    }
    options
}

async fn open_session(request: &ResourceRequest, node: &str, container: String) -> Result<Response, Status> {
    let is_exec = request.info.subresource == Some(Subresource::Exec);
    let options = SessionRequest {
        namespace: request.info.namespace.clone(),
        pod: request.info.name.clone(),
        container,
        command: is_exec.then(|| request.query.all("command")),
        stdin: request.query.is_true("stdin"),
        stdout: request.query.is_true("stdout"),
        // With a TTY, stderr is part of stdout.
        stderr: request.query.is_true("stderr") && !request.query.is_true("tty"),
        tty: request.query.is_true("tty"),
    };
    let (stdout, stderr) = (options.stdout, options.stderr);
    if !options.stdin && !stdout && !stderr {
        return Err(Status::bad_request("you must specify at least 1 of stdin, stdout, stderr"));
    }
    let protocol = upgrade::negotiate(request.http.headers(), channels::PROTOCOLS)?;
    let verb = if is_exec { "exec" } else { "attach" };
    let path = format!("{verb}/{}/{}/{}", options.namespace, options.pod, options.container);
    let opened = request.server.kubelets.open_session(node, options).await;
    let (client, own) = Pipe::pair();
    match opened {
        Ok(session) => {
            let audit = request.audit.clone();
            labkit_sim::spawn(async move {
                channels::transfer_session(protocol, stdout, stderr, own, session).await;
                drop(audit);
            });
        }
        Err(error) if channels::reports_errors_on_channel(protocol) => {
            labkit_sim::spawn(channels::send_error(own, error, path));
        }
        Err(error) => return Err(proxy_error(error)),
    }
    Ok(upgrade::switch(protocol, client))
}

async fn forward_ports(request: &ResourceRequest, node: &str) -> Result<Response, Status> {
    // Contact the kubelet before the protocol is negotiated: a client that falls back to SPDY then gets the kubelet's
    // error and not one about the protocol.
    let ports = request.server.kubelets.pod_ports(node, &request.info.namespace, &request.info.name).await;
    let ports = ports.map_err(proxy_error)?;
    let protocol =
        upgrade::negotiate(request.http.headers(), &[port_forward::PROTOCOL, port_channels::PROTOCOL])?;
    let numbers =
        (protocol == port_channels::PROTOCOL).then(|| port_channels::ports(&request.query)).transpose()?;
    let (client, own) = Pipe::pair();
    let audit = request.audit.clone();
    labkit_sim::spawn(async move {
        match numbers {
            Some(numbers) => _ = port_channels::serve(own, numbers, ports).await,
            None => port_forward::serve(own, ports).await,
        }
        drop(audit);
    });
    Ok(upgrade::switch(protocol, client))
}

/// Converts a kubelet error to the Status that upstream's proxy handler returns.
fn proxy_error(error: KubeletError) -> Status {
    match error {
        KubeletError::Dial { .. } => Status::failure(500, "", format!("error dialing backend: {error}")),
        KubeletError::Refused { code, message } => Status::failure(code, "", message),
    }
}

/// Returns the requested container, or the pod's only one.
pub(super) fn container(pod: &Object, asked: &str) -> Result<String, Status> {
    let name = &pod.metadata.name;
    let spec = pod.rest.get("spec").unwrap_or(&serde_json::Value::Null);
    let names =
        |field: &str| list(spec, field).iter().map(|container| text(container, "name")).collect::<Vec<_>>();
    let (containers, init) = (names("containers"), names("initContainers"));
    if !asked.is_empty() {
        let ephemeral = names("ephemeralContainers");
        return if [&containers, &init, &ephemeral].iter().any(|names| names.contains(&asked)) {
            Ok(asked.to_owned())
        } else {
            Err(Status::bad_request(format!("container {asked} is not valid for pod {name}")))
        };
    }
    match containers.as_slice() {
        [only] => Ok((*only).to_owned()),
        some => {
            let mut message = format!(
                "a container name must be specified for pod {name}, choose one of: [{}]",
                some.join(" ")
            );
            if !init.is_empty() {
                message.push_str(&format!(" or one of the init containers: [{}]", init.join(" ")));
            }
            Err(Status::bad_request(message))
        }
    }
}
