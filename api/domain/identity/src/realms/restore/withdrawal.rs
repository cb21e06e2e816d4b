//! Revocations after a restore point: their targets, their authors, and whether they are still in effect.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::Timestamp;
use serde_json::Value;

use super::distrust::{DistrustedCredentials, PasswordReset};
use super::kind::Kind;
use super::restriction::ChangeHistories;
use crate::app_role::RoleName;
use crate::ids::{ClientId, GroupId, InvitationId, Kid, UserId};
use crate::role::{Holder, Role};
use crate::token::GrantId;

/// The target of a revocation: the object of its audit event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Object {
    /// The realm itself.
    Realm,
    /// A user.
    User(UserId),
    /// A client.
    Client(ClientId),
    /// A grant, on which refresh tokens depend.
    Grant(GrantId),
    /// An access token, by its `jti`.
    Token(String),
    /// A user's consent to a client.
    Approval(Box<(UserId, ClientId)>),
    /// A signing key.
    Key(Kid),
    /// An audit event, by its number in the chain.
    Event(u64),
    /// An administrative role and its holder.
    Role(Box<(Holder, Role)>),
    /// An application role and its holder.
    AppRole(Box<(Holder, RoleName)>),
    /// A user, and the groups that they were removed from together.
    Member(Box<(UserId, Vec<GroupId>)>),
    /// A group and its former manager.
    Manager(Box<(GroupId, UserId)>),
    /// The definition of an application role.
    RoleDefinition(Box<RoleName>),
    /// An invitation.
    Invitation(InvitationId),
    /// A user, and a client that they owned.
    Owner(Box<(UserId, ClientId)>),
}

impl Object {
    /// Parses the object of an audit event of this kind.
    pub(super) fn parse(kind: Kind, object: &str, changes: &Value) -> Option<Self> {
        let user = || UserId::parse(object).ok();
        let named = || UserId::parse(changes.get("user")?.as_str()?).ok();
        Some(match kind {
            Kind::AccessToken => Self::Token(object.to_owned()),
            Kind::Grant => Self::Grant(GrantId(BASE64_URL_SAFE_NO_PAD.decode(object).ok()?.try_into().ok()?)),
            Kind::Approval => {
                let client = changes.get("client").and_then(Value::as_str)?;
                Self::Approval(Box::new((user()?, ClientId::parse(client).ok()?)))
            }
            Kind::Suspension
            | Kind::Deletion
            | Kind::EndTime
            | Kind::Administrator
            | Kind::Reader
            | Kind::Password
            | Kind::Factors
            | Kind::Identity
            | Kind::UserTokens => Self::User(user()?),
            Kind::ClientSuspension | Kind::ClientDeletion | Kind::ClientSecret | Kind::ClientTokens => {
                Self::Client(ClientId::parse(object).ok()?)
            }
            Kind::Role | Kind::GroupRole => {
                let role = Role::of_event(changes.get("role").and_then(Value::as_str)?)?;
                let holder = match kind {
                    Kind::Role => Holder::Person(user()?),
                    _ => Holder::Group(GroupId::parse(object).ok()?),
                };
                Self::Role(Box::new((holder, role)))
            }
            Kind::AppRole | Kind::GroupAppRole => {
                let role = RoleName::parse(changes.get("role").and_then(Value::as_str)?).ok()?;
                let holder = match kind {
                    Kind::AppRole => Holder::Person(user()?),
                    _ => Holder::Group(GroupId::parse(object).ok()?),
                };
                Self::AppRole(Box::new((holder, role)))
            }
            Kind::Member => {
                let group = |id: &Value| GroupId::parse(id.as_str()?).ok();
                let left = changes.get("left")?.as_array()?.iter().map(group).collect::<Option<_>>()?;
                Self::Member(Box::new((named()?, left)))
            }
            Kind::Manager => Self::Manager(Box::new((GroupId::parse(object).ok()?, named()?))),
            Kind::AppRoleDeletion | Kind::AppRoleIncludes => {
                Self::RoleDefinition(Box::new(RoleName::parse(object).ok()?))
            }
            Kind::Invitation => Self::Invitation(InvitationId::parse(object).ok()?),
            Kind::ClientOwner => {
                let owner = UserId::parse(changes.get("owner")?.as_str()?).ok()?;
                Self::Owner(Box::new((owner, ClientId::parse(object).ok()?)))
            }
            Kind::RealmTokens => Self::Realm,
            Kind::SigningKey => Self::Key(Kid::parse(object).ok()?),
            Kind::ErasedEvent => Self::Event(object.parse().ok()?),
        })
    }
}

