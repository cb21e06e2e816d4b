use anyhow::Result;
use http::Method;
use serde_json::{Value, json};
use woad_tests::{HttpResponse, ScimClient};

use crate::fixture::Fixture;

const SEARCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:SearchRequest";
const PATCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";

impl Fixture {
    /// Records a failure unless the response is a SCIM error with this status and, if one is given, this `scimType`.
    fn check_scim_error(&mut self, name: &str, response: &HttpResponse, status: u16, scim_type: &str) {
        let body: Value = serde_json::from_str(&response.body).unwrap_or_default();
        let is_expected = response.status == status
            && body["status"] == status.to_string().as_str()
            && (scim_type.is_empty() || body["scimType"] == scim_type);
        let excerpt: String = response.body.chars().take(200).collect();
        self.check(name, is_expected, &format!("{status} {scim_type} expected: {} {excerpt}", response.status));
    }
}

async fn search_users(scim: &ScimClient, filter: &str) -> Result<HttpResponse> {
    let body = json!({"schemas": [SEARCH_SCHEMA], "filter": filter});
    scim.send(Method::POST, "/Users/.search", Some(&body)).await
}

pub(crate) async fn filters_are_bounded_and_never_exhaust_the_stack(fixture: &mut Fixture) -> Result<()> {
    let scim = fixture.scim_client().await?;
    let or_filter = |count: usize| vec!["title pr"; count].join(" or ");
    let nested_filter = |depth: usize| format!("{}title pr{}", "(".repeat(depth), ")".repeat(depth));
    let negated_filter = |depth: usize| format!("{}title pr{}", "not (".repeat(depth), ")".repeat(depth));
    let rows: Vec<(&str, String, &str)> = vec![
        ("empty", String::new(), ""),
        ("open", "(title pr".into(), "invalidFilter"),
        ("closed", "title pr)".into(), "invalidFilter"),
        ("unknown operator", "title like \"a\"".into(), "invalidFilter"),
        ("twice pr", "title pr pr".into(), "invalidFilter"),
        ("no value", "title eq".into(), "invalidFilter"),
        ("unterminated", "title eq \"a".into(), "invalidFilter"),
        ("unknown attribute", "nothing eq \"a\"".into(), "invalidFilter"),
        ("attribute of 1 KiB", format!("{} pr", "a".repeat(1_024)), "invalidFilter"),
        ("a lone surrogate", "title eq \"\\ud800\"".into(), "invalidFilter"),
        ("depth 33", nested_filter(33), "invalidFilter"),
        ("depth 33 of not", negated_filter(33), "invalidFilter"),
        ("65 terms", or_filter(65), "invalidFilter"),
    ];
    for (name, filter, scim_type) in rows {
        let response = search_users(&scim, &filter).await?;
        if name == "empty" {
            fixture.check(name, matches!(response.status, 200 | 400), &response.body);
        } else {
            fixture.check_scim_error(name, &response, 400, scim_type);
        }
    }
    for (name, filter) in [
        ("3 000 parentheses", nested_filter(3_000)),
        ("100 000 parentheses", nested_filter(100_000)),
        ("100 000 not", negated_filter(100_000)),
        ("8 KiB and one", format!("title eq \"{}\"", "a".repeat(8_192))),
    ] {
        let response = search_users(&scim, &filter).await?;
        fixture.check(name, matches!(response.status, 400 | 413), &format!("{} {}", response.status, response.body));
    }
    let secret = search_users(&scim, "password sw \"a\"").await?;
    fixture.check("password", matches!(secret.status, 400 | 403), &secret.body);
    for (name, filter) in
        [("depth 32", nested_filter(31)), ("64 terms", or_filter(64)), ("by name", "userName eq \"unknown\"".into())]
    {
        fixture.check_response(name, &search_users(&scim, &filter).await?, 200, "");
    }
    for (query, status) in [
        ("startIndex=0", 200),
        ("startIndex=-1", 200),
        ("count=-1", 200),
        ("count=0", 200),
        ("count=1000000000", 200),
        ("startIndex=18446744073709551616", 200),
        ("count=many", 400),
        ("sortBy=nothing", 400),
        ("sortBy=password", 403),
        ("sortOrder=upwards", 400),
        ("cursor=nonsense", 400),
    ] {
        let response = scim.send(Method::GET, &format!("/Users?{query}"), None).await?;
        fixture.check_response(query, &response, status, "");
    }
    Ok(())
}

