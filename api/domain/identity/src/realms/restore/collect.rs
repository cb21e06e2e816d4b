//! Collects revocations from the audit events after the restore point.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_store_core::{Abort, Read, Revision, Timestamp, View};
use serde_json::Value;

use super::compare::{Loss, ended_invitations, is_invitation_ended, losses};
use super::distrust::PasswordReset;
use super::kind::{self, Kind};
use super::repeat::{is_role_deleted, left, lost_includes};
use super::restriction::{AuditedChange, ChangeHistories};
use super::user_tokens::{self, SideEffects};
use super::withdrawal::{Object, Withdrawal, Withdrawals};
use crate::app_role::Assignments;
use crate::client::registration::ClientOwners;
use crate::event::{Actor, Said};
use crate::group::GroupManagers;
use crate::ids::{ClientId, RealmId, UserId};
use crate::keys::{self, KeyState};
use crate::refresh::RefreshFamilies;
use crate::role::GivenRoles;
use crate::token::Jti;
use crate::token::revoked::RevokedTokens;
use crate::{client, realm, user};

/// An audit event. An empty body stands for events that have been pruned. The revocations in such a realm are found by
/// comparing the two states, which does not reveal their authors.
#[derive(Clone, Copy, Debug)]
pub struct ShippedEvent<'a> {
    /// The event's chain: a realm's ID, or empty for the cluster's chain.
    pub chain: &'a str,
    /// The event's body.
    pub body: &'a [u8],
    /// The index of the event's log entry.
    pub revision: Revision,
    /// The timestamp of that log entry.
    pub stamp: Timestamp,
}

/// A collector of the access that was revoked after the restore point.
pub struct Collector<'a> {
    past: &'a View<'a>,
    last: &'a View<'a>,
    found: Vec<Withdrawal>,
    side_effects: SideEffects<'a>,
    histories: ChangeHistories,
    password_resets: Vec<PasswordReset>,
    /// The realms that events referred to, and whether they exist at the restore point.
    realms: BTreeMap<Arc<str>, Option<RealmId>>,
    /// The interned names of authors.
    authors: BTreeSet<Arc<str>>,
    /// The chains that have lost events from after the restore point.
    incomplete: BTreeSet<String>,
}

/// Returns the revocations, suspensions and similar changes after the restore point that are still in effect. `past` is
/// the state at the restore point, `last` is the last known state, and `events` are the events between them, in order.
///
/// # Errors
/// When storage fails, or an event is malformed.
pub fn withdrawals<'e>(
    past: &View<'_>,
    last: &View<'_>,
    events: impl IntoIterator<Item = ShippedEvent<'e>>,
) -> Result<Withdrawals, Abort> {
    let mut collector = Collector::new(past, last);
    events.into_iter().try_for_each(|event| collector.add(&event))?;
    collector.finish()
}

/// Returns whether an event about a role is relevant. `ends_ms` is the role's expiry at the restore point, or `None` if
/// the role was not held then.
const fn role_matters(one: &mut Withdrawal, ends_ms: Option<u64>) -> bool {
    let Some(ends_ms) = ends_ms else { return one.gives_back };
    // A grant counts as a revocation if the role would otherwise have lasted longer.
    let end = if ends_ms == 0 { u64::MAX } else { ends_ms };
    one.gives_back = one.gives_back && one.end_ms >= end;
    true
}

impl<'a> Collector<'a> {
    /// Creates a collector that works like [`withdrawals`], for events that arrive incrementally.
    #[must_use]
    pub fn new(past: &'a View<'a>, last: &'a View<'a>) -> Self {
        let (realms, authors, incomplete) = (BTreeMap::new(), BTreeSet::new(), BTreeSet::new());
        Self {
            past,
            last,
            found: Vec::new(),
            side_effects: SideEffects::new(past, last),
            histories: ChangeHistories::default(),
            password_resets: Vec::new(),
            realms,
            authors,
            incomplete,
        }
    }

