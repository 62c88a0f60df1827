//! The declaration of a program in the field `cluster.programs` of a lab file.

use labkit_api::UserInfo;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const REPLICAS_MAX: u8 = 5;

/// `{role: controller, for: Website, owns: [Deployment], skeleton: websites.js}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ProgramSpec {
    /// What the program is, which decides the functions that it defines.
    pub role: Role,
    /// The kind that a controller reconciles.
    #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// The kinds that a controller creates. If such an object changes, its owner is reconciled.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owns: Vec<String>,
    /// Further kinds in the program's cache. If such an object changes, a controller reconciles all of its objects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub watches: Vec<String>,
    /// The service account of the program's requests, as NAMESPACE/NAME. By default, it has the program's name and is in
    /// the namespace default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[a-z0-9-]+/[a-z0-9.-]+$"))]
    pub service_account: Option<String>,
    /// The number of copies that run at the same time, up to 5. The default is 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<u8>,
    /// The file in the lab's folder from which students start.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skeleton: Option<String>,
    /// Lets students submit a controller in another language. The grader runs it in a sandbox, in real time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<CommandSpec>,
}

/// `{file: websites.py, run: [python3, websites.py]}`
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CommandSpec {
    /// The file that students submit. The lab's folder has the skeleton under this name.
    #[schemars(regex(pattern = r"^[\w-]+\.\w+$"))]
    pub file: String,
    /// The program to run and its arguments. It runs in the folder of the student's file.
    #[schemars(length(min = 1))]
    pub run: Vec<String>,
}

/// The role of a program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// Defines `reconcile`.
    Controller,
    /// Defines `schedule`, and gets the pods whose schedulerName is the program's name.
    Scheduler,
    /// Defines `filter`, `score` or both, which the cluster's scheduler calls.
    SchedulerPlugin,
    /// Defines `admit`, and answers admission reviews for the host NAME.programs.internal.
    Webhook,
    /// Defines `main`, which is called once.
    Process,
}

impl Role {
    pub(crate) const ALL: [Role; 5] =
        [Role::Controller, Role::Scheduler, Role::SchedulerPlugin, Role::Webhook, Role::Process];

    /// A program must define at least one of these.
    pub(crate) fn functions(self) -> &'static [&'static str] {
        match self {
            Role::Controller => &["reconcile"],
            Role::Scheduler => &["schedule"],
            Role::SchedulerPlugin => &["filter", "score"],
            Role::Webhook => &["admit"],
            Role::Process => &["main"],
        }
    }
}

impl ProgramSpec {
    /// Returns the names of the program's components.
    pub fn components(&self, name: &str) -> Vec<String> {
        match self.replicas {
            None | Some(1) => vec![format!("program/{name}")],
            Some(count) => (0..count).map(|index| format!("program/{name}-{index}")).collect(),
        }
    }

    pub fn user(&self, name: &str) -> UserInfo {
        let account = self.service_account.as_deref().and_then(|account| account.split_once('/'));
        let (namespace, account) = account.unwrap_or(("default", name));
        let groups = ["system:serviceaccounts", &format!("system:serviceaccounts:{namespace}")];
        UserInfo::new(&format!("system:serviceaccount:{namespace}:{account}"), &groups)
    }

    /// Whether a process outside of labkit can take the program's place.
    pub fn can_be_command(&self) -> bool {
        self.role == Role::Controller && self.replicas.is_none_or(|count| count == 1)
    }

    /// Returns the kinds in the program's cache, each of them once.
    pub fn cached_kinds(&self) -> Vec<&str> {
        let of_role: &[&str] = if self.role == Role::Scheduler { &["Pod", "Node"] } else { &[] };
        let declared = self.kind.iter().chain(&self.owns).chain(&self.watches).map(String::as_str);
        let mut kinds = Vec::new();
        for kind in of_role.iter().copied().chain(declared) {
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        kinds
    }

    /// Returns the mistake in a declaration that its types do not exclude.
    pub fn problem(&self, name: &str) -> Option<Text> {
        let is_inner = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == '-';
        let is_controller = self.role == Role::Controller;
        if !(1..=50).contains(&name.len()) || !name.chars().all(is_inner) || name.trim_matches('-') != name {
            Some(text!(
                "the name of a program has up to 50 lowercase letters, digits and hyphens, unlike `{name}`"
            ))
        } else if self.replicas.is_some_and(|count| !(1..=REPLICAS_MAX).contains(&count)) {
            Some(text!("a program has 1 to {REPLICAS_MAX} replicas"))
        } else if is_controller && self.kind.is_none() {
            Some(text!("a controller needs `for`, the kind that it reconciles"))
        } else if !is_controller && (self.kind.is_some() || !self.owns.is_empty()) {
            Some(text!("only a controller has `for` and `owns`; use `watches`"))
        } else if self.command.is_some() && !self.can_be_command() {
            Some(text!("only a controller with one replica can have `command`"))
        } else {
            None
        }
    }
}
