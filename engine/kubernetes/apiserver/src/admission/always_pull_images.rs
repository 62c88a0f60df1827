//! AlwaysPullImages: makes nodes pull every image again, so that a pod needs credentials even for an image that is
//! already on its node. Counterpart: `plugin/pkg/admission/alwayspullimages`.

use std::collections::BTreeSet;

use labkit_api::json::{items_mut, list, spec_of, text};
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::pods;
use labkit_kinds::validation::field;
use serde_json::{Value, json};

use super::plugin::{Attributes, Operation, Plugin};

const ALWAYS: &str = "Always";
const CONTAINERS: [&str; 3] = ["initContainers", "containers", "ephemeralContainers"];

#[derive(Debug)]
pub(super) struct AlwaysPullImages;

#[async_trait::async_trait]
impl Plugin for AlwaysPullImages {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.writes(&pods::KIND)
            && matches!(attributes.operation, Operation::Create | Operation::Update)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        if let Some(pod) = object.filter(|pod| has_new_image(pod, attributes.old)) {
            set_pull_policies(pod);
        }
        Ok(())
    }

    /// Checks the policies again, because webhooks can change them.
    async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let Some(pod) = object.filter(|pod| has_new_image(pod, attributes.old)) else { return Ok(()) };
        let wrong = pull_policies(pod).into_iter().find(|(_, policy)| *policy != ALWAYS);
        match wrong {
            None => Ok(()),
            Some((path, policy)) => {
                let why = field::not_supported(path, policy, &[ALWAYS]);
                Err(attributes.forbidden(Some(pod), &format!("{}: {}", why.field, why.message)))
            }
        }
    }
}

fn containers(pod: &Object) -> impl Iterator<Item = (String, &Value)> {
    let spec = spec_of(pod);
    CONTAINERS.into_iter().flat_map(move |field| {
        let all = list(spec, field).iter().enumerate();
        all.map(move |(index, container)| (format!("spec.{field}[{index}]"), container))
    })
}

/// Returns the pull policies of all containers and image volumes, with the paths of their fields.
fn pull_policies(pod: &Object) -> Vec<(String, &str)> {
    let mut policies = Vec::new();
    for (path, container) in containers(pod) {
        policies.push((format!("{path}.imagePullPolicy"), text(container, "imagePullPolicy")));
    }
    let volumes = list(spec_of(pod), "volumes");
    for (index, volume) in volumes.iter().enumerate() {
        if let Some(image) = volume.get("image") {
            policies.push((format!("spec.volumes[{index}].image.pullPolicy"), text(image, "pullPolicy")));
        }
    }
    policies
}

fn has_new_image(pod: &Object, old: Option<&Object>) -> bool {
    let images =
        |pod| containers(pod).map(|(_, container)| text(container, "image")).collect::<BTreeSet<_>>();
    old.is_none_or(|old| !images(pod).is_subset(&images(old)))
}

fn set_pull_policies(pod: &mut Object) {
    let Some(spec) = pod.rest.get_mut("spec") else { return };
    for field in CONTAINERS {
        for container in items_mut(spec.get_mut(field)) {
            container["imagePullPolicy"] = json!(ALWAYS);
        }
    }
    for volume in items_mut(spec.get_mut("volumes")) {
        if let Some(image) = volume.get_mut("image") {
            image["pullPolicy"] = json!(ALWAYS);
        }
    }
}
