//! The resource versions in a request. Their numbers differ in a replay, so a recording has placeholders instead, and the
//! replay fills them in. Both use [`Request::change_versions`], which knows every place that can hold a version.

use std::time::Duration;

use http::{Method, StatusCode};
use labkit_reports::request_info::RequestInfo;
use labkit_run::StepFailure;
use labkit_run::state::Run;
use serde_json::Value;

use super::request::{Request, RequestMethod, RequestPatch};

/// Placeholder for the resourceVersion that the object has when the request is sent.
const CURRENT: &str = "current";
/// Placeholder for an outdated resourceVersion.
const STALE: &str = "stale";
/// The version that a replay sends for [`STALE`].
const OLDEST_VERSION: &str = "1";
/// Ends the placeholder for the version of a read, such as `12-ago`: that many revisions before the current one.
const AGO: &str = "-ago";

const IN_OBJECT: &str = "/metadata/resourceVersion";
/// The places in an object or a merge patch, in DeleteOptions, and in an Eviction.
const IN_BODY: [&str; 3] =
    [IN_OBJECT, "/preconditions/resourceVersion", "/deleteOptions/preconditions/resourceVersion"];
const IN_QUERY: &str = "resourceVersion=";

/// The API server's `--request-timeout`.
const READ_TIMEOUT: Duration = Duration::from_secs(60);

impl Request {
    /// Replaces the versions by the placeholder with which the request gets this status code again. A read that has
    /// succeeded needs [`Request::keep_distance`] instead, or it would miss the changes since its version.
    pub fn replace_versions(&mut self, code: u16) {
        let is_outdated = self.may_be_outdated(code);
        if self.method == RequestMethod::Get && !is_outdated {
            return;
        }
        let placeholder = if is_outdated { STALE } else { CURRENT };
        self.change_versions(|version| {
            // Zero stands for any version.
            if version.parse::<u64>().is_ok_and(|number| number > 0) {
                placeholder.clone_into(version);
            }
        });
    }

    /// Makes the remaining versions keep their distance from the current revision. Those up to `fixed` are the same in every
    /// run.
    pub fn keep_distance(&mut self, current: i64, fixed: i64) {
        self.change_versions(|version| {
            if let Ok(number) = version.parse::<i64>()
                && (fixed + 1..=current).contains(&number)
            {
                *version = format!("{}{AGO}", current - number);
            }
        });
    }

    /// Whether an outdated version causes this status code: Conflict, Gone, or the failed test of a JSON patch.
    pub(super) fn may_be_outdated(&self, code: u16) -> bool {
        match StatusCode::from_u16(code) {
            Ok(StatusCode::CONFLICT | StatusCode::GONE) => true,
            Ok(StatusCode::UNPROCESSABLE_ENTITY) => self.patch_type == Some(RequestPatch::Json),
            _ => false,
        }
    }

    /// Returns the request with this run's versions instead of placeholders.
    pub(super) async fn with_versions(&self, run: &Run) -> Result<Request, StepFailure> {
        let mut request = self.clone();
        let mut needs_current = false;
        request.change_versions(|version| needs_current |= version == CURRENT);
        let current = if needs_current { self.read_version(run).await? } else { String::new() };
        request.change_versions(|version| match version.as_str() {
            CURRENT => version.clone_from(&current),
            STALE => OLDEST_VERSION.clone_into(version),
            other => {
                if let Some(Ok(distance)) = other.strip_suffix(AGO).map(str::parse::<u32>) {
                    *version = (run.cluster.revision() - i64::from(distance)).max(1).to_string();
                }
            }
        });
        Ok(request)
    }

    /// Returns the current version of the request's object, or an empty string if the server does not return the object.
    /// The student's request is then sent all the same, and gets its own answer. The grader reads the version, so that the
    /// read neither needs the student's permissions nor counts in checks.
    async fn read_version(&self, run: &Run) -> Result<String, StepFailure> {
        let info = RequestInfo::of(Method::GET.as_str(), &self.path);
        let parent = info.subresource.and_then(|name| info.path.strip_suffix(name)?.strip_suffix('/'));
        let client = run.grader()?.with_timeout(READ_TIMEOUT);
        let (_, found) = client.raw(Method::GET, parent.unwrap_or(info.path), None).await?;
        let found: Value = serde_json::from_slice(&found).unwrap_or_default();
        Ok(found.pointer(IN_OBJECT).and_then(Value::as_str).unwrap_or_default().to_owned())
    }

    /// Calls `change` with each resource version in the query and in the body.
    fn change_versions(&mut self, mut change: impl FnMut(&mut String)) {
        if let Some((path, query)) = self.path.split_once('?') {
            let mut parameters: Vec<String> = query.split('&').map(str::to_owned).collect();
            for parameter in parameters.iter_mut().filter(|parameter| parameter.starts_with(IN_QUERY)) {
                let mut version = parameter.split_off(IN_QUERY.len());
                change(&mut version);
                parameter.push_str(&version);
            }
            self.path = format!("{path}?{}", parameters.join("&"));
        }
        let mut change_at = |value: &mut Value, pointer: &str| {
            if let Some(Value::String(version)) = value.pointer_mut(pointer) {
                change(version);
            }
        };
        match &mut self.body {
            Some(Value::Array(operations)) => {
                // An operation of a JSON patch has the version, the metadata or the whole object as its value.
                for operation in operations {
                    // For the path `/metadata`, the version is at `/resourceVersion` in the value.
                    if let Some(path) = operation["path"].as_str()
                        && let Some(in_value) = IN_OBJECT.strip_prefix(path)
                    {
                        change_at(operation, &format!("/value{in_value}"));
                    }
                }
            }
            Some(body) => {
                for pointer in IN_BODY {
                    change_at(body, pointer);
                }
            }
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `$V` stands for a version.
    #[track_caller]
    fn check(fields: &str, code: u16, expected: &str) {
        let with = |version: &str| -> Request {
            serde_yaml::from_str(&format!("{{method: PATCH, {}}}", fields.replace("$V", version))).unwrap()
        };
        let mut request = with("7");
        request.replace_versions(code);
        assert_eq!(request, with(expected));
    }

    #[test]
    fn versions_are_replaced_in_every_place() {
        check("path: '/a?limit=7&resourceVersion=$V'", 200, CURRENT);
        check("path: /a, body: {metadata: {resourceVersion: '$V'}}", 422, CURRENT);
        check("path: /a, body: {preconditions: {resourceVersion: '$V'}}", 409, STALE);
        check("path: /a, body: {deleteOptions: {preconditions: {resourceVersion: '$V'}}}", 201, CURRENT);
        check("path: /a, type: json, body: [{path: /metadata/resourceVersion, value: '$V'}]", 422, STALE);
        check(
            "path: /a, type: json, body: [{path: /metadata, value: {resourceVersion: '$V'}}]",
            200,
            CURRENT,
        );
        check("path: /a, body: [1, {path: '', value: {metadata: {resourceVersion: '$V'}}}]", 200, CURRENT);
    }

    #[test]
    fn data_and_the_version_zero_stay() {
        check("path: '/a?resourceVersion=0', body: {data: {resourceVersion: '$V'}}", 200, "7");
        check("path: /a, type: json, body: [{path: /data/resourceVersion, value: '$V'}]", 200, "7");
    }
}
