//! Users, roles and permission checks. Counterpart of `server/auth/store.go`. All members replicate users and roles.
//! Tokens are also created through the log, but a member forgets them when it restarts, as with etcd's simple tokens.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::admin::{Access, AuthOutcome, AuthRequest, Permission};
use crate::api::{DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest, is_empty_range};
use crate::error::EtcdError;

/// Name of the user and of the role that have full access.
const ROOT: &str = "root";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct User {
    /// Hash of the password; `None` for a user without a password.
    hash: Option<String>,
    roles: BTreeSet<String>,
}

/// Replicated users, roles and permissions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Auth {
    enabled: bool,
    /// Increases with every change of users, roles and permissions, and when authentication is disabled. etcd reports
    /// one more.
    revision: u64,
    users: BTreeMap<String, User>,
    /// Permissions of each role, sorted by key.
    roles: BTreeMap<String, Vec<Permission>>,
}

/// The user that sent a request, and the auth revision at that time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AuthInfo {
    pub user: String,
    pub auth_revision: u64,
}

impl Auth {
    pub fn is_enabled(&self) -> bool {
        self.enabled
    }

    /// Returns the revision as etcd reports it, counting from 1.
    pub fn revision(&self) -> u64 {
        self.revision + 1
    }

    /// Returns the hash of a user's password. Fails for a user that cannot log in with a password.
    pub fn hash_of(&self, user: &str) -> Result<&str, EtcdError> {
        if !self.enabled {
            return Err(EtcdError::AuthNotEnabled);
        }
        self.users.get(user).and_then(|user| user.hash.as_deref()).ok_or(EtcdError::AuthFailed)
    }

    /// Applies a request, in which hashes must have replaced the passwords.
    pub fn execute(&mut self, request: AuthRequest) -> Result<AuthOutcome, EtcdError> {
        use AuthRequest::*;
        match request {
            Status => return Ok(AuthOutcome::Status { enabled: self.enabled, revision: self.revision() }),
            Authenticate { name, secret } => {
                self.hash_of(&name)?;
                return Ok(AuthOutcome::Token(secret));
            }
            UserList => return Ok(AuthOutcome::Names(self.users.keys().cloned().collect())),
            UserGet { name } => {
                let user = self.users.get(&name).ok_or(EtcdError::UserNotFound)?;
                return Ok(AuthOutcome::Names(user.roles.iter().cloned().collect()));
            }
            RoleList => return Ok(AuthOutcome::Names(self.roles.keys().cloned().collect())),
            RoleGet { name } => {
                let role = self.roles.get(&name).ok_or(EtcdError::RoleNotFound)?;
                return Ok(AuthOutcome::Permissions(role.clone()));
            }
            Enable if self.enabled => return Ok(AuthOutcome::Done),
            Enable => {
                let root = self.users.get(ROOT).ok_or(EtcdError::RootUserNotExist)?;
                if !root.roles.contains(ROOT) {
                    return Err(EtcdError::RootRoleNotExist);
                }
                self.enabled = true;
                return Ok(AuthOutcome::Done);
            }
            Disable if !self.enabled => return Ok(AuthOutcome::Done),
            Disable => self.enabled = false,
            UserAdd { name, secret } => {
                if name.is_empty() {
                    return Err(EtcdError::UserEmpty);
                }
                if self.users.contains_key(&name) {
                    return Err(EtcdError::UserAlreadyExist);
                }
                self.users.insert(name, User { hash: secret, roles: BTreeSet::new() });
            }
            UserDelete { name } => {
                if self.enabled && name == ROOT {
                    return Err(EtcdError::InvalidAuthManagement);
                }
                self.users.remove(&name).ok_or(EtcdError::UserNotFound)?;
            }
            UserChangePassword { name, secret } => {
                let changed = self.users.get_mut(&name).ok_or(EtcdError::UserNotFound)?;
                // A user without a password does not get one.
                changed.hash = changed.hash.is_some().then_some(secret);
            }
            UserGrantRole { user, role } => {
                let granted = self.users.get_mut(&user).ok_or(EtcdError::UserNotFound)?;
                if role != ROOT && !self.roles.contains_key(&role) {
                    return Err(EtcdError::RoleNotFound);
                }
                if !granted.roles.insert(role) {
                    return Ok(AuthOutcome::Done);
                }
            }
            UserRevokeRole { user, role } => {
                if self.enabled && user == ROOT && role == ROOT {
                    return Err(EtcdError::InvalidAuthManagement);
                }
                let revoked = self.users.get_mut(&user).ok_or(EtcdError::UserNotFound)?;
                if !revoked.roles.remove(&role) {
                    return Err(EtcdError::RoleNotGranted);
                }
            }
            RoleAdd { name } => {
                if name.is_empty() {
                    return Err(EtcdError::RoleEmpty);
                }
                if self.roles.contains_key(&name) {
                    return Err(EtcdError::RoleAlreadyExist);
                }
                self.roles.insert(name, Vec::new());
            }
            RoleDelete { name } => {
                if self.enabled && name == ROOT {
                    return Err(EtcdError::InvalidAuthManagement);
                }
                self.roles.remove(&name).ok_or(EtcdError::RoleNotFound)?;
                for user in self.users.values_mut() {
                    user.roles.remove(&name);
                }
            }
            RoleGrantPermission { role, permission } => {
                if permission.key.is_empty() || is_empty_range(&permission.key, &permission.range_end) {
                    return Err(EtcdError::InvalidAuthManagement);
                }
                let granted = self.roles.get_mut(&role).ok_or(EtcdError::RoleNotFound)?;
                let same =
                    |one: &Permission| one.key == permission.key && one.range_end == permission.range_end;
                match granted.iter_mut().find(|one| same(one)) {
                    Some(one) => one.access = permission.access,
                    None => granted.push(permission),
                }
                granted.sort_by(|a, b| a.key.cmp(&b.key));
            }
            RoleRevokePermission { role, key, range_end } => {
                let revoked = self.roles.get_mut(&role).ok_or(EtcdError::RoleNotFound)?;
                let before = revoked.len();
                revoked.retain(|one| one.key != key || one.range_end != range_end);
                if revoked.len() == before {
                    return Err(EtcdError::PermissionNotGranted);
                }
            }
        }
        self.revision += 1;
        Ok(AuthOutcome::Done)
    }
}

