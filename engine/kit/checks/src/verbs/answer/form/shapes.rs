//! Reads a text, whose candidates cannot be listed, by its shape or its pattern.

use std::net::{IpAddr, SocketAddr};

use labkit_run::state::Run;
use regex::Regex;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::AnswerForm;
use super::names::bare_forms;

/// The words that stand for an answer in instructions. They have the shape of a word.
const PLACEHOLDERS: [&str; 7] = ["ANSWER", "ID", "KEY", "NAME", "NAMES", "NUMBER", "USER"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum AnswerShape {
    Word,
    Name,
    Ip,
    Cidr,
    Key,
    StoredKey,
}

impl AnswerShape {
    fn significant_part(self, text: &str) -> Option<String> {
        if !text.bytes().all(|byte| byte.is_ascii_graphic()) || !text.contains(char::is_alphanumeric) {
            return None;
        }
        match self {
            AnswerShape::Word => Some(text.to_owned()),
            AnswerShape::Name | AnswerShape::Key | AnswerShape::StoredKey if text.contains(',') => None,
            AnswerShape::Name => text.rsplit('/').find(|part| !part.is_empty()).map(str::to_owned),
            AnswerShape::Key | AnswerShape::StoredKey => {
                let key = text.trim_matches('/').trim_start_matches("registry/");
                text.contains('/').then(|| key.to_owned())
            }
            AnswerShape::Ip => {
                let with_port = text.parse::<SocketAddr>().map(|socket| socket.ip());
                Some(with_port.or_else(|_| text.parse::<IpAddr>()).ok()?.to_string())
            }
            AnswerShape::Cidr => {
                let (address, bits) = text.split_once('/')?;
                Some(format!("{}/{}", address.parse::<IpAddr>().ok()?, bits.parse::<u8>().ok()?))
            }
        }
    }
}

impl AnswerForm {
    /// Whether the answer has to be a key that etcd has had, and is not.
    pub fn lacks_key(&self, answer: &str, run: &Run) -> bool {
        let wanted = self.significant_part(answer);
        self.shape == Some(AnswerShape::StoredKey)
            && !run.object_names.has_key(|key| self.significant_part(key) == wanted)
    }

    pub(super) fn read_text(&self, typed: &str) -> Option<String> {
        let typed = typed.trim();
        if PLACEHOLDERS.contains(&typed) {
            return None;
        }
        let bare = bare_forms(typed).into_iter().find(|text| self.significant_part(text).is_some())?;
        Some(if bare.eq_ignore_ascii_case(typed) { typed.to_owned() } else { bare })
    }

    /// Returns the part of a text that is compared, if the form has a shape or a pattern and the text fits it.
    pub(super) fn significant_part(&self, text: &str) -> Option<String> {
        let text = text.to_lowercase();
        if let Some(shape) = self.shape {
            return shape.significant_part(&text);
        }
        let groups = compile(self.pattern.as_deref()?).ok()?.captures(&text)?;
        Some(groups.get(1).map_or(text.as_str(), |group| group.as_str()).to_owned())
    }
}

pub(super) fn compile(pattern: &str) -> Result<Regex, regex::Error> {
    Regex::new(&format!("^(?:{pattern})$"))
}
