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
