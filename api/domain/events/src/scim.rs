//! Determines the desired state of each user at a SCIM target. The target receives a user's current state, whatever the
//! event was.
//!
//! The users that a target has, or may have, are recorded before they are sent. A user who leaves the selection is
//! therefore deactivated there, and a target to which no user was ever assigned receives no request.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{Abort, Read, Stored, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::app_role::Catalogues;
use woad_identity::receiver::{SentPeople, SentPerson, ledger};
use woad_identity::user::Users;
use woad_identity::{ClientId, UserId, domain, text};

use super::progress::Target;
use super::told::{LOST, Told};

/// The number of users that one step of a reconciliation examines.
const STEP: usize = 50;
/// Events after which any user may have entered or left the selection.
const WIDE: [&str; 12] = [
    LOST,
    "app_role.define",
    "app_role.delete",
    "client.delete",
    "group.delete",
    "group.expire_app_role",
    "group.grant_app_role",
    "group.start_app_role",
    "group.withdraw_app_role",
    "receiver.set",
    "restore.repeat",
    "user.erase",
];

/// The desired state of a user at a SCIM target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// The user is active, with this SCIM resource.
    Active(Value),
    /// The user's existing resource is kept but deactivated.
    Off,
    /// The user was deleted, so the resource is removed.
    Gone,
}

/// A change to make to one user at a SCIM target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Task {
    /// The user's `externalId` at the target.
    pub external_id: String,
    /// The desired state.
    pub wanted: Wanted,
    /// The user's ID at the target: empty if it is unknown, and `None` if the user was never sent.
    pub remote_id: Option<String>,
    person: UserId,
}

/// The outcome of a provisioning task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// A request is about to be sent. Until its outcome is recorded, the target may have the user in either state.
    Begun,
    /// The target has the user in the desired state, under this ID.
    Taken(String),
    /// The target does not have the user.
    Absent,
    /// The target rejected this user for the given reason. Provisioning continues with the other users.
    Refused(String),
}

/// The position of a full reconciliation, which scans first the realm's users and then the users that the target has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pass {
    among_sent: bool,
    after: Option<UserId>,
}

impl Pass {
    /// Returns the cursor that follows this user of the current step.
    #[must_use]
    pub const fn after(self, person: UserId) -> Self {
        Self { after: Some(person), ..self }
    }
}

impl Told {
    /// Returns the user that the event may have changed.
    #[must_use]
    pub fn person(&self) -> Option<UserId> {
        match self.what.as_str() {
            "group.add_member" | "group.remove_member" | "group.start_member" | "group.expire_member" => {
                UserId::parse(self.detail("user")).ok()
            }
            what if what.starts_with("user.") => UserId::parse(&self.object).ok(),
            _ => None,
        }
    }

    /// Returns whether all users must be scanned to find those that the event affects.
    #[must_use]
    pub fn is_wide(&self) -> bool {
        WIDE.contains(&self.what.as_str())
    }
}

fn hash(resource: &Value) -> Vec<u8> {
    digest(&SHA256, resource.to_string().as_bytes()).as_ref().to_vec()
}

impl Target {
    fn sent_key(&self, person: UserId) -> (woad_identity::RealmId, String, UserId) {
        (self.realm.key.clone(), ledger(&self.receiver), person)
    }

    /// Builds a user's SCIM resource. Returns `None` if the user is not selected or is blocked.
    fn resource(&self, read: &impl Read, person: &Stored<Users>, external_id: &str) -> Result<Option<Value>, Abort> {
        let ((realm, id), row, wants) = (&person.key, &person.row, &self.receiver.row);
        let is_own = |application: &str| !application.is_empty() && application == wants.application;
        let mut roles: Vec<String> = Catalogues::new(read, realm)
            .held_by(*id, &is_own)?
            .iter()
            .map(|held| held.role.name().to_owned())
            .collect();
        roles.dedup();
        let is_member = || {
            Ok::<_, Abort>(
                domain::group::groups_of(read, realm, *id)?
                    .iter()
                    .any(|group| wants.groups.iter().any(|one| *one == group.id.0)),
            )
        };
        if (roles.is_empty() && !is_member()?) || !domain::user::may_act(read, person)? {
            return Ok(None);
        }
        let name = row.name.clone().unwrap_or_default();
        let mut resource = json!({
            "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
            "externalId": external_id,
            "userName": row.user_name,
            "active": true,
            "displayName": row.display_name,
            "name": { "givenName": name.given, "familyName": name.family },
            "emails": row.primary_email().map(|email| json!([{ "value": email.value, "type": "work", "primary": true }])),
            "roles": roles.iter().map(|role| json!({ "value": role })).collect::<Vec<_>>(),
        });
        if let Some(all) = resource.as_object_mut() {
            all.retain(|_, value| !value.is_null() && *value != "");
        }
        Ok(Some(resource))
    }

