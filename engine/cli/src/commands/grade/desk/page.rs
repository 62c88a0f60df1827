//! Serves the desk to a browser on this computer. The token is a part of every path, so no other user or site can reach it.

use std::net::Ipv4Addr;
use std::sync::Arc;

use labkit_grader::desk::page::{Form, Request, SCRIPT, SECURITY_POLICY, STYLE};
use labkit_grader::desk::{Desk, Leaving};
use labkit_screen::{Failure, Screen, Style};
use labkit_text::text;
use parking_lot::Mutex;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;
use warp::http::{HeaderMap, HeaderValue};
use warp::reply::Reply;
use warp::{Filter, Rejection};

use crate::commands::access::{self, Token};
use crate::control::block_on;

const FORM_BYTES_MAX: u64 = 128 << 10;

struct Site {
    desk: Desk,
    leaving: Leaving,
}

/// Serves the desk until the instructor finishes, or presses Ctrl-C.
pub(super) fn serve(screen: &Screen, desk: Desk) -> Result<Leaving, Failure> {
    let token = Token::generate()?;
    let site = Arc::new(Mutex::new(Site { desk, leaving: Leaving::Finished }));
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
    let with_token = warp::path::param()
        .and_then(move |given: String| std::future::ready(token.require(&given)))
        .untuple_one();
    let asset = |name, kind, content: &'static str| {
        warp::path(name).map(move || warp::reply::with_header(content, "content-type", kind).into_response())
    };
    let shown_site = site.clone();
    let page = warp::path::end().map(move || shown_site.lock().desk.to_html(&Request::default()));
    let act = warp::path("act")
        .and(warp::post())
        .and(warp::body::content_length_limit(FORM_BYTES_MAX))
        .and(warp::body::form());
    let act = act.map(move |fields| {
        let mut site = site.lock();
        let next = site.desk.submit(&Form(fields));
        if let Some(leaving) = next.leaving {
            site.leaving = leaving;
            closed.notify_one();
        }
        site.desk.to_html(&next)
    });
    let mut headers = HeaderMap::new();
    for (name, value) in [
        ("content-security-policy", SECURITY_POLICY),
        ("referrer-policy", "same-origin"),
        ("cache-control", "no-store"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    let pages = page.or(act).unify().map(warp::reply::html).with(warp::reply::with::headers(headers));
    // The last page needs them after the server has ended.
    let assets = asset("desk.css", "text/css", STYLE).or(asset("desk.js", "text/javascript", SCRIPT));
    let assets = assets.with(warp::reply::with::header("cache-control", "private, max-age=86400"));
    access::same_origin().and(with_token).and(pages.or(assets)).recover(access::explain)
}
