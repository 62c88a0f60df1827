//! Lists: from the watch cache, from etcd, or in pages at one revision.
//! Counterpart: `storage/etcd3/store.go` (GetList), `storage/util.go` (ValidateListOptions).

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_api::{GroupVersionKind, Status, StatusCause};
use labkit_etcd::{EtcdError, RangeRequest};
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::field;

use super::Registry;
use super::continue_token::{self, ContinueToken};
use crate::endpoints::query::{Query, Selectors};
use crate::storage::cache::is_compacted;
use crate::storage::{Entry, error, prefix};

/// Maximum number of keys in one range request, when few objects match the selectors.
const PAGE_MAX: i64 = 10_000;

/// Options of a list, apart from its selectors.
#[derive(Debug, Clone, Default)]
pub(crate) struct ListOptions {
    pub limit: i64,
    pub continue_token: String,
    /// `None`: the latest revision. 0: any revision in the cache. N: N or newer; with `exact`, N itself.
    pub resource_version: Option<i64>,
    pub exact: bool,
}

/// Objects at one revision.
#[derive(Debug)]
pub(crate) struct List {
    pub entries: Vec<Arc<Entry>>,
    pub revision: i64,
    pub continue_token: String,
    pub remaining: Option<i64>,
}

impl ListOptions {
    pub fn parse(query: &Query) -> Result<ListOptions, Status> {
        options_invalid_if_any(check(query))?;
        let resource_version = match query.get("resourceVersion") {
            "" => None,
            text => Some(parse_version(text)?),
        };
        let continue_token = query.get("continue").to_owned();
        if !continue_token.is_empty() && resource_version.is_some_and(|version| version > 0) {
            let message = "specifying resource version is not allowed when using continue";
            return Err(Status::bad_request(message));
        }
        let limit = query.number("limit")?.unwrap_or_default().max(0);
        let exact = match query.get("resourceVersionMatch") {
            "" => limit > 0 && resource_version.is_some_and(|version| version > 0),
            rule => rule == "Exact",
        };
        Ok(ListOptions { limit, continue_token, resource_version, exact })
    }
}

/// Checks how `resourceVersionMatch` is combined with other list options.
fn check(query: &Query) -> Vec<StatusCause> {
    const FIELD: &str = "resourceVersionMatch";
    let (rule, version) = (query.get(FIELD), query.get("resourceVersion"));
    let mut errors = Vec::new();
    if !rule.is_empty() {
        let mut forbid = |is_so: bool, why: &str| errors.extend(is_so.then(|| field::forbidden(FIELD, why)));
        let why = "resourceVersionMatch is forbidden unless resourceVersion is provided";
        forbid(version.is_empty(), why);
        let why = "resourceVersionMatch is forbidden when continue is provided";
        forbid(!query.get("continue").is_empty(), why);
        if !["Exact", "NotOlderThan"].contains(&rule) {
            errors.push(field::not_supported(FIELD, rule, &["Exact", "NotOlderThan", ""]));
        }
        if rule == "Exact" && version == "0" {
            let why = "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"";
            errors.push(field::forbidden(FIELD, why));
        }
    }
    if query.has("sendInitialEvents") {
        let why = "sendInitialEvents is forbidden for list";
        errors.push(field::forbidden("sendInitialEvents", why));
    }
    errors
}

/// Returns 422 Invalid for ListOptions if there are errors.
pub(crate) fn options_invalid_if_any(errors: Vec<StatusCause>) -> Result<(), Status> {
    let gvk = GroupVersionKind::new("meta.k8s.io", "v1", "ListOptions");
    if errors.is_empty() { Ok(()) } else { Err(Status::invalid(&gvk, "", errors)) }
}

/// Parses a resourceVersion, which is an etcd revision. It is opaque to clients.
pub(crate) fn parse_version(text: &str) -> Result<i64, Status> {
    let invalid = |why: &str| {
        Err(Status::bad_request(format!(
            "Invalid value: {text:?}: strconv.ParseUint: parsing {text:?}: {why}"
        )))
    };
    match text.parse::<u64>() {
        Ok(version) => Ok(i64::try_from(version).unwrap_or(i64::MAX)),
        Err(error) if *error.kind() == std::num::IntErrorKind::PosOverflow => invalid("value out of range"),
        Err(_) => invalid("invalid syntax"),
    }
}

