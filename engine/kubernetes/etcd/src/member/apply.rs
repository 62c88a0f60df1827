//! Applies committed proposals to a member's state. Counterpart of `etcdserver/apply.go`, including its checks of
//! permissions and of the space alarm.

use std::time::Duration;

use labkit_sim::RecordId;

use super::State;
use crate::admin::{AlarmKind, AlarmResponse, Attributes, AuthOutcome, AuthRequest, AuthResponse};
use crate::api::{
    Answer, CompactionResponse, LeaseGrantResponse, LeaseRevokeResponse, RequestOp, Response, ResponseHeader,
    TxnRequest,
};
use crate::error::EtcdError;
use crate::proposal::{Command, Proposal};

impl State {
    /// Checks whether a proposal is allowed and the store has room for it. All members come to the same result.
    pub fn check_allowed(&self, proposal: &Proposal) -> Result<(), EtcdError> {
        let (auth, auth_info) = (&self.store.admin.auth, proposal.auth_info.as_ref());
        let lease_keys = |id| self.store.leases.get(id).into_iter().flat_map(|lease| &lease.keys);
        match &proposal.command {
            Command::Put(put) => auth.check_put(auth_info, put, lease_keys(put.lease))?,
            Command::DeleteRange(delete) => auth.check_delete(auth_info, delete)?,
            Command::Txn(txn) => auth.check_txn(auth_info, txn)?,
            Command::LeaseRevoke { id } if auth_info.is_some() => {
                auth.check_lease(auth_info, lease_keys(*id))?
            }
            Command::Auth(request) => auth.check_auth(auth_info, request)?,
            Command::LeaseRevoke { .. }
            | Command::LeaseGrant { .. }
            | Command::Compact { .. }
            | Command::Alarm(_)
            | Command::DeferredPut { .. }
            | Command::Publish { .. } => {}
        }
        let grows = match &proposal.command {
            Command::Put(_) | Command::LeaseGrant { .. } => true,
            Command::Txn(txn) => has_put(txn),
            _ => false,
        };
        let admin = &self.store.admin;
        match &proposal.command {
            Command::Alarm(_) | Command::Auth(_) | Command::Publish { .. } => Ok(()),
            _ if admin.is_alarmed(AlarmKind::Corrupt) => Err(EtcdError::Corrupt),
            _ if grows && admin.is_alarmed(AlarmKind::NoSpace) => Err(EtcdError::NoSpace),
            _ => Ok(()),
        }
    }

    pub fn execute(&mut self, command: Command, cause: Option<RecordId>, now: Duration) -> Answer {
        let header = ResponseHeader::default();
        match command {
            Command::Put(put) => {
                let mut write = self.store.write(cause);
                let response = write.put_request(put)?;
                write.end();
                Ok(Response::Put(response))
            }
            Command::DeleteRange(delete) => {
                let mut write = self.store.write(cause);
                let response = write.delete_request(delete);
                write.end();
                Ok(Response::DeleteRange(response))
            }
            Command::Txn(txn) => {
                let mut write = self.store.write(cause);
                let response = write.txn_request(txn)?;
                write.end();
                Ok(Response::Txn(response))
            }
            Command::DeferredPut { gap, mod_revision, put } => {
                let current = self.store.key_at(&put.key, self.store.revision());
                if current.is_none_or(|kv| kv.mod_revision != mod_revision) {
                    return Ok(Response::Done(header));
                }
                self.store.skip_revisions(gap);
                self.execute(Command::Put(put), cause, now)
            }
            Command::Compact { revision } => {
                self.finish_copy();
                self.store.compact(revision)?;
                Ok(Response::Compact(CompactionResponse { header }))
            }
            Command::LeaseGrant { id, ttl } => {
                let ttl = self.store.leases.grant(id, ttl)?;
                self.lease_timers.renew(id, ttl, now);
                Ok(Response::LeaseGrant(LeaseGrantResponse { header, id, ttl }))
            }
            Command::LeaseRevoke { id } => {
                let keys = self.store.leases.revoke(id)?;
                self.lease_timers.forget(id);
                let mut write = self.store.write(cause);
                for key in keys {
                    write.delete(key);
                }
                write.end();
                Ok(Response::LeaseRevoke(LeaseRevokeResponse { header }))
            }
            Command::Alarm(request) => {
                let alarms = self.store.admin.alarm(request);
                Ok(Response::Alarm(AlarmResponse { header, alarms }))
            }
            Command::Auth(request) => self.auth(request, now),
            Command::Publish { id, name, client_urls } => {
                self.store.admin.published.insert(id, Attributes { name, client_urls });
                Ok(Response::Done(header))
            }
        }
    }

    fn auth(&mut self, request: AuthRequest, now: Duration) -> Answer {
        let logs_in = match &request {
            AuthRequest::Authenticate { name, .. } => Some(name.clone()),
            _ => None,
        };
        let logs_out = match &request {
            AuthRequest::UserDelete { name } | AuthRequest::UserChangePassword { name, .. } => {
                Some(name.clone())
            }
            _ => None,
        };
        let disables = matches!(request, AuthRequest::Disable);
        let outcome = self.store.admin.auth.execute(request)?;
        if let (Some(user), AuthOutcome::Token(token)) = (logs_in, &outcome) {
            self.tokens.add(token.clone(), user, now);
        }
        if let Some(user) = logs_out {
            self.tokens.forget_user(&user);
        }
        if disables {
            self.tokens.forget_all();
        }
        Ok(Response::Auth(AuthResponse { header: ResponseHeader::default(), outcome }))
    }
}

fn has_put(txn: &TxnRequest) -> bool {
    txn.success.iter().chain(&txn.failure).any(|operation| match operation {
        RequestOp::Put(_) => true,
        RequestOp::Txn(txn) => has_put(txn),
        RequestOp::Range(_) | RequestOp::DeleteRange(_) => false,
    })
}
