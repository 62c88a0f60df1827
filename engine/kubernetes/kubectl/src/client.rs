//! [`Client`], kubectl's kubeconfig, requests and discovery for another program, such as Helm.

use std::fmt;
use std::sync::Arc;

use futures::StreamExt;
use futures::stream::{BoxStream, Fuse};
use http::{HeaderValue, Method};
use labkit_api::{Resource, Status};
use serde_json::Value;

use crate::command::Command;
use crate::command::parse::parse;
use crate::context::Kubectl;
use crate::error::Error;
use crate::host::Host;
use crate::server::{PatchType, TABLE, command_headers};

/// A command that has only the global flags.
static COMMAND: Command = Command::DEFAULT;

/// The connection of one run of a program. Nothing is read or sent before the first call that needs it.
pub struct Client(Kubectl);

/// Tells the server who sends the requests.
pub struct Caller<'a> {
    pub user_agent: &'static str,
    /// The program and its command: `helm install`.
    pub command: &'a str,
    /// The command line without the name of the program.
    pub arguments: &'a [String],
}

/// The group versions and the resources that a server has.
pub struct ServedApis {
    pub versions: Vec<String>,
    pub resources: Vec<Resource>,
}

/// The reason why a request failed.
#[derive(Debug, Clone)]
pub enum ClientError {
    /// The server has rejected it.
    Status(Box<Status>),
    /// The kubeconfig is invalid, or there was no valid response.
    Unreachable(String),
}

impl Client {
    /// `flags` are global flags of kubectl, such as `--context=test`.
    pub fn new(host: Arc<dyn Host>, caller: &Caller<'_>, flags: &[String]) -> Result<Client, ClientError> {
        let mut headers = command_headers(caller.command, caller.arguments, host.now());
        headers.insert("user-agent", HeaderValue::from_static(caller.user_agent));
        let mut kubectl = Kubectl::new(host, parse(&COMMAND, flags)?);
        kubectl.command_headers = headers;
        Ok(Client(kubectl))
    }

    /// Returns the namespace of the flags, or else that of the context, or else `default`.
    pub fn namespace(&self) -> Result<&str, ClientError> {
        Ok(self.0.namespace()?)
    }

    /// Asks the server each time, so the result includes new custom resources.
    pub async fn served_apis(&self) -> Result<ServedApis, ClientError> {
        let discovery = self.0.discover().await?;
        let resources = discovery.resources.iter().map(|found| found.resource.clone()).collect();
        Ok(ServedApis { versions: discovery.versions.clone(), resources })
    }

    /// Returns `None` if the server does not find the object.
    pub async fn get(&self, path: &str) -> Result<Option<Value>, ClientError> {
        Ok(self.0.get(path).optional().await?)
    }

    pub async fn list(&self, path: &str, selector: &str) -> Result<Vec<Value>, ClientError> {
        Ok(self.0.get(path).param("labelSelector", selector).list(0).await?)
    }

    /// Returns the state of an object, and then each change. `None` means that it does not exist. The stream never ends.
    pub fn observe(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
    ) -> Fuse<BoxStream<'_, Result<Option<Value>, ClientError>>> {
        let states =
            futures::stream::unfold(self.0.observe(resource, namespace, name), |mut observer| async {
                let state = observer.next().await.map_err(ClientError::from);
                Some((state, observer))
            });
        states.boxed().fuse()
    }

    /// Returns the `Table` of an object or a collection, or `None` if the server does not find it.
    pub async fn table(&self, path: &str, selector: &str) -> Result<Option<Value>, ClientError> {
        Ok(self.0.get(path).param("labelSelector", selector).accept(TABLE).optional().await?)
    }

    pub async fn create(&self, path: &str, object: &Value, manager: &str) -> Result<Value, ClientError> {
        Ok(self.0.post(path, object).param("fieldManager", manager).json().await?)
    }

    pub async fn update(&self, path: &str, object: &Value, manager: &str) -> Result<Value, ClientError> {
        Ok(self.0.put(path, object).param("fieldManager", manager).json().await?)
    }

    /// Sends a server-side apply with strict validation.
    pub async fn apply(
        &self,
        path: &str,
        object: &Value,
        manager: &str,
        force: bool,
    ) -> Result<Value, ClientError> {
        let request = self.0.patch(path, PatchType::Apply, object).param("fieldManager", manager);
        Ok(request.param("fieldValidation", "Strict").param("force", force).json().await?)
    }

    /// Deletes an object, and its dependents in the background. It is no error if the object does not exist.
    pub async fn delete(&self, path: &str) -> Result<(), ClientError> {
        let options = r#"{"propagationPolicy":"Background"}"#;
        self.0.request(Method::DELETE, path).body("application/json", options).optional().await?;
        Ok(())
    }
}

impl ClientError {
    /// Whether the server responded with this reason, such as `Conflict`.
    pub fn is(&self, reason: &str) -> bool {
        matches!(self, ClientError::Status(status) if status.reason == reason)
    }
}

impl From<Error> for ClientError {
    fn from(error: Error) -> ClientError {
        match error {
            Error::Status(status) => ClientError::Status(status),
            other => ClientError::Unreachable(other.to_string()),
        }
    }
}

impl fmt::Display for ClientError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ClientError::Status(status) => f.write_str(&status.message),
            ClientError::Unreachable(cause) => f.write_str(cause),
        }
    }
}
