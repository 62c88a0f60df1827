//! `class.json`. Only the server writes it. A version that differs from the server's copy is kept beside it.

use std::collections::{BTreeMap, BTreeSet};
use std::{fs, io};

use labkit_files::{Access, copy_aside, replace};
use labkit_grader::class_folder::{ExamSchedule, SETTINGS, SETTINGS_COPY, read_settings};
use labkit_work::Release;
use serde::{Deserialize, Serialize};

use super::Folder;
use crate::code::new_code;
use crate::protocol::Announcement;
use crate::secrets::secret;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Settings {
    /// The release that last served the class.
    pub made_with: Option<Release>,
    /// Identifies the class at any address. It is no secret.
    pub id: String,
    /// The address of the book as the students reach it, with a last slash.
    pub url: String,
    /// The address before a move, until the instructor has read about it.
    pub former_url: Option<String>,
    pub staff_token: String,
    pub assistants: Vec<Assistant>,
    /// Both are `None` if the class has a roster.
    pub workshop_token: Option<String>,
    pub workshop_code: Option<String>,
    pub exams: BTreeMap<String, ExamSchedule>,
    pub announcements: Vec<Announcement>,
    /// The labs whose grades the students see.
    pub released: BTreeSet<String>,
    /// The ids of the entries to review that the instructor has settled.
    pub settled: BTreeSet<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Assistant {
    pub name: String,
    pub token: String,
}

impl Settings {
    /// Prepares the settings for a start at an address. A new class is a workshop until it gets a roster.
    pub fn served_at(mut self, url: &str, has_students: bool) -> Settings {
        if self.staff_token.is_empty() {
            self.staff_token = secret();
            self.workshop_token = Some(secret());
        }
        if self.id.is_empty() {
            self.id = secret();
        }
        if self.workshop_token.is_some() {
            self.workshop_code.get_or_insert_with(new_code);
        }
        let earlier = std::mem::replace(&mut self.url, url.to_owned());
        if has_students && earlier != url {
            self.former_url = Some(self.former_url.take().unwrap_or(earlier)).filter(|former| former != url);
        }
        self.made_with = Some(Release::current());
        self
    }

    pub fn join_link(&self, token: &str) -> String {
        format!("{}#join={token}", self.url)
    }

    pub fn staff_link(&self, token: &str) -> String {
        format!("{}#staff={token}", self.url)
    }
}

impl Folder {
    pub(crate) fn settings(&self) -> io::Result<Settings> {
        let (settings, _) = read_settings(&self.0)?;
        Ok(settings)
    }

    pub(crate) fn store_settings(&self, settings: &Settings) -> io::Result<()> {
        let json = serde_json::to_vec_pretty(settings)?;
        let path = self.0.join(SETTINGS);
        let copy = self.0.join(SETTINGS_COPY);
        if let (Ok(found), Ok(written)) = (fs::read(&path), fs::read(&copy))
            && found != written
        {
            copy_aside(&path, &found, "edited")?;
        }
        // The copy comes first, so that it never has a link that was revoked.
        replace(&copy, &json, Access::Private)?;
        replace(&path, &json, Access::Private)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_move_is_remembered_until_the_class_is_back_at_its_address() {
        let first = Settings::default().served_at("a", false);
        let moved = first.clone().served_at("b", true).served_at("c", true);
        assert_eq!((moved.former_url.as_deref(), &moved.id), (Some("a"), &first.id));
        assert_eq!(moved.served_at("a", true).former_url, None);
        assert_eq!(first.served_at("b", false).former_url, None, "nobody has a link yet");
    }

    #[test]
    fn damaged_settings_are_read_from_their_copy() {
        let class = tempfile::tempdir().unwrap();
        let folder = Folder::create(class.path()).unwrap();
        let settings = Settings::default().served_at("a", false);
        folder.store_settings(&settings).unwrap();
        fs::write(class.path().join(SETTINGS), "").unwrap();
        assert_eq!(folder.settings().unwrap().staff_token, settings.staff_token);
    }
}