    /// Processes the next event.
    ///
    /// # Errors
    /// When storage fails, or the event is malformed.
    pub fn add(&mut self, event: &ShippedEvent<'_>) -> Result<(), Abort> {
        if event.revision <= self.past.revision() {
            return Ok(());
        }
        if event.body.is_empty() {
            self.incomplete.insert(event.chain.to_owned());
            return Ok(());
        }
        let body = match serde_json::from_slice::<Said<'_>>(event.body) {
            Ok(body) => body,
            // The store's own events, about nodes and keys, revoke no permissions.
            Err(_) if event.chain.is_empty() => return Ok(()),
            Err(_) => return Err(Abort::corrupt("audit event")),
        };
        if let (name, Some(realm)) = self.realm(event.chain)? {
            if let Some(change) = AuditedChange::from_event(self.past, &realm, &body)? {
                let author = self.author(Some(&realm), &body.actor)?;
                self.histories.add(&realm, author, change);
            }
            if let Some(user) = PasswordReset::user_of(&body) {
                let author = self.author(Some(&realm), &body.actor)?;
                self.password_resets.push(PasswordReset { author, realm: name, user });
            }
        }
        let (kinds, gives_back) = kind::of_event(&body.what, &body.changes);
        for kind in kinds {
            let object = match Object::parse(kind, &body.object, &body.changes) {
                Some(object) => object,
                // A self-service revocation by a user who has since been erased.
                None if body.changes.is_null() => continue,
                None => return Err(Abort::corrupt("object of an audit event")),
            };
            let (realm, exists) = self.realm(event.chain)?;
            let author = match body.changes.get("author").and_then(Value::as_str) {
                Some(author) => self.interned(author),
                None => self.author(exists.as_ref(), &body.actor)?,
            };
            let mut one = Withdrawal {
                kind,
                realm,
                object,
                author,
                when: event.stamp,
                end_ms: 0,
                place: u32::try_from(self.found.len()).map_err(|_| Abort::corrupt("too many audit events"))?,
                gives_back,
                stands: false,
                implied: false,
            };
            if kind == Kind::EndTime {
                let end = body.changes.get("end_time_ms").and_then(Value::as_u64);
                one.end_ms = end.map_or(u64::MAX, |end| end.max(1));
            }
            if matches!(kind, Kind::Role | Kind::GroupRole | Kind::AppRole | Kind::GroupAppRole) {
                // Zero means that the role was granted permanently, or revoked.
                let end = body.changes.get("ends_ms").and_then(Value::as_u64).unwrap_or_default();
                one.end_ms = if gives_back && end == 0 { u64::MAX } else { end };
            }
            let matters = self.matters(&mut one, exists.as_ref(), &body)?;
            let side_effects = |realm| self.side_effects.revocations(realm, &one, event.revision, matters);
            let side_effects = exists.as_ref().map(side_effects).transpose()?.unwrap_or_default();
            self.found.extend(matters.then_some(one).into_iter().chain(side_effects));
        }
        Ok(())
    }

    /// Returns whether an event changes anything that exists at the restore point. Also records whether a new expiry of
    /// an account or role is earlier than the old one.
    fn matters(&self, one: &mut Withdrawal, realm: Option<&RealmId>, event: &Said<'_>) -> Result<bool, Abort> {
        let (past, last) = (self.past, self.last);
        if let Object::Event(number) = one.object {
            return Ok(number <= past.audit_head(&one.realm)?.count);
        }
        let Some(realm) = realm else { return Ok(false) };
        Ok(match &one.object {
            Object::User(id) => {
                let Some(person) = user::get(past, realm, *id)? else { return Ok(false) };
                match one.kind {
                    Kind::EndTime => {
                        let end = if person.row.end_time_ms == 0 { u64::MAX } else { person.row.end_time_ms };
                        one.gives_back = one.end_ms >= end;
                        true
                    }
                    _ if one.gives_back => true,
                    // The identity source can lift its own suspension, so a later one must be reapplied on top of it.
                    Kind::Suspension => !person.row.is_suspended_locally(),
                    Kind::Administrator => person.row.administrator,
                    Kind::Reader => person.row.reader,
                    _ => true,
                }
            }
            Object::Client(id) => {
                let client = client::get(past, realm, id)?;
                client.is_some_and(|client| one.gives_back || one.kind != Kind::ClientSuspension || client.row.active)
            }
            Object::Approval(of) => user::get(past, realm, of.0)?.is_some(),
            // An authorization code that was used twice need not have a refresh token.
            Object::Grant(id) => {
                !event.what.starts_with("refresh.") || past.get::<RefreshFamilies>(&(realm.clone(), *id))?.is_some()
            }
            // Tokens issued after the restore point are revoked anyway.
            Object::Token(jti) => {
                Jti::parse(jti).is_ok_and(|jti| jti.revision <= past.revision())
                    && last.get::<RevokedTokens>(&(realm.clone(), jti.clone()))?.is_some()
            }
            Object::Role(of) => {
                let ends_ms = past.get::<GivenRoles>(&(realm.clone(), of.0, of.1))?.map(|held| held.row.ends_ms);
                role_matters(one, ends_ms)
            }
            Object::AppRole(of) => {
                let ends_ms =
                    past.get::<Assignments>(&(realm.clone(), of.0, of.1.clone()))?.map(|held| held.row.ends_ms);
                role_matters(one, ends_ms)
            }
            Object::Member(of) => !left(past, last, realm, of)?.is_empty(),
            Object::Manager(of) => one.gives_back || past.get::<GroupManagers>(&(realm.clone(), of.0, of.1))?.is_some(),
            Object::Owner(of) => {
                one.gives_back || past.get::<ClientOwners>(&(realm.clone(), of.1.clone(), of.0))?.is_some()
            }
            Object::RoleDefinition(role) if one.kind == Kind::AppRoleDeletion => {
                is_role_deleted(past, last, realm, role)?
            }
            Object::RoleDefinition(role) => {
                let kept = event.changes.get("includes").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
                lost_includes(past, last, realm, role)?.iter().any(|lost| kept.iter().all(|kept| kept != lost))
            }
            Object::Invitation(id) => is_invitation_ended(past, last, realm, *id)?,
            Object::Realm | Object::Key(_) | Object::Event(_) => true,
        })
    }

    /// Returns the realm name of a chain, and the realm's ID if it exists at the restore point.
    fn realm(&mut self, chain: &str) -> Result<(Arc<str>, Option<RealmId>), Abort> {
        if let Some((name, id)) = self.realms.get_key_value(chain) {
            return Ok((Arc::clone(name), id.clone()));
        }
        let id = RealmId::parse(chain).ok().map(|id| realm::get(self.past, &id)).transpose()?.flatten();
        let (name, id) = (Arc::<str>::from(chain), id.map(|realm| realm.key));
        self.realms.insert(Arc::clone(&name), id.clone());
        Ok((name, id))
    }

    /// Returns the author as `woadctl audit list` shows them: their kind, and their name or else their ID.
    fn author(&mut self, realm: Option<&RealmId>, actor: &Actor<'_>) -> Result<Arc<str>, Abort> {
        let mut name = None;
        if let (Some(realm), Ok(id)) = (realm, UserId::parse(&actor.id)) {
            name = match &*actor.kind {
                "user" => match user::get(self.last, realm, id)? {
                    Some(person) => Some(person.row.user_name),
                    None => user::get(self.past, realm, id)?.map(|person| person.row.user_name),
                },
                "client" => {
                    let id = ClientId::parse(&actor.id).map_err(|_| Abort::corrupt("client of an audit event"))?;
                    client::name(self.last, realm, &id)?.filter(|name| !name.is_empty())
                }
                _ => None,
            };
        }
        let name = name.as_deref().unwrap_or(&actor.id);
        Ok(self.interned(format!("{} {name}", actor.kind).trim_end()))
    }

    fn interned(&mut self, author: &str) -> Arc<str> {
        // Control characters could act on the operator's terminal.
        let author: String = author.chars().map(|char| if char.is_control() { '\u{fffd}' } else { char }).collect();
        if let Some(known) = self.authors.get(author.as_str()) {
            return Arc::clone(known);
        }
        let new = Arc::<str>::from(author);
        self.authors.insert(Arc::clone(&new));
        new
    }

    /// Adds those losses of access in a realm that no event has reported.
    fn add_losses(&mut self, realm: &RealmId, losses: Vec<Loss>) -> Result<(), Abort> {
        if losses.is_empty() {
            return Ok(());
        }
        let name = self.realm(realm.as_str())?.0;
        // Prefer an event to the comparison, because it also identifies the author.
        let of_chain = self.found.iter().filter(|one| one.realm == name);
        let latest: BTreeMap<_, bool> = of_chain.map(|one| ((one.kind, one.object.clone()), !one.gives_back)).collect();
        let touched: BTreeSet<Object> = latest.keys().map(|(_, object)| object.clone()).collect();
        for loss in losses {
            let is_told = latest.get(&(loss.kind, loss.object.clone())).is_some_and(|takes| *takes);
            // Many events also revoke tokens.
            let follows = matches!(loss.kind, Kind::UserTokens | Kind::ClientTokens) && touched.contains(&loss.object);
            if !is_told && !follows {
                self.add_without_event(realm, loss)?;
            }
        }
        Ok(())
    }

    fn add_without_event(&mut self, realm: &RealmId, Loss { kind, object, end_ms }: Loss) -> Result<(), Abort> {
        let (realm, author) = (self.realm(realm.as_str())?.0, self.interned("unknown"));
        self.found.push(Withdrawal {
            kind,
            realm,
            object,
            author,
            when: self.last.now(),
            end_ms,
            place: u32::MAX,
            gives_back: false,
            stands: false,
            implied: false,
        });
        Ok(())
    }

    /// Returns the revocations that are still in effect. Revoked signing keys and used invitations are found by
    /// comparing the states.
    ///
    /// # Errors
    /// When storage fails.
    pub fn finish(mut self) -> Result<Withdrawals, Abort> {
        for chain in std::mem::take(&mut self.incomplete) {
            if let (_, Some(realm)) = self.realm(&chain)? {
                self.add_losses(&realm, losses(self.past, self.last, &realm)?)?;
            }
        }
        for realm in realm::list(self.past)? {
            // A registration consumes an invitation without an event that refers to it.
            self.add_losses(&realm.key, ended_invitations(self.past, self.last, &realm.key)?)?;
            for key in keys::list(self.past, &realm.key)? {
                let is_retired = |state| state == KeyState::Retired;
                if is_retired(key.row.state()?) {
                    continue;
                }
                let now = keys::get(self.last, &realm.key, &key.key.1)?;
                if now.map(|key| key.row.state()).transpose()?.is_none_or(is_retired) {
                    let loss = Loss { kind: Kind::SigningKey, object: Object::Key(key.key.1), end_ms: 0 };
                    self.add_without_event(&realm.key, loss)?;
                }
            }
            for user in user_tokens::unexplained((self.past, self.last), &realm.key, &self.found)? {
                self.add_without_event(
                    &realm.key,
                    Loss { kind: Kind::UserTokens, object: Object::User(user), end_ms: 0 },
                )?;
            }
        }
        let mut withdrawals = Withdrawals::of(self.found);
        (withdrawals.histories, withdrawals.password_resets) = (self.histories, self.password_resets);
        Ok(withdrawals)
    }
}
