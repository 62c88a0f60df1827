//! `down` and `up`: the state of a component.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator, text_verb};
use labkit_sim::ComponentState;
use labkit_text::{Text, text};

use crate::check_verb::{CheckVerb, Input, Sort};
use crate::verbs::during::{During, names};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Availability {
    Up,
    Down,
}

impl Availability {
    /// Returns `None` for a component that does not exist, such as a member that was removed from etcd.
    fn of(component: &str, run: &Run) -> Option<Availability> {
        if outage(component).holds(run) {
            return Some(Availability::Down);
        }
        exists(component, run).then_some(Availability::Up)
    }

    fn text(self) -> Text {
        match self {
            Availability::Down => text!("not running"),
            Availability::Up => text!("running", context = "state of a component"),
        }
    }
}

/// Defines a verb whose value is a component, which must have the availability `$wanted`.
macro_rules! component_state {
    ($Name:ident, $wanted:expr) => {
        text_verb! { $Name, {"type": "string", "minLength": 1} }

        impl CheckVerb for $Name {
            fn input(&self) -> Input {
                Input::State
            }

            fn sort(&self) -> Sort {
                Sort::State
            }

            fn needed(&self) -> Vec<ObjectRef> {
                Vec::new()
            }

            fn is_outcome(&self) -> bool {
                true
            }

            fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
                Box::pin(async move { judge(&self.0, $wanted, run) })
            }

            fn validate(&self, at: &str, validator: &mut Validator<'_>) {
                outage(&self.0).validate(at, validator);
            }
        }
    };
}

component_state!(Down, Availability::Down);
component_state!(Up, Availability::Up);

impl Up {
    /// Names each replica that is not running, with the command that brings it back.
    pub(crate) fn advice(&self, run: &Run) -> Vec<Text> {
        let mut advice = Vec::new();
        for info in run.simulation().components() {
            let component = info.target.component();
            if !names(&self.0, &component) {
                continue;
            }
            match info.state {
                ComponentState::Running => {}
                ComponentState::Paused => {
                    advice.push(text!("{component} is paused. To let it continue, run `labkit fault heal`."));
                }
                ComponentState::Killed => advice.push(text!(
                    "{component} is not running. To start it, run `labkit fault start {component}`."
                )),
            }
        }
        advice
    }
}

fn outage(component: &str) -> During {
    During { down: Some(component.to_owned()), ..During::default() }
}

fn exists(component: &str, run: &Run) -> bool {
    run.simulation().components().iter().any(|info| names(component, &info.target.component()))
}

fn judge(component: &str, wanted: Availability, run: &Run) -> CheckResult {
    let found = Availability::of(component, run);
    let fact = Fact::new("", found.map(Availability::text)).wanting(wanted.text());
    let finding = Finding::about(component, vec![fact]).with_command("labkit status".to_owned());
    CheckResult::one(found == Some(wanted), finding)
}
