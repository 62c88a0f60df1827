//! Default objects that are stored when somebody first asks for them: flow schemas, priority levels and the system
//! priority classes. Upstream stores them at the start. Here they apply without being stored, so that a cluster boots
//! in milliseconds and a lab that does not use them has no revisions for them.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::{Status, UserInfo, Verb};
use labkit_kinds::groups::flowcontrol::flow_schemas;
use labkit_kinds::groups::scheduling::priority_classes;
use tokio::sync::OnceCell;

use super::bootstrap::create_if_absent;
use crate::endpoints::request_info::RequestInfo;
use crate::flow_control::controller::Controller;
use crate::registry::Registry;

/// The users of the controller manager that list and watch every kind.
const WATCHERS_OF_ALL_KINDS: [&str; 2] =
    ["system:kube-controller-manager", "system:serviceaccount:kube-system:generic-garbage-collector"];

#[derive(Debug)]
pub(crate) struct DeferredDefaults {
    controller: Arc<Controller>,
    priority_classes: OnceCell<()>,
}

impl DeferredDefaults {
    pub fn new(controller: Arc<Controller>) -> DeferredDefaults {
        DeferredDefaults { controller, priority_classes: OnceCell::new() }
    }

    /// Whether a request could notice that default objects are missing.
    pub fn are_needed_by(info: &RequestInfo, user: &UserInfo, body: &[u8]) -> bool {
        let is_read = matches!(info.verb, Verb::List | Verb::Watch);
        let is_concerned = if !std::ptr::eq(info.kind, &priority_classes::KIND) {
            info.kind.group == flow_schemas::KIND.group
        } else if info.verb == Verb::Create {
            // The name is in the body, in any encoding.
            body.windows(7).any(|part| part == b"system-")
        } else {
            is_read || priority_classes::system_value(&info.name).is_some()
        };
        is_concerned && !(is_read && WATCHERS_OF_ALL_KINDS.contains(&user.name.as_str()))
    }

    /// Stores the defaults of the request's kind at the first call. Refuses to delete a system priority class.
    pub fn store<'a>(
        &'a self,
        registry: &'a Registry,
        info: &'a RequestInfo,
    ) -> BoxFuture<'a, Result<(), Status>> {
        Box::pin(async move {
            let kind = &priority_classes::KIND;
            if !std::ptr::eq(info.kind, kind) {
                return self.controller.clone().start().await;
            }
            if info.verb == Verb::Delete {
                let why = "this is a system priority class and cannot be deleted";
                return Err(Status::forbidden(&kind.resource(), &info.name, why));
            }
            let store = || async {
                for class in priority_classes::system_classes() {
                    create_if_absent(registry, kind, class).await?;
                }
                Ok::<(), Status>(())
            };
            self.priority_classes.get_or_try_init(store).await.map(drop)
        })
    }
}
