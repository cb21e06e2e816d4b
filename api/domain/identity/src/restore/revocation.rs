//! Revocations after a restore point: their targets, their authors, and whether they are still in effect.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::Timestamp;
use serde_json::Value;

use super::distrusted_credentials::{DistrustedCredentials, NewWorkloadBinding, PasswordReset};
use super::restriction::ChangeHistories;
use super::revocation_kind::RevocationKind;
use crate::ids::{ClientId, GroupId, InvitationId, Kid, UserId};
use crate::tokens::token::GrantId;
use crate::users::admin_role::{Role, RoleHolder};
use crate::users::app_role::RoleName;

/// The target of a revocation: the object of its audit event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RevocationTarget {
    /// The realm itself.
    Realm,
    /// A user's account, credentials or tokens.
    User(UserId),
    /// A client, its credentials or its tokens.
    Client(ClientId),
    /// A grant, on which refresh tokens depend.
    Grant(GrantId),
    /// An access token, by its `jti`.
    Token(String),
    /// A user's consent to a client.
    Consent(Box<(UserId, ClientId)>),
    /// A signing key.
    Key(Kid),
    /// An audit event, by its number in the chain.
    Event(u64),
    /// An administrative role and its holder.
    Role(Box<(RoleHolder, Role)>),
    /// An application role and its holder.
    AppRole(Box<(RoleHolder, RoleName)>),
    /// A user, and the groups that they were removed from together.
    Member(Box<(UserId, Vec<GroupId>)>),
    /// A group and its former manager.
    Manager(Box<(GroupId, UserId)>),
    /// The definition of an application role.
    RoleDefinition(Box<RoleName>),
    /// An invitation whose link became invalid.
    Invitation(InvitationId),
    /// A user, and a client that they owned.
    Owner(Box<(UserId, ClientId)>),
    /// A workload issuer, by its name.
    WorkloadIssuer(Box<str>),
}

impl RevocationTarget {
    /// Parses the object of an audit event of this kind.
    pub(super) fn parse(kind: RevocationKind, object: &str, changes: &Value) -> Option<Self> {
        let parse_user = || UserId::parse(object).ok();
        let parse_changed_user = || UserId::parse(changes.get("user")?.as_str()?).ok();
        Some(match kind {
            RevocationKind::AccessToken => Self::Token(object.to_owned()),
            RevocationKind::Grant => Self::Grant(GrantId(BASE64_URL_SAFE_NO_PAD.decode(object).ok()?.try_into().ok()?)),
            RevocationKind::Consent => {
                let client = changes.get("client").and_then(Value::as_str)?;
                Self::Consent(Box::new((parse_user()?, ClientId::parse(client).ok()?)))
            }
            RevocationKind::Suspension
            | RevocationKind::Deletion
            | RevocationKind::EndTime
            | RevocationKind::Administrator
            | RevocationKind::Reader
            | RevocationKind::Password
            | RevocationKind::Factors
            | RevocationKind::Identity
            | RevocationKind::UserTokens => Self::User(parse_user()?),
            RevocationKind::ClientSuspension
            | RevocationKind::ClientDeletion
            | RevocationKind::ClientSecret
            | RevocationKind::ClientTokens => Self::Client(ClientId::parse(object).ok()?),
            RevocationKind::Role | RevocationKind::GroupRole => {
                let role = Role::from_audit_text(changes.get("role").and_then(Value::as_str)?)?;
                let holder = match kind {
                    RevocationKind::Role => RoleHolder::User(parse_user()?),
                    _ => RoleHolder::Group(GroupId::parse(object).ok()?),
                };
                Self::Role(Box::new((holder, role)))
            }
            RevocationKind::AppRole | RevocationKind::GroupAppRole => {
                let role = RoleName::parse(changes.get("role").and_then(Value::as_str)?).ok()?;
                let holder = match kind {
                    RevocationKind::AppRole => RoleHolder::User(parse_user()?),
                    _ => RoleHolder::Group(GroupId::parse(object).ok()?),
                };
                Self::AppRole(Box::new((holder, role)))
            }
            RevocationKind::Member => {
                let parse_group = |id: &Value| GroupId::parse(id.as_str()?).ok();
                let left_groups = changes.get("left")?.as_array()?.iter().map(parse_group).collect::<Option<_>>()?;
                Self::Member(Box::new((parse_changed_user()?, left_groups)))
            }
            RevocationKind::Manager => Self::Manager(Box::new((GroupId::parse(object).ok()?, parse_changed_user()?))),
            RevocationKind::AppRoleDeletion | RevocationKind::AppRoleIncludes => {
                Self::RoleDefinition(Box::new(RoleName::parse(object).ok()?))
            }
            RevocationKind::Invitation => Self::Invitation(InvitationId::parse(object).ok()?),
            RevocationKind::ClientOwner => {
                let owner = UserId::parse(changes.get("owner")?.as_str()?).ok()?;
                Self::Owner(Box::new((owner, ClientId::parse(object).ok()?)))
            }
            RevocationKind::WorkloadIssuer => Self::WorkloadIssuer(object.into()),
            RevocationKind::RealmTokens => Self::Realm,
            RevocationKind::SigningKey => Self::Key(Kid::parse(object).ok()?),
            RevocationKind::ErasedEvent => Self::Event(object.parse().ok()?),
        })
    }
}

