//! A loaded lab, and the forms of it that runs, pages and saved work need.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::PathBuf;

use labkit_api::json::list;
use labkit_cluster::ClusterSpec;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::template::{self, Pass};
use labkit_sim::Seed;
use labkit_text::{Language, text};
use serde_json::Value;

use super::earlier;
use super::edits::{items, remove};
use super::filling::with_variants;
use super::instructions;
use super::student_files::StudentFile;
use super::version::{remove_presentation, version_of};
use crate::course::BUILT_IN_FOLDER;
use crate::facts::Facts;
use crate::lab::{Lab, Metadata};
use crate::submission::Submission;
use crate::translations::choose;
use crate::variants;

/// A lab with its README files and submissions.
#[derive(Debug, Clone)]
pub struct LabFolder {
    /// Path of the lab's folder, relative to the root of the files.
    pub dir: PathBuf,
    /// The lab, with the first sample value of each variant.
    pub lab: Lab,
    /// README text by language, without the hints and the other texts that it defines for the lab.
    pub readme: BTreeMap<Language, String>,
    /// The same pages before each `{{lab 2.4}}` has become its number.
    pub(super) readme_with_mentions: BTreeMap<Language, String>,
    /// The lines of each README file that `readme` lacks, from 0 and in ascending order.
    pub(super) removed_lines: BTreeMap<Language, Vec<usize>>,
    /// The sources from which students start, by the names of the programs.
    pub skeletons: BTreeMap<String, String>,
    /// The skeletons for the commands of programs, by the names of their files.
    pub command_files: BTreeMap<String, String>,
    /// The files of [`Lab::files`], by their paths in the student's folder.
    pub files: BTreeMap<String, StudentFile>,
    /// Empty if the lab has no `start/`.
    pub start: Submission,
    /// Empty in the copy for students.
    pub solution: Submission,
    /// Whether the lab has no solution, as the copy for students and a draft do.
    pub is_students_copy: bool,
    /// Other correct solutions by folder name.
    pub right: BTreeMap<String, Submission>,
    /// Wrong submissions by folder name.
    pub wrong: BTreeMap<String, Submission>,
    /// The submissions whose programs run only in a sandbox, by names such as `wrong/NAME`.
    pub untrusted: Vec<String>,
    /// The problems of the lab's own submissions, by names such as `solution` and `wrong/NAME`. Such a submission is
    /// empty or left out above. The lab runs without them, so that its author can record new ones.
    pub invalid: BTreeMap<String, Vec<Diagnostic>>,
    /// Only a drafted assignment has them, and never in the copy for students.
    pub facts: Option<Facts>,
    /// Content of `lab.yaml` with its parts and the files that it refers to, before variants are filled in. It is in the
    /// format of its file.
    pub(super) document: Value,
}

impl LabFolder {
    /// A lab that is only a cluster, as `labkit up` runs it.
    pub fn without_tasks(name: &str, cluster: ClusterSpec) -> LabFolder {
        let lab = Lab {
            api_version: Default::default(),
            kind: Default::default(),
            metadata: Metadata { name: name.to_owned(), number: None, version: None },
            title: text!("A cluster without tasks"),
            minutes: 0,
            objectives: Vec::new(),
            cluster,
            real_cluster: None,
            variants: BTreeMap::new(),
            inputs: BTreeMap::new(),
            submission: Default::default(),
            hides_faults: false,
            any_order: false,
            allow_undo: false,
            picture: None,
            terminal: None,
            files: Vec::new(),
            guided: false,
            setup: Vec::new(),
            tasks: Vec::new(),
            exam: None,
            is_playground: false,
            skips_defaults: true,
        };
        LabFolder {
            dir: PathBuf::new(),
            lab,
            readme: BTreeMap::new(),
            readme_with_mentions: BTreeMap::new(),
            removed_lines: BTreeMap::new(),
            skeletons: BTreeMap::new(),
            command_files: BTreeMap::new(),
            files: BTreeMap::new(),
            start: Submission::new(name),
            solution: Submission::new(name),
            is_students_copy: false,
            right: BTreeMap::new(),
            wrong: BTreeMap::new(),
            untrusted: Vec::new(),
            invalid: BTreeMap::new(),
            facts: None,
            document: Value::Null,
        }
    }

    pub fn name(&self) -> &str {
        &self.lab.metadata.name
    }

