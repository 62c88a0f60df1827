//! Fuzzes the paths of requests.
#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| labkit_apiserver::fuzz::request_line(data));
