//! The certificates, SSH keys and linked accounts in a user request.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{Stored, Tx};
use woad_http::IamError;
use woad_identity::step::{Step, Stop};
use woad_identity::user::{
    self, CertificateIdentity, LinkError, LinkedIdentity, NewCertificate, NewSshKey, Provenance, PublicKey, SshKey,
    User, Users,
};
use woad_identity::{Caller, DomainError, RealmId, UserId};

use super::sent::{SentCertificate, SentExtension, SentOidcId, SentSamlId, SentSshKey};

/// The validated identities that a user may sign in with.
#[derive(Clone, Debug, Default)]
pub(super) struct Identities {
    certificates: Option<Vec<NewCertificate>>,
    ssh_keys: Option<Vec<KeyToAdd>>,
    linked: Vec<LinkedIdentity>,
    /// The kinds of linked account that the request mentioned, even if as an empty list.
    kinds: Vec<i32>,
}

#[derive(Clone, Debug)]
struct KeyToAdd {
    new: NewSshKey,
    /// The key as it was sent, for error messages.
    sent: String,
}

/// Parses an SSH public key. Some clients omit the type prefix, which is then read from the start of the key data.
fn public_key(text: &str) -> Result<PublicKey, IamError> {
    let text = text.trim();
    let with_type = || {
        let blob = BASE64_STANDARD.decode(text).ok()?;
        let (length, rest) = blob.split_first_chunk::<4>()?;
        let length = usize::try_from(u32::from_be_bytes(*length)).ok()?;
        let kind = std::str::from_utf8(rest.get(..length)?).ok()?;
        Some(format!("{kind} {text}"))
    };
    let whole = if text.contains(' ') { None } else { with_type() };
    PublicKey::parse(whole.as_deref().unwrap_or(text))
        .map_err(|fault| IamError::bad(format!("Invalid SSH key: {fault}")))
}

fn certificate(sent: &SentCertificate) -> Result<CertificateIdentity, IamError> {
    let identity = match (&sent.pem_encoded_certificate, &sent.subject_dn, &sent.issuer_dn) {
        (Some(pem), ..) if !pem.trim().is_empty() => CertificateIdentity::from_pem(pem),
        (_, subject, issuer) => {
            let name = |text: &Option<String>| text.clone().unwrap_or_default();
            CertificateIdentity::from_names(&name(subject), &name(issuer))
        }
    };
    identity.map_err(|fault| IamError::bad(format!("Error parsing certificate chain: {fault}")))
}

fn oidc(sent: &SentOidcId) -> LinkedIdentity {
    LinkedIdentity {
        kind: LinkedIdentity::OIDC,
        issuer: sent.issuer.clone(),
        subject: sent.subject.clone(),
        ..LinkedIdentity::default()
    }
}

fn saml(sent: &SentSamlId) -> Result<LinkedIdentity, IamError> {
    let parts = [("idpId", &sent.idp_id), ("attributeId", &sent.attribute_id), ("userId", &sent.user_id)];
    if let Some((name, _)) = parts.into_iter().find(|(_, value)| value.trim().is_empty()) {
        return Err(IamError::bad(format!("{name} cannot be null or empty!")));
    }
    let subject = format!("{}:{}", sent.attribute_id, sent.user_id);
    Ok(LinkedIdentity { kind: LinkedIdentity::SAML, issuer: sent.idp_id.clone(), subject, ..LinkedIdentity::default() })
}

/// Parses the linked OIDC and SAML accounts.
fn accounts(sent: &SentExtension) -> Result<Vec<LinkedIdentity>, IamError> {
    let oidc = sent.oidc_ids.iter().flatten().map(|one| Ok(oidc(one)));
    oidc.chain(sent.saml_ids.iter().flatten().map(saml)).collect()
}

impl Identities {
    /// Validates all identities that are to be added.
    pub(super) fn to_add(sent: &SentExtension) -> Result<Self, IamError> {
        let text = |text: &Option<String>| text.clone().unwrap_or_default();
        let new_certificate = |one: &SentCertificate| -> Result<NewCertificate, IamError> {
            let (identity, label) = (certificate(one)?, text(&one.display));
            Ok(NewCertificate { identity, label, primary: one.primary.unwrap_or_default() })
        };
        let new_key = |one: &SentSshKey| -> Result<KeyToAdd, IamError> {
            let sent = text(&one.value);
            let (key, label) = (public_key(&sent)?, text(&one.display));
            Ok(KeyToAdd { new: NewSshKey { key, label, primary: one.primary.unwrap_or_default() }, sent })
        };
        let certificates =
            sent.certificates.as_ref().map(|all| all.iter().map(new_certificate).collect::<Result<_, _>>());
        let ssh_keys = sent.ssh_keys.as_ref().map(|all| all.iter().map(new_key).collect::<Result<_, _>>());
        let kinds = [(sent.oidc_ids.is_some(), LinkedIdentity::OIDC), (sent.saml_ids.is_some(), LinkedIdentity::SAML)];
        let kinds = kinds.into_iter().filter(|(named, _)| *named).map(|(_, kind)| kind).collect();
        Ok(Self {
            certificates: certificates.transpose()?,
            ssh_keys: ssh_keys.transpose()?,
            linked: accounts(sent)?,
            kinds,
        })
    }

