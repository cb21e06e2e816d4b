//! Blocks one IdP of a SAML identity source, gives it rules of its own, or revokes the access of its users.

use raft_store_core::{EvaluatedTx, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Permission};
use woad_identity::authentication::session;
use woad_identity::transaction_step::{OperationError, TransactionStep as _};
use woad_identity::users::user::{LinkedIdentity, UserByLinkedIdentity};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RealmId, RecordKey as _, SourceId, UserId, unchecked};
use woad_settings::source_setting::{self, SourceSetting};
use zeroize::Zeroizing;

use super::idp_rules;
use super::idp_view::{build_index_prefix, find_known, load_saml_source};
use crate::create_update_delete::{SourceChange, SourceChangeError, save};
use crate::source::SourceConfig;

/// The number of linked identities whose users one transaction revokes.
const REVOCATION_BATCH_SIZE: usize = 25;

/// The reason why an IdP cannot be changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IdpChangeError {
    /// No SAML identity source has this ID.
    #[error("no such SAML identity source")]
    SourceNotFound,
    /// The source does not know the IdP.
    #[error(
        "the identity source has no identity provider with this entity ID: see woadctl source idp list; to name one that \
         Woad has not seen yet, edit the setting blocked_idps or idp_rules"
    )]
    IdpNotFound,
    /// The cursor was not returned by an earlier call.
    #[error("after must be the value of next in the previous response")]
    InvalidCursor,
}

impl ClassifiedError for IdpChangeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::SourceNotFound => (ErrorClass::NotFound, "no-such-identity-manager"),
            Self::IdpNotFound => (ErrorClass::NotFound, "no-such-idp"),
            Self::InvalidCursor => (ErrorClass::Invalid, "invalid-cursor"),
        }
    }
}

/// The change to one IdP. Fields that are `None` stay as they are.
#[derive(Clone, Copy, Debug, Default)]
pub struct IdpChange<'a> {
    /// Whether sign-ins at the IdP are rejected.
    pub blocked: Option<bool>,
    /// All its rules, each as `SETTING=VALUE`.
    pub rules: Option<&'a [String]>,
}

/// The result of one step of a revocation.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct RevocationProgress {
    /// The number of users whose sessions and tokens were revoked in this step.
    pub revoked: u64,
    /// The value of `after` for the next step; absent after the last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

fn reject(error: impl ClassifiedError) -> OperationError {
    OperationError::Rejected(error.into())
}

/// Loads the source, and checks that it knows the IdP. A mistyped entity ID would otherwise block nothing in silence.
fn load_source_of(
    tx: &Tx<'_>,
    (realm, id): (&RealmId, &SourceId),
    entity_id: &str,
    caller: &Caller,
) -> Result<SourceConfig, OperationError> {
    access::authorize(tx, realm, caller, Permission::Administer)?;
    let source = load_saml_source(tx, realm, id)?.ok_or_else(|| reject(IdpChangeError::SourceNotFound))?;
    let known = find_known(EvaluatedTx::new(tx).before(), &source, entity_id)?;
    known.map(|_| source).ok_or_else(|| reject(IdpChangeError::IdpNotFound))
}

/// Returns the change that replaces the lines of a setting that concern one IdP.
fn replace_lines(
    source: &SourceConfig,
    setting: &SourceSetting,
    entity_id: &str,
    new_lines: Vec<String>,
) -> (String, Option<Zeroizing<String>>) {
    let others = source.text(setting).lines().filter(|line| idp_rules::split_line(line).0 != entity_id);
    let lines: Vec<String> = others.map(str::to_owned).chain(new_lines).collect();
    (setting.name.to_owned(), Some(lines.join("\n").into()))
}

/// Lifts the blocks of an IdP in the realm's other sources.
fn unblock_elsewhere(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    entity_id: &str,
    caller: &Caller,
) -> Result<(), OperationError> {
    for other in SourceConfig::list(tx, &source.realm)? {
        if other.id != source.id && other.text(source_setting::BLOCKED_IDPS).lines().any(|line| line == entity_id) {
            let values = [replace_lines(&other, source_setting::BLOCKED_IDPS, entity_id, Vec::new())].into();
            save(tx, &other.realm, &other.id, &SourceChange { values, ..SourceChange::default() }, caller)
                .into_result()?;
        }
    }
    Ok(())
}

