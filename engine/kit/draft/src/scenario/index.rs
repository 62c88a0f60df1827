//! The types of `index.json`, in the dialects of killercoda and of Katacoda.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde::de::IgnoredAny;

pub(crate) const INDEX: &str = "index.json";

/// The fields that have no counterpart in a lab.
type Unused = BTreeMap<String, IgnoredAny>;

#[derive(Debug, Deserialize)]
pub(crate) struct Index {
    pub title: String,
    #[serde(default)]
    pub description: String,
    /// For example `15 minutes`, or a number.
    pub time: Option<serde_json::Value>,
    pub details: Details,
    #[serde(default)]
    pub backend: Backend,
    #[serde(flatten)]
    unused: Unused,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Details {
    #[serde(default)]
    pub intro: Step,
    #[serde(default)]
    pub steps: Vec<Step>,
    #[serde(default)]
    pub finish: Step,
    /// By the name of a host, such as `host01`.
    #[serde(default)]
    pub assets: BTreeMap<String, Vec<Asset>>,
    #[serde(flatten)]
    unused: Unused,
}

/// A step, the introduction or the last page. All fields but the title are paths, and may be empty.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Step {
    pub title: String,
    pub text: String,
    /// A page with the solution, in Katacoda.
    pub answer: String,
    pub verify: String,
    background: String,
    foreground: String,
    /// Katacoda's `background`.
    course_data: String,
    /// Katacoda's `foreground`.
    code: String,
    #[serde(flatten)]
    unused: Unused,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Asset {
    /// A path in the folder `assets`, in which `*` and `**` are wildcards.
    pub file: String,
    /// A folder on the host.
    pub target: String,
    pub chmod: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
pub(crate) struct Backend {
    #[serde(default, rename = "imageid", alias = "imageId")]
    pub image_id: String,
}

impl Index {
    pub fn unused_fields(&self) -> BTreeSet<&str> {
        let details = &self.details;
        let steps = details.steps.iter().chain([&details.intro, &details.finish]);
        let maps = steps.map(|step| &step.unused).chain([&self.unused, &details.unused]);
        maps.flat_map(BTreeMap::keys).map(String::as_str).collect()
    }

    /// The first number in `time`, in minutes.
    pub fn minutes(&self) -> Option<u32> {
        let time = self.time.as_ref()?.to_string().to_lowercase();
        let mut numbers = time.split(|character: char| !character.is_ascii_digit());
        let number: u32 = numbers.find_map(|digits| digits.parse().ok())?;
        Some(if time.contains("hour") { number.saturating_mul(60) } else { number })
    }
}

impl Step {
    /// Those of the background come first, because one in the foreground often waits for their end.
    pub fn setup_scripts(&self) -> impl Iterator<Item = &str> {
        let scripts = [&self.course_data, &self.background, &self.code, &self.foreground];
        scripts.into_iter().map(String::as_str).filter(|path| !path.is_empty())
    }
}
