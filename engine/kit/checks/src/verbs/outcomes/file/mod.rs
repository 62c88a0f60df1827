//! `file`: a file on a node, in a container or in the submission exists, and has some content.
//!
//! - `content`: reads the file. `lines`, `certificate`, `manifests`: the conditions on what it holds.
//! - `submitted`: a file of the submission.

mod certificate;
mod content;
mod lines;
mod manifests;
mod submitted;

use std::sync::Arc;

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_cluster::PreviewHost;
use labkit_notation::objects::ObjectRef;
use labkit_notation::shell_words::shell_quoted;
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::certificate::CertificateMatch;
use self::content::Content;
use self::manifests::ManifestMatch;
use super::amount::Amount;
use crate::check_verb::{CheckVerb, Input, Sort};
use crate::verbs::pod_or_node::PodOrNode;
use crate::verbs::text_match::TextMatch;

/// `file: {in: node/worker1, path: /root/report.txt, lines: 3}`. Without a condition, the file only has to exist.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct FileCheck {
    /// The node or the container that has the file. With several pods, the check must hold in each one that runs.
    /// Without it, the file is in the folder or the ZIP file that the student submits.
    #[serde(default, rename = "in", skip_serializing_if = "Option::is_none")]
    pub place: Option<PodOrNode>,
    /// The absolute path. Without `in`, the path from the top of the submission, such as README.md.
    pub path: String,
    /// The file must not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
    /// The number of lines that are not blank.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines: Option<Amount>,
    /// Conditions on the text of the file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<TextMatch>,
    /// All lines of the file, in any order. Blank lines and the amount of space between words are ignored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines_in_any_order: Option<Vec<String>>,
    /// Conditions on the first certificate in the file, which is in the PEM format.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<CertificateMatch>,
    /// Conditions on the objects in the file, which is in YAML or JSON.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub manifests: Vec<ManifestMatch>,
}

/// The files that a check reads in one place.
struct Files {
    content: Content,
    /// The file in `certificate.signedBy`.
    authority: Option<Content>,
}

impl CheckVerb for FileCheck {
    fn is_portable(&self) -> bool {
        self.place.as_ref().is_none_or(|place| place.node.is_none())
    }

    fn input(&self) -> Input {
        if self.place.is_some() { Input::Containers } else { Input::State }
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn changes_only_with_steps(&self) -> bool {
        self.place.is_none()
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.selectors()
    }

    fn is_outcome(&self) -> bool {
        self.place.is_some()
    }

    fn selectors(&self) -> Vec<ObjectRef> {
        self.place.iter().map(PodOrNode::selector).collect()
    }

    fn place_in(&self, manifest: &Value) -> Option<String> {
        self.place.as_ref()?.selector().names(manifest).then(String::new)
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        let Some(place) = &self.place else { return Box::pin(async { submitted::evaluate(self, run) }) };
        let read = move |host: &PreviewHost| {
            let host = host.clone();
            async move {
                let content = Content::read(run, &host, &self.path).await?;
                let authority = match self.certificate.as_ref().and_then(|wanted| wanted.signed_by.as_ref()) {
                    Some(path) => Some(Content::read(run, &host, path).await?),
                    None => None,
                };
                Ok(Files { content, authority })
            }
        };
        let judge = move |files: Files, place: &PodOrNode| {
            let facts = self.unmet(&files, run.cluster.world().clock().now());
            let problem = (!facts.is_empty()).then(|| self.finding(place, &files.content, facts));
            CheckResult::of_outcome(Ok(problem))
        };
        Box::pin(place.judge_each(run, read, judge))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(place) = &self.place {
            place.validate(&format!("{at}/in"), validator);
            if !self.path.starts_with('/') {
                validator.report(&format!("{at}/path"), text!("with `in`, the path must be absolute"));
            }
        } else {
            submitted::validate(self, at, validator);
        }
        if self.absent
            && let Some(field) = self.first_condition()
        {
            validator.report(&format!("{at}/{field}"), exclusive_fields("absent", field));
        }
        if let Some(text) = &self.text {
            text.validate(&format!("{at}/text"), validator);
        }
        for (index, wanted) in self.manifests.iter().enumerate() {
            validator.pattern(&format!("{at}/manifests/{index}/fields"), &wanted.fields);
        }
    }
}

impl FileCheck {
    /// The name of a field that is about the content.
    fn first_condition(&self) -> Option<&'static str> {
        let fields = [
            ("lines", self.lines.is_some()),
            ("text", self.text.is_some()),
            ("linesInAnyOrder", self.lines_in_any_order.is_some()),
            ("certificate", self.certificate.is_some()),
            ("manifests", !self.manifests.is_empty()),
        ];
        fields.into_iter().find(|(_, is_set)| *is_set).map(|(name, _)| name)
    }

    /// Returns a fact for each condition that does not hold.
    fn unmet(&self, files: &Files, now: Timestamp) -> Vec<Fact> {
        let whole = |wanted: Datum| vec![Fact::new("", files.content.description()).wanting(wanted)];
        match &files.content {
            Content::Missing if self.absent => Vec::new(),
            _ if self.absent => whole(Datum::Nothing),
            Content::Missing | Content::Directory | Content::Link => whole(text!("a file").into()),
            _ if self.first_condition().is_none() => Vec::new(),
            Content::Text(text) => self.unmet_by_text(text, files.authority.as_ref(), now),
            Content::Unreadable | Content::TooLarge | Content::Binary => whole(text!("a text file").into()),
        }
    }

    fn unmet_by_text(&self, text: &str, authority: Option<&Content>, now: Timestamp) -> Vec<Fact> {
        let mut facts = Vec::new();
        if let Some(amount) = self.lines {
            facts.extend(lines::unmet_count(text, amount));
        }
        if let Some(wanted) = self.text.as_ref().filter(|wanted| !wanted.holds(text)) {
            facts.extend(wanted.facts(&text!("text", context = "of a file"), text));
        }
        if let Some(wanted) = &self.lines_in_any_order {
            facts.extend(lines::unmet_in_any_order(text, wanted));
        }
        if let Some(wanted) = &self.certificate {
            facts.extend(wanted.unmet(text, authority, now));
        }
        if !self.manifests.is_empty() {
            facts.extend(manifests::unmet(text, &self.manifests));
        }
        facts
    }

    fn finding(&self, place: &PodOrNode, content: &Content, facts: Vec<Fact>) -> Finding {
        let path = shell_quoted(&self.path);
        let look = match content {
            Content::Text(_) if self.certificate.is_some() => format!("openssl x509 -in {path} -noout -text"),
            Content::Text(_) => format!("cat {path}"),
            Content::Missing => format!("ls -l {}", shell_quoted(labkit_cluster::shell::parent(&self.path))),
            _ => format!("ls -ld {path}"),
        };
        let command = match &place.node {
            Some(node) => Some(format!("labkit node {node} -- {look}")),
            None => place.arguments().map(|arguments| format!("kubectl exec {arguments} -- {look}")),
        };
        let name = text!("{path} in {place}", path = self.path, place = place.name());
        Finding { command, ..Finding::about(name, facts) }
    }
}
