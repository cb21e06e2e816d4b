//! The certificates, SSH keys and linked accounts in a user request.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use raft_store_core::{StoredRecord, Tx};
use woad_http::IamError;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::{
    self, CertificateIdentity, LinkIdentityError, LinkedIdentity, NewCertificate, NewSshKey, Provenance, SshKey,
    SshPublicKey, User, Users,
};
use woad_identity::{Caller, DomainError, RealmId, RecordKey as _, UserId};

use super::input::{CertificateInput, OidcIdInput, SamlIdInput, SshKeyInput, UserExtensionInput};

/// The validated identities that a user may sign in with.
#[derive(Clone, Debug, Default)]
pub(super) struct UserIdentities {
    certificates: Option<Vec<NewCertificate>>,
    ssh_keys: Option<Vec<SshKeyToAdd>>,
    linked_accounts: Vec<LinkedIdentity>,
    /// The kinds of linked account that the request mentioned, even if as an empty list.
    mentioned_kinds: Vec<i32>,
}

#[derive(Clone, Debug)]
struct SshKeyToAdd {
    ssh_key: NewSshKey,
    /// The key as it was sent, for error messages.
    raw: String,
}

/// Parses an SSH public key. Some clients omit the type prefix, which is then read from the start of the key data.
fn parse_public_key(text: &str) -> Result<SshPublicKey, IamError> {
    let text = text.trim();
    let with_type = || {
        let blob = BASE64_STANDARD.decode(text).ok()?;
        let (length, rest) = blob.split_first_chunk::<4>()?;
        let length = usize::try_from(u32::from_be_bytes(*length)).ok()?;
        let kind = std::str::from_utf8(rest.get(..length)?).ok()?;
        Some(format!("{kind} {text}"))
    };
    let full_key = if text.contains(' ') { None } else { with_type() };
    SshPublicKey::parse(full_key.as_deref().unwrap_or(text))
        .map_err(|error| IamError::bad_request(format!("Invalid SSH key: {error}")))
}

fn parse_certificate(input: &CertificateInput) -> Result<CertificateIdentity, IamError> {
    let identity = match (&input.pem_encoded_certificate, &input.subject_dn, &input.issuer_dn) {
        (Some(pem), ..) if !pem.trim().is_empty() => CertificateIdentity::from_pem(pem),
        (_, subject, issuer) => {
            let or_empty = |text: &Option<String>| text.clone().unwrap_or_default();
            CertificateIdentity::from_names(&or_empty(subject), &or_empty(issuer))
        }
    };
    identity.map_err(|error| IamError::bad_request(format!("Error parsing certificate chain: {error}")))
}

fn to_oidc_identity(input: &OidcIdInput) -> LinkedIdentity {
    LinkedIdentity {
        kind: LinkedIdentity::OIDC,
        issuer: input.issuer.clone(),
        subject: input.subject.clone(),
        ..LinkedIdentity::default()
    }
}

fn parse_saml_identity(input: &SamlIdInput) -> Result<LinkedIdentity, IamError> {
    let parts = [("idpId", &input.idp_id), ("attributeId", &input.attribute_id), ("userId", &input.user_id)];
    if let Some((name, _)) = parts.into_iter().find(|(_, value)| value.trim().is_empty()) {
        return Err(IamError::bad_request(format!("{name} cannot be null or empty!")));
    }
    let subject = format!("{}:{}", input.attribute_id, input.user_id);
    Ok(LinkedIdentity {
        kind: LinkedIdentity::SAML,
        issuer: input.idp_id.clone(),
        subject,
        ..LinkedIdentity::default()
    })
}

/// Parses the linked OIDC and SAML accounts.
fn parse_linked_accounts(input: &UserExtensionInput) -> Result<Vec<LinkedIdentity>, IamError> {
    let oidc = input.oidc_ids.iter().flatten().map(|entry| Ok(to_oidc_identity(entry)));
    oidc.chain(input.saml_ids.iter().flatten().map(parse_saml_identity)).collect()
}

impl UserIdentities {
    /// Validates all identities that are to be added.
    pub(super) fn from_input(input: &UserExtensionInput) -> Result<Self, IamError> {
        let or_empty = |text: &Option<String>| text.clone().unwrap_or_default();
        let new_certificate = |entry: &CertificateInput| -> Result<NewCertificate, IamError> {
            let identity = parse_certificate(entry)?;
            let label = or_empty(&entry.display);
            Ok(NewCertificate { identity, label, primary: entry.primary.unwrap_or_default() })
        };
        let new_key = |entry: &SshKeyInput| -> Result<SshKeyToAdd, IamError> {
            let input = or_empty(&entry.value);
            let key = parse_public_key(&input)?;
            let label = or_empty(&entry.display);
            Ok(SshKeyToAdd {
                ssh_key: NewSshKey { key, label, primary: entry.primary.unwrap_or_default() },
                raw: input,
            })
        };
        let certificates =
            input.certificates.as_ref().map(|all| all.iter().map(new_certificate).collect::<Result<_, _>>());
        let ssh_keys = input.ssh_keys.as_ref().map(|all| all.iter().map(new_key).collect::<Result<_, _>>());
        let kinds =
            [(input.oidc_ids.is_some(), LinkedIdentity::OIDC), (input.saml_ids.is_some(), LinkedIdentity::SAML)];
        let kinds = kinds.into_iter().filter(|(specified, _)| *specified).map(|(_, kind)| kind).collect();
        Ok(Self {
            certificates: certificates.transpose()?,
            ssh_keys: ssh_keys.transpose()?,
            linked_accounts: parse_linked_accounts(input)?,
            mentioned_kinds: kinds,
        })
    }

