//! Writes an identity source's data for a user to their account. Only differences are written.

use raft_store_core::{Abort, Read as _, Stored, Tx};
use woad_identity::domain::user as people;
use woad_identity::realm::Realms;
use woad_identity::text::fold;
use woad_identity::user::{
    self, CreateUserError, Email, LinkedIdentity, Managed, NewUser, Provenance, Status, User, UserPatch, Users,
};
use woad_identity::{Caller, UserId};
use woad_settings::idm;

use crate::groups::{self, Placed};
use crate::mapping::Person;
use crate::moving::hand_over;
use crate::names;
use crate::presence::set_missing;
use crate::profile::Field;
use crate::recognise::{Known, LeftOut, recognise};
use crate::source::Source;

const THEIRS: Provenance = Provenance::Upstream;

/// The input for creating or updating a user from an identity source.
#[derive(Clone, Copy, Debug)]
pub struct Update<'a> {
    /// The user as mapped from the source's data.
    pub person: &'a Person,
    /// The user's groups, already [resolved](groups::place), or `None` to leave them unchanged.
    pub groups: Option<&'a [Placed]>,
    /// The upstream account with which the user authenticated.
    pub account: Option<&'a LinkedIdentity>,
    /// The ID for a new account if the user has none, or `None` to create no account.
    pub fresh_id: Option<UserId>,
    /// When the source was queried, in cluster time in ms.
    pub read_ms: u64,
    /// Whether an inactive user is suspended immediately.
    pub suspends: bool,
}

/// The effect of an upsert on a user's account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Nothing changed.
    Same,
    /// The account was updated.
    Changed,
    /// The account was created.
    Created,
    /// The account was moved to this identity source.
    Moved,
    /// The user was suspended.
    Suspended,
    /// The user is due to be suspended, but has not been yet.
    Leaves,
    /// The user has no account.
    LeftOut(LeftOut),
}

/// The result of [`take()`].
#[derive(Clone, Debug)]
pub struct Taken {
    /// The effect on the user's account.
    pub outcome: Outcome,
    /// The ID of the user's account.
    pub user: Option<UserId>,
    /// Notes on values that could not be imported unchanged.
    pub notes: Vec<String>,
    /// Whether more changes remain than fit into one transaction. If so, repeat the call with the same input.
    pub more: bool,
}

impl Taken {
    const fn new(outcome: Outcome, user: Option<UserId>) -> Self {
        Self { outcome, user, notes: Vec::new(), more: false }
    }
}

/// Updates or creates a user's account. The caller must have checked that the source's settings [are
/// current](Source::is_current), and commits if anything was written.
///
/// # Errors
/// When storage fails.
pub fn take(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    update: &Update<'_>,
    caller: &Caller,
) -> Result<Taken, Abort> {
    let by = source.acting(caller);
    let left_out = |why| Ok(Taken::new(Outcome::LeftOut(why), None));
    let mut notes = Vec::new();
    let (person, outcome) = match recognise(tx, source, update.person, update.account)? {
        Err(why) => return left_out(why),
        Ok(Known::Linked(person)) => return Ok(Taken::new(Outcome::Same, Some(person.key.1))),
        Ok(Known::Own(person)) => (person, Outcome::Same),
        Ok(Known::Moving(_) | Known::New) if !update.person.active => return left_out(LeftOut::Inactive),
        Ok(Known::Moving(person)) => match hand_over(tx, &person, Some((source, &update.person.external_id)), &by)? {
            Some(person) => (person, Outcome::Moved),
            None => return left_out(LeftOut::IdTaken),
        },
        Ok(Known::New) => match create(tx, realm, source, update, &by)? {
            Ok(person) => (person, Outcome::Created),
            Err(why) => return left_out(why),
        },
    };
    // A synchronisation does not query the endpoint, and therefore brings no groups where there is one.
    let is_found = !source.has_endpoint() || update.groups.is_some();
    let person = if is_found && update.person.active {
        set_missing(tx, source, person, false, update.read_ms, caller)?
    } else {
        person
    };
    let (id, managed) = (person.key.1, person.row.managed.as_deref().cloned().unwrap_or_default());
    if update.read_ms < managed.read_ms {
        return Ok(Taken::new(outcome, Some(id)));
    }
    if !update.person.active {
        let outcome = match (managed.suspended, update.suspends) {
            (true, _) => Outcome::Same,
            (false, false) => Outcome::Leaves,
            (false, true) => suspend(tx, source, (id, update.read_ms), &mut notes, caller)?,
        };
        return Ok(Taken { notes, ..Taken::new(outcome, Some(id)) });
    }
    if let Some(account) = update.account
        && let Err(refused) = user::link_identity(tx, &realm.key, id, account, THEIRS, &by)?.into_inner()
    {
        notes.push(refused.to_string());
    }
    let (changed, more) = follow(tx, realm, source, (&person, managed), update, &mut notes, &by)?;
    let outcome = if changed && outcome == Outcome::Same { Outcome::Changed } else { outcome };
    Ok(Taken { outcome, user: Some(id), notes, more })
}

