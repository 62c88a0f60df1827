//! Lets the cluster react to the last step of a script. Otherwise an outcome would pass on a state that the step has
//! already ended, such as the ready pods of a Deployment that was just scaled to 0.

use std::time::Duration;

use labkit_run::state::Run;

/// Longer than any component needs to answer a write with one of its own.
const QUIET_TIME: Duration = Duration::from_millis(250);

/// A cluster under load is never quiet.
const ROUNDS_MAX: usize = 8;

pub async fn await_reaction(run: &Run) {
    let mut before = run.cluster.fingerprint();
    for _ in 0..ROUNDS_MAX {
        tokio::time::sleep(QUIET_TIME).await;
        let after = run.cluster.fingerprint();
        if after == before {
            return;
        }
        before = after;
    }
}
