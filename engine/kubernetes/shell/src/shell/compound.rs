//! Branches and loops.

use super::{Flow, Shell};
use crate::streams::Io;
use crate::syntax::{List, Word};
use crate::words;

/// What a loop does after an iteration.
enum LoopStep {
    Next(i32),
    Leave(Flow),
}

impl Shell {
    pub(super) async fn branch(&mut self, branches: &[(List, List)], otherwise: &List, io: Io) -> Flow {
        for (condition, body) in branches {
            match self.condition(condition, io.clone()).await {
                Flow::Next(0) => return self.list(body, io).await,
                Flow::Next(_) => {}
                other => return other,
            }
        }
        self.last = 0;
        self.list(otherwise, io).await
    }

    /// Runs a condition. Its failure does not end the shell, even with `set -e`.
    async fn condition(&mut self, condition: &List, io: Io) -> Flow {
        let ends = std::mem::take(&mut self.options.exit_on_error);
        let flow = self.list(condition, io).await;
        self.options.exit_on_error = ends;
        flow
    }

    pub(super) async fn run_loop(&mut self, until: bool, condition: &List, body: &List, io: Io) -> Flow {
        let mut code = 0;
        loop {
            match self.condition(condition, io.clone()).await {
                Flow::Next(asked) if (asked == 0) != until => {}
                Flow::Next(_) => return Flow::Next(code),
                other => match self.after_iteration(other).await {
                    LoopStep::Next(_) => continue,
                    LoopStep::Leave(flow) => return flow,
                },
            }
            let flow = self.list(body, io.clone()).await;
            match self.after_iteration(flow).await {
                LoopStep::Next(next) => code = next,
                LoopStep::Leave(flow) => return flow,
            }
        }
    }

    pub(super) async fn for_each(&mut self, name: &str, words: Option<&[Word]>, body: &List, io: Io) -> Flow {
        let values = match words {
            None => self.positional.iter().skip(1).cloned().collect(),
            Some(words) => match self.fields(words, &io).await {
                Ok(values) => values,
                Err(message) => return self.failed(&message, &io).await,
            },
        };
        let mut code = 0;
        for value in values {
            if let Err(message) = self.assign(name, value) {
                return self.failed(&message, &io).await;
            }
            let flow = self.list(body, io.clone()).await;
            match self.after_iteration(flow).await {
                LoopStep::Next(next) => code = next,
                LoopStep::Leave(flow) => return flow,
            }
        }
        Flow::Next(code)
    }

    /// Runs `for ((START; CONDITION; STEP))`. An empty condition is true.
    pub(super) async fn count(&mut self, [start, condition, step]: &[Word; 3], body: &List, io: Io) -> Flow {
        if !self.is_bash {
            return self.failed("syntax error: bad for loop variable", &io).await;
        }
        let (mut code, mut change) = (0, start);
        loop {
            let holds = async {
                let text = self.text(change, &io).await?;
                self.arithmetic(&text)?;
                let text = self.text(condition, &io).await?;
                Ok::<bool, String>(text.trim().is_empty() || self.arithmetic(&text)? != 0)
            };
            match holds.await {
                Ok(true) => change = step,
                Ok(false) => return Flow::Next(code),
                Err(message) => return self.failed(&message, &io).await,
            }
            let flow = self.list(body, io.clone()).await;
            match self.after_iteration(flow).await {
                LoopStep::Next(next) => code = next,
                LoopStep::Leave(flow) => return flow,
            }
        }
    }

    async fn after_iteration(&mut self, flow: Flow) -> LoopStep {
        let step = match flow {
            Flow::Next(code) => LoopStep::Next(code),
            Flow::Continue(..=1) => LoopStep::Next(0),
            Flow::Continue(loops) => LoopStep::Leave(Flow::Continue(loops - 1)),
            Flow::Break(..=1) => LoopStep::Leave(Flow::Next(0)),
            Flow::Break(loops) => LoopStep::Leave(Flow::Break(loops - 1)),
            exit => LoopStep::Leave(exit),
        };
        if matches!(step, LoopStep::Next(_)) {
            self.pace.step().await;
        }
        step
    }

    pub(super) async fn case(&mut self, word: &Word, arms: &[(Vec<Word>, List)], io: Io) -> Flow {
        let value = match self.text(word, &io).await {
            Ok(value) => value,
            Err(message) => return self.failed(&message, &io).await,
        };
        for (patterns, body) in arms {
            for pattern in patterns {
                let pattern = match self.pieces(pattern, &io).await {
                    Ok(pieces) => words::pattern(&pieces),
                    Err(message) => return self.failed(&message, &io).await,
                };
                if words::matches(&pattern, &value) {
                    self.last = 0;
                    return self.list(body, io).await;
                }
            }
        }
        Flow::Next(0)
    }
}
