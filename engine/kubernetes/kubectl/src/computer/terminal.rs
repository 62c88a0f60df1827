//! The standard streams of this process, its terminal and signals, and the user's editor.

use std::io::{self, ErrorKind, IsTerminal, Read, Write};
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_shell::{Sink, Stdin};
use nix::sys::termios::{SetArg, Termios, cfmakeraw, tcgetattr, tcsetattr};
use parking_lot::Mutex;
use tokio::signal::unix::SignalKind;
use tokio::sync::mpsc;

use crate::error::os_message;

/// The size of the chunks in which kubectl sends input to a container.
pub(super) const CHUNK_BYTES: usize = 32 << 10;

/// Starts a thread that reads the standard input. It ends with the process, because a read cannot be interrupted.
pub(super) fn read_stdin() -> Stdin {
    let (sender, chunks) = mpsc::channel(1);
    let read = move || {
        let mut buffer = vec![0; CHUNK_BYTES];
        while let Ok(length @ 1..) = io::stdin().read(&mut buffer)
            && sender.blocking_send(Bytes::copy_from_slice(&buffer[..length])).is_ok()
        {}
    };
    std::thread::Builder::new().spawn(read).expect("the process can have a second thread");
    Stdin::new(chunks, io::stdin().is_terminal())
}

/// Returns a sink for `io::stdout` or `io::stderr`.
pub(super) fn sink<W: Write + 'static>(stream: fn() -> W) -> Sink {
    let send = move |bytes: Bytes| -> BoxFuture<'static, bool> {
        let written = stream().write_all(&bytes).and_then(|()| stream().flush());
        if let Some(error) = written.as_ref().err().filter(|error| error.kind() != ErrorKind::BrokenPipe) {
            let _ = writeln!(io::stderr(), "error: write /dev/stdout: {}", os_message(error));
        }
        Box::pin(std::future::ready(written.is_ok()))
    };
    // The terminal's driver adds the carriage returns.
    Sink::Session { send: Arc::new(send), is_terminal: false, is_data: true }
}

pub(super) fn signal(kind: SignalKind) -> BoxFuture<'static, ()> {
    let signals = tokio::signal::unix::signal(kind);
    Box::pin(async move {
        match signals {
            Ok(mut signals) => _ = signals.recv().await,
            Err(_) => std::future::pending().await,
        }
    })
}

/// Restores the settings of the terminal when it is dropped. The mutex makes it `Sync`.
pub(super) struct RawMode(Mutex<Termios>);

impl RawMode {
    /// Returns `None` if the standard input is not a terminal.
    pub fn enter() -> Option<RawMode> {
        let original = tcgetattr(io::stdin()).ok()?;
        let mut raw = original.clone();
        cfmakeraw(&mut raw);
        tcsetattr(io::stdin(), SetArg::TCSANOW, &raw).ok()?;
        Some(RawMode(Mutex::new(original)))
    }
}

impl Drop for RawMode {
    fn drop(&mut self) {
        // The terminal may be gone.
        let _ = tcsetattr(io::stdin(), SetArg::TCSANOW, self.0.get_mut());
    }
}

/// Runs an editor on a file. A command with quotes is run by the shell; any other is split at its spaces.
pub(super) async fn edit(editor: String, path: &str) -> Result<(), String> {
    let script = format!("{editor} \"$0\"");
    let words: Vec<&str> = if editor.contains(['"', '\'', '\\']) {
        vec!["sh", "-c", &script]
    } else {
        editor.split(' ').collect()
    };
    let status = tokio::process::Command::new(words[0]).args(&words[1..]).arg(path).status().await;
    match status {
        Ok(status) if status.success() => Ok(()),
        Err(error) if error.kind() == ErrorKind::NotFound && !words[0].contains('/') => {
            Err(format!("unable to launch the editor {editor:?}"))
        }
        _ => Err(format!("there was a problem with the editor {editor:?}")),
    }
}
