//! The Kubernetes version that every component reports.

/// The version in the output of `kubectl version` and `kubectl get nodes`.
pub const KUBERNETES_VERSION: &str = "v1.36.3";

/// The minor version in the response of `/version`.
pub const KUBERNETES_MINOR: u32 = 36;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_minor_version_is_that_of_the_release() {
        assert!(KUBERNETES_VERSION.starts_with(&format!("v1.{KUBERNETES_MINOR}.")));
    }
}
