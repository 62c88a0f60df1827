//! serviceaccount-token-controller: fills secrets of the type `kubernetes.io/service-account-token` with a token, the
//! cluster's CA and the namespace, and deletes them with their service account. Counterpart:
//! `pkg/controller/serviceaccount/tokens_controller.go`.

use std::collections::BTreeMap;

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::{Secret, ServiceAccount};
use labkit_api::ObjectKey;
use labkit_client::{Change, DeleteOptions, Store, WorkQueue};
use labkit_pki::token;
use serde_json::json;

use crate::context::Context;
use crate::objects::{key, name, uid};
use crate::worker::{ReconcileError, for_each_change, ignore_not_found, run_workers};

const TYPE: &str = "kubernetes.io/service-account-token";
const ACCOUNT_NAME: &str = "kubernetes.io/service-account.name";
const ACCOUNT_UID: &str = "kubernetes.io/service-account.uid";

pub(crate) async fn run(context: Context) {
    let informers = context.informers.clone();
    let (accounts, secrets) = (informers.service_accounts(), informers.secrets());
    let controller = Tokens {
        accounts: accounts.store(),
        secrets: secrets.store(),
        queue: context.queue("serviceaccount_tokens_secret"),
        context,
    };
    let account_changes = for_each_change(accounts.subscribe(), |change| controller.account_changed(&change));
    let secret_changes = for_each_change(secrets.subscribe(), |change| {
        if change.new.as_ref().is_some_and(|secret| account_name(secret).is_some()) {
            controller.queue.add(change.key, change.cause);
        }
    });
    let reconciles = async {
        accounts.synced().await;
        secrets.synced().await;
        run_workers(&controller.queue, 1, |secret| controller.reconcile(secret)).await
    };
    futures::join!(account_changes, secret_changes, reconciles);
}

struct Tokens {
    context: Context,
    accounts: Store<ServiceAccount>,
    secrets: Store<Secret>,
    queue: WorkQueue<ObjectKey>,
}

/// Returns the service account of a token secret, or `None` for other secrets.
fn account_name(secret: &Secret) -> Option<&String> {
    let annotations =
        secret.metadata.annotations.as_ref().filter(|_| secret.type_.as_deref() == Some(TYPE))?;
    annotations.get(ACCOUNT_NAME)
}

impl Tokens {
    /// Queues the secrets of a deleted account.
    fn account_changed(&self, change: &Change<ServiceAccount>) {
        let identity = |account: &Option<_>| account.as_deref().map(uid::<ServiceAccount>).map(str::to_owned);
        if change.old.is_none() || identity(&change.old) == identity(&change.new) {
            return;
        }
        for secret in self.secrets.list_in(&change.key.namespace) {
            if account_name(&secret) == Some(&change.key.name) {
                self.queue.add(key(&*secret), change.cause);
            }
        }
    }

    async fn reconcile(&self, secret: ObjectKey) -> Result<(), ReconcileError> {
        let Some(secret) = self.secrets.get(&secret) else { return Ok(()) };
        let Some(account) = account_name(&secret) else { return Ok(()) };
        let api = self.context.client.api::<Secret>();
        let Some(account) = self.account(&secret, account).await? else {
            let key = key(&*secret);
            let options = DeleteOptions { uid: Some(uid(&*secret).to_owned()), ..DeleteOptions::default() };
            return match api.delete(&key.namespace, &key.name, &options).await {
                Err(error) if !error.is_not_found() && !error.is_conflict() => Err(error.into()),
                _ => Ok(()),
            };
        };
        let filled = self.filled(&secret, &account);
        if filled == *secret {
            return Ok(());
        }
        ignore_not_found(api.replace(&filled).await)
    }

    /// Returns the secret's service account, from the cache or else from the API server. Returns `None` if the account
    /// does not exist, or if the secret's annotation names a different uid.
    async fn account(
        &self,
        secret: &Secret,
        account: &str,
    ) -> Result<Option<ServiceAccount>, ReconcileError> {
        let namespace = &key(secret).namespace;
        let wanted =
            secret.metadata.annotations.as_ref().and_then(|annotations| annotations.get(ACCOUNT_UID));
        let is_original = |account: &ServiceAccount| {
            wanted.is_none_or(|wanted| wanted.is_empty() || wanted == uid(account))
        };
        let cached = self.accounts.get(&ObjectKey::new(namespace, account));
        if let Some(cached) = cached.filter(|cached| is_original(cached)) {
            return Ok(Some((*cached).clone()));
        }
        match self.context.client.api::<ServiceAccount>().get(namespace, account).await {
            Ok(live) => Ok(Some(live).filter(is_original)),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the secret with its data. An existing token is kept.
    fn filled(&self, secret: &Secret, account: &ServiceAccount) -> Secret {
        let mut secret = secret.clone();
        let annotations = secret.metadata.annotations.get_or_insert_default();
        annotations.insert(ACCOUNT_UID.to_owned(), uid(account).to_owned());
        let namespace = key(account).namespace;
        let mut data: BTreeMap<String, ByteString> = secret.data.take().unwrap_or_default();
        if data.get("token").is_none_or(|token| token.0.is_empty()) {
            let claims = json!({
                "iss": "kubernetes/serviceaccount",
                "kubernetes.io/serviceaccount/namespace": namespace,
                "kubernetes.io/serviceaccount/secret.name": name(&secret),
                "kubernetes.io/serviceaccount/service-account.name": name(account),
                "kubernetes.io/serviceaccount/service-account.uid": uid(account),
                "sub": format!("system:serviceaccount:{namespace}:{}", name(account)),
            });
            let signing_key = token::service_account_key(self.context.client.world());
            data.insert("token".to_owned(), ByteString(token::sign(&signing_key, &claims).into_bytes()));
        }
        let authority = self.context.config.root_ca_pem.clone();
        data.insert("ca.crt".to_owned(), ByteString(authority.into_bytes()));
        data.insert("namespace".to_owned(), ByteString(namespace.into_bytes()));
        Secret { data: Some(data), ..secret }
    }
}
