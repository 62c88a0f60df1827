//! Mutants of a solution's programs, each of which skips one write.

use labkit_course::Submission;
use labkit_text::{Text, text};

use super::{Mutant, Place};

/// Maximum number of mutants. Each one runs all trials of the lab.
const MUTANTS_MAX: usize = 8;

/// The methods of a program's `api` that write.
const WRITES: [&str; 6] = ["create", "update", "updateStatus", "patch", "delete", "bind"];

/// Returns one mutant for each kind of write. It begins with the last program, on which the most checks depend.
pub(super) fn generate(solution: &Submission) -> Vec<Mutant> {
    let sources: Vec<&str> = solution.programs().filter_map(|program| program.source.as_deref()).collect();
    let lines = sources.iter().rev().flat_map(|source| source.lines()).filter(|line| is_code(line));
    let mut mutants: Vec<Mutant> = Vec::new();
    for mutant in lines.filter_map(|line| without_write(solution, line)) {
        if mutants.iter().all(|earlier| earlier.id != mutant.id) {
            mutants.push(mutant);
        }
    }
    mutants
}

/// Returns the mutants to try, and a note about the others.
pub(super) fn first_few(mut mutants: Vec<Mutant>) -> (Vec<Mutant>, Option<Text>) {
    if mutants.len() <= MUTANTS_MAX {
        return (mutants, None);
    }
    let surplus: Vec<String> = mutants.drain(MUTANTS_MAX..).map(|mutant| mutant.id).collect();
    let names = surplus.join(", ");
    (mutants, Some(text!("more than {MUTANTS_MAX} edits of programs: {names}")))
}

/// Whether a line is neither a comment nor a log message.
fn is_code(line: &str) -> bool {
    let line = line.trim_start();
    !["//", "/*", "*"].iter().any(|comment| line.starts_with(comment)) && !line.contains("log(")
}

/// Returns the solution with the write in a line of its programs disabled, if the line has one.
fn without_write(solution: &Submission, line: &str) -> Option<Mutant> {
    let call = WRITES.iter().map(|verb| format!("await api.{verb}(")).find(|call| line.contains(call))?;
    // The call up to the end of its first argument: `api.create("pods"`.
    let call_start = line.find(&call)? + "await ".len();
    let shown = line[call_start..].split([',', ')', ';']).next()?.trim();
    let words: Vec<&str> =
        shown.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let new_line = line.replacen(&call, &format!("false && {call}"), 1);
    let mut submission = solution.clone();
    for source in submission.steps.iter_mut().filter_map(|step| step.program.as_mut()?.source.as_mut()) {
        *source = source.replace(line, &new_line);
    }
    let id = format!("program.{}", words.join("-"));
    Some(Mutant { id, what: text!("the program skips `{shown}…)`"), submission, place: Place::Program })
}
