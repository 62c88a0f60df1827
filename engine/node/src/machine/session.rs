//! Sessions with a running container: `exec` runs a new command, `attach` connects to the first process. Counterpart:
//! the CRI's streaming server, `ExecSync`.

use std::time::Duration;

use bytes::Bytes;
use jiff::Timestamp;
use labkit_client::{Output, ServerSession, Session};
use labkit_sim::Component;
use labkit_sim::watch;
use tokio::sync::mpsc;

use super::process::KILLED;
use super::runtime::{Container, ContainerState, Settings};
use super::{Machine, cgroup, hex_id};
use labkit_images::catalogue::agnhost;
use labkit_shell::{Files, Io, Mount, ProcessContext, Sink, Stdin, Volume, absolute, parent};

/// Parameters of a session. Counterpart: `PodExecOptions`, `PodAttachOptions`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SessionOptions {
    /// The command to run. `None` attaches to the container's first process.
    pub command: Option<Vec<String>>,
    pub stdin: bool,
    pub stdout: bool,
    pub stderr: bool,
    pub tty: bool,
}

/// The reason why a session cannot be opened. The messages are upstream's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    #[error("pod does not exist")]
    NoPod,
    #[error("container not found ({0:?})")]
    NoContainer(String),
    #[error("pod not found ({0:?})")]
    NoSandbox(String),
}

impl SessionError {
    /// HTTP status code of the kubelet's response.
    pub fn code(&self) -> u16 {
        if *self == SessionError::NoPod { 404 } else { 500 }
    }
}

/// A running container, the target of a session.
struct Target {
    uid: String,
    id: String,
    component: Component,
    settings: Settings,
    ended: watch::Receiver<bool>,
}

impl Machine {
    /// Opens a session with a running container.
    pub fn open_session(
        &self,
        namespace: &str,
        pod: &str,
        container: &str,
        options: SessionOptions,
    ) -> Result<Session, SessionError> {
        let target = self.target(namespace, pod, container)?;
        let verb = if options.command.is_some() { "Exec" } else { "Attach" };
        self.record(verb, &format!("{namespace}/{pod}"), container, "");
        let (session, served) = Session::pair();
        let (machine, component) = (self.clone(), target.component.clone());
        match options.command.clone() {
            Some(command) => {
                let place = Place::of_container(machine, target, options.tty);
                drop(component.spawn(exec(place, command, options, served)));
            }
            None => drop(component.spawn(attach(machine, target, options, served))),
        }
        Ok(session)
    }

    /// Runs a command and returns its exit code and output. Returns an error if the command cannot start or exceeds the
    /// timeout.
    pub(crate) async fn exec_sync(
        &self,
        (uid, id): (&str, &str),
        command: &[String],
        timeout: Duration,
    ) -> Result<(i32, String), String> {
        let not_running = || "container not running".to_owned();
        let (component, settings, mut ended) = {
            let mut state = self.locked();
            let component = state.component.clone();
            let container = state.container(uid, id).ok_or_else(not_running)?;
            (component, container.settings.clone(), container.ended.subscribe())
        };
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output };
        let at =
            self.process_context(uid, id, &settings, false, watch::channel(()).1).ok_or_else(not_running)?;
        let command = command.to_vec();
        let exec_id = hex_id(&component);
        let running = component.spawn(async move {
            tokio::select! {
                biased;
                Ok(_) = ended.wait_for(|ended| *ended) => Ok(Ok(KILLED)),
                end = tokio::time::timeout(timeout, labkit_shell::run(&command, at, io)) => end,
            }
        });
        match running.await {
            Ok(Ok(Ok(code))) => {
                let captured = captured.lock().expect("no panic happens under this lock");
                Ok((code, String::from_utf8_lossy(&captured).into_owned()))
            }
            Ok(Ok(Err(why))) => Err(format!("failed to exec in container: {}", start_failed(&exec_id, &why))),
            Ok(Err(_)) => Err(format!("command timed out after {}s", timeout.as_secs())),
            Err(_) => Err(not_running()),
        }
    }

    fn target(&self, namespace: &str, pod: &str, container: &str) -> Result<Target, SessionError> {
        let state = self.locked();
        let named = |key: &labkit_api::ObjectKey| key.namespace == namespace && key.name == pod;
        let mut pods = state.pods.iter().filter(|(_, known)| named(&known.id.key)).peekable();
        if pods.peek().is_none() && !state.reported.values().any(|(key, _)| named(key)) {
            return Err(SessionError::NoPod);
        }
        let runs =
            |run: &&Container| run.name == container && matches!(run.state, ContainerState::Running { .. });
        let found = pods.find_map(|(uid, pod)| Some((uid, pod.containers.iter().find(runs)?)));
        let (uid, run) = found.ok_or_else(|| SessionError::NoContainer(container.to_owned()))?;
        Ok(Target {
            uid: uid.clone(),
            id: run.id.clone(),
            component: state.component.clone(),
            settings: run.settings.clone(),
            ended: run.ended.subscribe(),
        })
    }

    /// Returns the file system of a container. The first access creates it.
    pub(super) fn files(&self, uid: &str, id: &str) -> Option<Files> {
        let now = self.world().clock().now();
        let mut state = self.locked();
        let container = state.container(uid, id)?;
        let files = container.files.get_or_init(|| initial_files(container, now));
        files.root().signal_to(&self.inner.usage_changed);
        Some(files.clone())
    }

    fn close_stdin(&self, uid: &str, id: &str) {
        if let Some(container) = self.locked().container(uid, id) {
            container.console.stdin = None;
        }
    }
}

