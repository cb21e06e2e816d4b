//! OneLogin. It sends a template filled in, whole at each change. The templates are those of
//! <https://doc.keepnetlabs.com/next-generation-product/platform/company/company-settings/scim-settings/onelogin-scim-integration>
//! and <https://www.livingsecurity.com/migration/support/configuring-scim-for-onelogin> for SCIM 2.0, and of
//! <https://developers.onelogin.com/scim/define-user-schema>, which has the names of SCIM 1.1.

use serde_json::{Value, json};

use super::{ENTERPRISE, Person};
use crate::testing::USER;

/// The extension is used and not named in `schemas`, `active` is text, and a manager's name is made of two, which may
/// be missing.
fn template(manager: &str, name: &str) -> Value {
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

pub(super) fn person(_: &str) -> Person {
    let enterprise = |manager: &Value| {
        let mut fields = json!({ "organization": "University", "division": "Science", "department": "Mathematics" });
        if !manager.is_null() {
            fields["manager"] = manager.clone();
        }
        fields
    };
    Person {
        create: template("", " "),
        made: json!({
            "userName": "alan@onelogin.example", "active": true,
            "name": { "givenName": "Alan", "familyName": "Turing", "formatted": "Alan Turing" },
            "title": "Fellow", "userType": "Staff", "timezone": "Europe/London",
            "emails": [{ "value": "alan@onelogin.example", "type": "work", "primary": true }],
            "addresses": [{ "locality": "Manchester", "country": "GB", "primary": false }],
            ENTERPRISE: enterprise(&Value::Null),
        }),
        changes: vec![("PUT", |_| {
            let mut whole = template("42", "Max Newman");
            whole["active"] = json!("false");
            whole
        })],
        changed: json!({
            "active": false,
            ENTERPRISE: enterprise(&json!({ "value": "42", "displayName": "Max Newman" })),
        }),
    }
}

/// One address stands where a list of them should.
pub(super) fn earlier_person(_: &str) -> Person {
    fn template(title: &str) -> Value {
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
    Person {
        create: template("Linguist"),
        made: json!({
            "userName": "joan@onelogin.example", "active": true,
            "name": { "givenName": "Joan", "familyName": "Clarke", "formatted": "Joan Clarke" },
            "emails": [{ "value": "joan@onelogin.example", "type": "work", "primary": true }],
            "title": "Linguist",
            ENTERPRISE: { "department": "Hut 8", "manager": { "value": "8", "displayName": "Hugh Alexander" } },
        }),
        changes: vec![("PUT", |_| template("Deputy Head"))],
        changed: json!({ "title": "Deputy Head" }),
    }
}
