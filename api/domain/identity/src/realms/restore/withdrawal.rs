//! Withdrawals after the point of a restore: what was taken away, by whom, and whether it still stands.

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

/// The object of an event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Object {
    /// The realm itself.
    Realm,
    /// A person.
    User(UserId),
    /// A client.
    Client(ClientId),
    /// A grant, on which refresh tokens depend.
    Grant(GrantId),
    /// An access token, by its `jti`.
    Token(String),
    /// A person's approval of a client.
    Approval(Box<(UserId, ClientId)>),
    /// A signing key.
    Key(Kid),
    /// An audit event, by its number in the chain.
    Event(u64),
    /// A role, and who has it.
    Role(Box<(Holder, Role)>),
    /// A role of an application, and who has it.
    AppRole(Box<(Holder, RoleName)>),
    /// A person, and the groups that they were taken out of together.
    Member(Box<(UserId, Vec<GroupId>)>),
    /// A group, and who managed it.
    Manager(Box<(GroupId, UserId)>),
    /// The definition of an application role.
    RoleDefinition(Box<RoleName>),
    /// An invitation.
    Invitation(InvitationId),
    /// A user, and a client that they owned.
    Owner(Box<(UserId, ClientId)>),
}

impl Object {
    /// Reads the object of an event of this kind.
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
    /// As it stands in the event.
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

/// Something that was taken away. There may be millions: it takes 88 bytes, and the id of a token or a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Withdrawal {
    /// What.
    pub kind: Kind,
    /// In which realm; empty: in none.
    pub realm: Arc<str>,
    /// From whom.
    pub object: Object,
    /// Who did it, as `woadctl audit list` shows them.
    pub author: Arc<str>,
    /// When, cluster time.
    pub when: Timestamp,
    /// The end of an account or role that got another one, cluster time in ms. Zero: there is none, and a role is gone.
    pub(super) end_ms: u64,
    /// Its place among all events after the point.
    pub(super) place: u32,
    /// It gave back what was taken before.
    pub(super) gives_back: bool,
    /// Whether it still holds: nobody gave it back later.
    pub(super) stands: bool,
    /// It has no event of its own: it is the revocation of tokens that remains of a withdrawal that was undone.
    pub(super) implied: bool,
}

impl Withdrawal {
    fn about(&self) -> (Kind, &str, &Object) {
        (self.kind, &self.realm, &self.object)
    }

    /// The revocation of tokens that came with this withdrawal, if any. Resuming an account or granting a role again does not
    /// revive the tokens, so it must be repeated even then.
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

/// Everything that was taken away after the point and still is, oldest first.
#[derive(Clone, Debug, Default)]
pub struct Withdrawals {
    /// Those that stand come first.
    all: Vec<Withdrawal>,
    standing: usize,
    /// Those that stood until their author was left out, and that no other author has made as well.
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

/// The name belongs to no author, or to several.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorError {
    /// Nobody is.
    #[error("nobody called {name:?} changed anything after the point; there are: {}", listed(.known))]
    Unknown {
        /// What was asked for.
        name: String,
        /// Who did, by name.
        known: Vec<Arc<str>>,
    },
    /// Several are.
    #[error("{name:?} may be any of these; write one out: {}", listed(.known))]
    Ambiguous {
        /// What was asked for.
        name: String,
        /// Who it may be.
        known: Vec<Arc<str>>,
    },
}

/// Authors that an error names at most.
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
    /// Marks what stands, and sorts by object.
    fn mark_standing(all: &mut [Withdrawal]) {
        all.sort_unstable_by(|one, other| one.about().cmp(&other.about()).then(other.place.cmp(&one.place)));
        for latest_first in all.chunk_by_mut(|one, other| one.about() == other.about()) {
            let (mut given_back, mut later_end, mut authors) = (false, 0, BTreeSet::new());
            for one in latest_first {
                let lifted = given_back || one.end_ms < later_end;
                // The same by another author is kept: one of them may be left out.
                one.stands = !one.gives_back && !lifted && authors.insert(Arc::clone(&one.author));
                given_back |= one.gives_back;
                later_end = later_end.max(one.end_ms);
            }
        }
    }

    /// Finds out what stands.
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

    /// The revocations that are not repeated because of [`Self::without_author`].
    #[must_use]
    pub fn left_out(&self) -> &[Withdrawal] {
        &self.left_out
    }

    /// Leaves out whatever an author did after the point, as if it had not happened. Says how many of those that stood
    /// are gone. The author is named as in the summary, with or without the first word; letter case and surrounding
    /// space don't matter.
    ///
    /// # Errors
    /// See [`AuthorError`]; nothing is left out then.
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
