//! Tests of the whole registration lifecycle through the INDIGO IAM API.

use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::events::outbox::{self, MessageContent, MessageKind, MessageState};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::{FORM_CONTENT_TYPE, vo};

use crate::testing::{Fixture, MANAGER, READER, TestCaller, USER};

const APPROVER_SCOPES: &str = "registration:read registration:write";

fn new_fixture() -> Fixture {
    let fixture = Fixture::new();
    let scopes = "openid scim:read scim:write iam:admin.read iam:admin.write registration:read registration:write";
    let patch = woad_identity::clients::client::ClientPatch { scope: Some(scopes.into()), ..Default::default() };
    fixture.patch_client("robot", &patch);
    let registration = Some("approval".into());
    let fields = Some("affiliation=optional".into());
    let settings = SettingsPatch { registration, profile_fields: fields, ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture
}

fn lena_request() -> Value {
    json!({
        "username": "lena", "givenname": "Lena", "familyname": "Holm", "email": "lena@lab.example",
        "notes": "I work on the pixel detector.", "affiliation": "Lab",
    })
}

async fn send_json(fixture: &Fixture, caller: TestCaller, path: &str, body: &Value) -> (u16, Value) {
    let (method, body) = if body.is_null() { ("GET", String::new()) } else { ("POST", body.to_string()) };
    let response = fixture.send(caller, method, path, &[], &body).await;
    (response.status, serde_json::from_str(&response.text).unwrap_or_default())
}

/// Returns the token in the newest email.
fn emailed_token(fixture: &Fixture) -> String {
    let read = fixture.memory_store.with_view(|view| {
        let entries = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 1, &Caller::system())?;
        outbox::load_entry(view, &entries[0].key, &Caller::system())
    });
    let Some(MessageContent::Email(email)) = read.unwrap().unwrap().content else { panic!("expected an email") };
    email.text.lines().find_map(|line| line.rsplit_once("/confirm/")).unwrap().1.to_owned()
}

#[tokio::test]
async fn a_registration_goes_from_new_to_approved() {
    let fixture = new_fixture();
    let (status, created) = send_json(&fixture, TestCaller::Anonymous, "/registration/create", &lena_request()).await;
    assert_eq!(status, 200, "{created}");
    let mut expected = lena_request();
    for generated in ["uuid", "accountId", "creationTime", "lastUpdateTime"] {
        expected[generated] = created[generated].clone();
    }
    expected["status"] = json!("NEW");
    assert_eq!(created, expected);

    let token = emailed_token(&fixture);
    let fetched = fixture.send(TestCaller::Anonymous, "GET", &format!("/registration/verify/{token}"), &[], "").await;
    assert_eq!((fetched.status, fetched.location()), (303, format!("/register/confirm/{token}").as_str()));
    let form = [("content-type", FORM_CONTENT_TYPE)];
    let body = format!("token={token}");
    assert_eq!(fixture.send(TestCaller::Anonymous, "POST", "/registration/verify", &form, &body).await.status, 303);
    let caller = TestCaller::ClientToken(APPROVER_SCOPES);
    let (_, pending) = send_json(&fixture, caller, "/registration/list/pending", &Value::Null).await;
    assert_eq!((&pending[0]["status"], pending.as_array().unwrap().len()), (&json!("CONFIRMED"), 1));

    let (approve, reject) =
        ["approve", "reject"].map(|name| format!("/registration/{name}/{}", created["uuid"].as_str().unwrap())).into();
    let (status, approved) = send_json(&fixture, caller, &approve, &json!({})).await;
    assert_eq!((status, &approved["status"]), (200, &json!("APPROVED")));
    let (status, error_body) = send_json(&fixture, caller, &reject, &json!({ "motivation": "late" })).await;
    assert_eq!((status, error_body), (400, json!({ "error": "Bad status transition from [APPROVED] to [REJECTED]" })));
    assert_eq!(send_json(&fixture, caller, "/registration/list/pending", &Value::Null).await.1, json!([]));
    let (_, approved) = send_json(&fixture, caller, "/registration/list?status=APPROVED", &Value::Null).await;
    assert_eq!(approved.as_array().unwrap().len(), 1);
    assert_eq!(send_json(&fixture, caller, "/registration/list?status=maybe", &Value::Null).await.0, 400);
}

