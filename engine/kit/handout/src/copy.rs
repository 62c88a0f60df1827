//! Collects the files of a copy: the definitions and the pages that it is given, and the files that these hand out.
//!
//! A lab hands out its `files`, its `start/`, its skeletons, and the files that its pages link to or name. Any other file stays behind,
//! because it may be an old solution or a student's submission.

use std::collections::BTreeMap;

use labkit_course::page::{Page, Reader, within};
use labkit_course::translations::{catalogues, without_language};
use labkit_course::{
    CHAPTERS, Course, FACTS_FILE, Files, LECTURER, LabFolder, LabLock, MemoryFiles, PageEntry, drill_files,
    files_below, is_of_solutions, join, merged_definition,
};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{decode_leniently, encoding_notice, to_yaml};
use labkit_text::{Text, text};

use crate::definition::{Answers, Definition, Handout};
use crate::error::{HandoutError, read};
use crate::lab_files::{self, NamedFiles};
use crate::mentions::mentions;
use crate::page::PageFilter;

const COURSE_FILE: &str = "course.yaml";

/// The target of a link to something that students do not get. A lab with a broken link would not load.
const NOWHERE: &str = "#";

/// A copy in the making. Paths are relative to the course's folder.
pub(crate) struct CourseCopy<'a> {
    source: &'a dyn Files,
    /// The ids of all sessions of the original, which name the folders of their pages.
    sessions: Vec<String>,
    /// The pages that these sessions list.
    listed_pages: Vec<String>,
    page_filter: PageFilter,
    labs: BTreeMap<String, CopiedLab>,
    /// The reader of the pages that belong to no lab.
    shared_reader: Reader,
    files: BTreeMap<String, Vec<u8>>,
    /// The pages and the files that were handed out, until their references have been followed.
    unsearched: Vec<String>,
    /// The files that labs need to run. One that a page links to is replaced by the original.
    needed: BTreeMap<String, Vec<u8>>,
    guesses: Vec<Text>,
}

struct CopiedLab {
    handout: Handout,
    named: NamedFiles,
    /// The files that the lab hands out whether or not a page names them, relative to its folder.
    skeletons: Vec<String>,
    /// The files that it can hand out, relative to its folder.
    candidates: Vec<String>,
    /// Whether the instructor can change its files, which is not so for a built-in lab.
    is_authors: bool,
}

/// The result of [`CourseCopy::finish`].
pub(crate) struct Copied {
    pub files: MemoryFiles,
    /// The files and folders of the labs that have stayed behind, apart from the solutions.
    pub left_out: Vec<String>,
    pub guesses: Vec<Text>,
    pub page_filter: PageFilter,
}