/// Returns the initial file system, with the files that the kubelet creates and the volumes.
fn initial_files(container: &Container, now: Timestamp) -> Files {
    let settings = &container.settings;
    let host = settings.environment.get("HOSTNAME").map_or("", String::as_str);
    let files = Files::new(now);
    files.seed("/etc/hosts", settings.hosts.as_bytes(), now);
    let parameters = settings
        .sysctls
        .iter()
        .map(|(name, value)| (format!("/proc/sys/{}", name.replace('.', "/")), format!("{value}\n")));
    let limits = cgroup::files(&settings.resources).map(|(path, content)| (path.to_owned(), content));
    let adjustment = format!("{}\n", settings.oom_score_adjustment);
    let of_kernel = parameters.chain(limits).chain([("/proc/1/oom_score_adj".to_owned(), adjustment)]);
    for (path, content) in of_kernel {
        files.make_directories(parent(&path), now).expect("an empty file system has space");
        files.seed(&path, content.as_bytes(), now);
    }
    files.seed("/etc/hostname", format!("{host}\n").as_bytes(), now);
    files.seed("/etc/resolv.conf", settings.resolv_conf.as_bytes(), now);
    files.seed("/etc/passwd", b"root:x:0:0:root:/root:/bin/sh\n", now);
    if container.program.image.has_bash() {
        files.seed("/bin/bash", b"exec sh \"$@\"\n", now);
        files.set_mode("/bin/bash", 0o755).expect("the file is there");
    }
    if let Some(root) = container.program.image.document_root {
        let pages = container.program.image.serves.iter().filter_map(|service| service.paths.get("/"));
        files.make_directories(root, now).expect("an empty file system has space");
        pages.for_each(|page| files.seed(&format!("{root}/index.html"), page.body.as_bytes(), now));
    }
    if container.program.image.has_agnhost() {
        for path in ["/localhost.crt", "/localhost.key"] {
            files.seed(path, b"labkit does not simulate TLS in containers.\n", now);
        }
        for path in agnhost::SCRIPT_PATHS {
            files.seed(path, agnhost::SCRIPT.as_bytes(), now);
            files.set_mode(path, 0o755).expect("the file is there");
        }
    }
    let mut mounts = container.mounts.clone();
    if !settings.termination_message_path.is_empty() {
        let volume = Volume::new(now);
        volume.write("/message", b"", false, now).expect("an empty volume has space");
        let (path, source) = (absolute("/", &settings.termination_message_path), "/message".to_owned());
        mounts.push(Mount { path, volume, source, is_read_only: false });
    }
    files.with_mounts(mounts, settings.has_read_only_root, now)
}

