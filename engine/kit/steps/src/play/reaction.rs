//! Lets the cluster react to the last step of a script. Otherwise an outcome would pass on a state that the step has
//! already ended, such as the ready pods of a Deployment that was just scaled to 0.

use labkit_run::state::Run;

/// Limits the wait, because a cluster under load is never quiet.
const ROUNDS_MAX: usize = 8;

/// Waits until the cluster has not changed for its reaction time.
pub async fn await_reaction(run: &Run) {
    let mut before = run.cluster.fingerprint();
    for _ in 0..ROUNDS_MAX {
        tokio::time::sleep(run.cluster.times().reaction_time).await;
        let after = run.cluster.fingerprint();
        if after == before {
            return;
        }
        before = after;
    }
}