/// Permission checks. While authentication is disabled, every request is allowed.
impl Auth {
    /// Returns the permissions of a user, or `None` for root, which needs no permissions.
    fn permissions(&self, auth_info: Option<&AuthInfo>) -> Result<Option<Vec<&Permission>>, EtcdError> {
        let auth_info = auth_info.ok_or(EtcdError::UserEmpty)?;
        if auth_info.auth_revision < self.revision() {
            return Err(EtcdError::AuthOldRevision);
        }
        let user = self.users.get(&auth_info.user).ok_or(EtcdError::PermissionDenied)?;
        if user.roles.contains(ROOT) {
            return Ok(None);
        }
        let roles = user.roles.iter().filter_map(|role| self.roles.get(role));
        Ok(Some(roles.flatten().collect()))
    }

    fn check(
        &self,
        auth_info: Option<&AuthInfo>,
        wanted: Access,
        key: &Bytes,
        range_end: &Bytes,
    ) -> Result<(), EtcdError> {
        if !self.enabled {
            return Ok(());
        }
        let Some(permissions) = self.permissions(auth_info)? else { return Ok(()) };
        let granted =
            permissions.into_iter().filter(|one| one.access == Access::ReadWrite || one.access == wanted);
        let ranges = granted.map(|one| interval(&one.key, &one.range_end)).collect();
        if covers(ranges, interval(key, range_end)) { Ok(()) } else { Err(EtcdError::PermissionDenied) }
    }

    pub fn check_admin(&self, auth_info: Option<&AuthInfo>) -> Result<(), EtcdError> {
        if !self.enabled {
            return Ok(());
        }
        let auth_info =
            auth_info.filter(|auth_info| !auth_info.user.is_empty()).ok_or(EtcdError::UserEmpty)?;
        let user = self.users.get(&auth_info.user).ok_or(EtcdError::UserNotFound)?;
        if user.roles.contains(ROOT) { Ok(()) } else { Err(EtcdError::PermissionDenied) }
    }

    /// Checks a request about users and roles. Root may send all of them; other users may only read their own user and
    /// roles.
    pub fn check_auth(&self, auth_info: Option<&AuthInfo>, request: &AuthRequest) -> Result<(), EtcdError> {
        let user = auth_info.map(|auth_info| auth_info.user.as_str());
        match request {
            AuthRequest::Authenticate { .. } => Ok(()),
            AuthRequest::UserGet { name } if user == Some(name) => Ok(()),
            AuthRequest::RoleGet { name }
                if user.and_then(|user| self.users.get(user)).is_some_and(|u| u.roles.contains(name)) =>
            {
                Ok(())
            }
            _ => self.check_admin(auth_info),
        }
    }

    pub fn check_range(&self, auth_info: Option<&AuthInfo>, range: &RangeRequest) -> Result<(), EtcdError> {
        self.check(auth_info, Access::Read, &range.key, &range.range_end)
    }

