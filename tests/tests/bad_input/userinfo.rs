use anyhow::Result;
use http::Method;

use crate::fixture::Fixture;

pub(crate) async fn userinfo_requires_exactly_one_user_access_token_in_the_header_or_form(
    fixture: &mut Fixture,
) -> Result<()> {
    let user = fixture.create_user("ursula").await?;
    let application = fixture.register_application("userinfo").await?;
    let https = fixture.target().https.clone();
    let tokens = application.sign_in(&mut fixture.browser(), &https, &user, "openid profile").await?;
    let client_token = fixture.cluster.nodes[1].https.obtain_token(&fixture.client).await?;
    let access = tokens.access_token.as_str();
    let path = "/userinfo";
    let get = |value: &str| https.request(Method::GET, path).header("authorization", value.to_owned());
    let form_request = |pairs: &[(&str, &str)]| https.request(Method::POST, path).form(pairs);
    let truncated = &access[..access.len() - 4];
    let upper = access.to_uppercase();
    let rows = [
        ("nothing", https.request(Method::GET, path), 401, ""),
        ("another scheme", get(&format!("Basic {access}")), 401, ""),
        ("an empty token", get("Bearer "), 400, "invalid_request"),
        ("a cut token", get(&format!("Bearer {truncated}")), 401, "invalid_token"),
        ("another case", get(&format!("Bearer {upper}")), 401, "invalid_token"),
        ("an ID token", get(&format!("Bearer {}", tokens.id_token)), 401, "invalid_token"),
        ("a client's own token", get(&format!("Bearer {client_token}")), 403, "insufficient_scope"),
        ("in the query", https.request(Method::GET, &format!("{path}?access_token={access}")), 400, "invalid_request"),
        ("twice", get(&format!("Bearer {access}")).header("authorization", format!("Bearer {access}")), 400, ""),
        ("two ways", form_request(&[("access_token", access)]).bearer_auth(access), 400, "invalid_request"),
        ("two fields", form_request(&[("access_token", access), ("access_token", access)]), 400, "invalid_request"),
        ("16 KiB", get(&format!("Bearer {}", "a".repeat(16 * 1_024))), 431, ""),
    ];
    for (name, request, status, error) in rows {
        let response = https.send(request).await?;
        let challenge = response.header("www-authenticate");
        let is_expected = match (status, error) {
            (401 | 403, "") => challenge.starts_with("Bearer") && !challenge.contains("error="),
            (401 | 403, error) => challenge.contains(error),
            _ => true,
        };
        // A 16 KiB header may be rejected before it is recognised as a token.
        let is_expected =
            is_expected && (response.status == status || (status == 431 && matches!(response.status, 400 | 401)));
        fixture.check(
            name,
            is_expected,
            &format!("{status} expected: {} {challenge} {}", response.status, response.body),
        );
    }
    for (name, request) in
        [("header", get(&format!("bearer {access}"))), ("form", form_request(&[("access_token", access)]))]
    {
        fixture.check_response(name, &https.send(request).await?, 200, "");
    }
    Ok(())
}
