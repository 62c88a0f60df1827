//! Reports the progress of long tasks on stderr: a bar or a spinner on a terminal, plain lines elsewhere, nothing with
//! `--json`.

use std::io::IsTerminal;
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};
use labkit_local::storage::real_time;
use labkit_screen::{Localize, Screen};
use labkit_text::Language;
use parking_lot::Mutex;

/// Minimum time between two plain lines with details.
const DETAIL_INTERVAL: Duration = Duration::from_secs(10);

/// The progress of one task.
#[derive(Debug)]
pub struct Progress {
    bar: Option<ProgressBar>,
    plain: bool,
    language: Language,
    last_detail: Mutex<Instant>,
}

impl Progress {
    /// A task with a known number of steps.
    pub fn of_steps(screen: &Screen, total: u64) -> Progress {
        let style = ProgressStyle::with_template("{spinner:.cyan} {bar:20.cyan/dim} {pos}/{len} {wide_msg}");
        Progress::new(screen, ProgressBar::new(total), style.expect("the template is well formed"))
    }

    /// A task whose message shows the position, such as a time.
    pub fn without_count(screen: &Screen, total: u64) -> Progress {
        let style = ProgressStyle::with_template("{spinner:.cyan} {bar:20.cyan/dim} {wide_msg}");
        Progress::new(screen, ProgressBar::new(total), style.expect("the template is well formed"))
    }

    /// A task of unknown length.
    pub fn spinning(screen: &Screen) -> Progress {
        let style = ProgressStyle::with_template("{spinner:.cyan} {wide_msg}");
        Progress::new(screen, ProgressBar::new_spinner(), style.expect("the template is well formed"))
    }

    fn new(screen: &Screen, bar: ProgressBar, style: ProgressStyle) -> Progress {
        let language = screen.language;
        let last_detail = Mutex::new(real_time::now());
        if screen.json || !std::io::stderr().is_terminal() {
            return Progress { bar: None, plain: !screen.json, language, last_detail };
        }
        bar.set_style(style);
        bar.enable_steady_tick(Duration::from_millis(100));
        Progress { bar: Some(bar), plain: false, language, last_detail }
    }

    /// Lets the spinner turn only when something changes. A process with a second thread can have no forks.
    pub fn without_thread(self) -> Progress {
        if let Some(bar) = &self.bar {
            bar.disable_steady_tick();
        }
        self
    }

    /// Shows what is being done.
    pub fn set_message(&self, text: impl Localize) {
        let text = text.localize(self.language);
        match &self.bar {
            Some(bar) => bar.set_message(text.to_owned()),
            None if self.plain => crate::terminal::print_error(text),
            None => {}
        }
    }

    /// Shows a message that changes often. Without a terminal, most of them are left out.
    pub fn set_detail(&self, text: impl Localize) {
        let mut last = self.last_detail.lock();
        let now = real_time::now();
        if self.bar.is_some() || now.duration_since(*last) >= DETAIL_INTERVAL {
            *last = now;
            self.set_message(text);
        }
    }

    /// Hides the bar while something else is printed.
    pub fn suspend(&self, print: impl FnOnce()) {
        match &self.bar {
            Some(bar) => bar.suspend(print),
            None => print(),
        }
    }

    /// Advances the bar by one step.
    pub fn step(&self) {
        if let Some(bar) = &self.bar {
            bar.inc(1);
        }
    }

    pub fn set_position(&self, done: u64) {
        if let Some(bar) = &self.bar {
            bar.set_position(done);
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}
