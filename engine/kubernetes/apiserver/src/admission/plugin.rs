//! The contract of an admission plugin, and the chain of plugins that a request passes.

use labkit_api::{Object, Status};
use labkit_kinds::kind::{Kind, Subresource};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::OwnedMutexGuard;

use super::refusal::Refusal;
use super::reinvocation::Reinvocation;
use super::settings::PluginSettings;
use crate::audit::Phase;
use crate::endpoints::resource_request::ResourceRequest;
use crate::metrics::admission::{AdmissionMetrics, PhaseTimer};
use crate::registry::Registry;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operation {
    Create,
    Update,
    Delete,
    Connect,
}

impl Operation {
    /// The name in webhook configurations and policies.
    pub fn name(self) -> &'static str {
        match self {
            Operation::Create => "CREATE",
            Operation::Update => "UPDATE",
            Operation::Delete => "DELETE",
            Operation::Connect => "CONNECT",
        }
    }
}

/// The attributes of a request for plugins. The object is a separate parameter, because the first phase may change it.
pub(crate) struct Attributes<'a> {
    pub request: &'a ResourceRequest,
    pub operation: Operation,
    /// The kind in which the object is stored.
    pub kind: &'static Kind,
    pub subresource: Option<Subresource>,
    /// The stored object. Set for an update, and in the second phase of a deletion.
    pub old: Option<&'a Object>,
    pub reinvocation: Reinvocation,
    pub locks: Mutex<Vec<OwnedMutexGuard<()>>>,
}

impl<'a> Attributes<'a> {
    pub fn registry(&self) -> &'a Registry {
        self.request.registry()
    }

    pub fn is_of(&self, kind: &'static Kind) -> bool {
        std::ptr::eq(self.kind, kind)
    }

    /// Whether the request creates an object of this kind, not one of its subresources.
    pub fn creates(&self, kind: &'static Kind) -> bool {
        self.operation == Operation::Create && self.writes(kind)
    }

    /// Whether the request updates an object of this kind, not one of its subresources.
    pub fn updates(&self, kind: &'static Kind) -> bool {
        self.operation == Operation::Update && self.writes(kind)
    }

    /// Whether the request changes the resources of a running pod.
    pub fn resizes_pod(&self) -> bool {
        self.operation == Operation::Update && self.subresource == Some(Subresource::Resize)
    }

    /// Whether the request writes an object of this kind, not one of its subresources.
    pub fn writes(&self, kind: &'static Kind) -> bool {
        self.is_of(kind) && self.subresource.is_none()
    }

    pub fn namespace(&self) -> &str {
        &self.request.info.namespace
    }

    /// Returns the name for messages: from the path, else from the object, else the object's `generateName`.
    pub fn name<'b>(&'b self, object: Option<&'b Object>) -> &'b str {
        let given = object.map(|object| (&object.metadata.name, &object.metadata.generate_name));
        let (name, generate_name) = given.map_or(("", ""), |(name, base)| (name, base));
        [&self.request.info.name, name, generate_name]
            .into_iter()
            .find(|name| !name.is_empty())
            .unwrap_or_default()
    }

    /// Adds an annotation to the request's audit event, unless it has one with this key. `value` is called only if the
    /// request is audited.
    pub fn add_audit_annotation(&self, key: &str, value: impl FnOnce() -> String) {
        self.request.audit.add_annotation(key, value);
    }

    /// Holds a lock that a plugin took in the second phase until the object is written.
    pub fn hold(&self, guard: OwnedMutexGuard<()>) {
        self.locks.lock().push(guard);
    }

    /// Returns 403 with the kind and name of the object.
    pub fn forbidden(&self, object: Option<&Object>, why: &str) -> Status {
        Status::forbidden(&self.kind.resource(), self.name(object), why)
    }

    /// Returns 403, and keeps the reason with the request.
    pub fn refuse(&self, object: Option<&Object>, refusal: Refusal) -> Status {
        let status = self.forbidden(object, &refusal.to_string());
        self.keep_refusal(refusal);
        status
    }

    pub fn keep_refusal(&self, refusal: Refusal) {
        self.request.refusal.lock().get_or_insert(Box::new(refusal));
    }
}

/// A line in the list of plugins.
pub(super) struct Registration {
    /// The name in `--enable-admission-plugins`.
    pub name: &'static str,
    is_on_by_default: bool,
    new: fn() -> Box<dyn Plugin>,
}

