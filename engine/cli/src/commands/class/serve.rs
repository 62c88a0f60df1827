//! `labkit class serve`: reads the course, the roster and the policy, prints the links, and starts the server.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};

use clap::Args;
use labkit_class::{ClassLab, Course, Folder, Listener, Room};
use labkit_grader::class_folder::{POLICY, SETTINGS, is_class_folder};
use labkit_grader::{CourseDownloads, KnownLab, Roster};
use labkit_lab::{Language, Text, text};
use labkit_live::{Failure, Outcome, Screen, Style};
use serde_json::json;

use super::books::{self, Labkit};
use crate::arguments::Global;
use crate::commands::book::module;
use crate::commands::grade::inputs::{read_policy, read_rosters};
use crate::course::{self, OpenCourse};
use crate::files::{cannot_create, cannot_read, cannot_write, check_release, write_atomically};

#[derive(Debug, Args)]
pub struct ServeArguments {
    /// The folder for the students' work. It is created if it does not exist.
    dir: PathBuf,
    /// The list of students: a CSV file from your learning platform or a spreadsheet. Can be repeated.
    #[arg(long, value_name = "FILE")]
    roster: Vec<PathBuf>,
    /// A YAML file with weights, deadlines, late penalties and overrides.
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// The address and port to listen on. Use 0.0.0.0:8080 to let other computers connect.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// The address at which students reach the class, if it has a name or is behind a proxy.
    #[arg(long)]
    url: Option<String>,
    /// Serve HTTPS with this chain of certificates, in PEM.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// The private key of --tls-cert, in PEM.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// The engine with which labs run in the browser, as `./scripts/wasm build` writes it [default: the built-in one, if any].
    #[arg(long, value_name = "FILE")]
    engine: Option<PathBuf>,
}

pub fn run(screen: &Screen, global: &Global, arguments: &ServeArguments) -> Outcome {
    let (course, dir) = (course::open(global)?, &arguments.dir);
    check_release(&dir.join(SETTINGS))?;
    let has_engine = module::find(arguments.engine.as_deref())?.is_some();
    let listed = read_rosters(&arguments.roster)?;
    crate::open_files::raise_limit();
    let listener = listen(arguments)?;
    let address = listener.address().map_err(|error| Failure::failed(text!("cannot serve: {error}")))?;
    let url = url(arguments, address)?;
    let folder = Folder::create(dir).map_err(|error| cannot_create(dir, &error))?;
    let lock = folder.lock().map_err(|error| cannot_write(dir, &error))?;
    let _lock =
        lock.ok_or_else(|| Failure::usage(text!("another server is using {dir}", dir = dir.display())))?;
    keep_policy(arguments, &course)?;
    let labkit = Labkit::new(global)?;
    if !has_engine {
        screen.warn(text!("this build of labkit has no engine for browsers, so students can work only in a terminal, with labkit join LINK and labkit shell LAB; to add the engine, run ./scripts/install in labkit's repository, and serve the class with the installed labkit"));
    }
    books::build(screen, &labkit, &course, &folder, arguments.engine.as_deref())?;
    let links = folder.links();
    let room =
        Room::open(folder.clone(), class_course(screen, &course, labkit, folder), listed.students(), &url);
    let room = room.map_err(|error| cannot_write(dir, &error))?;
    if screen.json {
        screen.print(json!({"address": address, "wall": room.wall_link(), "join": room.workshop_link(), "links": links}).to_string());
    } else {
        print_links(screen, &room, &links);
    }
    if address.ip().is_loopback() && arguments.url.is_none() {
        screen.print_error(text!("Only this computer can connect. For a room, add --listen 0.0.0.0:8080."));
    } else if url.starts_with("http:") {
        screen.warn(text!("without HTTPS, others on the network can read the links and the work; for an exam, use --tls-cert or a proxy"));
    }
    listener.serve(room)
}

fn listen(arguments: &ServeArguments) -> Result<Listener, Failure> {
    let address = arguments.listen;
    let mut listener = Listener::bind(address).map_err(|error| {
        Failure::usage(text!("cannot listen on {address}: {error}"))
            .next(text!("choose another port with --listen"))
    })?;
    if let (Some(chain), Some(key)) = (&arguments.tls_cert, &arguments.tls_key) {
        listener
            .use_certificate(chain, key)
            .map_err(|error| Failure::usage(text!("cannot use the certificate: {error}")))?;
    }
    Ok(listener)
}

