//! The error and result types of this crate.

use woad_identity::clients::cedar_policies::KEPT_VERSIONS;
use woad_identity::references::Referrers;
use woad_identity::transaction_step::OperationError;
use woad_identity::users::app_role::InvalidRoleNameError;
use woad_identity::{ClassifiedError, ErrorClass};

/// The result of an operation of this crate.
pub type AuthorizationResult<T> = Result<T, OperationError>;

/// The reason why an operation on roles, policies, subscriptions, reports, access reviews or organisations is rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthorizationError {
    /// The text is not a valid role name.
    #[error(transparent)]
    InvalidRoleName(#[from] InvalidRoleNameError),
    /// The user does not exist.
    #[error("there is no user {0:?}")]
    UserNotFound(String),
    /// The group does not exist.
    #[error("there is no group {0:?}")]
    GroupNotFound(String),
    /// The client does not exist.
    #[error("there is no client {0:?}")]
    ClientNotFound(String),
    /// The identity source does not exist.
    #[error("there is no identity source {0:?}")]
    SourceNotFound(String),
    /// The role does not exist.
    #[error("there is no role {0:?}; list the roles with `woadctl app-role list`")]
    RoleNotFound(String),
    /// The event subscription does not exist.
    #[error("there is no subscription {0:?}")]
    SubscriptionNotFound(String),
    /// The access review does not exist, or does not contain the item.
    #[error("there is no such access review, or it has no such entry")]
    ReviewNotFound,
    /// The group is not an organisation.
    #[error("the group is not an organisation")]
    NotAnOrganisation,
    /// The policy version is not stored.
    #[error("there is no version {0} of these policies; the last {KEPT_VERSIONS} are kept")]
    VersionNotFound(u64),
    /// The report does not exist.
    #[error("there is no report {0:?}")]
    ReportNotFound(String),
    /// The role is not assigned directly to the holder.
    #[error("the role is not assigned directly; it may be held through a group or another role")]
    NotAssigned,
    /// No such proposal awaits approval.
    #[error("there is no such pending proposal; it may have expired")]
    ProposalNotFound,
    /// Policies refer to the role.
    #[error("the role is used by {0}: remove it there first")]
    RoleInUse(Referrers),
    /// A field is invalid. Holds the field's name and the reason.
    #[error("{0}: {1}")]
    InvalidField(&'static str, String),
    /// A limit is exceeded. Holds the limit and a description of what it limits.
    #[error("there can be at most {0} {1}")]
    LimitExceeded(usize, &'static str),
    /// A role would include itself.
    #[error("{0} is this role or includes it, which would create a cycle")]
    RoleCycle(String),
    /// A role that needs approval could be obtained by joining a group.
    #[error("a role that needs approval can be granted only to individual users, never to a group")]
    ApprovalBypassedByGroup,
    /// A role that needs approval could be obtained through a role that needs none.
    #[error("{0} requires approval, so {1}, which includes it, must also require approval")]
    ApprovalBypassedByRole(String, String),
    /// A single administrator would undo what requires two.
    #[error(
        "only an operator may delete a role that needs approval, remove that requirement, or include the role in \
        an existing role"
    )]
    OperatorRequired,
    /// The proposal and the approval do not come from two different users.
    #[error(
        "this role must be proposed by one administrator and approved by another, each signed in as a user; \
        administrators cannot approve their own role"
    )]
    SecondAdministratorRequired,
    /// A file of a policy set is invalid. Holds the file's name and the reason.
    #[error("{0}: {1}")]
    InvalidPolicyFile(String, String),
    /// The policies were saved concurrently. Holds the current version.
    #[error("the policies were changed in the meantime and are now at version {0}: reload them")]
    VersionConflict(u64),
    /// The access review does not accept decisions.
    #[error(
        "the access review does not accept decisions: its list is not complete yet, it is closed, or its deadline has \
         passed. If it is held, extend it to accept decisions again"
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
    ExtendsOwnRole,
    /// The caller would confirm their own access.
    #[error("you cannot confirm your own access")]
    ConfirmsOwnAccess,
    /// Another organisation has this domain or identity source.
    #[error("another organisation has {0}")]
    TakenByOtherOrganisation(String),
    /// The group is already an organisation.
    #[error("this group is already an organisation")]
    OrganisationExists,
    /// The cluster's upgrade is not finalised, and nodes of the previous release do not support the feature.
    #[error("this is available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl AuthorizationError {
    /// Creates the error for an invalid field.
    pub fn invalid_field(name: &'static str, reason: impl std::fmt::Display) -> Self {
        Self::InvalidField(name, reason.to_string())
    }

    /// Returns this error as a failed result.
    pub fn into_result<T>(self) -> AuthorizationResult<T> {
        Err(self.into())
    }
}

