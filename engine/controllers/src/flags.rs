//! The controller manager's flags, with the names and formats of kube-controller-manager 1.36.

use std::collections::BTreeMap;
use std::str::FromStr;
use std::time::Duration;

use ipnet::Ipv4Net;
use labkit_api::cidr;
use labkit_api::duration::parse_duration;

use crate::config::ControllerManagerConfig;
use crate::list::{canonical_name, controller_names};

impl ControllerManagerConfig {
    /// Returns the defaults with these flags applied. The keys are flag names without dashes.
    pub fn from_flags(flags: &BTreeMap<String, String>) -> Result<ControllerManagerConfig, String> {
        let mut config = ControllerManagerConfig::default();
        for (name, value) in flags {
            config.set(name, value)?;
        }
        Ok(config)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let text = Flag { name, value };
        match name {
            // The port belongs to the container, so the address is only checked here.
            "bind-address" => {
                value.parse::<std::net::Ipv4Addr>().map_err(|_| text.invalid("must be an IPv4 address"))?;
            }
            "leader-elect" => self.leader_elect = text.boolean()?,
            "leader-elect-lease-duration" => self.leader_elect_lease_duration = text.duration()?,
            "leader-elect-renew-deadline" => self.leader_elect_renew_deadline = text.duration()?,
            "leader-elect-retry-period" => self.leader_elect_retry_period = text.duration()?,
            "controllers" => self.controllers = text.controllers()?,
            "use-service-account-credentials" => self.use_service_account_credentials = text.boolean()?,
            "concurrent-deployment-syncs" => self.concurrent_deployment_syncs = text.at_least_one()?,
            "concurrent-replicaset-syncs" => self.concurrent_replicaset_syncs = text.at_least_one()?,
            "concurrent-rc-syncs" => self.concurrent_rc_syncs = text.at_least_one()?,
            "concurrent-statefulset-syncs" => self.concurrent_statefulset_syncs = text.at_least_one()?,
            "concurrent-daemonset-syncs" => self.concurrent_daemonset_syncs = text.at_least_one()?,
            "concurrent-namespace-syncs" => self.concurrent_namespace_syncs = text.at_least_one()?,
            "concurrent-job-syncs" => self.concurrent_job_syncs = text.at_least_one()?,
            "concurrent-cron-job-syncs" => self.concurrent_cron_job_syncs = text.at_least_one()?,
            "concurrent-ttl-after-finished-syncs" => {
                self.concurrent_ttl_after_finished_syncs = text.at_least_one()?
            }
            "concurrent-ephemeralvolume-syncs" => {
                self.concurrent_ephemeralvolume_syncs = text.at_least_one()?
            }
            "concurrent-gc-syncs" => self.concurrent_gc_syncs = text.at_least_one()?,
            "concurrent-service-endpoint-syncs" => {
                self.concurrent_service_endpoint_syncs = text.at_least_one()?
            }
            "concurrent-endpoint-syncs" => self.concurrent_endpoint_syncs = text.at_least_one()?,
            "concurrent-resource-quota-syncs" => {
                self.concurrent_resource_quota_syncs = text.at_least_one()?
            }
            "concurrent-horizontal-pod-autoscaler-syncs" => {
                self.concurrent_horizontal_pod_autoscaler_syncs = text.at_least_one()?
            }
            "horizontal-pod-autoscaler-sync-period" => {
                self.horizontal_pod_autoscaler_sync_period = text.period()?
            }
            "horizontal-pod-autoscaler-downscale-stabilization" => {
                self.horizontal_pod_autoscaler_downscale_stabilization = text.duration()?
            }
            "horizontal-pod-autoscaler-tolerance" => {
                self.horizontal_pod_autoscaler_tolerance = text.number()?
            }
            "horizontal-pod-autoscaler-cpu-initialization-period" => {
                self.horizontal_pod_autoscaler_cpu_initialization_period = text.duration()?
            }
            "horizontal-pod-autoscaler-initial-readiness-delay" => {
                self.horizontal_pod_autoscaler_initial_readiness_delay = text.duration()?
            }
            "enable-hostpath-provisioner" => self.enable_hostpath_provisioner = text.boolean()?,
            "disable-force-detach-on-timeout" => self.disable_force_detach_on_timeout = text.boolean()?,
            "cluster-signing-duration" => self.cluster_signing_duration = text.period()?,
            "allocate-node-cidrs" => self.allocate_node_cidrs = text.boolean()?,
            "cluster-cidr" => self.cluster_cidr = Some(text.range()?),
            "node-cidr-mask-size" | "node-cidr-mask-size-ipv4" => {
                self.node_cidr_mask_size = text.prefix_length()?;
            }
            "node-monitor-period" => self.node_monitor_period = text.period()?,
            "node-monitor-grace-period" => self.node_monitor_grace_period = text.duration()?,
            "node-startup-grace-period" => self.node_startup_grace_period = text.duration()?,
            "node-eviction-rate" => self.node_eviction_rate = text.number()?,
            "secondary-node-eviction-rate" => self.secondary_node_eviction_rate = text.number()?,
            "large-cluster-size-threshold" => self.large_cluster_size_threshold = text.number()?,
            "unhealthy-zone-threshold" => self.unhealthy_zone_threshold = text.number()?,
            "terminated-pod-gc-threshold" => self.terminated_pod_gc_threshold = text.number()?,
            _ => return Err(format!("unknown flag: --{name}")),
        }
        Ok(())
    }
}

