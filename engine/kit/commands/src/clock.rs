//! `labkit clock`, `pause`, `step` and `resume`: control the lab's time.

use std::time::Duration;

use clap::Args;
use labkit_live::not_paused;
use labkit_live::protocol::replies::{Clock, ComponentState};
use labkit_live::protocol::{Client, requests};
use labkit_notation::duration::{LabDuration, SkippedTime};
use labkit_screen::layout::{format_duration, millis};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;

use crate::arguments::LabSelector;

/// Default length of a step.
const STEP_MS: u64 = 1_000;

/// The words that people type for a unit. Each comes before those that it contains.
const UNITS: [(&str, &str); 14] = [
    ("seconds", "s"),
    ("second", "s"),
    ("sec", "s"),
    ("초", "s"),
    ("minutes", "m"),
    ("minute", "m"),
    ("min", "m"),
    ("분", "m"),
    ("hours", "h"),
    ("hour", "h"),
    ("시간", "h"),
    ("days", "d"),
    ("day", "d"),
    ("일", "d"),
];

#[derive(Debug, Args)]
pub struct ClockArguments {
    /// How far to advance the clock, for example +40s, +5m, +1h30m or +366d.
    #[arg(allow_hyphen_values = true)]
    pub by: Option<String>,
    /// A unit that was typed as a word of its own.
    #[arg(hide = true)]
    pub unit: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Args)]
pub struct StepArguments {
    /// Length of the step, for example 1s, 200ms or 1m30s [default: 1s].
    pub by: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// Fast-forwards the lab. Without a duration, prints its time.
pub async fn run(screen: &Screen, lab: &dyn Client, by: Option<&str>) -> Outcome {
    let by = by.map(forward).transpose()?;
    let clock = lab.ask(requests::Clock { forward_ms: by.unwrap_or(0) }).await?;
    if screen.json {
        screen.print_json(&clock);
        return Ok(Exit::Passed);
    }
    let now = clock.now;
    let elapsed = format_duration(clock.elapsed_ms);
    let text = text!("It is {now} in the lab, {elapsed} after it started.");
    screen.print_prose(&text);
    if by.is_some_and(|by| SkippedTime(Duration::from_millis(by)).suspends_machines()) {
        screen.print_prose(text!(
            "The machines were suspended for most of that time. labkit simulates a jump in full only up to 24 hours."
        ));
    }
    Ok(Exit::Passed)
}

/// Parses `+5m`, `5m` or `+366d` into milliseconds.
fn forward(text: &str) -> Result<u64, Failure> {
    let typed = text.strip_prefix('+').unwrap_or(text).to_owned();
    let span = SkippedTime::parse(&UNITS.iter().fold(typed, |span, (word, unit)| span.replace(word, unit)));
    let span = span.map_err(|message| {
        Failure::usage(message).next(text!(
            "specify a duration of up to 3650d, as in labkit clock +5m; the clock only moves forward"
        ))
    })?;
    Ok(millis(span.0))
}

pub async fn pause(screen: &Screen, lab: &dyn Client) -> Outcome {
    print_clock(screen, &lab.ask(requests::Pause {}).await?)
}

pub async fn resume(screen: &Screen, lab: &dyn Client) -> Outcome {
    let exit = print_clock(screen, &lab.ask(requests::Resume {}).await?)?;
    // The student may have meant a component that `labkit fault pause` has frozen.
    let components = lab.ask(requests::Faults {}).await?.components;
    if screen.json {
        return Ok(exit);
    }
    for component in components.iter().filter(|component| component.state == ComponentState::Paused) {
        let target = &component.target;
        screen.print_prose(text!("{target} is still paused. To resume it: labkit fault heal {target}"));
    }
    Ok(exit)
}

pub async fn step(screen: &Screen, lab: &dyn Client, by: Option<&str>) -> Outcome {
    let by_ms = by.map(step_ms).transpose()?.unwrap_or(STEP_MS);
    let clock = lab.ask(requests::Clock { forward_ms: 0 }).await?;
    // The lab checks this, too, but answers in its own language.
    if !clock.paused {
        return Err(not_paused());
    }
    print_clock(screen, &lab.ask(requests::Step { by_ms }).await?)
}

/// Parses the length of a step into milliseconds.
fn step_ms(text: &str) -> Result<u64, Failure> {
    let span = LabDuration::parse(text.strip_prefix('+').unwrap_or(text));
    let span =
        span.map_err(|message| Failure::usage(message).next(text!("labkit step, or labkit step 200ms")))?;
    if millis(span.0) == 0 {
        let message = text!("a step must be at least 1ms");
        return Err(Failure::usage(message).next("labkit step 1ms"));
    }
    Ok(millis(span.0))
}

fn print_clock(screen: &Screen, clock: &Clock) -> Outcome {
    if screen.json {
        screen.print_json(clock);
        return Ok(Exit::Passed);
    }
    let now = &clock.now;
    let elapsed = format_duration(clock.elapsed_ms);
    let text = if clock.paused {
        text!(
            "Time is paused at {now}, {elapsed} after the lab started. Run labkit step to advance it by one second, or labkit resume to continue."
        )
    } else {
        text!("Time is running: it is {now} in the lab, {elapsed} after it started.")
    };
    screen.print_prose(&text);
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_a_positive_duration() {
        assert_eq!(step_ms("200ms").unwrap(), 200);
        assert_eq!(step_ms("+1m30s").unwrap(), 90_000);
        assert!(step_ms("0s").unwrap_err().exit == Exit::Usage);
        assert!(
            step_ms("soon")
                .unwrap_err()
                .message
                .for_language(labkit_text::Language::Ko)
                .contains("시간 길이가 아닙니다")
        );
    }
}