impl<'a> CourseCopy<'a> {
    pub fn new(source: &'a dyn Files, course: Option<&Course>, page_filter: PageFilter) -> CourseCopy<'a> {
        let sessions = course.iter().flat_map(|course| &course.sessions);
        CourseCopy {
            source,
            listed_pages: sessions.clone().flat_map(|session| &session.pages).map(PageEntry::path).collect(),
            sessions: sessions.map(|session| session.id.clone()).collect(),
            page_filter,
            labs: BTreeMap::new(),
            shared_reader: Handout::Practice.reader(),
            files: BTreeMap::new(),
            unsearched: Vec::new(),
            needed: BTreeMap::new(),
            guesses: Vec::new(),
        }
    }

    /// Adds `course.yaml`, and the translations of labkit's messages.
    pub fn add_course(&mut self, course: &Course) -> Result<(), HandoutError> {
        let schema_line = "# yaml-language-server: $schema=../schemas/course.schema.json";
        self.add_text(COURSE_FILE, format!("{schema_line}\n{}", to_yaml(course)));
        for (_, path) in catalogues(self.source) {
            self.files.insert(path.clone(), read(self.source, &path)?);
        }
        Ok(())
    }

    /// Adds a file that was written from parsed values.
    pub fn add_text(&mut self, path: &str, text: String) {
        self.files.insert(path.to_owned(), text.into_bytes());
    }

    pub fn add_page(&mut self, path: &str, text: &str, reader: Reader) {
        self.add_text(path, self.page_filter.copy(text, reader));
        self.unsearched.push(path.to_owned());
    }

    /// Lets links hand out the files of a folder that has a `lab.yaml`, but is not added as a lab.
    pub fn open_folder(&mut self, folder: &str) {
        let lab = CopiedLab {
            handout: Handout::Practice,
            named: NamedFiles::default(),
            skeletons: Vec::new(),
            candidates: Vec::new(),
            is_authors: false,
        };
        self.labs.insert(folder.to_owned(), lab);
    }

    pub fn add_lab(&mut self, lab: &LabFolder, handout: Handout) -> Result<(), HandoutError> {
        let answers = if handout == Handout::Practice { Answers::Obfuscated } else { Answers::Plain };
        self.add_lab_with(lab, handout, answers)
    }

    /// Like [`CourseCopy::add_lab`], but chooses whether the answers are obfuscated.
    pub fn add_lab_with(
        &mut self,
        lab: &LabFolder,
        handout: Handout,
        answers: Answers,
    ) -> Result<(), HandoutError> {
        let folder = folder_of(lab);
        // A drill has no folder, so its files are generated.
        let drill = drill_files(self.source, &folder).map_err(HandoutError::Invalid)?;
        let source = drill.as_ref().map_or(self.source, |drill| drill);
        let named = NamedFiles::of(source, &folder)?;
        refuse_solutions(&folder, &named, handout)?;
        let definition = match handout {
            Handout::WithAnswers => unchanged_definition(source, &folder, &named)?,
            Handout::Exam { minutes } => Definition::of_exam(source, &folder, lab, minutes)?,
            Handout::Practice | Handout::WithSolution => {
                Definition::with_checks(source, &folder, lab, answers)?
            }
        };
        self.add_text(&join(&folder, "lab.yaml"), definition.text);
        self.needed.extend(definition.files);
        self.needed
            .extend(lab.files.values().map(|file| (join(&folder, &file.source), file.content.to_vec())));
        let for_book = self.page_filter.is_for_book.then(|| lab.with_mentions());
        for (language, readme) in &lab.readme {
            let with_gaps = for_book.as_ref().and_then(|lab| lab.readme_with_gaps(*language));
            let path = join(&folder, &language.markdown_file("README"));
            self.add_page(&path, with_gaps.as_ref().unwrap_or(readme), handout.reader());
        }
        let of_programs = lab.lab.cluster.programs.values().filter_map(|program| program.skeleton.as_ref());
        let skeletons =
            of_programs.chain(lab.command_files.keys()).filter_map(|file| within("", file)).collect();
        let mut candidates = lab_files::list(self.source, &folder);
        candidates.retain(|name| name != LabLock::FILE && (name != FACTS_FILE || lab.facts.is_none()));
        if let Handout::Exam { .. } = handout {
            self.shared_reader = Reader::Exam;
        }
        let is_authors = !lab.is_referred();
        self.labs.insert(folder, CopiedLab { handout, named, skeletons, candidates, is_authors });
        Ok(())
    }

    /// Adds the files that the labs and the pages hand out.
    pub fn finish(mut self) -> Result<Copied, HandoutError> {
        let mut given = Vec::new();
        for (folder, lab) in &self.labs {
            let start = lab
                .candidates
                .iter()
                .filter(|name| name.starts_with("start/") && !lab_files::is_leftover(name));
            given.extend(start.chain(&lab.skeletons).map(|name| join(folder, name)));
        }
        for path in given {
            self.hand_out(&path)?;
        }
        // Each page and each file that is handed out may refer to further ones.
        while let Some(path) = self.unsearched.pop() {
            if path.ends_with(".md") {
                self.follow_links(&path)?;
            }
            for mentioned in self.mentioned_by(&path) {
                self.hand_out(&mentioned)?;
            }
        }
        let mut files = std::mem::take(&mut self.needed);
        files.append(&mut self.files);
        let left_out = self.labs.iter().flat_map(|(folder, lab)| lab.left_out(folder, &files)).collect();
        Ok(Copied {
            files: MemoryFiles(files),
            left_out,
            guesses: self.guesses,
            page_filter: self.page_filter,
        })
    }

    /// Hands out the files that a page links to, and cuts the links to all others.
    fn follow_links(&mut self, path: &str) -> Result<(), HandoutError> {
        let Ok(mut text) = String::from_utf8(self.files[path].clone()) else { return Ok(()) };
        let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
        // Go from the end, so that the positions of the other links do not change.
        for link in Page::parse(&text).links.into_iter().rev() {
            let Some(target) = link.file().and_then(|file| within(folder, &file)) else { continue };
            // The loader has reported the broken links that matter.
            let exists = self.files.contains_key(&target) || self.source.read(&target).is_ok();
            if exists && !self.hand_out(&target)? {
                text.replace_range(link.span, NOWHERE);
            }
        }
        self.add_text(path, text);
        Ok(())
    }

    /// Returns the files of a lab that one of its files names. A file that only checks use is handed out only by a link,
    /// because students may be told to write one of that name. One that the lab needs stays without its comments.
    fn mentioned_by(&self, path: &str) -> Vec<String> {
        let Some((folder, lab)) = self.lab_folder(path).and_then(|folder| self.labs.get_key_value(folder))
        else {
            return Vec::new();
        };
        let Ok(text) = str::from_utf8(&self.files[path]) else { return Vec::new() };
        let may_be_mentioned =
            |name: &&String| !lab_files::is_leftover(name) && !lab.named.is_only_for_checks(name);
        let mentioned = lab.candidates.iter().filter(may_be_mentioned).filter(|name| mentions(text, name));
        mentioned.map(|name| join(folder, name)).filter(|path| !self.needed.contains_key(path)).collect()
    }

    /// Adds a file if students may have it. Returns whether the copy has it now.
    fn hand_out(&mut self, path: &str) -> Result<bool, HandoutError> {
        if self.files.contains_key(path) {
            return Ok(true);
        }
        let Some(reader) = self.reader_of(path) else { return Ok(false) };
        let bytes = read(self.source, path)?;
        if path.ends_with(".md") {
            let text =
                decode_leniently(path, &bytes).map_err(|problem| HandoutError::Invalid(vec![problem]))?;
            self.guesses.extend(encoding_notice(path, &bytes));
            self.add_page(path, &text, reader);
        } else {
            self.files.insert(path.to_owned(), bytes);
            self.unsearched.push(path.to_owned());
        }
        Ok(true)
    }

    /// Returns the reader for whom a file is copied, or `None` if students may not have it.
    fn reader_of(&self, path: &str) -> Option<Reader> {
        let Some(folder) = self.lab_folder(path) else {
            let is_private = path == COURSE_FILE || self.is_page_of_course(path) || is_private_anywhere(path);
            return (!is_private).then_some(self.shared_reader);
        };
        let lab = self.labs.get(folder)?;
        let inside = path[folder.len()..].trim_start_matches('/');
        let is_private = match lab.handout {
            Handout::WithSolution => is_private_anywhere(inside.strip_prefix("solution/").unwrap_or(inside)),
            Handout::Practice | Handout::Exam { .. } | Handout::WithAnswers => is_private_anywhere(inside),
        };
        (!is_private && !lab.named.is_withheld(inside, lab.handout)).then(|| lab.handout.reader())
    }

    /// Returns the folder of the lab that a file belongs to, also if no course lists that lab.
    fn lab_folder<'p>(&self, path: &'p str) -> Option<&'p str> {
        let mut folders = path.rmatch_indices('/').map(|(end, _)| &path[..end]).chain([""]);
        folders.find(|folder| {
            self.labs.contains_key(*folder) || self.source.read(&join(folder, "lab.yaml")).is_ok()
        })
    }

    /// Whether a file is the first page, a chapter, or the page of a session. The copy has those that students get.
    fn is_page_of_course(&self, path: &str) -> bool {
        let page = without_language(path);
        let (folder, name) = page.rsplit_once('/').unwrap_or(("", &page));
        let has_readme = folder.is_empty() || self.sessions.iter().any(|session| session == folder);
        (has_readme && name == "README.md")
            || (folder == CHAPTERS && name.ends_with(".md"))
            || self.listed_pages.contains(&page)
    }
}

