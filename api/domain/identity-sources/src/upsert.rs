//! Writes an identity source's data for a user to their account. Only differences are written.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::unchecked::user as domain_user;
use woad_identity::users::user::{
    self, CreateUserError, Email, LinkedIdentity, NewUser, Provenance, SourceLink, User, UserPatch, UserStatus, Users,
};
use woad_identity::{Caller, RecordKey as _, UserId};
use woad_settings::source_setting;

use crate::account_matching::{AccountMatch, NoAccountReason, match_account};
use crate::groups::{self, ResolvedGroup};
use crate::mapping::MappedUser;
use crate::missing_user::set_missing;
use crate::move_user::reassign_user;
use crate::profile::MappableField;
use crate::source::SourceConfig;
use crate::user_names;

const UPSTREAM: Provenance = Provenance::IdentitySource;

/// The input for creating or updating a user from an identity source.
#[derive(Clone, Copy, Debug)]
pub struct UpsertRequest<'a> {
    /// The user as mapped from the source's data.
    pub user: &'a MappedUser,
    /// The user's groups, already [resolved](crate::resolve_group_path()), or `None` to leave them unchanged.
    pub groups: Option<&'a [ResolvedGroup]>,
    /// The upstream account with which the user authenticated.
    pub account: Option<&'a LinkedIdentity>,
    /// The ID for a new account if the user has none, or `None` to create no account.
    pub new_user_id: Option<UserId>,
    /// When the source was queried, in cluster time in ms.
    pub fetched_at_ms: u64,
    /// Whether an inactive user is suspended immediately.
    pub allow_suspend: bool,
}

/// The effect of an upsert on a user's account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AccountChange {
    /// Nothing changed.
    Unchanged,
    /// The account was updated.
    Changed,
    /// The account was created.
    Created,
    /// The account was moved to this identity source.
    Moved,
    /// The user was suspended.
    Suspended,
    /// The user is due to be suspended, but has not been yet.
    SuspensionDue,
    /// The user has no account.
    Skipped(NoAccountReason),
}

/// The result of [`upsert_user()`].
#[derive(Clone, Debug)]
pub struct UpsertOutcome {
    /// The effect on the user's account.
    pub change: AccountChange,
    /// The ID of the user's account.
    pub user: Option<UserId>,
    /// Notes on values that could not be imported unchanged.
    pub notes: Vec<String>,
    /// Whether more changes remain than fit into one transaction. If so, repeat the call with the same input.
    pub has_more: bool,
}

impl UpsertOutcome {
    const fn new(outcome: AccountChange, user: Option<UserId>) -> Self {
        Self { change: outcome, user, notes: Vec::new(), has_more: false }
    }
}

/// Updates or creates a user's account. The caller must have checked that the source's settings [are
/// current](SourceConfig::is_current), and commits if anything was written.
///
/// # Errors
/// When the source lacks the permission, or storage fails.
pub fn upsert_user(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    update: &UpsertRequest<'_>,
    caller: &Caller,
) -> Result<UpsertOutcome, AbortError> {
    let actor = source.as_caller(caller);
    let skip = |reason| Ok(UpsertOutcome::new(AccountChange::Skipped(reason), None));
    let mut notes = Vec::new();
    let (user, outcome) = match match_account(tx, source, update.user, update.account)? {
        Err(reason) => return skip(reason),
        Ok(AccountMatch::Linked(user)) => return Ok(UpsertOutcome::new(AccountChange::Unchanged, Some(user.id()))),
        Ok(AccountMatch::Managed(user)) => (user, AccountChange::Unchanged),
        Ok(AccountMatch::Movable(_) | AccountMatch::NotFound) if !update.user.active => {
            return skip(NoAccountReason::Inactive);
        }
        Ok(AccountMatch::Movable(user)) => {
            match reassign_user(tx, &user, Some((source, &update.user.external_id)), &actor)? {
                Some(user) => (user, AccountChange::Moved),
                None => return skip(NoAccountReason::IdTaken),
            }
        }
        Ok(AccountMatch::NotFound) => match create_user(tx, realm, source, update, &actor)? {
            Ok(user) => (user, AccountChange::Created),
            Err(reason) => return skip(reason),
        },
    };
    // A synchronisation does not query the endpoint, and therefore brings no groups where there is one.
    let is_found = !source.has_endpoint() || update.groups.is_some();
    let user = if is_found && update.user.active {
        set_missing(tx, source, user, false, update.fetched_at_ms, caller)?
    } else {
        user
    };
    let id = user.id();
    let managed = user.row.managed.as_deref();
    if managed.is_some_and(|managed| update.fetched_at_ms < managed.read_ms) {
        return Ok(UpsertOutcome::new(outcome, Some(id)));
    }
    if !update.user.active {
        let outcome = match (managed.is_some_and(|managed| managed.suspended), update.allow_suspend) {
            (true, _) => AccountChange::Unchanged,
            (false, false) => AccountChange::SuspensionDue,
            (false, true) => suspend_user(tx, source, id, update.fetched_at_ms, &mut notes, caller)?,
        };
        return Ok(UpsertOutcome { notes, ..UpsertOutcome::new(outcome, Some(id)) });
    }
    if let Some(account) = update.account
        && let Err(error) = user::link_identity(tx, &realm.key, id, account, UPSTREAM, &actor)?.into_inner()
    {
        notes.push(error.to_string());
    }
    let (changed, has_more) = sync_user(tx, realm, source, &user, update, &mut notes, &actor)?;
    let outcome = if changed && outcome == AccountChange::Unchanged { AccountChange::Changed } else { outcome };
    Ok(UpsertOutcome { change: outcome, user: Some(id), notes, has_more })
}

