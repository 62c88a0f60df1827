//! `agnhost logs-generator`: prints lines at regular intervals, and ends.

use jiff::Timestamp;
use labkit_api::duration::parse_duration;
use labkit_flags::Flag;
use labkit_shell::program_fn;
use labkit_sim::seed::{Rng, index_below};
use rand::Rng as _;

use super::{Started, Subcommand};

pub(super) fn start(subcommand: &Subcommand<'_>) -> Started {
    let flags = subcommand
        .parse(vec![Flag::value("log-lines-total").letter('t'), Flag::value("run-duration").letter('d')])?;
    let value = |name: &str| flags.value(name).unwrap_or("0");
    let (total, duration) = (value("log-lines-total"), value("run-duration"));
    let lines = total.parse::<u32>().ok().filter(|lines| *lines > 0);
    let lines = lines.ok_or_else(|| format!("Invalid total number of lines: {total}"))?;
    let duration = parse_duration(duration)?;
    if duration.is_zero() {
        return Err("Invalid duration: 0s".to_owned());
    }
    Ok(program_fn((lines, duration / lines), |&(lines, interval), call| {
        Box::pin(async move {
            for number in 0..lines {
                let now = call.now();
                call.context.log(call.context.component.random(|random| generated_line(number, now, random)));
                tokio::time::sleep(interval).await;
            }
            Ok(0)
        })
    }))
}

/// Returns a line that looks like one of an API server.
fn generated_line(number: u32, now: Timestamp, random: &mut Rng) -> String {
    let method = ["GET", "POST", "PUT"][index_below(random, 3)];
    let namespace = ["kube-system", "default", "ns"][index_below(random, 3)];
    let pod: String = (0..4).map(|_| char::from(random.gen_range(b'a'..=b'z'))).collect();
    let code = random.gen_range(200..600);
    let time = now.strftime("%m%d %H:%M:%S%.6f");
    format!(
        "I{time}       1 logs_generator.go:76] {number} {method} /api/v1/namespaces/{namespace}/pods/{pod} {code}"
    )
}
