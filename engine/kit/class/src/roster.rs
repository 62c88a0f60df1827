//! Describes how the members of a class differ before and after a change of its roster.

use labkit_grader::class_folder::Member;
use labkit_text::{Text, text};

use crate::protocol::RosterEffect;

/// Lists who was added, changed or dropped. `after` has the same members first, followed by the new ones.
pub(crate) fn effect(before: &[Member], after: &[Member]) -> RosterEffect {
    let label = |member: &Member| format!("{} {}", member.student.id, member.student.name).trim().to_owned();
    let mut effect =
        RosterEffect { added: after[before.len()..].iter().map(label).collect(), ..RosterEffect::default() };
    for (earlier, member) in before.iter().zip(after).filter(|(earlier, _)| earlier.merged_into.is_none()) {
        if member.has_left() && !earlier.has_left() {
            effect.left.push(label(earlier));
        } else if describe_change(earlier, member).is_some() {
            effect.changed.push(label(member));
        }
    }
    effect
}

/// Describes the changes to a member. Returns `None` if nothing has changed that the wall shows.
pub(crate) fn describe_change(before: &Member, after: &Member) -> Option<Text> {
    let mut parts = Vec::new();
    if before.has_left() != after.has_left() {
        parts.push(if after.has_left() {
            text!("dropped the student")
        } else {
            text!("took the student back")
        });
    }
    let old = &before.student;
    let new = &after.student;
    let fields = [
        (text!("ID"), &old.id, &new.id),
        (text!("name"), &old.name, &new.name),
        (text!("email"), &old.email, &new.email),
        (text!("section"), &old.section, &new.section),
        (text!("team"), &old.team, &new.team),
        (text!("extra minutes"), &before.extra_minutes.to_string(), &after.extra_minutes.to_string()),
    ];
    let shown = |value: &str| if value.is_empty() { "–".to_owned() } else { value.to_owned() };
    for (field, old, new) in fields.into_iter().filter(|(_, old, new)| old != new) {
        parts.push(field.map(|field| format!("{field}: {} → {}", shown(old), shown(new))));
    }
    (!parts.is_empty()).then(|| Text::joined(&parts, "; "))
}
