//! A service account token that is signed when it is first read. Most pods never read their token, and its signature
//! would be a fifth of the cost of a pod.

use std::sync::{Arc, LazyLock};

/// Request extension: the response may have an empty `status.token`, because the client uses its [`LazyToken`].
#[derive(Debug, Clone, Copy)]
pub struct AcceptsLazyToken;

/// Extension of the response to a TokenRequest. Only clones are equal.
#[derive(Debug, Clone)]
pub struct LazyToken(Arc<LazyLock<String, Box<dyn FnOnce() -> String + Send>>>);

impl LazyToken {
    pub fn new(sign: impl FnOnce() -> String + Send + 'static) -> LazyToken {
        LazyToken(Arc::new(LazyLock::new(Box::new(sign))))
    }

    pub fn text(&self) -> &str {
        &self.0
    }
}

impl PartialEq for LazyToken {
    fn eq(&self, other: &LazyToken) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for LazyToken {}
