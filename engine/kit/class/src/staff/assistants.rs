//! Gives each assistant a link of their own, and withdraws it.

use labkit_text::text;

use super::Staff;
use crate::folder::Assistant;
use crate::protocol::{AssistantRequest, Empty, Link};
use crate::refusal::Refusal;
use crate::secrets::secret;
use crate::students::tidy;

const NAME_LENGTH_MAX: usize = 60;
/// The token of each request is compared with those of all assistants.
const ASSISTANTS_MAX: usize = 50;

/// Returns the link of the assistant with this name, who is added if needed.
pub(super) fn link(staff: &Staff<'_>, request: AssistantRequest) -> Result<Link, Refusal> {
    let name = tidy(&request.name, NAME_LENGTH_MAX)?;
    if name.is_empty() {
        return Err(Refusal::invalid(text!("An assistant needs a name.")));
    }
    let (link, is_new) = staff.room.change_settings(|settings| {
        if let Some(known) = settings.assistants.iter().find(|assistant| assistant.name == name) {
            return Ok((settings.staff_link(&known.token), false));
        }
        if settings.assistants.len() >= ASSISTANTS_MAX {
            return Err(Refusal::invalid(text!("A class can have at most {ASSISTANTS_MAX} assistants.")));
        }
        let token = secret();
        settings.assistants.push(Assistant { name: name.clone(), token: token.clone() });
        Ok((settings.staff_link(&token), true))
    })?;
    if is_new {
        staff.room.record(staff.change(text!("added the assistant {name}")));
    }
    Ok(Link { link })
}

pub(super) fn withdraw(staff: &Staff<'_>, request: AssistantRequest) -> Result<Empty, Refusal> {
    let name = request.name;
    staff.room.change_settings(|settings| {
        let index = settings.assistants.iter().position(|assistant| assistant.name == name);
        Ok(settings.assistants.remove(index.ok_or_else(Refusal::not_found)?))
    })?;
    staff.room.record(staff.change(text!("withdrew the link of the assistant {name}")));
    Ok(Empty {})
}
