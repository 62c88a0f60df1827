//! Turns the commands in the book into scripts: those of each page, and the tables of the reference page on kubectl.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use labkit_notation::shell_words::shell_quoted;
use regex::Regex;
use serde_json::Value;

use crate::files::{OUTLINE, course_folder, lab_folders, repository};

/// Starts the comment that replaces a command of kubectl that cannot be compared.
pub const LEFT_OUT: &str = "# left out: ";
/// Commands that connect to other ports.
const OTHER_CLIENTS: [&str; 3] = ["etcdctl ", "labkit etcd", "curl "];

/// Patterns in commands and their replacements, most of which add a prefix.
static REWRITES: LazyLock<Vec<(Regex, &str)>> = LazyLock::new(|| {
    [
        (r"^labkit (kubectl .*)", "$1"),
        (r"^(?:no_proxy=\S+ )?curl .*(\$\(kubectl [^)]*\)).*", "echo $1"),
        (r"^until (.*); do sleep 1; done", "$1"),
        (r"^sh (controller.sh)", "sed 's/while true/for once in 1/' $1 >once.sh; sh once.sh"),
        // A script loads no programs.
        (r"^labkit fault .* program/.*", ""),
        // kubectl adds a random suffix to the container's name, so the names of the Pods would differ.
        (
            r"^kubectl create deployment .*serve_hostname.*",
            r"$0 --dry-run=client -o yaml | sed 's/serve-hostname-.*/server/' | kubectl create -f -",
        ),
        // A restart puts the client's time into the template, so the names of the new Pods would differ.
        (r"(.*)rollout restart (.*)", "# left out: $0\nsince 99 ${1}set env $2 RESTARTED=yes"),
        // A script joins no node, so a budget lets only one of two Pods go, and the real kubectl evicts both at once.
        (r"^kubectl drain node01 --ignore-daemonsets$", "# left out: $0"),
        (
            r"kubectl (-n \S+ )?(delete|wait|drain|rollout status|replace --force|scale .*--timeout|debug \S+ -i)",
            "waiting unordered $0",
        ),
        (r"kubectl (apply edit-last|auth reconcile|cluster-info dump|kustomize .*--enable-helm)", "refused $0"),
        (r"kubectl get --raw .*timeoutSeconds=", "waiting $0"),
        (r"kubectl (logs (--selector|-l)|label \S+ --list|events \|) ", "unordered $0"),
        (r"^kubectl certificate approve .*", "$0; advance 5s"),
        (r"(?s)^.*openssl req .*", "# mask: all LS0tLS1CRUdJTi[\\w+/=]+|X509SHA256=\\w+ => RANDOM_KEY\nopenssl() { command openssl \"$$@\" 2>/dev/null; }\n$0"),
        // A script runs no commands on nodes, so the server never accepts the token of `jane` either.
        (r"kubectl (.*--token=nonsense|--user=jane get)", "differs 'discovery is not cached, so it fails first' $0"),
        (r"^kubectl exec .*-c nope.*", "# left out: before 1.36: $0\nsince 36 $0"),
        (r"^kubectl cp \S+/nope ", "differs 'the real kubectl can miss the failure of tar' $0"),
        (r"^kubectl debug .*=probe --profile=general$", "differs 'debug rejects a used name itself' $0"),
        (r"kubectl version", "differs 'the client has its own version' $0"),
        (r"kubectl .*--watch($| )", "following 1 $0"),
    ]
    .map(|(pattern, replacement)| (Regex::new(pattern).unwrap(), replacement))
    .into()
});

/// A file of the book that may have commands.
pub enum Page {
    /// The folder of a lab, such as `session-3/apply-twice`.
    Lab(&'static str),
    Chapter(PathBuf),
    Table(PathBuf),
}

impl Page {
    /// Returns a name of the form `FOLDER/NAME`.
    pub fn name(&self) -> String {
        match self {
            Page::Lab(folder) => (*folder).to_owned(),
            Page::Chapter(path) | Page::Table(path) => {
                let folder = path.parent().and_then(Path::file_name).unwrap();
                format!("{}/{}", folder.display(), path.file_stem().unwrap().display())
            }
        }
    }

    pub fn path(&self) -> PathBuf {
        match self {
            Page::Lab(folder) => course_folder().join(folder),
            Page::Chapter(path) | Page::Table(path) => path.clone(),
        }
    }