    /// `lease_keys` are the keys that are already attached to the lease of the put. The user must be allowed to write
    /// them too, because the keys of a lease are deleted together.
    pub fn check_put<'a>(
        &self,
        auth_info: Option<&AuthInfo>,
        put: &PutRequest,
        lease_keys: impl IntoIterator<Item = &'a Bytes>,
    ) -> Result<(), EtcdError> {
        let none = Bytes::new();
        self.check(auth_info, Access::Write, &put.key, &none)?;
        lease_keys.into_iter().try_for_each(|key| self.check(auth_info, Access::Write, key, &none))?;
        if put.prev_kv { self.check(auth_info, Access::Read, &put.key, &none) } else { Ok(()) }
    }

    /// Revoking a lease or reading its keys requires write access to these keys.
    pub fn check_lease<'a>(
        &self,
        auth_info: Option<&AuthInfo>,
        mut keys: impl Iterator<Item = &'a Bytes>,
    ) -> Result<(), EtcdError> {
        keys.try_for_each(|key| self.check(auth_info, Access::Write, key, &Bytes::new()))
    }

    pub fn check_delete(
        &self,
        auth_info: Option<&AuthInfo>,
        delete: &DeleteRangeRequest,
    ) -> Result<(), EtcdError> {
        self.check(auth_info, Access::Write, &delete.key, &delete.range_end)?;
        if delete.prev_kv {
            self.check(auth_info, Access::Read, &delete.key, &delete.range_end)
        } else {
            Ok(())
        }
    }

    pub fn check_txn(&self, auth_info: Option<&AuthInfo>, txn: &TxnRequest) -> Result<(), EtcdError> {
        for compare in &txn.compare {
            self.check(auth_info, Access::Read, &compare.key, &compare.range_end)?;
        }
        txn.success.iter().chain(&txn.failure).try_for_each(|operation| match operation {
            RequestOp::Range(range) => self.check_range(auth_info, range),
            RequestOp::Put(put) => self.check_put(auth_info, put, []),
            RequestOp::DeleteRange(delete) => self.check_delete(auth_info, delete),
            RequestOp::Txn(txn) => self.check_txn(auth_info, txn),
        })
    }
}

/// A range from the first key, inclusive, to the second key, exclusive. `None` means that the range has no end.
type Interval = (Bytes, Option<Bytes>);

fn interval(key: &Bytes, range_end: &Bytes) -> Interval {
    match range_end.as_ref() {
        b"" => (key.clone(), Some([key.as_ref(), b"\0"].concat().into())),
        b"\0" => (key.clone(), None),
        _ => (key.clone(), Some(range_end.clone())),
    }
}

