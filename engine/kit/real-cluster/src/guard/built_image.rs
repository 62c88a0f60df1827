//! Gives a submission the image that was built for it. Each build has a name of its own, so no node runs another student's.

use labkit_cluster::node::ImageName;
use serde_json::Value;

const CONTAINER_LISTS: [&str; 3] = ["containers", "ephemeralContainers", "initContainers"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BuiltImage {
    /// The name in the lab. It stands for any tag.
    pub name: String,
    /// The name and the tag of this build. There is none if it has failed.
    pub built: Option<String>,
}

impl BuiltImage {
    /// Replaces the image of the containers anywhere in an object or a patch.
    pub(super) fn replace_in(&self, value: &mut Value) {
        match value {
            Value::Object(fields) => {
                for (name, field) in fields {
                    match field {
                        Value::Array(containers) if CONTAINER_LISTS.contains(&name.as_str()) => {
                            for container in containers {
                                self.replace_in_container(container);
                            }
                        }
                        _ => self.replace_in(field),
                    }
                }
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.replace_in(item)),
            _ => {}
        }
    }

    fn replace_in_container(&self, container: &mut Value) {
        if !container["image"].as_str().is_some_and(|image| self.is_named(image)) {
            return;
        }
        let (image, policy) = match &self.built {
            // The command may have loaded the image into the nodes, or pushed it to a registry.
            Some(built) => (built.clone(), "IfNotPresent"),
            // The pods must not start, whatever a node or a registry has under the lab's name.
            None => (format!("{}:not-built", self.name), "Never"),
        };
        container["image"] = image.into();
        container["imagePullPolicy"] = policy.into();
    }

    fn is_named(&self, image: &str) -> bool {
        let repository = |image| ImageName::parse(image).ok().map(|name| name.repository);
        repository(image).is_some_and(|found| Some(found) == repository(&self.name))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn any_tag_of_the_labs_image_becomes_the_build() {
        let image = BuiltImage { name: "counter".to_owned(), built: Some("counter:labkit-7".to_owned()) };
        let mut spec =
            json!({"containers": [{"image": "docker.io/library/counter:v2"}, {"image": "redis:7"}]});
        image.replace_in(&mut spec);
        let built = json!({"image": "counter:labkit-7", "imagePullPolicy": "IfNotPresent"});
        assert_eq!(spec, json!({"containers": [built, {"image": "redis:7"}]}));
    }

    #[test]
    fn a_field_of_that_name_outside_a_container_stays() {
        let image = BuiltImage { name: "counter".to_owned(), built: Some("counter:labkit-7".to_owned()) };
        let mut config_map = json!({"data": {"image": "counter"}});
        image.replace_in(&mut config_map);
        assert_eq!(config_map, json!({"data": {"image": "counter"}}));
    }
}
