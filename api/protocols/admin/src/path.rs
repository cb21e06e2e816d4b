//! The path parameters that handlers take. Values stay strings: each handler decides when, and with which error, it
//! rejects a malformed one.
//!
//! `{realm}` is not part of these types: see [`ClusterCall::realm_id`](crate::call::ClusterCall::realm_id).

use serde::Deserialize;

/// The path parameter that specifies an audit event.
#[derive(Deserialize)]
pub(crate) struct AuditEventPath {
    pub(crate) number: String,
}

/// The path parameter that specifies a client.
#[derive(Deserialize)]
pub(crate) struct ClientPath {
    pub(crate) client: String,
}

/// The path parameters that specify an email template in one language.
#[derive(Deserialize)]
pub(crate) struct EmailTemplatePath {
    #[serde(rename = "letter")]
    pub(crate) template: String,
    pub(crate) language: String,
}

/// The path parameter that specifies an erasure.
#[derive(Deserialize)]
pub(crate) struct ErasurePath {
    pub(crate) erasure: String,
}

/// The path parameter that specifies a failed request.
#[derive(Deserialize)]
pub(crate) struct FailedRequestPath {
    pub(crate) reference: String,
}

/// The path parameter that specifies a group.
#[derive(Deserialize)]
pub(crate) struct GroupPath {
    pub(crate) group: String,
}

/// The path parameter that specifies a group request.
#[derive(Deserialize)]
pub(crate) struct GroupRequestPath {
    pub(crate) request: String,
}

/// The path parameters that specify a group and one of its members or managers.
#[derive(Deserialize)]
pub(crate) struct GroupUserPath {
    pub(crate) group: String,
    pub(crate) user: String,
}

/// The path parameter that specifies an invitation.
#[derive(Deserialize)]
pub(crate) struct InvitationPath {
    pub(crate) invitation: String,
}

/// The path parameter that specifies a message in the outbox.
#[derive(Deserialize)]
pub(crate) struct MessagePath {
    pub(crate) message: String,
}

/// The path parameter that specifies a cluster member.
#[derive(Deserialize)]
pub(crate) struct NodePath {
    pub(crate) node: String,
}

/// The path parameter that specifies a scope policy or a token exchange policy.
#[derive(Deserialize)]
pub(crate) struct PolicyPath {
    pub(crate) policy: String,
}

/// The path parameter that specifies a registration request.
#[derive(Deserialize)]
pub(crate) struct RegistrationPath {
    pub(crate) registration: String,
}

/// The path parameter that specifies a report.
#[derive(Deserialize)]
pub(crate) struct ReportPath {
    pub(crate) report: String,
}

/// The path parameter that specifies an access review.
#[derive(Deserialize)]
pub(crate) struct ReviewPath {
    pub(crate) review: String,
}

/// The path parameters that specify an identity source's SCIM key.
#[derive(Deserialize)]
pub(crate) struct ScimKeyPath {
    #[serde(rename = "manager")]
    pub(crate) source: String,
    pub(crate) key: String,
}

/// The path parameter that specifies a scope.
#[derive(Deserialize)]
pub(crate) struct ScopePath {
    pub(crate) scope: String,
}

/// The path parameter that specifies a configuration section.
#[derive(Deserialize)]
pub(crate) struct SectionPath {
    pub(crate) section: String,
}

/// The path parameter that specifies a signing key.
#[derive(Deserialize)]
pub(crate) struct SigningKeyPath {
    pub(crate) kid: String,
}

/// The path parameter that specifies an identity source.
#[derive(Deserialize)]
pub(crate) struct SourcePath {
    #[serde(rename = "manager")]
    pub(crate) source: String,
}

/// The path parameter that specifies an event subscription.
#[derive(Deserialize)]
pub(crate) struct SubscriptionPath {
    #[serde(rename = "receiver")]
    pub(crate) subscription: String,
}

/// The path parameters that specify a user's attribute.
#[derive(Deserialize)]
pub(crate) struct UserAttributePath {
    pub(crate) user: String,
    #[serde(rename = "name")]
    pub(crate) attribute: String,
}

/// The path parameters that specify a user's authority.
#[derive(Deserialize)]
pub(crate) struct UserAuthorityPath {
    pub(crate) user: String,
    pub(crate) authority: String,
}

/// The path parameters that specify a user's label.
#[derive(Deserialize)]
pub(crate) struct UserLabelPath {
    pub(crate) user: String,
    pub(crate) label: String,
}

/// The path parameter that specifies a user.
#[derive(Deserialize)]
pub(crate) struct UserPath {
    pub(crate) user: String,
}

/// The path parameters that specify a user's session.
#[derive(Deserialize)]
pub(crate) struct UserSessionPath {
    pub(crate) user: String,
    pub(crate) session: String,
}

/// The path parameters that specify a user's trusted device.
#[derive(Deserialize)]
pub(crate) struct UserDevicePath {
    pub(crate) user: String,
    pub(crate) device: String,
}

/// The path parameter that specifies a VO.
#[derive(Deserialize)]
pub(crate) struct VoPath {
    pub(crate) vo: String,
}

/// The path parameters that specify a client's custom claim.
#[derive(Deserialize)]
pub(crate) struct ClientClaimPath {
    pub(crate) client: String,
    pub(crate) claim: String,
}

/// The path parameters that specify a scope's custom claim.
#[derive(Deserialize)]
pub(crate) struct ScopeClaimPath {
    pub(crate) scope: String,
    pub(crate) claim: String,
}

/// The path parameter that specifies a workload issuer.
#[derive(Deserialize)]
pub(crate) struct WorkloadIssuerPath {
    pub(crate) name: String,
}

/// The path parameter that specifies one of a realm's federation entities.
#[derive(Deserialize)]
pub(crate) struct FederationEntityPath {
    pub(crate) entity: String,
}

/// The path parameter that specifies a hook.
#[derive(Deserialize)]
pub(crate) struct HookPath {
    pub(crate) name: String,
}
