//! Tools that use the network. `exchange`: URLs and HTTP requests, for `wget` and `curl`.

pub(super) mod curl;
mod curl_options;
pub(super) mod dig;
mod exchange;
pub(super) mod getent;
pub(super) mod ip;
pub(super) mod nc;
pub(super) mod nslookup;
pub(super) mod ping;
pub(super) mod wget;

use crate::options::OptionError;

fn busybox_message(error: &OptionError) -> String {
    match error {
        OptionError::Unknown(option) => format!("unrecognized option: {}", option.trim_start_matches('-')),
        OptionError::ValueMissing(option) => {
            format!("option requires an argument: {}", option.trim_start_matches('-'))
        }
    }
}
