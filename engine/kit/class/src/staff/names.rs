//! Finds the members that a gradebook, a policy or a recorded change refers to.

use std::collections::BTreeMap;
use std::io;

use labkit_grader::class_folder::{Member, Members};

use crate::protocol::Named;
use crate::room::Room;

pub(super) struct Names {
    members: Members,
    /// The index of each distinct member, by the ID.
    by_id: BTreeMap<String, usize>,
}

impl Names {
    pub fn read(room: &Room) -> io::Result<Names> {
        let members = room.folder.members()?;
        let distinct = members.all.iter().enumerate().filter(|(_, member)| member.merged_into.is_none());
        let by_id = distinct.map(|(index, member)| (member.student.id.clone(), index)).collect();
        Ok(Names { members, by_id })
    }

    pub fn by_id(&self, id: &str) -> Named {
        let member =
            self.by_id.get(id).map(|index| &self.members.all[*index]).or_else(|| self.members.find(id));
        member.map_or_else(|| Named { key: None, id: id.to_owned(), name: String::new() }, named)
    }

    pub fn by_key(&self, key: &str) -> Option<Named> {
        let index = self.members.all.binary_search_by_key(&key, Member::key).ok()?;
        Some(named(&self.members.all[index]))
    }
}

fn named(member: &Member) -> Named {
    Named {
        key: Some(member.key().to_owned()),
        id: member.student.id.clone(),
        name: member.student.name.clone(),
    }
}
