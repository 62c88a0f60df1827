//! `labkit explain`: shows why something happens in the running lab.

pub mod packet;
pub mod request;
pub mod schedule;
