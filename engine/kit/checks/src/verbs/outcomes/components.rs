//! `down` and `up`: the state of a component.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_run::state::Run;
use labkit_run::words::Words;
use labkit_run::{CheckResult, Secrets, Validator, text_verb};
use labkit_text::{Text, text};

use crate::check_verb::{CheckVerb, Input};
use crate::verbs::during::{During, in_words, names};

macro_rules! component_state {
    ($Name:ident, $is_down:literal) => {
        text_verb! { $Name, {"type": "string", "minLength": 1} }

        impl CheckVerb for $Name {
            fn input(&self) -> Input {
                Input::State
            }

            fn is_outcome(&self) -> bool {
                true
            }

            fn goal(&self, words: Words<'_>) -> Option<Text> {
                Some(statement(&self.0, $is_down, words))
            }

            fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
                Box::pin(async move {
                    let is_down = outage(&self.0).holds(run);
                    if !is_down && !exists(&self.0, run) {
                        return missing(&self.0, run.words(secrets));
                    }
                    CheckResult::one(is_down == $is_down, "", statement(&self.0, is_down, run.words(secrets)))
                })
            }

            fn validate(&self, at: &str, validator: &mut Validator<'_>) {
                outage(&self.0).validate(at, validator);
            }
        }
    };
}

component_state!(Down, true);
component_state!(Up, false);

impl Down {
    /// The title if the component may run again by the end of the task.
    pub(crate) fn deed_title(&self, words: Words<'_>) -> Text {
        text!("You stopped {owner}", owner = owner(&self.0, words))
    }
}

fn outage(component: &str) -> During {
    During { down: Some(component.to_owned()), ..During::default() }
}

fn exists(component: &str, run: &Run) -> bool {
    run.cluster.components().iter().any(|info| names(component, &info.target.component()))
}

/// A component that does not exist, such as a member that was removed from etcd, is neither up nor down.
fn missing(component: &str, words: Words<'_>) -> CheckResult {
    CheckResult::one(false, "", text!("{owner} is not in the cluster", owner = owner(component, words)))
}

fn owner(component: &str, words: Words<'_>) -> Text {
    words.secrets.in_words(in_words(&words.secrets.written(component)))
}

fn statement(component: &str, is_down: bool, words: Words<'_>) -> Text {
    let owner = owner(component, words);
    match component {
        _ if is_down => text!("{owner} is not running"),
        "etcd" => text!("every etcd member is running"),
        "kubelet" => text!("every kubelet is running"),
        "node" => text!("every node is running"),
        _ => text!("{owner} is running"),
    }
}
