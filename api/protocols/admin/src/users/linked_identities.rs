//! Handlers that link a user's accounts at other providers, and the code that parses and adds every type of external
//! identity: accounts, certificates and SSH keys.

use axum::Json;
use raft_store_core::Tx;
use woad_admin_api::JsonObject;
use woad_admin_api::user::{Certificate, LinkedAccount, ProviderProtocol, SshKey, UserFields};
use woad_http::Problem;
use woad_identity::transaction_step::{HandlerError, OperationError, TransactionStep};
use woad_identity::users::user::{
    self, CertificateError, CertificateIdentity, LinkIdentityError, LinkedIdentity, NewCertificate, NewSshKey,
    Provenance, SshPublicKey,
};
use woad_identity::{DomainError, RealmId, UserId};

use super::conflicts::UniqueValue;
use super::{UserView, change_and_show};
use crate::call::{AdminCall, ClusterCall};
use crate::path::UserPath;

pub(crate) fn parse_certificate(body: &Certificate) -> Result<NewCertificate, Problem> {
    let from_names = || CertificateIdentity::from_names(&body.subject, &body.issuer);
    let identity = if body.pem.is_empty() {
        from_names()
    } else {
        CertificateIdentity::from_pem(&body.pem).and_then(|parsed| {
            let without_names = body.subject.is_empty() && body.issuer.is_empty();
            // If the body has both names and PEM, they must agree: a difference is the caller's mistake.
            let matches_pem = |from_names: CertificateIdentity| {
                (from_names.subject, from_names.issuer) == (parsed.subject.clone(), parsed.issuer.clone())
            };
            if without_names || from_names().is_ok_and(matches_pem) {
                Ok(parsed)
            } else {
                Err(CertificateError::InvalidName)
            }
        })
    };
    let identity = identity.map_err(|error| DomainError::from(LinkIdentityError::from(error)))?;
    Ok(NewCertificate { identity, label: body.label.clone(), primary: body.primary })
}

pub(crate) fn parse_ssh_key(body: &SshKey) -> Result<NewSshKey, Problem> {
    let key = SshPublicKey::parse(&body.value).map_err(|error| DomainError::from(LinkIdentityError::from(error)))?;
    Ok(NewSshKey { key, label: body.label.clone(), primary: body.primary })
}

pub(crate) fn to_linked_identity(body: &LinkedAccount) -> LinkedIdentity {
    let kind = match body.kind {
        ProviderProtocol::Oidc => LinkedIdentity::OIDC,
        ProviderProtocol::Saml => LinkedIdentity::SAML,
    };
    LinkedIdentity { kind, issuer: body.issuer.clone(), subject: body.subject.clone(), ..LinkedIdentity::default() }
}

/// The identities that a new user is created with.
#[derive(Default)]
pub(super) struct NewIdentities {
    certificates: Vec<NewCertificate>,
    ssh_keys: Vec<NewSshKey>,
    linked_accounts: Vec<LinkedIdentity>,
}

impl NewIdentities {
    pub(super) fn parse(fields: &UserFields) -> Result<Self, Problem> {
        let certificates =
            fields.certificates.iter().flatten().map(|JsonObject(certificate)| parse_certificate(certificate));
        let ssh_keys = fields.ssh_keys.iter().flatten().map(|JsonObject(ssh_key)| parse_ssh_key(ssh_key));
        let linked = fields.linked.iter().flatten().map(|JsonObject(account)| to_linked_identity(account));
        Ok(Self {
            certificates: certificates.collect::<Result<_, _>>()?,
            ssh_keys: ssh_keys.collect::<Result<_, _>>()?,
            linked_accounts: linked.collect(),
        })
    }

    pub(super) fn add(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
        realm: &RealmId,
        id: UserId,
        provenance: Provenance,
    ) -> Result<(), HandlerError<Problem>> {
        let mut linker = IdentityLinker { tx, call, realm, id, provenance };
        self.certificates.iter().try_for_each(|new| linker.add_certificate(new))?;
        self.ssh_keys.iter().try_for_each(|new| linker.add_ssh_key(new))?;
        self.linked_accounts.iter().try_for_each(|new| linker.link_account(new))
    }
}

/// Adds identities to a user.
pub(super) struct IdentityLinker<'a, 't, 'v> {
    pub(super) tx: &'t mut Tx<'v>,
    pub(super) call: &'a ClusterCall,
    pub(super) realm: &'a RealmId,
    pub(super) id: UserId,
    pub(super) provenance: Provenance,
}

impl IdentityLinker<'_, '_, '_> {
    pub(super) fn add_certificate(&mut self, new: &NewCertificate) -> Result<(), HandlerError<Problem>> {
        let added =
            user::add_certificate(self.tx, self.realm, self.id, new, self.provenance, &self.call.caller).into_result();
        self.map_conflict(added, &UniqueValue::Identity(new.identity.normalised().identity_key()))
    }

    pub(super) fn add_ssh_key(&mut self, new: &NewSshKey) -> Result<(), HandlerError<Problem>> {
        let added =
            user::add_ssh_key(self.tx, self.realm, self.id, new, self.provenance, &self.call.caller).into_result();
        let key = user::SshKey { fingerprint: new.key.fingerprint().to_owned(), ..user::SshKey::default() };
        self.map_conflict(added, &UniqueValue::Identity(key.identity_key()))
    }

    fn link_account(&mut self, new: &LinkedIdentity) -> Result<(), HandlerError<Problem>> {
        let added =
            user::link_identity(self.tx, self.realm, self.id, new, self.provenance, &self.call.caller).into_result();
        self.map_conflict(added, &UniqueValue::LinkedAccount(new))
    }

    fn map_conflict<T>(
        &self,
        added: Result<T, OperationError>,
        value: &UniqueValue<'_>,
    ) -> Result<(), HandlerError<Problem>> {
        let access = self.call.authorize_read(&*self.tx, self.realm)?;
        added.map(drop).map_err(|error| value.build_handler_error(error, access, self.id))
    }
}

/// Handles `POST /v1/realms/{realm}/users/{user}/linked`.
pub(crate) async fn link(call: AdminCall<LinkedAccount, UserPath>) -> Result<Json<UserView>, Problem> {
    let new = to_linked_identity(&call.body);
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        IdentityLinker { tx, call: &call, realm: &realm.key, id, provenance: Provenance::Administrator }
            .link_account(&new)
    });
    changed.await
}

/// Handles `POST /v1/realms/{realm}/users/{user}/linked/remove`.
pub(crate) async fn unlink(call: AdminCall<LinkedAccount, UserPath>) -> Result<Json<UserView>, Problem> {
    let identity = to_linked_identity(&call.body);
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        Ok(user::unlink_identity(tx, &realm.key, id, &identity, &call.caller).into_result()?)
    });
    changed.await
}
