//! Writes the members and their links. Commands do so while a server runs, so each change holds a lock on the disk.

use std::fs::{self, File};
use std::io;

use labkit_files::{Access, SharedFolder, replace, sync_parent};
use labkit_gradebook::output::describe_kept;
use labkit_gradebook::stored::lock;
use labkit_grader::class_folder::{LINKS, Member, Members, STUDENT, STUDENT_COPY};
use labkit_grader::remove_results;
use labkit_reports::report::csv::{id_cell, line};
use labkit_text::{Text, text};

use super::{Author, Change, Folder};
use crate::secrets::{new_token, secret};

const LINKS_HEADER: &str = "\u{feff}id,name,email,link\r\n";
/// The list with which labkit notices that `links.csv` was edited.
const LINKS_LIST: &str = ".labkit-links";

impl Folder {
    pub fn members(&self) -> io::Result<Members> {
        Members::read(&self.0)
    }

    /// Reads a member. This happens for every request, so that another process can revoke a link.
    pub(crate) fn member(&self, key: &str) -> io::Result<Option<Member>> {
        Member::read(&self.0, key)
    }

    pub(crate) fn lock_members(&self) -> io::Result<File> {
        lock(&self.0, "members")
    }

    /// Stores a member. A new one gets a token. The caller holds the lock.
    pub(crate) fn store_member(&self, member: &mut Member) -> io::Result<()> {
        if member.token.is_empty() {
            member.token = new_token();
            fs::create_dir(member.folder(&self.0))?;
            sync_parent(&member.folder(&self.0))?;
        }
        let folder = member.folder(&self.0);
        let json = serde_json::to_vec_pretty(member)?;
        // The copy comes first, so that it never has a link that was revoked.
        replace(&folder.join(STUDENT_COPY), &json, Access::Private)?;
        replace(&folder.join(STUDENT), &json, Access::Private)
    }

    pub fn link(&self, member: &Member) -> io::Result<String> {
        Ok(self.settings()?.join_link(&member.token))
    }

    /// Replaces a student's link, and those of the members that were merged into the student. Returns the new one.
    pub fn revoke(&self, key: &str, by: &Author) -> io::Result<String> {
        let _lock = self.lock_members()?;
        let mut link = String::new();
        for mut member in self.with_merged(key)? {
            member.token = member.key().to_owned() + &secret();
            self.store_member(&mut member)?;
            if member.key() == key {
                link = self.link(&member)?;
            }
        }
        self.write_links()?;
        self.record(Change::new(by, text!("replaced the link")).of_student(key))?;
        Ok(link)
    }

    /// Deletes a student with all work and all recorded changes, and the gradebook, which the server makes again.
    /// Describes the edited files of the gradebook, which are kept.
    pub fn forget(&self, key: &str, by: &Author) -> io::Result<Vec<Text>> {
        let _locks = (self.lock_members()?, lock(&self.0, "gradebook")?);
        let members = self.with_merged(key)?;
        // The gradebook goes first, so that the command can be repeated if that fails.
        let kept = remove_results(&self.0, &self.gradebook())?;
        self.remove_earlier_gradebook()?;
        for member in &members {
            // This invalidates the link, so that no request writes work while it is deleted.
            fs::remove_file(member.folder(&self.0).join(STUDENT))?;
            fs::remove_dir_all(member.folder(&self.0))?;
        }
        self.write_links()?;
        let keys: Vec<&str> = members.iter().map(Member::key).collect();
        self.forget_changes(&keys)?;
        self.record(Change::new(by, text!("deleted a student and all of the student's work")))?;
        Ok(kept)
    }

    fn with_merged(&self, key: &str) -> io::Result<Vec<Member>> {
        let mut members = self.members()?.all;
        members.retain(|member| member.key() == key || member.merged_into.as_deref() == Some(key));
        Ok(members)
    }

    /// Lists the links of the students who are in the class.
    pub(crate) fn write_links(&self) -> io::Result<()> {
        let settings = self.settings()?;
        let members = self.members()?;
        let mut present: Vec<_> = members.distinct().filter(|member| !member.has_left()).collect();
        present.sort_by_key(|member| &member.student.id);
        let mut table = LINKS_HEADER.to_owned();
        for Member { student, token, .. } in present {
            let link = settings.join_link(token);
            table += &line(&[id_cell(&student.id), student.name.clone(), student.email.clone(), link]);
        }
        let folder = SharedFolder::new(&self.0, LINKS_LIST);
        // Releases up to 0.3.0 kept no list. A table with other columns is not theirs.
        if !folder.has_list()
            && fs::read(self.links()).is_ok_and(|found| found.starts_with(LINKS_HEADER.as_bytes()))
        {
            folder.adopt(&[LINKS.into()])?;
        }
        let mut kept = Vec::new();
        folder
            .prepare(&[(LINKS.into(), Some(table.into_bytes()))], Access::Private)?
            .commit(|file| kept.push(file))?;
        // The long list stays valid.
        let _ = folder.tidy_list();
        kept.iter().try_for_each(|file| self.record(Change::new(&Author::File, describe_kept(file))))
    }
}