    /// The content of `lab.yaml` with its parts and its files. A step whose objects are in a file has both `file` and
    /// `manifest`, so it is not valid as it is.
    pub fn definition(&self) -> &Value {
        &self.document
    }

    /// Whether a course refers to this lab with `builtin:`.
    pub fn is_referred(&self) -> bool {
        self.dir.parent().is_some_and(|parent| parent.as_os_str() == BUILT_IN_FOLDER)
    }

    /// Fails if one of the lab's own submissions is invalid.
    pub fn with_valid_submissions(self) -> Result<LabFolder, Vec<Diagnostic>> {
        if self.invalid.is_empty() { Ok(self) } else { Err(self.invalid.into_values().flatten().collect()) }
    }

    /// The README for a reader of this language. It is in another one if there is no translation.
    pub fn readme_in(&self, language: Language) -> Option<&String> {
        choose(&self.readme, language).map(|(_, page)| page)
    }

    /// Like [`LabFolder::readme_in`], with blank lines in place of the lab's texts, so that lines have the numbers that
    /// they have in the file.
    pub fn readme_with_gaps(&self, language: Language) -> Option<String> {
        let (language, page) = choose(&self.readme, language)?;
        let mut lines: Vec<_> = page.split_inclusive('\n').collect();
        for &line in self.removed_lines.get(&language).into_iter().flatten() {
            if line < lines.len() {
                lines.insert(line, "\n");
            }
        }
        Some(lines.concat())
    }

    /// Draws the variants from a seed. Returns the lab as it is played, with the values filled in, and the values.
    pub fn draw_variants(&self, seed: Seed) -> (Lab, BTreeMap<String, Value>) {
        let values = variants::draw(&self.lab.variants, self.name(), seed);
        (self.with_values(&values, &values), values)
    }

    /// Like [`LabFolder::draw_variants`], for the report of an exam: no title of a check masks a variant.
    pub fn draw_unmasked(&self, seed: Seed) -> (Lab, BTreeMap<String, Value>) {
        let values = variants::draw(&self.lab.variants, self.name(), seed);
        (self.with_values(&values, &BTreeMap::new()), values)
    }

    fn with_values(&self, values: &BTreeMap<String, Value>, secret: &BTreeMap<String, Value>) -> Lab {
        let readme = variants::fill_in(self.readme_in(Language::En).map_or("", String::as_str), values);
        if values.is_empty() {
            return instructions::with_folded_advice(self.lab.clone(), &readme);
        }
        let lab = with_variants(&self.document, values);
        let mut lab: Lab = earlier::deserialize(lab).expect("the loader has validated every variant");
        lab.keep_steps_for(values);
        let lab = lab.completed(&self.document, values, secret, &self.readme);
        instructions::with_folded_advice(lab, &readme)
    }

    /// The lab, its README and its solution with the variants of one seed, whichever seed they are graded with.
    pub fn with_variants_of(&self, seed: u64) -> LabFolder {
        let (lab, values) = self.draw_variants(Seed(seed));
        let lab = Lab { variants: BTreeMap::new(), ..lab };
        let readme = self.readme_with(&values);
        let solution = self.solution.with_variants(&values);
        LabFolder { lab, readme, solution, ..self.clone() }
    }

    /// Returns what [`LabFolder::lab`] would be after an edit of `lab.yaml`, or `None` if that makes it invalid.
    pub fn edited_lab(&self, edit: impl FnOnce(&mut Value)) -> Option<Lab> {
        let mut document = self.document.clone();
        edit(&mut document);
        let first_sample = variants::samples(&self.lab.variants).remove(0);
        let lab: Lab = earlier::deserialize(with_variants(&document, &first_sample)).ok()?;
        Some(lab.completed(&document, &first_sample, &first_sample, &self.readme))
    }

