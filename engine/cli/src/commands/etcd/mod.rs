//! `labkit etcd`, which runs one etcd member on this computer. It has no lab.
//!
//! - `arguments`: the flags. `flags`: reads them as Go does, and from the environment. `member`: runs the member.

mod arguments;
mod flags;
mod member;

pub use arguments::EtcdArguments;
pub use flags::translate;
pub use member::run;