/// Creates the user record. Apart from the default groups, memberships are added afterwards.
fn create_user(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    update: &UpsertRequest<'_>,
    actor: &Caller,
) -> Result<Result<StoredRecord<Users>, NoAccountReason>, AbortError> {
    let Some(id) = update.new_user_id else { return Ok(Err(NoAccountReason::UnknownUser)) };
    if update.account.map(|account| domain_user::is_identity_of_erased_user(tx, &realm.key, account)).transpose()?
        == Some(true)
    {
        return Ok(Err(NoAccountReason::Erased));
    }
    let email = update.user.verified_email();
    let is_taken = email.map(|email| is_email_taken(tx, realm, source, email, id)).transpose()? == Some(true);
    if is_taken && source.text(source_setting::EQUAL_ADDRESSES) == "refuse" {
        return Ok(Err(NoAccountReason::EmailTaken));
    }
    let Some(name) = user_names::find_available(tx, source, &update.user.login, None)? else {
        return Ok(Err(NoAccountReason::NameTaken));
    };
    let mut managed =
        SourceLink { authenticated_ms: tx.now().0, login: update.user.login.clone(), ..SourceLink::default() };
    let mut fields = build_patch(
        tx,
        realm,
        source,
        PatchTarget { id, row: &User::default() },
        update.user,
        &mut managed,
        &mut Vec::new(),
    )?;
    fields.user_name = Some(name);
    let created =
        match user::create(tx, realm, &NewUser { id, fields, provenance: UPSTREAM }, None, actor)?.into_inner() {
            Ok(created) => created,
            Err(CreateUserError::Erased) => return Ok(Err(NoAccountReason::Erased)),
            Err(CreateUserError::NameTaken) => return Ok(Err(NoAccountReason::NameTaken)),
            Err(CreateUserError::EmailTaken) => return Ok(Err(NoAccountReason::EmailTaken)),
            Err(_) => return Ok(Err(NoAccountReason::Invalid)),
        };
    managed.source_id = source.id.to_string();
    managed.external_id.clone_from(&update.user.external_id);
    // No user has this external ID; otherwise account matching would have found them.
    let created = domain_user::set_source_link(tx, &created, Some(managed))?
        .map_err(|_| AbortError::corrupt("external id at an identity source"))?;
    groups::join_defaults(tx, source, id, actor)?;
    Ok(Ok(created))
}

/// Returns whether another user has this email address and it cannot be shared.
pub(crate) fn is_email_taken(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    email: &str,
    user_id: UserId,
) -> Result<bool, AbortError> {
    let can_share = source.text(source_setting::EQUAL_ADDRESSES) == "share" && !realm.row.email_unique;
    let mut holders = if can_share { Vec::new() } else { domain_user::find_by_email(tx, &realm.key, email)? };
    holders.extend(domain_user::find_by_name(tx, &realm.key, email)?);
    Ok(holders.iter().any(|holder| holder.id() != user_id))
}

