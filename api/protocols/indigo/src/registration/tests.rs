//! Tests of the whole registration lifecycle through the INDIGO IAM API.

use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::outbox::{self, Content, Kind, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_test_realm::{FORM, vo};

use crate::testing::{By, MANAGER, PERSON, READER, World};

const DECIDES: &str = "registration:read registration:write";

fn world() -> World {
    let world = World::new();
    let scopes = "openid scim:read scim:write iam:admin.read iam:admin.write registration:read registration:write";
    let patch = woad_identity::client::ClientPatch { scope: Some(scopes.into()), ..Default::default() };
    world.patch_client("robot", &patch);
    let (registration, fields) = (Some("approval".into()), Some("affiliation=optional".into()));
    let settings = SettingsPatch { registration, profile_fields: fields, ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    world
}

fn lena() -> Value {
    json!({
        "username": "lena", "givenname": "Lena", "familyname": "Holm", "email": "lena@lab.example",
        "notes": "I work on the pixel detector.", "affiliation": "Lab",
    })
}

async fn sent(world: &World, by: By, path: &str, body: &Value) -> (u16, Value) {
    let (method, body) = if body.is_null() { ("GET", String::new()) } else { ("POST", body.to_string()) };
    let answer = world.send(by, method, path, &[], &body).await;
    (answer.status, serde_json::from_str(&answer.text).unwrap_or_default())
}

/// Returns the token in the newest email.
fn mailed(world: &World) -> String {
    let read = world.memory.look(|view| {
        let found = outbox::list(view, Kind::Mail, &[State::Waiting], 1, &Caller::system())?;
        outbox::show(view, &found[0].key, &Caller::system())
    });
    let Some(Content::Mail(mail)) = read.unwrap().unwrap().content else { panic!("no mail") };
    mail.text.lines().find_map(|line| line.rsplit_once("/confirm/")).unwrap().1.to_owned()
}

#[tokio::test]
async fn a_registration_goes_from_new_to_approved() {
    let world = world();
    let (status, made) = sent(&world, By::Nobody, "/registration/create", &lena()).await;
    assert_eq!(status, 200, "{made}");
    let mut wanted = lena();
    for given in ["uuid", "accountId", "creationTime", "lastUpdateTime"] {
        wanted[given] = made[given].clone();
    }
    wanted["status"] = json!("NEW");
    assert_eq!(made, wanted);

    let token = mailed(&world);
    let shown = world.send(By::Nobody, "GET", &format!("/registration/verify/{token}"), &[], "").await;
    assert_eq!((shown.status, shown.location()), (303, format!("/register/confirm/{token}").as_str()));
    let (form, body) = ([("content-type", FORM)], format!("token={token}"));
    assert_eq!(world.send(By::Nobody, "POST", "/registration/verify", &form, &body).await.status, 303);
    let by = By::Client(DECIDES);
    let (_, pending) = sent(&world, by, "/registration/list/pending", &Value::Null).await;
    assert_eq!((&pending[0]["status"], pending.as_array().unwrap().len()), (&json!("CONFIRMED"), 1));

    let (approve, reject) =
        ["approve", "reject"].map(|what| format!("/registration/{what}/{}", made["uuid"].as_str().unwrap())).into();
    let (status, approved) = sent(&world, by, &approve, &json!({})).await;
    assert_eq!((status, &approved["status"]), (200, &json!("APPROVED")));
    let (status, said) = sent(&world, by, &reject, &json!({ "motivation": "late" })).await;
    assert_eq!((status, said), (400, json!({ "error": "Bad status transition from [APPROVED] to [REJECTED]" })));
    assert_eq!(sent(&world, by, "/registration/list/pending", &Value::Null).await.1, json!([]));
    let (_, approved) = sent(&world, by, "/registration/list?status=APPROVED", &Value::Null).await;
    assert_eq!(approved.as_array().unwrap().len(), 1);
    assert_eq!(sent(&world, by, "/registration/list?status=maybe", &Value::Null).await.0, 400);
}

#[tokio::test]
async fn who_may_see_registrations_and_decide() {
    let world = world();
    let callers = [
        (By::Nobody, 401, 401),
        (By::Session(PERSON), 403, 403),
        (By::Session(MANAGER), 403, 403),
        (By::Session(READER), 200, 403),
        (By::Client("openid"), 403, 403),
        (By::Client("registration:read"), 200, 403),
        (By::Client("registration:write"), 403, 200),
        (By::Client("iam:admin.read"), 200, 403),
        (By::Client("iam:admin.write"), 200, 200),
    ];
    for (number, (by, sees, decides)) in callers.into_iter().enumerate() {
        for list in ["/registration/list", "/registration/list/pending"] {
            assert_eq!(sent(&world, by, list, &Value::Null).await.0, sees, "{list} by {by:?}");
        }
        for decision in ["approve", "reject"] {
            let mut new = lena();
            new["username"] = json!(format!("{decision}{number}"));
            new["email"] = json!(format!("{decision}{number}@lab.example"));
            let (_, made) = sent(&world, By::Nobody, "/registration/create", &new).await;
            let path = format!("/registration/{decision}/{}", made["uuid"].as_str().unwrap());
            assert_eq!(sent(&world, by, &path, &json!({})).await.0, decides, "{decision} by {by:?}");
        }
    }
}

/// The older dashboard sends a form, the newer one JSON.
#[tokio::test]
async fn both_dashboards_say_why_somebody_is_refused() {
    let world = world();
    for (headers, body) in [
        ([("content-type", FORM)], "motivation=Not+here"),
        ([("content-type", "application/json")], r#"{"motivation":"Not here"}"#),
    ] {
        let (_, made) = sent(&world, By::Nobody, "/registration/create", &lena()).await;
        let path = format!("/registration/reject/{}", made["uuid"].as_str().unwrap());
        let answer = world.send(By::Client(DECIDES), "POST", &path, &headers, body).await;
        assert_eq!((answer.status, &answer.json()["status"]), (200, &json!("REJECTED")));
        let reasons = world.memory.look(|view| {
            let refused = woad_identity::registration::RequestStatus::Refused;
            woad_identity::registration::list(view, &vo(), refused)
        });
        assert!(reasons.unwrap().iter().all(|request| request.row.reason == "Not here"));
    }
}

#[tokio::test]
async fn a_password_sent_with_an_application_is_never_taken_and_signs_nobody_in() {
    let world = world();
    let mut new = lena();
    new["password"] = json!("chosen by a stranger 1");
    let applied = world.send(By::Nobody, "POST", "/registration/create", &[], &new.to_string()).await;
    assert_eq!((applied.status, applied.header("set-cookie")), (200, ""));
    let (form, body) = ([("content-type", FORM)], format!("token={}", mailed(&world)));
    let confirmed = world.send(By::Nobody, "POST", "/registration/verify", &form, &body).await;
    assert_eq!((confirmed.status, confirmed.header("set-cookie")), (303, ""));
    let path = format!("/registration/approve/{}", applied.json()["uuid"].as_str().unwrap());
    assert_eq!(sent(&world, By::Client(DECIDES), &path, &json!({})).await.0, 200);
    let id = world.seen(|seen| seen.user_by_name("lena")).unwrap().key.1;
    assert!(!world.seen(|seen| seen.has_password(id)));
}

#[tokio::test]
async fn strangers_do_not_learn_who_is_a_member() {
    let world = world();
    let mut mira = lena();
    mira["email"] = json!("mira@example.org");
    let (known, unknown) = (
        sent(&world, By::Nobody, "/registration/create", &mira).await,
        sent(&world, By::Nobody, "/registration/create", &lena()).await,
    );
    assert_eq!((known.0, &known.1["status"]), (unknown.0, &unknown.1["status"]));
    for path in ["username-available/mira", "username-available/nobody", "email-available/mira@example.org"] {
        let path = format!("/registration/{path}");
        assert_eq!(sent(&world, By::Nobody, &path, &Value::Null).await, (200, json!(true)));
        let truth = json!(path.ends_with("nobody"));
        assert_eq!(sent(&world, By::Client("iam:admin.read"), &path, &Value::Null).await, (200, truth));
    }
}

#[tokio::test]
async fn what_is_wrong_with_a_registration_is_said() {
    let world = world();
    for (field, value, error) in [
        ("email", json!("lena"), "Invalid registration request: invalid emails.value: is not an e-mail address"),
        ("notes", json!(" "), "Invalid registration request: invalid notes: is required"),
        ("familyname", Value::Null, "Invalid registration request: invalid name.familyName: is required"),
    ] {
        let mut new = lena();
        new[field] = value;
        assert_eq!(sent(&world, By::Nobody, "/registration/create", &new).await, (400, json!({ "error": error })));
    }
    let config = sent(&world, By::Nobody, "/registration/config", &Value::Null).await.1;
    assert_eq!(config["showRegistrationButtonInLoginPage"], json!(true));
    assert_eq!(config["fields"]["affiliation"], json!({ "readOnly": false, "fieldBehaviour": "OPTIONAL" }));
}
