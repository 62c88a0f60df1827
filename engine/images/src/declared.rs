//! The program of an image without code: it prints, serves and exits as the image declares.

use std::time::Duration;

use futures::future::{BoxFuture, ready};
use labkit_shell::{Call, CommandResult, Connection, Message, Port, Program, ServeResult, page};

use crate::catalogue::{Exits, HttpService, Image};
use crate::file_server::{Directories, serve_file};
use crate::web_server::{answer_http, not_found};

#[derive(Default)]
pub(crate) struct Declared {
    pub logs: Vec<String>,
    pub serves: Vec<HttpService>,
    pub exits: Option<Exits>,
    /// Whether every path returns 200, as with an image that nobody declares.
    pub serves_every_path: bool,
    /// The directory whose files it serves instead of the declared paths.
    pub document_root: Option<&'static str>,
}

impl Declared {
    /// `named_ports` are those that the pod names.
    pub fn new(image: &Image, named_ports: &[u16]) -> Declared {
        let named = named_ports.iter().map(|port| HttpService { port: *port, ..HttpService::default() });
        Declared {
            logs: image.logs.clone(),
            serves: if image.serves_named_ports { named.collect() } else { image.serves.clone() },
            exits: image.exits.clone(),
            serves_every_path: image.serves_named_ports,
            document_root: image.contents.and_then(|contents| Some(contents.site.as_ref()?.root.as_str())),
        }
    }

    fn open(&self, age: Duration) -> impl Iterator<Item = &HttpService> {
        self.serves.iter().filter(move |service| service.opens_after.0 <= age)
    }
}

impl Program for Declared {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            self.logs.iter().for_each(|line| call.context.log(line));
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
        let Connection { port, age, context, .. } = connection;
        Box::pin(ready(answer_http(message, |request| {
            let path = request.uri().path();
            if let Some(root) = self.document_root {
                return serve_file(&context.files, root, path, Directories::Forbidden);
            }
            match self
                .open(age)
                .find(|service| service.port == port)
                .and_then(|service| service.paths.get(path))
            {
                Some(answer) => {
                    let later = answer.then.as_ref().filter(|then| age >= then.after.0);
                    page(later.map_or(answer.code, |then| then.code), &answer.body)
                }
                None if self.serves_every_path => page(200, "ok\n"),
                None => not_found(),
            }
        })))
    }
}
