//! `submission_metadata.yml`, which says whose submission each folder of a Gradescope export is. Its keys are Ruby
//! symbols. An autograder gets the same data for one submission as `submission_metadata.json`.

use std::collections::BTreeMap;
use std::io;

use labkit_submissions::printable::readable;
use labkit_submissions::roster::Student;
use serde::Deserialize;

pub(crate) const METADATA: &str = "submission_metadata.yml";
/// Maximum size of the file, in bytes. It includes the autograder's output for every attempt.
pub(crate) const METADATA_MAX: u64 = 512 << 20;

#[derive(Debug, Deserialize)]
pub(crate) struct Metadata {
    #[serde(rename = ":submitters", alias = "users", default)]
    submitters: Vec<Submitter>,
    #[serde(rename = ":created_at", alias = "created_at")]
    pub created_at: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Submitter {
    #[serde(rename = ":name", alias = "name")]
    name: Option<String>,
    #[serde(rename = ":sid", alias = "sid")]
    sid: Option<String>,
    #[serde(rename = ":email", alias = "email")]
    email: Option<String>,
}

impl Metadata {
    /// Returns the metadata by the name of the folder.
    pub fn parse(bytes: &[u8]) -> io::Result<BTreeMap<String, Metadata>> {
        serde_yaml::from_slice(bytes).map_err(|error| io::Error::other(format!("{METADATA}: {error}")))
    }

    pub fn of_autograder(bytes: &[u8]) -> io::Result<Metadata> {
        serde_json::from_slice(bytes)
            .map_err(|error| io::Error::other(format!("submission_metadata.json: {error}")))
    }

    /// Returns the student, or the members of the group.
    pub fn students(&self) -> Vec<Student> {
        let field = |value: &Option<String>| readable(value.as_deref().unwrap_or_default().trim().as_ref());
        let students = self.submitters.iter().map(|Submitter { name, sid, email }| {
            Student { name: field(name), number: field(sid), email: field(email), ..Student::default() }
                .with_id()
        });
        students.filter(|student| !student.id.is_empty()).collect()
    }
}
