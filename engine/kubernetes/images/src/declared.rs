//! The program of an image without code: it prints, serves and exits as the image declares.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_flags::{Syntax, flag_values};
use labkit_gaps::Gap;
use labkit_shell::{
    Call, CommandResult, ConnectError, Connection, Io, Message, Port, ProcessContext, Program, Reply,
    ServeResult, Sink, Stdin, page,
};
use labkit_text::Text;

use crate::catalogue::{Exits, HttpService, Image, Protocol};
use crate::file_server::{Directories, serve_file};
use crate::launch::Launch;
use crate::web_server::{answer_http, not_found, text};

/// The key of the response to all paths that are not listed.
const ANY_PATH: &str = "*";

#[derive(Default)]
pub(crate) struct Declared {
    pub logs: Vec<String>,
    /// They follow `logs`.
    pub gaps: Vec<Gap>,
    pub serves: Vec<HttpService>,
    pub exits: Option<Exits>,
    /// The parameters of the scripts that write responses.
    pub arguments: Vec<String>,
}

impl Declared {
    pub fn new(image: &Image, launch: &Launch) -> Declared {
        let arguments = [&launch.command[..], &launch.arguments[..]].concat();
        let with_port = |service: &HttpService| {
            let chosen = service.port_from.as_deref().and_then(|from| chosen_port(from, &arguments, launch));
            HttpService { port: chosen.unwrap_or(service.port), ..service.clone() }
        };
        let mut serves = Vec::from_iter(image.serves.iter().map(with_port));
        let mut gaps =
            Vec::from_iter(image.built_in.difference.iter().map(|text| Gap::Difference(Text::plain(text))));
        if let Some(directory) = image.replaced_configuration(launch) {
            gaps.push(Gap::Difference(labkit_text::text!(
                "the configuration in {directory} has no effect. The server keeps its defaults, and also listens on the ports that the container names"
            )));
            let others = launch.ports.iter().filter(|port| serves.iter().all(|own| own.port != **port));
            let others =
                others.filter_map(|port| Some(HttpService { port: *port, ..serves.first()?.clone() }));
            serves.extend(others.collect::<Vec<_>>());
            serves.iter_mut().for_each(|service| service.if_taken = None);
        }
        Declared { logs: image.logs.clone(), gaps, serves, exits: image.exits.clone(), arguments }
    }

    fn open(&self, age: Duration) -> impl Iterator<Item = &HttpService> {
        self.serves.iter().filter(move |service| service.opens_after.0 <= age)
    }

    async fn respond(&self, service: &HttpService, path: &str, connection: Connection<'_>) -> Reply {
        let Some(answer) = service.paths.get(path).or_else(|| service.paths.get(ANY_PATH)) else {
            let from_files = |root| serve_file(&connection.context.files, root, path, Directories::Forbidden);
            return service.root.as_deref().map_or_else(not_found, from_files);
        };
        let later = answer.then.as_ref().filter(|then| connection.age >= then.after.0);
        let code = later.map_or(answer.code, |then| then.code);
        let Some(script) = &answer.script else { return page(code, &answer.body) };
        let (succeeds, output) = self.run_script(script, path, connection.context).await;
        page(if succeeds { code } else { 500 }, answer.body.clone() + &output)
    }

    async fn run_script(&self, script: &str, path: &str, context: &ProcessContext) -> (bool, String) {
        let words =
            ["/bin/sh", "-c", script, path].map(str::to_owned).into_iter().chain(self.arguments.clone());
        let (stdout, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stderr: stdout.clone(), stdout };
        match labkit_shell::spawn(words.collect(), context.clone(), io).await {
            Ok(code) => (code == 0, text(&captured.lock())),
            Err(why) => (false, why),
        }
    }
}

/// Returns the port in a variable or in the value of a flag: `8080` or `:8080`.
fn chosen_port(from: &str, arguments: &[String], launch: &Launch) -> Option<u16> {
    let value = if from.starts_with('-') { flag(arguments, from)? } else { launch.environment.get(from)? };
    value.rsplit(':').next()?.parse().ok()
}

/// Returns the value of `-name VALUE` or `-name=VALUE`, with one hyphen or two.
pub(crate) fn flag<'a>(words: &'a [String], name: &str) -> Option<&'a str> {
    flag_values(Syntax::Go, words, name.trim_start_matches('-')).next()
}

impl Program for Declared {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            self.logs.iter().for_each(|line| call.context.log(line));
            self.gaps.iter().for_each(|gap| call.context.log(gap.clone().message()));
            // A shell image has no program of its own: there, a command that is not simulated runs forever.
            let exits =
                self.exits.as_ref().filter(|exits| call.words.is_empty() || **exits != Exits::default());
            let Some(exits) = exits else { return std::future::pending().await };
            tokio::time::sleep(exits.after.0).await;
            Ok(exits.code)
        })
    }

    fn ports(&self, age: Duration) -> Vec<Port> {
        self.open(age).map(|service| Port::tcp(service.port)).collect()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            let service = self.open(connection.age).find(|service| service.port == connection.port);
            match (service.ok_or(ConnectError::Refused)?, message) {
                (service, _) if service.protocol == Protocol::Other => {
                    let gap = Gap::Difference(labkit_text::text!(
                        "the server has closed a connection, because its protocol is not simulated"
                    ));
                    connection.context.log(gap.line(labkit_text::Language::En));
                    gap.report();
                    Err(ConnectError::Reset)
                }
                (service, Message::Http { request, .. }) => {
                    Ok(self.respond(service, request.uri().path(), connection).await)
                }
                (_, message) => answer_http(message, |_| not_found()),
            }
        })
    }
}
