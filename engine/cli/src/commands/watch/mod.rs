//! `labkit watch`: checks the lab after every change and shows the results. On a terminal it also accepts keys.

mod input;
mod view;

use std::time::Duration;

use labkit_commands::arguments::LabSelector;
use labkit_commands::watch::{Page, task_rows};
use labkit_commands::{check, hint, lesson};
use labkit_live::protocol::replies::{CheckResults, CheckUpdate};
use labkit_live::protocol::requests;
use labkit_local::daemon::ask_if_running;
use labkit_local::storage::LabState;
use labkit_local::storage::running::select_lab;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;
use tokio::time::Instant;

use crate::arguments::Global;
use crate::commands::home;
use crate::control::block_on;
use crate::terminal::resized;
use input::{InputEvent, Key, TerminalInput};
use view::View;

/// Minimum time between two checks. It keeps the delay of a change well below 200 ms.
const PAUSE_MIN: Duration = Duration::from_millis(80);

/// The pause after a check is at least this many times as long as the check took.
const PAUSE_PER_CHECK: u32 = 2;

/// Delay before reconnecting to a lab that does not answer, for example during a reset.
const RECONNECT_DELAY: Duration = Duration::from_millis(50);

/// Delay before asking again after a real cluster has failed.
const OUTAGE_DELAY: Duration = Duration::from_secs(2);

pub fn run(screen: &Screen, global: &Global, selector: &LabSelector) -> Outcome {
    let lab = select_lab(selector)?;
    block_on(async {
        let mut input = TerminalInput::listen(View::is_page(screen))?;
        let view = View::open(screen, input.has_keys());
        let mut watch = Watch {
            global,
            lab: &lab,
            view,
            last: None,
            is_in_outage: false,
            last_change: None,
            next_check: Instant::now(),
        };
        let reason = watch.run(&mut input).await?;
        let Watch { view, last, .. } = watch;
        // Restore the terminal before the summary is printed.
        drop((view, input));
        let screen = resized(screen);
        let mut closing = Vec::new();
        if matches!(reason, ExitReason::AllDone)
            && !screen.json
            && let Ok(Some(earned)) = ask_if_running(&lab, requests::Lesson { now: false }).await
        {
            closing = lesson::earned(&screen, &earned);
        }
        Ok(print_summary(&screen, &reason, last.as_ref(), &closing))
    })
}

/// Why watching has ended.
enum ExitReason {
    Quit,
    LabEnded,
    AllDone,
}

struct Watch<'a> {
    global: &'a Global,
    lab: &'a LabState,
    view: View<'a>,
    last: Option<CheckResults>,
    /// Whether the lab's real cluster has failed since the last results.
    is_in_outage: bool,
    /// Last change count that was shown. `None` makes the next check start at once.
    last_change: Option<u64>,
    /// Earliest time of the next check.
    next_check: Instant,
}