/// Creates the user record. Apart from the default groups, memberships are added afterwards.
fn create(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    update: &Update<'_>,
    by: &Caller,
) -> Result<Result<Stored<Users>, LeftOut>, Abort> {
    let Some(id) = update.fresh_id else { return Ok(Err(LeftOut::Stranger)) };
    if update.account.map(|account| people::was_of_erased(tx, &realm.key, account)).transpose()? == Some(true) {
        return Ok(Err(LeftOut::Erased));
    }
    let address = update.person.proved_address();
    let is_taken = address.map(|address| is_taken(tx, realm, source, address, id)).transpose()? == Some(true);
    if is_taken && source.text(idm::EQUAL_ADDRESSES) == "refuse" {
        return Ok(Err(LeftOut::AddressTaken));
    }
    let Some(name) = names::free(tx, source, &update.person.login, None)? else { return Ok(Err(LeftOut::NameTaken)) };
    let mut managed = Managed { vouched_ms: tx.now().0, login: update.person.login.clone(), ..Managed::default() };
    let mut fields = patch(tx, realm, source, (id, &User::default()), update.person, &mut managed, &mut Vec::new())?;
    fields.user_name = Some(name);
    let made = match user::create(tx, realm, &NewUser { id, fields, provenance: THEIRS }, None, by)?.into_inner() {
        Ok(made) => made,
        Err(CreateUserError::Erased) => return Ok(Err(LeftOut::Erased)),
        Err(CreateUserError::NameTaken) => return Ok(Err(LeftOut::NameTaken)),
        Err(CreateUserError::EmailTaken) => return Ok(Err(LeftOut::AddressTaken)),
        Err(_) => return Ok(Err(LeftOut::Invalid)),
    };
    (managed.manager, managed.external_id) = (source.id.to_string(), update.person.external_id.clone());
    // No user has this external ID; otherwise account matching would have found them.
    let made =
        people::set_managed(tx, &made, Some(managed))?.map_err(|_| Abort::corrupt("external id at an identity source"))?;
    groups::join_defaults(tx, source, id, by)?;
    Ok(Ok(made))
}

/// Returns whether another user has this email address and it cannot be shared.
fn is_taken(tx: &Tx<'_>, realm: &Stored<Realms>, source: &Source, address: &str, own: UserId) -> Result<bool, Abort> {
    let may_share = source.text(idm::EQUAL_ADDRESSES) == "share" && !realm.row.email_unique;
    let mut holders = if may_share { Vec::new() } else { people::by_email(tx, &realm.key, address)? };
    holders.extend(people::by_name(tx, &realm.key, address)?);
    Ok(holders.iter().any(|holder| holder.key.1 != own))
}

/// Builds the patch that applies the source's values to a record, and records in `managed` which fields the source then
/// manages. Users may fill in a field for which the source has no value; it is cleared only if its value came from the
/// source.
fn patch(
    tx: &Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    (id, row): (UserId, &User),
    person: &Person,
    managed: &mut Managed,
    notes: &mut Vec<String>,
) -> Result<UserPatch, Abort> {
    let mut patch = UserPatch { assurance: person.assurance.clone(), ..UserPatch::default() };
    if let Some(theirs) = &person.attributes {
        let is_local =
            |one: &&user::Attribute| one.provenance != THEIRS.stored() && theirs.iter().all(|it| it.name != one.name);
        let all: Vec<_> = row.attributes.iter().filter(is_local).chain(theirs).cloned().collect();
        let is_same =
            |new: &user::Attribute| row.attributes.iter().any(|old| (&old.name, &old.value) == (&new.name, &new.value));
        patch.attributes = (all.len() != row.attributes.len() || !all.iter().all(is_same)).then_some(all);
    }
    let Some(profile) = &person.profile else { return Ok(patch) };
    let before = std::mem::replace(&mut managed.fields, vec!["userName".to_owned(), "externalId".to_owned()]);
    patch.external_id = Some(person.external_id.clone());
    for (field, value) in &profile.values {
        let (part, mut value) = (field.part_of().to_owned(), value.as_str());
        if *field == Field::Email {
            value = person.proved_address().unwrap_or_default();
            let has_it = row.emails.iter().any(|email| fold::email(&email.value) == fold::email(value));
            if !value.is_empty() && !has_it && is_taken(tx, realm, source, value, id)? {
                notes.push("the email address was skipped: another user has it".to_owned());
                value = "";
            }
        }
        if !value.is_empty() || before.contains(&part) {
            field.set(value, row, &mut patch);
        }
        if !value.is_empty() && !managed.fields.contains(&part) {
            managed.fields.push(part);
        }
    }
    if let Some(emails) = &mut patch.emails {
        let theirs = emails.first().map(|email| fold::email(&email.value));
        let is_local = |one: &&Email| one.provenance != THEIRS.stored() && Some(fold::email(&one.value)) != theirs;
        let local = row.emails.iter().filter(is_local);
        emails.extend(local.map(|email| Email { primary: email.primary && theirs.is_none(), ..email.clone() }));
    }
    Ok(patch)
}

