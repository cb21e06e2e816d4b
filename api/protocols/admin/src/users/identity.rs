//! Handlers for a user's external identities: certificates, SSH keys and accounts at other providers. Adding a
//! certificate or key that the user already has is not an error: it gets the label in the body, and becomes primary if
//! the body says so.

use axum::Json;
use raft_store_core::Tx;
use woad_admin_api::Object;
use woad_admin_api::user::{Certificate, KnownSshKey, LinkedAccount, Provider, SshKey, UserFields};
use woad_http::Problem;
use woad_identity::step::{NoStep, Step, Stop};
use woad_identity::user::{
    self, CertificateFault, CertificateIdentity, LinkError, LinkedIdentity, NewCertificate, NewSshKey, Provenance,
    PublicKey,
};
use woad_identity::{DomainError, RealmId, UserId};

use super::holder::Unique;
use super::{BY, UserView, change_and_show};
use crate::call::{Call, ClusterCall};

/// The prefix that OpenSSH writes before a fingerprint.
const SHA256: &str = "SHA256:";

pub(crate) fn certificate(body: &Certificate) -> Result<NewCertificate, Problem> {
    let named = || CertificateIdentity::from_names(&body.subject, &body.issuer);
    let identity = if body.pem.is_empty() {
        named()
    } else {
        CertificateIdentity::from_pem(&body.pem).and_then(|read| {
            let without_names = body.subject.is_empty() && body.issuer.is_empty();
            // If the body has both names and PEM, they must agree: a difference is the caller's mistake.
            let same = |named: CertificateIdentity| {
                (named.subject, named.issuer) == (read.subject.clone(), read.issuer.clone())
            };
            if without_names || named().is_ok_and(same) { Ok(read) } else { Err(CertificateFault::Name) }
        })
    };
    let identity = identity.map_err(|fault| DomainError::from(LinkError::from(fault)))?;
    Ok(NewCertificate { identity, label: body.label.clone(), primary: body.primary })
}

pub(crate) fn ssh_key(body: &SshKey) -> Result<NewSshKey, Problem> {
    let key = PublicKey::parse(&body.value).map_err(|fault| DomainError::from(LinkError::from(fault)))?;
    Ok(NewSshKey { key, label: body.label.clone(), primary: body.primary })
}

pub(crate) fn account(body: &LinkedAccount) -> LinkedIdentity {
    let kind = match body.kind {
        Provider::Oidc => LinkedIdentity::OIDC,
        Provider::Saml => LinkedIdentity::SAML,
    };
    LinkedIdentity { kind, issuer: body.issuer.clone(), subject: body.subject.clone(), ..LinkedIdentity::default() }
}

/// The identities that a new user is created with.
#[derive(Default)]
pub(super) struct Identities {
    certificates: Vec<NewCertificate>,
    ssh_keys: Vec<NewSshKey>,
    linked: Vec<LinkedIdentity>,
}

impl Identities {
    pub(super) fn of(fields: &UserFields) -> Result<Self, Problem> {
        let certificates = fields.certificates.iter().flatten().map(|Object(one)| certificate(one));
        let ssh_keys = fields.ssh_keys.iter().flatten().map(|Object(one)| ssh_key(one));
        let linked = fields.linked.iter().flatten().map(|Object(one)| account(one));
        Ok(Self {
            certificates: certificates.collect::<Result<_, _>>()?,
            ssh_keys: ssh_keys.collect::<Result<_, _>>()?,
            linked: linked.collect(),
        })
    }

    pub(super) fn add(
        &self,
        tx: &mut Tx<'_>,
        call: &ClusterCall,
        realm: &RealmId,
        id: UserId,
        by: Provenance,
    ) -> Result<(), Stop<Problem>> {
        let mut adding = Adding { tx, call, realm, id, by };
        self.certificates.iter().try_for_each(|new| adding.certificate(new))?;
        self.ssh_keys.iter().try_for_each(|new| adding.ssh_key(new))?;
        self.linked.iter().try_for_each(|new| adding.account(new))
    }
}

/// Adds identities to a user.
struct Adding<'a, 't, 'v> {
    tx: &'t mut Tx<'v>,
    call: &'a ClusterCall,
    realm: &'a RealmId,
    id: UserId,
    by: Provenance,
}

impl Adding<'_, '_, '_> {
    fn certificate(&mut self, new: &NewCertificate) -> Result<(), Stop<Problem>> {
        let added = user::add_certificate(self.tx, self.realm, self.id, new, self.by, &self.call.caller).step();
        self.added(added, new.identity.usual().identity())
    }

    fn ssh_key(&mut self, new: &NewSshKey) -> Result<(), Stop<Problem>> {
        let added = user::add_ssh_key(self.tx, self.realm, self.id, new, self.by, &self.call.caller).step();
        let key = user::SshKey { fingerprint: new.key.fingerprint().to_owned(), ..user::SshKey::default() };
        self.added(added, key.identity())
    }

    fn account(&mut self, new: &LinkedIdentity) -> Result<(), Stop<Problem>> {
        let added = user::link_identity(self.tx, self.realm, self.id, new, self.by, &self.call.caller).step();
        self.added(added, new.identity())
    }

    fn added<T>(&self, added: Result<T, NoStep>, identity: (u8, String, String)) -> Result<(), Stop<Problem>> {
        let seen = self.call.see(&*self.tx, self.realm)?;
        added.map(drop).map_err(|refused| Unique::Identity(identity).stop(refused, seen, self.id))
    }
}

pub(crate) async fn add_certificate(call: Call<Certificate>) -> Result<Json<UserView>, Problem> {
    let new = certificate(&call.body)?;
    let changed = change_and_show(&call, |tx, realm, id| {
        Adding { tx, call: &call, realm: &realm.key, id, by: BY }.certificate(&new)
    });
    changed.await
}

pub(crate) async fn remove_certificate(call: Call<Certificate>) -> Result<Json<UserView>, Problem> {
    let known = certificate(&call.body)?;
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::remove_certificate(tx, &realm.key, id, &known.identity, &call.caller).step()?)
    });
    changed.await
}

pub(crate) async fn add_ssh_key(call: Call<SshKey>) -> Result<Json<UserView>, Problem> {
    let new = ssh_key(&call.body)?;
    let changed =
        change_and_show(&call, |tx, realm, id| Adding { tx, call: &call, realm: &realm.key, id, by: BY }.ssh_key(&new));
    changed.await
}

pub(crate) async fn remove_ssh_key(call: Call<KnownSshKey>) -> Result<Json<UserView>, Problem> {
    let fingerprint = &call.body.fingerprint;
    let fingerprint = fingerprint.strip_prefix(SHA256).unwrap_or(fingerprint);
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::remove_ssh_key(tx, &realm.key, id, fingerprint, &call.caller).step()?)
    });
    changed.await
}

pub(crate) async fn link(call: Call<LinkedAccount>) -> Result<Json<UserView>, Problem> {
    let new = account(&call.body);
    let changed =
        change_and_show(&call, |tx, realm, id| Adding { tx, call: &call, realm: &realm.key, id, by: BY }.account(&new));
    changed.await
}

pub(crate) async fn unlink(call: Call<LinkedAccount>) -> Result<Json<UserView>, Problem> {
    let known = account(&call.body);
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(user::unlink_identity(tx, &realm.key, id, &known, &call.caller).step()?)
    });
    changed.await
}
