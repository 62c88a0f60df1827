//! Mutants of a solution's programs: a field or a text that the page asks for is misspelled, or a write is skipped.

use labkit_course::LabFolder;
use labkit_steps::Step;
use labkit_text::{Text, text};

use super::Mutant;
use crate::demands::Demands;

/// Maximum number of mutants. Each one runs all trials of the lab.
const MUTANTS_MAX: usize = 8;

const WRITES: [&str; 6] = ["create", "update", "updateStatus", "patch", "delete", "bind"];

/// Fields without which the API server refuses a request.
const NEEDED: [&str; 2] = ["apiVersion", "resourceVersion"];

struct Edit<'a> {
    name: String,
    what: Text,
    line: &'a str,
    new_line: String,
}

/// Returns the mutants, and a note if there would be more.
pub(super) fn generate(lab: &LabFolder) -> (Vec<Mutant>, Option<Text>) {
    let demands = Vec::from_iter(lab.lab.tasks.iter().map(|task| Demands::of_task(lab, &task.id)));
    let sources = Vec::from_iter(lab.solution.programs().filter_map(|program| program.source.as_deref()));
    let lines =
        Vec::from_iter(sources.iter().rev().flat_map(|source| source.lines()).filter(|line| is_code(line)));
    let mut edits: Vec<Edit<'_>> = Vec::new();
    for edit_of in [misspelled_field, other_text, skipped_write] {
        for edit in lines.iter().filter_map(|line| edit_of(line, &demands)) {
            if edits.iter().all(|earlier| earlier.name != edit.name) {
                edits.push(edit);
            }
        }
    }
    let surplus = edits.split_off(edits.len().min(MUTANTS_MAX));
    let names = Vec::from_iter(surplus.iter().map(|edit| edit.name.as_str())).join(", ");
    let note = (!surplus.is_empty()).then(|| text!("more than {MUTANTS_MAX} edits of programs: {names}"));
    let mutant = |edit: Edit<'_>| {
        let mut submission = lab.solution.clone();
        submission.steps.iter_mut().for_each(|step| edit.apply(step));
        Mutant { id: format!("program.{}", edit.name), what: edit.what, submission, step: None }
    };
    (edits.into_iter().map(mutant).collect(), note)
}

impl Edit<'_> {
    fn apply(&self, step: &mut Step) {
        if let Some(source) = step.program.as_mut().and_then(|program| program.source.as_mut()) {
            *source = source.replace(self.line, &self.new_line);
        }
    }
}

fn is_code(line: &str) -> bool {
    let line = line.trim_start();
    !["//", "/*", "*"].iter().any(|comment| line.starts_with(comment)) && !line.contains("log(")
}

fn misspelled_field<'a>(line: &'a str, demands: &[Demands]) -> Option<Edit<'a>> {
    let before_colons = line.match_indices(": ").map(|(end, _)| &line[..end]);
    let mut fields = before_colons.filter_map(|text| text.rsplit([' ', '{', ',']).next());
    let field = fields.find(|field| {
        field.chars().all(|letter| letter.is_ascii_alphabetic())
            && !NEEDED.contains(field)
            && demands.iter().any(|demands| demands.name_field(field))
    })?;
    let new_line = line.replacen(&format!("{field}: "), &format!("{field}Other: "), 1);
    Some(Edit { name: field.to_owned(), what: text!("the program does not set {field}"), line, new_line })
}

fn other_text<'a>(line: &'a str, demands: &[Demands]) -> Option<Edit<'a>> {
    let quote = line.chars().find(|letter| ['"', '\''].contains(letter))?;
    let is_given = |value: &&str| {
        let is_distinct = value.len() > 3 && !value.contains(' ') && value.contains(['/', '-', ':', '.']);
        is_distinct && demands.iter().any(|demands| demands.mention(value))
    };
    let value = line.split(quote).skip(1).step_by(2).find(is_given)?;
    let new_line = line.replacen(&format!("{quote}{value}"), &format!("{quote}other-{value}"), 1);
    Some(Edit {
        name: value.to_owned(),
        what: text!("the program has other-{value} instead of {value}"),
        line,
        new_line,
    })
}

fn skipped_write<'a>(line: &'a str, _: &[Demands]) -> Option<Edit<'a>> {
    let call = WRITES.iter().map(|verb| format!("await api.{verb}(")).find(|call| line.contains(call))?;
    let shown = line[line.find(&call)? + "await ".len()..].split([',', ')', ';']).next()?.trim();
    let name = shown.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let new_line = line.replacen(&call, &format!("false && {call}"), 1);
    Some(Edit {
        name: Vec::from_iter(name).join("-"),
        what: text!("the program skips `{shown}…)`"),
        line,
        new_line,
    })
}