/// Writes the values, status and groups of a user who is active at the source. Returns whether anything changed and
/// whether more changes remain.
fn follow(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    (person, mut managed): (&Stored<Users>, Managed),
    update: &Update<'_>,
    notes: &mut Vec<String>,
    by: &Caller,
) -> Result<(bool, bool), Abort> {
    let (id, said) = (person.key.1, update.person);
    if source.is_on(idm::SCIM) {
        return Ok((false, false));
    }
    let mut fields = patch(tx, realm, source, (id, &person.row), said, &mut managed, notes)?;
    if said.profile.is_some() {
        if managed.login != said.login {
            fields.user_name = names::free(tx, source, &said.login, Some(id))?;
            match fields.user_name {
                Some(_) => managed.login.clone_from(&said.login),
                None => notes.push("the new user name is taken".to_owned()),
            }
        }
        // The external ID can differ only if the user was matched by something else.
        if people::by_identity(tx, &realm.key, Managed::by_external_id(&source.id, &said.external_id))?.is_none() {
            managed.external_id.clone_from(&said.external_id);
        }
        if managed.suspended {
            let _ = user::set_status(tx, &realm.key, id, true, by)?;
            (managed.suspended, managed.suspended_here) = (false, false);
        }
    }
    if let Err(refused) = user::update(tx, realm, id, &fields, None, THEIRS, by)?.into_inner() {
        notes.push(format!("the user record was not updated: {refused}"));
    }
    let joined = match update.groups {
        Some(placed) => {
            let retained = groups::retained(tx, source, said.groups.as_deref().unwrap_or_default(), &managed.groups)?;
            groups::follow(tx, (&realm.key, id), &[placed, &retained].concat(), &mut managed.groups, notes, by)?
        }
        None => groups::Followed::default(),
    };
    let now = people::get(tx, &realm.key, id)?.ok_or_else(|| Abort::corrupt("person"))?;
    let changed = joined.changed || now.row != person.row || now.row.managed.as_deref() != Some(&managed);
    if changed {
        managed.read_ms = update.read_ms;
        // Cannot fail with `Taken`: the ID was looked up above.
        let _ = people::set_managed(tx, &now, Some(managed))?;
    }
    Ok((changed, joined.more))
}

/// Suspends one of the source's users on the source's behalf, unless data read after `read_ms` has been stored for
/// them.
///
/// # Errors
/// When storage fails.
pub fn suspend(
    tx: &mut Tx<'_>,
    source: &Source,
    (id, read_ms): (UserId, u64),
    notes: &mut Vec<String>,
    caller: &Caller,
) -> Result<Outcome, Abort> {
    let is_due = |managed: &Managed| !managed.suspended && managed.read_ms <= read_ms;
    if !source.person(tx, id)?.is_some_and(|person| person.row.managed.as_deref().is_some_and(is_due)) {
        return Ok(Outcome::Same);
    }
    match user::set_status(tx, &source.realm, id, false, &source.acting(caller))?.into_inner() {
        Ok(person) if person.row.status()? == Status::Suspended => {
            let managed = person.row.managed.as_deref().map(|managed| Managed { read_ms, ..managed.clone() });
            let _ = people::set_managed(tx, &person, managed)?;
            Ok(Outcome::Suspended)
        }
        Ok(_) => Ok(Outcome::Same),
        Err(refused) => {
            notes.push(format!("{id} was not suspended: {refused}"));
            Ok(Outcome::Same)
        }
    }
}

/// Records that a user has just signed in through this source, if they belong to it. Returns the updated user.
///
/// # Errors
/// When storage fails.
pub fn vouch(tx: &mut Tx<'_>, source: &Source, person: Stored<Users>) -> Result<Stored<Users>, Abort> {
    let now = tx.now().0;
    // Skip the write until a hundredth of the validity period has passed.
    let counts = if source.kind.is_provider() { idm::VOUCHES_FOR } else { idm::KEEP_FOR };
    let is_due =
        |managed: &&Managed| source.millis(counts) != 0 && managed.vouched_ms + source.millis(counts) / 100 <= now;
    let Some(managed) = person.row.managed.as_deref().filter(|_| person.row.is_of(&source.id)).filter(is_due) else {
        return Ok(person);
    };
    let managed = Managed { vouched_ms: now, ..managed.clone() };
    Ok(people::set_managed(tx, &person, Some(managed))?.unwrap_or(person))
}