/// Returns the address of the book, with a last slash.
fn url(arguments: &ServeArguments, address: SocketAddr) -> Result<String, Failure> {
    let Some(url) = &arguments.url else {
        let scheme = if arguments.tls_cert.is_some() { "https" } else { "http" };
        let ip = if address.ip().is_unspecified() { own_address() } else { address.ip() };
        return Ok(format!("{scheme}://{}/", SocketAddr::new(ip, address.port())));
    };
    let rest = url.strip_prefix("https://").or(url.strip_prefix("http://")).unwrap_or_default();
    if rest.is_empty() || !rest.bytes().all(|byte| byte.is_ascii_graphic() && !b"#?;".contains(&byte)) {
        return Err(Failure::usage(text!(
            "--url {url:?} is not an address such as https://example.edu/k8s/"
        )));
    }
    Ok(format!("{}/", url.trim_end_matches('/')))
}

/// Returns this computer's address on the network of its default route. Connecting a UDP socket sends nothing.
fn own_address() -> IpAddr {
    let documentation = (Ipv4Addr::new(192, 0, 2, 1), 9);
    let routed = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0))
        .and_then(|socket| socket.connect(documentation).and(socket.local_addr()));
    routed.map_or(Ipv4Addr::LOCALHOST.into(), |address| address.ip())
}

/// Checks the policy, and copies it into the folder, where later starts and `labkit grade` find it.
fn keep_policy(arguments: &ServeArguments, course: &OpenCourse) -> Result<(), Failure> {
    let (dir, kept) = (&arguments.dir, arguments.dir.join(POLICY));
    let Some(path) = arguments.policy.as_ref().or(Some(&kept).filter(|kept| kept.is_file())) else {
        return Ok(());
    };
    let labs: Vec<KnownLab> = course.labs().map(|(number, lab)| KnownLab::new(number, lab)).collect();
    let mut roster: Roster = read_rosters(&arguments.roster)?;
    if is_class_folder(dir) {
        CourseDownloads::of_class(dir, &labs, &mut roster).map_err(|error| cannot_read(dir, &error))?;
    }
    read_policy(path, &labs, &roster)?;
    let text = std::fs::read(path).map_err(|error| cannot_read(path, &error))?;
    if std::fs::read(&kept).ok().as_ref() != Some(&text) {
        write_atomically(&kept, &text, 0o600).map_err(|error| cannot_write(&kept, &error))?;
    }
    Ok(())
}

fn class_course(screen: &Screen, course: &OpenCourse, labkit: Labkit, folder: Folder) -> Course {
    let exams = books::exams(course);
    let labs = course.labs().map(|(number, lab)| ClassLab {
        number: number.to_owned(),
        lab: lab.with_placeholders().lab,
        is_exam: exams.contains(&lab.name()),
    });
    let grade = move |language: Language| {
        let (out, mut command) = (folder.gradebook(), labkit.with_course());
        command
            .args(["--lang", language.code(), "grade", "--resume", "--all"])
            .arg(folder.path())
            .arg("--out")
            .arg(&out);
        books::output(command)?;
        std::fs::read(out.join("gradebook.csv")).map_err(|error| cannot_read(&out, &error).message)
    };
    let screen = screen.clone();
    let warn = Box::new(move |warning: Text| screen.warn(warning));
    Course { title: course.loaded.course.title.clone(), labs: labs.collect(), warn, grade: Box::new(grade) }
}

fn print_links(screen: &Screen, room: &Room, links: &Path) {
    let wall = screen.paint(Style::Cyan, room.wall_link());
    screen.print(text!("Your wall (do not share this link): {wall}"));
    match room.workshop_link() {
        Some(link) => screen
            .print(text!("The link for all participants: {link}", link = screen.paint(Style::Cyan, link))),
        None => screen.print(text!("Each student's personal link is in {links}", links = links.display())),
    }
    screen.print(text!("Serving the class (press Ctrl-C to stop)"));
}