    /// Returns the change needed for a user, or `None` if the target is up to date. With `anew`, the user is sent
    /// regardless of what the target last accepted.
    pub fn task(&self, read: &impl Read, person: UserId, anew: bool) -> Result<Option<Task>, Abort> {
        let realm = &self.realm.key;
        let client = ClientId::parse(&self.receiver.row.application)
            .ok()
            .map(|id| domain::client::get(read, realm, &id))
            .transpose()?;
        let external_id =
            client.flatten().map_or(Ok(person), |client| domain::client::subject(read, &client, person))?.to_string();
        let sent = read.get::<SentPeople>(&self.sent_key(person))?.map(|stored| stored.row);
        let wanted = match domain::user::get(read, realm, person)? {
            Some(user) => self.resource(read, &user, &external_id)?.map_or(Wanted::Off, Wanted::Active),
            // This user was lost in a restore, not deleted, so their data at the target is kept.
            None if sent.as_ref().is_some_and(|sent| sent.lost_in_restore) => Wanted::Off,
            None => Wanted::Gone,
        };
        let is_due = match (&wanted, &sent) {
            (Wanted::Active(_), None) | (Wanted::Gone, Some(_)) => true,
            (Wanted::Off | Wanted::Gone, None) => false,
            (Wanted::Active(resource), Some(sent)) => anew || sent.digest != hash(resource),
            (Wanted::Off, Some(sent)) => anew || sent.active,
        };
        Ok(is_due.then(|| Task { external_id, wanted, remote_id: sent.map(|sent| sent.remote_id), person }))
    }

    /// Returns the users for the next step of a reconciliation, and the next cursor unless the scan is complete.
    pub fn next_of(&self, view: &View<'_>, pass: Pass) -> Result<(Vec<UserId>, Option<Pass>), Abort> {
        let realm = &self.realm.key;
        let mut people: Vec<UserId> = if pass.among_sent {
            let (of, after) = ((realm.clone(), ledger(&self.receiver)), pass.after.map(|person| self.sent_key(person)));
            view.scan::<SentPeople>(&of, after.as_ref(), STEP)?.into_iter().map(|sent| sent.key.2).collect()
        } else {
            domain::user::list(view, realm, pass.after, STEP)?.into_iter().map(|person| person.key.1).collect()
        };
        let next = match people.last() {
            Some(last) if people.len() == STEP => Some(Pass { after: Some(*last), ..pass }),
            _ => (!pass.among_sent).then_some(Pass { among_sent: true, after: None }),
        };
        if pass.among_sent {
            // Users that still exist were handled in the first phase.
            let gone =
                |person: UserId| domain::user::get(view, realm, person).map(|found| found.is_none().then_some(person));
            people = people.into_iter().filter_map(|person| gone(person).transpose()).collect::<Result<_, _>>()?;
        }
        Ok((people, next))
    }

    /// Records the state of a user at the target.
    pub fn note(&self, tx: &mut Tx<'_>, task: &Task, outcome: &Outcome) -> Result<TxDecision<()>, Abort> {
        let at = self.sent_key(task.person);
        let old = tx.get::<SentPeople>(&at)?.map(|stored| stored.row);
        let digest = if let Wanted::Active(resource) = &task.wanted { hash(resource) } else { Vec::new() };
        let kept = old.clone().unwrap_or_default();
        let new = match outcome {
            // Without a digest, the user is sent again as soon as their desired state is active.
            Outcome::Begun => {
                Some(SentPerson { active: kept.active || !digest.is_empty(), digest: Vec::new(), ..kept })
            }
            Outcome::Taken(id) => {
                let (active, refusal) = (!digest.is_empty(), String::new());
                let lost_in_restore = kept.lost_in_restore && !active;
                Some(SentPerson { remote_id: id.clone(), active, digest, refusal, lost_in_restore })
            }
            Outcome::Refused(why) => Some(SentPerson { digest, refusal: text::one_line(why, 200), ..kept }),
            Outcome::Absent => None,
        };
        match new {
            new if new == old => return Ok(TxDecision::NoWrite(())),
            // Cannot fail with `Taken`: the table has no unique index.
            Some(row) => drop(tx.put::<SentPeople>(at, row)?),
            None => drop(tx.delete::<SentPeople>(&at)?),
        }
        Ok(TxDecision::Commit(()))
    }
}
