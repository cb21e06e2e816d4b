//! What an identity manager's settings would make of a person.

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

/// An account, as far as an identity manager has a say in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Snapshot {
    /// The user name.
    pub user_name: String,
    /// Given and family name.
    pub name: String,
    /// The e-mail address that is used.
    pub email: String,
    /// Whether they are not suspended.
    pub active: bool,
    /// Their attributes.
    pub attributes: BTreeMap<String, String>,
    /// The full names of their groups.
    pub groups: Vec<String>,
}

/// See the module's documentation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Preview {
    /// `same`, `changed`, `created`, `moved`, `suspended` or `left-out`.
    pub outcome: &'static str,
    /// What the source says.
    pub said: BTreeMap<String, Vec<String>>,
    /// Their account as it is; null: they have none.
    pub before: Option<Snapshot>,
    /// As it would be.
    pub after: Option<Snapshot>,
    /// What would not be taken as it is, or why they would have no account.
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

/// Does what a sign-in of this person would, and writes none of it.
///
/// # Errors
/// When the caller may not, or storage fails.
pub fn preview(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    source: &Source,
    (said, person, account): (&Said, &Person, Option<&LinkedIdentity>),
    caller: &Caller,
) -> Result<TxDecision<Preview>, Abort> {
    access::may(tx, &realm.key, caller, Right::Administer)?;
    // Ids that are never stored.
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
