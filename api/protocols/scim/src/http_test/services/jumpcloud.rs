//! JumpCloud. Its custom connector is described at
//! <https://jumpcloud.com/support/provision-and-manage-users-and-groups-in-apps-using-custom-scim-identity-management-integration>,
//! and its default properties at <https://bitwarden.com/help/jumpcloud-scim-integration/>. Fields that were not filled
//! in are sent empty.

use serde_json::{Value, json};

use super::{ENTERPRISE, UserScenario};
use crate::testing::USER;

fn user_body(department: &str) -> Value {
    json!({
        "schemas": [USER, ENTERPRISE],
        "externalId": "5f1", "userName": "katherine", "active": true, "displayName": "Katherine Johnson",
        "name": { "givenName": "Katherine", "familyName": "Johnson", "middleName": "", "formatted": "Katherine Johnson" },
        "emails": [{ "value": "katherine@jumpcloud.example", "type": "work", "primary": true }],
        "title": "Mathematician",
        "phoneNumbers": [{ "type": "work", "value": "" }, { "type": "mobile", "value": "+1 2" }],
        "addresses": [{ "type": "work", "streetAddress": "1 Orbit Road", "locality": "Hampton", "region": "VA",
                        "postalCode": "", "country": "US" }],
        ENTERPRISE: { "employeeNumber": "", "costCenter": "5", "organization": "NASA", "department": department },
    })
}

fn inactive_user_body(department: &str) -> Value {
    let mut body = user_body(department);
    body["active"] = json!(false);
    body
}

pub(super) fn user_scenario(_: &str) -> UserScenario {
    UserScenario {
        create: user_body("Guidance"),
        expected_created: json!({
            "externalId": "5f1", "userName": "katherine", "active": true, "displayName": "Katherine Johnson",
            "name": { "givenName": "Katherine", "familyName": "Johnson", "formatted": "Katherine Johnson" },
            "emails": [{ "value": "katherine@jumpcloud.example", "type": "work", "primary": true }],
            "title": "Mathematician",
            "phoneNumbers": [{ "value": "+1 2", "type": "mobile", "primary": false }],
            "addresses": [{ "streetAddress": "1 Orbit Road", "locality": "Hampton", "region": "VA", "country": "US",
                            "type": "work", "primary": false }],
            ENTERPRISE: { "costCenter": "5", "organization": "NASA", "department": "Guidance" },
        }),
        updates: vec![("PUT", |_| inactive_user_body("Flight Research"))],
        expected_changes: json!({
            "active": false,
            ENTERPRISE: { "costCenter": "5", "organization": "NASA", "department": "Flight Research" },
        }),
    }
}