impl Watch<'_> {
    async fn run(&mut self, input: &mut TerminalInput) -> Result<ExitReason, Failure> {
        loop {
            let lab = self.lab;
            let last_change = self.last_change;
            let next_check = self.next_check;
            let reply = async {
                tokio::time::sleep_until(next_check).await;
                ask_if_running(lab, requests::CheckOnChange { after: last_change }).await
            };
            let reason = tokio::select! {
                biased;
                event = input.next_event() => self.handle_event(event, input).await,
                reply = reply => match reply {
                    Err(failure) if self.lab.is_on_real_cluster() => {
                        self.handle_outage(&failure);
                        None
                    }
                    reply => self.handle_update(reply?),
                },
            };
            if let Some(reason) = reason {
                return Ok(reason);
            }
        }
    }

    fn handle_outage(&mut self, failure: &Failure) {
        if !self.is_in_outage {
            self.is_in_outage = true;
            self.view.show_outage(text!(
                "{why}. The checks continue when the cluster is back.",
                why = failure.message
            ));
        }
        self.next_check = Instant::now() + OUTAGE_DELAY;
    }

    fn handle_update(&mut self, update: Option<CheckUpdate>) -> Option<ExitReason> {
        let Some(update) = update else {
            // The lab may be restarting. The next check must not wait for a change.
            self.last_change = None;
            self.next_check = Instant::now() + RECONNECT_DELAY;
            return (!self.lab.is_running()).then_some(ExitReason::LabEnded);
        };
        self.is_in_outage = false;
        self.last_change = Some(update.change_count);
        self.next_check =
            Instant::now() + PAUSE_MIN.max(Duration::from_millis(update.took_ms) * PAUSE_PER_CHECK);
        self.view.show(&update);
        let is_done = update.checked.current_task.is_none();
        self.last = Some(update.checked);
        is_done.then_some(ExitReason::AllDone)
    }

    async fn handle_event(&mut self, event: InputEvent, input: &mut TerminalInput) -> Option<ExitReason> {
        match event {
            InputEvent::Quit => return Some(ExitReason::Quit),
            InputEvent::Resized => self.view.redraw(),
            InputEvent::Suspend => {
                self.view.leave();
                input.suspend();
                self.view.enter();
            }
            InputEvent::Key(Key::Quit) if !self.view.has_overlay() => return Some(ExitReason::Quit),
            InputEvent::Key(key) => {
                tokio::select! {
                    biased;
                    // Ctrl-C works even if the lab does not answer.
                    () = wait_for_quit(input) => return Some(ExitReason::Quit),
                    () = self.handle_key(key) => {}
                }
            }
        }
        None
    }

    async fn handle_key(&mut self, key: Key) {
        match key {
            Key::Up => self.view.change_page(|page| page.scroll(-1)),
            Key::Down => self.view.change_page(|page| page.scroll(1)),
            Key::Quit | Key::Other => self.view.change_page(Page::close_overlay),
            Key::Check => {
                self.view.change_page(Page::close_overlay);
                self.check_now();
            }
            Key::Task | Key::Hint | Key::Labs => match self.overlay_rows(key).await {
                Ok(Some(rows)) => self.view.change_page(|page| page.open_overlay(rows)),
                Ok(None) => {}
                Err(failure) => self.view.show_note(failure.message),
            },
            Key::Next => self.next_task().await,
        }
    }

    /// Makes the next check start at once, even without a change.
    fn check_now(&mut self) {
        self.last_change = None;
        self.next_check = Instant::now();
    }

    /// Begins the next task. If the current one has no full marks, the key must be pressed twice, and the first press
    /// explains what it costs.
    async fn next_task(&mut self) {
        let Some(checked) = &self.last else { return };
        let Some(task) = checked.current_task.map(|index| &checked.tasks[index]) else { return };
        let (points, points_max) = task.points();
        // For the last task, the lab replies that there is no next one.
        let is_last = task.id == checked.tasks[checked.tasks.len() - 1].id;
        let is_confirmed = self.view.take_task_to_confirm().as_ref() == Some(&task.id);
        if !is_confirmed && !is_last && !checked.is_waiting {
            let text = match checked.exam {
                Some(_) => text!("Press n again to begin the next task. You cannot return to this one."),
                None => text!(
                    "You have earned {points} of {points_max} points for this task. Press n again to make this score final and begin the next task."
                ),
            };
            let id = task.id.clone();
            return self.view.change_page(|page| page.ask_to_confirm(id, text));
        }
        match ask_if_running(self.lab, requests::Next {}).await {
            Ok(_) => self.check_now(),
            Err(failure) => self.view.show_note(failure.message),
        }
    }

    /// Returns the text that a key opens, or `None` if there is nothing to show now.
    async fn overlay_rows(&self, key: Key) -> Result<Option<Vec<String>>, Failure> {
        let Some(screen) = self.view.screen() else { return Ok(None) };
        Ok(match key {
            Key::Task => self.last.as_ref().map(|checked| task_rows(screen, checked)),
            Key::Hint => {
                let hints = ask_if_running(self.lab, requests::Hint {}).await?;
                hints.map(|hints| hint::page(screen, &hints))
            }
            Key::Labs => Some(home::labs(screen, self.global)?),
            _ => None,
        })
    }
}

/// Waits for Ctrl-C or `q`.
async fn wait_for_quit(input: &mut TerminalInput) {
    while !matches!(input.next_event().await, InputEvent::Quit | InputEvent::Key(Key::Quit)) {}
}

/// Prints the points and the next step. `closing` is the lab's closing section, if the student has earned it.
fn print_summary(
    screen: &Screen,
    reason: &ExitReason,
    last: Option<&CheckResults>,
    closing: &[String],
) -> Exit {
    let exit = last.map_or(Exit::Failed, CheckResults::exit);
    if screen.json {
        return exit;
    }
    if let Some(checked) = last {
        screen.print(check::points(screen, checked));
    }
    for line in closing {
        screen.print(line);
    }
    let is_practice = last.is_some_and(|checked| checked.cluster.is_some());
    let text = match reason {
        ExitReason::Quit => {
            text!("The lab is still running. To watch it again: labkit watch. To stop it: labkit stop.")
        }
        ExitReason::LabEnded if is_practice => text!("The lab has ended."),
        ExitReason::AllDone if is_practice => check::end_of_practice(),
        ExitReason::LabEnded => text!("The lab has ended. Run labkit timeline to see what happened."),
        ExitReason::AllDone => check::all_done(screen),
    };
    screen.print_prose(&text);
    exit
}
