//! A terminal on the workstation that nobody watches.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::SessionOptions;
use labkit_cluster::shell::Editor;
use labkit_live::LiveLab;
use labkit_sim::watch;
use tokio::sync::mpsc;

use crate::workstation;

/// Maximum size of the output that is kept, in bytes.
const TEXT_MAX: usize = 16 << 10;

/// Dropping it leaves its command running.
pub(super) struct Terminal {
    keys: mpsc::Sender<Input>,
    screen: watch::Sender<Screen>,
}

/// What has happened since the last input.
#[derive(Debug, Default, Clone)]
pub(super) struct Screen {
    pub text: String,
    pub has_opened_editor: bool,
    pub has_ended: bool,
}

/// An editor that is closed at once.
#[derive(Debug)]
struct IdleEditor(watch::Sender<Screen>);

impl Editor for IdleEditor {
    fn edit<'a>(&'a self, _: &str, _: &'a str, content: &'a [u8]) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        self.0.send_modify(|screen| screen.has_opened_editor = true);
        Box::pin(async { Ok(content.to_vec()) })
    }
}

impl Terminal {
    pub fn open(live: &Arc<LiveLab>) -> Terminal {
        let screen = watch::Sender::new(Screen::default());
        let language = live.options().language;
        let options = SessionOptions {
            editor: Some(Arc::new(IdleEditor(screen.clone()))),
            language,
            ..SessionOptions::on_machine(Vec::new(), true)
        };
        let Session { input, mut output } = workstation::open(live, language, None).open_session(options);
        let terminal = Terminal { keys: input.clone(), screen: screen.clone() };
        labkit_sim::spawn(async move {
            // The shell would end with its input.
            let _input = input;
            while let Some(Output::Stdout(bytes) | Output::Stderr(bytes)) = output.recv().await {
                screen.send_modify(|screen| screen.append(&bytes));
            }
            screen.send_modify(|screen| screen.has_ended = true);
        });
        terminal
    }

    /// Types keys, and waits until `is_done` or the end of the shell. Returns `None` if that takes longer than `patience`.
    pub async fn press(
        &self,
        keys: &str,
        patience: Duration,
        is_done: impl Fn(&Screen) -> bool,
    ) -> Option<Screen> {
        self.screen
            .send_modify(|screen| *screen = Screen { has_ended: screen.has_ended, ..Screen::default() });
        let mut updates = self.screen.subscribe();
        let done = async {
            // The shell may have exited, which the screen shows.
            let _ = self.keys.send(Input::Stdin(keys.replace('\n', "\r").into())).await;
            updates
                .wait_for(|screen| screen.has_ended || is_done(screen))
                .await
                .ok()
                .map(|screen| screen.clone())
        };
        tokio::time::timeout(patience, done).await.ok()?
    }
}

impl Screen {
    fn append(&mut self, bytes: &[u8]) {
        self.text.push_str(&String::from_utf8_lossy(bytes).replace('\r', ""));
        let surplus = self.text.ceil_char_boundary(self.text.len().saturating_sub(TEXT_MAX));
        self.text.drain(..surplus);
    }

    /// Whether a shell waits for a command. It may be one in a container or on a node.
    pub fn has_prompt(&self) -> bool {
        self.text.contains('\n') && (self.text.ends_with("# ") || self.text.ends_with("$ "))
    }
}