impl fmt::Display for RevocationTarget {
    /// Formats the target as it appears in the audit event.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Realm => Ok(()),
            Self::User(id) => id.fmt(f),
            Self::Client(id) => id.fmt(f),
            Self::Grant(id) => id.fmt(f),
            Self::Token(jti) => jti.fmt(f),
            Self::Consent(target) => target.0.fmt(f),
            Self::Key(kid) => kid.fmt(f),
            Self::Event(number) => number.fmt(f),
            Self::Role(target) => target.0.fmt(f),
            Self::AppRole(target) => target.0.fmt(f),
            Self::Member(target) => target.0.fmt(f),
            Self::Manager(target) => target.0.fmt(f),
            Self::RoleDefinition(role) => role.fmt(f),
            Self::Invitation(id) => id.fmt(f),
            Self::Owner(target) => target.1.fmt(f),
            Self::WorkloadIssuer(name) => name.fmt(f),
        }
    }
}

/// One revocation of access. There may be millions, so it takes only 88 bytes, plus the ID of a token or a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Revocation {
    /// The kind of access that was revoked.
    pub kind: RevocationKind,
    /// The realm's ID; empty for the cluster.
    pub realm: Arc<str>,
    /// The target of the revocation.
    pub target: RevocationTarget,
    /// The author, as `woadctl audit list` shows them.
    pub author: Arc<str>,
    /// The time of the revocation, in cluster time.
    pub timestamp: Timestamp,
    /// The new end time of an account or role, cluster time in ms. Zero means that there is none, and for a role that
    /// it was revoked.
    pub(super) end_ms: u64,
    /// The position among all events after the restore point.
    pub(super) position: u32,
    /// Whether the event reinstated access that was revoked before.
    pub(super) reinstates: bool,
    /// Whether the revocation is still in effect, that is, no later event reinstated the access.
    pub(super) in_effect: bool,
    /// Whether this is the token revocation that remains of an undone revocation. It has no audit event of its own.
    pub(super) implied: bool,
}

impl Revocation {
    fn grouping_key(&self) -> (RevocationKind, &str, &RevocationTarget) {
        (self.kind, &self.realm, &self.target)
    }

