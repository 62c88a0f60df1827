//! The API group `events.k8s.io`.

pub(crate) mod events_v1;
