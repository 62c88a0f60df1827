//! The names and the files of the student's programs. The commands and the lab select a program by the same rules.

use std::path::Path;

use labkit_screen::Failure;
use labkit_text::text;

use crate::protocol::replies::Programs;

/// The file that describes the API of programs to editors.
pub const TYPES_FILE: &str = "labkit.d.ts";

/// The default name of a program in a lab without tasks.
pub const EXAMPLE: &str = "controller";

pub fn file_of(program: &str) -> String {
    format!("{program}.js")
}

/// Returns the skeleton of a program in a lab without tasks.
pub fn example(program: &str) -> String {
    include_str!("example.js").replace("NAME", program)
}

impl Programs {
    /// Returns the program with this name, or the only one.
    pub fn select(&self, name: Option<&str>) -> Result<String, Failure> {
        let names = self.names.join(", ");
        let message = match (name.map(bare_name), self.names.as_slice()) {
            (Some(name), _) if self.has(name) => return Ok(name.to_owned()),
            (None, [only]) => return Ok(only.clone()),
            (None, []) if !self.has_tasks => return Ok(EXAMPLE.to_owned()),
            (_, []) if self.has_tasks => {
                let next = text!(
                    "for the log of a pod, run kubectl logs; to see what the components did, run labkit timeline"
                );
                return Err(Failure::usage(text!("this lab has no programs")).next(next));
            }
            (Some(name), []) => text!("there is no program {name}"),
            (Some(name), _) => text!("there is no program {name}; the lab has {names}"),
            (None, _) => text!("the lab has several programs, so name one: {names}"),
        };
        Err(Failure::usage(message))
    }

    /// Returns the program that a file is the source of. In a lab without tasks, it may be a new one.
    pub fn select_for_file(&self, name: Option<&str>, file: Option<&str>) -> Result<String, Failure> {
        let stem = file.and_then(|file| Path::new(file).file_stem()?.to_str());
        let selected = match name.or(stem) {
            Some(name) if !self.has_tasks => new_name(name),
            _ => self.select(name.or(stem.filter(|stem| self.has(stem)))),
        };
        let has_choice = !self.has_tasks || !self.names.is_empty();
        selected.map_err(|failure| match name {
            None if has_choice => failure.next(text!("add --name PROGRAM")),
            _ => failure,
        })
    }

    fn has(&self, program: &str) -> bool {
        self.names.iter().any(|name| name == program)
    }
}

/// Accepts the name of a program's component or file for the program's own.
fn bare_name(name: &str) -> &str {
    name.trim_start_matches("program/").trim_end_matches(".js")
}

/// Checks the name of a program that no lab has declared. It must be a DNS label.
pub fn new_name(name: &str) -> Result<String, Failure> {
    let name = bare_name(name);
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if (1..=63).contains(&name.len()) && name.chars().all(is_plain) && name.trim_matches('-') == name {
        return Ok(name.to_owned());
    }
    Err(Failure::usage(text!(
        "`{name}` cannot be the name of a program: use lowercase letters, digits and dashes, as in my-controller"
    )))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// `expected` is the name of the program, or a part of the error.
    #[track_caller]
    fn check(
        declared: Option<&[&str]>,
        name: Option<&str>,
        file: Option<&str>,
        expected: Result<&str, &str>,
    ) {
        let names = declared.unwrap_or_default().iter().map(|name| (*name).to_owned()).collect();
        let programs = Programs {
            has_tasks: declared.is_some(),
            names,
            sources: Default::default(),
            skeletons: BTreeMap::new(),
            command_files: BTreeMap::new(),
        };
        match (programs.select_for_file(name, file), expected) {
            (Ok(found), Ok(expected)) => assert_eq!(found, expected),
            (Err(failure), Err(part)) => assert!(failure.message.en.contains(part), "{failure:?}"),
            (found, _) => panic!("{found:?}"),
        }
    }

    #[test]
    fn a_file_selects_its_program() {
        check(Some(&["a"]), None, Some("try-2.js"), Ok("a"));
        check(Some(&["a"]), Some("b"), Some("a.js"), Err("no program b; the lab has a"));
        check(Some(&["a", "b"]), None, Some("work/b.js"), Ok("b"));
        check(Some(&["a", "b"]), Some("program/a"), Some("b.js"), Ok("a"));
        check(Some(&["a", "b"]), None, Some("c.js"), Err("several programs"));
        check(Some(&[]), None, Some("a.js"), Err("has no programs"));
        check(None, None, Some("work/mine.js"), Ok("mine"));
        check(None, None, None, Ok("controller"));
        check(None, None, Some("My File.js"), Err("cannot be the name"));
    }
}