pub(crate) async fn invalid_user_bodies_are_rejected_with_a_scim_error_type(fixture: &mut Fixture) -> Result<()> {
    let scim = fixture.scim_client().await?;
    let existing = scim.create_user("alice").await?;
    let user_with = |path: &str, value: Value| {
        let mut body = ScimClient::user_body("new-user");
        body[path] = value;
        body
    };
    let with_email = |text: &str| user_with("emails", json!([{"value": text}]));
    let rows: Vec<(&str, Value, u16, &str)> = vec![
        ("no name", user_with("userName", Value::Null), 400, "invalidValue"),
        ("an empty name", user_with("userName", json!("")), 400, "invalidValue"),
        ("a name of 300", user_with("userName", json!("n".repeat(300))), 400, "invalidValue"),
        ("a control character", user_with("userName", json!("a\u{1}b")), 400, "invalidValue"),
        ("a bidirectional override", user_with("userName", json!("a\u{202e}b")), 400, "invalidValue"),
        ("a zero-width joiner", user_with("userName", json!("a\u{200d}b")), 400, "invalidValue"),
        ("a tag character", user_with("userName", json!("a\u{e0041}b")), 400, "invalidValue"),
        ("a number as name", user_with("userName", json!(7)), 400, "invalidValue"),
        ("upper case", user_with("userName", json!("ALICE")), 409, "uniqueness"),
        ("full width", user_with("userName", json!("ａｌｉｃｅ")), 409, "uniqueness"),
        ("two at signs", with_email("a@b@c"), 400, "invalidValue"),
        ("an injected header", with_email("a@b.org\r\nBcc: x@y.org"), 400, "invalidValue"),
        ("an address that is taken", with_email("Alice@Example.org"), 409, "uniqueness"),
        ("a short password", user_with("password", json!("short")), 400, "invalidValue"),
        ("a common password", user_with("password", json!("password123")), 400, "invalidValue"),
        ("a password of 1 025 bytes", user_with("password", json!("p".repeat(1_025))), 400, "invalidValue"),
        ("no schemas", user_with("schemas", json!([])), 400, "invalidSyntax"),
        ("a foreign schema", user_with("schemas", json!(["urn:unknown"])), 400, "invalidSyntax"),
        ("active in words", user_with("active", json!("maybe")), 400, "invalidValue"),
    ];
    for (name, body, status, scim_type) in rows {
        let response = scim.send(Method::POST, "/Users", Some(&body)).await?;
        fixture.check_scim_error(name, &response, status, scim_type);
    }
    let mut cyrillic = ScimClient::user_body("аliсе");
    cyrillic["emails"] = json!([]);
    let response = scim.send(Method::POST, "/Users", Some(&cyrillic)).await?;
    fixture.check("a name that imitates another", matches!(response.status, 400 | 409), &response.body);

    let path = format!("/Users/{}", existing.id);
    let operations: Vec<(&str, Value, &str)> = vec![
        ("an unknown operation", json!({"op": "move", "path": "title", "value": "x"}), "invalidSyntax"),
        ("half a path", json!({"op": "replace", "path": "emails[type eq", "value": "x"}), "invalidPath"),
        ("a path to what is only read", json!({"op": "replace", "path": "id", "value": "x"}), "mutability"),
        ("groups by the side door", json!({"op": "add", "path": "groups", "value": [{"value": "x"}]}), "mutability"),
        ("a value of another type", json!({"op": "replace", "path": "active", "value": {"a": 1}}), "invalidValue"),
        ("remove without a path", json!({"op": "remove"}), "noTarget"),
        (
            "a filter that finds nothing",
            json!({"op": "replace", "path": "emails[type eq \"x\"].value", "value": "a@b.org"}),
            "noTarget",
        ),
    ];
    let before = scim.send(Method::GET, &path, None).await?.expect_status(200)?.body;
    for (name, operation, scim_type) in operations {
        let body = json!({"schemas": [PATCH_SCHEMA], "Operations": [{"op": "replace", "path": "title", "value": "changed"}, operation]});
        let response = scim.send(Method::PATCH, &path, Some(&body)).await?;
        fixture.check_scim_error(name, &response, 400, scim_type);
    }
    let after = scim.send(Method::GET, &path, None).await?.expect_status(200)?.body;
    fixture.check("all or nothing", before == after, &after);

    let many_emails = vec![json!({"value": "a@b.org"}); 100_000];
    let body =
        json!({"schemas": [PATCH_SCHEMA], "Operations": [{"op": "add", "path": "emails", "value": many_emails}]});
    let response = scim.send(Method::PATCH, &path, Some(&body)).await?;
    fixture.check("100 000 values", matches!(response.status, 400 | 413), &response.status.to_string());
    Ok(())
}