    /// Adds all identities. One that the user already has only gets its new label.
    pub(super) fn add(
        &self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        caller: &Caller,
    ) -> Result<(), Stop<IamError>> {
        let by = Provenance::Provisioning;
        for new in self.certificates.iter().flatten() {
            let added = user::add_certificate(tx, realm, id, new, by, caller)?.into_inner();
            told(added, || {
                format!(
                    "X509 certificate with subject '{}' is already bound to another user",
                    new.identity.subject.as_str()
                )
            })?;
        }
        for key in self.ssh_keys.iter().flatten() {
            let added = user::add_ssh_key(tx, realm, id, &key.new, by, caller)?.into_inner();
            told(added, || format!("SSH key '{}' already bound to another user", key.sent))?;
        }
        for new in &self.linked {
            let added = user::link_identity(tx, realm, id, new, by, caller)?.into_inner();
            told(added, || {
                let (issuer, subject) = (&new.issuer, &new.subject);
                let kind = if new.kind == LinkedIdentity::OIDC { "OIDC" } else { "SAML" };
                format!("{kind} id '{issuer},{subject}' is already bound to another user")
            })?;
        }
        Ok(())
    }

    /// Replaces the user's identities of each kind with these. Kinds that the request did not mention are unchanged.
    pub(super) fn replace(
        &self,
        tx: &mut Tx<'_>,
        person: &Stored<Users>,
        caller: &Caller,
    ) -> Result<(), Stop<IamError>> {
        let (realm, id) = (&person.key.0, person.key.1);
        if let Some(kept) = &self.certificates {
            for old in person.row.certificates.iter().filter(|old| !kept.iter().any(|new| new.identity.is_of(old))) {
                let identity = CertificateIdentity::from_names(&old.subject, &old.issuer);
                let identity = identity.map_err(|fault| IamError::bad(fault.to_string()))?;
                user::remove_certificate(tx, realm, id, &identity, caller).step()?;
            }
        }
        if let Some(kept) = &self.ssh_keys {
            for old in &person.row.ssh_keys {
                if !kept.iter().any(|key| key.new.key.fingerprint() == old.fingerprint) {
                    user::remove_ssh_key(tx, realm, id, &old.fingerprint, caller).step()?;
                }
            }
        }
        for old in person.row.linked.iter().filter(|old| self.kinds.contains(&old.kind)) {
            if !self.linked.iter().any(|new| new.identity() == old.identity()) {
                user::unlink_identity(tx, realm, id, old, caller).step()?;
            }
        }
        self.add(tx, realm, id, caller)
    }
}

fn told<T>(outcome: Result<T, LinkError>, taken: impl FnOnce() -> String) -> Result<(), Stop<IamError>> {
    outcome.map(drop).map_err(|error| match error {
        LinkError::Taken(_) => IamError::conflict(taken()).into(),
        other => IamError::from(DomainError::from(other)).into(),
    })
}

/// Returns whether the request refers to this key: by its text, its fingerprint, or only its label.
fn names_key(sent: &SentSshKey, key: &SshKey) -> bool {
    let by_value = sent.value.as_deref().and_then(|text| public_key(text).ok());
    match (by_value, &sent.fingerprint, &sent.display) {
        (Some(named), ..) => named.fingerprint() == key.fingerprint,
        (None, Some(fingerprint), _) => fingerprint.trim_end_matches('=') == key.fingerprint,
        (None, None, Some(label)) => *label == key.label,
        (None, None, None) => false,
    }
}

/// Removes the specified identities, ignoring those that the user does not have.
pub(super) fn remove(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, UserId),
    row: &User,
    sent: &SentExtension,
    caller: &Caller,
) -> Result<(), Stop<IamError>> {
    for one in sent.certificates.iter().flatten() {
        let identity = certificate(one)?;
        if row.certificates.iter().any(|old| identity.is_of(old)) {
            user::remove_certificate(tx, realm, id, &identity, caller).step()?;
        }
    }
    for one in sent.ssh_keys.iter().flatten() {
        for key in row.ssh_keys.iter().filter(|key| names_key(one, key)) {
            user::remove_ssh_key(tx, realm, id, &key.fingerprint, caller).step()?;
        }
    }
    for one in accounts(sent)? {
        if row.linked.iter().any(|old| old.identity() == one.identity()) {
            user::unlink_identity(tx, realm, id, &one, caller).step()?;
        }
    }
    Ok(())
}
