//! Serves the pages of `labkit book serve`: a running lab over its control socket, and playgrounds.

use labkit_course::LabFolder;
use labkit_live::LiveLab;
use labkit_text::{Language, Text};
use labkit_workbench::page::{self, Channel};
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncWriteExt};
use tokio::net::unix::OwnedWriteHalf;

use super::Daemon;

/// Exchanges the messages of a page, one per line, until it disconnects or the lab's world ends.
pub(super) async fn serve(
    daemon: &Daemon,
    language: Language,
    mut notes: Vec<Text>,
    input: impl AsyncBufRead + Unpin,
    mut output: OwnedWriteHalf,
) {
    let moved = daemon.moved.lock().take();
    notes.extend(daemon.differing_steps.iter().map(|step| LiveLab::different_result(step)));
    let (mut channel, to_lab, mut from_lab) = Channel::open();
    let receiving = async {
        let mut lines = input.lines();
        while let Ok(Some(line)) = lines.next_line().await {
            to_lab.send(line).expect("the channel exists");
        }
    };
    let sending = async {
        while let Some(message) = from_lab.recv().await {
            if output.write_all((message + "\n").as_bytes()).await.is_err() {
                return;
            }
        }
    };
    tokio::select! {
        biased;
        () = page::serve(daemon.lab.clone(), language, &notes, moved, &mut channel) => {}
        () = sending => {}
        () = receiving => {}
    }
}

/// Runs a playground until its page disconnects.
pub fn run_playground(start: page::Start, channel: Channel) {
    run_standalone(&start, page::playground(start.shape), channel);
}

/// Runs a lab on this thread until its page disconnects. It opens no ports, and the page stores its work.
pub(super) fn run_standalone(start: &page::Start, lab: LabFolder, channel: Channel) {
    let machine = std::sync::Arc::new(super::host::ThisMachine::new());
    let secret = super::random_number();
    let mut next = page::Standalone::new(start, lab, machine, channel, secret);
    while let Some(lab) = next {
        let seed = lab.seed().unwrap_or_else(super::random_seed);
        let secret = lab.secret();
        next = labkit_sim::run_with_secret(labkit_sim::Pace::Wall, seed, secret, |world| lab.run(world));
    }
}
