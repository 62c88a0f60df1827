//! `labkit book serve`: serves the book on a local port, and keeps it up to date. If many solutions have to be graded, the
//! first version of the book lacks their runs.

use std::fs::Permissions;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use labkit_commands::solutions;
use labkit_handout::Solutions;
use labkit_local::course_files::Stamp;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_create};
use labkit_text::text;
use tokio::signal::unix::{SignalKind, signal};
use warp::Filter;

use super::build::{Books, build, hold_interrupts};
use super::edits::{self, ServedBook, SharedBook};
use super::runs::Patience;
use super::source::BookSource;
use super::{BookArguments, BookServeArguments, lecturer, live, relay, socket};
use crate::arguments::Global;
use crate::commands::access;
use crate::control::block_on;
use crate::{course, parallel};

pub(super) fn run(screen: &Screen, global: &Global, arguments: &BookServeArguments) -> Outcome {
    // Bind first: a port that is in use should be reported before the book is built.
    let listener = bind(arguments.port)?;
    let course = course::folder(global)?.and_then(|folder| folder.canonicalize().ok());
    // A page that connects to a lab may change the current directory for a moment.
    let global = &Global { course: course.clone(), ..global.clone() };
    let watched = course.map(|folder| (Stamp::of(&folder), folder));
    // Keep the lecturer's book in a folder that only this user can read, and that nobody publishes.
    let private = tempfile::Builder::new()
        .prefix("labkit-lecturer-")
        .permissions(Permissions::from_mode(0o700))
        .tempdir();
    let private = private.map_err(|error| cannot_create(&std::env::temp_dir(), &error))?;
    let lecturer_folder = (!arguments.book.without_solutions).then(|| private.path().join("book"));
    let books = lecturer_folder.as_deref().map_or(Books::Students(Solutions::Never), Books::Both);
    // The JSON output lists the results of all labs.
    let patience = if screen.json { Patience::All } else { Patience::Few };
    let built =
        build(screen, &BookSource::find(global)?, &arguments.book, books, patience, &hold_interrupts)?;
    built.show(screen);
    let folder = built.out.clone();
    let served = ServedBook { number: 0, labs: built.summary.labs.clone(), problem: built.invalid.clone() };
    let book = SharedBook::new(served.into());
    let rebuild_arguments =
        BookArguments { out: Some(folder.clone()), engine: arguments.book.engine.clone(), ..arguments.book };
    let interrupted = &built.interrupted;
    let site = Site {
        global,
        listener,
        folder,
        lecturer_folder: lecturer_folder.clone(),
        book: book.clone(),
        follows_edits: watched.is_some(),
    };
    let is_complete = built.pending.is_empty();
    let rebuild = |cause| build_again(screen, global, &rebuild_arguments, books, &book, interrupted, cause);
    let keep_up_to_date = || {
        if !is_complete {
            rebuild(Cause::PendingRuns);
        }
        if let Some((stamp, course)) = watched {
            edits::follow(course, stamp, || interrupted.load(Ordering::Relaxed), || rebuild(Cause::Edit));
        }
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(parallel::STACK_BYTES);
        thread
            .spawn_scoped(scope, keep_up_to_date)
            .map_err(|error| Failure::failed(text!("cannot serve: {error}")))?;
        let outcome = serve_site(screen, site, interrupted);
        interrupted.store(true, Ordering::Relaxed);
        outcome
    })
}

/// Opens a port of this computer, in the mode that Tokio needs.
fn bind(port: u16) -> Result<std::net::TcpListener, Failure> {
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let cannot_listen = |error: io::Error| {
        Failure::usage(text!("cannot listen on {address}: {error}")).next("labkit book serve --port 0")
    };
    let listener = std::net::TcpListener::bind(address).map_err(cannot_listen)?;
    listener.set_nonblocking(true).map_err(cannot_listen)?;
    Ok(listener)
}

