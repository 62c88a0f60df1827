//! Selects objects by `TYPE[,TYPE...] [NAME...]` or `TYPE/NAME...`.

use labkit_api::{Resource, Scope};

use super::objects::{Item, Objects, Step};
use super::{NOTHING_SELECTED, Selection};
use crate::context::Kubectl;
use crate::error::{Result, distinct, error};

/// Whether operands contain the name of an object, and not only types.
fn has_names(operands: &[String]) -> bool {
    operands.len() > 1 || operands.iter().any(|operand| operand.contains('/'))
}

pub(super) async fn resolve<'a>(
    kubectl: &'a Kubectl,
    selection: Selection,
    namespace: &str,
) -> Result<Objects<'a>> {
    check_selectors(kubectl, &selection)?;
    let is_by_name = has_names(&selection.operands);
    let (mut resources, mut steps) = (Vec::<Resource>::new(), Vec::new());
    for (type_name, name) in targets(kubectl, &selection.operands).await? {
        let resource = kubectl.resource(&type_name).await?;
        let is_new = !resources.contains(&resource);
        let item =
            Item { subresource: selection.subresource.clone(), ..Item::new(&resource, namespace, &name) };
        if is_by_name && resource.scope == Scope::Namespaced && namespace.is_empty() {
            return Err(error!("a resource cannot be retrieved by name across all namespaces"));
        }
        match is_by_name {
            true if selection.names_only => steps.push(Step::Ready(Ok(item))),
            true => steps.push(Step::Fetch(item)),
            false => steps.extend(is_new.then_some(Step::List(item))),
        }
        resources.extend(is_new.then_some(resource));
    }
    if selection.single_type && resources.len() > 1 {
        return Err(error!("you may only specify a single resource type"));
    }
    if !is_by_name && !selection.all && !has_selector(&selection) {
        return Err(error!("resource(s) were provided, but no name was specified"));
    }
    let is_single = is_by_name && steps.len() == 1;
    Ok(Objects { is_single, is_by_name, kubectl, selection, steps: steps.into() })
}

fn has_selector(selection: &Selection) -> bool {
    !selection.selector.is_empty() || !selection.field_selector.is_empty()
}

fn check_selectors(kubectl: &Kubectl, selection: &Selection) -> Result {
    let has_all_flag = selection.all && kubectl.flags.bool("all");
    let is_bulk = has_all_flag || has_selector(selection);
    let message = match selection.operands.as_slice() {
        _ if has_all_flag && has_selector(selection) => {
            "setting 'all' parameter but found a non empty selector. "
        }
        [] if is_bulk => "at least one resource must be specified to use a selector",
        [] => NOTHING_SELECTED,
        [first, rest @ ..]
            if is_bulk && (first.contains('/') || (first.contains(',') && !rest.is_empty())) =>
        {
            "selectors and the all flag cannot be used when passing resource/name arguments"
        }
        [_, _, ..] if is_bulk => "name cannot be provided when a selector is specified",
        operands if !has_names(operands) && !selection.subresource.is_empty() => {
            "subresource cannot be used when bulk resources are specified"
        }
        _ => return Ok(()),
    };
    Err(message.into())
}

/// Returns pairs of a type and a name. The name is empty if the operands have only types.
async fn targets(kubectl: &Kubectl, operands: &[String]) -> Result<Vec<(String, String)>> {
    if operands.iter().any(|operand| operand.contains('/')) {
        if !operands.iter().all(|operand| operand.contains('/')) {
            return Err(error!(
                "there is no need to specify a resource type as a separate argument when passing arguments in \
                 resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource \
                 resource/<resource_name>'"
            ));
        }
        return operands.iter().map(|operand| split(operand)).collect();
    }
    let Some((types, names)) = operands.split_first() else { return Ok(Vec::new()) };
    let discovery = kubectl.discovery().await?;
    let mut targets = Vec::new();
    for type_name in distinct(types.split(',')) {
        let members = discovery.category(type_name);
        if members.len() > 1 && !names.is_empty() {
            return Err(error!("you must specify only one resource"));
        }
        for type_name in if members.is_empty() { vec![type_name.to_owned()] } else { members } {
            targets.extend(names.iter().map(|name| (type_name.clone(), name.clone())));
            targets.extend(names.is_empty().then_some((type_name, String::new())));
        }
    }
    Ok(targets)
}

fn split(operand: &str) -> Result<(String, String)> {
    let (type_name, name) = operand.split_once('/').unwrap_or_default();
    if name.contains('/') {
        return Err(error!("arguments in resource/name form may not have more than one slash"));
    }
    if type_name.is_empty() || name.is_empty() || type_name.contains(',') {
        return Err(error!("arguments in resource/name form must have a single resource and name"));
    }
    Ok((type_name.to_owned(), name.to_owned()))
}
