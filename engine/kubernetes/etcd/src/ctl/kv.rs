//! `put`, `get`, `del` and `compaction`.

use bytes::Bytes;
use labkit_flags::{Flag, Kind};

use super::args::{Args, Format};
use super::connection::Connection;
use super::output::Failure;
use super::print;
use crate::api::{
    DeleteRangeRequest, DeleteRangeResponse, PutRequest, PutResponse, RangeRequest, SortOrder, SortTarget,
    prefix_range,
};

const FORMATS: &[Format] = &[Format::Simple, Format::Fields, Format::Json];

pub(super) const PUT_FLAGS: &[Flag] = &[
    Flag::value("lease"),
    Flag::switch("prev-kv"),
    Flag::switch("ignore-value"),
    Flag::switch("ignore-lease"),
];

pub(super) const GET_FLAGS: &[Flag] = &[
    Flag::value("consistency"),
    Flag::switch("from-key"),
    Flag::switch("keys-only"),
    Flag::switch("count-only"),
    Flag::new("limit", Kind::Int),
    Flag::value("order"),
    Flag::switch("prefix"),
    Flag::switch("print-value-only"),
    Flag::new("rev", Kind::Int),
    Flag::value("sort-by"),
];

pub(super) const DEL_FLAGS: &[Flag] =
    &[Flag::switch("from-key"), Flag::switch("prefix"), Flag::switch("prev-kv")];

/// `input` is the value if the command line has none.
pub(super) fn put_request(args: &Args, input: &[u8]) -> Result<PutRequest, Failure> {
    let ignore_value = args.is_set("ignore-value");
    let (key, value) = match args.positional.as_slice() {
        [key] if ignore_value => (key, Bytes::new()),
        [key] if !input.is_empty() => (key, Bytes::copy_from_slice(input)),
        [key, value] if !ignore_value => (key, Bytes::from(value.clone())),
        _ => {
            return Err(Failure::bad_args(
                "put command needs 1 argument and input from stdin or 2 arguments",
            ));
        }
    };
    let lease = match args.text("lease") {
        None => 0,
        Some(id) => super::lease::id_of(id)?,
    };
    Ok(PutRequest {
        lease,
        prev_kv: args.is_set("prev-kv"),
        ignore_value,
        ignore_lease: args.is_set("ignore-lease"),
        ..PutRequest::new(key.clone(), value)
    })
}

pub(super) async fn put(client: &Connection, args: &Args, input: &[u8]) -> Result<Vec<u8>, Failure> {
    let request = put_request(args, input)?;
    let format = args.format(FORMATS)?;
    let response = client.put(request).await?;
    let mut out = Vec::new();
    match format {
        Format::Json => {
            let prev_kv = response.prev_kv.as_ref().map(print::key_value);
            let object =
                print::object([("header", print::header(&response.header)), ("prev_kv", prev_kv.into())]);
            print::line(&mut out, object.to_string());
        }
        Format::Fields => {
            print::header_fields(&mut out, &response.header);
            response.prev_kv.iter().for_each(|kv| print::key_value_fields(&mut out, "Prev", kv));
        }
        Format::Simple | Format::Table => print_put(&mut out, &response),
    }
    Ok(out)
}

pub(super) fn print_put(out: &mut Vec<u8>, response: &PutResponse) {
    print::line(out, "OK");
    response.prev_kv.iter().for_each(|kv| print::simple(out, kv, false));
}

pub(super) async fn get(client: &Connection, args: &Args) -> Result<Vec<u8>, Failure> {
    let format = args.format(FORMATS)?;
    if args.is_set("count-only") && !matches!(format, Format::Fields | Format::Json) {
        return Err(Failure::bad_args("--count-only is only for `--write-out=fields`"));
    }
    let response = client.range(get_request(args)?).await?;
    let mut out = Vec::new();
    match format {
        Format::Json => {
            let kvs: Vec<_> = response.kvs.iter().map(print::key_value).collect();
            let object = print::object([
                ("header", print::header(&response.header)),
                ("kvs", kvs.into()),
                ("more", response.more.into()),
                ("count", response.count.into()),
            ]);
            print::line(&mut out, object.to_string());
        }
        Format::Fields => {
            print::header_fields(&mut out, &response.header);
            response.kvs.iter().for_each(|kv| print::key_value_fields(&mut out, "", kv));
            print::field(&mut out, "More", response.more);
            print::field(&mut out, "Count", response.count);
        }
        Format::Simple | Format::Table => {
            let values_only = args.is_set("print-value-only");
            response.kvs.iter().for_each(|kv| print::simple(&mut out, kv, values_only));
        }
    }
    Ok(out)
}

