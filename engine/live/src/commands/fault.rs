//! `labkit fault`: injects faults, heals them, and lists them.

use labkit_lab::{Text, text};

use super::status::{hides_faults, print_components, print_faults};
use crate::arguments::FaultVerb;
use crate::failure::{Exit, Outcome};
use crate::protocol::{Client, requests};
use crate::screen::Screen;

/// Injects or heals a fault, or stops or starts a component.
pub async fn run(screen: &Screen, lab: &dyn Client, verb: FaultVerb) -> Outcome {
    let affected = match verb.clone() {
        FaultVerb::Inject(fault) => lab.ask(requests::Fault { fault: fault.to_json()? }).await?,
        FaultVerb::Heal { id } => lab.ask(requests::Heal { id }).await?,
        FaultVerb::Stop { target } => lab.ask(requests::StopComponent { target }).await?,
        FaultVerb::Start { target } => lab.ask(requests::StartComponent { target }).await?,
    };
    if screen.json {
        screen.print_json(&affected);
        return Ok(Exit::Passed);
    }
    let targets = affected.targets.join(", ");
    let text = match (verb, affected.id) {
        (FaultVerb::Heal { .. }, _) if affected.targets.is_empty() => {
            text!("There is no fault to heal.")
        }
        (FaultVerb::Heal { .. }, _) => text!("Healed: {targets}"),
        (FaultVerb::Stop { .. }, _) => {
            text!("Stopped {targets}. To start it again: labkit fault start {targets}")
        }
        (FaultVerb::Start { .. }, _) => {
            text!("Started {targets}.")
        }
        (_, Some(id)) => text!("Injected a fault into {targets}. To heal it: labkit fault heal {id}"),
        (_, None) => Text::plain(targets),
    };
    screen.print_prose(&text);
    Ok(Exit::Passed)
}

/// Lists the faults and the components.
pub async fn list(screen: &Screen, lab: &dyn Client) -> Outcome {
    let faults = lab.ask(requests::Faults {}).await?;
    if screen.json {
        screen.print_json(&faults);
        return Ok(Exit::Passed);
    }
    if faults.faults.is_empty() {
        screen.print(if hides_faults(&faults.components) {
            text!("You have not injected any faults.")
        } else {
            text!("No faults have been injected.")
        });
    }
    print_faults(screen, &faults.faults);
    screen.print("");
    print_components(screen, &faults.components);
    screen.print("");
    screen.print(text!("To inject a fault: labkit fault kill TARGET (see labkit fault --help)"));
    Ok(Exit::Passed)
}
