//! A realm's organisations.

use serde_json::Value;

use crate::endpoint::endpoints;

// Bodies declared as `Value` here are domain types, which the OpenAPI document describes.
endpoints! {
    /// List organisations.
    ORGANISATIONS: Get "/v1/realms/{realm}/organisations" {"stale"};
    /// Turn a group into an organisation, or replace its organisation settings.
    SET_ORGANISATION: Put "/v1/realms/{realm}/organisations" [Required Value] {"group"};
    /// Delete an organisation. Its group and all accounts are kept.
    DELETE_ORGANISATION: Delete "/v1/realms/{realm}/organisations" {"group" "keep_identity_manager"};
}
