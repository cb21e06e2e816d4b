use anyhow::{Result, ensure};
use http::Method;
use woad_tests::{Browser, HtmlForm};

use crate::fixture::Fixture;

const SCOPE: &str = "openid profile";
const SESSION_COOKIE: &str = "__Host-woad";

impl Fixture {
    /// Posts a form with additional headers, without following redirects.
    async fn post_form_with_headers(
        &self,
        browser: &Browser,
        form: &HtmlForm,
        headers: &[(&str, &str)],
    ) -> Result<woad_tests::HttpResponse> {
        let https = &self.target().https;
        let mut request =
            https.request(Method::POST, &form.action).form(&form.fields).header("cookie", browser.cookie_header());
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        https.send(request).await
    }
}

pub(crate) async fn sign_in_replaces_a_planted_session_id(fixture: &mut Fixture) -> Result<()> {
    let user = fixture.create_user("sibyl").await?;
    let application = fixture.register_application("sessions").await?;

    let planted = "QUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUE";
    let mut browser = fixture.browser();
    browser.set_cookie(SESSION_COOKIE, planted);
    let page = application.run_authorization_flow(&mut browser, &user, SCOPE).await?;
    ensure!(!page.parameter("code").is_empty(), "{page:?}");
    let first = browser.cookie(SESSION_COOKIE).to_owned();
    ensure!(!first.is_empty() && first != planted, "the planted session cookie was kept at sign-in");
    for index in 0..3 {
        let mut other = Browser::for_node(&fixture.cluster.nodes[index].https, &fixture.realm.issuer);
        other.set_cookie(SESSION_COOKIE, planted);
        let page = other.open(&application.authorization_url(SCOPE, &[("prompt", "none")])).await?;
        ensure!(page.parameter("error") == "login_required", "node {}: {page:?}", index + 1);
    }

    // Signing in again creates a new session, and the previous one is invalid on every node.
    let page = browser.open(&application.authorization_url(SCOPE, &[("prompt", "login")])).await?;
    let page = browser.log_in(page, &user.user_name, &user.password).await?;
    let page = browser.approve_consent(page).await?;
    ensure!(!page.parameter("code").is_empty(), "{page:?}");
    ensure!(browser.cookie(SESSION_COOKIE) != first, "the session was not changed at sign-in");
    for index in 0..3 {
        let mut other = Browser::for_node(&fixture.cluster.nodes[index].https, &fixture.realm.issuer);
        other.set_cookie(SESSION_COOKIE, &first);
        let page = other.open(&application.authorization_url(SCOPE, &[("prompt", "none")])).await?;
        ensure!(page.parameter("error") == "login_required", "node {}: {page:?}", index + 1);
    }
    Ok(())
}

pub(crate) async fn forged_and_oversized_login_forms_are_rejected(fixture: &mut Fixture) -> Result<()> {
    let user = fixture.create_user("sofia").await?;
    let application = fixture.register_application("forms").await?;
    let mut browser = fixture.browser();
    let mut other = fixture.browser();
    let page = browser.open(&application.authorization_url(SCOPE, &[])).await?;
    let form = page.form("password")?.with("username", &user.user_name).with("password", &user.password);
    let other_form = other.open(&application.authorization_url(SCOPE, &[])).await?.form("password")?;
    let hidden: Vec<(String, String)> = form.fields.iter().filter(|(_, value)| value.len() > 40).cloned().collect();
    ensure!(!hidden.is_empty(), "the login form has no token");

    let response = fixture.post_form_with_headers(&browser, &form.clone().without("csrf"), &[]).await?;
    fixture.check("without its token", is_login_rejected(&response), &format!("{} {}", response.status, response.body));
    for (name, value) in &hidden {
        let response =
            fixture.post_form_with_headers(&browser, &form.clone().with(name, &format!("{value}A")), &[]).await?;
        fixture.check(
            &format!("another {name}"),
            is_login_rejected(&response),
            &format!("{} {}", response.status, response.body),
        );
    }
    let mixed = other_form.with("username", &user.user_name).with("password", &user.password);
    let response = fixture.post_form_with_headers(&browser, &mixed, &[]).await?;
    fixture.check(
        "the form of another browser",
        is_login_rejected(&response),
        &format!("{} {}", response.status, response.body),
    );
    // `Origin: null` is not in this list: browsers send it from pages that suppress the referrer, as ours do.
    for (name, value) in [("origin", "https://evil.test"), ("sec-fetch-site", "cross-site")] {
        let response = fixture.post_form_with_headers(&browser, &form, &[(name, value)]).await?;
        fixture.check(
            &format!("{name}: {value}"),
            is_login_rejected(&response),
            &format!("{} {}", response.status, response.body),
        );
    }
    let huge = form.clone().with("password", &"p".repeat(1 << 20));
    fixture.check_response("1 MiB", &fixture.post_form_with_headers(&browser, &huge, &[]).await?, 413, "");
    let long = form.clone().with("password", &"p".repeat(10 * 1_024));
    let response = fixture.post_form_with_headers(&browser, &long, &[]).await?;
    fixture.check("a password of 10 KiB", is_login_rejected(&response), &response.status.to_string());
    let long = form.clone().with("username", &"u".repeat(10 * 1_024));
    let response = fixture.post_form_with_headers(&browser, &long, &[]).await?;
    fixture.check("a name of 10 KiB", is_login_rejected(&response), &response.status.to_string());
    let https = fixture.target().https.clone();
    let json = https.request(Method::POST, "/login").header("content-type", "application/json").body("{}");
    fixture.check_response("JSON", &https.send(json).await?, 415, "");

    // The unmodified form is accepted.
    let page = browser.submit(&form).await?;
    let page = browser.approve_consent(page).await?;
    ensure!(!page.parameter("code").is_empty(), "{page:?}");
    Ok(())
}

fn is_login_rejected(response: &woad_tests::HttpResponse) -> bool {
    let cookies = response.headers.get_all("set-cookie").iter().filter_map(|cookie| cookie.to_str().ok());
    let session = cookies
        .into_iter()
        .any(|cookie| cookie.starts_with(&format!("{SESSION_COOKIE}=")) && !cookie.contains("Max-Age=0"));
    matches!(response.status, 200 | 400 | 403 | 422) && !session
}
