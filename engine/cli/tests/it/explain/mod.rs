//! Tests `labkit explain`.

mod packet;
mod request;
