//! Opens the files of `vi`, `nano` and `kubectl edit` in the page's editor.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::shell::Editor;
use labkit_text::text;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::messages::{Outbox, ToPage};

/// The edits that wait for a page. Clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct Edits(Arc<Mutex<Waiting>>);

#[derive(Debug, Default)]
struct Waiting {
    last_id: u64,
    answers: BTreeMap<u64, oneshot::Sender<Option<String>>>,
}

impl Edits {
    /// Returns the editor for the programs in a terminal.
    pub fn editor(&self, terminal: u32, outbox: Outbox) -> Arc<dyn Editor> {
        Arc::new(PageEditor { terminal, outbox, edits: self.clone(), last: Mutex::default() })
    }

    /// Passes the edited text to the program that waits for it. If the program has ended meanwhile, the page gets
    /// `editCancelled` and keeps its text.
    pub fn answer(&self, id: u64, text: Option<String>) {
        if let Some(answer) = self.0.lock().answers.remove(&id) {
            let _ = answer.send(text);
        }
    }
}

#[derive(Debug)]
struct PageEditor {
    terminal: u32,
    outbox: Outbox,
    edits: Edits,
    /// The result of the last edit, as a download.
    last: Mutex<Option<ToPage>>,
}

/// Cancels an edit if its program ends before the page answers.
struct OpenEdit<'a> {
    id: u64,
    editor: &'a PageEditor,
}

impl Drop for OpenEdit<'_> {
    fn drop(&mut self) {
        if self.editor.edits.0.lock().answers.remove(&self.id).is_some() {
            self.editor.outbox.send(&ToPage::EditCancelled { id: self.id });
        }
    }
}

impl PageEditor {
    fn open(
        &self,
        program: String,
        file: &str,
        text: &str,
        answer: oneshot::Sender<Option<String>>,
    ) -> OpenEdit<'_> {
        let mut waiting = self.edits.0.lock();
        waiting.last_id += 1;
        let id = waiting.last_id;
        let terminal = self.terminal;
        waiting.answers.insert(id, answer);
        self.outbox.send(&ToPage::Edit {
            id,
            terminal,
            program,
            file: file.to_owned(),
            text: text.to_owned(),
        });
        OpenEdit { id, editor: self }
    }
}

impl Editor for PageEditor {
    fn edit<'a>(
        &'a self,
        program: &str,
        file: &'a str,
        content: &'a [u8],
    ) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let program = program.to_owned();
        Box::pin(async move {
            let old = str::from_utf8(content).map_err(|_| {
                text!("the editor opens only text files in UTF-8").in_language(self.outbox.language)
            })?;
            let (answer, answered) = oneshot::channel();
            let _open = self.open(program, file, old, answer);
            let Ok(Some(text)) = answered.await else { return Ok(content.to_vec()) };
            let name = file.rsplit('/').next().unwrap_or(file).to_owned();
            *self.last.lock() = Some(ToPage::Download { name, text: text.clone() });
            Ok(text.into_bytes())
        })
    }

    fn keep_copy(&self) {
        if let Some(download) = self.last.lock().take() {
            self.outbox.send(&download);
        }
    }
}