impl fmt::Display for Object {
    /// Formats the target as it appears in the audit event.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Realm => Ok(()),
            Self::User(id) => id.fmt(f),
            Self::Client(id) => id.fmt(f),
            Self::Grant(id) => id.fmt(f),
            Self::Token(jti) => jti.fmt(f),
            Self::Approval(of) => of.0.fmt(f),
            Self::Key(kid) => kid.fmt(f),
            Self::Event(number) => number.fmt(f),
            Self::Role(of) => of.0.fmt(f),
            Self::AppRole(of) => of.0.fmt(f),
            Self::Member(of) => of.0.fmt(f),
            Self::Manager(of) => of.0.fmt(f),
            Self::RoleDefinition(role) => role.fmt(f),
            Self::Invitation(id) => id.fmt(f),
            Self::Owner(of) => of.1.fmt(f),
        }
    }
}

/// One revocation of access. There may be millions, so it takes only 88 bytes, plus the id of a token or a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Withdrawal {
    /// The kind of access that was revoked.
    pub kind: Kind,
    /// The realm's id; empty for the cluster.
    pub realm: Arc<str>,
    /// The target of the revocation.
    pub object: Object,
    /// The author, as `woadctl audit list` shows them.
    pub author: Arc<str>,
    /// The time of the revocation, in cluster time.
    pub when: Timestamp,
    /// The new end date of an account or role, cluster time in ms. Zero means that there is none, and for a role that
    /// it was revoked.
    pub(super) end_ms: u64,
    /// The position among all events after the restore point.
    pub(super) place: u32,
    /// Whether the event reinstated access that was revoked before.
    pub(super) gives_back: bool,
    /// Whether the revocation is still in effect, that is, no later event reinstated the access.
    pub(super) stands: bool,
    /// Whether this is the token revocation that remains of an undone revocation. It has no audit event of its own.
    pub(super) implied: bool,
}

impl Withdrawal {
    fn about(&self) -> (Kind, &str, &Object) {
        (self.kind, &self.realm, &self.object)
    }

    /// Returns the token revocation that accompanied this revocation, if any. Resuming an account or granting a role
    /// again does not revive the tokens, so their revocation must be repeated even then.
    pub(super) fn token_revocation(&self) -> Option<Self> {
        let has_ended = self.end_ms <= self.when.0;
        let (kind, object) = match (self.kind, &self.object) {
            _ if self.gives_back => return None,
            (Kind::Suspension | Kind::Administrator | Kind::Reader, user) => (Kind::UserTokens, user.clone()),
            (Kind::EndTime, user) if has_ended => (Kind::UserTokens, user.clone()),
            (Kind::Role, Object::Role(of)) if has_ended => match of.0 {
                Holder::Person(user) => (Kind::UserTokens, Object::User(user)),
                Holder::Group(_) => return None,
            },
            (Kind::ClientSuspension, client) => (Kind::ClientTokens, client.clone()),
            _ => return None,
        };
        Some(Self { kind, object, end_ms: 0, implied: true, ..self.clone() })
    }
}

/// All revocations after the restore point that are still in effect, oldest first.
#[derive(Clone, Debug, Default)]
pub struct Withdrawals {
    /// All events, starting with the revocations that are in effect.
    all: Vec<Withdrawal>,
    standing: usize,
    /// The revocations that were in effect until their author was left out, and that no other author has made as well.
    left_out: Vec<Withdrawal>,
    /// The authors that were left out.
    pub(super) excluded_authors: BTreeSet<Arc<str>>,
    pub(super) distrusted: DistrustedCredentials,
    pub(super) password_resets: Vec<PasswordReset>,
    pub(super) histories: ChangeHistories,
}

impl Deref for Withdrawals {
    type Target = [Withdrawal];

    fn deref(&self) -> &[Withdrawal] {
        self.all.get(..self.standing).unwrap_or_default()
    }
}

/// The name matches no author, or several.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorError {
    /// No author has this name.
    #[error("no author named {name:?} changed anything after the restore point; the authors are: {}", listed(.known))]
    Unknown {
        /// The requested name.
        name: String,
        /// All authors, sorted by name.
        known: Vec<Arc<str>>,
    },
    /// Several authors match this name.
    #[error("{name:?} matches several authors; specify one of these in full: {}", listed(.known))]
    Ambiguous {
        /// The requested name.
        name: String,
        /// The matching authors.
        known: Vec<Arc<str>>,
    },
}

/// Maximum number of authors that an error message lists.
const MOST_NAMED: usize = 20;