/// The user to whom a patch applies.
#[derive(Clone, Copy)]
struct PatchTarget<'a> {
    id: UserId,
    /// The current record, which is empty for a new user.
    row: &'a User,
}

/// Builds the patch that applies the source's values to a record, and records in `managed` which fields the source then
/// manages. Users may fill in a field for which the source has no value; it is cleared only if its value came from the
/// source.
fn build_patch(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    target: PatchTarget<'_>,
    user: &MappedUser,
    managed: &mut SourceLink,
    notes: &mut Vec<String>,
) -> Result<UserPatch, AbortError> {
    let PatchTarget { id, row } = target;
    let mut patch = UserPatch {
        assurance: user.assurance.clone(),
        home_organization: user.home_organization.clone(),
        ..UserPatch::default()
    };
    if let Some(upstream) = &user.attributes {
        let is_local = |attribute: &&user::Attribute| {
            attribute.provenance != UPSTREAM.to_stored() && upstream.iter().all(|other| other.name != attribute.name)
        };
        // The source's value confirms the same value that the user has entered.
        let confirmed = upstream.iter().map(|new| user::Attribute { provenance: UPSTREAM.to_stored(), ..new.clone() });
        let merged: Vec<_> = row.attributes.iter().filter(is_local).cloned().chain(confirmed).collect();
        let is_same = |new: &user::Attribute| {
            let same_value = row.attributes.iter().find(|old| (&old.name, &old.value) == (&new.name, &new.value));
            same_value.is_some_and(|old| old.is_self_entered() == new.is_self_entered())
        };
        patch.attributes = (merged.len() != row.attributes.len() || !merged.iter().all(is_same)).then_some(merged);
    }
    let Some(profile) = &user.profile else { return Ok(patch) };
    let before = std::mem::replace(&mut managed.fields, vec!["userName".to_owned(), "externalId".to_owned()]);
    patch.external_id = Some(user.external_id.clone());
    for (field, value) in &profile.values {
        let attribute = field.scim_attribute().to_owned();
        let mut value = value.as_str();
        if *field == MappableField::Email {
            // An address outside the scopes of a federation's IdP neither replaces nor removes the stored one.
            let trusts_scoped =
                source.is_on(source_setting::FEDERATION) && source.is_on(source_setting::TRUST_ADDRESSES);
            if trusts_scoped && !value.is_empty() && user.verified_email().is_none() {
                managed.fields.extend(before.contains(&attribute).then_some(attribute));
                continue;
            }
            value = user.verified_email().unwrap_or_default();
            let has_email = row.emails.iter().any(|email| fold::email(&email.value) == fold::email(value));
            if !value.is_empty() && !has_email && is_email_taken(tx, realm, source, value, id)? {
                notes.push("the email address was skipped: another user has it".to_owned());
                value = "";
            }
        }
        if !value.is_empty() || before.contains(&attribute) {
            field.set(value, row, &mut patch);
        }
        if !value.is_empty() && !managed.fields.contains(&attribute) {
            managed.fields.push(attribute);
        }
    }
    if let Some(emails) = &mut patch.emails {
        let upstream = emails.first().map(|email| fold::email(&email.value));
        let is_local =
            |stored: &&Email| stored.provenance != UPSTREAM.to_stored() && Some(fold::email(&stored.value)) != upstream;
        let local = row.emails.iter().filter(is_local);
        emails.extend(local.map(|email| Email { primary: email.primary && upstream.is_none(), ..email.clone() }));
    }
    Ok(patch)
}

