//! Resolves a caller's credential to their permissions at one state of the store.

use raft_store_core::{Abort, Denied, Level, Read, Stored};

use super::caller::{Caller, Shown};
use super::part::Part;
use super::right::{Right, SELF_WRITE};
use crate::ids::RealmId;
use crate::obstacle::{self, Way};
use crate::role::{self, Role};
use crate::scope::ScopeList;
use crate::session::Amr;
use crate::user::{self, Users};
use crate::{group, idm, realm, session, token};

/// How the user behind a session or token authenticated.
#[derive(Clone, Copy)]
pub(super) enum Strength {
    SingleFactor,
    MultiFactor,
    /// The strength is unknown, and MFA rules are not applied.
    Unchecked,
}

impl Strength {
    fn from_methods(methods: &[Amr]) -> Self {
        if Amr::are_two_factors(methods) { Self::MultiFactor } else { Self::SingleFactor }
    }
}

pub(super) enum Standing {
    Operator,
    /// A browser session. The user's roles determine the permissions.
    Session(Box<Stored<Users>>, Strength),
    /// An access token issued for a user. Its scopes and the user's roles determine the permissions.
    OfPerson {
        scopes: ScopeList,
        user: Box<Stored<Users>>,
        /// Whether the token grants the permissions that every user has over their own data.
        own: bool,
        strength: Strength,
    },
    /// A client's own access token. Its scopes determine the permissions.
    OfClient(ScopeList),
    /// An identity source's SCIM key.
    OfManager,
    /// The caller presented nothing that is valid in this realm.
    None,
}

