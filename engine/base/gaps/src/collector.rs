//! Receives the gaps of some work, and of all the work that it causes. A server's gap thus reaches its client, and that of
//! `ssh NODE COMMAND | wc` reaches the terminal without passing through the pipe.

use std::sync::Arc;

use labkit_sim::{inherited, with_inherited};
use labkit_text::Language;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::gap::Gap;

/// The most different gaps that a collector keeps, and that one command line prints.
const GAPS_MAX: usize = 20;

/// The gaps of a session, a container or a graded run.
#[derive(Debug, Default)]
pub struct Gaps {
    /// The collector of the work that has started this one.
    outer: Option<Arc<Gaps>>,
    /// Whether the owner prints what [`Gaps::take_lines`] returns.
    prints: bool,
    language: Language,
    state: Mutex<State>,
    added: Notify,
}

#[derive(Debug, Default)]
struct State {
    met: Vec<Gap>,
    /// Those of `met` that a program has printed itself.
    printed: Vec<Gap>,
    /// The gaps of the current command line, and how many of them were taken.
    of_command: Vec<Gap>,
    taken: usize,
    /// The gaps that programs of the current command line have put into their own output.
    errors: Vec<OwnError>,
}

#[derive(Debug)]
struct OwnError {
    gap: Gap,
    line: String,
    /// The output in which the line has reached the user. A redirection keeps it from there.
    shown: Option<Vec<u8>>,
}

/// Whether somebody prints a gap already.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mention {
    Missing,
    /// A program prints it, but the user may have redirected that output.
    InOutput,
    Printed,
}

impl Gaps {
    /// Returns a collector that nobody watches. The sessions that its work opens print no gaps either.
    pub fn silent() -> Arc<Gaps> {
        Arc::default()
    }

    /// Returns the collector of a session. Within another session, it leaves the printing to that one, unless it has a
    /// terminal of its own.
    pub fn of_session(outer: Option<Arc<Gaps>>, has_terminal: bool, language: Language) -> Arc<Gaps> {
        let Some(outer) = outer else {
            return Arc::new(Gaps { prints: true, language, ..Gaps::default() });
        };
        let prints = has_terminal && outer.is_watched();
        Arc::new(Gaps { prints, language: outer.language, outer: Some(outer), ..Gaps::default() })
    }

    /// Returns the collector of the current work.
    pub fn current() -> Option<Arc<Gaps>> {
        inherited()
    }

    /// Runs a future, whose gaps this collector receives.
    pub fn collect<F: Future>(self: &Arc<Gaps>, work: F) -> impl Future<Output = F::Output> + use<F> {
        with_inherited(self.clone(), work)
    }

    /// Runs a future that has no collector, as a server does for clients that are not part of the simulation.
    pub fn detach<F: Future>(work: F) -> impl Future<Output = F::Output> {
        with_inherited(Arc::new(()), work)
    }

    /// Adds a gap from outside of the collected work.
    pub fn insert(&self, gap: &Gap) {
        self.add(gap, Mention::Missing);
    }

    /// Returns the different gaps so far, oldest first.
    pub fn met(&self) -> Vec<Gap> {
        self.state.lock().met.clone()
    }

    /// Returns those that no program has printed itself.
    pub fn unprinted(&self) -> Vec<Gap> {
        let state = self.state.lock();
        state.met.iter().filter(|gap| !state.printed.contains(gap)).cloned().collect()
    }

    /// Waits until there may be lines to take.
    pub async fn added(&self) {
        self.added.notified().await;
    }

    /// Returns the lines to print since the last call.
    pub fn take_lines(&self) -> String {
        let mut state = self.state.lock();
        let lines =
            state.of_command[state.taken..].iter().map(|gap| gap.line(self.language) + "\n").collect();
        state.taken = state.of_command.len();
        lines
    }

    /// Like [`Gaps::take_lines`], before a prompt. It adds the gaps that were in redirected output. If the next command
    /// meets the same gaps, they are printed again.
    pub fn end_command(&self) -> String {
        let mut state = self.state.lock();
        for error in std::mem::take(&mut state.errors) {
            if error.shown.is_none() {
                remember(&mut state.of_command, &error.gap);
            }
        }
        drop(state);
        let lines = self.take_lines();
        let mut state = self.state.lock();
        state.of_command.clear();
        state.taken = 0;
        lines
    }

