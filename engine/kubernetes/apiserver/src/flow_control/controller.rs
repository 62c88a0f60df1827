//! Stores the default flow schemas and priority levels, restores them every minute, and applies the stored objects.
//! Counterparts: `pkg/registry/flowcontrol/ensurer`, `util/flowcontrol/apf_controller.go`.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::json::spec_of;
use labkit_api::{Object, Status, Time};
use labkit_kinds::conditions::{self, Condition};
use labkit_kinds::flow_control::defaults::{self, Defaults};
use labkit_kinds::flow_control::level::LevelSpec;
use labkit_kinds::flow_control::schema::SchemaSpec;
use labkit_kinds::groups::flowcontrol::flow_schemas::KIND as SCHEMAS;
use labkit_kinds::groups::flowcontrol::priority_level_configurations::KIND as LEVELS;
use labkit_kinds::kind::{Kind, Subresource};
use serde_json::{Value, json};
use tokio::sync::OnceCell;
use tokio::time::Instant;

use super::dispatcher::Named;
use super::filter::FlowControl;
use super::options::FlowControlOptions;
use crate::controllers::bootstrap::create_if_absent;
use crate::endpoints::query::DeleteOptions;
use crate::registry::Registry;
use crate::registry::update::UpdateOptions;
use crate::registry::write::NoValidation;

/// Annotation: whether the server maintains the object's spec.
const AUTO_UPDATE: &str = "apf.kubernetes.io/autoupdate-spec";

const RESTORE_PERIOD: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Controller {
    pub flow_control: FlowControl,
    registry: Arc<Registry>,
    started: OnceCell<()>,
}

impl Controller {
    /// Applies the defaults without storing them. They have the uids that they will get when they are stored.
    pub fn new(registry: Arc<Registry>, options: FlowControlOptions) -> Arc<Controller> {
        let flow_control = FlowControl::new(options, registry.world.clock().clone());
        let schema = |(name, spec): (&str, Value)| {
            (name.to_owned(), registry.next_uid(&SCHEMAS, name), SchemaSpec::parse(&spec))
        };
        let level = |(name, spec): (&str, Value)| {
            (name.to_owned(), registry.next_uid(&LEVELS, name), LevelSpec::parse(&spec))
        };
        let (schemas, levels) = (defaults::schemas().into_iter(), defaults::levels().into_iter());
        flow_control.configure(schemas.map(schema).collect(), levels.map(level).collect());
        Arc::new(Controller { flow_control, registry, started: OnceCell::new() })
    }

