//! `labkit fault`: injects faults, heals them, and lists them.

use labkit_lab::Text;
use labkit_lab::duration::{LabDuration, Offset};
use serde_json::{Value, json};

use crate::arguments::{FaultArguments, FaultVerb};
use crate::commands::live::ask;
use crate::commands::status::{hides_faults, print_components, print_faults};
use crate::control::replies::{AffectedTargets, Faults};
use crate::control::{Request, select_lab};
use crate::failure::{Exit, Failure, Outcome, process_language};
use crate::screen::{Screen, localized};

pub fn run(screen: &Screen, arguments: FaultArguments) -> Outcome {
    let request = arguments.verb.as_ref().map(request).transpose()?;
    let lab = select_lab(screen, arguments.selector.name.as_deref())?;
    let Some(request) = request else {
        return list(screen, &ask(screen, &lab, &Request::Faults {})?);
    };
    let affected: AffectedTargets = ask(screen, &lab, &request)?;
    if screen.json {
        screen.print_json(&affected);
        return Ok(Exit::Passed);
    }
    let (language, targets) = (screen.language, affected.targets.join(", "));
    let text = match (request, affected.id) {
        (Request::Heal { .. }, _) if affected.targets.is_empty() => {
            localized!(language, "There is no fault to heal.", "복구할 장애가 없습니다.")
        }
        (Request::Heal { .. }, _) => localized!(language, "Healed: {targets}", "{targets}: 복구했습니다."),
        (Request::StopComponent { .. }, _) => localized!(
            language,
            "Stopped {targets}. labkit fault start {targets} starts it again.",
            "{targets}: 멈췄습니다. 다시 시작: labkit fault start {targets}"
        ),
        (Request::StartComponent { .. }, _) => {
            localized!(language, "Started {targets}.", "{targets}: 시작했습니다.")
        }
        (_, Some(id)) => localized!(
            language,
            "Injected into {targets}. labkit fault heal {id} heals it.",
            "{targets}에 장애를 주입했습니다. 복구: labkit fault heal {id}"
        ),
        (_, None) => targets,
    };
    screen.print_prose("", &text);
    Ok(Exit::Passed)
}

/// Converts a verb into a request. Faults have the form of lab files.
fn request(verb: &FaultVerb) -> Result<Request, Failure> {
    let by = |text: &str| LabDuration::parse(text).map(|span| span.to_string()).map_err(usage_failure);
    let fault = |fault: Value| Ok(Request::Fault { fault });
    match verb {
        FaultVerb::Kill { target } => fault(json!({ "kill": target })),
        FaultVerb::Pause { target } => fault(json!({ "pause": target })),
        FaultVerb::PowerOff { target } => fault(json!({ "powerOff": target })),
        FaultVerb::ShutDown { target } => fault(json!({ "shutDown": target })),
        FaultVerb::PowerLoss { target } => fault(json!({ "powerLoss": target })),
        FaultVerb::Partition { link } => fault(json!({ "partition": link })),
        FaultVerb::Delay { link, by: text } => fault(json!({ "delay": {"link": link, "by": by(text)?} })),
        FaultVerb::Drop { link, probability } => {
            fault(json!({ "drop": {"link": link, "probability": probability} }))
        }
        FaultVerb::SlowDisk { target, by: text } => {
            fault(json!({ "slowDisk": {"target": target, "by": by(text)?} }))
        }
        FaultVerb::FullDisk { target } => fault(json!({ "fullDisk": target })),
        FaultVerb::FullMemory { target } => fault(json!({ "fullMemory": target })),
        FaultVerb::CorruptByte { target } => fault(json!({ "corruptByte": target })),
        FaultVerb::WipeDisk { target } => fault(json!({ "wipeDisk": target })),
        FaultVerb::ClockSkew { target, by: text } => {
            let by = Offset::parse(text).map_err(usage_failure)?;
            fault(json!({ "clockSkew": {"target": target, "by": by.to_string()} }))
        }
        FaultVerb::ExpireCertificate { certificate } => fault(json!({ "expireCertificate": certificate })),
        FaultVerb::SwapAuthority { certificate } => fault(json!({ "swapAuthority": certificate })),
        FaultVerb::WrongNames { certificate } => fault(json!({ "wrongNames": certificate })),
        FaultVerb::Heal { id } => Ok(Request::Heal { id: id.clone() }),
        FaultVerb::Stop { target } => Ok(Request::StopComponent { target: target.clone() }),
        FaultVerb::Start { target } => Ok(Request::StartComponent { target: target.clone() }),
    }
}

fn usage_failure(why: Text) -> Failure {
    Failure::usage(why.for_language(process_language()))
}

fn list(screen: &Screen, faults: &Faults) -> Outcome {
    if screen.json {
        screen.print_json(faults);
        return Ok(Exit::Passed);
    }
    if faults.faults.is_empty() {
        screen.print(&match hides_faults(&faults.components) {
            true => localized!(screen.language, "You have injected no fault.", "주입한 장애가 없습니다."),
            false => localized!(screen.language, "Nothing is broken.", "주입된 장애가 없습니다."),
        });
    }
    print_faults(screen, &faults.faults);
    screen.print("");
    print_components(screen, &faults.components);
    screen.print("");
    screen.print(&localized!(
        screen.language,
        "Break one:  labkit fault kill TARGET  (labkit fault --help has more)",
        "장애 주입:   labkit fault kill TARGET  (더 보기: labkit fault --help)"
    ));
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_are_sent_in_the_form_of_lab_files() {
        let link = || "etcd1 | etcd2".to_owned();
        let delay = request(&FaultVerb::Delay { link: link(), by: "0.2s".to_owned() }).unwrap();
        assert_eq!(
            delay,
            Request::Fault { fault: json!({"delay": {"link": "etcd1 | etcd2", "by": "200ms"}}) }
        );
        let wrong = request(&FaultVerb::Delay { link: link(), by: "soon".to_owned() }).unwrap_err();
        assert!(wrong.exit == Exit::Usage && wrong.message.contains("`soon` is not a duration"));
    }
}
