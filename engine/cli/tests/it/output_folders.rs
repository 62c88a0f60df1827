//! Tests that no command loses a person's files in the folder that it writes to: when a file has the same name, when
//! it is saved while the command writes, after `kill -9`, and on a full disk.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use labkit_files::{Files, read_files};
use labkit_test_host::isolated;
use nix::sys::signal::Signal;
use regex::Regex;

use crate::book::small_course;
use crate::home::{CommandOutput, DATA, Home, send_signal};
use crate::join::Server;
use crate::{correction, join, scenario};

const MINE: &str = "my own work\n";
const FOREIGN: [&str; 3] = ["CNAME", ".git/HEAD", "en/slides/week-1.txt"];

/// A command that writes into a folder.
struct Row {
    /// Creates what the command needs. The server runs until the test ends.
    prepare: fn(&Home) -> Option<Server>,
    line: &'static str,
    /// The folder that gets the foreign files.
    folder: &'static str,
    /// One of the files that the command writes there.
    file: &'static str,
    if_taken: IfTaken,
}

/// What a command does if a person has written its file.
enum IfTaken {
    /// It names this path, and changes nothing.
    Refuses(&'static str),
    /// It names the file, and writes the others.
    Skips,
    /// It was told to replace the file, and keeps a copy.
    KeepsCopy,
}

/// Defines a test for each row, and `ROWS`.
macro_rules! table {
    ($($name:ident: $row:expr,)*) => {
        const ROWS: &[Row] = &[$($row),*];
        $(
            #[test]
            fn $name() {
                check(&$row);
            }
        )*
    };
}

table! {
    book_build: Row {
        prepare: edited_course_with_book,
        line: "book build --course notes --out out",
        folder: "out",
        file: "en/index.html",
        if_taken: IfTaken::Refuses("out/en/index.html"),
    },
    pack: Row {
        prepare: course,
        line: "pack --student --course notes --out out/handout",
        folder: "out",
        file: "handout/labs/course.yaml",
        if_taken: IfTaken::Refuses("out/handout"),
    },
    new_course: Row {
        prepare: |_| None,
        line: "new course mine --dir out",
        folder: "out",
        file: "mine/course.yaml",
        if_taken: IfTaken::Refuses("out/mine"),
    },
    new_lab: Row {
        prepare: |_| None,
        line: "new lab mine --dir out",
        folder: "out",
        file: "mine/lab.yaml",
        if_taken: IfTaken::Refuses("out/mine"),
    },
    new_lab_from_another: Row {
        prepare: course,
        line: "new lab mine --from notes/two-replicas --dir out",
        folder: "out",
        file: "mine/README.md",
        if_taken: IfTaken::Refuses("out/mine"),
    },
    new_lab_from_a_solution: Row {
        prepare: model_solution,
        line: r#"new lab mine --solution model.yaml --cluster {"etcd":{"members":1},"apiServer":{}} --dir out"#,
        folder: "out",
        file: "mine/lab.yaml",
        if_taken: IfTaken::Refuses("out/mine"),
    },
    new_lab_from_a_scenario: Row {
        prepare: scenario_folder,
        line: "new lab mine --scenario source --dir out",
        folder: "out",
        file: "mine/lab.yaml",
        if_taken: IfTaken::Refuses("out/mine"),
    },
    new_translation: Row {
        prepare: course,
        line: "new translation ja --course notes",
        folder: "notes/locales",
        file: "ja.po",
        if_taken: IfTaken::Refuses("locales/ja.po"),
    },
    schema: Row {
        prepare: |_| None,
        line: "schema --out out",
        folder: "out",
        file: "lab.schema.json",
        if_taken: IfTaken::Refuses("out/lab.schema.json"),
    },
    keep: Row {
        prepare: wrong_homework,
        line: "keep ./claim homework --wrong large",
        folder: "claim",
        file: "wrong/large/manifests.yaml",
        if_taken: IfTaken::Refuses("wrong/large"),
    },
    keep_with_force: Row {
        prepare: wrong_homework,
        line: "keep ./claim homework --wrong large --force",
        folder: "claim",
        file: "wrong/large/manifests.yaml",
        if_taken: IfTaken::KeepsCopy,
    },
    record: Row {
        prepare: lab_with_loaded_program,
        line: "record --wrong idle",
        folder: "mine/wrong/idle",
        file: "passwords.js",
        if_taken: IfTaken::Refuses("idle/passwords.js"),
    },
    record_with_force: Row {
        prepare: lab_with_loaded_program,
        line: "record --wrong idle --force",
        folder: "mine/wrong/idle",
        file: "passwords.js",
        if_taken: IfTaken::KeepsCopy,
    },
    submit: Row {
        prepare: lab_with_an_answer,
        line: "submit --out out",
        folder: "out",
        file: "submission.yaml",
        if_taken: IfTaken::Refuses("out/submission.yaml"),
    },
    submit_all: Row {
        prepare: lab_with_an_answer,
        line: "submit --all --course notes --out out",
        folder: "out",
        file: "1001.zip",
        if_taken: IfTaken::Refuses("out/1001.zip"),
    },
    join_update: Row {
        prepare: joined_class_with_missing_page,
        line: "join --update --course out",
        folder: "out",
        file: "labs/note/README.md",
        if_taken: IfTaken::Skips,
    },
}

fn course(home: &Home) -> Option<Server> {
    small_course(home);
    None
}

fn edited_course_with_book(home: &Home) -> Option<Server> {
    small_course(home);
    home.run(&["book", "build", "--course", "notes", "--out", "out"]).exits_with(0);
    home.write("notes/README.md", home.read("notes/README.md") + "\nThe room has changed.\n");
    None
}

fn model_solution(home: &Home) -> Option<Server> {
    home.write("model.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: prices}, data: {tea: '4'}}");
    None
}

fn scenario_folder(home: &Home) -> Option<Server> {
    scenario::write_scenario(home);
    None
}

fn wrong_homework(home: &Home) -> Option<Server> {
    correction::write_lab(home, "1Gi");
    home.write("claim/solution/claim.yaml", correction::claim("model", "1Gi", "ReadWriteOnce"));
    home.write("homework/claim.yaml", correction::claim("s1001", "3Gi", "ReadWriteOnce"));
    None
}

fn lab_with_loaded_program(home: &Home) -> Option<Server> {
    home.run(&["new", "lab", "mine", "--program"]).exits_with(0);
    home.run(&["start", "./mine"]).exits_with(0);
    home.write("passwords.js", home.read("mine/passwords.js") + "// A first attempt.\n");
    home.run(&["load", "passwords.js"]);
    None
}

fn lab_with_an_answer(home: &Home) -> Option<Server> {
    small_course(home);
    home.run(&["start", "two-replicas", "--course", "notes", "--student", "1001"]).exits_with(0);
    home.run(&["answer", "who-made-them", "controller-manager"]);
    None
}

fn joined_class_with_missing_page(home: &Home) -> Option<Server> {
    join::write_course(home);
    let server = Server::start(home, "127.0.0.1:0");
    home.run(&["join", &server.get("join"), "--name", "Kim", "--out", "out"]).exits_with(0);
    fs::remove_file(home.path().join("out/labs/note/README.md")).unwrap();
    Some(server)
}

/// A row's folder, which each part of the test starts from.
struct Trial<'a> {
    row: &'a Row,
    home: &'a Home,
    folder: PathBuf,
    before: Files,
}

