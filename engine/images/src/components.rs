//! The components of Kubernetes that containers run.

/// A component of Kubernetes that a container runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SystemProgram {
    Etcd,
    ApiServer,
    ControllerManager,
    Scheduler,
    KubeProxy,
}

impl SystemProgram {
    /// Returns the name of the program and its container.
    pub fn name(self) -> &'static str {
        match self {
            SystemProgram::Etcd => "etcd",
            SystemProgram::ApiServer => "kube-apiserver",
            SystemProgram::ControllerManager => "kube-controller-manager",
            SystemProgram::Scheduler => "kube-scheduler",
            SystemProgram::KubeProxy => "kube-proxy",
        }
    }
}

/// The program of a server in an ordinary pod.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PodProgram {
    Etcd,
    /// The extension API server of Kubernetes' documentation, for the group `wardle.example.com`.
    SampleApiServer,
}

impl PodProgram {
    pub fn name(self) -> &'static str {
        match self {
            PodProgram::Etcd => "etcd",
            PodProgram::SampleApiServer => "sample-apiserver",
        }
    }
}
