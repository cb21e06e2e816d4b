//! Roles and policies of applications, receivers of events, reports, reviews and organisations.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::endpoint::endpoints;
use crate::policy::Policy;

/// A role of an application, for a person or for everybody in a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Assignment {
    /// As `wiki/editor`.
    pub role: String,
    /// The person, by id or user name.
    pub user: Option<String>,
    /// The group, by id or full name.
    pub group: Option<String>,
    /// From when, ms since 1970; without it, at once.
    pub starts_ms: Option<u64>,
    /// Until when; without it, for ever.
    pub ends_ms: Option<u64>,
}

/// A change of scope policies that is only tried.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScopePolicyTrial {
    /// The id of a policy that would be replaced or deleted.
    pub without: Option<u64>,
    /// A policy that would be made, or take that one's place.
    pub with: Option<Policy>,
}

/// An answer in a review campaign.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReviewAnswer {
    /// Whose access it is, by id or user name.
    pub user: Option<String>,
    /// Or the group that has the role, by id or full name.
    pub group: Option<String>,
    /// The role, as `wiki/editor`; none in a campaign about a group.
    pub role: Option<String>,
    /// Whether it stays. Otherwise it is withdrawn at once.
    pub keep: bool,
}

/// A later end for a review campaign.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendReviewRequest {
    /// The new end, ms since 1970.
    pub ends_ms: u64,
}

// The bodies that are a `Value` here are types of the domain, which the OpenAPI document describes.
endpoints! {
    /// List the roles of applications.
    ROLES: Get "/v1/realms/{realm}/application-roles" {"application" "stale"};
    /// Make a role of an application, or replace what it is.
    DEFINE_ROLE: Put "/v1/realms/{realm}/application-roles" [Required Value] {"role"};
    /// Delete a role of an application.
    DELETE_ROLE: Delete "/v1/realms/{realm}/application-roles" {"role"};
    /// Give a role of an application to a person or a group.
    GRANT: Post "/v1/realms/{realm}/application-roles/assignments" [Required Assignment];
    /// Take a role of an application from a person or a group.
    WITHDRAW: Delete "/v1/realms/{realm}/application-roles/assignments" {"role" "user" "group"};
    /// List the roles that wait for a second administrator.
    PROPOSALS: Get "/v1/realms/{realm}/application-roles/proposals" {"stale"};
    /// Give a role as it was proposed.
    APPROVE: Post "/v1/realms/{realm}/application-roles/proposals" {"role" "user"};
    /// Drop the proposal of a role.
    TURN_DOWN: Delete "/v1/realms/{realm}/application-roles/proposals" {"role" "user"};
    /// Show the files of an application's policies.
    POLICIES: Get "/v1/realms/{realm}/clients/{client}/policies" {"version" "stale"};
    /// Check a change of an application's policies, and put it into force as a new version.
    SAVE_POLICIES: Patch "/v1/realms/{realm}/clients/{client}/policies" [Required Value];
    /// List the versions of an application's policies.
    POLICY_VERSIONS: Get "/v1/realms/{realm}/clients/{client}/policies/versions" {"stale"};
    /// Report who would gain or lose what by a change of an application's policies.
    TRY_POLICIES: Post "/v1/realms/{realm}/clients/{client}/policies/dry-run" [Required Value] {"after"};
    /// Report who would gain or lose which scopes by a change of a scope policy.
    TRY_SCOPE_POLICY: Post "/v1/realms/{realm}/scope-policy-dry-run" [Required ScopePolicyTrial] {"after"};
    /// List the receivers of events, and how each fares.
    RECEIVERS: Get "/v1/realms/{realm}/receivers" {"stale"};
    /// Make a receiver of events, or replace its settings.
    SET_RECEIVER: Put "/v1/realms/{realm}/receivers/{receiver}" [Required Value];
    /// Delete a receiver of events.
    DELETE_RECEIVER: Delete "/v1/realms/{realm}/receivers/{receiver}";
    /// Go on sending to a receiver: where it stopped, or from another position.
    SWITCH_ON: Post "/v1/realms/{realm}/receivers/{receiver}/on" [Optional Value];
    /// Send nothing more to a receiver.
    SWITCH_OFF: Post "/v1/realms/{realm}/receivers/{receiver}/off";
    /// Make a report, or its next page.
    REPORT: Get "/v1/realms/{realm}/reports/{report}" {"user" "group" "application" "role" "scope" "at_ms" "days" "review" "receiver" "after"};
    /// List the review campaigns.
    REVIEWS: Get "/v1/realms/{realm}/reviews" {"stale"};
    /// Begin a review campaign.
    CREATE_REVIEW: Post "/v1/realms/{realm}/reviews" [Required Value];
    /// Confirm or withdraw one access of a campaign.
    ANSWER: Post "/v1/realms/{realm}/reviews/{review}/answers" [Required ReviewAnswer];
    /// Give a campaign a later end. A held campaign takes answers again.
    EXTEND_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/extend" [Required ExtendReviewRequest];
    /// Close a campaign without withdrawing what is unanswered.
    CANCEL_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/cancel";
    /// Let a held campaign withdraw what is unanswered.
    APPROVE_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/approve";
    /// List the organisations.
    ORGANISATIONS: Get "/v1/realms/{realm}/organisations" {"stale"};
    /// Make a group an organisation, or replace what it has as one.
    SET_ORGANISATION: Put "/v1/realms/{realm}/organisations" [Required Value] {"group"};
    /// End an organisation. Its group and all accounts stay.
    DELETE_ORGANISATION: Delete "/v1/realms/{realm}/organisations" {"group" "keep_identity_manager"};
}
