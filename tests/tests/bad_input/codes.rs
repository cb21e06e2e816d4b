use anyhow::Result;
use woad_tests::{Browser, TokenSet, VERIFIER};

use crate::fixture::Fixture;

const SCOPE: &str = "openid profile offline_access";

pub(crate) async fn altered_codes_and_refresh_tokens_are_invalid_grants(fixture: &mut Fixture) -> Result<()> {
    let user = fixture.create_user("cora").await?;
    let application = fixture.register_application("codes").await?;
    let other = fixture.register_application("codes-of-another").await?;
    let https = fixture.target().https.clone();
    let mut browser: Browser = fixture.browser();
    let redirect = application.redirect_uri.clone();
    let long = "x".repeat(64);

    // Each row gets its own code, because a wrong proof may invalidate the code.
    let rows: [(&str, Vec<(&str, &str)>); 6] = [
        ("another redirect_uri", vec![("redirect_uri", "https://other.test/callback"), ("code_verifier", VERIFIER)]),
        ("no redirect_uri", vec![("code_verifier", VERIFIER)]),
        ("another verifier", vec![("redirect_uri", &redirect), ("code_verifier", &long)]),
        ("no verifier", vec![("redirect_uri", &redirect)]),
        ("a short verifier", vec![("redirect_uri", &redirect), ("code_verifier", &VERIFIER[..42])]),
        ("the challenge", vec![("redirect_uri", &redirect), ("code_verifier", woad_tests::CHALLENGE)]),
    ];
    for (name, fields) in rows {
        let code = application.obtain_code(&mut browser, &user, SCOPE).await?;
        let form = [vec![("grant_type", "authorization_code"), ("code", &code)], fields].concat();
        let response = application.request_token(&https, &form).await?;
        fixture.check_response(name, &response, 400, "invalid_grant");
    }

    // A code verifier for an authorization request that had no challenge.
    let page = browser
        .open(&application.authorization_url(SCOPE, &[("code_challenge", ""), ("code_challenge_method", "")]))
        .await?;
    let page = browser.approve_consent(page).await?;
    let code = page.parameter("code");
    fixture.check("a code without PKCE", !code.is_empty(), &format!("{page:?}"));
    fixture.check_response(
        "a verifier for nothing",
        &application.redeem_code(&https, &code).await?,
        400,
        "invalid_grant",
    );

    let code = application.obtain_code(&mut browser, &user, SCOPE).await?;
    for (name, code) in [
        ("cut", &code[..code.len() - 1]),
        ("longer", &format!("{code}A")),
        ("upper case", &code.to_uppercase()),
        ("of SQL", "' OR 1=1 --"),
        ("of nothing known", &"A".repeat(code.len())),
    ] {
        fixture.check_response(name, &application.redeem_code(&https, code).await?, 400, "invalid_grant");
    }
    let response = application.redeem_code(&https, &"A".repeat(1 << 20)).await?;
    fixture.check("of 1 MiB", matches!(response.status, 400 | 413), &response.status.to_string());
    fixture.check_response("of another client", &other.redeem_code(&https, &code).await?, 400, "invalid_grant");
    let tokens = TokenSet::from_response(application.redeem_code(&https, &code).await?)?;

    let refresh = tokens.refresh_token.as_str();
    for (name, token) in [
        ("refresh: cut", &refresh[..refresh.len() - 1]),
        ("refresh: longer", &format!("{refresh}A")),
        ("refresh: an access token", &tokens.access_token),
        ("refresh: an ID token", &tokens.id_token),
        ("refresh: an unsigned token", "eyJhbGciOiJub25lIn0.eyJqdGkiOiJ4In0."),
    ] {
        fixture.check_response(name, &application.refresh(&https, token).await?, 400, "invalid_grant");
    }
    fixture.check_response("refresh: of another client", &other.refresh(&https, refresh).await?, 400, "invalid_grant");
    for (scope, error) in [("openid email", "invalid_scope"), ("openid \u{1}", "invalid_request")] {
        let form = [("grant_type", "refresh_token"), ("refresh_token", refresh), ("scope", scope)];
        fixture.check_response(scope, &application.request_token(&https, &form).await?, 400, error);
    }
    // None of these attempts has invalidated the refresh token.
    let form = [("grant_type", "refresh_token"), ("refresh_token", refresh), ("scope", "openid")];
    let narrowed = application.request_token(&https, &form).await?.expect_status(200)?.json()?;
    fixture.check("narrowed", narrowed["scope"] == "openid", &narrowed.to_string());
    Ok(())
}
