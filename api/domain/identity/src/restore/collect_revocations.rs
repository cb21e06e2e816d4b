//! Collects revocations from the audit events after the restore point.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_store_core::{AbortError, Read, Revision, Timestamp, View};
use serde_json::Value;

use super::deleted_realms::list_intact;
use super::distrusted_credentials::{NewWorkloadBinding, PasswordReset};
use super::lost_access::{LostAccess, find_invalidated_invitations, find_losses, is_invitation_invalidated};
use super::reapply::{is_role_deleted, lost_includes, removals_to_reapply};
use super::restriction::{AuditedChange, ChangeHistories};
use super::revocation::{Revocation, RevocationTarget, Revocations};
use super::revocation_kind::{self, RevocationKind};
use super::user_tokens::{self, SideEffectCollector};
use crate::clients::client;
use crate::clients::client::registration::{ClientOwners, document};
use crate::clients::workload;
use crate::events::event::{AuditActor, AuditEventBody};
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::realms::realm;
use crate::tokens::keys::{self, KeyState};
use crate::tokens::token::Jti;
use crate::tokens::token::revoked_token::RevokedTokens;
use crate::users::admin_role::RoleGrants;
use crate::users::app_role::RoleAssignments;
use crate::users::group::GroupManagers;
use crate::users::user;

/// An audit event, or a marker for events that have been pruned: see [`Self::pruned`].
#[derive(Clone, Copy, Debug)]
pub struct RawAuditEvent<'a> {
    /// The event's chain: a realm's ID, or empty for the cluster's chain.
    pub chain: &'a str,
    /// The event's body. Empty if this is a marker for pruned events.
    pub body: &'a [u8],
    /// The index of the event's log entry.
    pub revision: Revision,
    /// The timestamp of that log entry.
    pub timestamp: Timestamp,
}

impl<'a> RawAuditEvent<'a> {
    /// Creates a marker for a chain whose events after the restore point have been pruned, wholly or in part. `last` is
    /// the last known state. The revocations in such a realm are found by comparing the two states, which does not
    /// reveal their authors.
    #[must_use]
    pub fn pruned(chain: &'a str, last: &View<'_>) -> Self {
        Self { chain, body: &[], revision: last.revision(), timestamp: last.now() }
    }
}

/// A collector of the access that was revoked after the restore point.
pub struct RevocationCollector<'a> {
    restore_point: &'a View<'a>,
    last_state: &'a View<'a>,
    revocations: Vec<Revocation>,
    side_effects: SideEffectCollector<'a>,
    histories: ChangeHistories,
    password_resets: Vec<PasswordReset>,
    /// The realms that events referred to, and whether they exist at the restore point.
    realms: BTreeMap<Arc<str>, Option<RealmId>>,
    /// The interned names of authors.
    authors: BTreeSet<Arc<str>>,
    /// The chains that have lost events from after the restore point.
    pruned_chains: BTreeSet<String>,
    /// Each workload issuer's URL and keys after its latest event; `None` if that event has none, as in a deletion.
    issuer_keys: BTreeMap<(RealmId, String), Option<(String, String)>>,
}

/// Returns the revocations, suspensions and similar changes after the restore point that are still in effect. `restore_point` is
/// the state at the restore point, `last` is the last known state, and `events` are the events between them, in order.
///
/// # Errors
/// When storage fails, or an event is malformed.
pub fn collect_revocations<'e>(
    restore_point: &View<'_>,
    last: &View<'_>,
    events: impl IntoIterator<Item = RawAuditEvent<'e>>,
) -> Result<Revocations, AbortError> {
    let mut collector = RevocationCollector::new(restore_point, last);
    events.into_iter().try_for_each(|event| collector.add_event(&event))?;
    collector.finish()
}

/// Returns whether an event about a role is relevant. `expires_ms` is the role's expiry at the restore point, or `None`
/// if the role was not held then.
const fn is_role_event_relevant(revocation: &mut Revocation, expires_ms: Option<u64>) -> bool {
    let Some(expires_ms) = expires_ms else { return revocation.reinstates };
    // A grant counts as a revocation if the role would otherwise have lasted longer.
    let end = if expires_ms == 0 { u64::MAX } else { expires_ms };
    revocation.reinstates = revocation.reinstates && revocation.end_ms >= end;
    true
}