/// Why a book is built again.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cause {
    /// Open pages reload.
    Edit,
    /// Open pages stay, because their readers may be working on a lab.
    PendingRuns,
}

/// Builds the book again, and reports the result. After an error, the last book stays.
fn build_again(
    screen: &Screen,
    global: &Global,
    arguments: &BookArguments,
    books: Books<'_>,
    book: &SharedBook,
    has_ended: &AtomicBool,
    cause: Cause,
) {
    let before_writing = || -> Result<Arc<AtomicBool>, Failure> {
        if has_ended.load(Ordering::Relaxed) {
            return Err(Failure::failed(text!("interrupted")));
        }
        Ok(Arc::default())
    };
    let quiet = screen.with_json(true);
    let built = BookSource::find(global).and_then(|source| {
        build(&quiet, &source, arguments, books, Patience::Until(has_ended), &before_writing)
    });
    if has_ended.load(Ordering::Relaxed) {
        return;
    }
    let mut book = book.lock();
    match built {
        Ok(mut built) => {
            // The whole table would push the address off the screen.
            built.summary.reports.retain(|report| !report.passed());
            if cause == Cause::PendingRuns && !built.summary.reports.is_empty() {
                solutions::print_table(screen, &built.summary.reports);
            }
            let number = book.number + u64::from(cause == Cause::Edit);
            *book = ServedBook { number, labs: built.summary.labs, problem: built.invalid };
        }
        Err(failure) => book.problem = Some(failure),
    }
    match &book.problem {
        Some(failure) => failure.report(screen),
        None => screen.print_error(text!("The book is up to date.")),
    }
}

struct Site<'a> {
    global: &'a Global,
    listener: std::net::TcpListener,
    folder: PathBuf,
    lecturer_folder: Option<PathBuf>,
    book: SharedBook,
    follows_edits: bool,
}

/// Serves the book and its labs until Ctrl-C or SIGTERM.
fn serve_site(screen: &Screen, site: Site<'_>, has_signal: &AtomicBool) -> Outcome {
    let Site { global, listener, folder, lecturer_folder, book, follows_edits } = site;
    let token = access::Token::generate()?;
    block_on(async {
        let listener = tokio::net::TcpListener::from_std(listener);
        let failed = |error: io::Error| Failure::failed(text!("cannot serve: {error}"));
        let listener = listener.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        screen.print_prose(text!(
            "Do not share this address: its token gives full access to your labs, and shows what students do not get."
        ));
        let url = screen.paint(Style::Cyan, format!("http://{address}/#token={}", token.0));
        screen.print(text!("Serving {url} (press Ctrl-C to stop)"));
        // The page's script connects to this server only if the `Server` header has this value.
        let name = warp::reply::with::header("server", "labkit");
        let labs = socket::route(token.clone(), relay::Labs { global: global.clone(), book: book.clone() });
        let edits = edits::route(token.clone(), follows_edits.then_some(book));
        let pages = lecturer::routes(token.clone(), lecturer_folder).or(labkit_class::site(folder));
        let routes = access::same_origin().and(labs.or(live::events(token)).or(edits).or(pages));
        // A browser must not mix the scripts of this book with those of an earlier one at the same address.
        let revalidate = warp::reply::with::header("cache-control", "no-cache");
        let routes = routes.recover(access::explain).with(name).with(revalidate);
        let served = warp::serve(routes).incoming(listener).run();
        let mut interrupted = signal(SignalKind::interrupt()).map_err(failed)?;
        let mut terminated = signal(SignalKind::terminate()).map_err(failed)?;
        // A signal that arrived before these two handlers were installed has set the flag.
        if !has_signal.load(Ordering::Relaxed) {
            tokio::select! {
                biased;
                _ = interrupted.recv() => {}
                _ = terminated.recv() => {}
                () = served => {}
            }
        }
        Ok(Exit::Passed)
    })
}
