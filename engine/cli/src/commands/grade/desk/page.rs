//! Serves the desk to a browser on this computer. The token is a part of every path, so no other user or site can reach it.

use std::net::Ipv4Addr;
use std::sync::Arc;

use labkit_grader::desk::page::{Request, SCRIPT, SECURITY_POLICY, STYLE};
use labkit_grader::desk::{Desk, Refusal};
use labkit_screen::{Failure, Screen, Style};
use labkit_text::text;
use parking_lot::Mutex;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;
use warp::http::{HeaderMap, HeaderValue, Uri};
use warp::reply::{Reply, Response};
use warp::{Filter, Rejection};

use super::Leaving;
use crate::commands::access::{self, Token};
use crate::control::block_on;

const FORM_BYTES_MAX: u64 = 64 << 10;

/// The fields of a form or a query. A name can occur several times.
type Fields = Vec<(String, String)>;

struct Site {
    desk: Arc<Mutex<Desk>>,
    /// The result of the last action, for the page that follows it.
    next: Request,
    leaving: Leaving,
}

/// Serves the desk until the instructor finishes, or presses Ctrl-C.
pub(super) fn serve(screen: &Screen, desk: Arc<Mutex<Desk>>) -> Result<Leaving, Failure> {
    let token = Token::generate()?;
    let site = Arc::new(Mutex::new(Site { desk, next: Request::default(), leaving: Leaving::Finished }));
    let closed = Arc::new(Notify::new());
    block_on(async {
        let failed = |error: std::io::Error| Failure::failed(text!("cannot serve: {error}"));
        let listener = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.map_err(failed)?;
        let mut interrupted = signal(SignalKind::interrupt()).map_err(failed)?;
        let mut terminated = signal(SignalKind::terminate()).map_err(failed)?;
        let url = format!("http://{}/{}/", listener.local_addr().map_err(failed)?, token.0);
        screen.print("");
        screen.print(text!("The desk is at {url}", url = screen.paint(Style::Cyan, url)));
        screen.print_prose(text!(
            "Do not share this address. When you finish there, or press Ctrl-C, labkit writes the grades."
        ));
        let routes = routes(token, site.clone(), closed.clone());
        let served =
            warp::serve(routes).incoming(listener).graceful(async move { closed.notified().await }).run();
        tokio::select! {
            biased;
            _ = interrupted.recv() => {}
            _ = terminated.recv() => {}
            () = served => {}
        }
        Ok(site.lock().leaving)
    })
}

fn routes(
    token: Token,
    site: Arc<Mutex<Site>>,
    closed: Arc<Notify>,
) -> impl Filter<Extract = (impl Reply,), Error = Rejection> + Clone {
    let home: Uri = format!("/{}/", token.0).parse().expect("a token is a valid path");
    let with_token = warp::path::param()
        .and_then(move |given: String| std::future::ready(token.require(&given)))
        .untuple_one();
    let asset = |name, kind, content: &'static str| {
        warp::path(name).map(move || warp::reply::with_header(content, "content-type", kind).into_response())
    };
    let shown_site = site.clone();
    let page = warp::path::end().and(warp::query()).map(move |query: Fields| shown_site.lock().show(&query));
    let act = warp::path("act")
        .and(warp::post())
        .and(warp::body::content_length_limit(FORM_BYTES_MAX))
        .and(warp::body::form());
    let act = act.map(move |form: Fields| {
        let mut site = site.lock();
        site.act(&form);
        if !site.next.is_closed {
            return warp::redirect::see_other(home.clone()).into_response();
        }
        closed.notify_one();
        site.show(&Fields::new())
    });
    let mut headers = HeaderMap::new();
    for (name, value) in [
        ("content-security-policy", SECURITY_POLICY),
        ("referrer-policy", "same-origin"),
        ("cache-control", "no-store"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    let pages = page.or(act).unify().with(warp::reply::with::headers(headers));
    // The last page needs them after the server has ended.
    let assets = asset("desk.css", "text/css", STYLE).or(asset("desk.js", "text/javascript", SCRIPT));
    let assets = assets.with(warp::reply::with::header("cache-control", "private, max-age=86400"));
    access::same_origin().and(with_token).and(pages.or(assets)).recover(access::explain)
}

impl Site {
    fn show(&mut self, query: &Fields) -> Response {
        let mut request = std::mem::take(&mut self.next);
        request.student = field(query, "student").or(request.student);
        warp::reply::html(self.desk.lock().to_html(&request)).into_response()
    }

    fn act(&mut self, form: &Fields) {
        let student = field(form, "student");
        let marked: Vec<String> =
            form.iter().filter(|(name, _)| name == "mistake").map(|(_, id)| id.clone()).collect();
        if let Some(how) = field(form, "close") {
            self.leaving = if how == "accept" { Leaving::Accepted } else { Leaving::Finished };
            self.next = Request { is_closed: true, ..Request::default() };
            return;
        }
        let withdrawn = field(form, "withdraw");
        let changed = match (&withdrawn, field(form, "verdict").as_deref(), &student) {
            (Some(example), ..) => self.desk.lock().withdraw(example).map_err(Refusal::Other),
            (None, Some("right"), Some(student)) => self.desk.lock().decide_right(student),
            (None, Some("wrong"), Some(student)) => self.desk.lock().decide_wrong(student, &marked),
            _ => return self.next = Request { student: field(form, "show"), ..Request::default() },
        };
        // The instructor stays with a submission until it is decided.
        let same = Request { marked: student.is_some().then_some(marked), student, ..Request::default() };
        self.next = match changed {
            Ok(notices) if withdrawn.is_none() => Request { notices, ..Request::default() },
            Ok(notices) => Request { notices, ..same },
            Err(refusal) => Request { refusal: Some(refusal), ..same },
        };
    }
}

fn field(fields: &Fields, name: &str) -> Option<String> {
    fields.iter().find(|(other, _)| other == name).map(|(_, value)| value.clone())
}