    /// Adds all identities. One that the user already has only gets its new label.
    pub(super) fn add(
        &self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        caller: &Caller,
    ) -> Result<(), HandlerError<IamError>> {
        let provenance = Provenance::Provisioning;
        for new in self.certificates.iter().flatten() {
            let added = user::add_certificate(tx, realm, id, new, provenance, caller)?.into_inner();
            map_link_result(added, || {
                format!(
                    "X509 certificate with subject '{}' is already bound to another user",
                    new.identity.subject.as_str()
                )
            })?;
        }
        for key in self.ssh_keys.iter().flatten() {
            let added = user::add_ssh_key(tx, realm, id, &key.ssh_key, provenance, caller)?.into_inner();
            map_link_result(added, || format!("SSH key '{}' already bound to another user", key.raw))?;
        }
        for new in &self.linked_accounts {
            let added = user::link_identity(tx, realm, id, new, provenance, caller)?.into_inner();
            map_link_result(added, || {
                let issuer = &new.issuer;
                let subject = &new.subject;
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
        user: &StoredRecord<Users>,
        caller: &Caller,
    ) -> Result<(), HandlerError<IamError>> {
        let realm = user.realm_id();
        let id = user.id();
        if let Some(retained) = &self.certificates {
            for old in user.row.certificates.iter().filter(|old| !retained.iter().any(|new| new.identity.matches(old)))
            {
                let identity = CertificateIdentity::from_names(&old.subject, &old.issuer);
                let identity = identity.map_err(|error| IamError::bad_request(error.to_string()))?;
                user::remove_certificate(tx, realm, id, &identity, caller).into_result()?;
            }
        }
        if let Some(retained) = &self.ssh_keys {
            for old in &user.row.ssh_keys {
                if !retained.iter().any(|key| key.ssh_key.key.fingerprint() == old.fingerprint) {
                    user::remove_ssh_key(tx, realm, id, &old.fingerprint, caller).into_result()?;
                }
            }
        }
        for old in user.row.linked.iter().filter(|old| self.mentioned_kinds.contains(&old.kind)) {
            if !self.linked_accounts.iter().any(|new| new.identity_key() == old.identity_key()) {
                user::unlink_identity(tx, realm, id, old, caller).into_result()?;
            }
        }
        self.add(tx, realm, id, caller)
    }
}

fn map_link_result<T>(
    outcome: Result<T, LinkIdentityError>,
    conflict_message: impl FnOnce() -> String,
) -> Result<(), HandlerError<IamError>> {
    outcome.map(drop).map_err(|error| match error {
        LinkIdentityError::Taken(_) => IamError::conflict(conflict_message()).into(),
        other => IamError::from(DomainError::from(other)).into(),
    })
}

/// Returns whether the request refers to this key: by its text, its fingerprint, or only its label.
fn is_matching_key(input: &SshKeyInput, key: &SshKey) -> bool {
    let by_value = input.value.as_deref().and_then(|text| parse_public_key(text).ok());
    match (by_value, &input.fingerprint, &input.display) {
        (Some(specified), ..) => specified.fingerprint() == key.fingerprint,
        (None, Some(fingerprint), _) => fingerprint.trim_end_matches('=') == key.fingerprint,
        (None, None, Some(label)) => *label == key.label,
        (None, None, None) => false,
    }
}

/// Removes the specified identities, ignoring those that the user does not have.
pub(super) fn remove(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    row: &User,
    input: &UserExtensionInput,
    caller: &Caller,
) -> Result<(), HandlerError<IamError>> {
    for entry in input.certificates.iter().flatten() {
        let identity = parse_certificate(entry)?;
        if row.certificates.iter().any(|old| identity.matches(old)) {
            user::remove_certificate(tx, realm, id, &identity, caller).into_result()?;
        }
    }
    for entry in input.ssh_keys.iter().flatten() {
        for key in row.ssh_keys.iter().filter(|key| is_matching_key(entry, key)) {
            user::remove_ssh_key(tx, realm, id, &key.fingerprint, caller).into_result()?;
        }
    }
    for entry in parse_linked_accounts(input)? {
        if row.linked.iter().any(|old| old.identity_key() == entry.identity_key()) {
            user::unlink_identity(tx, realm, id, &entry, caller).into_result()?;
        }
    }
    Ok(())
}
