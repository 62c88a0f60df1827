//! The API group `rbac.authorization.k8s.io`.

pub mod cluster_role_bindings;
pub mod cluster_roles;
pub mod role_bindings;
pub mod roles;
