//! Tests of which client metadata is accepted and which is rejected.

use serde_json::{Value, json};
use woad_identity::realms::realm::ClientRegistrationPolicy;

use super::tests::PATH;
use crate::testing::{Fixture, OAuthErrorExt};

/// Returns valid client metadata with this field set.
fn metadata_with(name: &str, value: Value) -> Value {
    let mut metadata = json!({"client_name": "App", "redirect_uris": ["https://app.example/cb"]});
    metadata[name] = value;
    metadata
}

#[tokio::test]
async fn fields_of_wrong_type_are_rejected_by_name() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let texts = [
        "client_id",
        "client_name",
        "client_description",
        "client_uri",
        "logo_uri",
        "tos_uri",
        "policy_uri",
        "jwks_uri",
        "jwk",
        "token_endpoint_auth_method",
        "scope",
        "code_challenge_method",
        "id_token_signed_response_alg",
        "userinfo_signed_response_alg",
        "subject_type",
        "sector_identifier_uri",
        "software_statement",
    ];
    let list_fields = ["redirect_uris", "post_logout_redirect_uris", "contacts", "grant_types", "response_types"];
    let flags = ["require_auth_time", "reuse_refresh_token", "clear_access_tokens_on_refresh"];
    let wrong =
        [json!("x"), json!(1), json!(-1), json!(1.5), json!(true), json!({}), json!(["x"]), json!([1]), json!([null])];
    let cases = texts.iter().flat_map(|name| wrong[1..].iter().map(move |value| (name, value)));
    let cases = cases.chain(
        list_fields
            .iter()
            .flat_map(|name| wrong.iter().filter(|value| **value != json!(["x"])).map(move |value| (name, value))),
    );
    let cases = cases.chain(
        flags.iter().flat_map(|name| wrong.iter().filter(|value| !value.is_boolean()).map(move |value| (name, value))),
    );
    let cases = cases.chain(wrong.iter().filter(|value| **value != json!(1)).map(|value| (&"default_max_age", value)));
    for (name, value) in cases {
        let error = fixture.register(&metadata_with(name, value.clone())).await;
        assert_eq!(error.error(), (400, "invalid_client_metadata".to_owned()), "{name} {value}");
        assert!(error.json()["error_description"].as_str().unwrap().contains(name), "{name} {value} {}", error.text);
    }
    for name in texts.iter().chain(&list_fields).chain(&flags).filter(|name| **name != "redirect_uris") {
        let accepted = fixture.register(&metadata_with(name, Value::Null)).await;
        assert_eq!(accepted.status, 201, "null is as if {name} were left out: {}", accepted.text);
    }
}

#[tokio::test]
async fn invalid_values_are_rejected_with_a_reason() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let metadata = "invalid_client_metadata";
    let redirect = "invalid_redirect_uri";
    let private = json!({"keys": [{"kty": "RSA", "n": "AQ", "e": "AQ", "d": "AQ"}]});
    let keys = json!({"keys": [{"kty": "RSA", "n": "AQ", "e": "AQ"}]});
    let mut both_key_sources = metadata_with("jwks", keys.clone());
    both_key_sources["jwks_uri"] = json!("https://app.example/keys");
    let mut two_sets = metadata_with("jwks", keys.clone());
    two_sets["jwk"] = json!(keys.to_string().replace("AQ", "Aw"));
    let mut table = vec![(both_key_sources, metadata), (two_sets, metadata)];
    for (name, value, code) in [
        ("redirect_uris", json!([]), redirect),
        ("redirect_uris", json!(null), redirect),
        ("redirect_uris", json!(vec!["https://a.b/"; 1000]), redirect),
        ("redirect_uris", json!(["javascript:alert(1)"]), redirect),
        ("redirect_uris", json!(["http://app.example/cb"]), redirect),
        ("redirect_uris", json!(["https://app.example/cb#f"]), redirect),
        ("redirect_uris", json!([""]), redirect),
        ("post_logout_redirect_uris", json!(["data:text/html,x"]), redirect),
        ("grant_types", json!(["magic"]), metadata),
        ("grant_types", json!(["password"]), metadata),
        ("grant_types", json!(["client_credentials"]), metadata),
        ("response_types", json!(["token"]), metadata),
        ("client_id", json!("mine"), metadata),
        ("client_name", json!("good\u{202e}name"), metadata),
        ("client_name", json!("good\u{200b}name"), metadata),
        ("client_name", json!("<b>name</b>"), metadata),
        ("client_name", json!("n".repeat(257)), metadata),
        ("client_description", json!("n".repeat(1025)), metadata),
        ("logo_uri", json!("javascript:alert(1)"), metadata),
        ("client_uri", json!("javascript:alert(1)"), metadata),
        ("sector_identifier_uri", json!("x"), metadata),
        ("subject_type", json!("ephemeral"), metadata),
        ("software_statement", json!("eyJhbGciOiJub25lIn0.e30."), "invalid_software_statement"),
        ("jwks", private, metadata),
        ("jwks_uri", json!("http://169.254.169.254/"), metadata),
        ("jwks_uri", json!("http://localhost:8080/jwks"), metadata),
        ("contacts", json!(["a\u{202e}b"]), metadata),
        ("scope", json!("iam:admin.write"), metadata),
        ("scope", json!((0..600).map(|n| format!("x{n}")).collect::<Vec<_>>().join(" ")), metadata),
        ("token_endpoint_auth_method", json!("magic"), metadata),
        ("default_max_age", json!(4_294_967_295_u32), metadata),
    ] {
        table.push((metadata_with(name, value), code));
    }
    for (sent, code) in table {
        let error = fixture.register(&sent).await;
        assert_eq!(error.error(), (400, code.to_owned()), "{:.300}", sent.to_string());
        assert!(error.json()["error_description"].as_str().unwrap().len() > 10, "{}", error.text);
    }
}

