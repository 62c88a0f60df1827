//! CronJobs. Counterpart: `pkg/registry/batch/cronjob`, `pkg/apis/batch/validation`.

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::CronJob;
use labkit_api::cron_schedule::load_time_zone;
use labkit_api::{CronSchedule, Object, StatusCause};
use serde_json::{Value, json};

use super::jobs;
use crate::json::{list, status_of};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::warnings as pod_warnings;
use crate::table::{self, or_none};
use crate::validation::{field, workload};

pub(crate) static KIND: Kind = Kind {
    short_names: &["cj"],
    categories: &["all"],
    columns: &[
        Column::text("Schedule", "When jobs are created, in cron format."),
        Column::text("Timezone", "The time zone of the schedule."),
        Column { format: "boolean", ..Column::text("Suspend", "Whether the creation of jobs is suspended.") },
        Column::number("Active", "The number of running jobs."),
        Column::text("Last Schedule", "When the last job was created."),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide("Selector", "Label selector of the jobs' pods."),
    ],
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<CronJob>(&CronJobs)
};

const CONCURRENCY_POLICIES: &[&str] = &["Allow", "Forbid", "Replace"];

/// Maximum length of a CronJob's name. The names of its jobs have 11 characters more.
const NAME_MAX: usize = 52;

struct CronJobs;

impl Strategy for CronJobs {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "jobTemplate", "spec", "template"]);
        let defaults = json!({
            "concurrencyPolicy": "Allow", "suspend": false, "successfulJobsHistoryLimit": 3,
            "failedJobsHistoryLimit": 1,
        });
        kind::set_missing_fields(object, &["spec"], defaults);
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        if object.metadata.name.len() > NAME_MAX {
            let detail = format!("must be no more than {NAME_MAX} characters");
            errors.push(field::invalid("metadata.name", &object.metadata.name, &detail));
        }
        match object.str_at(&["spec", "schedule"]).unwrap_or_default() {
            "" => errors.push(field::required("spec.schedule", "")),
            schedule if schedule.contains("TZ") => {
                let detail = "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
                errors.push(field::invalid("spec.schedule", schedule, detail));
            }
            schedule => errors.extend(
                CronSchedule::parse(schedule)
                    .err()
                    .map(|why| field::invalid("spec.schedule", schedule, &why)),
            ),
        }
        for name in ["startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"] {
            errors.extend(field::validate_nonnegative_field(
                &format!("spec.{name}"),
                object.i64_at(&["spec", name]),
            ));
        }
        match object.str_at(&["spec", "concurrencyPolicy"]).unwrap_or_default() {
            "" => errors.push(field::required("spec.concurrencyPolicy", "")),
            policy if !CONCURRENCY_POLICIES.contains(&policy) => {
                errors.push(field::not_supported("spec.concurrencyPolicy", policy, CONCURRENCY_POLICIES));
            }
            _ => {}
        }
        match object.str_at(&["spec", "timeZone"]) {
            Some("") => {
                errors.push(field::invalid("spec.timeZone", "", "timeZone must be nil or non-empty string"));
            }
            Some(zone) if zone.eq_ignore_ascii_case("local") => {
                let detail =
                    "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";
                errors.push(field::invalid("spec.timeZone", zone, detail));
            }
            Some(zone) => {
                errors.extend(
                    load_time_zone(zone).err().map(|why| field::invalid("spec.timeZone", zone, &why)),
                );
            }
            None => {}
        }
        let path = "spec.jobTemplate.spec";
        let spec = object.at(&["spec", "jobTemplate", "spec"]).unwrap_or(&Value::Null);
        errors.extend(jobs::validate_spec(spec, path));
        if let Some(selector) = spec.get("selector") {
            errors.push(field::invalid(
                format!("{path}.selector"),
                selector,
                "`selector` will be auto-generated",
            ));
        }
        if spec.get("manualSelector") == Some(&json!(true)) {
            errors.push(field::not_supported(
                format!("{path}.manualSelector"),
                &json!(true),
                &["nil", "false"],
            ));
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let suspend = match object.at(&["spec", "suspend"]) {
            Some(Value::Bool(true)) => "True",
            Some(Value::Bool(false)) => "False",
            _ => "<unset>",
        };
        let last = match table::time(object.at(&["status", "lastScheduleTime"])) {
            None => "<none>".to_owned(),
            time => table::since(time, now),
        };
        let own = [
            json!(object.str_at(&["spec", "schedule"]).unwrap_or_default()),
            or_none(object.str_at(&["spec", "timeZone"]).unwrap_or_default()),
            json!(suspend),
            json!(list(status_of(object), "active").len()),
            json!(last),
        ];
        workload::cells(own, object, &["spec", "jobTemplate", "spec"], now)
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        pod_warnings::of(object, &["spec", "jobTemplate", "spec", "template", "spec"], "")
    }
}
