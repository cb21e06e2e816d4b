//! Okta. The requests follow <https://developer.okta.com/docs/api/openapi/okta-scim/guides/scim-20>, with the default
//! attributes of <https://help.ninjio.com/hc/en-us/articles/47661718960916-Okta-SCIM-Default-Attributes>. If a user
//! lacks some of them, their types are still sent.

use serde_json::json;

use super::{ENTERPRISE, UserScenario, patch_body};
use crate::testing::USER;

pub(super) fn user_scenario(manager: &str) -> UserScenario {
    let name = json!({
        "formatted": "Grace Hopper", "givenName": "Grace", "familyName": "Hopper", "middleName": "Brewster",
        "honorificPrefix": "Dr", "honorificSuffix": "PhD",
    });
    UserScenario {
        create: json!({
            "schemas": [USER, ENTERPRISE],
            "userName": "grace@okta.example", "name": name, "displayName": "Grace Hopper", "nickName": "Amazing Grace",
            "profileUrl": "https://okta.example/grace", "title": "Rear Admiral", "userType": "Officer",
            "preferredLanguage": "en", "locale": "en-US", "timezone": "America/New_York",
            "emails": [
                { "primary": true, "value": "grace@okta.example", "type": "work" },
                { "primary": false, "value": null, "type": "" },
            ],
            "phoneNumbers": [
                { "primary": true, "value": "+1 1", "type": "work" }, { "primary": false, "value": "", "type": "mobile" },
            ],
            "addresses": [{ "primary": true, "type": "work", "streetAddress": "1 Harbour Street", "locality": "Arlington",
                            "region": "VA", "postalCode": "22202", "country": "US", "formatted": null }],
            "externalId": "00u1", "groups": [], "password": "h7Wq2xLp", "active": true,
            ENTERPRISE: {
                "employeeNumber": "9", "costCenter": "77", "organization": "Navy", "division": "Computing",
                "department": "Languages", "manager": { "value": manager, "displayName": "Howard Aiken" },
            },
        }),
        expected_created: json!({
            "userName": "grace@okta.example", "name": name, "displayName": "Grace Hopper", "nickName": "Amazing Grace",
            "profileUrl": "https://okta.example/grace", "title": "Rear Admiral", "userType": "Officer",
            "preferredLanguage": "en", "locale": "en-US", "timezone": "America/New_York",
            "emails": [{ "value": "grace@okta.example", "type": "work", "primary": true }],
            "phoneNumbers": [{ "value": "+1 1", "type": "work", "primary": true }],
            "addresses": [{ "streetAddress": "1 Harbour Street", "locality": "Arlington", "region": "VA",
                            "postalCode": "22202", "country": "US", "type": "work", "primary": true }],
            "externalId": "00u1", "active": true,
            ENTERPRISE: {
                "employeeNumber": "9", "costCenter": "77", "organization": "Navy", "division": "Computing",
                "department": "Languages",
                "manager": {
                    "value": manager, "displayName": "Howard Aiken",
                    "$ref": format!("https://iam.example.org/scim/v2/Users/{manager}"),
                },
            },
        }),
        updates: vec![
            // Okta reads the user, and sends back the whole resource with the changes.
            ("PUT", |mut user| {
                user["title"] = json!("Commodore");
                user["groups"] = json!([]);
                user[ENTERPRISE]["division"] = json!("Reserve");
                user
            }),
            ("PATCH", |_| patch_body(&json!([{ "op": "replace", "value": { "active": false } }]))),
        ],
        expected_changes: json!({
            "title": "Commodore", "active": false,
            ENTERPRISE: {
                "employeeNumber": "9", "costCenter": "77", "organization": "Navy", "division": "Reserve",
                "department": "Languages",
                "manager": {
                    "value": manager, "displayName": "Howard Aiken",
                    "$ref": format!("https://iam.example.org/scim/v2/Users/{manager}"),
                },
            },
        }),
    }
}