pub(crate) async fn malformed_json_and_unauthorized_tokens_are_rejected(fixture: &mut Fixture) -> Result<()> {
    let scim = fixture.scim_client().await?;
    let https = fixture.target().https.clone();
    let scim_json = "application/scim+json";
    let nested = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    let duplicate_key_body = ScimClient::user_body("twice").to_string().replacen('{', "{\"userName\":\"other\",", 1);
    let bodies: Vec<(&str, &str, Vec<u8>, u16)> = vec![
        ("nothing", scim_json, Vec::new(), 400),
        ("half", scim_json, b"{\"schemas\":".to_vec(), 400),
        ("an array", scim_json, b"[]".to_vec(), 400),
        ("nested 100 000 deep", scim_json, nested.into(), 400),
        ("duplicate keys", scim_json, duplicate_key_body.into(), 400),
        ("trailing data", scim_json, format!("{} {{}}", ScimClient::user_body("trailing")).into(), 400),
        ("no UTF-8", scim_json, b"{\"userName\":\"\xff\"}".to_vec(), 400),
        ("XML", "application/xml", b"<a/>".to_vec(), 415),
        ("a form", "application/x-www-form-urlencoded", b"a=b".to_vec(), 415),
        ("2 MiB", scim_json, vec![b' '; 2 << 20], 413),
    ];
    for (name, content_type, body, status) in bodies {
        let request = https.request(Method::POST, "/scim/v2/Users").bearer_auth(scim.token());
        let response = https.send(request.header("content-type", content_type).body(body)).await?;
        fixture.check_scim_error(name, &response, status, "");
    }

    let test_user = scim.create_user("bruno").await?;
    let application = fixture.register_application("provisioning").await?;
    let tokens = application.sign_in(&mut fixture.browser(), &https, &test_user, "openid profile").await?;
    let client_token = https.obtain_token(&fixture.client).await?;
    let user = format!("/scim/v2/Users/{}", test_user.id);
    for (name, token, status) in [
        ("anonymous", "", 401),
        ("nonsense", "nonsense", 401),
        ("a user", &tokens.access_token, 403),
        ("a client", &client_token, 403),
    ] {
        for (method, path) in [
            (Method::GET, "/scim/v2/Users"),
            (Method::GET, user.as_str()),
            (Method::DELETE, user.as_str()),
            (Method::PATCH, user.as_str()),
            (Method::POST, "/scim/v2/Groups"),
        ] {
            let mut request = https.request(method.clone(), path).header("content-type", scim_json);
            if !token.is_empty() {
                request = request.bearer_auth(token);
            }
            let response = https.send(request.body("{}")).await?;
            fixture.check_scim_error(&format!("{name}: {method} {path}"), &response, status, "");
        }
    }
    Ok(())
}