/// Whether the ranges in `granted` together contain all of `wanted`.
fn covers(mut granted: Vec<Interval>, (mut from, to): Interval) -> bool {
    granted.sort();
    for (start, end) in granted {
        if start > from {
            return false;
        }
        match (end, &to) {
            (None, _) => return true,
            (Some(end), Some(to)) if end >= *to => return true,
            (Some(end), _) => from = from.max(end),
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(text: &'static str) -> Bytes {
        Bytes::from_static(text.as_bytes())
    }

    #[track_caller]
    fn check_covers(
        granted: &[(&'static str, &'static str)],
        wanted: (&'static str, &'static str),
        expected: bool,
    ) {
        let granted = granted.iter().map(|(key, end)| interval(&text(key), &text(end))).collect();
        assert_eq!(covers(granted, interval(&text(wanted.0), &text(wanted.1))), expected);
    }

    #[test]
    fn several_permissions_can_cover_a_range_together() {
        check_covers(&[("a", "c")], ("a", "c"), true);
        check_covers(&[("a", "c")], ("b", ""), true);
        check_covers(&[("a", "c")], ("c", ""), false);
        check_covers(&[("a", "c"), ("c", "e")], ("b", "d"), true);
        check_covers(&[("a", "b"), ("c", "e")], ("a", "d"), false);
        check_covers(&[("a", "c")], ("a", "\0"), false);
        check_covers(&[("a", "\0")], ("b", "\0"), true);
        check_covers(&[("a", "")], ("a", ""), true);
        check_covers(&[("a", "")], ("a", "b"), false);
        check_covers(&[], ("a", ""), false);
    }

    fn set_up() -> Auth {
        let mut auth = Auth::default();
        let secret = Some("hash".to_owned());
        let name = |name: &str| name.to_owned();
        for request in [
            AuthRequest::UserAdd { name: name("root"), secret: secret.clone() },
            AuthRequest::UserGrantRole { user: name("root"), role: name("root") },
            AuthRequest::UserAdd { name: name("u1"), secret },
            AuthRequest::RoleAdd { name: name("r1") },
            AuthRequest::RoleGrantPermission {
                role: name("r1"),
                permission: Permission {
                    access: Access::Write,
                    key: text("/app/"),
                    range_end: text("/app0"),
                },
            },
            AuthRequest::UserGrantRole { user: name("u1"), role: name("r1") },
            AuthRequest::Enable,
        ] {
            auth.execute(request).unwrap();
        }
        auth
    }

    #[test]
    fn a_user_has_the_permissions_of_its_roles() {
        let auth = set_up();
        let auth_info = |user: &str| Some(AuthInfo { user: user.to_owned(), auth_revision: auth.revision() });
        let put = |key: &'static str| PutRequest::new(text(key), text("v"));
        let check = |user: &str, put: &PutRequest| auth.check_put(auth_info(user).as_ref(), put, []);
        assert_eq!(check("u1", &put("/app/x")), Ok(()));
        assert_eq!(check("u1", &put("/other")), Err(EtcdError::PermissionDenied));
        assert_eq!(check("root", &put("/other")), Ok(()));
        let reading = PutRequest { prev_kv: true, ..put("/app/x") };
        assert_eq!(check("u1", &reading), Err(EtcdError::PermissionDenied), "write does not mean read");
        assert_eq!(auth.check_put(None, &put("/app/x"), []), Err(EtcdError::UserEmpty));
        assert_eq!(auth.check_admin(auth_info("u1").as_ref()), Err(EtcdError::PermissionDenied));
        let old = AuthInfo { user: "u1".to_owned(), auth_revision: 1 };
        assert_eq!(auth.check_put(Some(&old), &put("/app/x"), []), Err(EtcdError::AuthOldRevision));
    }

    #[test]
    fn permission_changes_increase_the_auth_revision() {
        let mut auth = Auth::default();
        let name = |name: &str| name.to_owned();
        let root = || AuthRequest::UserGrantRole { user: name("root"), role: name("root") };
        let grant = |key: &'static str, range_end: &'static str| AuthRequest::RoleGrantPermission {
            role: name("r1"),
            permission: Permission { access: Access::Read, key: text(key), range_end: text(range_end) },
        };
        let mut check = |request: AuthRequest, revision: u64| {
            // A refused request changes nothing.
            let _ = auth.execute(request.clone());
            assert_eq!(auth.revision(), revision, "{request:?}");
        };
        check(AuthRequest::Status, 1);
        check(AuthRequest::UserAdd { name: name("root"), secret: Some(name("hash")) }, 2);
        check(root(), 3);
        check(root(), 3);
        check(AuthRequest::RoleAdd { name: name("r1") }, 4);
        check(grant("a", "b"), 5);
        check(grant("a", "b"), 6);
        check(grant("b", "a"), 6);
        check(grant("", "a"), 6);
        check(AuthRequest::Enable, 6);
        check(AuthRequest::Enable, 6);
        check(AuthRequest::Disable, 7);
        check(AuthRequest::Disable, 7);
    }

    #[test]
    fn only_root_may_read_the_auth_status() {
        let auth = set_up();
        let check = |user: Option<&str>| {
            let auth_info =
                user.map(|user| AuthInfo { user: user.to_owned(), auth_revision: auth.revision() });
            auth.check_auth(auth_info.as_ref(), &AuthRequest::Status)
        };
        assert_eq!(check(Some("root")), Ok(()));
        assert_eq!(check(Some("u1")), Err(EtcdError::PermissionDenied));
        assert_eq!(check(Some("nobody")), Err(EtcdError::UserNotFound));
        assert_eq!(check(None), Err(EtcdError::UserEmpty));
        assert_eq!(Auth::default().check_auth(None, &AuthRequest::Status), Ok(()));
    }

    #[test]
    fn enabling_auth_requires_a_root_user_and_then_protects_it() {
        let mut auth = Auth::default();
        assert_eq!(auth.execute(AuthRequest::Enable), Err(EtcdError::RootUserNotExist));
        let root = || "root".to_owned();
        auth.execute(AuthRequest::UserAdd { name: root(), secret: None }).unwrap();
        assert_eq!(auth.execute(AuthRequest::Enable), Err(EtcdError::RootRoleNotExist));
        let mut auth = set_up();
        let revoke = AuthRequest::UserRevokeRole { user: root(), role: root() };
        assert_eq!(auth.execute(revoke), Err(EtcdError::InvalidAuthManagement));
        let delete = AuthRequest::UserDelete { name: root() };
        assert_eq!(auth.execute(delete), Err(EtcdError::InvalidAuthManagement));
    }
}