#[tokio::test]
async fn pairwise_sector_is_the_single_host_of_the_redirect_uris() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let mut metadata = metadata_with("subject_type", json!("pairwise"));
    metadata["redirect_uris"] = json!(["https://App.example/a", "https://app.example:8443/b"]);
    let created = fixture.register(&metadata).await.json();
    assert_eq!(
        (&created["subject_type"], &created["pairwise_sector"]),
        (&json!("pairwise"), &json!("app.example")),
        "{created}"
    );
    for uris in [json!(["https://app.example/a", "https://other.example/a"]), json!(["http://127.0.0.1/a"])] {
        metadata["redirect_uris"] = uris;
        let error = fixture.register(&metadata).await;
        assert!(error.status == 400 && error.text.contains("on one host"), "{}", error.text);
    }
}

#[tokio::test]
async fn unknown_fields_are_ignored_and_non_object_body_is_rejected() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    for (name, value) in [
        ("application_type", json!(1)),
        ("client_name#de", json!("Anwendung")),
        ("trusted", json!(true)),
        ("allow_introspection", json!(true)),
        ("access_token_validity_seconds", json!(1_000_000)),
        ("active", json!("x")),
        ("dynamically_registered", json!(false)),
    ] {
        let created = fixture.register(&metadata_with(name, value)).await;
        assert_eq!(created.status, 201, "{name} {}", created.text);
        let created = created.json();
        // Flags that have their usual value are omitted.
        assert!(created.as_object().unwrap().values().all(|value| !value.is_boolean()), "{name} {created}");
        assert!(created.get("access_token_validity_seconds").is_none() && created.get("trusted").is_none());
    }
    let deep = format!(r#"{{"jwks":{}{}}}"#, "[".repeat(200), "]".repeat(200));
    for body in [
        "",
        "x",
        "[]",
        "null",
        "{}x",
        "\u{feff}{}",
        r#"{"client_name":"a","client_name":"b","redirect_uris":["https://app.example/cb"]}"#,
        r#"{"client_name":"\ud800"}"#,
        &deep,
    ] {
        let error = fixture.call("POST", PATH, &[("content-type", "application/json")], body).await;
        assert_eq!(error.error(), (400, "invalid_client_metadata".to_owned()), "{body:.60}");
    }
    let wrong_type_response = fixture.call("POST", PATH, &[("content-type", "text/plain")], "{}").await;
    assert_eq!(wrong_type_response.status, 415);
    let long = json!({"x": "x".repeat(super::MAX_METADATA_BYTES)}).to_string();
    assert_eq!(fixture.call("POST", PATH, &[("content-type", "application/json")], &long).await.status, 413);
}
