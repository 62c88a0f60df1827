//! Commands on the owners and modes of files: `chmod`, `chown`, `chgrp` and `umask`.

use super::Invocation;
use super::file_system::skipped;
use crate::accounts::Accounts;
use crate::call::{Call, CommandResult};
use crate::context::lazy_files;
use crate::credentials::{Owner, SETGID, SETUID, STICKY};
use crate::files::{Content, FileError, Node, absolute};

/// Runs `chmod [-R] MODE FILE...`.
pub(super) async fn change_mode(call: &Call<'_>) -> CommandResult {
    let [wanted, _, ..] = call.operands() else { return call.print_error("missing operand").await };
    let umask = call.files().umask();
    if new_mode(wanted, 0, false, umask).is_none() {
        return call.print_error(format!("invalid mode '{wanted}'")).await;
    }
    change_files(call, true, |path, node| match new_mode(wanted, node.mode, node.is_directory(), umask) {
        Some(mode) if !matches!(node.content, Content::Link(_)) => call.files().set_mode(path, mode),
        _ => Ok(()),
    })
    .await
}

/// Runs `chown [-Rh] USER[:GROUP] FILE...` and `chgrp [-Rh] GROUP FILE...`.
pub(super) async fn change_owner(call: &Call<'_>) -> CommandResult {
    let [wanted, _, ..] = call.operands() else { return call.print_error("missing operand").await };
    let wanted = if call.name() == "chgrp" { format!(":{wanted}") } else { wanted.clone() };
    let (user, group) = match parse_owner(&wanted, &Accounts::of(call.files())) {
        Ok(ids) => ids,
        Err(_) if call.context.runtime.lacks_files() => {
            call.context.log(skipped(call.name(), &wanted));
            return Ok(0);
        }
        Err(message) => return call.print_error(message).await,
    };
    change_files(call, !call.has("h") && !call.has("R"), |path, node| {
        let owner = Owner { user: user.unwrap_or(node.owner.user), group: group.unwrap_or(node.owner.group) };
        call.files().set_owner(path, owner)
    })
    .await
}

/// Parses `USER`, `USER:GROUP`, `:GROUP`, and `USER:`, which stands for the user's primary group.
fn parse_owner(text: &str, accounts: &Accounts) -> Result<(Option<i64>, Option<i64>), String> {
    let (user, group) = text.split_once([':', '.']).map_or((text, None), |(user, group)| (user, Some(group)));
    let user = match user {
        "" => None,
        name => Some(accounts.user_id(name).ok_or_else(|| format!("unknown user {name}"))?),
    };
    let group = match group {
        None => None,
        Some("") => user.map(|user| accounts.group_of(user).unwrap_or(user)),
        Some(name) => Some(accounts.group_id(name).ok_or_else(|| format!("unknown group {name}"))?),
    };
    Ok((user, group))
}

/// Changes the files that follow the first operand, and with `-R` everything below them. Only an operand can be
/// replaced by the target of its link.
async fn change_files(
    call: &Call<'_>,
    follows_links: bool,
    change: impl Fn(&str, &Node) -> Result<(), FileError>,
) -> CommandResult {
    let (files, mut code) = (call.files(), 0);
    let operands = call.operands()[1..].iter().rev();
    let mut stack = Vec::from_iter(operands.map(|name| (name.clone(), call.path(name), follows_links)));
    while let Some((name, path, follows)) = stack.pop() {
        let found = files.resolve(&path, follows).and_then(|path| Ok((files.status(&path, false)?, path)));
        let mut errors = Vec::new();
        match found {
            Err(FileError::NotFound) if call.context.runtime.lacks_files() => {
                call.context.log(skipped(call.name(), &name));
            }
            Err(error) => errors.push(error),
            Ok((node, path)) => {
                errors.extend(change(&path, &node).err());
                if call.has("R") && node.is_directory() {
                    let entry = |own: &String| {
                        (format!("{}/{own}", name.trim_end_matches('/')), absolute(&path, own), false)
                    };
                    match files.list(&path) {
                        Ok(names) => stack.extend(names.iter().rev().map(entry)),
                        Err(error) => errors.push(error),
                    }
                }
            }
        }
        for error in errors {
            code = if call.has("f") { 1 } else { call.print_error(format!("{name}: {error}")).await? };
        }
    }
    Ok(code)
}

