//! Slows down a workload that replaces its pods in a loop, for example because a kubelet rejects each of them, or because
//! the garbage collector knows already that the workload is deleted. Upstream limits the rate of all requests. Here only
//! such loops are slowed down to that rate, so that a rollout stays fast.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

/// A workload may create pods this many times in quick succession. It gets one time back in each [`RECOVERY`].
const ROUNDS_MAX: u32 = 25;
const RECOVERY: Duration = Duration::from_secs(1);
/// The time for one request at upstream's `--kube-api-qps` of 20.
const POD_INTERVAL: Duration = Duration::from_millis(50);

/// For each workload that created pods recently, by uid: when it has all its rounds back.
#[derive(Debug, Default)]
pub(crate) struct CreationPace(Mutex<BTreeMap<String, Instant>>);

impl CreationPace {
    /// Waits until the workload with this uid may create `count` pods.
    pub async fn wait(&self, uid: &str, count: usize) {
        if count > 0 && !self.take_round(uid) {
            tokio::time::sleep(POD_INTERVAL * u32::try_from(count).unwrap_or(u32::MAX)).await;
        }
    }

    fn take_round(&self, uid: &str) -> bool {
        let now = Instant::now();
        let mut workloads = self.0.lock().expect("no panic happens under this lock");
        workloads.retain(|_, recovered| *recovered > now);
        let recovered = workloads.entry(uid.to_owned()).or_insert(now);
        let has_round = *recovered + RECOVERY <= now + RECOVERY * ROUNDS_MAX;
        if has_round {
            *recovered += RECOVERY;
        }
        has_round
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_the_workload_that_loops_waits() {
        let pace = CreationPace::default();
        let took = async |uid, rounds| {
            let start = Instant::now();
            for _ in 0..rounds {
                pace.wait(uid, 2).await;
            }
            start.elapsed().as_millis()
        };
        assert_eq!((took("a", 25).await, took("a", 3).await, took("b", 25).await), (0, 300, 0));
        tokio::time::sleep(Duration::from_secs(25)).await;
        assert_eq!(took("a", 25).await, 0);
    }
}
