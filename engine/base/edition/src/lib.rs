//! Editions of the simulation. Recorded work is a list of steps at fixed times, which rely on how the cluster behaved then.
//! So a recording names its [`Edition`], and its replay leaves out each [`Difference`] that came later.
//!
//! Invariants: no other code asks which release has made a recording. An edition never changes once it is released. A
//! correction that every replay should get needs no difference.

use std::collections::BTreeMap;
use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The edition of the simulation in which work was recorded. Its replay behaves like that edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
#[schemars(inline)]
pub struct Edition {
    #[schemars(range(min = 1, max = Edition::CURRENT.number))]
    number: u32,
    #[serde(skip)]
    has_all_refusals: bool,
}

/// A behaviour that earlier editions lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Difference {
    /// The removal of a deleted pod, the replacement of a StatefulSet's pod and the exit of kubectl take time.
    Latencies,
    /// The manifests of the control plane and `kubelet.conf` have further lines. Earlier edits name lines only by number.
    LongerNodeFiles,
    /// A settled cluster sleeps after seconds, instead of after an hour.
    EarlySleep,
    /// The API server creates the Service `kubernetes` again after its deletion, which takes revisions.
    RestoredKubernetesService,
    /// Controllers look at their objects again when the date jumps.
    RequeueAfterDateJumps,
    /// A jump of the date includes the time that the cluster needs to notice what has expired.
    ExpiryTimeInDateJumps,
    /// A step can begin during a jump of the date.
    StepsDuringDateJumps,
    /// A `hostPath` of the type `FileOrCreate` on a system path causes no Event.
    QuietPlaceholderFiles,
    /// Helm fails a revision at Ctrl-C, supersedes one at `--replace` and in a failed rollback, and removes a reused value
    /// that is set to null.
    HelmRecords,
    /// Keys, certificates, tokens and the random values of processes depend neither on the exact time nor on requests
    /// that are not recorded. Earlier work recorded the hashes that `kubeadm join` had accepted instead.
    RepeatableKeys,
    /// The programs of images refuse what the real ones refuse, and a port is open only on its address.
    StrictPrograms,
    /// The container runtime and the kernel refuse mounts, scripts, missing tools and the use of too much memory.
    RuntimeRefusals,
    /// The cluster has the version number of Kubernetes 1.37, and makes its further writes, which take revisions.
    Kubernetes37,
    /// An Event is stored even if another component has just given one the same name, which takes a revision.
    RenamedEvents,
}

impl Difference {
    /// The table of differences, with the edition that has introduced each.
    const fn since(self) -> u32 {
        match self {
            Difference::Latencies => 2,
            Difference::LongerNodeFiles => 2,
            Difference::EarlySleep => 3,
            Difference::RestoredKubernetesService => 3,
            Difference::RequeueAfterDateJumps => 3,
            Difference::ExpiryTimeInDateJumps => 3,
            Difference::StepsDuringDateJumps => 3,
            Difference::QuietPlaceholderFiles => 3,
            Difference::HelmRecords => 4,
            Difference::RepeatableKeys => 4,
            Difference::StrictPrograms => 4,
            Difference::RuntimeRefusals => 4,
            Difference::Kubernetes37 => 4,
            Difference::RenamedEvents => 4,
        }
    }

    /// Whether earlier editions let something work that fails on a real cluster.
    const fn is_refusal(self) -> bool {
        matches!(self, Difference::StrictPrograms | Difference::RuntimeRefusals)
    }
}

/// The entries among the winners of elections by which recordings without the field `edition` state theirs.
const MARKS: [(&str, Edition); 2] = [("latencies", Edition::numbered(2)), ("sleep", Edition::numbered(3))];

impl Edition {
    pub const FIRST: Edition = Edition::numbered(1);
    /// The edition of new work, and of submissions that are written by hand.
    pub const CURRENT: Edition = Edition::numbered(4);

    const fn numbered(number: u32) -> Edition {
        Edition { number, has_all_refusals: false }
    }

    pub fn has(self, difference: Difference) -> bool {
        self.number >= difference.since() || (self.has_all_refusals && difference.is_refusal())
    }

    /// Returns an edition with the same timing, which refuses all that the current one refuses.
    pub fn with_all_refusals(self) -> Edition {
        Edition { has_all_refusals: true, ..self }
    }

    /// Whether this labkit can replay work of this edition.
    pub fn is_known(self) -> bool {
        (Edition::FIRST..=Edition::CURRENT).contains(&self)
    }

    /// Returns the edition of a recording that has just been read, and removes its marks from `winners`.
    pub fn with_marks(self, winners: &mut BTreeMap<String, String>) -> Edition {
        let mut edition = self;
        for (mark, marked) in MARKS {
            if winners.remove(mark).is_some() {
                edition = edition.max(marked);
            }
        }
        edition
    }
}

/// The edition of a recording that names none.
impl Default for Edition {
    fn default() -> Edition {
        Edition::FIRST
    }
}

impl fmt::Display for Edition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(stated: Edition, marks: &[&str], expected: u32) {
        let entries = marks.iter().chain(&["etcd, term 2"]);
        let mut winners = entries.map(|race| ((*race).to_owned(), "any".to_owned())).collect();
        assert_eq!(stated.with_marks(&mut winners), Edition::numbered(expected));
        assert_eq!(Vec::from_iter(winners.keys()), ["etcd, term 2"]);
    }

    #[test]
    fn released_recordings_get_the_edition_of_their_marks() {
        check(Edition::default(), &[], 1);
        check(Edition::default(), &["latencies"], 2);
        check(Edition::default(), &["latencies", "sleep"], 3);
    }

    #[test]
    fn a_stated_edition_stays() {
        check(Edition::numbered(2), &[], 2);
        check(Edition::numbered(99), &["sleep"], 99);
    }

    #[test]
    fn an_edition_has_the_differences_of_the_earlier_ones() {
        let has = |number| {
            [Difference::Latencies, Difference::EarlySleep]
                .map(|difference| Edition::numbered(number).has(difference))
        };
        assert_eq!([1, 2, 3].map(has), [[false, false], [true, false], [true, true]]);
    }
}
