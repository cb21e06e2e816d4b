//! Imports users and their identities.

use std::collections::BTreeSet;

use raft_store_core::AbortError;
use serde_json::{Map, Value};
use woad_admin_api::import::{ImportRecordKind, ImportedUser, MFA_GROUP};
use woad_admin_api::user::{Certificate, LinkedAccount, SshKey, UserFields};
use woad_http::{Problem, UnavailableError};
use woad_identity::authentication::factor::{Passkey, TotpSecret};
use woad_identity::authentication::password::{self, PasswordError, PasswordHash};
use woad_identity::lifecycle::import::{self, ImportedFactors, LedgerEntry};
use woad_identity::realms::realm::Realm;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::group;
use woad_identity::users::user::{self, Authority, IdentityKey, Provenance, UserPatch};
use woad_identity::{RecordKey, SourceId, UserId};

use super::{ComparisonResult, ImportError, ImportedRecord, Importer, decode_base64, describe_differences, reject};
use crate::call::ClusterCall;
use crate::users::{self, UserRef, linked_identities};

/// The password to import for a user. It is prepared before the transaction, because that may require hashing.
#[derive(Default)]
pub(super) struct PreparedPassword {
    hash: Option<PasswordHash>,
    /// The reason why the password is weak, or why the user is imported without it.
    note: Option<String>,
}

impl PreparedPassword {
    pub(super) async fn prepare(call: &ClusterCall, realm: &Realm, kind: &ImportRecordKind) -> Result<Self, Problem> {
        let ImportRecordKind::User(imported) = kind else { return Ok(Self::default()) };
        let without_password =
            |reason: &dyn std::fmt::Display| Ok(Self { hash: None, note: Some(format!("without password: {reason}")) });
        let mut note = None;
        let hash = match (&imported.password_hash, &imported.fields.password) {
            (Some(hash), _) => match PasswordHash::parse(&hash.0) {
                Ok(hash) => hash,
                Err(reason) => return without_password(&reason),
            },
            (None, Some(plain)) => match password::check_policy(
                realm,
                &users::create::to_password_policy_user(&users::fields::build_patch(&imported.fields)),
                &plain.0,
            ) {
                Ok(()) => users::password::hash_password(call, plain).await?,
                // A hashed password may be just as weak, and is imported too.
                Err(
                    reason @ (PasswordError::TooShort(_)
                    | PasswordError::TooCommon
                    | PasswordError::BasedOnPersonalData
                    | PasswordError::PatternMismatch),
                ) if imported.is_existing_password => {
                    note = Some(format!("has a weak password, which is kept: {reason}"));
                    users::password::hash_password(call, plain).await?
                }
                Err(reason) => return without_password(&reason),
            },
            (None, None) => return Ok(Self::default()),
        };
        if let Some(default_password) = &imported.known_password {
            let verified = call.services.password_pool.verify(hash.clone(), default_password.0.clone()).await;
            if verified.map_err(UnavailableError::from)?.matches {
                return without_password(&"the user still has the publicly known default password");
            }
        }
        Ok(Self { hash: Some(hash), note })
    }
}

/// Returns the reason why one field, or one list entry, is invalid.
fn find_field_error(name: &str, value: Value) -> Option<String> {
    let single_field = serde_json::from_value::<UserFields>(Map::from_iter([(name.to_owned(), value)]).into());
    single_field
        .ok()
        .and_then(|single_field| users::fields::build_patch(&single_field).validate().err())
        .map(|invalid| invalid.to_string())
}

/// Builds a patch without the invalid fields and adds a note for each, so that a malformed phone number does not
/// prevent the import of an account.
fn drop_invalid_fields(fields: &UserFields, notes: &mut Vec<String>) -> UserPatch {
    let full_patch = users::fields::build_patch(fields);
    let (Err(_), Ok(Value::Object(mut field_values))) = (full_patch.validate(), serde_json::to_value(fields)) else {
        return full_patch;
    };
    let mut is_valid = |name: &str, value: Value| {
        find_field_error(name, value).map(|reason| notes.push(format!("left out: {reason}"))).is_none()
    };
    field_values.retain(|name, value| match value {
        _ if name == "user_name" => true,
        Value::Array(entries) => {
            // Validate each entry together with the earlier ones, because two entries may conflict.
            for entry in std::mem::take(entries) {
                entries.push(entry);
                if !is_valid(name, entries.clone().into()) {
                    entries.pop();
                }
            }
            true
        }
        value => is_valid(name, value.clone()),
    });
    serde_json::from_value(field_values.into()).map_or(full_patch, |fields| users::fields::build_patch(&fields))
}

/// Parses a certificate. If the PEM text and the names disagree, the names win, as they did at the source. Old rows
/// have PEM text and no issuer.
fn parse_certificate(input: &Certificate) -> Result<user::NewCertificate, Problem> {
    let parse_from_names =
        || linked_identities::parse_certificate(&Certificate { pem: String::new(), ..input.clone() });
    let parse_from_pem = || {
        linked_identities::parse_certificate(&Certificate {
            subject: String::new(),
            issuer: String::new(),
            ..input.clone()
        })
    };
    linked_identities::parse_certificate(input)
        .or_else(|_| if input.issuer.is_empty() { parse_from_pem() } else { parse_from_names() })
}

