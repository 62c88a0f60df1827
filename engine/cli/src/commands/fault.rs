//! `labkit fault`: converts the command line into a request.

use labkit_lab::duration::{LabDuration, Offset};
use labkit_live::commands::fault;
use labkit_live::protocol::Request;
use labkit_live::{Client, Failure, Outcome, Screen};
use serde_json::{Value, json};

use crate::arguments::{FaultArguments, FaultVerb};

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &FaultArguments) -> Outcome {
    match &arguments.verb {
        Some(verb) => fault::run(screen, lab, request(verb)?).await,
        None => fault::list(screen, lab).await,
    }
}

/// Converts a verb into a request. Faults have the form of lab files.
fn request(verb: &FaultVerb) -> Result<Request, Failure> {
    let by = |text: &str| LabDuration::parse(text).map(|span| span.to_string()).map_err(Failure::usage);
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
            let by = Offset::parse(text).map_err(Failure::usage)?;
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
        assert!(
            wrong.exit == labkit_live::Exit::Usage && wrong.message.en.contains("`soon` is not a duration")
        );
    }
}
