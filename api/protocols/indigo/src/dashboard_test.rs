//! Replays the requests that INDIGO IAM's new dashboard sends for registrations, group requests and the AUP, and checks
//! the response fields that it reads.

use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{ADMIN, CMS, Fixture, TestCaller, USER};

/// The user at the browser.
#[derive(Clone, Copy, Debug)]
enum Actor {
    /// An applicant for an account.
    Applicant,
    Member,
    /// An administrator in the dashboard's admin mode.
    Administrator,
}
use Actor::{Administrator, Applicant, Member};

/// One request and its expected response. In a path, `{shown}` is the registration or request that the dashboard last
/// received, and `{member}` is the member. `expected` maps JSON pointers into the response to the values that the
/// dashboard reads; null accepts any non-null value.
struct DashboardStep {
    actor: Actor,
    method: &'static str,
    path: &'static str,
    body: Value,
    status: u16,
    expected: Value,
}

const NULL: Value = Value::Null;

const fn step(
    actor: Actor,
    method: &'static str,
    path: &'static str,
    body: Value,
    status: u16,
    expected: Value,
) -> DashboardStep {
    DashboardStep { actor, method, path, body, status, expected }
}

fn registration_steps() -> Vec<DashboardStep> {
    let registration_body = |name: &str| {
        json!({
            "username": name, "givenname": "Lena", "familyname": "Holm", "email": format!("{name}@lab.example"),
            "notes": "I work on the pixel detector.",
        })
    };
    let expected_pending = |name: &str| {
        json!({
            "/0/uuid": null, "/0/accountId": null, "/0/username": name, "/0/givenname": "Lena", "/0/familyname": "Holm",
            "/0/email": format!("{name}@lab.example"), "/0/notes": "I work on the pixel detector.",
            "/0/creationTime": NOW_MS, "/0/status": "NEW",
        })
    };
    vec![
        step(Applicant, "POST", "/registration/create", registration_body("lena"), 200, NULL),
        step(Administrator, "GET", "/registration/list/pending", NULL, 200, expected_pending("lena")),
        step(Administrator, "POST", "/registration/approve/{shown}", NULL, 200, NULL),
        step(Applicant, "POST", "/registration/create", registration_body("lena2"), 200, NULL),
        step(Administrator, "GET", "/registration/list/pending", NULL, 200, expected_pending("lena2")),
        step(Administrator, "POST", "/registration/reject/{shown}", json!({ "motivation": "Twice" }), 200, NULL),
    ]
}

fn group_request_steps() -> Vec<DashboardStep> {
    const ALL: &str = "/iam/group_requests";
    const WAITING: &str = "/iam/group_requests?status=PENDING";
    const OWN: &str = "/iam/group_requests?status=PENDING&username=pat";
    let new_request = || json!({ "notes": "I run the shifts.", "username": "pat", "groupName": "cms" });
    let expected_requests = || {
        json!({
            "/totalResults": 1, "/Resources/0/uuid": null, "/Resources/0/userUuid": USER.to_string(),
            "/Resources/0/userFullName": "pat", "/Resources/0/username": "pat", "/Resources/0/groupName": "cms",
            "/Resources/0/groupUuid": CMS.to_string(), "/Resources/0/notes": "I run the shifts.",
            "/Resources/0/creationTime": NOW_MS,
        })
    };
    vec![
        step(Member, "GET", OWN, NULL, 200, json!({ "/totalResults": 0, "/Resources": [] })),
        step(Member, "POST", ALL, new_request(), 200, NULL),
        step(Administrator, "GET", WAITING, NULL, 200, expected_requests()),
        step(Administrator, "POST", "/iam/group_requests/{shown}/reject?motivation=Ask%20Max", NULL, 200, NULL),
        step(Member, "POST", ALL, new_request(), 200, NULL),
        step(Member, "GET", OWN, NULL, 200, expected_requests()),
        step(Member, "DELETE", "/iam/group_requests/{shown}", NULL, 204, NULL),
        step(Member, "POST", ALL, new_request(), 200, NULL),
        step(Administrator, "GET", WAITING, NULL, 200, expected_requests()),
        step(Administrator, "POST", "/iam/group_requests/{shown}/approve", NULL, 200, NULL),
    ]
}

