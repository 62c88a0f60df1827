//! The process of CoreDNS: reads its Corefile, follows changes of it, and watches the API's objects.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use base16ct::HexDisplay;
use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{Namespace, Service};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use labkit_client::{Client, Informer, ListParams};
use labkit_flags::{ErrorKind, Flag, FlagSet, Syntax};
use labkit_gaps::Gap;
use parking_lot::Mutex;
use sha2::{Digest, Sha512};

use super::corefile::{Corefile, KUBEADM_COREFILE};
use super::message::{Answer, Question, RecordType, ResponseCode};
use super::plugins::{DnsContainer, Plugins, Query};
use super::records::Objects;

/// Version of CoreDNS in kubeadm's clusters.
pub const COREDNS_VERSION: &str = "1.13.1";
/// Start of the name that the plugin `loop` asks for, to see whether the question comes back.
const PROBE: &str = "4547991504243258144.3688648895315093531";

/// A running server.
#[derive(Debug)]
pub struct DnsServer {
    services: Informer<Service>,
    slices: Informer<EndpointSlice>,
    namespaces: Informer<Namespace>,
    plugins: Mutex<Arc<Plugins>>,
    /// How often the server was asked for the name of the plugin `loop`.
    probes: AtomicU32,
}

impl DnsServer {
    /// Starts the server's watches in the caller's component. It listens when [`DnsServer::run`] has read its Corefile.
    pub fn start(client: &Client) -> DnsServer {
        DnsServer {
            services: Informer::start(client, ListParams::default()),
            slices: Informer::start(client, ListParams::default()),
            namespaces: Informer::start(client, ListParams::default()),
            plugins: Mutex::default(),
            probes: AtomicU32::default(),
        }
    }

    /// Runs the process with the words of its command. Returns its exit code if it fails.
    pub fn run<'a>(&'a self, command: &'a [String], container: &'a dyn DnsContainer) -> BoxFuture<'a, i32> {
        Box::pin(async move {
            let Err(why) = self.serve(command, container).await;
            container.print(&why);
            1
        })
    }

    /// Returns the ports that the Corefile names.
    pub fn ports(&self) -> BTreeSet<u16> {
        self.plugins().corefile.servers.iter().map(|server| server.port).collect()
    }

    /// Answers a question that `source` has sent to a port, as soon as the server knows the services of the cluster.
    pub fn answer<'a>(
        &'a self,
        question: &'a Question,
        source: Ipv4Addr,
        port: u16,
        container: &'a dyn DnsContainer,
    ) -> BoxFuture<'a, Answer> {
        Box::pin(async move {
            let synced = async {
                futures::join!(self.services.synced(), self.slices.synced(), self.namespaces.synced())
            };
            if tokio::time::timeout(Duration::from_secs(1), synced).await.is_err() {
                container.print(
                    "[ERROR] labkit: cannot list Services, EndpointSlices or namespaces; check the API server and \
                     the ClusterRole system:coredns",
                );
                return Answer::error(ResponseCode::ServFail);
            }
            if question.name.starts_with(PROBE) {
                self.probes.fetch_add(1, Ordering::Relaxed);
            }
            let namespaces = self.namespaces.store().list();
            let objects = Objects {
                services: self.services.store().list(),
                slices: self.slices.store().list(),
                namespaces: namespaces.iter().filter_map(|one| one.metadata.name.clone()).collect(),
            };
            self.plugins().answer(Query { question, source, port, objects: &objects, container }).await
        })
    }

    async fn serve(&self, command: &[String], container: &dyn DnsContainer) -> Result<Infallible, String> {
        let path = corefile_path(command)?;
        let path = path.as_deref();
        let read = || match path {
            None => Ok(KUBEADM_COREFILE.to_owned()),
            Some(path) => container.read(path).map_err(|why| format!("open {path}: {}", why.to_lowercase())),
        };
        let parse =
            |text: &str| Corefile::parse(path.unwrap_or("Corefile"), text, &|path| container.read(path));
        let mut text = read().map_err(|why| format!("loading Caddyfile via flag: {why}"))?;
        let corefile = parse(&text)?;
        corefile.servers.iter().for_each(|server| container.print(&server.address()));
        self.load(corefile, &text, container);
        container.print(&format!("CoreDNS-{COREDNS_VERSION}"));
        container.print("linux/amd64, go1.25.2");
        self.detect_loops(container).await?;
        while let Some(interval) = self.plugins().corefile.reload {
            tokio::time::sleep(interval).await;
            let Some(new) = read().ok().filter(|new| *new != text) else { continue };
            text = new;
            container.print("[INFO] Reloading");
            match parse(&text) {
                Ok(corefile) => {
                    self.load(corefile, &text, container);
                    container.print("[INFO] Reloading complete");
                    self.detect_loops(container).await?;
                }
                Err(why) => {
                    container.print(&format!("[ERROR] Restart failed: {why}"));
                    container.print(&format!(
                        "[ERROR] plugin/reload: Corefile changed but reload failed: starting with listener file \
                         descriptors: {why}"
                    ));
                }
            }
        }
        std::future::pending().await
    }

    fn load(&self, corefile: Corefile, text: &str, container: &dyn DnsContainer) {
        corefile.warnings.iter().for_each(|warning| container.print(&format!("[WARNING] labkit: {warning}")));
        if corefile.reload.is_some() {
            container.print(&format!(
                "[INFO] plugin/reload: Running configuration SHA512 = {:x}",
                HexDisplay(&Sha512::digest(text))
            ));
        }
        *self.plugins.lock() = Arc::new(Plugins::new(corefile));
    }

    /// Asks each server with the plugin `loop` a question. If it comes back twice, the server forwards to itself.
    async fn detect_loops(&self, container: &dyn DnsContainer) -> Result<(), String> {
        let plugins = self.plugins();
        for server in plugins.corefile.servers.iter().filter(|server| server.detects_loops) {
            self.probes.store(0, Ordering::Relaxed);
            let (zone, port) = (&server.zone, server.port);
            let question = Question::new(&format!("{PROBE}.{zone}"), RecordType::A);
            self.answer(&question, Ipv4Addr::LOCALHOST, port, container).await;
            if self.probes.load(Ordering::Relaxed) > 2 {
                return Err(format!(
                    "[FATAL] plugin/loop: Loop (127.0.0.1 -> :{port}) detected for zone \"{zone}.\", see \
                     https://coredns.io/plugins/loop#troubleshooting. Query: \"A {}.\"",
                    question.name
                ));
            }
        }
        Ok(())
    }

    fn plugins(&self) -> Arc<Plugins> {
        self.plugins.lock().clone()
    }
}

/// Returns the value of `-conf`. Without it, the server runs with kubeadm's Corefile.
fn corefile_path(command: &[String]) -> Result<Option<String>, String> {
    let arguments: Vec<&String> = command.iter().skip_while(|word| !word.starts_with('-')).collect();
    let unsupported = |word: &str| {
        let name = word.split_once('=').map_or(word, |(name, _)| name);
        Gap::Option { program: "coredns".to_owned(), option: name.to_owned() }.message()
    };
    match FlagSet::new(Syntax::Go, [Flag::value("conf")]).parse(&arguments) {
        Ok(flags) if flags.operands.is_empty() => Ok(flags.value("conf").map(str::to_owned)),
        Ok(flags) => Err(unsupported(&flags.operands[0])),
        Err(error) if matches!(error.kind, ErrorKind::Unknown(_)) => Err(unsupported(&error.word)),
        Err(error) => Err(error.to_string()),
    }
}
