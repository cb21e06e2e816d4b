//! OneLogin, which sends a complete, filled-in template with every change. The SCIM 2.0 templates come from
//! <https://doc.keepnetlabs.com/next-generation-product/platform/company/company-settings/scim-settings/onelogin-scim-integration>
//! and <https://www.livingsecurity.com/migration/support/configuring-scim-for-onelogin>. The template with SCIM 1.1
//! names comes from <https://developers.onelogin.com/scim/define-user-schema>.

use serde_json::{Value, json};

use super::{ENTERPRISE, UserScenario};
use crate::testing::USER;

/// Builds the SCIM 2.0 template. It uses the extension without listing it in `schemas`, sends `active` as a string, and
/// joins the manager's name from two parts that may be missing.
fn user_template(manager: &str, name: &str) -> Value {
    json!({
        "schemas": [USER], "id": null, "meta": { "resourceType": "User" },
        "userName": "alan@onelogin.example", "active": "true",
        "name": { "givenName": "Alan", "familyName": "Turing", "formatted": "Alan Turing" },
        "title": "Fellow", "userType": "Staff", "timezone": "Europe/London",
        "emails": [{ "value": "alan@onelogin.example", "type": "work", "primary": true }],
        "addresses": [{ "locality": "Manchester", "region": "", "country": "GB" }],
        ENTERPRISE: {
            "organization": "University", "division": "Science", "department": "Mathematics",
            "manager": { "managerId": manager, "displayName": name },
        },
    })
}

pub(super) fn user_scenario(_: &str) -> UserScenario {
    let enterprise_fields = |manager: &Value| {
        let mut fields = json!({ "organization": "University", "division": "Science", "department": "Mathematics" });
        if !manager.is_null() {
            fields["manager"] = manager.clone();
        }
        fields
    };
    UserScenario {
        create: user_template("", " "),
        expected_created: json!({
            "userName": "alan@onelogin.example", "active": true,
            "name": { "givenName": "Alan", "familyName": "Turing", "formatted": "Alan Turing" },
            "title": "Fellow", "userType": "Staff", "timezone": "Europe/London",
            "emails": [{ "value": "alan@onelogin.example", "type": "work", "primary": true }],
            "addresses": [{ "locality": "Manchester", "country": "GB", "primary": false }],
            ENTERPRISE: enterprise_fields(&Value::Null),
        }),
        updates: vec![("PUT", |_| {
            let mut body = user_template("42", "Max Newman");
            body["active"] = json!("false");
            body
        })],
        expected_changes: json!({
            "active": false,
            ENTERPRISE: enterprise_fields(&json!({ "value": "42", "displayName": "Max Newman" })),
        }),
    }
}

/// Returns the scenario for the SCIM 1.1 template, which sends a single email object instead of a list.
pub(super) fn legacy_user_scenario(_: &str) -> UserScenario {
    fn user_template(title: &str) -> Value {
        json!({
            "schemas": ["urn:scim:schemas:core:1.0", "urn:scim:schemas:extension:enterprise:1.0"],
            "userName": "joan@onelogin.example",
            "name": { "givenName": "Joan", "familyName": "Clarke", "formatted": "Joan Clarke" },
            "emails": { "value": "joan@onelogin.example", "type": "work", "primary": true },
            "title": title,
            "urn:scim:schemas:extension:enterprise:1.0": {
                "department": "Hut 8", "manager": { "managerId": "8", "displayName": "Hugh Alexander" },
            },
        })
    }
    UserScenario {
        create: user_template("Linguist"),
        expected_created: json!({
            "userName": "joan@onelogin.example", "active": true,
            "name": { "givenName": "Joan", "familyName": "Clarke", "formatted": "Joan Clarke" },
            "emails": [{ "value": "joan@onelogin.example", "type": "work", "primary": true }],
            "title": "Linguist",
            ENTERPRISE: { "department": "Hut 8", "manager": { "value": "8", "displayName": "Hugh Alexander" } },
        }),
        updates: vec![("PUT", |_| user_template("Deputy Head"))],
        expected_changes: json!({ "title": "Deputy Head" }),
    }
}