    /// Returns the token revocation that accompanied this revocation, if any. Resuming an account or granting a role
    /// again does not revive the tokens, so their revocation must be reapplied even then.
    pub(super) fn token_revocation(&self) -> Option<Self> {
        let has_ended = self.end_ms <= self.timestamp.0;
        let (kind, object) = match (self.kind, &self.target) {
            _ if self.reinstates => return None,
            (RevocationKind::Suspension | RevocationKind::Administrator | RevocationKind::Reader, user) => {
                (RevocationKind::UserTokens, user.clone())
            }
            (RevocationKind::EndTime, user) if has_ended => (RevocationKind::UserTokens, user.clone()),
            (RevocationKind::Role, RevocationTarget::Role(target)) if has_ended => match target.0 {
                RoleHolder::User(user) => (RevocationKind::UserTokens, RevocationTarget::User(user)),
                RoleHolder::Group(_) => return None,
            },
            (RevocationKind::ClientSuspension, client) => (RevocationKind::ClientTokens, client.clone()),
            _ => return None,
        };
        Some(Self { kind, target: object, end_ms: 0, implied: true, ..self.clone() })
    }
}

/// All revocations after the restore point that are still in effect, oldest first.
#[derive(Clone, Debug, Default)]
pub struct Revocations {
    /// All events, starting with the revocations that are in effect.
    all: Vec<Revocation>,
    in_effect_count: usize,
    /// The revocations that were in effect until their author was excluded, and that no other author has made as well.
    excluded: Vec<Revocation>,
    /// The authors that were excluded.
    pub(super) excluded_authors: BTreeSet<Arc<str>>,
    pub(super) distrusted_credentials: DistrustedCredentials,
    pub(super) password_resets: Vec<PasswordReset>,
    pub(super) new_workload_bindings: Vec<NewWorkloadBinding>,
    pub(super) histories: ChangeHistories,
}

impl Deref for Revocations {
    type Target = [Revocation];

    fn deref(&self) -> &[Revocation] {
        self.all.get(..self.in_effect_count).unwrap_or_default()
    }
}

/// An error for a name that matches no author, or several authors.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorLookupError {
    /// No author has this name.
    #[error("no author named {name:?} changed anything after the restore point; the authors are: {}", format_authors(.known_authors))]
    Unknown {
        /// The requested name.
        name: String,
        /// All authors, sorted by name.
        known_authors: Vec<Arc<str>>,
    },
    /// Several authors match this name.
    #[error("{name:?} matches several authors; specify one of these in full: {}", format_authors(.matching_authors))]
    Ambiguous {
        /// The requested name.
        name: String,
        /// The matching authors.
        matching_authors: Vec<Arc<str>>,
    },
}

/// Maximum number of authors that an error message lists.
const MAX_LISTED_AUTHORS: usize = 20;

fn format_authors(authors: &[Arc<str>]) -> String {
    let listed = authors.iter().take(MAX_LISTED_AUTHORS).map(AsRef::as_ref).collect::<Vec<&str>>().join(", ");
    match authors.len().saturating_sub(MAX_LISTED_AUTHORS) {
        0 if authors.is_empty() => "none".to_owned(),
        0 => listed,
        more => format!("{listed}, and {more} more"),
    }
}

impl Revocations {
    /// Marks the revocations that are still in effect, and sorts them by target.
    fn mark_in_effect(revocations: &mut [Revocation]) {
        revocations.sort_unstable_by(|revocation, other| {
            revocation.grouping_key().cmp(&other.grouping_key()).then(other.position.cmp(&revocation.position))
        });
        for latest_first in
            revocations.chunk_by_mut(|revocation, other| revocation.grouping_key() == other.grouping_key())
        {
            let mut reinstated = false;
            let mut later_end = 0;
            let mut authors = BTreeSet::new();
            for revocation in latest_first {
                let lifted = reinstated || revocation.end_ms < later_end;
                // The same revocation by another author is kept, because one of the authors may be excluded.
                revocation.in_effect =
                    !revocation.reinstates && !lifted && authors.insert(Arc::clone(&revocation.author));
                reinstated |= revocation.reinstates;
                later_end = later_end.max(revocation.end_ms);
            }
        }
    }

