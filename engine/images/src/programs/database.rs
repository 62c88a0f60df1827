//! The servers of the database images. They need their passwords and open their ports, but do not speak their protocols.

use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, ready};
use labkit_shell::{Call, CommandResult, ConnectError, Connection, Message, Port, Program, ServeResult};

use crate::entrypoint::{Entrypoint, Launch};

struct Database {
    port: u16,
    /// The error of a server that cannot start.
    error: Option<&'static str>,
    /// Prints the log of a server that has started.
    declared: Arc<dyn Program>,
}

pub(super) fn mysql(entrypoint: &mut Entrypoint, launch: &Launch) {
    let variables = ["MYSQL_ROOT_PASSWORD", "MYSQL_ALLOW_EMPTY_PASSWORD", "MYSQL_RANDOM_ROOT_PASSWORD"];
    let error = "[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n\
                 Set MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD.";
    start(entrypoint, 3306, lacks(launch, &variables).then_some(error));
}

pub(super) fn postgres(entrypoint: &mut Entrypoint, launch: &Launch) {
    let error = "Error: Database is uninitialized and superuser password is not specified.\n\
                 Set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust.";
    let is_trusting = launch.environment.get("POSTGRES_HOST_AUTH_METHOD").is_some_and(|how| how == "trust");
    start(entrypoint, 5432, (!is_trusting && lacks(launch, &["POSTGRES_PASSWORD"])).then_some(error));
}

pub(super) fn redis(entrypoint: &mut Entrypoint, _: &Launch) {
    let port = labkit_shell::flag_value(&entrypoint.command, "port").and_then(|port| port.parse().ok());
    start(entrypoint, port.unwrap_or(6379), None);
}

/// Whether the image's entrypoint runs, and finds none of the variables. `NAME_FILE` can stand in for `NAME`.
fn lacks(launch: &Launch, variables: &[&str]) -> bool {
    let is_set = |name: &str| launch.environment.get(name).is_some_and(|value| !value.is_empty());
    let starts_server = |word: &String| word.starts_with('-') || word == "postgres" || word == "mysqld";
    launch.command.is_empty()
        && launch.arguments.first().is_none_or(starts_server)
        && !variables.iter().any(|name| is_set(name) || is_set(&format!("{name}_FILE")))
}

fn start(entrypoint: &mut Entrypoint, port: u16, error: Option<&'static str>) {
    entrypoint.program = Arc::new(Database { port, error, declared: entrypoint.program.clone() });
}

impl Program for Database {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        let Some(error) = self.error else { return self.declared.run(call) };
        error.lines().for_each(|line| call.context.log(line));
        Box::pin(ready(Ok(1)))
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.error.is_none().then(|| Port::tcp(self.port)).into_iter().collect()
    }

    fn serve<'a>(&'a self, _: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        if !connection.context.is_preview {
            connection
                .context
                .log("labkit: closed a connection, because the database protocol is not simulated");
        }
        Box::pin(ready(Err(ConnectError::Reset)))
    }
}
