//! The images that only Kubernetes' own test suite uses. Counterpart: `test/images`.

pub(crate) mod agnhost;

pub(crate) const IMAGES: &str = include_str!("images.yaml");
