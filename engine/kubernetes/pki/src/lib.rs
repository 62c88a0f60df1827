//! Certificate authorities, certificates, keys and kubeconfigs in the layout of kubeadm.
//!
//! - [`authority`]: [`Authority`], [`Leaf`], [`LeafSpec`].
//! - [`certificate`]: [`Certificate`], and the checks of clients and servers.
//! - [`key`]: [`Key`], P-256 and RSA keys generated from the world's secret seed. Signatures are deterministic (RFC 6979,
//!   PKCS #1 v1.5), so that the same seed gives the same certificates, byte for byte. `rsa` finds the primes.
//! - [`request`]: [`SigningRequest`], certificate signing requests for external keys. `asn1` encodes their subjects, and
//!   `usages` their key usages.
//! - [`terms`]: [`Terms`], for certificates that a student signs. `extensions` encodes their [`Extensions`].
//! - [`token`]: tokens of service accounts, and signatures with bootstrap tokens.
//! - [`tls`]: rustls configurations.
//! - [`kubeconfig`]: the configuration file of `kubectl`.
//!
//! Invariant: dates come from the world's clock. This crate reads and writes no files.

mod asn1;
pub mod authority;
pub mod certificate;
mod extensions;
pub mod key;
pub mod kubeconfig;
pub mod request;
mod rsa;
pub mod terms;
pub mod tls;
pub mod token;
mod usages;

pub use authority::{Authority, Leaf, LeafSpec};
pub use certificate::{Certificate, Usage, VerifyError};
pub use extensions::{EXTENDED_KEY_USAGE_PREFIX, Extension, Extensions, Inclusion};
pub use key::Key;
pub use kubeconfig::{Kubeconfig, kubeconfig};
pub use request::{NameType, SigningRequest};
pub use rsa::RSA_BITS;
pub use terms::Terms;
pub use tls::{ClientAuth, server_config};