fn listed(authors: &[Arc<str>]) -> String {
    let named = authors.iter().take(MOST_NAMED).map(AsRef::as_ref).collect::<Vec<&str>>().join(", ");
    match authors.len().saturating_sub(MOST_NAMED) {
        0 if authors.is_empty() => "nobody".to_owned(),
        0 => named,
        more => format!("{named}, and {more} more"),
    }
}

impl Withdrawals {
    /// Marks the revocations that are still in effect, and sorts them by target.
    fn mark_standing(all: &mut [Withdrawal]) {
        all.sort_unstable_by(|one, other| one.about().cmp(&other.about()).then(other.place.cmp(&one.place)));
        for latest_first in all.chunk_by_mut(|one, other| one.about() == other.about()) {
            let (mut given_back, mut later_end, mut authors) = (false, 0, BTreeSet::new());
            for one in latest_first {
                let lifted = given_back || one.end_ms < later_end;
                // The same revocation by another author is kept, because one of the authors may be left out.
                one.stands = !one.gives_back && !lifted && authors.insert(Arc::clone(&one.author));
                given_back |= one.gives_back;
                later_end = later_end.max(one.end_ms);
            }
        }
    }

    /// Determines which of these revocations are still in effect.
    pub(super) fn of(mut all: Vec<Withdrawal>) -> Self {
        all.retain(|one| !one.implied);
        Self::mark_standing(&mut all);
        let is_repeated = |same: &[Withdrawal]| same.iter().any(|one| one.stands && one.token_revocation().is_some());
        let undone = all.chunk_by(|one, other| one.about() == other.about()).filter(|same| !is_repeated(same));
        let implied: Vec<Withdrawal> = undone.flatten().filter_map(Withdrawal::token_revocation).collect();
        if !implied.is_empty() {
            all.extend(implied);
            Self::mark_standing(&mut all);
        }
        all.sort_unstable_by_key(|one| (!one.stands, one.place));
        let standing = all.partition_point(|one| one.stands);
        Self { all, standing, ..Self::default() }
    }

    /// Returns the revocations that are not repeated because of [`Self::without_author`].
    #[must_use]
    pub fn left_out(&self) -> &[Withdrawal] {
        &self.left_out
    }

    /// Leaves out all changes by one author after the restore point, as if they had not happened. Returns how many
    /// fewer revocations are in effect as a result. The author is specified as in the summary, with or without the
    /// first word; case and surrounding whitespace are ignored.
    ///
    /// # Errors
    /// See [`AuthorError`]. Nothing is left out in that case.
    pub fn without_author(&mut self, name: &str) -> Result<usize, AuthorError> {
        let authors = self.all.iter().map(|one| &one.author).chain(self.password_resets.iter().map(|one| &one.author));
        let author = find(&authors.chain(self.histories.authors()).collect(), name)?;
        let before = self.standing;
        let mut left_out = std::mem::take(&mut self.left_out);
        left_out.extend(self.iter().filter(|one| one.author == author).cloned());
        let mut all = std::mem::take(&mut self.all);
        self.distrusted.add_author(&author, &all, &self.password_resets);
        all.retain(|one| one.author != author);
        let remaining = Self::of(all);
        (self.all, self.standing) = (remaining.all, remaining.standing);
        let repeated: BTreeSet<_> = self.iter().map(Withdrawal::about).collect();
        left_out.retain(|one| !repeated.contains(&one.about()));
        self.left_out = left_out;
        self.excluded_authors.insert(author);
        Ok(before.saturating_sub(self.standing))
    }
}

fn find(authors: &BTreeSet<&Arc<str>>, name: &str) -> Result<Arc<str>, AuthorError> {
    let folded = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    let wanted = folded(name);
    let is_named = |author: &str| folded(author) == wanted;
    let whole = || authors.iter().filter(|author| is_named(author));
    let short = || authors.iter().filter(|author| author.split_once(' ').is_some_and(|(_, id)| is_named(id)));
    let exact = authors.iter().find(|author| author.trim() == name.trim());
    let mut found: Vec<Arc<str>> = exact.into_iter().map(|author| Arc::clone(author)).collect();
    if found.is_empty() {
        found = whole().map(|author| Arc::clone(author)).collect();
    }
    if found.is_empty() {
        found = short().map(|author| Arc::clone(author)).collect();
    }
    let name = name.trim().to_owned();
    match found.as_slice() {
        [author] => Ok(Arc::clone(author)),
        [] => Err(AuthorError::Unknown { name, known: authors.iter().map(|author| Arc::clone(author)).collect() }),
        _ => Err(AuthorError::Ambiguous { name, known: found }),
    }
}
