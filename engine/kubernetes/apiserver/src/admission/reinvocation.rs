//! Runs the first phase of admission again after a webhook or a mutating policy changed the object, because earlier
//! plugins, policies and webhooks have not seen the change. Counterparts: `admission/reinvocation.go`,
//! `plugin/webhook/mutating/reinvocationcontext.go`, `plugin/policy/mutating/reinvocationcontext.go`.

use std::collections::BTreeSet;

use labkit_api::Object;
use parking_lot::{Mutex, MutexGuard};

/// What the mutators of one request did: webhooks and mutating policies. The first phase runs at most twice.
#[derive(Debug, Default)]
pub(crate) struct Reinvocation(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    is_second_run: bool,
    is_changed: bool,
    /// The object after the last mutator of the first run.
    output: Option<Object>,
    /// Called mutators with `reinvocationPolicy: IfNeeded` that have seen every change so far.
    called: BTreeSet<String>,
    /// Called mutators with `reinvocationPolicy: IfNeeded` that missed a later change and must be called again.
    outdated: BTreeSet<String>,
}

impl State {
    fn mark_outdated(&mut self) {
        let called = std::mem::take(&mut self.called);
        self.outdated.extend(called);
    }
}

impl Reinvocation {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }

    /// Whether the first phase must run again. Returns true at most once.
    pub fn begin_second_run(&self) -> bool {
        let mut state = self.state();
        let begins = state.is_changed && !state.is_second_run;
        state.is_second_run |= begins;
        begins
    }

    /// Returns the number of the run in audit annotations.
    pub fn round(&self) -> u8 {
        self.state().is_second_run.into()
    }

    /// Compares the object with the one after the first run. If other plugins changed it, the mutators must see it again.
    pub fn begin_calls(&self, object: &Object) {
        let mut state = self.state();
        if state.is_second_run && state.output.as_ref() != Some(object) {
            state.mark_outdated();
        }
    }

    /// Whether to call a mutator. The second run calls only the mutators that missed a change.
    pub fn allows(&self, mutator: &str) -> bool {
        let state = self.state();
        !state.is_second_run || state.outdated.contains(mutator)
    }

    /// Records a call. `is_repeatable` is true if the mutator has `reinvocationPolicy: IfNeeded`.
    pub fn record_call(&self, mutator: &str, has_changed: bool, is_repeatable: bool) {
        let mut state = self.state();
        if has_changed {
            state.mark_outdated();
            state.is_changed = true;
        }
        if is_repeatable {
            state.called.insert(mutator.to_owned());
        }
    }

    /// Requests a second run for all `IfNeeded` mutators called so far, even if nothing changed. Upstream does so after
    /// every mutating policy.
    pub fn repeat_all(&self) {
        let mut state = self.state();
        if !state.is_second_run {
            state.mark_outdated();
            state.is_changed = true;
        }
    }

    /// Stores the object after the last mutator, if there will be a second run.
    pub fn end_calls(&self, object: &Object) {
        let mut state = self.state();
        if state.is_changed && !state.is_second_run {
            state.output = Some(object.clone());
        }
    }
}
