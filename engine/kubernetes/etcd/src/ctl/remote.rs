//! Connects over gRPC to the endpoints that etcdctl's flags and environment variables name.

use std::time::Duration;

use labkit_sim::Component;

use super::args::{Args, GLOBAL_FLAGS};
use super::connection::Connection;
use super::output::Failure;
use super::usage::UNSUPPORTED_FLAGS;
use crate::client::DEADLINE;
use crate::grpc::{Client, ClientTls, Endpoints};

const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
/// Default of `--dial-timeout`.
const DIAL_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Debug, Clone)]
pub(super) struct Remote {
    pub client: Client,
    pub component: Component,
    /// The endpoints as the user wrote them.
    pub names: Vec<String>,
    tls: Option<ClientTls>,
    deadline: Duration,
}

impl Remote {
    /// Connects to the endpoint that responds first. If none responds, also returns the reason; each request then tries
    /// again until its deadline.
    pub async fn connect(component: &Component, args: &Args) -> Result<(Remote, Option<String>), Failure> {
        let names = args.text("endpoints").unwrap_or(DEFAULT_ENDPOINT).split(',');
        let names = names.map(|name| name.trim().to_owned()).collect();
        let deadline = args.duration("command-timeout")?.unwrap_or(DEADLINE);
        let mut remote = Remote::new(component, names, tls(args)?, deadline)?;
        let refusal =
            remote.client.connect(args.duration("dial-timeout")?.unwrap_or(DIAL_TIMEOUT)).await.err();
        Ok((remote, refusal))
    }

    fn new(
        component: &Component,
        names: Vec<String>,
        tls: Option<ClientTls>,
        deadline: Duration,
    ) -> Result<Remote, Failure> {
        let scheme = if tls.is_some() { "https" } else { "http" };
        let url =
            |name: &String| if name.contains("://") { name.clone() } else { format!("{scheme}://{name}") };
        let endpoints = Endpoints { urls: names.iter().map(url).collect(), tls };
        let client =
            Client::new(component, &endpoints).map_err(|error| Failure::bad_args(error.to_string()))?;
        let client = client.with_deadline(deadline);
        Ok(Remote { client, component: component.clone(), names, tls: endpoints.tls, deadline })
    }

    /// Returns a separate connection to each endpoint.
    pub fn each(&self, names: Vec<String>) -> Result<Vec<(String, Connection)>, Failure> {
        let connection = |name: String| -> Result<(String, Connection), Failure> {
            let remote = Remote::new(&self.component, vec![name.clone()], self.tls.clone(), self.deadline)?;
            Ok((name, Connection::Remote(remote)))
        };
        names.into_iter().map(connection).collect()
    }
}

fn tls(args: &Args) -> Result<Option<ClientTls>, Failure> {
    let read = |file: &str| {
        std::fs::read_to_string(file)
            .map_err(|error| Failure::bad_args(format!("open {file}: {}", reason(&error))))
    };
    let identity = match (args.text("cert"), args.text("key")) {
        (Some(certificate), Some(key)) => Some((read(certificate)?, read(key)?)),
        (None, None) => None,
        _ => return Err(Failure::bad_args("--cert and --key must both be present")),
    };
    match args.text("cacert") {
        Some(file) => Ok(Some(ClientTls { ca_pem: read(file)?, identity })),
        None if identity.is_some() => Err(Failure::unsupported("--cert without --cacert")),
        None => Ok(None),
    }
}

/// Sets each global flag that has an environment variable, such as `ETCDCTL_COMMAND_TIMEOUT`.
pub(super) fn add_variables(args: &mut Args) -> Result<(), Failure> {
    let variable = |flag: &str| {
        let name = format!("ETCDCTL_{}", flag.to_uppercase().replace('-', "_"));
        std::env::var(&name).ok().filter(|value| !value.is_empty()).map(|value| (name, value))
    };
    if let Some((name, _)) = UNSUPPORTED_FLAGS.iter().copied().find_map(variable) {
        return Err(Failure::unsupported(&format!("the environment variable {name}")));
    }
    for flag in GLOBAL_FLAGS {
        let Some((name, value)) = variable(flag.name) else { continue };
        if args.flags.has(flag.name) {
            return Err(Failure::new(format!(
                "conflicting environment variable {name:?} is shadowed by corresponding command-line flag \
                 (either unset environment variable or disable flag)"
            )));
        }
        args.flags.set(flag, &value)?;
    }
    Ok(())
}

/// Formats an error of the operating system like Go: `no such file or directory`.
pub(super) fn reason(error: &std::io::Error) -> String {
    let text = error.to_string().to_lowercase();
    text.split(" (os error").next().unwrap_or_default().to_owned()
}
