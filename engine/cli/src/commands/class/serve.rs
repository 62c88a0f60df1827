//! `labkit class serve`: reads the course, the roster and the policy, prints the links, and starts the server.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};

use clap::Args;
use labkit_class::{Folder, Listener, Room};
use labkit_course::Examples;
use labkit_files::FolderError;
use labkit_gradebook::KnownLab;
use labkit_grader::class_folder::{SETTINGS, check_settings, enrolled};
use labkit_grader::run::{read_policy, read_rosters};
use labkit_local::course_files::OpenCourse;
use labkit_local::storage::files::check_release;
use labkit_screen::{Failure, Outcome, Screen, Style, cannot_create, cannot_read, cannot_write};
use labkit_text::{Text, text};
use serde::Serialize;

use super::host::ClassHost;
use crate::arguments::Global;
use crate::commands::book::module;
use crate::course;

#[derive(Debug, Args)]
pub struct ServeArguments {
    /// The folder for the students' work. It is created if it does not exist.
    dir: PathBuf,
    /// The list of students: a CSV file from your learning platform or a spreadsheet. The class follows its changes. Can be
    /// repeated [default: DIR/roster.csv, if it exists].
    #[arg(long, value_name = "FILE")]
    roster: Vec<PathBuf>,
    /// A YAML file with weights, deadlines, late penalties and overrides. The wall edits this file [default:
    /// DIR/grading.yaml].
    #[arg(long, value_name = "FILE")]
    policy: Option<PathBuf>,
    /// The address and port to listen on. Use 0.0.0.0:8080 to let other computers connect.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080", value_parser = parse_address)]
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
    let course = course::open(global, Examples::Skip)?;
    let dir = &arguments.dir;
    check_release(&dir.join(SETTINGS))?;
    check_settings(dir)?;
    let conflicts = Folder::foreign_files(dir);
    if !conflicts.is_empty() {
        let failure = Failure::usage(FolderError::Conflicts(conflicts).message());
        return Err(failure.next(text!("move what is in the way, or choose another folder for the class")));
    }
    let has_engine = module::find(arguments.engine.as_deref())?.is_some();
    // A server must come back after a crash, so a mistake in a file that the class already follows only shows on the wall.
    if Folder::existing(dir).is_none_or(|folder| !folder.follows_rosters(&arguments.roster)) {
        for notice in read_rosters(&arguments.roster)?.guesses {
            screen.warn(notice);
        }
    }
    labkit_local::daemon::open_files::raise_limit();
    let listener = listen(arguments)?;
    let cannot_serve =
        |error| Failure::failed(text!("cannot serve: {error}", error = Text::of_io_error(&error)));
    let address = listener.address().map_err(cannot_serve)?;
    let url = public_url(arguments, address)?;
    let folder = Folder::create(dir).map_err(|error| cannot_create(dir, &error))?;
    let lock = folder.lock().map_err(|error| cannot_write(dir, &error))?;
    let _lock =
        lock.ok_or_else(|| Failure::usage(text!("another server is using {dir}", dir = dir.display())))?;
    check_policy(arguments, &course, &folder)?;
    link_files(screen, arguments, &folder).map_err(|error| cannot_write(dir, &error))?;
    if !has_engine {
        screen.warn(text!("this build of labkit has no engine for browsers, so students can work only in a terminal, with labkit join LINK and labkit shell LAB; to add the engine, run ./scripts/install in labkit's repository, and serve the class with the installed labkit"));
    }
    let (host, course) = ClassHost::start(screen, global, course, folder.clone(), arguments.engine.clone())?;
    let links = folder.links();
    let room = Room::open(folder, Box::new(host), course, &url, screen.language);
    let room = room.map_err(|error| cannot_write(dir, &error))?;
    print_links(screen, &room, address, &links);
    if address.ip().is_loopback() && arguments.url.is_none() {
        screen.print_error(text!("Only this computer can connect. For a room, add --listen 0.0.0.0:8080."));
    } else if url.starts_with("http:") {
        screen.warn(text!("without HTTPS, others on the network can read the links and the work; for an exam, use --tls-cert or a proxy"));
    }
    let Err(error) = listener.serve(room);
    Err(cannot_serve(error))
}

fn parse_address(typed: &str) -> Result<SocketAddr, &'static str> {
    let address = typed.replacen("localhost:", "127.0.0.1:", 1).parse();
    address.map_err(|_| "write an address and a port, such as 0.0.0.0:8080 for all networks of this computer")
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
fn public_url(arguments: &ServeArguments, address: SocketAddr) -> Result<String, Failure> {
    let Some(url) = &arguments.url else {
        let scheme = if arguments.tls_cert.is_some() { "https" } else { "http" };
        let ip = if address.ip().is_unspecified() { local_address() } else { address.ip() };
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
fn local_address() -> IpAddr {
    let documentation = (Ipv4Addr::new(192, 0, 2, 1), 9);
    let routed = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0))
        .and_then(|socket| socket.connect(documentation).and(socket.local_addr()));
    routed.map_or(Ipv4Addr::LOCALHOST.into(), |address| address.ip())
}

/// Refuses a policy with a mistake, unless the class has a good version of it.
fn check_policy(arguments: &ServeArguments, course: &OpenCourse, folder: &Folder) -> Result<(), Failure> {
    let in_folder = Some(folder.policy()).filter(|path| path.is_file());
    let Some(path) = arguments.policy.clone().or(in_folder).filter(|path| !folder.follows_policy(path))
    else {
        return Ok(());
    };
    let labs: Vec<_> = course.labs().map(|(number, lab)| KnownLab::new(number, lab)).collect();
    // Mistakes in the roster were reported above, or will be shown on the wall.
    let mut roster = read_rosters(&arguments.roster).unwrap_or_default();
    enrolled(folder.path(), &mut roster).map_err(|error| cannot_read(folder.path(), &error))?;
    read_policy(&path, &labs, &roster)?;
    Ok(())
}

/// Makes the files on the command line the class's roster and policy.
fn link_files(screen: &Screen, arguments: &ServeArguments, folder: &Folder) -> std::io::Result<()> {
    let mut set_aside = Vec::new();
    if !arguments.roster.is_empty() {
        set_aside = folder.link_rosters(&arguments.roster)?;
    }
    if let Some(policy) = &arguments.policy {
        set_aside.extend(folder.link_policy(policy)?);
    }
    for path in set_aside {
        screen.warn(text!(
            "the class had a different file, which no longer applies; it is kept as {path}",
            path = path.display()
        ));
    }
    Ok(())
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    address: SocketAddr,
    wall: String,
    join: Option<String>,
    short_link: Option<String>,
    links: &'a Path,
}

/// Prints the links to the class. `links` is the file with those of the students.
fn print_links(screen: &Screen, room: &Room, address: SocketAddr, links: &Path) {
    if screen.json {
        return screen.print_json_line(&JsonOutput {
            address,
            wall: room.wall_link(),
            join: room.workshop_link(),
            short_link: room.short_link(),
            links,
        });
    }
    let wall = screen.paint(Style::Cyan, room.wall_link());
    screen.print(text!("Your wall (do not share this link): {wall}"));
    match room.workshop_link() {
        Some(link) => screen
            .print(text!("The link for all participants: {link}", link = screen.paint(Style::Cyan, link))),
        None => screen.print(text!("Each student's personal link is in {links}", links = links.display())),
    }
    if let Some(link) = room.short_link() {
        screen.print(text!("The same link, to type: {link}", link = screen.paint(Style::Cyan, link)));
    }
    screen.print(text!("Serving the class (press Ctrl-C to stop)"));
}