impl ClassifiedError for AuthorizationError {
    fn field(&self) -> Option<&'static str> {
        if let Self::InvalidField(name, _) = self { Some(*name) } else { None }
    }

    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidRoleName(invalid) => invalid.kind(),
            Self::UserNotFound(..) => (ErrorClass::NotFound, "no-such-user"),
            Self::GroupNotFound(..) => (ErrorClass::NotFound, "no-such-group"),
            Self::ClientNotFound(..) => (ErrorClass::NotFound, "no-such-client"),
            Self::SourceNotFound(..) => (ErrorClass::NotFound, "no-such-identity-manager"),
            Self::RoleNotFound(..) => (ErrorClass::NotFound, "no-such-role"),
            Self::SubscriptionNotFound(..) => (ErrorClass::NotFound, "no-such-receiver"),
            Self::ReviewNotFound => (ErrorClass::NotFound, "no-such-review"),
            Self::NotAnOrganisation => (ErrorClass::NotFound, "no-such-organisation"),
            Self::VersionNotFound(..) => (ErrorClass::NotFound, "no-such-version"),
            Self::ReportNotFound(..) => (ErrorClass::NotFound, "no-such-report"),
            Self::NotAssigned => (ErrorClass::NotFound, "not-assigned"),
            Self::ProposalNotFound => (ErrorClass::NotFound, "no-such-proposal"),
            Self::RoleInUse(_) => (ErrorClass::Conflict, "in-use"),
            Self::InvalidField(..) => (ErrorClass::Invalid, "invalid-request"),
            Self::LimitExceeded(..) => (ErrorClass::Unprocessable, "too-many"),
            Self::RoleCycle(..) => (ErrorClass::Unprocessable, "cycle"),
            Self::ApprovalBypassedByGroup | Self::ApprovalBypassedByRole(..) | Self::OperatorRequired => {
                (ErrorClass::Conflict, "needs-approval")
            }
            Self::SecondAdministratorRequired => (ErrorClass::Conflict, "needs-second-person"),
            Self::InvalidPolicyFile(..) => (ErrorClass::Invalid, "invalid-policies"),
            Self::VersionConflict(..) => (ErrorClass::Stale, "changed"),
            Self::ReviewNotOpen => (ErrorClass::Conflict, "review-not-open"),
            Self::ReviewClosed => (ErrorClass::Conflict, "review-closed"),
            Self::ReviewNotHeld => (ErrorClass::Conflict, "review-not-held"),
            Self::ExtendsOwnRole => (ErrorClass::Conflict, "own-role"),
            Self::ConfirmsOwnAccess => (ErrorClass::Conflict, "own-access"),
            Self::OrganisationExists => (ErrorClass::AlreadyExists, "organisation-exists"),
            Self::TakenByOtherOrganisation(..) => (ErrorClass::AlreadyExists, "exists"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

impl From<AuthorizationError> for OperationError {
    fn from(error: AuthorizationError) -> Self {
        Self::Rejected(error.into())
    }
}