pub(super) const fn on(name: &'static str, new: fn() -> Box<dyn Plugin>) -> Registration {
    Registration { name, is_on_by_default: true, new }
}

pub(super) const fn off(name: &'static str, new: fn() -> Box<dyn Plugin>) -> Registration {
    Registration { name, is_on_by_default: false, new }
}

#[async_trait::async_trait]
pub(crate) trait Plugin: std::fmt::Debug + Send + Sync {
    /// Reads the plugin's entry of `--admission-control-config-file`. It is called once, before the first request.
    fn configure(&mut self, configuration: Option<&Value>) -> Result<(), String> {
        match configuration {
            Some(_) => Err("its configuration is not served".to_owned()),
            None => Ok(()),
        }
    }

    /// Whether the plugin handles this kind of request.
    fn handles(&self, attributes: &Attributes<'_>) -> bool;

    /// The first phase: changes the object, or refuses the request. A deletion has no object in this phase.
    async fn admit(&self, _request: &Attributes<'_>, _object: Option<&mut Object>) -> Result<(), Status> {
        Ok(())
    }

    /// The second phase: accepts or refuses the object as it will be stored.
    async fn validate(&self, _request: &Attributes<'_>, _object: Option<&Object>) -> Result<(), Status> {
        Ok(())
    }
}

/// The plugins of one server.
#[derive(Debug)]
pub(crate) struct Admission {
    plugins: Vec<(&'static str, Box<dyn Plugin>)>,
    pub metrics: AdmissionMetrics,
}

impl Admission {
    /// `all` is in the order in which plugins run. Fails if a configuration is invalid, even that of a disabled plugin.
    pub(super) fn new(all: &[Registration], settings: &PluginSettings) -> Result<Admission, String> {
        let mut plugins = Vec::new();
        for &Registration { name, is_on_by_default, new } in all {
            let mut plugin = new();
            let is_enabled = settings.enables(name, is_on_by_default);
            let configuration = settings.configuration_of(name);
            if is_enabled || configuration.is_some() {
                plugin
                    .configure(configuration)
                    .map_err(|why| format!("couldn't init admission plugin {name:?}: {why}"))?;
            }
            if is_enabled {
                plugins.push((name, plugin));
            }
        }
        Ok(Admission { plugins, metrics: AdmissionMetrics::default() })
    }

    fn timer<'a>(&'a self, attributes: &Attributes<'a>, phase: Phase) -> PhaseTimer<'a> {
        let operation = (attributes.operation as u8, attributes.operation.name());
        self.metrics.begin(operation, phase == Phase::Mutation, &attributes.request.webhook_time)
    }

    /// Runs the first phase of every plugin, until one refuses the request. If a webhook or a mutating policy changes the
    /// object, all plugins see it once more.
    pub async fn admit(
        &self,
        attributes: &Attributes<'_>,
        mut object: Option<&mut Object>,
    ) -> Result<(), Status> {
        let mut timer = self.timer(attributes, Phase::Mutation);
        loop {
            for (index, (name, plugin)) in self.plugins.iter().enumerate() {
                if !plugin.handles(attributes) {
                    continue;
                }
                let audit = &attributes.request.audit;
                let before = audit.object_before(object.as_deref());
                let result = plugin.admit(attributes, object.as_deref_mut()).await;
                audit.add_plugin(Phase::Mutation, name, (before, object.as_deref()), &result);
                timer.end_plugin(index, name, result.is_err());
                result?;
            }
            if !attributes.reinvocation.begin_second_run() {
                timer.end();
                return Ok(());
            }
        }
    }

    /// Runs the second phase of every plugin.
    pub async fn validate(&self, attributes: &Attributes<'_>, object: Option<&Object>) -> Result<(), Status> {
        let mut timer = self.timer(attributes, Phase::Validation);
        for (index, (name, plugin)) in self.plugins.iter().enumerate() {
            if !plugin.handles(attributes) {
                continue;
            }
            let result = plugin.validate(attributes, object).await;
            attributes.request.audit.add_plugin(Phase::Validation, name, (None, None), &result);
            timer.end_plugin(index, name, result.is_err());
            result?;
        }
        timer.end();
        Ok(())
    }
}
