//! Previews the effect of an identity source's settings on a user.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Evaluated, Read, Stored, Tx, TxDecision};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::{self, Right};
use woad_identity::realm::Realms;
use woad_identity::user::{LinkedIdentity, Status};
use woad_identity::{Caller, RealmId, UserId, domain};

use crate::groups;
use crate::mapping::{Person, Said};
use crate::source::Source;
use crate::take::{Outcome, Update, take};

/// The parts of an account that an identity source controls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Snapshot {
    /// The user name.
    pub user_name: String,
    /// The given name and family name.
    pub name: String,
    /// The primary email address.
    pub email: String,
    /// Whether the user is active, that is, not suspended.
    pub active: bool,
    /// The user's attributes.
    pub attributes: BTreeMap<String, String>,
    /// The full names of the user's groups.
    pub groups: Vec<String>,
}

/// The effect that an identity source's settings would have on a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Preview {
    /// `same`, `changed`, `created`, `moved`, `suspended` or `left-out`.
    pub outcome: &'static str,
    /// The claims or attributes that the source returned.
    pub said: BTreeMap<String, Vec<String>>,
    /// The current account; null if the user has none.
    pub before: Option<Snapshot>,
    /// The account as it would be afterwards.
    pub after: Option<Snapshot>,
    /// Notes on values that would not be imported unchanged, or the reason why the user would get no account.
    pub notes: Vec<String>,
}

fn snapshot(read: &impl Read, realm: &RealmId, id: Option<UserId>) -> Result<Option<Snapshot>, Abort> {
    let Some(Stored { key, row, .. }) = id.map(|id| domain::user::get(read, realm, id)).transpose()?.flatten() else {
        return Ok(None);
    };
    Ok(Some(Snapshot {
        name: row
            .name
            .as_ref()
            .map(|name| format!("{} {}", name.given, name.family).trim().to_owned())
            .unwrap_or_default(),
        email: row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
        active: row.status()? == Status::Active,
        attributes: row.attributes.into_iter().map(|one| (one.name, one.value)).collect(),
        groups: domain::group::groups_of(read, realm, key.1)?.into_iter().map(|group| group.full_name).collect(),
        user_name: row.user_name,
    }))
}

/// Simulates the account changes of this user's sign-in without writing anything.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn preview(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    (said, person, account): (&Said, &Person, Option<&LinkedIdentity>),
    caller: &Caller,
) -> Result<TxDecision<Preview>, Abort> {
    access::may(tx, &realm.key, caller, Right::Administer)?;
    // The IDs derived from this seed are never stored.
    let (seed, mut notes, mut placed) = ([0xff; 16], person.notes.clone(), Vec::new());
    for path in person.groups.iter().flatten() {
        match groups::place(tx, source, path, &seed, caller)? {
            Ok(group) => placed.push(group),
            Err(why) => notes.push(why),
        }
    }
    let groups = person.groups.as_ref().map(|_| placed.as_slice());
    let (fresh_id, read_ms) = (Some(UserId::from_random(seed)), tx.now().0);
    let update = Update { person, groups, account, fresh_id, read_ms, suspends: true };
    let taken = take(tx, realm, source, &update, caller)?;
    let mut more = taken.more;
    while more {
        more = take(tx, realm, source, &update, caller)?.more;
    }
    notes.extend(taken.notes);
    let outcome = match taken.outcome {
        Outcome::Same => "same",
        Outcome::Changed => "changed",
        Outcome::Created => "created",
        Outcome::Moved => "moved",
        Outcome::Suspended | Outcome::Leaves => "suspended",
        Outcome::LeftOut(why) => {
            notes.push(why.to_string());
            "left-out"
        }
    };
    Ok(TxDecision::NoWrite(Preview {
        outcome,
        said: said.claims.by_name().clone(),
        before: snapshot(Evaluated::of(tx).before(), &realm.key, taken.user)?,
        after: snapshot(tx, &realm.key, taken.user)?,
        notes,
    }))
}