/// Updates the lines of the source's settings that concern one IdP.
///
/// # Errors
/// When the IdP is unknown, a rule is invalid, the caller lacks permission, or storage fails.
pub fn update(
    tx: &mut Tx<'_>,
    source_key: (&RealmId, &SourceId),
    entity_id: &str,
    change: IdpChange<'_>,
    caller: &Caller,
) -> Result<(), OperationError> {
    let source = load_source_of(tx, source_key, entity_id, caller)?;
    let mut source_change = SourceChange::default();
    if let Some(is_blocked) = change.blocked {
        let line = Vec::from_iter(is_blocked.then(|| entity_id.to_owned()));
        source_change.values.extend([replace_lines(&source, source_setting::BLOCKED_IDPS, entity_id, line)]);
        if !is_blocked {
            unblock_elsewhere(tx, &source, entity_id, caller)?;
        }
    }
    if let Some(rules) = change.rules {
        let to_line = |rule: &String| {
            let (setting, value) =
                idp_rules::parse_assignment(rule).map_err(|error| reject(SourceChangeError::from(error)))?;
            Ok::<_, OperationError>(format!("{entity_id} {}={value}", setting.name))
        };
        let lines = rules.iter().filter(|rule| !rule.is_empty()).map(to_line).collect::<Result<_, _>>()?;
        source_change.values.extend([replace_lines(&source, source_setting::IDP_RULES, entity_id, lines)]);
    }
    save(tx, &source.realm, &source.id, &source_change, caller).into_result()
}

/// Revokes the sessions and tokens of a batch of the users who have an identity at the IdP, however they last signed
/// in. The caller's own are revoked in the last step, so that they can finish.
///
/// # Errors
/// When the IdP is unknown, the caller lacks permission, or storage fails.
pub fn revoke_access(
    tx: &mut Tx<'_>,
    source_key: (&RealmId, &SourceId),
    entity_id: &str,
    after: Option<&str>,
    caller: &Caller,
) -> Result<RevocationProgress, OperationError> {
    let realm = load_source_of(tx, source_key, entity_id, caller)?.realm;
    let parse_cursor = |cursor: &str| {
        let (id, subject) = cursor.split_once(' ')?;
        Some((UserId::parse(id).ok()?, subject.to_owned()))
    };
    let mut cursor =
        after.map(|text| parse_cursor(text).ok_or_else(|| reject(IdpChangeError::InvalidCursor))).transpose()?;
    let prefix = build_index_prefix(&realm, entity_id);
    let is_at_idp = |identity: &&LinkedIdentity| identity.kind == LinkedIdentity::SAML && identity.issuer == entity_id;
    let start =
        cursor.clone().map(|(id, subject)| ((realm.clone(), prefix.1, prefix.2.clone(), subject), (realm.clone(), id)));
    // This read is not guarded: no identity can be linked to a blocked IdP's users any more.
    let page = EvaluatedTx::new(tx).before().page_index::<UserByLinkedIdentity>(
        &prefix,
        start.as_ref().map(|(index_key, record_key)| (index_key, record_key)),
        REVOCATION_BATCH_SIZE,
    )?;
    let mut users = Vec::new();
    // The index is ordered by subject, and has a user once for each of their identities.
    for user in &page {
        let subjects = || user.row.linked.iter().filter(is_at_idp).map(|identity| &identity.subject);
        let current = subjects().filter(|subject| cursor.as_ref().is_none_or(|(_, last)| *subject > last)).min();
        if current == subjects().min() && caller.user_id() != Some(user.id()) {
            users.push(user.id());
        }
        cursor = current.map(|subject| (user.id(), subject.clone())).or(cursor);
    }
    let next = cursor.filter(|_| page.len() == REVOCATION_BATCH_SIZE).map(|(id, subject)| format!("{id} {subject}"));
    if let Some(id) = caller.user_id().filter(|_| next.is_none()) {
        let own = unchecked::user::get(tx, &realm, id)?;
        users.extend(own.is_some_and(|own| own.row.linked.iter().any(|identity| is_at_idp(&identity))).then_some(id));
    }
    for id in &users {
        let _ = session::revoke_all_access(tx, &realm, *id, caller)?;
    }
    Ok(RevocationProgress { revoked: users.len() as u64, next })
}
