//! The picture of a live lab, and its objects for the dashboard. Both read as the grader's component, whose requests
//! are neither recorded nor seen by checks.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::UserInfo;
use labkit_cluster::client::Body;
use labkit_cluster::etcd::records::watch_events;
use labkit_course::Lab;
use labkit_replay::hidden_setup::SetupFilter;
use labkit_reports::picture::{
    ComponentStates, Extractor, Frame, Part, Picture, Selection, Sources, apply, is_pictured_key,
};
use labkit_reports::store_history;
use labkit_sim::{Record, RecordId};
use labkit_text::Text;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::Session;

/// Number of frames that a reader can go back.
const FRAMES_MAX: usize = 2_000;

/// Maximum number of frames that one request adds for messages.
const NEW_MESSAGES_MAX: usize = 150;

/// How long to wait for etcd's history. Without it, the pods are inferred from the trace.
const HISTORY_TIMEOUT: Duration = Duration::from_secs(1);

const DASHBOARD_NAMESPACE: &str = "kubernetes-dashboard";

/// The frames so far. They are computed only on request.
#[derive(Debug)]
pub(super) struct LivePicture {
    extractor: Extractor,
    setups: SetupFilter,
    read: ReadPosition,
    /// The cluster before the oldest frame.
    scene: BTreeMap<String, Part>,
    frames: VecDeque<Frame>,
    /// Number of frames so far, including those that were dropped.
    count: usize,
}

/// How far the extractor has read.
#[derive(Debug, Clone, Copy, Default)]
struct ReadPosition {
    last_record: RecordId,
    state_changes: usize,
    revision: i64,
}

/// The frames of a live lab since a position.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct NewFrames {
    /// Set if the frames do not continue at the requested position. They then replace all earlier ones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scene: Option<BTreeMap<String, Part>>,
    pub frames: Vec<Frame>,
    /// The position for the next request.
    pub position: usize,
    /// The clients that are load generators, whose requests are not the student's.
    pub loads: BTreeSet<String>,
}

pub(super) fn component_states(lab: &Lab) -> ComponentStates {
    if lab.hides_faults { ComponentStates::Hidden } else { ComponentStates::Shown }
}

impl LivePicture {
    pub fn new(lab: &Lab) -> LivePicture {
        LivePicture {
            extractor: Extractor::live(component_states(lab)),
            setups: SetupFilter::default(),
            read: ReadPosition::default(),
            scene: BTreeMap::new(),
            frames: VecDeque::new(),
            count: 0,
        }
    }

    /// Adds new frames. The oldest ones are merged into the scene if there are too many.
    fn append(&mut self, picture: Picture) {
        self.scene.extend(picture.scene);
        self.count += picture.frames.len();
        self.frames.extend(picture.frames);
        let excess = self.frames.len().saturating_sub(FRAMES_MAX);
        for frame in self.frames.drain(..excess) {
            apply(&mut self.scene, frame.set);
        }
    }

    fn since(&self, position: Option<usize>, loads: BTreeSet<String>) -> NewFrames {
        let dropped = self.count - self.frames.len();
        let known = position.filter(|position| (dropped..=self.count).contains(position));
        NewFrames {
            scene: known.is_none().then(|| self.scene.clone()),
            frames: self.frames.range(known.map_or(0, |position| position - dropped)..).cloned().collect(),
            position: self.count,
            loads,
        }
    }
}

impl Session {
    /// Returns the frames after a position, or all that are kept.
    pub fn frames(&self, since: Option<usize>) -> BoxFuture<'_, NewFrames> {
        Box::pin(async move {
            let run = &self.inner.run;
            let mut live = self.inner.picture.lock().await;
            let ReadPosition { last_record, state_changes, revision } = live.read;
            let trace = self.cluster().world().trace().since(last_record);
            let states = self.cluster().state_changes(state_changes);
            let faults = self.faults();
            let loads = run.load_ids();
            let has_new_writes = last_record == 0 || trace.iter().any(writes_pictured_key);
            let store = if has_new_writes && self.can_read_store() {
                store_history::history_since(run.simulation(), revision, is_pictured_key, HISTORY_TIMEOUT)
                    .await
            } else {
                None
            };
            live.read = ReadPosition {
                last_record: trace.last().map_or(last_record, |record| record.id),
                state_changes: state_changes + states.len(),
                revision: store.as_ref().map_or(revision, |history| history.present),
            };
            let sources = Sources {
                trace: &trace,
                states: &states,
                store: store.as_ref(),
                faults: &faults,
                loads: &loads,
                start: run.picture_start(),
                hidden: &self.hidden_records(&mut live.setups, &trace),
            };
            let excerpt = live.extractor.read(sources, &BTreeSet::new());
            // Only a selection can be invalid, and the default is not.
            live.append(excerpt.picture(&Selection::default(), NEW_MESSAGES_MAX).unwrap_or_default());
            live.since(since, loads)
        })
    }

    /// Whether etcd can be read now. Without a leader, a read would wait for as long as the clock is paused. While
    /// Raft messages are held, it would add to the messages that the student delivers.
    pub(super) fn can_read_store(&self) -> bool {
        let cluster = self.cluster();
        super::why::has_stored_objects(cluster)
            && cluster.etcd().leader().is_some()
            && !cluster.holds_messages()
    }

    /// Reads a path of the API as the dashboard's service account. Returns the status code and the body.
    pub fn read_as_dashboard<'a>(
        &'a self,
        path: &'a str,
        accept: &'a str,
    ) -> BoxFuture<'a, Result<(u16, Value), Text>> {
        Box::pin(async move {
            // A stored binding would change the lab's revisions, so a group grants the access.
            let groups = ["system:serviceaccounts", "system:authenticated", "system:masters"];
            let user =
                UserInfo::new(&format!("system:serviceaccount:{DASHBOARD_NAMESPACE}:dashboard"), &groups);
            let request = http::Request::get(path).header(http::header::ACCEPT, accept).extension(user);
            let request = request.body(Default::default()).map_err(|error| error.to_string())?;
            let response =
                self.inner.run.grader()?.forward(request).await.map_err(|error| error.to_string())?;
            let code = response.status().as_u16();
            let Body::Full(body) = response.into_body().into_full() else { return Ok((code, Value::Null)) };
            Ok((code, serde_json::from_slice(&body).map_err(|error| error.to_string())?))
        })
    }
}

fn writes_pictured_key(record: &Record) -> bool {
    record.to.starts_with("apiServer/") && watch_events(record).iter().any(|(_, key, _)| is_pictured_key(key))
}