fn parse_factors(imported: &ImportedUser) -> Result<ImportedFactors, ImportError> {
    let passkeys = imported.passkeys.iter().map(|passkey| {
        let rp_id = passkey.rp_id.clone();
        let label = passkey.label.clone();
        let counter = passkey.counter;
        let signs_in_alone = passkey.signs_in_alone;
        Ok(Passkey {
            id: decode_base64(&passkey.id)?,
            key: decode_base64(&passkey.key)?,
            rp_id,
            label,
            counter,
            signs_in_alone,
            ..Passkey::default()
        })
    });
    Ok(ImportedFactors {
        mfa_required: imported.second_factor,
        totp_secret: imported
            .totp_seed
            .as_ref()
            .map(|seed| decode_base64(&seed.0).map(TotpSecret::from_imported))
            .transpose()?,
        passkeys: passkeys.collect::<Result<_, ImportError>>()?,
    })
}

impl Importer<'_, '_, '_> {
    fn parse_user(
        &self,
        imported: &ImportedUser,
        password: &PreparedPassword,
        notes: &mut Vec<String>,
    ) -> Result<import::ImportedUser, ImportError> {
        let id = match &imported.fields.id {
            // Any other spelling of the ID would change the user's `sub`.
            Some(text) => UserId::parse(text).ok().filter(|id| id.to_string() == *text),
            None => Some(UserId::from_random(self.first_id_bytes())),
        };
        Ok(import::ImportedUser {
            id: id.ok_or_else(|| reject(
                "the ID is not a lower-case UUID, and is not replaced, because applications know the user by it; to \
                 import the user with a new `sub`, change the ID at the source",
            ))?,
            fields: drop_invalid_fields(&imported.fields, notes),
            created_ms: imported.created_ms,
            end_time_ms: imported.fields.end_time_ms.unwrap_or_default(),
            last_login_ms: imported.last_login_ms,
            aup_signed_ms: imported.signed_ms,
            password: password.hash.clone(),
            is_password_temporary: imported.temporary,
            factors: parse_factors(imported)?,
        })
    }

    /// Finds the existing account that belongs to this user.
    fn find_existing_user(&self, imported: &ImportedUser) -> Result<Option<UserId>, ImportError> {
        let access = self.call.authorize_read(self.tx, &self.realm.key)?;
        let mut matches = Vec::new();
        match imported.same_as.as_deref().map(UserRef::parse_lenient) {
            Some(UserRef::Id(id)) => matches.extend(access.user(id)?),
            Some(UserRef::Name(name)) => matches.extend(access.user_by_name(&name)?),
            None => {}
        }
        for certificate in imported
            .same_as_holder_of
            .iter()
            .filter_map(|certificate| linked_identities::parse_certificate(certificate).ok())
        {
            matches.extend(access.user_by_identity(certificate.identity.normalised().identity_key())?);
        }
        if matches.iter().map(RecordKey::id).collect::<BTreeSet<_>>().len() > 1 {
            let names: BTreeSet<_> = matches.iter().map(|user| user.row.user_name.as_str()).collect();
            return Err(reject(format!(
                "several existing accounts have this user's certificates: {}",
                Vec::from_iter(names).join(", ")
            )));
        }
        let Some(existing) = matches.pop() else { return Ok(None) };
        let has_expired = imported.fields.end_time_ms.is_some_and(|end| end <= raft_store_core::Read::now(self.tx).0);
        if (imported.fields.active == Some(false) || has_expired) && existing.row.status()? == user::UserStatus::Active
        {
            return Err(reject(format!(
                "is suspended or expired at the source, but matches the active user {} here",
                existing.row.user_name
            )));
        }
        Ok(Some(existing.key.1))
    }

    pub(super) fn import_user(
        &mut self,
        imported: &ImportedUser,
        password: &PreparedPassword,
    ) -> Result<ImportedRecord, ImportError> {
        let suspended = imported.fields.active == Some(false);
        if let Some(existing) = self.find_existing_user(imported)? {
            return Ok(ImportedRecord { already_existed: true, id: existing.0, suspended, notes: Vec::new() });
        }
        let mut notes = Vec::from_iter(password.note.clone());
        let user = self.parse_user(imported, password, &mut notes)?;
        let mfa_group = imported.must_add_factor.then(|| self.ensure_mfa_group()).transpose()?;
        notes.extend(import::create_user(self.tx, &self.realm, &user, self.caller).into_result()?);
        if let Some(group) = mfa_group {
            notes.push(format!("must add a second factor, as a member of the group {MFA_GROUP}"));
            let added =
                group::add_member(self.tx, &self.realm.key, user.id, group, None, Provenance::Import, self.caller);
            // A new user can always join a top-level group. If not, the account must not be committed without it.
            added?.into_inner().map_err(|_| AbortError::corrupt("membership in the group that requires MFA"))?;
        }
        if let Some((source, external_id)) = &imported.manager {
            let source = SourceId::parse(source).ok();
            let to = source.as_ref().map(|source| (source, external_id.as_str()));
            let moved =
                woad_identity_sources::move_user(self.tx, &self.realm.key, user.id, to, self.caller)?.into_inner();
            notes.extend(moved.err().map(|reason| format!("is not linked to an identity source here: {reason}")));
        }
        Ok(ImportedRecord { already_existed: false, id: user.id.0, suspended, notes })
    }

    pub(super) fn compare_user(
        &mut self,
        imported: &ImportedUser,
        password: &PreparedPassword,
        key: &str,
        entry: LedgerEntry,
    ) -> ComparisonResult {
        let realm = self.realm.key.clone();
        let suspended = imported.fields.active == Some(false);
        if suspended && !entry.suspended {
            user::suspend(self.tx, &realm, UserId(entry.id), self.caller).into_result()?;
        }
        if suspended != entry.suspended {
            self.ledger.record(self.tx, key, LedgerEntry { suspended, ..entry })?;
        }
        if suspended && !entry.suspended {
            return Ok(Some("was suspended at the source since the last import, and is now suspended here".to_owned()));
        }
        let user = self.parse_user(imported, password, &mut Vec::new())?;
        Ok(describe_differences(import::diff_user(self.tx, &realm, &user, entry, self.caller)?))
    }

    pub(super) fn import_certificate(
        &mut self,
        user: &str,
        certificate: &Certificate,
    ) -> Result<ImportedRecord, ImportError> {
        let id = self.resolve_user(user)?;
        let new = parse_certificate(certificate)?;
        if self.has_identity(id, new.identity.normalised().identity_key())? {
            return Ok(ImportedRecord { already_existed: true, ..ImportedRecord::default() });
        }
        ImportedRecord::from_create_result(
            user::add_certificate(self.tx, &self.realm.key, id, &new, Provenance::Import, self.caller).into_result(),
        )
    }

    pub(super) fn import_ssh_key(&mut self, user: &str, key: &SshKey) -> Result<ImportedRecord, ImportError> {
        let id = self.resolve_user(user)?;
        let new = linked_identities::parse_ssh_key(key)?;
        ImportedRecord::from_create_result(
            user::add_ssh_key(self.tx, &self.realm.key, id, &new, Provenance::Import, self.caller).into_result(),
        )
    }

    pub(super) fn import_linked_account(
        &mut self,
        user: &str,
        account: &LinkedAccount,
    ) -> Result<ImportedRecord, ImportError> {
        let id = self.resolve_user(user)?;
        let new = linked_identities::to_linked_identity(account);
        ImportedRecord::from_create_result(
            user::link_identity(self.tx, &self.realm.key, id, &new, Provenance::Import, self.caller).into_result(),
        )
    }

    pub(super) fn import_authority(&mut self, user: &str, authority: Authority) -> Result<ImportedRecord, ImportError> {
        let id = self.resolve_user(user)?;
        ImportedRecord::from_create_result(
            user::grant_authority(self.tx, &self.realm.key, id, authority, self.caller).into_result(),
        )
    }

    fn has_identity(&self, id: UserId, identity: IdentityKey) -> Result<bool, ImportError> {
        Ok(self
            .call
            .authorize_read(self.tx, &self.realm.key)?
            .user_by_identity(identity)?
            .is_some_and(|holder| holder.id() == id))
    }

    /// Returns whether a user still has an item that was imported for them. Other kinds of record are not looked up.
    pub(super) fn is_still_present(&self, kind: &ImportRecordKind) -> Result<bool, ImportError> {
        let access = self.call.authorize_read(self.tx, &self.realm.key)?;
        let load_user = |user: &str| {
            Ok::<_, ImportError>(access.user(self.resolve_user(user)?)?.map_or_default(|stored| stored.row))
        };
        Ok(match kind {
            ImportRecordKind::Certificate { user, certificate } => self.has_identity(
                self.resolve_user(user)?,
                parse_certificate(certificate)?.identity.normalised().identity_key(),
            )?,
            ImportRecordKind::SshKey { user, ssh_key } => {
                let key = linked_identities::parse_ssh_key(ssh_key)?.key;
                load_user(user)?.ssh_keys.iter().any(|existing| existing.fingerprint == key.fingerprint())
            }
            ImportRecordKind::LinkedAccount { user, account } => self.has_identity(
                self.resolve_user(user)?,
                linked_identities::to_linked_identity(account).identity_key(),
            )?,
            ImportRecordKind::Membership { user, group, .. } => {
                access.membership(self.resolve_user(user)?, self.resolve_group(group)?)?.is_some()
            }
            ImportRecordKind::Manager { user, group } => {
                access.managed_groups(self.resolve_user(user)?)?.contains(&self.resolve_group(group)?)
            }
            ImportRecordKind::Administrator { user } => load_user(user)?.administrator,
            ImportRecordKind::Reader { user } => load_user(user)?.reader,
            ImportRecordKind::Owner { user, client } => {
                access.owners(&self.resolve_client(client)?)?.contains(&self.resolve_user(user)?)
            }
            _ => true,
        })
    }
}
