//! Why something is not done.

use woad_identity::app_role::InvalidRoleName;
use woad_identity::policy_set::KEPT_VERSIONS;
use woad_identity::references::Referrers;
use woad_identity::step::NoStep;
use woad_identity::{Class, Refusal};

/// A result, or why there is none.
pub type Done<T> = Result<T, NoStep>;

/// See the module's documentation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// Text that names no role.
    #[error(transparent)]
    RoleName(#[from] InvalidRoleName),
    /// There is no such person.
    #[error("there is no user {0:?}")]
    NoUser(String),
    /// There is no such group.
    #[error("there is no group {0:?}")]
    NoGroup(String),
    /// There is no such client.
    #[error("there is no client {0:?}")]
    NoClient(String),
    /// There is no such identity manager.
    #[error("there is no identity manager {0:?}")]
    NoManager(String),
    /// There is no such role.
    #[error("there is no role {0:?}; woadctl app-role list shows all")]
    NoRole(String),
    /// There is no such receiver.
    #[error("there is no receiver {0:?}")]
    NoReceiver(String),
    /// There is no such campaign, or no such item in it.
    #[error("there is no such campaign, or this access is not in it")]
    NoReview,
    /// The group is no organisation.
    #[error("the group is no organisation")]
    NoOrganisation,
    /// The version is not kept.
    #[error("there is no version {0} of these policies; the last {KEPT_VERSIONS} are kept")]
    NoVersion(u64),
    /// There is no such report.
    #[error("there is no report {0:?}")]
    NoReport(String),
    /// The role was not given to them.
    #[error("the role was not given to them; they may have it by a group or another role")]
    NotAssigned,
    /// Nothing waits for approval.
    #[error("no such proposal waits; it may have lapsed")]
    NoProposal,
    /// Policies refer to the role.
    #[error("the role is used by {0}: remove it there first")]
    RoleInUse(Referrers),
    /// A field, and what is wrong with it.
    #[error("{0}: {1}")]
    Field(&'static str, String),
    /// A limit, and of what.
    #[error("there can be at most {0} {1}")]
    Limit(usize, &'static str),
    /// A role would include itself.
    #[error("{0} includes this role, or is it")]
    Cycle(String),
    /// A role that needs approval would be had by joining a group.
    #[error("a role that needs approval is given to people one by one, never to a group")]
    ApprovalByGroup,
    /// A role that needs approval would be had by one that needs none.
    #[error("{0} needs approval, so {1}, which includes it, has to need approval too")]
    ApprovalByRole(String, String),
    /// One administrator would undo what takes two.
    #[error("only an operator may delete a role that needs approval, lift that need, or add it to a role that exists")]
    ApprovalByOperator,
    /// Proposal and approval are not by two people.
    #[error("one administrator proposes this role and another approves, each in person, and nobody approves their own")]
    TwoPeople,
    /// A file of a policy set, and what is wrong with it.
    #[error("{0}: {1}")]
    Policies(String, String),
    /// Somebody else has saved policies meanwhile.
    #[error("the policies are at version {0} by now: read them again")]
    Changed(u64),
    /// The campaign takes no answers.
    #[error(
        "the campaign takes no answers: its list is not complete yet, it is closed, or its end has passed. If it is held, extend it to accept answers again"
    )]
    ReviewNotOpen,
    /// The campaign can no longer be changed.
    #[error("the campaign is closed; begin a new one")]
    ReviewClosed,
    /// The campaign does not wait for approval.
    #[error("the campaign is not held, so there is nothing to approve")]
    ReviewNotHeld,
    /// The grant would extend the caller's own roles.
    #[error(
        "you cannot extend your own role, or take one that outlasts your time as administrator: ask another administrator"
    )]
    OwnRole,
    /// Somebody answers for themselves.
    #[error("nobody confirms their own access")]
    OwnAccess,
    /// Another organisation has this domain or identity manager.
    #[error("another organisation has {0}")]
    Taken(String),
    /// Nodes of the release before would not know of it.
    #[error("this is there once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
}

impl Refused {
    /// Creates the error for an invalid field.
    pub fn field(name: &'static str, why: impl std::fmt::Display) -> Self {
        Self::Field(name, why.to_string())
    }

    /// Ends a function with it.
    pub fn stop<T>(self) -> Done<T> {
        Err(self.into())
    }
}

impl Refusal for Refused {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::RoleName(invalid) => invalid.kind(),
            Self::NoUser(..) => (Class::NotFound, "no-such-user"),
            Self::NoGroup(..) => (Class::NotFound, "no-such-group"),
            Self::NoClient(..) => (Class::NotFound, "no-such-client"),
            Self::NoManager(..) => (Class::NotFound, "no-such-identity-manager"),
            Self::NoRole(..) => (Class::NotFound, "no-such-role"),
            Self::NoReceiver(..) => (Class::NotFound, "no-such-receiver"),
            Self::NoReview => (Class::NotFound, "no-such-review"),
            Self::NoOrganisation => (Class::NotFound, "no-such-organisation"),
            Self::NoVersion(..) => (Class::NotFound, "no-such-version"),
            Self::NoReport(..) => (Class::NotFound, "no-such-report"),
            Self::NotAssigned => (Class::NotFound, "not-assigned"),
            Self::NoProposal => (Class::NotFound, "no-such-proposal"),
            Self::RoleInUse(_) => (Class::Conflict, "in-use"),
            Self::Field(..) => (Class::Invalid, "invalid-request"),
            Self::Limit(..) => (Class::Unfit, "too-many"),
            Self::Cycle(..) => (Class::Unfit, "cycle"),
            Self::ApprovalByGroup | Self::ApprovalByRole(..) | Self::ApprovalByOperator => {
                (Class::Conflict, "needs-approval")
            }
            Self::TwoPeople => (Class::Conflict, "needs-second-person"),
            Self::Policies(..) => (Class::Invalid, "invalid-policies"),
            Self::Changed(..) => (Class::Changed, "changed"),
            Self::ReviewNotOpen => (Class::Conflict, "review-not-open"),
            Self::ReviewClosed => (Class::Conflict, "review-closed"),
            Self::ReviewNotHeld => (Class::Conflict, "review-not-held"),
            Self::OwnRole => (Class::Conflict, "own-role"),
            Self::OwnAccess => (Class::Conflict, "own-access"),
            Self::Taken(..) => (Class::Taken, "exists"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
        }
    }
}

impl From<Refused> for NoStep {
    fn from(refused: Refused) -> Self {
        Self::Refused(refused.into())
    }
}