impl Standing {
    pub(super) fn of(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<Self, Abort> {
        let ended = || Abort::denied(Denied::Ended);
        Ok(match &caller.shown {
            Shown::Operator => Self::Operator,
            Shown::Session(of, hash) if of == realm => {
                let session = session::live(read, realm, hash)?.map_err(|_| ended())?;
                Self::Session(Box::new(session.user().clone()), Strength::from_methods(session.amr()))
            }
            Shown::Token(of, token) if of == realm => {
                let realm = realm::get(read, realm)?.ok_or_else(ended)?;
                let live = token::live(read, &realm.key, token)?.map_err(|_| ended())?;
                let scopes = token::present_scopes(read, &realm, &live, token)?;
                // Self-service permissions would expose the groups that a group-restricted token must not reveal.
                let own = token.groups().is_none();
                let strength = match token.sign_in().1.as_slice() {
                    // Nodes of release 0.3 omit `amr` from most tokens.
                    [] if read.level() < Level::RELEASE_0_4 => Strength::Unchecked,
                    methods => Strength::from_methods(methods),
                };
                match live.user {
                    Some(user) => Self::OfPerson { scopes, user: Box::new(user), own, strength },
                    None => Self::OfClient(scopes),
                }
            }
            Shown::ScimKey(of, hash) if of == realm => {
                idm::valid_key(read, realm, caller.manager().ok_or_else(ended)?, hash)?.ok_or_else(ended)?;
                Self::OfManager
            }
            Shown::Inviter(of) if of == realm => {
                let user = user::get(read, realm, caller.person().ok_or_else(ended)?)?.ok_or_else(ended)?;
                if obstacle::between(read, &user, Way::Session)?.is_some() {
                    return Err(ended());
                }
                Self::Session(Box::new(user), Strength::Unchecked)
            }
            Shown::Session(..) | Shown::Token(..) | Shown::ScimKey(..) | Shown::Inviter(_) | Shown::Nothing => {
                Self::None
            }
        })
    }

    pub(super) fn has(&self, read: &impl Read, realm: &RealmId, right: Right) -> Result<bool, Abort> {
        let by_scope = |held: &ScopeList| right.scopes().iter().any(|scope| held.allows(scope));
        let user = match self {
            Self::Operator => return Ok(true),
            Self::OfClient(held) => return Ok(by_scope(held)),
            Self::OfManager => return Ok(right == Right::Supply),
            Self::None => return Ok(false),
            Self::OfPerson { scopes, .. } if !by_scope(scopes) => return self.has_in_person(read, realm, right),
            Self::Session(user, _) | Self::OfPerson { user, .. } => user,
        };
        // The auditor role cannot be granted before the upgrade is finalised. Until then readers see the audit log, as
        // in 0.2.
        let early = right == Right::ReadHistory && read.level() < Level::PEOPLE;
        let right = if early { Right::ReadRealm } else { right };
        let gives = |role: Role| role.gives(right, user.key.1);
        // The cheapest checks come first: most callers are administrators or act on their own data.
        Ok(role::in_record(&user.row).any(gives)
            || self.has_in_person(read, realm, right)?
            || role::given(read, realm, user.key.1)?.iter().any(|held| gives(held.role)))
    }

    /// Whether the permission is one that the user has over their own data or over the groups they manage.
    fn has_in_person(&self, read: &impl Read, realm: &RealmId, right: Right) -> Result<bool, Abort> {
        let (person, acts) = match self {
            Self::Session(user, _) => (user.key.1, true),
            Self::OfPerson { scopes, user, own: true, .. } => (user.key.1, scopes.allows(SELF_WRITE)),
            Self::Operator | Self::OfPerson { .. } | Self::OfClient(_) | Self::OfManager | Self::None => {
                return Ok(false);
            }
        };
        let manages_any = || group::manages_any(read, realm, person);
        // Group managers need to search for users to add. Their tokens may not: those are held by clients, which have
        // no need for every user's name.
        let chooses = || -> Result<bool, Abort> { Ok(matches!(self, Self::Session(..)) && manages_any()?) };
        let shows = |part: Part| match self {
            Self::OfPerson { scopes, .. } => part.is_shown_by(scopes),
            _ => true,
        };
        Ok(match right {
            Right::ReadPerson(user) => user == person || chooses()?,
            Right::ReadGroupsOf(user) => (user == person && shows(Part::Profile)) || chooses()?,
            Right::ReadAccount(user) => (user == person && shows(Part::Rest)) || chooses()?,
            Right::FindPeople => chooses()?,
            Right::ReadOwned(user) => user == person && shows(Part::Rest),
            Right::ReadGroups | Right::ReadScopes => true,
            Right::ChangeProfile(user) | Right::ActFor(user) | Right::ChangeLinks(user) => acts && user == person,
            Right::LinkCertificate(user) => matches!(self, Self::Session(..)) && user == person,
            Right::ProveForClients => matches!(self, Self::Session(..)),
            Right::OwnClients => acts,
            Right::ManageGroup(id) | Right::ReadGroup(id) => acts && group::manages(read, realm, person, id)?,
            Right::MakeSubgroups => acts && manages_any()?,
            Right::DecideRegistration(Some(id)) => {
                acts && group::manages(read, realm, person, id)? && group::takes_applications(read, realm, id)?
            }
            Right::Operate
            | Right::Administer
            | Right::Provision
            | Right::Supply
            | Right::ChangePerson(_)
            | Right::ResetFactors(_)
            | Right::SetEnd(_)
            | Right::ManageClients
            | Right::ReadClients
            | Right::ReadRealm
            | Right::ReadHistory
            | Right::ReadPeople
            | Right::ReadRegistrations
            | Right::DecideRegistration(None)
            | Right::ReadVos => false,
        })
    }

    /// Whether the caller is known to be an administrator, or equivalent to one, without further reads.
    pub(super) fn is_plainly_administrator(&self) -> bool {
        let by_scope = |scopes: &ScopeList| Role::of_token_with(scopes).contains(&Role::Administrator);
        match self {
            Self::Operator => true,
            Self::Session(user, _) => user.row.administrator,
            Self::OfPerson { scopes, user, .. } => user.row.administrator && by_scope(scopes),
            Self::OfClient(scopes) => by_scope(scopes),
            Self::OfManager | Self::None => false,
        }
    }

    /// Whether the caller has at least the permissions of all these roles. A user's token needs both the user's roles
    /// and the scopes: a client that may manage an administrator's clients must not be able to create one with all
    /// permissions.
    pub(super) fn covers(&self, read: &impl Read, realm: &RealmId, theirs: &[Role]) -> Result<bool, Abort> {
        let cover = |own: &[Role]| theirs.iter().all(|one| own.iter().any(|own| own.covers(*one)));
        let of_person = |user: &Stored<Users>| -> Result<Vec<Role>, Abort> {
            Ok(role::of_person(read, realm, user)?.into_iter().map(|held| held.role).collect())
        };
        Ok(match self {
            Self::Operator => true,
            Self::Session(user, _) => cover(&of_person(user)?),
            Self::OfPerson { scopes, user, .. } => cover(&Role::of_token_with(scopes)) && cover(&of_person(user)?),
            Self::OfClient(scopes) => cover(&Role::of_token_with(scopes)),
            Self::OfManager | Self::None => theirs.is_empty(),
        })
    }
}
