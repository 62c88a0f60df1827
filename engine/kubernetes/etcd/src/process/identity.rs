//! Determines the ids of a member with an empty data directory: it either belongs to the initial cluster or was added
//! to an existing one. Counterpart of `membership.NewClusterFromURLsMap`, and of the checks in `etcdserver.NewServer`.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::StreamExt;
use futures::stream::FuturesUnordered;

use super::transport::Transport;
use super::{MemberConfig, ProcessError};
use crate::entry::Node;
use crate::ids::{self, urls_text};

/// A member's ids, and the members of its initial cluster.
pub(super) struct MemberIdentity {
    pub id: u64,
    pub cluster_id: u64,
    pub founders: BTreeMap<u64, Node>,
}

/// Returns the initial members by id, and the cluster's id. Returns `None` for a member that joins an existing cluster.
pub(super) fn founders(config: &MemberConfig) -> Option<(BTreeMap<u64, Node>, u64)> {
    if config.joins {
        return None;
    }
    let node = |(name, urls): (&String, &Vec<String>)| {
        let id = ids::member_id(urls, &config.initial_cluster_token, None);
        (id, Node { name: name.clone(), peer_urls: urls.clone() })
    };
    let founders: BTreeMap<u64, Node> = config.initial_cluster.iter().map(node).collect();
    let cluster_id = ids::cluster_id(founders.keys().copied());
    Some((founders, cluster_id))
}

/// Returns the peer URLs of the other members.
fn others(config: &MemberConfig) -> Vec<String> {
    let others = config.initial_cluster.iter().filter(|(name, _)| **name != config.name);
    others.flat_map(|(_, urls)| urls.clone()).collect()
}

/// Returns the ids of an initial member. Fails if the member already belongs to a cluster.
pub(super) async fn bootstrap(
    config: &MemberConfig,
    tls: Option<Arc<rustls::ClientConfig>>,
) -> Result<MemberIdentity, ProcessError> {
    let name = &config.name;
    let urls = config.initial_cluster.get(name);
    let urls = urls.ok_or_else(|| ProcessError::NotInInitialCluster(name.clone()))?;
    let (advertised, initial) = (urls_text(&config.initial_advertise_peer_urls), urls_text(urls));
    if advertised != initial {
        return Err(ProcessError::PeerUrlMismatch { name: name.clone(), advertised, initial });
    }
    let (founders, cluster_id) = founders(config).unwrap_or_default();
    let id = founders.iter().find(|(_, node)| node.name == *name).map(|(id, _)| *id);
    let id = id.ok_or_else(|| ProcessError::NotInInitialCluster(name.clone()))?;
    let mut asked: FuturesUnordered<_> = others(config)
        .into_iter()
        .map(|url| check_is_new(url, &initial, id, cluster_id, tls.clone()))
        .collect();
    while let Some(checked) = asked.next().await {
        checked?;
    }
    drop(asked);
    Ok(MemberIdentity { id, cluster_id, founders })
}

/// Asks the member at `url`, if it responds, whether it knows this member, which has the peer URLs `own`.
async fn check_is_new(
    url: String,
    own: &str,
    id: u64,
    cluster_id: u64,
    tls: Option<Arc<rustls::ClientConfig>>,
) -> Result<(), ProcessError> {
    let urls = std::slice::from_ref(&url);
    let Some((theirs, members)) = Transport::members(urls, tls.clone()).await else { return Ok(()) };
    if theirs == cluster_id {
        return match Transport::has_started(urls, id, tls).await {
            Some(true) => Err(ProcessError::AlreadyBootstrapped { id }),
            _ => Ok(()),
        };
    }
    // An initial member with a wrong flag also has this member on its list, but its cluster never starts.
    let peer = members.iter().find(|(_, urls)| urls.contains(&url)).map_or(0, |(id, _)| *id);
    let was_added = members.iter().any(|(_, urls)| urls_text(urls) == own);
    if was_added && Transport::has_started(urls, peer, tls).await == Some(true) {
        Err(ProcessError::AddedToOtherCluster { url, cluster_id: theirs })
    } else {
        Ok(())
    }
}

/// Asks the existing members for this member's id.
pub(super) async fn join(
    config: &MemberConfig,
    tls: Option<Arc<rustls::ClientConfig>>,
) -> Result<MemberIdentity, ProcessError> {
    let own = urls_text(&config.initial_advertise_peer_urls);
    let others = others(config);
    for url in &others {
        let asked = Transport::members(std::slice::from_ref(url), tls.clone());
        let Some((cluster_id, members)) = asked.await else { continue };
        let found = members.iter().find(|(_, urls)| urls_text(urls) == own);
        let (id, _) = found.ok_or_else(|| ProcessError::NotAdded(own.clone()))?;
        return Ok(MemberIdentity { id: *id, cluster_id, founders: BTreeMap::new() });
    }
    Err(ProcessError::NoMemberResponded(others.join(",")))
}
