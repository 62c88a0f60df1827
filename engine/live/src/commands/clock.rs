//! `labkit clock`: fast-forwards the lab's time.

use labkit_lab::duration::SkippedTime;

use crate::arguments::ClockArguments;
use crate::commands::live::{ask, format_duration};
use crate::control::replies::Clock;
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Failure, Outcome, process_language};
use crate::screen::{Screen, localized};

pub fn run(screen: &Screen, arguments: ClockArguments) -> Outcome {
    let by = arguments.by.as_deref().map(forward).transpose()?;
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let clock: Clock = ask(screen, &lab, &Request::Clock { forward_ms: by.unwrap_or(0) })?;
    if screen.json {
        screen.print_json(&clock);
        return Ok(Exit::Passed);
    }
    let (now, elapsed) = (clock.now, format_duration(clock.elapsed_ms));
    let text = localized!(
        screen.language,
        "It is {now} in the lab, {elapsed} after it began.",
        "실습의 시각은 {now}이고, 시작한 지 {elapsed} 지났습니다."
    );
    screen.print_prose("", &text);
    Ok(Exit::Passed)
}

/// Parses `+5m`, `5m` or `+366d` into milliseconds.
fn forward(text: &str) -> Result<u64, Failure> {
    let span = SkippedTime::parse(text.strip_prefix('+').unwrap_or(text));
    let span = span.map_err(|message| {
        Failure::usage(message.for_language(process_language())).next(localized!(
            process_language(),
            "labkit clock +5m; time does not go back",
            "labkit clock +5m처럼 쓰세요. 시간을 되돌릴 수는 없습니다"
        ))
    })?;
    Ok(u64::try_from(span.0.as_millis()).unwrap_or(u64::MAX))
}