    /// Notes output that is on its way to the user. Returns whether it only repeats an error that names a gap.
    pub fn note_output(&self, output: &[u8]) -> bool {
        let mut state = self.state.lock();
        let mut is_repeated = false;
        for error in &mut state.errors {
            match &error.shown {
                Some(shown) => is_repeated |= shown == output,
                None if String::from_utf8_lossy(output).contains(&error.line) => {
                    error.shown = Some(output.to_vec());
                }
                None => {}
            }
        }
        is_repeated
    }

    pub(crate) fn add(&self, gap: &Gap, mut mention: Mention) {
        let mut state = self.state.lock();
        remember(&mut state.met, gap);
        if mention != Mention::Missing {
            remember(&mut state.printed, gap);
        }
        if self.prints {
            match mention {
                Mention::Missing => {
                    remember(&mut state.of_command, gap);
                    self.added.notify_one();
                }
                Mention::InOutput => state.expect_error(gap),
                Mention::Printed => {}
            }
            mention = Mention::Printed;
        }
        drop(state);
        if let Some(outer) = &self.outer {
            outer.add(gap, mention);
        }
    }

    fn is_watched(&self) -> bool {
        self.prints || self.outer.as_ref().is_some_and(|outer| outer.is_watched())
    }
}

impl State {
    fn expect_error(&mut self, gap: &Gap) {
        if self.errors.len() < GAPS_MAX && self.errors.iter().all(|error| error.gap != *gap) {
            self.errors.push(OwnError { gap: gap.clone(), line: gap.line(Language::En), shown: None });
        }
    }
}

fn remember(gaps: &mut Vec<Gap>, gap: &Gap) {
    if gaps.len() > GAPS_MAX || gaps.contains(gap) {
        return;
    }
    gaps.push(if gaps.len() == GAPS_MAX { Gap::More } else { gap.clone() });
}

#[cfg(test)]
mod tests {
    use labkit_sim::Pace;

    use super::*;

    const LINE: &str = "labkit: a is not simulated\n";

    fn terminal() -> Arc<Gaps> {
        Gaps::of_session(None, true, Language::En)
    }

    fn run_in(gaps: &Arc<Gaps>, work: impl FnOnce()) {
        labkit_sim::run(Pace::Virtual, 1, |_| gaps.collect(async { work() }));
    }

    #[test]
    fn a_gap_is_printed_once_for_each_command_line() {
        let gaps = terminal();
        for _ in 0..2 {
            run_in(&gaps, || (0..1_000_000).for_each(|_| Gap::feature("a").report()));
            assert_eq!(gaps.take_lines(), LINE);
            run_in(&gaps, || Gap::feature("a").report());
            assert_eq!(gaps.end_command(), "");
        }
    }

    #[test]
    fn many_different_gaps_end_with_a_line_that_says_so() {
        let gaps = terminal();
        run_in(&gaps, || (0..1000).for_each(|number| Gap::feature(number).report()));
        assert_eq!(gaps.take_lines().lines().count(), GAPS_MAX + 1);
        assert_eq!(gaps.met().last(), Some(&Gap::More));
    }

    #[test]
    fn only_the_innermost_terminal_prints() {
        for (has_terminal, lines) in [(true, ["", LINE]), (false, [LINE, ""])] {
            let outer = terminal();
            let inner = Gaps::of_session(Some(outer.clone()), has_terminal, Language::En);
            run_in(&inner, || Gap::feature("a").report());
            assert_eq!([outer.take_lines(), inner.take_lines()], lines);
            assert_eq!(outer.met(), [Gap::feature("a")]);
        }
    }

    #[test]
    fn a_replay_prints_nothing() {
        let replay = Gaps::silent();
        let session = Gaps::of_session(Some(replay.clone()), true, Language::En);
        run_in(&session, || Gap::feature("a").report());
        assert_eq!(session.take_lines(), "");
        assert_eq!(replay.unprinted(), [Gap::feature("a")]);
    }

    #[test]
    fn a_gap_that_a_program_prints_is_not_repeated() {
        let gaps = terminal();
        run_in(&gaps, || assert_eq!(Gap::feature("a").message() + "\n", LINE));
        assert!(!gaps.note_output(LINE.as_bytes()));
        assert!(gaps.note_output(LINE.as_bytes()));
        assert_eq!(gaps.end_command(), "");
        assert_eq!(gaps.met(), [Gap::feature("a")]);
    }

    #[test]
    fn a_gap_in_redirected_output_is_printed_at_the_end() {
        let gaps = terminal();
        run_in(&gaps, || drop(Gap::feature("a").message()));
        assert_eq!(gaps.take_lines(), "");
        assert_eq!(gaps.end_command(), LINE);
    }
}
