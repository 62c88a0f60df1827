//! A scenario with all of its files, divided into the tasks of a lab.

use labkit_course::{Files, MemoryFiles};
use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Text, text};

use crate::markup::escape::literal;
use crate::scenario::assets::{AssetScript, asset_scripts, undeclared};
use crate::scenario::backend::Backend;
use crate::scenario::index::{Index, Step};
use crate::scenario::page::{self, ConvertedPage};
use crate::scenario::reader::{Reader, read_index};
use crate::scenario::solution::inputs;

const MINUTES_PER_STEP: u32 = 10;
const MINUTES_MAX: u32 = 240;

/// A killercoda or Katacoda scenario.
#[derive(Debug)]
pub struct Scenario {
    pub(crate) title: String,
    pub(crate) minutes: u32,
    pub(crate) backend: Backend,
    pub(crate) assets: Vec<AssetScript>,
    pub(crate) intro: Section,
    pub(crate) tasks: Vec<Task>,
    /// The steps after the last verification, and the last page.
    pub(crate) closing: Vec<Section>,
    /// The scripts and the images, by their paths in the lab.
    pub(crate) files: MemoryFiles,
    pub(crate) warnings: Vec<Text>,
}

/// A step with a verification, and the steps without one that lead up to it.
#[derive(Debug)]
pub(crate) struct Task {
    pub id: String,
    pub title: String,
    pub sections: Vec<Section>,
    /// The path of the script in the lab.
    pub verify: String,
}

/// A step, the introduction or the last page.
#[derive(Debug, Default)]
pub(crate) struct Section {
    pub title: String,
    pub page: ConvertedPage,
    /// The paths of the scripts in the lab.
    pub setup: Vec<String>,
}

impl Scenario {
    /// Reads the folder of a scenario. Reports all files that are missing or outside of it.
    pub fn read(files: &dyn Files) -> Result<Scenario, Vec<Diagnostic>> {
        let mut reader = Reader::new(files);
        let index = read_index(&mut reader).map_err(|problem| vec![problem])?;
        let backend = Backend::of_image(&index.backend.image_id, &mut reader);
        let intro = introduction(&index, &mut reader);
        let (tasks, mut closing) = tasks(&index.details.steps, &mut reader);
        closing.push(section(&index.details.finish, &mut reader));
        let assets = if index.details.assets.is_empty() {
            let sections = tasks.iter().flat_map(|task| &task.sections).chain([&intro]);
            let commands = all_commands(sections, &reader.kept);
            asset_scripts(&undeclared(&commands, &mut reader), backend, &mut reader)
        } else {
            asset_scripts(&index.details.assets, backend, &mut reader)
        };
        if !reader.problems.is_empty() {
            return Err(reader.problems);
        }
        for file in closing.iter().flat_map(|section| &section.setup) {
            reader.warn(text!("{file} does not run, because it follows the last verification"));
        }
        let unused: Vec<&str> = index.unused_fields().into_iter().collect();
        if !unused.is_empty() {
            reader.warn(text!(
                "the lab does not use these fields of index.json: {names}",
                names = unused.join(", ")
            ));
        }
        let estimate = MINUTES_PER_STEP.saturating_mul(index.details.steps.len() as u32);
        Ok(Scenario {
            title: one_line(&index.title),
            minutes: index.minutes().unwrap_or(estimate).clamp(1, MINUTES_MAX),
            backend,
            assets,
            intro,
            tasks,
            closing,
            files: reader.kept,
            warnings: reader.warnings,
        })
    }
}

/// Returns the text of the setup scripts and of the solution.
fn all_commands<'a>(sections: impl Iterator<Item = &'a Section>, files: &MemoryFiles) -> String {
    let mut commands = String::new();
    for section in sections {
        commands.extend(section.setup.iter().map(|file| String::from_utf8_lossy(&files.0[file])));
        commands.extend(inputs(&section.page.blocks));
    }
    commands
}

fn introduction(index: &Index, reader: &mut Reader<'_>) -> Section {
    let step = &index.details.intro;
    let mut intro = section(step, reader);
    if step.text.is_empty() {
        intro.page.markdown = literal(&index.description);
    }
    intro
}

/// Groups the steps into tasks, each of which ends with a verification. Also returns the steps after the last one.
fn tasks(steps: &[Step], reader: &mut Reader<'_>) -> (Vec<Task>, Vec<Section>) {
    if steps.iter().all(|step| step.verify.is_empty()) {
        reader.refuse(text!("no step has a `verify` script, but a lab needs at least one check"));
    }
    let mut tasks = Vec::new();
    let mut sections = Vec::new();
    for (number, step) in (1..).zip(steps) {
        sections.push(section(step, reader));
        if step.verify.is_empty() {
            continue;
        }
        if let Some(verify) = reader.script(&step.verify) {
            let id = format!("step{number}");
            tasks.push(Task {
                id,
                title: one_line(&step.title),
                sections: std::mem::take(&mut sections),
                verify,
            });
        }
    }
    (tasks, sections)
}

fn section(step: &Step, reader: &mut Reader<'_>) -> Section {
    let title = one_line(&step.title);
    let mut converted = ConvertedPage::default();
    if !step.text.is_empty()
        && let Some((path, markdown)) = reader.page(&step.text)
    {
        converted = page::convert(&path, &markdown, &title, reader);
    }
    if !step.answer.is_empty()
        && let Some((path, markdown)) = reader.page(&step.answer)
    {
        let folded = format!("<details><summary>Solution</summary>\n\n{markdown}");
        let answer = page::convert(&path, &folded, &title, reader);
        converted.markdown += &format!("\n\n{}", answer.markdown);
        converted.blocks.extend(answer.blocks);
    }
    let setup = step.setup_scripts().filter_map(|file| reader.script(file)).collect();
    Section { title, page: converted, setup }
}

fn one_line(title: &str) -> String {
    let words = title.split(|character: char| character.is_whitespace() || character.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}