pub(super) fn get_request(args: &Args) -> Result<RangeRequest, Failure> {
    let serializable = match args.text("consistency") {
        None | Some("l") => false,
        Some("s") => true,
        Some(other) => return Err(Failure::bad_args(format!("unknown consistency flag {other:?}"))),
    };
    let sort_order = match args.text("order").map(str::to_uppercase).as_deref() {
        None => SortOrder::None,
        Some("ASCEND") => SortOrder::Ascend,
        Some("DESCEND") => SortOrder::Descend,
        Some(other) => return Err(Failure::bad_args(format!("bad sort order {other}"))),
    };
    let sort_target = match args.text("sort-by").map(str::to_uppercase).as_deref() {
        None | Some("KEY") => SortTarget::Key,
        Some("VERSION") => SortTarget::Version,
        Some("CREATE") => SortTarget::Create,
        Some("MODIFY") => SortTarget::Mod,
        Some("VALUE") => SortTarget::Value,
        Some(other) => return Err(Failure::bad_args(format!("bad sort target {other}"))),
    };
    let usage = "get command needs one argument as key and an optional argument as range_end";
    let (key, range_end) = keys(args, usage)?;
    Ok(RangeRequest {
        key,
        range_end,
        limit: args.number("limit"),
        revision: args.number("rev"),
        sort_order,
        sort_target,
        serializable,
        keys_only: args.is_set("keys-only"),
        count_only: args.is_set("count-only"),
        ..RangeRequest::default()
    })
}

pub(super) fn del_request(args: &Args) -> Result<DeleteRangeRequest, Failure> {
    let usage = "del command needs one argument as key and an optional argument as range_end";
    let (key, range_end) = keys(args, usage)?;
    Ok(DeleteRangeRequest { key, range_end, prev_kv: args.is_set("prev-kv") })
}

pub(super) async fn del(client: &Connection, args: &Args) -> Result<Vec<u8>, Failure> {
    let request = del_request(args)?;
    let format = args.format(FORMATS)?;
    let response = client.delete_range(request).await?;
    let mut out = Vec::new();
    match format {
        Format::Json => {
            let prev_kvs: Vec<_> = response.prev_kvs.iter().map(print::key_value).collect();
            let object = print::object([
                ("header", print::header(&response.header)),
                ("deleted", response.deleted.into()),
                ("prev_kvs", prev_kvs.into()),
            ]);
            print::line(&mut out, object.to_string());
        }
        Format::Fields => {
            print::header_fields(&mut out, &response.header);
            print::field(&mut out, "Deleted", response.deleted);
            response.prev_kvs.iter().for_each(|kv| print::key_value_fields(&mut out, "Prev", kv));
        }
        Format::Simple | Format::Table => print_del(&mut out, &response),
    }
    Ok(out)
}

pub(super) fn print_del(out: &mut Vec<u8>, response: &DeleteRangeResponse) {
    print::line(out, response.deleted.to_string());
    response.prev_kvs.iter().for_each(|kv| print::simple(out, kv, false));
}

/// Returns the range of keys for `get` and `del`.
pub(super) fn keys(args: &Args, usage: &str) -> Result<(Bytes, Bytes), Failure> {
    let (prefix, from_key) = (args.is_set("prefix"), args.is_set("from-key"));
    if prefix && from_key {
        let message = "`--prefix` and `--from-key` cannot be set at the same time, choose one";
        return Err(Failure::bad_args(message));
    }
    let zero = Bytes::from_static(b"\0");
    match args.positional.as_slice() {
        [_, _] if prefix || from_key => Err(Failure::bad_args(
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
        )),
        [key, end] => Ok((key.clone().into(), end.clone().into())),
        [key] if prefix => Ok(prefix_range(key.clone().into())),
        [key] if from_key && key.is_empty() => Ok((zero.clone(), zero)),
        [key] if from_key => Ok((key.clone().into(), zero)),
        [key] => Ok((key.clone().into(), Bytes::new())),
        _ => Err(Failure::bad_args(usage)),
    }
}

pub(super) async fn compaction(client: &Connection, args: &Args) -> Result<String, Failure> {
    args.format(&[Format::Simple])?;
    let [revision] = args.positional.as_slice() else {
        return Err(Failure::bad_args("compaction command needs 1 argument"));
    };
    let revision: i64 = revision.parse().map_err(|_| Failure::new(format!("bad revision {revision:?}")))?;
    client.compact(revision).await?;
    Ok(format!("compacted revision {revision}\n"))
}
