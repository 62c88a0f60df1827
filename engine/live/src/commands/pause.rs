//! `labkit pause`, `step` and `resume`: control the lab's time.

use labkit_lab::duration::LabDuration;

use crate::arguments::{LiveArguments, StepArguments};
use crate::commands::live::{ask, format_duration};
use crate::control::replies::Clock;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Failure, Outcome};
use crate::screen::{Screen, localized};

/// Default length of a step.
const STEP_MS: u64 = 1_000;

pub fn pause(screen: &Screen, arguments: &LiveArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    print_clock(screen, &ask(screen, &lab, &Request::Pause {})?)
}

pub fn resume(screen: &Screen, arguments: &LiveArguments) -> Outcome {
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    print_clock(screen, &ask(screen, &lab, &Request::Resume {})?)
}

pub fn step(screen: &Screen, arguments: &StepArguments) -> Outcome {
    let by_ms = arguments.by.as_deref().map(|text| millis(screen, text)).transpose()?.unwrap_or(STEP_MS);
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let clock: Clock = ask(screen, &lab, &Request::Clock { forward_ms: 0 })?;
    if !clock.paused {
        let message = localized!(
            screen.language,
            "the lab's time is running; only paused time can be stepped",
            "실습의 시간이 흐르고 있습니다. labkit step은 시간이 멈춰 있을 때만 쓸 수 있습니다"
        );
        let next = localized!(
            screen.language,
            "labkit pause, then labkit step; labkit clock +1s needs no pause",
            "먼저 labkit pause를 실행하세요. labkit clock +1s는 멈추지 않고도 쓸 수 있습니다"
        );
        return Err(Failure::usage(message).next(next));
    }
    print_clock(screen, &ask(screen, &lab, &Request::Step { by_ms })?)
}

fn millis(screen: &Screen, text: &str) -> Result<u64, Failure> {
    let span = LabDuration::parse(text.strip_prefix('+').unwrap_or(text));
    let span = span.map_err(|message| {
        Failure::usage(message.for_language(screen.language)).next(localized!(
            screen.language,
            "labkit step, or labkit step 200ms",
            "labkit step, 또는 labkit step 200ms"
        ))
    })?;
    match u64::try_from(span.0.as_millis()) {
        Ok(0) => {
            let message = localized!(
                screen.language,
                "a step takes a millisecond at least",
                "1밀리초 이상이어야 합니다"
            );
            Err(Failure::usage(message).next("labkit step 1ms"))
        }
        millis => Ok(millis.unwrap_or(u64::MAX)),
    }
}

fn print_clock(screen: &Screen, clock: &Clock) -> Outcome {
    if screen.json {
        screen.print_json(clock);
        return Ok(Exit::Passed);
    }
    let (now, elapsed) = (&clock.now, format_duration(clock.elapsed_ms));
    let text = if clock.paused {
        localized!(
            screen.language,
            "Time is paused at {now}, {elapsed} after the lab began. labkit step advances it by a second, labkit resume resumes it.",
            "실습의 시간이 {now}에 멈춰 있습니다(시작한 지 {elapsed}). 1초 보내기: labkit step. 다시 흐르게 하기: labkit resume."
        )
    } else {
        localized!(
            screen.language,
            "Time is running: it is {now} in the lab, {elapsed} after it began.",
            "시간이 흐릅니다. 실습의 시각은 {now}이고, 시작한 지 {elapsed} 지났습니다."
        )
    };
    screen.print_prose("", &text);
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_a_positive_duration() {
        let screen = Screen::new(labkit_lab::Language::Ko, false, true);
        let millis = |text: &str| millis(&screen, text);
        assert_eq!(millis("200ms").unwrap(), 200);
        assert_eq!(millis("+1m30s").unwrap(), 90_000);
        assert!(millis("0s").unwrap_err().exit == Exit::Usage);
        assert!(millis("soon").unwrap_err().message.contains("시간 길이가 아닙니다"));
    }
}