    pub fn script(&self) -> String {
        match self {
            Page::Lab(folder) => lab(folder),
            Page::Chapter(path) => chapter(&std::fs::read_to_string(path).unwrap()),
            Page::Table(path) => table(&std::fs::read_to_string(path).unwrap()),
        }
    }
}

/// Returns the English pages and the tables.
pub fn pages() -> Vec<Page> {
    let book = repository().join("book");
    let mut pages: Vec<Page> = lab_folders().map(Page::Lab).collect();
    for part in ["", "students", "instructors", "publishers", "reference"] {
        pages.extend(files(&book.join("src/en").join(part), ".md").into_iter().map(Page::Chapter));
    }
    for session in &OUTLINE.sessions {
        let mut chapters = files(&course_folder().join(&session.id), ".md");
        chapters.retain(|path| !path.to_string_lossy().ends_with(".ko.md"));
        pages.extend(chapters.into_iter().map(Page::Chapter));
    }
    pages.extend(files(&book.join("kubectl"), ".yaml").into_iter().map(Page::Table));
    pages
}

/// Returns the sorted files in a folder that have this ending.
pub fn files(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = folder.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.to_string_lossy().ends_with(ending));
    paths.sort();
    paths
}

/// Returns the commands in each code block of a page. The loop of a controller is also in a lab's `controller.sh`.
fn blocks(page: &str) -> impl Iterator<Item = Vec<String>> {
    labkit_course::page::Page::parse(page).blocks.into_iter().filter_map(|block| {
        let (language, code) = block.fenced_code()?;
        let lines = code.replace("|\n", "| ").replace("\\\n", " ");
        let prompt = match language {
            "" | "sh" if !lines.starts_with("while true") => "",
            "console" => "$ ",
            _ => return None,
        };
        Some(lines.lines().filter_map(|line| Some(line.strip_prefix(prompt)?.to_owned())).collect())
    })
}

/// Returns the script for a lab such as `session-3/apply-twice`.
fn lab(folder: &str) -> String {
    let page = std::fs::read_to_string(course_folder().join(folder).join("README.md")).unwrap();
    let script = blocks(&page)
        .map(|lines| lines.iter().map(|line| command(line)).collect::<String>() + "advance 3s\n");
    format!("# lab: {folder}\n{}", script.collect::<String>())
}

/// Returns a script with only the kubectl commands of a page.
fn chapter(page: &str) -> String {
    let lines =
        blocks(page).flatten().filter(|line| line.trim_start_matches("labkit ").starts_with("kubectl "));
    let commands: String = lines.map(|line| command(&line) + "advance 5s\n").collect();
    let network = if page.contains(" --network") { "--network" } else { "" };
    format!("# up: --nodes=3 {network}\n{commands}")
}

/// Returns the script for a file of `book/kubectl`.
fn table(text: &str) -> String {
    let table: Value = serde_yaml::from_str(text).unwrap();
    let flag = |field: &str, flag| if table[field] == true { flag } else { "" };
    let flags = [flag("rbac", "--authorization-mode=Node,RBAC"), flag("metrics_server", "--metrics-server")];
    let mut script = format!("# up: --nodes={} {}\nadvance 30s\n", table["nodes"], flags.join(" "));
    for row in table["rows"].as_array().unwrap() {
        for (path, content) in row["files"].as_object().into_iter().flatten() {
            let content = shell_quoted(content.as_str().unwrap());
            script += &format!("mkdir -p $(dirname {path}); printf %s {content} >{path}\n");
        }
        script += &command(row["before"].as_str().unwrap_or_default());
        script += &format!("advance {}s\n", row["forward"].as_u64().unwrap_or(1));
        let run = row["run"].as_str().unwrap();
        let never_ends = row["stop_after_lines"].is_u64() && !run.contains("--watch");
        script += &command(&run.replacen("kubectl ", "following 1 kubectl ", never_ends.into()));
    }
    script
}

fn command(original: &str) -> String {
    let rewrite =
        |line: String, (pattern, new): &(Regex, &str)| pattern.replace_all(&line, *new).into_owned();
    let line = REWRITES.iter().fold(original.to_owned(), rewrite);
    if line.starts_with("kubectl exec") || !OTHER_CLIENTS.iter().any(|client| line.contains(client)) {
        line + "\n"
    } else if line.contains("kubectl ") {
        format!("{LEFT_OUT}{}\n", original.replace('\n', " "))
    } else {
        String::new()
    }
}
