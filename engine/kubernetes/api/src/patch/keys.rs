//! How a strategic merge patch treats each field. Counterpart: the tags `patchStrategy` and `patchMergeKey` of the
//! types in `k8s.io/api`, which are options in `proto/`.
//!
//! By default objects are merged and lists are replaced. `tolerations`, a node's `taints` and a service account's
//! `imagePullSecrets` are replaced, although one might expect a merge.

use crate::protobuf::schema::Struct;
use crate::resource::GroupVersionKind;

/// The fields of an object, if they are known.
#[derive(Clone, Copy)]
pub struct Schema(Option<&'static Struct>);

/// The treatment of a field.
#[derive(Debug, Clone, Copy, Default)]
pub struct Strategy {
    /// The value of `patchStrategy`.
    name: &'static str,
    merge_key: &'static str,
}

impl Schema {
    /// Returns the type of a kind's objects. Of a kind that is not built in, only the metadata is known.
    pub fn of(gvk: &GroupVersionKind) -> Schema {
        Schema(Some(Struct::of_kind(gvk).unwrap_or_else(|| Struct::named("meta.v1.AnyObject"))))
    }

    /// Returns the full name of the type, if it is known.
    pub fn name(self) -> Option<&'static str> {
        self.0.map(Struct::name)
    }

    /// Returns the type and the treatment of a field.
    pub fn field(self, name: &str) -> (Schema, Strategy) {
        let Some(field) = self.0.and_then(|owner| owner.fields().get(name)) else {
            return (Schema(None), Strategy::default());
        };
        let options = &field.options;
        (
            Schema(field.inner()),
            Strategy { name: &options.patch_strategy, merge_key: &options.patch_merge_key },
        )
    }
}

impl Strategy {
    /// Whether an object, or each object of a list, keeps only the fields that the patch names.
    pub fn retains_keys(self) -> bool {
        self.name.ends_with("retainKeys")
    }

    /// Whether an object is replaced instead of merged.
    pub fn replaces(self) -> bool {
        self.name == "replace"
    }

    pub fn merges_lists(self) -> bool {
        self.name.starts_with("merge")
    }

    /// Returns the merge key of a list of objects. A merged list without one is a set of scalars.
    pub fn merge_key(self) -> Option<&'static str> {
        Some(self.merge_key).filter(|key| !key.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(kind: GroupVersionKind, path: &[&str], expected: (&str, &str)) {
        let (last, parents) = path.split_last().unwrap();
        let owner = parents.iter().fold(Schema::of(&kind), |schema, field| schema.field(field).0);
        let Strategy { name, merge_key } = owner.field(last).1;
        assert_eq!((name, merge_key), expected, "{kind} {path:?}");
    }

    #[test]
    fn merge_keys_depend_on_the_path() {
        let deployment = GroupVersionKind::new("apps", "v1", "Deployment");
        let service = GroupVersionKind::new("", "v1", "Service");
        let pod = GroupVersionKind::new("", "v1", "Pod");
        let config_map = GroupVersionKind::new("", "v1", "ConfigMap");
        check(deployment.clone(), &["spec", "template", "spec", "containers"], ("merge", "name"));
        check(
            deployment.clone(),
            &["spec", "template", "spec", "containers", "ports"],
            ("merge", "containerPort"),
        );
        check(deployment.clone(), &["spec", "template", "metadata", "finalizers"], ("merge", ""));
        check(deployment, &["spec", "strategy"], ("retainKeys", ""));
        check(service, &["spec", "ports"], ("merge", "port"));
        check(pod.clone(), &["spec", "tolerations"], ("", ""));
        check(pod, &["metadata", "ownerReferences"], ("merge", "uid"));
        let template = GroupVersionKind::new("resource.k8s.io", "v1", "ResourceClaimTemplate");
        check(template, &["spec", "metadata", "finalizers"], ("merge", ""));
        check(
            GroupVersionKind::new("example.com", "v1", "Gadget"),
            &["metadata", "finalizers"],
            ("merge", ""),
        );
        check(config_map, &["metadata", "finalizers"], ("merge", ""));
    }
}