fn start_failed(exec_id: &str, why: &str) -> String {
    format!("failed to start exec {exec_id:?}: {why}")
}

/// Where a command runs: a container, or the machine itself.
pub(super) struct Place {
    pub component: Component,
    /// Whether the container has ended.
    pub ended: watch::Receiver<bool>,
    /// Returns the environment of the command, whose interrupts the channel signals.
    pub context: Box<dyn FnOnce(watch::Receiver<()>) -> Option<ProcessContext> + Send>,
}

impl Place {
    fn of_container(machine: Machine, target: Target, is_terminal: bool) -> Place {
        let Target { uid, id, component, settings, ended } = target;
        let context = Box::new(move |interrupts| {
            machine.process_context(&uid, &id, &settings, is_terminal, interrupts)
        });
        Place { component, ended, context }
    }
}

pub(super) async fn exec(
    mut place: Place,
    command: Vec<String>,
    options: SessionOptions,
    served: ServerSession,
) {
    let ServerSession { mut input, output } = served;
    let sink = |wanted: bool, is_stderr: bool| match wanted {
        true => Sink::Session { to: output.clone(), is_stderr, is_terminal: options.tty },
        false => Sink::Null,
    };
    let stdout = sink(options.stdout, false);
    let stderr = if options.tty { stdout.clone() } else { sink(options.stderr, true) };
    let (keys, stdin) = mpsc::channel::<Bytes>(64);
    let stdin = if options.stdin { Stdin::new(stdin, options.tty) } else { Stdin::from_bytes(b"") };
    let echo = options.tty.then(|| stdout.clone());
    let io = Io { stdin, stdout, stderr };
    let (interrupt, interrupts) = watch::channel(());
    let Some(at) = (place.context)(interrupts) else { return };
    let receiving = async {
        if options.stdin {
            labkit_shell::forward_input(&mut input, keys, echo, &interrupt).await;
        }
        // Discards input after the end of stdin.
        while input.recv().await.is_some() {}
        std::future::pending::<()>().await;
    };
    let end = tokio::select! {
        biased;
        Ok(_) = place.ended.wait_for(|ended| *ended) => Ok(KILLED),
        ended = labkit_shell::run(&command, at, io) => ended,
        () = output.closed() => return,
        () = receiving => return,
    };
    let end = end.map_err(|why| {
        let failed = start_failed(&hex_id(&place.component), &why);
        format!("error executing command in container: failed to exec in container: {failed}")
    });
    let _the_client_may_be_gone = output.send(Output::End(end)).await;
}

async fn attach(machine: Machine, target: Target, options: SessionOptions, served: ServerSession) {
    let ServerSession { mut input, output } = served;
    let (output_receiver, stdin, interrupts) = {
        let mut state = machine.locked();
        let Some(container) = state.container(&target.uid, &target.id) else { return };
        let console = &container.console;
        (container.log.attach(), console.stdin.clone(), console.interrupts.clone())
    };
    let tty = target.settings.tty;
    let mut output_receiver = output_receiver;
    let receiving = async {
        if let Some(stdin) = stdin.filter(|_| options.stdin) {
            let echo = tty.then(|| machine.output(&target.uid, &target.id));
            labkit_shell::forward_input(&mut input, stdin, echo, &interrupts).await;
            if target.settings.stdin_once {
                machine.close_stdin(&target.uid, &target.id);
            }
        }
        while input.recv().await.is_some() {}
        std::future::pending::<()>().await;
    };
    let sending = async {
        while let Some(bytes) = output_receiver.recv().await {
            let bytes = if tty { labkit_shell::for_terminal(&bytes) } else { bytes };
            if options.stdout && output.send(Output::Stdout(bytes)).await.is_err() {
                break;
            }
        }
    };
    let has_ended = tokio::select! {
        biased;
        () = sending => true,
        () = output.closed() => false,
        () = receiving => false,
    };
    if options.stdin && target.settings.stdin_once {
        machine.close_stdin(&target.uid, &target.id);
    }
    if has_ended {
        let _the_client_may_be_gone = output.send(Output::End(Ok(0))).await;
    }
}
