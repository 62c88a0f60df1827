//! Keeps a student's changes to the kubeconfig when a lab continues on a new cluster.

use serde_json::Value;

/// Returns `earlier` with the cluster and the administrator of `issued`. Its other users and its contexts remain.
pub fn renew_kubeconfig(earlier: &str, issued: &str) -> String {
    let renew = || {
        let [mut kept, issued] = [earlier, issued].map(|text| serde_yaml::from_str::<Value>(text).ok());
        let (kept, issued) = (kept.as_mut()?, issued?);
        for list in ["clusters", "users", "contexts"] {
            let (entries, new) = (kept.get_mut(list)?.as_array_mut()?, &issued[list][0]);
            match entries.iter_mut().find(|entry| entry["name"] == new["name"]) {
                Some(_) if list == "contexts" => {}
                Some(entry) => *entry = new.clone(),
                None => entries.push(new.clone()),
            }
        }
        serde_yaml::to_string(kept).ok()
    };
    renew().unwrap_or_else(|| issued.to_owned())
}

/// Adds the cluster `kubernetes` and the context `kubernetes-admin@kubernetes`, which the documentation of Kubernetes
/// assumes. They are copies of labkit's own entries, which remain for the scripts that name them.
pub(crate) fn with_kubeadm_names(text: &str) -> Option<String> {
    const CONTEXTS: [&str; 2] = ["kubernetes-admin@labkit", "kubernetes-admin@kubernetes"];
    let mut config: Value = serde_yaml::from_str(text).ok()?;
    let copy = |entries: &[Value], [old, new]: [&str; 2]| {
        let mut entry = entries.iter().find(|entry| entry["name"] == old)?.clone();
        entry["name"] = new.into();
        Some(entry)
    };
    let clusters = config.get_mut("clusters")?.as_array_mut()?;
    clusters.retain(|entry| entry["name"] != "kubernetes");
    let cluster = copy(clusters, ["labkit", "kubernetes"])?;
    clusters.insert(0, cluster);
    let contexts = config.get_mut("contexts")?.as_array_mut()?;
    if !contexts.iter().any(|entry| entry["name"] == CONTEXTS[1]) {
        let mut context = copy(contexts, CONTEXTS)?;
        *context.pointer_mut("/context/cluster")? = "kubernetes".into();
        contexts.insert(0, context);
        if config["current-context"] == CONTEXTS[0] {
            config["current-context"] = CONTEXTS[1].into();
        }
    }
    serde_yaml::to_string(&config).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_and_contexts_remain_but_the_cluster_is_replaced() {
        let issued =
            "{clusters: [{name: lab, a: new}], users: [{name: admin, a: new}], contexts: [{name: lab}]}";
        let config = |state: &str| {
            format!(
                "{{clusters: [{{name: lab, a: {state}}}], users: [{{name: jane}}, {{name: admin, a: {state}}}], \
                 contexts: [{{name: lab, namespace: shop}}]}}"
            )
        };
        let parsed = |text: &str| serde_yaml::from_str::<Value>(text).unwrap();
        assert_eq!(parsed(&renew_kubeconfig(&config("old"), issued)), parsed(&config("new")));
        for damaged in ["", "{", "[]", "users: null"] {
            assert_eq!(renew_kubeconfig(damaged, issued), issued);
        }
    }
}
