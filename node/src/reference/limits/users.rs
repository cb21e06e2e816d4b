//! Limits on users, groups and realms.

use woad_enrolment::group_request::MAX_PENDING;
use woad_identity::authentication::password::MAX_PASSWORD_BYTES;
use woad_identity::realms::realm::MAX_LOGO_BYTES;
use woad_identity::tokens::scope_policy::{MAX_PATTERNS, MAX_POLICIES, MAX_POLICY_SCOPE_BYTES, MAX_POLICY_SCOPES};
use woad_identity::users::group::{MAX_DEPTH, MAX_FULL_NAME, MAX_LEAF_NAME, MAX_MANAGERS, MAX_MEMBERSHIPS};
use woad_identity::users::user::limits;

use super::LimitRow;
use super::units::format_bytes;

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        ("Characters of a user name", limits::USER_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Characters of a user's name or other text field", limits::TEXT.to_string(), "no real name is longer"),
        (
            "Size of a user's name or other text field",
            format_bytes(limits::TEXT_BYTES),
            "follows from the character limit, at up to 4 bytes per character",
        ),
        ("Bytes of an email address", limits::EMAIL.to_string(), "RFC 5321"),
        ("Email addresses per user", limits::EMAILS.to_string(), "each address needs an index entry"),
        ("Attributes per user", limits::ATTRIBUTES.to_string(), "the record is read for every token"),
        (
            "Roles per user, and entitlements per user",
            limits::ROLES.to_string(),
            "a directory may assign one for each application",
        ),
        ("Labels per user or group", limits::LABELS.to_string(), "the record is read for every token"),
        (
            "Certificates, SSH keys and linked accounts per user, counted separately",
            limits::IDENTITIES.to_string(),
            "each needs an index entry",
        ),
        (
            "Groups per user, including ancestor groups",
            MAX_MEMBERSHIPS.to_string(),
            "a transaction checks each group for conflicts",
        ),
        ("Nesting depth of groups", MAX_DEPTH.to_string(), "every level is read for a member's token"),
        ("Characters of a group's name", MAX_LEAF_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Characters of a group's full name", MAX_FULL_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Managers per group", MAX_MANAGERS.to_string(), "a larger number is not useful in practice"),
        ("Pending group requests per user", MAX_PENDING.to_string(), "an approver has to review each request"),
        (
            "Size of a password",
            format_bytes(MAX_PASSWORD_BYTES),
            "attackers must not be able to make hashing expensive",
        ),
        ("Scope policies per realm", MAX_POLICIES.to_string(), "every policy is read when a user's token is issued"),
        ("Scopes per scope policy", MAX_POLICY_SCOPES.to_string(), "each scope has to be compared"),
        ("Bytes of a scope in a scope policy", MAX_POLICY_SCOPE_BYTES.to_string(), "the size of INDIGO IAM's column"),
        (
            "Regular expressions in scope policies, per realm",
            MAX_PATTERNS.to_string(),
            "each expression has to be compiled",
        ),
        ("Size of a realm's or client's logo", format_bytes(MAX_LOGO_BYTES), "it is stored in the replicated state"),
    ]
}
