//! The error and result types of this crate.

use woad_identity::app_role::InvalidRoleName;
use woad_identity::policy_set::KEPT_VERSIONS;
use woad_identity::references::Referrers;
use woad_identity::step::NoStep;
use woad_identity::{Class, Refusal};

/// The result of an operation of this crate.
pub type Done<T> = Result<T, NoStep>;

/// The reason why an operation on roles, policies, subscriptions, reports, access reviews or organisations is rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// The text is not a valid role name.
    #[error(transparent)]
    RoleName(#[from] InvalidRoleName),
    /// The user does not exist.
    #[error("there is no user {0:?}")]
    NoUser(String),
    /// The group does not exist.
    #[error("there is no group {0:?}")]
    NoGroup(String),
    /// The client does not exist.
    #[error("there is no client {0:?}")]
    NoClient(String),
    /// The identity source does not exist.
    #[error("there is no identity source {0:?}")]
    NoManager(String),
    /// The role does not exist.
    #[error("there is no role {0:?}; woadctl app-role list shows all")]
    NoRole(String),
    /// The event subscription does not exist.
    #[error("there is no subscription {0:?}")]
    NoReceiver(String),
    /// The access review does not exist, or does not contain the item.
    #[error("there is no such access review, or it does not include this access")]
    NoReview,
    /// The group is not an organisation.
    #[error("the group is not an organisation")]
    NoOrganisation,
    /// The policy version is not stored.
    #[error("there is no version {0} of these policies; the last {KEPT_VERSIONS} are kept")]
    NoVersion(u64),
    /// The report does not exist.
    #[error("there is no report {0:?}")]
    NoReport(String),
    /// The role is not assigned directly to the holder.
    #[error("the role is not assigned directly; it may be held through a group or another role")]
    NotAssigned,
    /// No such proposal awaits approval.
    #[error("there is no such pending proposal; it may have expired")]
    NoProposal,
    /// Policies refer to the role.
    #[error("the role is used by {0}: remove it there first")]
    RoleInUse(Referrers),
    /// A field is invalid. Holds the field's name and the reason.
    #[error("{0}: {1}")]
    Field(&'static str, String),
    /// A limit is exceeded. Holds the limit and a description of what it limits.
    #[error("there can be at most {0} {1}")]
    Limit(usize, &'static str),
    /// A role would include itself.
    #[error("{0} is this role or includes it, which would create a cycle")]
    Cycle(String),
    /// A role that needs approval could be obtained by joining a group.
    #[error("a role that needs approval can be granted only to individual users, never to a group")]
    ApprovalByGroup,
    /// A role that needs approval could be obtained through a role that needs none.
    #[error("{0} needs approval, so {1}, which includes it, has to need approval too")]
    ApprovalByRole(String, String),
    /// A single administrator would undo what requires two.
    #[error("only an operator may delete a role that needs approval, remove that requirement, or include the role in \
        an existing role")]
    ApprovalByOperator,
    /// The proposal and the approval do not come from two different users.
    #[error("this role must be proposed by one administrator and approved by another, each signed in as a user; \
        administrators cannot approve their own role")]
    TwoPeople,
    /// A file of a policy set is invalid. Holds the file's name and the reason.
    #[error("{0}: {1}")]
    Policies(String, String),
    /// The policies were saved concurrently. Holds the current version.
    #[error("the policies are now at version {0}: read them again")]
    Changed(u64),
    /// The access review does not accept answers.
    #[error(
        "the access review does not accept answers: its list is not complete yet, it is closed, or its end has \
         passed. If it is held, extend it to accept answers again"
    )]
    ReviewNotOpen,
    /// The access review can no longer be changed.
    #[error("the access review is closed; create a new one")]
    ReviewClosed,
    /// The access review is not awaiting approval.
    #[error("the access review is not held, so there is nothing to approve")]
    ReviewNotHeld,
    /// The grant would extend the caller's own roles.
    #[error(
        "you cannot extend your own role, or take one that outlasts your time as administrator: ask another administrator"
    )]
    OwnRole,
    /// The caller would confirm their own access.
    #[error("you cannot confirm your own access")]
    OwnAccess,
    /// Another organisation has this domain or identity source.
    #[error("another organisation has {0}")]
    Taken(String),
    /// The cluster's upgrade is not finalised, and nodes of the previous release do not support the feature.
    #[error("this is available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
}

impl Refused {
    /// Creates the error for an invalid field.
    pub fn field(name: &'static str, why: impl std::fmt::Display) -> Self {
        Self::Field(name, why.to_string())
    }

    /// Returns this error as a failed result.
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