impl Registry {
    pub fn list<'a>(
        &'a self,
        kind: &'static Kind,
        namespace: &'a str,
        selectors: &'a Selectors,
        options: &'a ListOptions,
    ) -> BoxFuture<'a, Result<List, Status>> {
        Box::pin(async move {
            let pages = options.limit > 0 && options.resource_version != Some(0);
            let mut list = match options.resource_version {
                _ if pages || options.exact || !options.continue_token.is_empty() => {
                    return self.page(kind, namespace, selectors, options).await;
                }
                Some(0) => self.list_cached(kind, namespace).await,
                Some(version) => self.list_not_older_than(kind, namespace, version).await?,
                None => self.list_latest(kind, namespace).await?,
            };
            list.entries = self.convert_entries(kind, list.entries).await?;
            if !selectors.is_everything() {
                list.entries.retain(|entry| selectors.matches_entry(entry));
            }
            Ok(list)
        })
    }

    /// Lists from the cache, which may be behind etcd.
    pub async fn list_cached(&self, kind: &Kind, namespace: &str) -> List {
        let (entries, revision, _) = self.synced_cache(kind).await.snapshot(&namespace_prefix(namespace));
        List { entries, revision, continue_token: String::new(), remaining: None }
    }

    /// Lists from etcd at the latest revision. Objects that the cache has at that revision are not decoded again.
    pub async fn list_latest(&self, kind: &Kind, namespace: &str) -> Result<List, Status> {
        let request = RangeRequest::prefix(format!("{}{}", prefix(kind), namespace_prefix(namespace)));
        let response = self.store.read(&self.cache(kind), request).await.map_err(error::status)?;
        Ok(List {
            entries: self.cache(kind).decode_all(&response.kvs)?,
            revision: response.header.revision,
            continue_token: String::new(),
            remaining: None,
        })
    }

    /// Lists at `version` or newer; 0 means the latest revision.
    pub async fn list_not_older_than(
        &self,
        kind: &Kind,
        namespace: &str,
        version: i64,
    ) -> Result<List, Status> {
        if version > 0 && self.cache(kind).revision() >= version {
            return Ok(self.list_cached(kind, namespace).await);
        }
        let list = self.list_latest(kind, namespace).await?;
        if list.revision >= version {
            return Ok(list);
        }
        self.synced_cache(kind).await.wait_for_revision(version).await?;
        Ok(self.list_cached(kind, namespace).await)
    }

    /// Returns at most `limit` objects. All pages are read at the revision of the first page.
    async fn page(
        &self,
        kind: &'static Kind,
        namespace: &str,
        selectors: &Selectors,
        options: &ListOptions,
    ) -> Result<List, Status> {
        let base = format!("{}{}", prefix(kind), namespace_prefix(namespace));
        let whole = RangeRequest::prefix(base.clone());
        let exact = options.resource_version.filter(|_| options.exact).unwrap_or_default();
        let (mut start, mut revision) = match options.continue_token.as_str() {
            "" => (whole.key.clone(), exact),
            token => {
                let token = ContinueToken::decode(token)?;
                (Bytes::from(format!("{base}{}", token.start)), token.rv.max(0))
            }
        };
        let not_older_than = options.resource_version.unwrap_or_default();
        let (mut entries, mut wanted) = (Vec::new(), options.limit);
        loop {
            let request = RangeRequest { key: start.clone(), limit: wanted, revision, ..whole.clone() };
            let response = self.store.read(&self.cache(kind), request).await.map_err(|error| {
                if options.continue_token.is_empty() {
                    list_expired_error(error)
                } else {
                    continue_expired_error(error, &String::from_utf8_lossy(&start[base.len()..]))
                }
            })?;
            if response.header.revision < not_older_than {
                self.synced_cache(kind).await.wait_for_revision(not_older_than).await?;
            }
            revision = if revision == 0 { response.header.revision } else { revision };
            let decoded = self.convert_entries(kind, self.cache(kind).decode_all(&response.kvs)?).await?;
            for (index, entry) in decoded.into_iter().enumerate() {
                if selectors.matches_entry(&entry) {
                    entries.push(entry);
                }
                let read = index + 1;
                let is_more = response.more || read < response.kvs.len();
                if is_more && options.limit > 0 && entries.len() as i64 >= options.limit {
                    let next = String::from_utf8_lossy(&response.kvs[index].key[base.len()..]) + "\0";
                    let remaining = selectors.is_everything().then(|| response.count - read as i64);
                    let continue_token = continue_token::encode(revision, &next);
                    return Ok(List { entries, revision, continue_token, remaining });
                }
            }
            let Some(last) = response.kvs.last().filter(|_| response.more) else {
                return Ok(List { entries, revision, continue_token: String::new(), remaining: None });
            };
            start = Bytes::from([&last.key[..], b"\0"].concat());
            wanted = (wanted * 2).min(PAGE_MAX);
        }
    }
}

/// Key prefix of a namespace below the kind's prefix; empty for all namespaces.
pub(crate) fn namespace_prefix(namespace: &str) -> String {
    if namespace.is_empty() { String::new() } else { format!("{namespace}/") }
}

fn list_expired_error(error: EtcdError) -> Status {
    if !is_compacted(&error) {
        return error::status(error);
    }
    Status::expired("The resourceVersion for the provided list is too old.")
}

/// The revision of the list was compacted: the error carries a new token that continues at the latest revision.
fn continue_expired_error(error: EtcdError, start: &str) -> Status {
    if !is_compacted(&error) {
        return error::status(error);
    }
    let mut status = Status::expired(
        "The provided continue parameter is too old to display a consistent list result. You can start a new list \
         without the continue parameter, or use the continue token in this response to retrieve the remainder of \
         the results. Continuing with the provided token results in an inconsistent list - objects that were \
         created, modified, or deleted between the time the first chunk was returned and now may show up in the \
         list.",
    );
    let token = continue_token::encode(continue_token::INCONSISTENT_REVISION, start);
    status.metadata.insert("continue".to_owned(), token.into());
    status
}