    /// Stores the defaults and starts to maintain them, unless that has happened.
    pub fn start(self: Arc<Self>) -> BoxFuture<'static, Result<(), Status>> {
        Box::pin(async move {
            let start = || async {
                self.restore_defaults().await?;
                self.apply().await?;
                self.registry.component.spawn(self.clone().run());
                Ok::<(), Status>(())
            };
            self.started.get_or_try_init(start).await.map(drop)
        })
    }

    /// Starts as soon as there is a flow schema, which an earlier or another server has stored.
    pub async fn start_when_stored(self: Arc<Self>) {
        let cache = self.registry.start_cache(&SCHEMAS);
        loop {
            let changed = cache.changed();
            if cache.len() > 0 {
                break;
            }
            changed.await;
        }
        while self.clone().start().await.is_err() {
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    async fn run(self: Arc<Self>) {
        let (schemas, levels) = (self.registry.cache(&SCHEMAS), self.registry.cache(&LEVELS));
        let mut next_restore = Instant::now() + RESTORE_PERIOD;
        loop {
            let changed = (schemas.changed(), levels.changed());
            // The next round tries again.
            let _ = self.apply().await;
            tokio::select! {
                biased;
                () = tokio::time::sleep_until(next_restore) => {
                    // The next round tries again.
                    let _ = self.restore_defaults().await;
                    next_restore = Instant::now() + RESTORE_PERIOD;
                }
                () = changed.0 => {}
                () = changed.1 => {}
            }
        }
    }

    fn stored(&self, kind: &Kind) -> Vec<Arc<Object>> {
        self.registry.cache(kind).snapshot("").0.iter().map(|entry| entry.object()).collect()
    }

    /// Gives the stored objects to the dispatcher, and sets the condition `Dangling` of each schema.
    fn apply(&self) -> BoxFuture<'_, Result<(), Status>> {
        Box::pin(async move {
            if !self.flow_control.options.has_priority_and_fairness {
                return Ok(());
            }
            let (schemas, levels) = (self.stored(&SCHEMAS), self.stored(&LEVELS));
            self.flow_control
                .configure(parsed(&schemas, SchemaSpec::parse), parsed(&levels, LevelSpec::parse));
            let now = Time::new(self.registry.world.clock().now());
            let options = UpdateOptions { subresource: Some(Subresource::Status), dry_run: false };
            for schema in schemas.iter().filter(|schema| with_dangling(schema, &levels, now) != ***schema) {
                let change = |live: &Object| Ok(with_dangling(live, &levels, now));
                match self.registry.update(&SCHEMAS, "", &schema.metadata.name, options, change).await {
                    Err(status) if !status.is_not_found() => return Err(status),
                    _ => {}
                }
            }
            Ok(())
        })
    }

    fn restore_defaults(&self) -> BoxFuture<'_, Result<(), Status>> {
        Box::pin(async move {
            // Levels come first, so that no default schema is ever dangling.
            for (kind, defaults) in [(&LEVELS, defaults::levels()), (&SCHEMAS, defaults::schemas())] {
                self.restore(kind, &defaults).await?;
            }
            Ok(())
        })
    }

    /// Creates the missing defaults of a kind, and reverts changes. As upstream, an object that asks for automatic
    /// updates but is no default is deleted.
    async fn restore(&self, kind: &'static Kind, defaults: &Defaults) -> Result<(), Status> {
        let (registry, cache) = (&self.registry, self.registry.start_cache(kind));
        cache.wait_for_revision(1).await?;
        let mut last_created = None;
        for (name, spec) in defaults {
            let Some(stored) = cache.get(name).map(|entry| entry.object()) else {
                let metadata = json!({"name": name, "annotations": {AUTO_UPDATE: "true"}});
                create_if_absent(registry, kind, json!({"metadata": metadata, "spec": spec})).await?;
                last_created = Some(name);
                continue;
            };
            if restored(&stored, spec) != *stored {
                let options = UpdateOptions { subresource: None, dry_run: false };
                registry.update(kind, "", name, options, |live: &Object| Ok(restored(live, spec))).await?;
            }
        }
        for object in self.stored(kind) {
            let name = &object.metadata.name;
            if is_auto_updated(&object) == Some(true) && defaults.iter().all(|default| default.0 != name) {
                registry.delete(kind, "", name, &DeleteOptions::default(), &mut NoValidation).await?;
            }
        }
        if let Some(name) = last_created
            && let Some(entry) = registry.get_latest(kind, name).await?
        {
            cache.wait_for_revision(entry.revision).await?;
        }
        Ok(())
    }
}

fn parsed<Spec>(objects: &[Arc<Object>], parse: fn(&Value) -> Spec) -> Vec<Named<Spec>> {
    let named = |object: &Arc<Object>| {
        (object.metadata.name.clone(), object.metadata.uid.clone(), parse(spec_of(object)))
    };
    objects.iter().map(named).collect()
}

fn is_auto_updated(object: &Object) -> Option<bool> {
    object.metadata.annotations.get(AUTO_UPDATE)?.to_lowercase().parse().ok()
}

/// Returns the object with its default spec, unless it is a suggested one that the administrator has taken over.
/// Without the annotation, that is the case if its spec was ever changed.
fn restored(object: &Object, default: &Value) -> Object {
    let is_maintained = defaults::is_mandatory(&object.metadata.name)
        || is_auto_updated(object).unwrap_or(object.metadata.generation == 1);
    let mut object = object.clone();
    object.metadata.annotations.insert(AUTO_UPDATE.to_owned(), is_maintained.to_string());
    if is_maintained && !defaults::is_equivalent(default, spec_of(&object)) {
        object.set_at(&["spec"], default.clone());
    }
    object
}

fn with_dangling(schema: &Object, levels: &[Arc<Object>], now: Time) -> Object {
    let level = schema.str_at(&["spec", "priorityLevelConfiguration", "name"]).unwrap_or_default();
    let is_true = levels.iter().all(|stored| stored.metadata.name != level);
    let (reason, end) =
        if is_true { ("NotFound", "but there is no such object") } else { ("Found", "and it exists") };
    let message =
        format!("This FlowSchema references the PriorityLevelConfiguration object named {level:?} {end}");
    let mut schema = schema.clone();
    conditions::set(&mut schema, Condition { name: "Dangling", is_true, reason, message: &message }, now);
    schema
}