/// Applies modes such as `644`, `+x`, `u=rwX,go-w` and `g=u`. A clause that names nobody leaves out the bits of `umask`.
pub(super) fn new_mode(wanted: &str, before: u32, is_directory: bool, umask: u32) -> Option<u32> {
    if wanted.starts_with(|first: char| first.is_ascii_digit()) {
        return u32::from_str_radix(wanted, 8).ok().filter(|mode| *mode <= 0o7777);
    }
    let mut mode = before;
    for clause in wanted.split(',') {
        let (who, actions) = clause.split_at(clause.find(['+', '-', '='])?);
        let classes = who.chars().try_fold(0, |classes, letter| match letter {
            'u' => Some(classes | SETUID | 0o700),
            'g' => Some(classes | SETGID | 0o070),
            'o' => Some(classes | STICKY | 0o007),
            'a' => Some(0o7777),
            _ => None,
        })?;
        let (cleared, classes) =
            if who.is_empty() { (0o777, 0o7777 & !umask) } else { (classes & 0o777, classes) };
        for (operator, letters) in
            actions.matches(['+', '-', '=']).zip(actions.split(['+', '-', '=']).skip(1))
        {
            let bits = letters.chars().try_fold(0, |bits, letter| {
                Some(
                    bits | match letter {
                        'r' => 0o444,
                        'w' => 0o222,
                        'X' if !is_directory && mode & 0o111 == 0 => 0,
                        'x' | 'X' => 0o111,
                        's' => SETUID | SETGID,
                        't' => STICKY,
                        'u' => ((mode >> 6) & 7) * 0o111,
                        'g' => ((mode >> 3) & 7) * 0o111,
                        'o' => (mode & 7) * 0o111,
                        _ => return None,
                    },
                )
            })?;
            mode = match operator {
                "+" => mode | (bits & classes),
                "-" => mode & !(bits & classes),
                _ => (mode & !cleared) | (bits & classes),
            };
        }
    }
    Some(mode)
}

/// Runs `umask [-S] [MODE]`. A symbolic mode names the permissions that new files keep.
pub(super) async fn umask(call: &mut Invocation<'_>) -> CommandResult {
    let before = call.shell.context.files.umask();
    let Some(wanted) = call.operands().first() else {
        let letters = |shift: u32| -> String {
            let kept =
                [(4, 'r'), (2, 'w'), (1, 'x')].into_iter().filter(|(bit, _)| (before >> shift) & bit == 0);
            kept.map(|(_, letter)| letter).collect()
        };
        let symbolic = format!("u={},g={},o={}\n", letters(6), letters(3), letters(0));
        return call
            .print(if call.has("S") { symbolic } else { format!("{before:04o}\n") })
            .await
            .map(|()| 0);
    };
    let Some(mode) = new_mode(wanted, !before & 0o777, true, 0) else {
        return call.fail(2, format!("sh: umask: illegal mode: {wanted}\n")).await;
    };
    let is_number = wanted.starts_with(|first: char| first.is_ascii_digit());
    let files = call.shell.context.files.with_umask(if is_number { mode } else { !mode } & 0o777);
    call.shell.context.files = lazy_files(move || files);
    Ok(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn modes_are_numbers_or_changes() {
        for (wanted, before, expected) in [
            ("600", 0o644, Some(0o600)),
            ("+x", 0o644, Some(0o755)),
            ("+w", 0o444, Some(0o644)),
            ("u+x,go-r", 0o644, Some(0o700)),
            ("a=r", 0o755, Some(0o444)),
            ("-w", 0o644, Some(0o444)),
            ("g+s-r", 0o755, Some(0o2715)),
            ("g=u,o=", 0o604, Some(0o660)),
            ("a+rX", 0o600, Some(0o644)),
            ("a+rX", 0o700, Some(0o755)),
            ("88", 0, None),
            ("u+q", 0, None),
        ] {
            assert_eq!(new_mode(wanted, before, false, 0o022), expected, "{wanted}");
        }
    }
}