fn aup_steps() -> Vec<DashboardStep> {
    const AUP: &str = "/iam/aup";
    const URL: &str = "https://example.org/aup";
    const TIME: &str = "2027-01-15T08:00:00.000Z";
    // Without a validity period, the form has no field for reminders.
    let aup_body = |days: u32, reminders: &str| json!({ "url": URL, "signatureValidityInDays": days, "aupRemindersInDays": reminders });
    let expected_aup = |days: u32, reminders: &str| {
        json!({
            "/url": URL, "/signatureValidityInDays": days, "/aupRemindersInDays": reminders, "/creationTime": TIME,
            "/lastUpdateTime": TIME,
        })
    };
    vec![
        step(Member, "GET", AUP, NULL, 404, NULL),
        step(Administrator, "POST", AUP, aup_body(0, ""), 201, NULL),
        step(Administrator, "POST", AUP, aup_body(0, ""), 409, json!({ "/error": "AUP already exists" })),
        step(Member, "GET", AUP, NULL, 200, expected_aup(0, "")),
        step(Administrator, "PATCH", AUP, aup_body(365, "30,15,1"), 200, NULL),
        step(Administrator, "GET", AUP, NULL, 200, expected_aup(365, "30,15,1")),
        step(Administrator, "POST", "/iam/aup/touch", NULL, 200, NULL),
        step(Member, "POST", "/iam/aup/signature", json!({ "signatureTime": TIME }), 201, NULL),
        step(Administrator, "DELETE", "/iam/aup/signature/{member}", NULL, 204, NULL),
        step(Administrator, "DELETE", AUP, NULL, 204, NULL),
    ]
}

#[tokio::test]
async fn responses_have_every_field_that_the_new_dashboard_reads() {
    let fixture = Fixture::new();
    let settings = SettingsPatch { registration: Some("approval".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    // Both users keep using these tokens: once they have to sign the AUP, no new ones are issued.
    let administrator =
        fixture.issue_robot_token(Some(ADMIN), "openid scim:read scim:write iam:admin.read iam:admin.write", &[]);
    let member = fixture.issue_robot_token(Some(USER), "openid iam:self.write", &[]);
    let mut last = String::new();
    for row in registration_steps().into_iter().chain(group_request_steps()).chain(aup_steps()) {
        let path = row.path.replace("{shown}", &last).replace("{member}", &USER.to_string());
        let bearer = match row.actor {
            Applicant => None,
            Member => Some(format!("Bearer {member}")),
            Administrator => Some(format!("Bearer {administrator}")),
        };
        let headers: Vec<(&str, &str)> = bearer.iter().map(|bearer| ("authorization", bearer.as_str())).collect();
        let body = if row.body.is_null() { String::new() } else { row.body.to_string() };
        let response = fixture.send(TestCaller::Anonymous, row.method, &path, &headers, &body).await;
        let context = format!("{:?} {} {path}: {} {}", row.actor, row.method, response.status, response.text);
        assert_eq!(response.status, row.status, "{context}");
        let json: Value = serde_json::from_str(&response.text).unwrap_or_default();
        for (pointer, expected) in row.expected.as_object().into_iter().flatten() {
            let actual = json.pointer(pointer).unwrap_or(&NULL);
            assert!(if expected.is_null() { !actual.is_null() } else { actual == expected }, "{pointer} of {context}");
        }
        let returned_id =
            ["/0/uuid", "/Resources/0/uuid"].into_iter().find_map(|pointer| json.pointer(pointer)?.as_str());
        last = returned_id.map_or(last, str::to_owned);
    }
}