/// Writes the values, status and groups of a user who is active at the source. Returns whether anything changed and
/// whether more changes remain.
fn sync_user(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    source: &SourceConfig,
    user: &StoredRecord<Users>,
    update: &UpsertRequest<'_>,
    notes: &mut Vec<String>,
    actor: &Caller,
) -> Result<(bool, bool), AbortError> {
    let id = user.id();
    let mapped = update.user;
    if source.is_on(source_setting::SCIM) {
        return Ok((false, false));
    }
    let mut managed = user.row.managed.as_deref().cloned().unwrap_or_default();
    let mut fields = build_patch(tx, realm, source, PatchTarget { id, row: &user.row }, mapped, &mut managed, notes)?;
    if mapped.profile.is_some() {
        if managed.login != mapped.login {
            fields.user_name = user_names::find_available(tx, source, &mapped.login, Some(id))?;
            match fields.user_name {
                Some(_) => managed.login.clone_from(&mapped.login),
                None => notes.push("the new user name is taken".to_owned()),
            }
        }
        // The external ID can differ only if the user was matched by something else.
        if domain_user::find_by_identity(tx, &realm.key, SourceLink::external_id_key(&source.id, &mapped.external_id))?
            .is_none()
        {
            managed.external_id.clone_from(&mapped.external_id);
        }
        if managed.suspended {
            let _ = user::resume(tx, &realm.key, id, actor)?;
            managed.suspended = false;
            managed.suspended_locally = false;
        }
    }
    if let Err(error) = user::update(tx, realm, id, &fields, None, UPSTREAM, actor)?.into_inner() {
        notes.push(format!("the user record was not updated: {error}"));
    }
    let memberships = match update.groups {
        Some(resolved) => {
            let retained =
                groups::list_retained(tx, source, mapped.groups.as_deref().unwrap_or_default(), &managed.groups)?;
            groups::sync_memberships(
                tx,
                &realm.key,
                id,
                &[resolved, &retained].concat(),
                &mut managed.groups,
                notes,
                actor,
            )?
        }
        None => groups::MembershipSyncResult::default(),
    };
    let now = domain_user::get(tx, &realm.key, id)?.ok_or_else(|| AbortError::corrupt("user"))?;
    let changed = memberships.changed || now.row != user.row || now.row.managed.as_deref() != Some(&managed);
    if changed {
        managed.read_ms = update.fetched_at_ms;
        // Cannot fail with `DuplicateKeyError`: the ID was looked up above.
        let _ = domain_user::set_source_link(tx, &now, Some(managed))?;
    }
    Ok((changed, memberships.has_more))
}

/// Suspends one of the source's users on the source's behalf, unless data read after `read_ms` has been stored for
/// them.
///
/// # Errors
/// When the source lacks the permission, or storage fails.
pub fn suspend_user(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    id: UserId,
    read_ms: u64,
    notes: &mut Vec<String>,
    caller: &Caller,
) -> Result<AccountChange, AbortError> {
    let is_due = |managed: &SourceLink| !managed.suspended && managed.read_ms <= read_ms;
    if !source.find_user(tx, id)?.is_some_and(|user| user.row.managed.as_deref().is_some_and(is_due)) {
        return Ok(AccountChange::Unchanged);
    }
    match user::suspend(tx, &source.realm, id, &source.as_caller(caller))?.into_inner() {
        Ok(user) if user.row.status()? == UserStatus::Suspended => {
            let managed = user.row.managed.as_deref().map(|managed| SourceLink { read_ms, ..managed.clone() });
            let _ = domain_user::set_source_link(tx, &user, managed)?;
            Ok(AccountChange::Suspended)
        }
        Ok(_) => Ok(AccountChange::Unchanged),
        Err(error) => {
            notes.push(format!("{id} was not suspended: {error}"));
            Ok(AccountChange::Unchanged)
        }
    }
}

/// Records that a user has just signed in through this source, if they belong to it. Returns the updated user.
///
/// # Errors
/// When storage fails.
pub fn record_sign_in(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    user: StoredRecord<Users>,
) -> Result<StoredRecord<Users>, AbortError> {
    let now = tx.now().0;
    // Skip the write until a hundredth of the validity period has passed.
    let validity_setting =
        if source.kind.is_provider() { source_setting::REAUTH_INTERVAL } else { source_setting::KEEP_FOR };
    let is_due = |managed: &&SourceLink| {
        source.duration_ms(validity_setting) != 0
            && managed.authenticated_ms + source.duration_ms(validity_setting) / 100 <= now
    };
    let Some(managed) = user.row.managed.as_deref().filter(|_| user.row.is_from_source(&source.id)).filter(is_due)
    else {
        return Ok(user);
    };
    let managed = SourceLink { authenticated_ms: now, ..managed.clone() };
    Ok(domain_user::set_source_link(tx, &user, Some(managed))?.unwrap_or(user))
}
