//! Converts the requests and responses of [`super::client`], in the opposite direction of [`super::wire`]. Fields that
//! a server omits get protobuf's default values.

use super::{etcdserverpb as pb, mvccpb};
use crate::api;

impl From<api::RangeRequest> for pb::RangeRequest {
    fn from(range: api::RangeRequest) -> pb::RangeRequest {
        use pb::range_request::{SortOrder, SortTarget};
        let sort_order = match range.sort_order {
            api::SortOrder::None => SortOrder::None,
            api::SortOrder::Ascend => SortOrder::Ascend,
            api::SortOrder::Descend => SortOrder::Descend,
        };
        let sort_target = match range.sort_target {
            api::SortTarget::Key => SortTarget::Key,
            api::SortTarget::Version => SortTarget::Version,
            api::SortTarget::Create => SortTarget::Create,
            api::SortTarget::Mod => SortTarget::Mod,
            api::SortTarget::Value => SortTarget::Value,
        };
        pb::RangeRequest {
            key: range.key,
            range_end: range.range_end,
            limit: range.limit,
            revision: range.revision,
            sort_order: sort_order.into(),
            sort_target: sort_target.into(),
            serializable: range.serializable,
            keys_only: range.keys_only,
            count_only: range.count_only,
            min_mod_revision: range.min_mod_revision,
            max_mod_revision: range.max_mod_revision,
            min_create_revision: range.min_create_revision,
            max_create_revision: range.max_create_revision,
        }
    }
}

impl From<api::PutRequest> for pb::PutRequest {
    fn from(put: api::PutRequest) -> pb::PutRequest {
        let api::PutRequest { key, value, lease, prev_kv, ignore_value, ignore_lease } = put;
        pb::PutRequest { key, value, lease, prev_kv, ignore_value, ignore_lease }
    }
}

impl From<api::TxnRequest> for pb::TxnRequest {
    fn from(txn: api::TxnRequest) -> pb::TxnRequest {
        let operations =
            |operations: Vec<api::RequestOp>| operations.into_iter().map(pb::RequestOp::from).collect();
        pb::TxnRequest {
            compare: txn.compare.into_iter().map(pb::Compare::from).collect(),
            success: operations(txn.success),
            failure: operations(txn.failure),
        }
    }
}

impl From<api::RequestOp> for pb::RequestOp {
    fn from(operation: api::RequestOp) -> pb::RequestOp {
        use pb::request_op::Request;
        let request = match operation {
            api::RequestOp::Range(range) => Request::RequestRange(range.into()),
            api::RequestOp::Put(put) => Request::RequestPut(put.into()),
            api::RequestOp::DeleteRange(delete) => Request::RequestDeleteRange(delete.into()),
            api::RequestOp::Txn(txn) => Request::RequestTxn(txn.into()),
        };
        pb::RequestOp { request: Some(request) }
    }
}

impl From<api::Compare> for pb::Compare {
    fn from(compare: api::Compare) -> pb::Compare {
        use pb::compare::{CompareResult, CompareTarget, TargetUnion};
        let result = match compare.result {
            api::CompareResult::Equal => CompareResult::Equal,
            api::CompareResult::Greater => CompareResult::Greater,
            api::CompareResult::Less => CompareResult::Less,
            api::CompareResult::NotEqual => CompareResult::NotEqual,
        };
        let (target, operand) = match compare.target {
            api::CompareTarget::Version(version) => (CompareTarget::Version, TargetUnion::Version(version)),
            api::CompareTarget::Create(revision) => {
                (CompareTarget::Create, TargetUnion::CreateRevision(revision))
            }
            api::CompareTarget::Mod(revision) => (CompareTarget::Mod, TargetUnion::ModRevision(revision)),
            api::CompareTarget::Value(value) => (CompareTarget::Value, TargetUnion::Value(value)),
            api::CompareTarget::Lease(lease) => (CompareTarget::Lease, TargetUnion::Lease(lease)),
        };
        pb::Compare {
            result: result.into(),
            target: target.into(),
            key: compare.key,
            range_end: compare.range_end,
            target_union: Some(operand),
        }
    }
}

impl From<api::WatchRequest> for pb::WatchCreateRequest {
    fn from(watch: api::WatchRequest) -> pb::WatchCreateRequest {
        use pb::watch_create_request::FilterType;
        let filters = watch.filters.iter().map(|filter| match filter {
            api::WatchFilter::NoPut => FilterType::Noput.into(),
            api::WatchFilter::NoDelete => FilterType::Nodelete.into(),
        });
        pb::WatchCreateRequest {
            filters: filters.collect(),
            key: watch.key,
            range_end: watch.range_end,
            start_revision: watch.start_revision,
            prev_kv: watch.prev_kv,
            progress_notify: watch.progress_notify,
            ..pb::WatchCreateRequest::default()
        }
    }
}

impl From<pb::PutResponse> for api::PutResponse {
    fn from(r: pb::PutResponse) -> api::PutResponse {
        api::PutResponse { header: r.header.into(), prev_kv: r.prev_kv.map(api::KeyValue::from) }
    }
}

impl From<pb::TxnResponse> for api::TxnResponse {
    fn from(r: pb::TxnResponse) -> api::TxnResponse {
        use pb::response_op::Response;
        let responses = r.responses.into_iter().filter_map(|operation| operation.response);
        let response = |response| match response {
            Response::ResponseRange(range) => api::ResponseOp::Range(range.into()),
            Response::ResponsePut(put) => api::ResponseOp::Put(put.into()),
            Response::ResponseDeleteRange(delete) => api::ResponseOp::DeleteRange(delete.into()),
            Response::ResponseTxn(txn) => api::ResponseOp::Txn(txn.into()),
        };
        api::TxnResponse {
            header: r.header.into(),
            succeeded: r.succeeded,
            responses: responses.map(response).collect(),
        }
    }
}

impl From<pb::LeaseGrantResponse> for api::LeaseGrantResponse {
    fn from(r: pb::LeaseGrantResponse) -> api::LeaseGrantResponse {
        api::LeaseGrantResponse { header: r.header.into(), id: r.id, ttl: r.ttl }
    }
}

impl From<pb::WatchResponse> for api::WatchResponse {
    fn from(r: pb::WatchResponse) -> api::WatchResponse {
        api::WatchResponse {
            header: r.header.into(),
            watch_id: r.watch_id,
            events: r.events.into_iter().map(api::Event::from).collect(),
            compact_revision: r.compact_revision,
            canceled: r.canceled,
            created: r.created,
        }
    }
}

impl From<mvccpb::Event> for api::Event {
    fn from(event: mvccpb::Event) -> api::Event {
        let kind = match event.r#type() {
            mvccpb::event::EventType::Put => api::EventKind::Put,
            mvccpb::event::EventType::Delete => api::EventKind::Delete,
        };
        let prev_kv = event.prev_kv.map(api::KeyValue::from);
        api::Event { kind, kv: event.kv.unwrap_or_default().into(), prev_kv, cause: None }
    }
}