    /// Determines which of these revocations are still in effect.
    pub(super) fn from_events(mut revocations: Vec<Revocation>) -> Self {
        revocations.retain(|revocation| !revocation.implied);
        Self::mark_in_effect(&mut revocations);
        let is_reapplied = |related_revocations: &[Revocation]| {
            related_revocations.iter().any(|revocation| revocation.in_effect && revocation.token_revocation().is_some())
        };
        let undone = revocations
            .chunk_by(|revocation, other| revocation.grouping_key() == other.grouping_key())
            .filter(|same| !is_reapplied(same));
        let implied: Vec<Revocation> = undone.flatten().filter_map(Revocation::token_revocation).collect();
        if !implied.is_empty() {
            revocations.extend(implied);
            Self::mark_in_effect(&mut revocations);
        }
        revocations.sort_unstable_by_key(|revocation| (!revocation.in_effect, revocation.position));
        let in_effect_count = revocations.partition_point(|revocation| revocation.in_effect);
        Self { all: revocations, in_effect_count, ..Self::default() }
    }

    /// Returns the revocations that are not reapplied because of [`Self::without_author`].
    #[must_use]
    pub fn excluded(&self) -> &[Revocation] {
        &self.excluded
    }

    /// Excludes all changes by one author after the restore point, as if they had not happened. Returns how many
    /// fewer revocations are in effect as a result. The author is specified as in the summary, with or without the
    /// first word; case and surrounding whitespace are ignored.
    ///
    /// # Errors
    /// See [`AuthorLookupError`]. Nothing is excluded in that case.
    pub fn without_author(&mut self, name: &str) -> Result<usize, AuthorLookupError> {
        let authors = self
            .all
            .iter()
            .map(|revocation| &revocation.author)
            .chain(self.password_resets.iter().map(|revocation| &revocation.author));
        let author = find_author(&authors.chain(self.histories.authors()).collect(), name)?;
        let before = self.in_effect_count;
        let mut excluded = std::mem::take(&mut self.excluded);
        excluded.extend(self.iter().filter(|revocation| revocation.author == author).cloned());
        let mut revocations = std::mem::take(&mut self.all);
        self.distrusted_credentials.add_author(&author, &revocations, &self.password_resets);
        self.distrusted_credentials.add_bindings(&self.new_workload_bindings);
        revocations.retain(|revocation| revocation.author != author);
        let remaining = Self::from_events(revocations);
        self.all = remaining.all;
        self.in_effect_count = remaining.in_effect_count;
        let reapplied: BTreeSet<_> = self.iter().map(Revocation::grouping_key).collect();
        excluded.retain(|revocation| !reapplied.contains(&revocation.grouping_key()));
        self.excluded = excluded;
        self.excluded_authors.insert(author);
        Ok(before.saturating_sub(self.in_effect_count))
    }
}

fn find_author(authors: &BTreeSet<&Arc<str>>, name: &str) -> Result<Arc<str>, AuthorLookupError> {
    let fold_name = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    let folded_name = fold_name(name);
    let matches_name = |author: &str| fold_name(author) == folded_name;
    let full_name_matches = || authors.iter().filter(|author| matches_name(author));
    let short_name_matches =
        || authors.iter().filter(|author| author.split_once(' ').is_some_and(|(_, id)| matches_name(id)));
    let exact = authors.iter().find(|author| author.trim() == name.trim());
    let mut candidates: Vec<Arc<str>> = exact.into_iter().map(|author| Arc::clone(author)).collect();
    if candidates.is_empty() {
        candidates = full_name_matches().map(|author| Arc::clone(author)).collect();
    }
    if candidates.is_empty() {
        candidates = short_name_matches().map(|author| Arc::clone(author)).collect();
    }
    let name = name.trim().to_owned();
    match candidates.as_slice() {
        [author] => Ok(Arc::clone(author)),
        [] => Err(AuthorLookupError::Unknown {
            name,
            known_authors: authors.iter().map(|author| Arc::clone(author)).collect(),
        }),
        _ => Err(AuthorLookupError::Ambiguous { name, matching_authors: candidates }),
    }
}
