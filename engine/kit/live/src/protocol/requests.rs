//! The requests to a running lab. Each entry has the verb on the wire, the fields, the type of the reply, and the
//! request's [properties](Property). The lab executes them in `lab/verbs.rs`.

use std::collections::BTreeMap;

use labkit_cluster::network::Protocol;
use labkit_cluster::scheduler::Decision;
use labkit_cluster::{PacketReport, RaftView, RequestReport};
use labkit_reports::query::{ObjectOrKey, Query};
use labkit_reports::report::Report;
use labkit_reports::store_history::StoreAtRevision;
use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::replies::{self, AffectedTargets, CheckResults, Ready};
use super::reply_type::{ReplyType, WithoutSchema};
use super::{Property, TypedRequest};
use crate::session::{ApplicationUpdate, NewFrames};

/// Declares a struct for each request, and the enum of all of them.
macro_rules! requests {
    ($(
        $(#[$doc:meta])*
        $verb:literal: $name:ident { $($(#[$attribute:meta])* $field:ident: $type:ty),* $(,)? }
            -> $reply:ty $(, $property:ident)*;
    )*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
            #[serde(rename_all = "camelCase", deny_unknown_fields)]
            pub struct $name { $($(#[$attribute])* pub $field: $type),* }

            impl TypedRequest for $name {
                type Reply = $reply;
            }

            impl From<$name> for Request {
                fn from(request: $name) -> Request {
                    Request::$name(request)
                }
            }
        )*

        /// Any request, as it is sent.
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
        #[serde(tag = "verb")]
        pub enum Request {
            $(#[serde(rename = $verb)] $name($name)),*
        }

        impl Request {
            pub fn has(&self, property: Property) -> bool {
                match self {
                    $(Request::$name(_) => [$(Property::$property),*].contains(&property)),*
                }
            }
        }

        /// Returns the schemas of two objects whose keys are the verbs: one with the fields, and one with the replies.
        pub fn schemas(
            fields: &mut schemars::SchemaGenerator,
            replies: &mut schemars::SchemaGenerator,
        ) -> (Value, Value) {
            let by_verb = |all| json!({"type": "object", "properties": all, "required": [$($verb),*]});
            (
                by_verb(Value::from_iter([$(($verb, fields.subschema_for::<$name>())),*])),
                by_verb(Value::from_iter([$(($verb, ReplyType::<$reply>::schema(replies))),*])),
            )
        }
    };
}

requests! {
    "status": Status {} -> replies::Status, ShowsWarnings, Portable;

    // Tasks

    "check": Check {} -> CheckResults, NeedsTasks, ShowsWarnings, ReportsOmissions, Portable;
    /// On a real cluster, waits until the judge has seen whether the state lasts, and runs the trials in that cluster. Returns
    /// nothing if the task does not seem done.
    "conclude": Conclude {} -> Option<CheckResults>, NeedsTasks, ShowsWarnings, Portable;
    /// Waits until the lab's change count exceeds `after`, then checks. Without `after` it checks at once.
    "news": CheckOnChange { after: Option<u64> } -> replies::CheckUpdate, NeedsTasks, DefersSaving, Portable;
    /// Returns the text of the task with this number or id, or of the current one.
    "task": Task {
        task: Option<String>,
        /// Include the folded commands.
        commands: bool,
        /// The client does not show the text, so the next `check` still treats the task as new.
        title_only: bool,
    } -> replies::TaskText, NeedsTasks, Portable;
    /// Returns the runbook of the lab's page.
    "runbook": Runbook {} -> Text, NeedsTasks, Portable;
    /// Returns the student's value for each placeholder of a variant in the book's page.
    "placeholders": Placeholders {} -> BTreeMap<String, String>, NeedsTasks, DefersSaving, Portable;
    /// Returns the quizzes of the lab's page in one language, with their outcomes.
    "quizzes": Quizzes {
        language: Language,
        /// The number of a quiz that the student has just answered.
        answered: Option<usize>,
        /// Whether the student has chosen a right option. The host adds this to the student's record.
        is_right: Option<bool>,
    } -> Vec<replies::QuizView>, NeedsTasks, Portable;
    /// Returns the closing section of the lab's page. Without `now`, the last task must be solved.
    "lesson": Lesson { now: bool } -> replies::Lesson, NeedsTasks, Portable;
    /// Lists the trials, and opens the one with this id, or else the first failed one of the current task.
    "trial": Trial {
        id: Option<String>,
        /// Open no trial without an id.
        #[serde(default)]
        list: bool,
        /// Without a query, the timeline is a summary.
        #[schemars(with = "Option<Value>")]
        query: Option<Query>,
        /// Include the picture.
        #[serde(default)]
        picture: bool,
        /// For the trial of a program: open the run with the random faults of this seed.
        seed: Option<u64>,
    } -> replies::Trials, NeedsTasks;
    "hint": Hint {} -> replies::Hints, NeedsTasks, Portable;
    /// Returns the explanation of a drill, which then counts as failed unless it was repaired before.
    "giveUp": GiveUp {} -> Text, NeedsTasks, ShowsWarnings, Portable;
    /// Ends the current task as it is and begins the next one.
    "next": Next {} -> CheckResults, NeedsTasks, NeedsExamTime, ShowsWarnings, ReportsOmissions, Portable;
    /// Begins the next task only if the current one is finished.
    "openNext": OpenNext {} -> CheckResults, NeedsTasks, ShowsWarnings, ReportsOmissions, Portable;
    /// Says that a task is finished or has begun, unless a command has said so already.
    "announce": Announce {} -> Option<Text>, NeedsTasks, DefersSaving, ShowsWarnings, Portable;
    /// Records an answer. Returns whether it has completed its task, or nothing if it cannot be checked now.
    "answer": Answer { id: String, value: Value }
        -> Option<bool>, NeedsTasks, NeedsExamTime, ShowsWarnings, ReportsOmissions, Portable;
    /// Lists all questions without checking the lab, so it also works while the time is paused.
    "questions": Questions {} -> Vec<replies::QuestionOutline>, NeedsTasks, Portable;
    /// Returns the student's ID, after changing it if one is given.
    "student": Student { id: Option<String> } -> replies::StudentView, NeedsTasks, Portable;
    /// Sets the time limit of an exam by the clock of the class server. Other labs ignore it.
    "deadline": Deadline { seconds_left: u32, minutes: u32 } -> (), Portable;
    /// Returns the work that counts as a submission.
    "submit": Submit {} -> replies::ExportedSubmission, NeedsTasks, ShowsWarnings;
    /// Like `submit`, with the current state even if earlier work is better.
    "submitCurrent": SubmitCurrent {} -> replies::ExportedSubmission, NeedsTasks, ShowsWarnings;

    // Programs

    "programs": Programs {} -> replies::Programs;
    /// Starts or replaces a program. Without a name, the name of the file selects it.
    "load": Load { name: Option<String>, file: String, source: String }
        -> replies::ProgramLoad, NeedsExamTime, ShowsWarnings;
    /// Returns the log of the program with this name, or of the only one, after the entry with this number.
    "logs": Logs { name: Option<String>, after: u64 } -> replies::ProgramLog, DefersSaving;

    // Faults

    /// Injects a fault, written as in a lab file: `{"kill": "etcd/leader"}`.
    "fault": Fault { fault: Value } -> AffectedTargets;
    "faults": Faults {} -> replies::Faults;
    /// Heals one fault, or all without an id.
    "heal": Heal { id: Option<String> } -> AffectedTargets;
    "stopComponent": StopComponent { target: String } -> AffectedTargets;
    "startComponent": StartComponent { target: String } -> AffectedTargets;

    // Time

    /// Fast-forwards the lab. With 0, it only reads the clock.
    "clock": Clock { forward_ms: u64 } -> replies::Clock, NeedsOwnEtcd;
    "pause": Pause {} -> replies::Clock, NeedsOwnEtcd;
    "resume": Resume {} -> replies::Clock;
    /// Advances the paused time.
    "step": Step { by_ms: u64 } -> replies::Clock;
    /// Returns the store's members and the messages between them, after executing `raft` if it is given.
    "raft": Raft { raft: Option<labkit_steps::Raft> } -> RaftView;

    // Inspection

    /// Explains why an object such as `pod/web` is stuck, or else its latest event. With `history`, lists its writes.
    "why": Why { object: String, namespace: Option<String>, history: bool }
        -> labkit_why::Explanation, NeedsOwnEtcd;
    /// Returns the symptom of each object that is stuck.
    "stuck": Stuck { namespace: Option<String> } -> Vec<labkit_why::Link>, NeedsOwnEtcd;
    /// Returns the scheduler's last decision about a pod.
    "explainSchedule": ExplainSchedule { namespace: String, name: String } -> Decision;
    /// Explains the route of the next packet from a pod.
    "explainPacket": ExplainPacket {
        from: String,
        host: String,
        port: u16,
        #[schemars(with = "String")]
        protocol: Protocol,
    } -> PacketReport;
    /// Returns what the API server decided about a request.
    "explainApiCall": ExplainApiCall { audit_id: String } -> RequestReport;
    /// Returns the API server's decisions about all requests that are still recorded, oldest first.
    "recordedRequests": RecordedRequests {} -> Vec<RequestReport>;
    /// Returns the names of the control-plane nodes.
    "controlPlaneNodes": ControlPlaneNodes {} -> Vec<String>;
    /// Returns the kinds that CustomResourceDefinitions define, with their names.
    "customKinds": CustomKinds {} -> Vec<labkit_kinds::stored::StoredKind>;
    /// Returns the report so far, with the messages that match the query.
    "timeline": Timeline { #[schemars(with = "Value")] query: Query } -> Report;
    /// Returns the store, or one object, at a revision.
    "past": Past { revision: i64, #[schemars(with = "Option<Value>")] object: Option<ObjectOrKey> }
        -> StoreAtRevision, NeedsOwnEtcd;
    /// Returns the frames of the cluster's picture after the position of an earlier reply, or all of them.
    "frames": Frames { since: Option<usize> } -> NewFrames;
    /// Returns the graph of the applications, unless it still has the version of an earlier reply.
    "application": Application { version: Option<u64> } -> ApplicationUpdate, DefersSaving, Portable;
    /// Returns the dashboard's table for a resource such as `pods`, or the YAML of one of its objects.
    "objects": Objects { resource: String, namespace: Option<String>, name: Option<String> } -> replies::Objects, Portable;

    // The workstation's files. A path is absolute, or relative to the home folder.

    "listFiles": ListFiles {} -> Vec<replies::FileView>, DefersSaving;
    "readFile": ReadFile { path: String } -> String, DefersSaving;
    /// Saves a file. If it is the changed source of a program, also loads it.
    "writeFile": WriteFile { path: String, text: String } -> Option<replies::ProgramLoad>, DefersSaving;
    /// Like `writeFile`, for a file with any content.
    "uploadFile": UploadFile { path: String, base64: String } -> Option<replies::ProgramLoad>;
    /// Returns the content of a file in Base64.
    "downloadFile": DownloadFile { path: String } -> String, DefersSaving;
    /// Moves a file to a path that does not exist.
    "renameFile": RenameFile { path: String, to: String } -> ();
    "deleteFile": DeleteFile { path: String } -> ();

    // Streams, which the daemon serves

    /// Starts a session on a node. The rest of the connection belongs to it.
    "node": Node {
        node: String,
        /// Without a command, the session is a shell.
        command: Vec<String>,
        /// Whether the client is a terminal.
        tty: bool,
    } -> (), NotForPages;
    /// Connects a page. The rest of the connection carries its messages, one per line.
    "page": Page {
        language: Language,
        /// Messages about the start of the lab, for the page to show.
        notes: Vec<Text>,
    } -> (), NotForPages, Portable;

    // Saved work. After a restart, a client on the daemon's socket gets `Ready`. A page and the workstation restart with
    // the lab, so they get an empty reply before that.

    /// Returns everything that was done in this attempt. With a name, the history lists the snapshot.
    "snapshot": Snapshot { name: Option<String> } -> crate::session::snapshot::Snapshot, NeedsJournal;
    /// Returns the work as a text.
    "export": Export { #[serde(default)] without_history: bool } -> String, DefersSaving;
    "history": History {} -> replies::HistoryView, NeedsJournal, DefersSaving, ShowsWarnings;
    /// Adds lines from another copy of the work. The running lab stays where it is.
    "merge": Merge { records: String } -> (), NeedsJournal;
    /// Restarts the lab before the last command that changed something, or before the last `count` of them.
    "undo": Undo { count: Option<u32> } -> Option<Ready>, Moves, NeedsJournal, NeedsExamTime;
    /// Takes back the last undo.
    "redo": Redo {} -> Option<Ready>, Moves, NeedsJournal, NeedsExamTime;
    /// Restarts the lab at an entry of the history, given by its ID or by a name such as `previous`.
    "return": Return { to: String } -> Option<Ready>, Moves, NeedsJournal;
    /// Restarts the lab from a journal or a snapshot in a file of the client's computer.
    "restore": Restore { file: String } -> Option<Ready>, Moves, NeedsJournal, NotForPages;
    /// Restarts the lab from the text of a journal or a snapshot.
    "import": Import { work: String } -> Option<Ready>, Moves, NeedsJournal;
    /// Restarts the lab from the beginning.
    "reset": Reset {} -> Option<Ready>, Moves, NeedsJournal;
    /// Restarts the task with this number or id, or the current one.
    "resetTask": ResetTask { task: Option<String> } -> Option<Ready>, Moves, NeedsJournal, NeedsExamTime;
    /// Restarts an exam in an earlier task, as the student has left it.
    "returnToTask": ReturnToTask { task: String } -> Option<Ready>, Moves, NeedsJournal, NeedsExamTime;
    "stop": Stop {} -> (), Portable;
}
