//! CoreDNS: runs the DNS server of the crate `network` in a container.

use std::net::SocketAddrV4;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_network::dns::DnsContainer;
use labkit_network::{ConnectError, DnsServer, Message, Reply};
use labkit_shell::{Call, CommandResult, Connection, Port, ProcessContext, Program, ServeResult, absolute};

use super::pod_program::{Created, InPod};

struct CoreDns(DnsServer);

pub(super) fn program(pod: InPod) -> Created {
    Ok(Arc::new(CoreDns(DnsServer::start(&pod.client))))
}

impl Program for CoreDns {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move { Ok(self.0.run(call.words, &Container(call.context)).await) })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.0.ports().into_iter().map(Port::tcp).collect()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            let (Message::Dns(question), Some(client)) = (message, connection.client) else {
                return Err(ConnectError::Refused);
            };
            Ok(Reply::Dns(
                self.0.answer(&question, client, connection.port, &Container(connection.context)).await,
            ))
        })
    }
}

struct Container<'a>(&'a ProcessContext);

impl DnsContainer for Container<'_> {
    fn read(&self, path: &str) -> Result<String, String> {
        let content = self.0.files.read(&absolute("/", path)).map_err(|error| error.to_string())?;
        Ok(String::from_utf8_lossy(&content).into_owned())
    }

    fn print(&self, line: &str) {
        self.0.log(line);
    }

    fn send(&self, to: SocketAddrV4, message: Message) -> BoxFuture<'static, ServeResult> {
        self.0.sockets.send(*to.ip(), to.port(), message)
    }

    fn is_preview(&self) -> bool {
        self.0.is_preview
    }
}
