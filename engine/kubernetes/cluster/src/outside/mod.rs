//! The clients outside of this process. Each one is a target for faults. `command` runs one as a program.

mod command;

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::target::Target;
pub use command::{Access, Launched, Launcher, Process, ProcessState};
pub(crate) use command::{Command, TICK};

/// Further clients can get faults, but are not listed.
#[cfg(feature = "edge")]
const CLIENTS_MAX: usize = 20;

#[derive(Debug, Default)]
pub(crate) struct Outside {
    /// The components of the clients that have sent a request, by their names.
    clients: Mutex<BTreeMap<Arc<str>, Arc<str>>>,
    pub command: std::sync::OnceLock<Arc<Command>>,
}

impl Outside {
    pub fn clients(&self) -> Vec<Target> {
        self.clients.lock().keys().map(|name| Target::Client(name.to_string())).collect()
    }

    /// With `client/`, the client need not have connected yet. In a replay, it never does.
    pub fn client(&self, text: &str) -> Option<Target> {
        let known = || Some(text).filter(|name| self.clients.lock().contains_key(*name));
        Some(Target::Client(text.strip_prefix("client/").or_else(known)?.to_owned()))
    }

    /// Returns the command that runs as this program.
    pub fn command(&self, program: &str) -> Option<&Arc<Command>> {
        self.command.get().filter(|command| *command.name == *program)
    }

    #[cfg(feature = "edge")]
    pub fn identify(
        &self,
        request: &labkit_client::Request,
        sent: &labkit_client::HttpRequest,
    ) -> labkit_apiserver::edge::Sender {
        use labkit_apiserver::edge::Sender;
        // Nobody else knows the port of a cluster that runs a command.
        if let Some(command) = self.command.get() {
            command.count(request);
            let component = format!("program/{}", command.name).into();
            return Sender { component, program: Some(command.name.clone()) };
        }
        let name = if sent.user_agent.is_empty() { "client".into() } else { sent.user_agent.clone() };
        let mut clients = self.clients.lock();
        let component = clients.get(&name).cloned();
        let component = component.unwrap_or_else(|| {
            let component: Arc<str> = Target::Client(name.to_string()).component().into();
            if clients.len() < CLIENTS_MAX {
                clients.insert(name, component.clone());
            }
            component
        });
        Sender { component, program: None }
    }
}
