use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::Method;
use http::header::AUTHORIZATION;
use woad_tests::{Client, HttpResponse};

use crate::fixture::Fixture;

impl Fixture {
    async fn post_with_authorization(
        &self,
        path: &str,
        authorization: Option<&str>,
        form: &[(&str, &str)],
    ) -> Result<HttpResponse> {
        let https = &self.target().https;
        let mut request = https.request(Method::POST, path).form(form);
        if let Some(value) = authorization {
            request = request.header(AUTHORIZATION, value);
        }
        https.send(request).await
    }
}

/// The case name, the `Authorization` header, additional form fields, the expected status and the expected error.
type TestCase<'a> = (&'a str, Option<String>, &'a [(&'a str, &'a str)], u16, &'a str);

fn basic_auth_header(pair: &[u8]) -> String {
    format!("Basic {}", STANDARD.encode(pair))
}

pub(crate) async fn unauthenticated_clients_are_rejected(fixture: &mut Fixture) -> Result<()> {
    let id = fixture.client.id.clone();
    let secret = fixture.client.secret.clone();
    let valid_header = basic_auth_header(format!("{id}:{secret}").as_bytes());
    let no_parameters: &[(&str, &str)] = &[];
    let form_credentials = [("client_id", id.as_str()), ("client_secret", secret.as_str())];
    let assertion = [("client_assertion", "x"), ("client_assertion_type", "y")];
    let table: Vec<TestCase<'_>> = vec![
        ("nothing", None, no_parameters, 401, "invalid_client"),
        ("an id alone", None, &form_credentials[..1], 401, "invalid_client"),
        ("a secret alone", None, &form_credentials[1..], 401, "invalid_client"),
        ("no colon", Some(basic_auth_header(b"caller")), no_parameters, 401, "invalid_client"),
        ("no base64", Some("Basic ???".to_owned()), no_parameters, 401, "invalid_client"),
        ("no UTF-8", Some(basic_auth_header(b"\xff\xfe:x")), no_parameters, 401, "invalid_client"),
        ("NUL", Some(basic_auth_header(b"caller:a\0b")), no_parameters, 401, "invalid_client"),
        ("8 KiB", Some(basic_auth_header(&[b'x'; 8 * 1024])), no_parameters, 401, "invalid_client"),
        ("another scheme", Some("Bearer abc".to_owned()), no_parameters, 401, "invalid_client"),
        ("an empty header", Some(String::new()), no_parameters, 401, "invalid_client"),
        (
            "a wrong secret",
            Some(basic_auth_header(format!("{id}:wrong").as_bytes())),
            no_parameters,
            401,
            "invalid_client",
        ),
        ("an empty secret", Some(basic_auth_header(format!("{id}:").as_bytes())), no_parameters, 401, "invalid_client"),
        (
            "a secret and more",
            Some(basic_auth_header(format!("{id}:{secret}x").as_bytes())),
            no_parameters,
            401,
            "invalid_client",
        ),
        (
            "an unknown client",
            Some(basic_auth_header(format!("ghost:{secret}").as_bytes())),
            no_parameters,
            401,
            "invalid_client",
        ),
        ("SQL", Some(basic_auth_header(b"' OR 1=1 --:x")), no_parameters, 401, "invalid_client"),
        ("header and another secret", Some(valid_header.clone()), &[("client_secret", "x")], 400, "invalid_request"),
        ("header and assertion", Some(valid_header.clone()), &assertion, 400, "invalid_request"),
        ("header and another id", Some(valid_header), &[("client_id", "other")], 401, "invalid_client"),
    ];
    for (name, authorization, extra, status, error) in table {
        for (path, base) in [
            ("/token", [("grant_type", "client_credentials"), ("scope", "wlcg")]),
            ("/introspect", [("token", "x"), ("x", "y")]),
            ("/revoke", [("token", "x"), ("x", "y")]),
        ] {
            let form: Vec<_> = base.iter().chain(extra).copied().collect();
            let response = fixture.post_with_authorization(path, authorization.as_deref(), &form).await?;
            let name = format!("{path}: {name}");
            fixture.check_response(&name, &response, status, error);
            let has_challenge = status != 401 || response.header("www-authenticate").starts_with("Basic ");
            fixture.check(&name, has_challenge, "401 without a challenge");
            fixture.check(&name, !response.body.contains(&secret), "the response contains the secret");
        }
    }
    Ok(())
}

pub(crate) async fn unknown_disabled_and_foreign_clients_look_like_a_wrong_secret(fixture: &mut Fixture) -> Result<()> {
    let foreign = fixture.cluster.create_client(1, &fixture.other_realm, "foreigner").await?;
    let disabled = fixture.cluster.create_client(1, &fixture.realm, "disabled").await?;
    let path = format!("{}/disable", fixture.realm.client_path(&disabled.id));
    fixture.cluster.nodes[0].admin.post_empty(&path).await?.expect_status(200)?;
    let as_client = |id: &str, secret: &str| Client { id: id.to_owned(), secret: secret.to_owned() };
    let https = fixture.target().https.clone();
    let wrong_secret_response = https.request_token(&as_client(&fixture.client.id, "wrong"), "wlcg").await?;
    for (name, client) in [
        ("unknown", as_client("ghost", "wrong")),
        ("disabled, wrong secret", as_client(&disabled.id, "wrong")),
        ("of another realm", foreign.clone()),
    ] {
        let response = https.request_token(&client, "wlcg").await?;
        fixture.check(
            name,
            (response.status, &response.body) == (wrong_secret_response.status, &wrong_secret_response.body),
            &response.body,
        );
        let header_names =
            |response: &HttpResponse| response.headers.keys().map(ToString::to_string).collect::<Vec<_>>();
        fixture.check(name, header_names(&response) == header_names(&wrong_secret_response), "other headers");
    }
    let response = https.with_other_host().request_token(&foreign, "storage.read:/").await?;
    fixture.check_response("at home", &response, 200, "");
    let response = https.request_token(&disabled, "wlcg").await?;
    fixture.check_response("disabled, right secret", &response, 400, "invalid_grant");
    Ok(())
}
