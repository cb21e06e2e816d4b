//! Tests of closed and locked scopes, and of the refresh grant that follows from them.

use serde_json::json;

use super::tests::{CALLBACK, ID, publish, set_restricted, setup, sign_in, stored};
use crate::clients::client::GrantType;

#[test]
fn document_of_a_stored_client_applies_although_all_its_scopes_are_closed() {
    for grants in [json!(null), json!(["authorization_code", "refresh_token"])] {
        let flow = setup();
        sign_in(&flow, &json!({}), CALLBACK);
        set_restricted(&flow, "email", true);
        publish(&flow, &json!({"scope": "email", "grant_types": grants}));
        let client = stored(&flow).unwrap();
        assert_eq!(client.scope, "");
        assert_eq!(client.allows_grant(GrantType::RefreshToken), grants.is_array());
        assert!(set_restricted(&flow, "email", false).scope.contains("email"));
    }
}

#[test]
fn refresh_grant_follows_a_locked_scope_unless_it_is_requested_or_locked() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    let can_refresh = || stored(&flow).unwrap().allows_grant(GrantType::RefreshToken);
    for (grants, patch, expected) in [
        (json!(null), json!({"scope": "openid offline_access"}), true),
        (json!(null), json!({"scope": "openid"}), false),
        (json!(["authorization_code", "refresh_token"]), json!({"scope": "email"}), true),
        (json!(null), json!({"scope": "offline_access", "locked_fields": ["scope", "grant_types"]}), false),
    ] {
        let members = json!({"scope": "openid", "grant_types": grants});
        publish(&flow, &members);
        flow.patch_client(ID, &serde_json::from_value(patch.clone()).unwrap());
        assert_eq!(can_refresh(), expected, "after the update: {patch}");
        publish(&flow, &members);
        assert_eq!(can_refresh(), expected, "after a fetch: {patch}");
    }
}