fn check(row: &Row) {
    let home = Home::new();
    let _server = (row.prepare)(&home);
    for name in FOREIGN {
        home.write(&format!("{}/{name}", row.folder), MINE);
    }
    let folder = home.path().join(row.folder);
    let trial = Trial { row, home: &home, before: read_files(&folder).unwrap(), folder };

    trial.run().exits_with(0);
    let complete = trial.files();
    trial.check_complete(&complete);

    trial.check_taken_name();
    trial.check_saving_meanwhile();
    trial.check_kill(&complete);
    trial.check_full_disk(&complete);
}

impl Trial<'_> {
    fn check_taken_name(&self) {
        self.reset();
        self.save_own_file();
        let before = self.files();
        let ran = self.run();
        match self.row.if_taken {
            IfTaken::Refuses(path) => {
                ran.exits_with(2).err_has(&[path]);
                assert!(self.files() == before, "the folder has changed");
            }
            IfTaken::Skips => {
                ran.exits_with(0);
                assert_eq!(self.own_file(), MINE);
            }
            IfTaken::KeepsCopy => {
                ran.exits_with(0).out_has(&["replaced files are kept in"]);
                let copies = read_files(&self.home.path().join(DATA).join("replaced")).unwrap();
                assert!(copies.values().any(|content| content == MINE.as_bytes()));
                assert_ne!(self.own_file(), MINE);
            }
        }
    }

    fn check_saving_meanwhile(&self) {
        self.reset();
        let mut child = self.start_writing();
        // If the command has ended, its process is gone.
        let is_running = child.try_wait().unwrap().is_none();
        if is_running {
            send_signal(child.id(), Signal::SIGSTOP);
        }
        self.save_own_file();
        if is_running {
            send_signal(child.id(), Signal::SIGCONT);
        }
        child.wait().unwrap();
        assert_eq!(self.own_file(), MINE);
        self.check_foreign_files();
    }

    fn check_kill(&self, complete: &Files) {
        self.reset();
        let mut child = self.start_writing();
        child.kill().unwrap();
        child.wait().unwrap();
        self.check_foreign_files();
        // If the signal came after the last file, a command that writes only once refuses to run again.
        let files = self.files();
        let has_finished = complete.keys().all(|name| files.contains_key(name));
        let ran = self.run();
        assert!(ran.code == Some(0) || has_finished && ran.err.contains("already exists"), "{ran:?}");
        self.check_complete(complete);
    }

    /// RLIMIT_FSIZE has the same effect as a full disk: files can be created, but not filled.
    fn check_full_disk(&self, complete: &Files) {
        self.reset();
        let mut shell = isolated("sh");
        shell.args(["-c", r#"ulimit -f 0; exec "$0" "$@""#, env!("CARGO_BIN_EXE_labkit")]).args(self.words());
        shell.current_dir(self.home.path()).env("HOME", self.home.path()).stdin(Stdio::null());
        let ran = CommandOutput::of(shell.output().unwrap()).err_has(&["cannot write"]);
        assert_ne!(ran.code, Some(0));
        assert!(self.files() == self.before, "the folder has changed");
        self.run().exits_with(0);
        self.check_complete(complete);
    }

    /// Starts the command, and returns when it has begun to write into the folder, or has ended.
    fn start_writing(&self) -> Child {
        let entries = || fs::read_dir(&self.folder).unwrap().count();
        let before = entries();
        let mut command = self.home.command(&self.words());
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        while entries() == before && child.try_wait().unwrap().is_none() {
            std::thread::sleep(std::time::Duration::from_millis(1));
        }
        child
    }

    #[track_caller]
    fn check_complete(&self, complete: &Files) {
        self.check_foreign_files();
        let mut files = self.files();
        // A killed command can leave temporary files.
        files.retain(|name, _| {
            !name.starts_with(".labkit-new") && !name.to_string_lossy().starts_with(".tmp")
        });
        assert_eq!(Vec::from_iter(files.keys()), Vec::from_iter(complete.keys()));
        let file = Path::new(self.row.file);
        assert!(
            !files[file].is_empty() && files.get(file) != self.before.get(file),
            "{file:?} is not written"
        );
    }

    #[track_caller]
    fn check_foreign_files(&self) {
        for name in FOREIGN {
            assert_eq!(fs::read_to_string(self.folder.join(name)).unwrap(), MINE);
        }
    }

    fn reset(&self) {
        fs::remove_dir_all(&self.folder).unwrap();
        for (name, content) in &self.before {
            self.home.write(&format!("{}/{}", self.row.folder, name.display()), content);
        }
    }

    /// Saves as an editor does: under another name first.
    fn save_own_file(&self) {
        let path = self.folder.join(self.row.file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::rename(self.home.write("unsaved", MINE), path).unwrap();
    }

    fn own_file(&self) -> String {
        fs::read_to_string(self.folder.join(self.row.file)).unwrap()
    }

    fn files(&self) -> Files {
        read_files(&self.folder).unwrap()
    }

    fn words(&self) -> Vec<&str> {
        self.row.line.split(' ').collect()
    }

    fn run(&self) -> CommandOutput {
        self.home.run(&self.words())
    }
}

/// The completion script lists the flags of every command.
#[test]
fn every_command_with_an_output_folder_has_a_row() {
    let script = Home::new().run(&["completion", "bash"]).exits_with(0).out;
    let command_with_folder = Regex::new(r#"labkit__(\w+)\)\s+opts="[^"]*--(?:out|dir)[ "]"#).unwrap();
    let found = command_with_folder.captures_iter(&script);
    let mut commands: BTreeSet<String> =
        found.map(|found| found[1].replace("subcmd__", "").replace("__", " ")).collect();
    // It writes with the code of `book build`.
    assert!(commands.remove("book serve"), "{commands:?}");
    // `semester/own_files.rs` tests it, with its sheets of marks.
    commands.remove("grade");
    commands.retain(|command| !ROWS.iter().any(|row| row.line.starts_with(&format!("{command} "))));
    assert_eq!(commands, BTreeSet::new());
}

/// A limit on the size of files stops the build in its temporary folder, so this test fills a small file system.
#[cfg(target_os = "linux")]
#[test]
fn a_book_stays_complete_if_its_disk_is_full() {
    if !labkit_test_host::has("bwrap") {
        return;
    }
    let home = Home::new();
    small_course(&home);
    home.write("disk/mount-point", "");
    let script = r#"
        set -e
        "$0" book build --course notes --out disk/site
        echo mine > disk/site/CNAME
        cp -R disk/site before
        echo "The room has changed." >> notes/README.md
        cat /dev/zero > disk/filler || true
        "$0" book build --course notes --out disk/site && exit 1
        diff -r before disk/site
        rm disk/filler
        "$0" book build --course notes --out disk/site
        grep -q "The room has changed." disk/site/en/index.html
        grep -q mine disk/site/CNAME
    "#;
    let mut sandbox = isolated("bwrap");
    sandbox.args(["--dev-bind", "/", "/", "--size", "67108864", "--tmpfs"]).arg(home.path().join("disk"));
    sandbox.args(["sh", "-c", script, env!("CARGO_BIN_EXE_labkit")]);
    let output = sandbox.current_dir(home.path()).env("HOME", home.path()).output().unwrap();
    CommandOutput::of(output).exits_with(0).err_has(&["cannot write", "free up space"]);
}

#[test]
fn the_pages_of_a_removed_lab_leave_the_book() {
    let home = Home::new();
    small_course(&home);
    home.run(&["new", "lab", "extra", "--dir", "notes"]).exits_with(0);
    let head = "apiVersion: labkit.dev/v1\nkind: Course\ntitle: Notes\n";
    for labs in ["two-replicas, extra", "two-replicas"] {
        home.write(
            "notes/course.yaml",
            format!("{head}sessions: [{{id: one, title: One, labs: [{labs}]}}]\n"),
        );
        home.run(&["book", "build", "--course", "notes", "--out", "site"]).exits_with(0);
        assert_eq!(home.path().join("site/en/labs/extra").exists(), labs.contains("extra"));
    }
}

#[test]
fn the_book_of_an_earlier_release_is_replaced_and_no_file_is_lost() {
    let home = Home::new();
    small_course(&home);
    let old_book = ["index.html", "assets/search-ja.js", "ja/labs/exam/index.html", "ja/slides.pdf"];
    let foreign = ["CNAME", ".git/HEAD", "slides/week-1.pdf", "ja/.htaccess"];
    home.write("site/.labkit-book", "");
    for name in old_book.iter().chain(&foreign) {
        home.write(&format!("site/{name}"), name);
    }
    let build = || home.run(&["book", "build", "--course", "notes", "--out", "site"]).exits_with(0);
    build().err_has(&["earlier release", "replaced/site-1"]);
    let published = read_files(&home.path().join("site")).unwrap();
    for name in old_book {
        assert_ne!(published.get(Path::new(name)), Some(&name.into()));
        assert_eq!(home.read(&format!("{DATA}/replaced/site-1/{name}")), name);
    }
    for name in foreign {
        assert_eq!(home.read(&format!("site/{name}")), name);
    }
    // With this file, an earlier release would delete the whole folder.
    assert!(!published.contains_key(Path::new(".labkit-book")));
    assert!(!build().err.contains("earlier release"));
}
