//! Serves custom resources. Counterpart: `k8s.io/apiextensions-apiserver`.

pub(crate) mod controller;
mod conversion;
pub(crate) mod open_api_document;
pub(crate) mod served_kinds;

pub(crate) use served_kinds::ServedKinds;