impl CopiedLab {
    /// Returns the files that neither the copy nor the definition has. A folder stands for all files in it.
    fn left_out(&self, folder: &str, files: &BTreeMap<String, Vec<u8>>) -> Vec<String> {
        let is_used = |name: &str| self.named.includes(name) || files.contains_key(&join(folder, name));
        let mut left_out = Vec::new();
        for name in self.candidates.iter().filter(|name| self.is_authors && !is_used(name)) {
            let mut folders = name.match_indices('/').map(|(end, _)| &name[..=end]);
            let is_unused = |inner: &&str| {
                !self.candidates.iter().any(|other| other.starts_with(inner) && is_used(other))
            };
            left_out.push(join(folder, folders.find(is_unused).unwrap_or(name)));
        }
        left_out.dedup();
        left_out
    }
}

/// Returns the path of a lab's folder as links spell it.
pub(crate) fn folder_of(lab: &LabFolder) -> String {
    within("", &lab.dir.to_string_lossy()).unwrap_or_default()
}

/// Whether a path is that of a solution or of a page for lecturers.
fn is_private_anywhere(path: &str) -> bool {
    let is_for_lecturers = |name: &str| without_language(name).strip_suffix(".md") == Some(LECTURER);
    path.split('/').any(|name| is_of_solutions(name) || is_for_lecturers(name))
}

/// Fails if a lab's copy would contain a file of its solutions.
fn refuse_solutions(folder: &str, named: &NamedFiles, handout: Handout) -> Result<(), HandoutError> {
    let mut needed = named.all().filter(|name| !named.is_withheld(name, handout));
    let Some(file) = needed.find(|name| is_of_solutions(name)) else { return Ok(()) };
    let problem = Diagnostic::of_file(&join(folder, "lab.yaml"), text!("the lab needs `{file}`"));
    Err(HandoutError::Incomplete(vec![problem]))
}

/// Returns `lab.yaml` with all its parts, and the files that it names.
fn unchanged_definition(
    source: &dyn Files,
    folder: &str,
    named: &NamedFiles,
) -> Result<Definition, HandoutError> {
    let text = merged_definition(source, folder).map_err(HandoutError::Invalid)?.text;
    let mut files = BTreeMap::new();
    for path in named.all().map(|name| join(folder, name)) {
        let MemoryFiles(below) = files_below(source, &path);
        files.extend(below.into_iter().map(|(name, bytes)| (join(&path, &name), bytes)));
        // A script may be a part of lab.yaml already.
        files.extend(source.read(&path).ok().map(|bytes| (path, bytes)));
    }
    Ok(Definition { text, files })
}
