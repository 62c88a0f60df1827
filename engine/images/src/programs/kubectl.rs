//! The entrypoint of kubectl's images, and the answer of images that may or may not have kubectl. The crate `cluster`
//! has the program itself.

use std::sync::Arc;

use labkit_shell::{Program, program_fn};

use crate::entrypoint::{Entrypoint, Launch};

pub(crate) const NAME: &str = "kubectl";

/// The built-in image that stands for all images whose name ends with `kubectl`.
pub(crate) const IMAGE: &str = "registry.k8s.io/kubectl";

/// A shell's exit code for a command that does not exist.
const NOT_FOUND: i32 = 127;

pub(super) fn start(entrypoint: &mut Entrypoint, launch: &Launch) {
    if launch.command.is_empty() {
        entrypoint.command.insert(0, NAME.to_owned());
    }
    entrypoint.replaces_entrypoint = true;
}

pub(crate) fn in_unknown_image() -> Arc<dyn Program> {
    program_fn((), |(), call| {
        let message =
            format!("kubectl: not found: labkit does not know the programs of this image; use {IMAGE}\n");
        Box::pin(call.fail(NOT_FOUND, message))
    })
}