impl<'a> RevocationCollector<'a> {
    /// Creates a collector that works like [`collect_revocations`], for events that arrive incrementally.
    #[must_use]
    pub fn new(restore_point_view: &'a View<'a>, last: &'a View<'a>) -> Self {
        let realms = BTreeMap::new();
        let authors = BTreeSet::new();
        let pruned_chains = BTreeSet::new();
        Self {
            restore_point: restore_point_view,
            last_state: last,
            revocations: Vec::new(),
            side_effects: SideEffectCollector::new(restore_point_view, last),
            histories: ChangeHistories::default(),
            password_resets: Vec::new(),
            realms,
            authors,
            pruned_chains,
            issuer_keys: BTreeMap::new(),
        }
    }

    /// Processes the next event.
    ///
    /// # Errors
    /// When storage fails, or the event is malformed.
    pub fn add_event(&mut self, event: &RawAuditEvent<'_>) -> Result<(), AbortError> {
        if event.revision <= self.restore_point.revision() {
            return Ok(());
        }
        if event.body.is_empty() {
            self.pruned_chains.insert(event.chain.to_owned());
            return Ok(());
        }
        let body = match serde_json::from_slice::<AuditEventBody<'_>>(event.body) {
            Ok(body) => body,
            // The store's own events, about nodes and keys, revoke no permissions.
            Err(_) if event.chain.is_empty() => return Ok(()),
            Err(_) => return Err(AbortError::corrupt("audit event")),
        };
        if let (name, Some(realm)) = self.resolve_realm(event.chain)? {
            if let Some(change) = AuditedChange::from_event(self.restore_point, &realm, &body)? {
                let author = self.resolve_author(Some(&realm), &body.actor)?;
                self.histories.add(&realm, author, change);
            }
            if let Some(user) = PasswordReset::affected_user(&body) {
                let author = self.resolve_author(Some(&realm), &body.actor)?;
                self.password_resets.push(PasswordReset { author, realm: name, user });
            }
        }
        let (kinds, is_regrant) = revocation_kind::classify_event(&body.event_name, &body.changes);
        for kind in kinds {
            let object = match RevocationTarget::parse(kind, &body.object, &body.changes) {
                Some(object) => object,
                // A self-service revocation by a user who has since been erased.
                None if body.changes.is_null() => continue,
                None => return Err(AbortError::corrupt("object of an audit event")),
            };
            let (realm, exists) = self.resolve_realm(event.chain)?;
            let author = match body.changes.get("author").and_then(Value::as_str) {
                Some(author) => self.intern_author(author),
                None => self.resolve_author(exists.as_ref(), &body.actor)?,
            };
            let mut revocation = Revocation {
                kind,
                realm,
                target: object,
                author,
                timestamp: event.timestamp,
                end_ms: 0,
                position: u32::try_from(self.revocations.len())
                    .map_err(|_| AbortError::corrupt("too many audit events"))?,
                reinstates: is_regrant,
                in_effect: false,
                implied: false,
            };
            if kind == RevocationKind::EndTime {
                let end = body.changes.get("end_time_ms").and_then(Value::as_u64);
                revocation.end_ms = end.map_or(u64::MAX, |end| end.max(1));
            }
            if matches!(
                kind,
                RevocationKind::Role
                    | RevocationKind::GroupRole
                    | RevocationKind::AppRole
                    | RevocationKind::GroupAppRole
            ) {
                // Zero means that the role was granted permanently, or revoked.
                let end = body.changes.get("ends_ms").and_then(Value::as_u64).unwrap_or_default();
                revocation.end_ms = if is_regrant && end == 0 { u64::MAX } else { end };
            }
            let is_relevant = self.is_relevant(&mut revocation, exists.as_ref(), &body)?;
            let find_side_effects =
                |realm| self.side_effects.revocations(realm, &revocation, event.revision, is_relevant);
            let side_effects = exists.as_ref().map(find_side_effects).transpose()?.unwrap_or_default();
            self.revocations.extend(is_relevant.then_some(revocation).into_iter().chain(side_effects));
        }
        Ok(())
    }

    /// Returns whether an event changes anything that exists at the restore point. Also records whether a new expiry of
    /// an account or role is earlier than the old one.
    fn is_relevant(
        &mut self,
        revocation: &mut Revocation,
        realm: Option<&RealmId>,
        event: &AuditEventBody<'_>,
    ) -> Result<bool, AbortError> {
        let restore_point_view = self.restore_point;
        let last = self.last_state;
        if let RevocationTarget::Event(number) = revocation.target {
            return Ok(number <= restore_point_view.audit_head(&revocation.realm)?.count);
        }
        let Some(realm) = realm else { return Ok(false) };
        Ok(match &revocation.target {
            RevocationTarget::User(id) => {
                let Some(user) = user::get(restore_point_view, realm, *id)? else { return Ok(false) };
                match revocation.kind {
                    RevocationKind::EndTime => {
                        let end = if user.row.end_time_ms == 0 { u64::MAX } else { user.row.end_time_ms };
                        revocation.reinstates = revocation.end_ms >= end;
                        true
                    }
                    _ if revocation.reinstates => true,
                    // The identity source can lift its own suspension, so a later suspension must be reapplied on top
                    // of it.
                    RevocationKind::Suspension => !user.row.is_suspended_locally(),
                    RevocationKind::Administrator => user.row.administrator,
                    RevocationKind::Reader => user.row.reader,
                    _ => true,
                }
            }
            RevocationTarget::Client(id) if document::can_register_again(restore_point_view, last, realm, id)? => {
                // Deleting such a client lifts its suspension, because the next consent creates it again.
                if revocation.kind == RevocationKind::ClientDeletion {
                    revocation.kind = RevocationKind::ClientSuspension;
                    revocation.reinstates = true;
                }
                revocation.kind == RevocationKind::ClientSuspension
            }
            RevocationTarget::Client(id) => {
                let client = client::get(restore_point_view, realm, id)?;
                client.is_some_and(|client| {
                    revocation.reinstates || revocation.kind != RevocationKind::ClientSuspension || client.row.active
                })
            }
            RevocationTarget::Consent(target) => user::get(restore_point_view, realm, target.0)?.is_some(),
            // An authorization code that was used twice need not have a refresh token.
            RevocationTarget::Grant(id) => {
                !event.event_name.starts_with("refresh.")
                    || restore_point_view.get::<RefreshFamilies>(&(realm.clone(), *id))?.is_some()
            }
            // Tokens issued after the restore point are revoked anyway.
            RevocationTarget::Token(jti) => {
                let point = realm::token_revision(restore_point_view, realm)?;
                Jti::parse(jti).is_ok_and(|jti| jti.revision.0 <= point)
                    && last.get::<RevokedTokens>(&(realm.clone(), jti.clone()))?.is_some()
            }
            RevocationTarget::Role(target) => {
                let expires_ms = restore_point_view
                    .get::<RoleGrants>(&(realm.clone(), target.0, target.1))?
                    .map(|held| held.row.expires_ms);
                is_role_event_relevant(revocation, expires_ms)
            }
            RevocationTarget::AppRole(target) => {
                let expires_ms = restore_point_view
                    .get::<RoleAssignments>(&(realm.clone(), target.0, target.1.clone()))?
                    .map(|held| held.row.expires_ms);
                is_role_event_relevant(revocation, expires_ms)
            }
            RevocationTarget::Member(target) => {
                !removals_to_reapply(restore_point_view, last, realm, target)?.is_empty()
            }
            RevocationTarget::Manager(target) => {
                revocation.reinstates
                    || restore_point_view.get::<GroupManagers>(&(realm.clone(), target.0, target.1))?.is_some()
            }
            RevocationTarget::Owner(target) => {
                revocation.reinstates
                    || restore_point_view.get::<ClientOwners>(&(realm.clone(), target.1.clone(), target.0))?.is_some()
            }
            RevocationTarget::RoleDefinition(role) if revocation.kind == RevocationKind::AppRoleDeletion => {
                is_role_deleted(restore_point_view, last, realm, role)?
            }
            RevocationTarget::RoleDefinition(role) => {
                let remaining_includes =
                    event.changes.get("includes").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
                lost_includes(restore_point_view, last, realm, role)?
                    .iter()
                    .any(|lost| remaining_includes.iter().all(|remaining| remaining != lost))
            }
            RevocationTarget::Invitation(id) => is_invitation_invalidated(restore_point_view, last, realm, *id)?,
            RevocationTarget::WorkloadIssuer(name) => self.changes_issuer_keys(realm, name, event)?,
            RevocationTarget::Realm | RevocationTarget::Key(_) | RevocationTarget::Event(_) => true,
        })
    }

    /// Returns whether an event may have changed the URL or keys of a workload issuer that exists at the restore point.
    fn changes_issuer_keys(
        &mut self,
        realm: &RealmId,
        name: &str,
        event: &AuditEventBody<'_>,
    ) -> Result<bool, AbortError> {
        let Some(old) = workload::get(self.restore_point, realm, name)? else { return Ok(false) };
        let field = |key: &str| event.changes.get(key).and_then(Value::as_str).map(str::to_owned);
        let current = field("issuer").zip(field("jwks"));
        let previous = self.issuer_keys.insert((realm.clone(), name.to_owned()), current.clone());
        Ok(current.is_none() || current != previous.unwrap_or(Some((old.issuer, old.jwks))))
    }

    /// Returns the realm name of a chain, and the realm's ID if it exists at the restore point.
    fn resolve_realm(&mut self, chain: &str) -> Result<(Arc<str>, Option<RealmId>), AbortError> {
        if let Some((name, id)) = self.realms.get_key_value(chain) {
            return Ok((Arc::clone(name), id.clone()));
        }
        let id = RealmId::parse(chain).ok().map(|id| realm::get_recoverable(self.restore_point, &id));
        let id = id.transpose()?.flatten();
        let name = Arc::<str>::from(chain);
        let id = id.map(|realm| realm.key);
        self.realms.insert(Arc::clone(&name), id.clone());
        Ok((name, id))
    }

    /// Returns the author as `woadctl audit list` shows them: their kind, and their name or else their ID.
    fn resolve_author(&mut self, realm: Option<&RealmId>, actor: &AuditActor<'_>) -> Result<Arc<str>, AbortError> {
        let mut name = None;
        if let (Some(realm), Ok(id)) = (realm, UserId::parse(&actor.id)) {
            name = match &*actor.kind {
                "user" => match user::get(self.last_state, realm, id)? {
                    Some(user) => Some(user.row.user_name),
                    None => user::get(self.restore_point, realm, id)?.map(|user| user.row.user_name),
                },
                "client" => {
                    let id = ClientId::parse(&actor.id).map_err(|_| AbortError::corrupt("client of an audit event"))?;
                    client::load_name(self.last_state, realm, &id)?.filter(|name| !name.is_empty())
                }
                _ => None,
            };
        }
        let name = name.as_deref().unwrap_or(&actor.id);
        Ok(self.intern_author(format!("{} {name}", actor.kind).trim_end()))
    }

    fn intern_author(&mut self, author: &str) -> Arc<str> {
        // Control characters could act on the operator's terminal.
        let author: String = author.chars().map(|char| if char.is_control() { '\u{fffd}' } else { char }).collect();
        if let Some(existing) = self.authors.get(author.as_str()) {
            return Arc::clone(existing);
        }
        let new = Arc::<str>::from(author);
        self.authors.insert(Arc::clone(&new));
        new
    }

    /// Adds those losses of access in a realm that no event has reported.
    fn add_losses(&mut self, realm: &RealmId, losses: Vec<LostAccess>) -> Result<(), AbortError> {
        if losses.is_empty() {
            return Ok(());
        }
        let name = self.resolve_realm(realm.as_str())?.0;
        // Prefer an event to the comparison, because it also identifies the author.
        let in_realm = self.revocations.iter().filter(|revocation| revocation.realm == name);
        let latest: BTreeMap<_, bool> =
            in_realm.map(|revocation| ((revocation.kind, revocation.target.clone()), !revocation.reinstates)).collect();
        let touched: BTreeSet<RevocationTarget> = latest.keys().map(|(_, object)| object.clone()).collect();
        for loss in losses {
            let has_event = latest.get(&(loss.kind, loss.target.clone())).is_some_and(|is_revocation| *is_revocation);
            // Many events also revoke tokens.
            let is_implied = matches!(loss.kind, RevocationKind::UserTokens | RevocationKind::ClientTokens)
                && touched.contains(&loss.target);
            if !has_event && !is_implied {
                self.add_without_event(realm, loss)?;
            }
        }
        Ok(())
    }

    fn add_without_event(
        &mut self,
        realm: &RealmId,
        LostAccess { kind, target: object, end_ms }: LostAccess,
    ) -> Result<(), AbortError> {
        let realm = self.resolve_realm(realm.as_str())?.0;
        let author = self.intern_author("unknown");
        self.revocations.push(Revocation {
            kind,
            realm,
            target: object,
            author,
            timestamp: self.last_state.now(),
            end_ms,
            position: u32::MAX,
            reinstates: false,
            in_effect: false,
            implied: false,
        });
        Ok(())
    }

    /// Returns the revocations that are still in effect. Revoked signing keys and used invitations are found by
    /// comparing the states.
    ///
    /// # Errors
    /// When storage fails.
    pub fn finish(mut self) -> Result<Revocations, AbortError> {
        for chain in std::mem::take(&mut self.pruned_chains) {
            if let (_, Some(realm)) = self.resolve_realm(&chain)? {
                self.add_losses(&realm, find_losses(self.restore_point, self.last_state, &realm)?)?;
            }
        }
        for realm in list_intact(self.restore_point, self.last_state)? {
            // A registration consumes an invitation without an event that refers to it.
            self.add_losses(
                &realm.key,
                find_invalidated_invitations(self.restore_point, self.last_state, &realm.key)?,
            )?;
            // Removing a source of metadata documents revokes tokens without an event that refers to the clients.
            for id in document::list_revoked_since(self.restore_point, self.last_state, &realm.key)? {
                let target = RevocationTarget::Client(id);
                self.add_without_event(
                    &realm.key,
                    LostAccess { kind: RevocationKind::ClientTokens, target, end_ms: 0 },
                )?;
            }
            for key in keys::list(self.restore_point, &realm.key)? {
                let is_retired = |state| state == KeyState::Retired;
                if is_retired(key.row.state()?) {
                    continue;
                }
                let now = keys::get(self.last_state, &realm.key, &key.key.1)?;
                if now.map(|key| key.row.state()).transpose()?.is_none_or(is_retired) {
                    let loss = LostAccess {
                        kind: RevocationKind::SigningKey,
                        target: RevocationTarget::Key(key.key.1),
                        end_ms: 0,
                    };
                    self.add_without_event(&realm.key, loss)?;
                }
            }
            for user in user_tokens::find_unexplained_revocations(
                self.restore_point,
                self.last_state,
                &realm.key,
                &self.revocations,
            )? {
                self.add_without_event(
                    &realm.key,
                    LostAccess { kind: RevocationKind::UserTokens, target: RevocationTarget::User(user), end_ms: 0 },
                )?;
            }
        }
        let mut bindings = Vec::new();
        for revocation in &self.revocations {
            bindings.extend(NewWorkloadBinding::find(self.restore_point, self.last_state, revocation)?);
        }
        let mut revocations = Revocations::from_events(self.revocations);
        revocations.new_workload_bindings = bindings;
        revocations.histories = self.histories;
        revocations.password_resets = self.password_resets;
        Ok(revocations)
    }
}