#[tokio::test]
async fn only_permitted_callers_read_and_decide_registrations() {
    let fixture = new_fixture();
    let callers = [
        (TestCaller::Anonymous, 401, 401),
        (TestCaller::Session(USER), 403, 403),
        (TestCaller::Session(MANAGER), 403, 403),
        (TestCaller::Session(READER), 200, 403),
        (TestCaller::ClientToken("openid"), 403, 403),
        (TestCaller::ClientToken("registration:read"), 200, 403),
        (TestCaller::ClientToken("registration:write"), 403, 200),
        (TestCaller::ClientToken("iam:admin.read"), 200, 403),
        (TestCaller::ClientToken("iam:admin.write"), 200, 200),
    ];
    for (number, (caller, sees, decides)) in callers.into_iter().enumerate() {
        for list in ["/registration/list", "/registration/list/pending"] {
            assert_eq!(send_json(&fixture, caller, list, &Value::Null).await.0, sees, "{list} by {caller:?}");
        }
        for decision in ["approve", "reject"] {
            let mut new = lena_request();
            new["username"] = json!(format!("{decision}{number}"));
            new["email"] = json!(format!("{decision}{number}@lab.example"));
            let (_, created) = send_json(&fixture, TestCaller::Anonymous, "/registration/create", &new).await;
            let path = format!("/registration/{decision}/{}", created["uuid"].as_str().unwrap());
            assert_eq!(send_json(&fixture, caller, &path, &json!({})).await.0, decides, "{decision} by {caller:?}");
        }
    }
}

/// The older dashboard sends a form, the newer one JSON.
#[tokio::test]
async fn rejection_reason_is_accepted_as_form_or_json() {
    let fixture = new_fixture();
    for (headers, body) in [
        ([("content-type", FORM_CONTENT_TYPE)], "motivation=Not+here"),
        ([("content-type", "application/json")], r#"{"motivation":"Not here"}"#),
    ] {
        let (_, created) = send_json(&fixture, TestCaller::Anonymous, "/registration/create", &lena_request()).await;
        let path = format!("/registration/reject/{}", created["uuid"].as_str().unwrap());
        let response = fixture.send(TestCaller::ClientToken(APPROVER_SCOPES), "POST", &path, &headers, body).await;
        assert_eq!((response.status, &response.json()["status"]), (200, &json!("REJECTED")));
        let reasons = fixture.memory_store.with_view(|view| {
            let error = woad_identity::lifecycle::registration::RequestStatus::Rejected;
            woad_identity::lifecycle::registration::list(view, &vo(), error)
        });
        assert!(reasons.unwrap().iter().all(|request| request.row.reason == "Not here"));
    }
}

#[tokio::test]
async fn password_in_a_registration_request_is_ignored() {
    let fixture = new_fixture();
    let mut new = lena_request();
    new["password"] = json!("chosen by a stranger 1");
    let applied = fixture.send(TestCaller::Anonymous, "POST", "/registration/create", &[], &new.to_string()).await;
    assert_eq!((applied.status, applied.header("set-cookie")), (200, ""));
    let form = [("content-type", FORM_CONTENT_TYPE)];
    let body = format!("token={}", emailed_token(&fixture));
    let confirmed = fixture.send(TestCaller::Anonymous, "POST", "/registration/verify", &form, &body).await;
    assert_eq!((confirmed.status, confirmed.header("set-cookie")), (303, ""));
    let path = format!("/registration/approve/{}", applied.json()["uuid"].as_str().unwrap());
    assert_eq!(send_json(&fixture, TestCaller::ClientToken(APPROVER_SCOPES), &path, &json!({})).await.0, 200);
    let id = fixture.read_as_system(|reader| reader.user_by_name("lena")).unwrap().key.1;
    assert!(!fixture.read_as_system(|seen| seen.has_password(id)));
}

#[tokio::test]
async fn registration_does_not_reveal_existing_accounts() {
    let fixture = new_fixture();
    let mut mira = lena_request();
    mira["email"] = json!("mira@example.org");
    let known_user_response = send_json(&fixture, TestCaller::Anonymous, "/registration/create", &mira).await;
    let unknown = send_json(&fixture, TestCaller::Anonymous, "/registration/create", &lena_request()).await;
    assert_eq!((known_user_response.0, &known_user_response.1["status"]), (unknown.0, &unknown.1["status"]));
    for path in ["username-available/mira", "username-available/unused", "email-available/mira@example.org"] {
        let path = format!("/registration/{path}");
        assert_eq!(send_json(&fixture, TestCaller::Anonymous, &path, &Value::Null).await, (200, json!(true)));
        let truth = json!(path.ends_with("unused"));
        assert_eq!(
            send_json(&fixture, TestCaller::ClientToken("iam:admin.read"), &path, &Value::Null).await,
            (200, truth)
        );
    }
}

#[tokio::test]
async fn invalid_registration_is_rejected_with_a_reason() {
    let fixture = new_fixture();
    for (field, value, error) in [
        ("email", json!("lena"), "Invalid registration request: invalid emails.value: is not an email address"),
        ("notes", json!(" "), "Invalid registration request: invalid notes: is required"),
        ("familyname", Value::Null, "Invalid registration request: invalid name.familyName: is required"),
    ] {
        let mut new = lena_request();
        new[field] = value;
        assert_eq!(
            send_json(&fixture, TestCaller::Anonymous, "/registration/create", &new).await,
            (400, json!({ "error": error }))
        );
    }
    let config = send_json(&fixture, TestCaller::Anonymous, "/registration/config", &Value::Null).await.1;
    assert_eq!(config["showRegistrationButtonInLoginPage"], json!(true));
    assert_eq!(config["fields"]["affiliation"], json!({ "readOnly": false, "fieldBehaviour": "OPTIONAL" }));
}
