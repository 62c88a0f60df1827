//! Entry point for the fuzz target `txn`, and a test that replays its corpus with random changes.

use prost::Message as _;

use super::{etcdserverpb as pb, wire};
use crate::mvcc::txn::check_txn;

/// Decodes the bytes as a transaction and checks it like the KV service. No input may cause a panic.
pub fn txn(input: &[u8]) {
    let Ok(request) = pb::TxnRequest::decode(input) else { return };
    // The transaction may be rejected.
    let _ = wire::txn(request).and_then(|txn| check_txn(&txn));
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use labkit_sim::Seed;
    use rand::Rng;

    use super::*;
    use crate::api::{Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest};

    /// Creates a transaction with every kind of operation, nested `depth` times.
    fn nested(depth: u32) -> TxnRequest {
        let inner = (depth > 0).then(|| RequestOp::Txn(nested(depth - 1)));
        let success = [
            RequestOp::Put(PutRequest { lease: 7, ..PutRequest::new(format!("k{depth}"), "v") }),
            RequestOp::DeleteRange(DeleteRangeRequest::prefix("d/")),
            RequestOp::Range(RangeRequest { limit: -1, ..RangeRequest::prefix("r/") }),
        ];
        TxnRequest {
            compare: vec![Compare::mod_revision("k", 1), Compare::value("k", "v")],
            success: success.into_iter().chain(inner).collect(),
            failure: vec![RequestOp::Range(RangeRequest::key("k"))],
        }
    }

    #[test]
    fn decoding_a_damaged_transaction_does_not_panic() {
        let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fuzz/corpus/txn");
        for (name, depth) in [("flat", 0), ("nested", 3), ("deep", 60)] {
            labkit_test_host::bless(corpus.join(name), pb::TxnRequest::from(nested(depth)).encode_to_vec());
        }
        let mut files: Vec<_> =
            std::fs::read_dir(&corpus).unwrap().map(|file| file.unwrap().path()).collect();
        files.sort();
        assert!(!files.is_empty());
        let mut rng = Seed(1).stream("fuzz");
        for file in files {
            let whole = std::fs::read(file).unwrap();
            txn(&whole);
            for _ in 0..2000 {
                let mut bytes = whole.clone();
                for _ in 0..rng.gen_range(1..5) {
                    let at = rng.gen_range(0..bytes.len());
                    bytes[at] = rng.r#gen();
                }
                bytes.truncate(rng.gen_range(0..=bytes.len()));
                txn(&bytes);
            }
        }
    }
}
