//! `ping` with busybox's messages.

use std::time::Duration;

use tokio::time::Instant;

use crate::call::{Call, CommandResult};
use crate::credentials::Capabilities;
use crate::options::{OptionError, OptionSpec, Options};
use crate::sockets::{Message, Reply, Unreached};

const OPTIONS: &[OptionSpec] =
    &[("4", "", false), ("W", "", true), ("c", "", true), ("i", "", true), ("q", "", false), ("w", "", true)];
/// How long `ping` waits for the last answer.
const LAST_WAIT: u64 = 10;

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let options = match Options::parse("ping", OPTIONS, call.arguments()) {
        Ok(options) => options,
        Err(OptionError::Unknown(option) | OptionError::ValueMissing(option)) => {
            return call
                .print_error(format!("unrecognized option: {}", option.trim_start_matches('-')))
                .await;
        }
    };
    let [host] = options.operands.as_slice() else {
        return call.fail(1, "Usage: ping [-4q] [-c COUNT] [-i SEC] [-W SEC] [-w SEC] HOST\n").await;
    };
    let mut numbers = [("c", u64::MAX), ("i", 1), ("W", LAST_WAIT), ("w", u64::MAX)];
    for (name, number) in &mut numbers {
        if let Some(text) = options.value(name) {
            let Ok(given) = text.parse() else {
                return call.print_error(format!("invalid number '{text}'")).await;
            };
            *number = given;
        }
    }
    let [(_, count), (_, interval), (_, last_wait), (_, deadline)] = numbers;
    let context = call.context;
    let Some(address) = context.addresses_of(host).await.first().copied() else {
        return call
            .print_error(format!("bad address '{host}'{}", context.note_on(Unreached::Name(host))))
            .await;
    };
    call.print(format!("PING {host} ({address}): 56 data bytes\n")).await?;
    if !call.files().credentials().capabilities.contains(Capabilities::NET_RAW) {
        return call.print_error("permission denied (are you root?)").await;
    }
    if let Some(advice) = context.sockets.advice(Unreached::Address(address, 0)) {
        call.io.stderr.write(format!("labkit: {advice}\n")).await?;
    }
    let (began, mut sent, mut times) = (Instant::now(), 0_u64, Vec::new());
    while sent < count && began.elapsed().as_secs() < deadline {
        let sent_at = Instant::now();
        let is_last = sent + 1 == count;
        let wait = Duration::from_secs(if is_last { last_wait } else { interval.max(1) });
        let answered = tokio::time::timeout(wait, context.sockets.send(address, 0, Message::Ping)).await;
        if let Ok(Ok(Reply::Pong { ttl })) = answered {
            let took = sent_at.elapsed().as_secs_f64() * 1000.0;
            times.push(took);
            if !options.has("q") {
                let line = format!("64 bytes from {address}: seq={sent} ttl={ttl} time={took:.3} ms\n");
                call.print(line).await?;
            }
        }
        sent += 1;
        if !is_last {
            context.sleep(Duration::from_secs(interval).saturating_sub(sent_at.elapsed())).await;
        }
    }
    let received = times.len() as u64;
    let lost = (sent - received) * 100 / sent.max(1);
    call.print(format!(
        "\n--- {host} ping statistics ---\n{sent} packets transmitted, {received} packets received, {lost}% packet loss\n"
    ))
    .await?;
    if times.is_empty() {
        return Ok(1);
    }
    let (least, most) = times
        .iter()
        .fold((f64::MAX, 0.0), |(least, most): (f64, f64), time| (least.min(*time), most.max(*time)));
    let average = times.iter().sum::<f64>() / received as f64;
    call.print(format!("round-trip min/avg/max = {least:.3}/{average:.3}/{most:.3} ms\n")).await?;
    Ok(0)
}