struct Flag<'a> {
    name: &'a str,
    value: &'a str,
}

impl Flag<'_> {
    fn invalid(&self, why: &str) -> String {
        format!("invalid argument {:?} for \"--{}\" flag: {why}", self.value, self.name)
    }

    fn duration(&self) -> Result<Duration, String> {
        parse_duration(self.value).map_err(|why| self.invalid(&why))
    }

    fn period(&self) -> Result<Duration, String> {
        let period = self.duration()?;
        if period.is_zero() { Err(self.invalid("must be greater than zero")) } else { Ok(period) }
    }

    fn boolean(&self) -> Result<bool, String> {
        match self.value {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err(self.invalid("must be true or false")),
        }
    }

    fn number<N: FromStr>(&self) -> Result<N, String> {
        self.value.parse().map_err(|_| self.invalid("must be a number"))
    }

    fn at_least_one(&self) -> Result<usize, String> {
        match self.number()? {
            0 => Err(self.invalid("must be greater than zero")),
            count => Ok(count),
        }
    }

    fn range(&self) -> Result<Ipv4Net, String> {
        let range = cidr::parse_v4(self.value).filter(|range| range.prefix_len() > 0);
        range.ok_or_else(|| self.invalid(&format!("invalid CIDR address: {}", self.value)))
    }

    fn prefix_length(&self) -> Result<u8, String> {
        match self.number()? {
            bits @ 1..=32 => Ok(bits),
            _ => Err(self.invalid("must be between 1 and 32")),
        }
    }

    fn controllers(&self) -> Result<Vec<String>, String> {
        let canonical = |entry: &str| {
            let (sign, name) = entry.split_at(usize::from(entry.starts_with('-')));
            match canonical_name(name) {
                Some(name) => Ok(format!("{sign}{name}")),
                None if entry == "*" => Ok(entry.to_owned()),
                None => Err(format!(
                    "{entry:?} is not in the list of known controllers: {}",
                    controller_names().join(", ")
                )),
            }
        };
        self.value.split(',').map(str::trim).map(canonical).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flags(name: &str, value: &str) -> Result<ControllerManagerConfig, String> {
        ControllerManagerConfig::from_flags(&BTreeMap::from([(name.to_owned(), value.to_owned())]))
    }

    #[test]
    fn flags_have_upstreams_names_and_formats() {
        let config = flags("node-monitor-grace-period", "40s").unwrap();
        assert_eq!(config.node_monitor_grace_period, Duration::from_secs(40));
        assert_eq!(flags("node-eviction-rate", "0.5").unwrap().node_eviction_rate, 0.5);
        assert!(!flags("leader-elect", "false").unwrap().leader_elect);
    }

    #[track_caller]
    fn check_error(name: &str, value: &str, expected: &str) {
        assert_eq!(flags(name, value).unwrap_err(), expected);
    }

    #[test]
    fn an_invalid_flag_has_an_error_message() {
        check_error(
            "node-monitor-period",
            "5",
            "invalid argument \"5\" for \"--node-monitor-period\" flag: time: missing unit in duration \"5\"",
        );
        check_error(
            "node-monitor-period",
            "0s",
            "invalid argument \"0s\" for \"--node-monitor-period\" flag: must be greater than zero",
        );
        check_error(
            "cluster-cidr",
            "10.244.0.0",
            "invalid argument \"10.244.0.0\" for \"--cluster-cidr\" flag: invalid CIDR address: 10.244.0.0",
        );
        check_error("node-montor-period", "5s", "unknown flag: --node-montor-period");
        let error = flags("controllers", "*,-deploymnt").unwrap_err();
        assert!(
            error.starts_with(
                "\"-deploymnt\" is not in the list of known controllers: deployment-controller,"
            ),
            "{error}"
        );
    }

    #[test]
    fn controllers_are_enabled_and_disabled_by_name() {
        let config = flags("controllers", "*,-deployment-controller").unwrap();
        assert!(!config.is_enabled("deployment-controller"));
        assert!(config.is_enabled("replicaset-controller"));
        let only = flags("controllers", "namespace-controller").unwrap();
        assert!(only.is_enabled("namespace-controller"));
        assert!(!only.is_enabled("deployment-controller"));
    }

    #[test]
    fn aliases_work_and_the_star_leaves_out_the_bootstrap_controllers() {
        let config = flags("controllers", "*,-deployment,tokencleaner").unwrap();
        assert!(!config.is_enabled("deployment-controller"));
        assert!(config.is_enabled("token-cleaner-controller"));
        assert!(!config.is_enabled("bootstrap-signer-controller"));
    }
}
