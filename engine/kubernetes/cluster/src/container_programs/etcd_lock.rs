//! `etcdctl lock` and `elect` on the workstation.

use std::time::Duration;

use labkit_etcd::Client;
use labkit_etcd::ctl::{Contender, CtlOutput};
use labkit_shell::{Call, Io, Stdin, StreamError};
use labkit_sim::{Clock, Disk, Pace, SignedDuration};

/// The name under which a contender saves its key.
const KEY_FILE: &str = "key";

/// Deletes the key of a contender when its process ends, also by a signal.
struct Resignation {
    client: Client,
    files: Disk,
}

impl Drop for Resignation {
    fn drop(&mut self) {
        let (client, files) = (self.client.clone(), self.files.clone());
        if !files.read(KEY_FILE).is_empty() && tokio::runtime::Handle::try_current().is_ok() {
            // If this fails, the key is deleted when its lease expires.
            labkit_sim::spawn(async move { Contender::give_up(&client, &files, KEY_FILE).await });
        }
    }
}

/// Waits for a lock or an election, and holds it until the lock's command ends or the process is interrupted.
pub(super) async fn contend(
    client: &Client,
    words: &[&str],
    call: &Call<'_>,
) -> Result<CtlOutput, StreamError> {
    let (contender, command) = match Contender::start_with_command(client, words).await {
        Ok(started) => started,
        Err(output) => return Ok(output),
    };
    let own = Resignation { client: client.clone(), files: Disk::default() };
    contender.save_key(&own.files, KEY_FILE);
    let key = String::from_utf8_lossy(&own.files.read(KEY_FILE)).into_owned();
    let holding = async {
        let won = contender.win().await;
        if won.code != 0 {
            return Ok(won);
        }
        if command.is_empty() {
            call.print(won.stdout).await?;
            return std::future::pending().await;
        }
        Ok(run_command(command, &key, call).await)
    };
    let output = tokio::select! {
        biased;
        output = holding => output,
        never = renew(client, &key, call.context.component.world().clock()) => never,
    };
    // The next command must find the lock free.
    let _ = Contender::give_up(client, &own.files, KEY_FILE).await;
    output
}

async fn run_command(command: Vec<String>, key: &str, call: &Call<'_>) -> CtlOutput {
    let mut context = call.context.clone();
    context.environment_mut().insert("ETCD_LOCK_KEY".to_owned(), key.to_owned());
    let failed =
        |code, why: String| CtlOutput { stdout: Vec::new(), stderr: format!("Error: {why}\n"), code };
    if let Err(why) = labkit_shell::find_program(&command, &context) {
        return failed(1, why);
    }
    match labkit_shell::spawn(command, context, Io { stdin: Stdin::from_bytes(b""), ..call.io.clone() }).await
    {
        Ok(0) => CtlOutput::default(),
        Ok(code) => failed(code, format!("exit status {code}")),
        Err(why) => failed(1, why),
    }
}

/// Renews the lease of a key, whose name ends with its id. Never returns: as with etcdctl, the command continues after the
/// lease has expired. A client outside the lab lives in real time, so it sends nothing while the lab's clock jumps ahead.
async fn renew<T>(client: &Client, key: &str, clock: &Clock) -> T {
    let lease = key.rsplit('/').next().and_then(|id| i64::from_str_radix(id, 16).ok()).unwrap_or_default();
    let (mut interval, mut has_jumped) = (Duration::from_secs(1), false);
    loop {
        if !has_jumped && let Ok(renewed) = client.lease_keep_alive(lease).await {
            if renewed.ttl <= 0 {
                return std::future::pending().await;
            }
            interval = Duration::from_secs(renewed.ttl.unsigned_abs()) / 3;
        }
        let lead = clock.ahead_of_host();
        tokio::time::sleep(interval).await;
        has_jumped =
            clock.pace() != Pace::Virtual && clock.ahead_of_host() - lead > SignedDuration::from_millis(200);
    }
}
