//! `serve_hostname`: answers every message with the container's host name. agnhost has it as a subcommand.

use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, pending, ready};
use labkit_shell::{Call, CommandResult, Connection, Message, Port, Program, Reply, ServeResult, page};

use crate::entrypoint::Entrypoint;
use crate::launch::Launch;
use crate::web_server::answer_http;

pub(crate) const PORT_DEFAULT: u16 = 9376;

pub(crate) struct ServeHostname {
    pub ports: Vec<Port>,
    /// The line that it prints when it starts.
    pub greeting: Option<String>,
}

pub(super) fn start(entrypoint: &mut Entrypoint, _: &Launch) {
    entrypoint.program = Arc::new(ServeHostname { ports: vec![Port::tcp(PORT_DEFAULT)], greeting: None });
}

impl Program for ServeHostname {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        self.greeting.iter().for_each(|line| call.context.log(line));
        Box::pin(pending())
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.ports.clone()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        let name = connection.context.host_name();
        Box::pin(ready(match message {
            Message::Text(_) => Ok(Reply::Text(format!("{name}\n").into())),
            Message::Datagram(_) => Ok(Reply::Text(name.to_owned().into())),
            message => answer_http(message, |_| page(200, name)),
        }))
    }
}