    /// Returns the lab with only the checks that students get. It has the same version.
    pub fn without_withheld_checks(&self) -> Cow<'_, LabFolder> {
        if !self.lab.checks().any(|check| check.withheld) {
            return Cow::Borrowed(self);
        }
        let mut document = self.document.clone();
        Lab::withhold_checks(&mut document);
        let lab = self.edited_lab(Lab::withhold_checks).expect("no other part of a lab needs a hidden check");
        Cow::Owned(LabFolder { lab, document, ..self.clone() })
    }

    /// The lab for the book, which turns the mentions of other labs into links.
    pub fn with_mentions(&self) -> LabFolder {
        LabFolder { readme: self.readme_with_mentions.clone(), ..self.clone() }
    }

    /// The lab for a page that all students read. In its texts, the variant `port` appears as `PORT`.
    pub fn with_placeholders(&self) -> LabFolder {
        let placeholder = |name: &String| {
            variants::template_names(name).map(|template| (template, Value::from(name.to_uppercase())))
        };
        let names: BTreeMap<String, Value> = self.lab.variants.keys().flat_map(placeholder).collect();
        let fill_in = |owner: &mut Value| {
            for field in ["title", "objectives", "hints"] {
                if let Some(text) = owner.get_mut(field) {
                    template::substitute(text, &names, Pass::First);
                }
            }
        };
        let mut document = self.document.clone();
        fill_in(&mut document);
        for task in items(&mut document, "tasks") {
            fill_in(task);
            items(task, "checks").for_each(fill_in);
        }
        let lab = LabFolder { document, ..self.clone() }.draw_variants(Seed(1)).0;
        LabFolder { lab, readme: self.readme_with(&names), ..self.clone() }
    }

    fn readme_with(&self, values: &BTreeMap<String, Value>) -> BTreeMap<Language, String> {
        self.readme.iter().map(|(language, page)| (*language, variants::fill_in(page, values))).collect()
    }

    /// Hash of the lab and the files that it refers to. It changes whenever a grade could change.
    pub fn digest(&self) -> u64 {
        let mut document = self.document.clone();
        remove_presentation(&mut document);
        labkit_sim::seed::fnv1a(document.to_string().as_bytes())
    }

    /// Whether work that was saved with this [digest](Self::digest) can be continued.
    pub fn continues(&self, digest: u64) -> bool {
        let listed = &self.lab.submission.continues;
        digest == self.digest()
            || listed.contains(&digest.to_string())
            || listed.iter().any(|entry| entry == "any")
    }

    /// The checks that `lab.yaml` defines, as `TASK/CHECK`. The rule of `mayChange` is not among them.
    pub fn check_names(&self) -> Vec<String> {
        let mut names = Vec::new();
        for (task, written) in self.lab.tasks.iter().zip(list(&self.document, "tasks")) {
            let ids = list(written, "checks").iter().filter_map(|check| check["id"].as_str());
            names.extend(ids.map(|check| format!("{}/{check}", task.id)));
        }
        names
    }

    /// Identifies the lab's behaviour: the cluster, its faults and the checks. Texts, points, correct answers and
    /// hidden checks are left out, so the copy for students has the same version.
    pub fn version(&self) -> String {
        if let Some(exam) = &self.lab.exam {
            return exam.lab_version.clone();
        }
        if let Some(version) = &self.lab.metadata.version {
            return version.clone();
        }
        version_of(self.document.clone())
    }

    /// Returns the lab without its setups and faults, so that it starts with an empty cluster.
    pub fn without_setup(&self) -> LabFolder {
        let mut bare = self.clone();
        bare.lab.setup.clear();
        remove(Some(&mut bare.document), &["setup"]);
        for task in &mut bare.lab.tasks {
            task.faults.clear();
            task.setup.clear();
        }
        for task in items(&mut bare.document, "tasks") {
            remove(Some(task), &["faults", "setup"]);
        }
        bare
    }

    /// Whether one of the lab's own submissions has a student's program, which runs only in a sandbox.
    pub fn is_untrusted(&self, submission: &Submission) -> bool {
        self.untrusted.iter().any(|name| self.submission(name) == Some(submission))
    }

    /// Whether a submission has the same work as a right or wrong solution that needs no sandbox.
    pub fn trusts(&self, submission: &Submission) -> bool {
        let work = submission.clone().without_course_fields();
        let mut trusted =
            self.right.values().chain(self.wrong.values()).filter(|own| !self.is_untrusted(own));
        trusted.any(|own| own.clone().without_course_fields() == work)
    }

    /// Returns a submission by name: `start`, `solution`, `right/NAME` or `wrong/NAME`.
    pub fn submission(&self, name: &str) -> Option<&Submission> {
        match name {
            "start" => Some(&self.start),
            "solution" => Some(&self.solution),
            other => match other.split_once('/')? {
                ("right", name) => self.right.get(name),
                ("wrong", name) => self.wrong.get(name),
                _ => None,
            },
        }
    }
}
