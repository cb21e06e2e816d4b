//! Replays the requests that INDIGO IAM's new dashboard sends for registrations, group requests and the AUP, and checks
//! the response fields that it reads.

use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::{NOW_MS, vo};

use crate::testing::{ADMIN, By, CMS, PERSON, World};

/// The user at the browser.
#[derive(Clone, Copy, Debug)]
enum Who {
    /// An applicant for an account.
    Stranger,
    Member,
    /// An administrator in the dashboard's admin mode.
    Administrator,
}
use Who::{Administrator, Member, Stranger};

/// One request and its expected response. In a path, `{shown}` is the registration or request that the dashboard last
/// received, and `{member}` is the member. `reads` maps JSON pointers into the response to the values that the
/// dashboard reads; null accepts any non-null value.
struct Row {
    who: Who,
    method: &'static str,
    path: &'static str,
    sends: Value,
    status: u16,
    reads: Value,
}

const NOTHING: Value = Value::Null;

const fn row(who: Who, method: &'static str, path: &'static str, sends: Value, status: u16, reads: Value) -> Row {
    Row { who, method, path, sends, status, reads }
}

fn registrations() -> Vec<Row> {
    let lena = |name: &str| {
        json!({
            "username": name, "givenname": "Lena", "familyname": "Holm", "email": format!("{name}@lab.example"),
            "notes": "I work on the pixel detector.",
        })
    };
    let waiting = |name: &str| {
        json!({
            "/0/uuid": null, "/0/accountId": null, "/0/username": name, "/0/givenname": "Lena", "/0/familyname": "Holm",
            "/0/email": format!("{name}@lab.example"), "/0/notes": "I work on the pixel detector.",
            "/0/creationTime": NOW_MS, "/0/status": "NEW",
        })
    };
    vec![
        row(Stranger, "POST", "/registration/create", lena("lena"), 200, NOTHING),
        row(Administrator, "GET", "/registration/list/pending", NOTHING, 200, waiting("lena")),
        row(Administrator, "POST", "/registration/approve/{shown}", NOTHING, 200, NOTHING),
        row(Stranger, "POST", "/registration/create", lena("lena2"), 200, NOTHING),
        row(Administrator, "GET", "/registration/list/pending", NOTHING, 200, waiting("lena2")),
        row(Administrator, "POST", "/registration/reject/{shown}", json!({ "motivation": "Twice" }), 200, NOTHING),
    ]
}

fn group_requests() -> Vec<Row> {
    const ALL: &str = "/iam/group_requests";
    const WAITING: &str = "/iam/group_requests?status=PENDING";
    const OWN: &str = "/iam/group_requests?status=PENDING&username=pat";
    let asks = || json!({ "notes": "I run the shifts.", "username": "pat", "groupName": "cms" });
    let one = || {
        json!({
            "/totalResults": 1, "/Resources/0/uuid": null, "/Resources/0/userUuid": PERSON.to_string(),
            "/Resources/0/userFullName": "pat", "/Resources/0/username": "pat", "/Resources/0/groupName": "cms",
            "/Resources/0/groupUuid": CMS.to_string(), "/Resources/0/notes": "I run the shifts.",
            "/Resources/0/creationTime": NOW_MS,
        })
    };
    vec![
        row(Member, "GET", OWN, NOTHING, 200, json!({ "/totalResults": 0, "/Resources": [] })),
        row(Member, "POST", ALL, asks(), 200, NOTHING),
        row(Administrator, "GET", WAITING, NOTHING, 200, one()),
        row(Administrator, "POST", "/iam/group_requests/{shown}/reject?motivation=Ask%20Max", NOTHING, 200, NOTHING),
        row(Member, "POST", ALL, asks(), 200, NOTHING),
        row(Member, "GET", OWN, NOTHING, 200, one()),
        row(Member, "DELETE", "/iam/group_requests/{shown}", NOTHING, 204, NOTHING),
        row(Member, "POST", ALL, asks(), 200, NOTHING),
        row(Administrator, "GET", WAITING, NOTHING, 200, one()),
        row(Administrator, "POST", "/iam/group_requests/{shown}/approve", NOTHING, 200, NOTHING),
    ]
}

fn rules_of_use() -> Vec<Row> {
    const AUP: &str = "/iam/aup";
    const URL: &str = "https://example.org/aup";
    const TIME: &str = "2027-01-15T08:00:00.000Z";
    // Without a validity period, the form has no field for reminders.
    let form =
        |days: u32, before: &str| json!({ "url": URL, "signatureValidityInDays": days, "aupRemindersInDays": before });
    let shown = |days: u32, before: &str| {
        json!({
            "/url": URL, "/signatureValidityInDays": days, "/aupRemindersInDays": before, "/creationTime": TIME,
            "/lastUpdateTime": TIME,
        })
    };
    vec![
        row(Member, "GET", AUP, NOTHING, 404, NOTHING),
        row(Administrator, "POST", AUP, form(0, ""), 201, NOTHING),
        row(Administrator, "POST", AUP, form(0, ""), 409, json!({ "/error": "AUP already exists" })),
        row(Member, "GET", AUP, NOTHING, 200, shown(0, "")),
        row(Administrator, "PATCH", AUP, form(365, "30,15,1"), 200, NOTHING),
        row(Administrator, "GET", AUP, NOTHING, 200, shown(365, "30,15,1")),
        row(Administrator, "POST", "/iam/aup/touch", NOTHING, 200, NOTHING),
        row(Member, "POST", "/iam/aup/signature", json!({ "signatureTime": TIME }), 201, NOTHING),
        row(Administrator, "DELETE", "/iam/aup/signature/{member}", NOTHING, 204, NOTHING),
        row(Administrator, "DELETE", AUP, NOTHING, 204, NOTHING),
    ]
}

#[tokio::test]
async fn the_new_dashboard_finds_what_it_reads() {
    let world = World::new();
    let settings = SettingsPatch { registration: Some("approval".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    // Both users keep using these tokens: once they have to sign the AUP, no new ones are issued.
    let administrator = world.token(Some(ADMIN), "openid scim:read scim:write iam:admin.read iam:admin.write", &[]);
    let member = world.token(Some(PERSON), "openid iam:self.write", &[]);
    let mut last = String::new();
    for row in registrations().into_iter().chain(group_requests()).chain(rules_of_use()) {
        let path = row.path.replace("{shown}", &last).replace("{member}", &PERSON.to_string());
        let bearer = match row.who {
            Stranger => None,
            Member => Some(format!("Bearer {member}")),
            Administrator => Some(format!("Bearer {administrator}")),
        };
        let headers: Vec<(&str, &str)> = bearer.iter().map(|bearer| ("authorization", bearer.as_str())).collect();
        let body = if row.sends.is_null() { String::new() } else { row.sends.to_string() };
        let answer = world.send(By::Nobody, row.method, &path, &headers, &body).await;
        let told = format!("{:?} {} {path}: {} {}", row.who, row.method, answer.status, answer.text);
        assert_eq!(answer.status, row.status, "{told}");
        let said: Value = serde_json::from_str(&answer.text).unwrap_or_default();
        for (place, wanted) in row.reads.as_object().into_iter().flatten() {
            let read = said.pointer(place).unwrap_or(&NOTHING);
            assert!(if wanted.is_null() { !read.is_null() } else { read == wanted }, "{place} of {told}");
        }
        let shown = ["/0/uuid", "/Resources/0/uuid"].into_iter().find_map(|place| said.pointer(place)?.as_str());
        last = shown.map_or(last, str::to_owned);
    }
}
