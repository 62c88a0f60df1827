//! kube-proxy's table of nftables as data: sets, maps and chains.
//!
//! - `table`: the table and its parts. `text`: the format of `nft list`. `walk`: passes a packet through the chains.
//!
//! Not implemented: other tables, and statements that kube-proxy does not use.

mod table;
mod text;
mod walk;

pub(crate) use table::{BaseChain, Chain, Element, Key, Rule, Set, Statement, Table, Verdict};
pub use text::{Listed, TABLE_NAME};
pub use walk::TABLE;
